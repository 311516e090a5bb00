// Centres: the centres of cells, found by k-means in two levels. The first level divides the
// vectors into groups (cell_order.h), and the second one each group into cells.
//
// Invariant: the same vectors give the same centres on every CPU, with any number of threads.
// Centres is immutable once it is made.
#pragma once

#include "core/index/cells/cell_order.h"
#include "core/index/workers.h"

namespace grape::index::cells {

struct Centres {
    struct OwnGroup {
        OwnList list;
        bool is_origin = false;  // its centre, instead of the common origin
    };

    std::vector<float> origin;
    std::vector<float> values;  // of all cells, one after the other
    std::vector<OwnGroup> groups;

    const uint8_t* centre(size_t cell) const { return bytes_of(&values[cell * origin.size()]); }
    // Valid as long as this object does not change.
    std::vector<Group> view() const;
};

// Reads vector number `index` of a sample.
using ReadPoint = std::function<base::Status(uint32_t index, Point& out)>;
inline constexpr uint32_t kSamplePerCentre = 96;

struct Training {
    uint32_t cells = 0;  // about; the result has at least one
    uint32_t groups_max = UINT32_MAX;
    uint32_t sample_size = 0;
    ReadPoint read = {};
    std::span<const float> origin = {};  // empty: the middle of the sample
};
// Returns Code::cancelled if `stop` returns true.
base::Result<Centres> find_centres(const Space& space, const Training& training, Workers& workers,
                                   const std::function<bool()>& stop);
// The most memory that find_centres() needs.
uint64_t centres_bytes(const Space& space, uint32_t wanted);
// The mean of up to `sample_max` of the vectors at these positions.
base::Result<std::vector<float>> mean_of(const Space& space, const VectorSegment& data,
                                         std::span<const uint32_t> positions, size_t sample_max);

}  // namespace grape::index::cells
