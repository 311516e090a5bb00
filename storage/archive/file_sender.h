// FileSender: sends the blob files and the vector log of a database to its archive, and remembers
// which blobs are there, so that each is sent once. Not thread-safe.
#pragma once

#include <map>
#include <memory>

#include "storage/archive/state.h"

namespace grape::storage::archive {

class FileSender {
  public:
    // `files` is the database's folder. `stop` must outlive this object.
    FileSender(std::shared_ptr<Fetcher> fetcher, base::Path files, const objects::Stop& stop)
        : fetcher_(std::move(fetcher)), files_(std::move(files)), stop_(stop) {}

    // Sends what `objects` lack of the file, and adds it to them. New objects get `sequence`.
    base::Status send(const Object& file, uint64_t sequence, std::vector<Object>& objects);
    // Sends a blob under its old name. Returns Code::corrupt if the disk lacks it.
    base::Status send_again(const Object& blob);
    // The same, unless the object ends like the file.
    base::Status make_sure_of(const Object& blob);

    // Forgets all other blobs.
    void know_only(const ObjectsByKey& named);
    void know(const Object& blob) { blobs_[blob.tag] = blob; }
    // Returns null if no object has the contents of the blob.
    const Object* find(const Object& blob) const;
    uint64_t sent_bytes() const { return sent_bytes_; }

  private:
    base::Result<base::File> open(const Object& file) const;
    base::Status send_log(const Object& file, uint64_t sequence, std::vector<Object>& pieces);

    const std::shared_ptr<Fetcher> fetcher_;
    const base::Path files_;
    const objects::Stop& stop_;
    std::map<uint64_t, Object> blobs_;  // by their tags
    uint64_t sent_bytes_ = 0;
};

// Reads the end of each object, and returns those that are missing or too short.
base::Result<std::vector<Object>> find_lost(Fetcher& fetcher, std::span<const Object> all);

}  // namespace grape::storage::archive
