// BackupReceiver: writes the files of a backup that a server sends. The directory becomes a
// database only with complete(); otherwise nothing is left. Not thread-safe: belongs to one call.
#pragma once

#include <memory>
#include <string>

#include "capi/remote/protocol.h"
#include "core/engine/backup/backup.h"
#include "storage/directory/directory.h"

namespace grape::capi::remote {

class BackupReceiver {
  public:
    // `options` must outlive this object.
    explicit BackupReceiver(const engine::backup::BackupOptions& options) : options_(options) {}

    base::Status begin();
    // Takes the next bytes of the response.
    base::Status receive(std::string_view bytes);
    // Returns what follows the files: the outcome, once the response has ended.
    std::string take_rest() { return std::exchange(unread_, {}); }
    bool has_files() const { return !name_.empty(); }
    base::Status complete();

  private:
    base::Status write(const FilePart& part);
    base::Status close_file();

    const engine::backup::BackupOptions& options_;
    std::unique_ptr<storage::directory::NewDirectory> directory_;
    std::string unread_, identity_;  // the second is the content of the file GRAPE
    std::string name_;               // of the last part
    base::File file_;                // closed before the directory is deleted
    uint64_t file_bytes_ = 0;
};

}  // namespace grape::capi::remote
