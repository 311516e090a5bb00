// Temporary: a database that is deleted with this object, and the copying of a collection into or
// out of it. Not thread-safe: belongs to the thread of a request.
#pragma once

#include "net/cluster/gateway/context.h"

namespace grape::net::cluster::gateway {

inline constexpr uint64_t kCopyPagePointsMax = 1024;

using UseDatabase = std::function<base::Status(engine::Database&)>;

class Temporary {
  public:
    explicit Temporary(host::Host& host);
    ~Temporary();
    Temporary(const Temporary&) = delete;
    Temporary& operator=(const Temporary&) = delete;

    // With `other`, opens that database instead, which is not deleted.
    base::Status open(const base::Path& other = {}, const std::string& archive = "");
    Place place() const;

    const base::Path path;
    const std::string key;
    const uint64_t memory_bytes_max;
    std::unique_ptr<engine::Database> database;
};

base::Status create_indexes(const reply::CollectionInfo& info, const std::string& name,
                            const Place& target);
base::Status copy_points(const host::Host& host, const Place& source, const std::string& name,
                         const Place& target);

}  // namespace grape::net::cluster::gateway
