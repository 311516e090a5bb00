#include "net/cluster/host/transfer.h"

#include <algorithm>
#include <cctype>

#include "core/base/checksum.h"
#include "storage/directory/directory_keys.h"

namespace grape::net::cluster::host {

using base::cat;
using base::File;
using base::Result;
using base::Status;

namespace {

constexpr uint64_t kCopyPartBytes = 1u << 20;
constexpr uint64_t kBackupTimeoutMs = 3'600'000, kPartTimeoutMs = 30'000;
constexpr std::string_view kFolders[] = {"store/", "files/"};
constexpr std::string_view kIdentityFile = "GRAPE", kKeysFile = "KEYS";

// The name comes from another node, and becomes a path.
bool is_database_file(std::string_view name) {
    const auto is_plain = [](unsigned char each) {
        return std::isalnum(each) != 0 || each == '.' || each == '-';
    };
    return name == kIdentityFile || name == kKeysFile ||
           std::ranges::any_of(kFolders, [&](std::string_view folder) {
               return name.starts_with(folder) &&
                      std::ranges::all_of(name.substr(folder.size()), is_plain);
           });
}

Result<std::vector<std::string>> files_in(const base::Path& directory) {
    std::vector<std::string> paths;
    for (const std::string_view name : {kIdentityFile, kKeysFile}) {
        if (base::exists(directory / name)) paths.emplace_back(name);
    }
    for (const std::string_view folder : kFolders) {
        GRAPE_ASSIGN(const auto names, base::list_directory(directory / folder, nullptr));
        for (const std::string& each : names) paths.push_back(cat(folder, each));
    }
    return paths;
}

Status prepare_directory(const base::Path& directory, const std::vector<CopiedFile>& files) {
    GRAPE_TRY(base::make_directory(directory, nullptr));
    for (const std::string_view folder : kFolders)
        GRAPE_TRY(base::make_directory(directory / folder, nullptr));
    GRAPE_ASSIGN(const std::vector<std::string> present, files_in(directory));
    for (const std::string& each : present) {
        if (std::ranges::count(files, each, &CopiedFile::name) == 0)
            GRAPE_TRY(base::remove_file(directory / each, nullptr));
    }
    return {};
}

Result<uint64_t> fetch_file(link::Conversation& source, uint64_t number, uint64_t size,
                            const base::Path& path, const auto& step) {
    const auto mode = base::exists(path) ? File::Mode::change : File::Mode::create;
    GRAPE_ASSIGN(File file, File::open(path, mode, nullptr));
    GRAPE_ASSIGN(const uint64_t old_size, file.size());
    if (old_size > size) GRAPE_TRY(file.truncate(size));
    uint64_t kept_bytes = 0;
    for (AskForPart part = {number, 0}; part.offset < size; part.offset += kCopyPartBytes) {
        const uint64_t length = std::min(size - part.offset, kCopyPartBytes);
        bool is_same = false;
        if (part.offset + length <= old_size) {
            std::string old(length, '\0');
            GRAPE_TRY(file.read_at(part.offset, base::as_mutable_bytes(old)));
            GRAPE_ASSIGN(is_same,
                         ask<bool>(source, AskIfSame{part, base::checksum(old)}, kPartTimeoutMs));
        }
        if (!is_same) {
            GRAPE_ASSIGN(const auto bytes, ask<std::string>(source, part, kPartTimeoutMs));
            if (bytes.size() != length) return Status::make_corrupt(path, ": a part is incomplete");
            GRAPE_TRY(file.write_at(part.offset, base::as_bytes(bytes)));
        }
        kept_bytes += is_same ? length : 0;
        GRAPE_TRY(step(is_same ? 0 : length, length));
    }
    GRAPE_TRY(file.sync());
    return kept_bytes;
}

}  // namespace

Result<std::vector<CopiedFile>> OfferedCopy::make(const ShardData& data, const KeptCommit* kept) {
    GRAPE_TRY(data.back_up(directory_, kept));
    GRAPE_ASSIGN(const std::vector<std::string> paths, files_in(directory_));
    for (const std::string& each : paths) {
        GRAPE_ASSIGN(const File file, File::open(directory_ / each, File::Mode::read, nullptr));
        GRAPE_ASSIGN(const uint64_t size, file.size());
        files_.push_back({each, size});
    }
    return files_;
}

Result<std::string> OfferedCopy::read(const AskForPart& part) const {
    if (part.file >= files_.size() || part.offset >= files_[part.file].size_bytes)
        return Status::make_invalid("the copy has no such part");
    const auto& [name, size] = files_[part.file];
    GRAPE_ASSIGN(const File file, File::open(directory_ / name, File::Mode::read, nullptr));
    std::string bytes(std::min(size - part.offset, kCopyPartBytes), '\0');
    GRAPE_TRY(file.read_at(part.offset, base::as_mutable_bytes(bytes)));
    return bytes;
}

Result<uint64_t> fetch_copy(link::Conversation& source, const AskForCopy& wanted,
                            const base::Path& directory,
                            const std::function<Status(size_t, size_t)>& step) {
    GRAPE_ASSIGN(const auto files, ask<std::vector<CopiedFile>>(source, wanted, kBackupTimeoutMs));
    GRAPE_TRY(prepare_directory(directory, files));
    uint64_t kept_bytes = 0;
    for (uint64_t number = 0; number < files.size(); ++number) {
        const auto& [name, size] = files[number];
        if (!is_database_file(name)) return Status::make_invalid("the copy has a foreign file");
        GRAPE_ASSIGN(const uint64_t kept, fetch_file(source, number, size, directory / name, step));
        kept_bytes += kept;
    }
    for (const std::string_view folder : kFolders)
        GRAPE_TRY(base::sync_directory(directory / folder, nullptr));
    GRAPE_TRY(base::sync_directory(directory, nullptr));
    return kept_bytes;
}

Status adopt_key(const base::Path& directory, const Options& options) {
    using storage::directory::check_key;
    if (options.other_key.empty() || check_key(directory, options.key).code() != base::Code::key ||
        !check_key(directory, options.other_key).ok())
        return {};
    return storage::directory::change_key(directory, options.other_key, options.key);
}

}  // namespace grape::net::cluster::host
