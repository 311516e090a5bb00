#include "core/engine/read/read_points.h"

#include <algorithm>

#include "core/engine/read/point_columns.h"

namespace grape::engine::read {

using base::Result;
using base::Status;

namespace {

// One page of a scroll: takes matching points until the page is full.
class Page {
  public:
    Page(const ShardReader& reader, const request::ScrollPoints& request, query::RowFilter* filter)
        : reader_(reader),
          request_(request),
          filter_(filter),
          list_{reader, request.with_payload, request.with_vectors} {}

    // Returns false if the page was already full. The next page then begins with this row, whose
    // offset is `id`.
    Result<bool> take(uint32_t row, const payload::PointId& id) {
        constexpr size_t kRowsPerCheck = 16;
        if (filter_ != nullptr || list_.rows.size() % kRowsPerCheck == 0)
            GRAPE_TRY(reader_.shard().stop().check());
        if (filter_ != nullptr) {
            if (!filter_->may_match(row)) return true;
            GRAPE_ASSIGN(const bool matches, filter_->matches(row));
            if (!matches) return true;
        }
        if (list_.rows.size() == request_.limit) {
            reply_.next_page_offset = request_.any_order ? id : reader_.shard().id(row);
            return false;
        }
        list_.rows.push_back(row);
        return true;
    }
    Result<reply::ScrollReply> reply(const snapshot::Services& services, bool wants_columns) {
        if (wants_columns) {
            GRAPE_ASSIGN(reply_.columns, read_columns(services, list_));
        }
        if (!reply_.columns) {
            GRAPE_ASSIGN(reply_.points, read_list(services, list_));
        }
        if (filter_ != nullptr) reply_.payload_reads = filter_->payload_reads();
        reply_.memory = reader_.memory();
        return std::move(reply_);
    }

