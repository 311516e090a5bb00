// Parses the header of a .npy file: magic number, version, and the length and text of a Python
// dictionary such as {'descr': '<f4', 'fortran_order': False, 'shape': (15017, 100), }.
#include <algorithm>
#include <array>
#include <cfloat>
#include <cmath>
#include <cstring>
#include <optional>
#include <string_view>
#include <type_traits>
#include <utility>

#include "tools/grape/input/vector_file.h"

namespace grape::cli::input {
namespace {

constexpr std::string_view kMagic = "\x93NUMPY";
constexpr size_t kHeaderBytesMax = 1u << 16;

// Parses the dictionary, which has three known keys in any order.
class Dictionary {
  public:
    Dictionary(const InputFile& file, std::string_view text) : file_(file), text_(text) {}

    void read() {
        expect('{');
        while (!take('}')) {
            const std::string_view key = string();
            expect(':');
            if (key == "descr") {
                descr = description();
            } else if (key == "fortran_order") {
                fortran = word() == "True";
            } else if (key == "shape") {
                read_shape();
            } else {
                throw file_.wrong("header: unknown key '" + std::string(key) + "'");
            }
            take(',');
        }
    }

    std::optional<std::string> descr;
    std::optional<bool> fortran;
    std::optional<std::vector<uint64_t>> shape;

  private:
    support::Failure wrong() const {
        return file_.wrong("header: syntax error at character ", at_);
    }
    void blanks() {
        while (at_ < text_.size() && (text_[at_] == ' ' || text_[at_] == '\n')) ++at_;
    }
    bool take(char c) {
        blanks();
        if (at_ >= text_.size() || text_[at_] != c) return false;
        ++at_;
        return true;
    }
    void expect(char c) {
        if (!take(c)) throw wrong();
    }
    std::string_view string() {
        blanks();
        const char mark = at_ < text_.size() ? text_[at_] : '\0';
        const size_t end = text_.find(mark, at_ + 1);
        if ((mark != '\'' && mark != '"') || end == std::string_view::npos) throw wrong();
        const std::string_view inside = text_.substr(at_ + 1, end - at_ - 1);
        at_ = end + 1;
        return inside;
    }
    // Structured types are written as a list.
    std::string description() {
        blanks();
        if (at_ < text_.size() && text_[at_] == '[') {
            throw file_.wrong("dtype: structured types are not supported; expected numbers");
        }
        return std::string(string());
    }
    std::string_view word() {
        blanks();
        const size_t end = text_.find_first_of(",} ", at_);
        const std::string_view found = text_.substr(at_, end - at_);
        if (found != "True" && found != "False") throw wrong();
        at_ += found.size();
        return found;
    }
    void read_shape() {
        expect('(');
        shape.emplace();
        while (!take(')')) {
            shape->push_back(number());
            take(',');
        }
    }
    uint64_t number() {
        blanks();
        const size_t begin = at_;
        uint64_t value = 0;
        while (at_ < text_.size() && text_[at_] >= '0' && text_[at_] <= '9') {
            const auto digit = static_cast<uint64_t>(text_[at_] - '0');
            if (value > (UINT64_MAX - digit) / 10) throw wrong();
            value = value * 10 + digit;
            ++at_;
        }
        if (at_ == begin) throw wrong();
        return value;
    }

