#include "core/index/graph/graph_header.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <tuple>

#include "core/base/bytes.h"
#include "core/index/graph/projection.h"
#include "core/index/packing/code_packer.h"

namespace grape::index::graph {
namespace {

constexpr uint32_t kMagic = 0x31524747;  // "GGR1"
constexpr uint32_t kVersion = 4, kVersionWithZeroNodes = 5, kVersionWithCopies = 6;
constexpr uint32_t kVersionWithSketches = 7, kVersionWithRegions = 8;
constexpr uint32_t kStoredEntryPointsMax = 4096;
constexpr uint32_t kDegreeMaxStored = 64;

constexpr uint64_t align_up(uint64_t value) {
    return (value + kGraphAlignment - 1) / kGraphAlignment * kGraphAlignment;
}

bool has_sane_neighbours(const GraphHeader& header) {
    const auto [bits, projected] = header.neighbours;
    if (bits == 0) return projected == 0;
    return bits <= 2 && header.degree == vector::codes::kNeighbourCount && header.packing == 0 &&
           projected % vector::codes::kCodeLineBytes == 0 && projected <= Projection::dims_max &&
           projected < header.dim && std::isfinite(header.projection_factor);
}

// The fields that follow the magic number and the version, in their order. Each has 32 bits.
template <typename Header>
auto stored_fields(Header& header) {
    return std::tie(header.vector, header.datatype, header.distance, header.dim, header.code_bytes,
                    header.degree, header.count, header.entry_points, header.step, header.norm_max,
                    header.query_norm, header.packing, header.neighbours.bits,
                    header.neighbours.projected_dims, header.projection_factor, header.defaults.ef,
                    header.defaults.slack, header.zero_nodes, header.copies, header.has_floats,
                    header.sketch_rows, header.regions);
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
    base::append_le<uint32_t>(out, needs_full_codes ? 1 : 0);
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
    out.needs_full_codes = in.le<uint32_t>() != 0;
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

// The oldest version that can describe the graph.
uint32_t GraphHeader::version() const {
    if (regions != 0) return kVersionWithRegions;
    if (sketch_rows != 0) return kVersionWithSketches;
    if (copies != 0 || has_floats != 0) return kVersionWithCopies;
    return zero_nodes != 0 ? kVersionWithZeroNodes : kVersion;
}

bool GraphHeader::has_shape(const GraphShape& shape) const {
    return vector == shape.vector && datatype == static_cast<uint32_t>(shape.datatype) &&
           distance == static_cast<uint32_t>(shape.distance) && dim == shape.dim &&
           code_bytes == shape.code_bytes() &&
           (!shape.has_bits() || (has_floats | packing | neighbours.bits | sketch_rows) == 0);
}

bool GraphHeader::is_sane() const {
    return count > uint64_t{zero_nodes} + copies && has_floats <= 1 &&
           (has_floats == 0 || (packing == 0 && neighbours.bits == 0)) &&
           (sketch_rows == 0 || (packing == 0 && has_floats == 0)) &&
           regions <= (sketch_rows == 0 ? 0 : 255) && count < kNoNode && entry_points > 0 &&
           entry_points <= kStoredEntryPointsMax && degree > 0 && degree <= kDegreeMaxStored &&
           degree % kDegreeStep == 0 && packing <= vector::codes::kPackingMax &&
           has_sane_neighbours(*this) && defaults.ef > 0 && defaults.ef <= SearchDefaults::ef_max &&
           std::isfinite(defaults.slack) && defaults.slack >= 0;
}

GraphLayout::GraphLayout(const GraphHeader& header, const GraphShape& shape) {
    const uint64_t count = header.count;
    const vector::codes::Packing packing = header.code_packing();
    block = {header.linked_nodes(), header.degree,
             packing::CodePacker::packed_bytes(packing, shape.code_bytes()),
             header.neighbours.bytes(shape)};
    centres = kGraphHeaderBytes;
    entry_points = centres + uint64_t{4} * shape.code_dims();
    packer = entry_points + uint64_t{4} * header.entry_points;
    rows = align_up(packer + packing::CodePacker::parameter_bytes(packing, shape.code_bytes()));
    versions = align_up(rows + 4 * count);
    sorted = versions + 8 * count;
    originals = sorted + 4 * count;
    projection = align_up(originals + 4 * uint64_t{header.copies});
    roots = projection + Projection::stored_bytes(shape, header.neighbours.projected_dims);
    root_count = header.neighbours.bits == 0
                     ? 0
                     : (header.entry_points + vector::codes::kNeighbourCount - 1) /
                           vector::codes::kNeighbourCount;
    blocks = roots + block.stride() * root_count;
    // In version 5, zero nodes have blank blocks.
    const uint64_t stored = header.version() == kVersionWithZeroNodes ? count : block.count;
    codes = blocks + block.stride() * stored;
    end = codes;
    if (packing != vector::codes::Packing::none) {
        codes = align_up(codes);
        end = codes + shape.code_bytes() * stored;
    }
    if (header.sketch_rows != 0) {
        const uint64_t record =
            align_up(12 + shape.code_bytes() / (shape.code_bytes() >= 256 ? 8 : 4));
        end = align_up(end) + shape.code_bytes() + record * header.sketch_rows;
    }
    if (header.regions != 0)
        end += uint64_t{shape.code_bytes()} * header.regions + header.sketch_rows;
}

std::string encode_header(const GraphHeader& header) {
    std::string out;
    const auto append = [&out](auto... fields) {
        (base::append_le(out, std::bit_cast<uint32_t>(fields)), ...);
    };
    append(kMagic, header.version());
    std::apply(append, stored_fields(header));
    out.resize(kGraphHeaderBytes, '\0');
    return out;
}

bool decode_header(base::Bytes bytes, GraphHeader* header) {
    base::ByteReader in(base::as_text(bytes));
    if (in.le<uint32_t>() != kMagic) return false;
    const auto version = in.le<uint32_t>();
    const auto read = [&in]<typename Field>(Field& field) {
        field = std::bit_cast<Field>(in.le<uint32_t>());
    };
    std::apply([&read](auto&... fields) { (read(fields), ...); }, stored_fields(*header));
    return in.ok() && version == header->version();
}

}  // namespace grape::index::graph
