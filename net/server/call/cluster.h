// Cluster: what calls need of a node in cluster mode. net/server/cluster/ implements it.
// Thread-safe, except that one thread calls stop().
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/engine/database.h"
#include "core/rest/key_states.h"
#include "core/rest/routes.h"
#include "net/trace/span.h"

namespace grape::net::server::call {

// The headers x-grape-consistency, x-grape-acknowledge and x-grape-session of a request, and what
// its steps have taken from the catalogue.
struct ClusterHeaders {
    std::string consistency, acknowledge, session;
    bool is_monitoring = false;                    // the request must wait for no other node
    uint64_t arrival = 0;                          // a mark of the node; 0: none yet
    std::vector<std::string> without_keys = {};    // for which shard_keys() has returned null
    base::Status unconfirmed = {};                 // why shard_keys() has no current catalogue
    trace::Context span = {};                      // of the request; not valid without traces
    const std::atomic<bool>* cancelled = nullptr;  // unless null, it ends a read
    // While this is set, shard_keys() does not wait. It notes what it has returned, and the index
    // of the oldest catalogue that it has used.
    bool guesses_keys = false;
    std::vector<std::pair<std::string, request::ShardKeysPtr>> guessed_keys = {};
    uint64_t guessed_index = 0;

    // Must be called before each request of a stream.
    void begin_request() {
        *this = {.consistency = consistency,
                 .acknowledge = acknowledge,
                 .session = std::move(session),
                 .is_monitoring = is_monitoring,
                 .span = span};
    }
};

class Cluster : public rest::KeyStates {
  public:
    using UseDatabase = std::function<base::Status(engine::Database&)>;

    // Updates `headers.session`.
    virtual base::Result<reply::Reply> execute(const request::Request& request,
                                               ClusterHeaders& headers) = 0;
    // Applies strict mode to a request that still has texts. Other errors may be wrong.
    virtual base::Status check_with_texts(const request::Request& request,
                                          ClusterHeaders& headers) = 0;
    // Returns false if, as far as this node knows, strict mode was never set for the collection.
    virtual bool may_be_strict(const std::string& collection) const = 0;
    // As in engine::Database.
    virtual base::Result<request::Bm25Texts> bm25_texts(const std::string& collection,
                                                        const std::string& vector,
                                                        ClusterHeaders& headers) = 0;
    // If this fails, it returns null, and execute() reports the error.
    virtual request::ShardKeysPtr shard_keys(const std::string& collection,
                                             ClusterHeaders& headers) = 0;
    // Ends the guessing, and returns whether the guessed keys are current.
    virtual bool has_guessed_right(ClusterHeaders& headers) = 0;
    // Returns nothing if this is not a route about the cluster.
    virtual std::optional<rest::HttpReply> run_route(const rest::Match& match,
                                                     std::string_view body) = 0;
    // Copies a shard, a collection or all of them to a temporary database, and passes that to
    // `use`.
    virtual base::Status copy_out(const std::optional<std::string>& collection,
                                  std::optional<uint64_t> shard_id, const UseDatabase& use) = 0;
    // Calls `fill` to restore a shard or a collection in a temporary database, then copies it to
    // the cluster.
    virtual base::Status copy_in(const std::string& collection, std::optional<uint64_t> shard_id,
                                 engine::IfExists if_exists, const UseDatabase& fill) = 0;
    // Returns Code::full if the disk of the node, which has that database, is nearly full.
    virtual base::Status check_disk() = 0;
    // Returns why this node cannot answer requests yet, or cannot any more.
    virtual base::Status check_ready() const = 0;
    // Returns the metrics in the format of Prometheus.
    virtual std::string metrics() const = 0;
    // Returns nothing unless the node has an archive.
    virtual std::optional<engine::archive::Progress> archive() const = 0;
    // Waits for no other node.
    virtual engine::Health health() const = 0;
    // Ends the running requests.
    virtual base::Status stop() = 0;
};

}  // namespace grape::net::server::call
