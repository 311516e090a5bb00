#include "core/engine/snapshot/file_table.h"

#include <atomic>
#include <new>

namespace grape::engine::snapshot {

class FileTable::Remover {
  public:
    explicit Remover(std::shared_ptr<storage::BlobStore> blobs) : blobs_(std::move(blobs)) {}

    void remove(uint64_t number) noexcept {
        bool is_removed = false;
        try {
            is_removed = may_remove(number) && blobs_->remove(number).ok();
        } catch (const std::bad_alloc&) {
            // Like any other failure.
        }
        note(number, is_removed);
    }
    void note(uint64_t number, bool is_removed) noexcept GRAPE_EXCLUDES(mutex_) {
        const base::MutexLock lock(mutex_);
        try {
            (is_removed ? removed_ : refused_).push_back(number);
        } catch (const std::bad_alloc&) {
            // Out of memory. The next open of the database deletes the file, if it still exists,
            // and its record in the store.
        }
    }
    std::vector<uint64_t> take(bool are_removed) GRAPE_EXCLUDES(mutex_) {
        const base::MutexLock lock(mutex_);
        return std::exchange(are_removed ? removed_ : refused_, {});
    }
    void set_guard(std::function<bool(uint64_t)> guard) { guard_ = std::move(guard); }
    bool may_remove(uint64_t number) const { return !guard_ || guard_(number); }
    bool has_refused() {
        const base::MutexLock lock(mutex_);
        return !refused_.empty();
    }

  private:
    const std::shared_ptr<storage::BlobStore> blobs_;
    std::function<bool(uint64_t)> guard_;
    base::Mutex mutex_;
    std::vector<uint64_t> removed_ GRAPE_GUARDED_BY(mutex_);
    std::vector<uint64_t> refused_ GRAPE_GUARDED_BY(mutex_);
};

// State shared by all handles of a file. Its destructor deletes a file scheduled for deletion.
class FileTable::File {
  public:
    File(std::shared_ptr<Remover> remover, uint64_t number)
        : remover_(std::move(remover)), number_(number) {}
    ~File() {
        if (unneeded_) remover_->remove(number_);
    }
    File(const File&) = delete;
    File& operator=(const File&) = delete;
    void delete_when_unused() { unneeded_ = true; }

  private:
    const std::shared_ptr<Remover> remover_;
    const uint64_t number_;
    std::atomic<bool> unneeded_{false};
};

struct FileTable::Handle {
    std::shared_ptr<File> file;
    base::MemoryHold memory;              // only for pinned files
    std::shared_ptr<storage::Blob> blob;  // declared last, so closed before `file` is deleted
};

FileTable::FileTable(std::shared_ptr<storage::BlobStore> blobs, base::MemoryBudget& memory)
    : blobs_(std::move(blobs)), remover_(std::make_shared<Remover>(blobs_)), memory_(memory) {}

void FileTable::set_guard(std::function<bool(uint64_t file_number)> guard) {
    remover_->set_guard(std::move(guard));
}

bool FileTable::may_remove(uint64_t file_number) const {
    return remover_->may_remove(file_number);
}

void FileTable::note_removed(uint64_t file_number) noexcept {
    remover_->note(file_number, true);
}

void FileTable::note_refused(uint64_t file_number) noexcept {
    remover_->note(file_number, false);
}

std::vector<uint64_t> FileTable::take_removed() {
    return remover_->take(true);
}

bool FileTable::has_refused() const {
    return remover_->has_refused();
}

std::vector<uint64_t> FileTable::take_refused() {
    return remover_->take(false);
}

std::shared_ptr<FileTable::Handle> FileTable::find(const Key& key) const {
    const auto found = handles_.find(key);
    return found == handles_.end() ? nullptr : found->second.lock();
}

base::Result<std::shared_ptr<storage::Blob>> FileTable::open(const storage::BlobIdentity& identity,
                                                             storage::BlobKind kind,
                                                             storage::Placement placement) {
    // Files that cannot be mapped are kept in memory as far as the budget allows. A request reads
    // few payloads, so these stay on disk.
    const bool can_map = blobs_->can_map();
    if (placement == storage::Placement::cached && !can_map) {
        placement = kind == storage::BlobKind::payloads ? storage::Placement::cold
                                                        : storage::Placement::pinned;
    }
    const Key key{identity.file_number, placement};
    std::shared_ptr<Handle> handle;
    {
        const base::MutexLock lock(mutex_);
        handle = find(key);
    }
    if (handle == nullptr) {
        // Open the file without holding the lock: a pinned file is read completely.
        auto made = std::make_shared<Handle>();
        if (placement == storage::Placement::pinned) {
            made->memory = base::MemoryHold(memory_);
            if (!made->memory.grow(identity.size_bytes, "pinned file").ok()) {
                return open(identity, kind,
                            can_map ? storage::Placement::cached : storage::Placement::cold);
            }
        }
        auto blob = blobs_->open(identity, kind, placement);
        // As in a mapped file, a damaged page must affect only the vectors in it.
        if (blob.status().code() == base::Code::corrupt && kind == storage::BlobKind::vectors &&
            placement == storage::Placement::pinned && !can_map) {
            return open(identity, kind, storage::Placement::cold);
        }
        GRAPE_ASSIGN(made->blob, std::move(blob));
        const base::MutexLock lock(mutex_);
        handle = find(key);
        if (handle == nullptr) {
            std::weak_ptr<File>& known = files_[identity.file_number];
            made->file = known.lock();
            if (made->file == nullptr) {
                made->file = std::make_shared<File>(remover_, identity.file_number);
                known = made->file;
            }
            handles_[key] = made;
            handle = std::move(made);
        }
    }
    storage::Blob* const blob = handle->blob.get();
    return std::shared_ptr<storage::Blob>(std::move(handle), blob);
}

void FileTable::delete_when_unused(uint64_t file_number) noexcept {
    std::shared_ptr<File> file;
    {
        const base::MutexLock lock(mutex_);
        const auto found = files_.find(file_number);
        if (found != files_.end()) {
            file = found->second.lock();
            files_.erase(found);
        }
        handles_.erase(handles_.lower_bound({file_number, storage::Placement{}}),
                       handles_.lower_bound({file_number + 1, storage::Placement{}}));
    }
    if (file != nullptr) {
        file->delete_when_unused();
    } else {
        remover_->remove(file_number);
    }
}

FileTable::Totals FileTable::totals() const {
    const base::MutexLock lock(mutex_);
    Totals out;
    for (const auto& [number, file] : files_) out.files += file.expired() ? 0 : 1;
    uint64_t counted = UINT64_MAX;
    for (const auto& [key, weak] : handles_) {
        const std::shared_ptr<Handle> handle = weak.lock();
        if (handle == nullptr) continue;
        if (key.first != counted) out.file_bytes += handle->blob->identity().size_bytes;
        counted = key.first;
        out.heap_bytes += handle->blob->heap_bytes();
        out.mapped_bytes += handle->blob->mapped_bytes();
    }
    return out;
}

}  // namespace grape::engine::snapshot
