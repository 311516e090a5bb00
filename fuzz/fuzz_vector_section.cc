// Changes bytes of valid sections of vectors, below their checksums. Opening and reading may fail,
// but must not crash. The first byte chooses the section, and each three further ones give a place,
// counted from the end, and its new value.
#include <array>

#include "core/index/vector_file.h"
#include "fuzz/blob_of.h"

namespace grape::index {
namespace {

constexpr uint32_t kSectionVectors = 9, kSectionDim = 20;

struct ValidSection {
    VectorShape shape;
    std::string content;
};

ValidSection make_section(vector::VectorKind kind, bool rounds) {
    const VectorShape shape{1, kind, vector::Datatype::f32, kSectionDim};
    std::array<float, size_t{3} * kSectionDim> values{};
    for (size_t i = 0; i < values.size(); ++i) values[i] = static_cast<float>(i * i % 101);
    std::array<VectorEntry, kSectionVectors> entries;
    for (uint32_t row = 0; row < entries.size(); ++row) entries[row] = {row, 1};
    const std::array tombstones = {VectorEntry{kSectionVectors, 2}};
    const auto next = [&](uint32_t position) -> base::Result<base::Bytes> {
        const size_t count = kind == vector::VectorKind::multi ? 1 + position % 3 : 1;
        return base::Bytes(reinterpret_cast<const uint8_t*>(values.data()),
                           count * shape.dense_bytes());
    };
    return {shape, fuzz::content_of([&](storage::BlobWriter& out) {
                return write_section(out, shape, entries, tombstones, next, {{}, rounds});
            })};
}

base::Status read_section(const VectorShape& shape, const std::string& content) {
    GRAPE_ASSIGN(const auto file,
                 VectorFile::open(fuzz::blob_of(content), {0, content.size()}, shape, 1));
    std::vector<VectorEntry> entries(file->count());
    GRAPE_TRY(file->entries(0, entries));
    GRAPE_TRY(file->tombstones().status());
    for (uint32_t position = 0; position < file->count(); ++position) {
        GRAPE_ASSIGN(const VectorBlock block, file->block(position, file->count() - position));
        const std::string copy(base::as_text(block.at(block.first + block.count - 1)));
        fuzz_check(shape.fits(copy.size()));
    }
    return {};
}

void try_section(const uint8_t* data, size_t size) {
    using enum vector::VectorKind;
    static const std::array sections = {make_section(dense, true), make_section(multi, true),
                                        make_section(dense, false), make_section(multi, false)};
    auto [shape, content] = sections[data[0] % sections.size()];
    for (size_t at = 1; at + 3 <= size; at += 3) {
        content
            .rbegin()[static_cast<ptrdiff_t>(base::load_le<uint16_t>(data + at) % content.size())] =
            static_cast<char>(data[at + 2]);
    }
    const base::Status read = read_section(shape, content);
    fuzz_check(read.ok() || (size >= 4 && read.code() == base::Code::corrupt));
}

}  // namespace
}  // namespace grape::index

GRAPE_FUZZ_TARGET(vector_section)(const uint8_t* data, size_t size) {
    if (size != 0) grape::index::try_section(data, size);
    return 0;
}
