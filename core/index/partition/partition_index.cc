#include "core/index/partition/partition_index.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>
#include <limits>
#include <numeric>

namespace grape::index::partition {
namespace {

using base::Result;
using base::Status;

constexpr uint32_t kPartitionMagic = 0x31545047;  // "GPT1"
constexpr size_t kPartitionFooterBytes = 64, kDirectoryEntryBytes = 8;

void append_float(std::string& out, float value) {
    base::append_le(out, std::bit_cast<uint32_t>(value));
}

float read_float(base::ByteReader& in) {
    return std::bit_cast<float>(in.le<uint32_t>());
}

float crowding_of(std::span<const uint32_t> counts) {
    double sum = 0, squares = 0;
    for (const double count : counts) {
        sum += count;
        squares += count * count;
    }
    return sum == 0 ? 1
                    : static_cast<float>(squares * static_cast<double>(counts.size()) / sum / sum);
}

}  // namespace

std::string ReachCurve::encode() const {
    std::string out;
    for (const float reach : reaches) append_float(out, reach);
    for (const float rank : ranks) append_float(out, rank);
    return out;
}

std::optional<ReachCurve> ReachCurve::decode(std::string_view bytes) {
    base::ByteReader in(bytes);
    ReachCurve out;
    for (auto* const numbers : {&out.reaches, &out.ranks}) {
        for (float& number : *numbers) {
            number = read_float(in);
            if (!(number >= 0)) in.fail();
        }
    }
    return in.done() ? std::optional(out) : std::nullopt;
}

Status PartitionWriter::add(base::Bytes bytes, uint32_t bits) {
    const std::optional<CodeList> list = CodeList::parse({space_.dim(), bits}, bytes);
    if (GRAPE_NEVER(!list)) return Status::make_internal("a list of codes is malformed");
    const CodeList::Header& header = list->header();
    base::append_le(directory_, header.count);
    const float radius = space_.is_dot() ? header.radius : header.usual_radius;
    append_float(directory_, std::isinf(header.spread) ? header.spread : radius);
    counts_.push_back(header.count);
    return out_.append(bytes);
}

Status PartitionWriter::add_groups(const Centres& centres) {
    for (const std::vector<uint8_t>& group : centres.groups) GRAPE_TRY(add(group, kCentreBits));
    groups_ = static_cast<uint32_t>(centres.groups.size());
    counts_.clear();
    return {};
}

Status PartitionWriter::add_list(base::Bytes list) {
    return add(list, space_.bits());
}

Status PartitionWriter::finish(uint32_t vector_id, PartitionFacts facts) {
    const FlatShape& shape = space_.shape();
    std::string footer;
    for (const uint32_t number : {kPartitionMagic, vector_id, static_cast<uint32_t>(shape.datatype),
                                  static_cast<uint32_t>(shape.distance), shape.dim, groups_,
                                  static_cast<uint32_t>(counts_.size()), facts.clustered}) {
        base::append_le(footer, number);
    }
    base::append_le(footer, facts.versions.after);
    base::append_le(footer, facts.versions.last);
    append_float(footer, facts.crowding != 0 ? facts.crowding : crowding_of(counts_));
    base::append_le(footer, uint32_t{facts.has_traces});
    base::append_le(footer, facts.multi_vectors);
    const uint64_t later = facts.shaped_until - std::min(facts.shaped_until, facts.versions.last);
    base::append_le(footer, static_cast<uint32_t>(later <= UINT32_MAX ? later : 0));
    return out_.append(base::as_bytes(directory_ + footer));
}

PartitionIndex::PartitionIndex(std::shared_ptr<storage::Blob> blob, const FlatShape& shape)
    : blob_(std::move(blob)), space_(shape) {}

Result<std::shared_ptr<PartitionIndex>> PartitionIndex::open(
    std::shared_ptr<storage::Blob> blob, uint32_t vector_id, const FlatShape& shape,
    std::optional<SectionLocation> section) {
    const auto [offset, size] = section.value_or(SectionLocation{0, blob->content_bytes()});
    std::shared_ptr<PartitionIndex> out(new PartitionIndex(std::move(blob), shape));
    if (size < kPartitionFooterBytes) return out->damaged("there is no footer");
    const uint64_t rest = size - kPartitionFooterBytes;
    GRAPE_ASSIGN(const storage::BlobView footer,
                 out->blob_->read(offset + rest, kPartitionFooterBytes));
    base::ByteReader in(base::as_text(footer.bytes()));
    for (const uint32_t wanted : {kPartitionMagic, vector_id, static_cast<uint32_t>(shape.datatype),
                                  static_cast<uint32_t>(shape.distance), shape.dim}) {
        if (in.le<uint32_t>() != wanted) return out->damaged("the footer does not fit the vector");
    }
    const auto groups = in.le<uint32_t>(), partitions = in.le<uint32_t>();
    out->facts_.clustered = in.le<uint32_t>();
    out->facts_.versions = {in.le<uint64_t>(), in.le<uint64_t>()};
    out->facts_.crowding = read_float(in);
    out->facts_.has_traces = in.le<uint32_t>() != 0;
    out->facts_.multi_vectors = in.le<uint32_t>();
    out->facts_.shaped_until = out->facts_.versions.last + in.le<uint32_t>();
    GRAPE_TRY(out->read_directory({offset, rest}, groups, partitions));
    return out;
}

Status PartitionIndex::read_directory(SectionLocation section, uint32_t groups,
                                      uint32_t partitions) {
    const uint64_t end = section.offset + section.length;
    const uint64_t bytes = (uint64_t{groups} + partitions) * kDirectoryEntryBytes;
    if (groups == 0 || partitions == 0 || bytes > section.length) {
        return damaged("there is no directory");
    }
    GRAPE_ASSIGN(const storage::BlobView view, blob_->read(end - bytes, bytes));
    base::ByteReader in(base::as_text(view.bytes()));
    std::vector<uint32_t> group_counts;
    uint64_t offset = section.offset;
    for (uint64_t i = 0; !in.at_end() && offset <= end; ++i) {
        const auto count = in.le<uint32_t>();
        const float radius = read_float(in);
        if (i < groups) {
            group_counts.push_back(count);
        } else {
            if (!(radius >= 0)) return damaged("a radius is negative");
            counts_.push_back(count);
            radii_.push_back(radius);
            offsets_.push_back(offset);
            entries_ += count;
        }
        offset +=
            ListLayout{space_.dim(), i < groups ? kCentreBits : space_.bits()}.list_bytes(count);
    }
    if (offset != end - bytes) return damaged("the lists do not fill it");
    if (is_multi() ? entries_ < count() : entries_ != count()) return damaged("a count is wrong");
    offsets_.push_back(offset);
    return read_groups(section.offset, group_counts);
}

// The groups must name all partitions in their order.
Status PartitionIndex::read_groups(uint64_t offset, std::span<const uint32_t> counts) {
    GRAPE_ASSIGN(group_bytes_, blob_->read(offset, offsets_.front() - offset));
    const ListLayout layout{space_.dim(), kCentreBits};
    base::Bytes rest = group_bytes_.bytes();
    uint32_t next = 0;
    for (const uint32_t count : counts) {
        const auto size = static_cast<size_t>(layout.list_bytes(count));
        const std::optional<CodeList> group = CodeList::parse(layout, rest.first(size));
        if (!group) return damaged("a group is malformed");
        for (uint32_t i = 0; i < group->count(); ++i) {
            if (group->item(i) != next++) return damaged("a group has a wrong partition");
        }
        groups_.push_back(*group);
        rest = rest.subspan(size);
    }
    return next == partitions() ? Status() : damaged("a partition has no group");
}

Result<PartitionIndex::HeldList> PartitionIndex::read(uint32_t partition) const {
    Result<storage::BlobView> view =
        blob_->read(offsets_[partition], offsets_[partition + 1] - offsets_[partition]);
    if (!view.ok()) return noted(view.status());
    const std::optional<CodeList> list =
        CodeList::parse({space_.dim(), space_.bits()}, view->bytes());
    if (!list || list->count() != counts_[partition]) return damaged("a list is malformed");
    return HeldList{std::move(view).value(), *list};
}

void PartitionIndex::announce(uint32_t partition) const {
    blob_->announce(offsets_[partition], offsets_[partition + 1] - offsets_[partition]);
}

Result<Centres> PartitionIndex::read_centres() const {
    const size_t dim = space_.dim();
    Centres out;
    out.values.resize(partitions() * dim);
    for (uint32_t i = 0; i < partitions(); ++i) {
        const auto view = blob_->read(offsets_[i] + ListLayout::header_bytes, dim * sizeof(float));
        if (!view.ok()) return noted(view.status());
        std::memcpy(&out.values[i * dim], view->bytes().data(), view->bytes().size());
    }
    if (!std::ranges::all_of(out.values, [](float value) { return std::fabs(value) < 1e18F; })) {
        return damaged("a centre is too large");
    }
    for (const CodeList& group : groups_) {
        const uint8_t* const first = group.centre() - ListLayout::header_bytes;
        out.groups.emplace_back(first, first + group.layout().list_bytes(group.count()));
    }
    return out;
}

float PartitionIndex::crowding() const {
    return crowding_of(counts_);
}

Status PartitionIndex::noted(Status status) const {
    if (status.code() == base::Code::corrupt) is_damaged_.store(true, std::memory_order_relaxed);
    return status;
}

Status PartitionIndex::damaged(std::string_view reason) const {
    return noted(
        Status::make_corrupt("partitions in file ", blob_->identity().file_number, ": ", reason));
}

size_t PartitionIndex::heap_bytes() const {
    const bool owns_groups = blob_->placement() == storage::Placement::cold;
    return sizeof(*this) + counts_.size() * 16 + (owns_groups ? group_bytes_.bytes().size() : 0);
}

}  // namespace grape::index::partition
