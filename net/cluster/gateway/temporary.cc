#include "net/cluster/gateway/temporary.h"

#include <algorithm>

#include "core/engine/read/stored_vector.h"

namespace grape::net::cluster::gateway {

using base::Result;
using base::Status;

namespace {

constexpr uint64_t kCopyPageBytes = 4u << 20;
constexpr uint64_t kCopyReplyBytesMax = 300u << 20;  // enough for the largest point

// Copies one page, and advances `scroll`. Returns false after the last one.
Result<bool> copy_page(const Place& source, request::ScrollPoints& scroll, const Place& target) {
    GRAPE_ASSIGN(auto page, get_from(source, scroll));
    request::UpsertPoints upsert;
    upsert.collection = scroll.collection;
    uint64_t bytes = 0;
    for (reply::ReplyPoint& point : page.points) {
        request::PointInput& input = upsert.points.emplace_back();
        input.id = std::move(point.id);
        input.payload = std::move(*point.payload);
        bytes += input.payload.size();
        for (reply::ReplyVector& each : *point.vectors) {
            bytes += (each.values.size() + each.indices.size()) * sizeof(float);
            std::string name = std::move(each.name);
            input.vectors.push_back({std::move(name), engine::read::input_of(std::move(each))});
        }
    }
    GRAPE_TRY(target(std::move(upsert)).status());
    scroll.offset = page.next_page_offset;
    scroll.limit = bytes > kCopyPageBytes ? (scroll.limit + 1) / 2
                                          : std::min(2 * scroll.limit, kCopyPagePointsMax);
    return scroll.offset.has_value();
}

}  // namespace

Temporary::Temporary(host::Host& host)
    : path(host.scratch_path()),
      key(host.options().key),
      memory_bytes_max(host.memory().replica_bytes()) {}

Temporary::~Temporary() {
    database.reset();
    base::remove_tree(path);
}

Status Temporary::open(const base::Path& other, const std::string& archive) {
    engine::OpenOptions options;
    options.path = other.empty() ? path : other;
    options.key = key;
    options.archive = archive;
    options.steering = std::make_shared<engine::archive::Steering>(true);
    options.background = false;
    options.memory_bytes_max = memory_bytes_max;
    options.durability = request::Durability::none;
    options.sizes.reply_bytes_max = kCopyReplyBytesMax;
    GRAPE_ASSIGN(database, engine::Database::open(options));
    return {};
}

Place Temporary::place() const {
    return [this](request::RequestBody body) {
        return database->execute({.body = std::move(body),
                                  .write = {},
                                  .is_internal = true,
                                  .ignores_memory_limit = true,
                                  .is_copy = true});
    };
}

Status create_indexes(const reply::CollectionInfo& info, const std::string& name,
                      const Place& target) {
    for (const reply::CollectionInfo::FieldInfo& each : info.fields) {
        GRAPE_ASSIGN(const payload::JsonPath path, payload::JsonPath::parse(each.path, "field"));
        GRAPE_TRY(target(request::CreateFieldIndex{name, path, each.schema}).status());
    }
    return {};
}

Status copy_points(const host::Host& host, const Place& source, const std::string& name,
                   const Place& target) {
    request::ScrollPoints scroll;
    scroll.collection = name;
    scroll.limit = 1;  // the size of the points is not known yet
    scroll.with_vectors.kind = request::WithVectors::Kind::all;
    for (;;) {
        GRAPE_TRY(host.check_running());
        GRAPE_TRY(host.shards().check_disk());
        const Result<bool> has_more = copy_page(source, scroll, target);
        if (has_more.status().code() == base::Code::limit && scroll.limit > 1) {
            scroll.limit = 1;  // these points are much larger than the previous ones
        } else if (!has_more.ok() || !*has_more) {
            return has_more.status();
        }
    }
}

}  // namespace grape::net::cluster::gateway
