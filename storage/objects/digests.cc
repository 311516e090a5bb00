#include "storage/objects/digests.h"

#include <array>

#include "core/base/bytes.h"
#include "core/base/system/cpu.h"
#include "storage/crypto/libcrypto.h"

namespace grape::storage::objects {

using base::Result;
using base::Status;

namespace {

constexpr size_t kDigestBytesMax = 64;

Result<crypto::LibcryptoUse> hash_library() {
    Result<crypto::LibcryptoUse> library = crypto::load_libcrypto();
    if (library.status().code() != base::Code::unsupported) return library;
    return Status::make_unsupported("S3 needs OpenSSL 3 for signatures (",
                                    library.status().message(), ")");
}

Result<std::string> digest_of(const char* algorithm, std::string_view bytes) {
    GRAPE_ASSIGN(const crypto::LibcryptoUse library, hash_library());
    std::array<uint8_t, kDigestBytesMax> out;
    size_t size = 0;
    if (library->EVP_Q_digest(nullptr, algorithm, nullptr, bytes.data(), bytes.size(), out.data(),
                              &size) != 1)
        return Status::make_unsupported("OpenSSL does not provide ", algorithm);
    return std::string(base::as_text({out.data(), size}));
}

// Table k advances the checksum over one byte that k zero bytes follow.
using CrcTables = std::array<std::array<uint32_t, 256>, 8>;
CrcTables make_crc_tables() {
    CrcTables out;
    for (uint32_t byte = 0; byte < 256; ++byte) {
        uint32_t crc = byte;
        for (auto& table : out) {
            for (int bit = 0; bit < 8; ++bit) crc = crc >> 1 ^ ((crc & 1) != 0 ? 0x82F63B78 : 0);
            table[byte] = crc;
        }
    }
    return out;
}

#ifdef __x86_64__
// Leaves the last bytes, which do not fill a word.
__attribute__((target("sse4.2,crc32"))) uint32_t crc_of_words(uint32_t start,
                                                              std::string_view& bytes) {
    uint64_t crc = start;
    const char* at = bytes.data();
    for (const char* const end = at + bytes.size() / 8 * 8; at != end; at += 8)
        crc = __builtin_ia32_crc32di(crc, base::load_le<uint64_t>(at));
    bytes.remove_prefix(bytes.size() / 8 * 8);
    return static_cast<uint32_t>(crc);
}
#endif

}  // namespace

Result<std::string> sha256(std::string_view bytes) {
    return digest_of("SHA2-256", bytes);
}

Result<std::string> md5(std::string_view bytes) {
    return digest_of("MD5", bytes);
}

Result<std::string> hmac_sha256(std::string_view key, std::string_view bytes) {
    GRAPE_ASSIGN(const crypto::LibcryptoUse library, hash_library());
    std::array<uint8_t, kDigestBytesMax> out;
    unsigned size = 0;
    if (library->HMAC(library->sha_256, key.data(), static_cast<int>(key.size()),
                      base::as_bytes(bytes).data(), bytes.size(), out.data(), &size) == nullptr)
        return Status::make_nomem("OpenSSL could not sign a request");
    return std::string(base::as_text({out.data(), size}));
}

uint32_t crc32c(std::string_view bytes) {
    static const CrcTables tables = make_crc_tables();
    uint32_t crc = UINT32_MAX;
#ifdef __x86_64__
    // Every CPU with AVX has SSE 4.2.
    static const bool has_instruction = base::system::cpu_has(base::system::X86::avx);
    constexpr size_t kLongBytes = 64;  // shorter inputs keep the tables tested
    if (has_instruction && bytes.size() >= kLongBytes) crc = crc_of_words(crc, bytes);
#endif
    for (; bytes.size() >= 8; bytes.remove_prefix(8)) {
        const uint64_t word = base::load_le<uint64_t>(bytes.data()) ^ crc;
        crc = 0;
        for (size_t i = 0; i < 8; ++i) crc ^= tables[7 - i][word >> 8 * i & 0xFF];
    }
    for (const uint8_t byte : base::as_bytes(bytes))
        crc = crc >> 8 ^ tables[0][(crc ^ byte) & 0xFF];
    return ~crc;
}

std::string to_hex(std::string_view bytes) {
    std::string out;
    for (const uint8_t byte : base::as_bytes(bytes))
        out.append({"0123456789abcdef"[byte >> 4], "0123456789abcdef"[byte & 15]});
    return out;
}

std::string to_base64(std::string_view bytes) {
    constexpr std::string_view kDigits =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    std::string out;
    uint32_t bits = 0, count = 0;
    for (const uint8_t byte : base::as_bytes(bytes)) {
        bits = (bits & 0xFF) << 8 | byte;
        for (count += 8; count >= 6; count -= 6) out += kDigits[bits >> (count - 6) & 63];
    }
    if (count != 0) out += kDigits[bits << (6 - count) & 63];
    return out.append((4 - out.size() % 4) % 4, '=');
}

std::string escape_for_url(std::string_view text, std::string_view kept) {
    std::string out;
    for (const char each : text) {
        const auto byte = static_cast<uint8_t>(each);
        const bool is_plain = (each >= '0' && each <= '9') || (each >= 'a' && each <= 'z') ||
                              (each >= 'A' && each <= 'Z') ||
                              std::string_view("-._~").contains(each) || kept.contains(each);
        if (is_plain) {
            out += each;
        } else {
            out.append({'%', "0123456789ABCDEF"[byte >> 4], "0123456789ABCDEF"[byte & 15]});
        }
    }
    return out;
}

}  // namespace grape::storage::objects
