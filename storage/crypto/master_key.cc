#include "storage/crypto/master_key.h"

#include <charconv>
#include <memory>

#include "core/base/file.h"
#include "core/base/random.h"
#include "storage/crypto/libcrypto.h"
#include "storage/crypto/pkcs11.h"

namespace grape::storage::crypto {
namespace {

using base::Result;
using base::Status;

Result<std::string> read_small_file(const std::string& path) {
    constexpr uint64_t kBytesMax = 1024;
    // A read-only path may be a symbolic link.
    GRAPE_ASSIGN(const base::File file,
                 base::File::open(base::Path(path).read_only(), base::File::Mode::read, nullptr));
    GRAPE_ASSIGN(const uint64_t size, file.size());
    if (size > kBytesMax) return Status::make_limit(path, ": too large for a key or a PIN");
    std::string text(static_cast<size_t>(size), '\0');
    GRAPE_TRY(file.read_at(0, base::as_mutable_bytes(text)));
    return text;
}

std::optional<Key> parse_key_file(std::string_view text) {
    if (text.size() == kKeyBytes) return Key(base::as_bytes(text).first<kKeyBytes>());
    text = text.substr(0, text.find_last_not_of("\r\n") + 1);
    if (text.size() != 2 * kKeyBytes) return std::nullopt;
    std::array<uint8_t, kKeyBytes> bytes = {};
    bool is_hexadecimal = true;
    for (size_t i = 0; i < kKeyBytes; ++i) {
        const char* const digits = text.data() + 2 * i;
        is_hexadecimal &= std::from_chars(digits, digits + 2, bytes[i], 16).ptr == digits + 2;
    }
    const Key key(bytes);
    wipe(bytes);
    return is_hexadecimal ? std::optional(key) : std::nullopt;
}

Result<Key> key_of_file(std::string_view path, base::Bytes salt) {
    GRAPE_ASSIGN(std::string text, read_secret(std::string(path)));
    const std::optional<Key> key = parse_key_file(text);
    wipe(base::as_mutable_bytes(text));
    if (key) return key->derive(base::as_text(salt), {});
    return Status::make_key("key: ", path, " must contain 32 bytes or 64 hexadecimal digits");
}

Result<Key> compute_master_key(std::string_view user_key, const MasterKey::Salt& salt) {
    GRAPE_TRY(load_libcrypto().status());
    const size_t colon = user_key.find(':');
    if (colon != std::string_view::npos && colon + 1 < user_key.size()) {
        const std::string_view form = user_key.substr(0, colon), rest = user_key.substr(colon + 1);
        if (form == "passphrase") return Key::of_passphrase(rest, salt);
        if (form == "file") return key_of_file(rest, salt);
        if (form == "pkcs11") return key_of_token(rest, salt);
    }
    return Status::make_invalid("key: must be passphrase:TEXT, file:PATH or pkcs11:ATTRIBUTES");
}

}  // namespace

Result<std::string> read_secret(const std::string& path) {
    Result<std::string> text = read_small_file(path);
    if (text.ok() || text.status().code() == base::Code::nomem) return text;
    return Status::make_key("key: ", text.status().message());
}

Result<MasterKey> MasterKey::of(std::string_view user_key, const Salt& salt) {
    GRAPE_ASSIGN(const Key key, compute_master_key(user_key, salt));
    return MasterKey{salt, key};
}

Result<MasterKey> MasterKey::create(std::string_view user_key) {
    Salt salt;
    GRAPE_TRY(base::fill_randomly(salt));
    return of(user_key, salt);
}

}  // namespace grape::storage::crypto
