#include "tools/grape/inspect/inspect.h"

#include <errno.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>

#include "core/base/file.h"
#include "storage/crypto/keys_file.h"
#include "storage/directory/directory.h"
#include "storage/directory/directory_lock.h"
#include "tools/grape/inspect/file_readers.h"

namespace grape::inspect {
namespace {

using base::File;
using base::Result;
using base::Status;

// Sets the size. Returns false and reports a problem if the path is not a regular file.
bool measure(const std::string& path, FileReport& report) {
    struct stat attributes = {};
    if (::lstat(path.c_str(), &attributes) != 0) {
        report.problem = base::errno_status(errno, "open", path).message();
        return false;
    }
    if (!S_ISREG(attributes.st_mode)) {
        report.problem = path + ": not a regular file";
        return false;
    }
    report.size_bytes = static_cast<uint64_t>(attributes.st_size);
    return true;
}

std::string hexadecimal(uint64_t number) {
    char text[20];
    std::snprintf(text, sizeof(text), "%016llx", static_cast<unsigned long long>(number));
    return text;
}

class Inspector {
  public:
    explicit Inspector(std::string directory) : directory_(std::move(directory)) {}

    Status run(DirectoryReport& report) {
        const Result<storage::directory::Identity> identity =
            storage::directory::read_identity(directory_);
        if (identity.ok()) report.database_id = identity->database_id;
        identity_problem_ = identity.status().message();
        if (identity.ok()) identity_ = *identity;
        for (const char* folder : {"", "store", "files", "files/unnamed"}) {
            GRAPE_TRY(read_folder(folder, report));
        }
        return {};
    }

  private:
    Status read_folder(const std::string& folder, DirectoryReport& report) {
        const std::string path = folder.empty() ? directory_ : directory_ + "/" + folder;
        GRAPE_ASSIGN(std::vector<std::string> names, base::list_directory(path, nullptr));
        std::sort(names.begin(), names.end());
        for (const std::string& name : names) {
            if (folder.empty() && (name == "store" || name == "files")) continue;
            if (folder == "files" && name == "unnamed") continue;
            FileReport& file = report.files.emplace_back();
            file.path = folder.empty() ? name : folder + "/" + name;
            if (folder.empty() && name == "socket") {
                file.kind = "socket";  // left by a killed process; contains no data
                continue;
            }
            file.kind = "unknown";
            if (measure(path + "/" + name, file)) {
                read_file(folder, name, path + "/" + name, report.database_id, file);
            }
        }
        return {};
    }

    void read_file(const std::string& folder, const std::string& name, const std::string& path,
                   uint64_t database_id, FileReport& file) const {
        if (folder == "store") return read_store_file(database_id, name, path, file);
        if (folder.starts_with("files")) return read_data_file(database_id, name, path, file);
        if (name == "GRAPE") {
            file.kind = "identity";
            file.problem = identity_problem_;
            if (database_id == 0) return;
            file.add("format", uint64_t{1});
            file.add("database_id", hexadecimal(database_id));
            if (identity_.has_feeds) file.add("change_feeds", "yes");
            if (identity_.needs_version_0_4) file.add("needs_version", "0.4");
            if (identity_.is_encrypted) file.add("encrypted", "yes");
        } else if (name == "KEYS") {
            file.kind = "keys";
            file.problem = storage::crypto::verify_keys_file(directory_).message();
        } else if (name.starts_with("GRAPE.tmp.") || name == "KEYS.tmp") {
            file.kind = "leftover";
        }
    }

    std::string directory_;
    std::string identity_problem_;
    storage::directory::Identity identity_;
};

}  // namespace

DirectoryReport inspect_directory(const std::string& directory) {
    DirectoryReport report;
    struct stat attributes = {};
    Status status;
    std::unique_ptr<storage::directory::DirectoryLock> lock;
    if (::stat(directory.c_str(), &attributes) != 0) {
        status = base::errno_status(errno, "open database", directory);
    } else if (!S_ISDIR(attributes.st_mode)) {
        status = Status::make_invalid(directory, ": not a directory");
    } else {
        auto taken = storage::directory::take_read_lock(directory);
        status = taken.status();
        if (taken.ok()) lock = std::move(taken).value();
    }
    if (status.ok()) status = Inspector(directory).run(report);
    report.status = static_cast<int32_t>(status.code());
    report.message = status.message();
    return report;
}

}  // namespace grape::inspect