  private:
    const ShardReader& reader_;
    const request::ScrollPoints& request_;
    query::RowFilter* filter_;
    PointList list_;
    reply::ScrollReply reply_;
};

Result<bool> take_id(const ShardReader& reader, std::string_view key,
                     const std::vector<storage::IdEntry>& entries, Page& page) {
    GRAPE_ASSIGN(const payload::PointId id, payload::PointId::from_key(storage::id_of_key(key)));
    const std::optional<uint32_t> row = reader.shard().live_row(id, entries);
    return row ? page.take(*row, id) : Result<bool>(true);
}

// Scrolls through the ids in the store, merged with those that the transaction wrote. Skips ids
// that are not in the snapshot.
Status scroll_ids(const snapshot::Services& services, const ShardReader& reader,
                  const std::optional<payload::PointId>& offset, Page& page) {
    const storage::ShardKey shard = reader.collection().shard();
    const std::string prefix = storage::shard_prefix(storage::Tree::ids, shard);
    // The iterator reads the current store, not the snapshot. The store still contains all ids of
    // the snapshot, and possibly newer ones.
    const auto iterator = services.store->iterate(prefix);
    const std::string first = offset ? storage::id_key(shard, *offset) : std::string();
    if (offset) iterator->seek(first);
    const snapshot::KeyOverlay* const own_keys = reader.shard().own_keys();
    const snapshot::KeyOverlay::SortedIds own =
        own_keys == nullptr ? snapshot::KeyOverlay::SortedIds() : own_keys->ids_from(prefix, first);
    auto next_own = own.begin();
    for (; iterator->valid(); iterator->next()) {
        for (; next_own != own.end() && next_own->first < iterator->key(); ++next_own) {
            GRAPE_ASSIGN(const bool more,
                         take_id(reader, next_own->first, *next_own->second, page));
            if (!more) return {};
        }
        // The transaction's own entry replaces the stored one.
        if (next_own != own.end() && next_own->first == iterator->key()) continue;
        GRAPE_ASSIGN(const std::vector<storage::IdEntry> entries,
                     storage::decode_id_entries(iterator->value()));
        GRAPE_ASSIGN(const bool more, take_id(reader, iterator->key(), entries, page));
        if (!more) return {};
    }
    GRAPE_TRY(iterator->status());
    for (; next_own != own.end(); ++next_own) {
        GRAPE_ASSIGN(const bool more, take_id(reader, next_own->first, *next_own->second, page));
        if (!more) return {};
    }
    return {};
}

using Point = std::pair<payload::PointId, uint32_t>;

// Scrolls through the rows of a filter after sorting them by id. Faster than scroll_ids() if few
// rows match.
Status scroll_rows(const ShardReader& reader, const query::RowFilter& filter,
                   const std::optional<payload::PointId>& offset, Page& page) {
    std::vector<Point> points;
    filter.possible().for_each([&](uint32_t row) {
        const payload::PointId id = reader.shard().id(row);
        if (!offset || !(id < *offset)) points.emplace_back(id, row);
    });
    std::sort(points.begin(), points.end());
    for (const auto& [id, row] : points) {
        GRAPE_ASSIGN(const bool more, page.take(row, id));
        if (!more) break;
    }
    return {};
}

// Scrolls in the order of storage. An offset is a row, which a point keeps until it is deleted.
Status scroll_storage(const ShardReader& reader, const query::RowFilter* filter,
                      const std::optional<payload::PointId>& offset, Page& page) {
    if (offset && (offset->kind() != payload::IdKind::number || offset->as_number() > UINT32_MAX))
        return Status::make_invalid("offset: with any_order, expected a next_page_offset");
    const index::field::RowBitset& rows =
        filter != nullptr ? filter->possible() : reader.shard().live_rows();
    const auto first = static_cast<uint32_t>(offset ? offset->as_number() : 0);
    for (uint32_t row = rows.next(first); row < rows.size(); row = rows.next(row + 1)) {
        GRAPE_ASSIGN(const bool more, page.take(row, payload::PointId::number(row)));
        if (!more) break;
    }
    return {};
}

}  // namespace

Result<reply::PointsReply> get_points(const snapshot::Services& services, const ReadView& view,
                                      const request::GetPoints& request) {
    GRAPE_ASSIGN(const std::unique_ptr<ShardReader> reader,
                 ShardReader::open(services, view, request.collection));
    GRAPE_TRY(reader->check(request.with_vectors));
    PointList list{*reader, request.with_payload, request.with_vectors};
    for (const payload::PointId& id : request.ids) {
        GRAPE_ASSIGN(const std::optional<uint32_t> row, reader->find_row(id));
        if (row) list.rows.push_back(*row);
    }
    reply::PointsReply out;
    GRAPE_ASSIGN(out.points, read_list(services, list));
    out.memory = reader->memory();
    return out;
}

Result<reply::ScrollReply> scroll_points(const snapshot::Services& services, const ReadView& view,
                                         const request::ScrollPoints& request) {
    // Sort the matching rows only if fewer than one in 8 rows matches. Otherwise, reading ids in
    // order soon fills the page.
    constexpr uint64_t kSortPerPoint = 8;
    GRAPE_ASSIGN(const std::unique_ptr<ShardReader> reader,
                 ShardReader::open(services, view, request.collection));
    GRAPE_TRY(reader->check(request.with_vectors));
    GRAPE_ASSIGN(const std::unique_ptr<query::RowFilter> filter, reader->filter(request.filter));
    Page page(*reader, request, filter.get());
    const bool few =
        filter != nullptr && filter->count_max() * kSortPerPoint < reader->shard().live();
    // If there is not enough memory for the list of rows, read the ids in order instead.
    if (request.any_order.value_or(false)) {
        GRAPE_TRY(scroll_storage(*reader, filter.get(), request.offset, page));
    } else if (few && reader->take_memory(filter->count_max() * 2 * sizeof(Point)).ok()) {
        GRAPE_TRY(scroll_rows(*reader, *filter, request.offset, page));
    } else {
        GRAPE_TRY(scroll_ids(services, *reader, request.offset, page));
    }
    return page.reply(services, view.wants_columns);
}

Result<reply::CountReply> count_points(const snapshot::Services& services, const ReadView& view,
                                       const request::CountPoints& request) {
    GRAPE_ASSIGN(const std::unique_ptr<ShardReader> reader,
                 ShardReader::open(services, view, request.collection));
    GRAPE_ASSIGN(const std::unique_ptr<query::RowFilter> filter, reader->filter(request.filter));
    if (filter == nullptr) return reply::CountReply{reader->shard().live(), std::nullopt};
    GRAPE_TRY(filter->settle());
    return reply::CountReply{filter->count_max(), filter->payload_reads()};
}

}  // namespace grape::engine::read
