// How a point ends up in one region again after an upsert has moved it.
//
// An upsert notes the copies of the point, writes the new one, and deletes the others if they still
// have the noted versions. It then looks again, and ends when one is left.
//
// Invariant: a copy is deleted only after a later one was written. So concurrent upserts never
// delete all copies, and a failed one leaves too many rather than too few.
//
// Any other writer may delete the new copy and keep an old one. So an upsert succeeds only when the
// noted copies are gone, and writes again if it needs that to delete them.
//
// Upserts run within a task of the catalogue. If one fails, that task is abandoned, and a janitor
// deletes the extra copies. It cannot tell which is newer.
// Thread-safe: the functions wait, and keep their state in the arguments.
#pragma once

#include "core/payload/point_id.h"
#include "net/cluster/catalogue.h"

namespace grape::net::cluster::repair {

// The version of a point in each region that has it.
using Versions = std::map<uint32_t, uint64_t>;
using Located = std::map<payload::PointId, Versions>;
// A region for each point.
using Targets = std::map<payload::PointId, uint32_t>;

// The shards of one collection: those of a server, or of the simulator.
class RegionSteps {
  public:
    virtual ~RegionSteps() = default;

    // Asks all regions with linearizable reads. The result has each of the ids.
    virtual base::Result<Located> look_for(const std::vector<payload::PointId>& ids) = 0;
    // Gives these copies later versions. Returns Code::not_found if one is missing.
    virtual base::Status touch(const Targets& copies) = 0;
    // Repeats the upsert for these points.
    virtual base::Status write_again(const Targets& points) = 0;
    // Returns the copies that it has deleted. A shard in which one has another version deletes
    // none.
    virtual base::Result<Located> erase(const Located& copies) = 0;
    virtual base::Result<std::shared_ptr<const Catalogue>> latest_catalogue() = 0;
    // Waits for a random time, except in round 0. Returns false if the time since that one is over.
    virtual bool begin_round(int round) = 0;
};

// An upsert that has written its points.
struct Upsert {
    std::string collection;
    Located noted;  // before the write
    Targets written;
    // The write may have been skipped, so a concurrent one has priority. It cannot be made again.
    bool has_condition = false;
    bool is_repeated = false;  // it has written nothing, so another copy may be the only one
};

// After an error, old copies may stay instead of the written ones.
base::Status delete_old_copies(RegionSteps& steps, const Upsert& upsert);
// Keeps the copies that reads by id return. Returns the number of points that had several.
base::Result<uint64_t> keep_first_copies(RegionSteps& steps,
                                         const std::vector<payload::PointId>& ids);

}  // namespace grape::net::cluster::repair
