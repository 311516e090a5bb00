#include "net/cluster/host/transfer.h"

#include <algorithm>
#include <cctype>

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

}  // namespace

Result<std::vector<CopiedFile>> OfferedCopy::make(const ShardData& data, const KeptCommit* kept) {
    GRAPE_TRY(data.back_up(directory_, kept));
    std::vector<std::string> paths = {std::string(kIdentityFile)};
    if (base::exists(directory_ / kKeysFile)) paths.emplace_back(kKeysFile);
    for (const std::string_view folder : kFolders) {
        GRAPE_ASSIGN(const auto names, base::list_directory(directory_ / folder, nullptr));
        for (const std::string& each : names) paths.push_back(cat(folder, each));
    }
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

Status fetch_copy(link::Conversation& source, const AskForCopy& wanted, const base::Path& directory,
                  const std::function<Status(size_t bytes)>& pace) {
    GRAPE_ASSIGN(const auto files, ask<std::vector<CopiedFile>>(source, wanted, kBackupTimeoutMs));
    GRAPE_TRY(base::make_new_directory(directory, nullptr));
    for (const std::string_view folder : kFolders)
        GRAPE_TRY(base::make_new_directory(directory / folder, nullptr));
    for (uint64_t number = 0; number < files.size(); ++number) {
        const auto& [name, size] = files[number];
        if (!is_database_file(name)) return Status::make_invalid("the copy has a foreign file");
        GRAPE_ASSIGN(File file, File::open(directory / name, File::Mode::create, nullptr));
        for (uint64_t offset = 0; offset < size;) {
            GRAPE_ASSIGN(const auto bytes,
                         ask<std::string>(source, AskForPart{number, offset}, kPartTimeoutMs));
            if (bytes.empty()) return Status::make_corrupt(name, ": ends too early");
            GRAPE_TRY(file.write_at(offset, base::as_bytes(bytes)));
            offset += bytes.size();
            GRAPE_TRY(pace(bytes.size()));
        }
        GRAPE_TRY(file.sync());
    }
    for (const std::string_view folder : kFolders)
        GRAPE_TRY(base::sync_directory(directory / folder, nullptr));
    return base::sync_directory(directory, nullptr);
}

}  // namespace grape::net::cluster::host
