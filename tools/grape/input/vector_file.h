// Reads files of vectors: .npy (NumPy, two dimensions), .fvecs and .bvecs (each row is its length
// as a 32-bit number, followed by its elements), and .fbin, .u8bin and .i8bin (the numbers of rows
// and dimensions with 32 bits each, then all elements), and texts with only numbers, also
// compressed. Files are read, not mapped, so that a file truncated meanwhile causes an error
// instead of a crash. Not thread-safe.
//
// Invariants: all rows have the same type and length. Any other file content throws a Failure that
// names the file, the row and the problem.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "grape/grape.h"
#include "tools/grape/input/file_format.h"
#include "tools/grape/input/input_file.h"

namespace grape::cli::input {

inline constexpr uint32_t kDimMax = 65536;  // dimensions of a vector

// The element type of a .npy file. Types that a request does not support are converted to float32.
struct NpyElement {
    uint64_t bytes = 0;
    uint32_t type = 0;     // type after conversion: GRAPE_F32, ...
    bool swapped = false;  // big-endian
    // Converts elements and returns how many, fewer than out.size() if one is too large for
    // float32.
    size_t (*to_floats)(const void* elements, std::vector<float>& out) = nullptr;
};

// Where a file has its vectors.
struct Layout {
    NpyElement element;
    uint64_t rows = 0;
    uint32_t dim = 0;
    uint64_t data_offset = 0;
    uint64_t prefix_bytes = 0;   // before the elements of each row
    bool is_by_columns = false;  // Fortran order

    // The distance between rows.
    uint64_t stride_bytes() const { return prefix_bytes + dim * element.bytes; }
};
// Reads the header of a .npy file, and checks it against the size of the file.
Layout read_npy_header(const InputFile& file);
Layout read_bin_header(const InputFile& file, FileFormat format);

class VectorFile {
  public:
    VectorFile(const std::string& path, FileFormat format);
    // Reads a text with only numbers; see number_rows.h.
    explicit VectorFile(const std::string& path);

    const std::string& path() const { return file_.path(); }
    uint64_t rows() const { return layout_.rows; }
    uint32_t dim() const { return layout_.dim; }
    uint32_t type() const { return layout_.element.type; }  // of a grape_blob
    std::string row_name(uint64_t row) const { return "row " + std::to_string(row); }

    // Reads `count` rows. The blob is valid until the next call.
    grape_blob read(uint64_t first, uint64_t count);

  private:
    void open_vecs(const NpyElement& element);
    void read_columns(uint64_t first, uint64_t count);
    void check_lengths(uint64_t first, uint64_t count) const;
    void convert(uint64_t first, uint64_t count);

    InputFile file_;
    Layout layout_;
    std::vector<uint64_t> rows_read_;  // 64-bit elements align it for every type
    std::vector<float> floats_;        // the rows in `rows_read_`, converted to float
};

}  // namespace grape::cli::input
