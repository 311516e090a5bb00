#include "storage/env/read_only_env.h"

#include <algorithm>

#include "core/base/check.h"
#include "storage/env/env_status.h"
#include "storage/env/file_kind.h"

namespace grape::storage::env {
namespace {

class MemoryWriter final : public leveldb::WritableFile {
  public:
    // Discards the data if `bytes` is null.
    explicit MemoryWriter(std::string* bytes) : bytes_(bytes) {}

    leveldb::Status Append(const leveldb::Slice& data) override {
        return guard([&] {
            if (bytes_ != nullptr) bytes_->append(data.data(), data.size());
            return base::Status();
        });
    }
    leveldb::Status Close() override { return {}; }
    leveldb::Status Flush() override { return {}; }
    leveldb::Status Sync() override { return {}; }

  private:
    std::string* const bytes_;
};

class MemoryTable final : public leveldb::RandomAccessFile {
  public:
    explicit MemoryTable(std::string_view bytes) : bytes_(bytes) {}

    leveldb::Status Read(uint64_t offset, size_t size, leveldb::Slice* result,
                         char*) const override {
        const auto start = static_cast<size_t>(std::min<uint64_t>(offset, bytes_.size()));
        const std::string_view part = bytes_.substr(start, size);
        *result = {part.data(), part.size()};
        return {};
    }

  private:
    const std::string_view bytes_;
};

}  // namespace

leveldb::Status ReadOnlyEnv::NewRandomAccessFile(const std::string& path,
                                                 leveldb::RandomAccessFile** result) {
    const auto found = tables_.find(parse_file_name(path).number);
    if (found == tables_.end()) return target()->NewRandomAccessFile(path, result);
    return guard([&] {
        *result = new MemoryTable(found->second);
        return base::Status();
    });
}

leveldb::Status ReadOnlyEnv::NewWritableFile(const std::string& path,
                                             leveldb::WritableFile** result) {
    *result = nullptr;
    return guard([&] {
        if (is_closing_) return base::Status::make_readonly("no compaction");
        const FileName name = parse_file_name(path);
        *result = new MemoryWriter(name.kind == FileKind::table ? &tables_[name.number] : nullptr);
        return base::Status();
    });
}

void ReadOnlyEnv::Schedule(void (*function)(void*), void* argument) {
    GRAPE_DCHECK(job_.load() == nullptr);
    job_argument_ = argument;
    job_ = function;
}

// A compaction that needs no new file succeeds, and may schedule another one.
void ReadOnlyEnv::cancel_compaction() {
    is_closing_ = true;
    while (const auto job = job_.exchange(nullptr)) job(job_argument_);
}

}  // namespace grape::storage::env
