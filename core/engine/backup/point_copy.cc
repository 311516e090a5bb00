#include "core/engine/backup/point_copy.h"

#include <algorithm>

#include "core/engine/read/stored_vector.h"

namespace grape::engine::backup {

using base::Result;
using base::Status;

namespace {

uint64_t bytes_of_points(const CopiedPoints& points) {
    uint64_t bytes = 0;
    for (const reply::ReplyPoint& point : points) {
        GRAPE_DCHECK(point.payload && point.vectors);
        bytes += point.payload->size();
        for (const reply::ReplyVector& each : *point.vectors)
            bytes += (each.values.size() + each.indices.size()) * sizeof(float);
    }
    return bytes;
}

// `read` returns the next points, at most as many as its argument. `advance` passes them, and
// returns whether more follow.
Status copy_pages(PointCopy& copy, const std::function<Result<CopiedPoints>(size_t)>& read,
                  const std::function<bool()>& advance) {
    constexpr uint64_t kPageBytes = 4u << 20;
    size_t& count = copy.page_points;
    for (;;) {
        GRAPE_TRY(copy.check());
        Result<CopiedPoints> page = read(count);
        const bool has_points = page.ok() && !page->empty();
        const uint64_t bytes = has_points ? bytes_of_points(*page) : 0;
        const Status copied = has_points ? copy.write(std::move(page).value()) : page.status();
        if ((copied.code() == base::Code::limit || copied.code() == base::Code::nomem) &&
            count > 1) {
            count = 1;  // these points are much larger than the previous ones
            continue;
        }
        GRAPE_TRY(copied);
        count = bytes > kPageBytes ? (count + 1) / 2 : std::min(2 * count, copy.page_points_max);
        if (!advance()) return {};
    }
}

}  // namespace

Status PointCopy::copy_all() {
    request::ScrollPoints scroll;
    scroll.collection = collection;
    scroll.with_vectors.kind = request::WithVectors::Kind::all;
    std::optional<payload::PointId> next;
    const auto read = [&](size_t count) -> Result<CopiedPoints> {
        scroll.limit = count;
        GRAPE_ASSIGN(reply::ReplyBody body, source(scroll));
        auto& page = std::get<reply::ScrollReply>(body);
        next = page.next_page_offset;
        return std::move(page.points);
    };
    return copy_pages(*this, read, [&] { return (scroll.offset = next).has_value(); });
}

Status PointCopy::copy(std::span<const payload::PointId> ids) {
    if (ids.empty()) return {};
    std::span<const payload::PointId> page;
    const auto read = [&](size_t count) -> Result<CopiedPoints> {
        page = ids.first(std::min(count, ids.size()));
        request::GetPoints get;
        get.collection = collection;
        get.ids.assign(page.begin(), page.end());
        get.with_vectors.kind = request::WithVectors::Kind::all;
        GRAPE_ASSIGN(reply::ReplyBody body, source(std::move(get)));
        return std::move(std::get<reply::PointsReply>(body).points);
    };
    return copy_pages(*this, read, [&] { return !(ids = ids.subspan(page.size())).empty(); });
}

request::UpsertPoints upsert_of(std::string collection, CopiedPoints points) {
    request::UpsertPoints upsert;
    upsert.collection = std::move(collection);
    for (reply::ReplyPoint& point : points) {
        request::PointInput& input = upsert.points.emplace_back();
        input.id = std::move(point.id);
        input.payload = std::move(*point.payload);
        for (reply::ReplyVector& each : *point.vectors) {
            std::string name = std::move(each.name);
            input.vectors.push_back({std::move(name), read::input_of(std::move(each))});
        }
    }
    return upsert;
}

}  // namespace grape::engine::backup
