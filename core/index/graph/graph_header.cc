#include "core/index/graph/graph_header.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <tuple>

#include "core/base/bytes.h"

namespace grape::index::graph {
namespace {

constexpr uint32_t kMagic = 0x31524747;  // "GGR1"
constexpr uint32_t kVersion = 11;
constexpr uint32_t kStoredEntryPointsMax = 16384;
constexpr uint32_t kDegreeMaxStored = 64;

constexpr uint64_t align_up(uint64_t value, uint64_t step = kGraphAlignment) {
    return (value + step - 1) / step * step;
}

// The fields that follow the magic number and the version, in their order. Each has 32 bits.
template <typename Header>
auto stored_fields(Header& header) {
    return std::tie(header.vector, header.datatype, header.distance, header.dim, header.code_bytes,
                    header.degree, header.count, header.entry_points, header.step, header.norm_max,
                    header.query_norm, header.packing, header.cells, header.defaults.ef,
                    header.defaults.slack, header.zero_nodes, header.copies, header.has_floats);
}

}  // namespace

const RecallCurve::Step* RecallCurve::step_for(float target, uint32_t default_ef_min) const {
    const auto first = [&](float wanted, uint32_t ef_min) -> const Step* {
        const auto found = std::ranges::find_if(
            steps, [&](const Step& step) { return step.ef >= ef_min && step.reaches(wanted); });
        return found == steps.end() ? nullptr : &*found;
    };
    if (target != 0) return target < 1 ? first(target, 0) : nullptr;
    // The last percent does not justify a scan, which can take a hundred times as long.
    constexpr float kAccepted = 0.98F;
    const Step* const step = first(default_target, default_ef_min);
    return step != nullptr ? step : first(kAccepted, default_ef_min);
}

float RecallCurve::recall_at(uint64_t ef) const {
    float out = 0;
    for (const Step& step : steps) out = step.ef <= ef ? step.recall : out;
    return out;
}

std::string RecallCurve::encode() const {
    std::string out;
    base::append_le<uint32_t>(
        out, (needs_full_codes ? 1 : 0) | (links_pay ? 0 : 2) | uint32_t{visits} << 16);
    for (const Step& step : steps) {
        base::append_le(out, step.ef);
        base::append_le(out, std::bit_cast<uint32_t>(step.recall));
        base::append_le(out, std::bit_cast<uint32_t>(step.remote_recall));
    }
    return out;
}

RecallCurve RecallCurve::decode(std::string_view bytes) {
    constexpr size_t kStepBytes = 12;
    if (bytes.size() % kStepBytes != sizeof(uint32_t)) return {};
    base::ByteReader in(bytes);
    RecallCurve out;
    const auto flags = in.le<uint32_t>();
    out.needs_full_codes = (flags & 1) != 0;
    out.links_pay = (flags & 2) == 0;
    out.visits = static_cast<uint16_t>(flags >> 16);
    out.steps.resize(bytes.size() / kStepBytes);
    const auto is_share = [](float value) { return value >= 0 && value <= 1; };
    for (Step& step : out.steps) {
        step.ef = in.le<uint32_t>();
        step.recall = std::bit_cast<float>(in.le<uint32_t>());
        step.remote_recall = std::bit_cast<float>(in.le<uint32_t>());
        if (step.ef == 0 || step.ef > SearchDefaults::ef_max || !is_share(step.recall) ||
            !is_share(step.remote_recall)) {
            return {};
        }
    }
    return out;
}

bool GraphHeader::has_shape(const GraphShape& shape) const {
    return vector == shape.vector && datatype == static_cast<uint32_t>(shape.datatype) &&
           distance == static_cast<uint32_t>(shape.distance) && dim == shape.dim &&
           code_bytes == shape.code_bytes() && (!shape.has_bits() || has_floats == 0) &&
           (cells == 0 ? packing == 0 : SketchFormat::of(shape, code_packing()).bits != 0);
}

bool GraphHeader::is_sane() const {
    return count > uint64_t{zero_nodes} + copies && has_floats <= 1 && count < kNoNode &&
           entry_points > 0 && entry_points <= kStoredEntryPointsMax && degree > 0 &&
           degree <= kDegreeMaxStored && degree % kDegreeStep == 0 &&
           (packing == 0 || (packing <= UINT8_MAX && bits_of_two(code_packing()) != 0)) &&
           cells <= Sketcher::cells_max && defaults.ef > 0 &&
           defaults.ef <= SearchDefaults::ef_max && std::isfinite(defaults.slack) &&
           defaults.slack >= 0;
}

GraphLayout::GraphLayout(const GraphHeader& header, const GraphShape& shape) {
    const uint64_t count = header.count;
    const vector::codes::Packing packing = header.code_packing();
    const bool is_packed = packing != vector::codes::Packing::none;
    block = {header.linked_nodes(), header.degree, is_packed ? 0 : shape.code_bytes()};
    if (header.cells != 0) sketch = SketchFormat::of(shape, packing);
    centres = kGraphHeaderBytes;
    entry_points = centres + uint64_t{4} * shape.code_dims();
    entry_ends = entry_points + uint64_t{4} * header.entry_points;
    places = entry_ends + uint64_t{4} * header.cells;
    rows = align_up(places + uint64_t{4} * header.places());
    versions = align_up(rows + 4 * count);
    sorted = versions + 8 * count;
    originals = sorted + 4 * count;
    cells = align_up(originals + 4 * uint64_t{header.copies});
    sketches = cells;
    if (header.cells != 0)
        sketches = align_up(cells + uint64_t{shape.code_bytes()} * header.cells, kSketchPageBytes);
    blocks = align_up(sketches + uint64_t{sketch.bytes} * block.count);
    codes = blocks + uint64_t{block.stride()} * block.count;
    end = codes + (is_packed ? uint64_t{shape.code_bytes()} * block.count : 0);
}

std::string encode_header(const GraphHeader& header) {
    std::string out;
    const auto append = [&out](auto... fields) {
        (base::append_le(out, std::bit_cast<uint32_t>(fields)), ...);
    };
    append(kMagic, kVersion);
    std::apply(append, stored_fields(header));
    out.resize(kGraphHeaderBytes, '\0');
    return out;
}

base::Result<GraphHeader> decode_header(base::Bytes bytes) {
    base::ByteReader in(base::as_text(bytes));
    const auto magic = in.le<uint32_t>(), version = in.le<uint32_t>();
    if (magic == kMagic && version >= 4 && version < kVersion)
        return base::Status::make_unsupported("the graph is of an earlier version");
    GraphHeader header;
    const auto read = [&in]<typename Field>(Field& field) {
        field = std::bit_cast<Field>(in.le<uint32_t>());
    };
    std::apply([&read](auto&... fields) { (read(fields), ...); }, stored_fields(header));
    if (in.ok() && magic == kMagic && version == kVersion) return header;
    return base::Status::make_corrupt("not a graph");
}

}  // namespace grape::index::graph
