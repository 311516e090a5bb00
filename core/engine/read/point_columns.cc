#include "core/engine/read/point_columns.h"

#include <map>

#include "core/engine/read/reply_size.h"
#include "core/query/column/field_column.h"

namespace grape::engine::read {

using base::Result;
using base::Status;
using query::column::FieldColumn;

namespace {

using ColumnsByKey = std::map<std::string, FieldColumn>;

// Returns nothing unless the selection has only keys at the top level, each with a column.
std::optional<ColumnsByKey> columns_of(const PointList& list) {
    using Kind = request::WithPayload::Kind;
    const request::WithPayload& wanted = list.with_payload;
    if (list.with_vectors.kind != request::WithVectors::Kind::none) return std::nullopt;
    if (wanted.kind == Kind::none) return ColumnsByKey();
    if (wanted.kind != Kind::include || wanted.paths.empty()) return std::nullopt;
    ColumnsByKey out;
    for (const payload::JsonPath& path : wanted.paths) {
        const auto& steps = path.steps();
        if (steps.size() != 1 || steps[0].kind != payload::JsonPath::Step::Kind::key)
            return std::nullopt;
        if (!out.try_emplace(steps[0].key, list.reader.shard(), path).first->second.exists())
            return std::nullopt;
    }
    return out;
}

class ColumnsReader {
  public:
    ColumnsReader(const snapshot::Services& services, const PointList& list)
        : list_(list), size_(services.sizes.reply_bytes_max, UINT64_MAX) {}

    // Returns false if the index cannot tell the value of some row.
    Result<bool> read_field(FieldColumn& column, reply::ReplyField& out) {
        constexpr size_t kUncountedBytesMax = 64u << 10;
        GRAPE_TRY(count(ReplySize::bytes_of_values(list_.rows.size() * 2 * sizeof(uint32_t))));
        out.points.reserve(list_.rows.size());
        out.ends.reserve(list_.rows.size());
        size_t counted = 0;
        for (uint32_t i = 0; i < list_.rows.size(); ++i) {
            const size_t before = out.values.size();
            GRAPE_ASSIGN(const bool is_known, column.append_value(list_.rows[i], out.values));
            if (!is_known) return false;
            if (out.values.size() == before) continue;
            out.points.push_back(i);
            out.ends.push_back(static_cast<uint32_t>(out.values.size()));
            if (out.values.size() - counted < kUncountedBytesMax) continue;
            GRAPE_TRY(count(ReplySize::bytes_of_values(out.values.size() - counted)));
            counted = out.values.size();
        }
        GRAPE_TRY(count(ReplySize::bytes_of_values(out.values.size() - counted)));
        return true;
    }
    Status read_ids(reply::PointColumns& out) {
        GRAPE_TRY(count(list_.rows.size() * ReplySize::bytes_of({})));
        const snapshot::RowTable& rows = list_.reader.shard().state().rows;
        out.ids.reserve(list_.rows.size());
        out.versions.reserve(list_.rows.size());
        for (const uint32_t row : list_.rows) {
            out.ids.push_back(rows.id(row));
            out.versions.push_back(rows.version(row));
        }
        return {};
    }

  private:
    Status count(uint64_t bytes) {
        GRAPE_TRY(size_.add(bytes));
        return list_.reader.take_memory(bytes);
    }

    const PointList& list_;
    ReplySize size_;
};

}  // namespace

Result<std::optional<reply::PointColumns>> read_columns(const snapshot::Services& services,
                                                        const PointList& list) {
    const std::optional<reply::PointColumns> none;
    std::optional<ColumnsByKey> columns = columns_of(list);
    if (!columns) return none;
    ColumnsReader reader(services, list);
    const reply::ReplyMemory memory = list.reader.memory();
    const uint64_t held_bytes = memory == nullptr ? 0 : memory->bytes();
    reply::PointColumns out;
    for (auto& [key, column] : *columns) {
        reply::ReplyField field{.name = key};
        GRAPE_ASSIGN(const bool is_known, reader.read_field(column, field));
        if (!is_known) {
            if (memory != nullptr) memory->release(held_bytes);
            return none;
        }
        if (!field.points.empty()) out.fields.push_back(std::move(field));
    }
    GRAPE_TRY(reader.read_ids(out));
    return std::optional(std::move(out));
}

}  // namespace grape::engine::read
