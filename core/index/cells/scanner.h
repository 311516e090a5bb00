// Scanner: estimates how near the entries of lists (code_list.h) are to one point. It compares
// *values*: squared distances, or products times -2. Lower values are nearer.
//
// Entries wait until they fill a batch, whichever lists they are from. So their bytes must stay
// valid until flush(). Estimates are in the order in which the entries were added.
//
// Invariant: estimates are the same on every CPU.
// Not thread-safe: belongs to one search.
#pragma once

#include <array>

#include "core/index/cells/code_list.h"
#include "core/index/graph/graph_blocks.h"

namespace grape::index::cells {

struct Estimate {
    float least = 0;   // the value is rarely lower
    float likely = 0;  // as often too high as too low
    uint32_t item = 0;
    uint32_t list = 0;  // a number from the caller
};

class Scanner {
  public:
    // `space` must outlive this object.
    Scanner(const Space& space, bool by_product);

    // Fill point(), then call start(). The origins of lists must not move until the next start().
    Point& point() { return point_; }
    void start();
    double length() const { return length_; }  // of the point
    bool is_by_product() const { return by_product_; }
    // The highest value that a vector with this key, or a nearer one, can have.
    double value_of(float key) const;
    // Computes the value of a list's centre.
    Estimate centre_of(const CodeList& list) const;

    // From now on, appends the entries whose least value is at most `bound`. That value lies
    // `deviations` standard deviations below the likely one. No entries may be waiting.
    void collect(std::vector<Estimate>& out, double bound, float deviations);
    // Instead appends only the least values, of all entries, which is faster.
    void collect(std::vector<float>& out, float deviations);

    // The next entries are from this list, whose centre has the value `centre`.
    void begin(const CodeList& list, const Estimate& centre, uint32_t number = 0);
    // Also prefetches them.
    void add_some(std::span<const uint32_t> indexes);
    void add_first(uint32_t count);
    // The same for entries of which most are far beyond the bound. The end of each code *screens*
    // them, unless that has ruled out too few.
    void add_screened(uint32_t count);
    void flush();
    // Prefetches these bytes while the next entries are compared, and the rest of the last ones
    // now.
    void expect(base::Bytes next);

  private:
    // The point minus an origin, for fields of one size.
    struct Frame {
        const uint8_t* origin = nullptr;
        uint32_t bits = 0;
        graph::AlignedBytes tables;
        vector::codes::EntryQuery query;
        // Made at their first use. The error is the standard deviation that screening adds.
        graph::AlignedBytes screen_tables;
        vector::codes::EntryQuery screen;
        float screen_error = 0;
    };
    // The entries of one list.
    struct Run {
        const uint8_t *entries, *items;
        float base, margin;
        float above;  // what the likely value of the centre adds to `base`
        uint32_t number;
    };

    void use(const CodeList& list);
    float* from_origin(const Frame& frame);
    void make_query(Frame& frame);
    void make_screen(Frame& frame, uint32_t skipped_bytes);
    void end_adding(size_t count);
    void append(uint64_t near, const float* least);

    const Space& space_;
    const bool by_product_;
    const float root_of_dim_, per_root_;  // sqrt(dim), and 1 / sqrt(dim - 1)
    Point point_;
    double length_ = 0;
    std::vector<float> rest_;
    std::array<Frame, 3> frames_;  // the one in use, and those before

    std::vector<Estimate>* estimates_ = nullptr;
    std::vector<float>* values_ = nullptr;
    float bound_ = 0, deviations_ = 0;
    base::Bytes expected_;
    uint64_t screened_ = 0, passed_ = 0;  // entries

    // All waiting entries belong to the first frame.
    size_t entry_bytes_ = 0;
    vector::codes::EntryBatch batch_;
    uint32_t size_ = 0;
    uint8_t run_ = 0;  // the place of the last one
    Run runs_[vector::codes::kBatchEntries + 1];
    uint8_t run_places_[2 * vector::codes::kBatchEntries];  // by entry, with room for whole writes
};

}  // namespace grape::index::cells
