#include "storage/scratch.h"

#include "core/base/file.h"
#include "core/base/random.h"
#include "core/base/system/memory.h"

namespace grape::storage {
namespace {

using base::Result;
using base::Status;

Status failed(const base::Path& directory, const char* what, int error) {
    return Status::make_io("scratch file in '", directory, "': ", what, ": ",
                           base::system::error_text(error));
}

}  // namespace

Result<std::unique_ptr<ScratchMemory>> ScratchMemory::create(const base::Path& directory,
                                                             size_t size_bytes) {
    using base::system::Access;
    std::unique_ptr<ScratchMemory> made(new ScratchMemory(size_bytes));
    if (base::system::open(directory.name(), Access::nameless, made->file_) != 0) {
        GRAPE_ASSIGN(const uint64_t number, base::random_id());
        const base::Path path = directory / base::cat("scratch-", number);
        if (const int error = base::system::open(path.name(), Access::temporary, made->file_))
            return failed(directory, "open", error);
    }
    if (const int error = base::system::reserve(made->file_, size_bytes))
        return failed(directory, "reserve", error);
    if (const int error = base::system::map_file(made->file_, 0, size_bytes, true, made->data_))
        return failed(directory, "map", error);
    return made;
}

void ScratchMemory::remove_leftovers(const base::Path& directory) {
    const auto names = base::list_directory(directory, nullptr);
    if (!names.ok()) return;
    for (const std::string& name : *names) {
        if (name.starts_with("scratch-"))
            static_cast<void>(base::remove_file(directory / name, nullptr));
    }
}

Result<std::unique_ptr<ScratchMemory>> ScratchMemory::create_without_file(size_t size_bytes) {
    std::unique_ptr<ScratchMemory> made(new ScratchMemory(size_bytes));
    made->data_ =
        base::system::allocate_pages(size_bytes, size_bytes >= 2 * base::system::kHugePageBytes);
    if (made->data_ == nullptr) return Status::make_nomem("cannot allocate ", size_bytes, " bytes");
    return made;
}

ScratchMemory::~ScratchMemory() {
    const bool has_file = file_ != base::system::kNoHandle;
    if (data_ != nullptr)
        has_file ? base::system::unmap_file(data_, size_) : base::system::free_pages(data_, size_);
    if (has_file) base::system::close(file_);
}

}  // namespace grape::storage
