#include "net/cluster/host/growth.h"

#include <algorithm>
#include <map>

#include "core/base/limits.h"
#include "core/engine/write/payload_copies.h"
#include "net/cluster/host/shard_data.h"

namespace grape::net::cluster::host {

using base::Result;
using base::Status;

namespace {

// One operation of a request.
struct Change {
    const std::string* collection = nullptr;
    uint64_t named_points = 0;
    const request::PointSelection* selection = nullptr;
    uint64_t bytes_per_point = 0;
    std::optional<engine::write::PayloadCopies> copies = std::nullopt;
    bool keeps_payloads = false;  // the old payloads are written again
    uint64_t indexed_bytes_per_point = 0;
    uint64_t indexed_bytes = 0;  // of whole points that the request has
    uint64_t row_bytes = 160;    // half of the memory that a commit needs for each changed point
};

template <typename Operation>
void add_changes(const Operation& operation, const IndexCost& indexes, std::vector<Change>& out) {
    if constexpr (requires { operation.operations; }) {
        for (const request::PointOperation& each : operation.operations)
            std::visit([&](const auto& inner) { add_changes(inner, indexes, out); }, each);
    } else if constexpr (requires { operation.points; }) {
        out.push_back({&operation.collection, operation.points.size()});
        if constexpr (std::is_same_v<Operation, request::UpsertPoints>) {
            if (indexes.empty()) return;
            for (const request::PointInput& each : operation.points) {
                out.back().indexed_bytes += indexes.of(payload::PayloadView(
                    each.payload.empty() ? payload::empty_payload() : each.payload));
            }
        }
    } else if constexpr (requires { operation.selection; }) {
        out.push_back(
            {&operation.collection, operation.selection.ids.size(), &operation.selection});
        Change& change = out.back();
        if constexpr (std::is_same_v<Operation, request::DeletePoints>) change.row_bytes /= 2;
        change.keeps_payloads = std::is_same_v<Operation, request::SetPayload> ||
                                std::is_same_v<Operation, request::DeletePayload>;
        if constexpr (requires { operation.payload; }) {
            const std::string encoded = payload::encode_payload_value(operation.payload);
            std::optional<payload::JsonPath> key;
            if constexpr (requires { operation.key; }) key = operation.key;
            const payload::PayloadView view(encoded);
            change.bytes_per_point = encoded.size();
            change.indexed_bytes_per_point = key ? indexes.of_part(*key, view) : indexes.of(view);
        }
        if constexpr (requires { operation.key; }) {
            change.bytes_per_point += operation.key ? operation.key->to_string().size() : 0;
            change.copies = engine::write::PayloadCopies::of(operation);
        }
    }
}

std::vector<Change> changes_of(const request::RequestBody& body, const IndexCost& indexes = {}) {
    std::vector<Change> out;
    std::visit([&](const auto& each) { add_changes(each, indexes, out); }, body);
    return out;
}

Result<uint64_t> count_points(engine::Database& database, const Change& change,
                              const request::FilterPtr& filter) {
    GRAPE_ASSIGN(const auto found,
                 run_internal(database, request::CountPoints{*change.collection, filter}));
    return found.count;
}

// Reads the payloads of these points, until the sum exceeds `bytes_max`.
Result<uint64_t> sum_points(engine::Database& database, const Change& change,
                            std::span<const payload::PointId> ids, uint64_t bytes_max,
                            const auto& bytes_for) {
    constexpr size_t kAtOnce = 64;
    request::GetPoints get = {*change.collection, {}, {request::WithPayload::Kind::all, {}}, {}};
    uint64_t bytes = 0;
    for (; !ids.empty() && bytes <= bytes_max; ids = ids.subspan(get.ids.size())) {
        const auto part = ids.first(std::min(kAtOnce, ids.size()));
        get.ids.assign(part.begin(), part.end());
        GRAPE_ASSIGN(const auto found, run_internal(database, get));
        for (const reply::ReplyPoint& each : found.points) bytes += bytes_for(*each.payload);
    }
    return bytes;
}

// Adds up `sum_of(ids, bytes_left)` for the selected points, until the sum exceeds `bytes_max`.
Result<uint64_t> sum_selected(engine::Database& database, const Change& change, uint64_t bytes_max,
                              const auto& sum_of) {
    std::vector<payload::PointId> ids = change.selection->ids;
    if (change.selection->filter == nullptr) {
        std::ranges::sort(ids);
        ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
        return sum_of(ids, bytes_max);
    }
    request::ScrollPoints scroll;
    scroll.collection = *change.collection;
    scroll.limit =
        4096;  // each page evaluates the filter again, so it has many ids and no payloads
    scroll.with_payload = {};
    scroll.filter = change.selection->filter;
    uint64_t bytes = 0;
    do {
        GRAPE_ASSIGN(const auto page, run_internal(database, scroll));
        ids.clear();
        for (const reply::ReplyPoint& each : page.points) ids.push_back(each.id);
        GRAPE_ASSIGN(const uint64_t part, sum_of(ids, bytes_max - bytes));
        bytes += part;
        scroll.offset = page.next_page_offset;
    } while (scroll.offset && bytes <= bytes_max);
    return bytes;
}

Result<uint64_t> sum_copies(engine::Database& database, const Change& change) {
    const auto bytes_for = [&change](const auto& stored) {
        return change.copies->bytes_for(payload::PayloadView(stored));
    };
    return sum_selected(database, change, kGrowthBytesMax, [&](const auto& ids, uint64_t left) {
        return sum_points(database, change, ids, left, bytes_for);
    });
}

// Without `reads_points`, assumes that each filter matches all points, and that copies fill each
// payload. That is much faster. With `of_indexes`, also adds the entries of payload indexes.
Result<uint64_t> sum_growth(engine::Database& database, const std::vector<Change>& changes,
                            bool reads_points, bool of_indexes = false,
                            uint64_t bytes_max = kGrowthBytesMax) {
    constexpr uint64_t kPayloadBytesMax = base::limits::payload_bytes_max;
    uint64_t bytes = 0, named = 0;
    uint64_t changed = 0;  // points that may now match any filter, and have any payload
    for (const Change& each : changes) {
        const request::FilterPtr filter = each.selection ? each.selection->filter : nullptr;
        uint64_t points = each.named_points;
        named += points;
        if (filter != nullptr) {
            GRAPE_ASSIGN(const uint64_t all, count_points(database, each, nullptr));
            GRAPE_ASSIGN(points, reads_points ? count_points(database, each, filter) : all);
            points = std::min(changed + points, all + named);
        }
        uint64_t added = points * (each.copies ? kPayloadBytesMax : each.bytes_per_point);
        if (each.copies && reads_points) {
            GRAPE_ASSIGN(const uint64_t copied, sum_copies(database, each));
            added = copied + std::min(points, changed) * kPayloadBytesMax;
        }
        if (of_indexes) {
            const uint64_t size = std::max<uint64_t>(each.bytes_per_point, 1);
            const uint64_t copies =
                std::min((added + size - 1) / size,
                         bytes_max / std::max<uint64_t>(each.indexed_bytes_per_point, 1) + 1);
            added += each.indexed_bytes + copies * each.indexed_bytes_per_point;
        }
        bytes += added;
        if (bytes > bytes_max) break;
        changed = filter != nullptr ? points : changed + points;
    }
    return bytes;
}

// A point that only matches after an earlier operation has already been counted for that one.
Result<uint64_t> sum_rows(engine::Database& database, const std::vector<Change>& changes,
                          bool reads_points, const IndexCost& indexes) {
    uint64_t bytes = 0;
    for (const Change& each : changes) {
        uint64_t points = each.named_points;
        if (each.selection != nullptr && each.selection->filter != nullptr) {
            GRAPE_ASSIGN(points, count_points(database, each,
                                              reads_points ? each.selection->filter : nullptr));
        }
        bytes += points * (each.row_bytes + indexes.row_bytes());
    }
    return bytes;
}

}  // namespace

Result<uint64_t> check_growth(engine::Database& database, const request::RequestBody& body) {
    constexpr uint64_t kRoughBytesMax = 16u << 20;
    std::vector<Change> changes = changes_of(body);
    while (!changes.empty() && changes.back().bytes_per_point == 0) changes.pop_back();
    GRAPE_ASSIGN(const uint64_t rough, sum_growth(database, changes, false));
    if (rough <= kRoughBytesMax) return rough;
    GRAPE_ASSIGN(const uint64_t bytes, sum_growth(database, changes, true));
    if (bytes <= kGrowthBytesMax) return bytes;
    return Status::make_limit("payload: its size times the number of points is too large (maximum ",
                              kGrowthBytesMax, " bytes for each shard and request); ",
                              "select fewer points, or use fewer operations");
}

Result<uint64_t> rewritten_bytes(engine::Database& database, const request::RequestBody& body,
                                 uint64_t room_bytes, const IndexCost& indexes,
                                 uint64_t bytes_max) {
    std::vector<Change> changes = changes_of(body);
    std::erase_if(changes, [](const Change& each) { return !each.keeps_payloads; });
    uint64_t rough = 0;
    for (const Change& each : changes) {
        GRAPE_ASSIGN(const uint64_t points, each.selection->filter
                                                ? count_points(database, each, nullptr)
                                                : each.named_points);
        rough += points * base::limits::payload_bytes_max;
    }
    if (rough <= room_bytes && indexes.empty()) return rough;
    uint64_t bytes = 0;
    // A batch can select the same large payload in each operation, so its size is cached.
    std::map<payload::PointId, uint64_t> large;
    for (const Change& each : changes) {
        const auto sum_of = [&](const std::vector<payload::PointId>& ids,
                                uint64_t left) -> Result<uint64_t> {
            constexpr uint64_t kLargeBytes = 4096;
            const auto size_of = [&indexes](const auto& stored) {
                return stored.size() + indexes.of(payload::PayloadView(stored));
            };
            if (ids.size() != 1) return sum_points(database, each, ids, left, size_of);
            if (const auto found = large.find(ids[0]); found != large.end()) return found->second;
            GRAPE_ASSIGN(const uint64_t size, sum_points(database, each, ids, left, size_of));
            if (size >= kLargeBytes) large.emplace(ids[0], size);
            return size;
        };
        GRAPE_ASSIGN(const uint64_t part, sum_selected(database, each, bytes_max - bytes, sum_of));
        bytes += part;
        if (bytes > bytes_max) break;
    }
    return bytes;
}

Result<uint64_t> added_bytes(engine::Database& database, const request::RequestBody& body,
                             uint64_t room_bytes, const IndexCost& indexes) {
    if (const auto* create = std::get_if<request::CreateFieldIndex>(&body)) {
        IndexCost index;
        index.add(create->field, create->schema);
        const request::PointSelection all = {{}, std::make_shared<query::Filter>()};
        const Change change = {&create->collection, 0, &all};
        const auto size_of = [&index](const auto& stored) {
            return index.row_bytes() + index.of(payload::PayloadView(stored));
        };
        return sum_selected(database, change, room_bytes, [&](const auto& ids, uint64_t left) {
            return sum_points(database, change, ids, left, size_of);
        });
    }
    const std::vector<Change> changes = changes_of(body, indexes);
    std::vector<Change> growing = changes;
    while (!growing.empty() && growing.back().indexed_bytes + growing.back().bytes_per_point == 0)
        growing.pop_back();
    const auto sum = [&](bool reads_points) -> Result<uint64_t> {
        GRAPE_ASSIGN(const uint64_t rows, sum_rows(database, changes, reads_points, indexes));
        GRAPE_ASSIGN(const uint64_t rest,
                     sum_growth(database, growing, reads_points, true, room_bytes));
        return rows + rest;
    };
    // A rough result must leave room for the old payloads.
    const bool rewrites = std::ranges::any_of(changes, &Change::keeps_payloads);
    GRAPE_ASSIGN(const uint64_t rough, sum(false));
    return rough <= (rewrites ? room_bytes / 8 : room_bytes) ? rough : sum(true);
}

}  // namespace grape::net::cluster::host
