// Assigner: chooses the cells of vectors, and encodes their entries. The *home* of a vector is
// nearly always the cell with the nearest centre. Its *copies* go to near centres that lie in other
// directions (Sun et al., "SOAR", 2023), so that a query which ranks one of its cells late finds it
// in another.
//
// Not thread-safe: belongs to one thread of a build.
#pragma once

#include "core/index/cells/centres.h"

namespace grape::index::cells {

class Assigner {
  public:
    // `space` and `centres` must outlive this object. There must be as many cells as `entries`,
    // which is their number for each vector.
    Assigner(const Space& space, const Centres& centres, uint32_t entries);
    // Writes the loose entries of a stored vector and their cells, its home first.
    void encode(const uint8_t* stored, uint32_t row, uint8_t* loose, uint32_t* cells);
    uint32_t nearest(std::span<const float> point);

  private:
    struct Choice {
        uint32_t cell = 0;
        float squares = 0;  // of the way to the centre
        float loss = 0;
    };
    void find_choices(size_t count);

    const Space& space_;
    const Centres& centres_;
    const uint32_t entries_;
    const std::vector<Group> groups_;
    Scanner scanner_;
    CellOrder order_;
    EntryEncoder encoder_;
    std::vector<Choice> choices_;
};

}  // namespace grape::index::cells
