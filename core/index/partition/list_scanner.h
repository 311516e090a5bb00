// ListScanner: estimates how near the entries of lists (code_list.h) are to one point. It compares
// *values*: squared distances, or products times -2. Lower values are nearer.
//
// Invariant: estimates are the same on every CPU.
// Not thread-safe: belongs to one search.
#pragma once

#include "core/index/graph/graph_blocks.h"
#include "core/index/partition/code_list.h"

namespace grape::index::partition {

struct Estimate {
    float least = 0;   // the value is rarely lower
    float likely = 0;  // as often too high as too low
    uint32_t item = 0;
    uint32_t list = 0;  // a number from the caller
};

class ListScanner {
  public:
    // `space` must outlive this object.
    ListScanner(const Space& space, bool by_product);

    // Fill point(), then call start().
    Point& point() { return point_; }
    void start();
    double length() const { return length_; }  // of the point
    // The highest value that a vector with this key, or a nearer one, can have.
    double value_of(float key) const;
    // Appends the entries whose least value is at most `bound`. That value lies `deviations`
    // standard deviations below the likely one. Returns the value of the centre.
    double scan(const CodeList& list, uint32_t number, double bound, double deviations,
                std::vector<Estimate>& out);
    // Says that the next list has the centre of the last one, which saves time.
    void keep_centre() { keeps_centre_ = true; }
    // Appends the least value of each entry, which is faster.
    void scan_all(const CodeList& list, double deviations, std::vector<float>& least);

  private:
    void make_tables(const float* from);
    template <typename Add>
    double estimate(const CodeList& list, double bound, double deviations, Add add);

    const Space& space_;
    const vector::codes::SearchKernels& kernels_ = vector::codes::search_kernels();
    const bool by_product_;
    Point point_;
    double length_ = 0;
    double step_ = 0;  // to which the values in the tables were rounded
    int32_t sum_ = 0;  // of these values
    bool keeps_centre_ = false, has_tables_ = false;
    double rest_squares_ = 0;
    std::vector<float> rest_;  // the point minus the last centre
    graph::AlignedBytes tables_;
};

}  // namespace grape::index::partition
