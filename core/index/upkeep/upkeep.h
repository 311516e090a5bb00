// Keeps the indexes of one named vector (dense/indexed_vectors.h) up to date: decides which are due
// or obsolete, and builds them. The engine is the Host, which has the files and the snapshots.
//
// Threads: one update() per database at a time. The other functions are pure.
#pragma once

#include "core/base/log.h"
#include "core/base/mutex.h"
#include "core/index/dense/indexed_vectors.h"

namespace grape::index::upkeep {

// Percentage of unindexed vectors above which a build is due. Every search scans them, but each new
// graph costs a rewrite of the old one. So more vectors may stay unindexed while a collection is
// being written to. An `optimize` request uses 0 %.
constexpr uint64_t kUnindexedPercentBusy = 10, kUnindexedPercentIdle = 1;

// One named vector in one snapshot.
struct State {
    dense::Settings settings;
    const dense::IndexedVectors* vectors = nullptr;  // null: the vector was deleted
    uint32_t rows_high = 0;
    uint64_t version = 0, checkpoint = 0;  // of the shard; a crash can lose later versions
};

bool is_due(const dense::Sizes& sizes, const State& state, uint64_t percent);
// Whether there are indexes that no build will replace, such as those of too few vectors.
bool has_obsolete(const dense::Sizes& sizes, const State& state);
bool has_draft(const dense::IndexedVectors& vectors);
// Each drops more than the one before: also indexes with traces of deleted vectors that no build
// will replace, and also all drafts.
enum class Cleaning : uint8_t { obsolete, erases, drafts };
// `vectors` are those of `state`.
void drop_obsolete(const dense::Sizes& sizes, const State& state, dense::IndexedVectors& vectors,
                   Cleaning cleaning);

struct Progress {
    std::atomic<uint64_t> started{0}, done{0}, vectors_linked{0};  // by builds of graphs
    // Of the running build: the number of new vectors, and how many of them it has added.
    std::atomic<uint64_t> building{0}, building_linked{0};
    std::atomic<uint32_t> collection{0};
};

// The file of a new index or draft. It is deleted unless a record names it.
class NewFile {
  public:
    virtual ~NewFile() = default;
    // Begins a new file, instead of the last one.
    virtual base::Result<storage::BlobWriter*> create() = 0;
    virtual base::Result<storage::BlobIdentity> finish() = 0;
    // Gives `now` the new index, with the segment id `id`.
    using Place =
        std::function<base::Status(dense::IndexedVectors& now, uint32_t id, uint64_t writer)>;
    // Runs `place` in the commit queue, writes the new record, and removes those that the vector no
    // longer uses. Returns false if the vector was deleted meanwhile.
    virtual base::Result<bool> enter(const Place& place) = 0;
};

struct Current : State {
    // Returns the segment with the vector of a row, and sets its position. Keeps the state alive.
    std::function<const SegmentView*(uint32_t row, uint32_t* position)> locate;
};

// What builds share.
struct Means {
    const dense::Sizes& sizes;
    base::MemoryBudget &build_memory, &code_memory;
    // While this is locked, no vector file or index of vectors is added or replaced.
    base::Mutex& register_mutex;
    storage::BlobStore& blobs;
    const base::Logger& logger;
    uint32_t cores = 1;
    Progress& progress;
};

struct Pace {
    // Called often. If it returns true, a build ends with Code::cancelled, and leaves at most a
    // draft.
    std::function<bool()> stop = [] { return false; };
    // Whether `optimize` waits for the build, which then uses all cores.
    std::function<bool()> is_awaited = [] { return false; };
    // Whether it waits for the same collection. The build then ends with Code::cancelled instead,
    // if another one would have to follow it and much of its work is still to do.
    std::function<bool()> may_give_way = [] { return false; };
};

class Host : public Means, public Pace {
  public:
    Host(const Means& means, Pace pace) : Means(means), Pace(std::move(pace)) {}

    // In the newest snapshot.
    virtual base::Result<Current> current() const = 0;
    virtual std::unique_ptr<NewFile> new_file() = 0;
    virtual base::Result<std::shared_ptr<storage::Blob>> open(
        const storage::BlobIdentity& file, storage::Placement placement) const = 0;
    // Moves the vectors in memory to a file. `for_lists`: also moves the checkpoint to the newest
    // version, and completes the payload index of the tenants.
    virtual base::Status flush(bool for_lists) = 0;
    // Calls `visit` with the rows of each tenant, in the order of the tenants.
    using VisitRows = std::function<base::Status(std::vector<uint32_t>& rows)>;
    virtual base::Status visit_tenants(const VisitRows& visit) const = 0;
    virtual void warn(const std::string& message) const = 0;

  protected:
    ~Host() = default;
};

// Builds the indexes that are due. After Code::nomem, it has built those that fit. It is not an
// error if the collection or the vector was deleted meanwhile.
base::Status update(Host& host, uint64_t percent);

}  // namespace grape::index::upkeep
