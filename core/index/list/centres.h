// Centres: the centres of partitions, found by k-means in two levels. The first level divides the
// vectors into groups, and the second one each group into partitions. A group is a list
// (code_list.h) whose entries are the centres of its partitions.
//
// Invariant: the same vectors give the same centres on every CPU, with any number of threads.
// Centres is immutable once it is made. An Assigner belongs to one thread.
#pragma once

#include "core/index/list/list_scanner.h"
#include "core/index/workers.h"

namespace grape::index::list {

inline constexpr uint32_t kCentreBits = 2;

// How the entries of a cell are stored. `packed` ones refer to the centre of their group, and each
// is one stretch of bytes, so that a search can take any selection of them. `blocks` make the cell
// a *partition*: a CodeList with its own centre, whose codes are finer and faster to scan as a
// whole. The values are stored.
enum class Layout : uint8_t { packed = 0, blocks = 2 };

struct Centres {
    std::vector<float> values;                 // of all partitions, one after the other
    std::vector<std::vector<uint8_t>> groups;  // lists
};

// Reads vector number `index` of a sample.
using ReadPoint = std::function<base::Status(uint32_t index, Point& out)>;
inline constexpr uint32_t kSamplePerCentre = 96;
// Makes about `wanted` centres, but at least one. Returns Code::cancelled if `stop` returns true.
base::Result<Centres> find_centres(const Space& space, uint32_t wanted, uint32_t sample_size,
                                   const ReadPoint& read, Workers& workers,
                                   const std::function<bool()>& stop,
                                   uint32_t groups_max = UINT32_MAX);
// How many centres to want for `count` vectors. Returns Code::nomem if even a few need more bytes.
base::Result<uint32_t> centres_for(const Space& space, uint64_t count, uint64_t bytes_max);
// The mean of up to `sample_max` of the vectors at these positions.
base::Result<std::vector<float>> mean_of(const Space& space, const VectorSegment& data,
                                         std::span<const uint32_t> positions, size_t sample_max);

// Chooses partitions for vectors: nearly always the one with the nearest centre.
class Assigner {
  public:
    // `space` and `centres` must outlive this object.
    Assigner(const Space& space, const Centres& centres, Layout layout);
    // Writes the entry of a stored vector, and returns its partition.
    uint32_t encode(const uint8_t* stored, uint32_t row, uint8_t* entry);
    uint32_t nearest(std::span<const float> point, size_t groups_max);

  private:
    const Space& space_;
    const Centres& centres_;
    std::vector<CodeList> groups_;
    std::vector<const float*> origins_;  // by partition
    Point point_;
    ListScanner scanner_;
    EntryEncoder encoder_;
    std::vector<std::pair<float, uint32_t>> order_;
    std::vector<Estimate> near_;
};

}  // namespace grape::index::list
