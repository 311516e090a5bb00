#include "tools/grape/inspect/inspect.h"

#include <algorithm>
#include <cstdio>

#include "core/base/file.h"
#include "core/base/system/files.h"
#include "storage/crypto/keys_file.h"
#include "storage/directory/directory.h"
#include "storage/directory/directory_lock.h"
#include "tools/grape/inspect/file_readers.h"

namespace grape::inspect {
namespace {

using base::Result;
using base::Status;
using base::system::Attributes;
using storage::directory::Identity;

// Sets the size. Returns false and reports a problem if the path is not a regular file.
bool measure(const std::string& path, FileReport& report) {
    Attributes attributes;
    if (const int error = read_attributes(base::Path(path).name(), attributes, false)) {
        report.problem = base::errno_status(error, "open", path).message();
        return false;
    }
    if (attributes.kind != Attributes::Kind::file) {
        report.problem = path + ": not a regular file";
        return false;
    }
    report.size_bytes = attributes.size_bytes;
    return true;
}

std::string hexadecimal(uint64_t number) {
    char text[20];
    std::snprintf(text, sizeof(text), "%016llx", static_cast<unsigned long long>(number));
    return text;
}

void read_top_file(const std::string& directory, const std::string& name,
                   const Result<Identity>& identity, FileReport& file) {
    if (name == "GRAPE") {
        file.kind = "identity";
        file.problem = identity.status().message();
        if (!identity.ok() || identity->database_id == 0) return;
        file.add("format", uint64_t{1});
        file.add("database_id", hexadecimal(identity->database_id));
        if (identity->has_feeds) file.add("change_feeds", "yes");
        if (identity->needs_version_0_4 || identity->needs_version_0_6)
            file.add("needs_version", identity->needs_version_0_6 ? "0.6" : "0.4");
        if (identity->has_payload_files) file.add("payload_files", "yes");
        if (identity->is_encrypted) file.add("encrypted", "yes");
    } else if (name == "KEYS") {
        file.kind = "keys";
        file.problem = storage::crypto::verify_keys_file(directory).message();
    } else if (name == "RESERVE") {
        file.kind = "reserve";
    } else if (name == "ARCHIVE") {
        file.kind = "archive";
    } else if (name == "DELAY") {
        file.kind = "delay";
    } else if (name.starts_with("GRAPE.tmp.") || name == "KEYS.tmp" || name == "ARCHIVE.tmp") {
        file.kind = "leftover";
    }
}

Status read_folder(const std::string& directory, const std::string& folder,
                   const Result<Identity>& identity, std::vector<FileReport>& files) {
    const uint64_t database_id = identity.ok() ? identity->database_id : 0;
    const std::string parent = folder.empty() ? directory : directory + "/" + folder;
    GRAPE_ASSIGN(std::vector<std::string> names, base::list_directory(parent, nullptr));
    std::sort(names.begin(), names.end());
    for (const std::string& name : names) {
        if (folder.empty() && (name == "store" || name == "files" || name == "cache")) continue;
        if (folder == "files" && name == "unnamed") continue;
        FileReport& file = files.emplace_back();
        file.path = folder.empty() ? name : folder + "/" + name;
        if (folder.empty() && name == "socket") {
            file.kind = "socket";  // left by a killed process; contains no data
            continue;
        }
        const std::string path = parent + "/" + name;
        if (!measure(path, file)) continue;
        if (folder.empty()) {
            read_top_file(directory, name, identity, file);
        } else if (folder == "store") {
            read_store_file(database_id, name, path, file);
        } else if (name.ends_with(".far")) {
            file.kind = "stub";
        } else {
            read_data_file(database_id, name, path, file);
        }
    }
    return {};
}

Status read_directory(const std::string& directory, std::vector<FileReport>& files) {
    Attributes attributes;
    if (const int error = read_attributes(base::Path(directory).name(), attributes))
        return base::errno_status(error, "open database", directory);
    if (attributes.kind != Attributes::Kind::directory)
        return Status::make_invalid(directory, ": not a directory");
    GRAPE_ASSIGN(const auto lock, storage::directory::take_read_lock(directory));
    const Result<Identity> identity = storage::directory::read_identity(directory);
    for (const char* folder : {"", "store", "files", "files/unnamed"}) {
        GRAPE_TRY(read_folder(directory, folder, identity, files));
    }
    return {};
}

}  // namespace

DirectoryReport inspect_directory(const std::string& directory) {
    DirectoryReport report;
    const Status status = read_directory(directory, report.files);
    report.status = static_cast<int32_t>(status.code());
    report.message = status.message();
    return report;
}

}  // namespace grape::inspect
