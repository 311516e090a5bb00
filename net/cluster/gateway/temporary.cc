#include "net/cluster/gateway/temporary.h"

#include "core/engine/backup/point_copy.h"

namespace grape::net::cluster::gateway {

using base::Result;
using base::Status;

namespace {

constexpr uint64_t kCopyReplyBytesMax = 300u << 20;  // enough for the largest point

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
    const auto read = [&source](request::RequestBody body) -> Result<reply::ReplyBody> {
        GRAPE_ASSIGN(reply::Reply reply, source(std::move(body)));
        return std::move(reply.body);
    };
    const auto write = [&](engine::backup::CopiedPoints points) {
        return target(engine::backup::upsert_of(name, std::move(points))).status();
    };
    const auto check = [&host]() -> Status {
        GRAPE_TRY(host.check_running());
        return host.shards().check_disk();
    };
    return engine::backup::PointCopy{read, name, write, check}.copy_all();
}

}  // namespace grape::net::cluster::gateway
