// Loads the real data sets used by benchmarks, as rows of floats. They are not part of the
// repository; the default folder is build/data. Thread-safe: no shared state.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/result.h"

namespace grape::bench {

struct Matrix {
    uint32_t dim = 0;
    std::vector<float> values;

    size_t rows() const { return dim == 0 ? 0 : values.size() / dim; }
    const float* row(size_t index) const { return values.data() + index * dim; }
};

struct Dataset {
    std::string name;
    std::string distance;  // as in requests: "Cosine", "Euclid"
    Matrix base, queries;
};

// Loads a two-dimensional .npy file with elements of type f32, f16, u8 or i8, gzipped or not.
base::Result<Matrix> load_npy(const std::string& path);

// Loads the data set `name` (fashion, lsi, sift200 or gloss) from `folder`. The set sift1000
// consists of sift200 and four copies with noise.
base::Result<Dataset> load_dataset(const std::string& folder, const std::string& name);

}  // namespace grape::bench
