#include "storage/crypto/keys_file.h"

#include <algorithm>

#include "core/base/checksum.h"
#include "core/base/file.h"
#include "core/base/nomem.h"
#include "core/base/system/strict_files.h"

namespace grape::storage::crypto {
namespace {

using base::File;
using base::Result;
using base::Status;

constexpr std::string_view kKeysMagic = "GRAPEKEY";
constexpr uint32_t kKeysVersion = 1;
constexpr size_t kSaltAt = 16, kSealAt = kSaltAt + kKeyBytes, kMessageAt = kSealAt + Seal::kBytes;
constexpr size_t kCopyAlignment = 4096;  // one bad sector must not affect both copies
constexpr uint64_t kKeysFileBytesMax = 256u << 20;

size_t copy_bytes(size_t message_bytes) {
    const size_t needed = kMessageAt + message_bytes + sizeof(uint64_t);
    return (needed + kCopyAlignment - 1) / kCopyAlignment * kCopyAlignment;
}

uint32_t message_bytes(std::string_view copy) {
    return base::load_le<uint32_t>(copy.data() + 12);
}

// Returns the copy at the start of `bytes`, or an empty string if it is damaged.
std::string_view intact_copy(std::string_view bytes) {
    if (bytes.size() < kCopyAlignment || !bytes.starts_with(kKeysMagic)) return {};
    if (message_bytes(bytes) > bytes.size()) return {};
    const size_t size = copy_bytes(message_bytes(bytes)), checked = size - sizeof(uint64_t);
    const bool is_intact = size <= bytes.size() && base::checksum(bytes.substr(0, checked)) ==
                                                       base::load_le<uint64_t>(&bytes[checked]);
    return is_intact ? bytes.substr(0, size) : std::string_view();
}

Result<std::string> read_whole(const base::Path& path) {
    const Result<File> file = File::open(path, File::Mode::read, nullptr);
    if (file.status().code() == base::Code::not_found) {
        return Status::make_corrupt(path, ": the file is missing; restore its latest version");
    }
    GRAPE_TRY(file.status());
    GRAPE_ASSIGN(const uint64_t size, file->size());
    if (size > kKeysFileBytesMax) return Status::make_corrupt(path, ": the file is too large");
    std::string bytes(static_cast<size_t>(size), '\0');
    GRAPE_TRY(file->read_at(0, base::as_mutable_bytes(bytes)));
    return bytes;
}

// Overwrites a file that has no hard links left. A remaining link would belong to a copy of the
// directory, which needs the file.
Status overwrite(File& file) {
    base::system::Attributes attributes;
    if (base::system::read_attributes(file.descriptor(), attributes) != 0 || attributes.links != 0)
        return {};
    const uint64_t size = std::min(attributes.size_bytes, kKeysFileBytesMax);
    GRAPE_TRY(file.write_at(0, std::vector<uint8_t>(static_cast<size_t>(size))));
    return file.sync();
}

// If root changes the key, the owner must still be able to open the database. Failures are ignored,
// because some file systems have no permissions.
void keep_permissions(const base::Path& old_path, const File& file) {
    base::system::Attributes old;
    const bool has_old = base::system::read_attributes(old_path.name(), old) == 0;
    base::system::copy_permissions(has_old ? std::optional(old) : std::nullopt, file.descriptor());
}

}  // namespace

Result<std::string> encode_copy(const MasterKey& master, const Secret& secret) {
    Secret copy;
    copy.bytes.reserve(copy_bytes(secret.bytes.size()));
    copy.bytes += kKeysMagic;
    base::append_le(copy.bytes, kKeysVersion);
    base::append_le(copy.bytes, static_cast<uint32_t>(secret.bytes.size()));
    copy.bytes.append(base::as_text(master.salt)).append(Seal::kBytes, '\0').append(secret.bytes);
    const base::MutableBytes bytes = base::as_mutable_bytes(copy.bytes);
    GRAPE_ASSIGN(const Seal seal,
                 master.key.encrypt(bytes.first(kSealAt), bytes.subspan(kMessageAt)));
    seal.store(bytes.data() + kSealAt);
    copy.bytes.resize(copy_bytes(secret.bytes.size()) - sizeof(uint64_t));
    base::append_le(copy.bytes, base::checksum(copy.bytes));
    return copy.bytes;
}

Result<MasterKey> read_keys_file(const base::Path& directory, std::string_view user_key,
                                 Secret& out) {
    GRAPE_ASSIGN(const std::string bytes, read_whole(directory / "KEYS"));
    return decode_keys(bytes, directory, user_key, out);
}

Result<MasterKey> decode_keys(std::string_view bytes, const base::Path& directory,
                              std::string_view user_key, Secret& out) {
    const base::Path path = directory / "KEYS";
    std::string_view copy = intact_copy(bytes);
    if (copy.empty()) copy = intact_copy(bytes.substr(bytes.size() / 2));
    if (copy.empty()) return Status::make_corrupt(path, ": both copies of the keys are damaged");
    if (const auto version = base::load_le<uint32_t>(copy.data() + 8); version != kKeysVersion) {
        return Status::make_unsupported(path, ": unsupported format ", version,
                                        " (this library reads format ", kKeysVersion, ")");
    }
    const base::Bytes head = base::as_bytes(copy).first(kMessageAt);
    MasterKey::Salt salt;
    std::copy_n(head.begin() + kSaltAt, salt.size(), salt.begin());
    GRAPE_ASSIGN(const MasterKey master, MasterKey::of(user_key, salt));
    out.bytes = copy.substr(kMessageAt, message_bytes(copy));
    const Status decrypted = master.key.decrypt(
        head.first(kSealAt), base::as_mutable_bytes(out.bytes), Seal::load(head.data() + kSealAt));
    if (decrypted.code() == base::Code::corrupt)
        return Status::make_key("key: wrong for ", directory);
    GRAPE_TRY(decrypted);
    return master;
}

Status write_keys_file(const base::Path& directory, const MasterKey& master, const Secret& secret) {
    const base::Path path = directory / "KEYS", temporary = directory / "KEYS.tmp";
    GRAPE_ASSIGN(const std::string copy, encode_copy(master, secret));
    GRAPE_TRY(base::remove_file(temporary, nullptr));
    GRAPE_ASSIGN(File file, File::open(temporary, File::Mode::create, nullptr));
    keep_permissions(path, file);
    const base::Bytes copies[] = {base::as_bytes(copy), base::as_bytes(copy)};
    GRAPE_TRY(file.write_at(0, copies));
    GRAPE_TRY(file.sync());
    // Windows cannot replace an open file.
    Result<File> old = base::system::has_rules_of_windows()
                           ? File()
                           : File::open(path, File::Mode::change, nullptr);
    GRAPE_TRY(base::replace_file(temporary, path));
    Status synced = base::catch_nomem([&] { return base::sync_directory(directory, nullptr); });
    if (!synced.ok()) return Status::make_unknown_outcome(synced.message());
    // This is only a precaution, which cannot work on all disks anyway.
    if (old.ok() && old->is_open())
        static_cast<void>(base::catch_nomem([&] { return overwrite(*old); }));
    return {};
}

Status verify_keys_file(const base::Path& directory) {
    const base::Path path = directory / "KEYS";
    GRAPE_ASSIGN(const std::string bytes, read_whole(path));
    const std::string_view first = intact_copy(bytes);
    if (!first.empty() && first == std::string_view(bytes).substr(first.size())) return {};
    return Status::make_corrupt(path,
                                ": a copy of the keys is damaged; `grape change-key` replaces it");
}

}  // namespace grape::storage::crypto
