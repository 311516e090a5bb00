#include "tools/grape/input/vector_file.h"

#include <algorithm>
#include <cstdint>
#include <new>

#include "tools/grape/input/number_rows.h"
#include "tools/grape/input/text_file.h"
#include "tools/grape/support/text.h"

namespace grape::cli::input {
namespace {

constexpr uint32_t kVecsPrefixBytes = 4;

uint32_t little_endian(const unsigned char* bytes) {
    return static_cast<uint32_t>(bytes[0]) | static_cast<uint32_t>(bytes[1]) << 8 |
           static_cast<uint32_t>(bytes[2]) << 16 | static_cast<uint32_t>(bytes[3]) << 24;
}

// Reverses the bytes of each element.
void swap_bytes(void* data, uint64_t bytes, uint64_t element_bytes) {
    auto* at = static_cast<unsigned char*>(data);
    for (uint64_t i = 0; i < bytes; i += element_bytes)
        std::reverse(at + i, at + i + element_bytes);
}

}  // namespace

VectorFile::VectorFile(const std::string& path, FileFormat format) : file_(open_unpacked(path)) {
    if (format == FileFormat::npy) {
        layout_ = read_npy_header(file_);
    } else if (format == FileFormat::fvecs) {
        open_vecs({sizeof(float), GRAPE_F32});
    } else if (format == FileFormat::bvecs) {
        open_vecs({1, GRAPE_U8});
    } else if (has_only_vectors(format)) {
        layout_ = read_bin_header(file_, format);
    } else {
        throw file_.wrong("expected a vector file (.npy, .fvecs, .bvecs or .fbin)");
    }
}

VectorFile::VectorFile(const std::string& path)
    : file_(open_number_rows(path)), layout_(read_bin_header(file_, FileFormat::fbin)) {}

void VectorFile::open_vecs(const NpyElement& element) {
    if (file_.size_bytes() == 0) throw file_.wrong("is empty");
    if (file_.size_bytes() < kVecsPrefixBytes) throw file_.wrong("row 0: is cut off");
    unsigned char prefix[kVecsPrefixBytes];
    file_.read_at(0, prefix, sizeof(prefix));
    layout_ = {.element = element, .dim = little_endian(prefix), .prefix_bytes = kVecsPrefixBytes};
    if (dim() == 0 || dim() > kDimMax) {
        throw file_.wrong("row 0: its length is ", dim(),
                          ", expected 1 to 65536; is this an .fvecs or .bvecs file?");
    }
    layout_.rows = file_.size_bytes() / layout_.stride_bytes();
    if (file_.size_bytes() % layout_.stride_bytes() != 0) {
        throw file_.wrong(row_name(layout_.rows),
                          ": is cut off, or the rows differ in length: the file size, ",
                          file_.size_bytes(), " bytes, is not a multiple of ",
                          layout_.stride_bytes(), ", the size of a row of length ", dim());
    }
}

grape_blob VectorFile::read(uint64_t first, uint64_t count) {
    // With a large --batch, the rows may not fit into the address space of a 32-bit system.
    if (count * layout_.stride_bytes() > PTRDIFF_MAX) throw std::bad_alloc();
    const auto bytes = static_cast<size_t>(count * layout_.stride_bytes());
    rows_read_.resize((bytes + sizeof(uint64_t) - 1) / sizeof(uint64_t));
    if (layout_.is_by_columns) {
        read_columns(first, count);
    } else {
        file_.read_at(layout_.data_offset + first * layout_.stride_bytes(), rows_read_.data(),
                      bytes);
    }
    if (layout_.prefix_bytes > 0) check_lengths(first, count);
    if (layout_.element.swapped) swap_bytes(rows_read_.data(), bytes, layout_.element.bytes);
    if (layout_.element.to_floats != nullptr) {
        convert(first, count);
        return {floats_.data(), count, 0, GRAPE_F32, dim()};
    }
    const auto* start = reinterpret_cast<const unsigned char*>(rows_read_.data());
    return {start + layout_.prefix_bytes, count, layout_.stride_bytes(), type(), dim()};
}

void VectorFile::read_columns(uint64_t first, uint64_t count) {
    const auto size = static_cast<size_t>(layout_.element.bytes);
    std::vector<char> column(static_cast<size_t>(count) * size);
    char* const out = reinterpret_cast<char*>(rows_read_.data());
    for (size_t element = 0; element < dim(); ++element) {
        file_.read_at(layout_.data_offset + (element * rows() + first) * size, column.data(),
                      column.size());
        for (size_t row = 0; row < count; ++row)
            std::copy_n(column.data() + row * size, size, out + (row * dim() + element) * size);
    }
}

void VectorFile::convert(uint64_t first, uint64_t count) {
    floats_.resize(static_cast<size_t>(count * dim()));
    const size_t done = layout_.element.to_floats(rows_read_.data(), floats_);
    if (done == floats_.size()) return;
    throw file_.wrong(row_name(first + done / dim()), ": element ", done % dim(),
                      " is too large for float32");
}

void VectorFile::check_lengths(uint64_t first, uint64_t count) const {
    const auto* row = reinterpret_cast<const unsigned char*>(rows_read_.data());
    for (uint64_t i = 0; i < count; ++i, row += layout_.stride_bytes()) {
        if (little_endian(row) == dim()) continue;
        throw file_.wrong(row_name(first + i), ": has length ", little_endian(row),
                          ", but the rows before it have length ", dim());
    }
}

}  // namespace grape::cli::input
