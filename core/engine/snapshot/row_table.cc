#include "core/engine/snapshot/row_table.h"

#include <algorithm>

namespace grape::engine::snapshot {
namespace {

uint32_t leaf_of(uint32_t row) {
    return row / RowLeaf::kRows;
}
uint32_t slot_of(uint32_t row) {
    return row % RowLeaf::kRows;
}

}  // namespace

bool RowTable::alive(uint32_t row) const {
    if (const RowLeaf* leaf = overlay_.find(leaf_of(row)))
        return (leaf->alive >> slot_of(row) & 1) != 0;
    return base_ != nullptr && row < base_->high() && base_->alive(row);
}

payload::PointId RowTable::id(uint32_t row) const {
    if (const RowLeaf* leaf = overlay_.find(leaf_of(row))) return leaf->ids[slot_of(row)];
    return base_ != nullptr && row < base_->high() ? base_->id(row) : payload::PointId();
}

uint64_t RowTable::own_version(uint32_t row) const {
    if (const RowLeaf* leaf = overlay_.find(leaf_of(row))) return leaf->versions[slot_of(row)];
    return base_ != nullptr && row < base_->high() ? base_->version(row) : 0;
}

uint64_t RowTable::payload_version(uint32_t row) const {
    if (const RowLeaf* leaf = overlay_.find(leaf_of(row)))
        return leaf->payload_versions[slot_of(row)];
    return base_ != nullptr && row < base_->high() ? base_->payload_version(row) : 0;
}

Location RowTable::location(uint32_t row, uint32_t vector) const {
    if (const RowLeaf* leaf = overlay_.find(leaf_of(row))) {
        return leaf->locations[size_t{slot_of(row)} * vectors_ + vector];
    }
    return base_ != nullptr && row < base_->high() ? base_->location(row, vector) : Location();
}

uint32_t RowTable::run_length(uint32_t row, uint32_t vector) const {
    if (overlay_.find(leaf_of(row)) != nullptr) return 1;
    return std::min(base_->run_length(row, vector), RowLeaf::kRows - slot_of(row));
}

RowLeaf& RowTable::own(uint32_t row, uint64_t writer) {
    const uint32_t index = leaf_of(row);
    const RowLeaf* found = overlay_.find(index);
    // A leaf with this writer number was copied for this table, so it can be changed in place.
    if (found != nullptr && found->writer == writer) return const_cast<RowLeaf&>(*found);
    auto copy = std::make_shared<RowLeaf>(leaf(index));
    copy->writer = writer;
    RowLeaf& out = *copy;
    overlay_.set(index, std::move(copy), writer);
    return out;
}

void RowTable::insert(uint32_t row, const payload::PointId& id, uint64_t writer) {
    RowLeaf& leaf = own(row, writer);
    const uint32_t slot = slot_of(row);
    GRAPE_DCHECK((leaf.alive >> slot & 1) == 0);
    leaf.alive |= uint64_t{1} << slot;
    leaf.ids[slot] = id;
    std::fill_n(leaf.locations.begin() + static_cast<std::ptrdiff_t>(size_t{slot} * vectors_),
                vectors_, Location());
    high_ = std::max(high_, row + 1);
    ++live_;
}

void RowTable::remove(uint32_t row, uint64_t writer) {
    RowLeaf& leaf = own(row, writer);
    const uint32_t slot = slot_of(row);
    GRAPE_DCHECK((leaf.alive >> slot & 1) != 0);
    leaf.alive &= ~(uint64_t{1} << slot);
    leaf.ids[slot] = payload::PointId();
    std::fill_n(leaf.locations.begin() + static_cast<std::ptrdiff_t>(size_t{slot} * vectors_),
                vectors_, Location());
    --live_;
}

void RowTable::set_version(uint32_t row, uint64_t version, uint64_t writer) {
    own(row, writer).versions[slot_of(row)] = version;
}

void RowTable::set_payload_version(uint32_t row, uint64_t version, uint64_t writer) {
    own(row, writer).payload_versions[slot_of(row)] = version;
}

void RowTable::set_location(uint32_t row, uint32_t vector, Location location, uint64_t writer) {
    own(row, writer).locations[size_t{slot_of(row)} * vectors_ + vector] = location;
}

void RowTable::reset(std::shared_ptr<const RowBase> base, uint32_t live) {
    base_ = std::move(base);
    overlay_ = {};
    high_ = base_ == nullptr ? 0 : base_->high();
    live_ = live;
}

void RowTable::change_vectors(std::span<const std::optional<uint32_t>> old_numbers,
                              std::shared_ptr<const RowBase> base, uint64_t writer) {
    const auto vectors = static_cast<uint32_t>(old_numbers.size());
    base::Radix<RowLeaf> changed;
    overlay_.for_each([&](uint32_t index, const std::shared_ptr<const RowLeaf>& leaf) {
        auto copy = std::make_shared<RowLeaf>(*leaf);
        copy->writer = writer;
        copy->locations.assign(size_t{RowLeaf::kRows} * vectors, Location());
        for (uint32_t slot = 0; slot < RowLeaf::kRows; ++slot) {
            for (uint32_t vector = 0; vector < vectors; ++vector) {
                if (!old_numbers[vector]) continue;
                copy->locations[size_t{slot} * vectors + vector] =
                    leaf->locations[size_t{slot} * vectors_ + *old_numbers[vector]];
            }
        }
        changed.set(index, std::move(copy), writer);
    });
    vectors_ = vectors;
    base_ = std::move(base);
    overlay_ = std::move(changed);
}

void RowTable::adopt_leaf(uint32_t leaf, std::shared_ptr<const RowLeaf> rows, uint64_t writer) {
    overlay_.set(leaf, std::move(rows), writer);
}

RowLeaf RowTable::leaf(uint32_t index) const {
    if (const RowLeaf* found = overlay_.find(index)) return *found;
    RowLeaf out(vectors_);
    if (base_ != nullptr && index * RowLeaf::kRows < base_->high()) base_->fill(index, out);
    return out;
}

}  // namespace grape::engine::snapshot
