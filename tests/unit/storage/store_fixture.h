// Shared by the store tests: copies of a directory as a crash would leave
// it, a workload with a known state after each batch, and injected errors. Only NthFault is
// thread-safe.
#pragma once

#include <errno.h>
#include <gtest/gtest.h>
#include <stdlib.h>

#include <atomic>
#include <filesystem>
#include <fstream>
#include <map>
#include <random>
#include <string>

#include "core/base/cat.h"
#include "core/base/file.h"
#include "storage/stores/leveldb_store.h"
#include "tests/support/temporary_directory.h"

namespace grape::storage {

using base::cat;
using base::Code;
using base::Result;
using base::Status;
using test::TemporaryDirectory;

inline constexpr uint64_t test_database_id = 0x1234567890abcdefull;

inline stores::StoreOptions options_for(const std::string& directory) {
    stores::StoreOptions options;
    options.directory = directory;
    options.database_id = test_database_id;
    options.write_buffer_bytes = 4u << 20;  // most tests write less and need only one log
    options.block_cache_bytes = 1u << 20;
    return options;
}

inline Result<stores::OpenedStore> open_at(const std::string& directory,
                                           base::FileFaults* faults = nullptr) {
    return stores::open_leveldb_store(options_for(directory), faults);
}

// Copies the directory `from` as a crash at this moment would leave it. Starts again if an open
// store deletes a file during the copy.
inline void copy_directory(const std::string& from, const std::string& to) {
    constexpr int kTriesMax = 100;
    std::error_code error;
    for (int i = 0; i < kTriesMax; ++i) {
        std::filesystem::remove_all(to);
        std::filesystem::copy(from, to, std::filesystem::copy_options::recursive, error);
        if (!error) return;
    }
    throw std::filesystem::filesystem_error("copy_directory", from, to, error);
}

inline std::string read_bytes(const std::string& path) {
    std::ifstream in(path, std::ios::binary);
    return {std::istreambuf_iterator<char>(in), {}};
}
inline void write_bytes(const std::string& path, const std::string& bytes) {
    std::ofstream(path, std::ios::binary | std::ios::trunc) << bytes;
}
inline void flip_bit(const std::string& path, size_t offset, unsigned bit) {
    std::string bytes = read_bytes(path);
    bytes.at(offset) = static_cast<char>(bytes.at(offset) ^ (1 << bit));
    write_bytes(path, bytes);
}

// Returns the sorted paths of the files whose names contain `part`.
inline std::vector<std::string> files_with(const std::string& directory, const std::string& part) {
    std::vector<std::string> paths;
    for (const auto& entry : std::filesystem::directory_iterator(directory)) {
        if (entry.path().filename().string().find(part) != std::string::npos) {
            paths.push_back(entry.path().string());
        }
    }
    std::sort(paths.begin(), paths.end());
    return paths;
}

// Batch i, counted from 1, sets the key `last` to i and adds `keys_per_batch` new keys.
struct Workload {
    int keys_per_batch = 3;
    size_t value_bytes = 40;

    std::string key(int batch, int index) const { return cat("key-", batch, "-", index); }
    std::string value(int batch, int index) const {
        std::string value = cat("value-", batch, "-", index, "-");
        std::minstd_rand random(static_cast<unsigned>(batch * 1000 + index + 1));
        while (value.size() < value_bytes) value.push_back(static_cast<char>(random() & 0xff));
        return value;
    }
    WriteBatch batch(int number) const {
        WriteBatch batch;
        batch.put("last", cat(number));
        for (int i = 0; i < keys_per_batch; ++i) batch.put(key(number, i), value(number, i));
        return batch;
    }
    // Returns n if the store holds exactly the batches 1 to n. Otherwise returns the error of a
    // failed read, or Code::internal if a key is missing, wrong or unexpected.
    Result<int> check(const Store& store) const {
        GRAPE_ASSIGN(const std::optional<std::string> last, store.get("last"));
        const int count = last ? std::stoi(*last) : 0;
        std::map<std::string, std::string> expected;
        if (last) expected["last"] = *last;
        for (int number = 1; number <= count; ++number) {
            for (int i = 0; i < keys_per_batch; ++i) expected[key(number, i)] = value(number, i);
        }
        std::map<std::string, std::string> found;
        GRAPE_TRY(scan(store, "", [&](std::string_view k, std::string_view v) {
            found.emplace(k, v);
            return Status();
        }));
        if (found != expected) {
            return Status::make_internal("the store holds ", found.size(), " keys, not the ",
                                         expected.size(), " of ", count, " batches");
        }
        for (const auto& [k, v] : expected) {
            GRAPE_ASSIGN(const std::optional<std::string> value, store.get(k));
            if (value != v) return Status::make_internal("get of ", k, " differs from the scan");
        }
        return count;
    }
};

// Fails the n-th file operation that modifies something, counted from 1. With `forever`, all later
// ones fail too. A failing write writes half of its bytes.
class NthFault final : public base::FileFaults {
  public:
    explicit NthFault(uint64_t n, bool forever = false) : n_(n), forever_(forever) {}
    int before(base::FileOperation operation, const std::string&, size_t* bytes) override {
        const bool reads =
            operation == base::FileOperation::open || operation == base::FileOperation::read ||
            operation == base::FileOperation::list || operation == base::FileOperation::map;
        if (reads) return 0;
        const uint64_t number = ++count_;
        if (forever_ ? number < n_ : number != n_) return 0;
        if (operation == base::FileOperation::write) *bytes /= 2;
        hit_ = true;
        return EIO;
    }
    bool hit() const { return hit_; }

  private:
    const uint64_t n_;
    const bool forever_;
    std::atomic<uint64_t> count_{0};
    std::atomic<bool> hit_{false};
};

}  // namespace grape::storage
