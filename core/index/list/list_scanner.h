// ListScanner: estimates how near the entries of lists (code_list.h) are to one point. It compares
// *values*: squared distances, or products times -2. Lower values are nearer.
//
// Invariant: estimates are the same on every CPU.
// Not thread-safe: belongs to one search.
#pragma once

#include "core/index/graph/graph_blocks.h"
#include "core/index/list/code_list.h"

namespace grape::index::list {

struct Estimate {
    float least = 0;   // the value is rarely lower
    float likely = 0;  // as often too high as too low
    uint32_t item = 0;
    uint32_t list = 0;  // a number from the caller
};

class ListScanner {
  public:
    // What a scan has computed for the centre of its list. Scans of other lists with the same
    // centre save that time if they get the same frame.
    struct Frame {
        graph::AlignedBytes tables;
        double step = 0;     // to which the values in the tables were rounded; 0: there are none
        int32_t sum = 0;     // of these values
        double squares = 0;  // of the point minus the centre
    };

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
                std::vector<Estimate>& out, Frame* frame = nullptr);
    double value_of_centre(const CodeList& list);
    // The next scan fetches the start of these bytes, of the list after it, while it ends.
    void expect(base::Bytes list) { expected_ = list; }
    // Appends the least value of each entry, which is faster.
    void scan_all(const CodeList& list, double deviations, std::vector<float>& least,
                  Frame* frame = nullptr);

  private:
    double product_margin(const CodeList& list, double length, double step,
                          double deviations) const;
    void make_tables(const float* from, Frame& frame);
    template <typename Add>
    double estimate(const CodeList& list, double bound, double deviations, Frame* given, Add add);

    const Space& space_;
    const vector::codes::SearchKernels& kernels_ = vector::codes::search_kernels();
    const bool by_product_;
    const double root_of_dim_, per_root_;  // sqrt(dim), and 1 / sqrt(dim - 1)
    Point point_;
    double length_ = 0;
    std::vector<float> rest_;  // the point minus the last centre
    Frame own_;
    base::Bytes expected_;
    graph::AlignedBytes block_;
};

}  // namespace grape::index::list
