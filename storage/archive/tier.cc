#include "storage/archive/tier.h"

#include <algorithm>
#include <tuple>

#include "core/base/checksum.h"
#include "storage/blobs/blob_disk.h"

namespace grape::storage::archive {

using base::File;
using base::MutexLock;
using base::Result;
using base::Status;

namespace {

constexpr std::string_view kStubSuffix = ".far";

base::Path stub_path(const base::Path& files, uint64_t number) {
    return files / base::numbered_name(number, kStubSuffix);
}

base::Path blob_path(const base::Path& files, const Object& object) {
    return files / blobs::blob_file_name(object.file_number, static_cast<BlobKind>(object.kind));
}

std::string encode_stub(const Object& object) {
    std::string out = encode_objects({&object, 1});
    base::append_le(out, base::checksum(out));
    return out;
}

Result<Object> read_stub(const base::Path& path) {
    constexpr uint64_t kBytesMax = 64;
    GRAPE_ASSIGN(const File file, File::open(path, File::Mode::read, nullptr));
    GRAPE_ASSIGN(const uint64_t size, file.size());
    std::string bytes(static_cast<size_t>(std::min(size, kBytesMax)), '\0');
    GRAPE_TRY(file.read_at(0, base::as_mutable_bytes(bytes)));
    const auto objects = decode_objects(bytes.substr(0, bytes.size() - sizeof(uint64_t)));
    if (objects.ok() && objects->size() == 1 && encode_stub(objects->front()) == bytes)
        return objects->front();
    return Status::make_corrupt(path, ": the file is damaged");
}

// A crash can leave a stub, even a partial one, next to its file.
Result<std::vector<uint64_t>> list_stubs(const base::Path& files) {
    GRAPE_ASSIGN(std::vector<uint64_t> numbers, base::list_numbered(files, kStubSuffix, nullptr));
    std::erase_if(numbers, [&files](uint64_t number) {
        const auto is_there = [&](const blobs::BlobSuffix& each) {
            return base::exists(files / base::numbered_name(number, each.suffix));
        };
        if (std::ranges::none_of(blobs::kBlobSuffixes, is_there)) return false;
        static_cast<void>(base::remove_file(stub_path(files, number), nullptr));
        return true;
    });
    return numbers;
}

}  // namespace

Result<uint64_t> folder_bytes(const base::Path& folder) {
    GRAPE_ASSIGN(const std::vector<std::string> names, base::list_directory(folder, nullptr));
    uint64_t bytes = 0;
    for (const std::string& name : names) {
        base::system::Attributes about;
        if (base::system::read_attributes((folder / name).name(), about) == 0)
            bytes += about.size_bytes;
    }
    return bytes;
}

Result<bool> Tier::has_stubs(const base::Path& files) {
    GRAPE_ASSIGN(const std::vector<uint64_t> numbers, list_stubs(files));
    return !numbers.empty();
}

Result<std::shared_ptr<Tier>> Tier::open(const base::Path& files,
                                         std::shared_ptr<Fetcher> fetcher) {
    const auto tier = std::make_shared<Tier>(files, std::move(fetcher));
    GRAPE_ASSIGN(const std::vector<uint64_t> numbers, list_stubs(files));
    for (const uint64_t number : numbers) {
        GRAPE_ASSIGN(const Object object, read_stub(stub_path(files, number)));
        tier->add(object);
    }
    return tier;
}

void Tier::add(const Object& object) {
    const Far far{object, Fetcher::open(fetcher_, object)};
    const MutexLock lock(mutex_);
    far_[object.file_number] = far;
}

std::shared_ptr<const blobs::FarFile> Tier::find(uint64_t file_number) {
    const MutexLock lock(mutex_);
    const auto found = far_.find(file_number);
    if (found != far_.end()) return found->second.file;
    last_uses_[file_number] = ++uses_;
    return nullptr;
}

bool Tier::has(uint64_t file_number) const {
    const MutexLock lock(mutex_);
    return far_.contains(file_number);
}

std::vector<Object> Tier::objects() const {
    const MutexLock lock(mutex_);
    std::vector<Object> out;
    for (const auto& [number, far] : far_) out.push_back(far.object);
    return out;
}

std::vector<uint64_t> Tier::list() const {
    std::vector<uint64_t> out;
    for (const Object& each : objects()) out.push_back(each.file_number);
    return out;
}

Status Tier::remove(uint64_t file_number) {
    const MutexLock stub_lock(stub_mutex_);
    GRAPE_TRY(base::remove_file(stub_path(files_, file_number), nullptr));
    const MutexLock lock(mutex_);
    far_.erase(file_number);
    last_uses_.erase(file_number);
    return {};
}

Status Tier::evict(const Object& object, BlobStore& blobs) {
    const MutexLock stub_lock(stub_mutex_);
    if (!base::exists(blob_path(files_, object))) return {};
    if (!has(object.file_number)) {
        const base::Path path = stub_path(files_, object.file_number);
        GRAPE_TRY(base::remove_file(path, nullptr));
        GRAPE_ASSIGN(File stub, File::open(path, File::Mode::create, nullptr));
        GRAPE_TRY(stub.write_at(0, base::as_bytes(encode_stub(object))));
        GRAPE_TRY(stub.sync());
        GRAPE_TRY(base::sync_directory(files_, nullptr));
        add(object);
    }
    // Windows refuses this while the file is read. The next call tries again.
    static_cast<void>(blobs.remove_near(object.file_number));
    return {};
}

Status Tier::shrink(const ObjectsByKey& archived, uint64_t bytes_max, uint64_t small_bytes,
                    BlobStore& blobs, const std::function<Status(const Object&)>& make_sure_of) {
    GRAPE_ASSIGN(uint64_t bytes, folder_bytes(files_));
    if (bytes <= bytes_max) return {};
    std::map<std::tuple<bool, bool, uint64_t, uint64_t>, Object> in_order;
    {
        const MutexLock lock(mutex_);
        for (const auto& [key, objects] : archived) {
            if (objects.empty() || !objects.front().is_blob()) continue;
            const Object& object = objects.front();
            const auto kind = static_cast<BlobKind>(object.kind);
            if (kind == BlobKind::rows) continue;  // every request needs them
            const auto use = last_uses_.find(object.file_number);
            in_order[{object.size_bytes < small_bytes,
                      kind != BlobKind::vectors && kind != BlobKind::payloads,
                      use == last_uses_.end() ? 0 : use->second, object.file_number}] = object;
        }
    }
    for (auto each = in_order.begin(); each != in_order.end() && bytes > bytes_max; ++each) {
        const Object& object = each->second;
        if (!base::exists(blob_path(files_, object))) continue;
        const Status is_safe = make_sure_of(object);
        if (base::exists(blob_path(files_, object))) GRAPE_TRY(is_safe);  // or else it was deleted
        GRAPE_TRY(evict(object, blobs));
        bytes -= std::min(bytes, object.size_bytes);
    }
    return {};
}

}  // namespace grape::storage::archive
