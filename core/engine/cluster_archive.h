// The archive of a cluster. It consists of *parts*: ordinary archives of one replica of a shard,
// or of the list of the collections (docs/formats/archive.md#clusters). Not thread-safe.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/base/json.h"
#include "core/engine/archive/address.h"
#include "storage/archive/last_writes.h"
#include "storage/archive/moments.h"

namespace grape::engine::archive {

// The database of the list has one collection with this name.
inline constexpr const char* kListName = "collections";
inline constexpr uint64_t kListShard = 0;

// Returns the address of a part in the archive at `address`, with the same parameters for writing
// and for the bucket.
std::string address_of_part(std::string_view address, const std::string& name);
base::Result<std::string> new_part_name(uint64_t shard);

class ClusterArchive {
  public:
    struct Part {
        std::string name, address;
        uint64_t shard = 0;
        Address store;
        storage::archive::Head head;                // empty if the part has none
        std::vector<storage::archive::Span> spans;  // empty until its first state is complete
        uint64_t begin_ms = 0;                      // when the oldest period was made
        base::Status damage = {};                   // unless ok, it has no spans
    };
    struct Collection {
        std::string name;
        base::JsonValue record;                  // from the list
        std::vector<std::string> moments;        // an address for each shard; empty: one has none
        std::vector<std::string> warnings = {};  // about writes that may be missing
        // Unless all shards are known to be complete at the wanted time: until when they are.
        std::optional<uint64_t> ends_ms = std::nullopt;

        // Fails unless no write up to the wanted time is missing.
        base::Status check_complete() const;
    };

    // Returns nothing if the address has the archive of a single database, or a moment of the
    // one from which the cluster has grown.
    static base::Result<std::optional<ClusterArchive>> open(const std::string& address,
                                                            storage::objects::Stop stop = {});
    const Address& address() const { return given_; }
    std::vector<uint64_t> shards() const;
    size_t count_parts(uint64_t shard) const {
        return names_.contains(shard) ? names_.at(shard).size() : 0;
    }
    base::Result<std::span<const Part>> parts_of(uint64_t shard);
    // Returns the collections at the time in the address, or just the one with the name `only`.
    // If that time has just passed, waits for the nodes to confirm it.
    base::Result<std::vector<Collection>> collections(const std::string& key,
                                                      std::string_view only = "");

    // Returns a warning if shards were archived at that time, but the list had fallen behind.
    base::Result<std::optional<std::string>> check_list(const std::string& key);

  private:
    struct Choice {
        std::string address;
        storage::archive::Moment moment;
        std::optional<uint64_t> gap_until_ms = std::nullopt;
        bool is_last = false;
    };
    struct List {
        uint64_t wall_ms = 0;
        std::map<std::string, base::JsonValue> records;
    };

    base::Status read_part(Part& part) const;
    base::Result<storage::archive::Moment> moment_in(const Part& part,
                                                     const storage::archive::Wish& wish,
                                                     const std::string& key) const;
    base::Result<std::optional<Choice>> choose(uint64_t shard, uint64_t wall_ms,
                                               const std::string& key);
    base::Result<std::optional<List>> read_list(uint64_t wall_ms, const std::string& key);
    base::Result<std::vector<Collection>> find_collections(const std::string& key,
                                                           std::string_view only);
    bool is_news_due() const;
    void judge(uint64_t shard, const Choice& chosen, Collection& out) const;
    base::Status find_moments(Collection& out, const std::string& key);
    base::Result<Collection> find_collection(List list, const std::string& name,
                                             const std::string& key);
    uint64_t wanted_ms() const { return given_.wish.wall_ms.value_or(UINT64_MAX); }

    std::string text_;
    Address given_;
    storage::objects::Stop stop_;
    std::map<uint64_t, std::vector<std::string>> names_;
    std::map<uint64_t, std::vector<Part>> parts_;  // of the shards that were asked for
    std::vector<storage::archive::LastWrites> last_writes_;
};

}  // namespace grape::engine::archive
