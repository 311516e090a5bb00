#include "storage/env/table_survey.h"

#include <algorithm>
#include <set>

#include "core/base/check.h"
#include "storage/env/table_blocks.h"

namespace grape::storage::env {
namespace {

using base::Result;
using base::Status;

// Reads the entries of a table in order, one block at a time.
class TableCursor {
  public:
    Status open(const EnvContext& context, uint64_t table, std::string_view first) {
        GRAPE_ASSIGN(reader_, open_page_reader(context, base::numbered_name(table, ".ldb")));
        GRAPE_TRY(check_table_footer(*reader_, reader_->path()));
        GRAPE_ASSIGN(blocks_, read_table_index(*reader_));
        while (next_block_ < blocks_.size() && blocks_[next_block_].last_key < first) ++next_block_;
        GRAPE_TRY(fill());
        while (valid() && entry().key < first) GRAPE_TRY(next());
        return {};
    }
    bool valid() const { return position_ < entries_.size(); }
    const TableEntry& entry() const { return entries_[position_]; }
    uint64_t file_bytes() const { return reader_->size_bytes(); }
    Status next() {
        GRAPE_DCHECK(valid());
        ++position_;
        return fill();
    }
    // Does not move the cursor.
    Result<std::string> last_key() const {
        GRAPE_ASSIGN(const std::vector<TableEntry> last,
                     blocks_.empty() ? std::vector<TableEntry>()
                                     : read_table_block(*reader_, blocks_.back()));
        if (last.empty()) return Status::make_corrupt(reader_->path(), ": the table is empty");
        return last.back().key;
    }

    bool has_dead_entry = false;

  private:
    Status fill() {
        while (!valid() && next_block_ < blocks_.size()) {
            GRAPE_ASSIGN(entries_, read_table_block(*reader_, blocks_[next_block_++]));
            position_ = 0;
        }
        return {};
    }

    std::unique_ptr<PageReader> reader_;
    std::vector<TableBlock> blocks_;
    std::vector<TableEntry> entries_;
    size_t next_block_ = 0, position_ = 0;
};

// Returns the cursor with the smallest key before `end`; of several, the one with the newest entry.
TableCursor* first_cursor(std::vector<TableCursor>& cursors, std::string_view end) {
    TableCursor* first = nullptr;
    for (TableCursor& each : cursors) {
        if (!each.valid()) continue;
        const int order = first == nullptr ? -1 : each.entry().key.compare(first->entry().key);
        if (order < 0 || (order == 0 && each.entry().sequence > first->entry().sequence)) {
            first = &each;
        }
    }
    return first != nullptr && (end.empty() || first->entry().key < end) ? first : nullptr;
}

Status count_entries(std::vector<TableCursor>& cursors, SliceSurvey& slice) {
    std::optional<std::string> previous;
    while (TableCursor* const cursor = first_cursor(cursors, slice.end)) {
        const TableEntry& entry = cursor->entry();
        const uint64_t bytes = entry.key.size() + sizeof(entry.sequence) + entry.value.size();
        slice.bytes += bytes;
        if (entry.is_deleted || previous == entry.key) {
            slice.dead_bytes += bytes;
            if (!std::exchange(cursor->has_dead_entry, true)) slice.dead_keys.push_back(entry.key);
        }
        previous = entry.key;
        GRAPE_TRY(cursor->next());
    }
    return {};
}

}  // namespace

Status TableSurvey::update_bounds(const EnvContext& context, std::span<const uint64_t> tables) {
    const std::set<uint64_t> live(tables.begin(), tables.end());
    std::erase_if(bounds_, [&live](const auto& each) { return !live.contains(each.first); });
    for (const uint64_t table : tables) {
        if (bounds_.contains(table)) continue;
        TableCursor cursor;
        GRAPE_TRY(cursor.open(context, table, ""));
        GRAPE_ASSIGN(std::string last_key, cursor.last_key());
        bounds_.emplace(table, Bounds{cursor.entry().key, std::move(last_key)});
    }
    return {};
}

Result<SliceSurvey> TableSurvey::run(const EnvContext& context, std::span<const uint64_t> tables,
                                     std::string_view first, std::string_view end) {
    const base::MutexLock lock(mutex_);
    GRAPE_TRY(update_bounds(context, tables));
    SliceSurvey slice;
    slice.end = end;
    const auto is_before_end = [&slice](const std::string& key) {
        return slice.end.empty() || key < slice.end;
    };
    for (const auto& [table, keys] : bounds_) {
        if (keys.last_key >= first && is_before_end(keys.last_key)) {
            slice.end = keys.last_key + '\0';
        }
    }
    std::vector<TableCursor> cursors;
    for (const auto& [table, keys] : bounds_) {
        if (keys.last_key < first || !is_before_end(keys.first_key)) continue;
        GRAPE_TRY(cursors.emplace_back().open(context, table, first));
        slice.file_bytes += cursors.back().file_bytes();
    }
    GRAPE_TRY(count_entries(cursors, slice));
    return slice;
}

}  // namespace grape::storage::env
