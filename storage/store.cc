#include "storage/store.h"

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "storage/store_limits.h"

namespace grape::storage {
namespace {

using base::Status;

enum class EntryKind : uint8_t { put = 1, remove = 2 };

void append_text(std::string& out, std::string_view text) {
    base::append_varint(out, text.size());
    out.append(text);
}

Status over_limit(std::string_view what, size_t size, size_t limit) {
    return Status::make_limit("write batch: ", what, " is too large: ", size, " bytes (maximum ",
                              limit, ")");
}

}  // namespace

std::string end_of_prefix(std::string_view prefix) {
    std::string end(prefix);
    while (!end.empty() && end.back() == '\xff') end.pop_back();
    if (!end.empty()) ++end.back();
    return end;
}

void WriteBatch::put(std::string_view key, std::string_view value) {
    data_.push_back(static_cast<char>(EntryKind::put));
    append_text(data_, key);
    append_text(data_, value);
    ++count_;
}

void WriteBatch::remove(std::string_view key) {
    data_.push_back(static_cast<char>(EntryKind::remove));
    append_text(data_, key);
    ++count_;
}

void WriteBatch::clear() {
    data_.clear();
    count_ = 0;
}

void WriteBatch::append(const WriteBatch& other) {
    // `other` may be this batch: std::string::append() allows its own contents as the source.
    data_.append(other.data_);
    count_ += other.count_;
    adds_data = adds_data || other.adds_data;
}

void WriteBatch::for_each(const std::function<void(std::string_view, std::string_view)>& put,
                          const std::function<void(std::string_view)>& remove) const {
    base::ByteReader reader(data_);
    while (!reader.at_end() && reader.ok()) {
        const auto kind = static_cast<EntryKind>(reader.le<uint8_t>());
        const std::string_view key = reader.bytes(reader.varint());
        if (kind == EntryKind::remove) {
            remove(key);
            continue;
        }
        const std::string_view value = reader.bytes(reader.varint());
        put(key, value);
    }
    GRAPE_DCHECK(reader.done());
}

Status check_batch_limits(const WriteBatch& batch) {
    if (batch.size_bytes() > kStoreBatchBytesMax) {
        return over_limit("the batch", batch.size_bytes(), kStoreBatchBytesMax);
    }
    size_t key_bytes = 0;
    size_t value_bytes = 0;
    const auto see_key = [&](std::string_view key) { key_bytes = std::max(key_bytes, key.size()); };
    batch.for_each(
        [&](std::string_view key, std::string_view value) {
            see_key(key);
            value_bytes = std::max(value_bytes, value.size());
        },
        see_key);
    if (key_bytes > kStoreKeyBytesMax) {
        return over_limit("a key", key_bytes, kStoreKeyBytesMax);
    }
    if (value_bytes > kStoreValueBytesMax) {
        return over_limit("a value", value_bytes, kStoreValueBytesMax);
    }
    return {};
}

namespace {

Status visit_all(const std::unique_ptr<Iterator>& iterator,
                 const std::function<Status(std::string_view, std::string_view)>& visit) {
    for (; iterator->valid(); iterator->next()) {
        GRAPE_TRY(visit(iterator->key(), iterator->value()));
    }
    return iterator->status();
}

}  // namespace

Status scan(const Store& store, std::string_view prefix,
            const std::function<Status(std::string_view, std::string_view)>& visit) {
    return visit_all(store.iterate(prefix), visit);
}

Status scan_remains(const Store& store, std::string_view prefix,
                    const std::function<Status(std::string_view, std::string_view)>& visit) {
    return visit_all(store.iterate_remains(prefix), visit);
}

Status remove_keys(Store& store, std::string_view prefix,
                   const std::function<bool(std::string_view key)>& chosen,
                   std::atomic<uint64_t>* removed_bytes) {
    constexpr size_t kKeysPerBatch = 20000;
    WriteBatch batch;
    const auto visit = [&](std::string_view key, std::string_view value) -> Status {
        if (!chosen(key)) return {};
        if (removed_bytes != nullptr) *removed_bytes += key.size() + value.size();
        batch.remove(key);
        if (batch.count() < kKeysPerBatch) return {};
        GRAPE_TRY(store.write(batch, Sync::no));
        batch.clear();
        return {};
    };
    GRAPE_TRY(scan(store, prefix, visit));
    return batch.empty() ? Status() : store.write(batch, Sync::no);
}

}  // namespace grape::storage
