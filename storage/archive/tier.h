// Tier: the files of a database that have left its disk, because its archive has them. Each leaves
// a small *stub* with the name of its object.
//
// Invariant: a file is deleted only after the head names its object and its stub is durable.
//
// Thread-safe, but only one thread may call shrink().
#pragma once

#include <map>
#include <memory>

#include "storage/archive/state.h"

namespace grape::storage::archive {

class Tier final : public blobs::FarFiles {
  public:
    // `files` is the database's folder.
    static base::Result<bool> has_stubs(const base::Path& files);
    static base::Result<std::shared_ptr<Tier>> open(const base::Path& files,
                                                    std::shared_ptr<Fetcher> fetcher);
    Tier(base::Path files, std::shared_ptr<Fetcher> fetcher)
        : files_(std::move(files)), fetcher_(std::move(fetcher)) {}

    std::shared_ptr<const blobs::FarFile> find(uint64_t file_number) override;
    bool has(uint64_t file_number) const override;
    std::vector<uint64_t> list() const override;
    base::Status remove(uint64_t file_number) override;

    const std::shared_ptr<Fetcher>& fetcher() const { return fetcher_; }
    // The objects that must not expire.
    std::vector<Object> objects() const;
    // Gives up archived files until the folder has at most `bytes_max`. Vectors and payloads go
    // before indexes, and among them the least recently used ones. Files below `small_bytes` come
    // last, because they will soon be joined. A file leaves only if `make_sure_of` succeeds.
    base::Status shrink(const ObjectsByKey& archived, uint64_t bytes_max, uint64_t small_bytes,
                        BlobStore& blobs,
                        const std::function<base::Status(const Object&)>& make_sure_of);

  private:
    struct Far {
        Object object;
        std::shared_ptr<const blobs::FarFile> file;
    };
    base::Status evict(const Object& object, BlobStore& blobs) GRAPE_EXCLUDES(stub_mutex_);
    void add(const Object& object) GRAPE_EXCLUDES(mutex_);

    const base::Path files_;
    const std::shared_ptr<Fetcher> fetcher_;
    base::Mutex stub_mutex_;  // held while a stub is written or deleted; locked before mutex_
    mutable base::Mutex mutex_;
    std::map<uint64_t, Far> far_ GRAPE_GUARDED_BY(mutex_);
    std::map<uint64_t, uint64_t> last_uses_ GRAPE_GUARDED_BY(mutex_);
    uint64_t uses_ GRAPE_GUARDED_BY(mutex_) = 0;
};

// The size of the files in a folder, without its subfolders.
base::Result<uint64_t> folder_bytes(const base::Path& folder);

}  // namespace grape::storage::archive