    const InputFile& file_;
    std::string_view text_;
    size_t at_ = 0;
};

// Converts elements to float32, until one is finite but too large for it.
template <typename Element>
size_t convert(const void* elements, std::vector<float>& out) {
    const auto* from = static_cast<const Element*>(elements);
    for (size_t i = 0; i < out.size(); ++i) {
        if constexpr (std::is_same_v<Element, double>) {
            if (std::isfinite(from[i]) && std::abs(from[i]) > FLT_MAX) return i;
        }
        out[i] = static_cast<float>(from[i]);
    }
    return out.size();
}

// Returns the element type for a description such as '<f4' or '>i2': byte order, kind and size.
NpyElement element_of(const InputFile& file, const std::string& descr) {
    static constexpr std::array<std::pair<std::string_view, NpyElement>, 11> kElements = {{
        {"f4", {4, GRAPE_F32, false, nullptr}},
        {"f2", {2, GRAPE_F16, false, nullptr}},
        {"u1", {1, GRAPE_U8, false, nullptr}},
        {"f8", {8, GRAPE_F32, false, convert<double>}},
        {"i1", {1, GRAPE_I8, false, nullptr}},
        {"i2", {2, GRAPE_F32, false, convert<int16_t>}},
        {"i4", {4, GRAPE_F32, false, convert<int32_t>}},
        {"i8", {8, GRAPE_F32, false, convert<int64_t>}},
        {"u2", {2, GRAPE_F32, false, convert<uint16_t>}},
        {"u4", {4, GRAPE_F32, false, convert<uint32_t>}},
        {"u8", {8, GRAPE_F32, false, convert<uint64_t>}},
    }};
    const bool has_order = descr.find_first_of("<>|=") == 0;
    for (const auto& [name, element] : kElements) {
        if (descr.substr(has_order ? 1 : 0) != name) continue;
        NpyElement found = element;
        found.swapped = descr[0] == '>';
        return found;
    }
    throw file.wrong("dtype: '", descr,
                     "' is not supported; expected numbers of at most 64 bits; convert "
                     "them with .astype('float32')");
}

void check_shape(const InputFile& file, const std::vector<uint64_t>& shape) {
    if (shape.size() != 2) {
        throw file.wrong("shape: ", shape.size(),
                         " dimensions; expected 2, (vectors, elements per vector)");
    }
    if (shape[1] == 0 || shape[1] > kDimMax) {
        throw file.wrong("shape: vectors of ", shape[1], " elements; expected 1 to 65536");
    }
}

void check_size(const InputFile& file, const Layout& header) {
    const uint64_t row = header.stride_bytes();
    const uint64_t data = file.size_bytes() - header.data_offset;
    if (data / row < header.rows) {
        throw file.wrong("is cut off in row ", data / row, ": its header says ", header.rows,
                         " rows of ", row, " bytes, but there are only ", data, " bytes");
    }
    if (data != header.rows * row) {
        throw file.wrong("has ", data - header.rows * row, " bytes more than its header says (",
                         header.rows, " rows of ", row, " bytes)");
    }
}

// Returns the text of the dictionary and sets the offset at which the data begins.
std::string read_text(const InputFile& file, uint64_t& data_offset) {
    unsigned char start[12] = {};
    const auto there = static_cast<size_t>(std::min<uint64_t>(file.size_bytes(), sizeof(start)));
    file.read_at(0, start, there);
    if (there < 10 || std::memcmp(start, kMagic.data(), kMagic.size()) != 0) {
        throw file.wrong("not a .npy file: does not begin with \\x93NUMPY");
    }
    const bool long_form = start[6] >= 2;
    if (start[6] < 1 || start[6] > 3) {
        throw file.wrong("header: version ", start[6], ", expected 1, 2 or 3");
    }
    const size_t length_bytes = long_form ? 4 : 2;
    size_t length = 0;
    for (size_t i = 0; i < length_bytes; ++i) length |= size_t{start[8 + i]} << (8 * i);
    data_offset = 8 + length_bytes + length;
    if (length > kHeaderBytesMax || data_offset > file.size_bytes()) {
        throw file.wrong("header: is cut off, or too long (", length, " bytes)");
    }
    std::string text(length, '\0');
    file.read_at(8 + length_bytes, text.data(), length);
    return text;
}

}  // namespace

Layout read_npy_header(const InputFile& file) {
    Layout header;
    const std::string text = read_text(file, header.data_offset);
    Dictionary dictionary(file, text);
    dictionary.read();
    if (!dictionary.descr || !dictionary.fortran || !dictionary.shape) {
        throw file.wrong("header: descr, fortran_order and shape are required");
    }
    header.element = element_of(file, *dictionary.descr);
    check_shape(file, *dictionary.shape);
    header.is_by_columns = *dictionary.fortran;
    header.rows = (*dictionary.shape)[0];
    header.dim = static_cast<uint32_t>((*dictionary.shape)[1]);
    check_size(file, header);
    return header;
}

Layout read_bin_header(const InputFile& file, FileFormat format) {
    std::array<uint32_t, 2> shape;
    if (file.size_bytes() < sizeof(shape)) throw file.wrong("header: is cut off");
    file.read_at(0, shape.data(), sizeof(shape));
    check_shape(file, {shape[0], shape[1]});
    const char* type = format == FileFormat::fbin    ? "f4"
                       : format == FileFormat::u8bin ? "u1"
                                                     : "i1";
    const Layout header = {element_of(file, type), shape[0], shape[1], sizeof(shape)};
    check_size(file, header);
    return header;
}

}  // namespace grape::cli::input
