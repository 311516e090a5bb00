#include "core/index/tenant/tenant_index.h"

#include <algorithm>

namespace grape::index::tenant {
namespace {

using base::Result;
using base::Status;
using partition::CodeList;
using partition::PartitionIndex;

constexpr uint32_t kTenantMagic = 0x314E5447;  // "GTN1"
constexpr size_t kTenantFooterBytes = 64, kSlotBytes = 24;

std::array<uint32_t, 5> identity_of(uint32_t vector_id, const FlatShape& shape) {
    return {kTenantMagic, vector_id, static_cast<uint32_t>(shape.datatype),
            static_cast<uint32_t>(shape.distance), shape.dim};
}

uint64_t bytes_of_lists(const partition::ListLayout& layout, uint32_t count) {
    const uint32_t rest = count % kListEntries;
    return count / kListEntries * layout.list_bytes(kListEntries) +
           (rest == 0 ? 0 : layout.list_bytes(rest));
}

}  // namespace

Status finish_tenants(storage::BlobWriter& out, uint32_t vector_id, const FlatShape& shape,
                      const TenantFacts& facts, std::span<const Slot> slots,
                      base::Bytes slots_of_rows) {
    std::string directory, footer;
    for (const Slot& slot : slots) {
        base::append_le(directory, slot.bytes.offset);
        base::append_le(directory, slot.bytes.length);
        base::append_le(directory, slot.count);
        base::append_le(directory, uint32_t{slot.has_partitions});
    }
    for (const uint32_t number : identity_of(vector_id, shape)) base::append_le(footer, number);
    base::append_le(footer, facts.field);
    base::append_le(footer, facts.version);
    base::append_le(footer, facts.grouped);
    base::append_le(footer, static_cast<uint32_t>(slots.size()));
    base::append_le(footer, static_cast<uint32_t>(slots_of_rows.size() / 2));
    footer.resize(kTenantFooterBytes);
    GRAPE_TRY(out.append(base::as_bytes(directory)));
    GRAPE_TRY(out.append(slots_of_rows));
    return out.append(base::as_bytes(footer));
}

TenantIndex::TenantIndex(std::shared_ptr<storage::Blob> blob, const FlatShape& shape)
    : blob_(std::move(blob)), space_(shape) {}

Result<std::shared_ptr<TenantIndex>> TenantIndex::open(std::shared_ptr<storage::Blob> blob,
                                                       uint32_t vector_id, const FlatShape& shape) {
    std::shared_ptr<TenantIndex> out(new TenantIndex(std::move(blob), shape));
    if (out->blob_->content_bytes() < kTenantFooterBytes) return out->damaged("there is no footer");
    const uint64_t end = out->blob_->content_bytes() - kTenantFooterBytes;
    GRAPE_ASSIGN(const storage::BlobView footer, out->blob_->read(end, kTenantFooterBytes));
    base::ByteReader in(base::as_text(footer.bytes()));
    for (const uint32_t wanted : identity_of(vector_id, shape)) {
        if (in.le<uint32_t>() != wanted) return out->damaged("the footer does not fit the vector");
    }
    out->facts_ = {in.le<uint32_t>(), in.le<uint64_t>(), in.le<uint32_t>()};
    const auto slots = in.le<uint32_t>();
    const uint64_t table_bytes = uint64_t{2} * in.le<uint32_t>();
    if (slots > kNoSlot || table_bytes + slots * kSlotBytes > end) {
        return out->damaged("there is no directory");
    }
    GRAPE_TRY(out->read_slots(end - table_bytes - slots * kSlotBytes, slots, vector_id));
    GRAPE_ASSIGN(out->table_, out->blob_->read(end - table_bytes, table_bytes));
    for (uint32_t row = 0; row < out->rows(); ++row) {
        const uint32_t slot = out->slot_of(row);
        if (slot >= slots && slot != kNoSlot) return out->damaged("a row has an unknown slot");
        out->count_ += slot != kNoSlot ? 1 : 0;
    }
    if (out->count_ > out->entries_) return out->damaged("there are more rows than entries");
    return out;
}

// The directory follows the slots at `end`.
Status TenantIndex::read_slots(uint64_t end, uint32_t count, uint32_t vector_id) {
    GRAPE_ASSIGN(const storage::BlobView view, blob_->read(end, count * kSlotBytes));
    base::ByteReader in(base::as_text(view.bytes()));
    partitions_.resize(count);
    uint64_t begin = 0;
    for (uint32_t number = 0; number < count; ++number) {
        const Slot slot{
            {in.le<uint64_t>(), in.le<uint64_t>()}, in.le<uint32_t>(), in.le<uint32_t>() != 0};
        const auto [offset, length] = slot.bytes;
        if (offset < begin || offset > end || length > end - offset) {
            return damaged("a slot is out of place");
        }
        begin = offset + length;
        if (slot.has_partitions) {
            GRAPE_ASSIGN(partitions_[number],
                         PartitionIndex::open(blob_, vector_id, space_.shape(), slot.bytes));
        }
        if (slot.has_partitions
                ? partitions_[number]->entries() != slot.count
                : length != bytes_of_lists({space_.dim(), space_.bits()}, slot.count)) {
            return damaged("a slot has a wrong size");
        }
        slots_.push_back(slot);
        entries_ += slot.count;
    }
    return {};
}

Status TenantIndex::set_curves(std::string_view bytes) {
    const size_t size = partition::ReachCurve().encode().size();
    for (const std::shared_ptr<PartitionIndex>& each : partitions_) {
        if (each == nullptr) continue;
        const auto curve = partition::ReachCurve::decode(bytes.substr(0, size));
        if (!curve) return damaged("a curve is malformed");
        each->set_curve(*curve);
        bytes.remove_prefix(size);
    }
    return bytes.empty() ? Status() : damaged("a curve has no slot");
}

std::string TenantIndex::curves() const {
    std::string out;
    for (const std::shared_ptr<PartitionIndex>& each : partitions_) {
        if (each != nullptr) out += each->curve().encode();
    }
    return out;
}

Status TenantIndex::for_each_list(uint32_t slot,
                                  const std::function<Status(const CodeList&)>& visit) const {
    GRAPE_DCHECK(!slots_[slot].has_partitions);
    const auto view = blob_->read(slots_[slot].bytes.offset, slots_[slot].bytes.length);
    if (!view.ok()) return noted(view.status());
    const partition::ListLayout layout{space_.dim(), space_.bits()};
    base::Bytes rest = view->bytes();
    for (uint32_t left = slots_[slot].count; left != 0;) {
        const uint32_t count = std::min(left, kListEntries);
        const auto size = static_cast<size_t>(layout.list_bytes(count));
        const std::optional<CodeList> list = CodeList::parse(layout, rest.first(size));
        if (!list || list->count() != count) return damaged("a list is malformed");
        GRAPE_TRY(visit(*list));
        rest = rest.subspan(size);
        left -= count;
    }
    return {};
}

Status TenantIndex::verify() const {
    GRAPE_TRY(noted(blob_->verify()));
    std::vector<bool> has_entry(rows());
    uint32_t found = 0;
    for (uint32_t slot = 0; slot < slots_.size(); ++slot) {
        const auto check = [&](const CodeList& list) -> Status {
            for (uint32_t i = 0; i < list.count(); ++i) {
                const uint32_t row = list.item(i);
                if (slot_of(row) != slot) continue;
                if (has_entry[row]) return damaged("a row has two entries");
                has_entry[row] = true;
                ++found;
            }
            return {};
        };
        const PartitionIndex* const own = partitions(slot);
        if (own == nullptr) GRAPE_TRY(for_each_list(slot, check));
        for (uint32_t i = 0; own != nullptr && i < own->partitions(); ++i) {
            const Result<PartitionIndex::HeldList> held = own->read(i);
            GRAPE_TRY(held.ok() ? check(held->list) : noted(held.status()));
        }
    }
    return found == count_ ? Status() : damaged("a row has no entry");
}

Status TenantIndex::noted(Status status) const {
    if (status.code() == base::Code::corrupt) is_damaged_.store(true, std::memory_order_relaxed);
    return status;
}

Status TenantIndex::damaged(std::string_view reason) const {
    return noted(
        Status::make_corrupt("tenants in file ", blob_->identity().file_number, ": ", reason));
}

size_t TenantIndex::heap_bytes() const {
    size_t bytes = sizeof(*this) + slots_.size() * (sizeof(Slot) + sizeof(partitions_[0]));
    for (const auto& each : partitions_) bytes += each == nullptr ? 0 : each->heap_bytes();
    return bytes + (blob_->placement() == storage::Placement::cold ? table_.bytes().size() : 0);
}

}  // namespace grape::index::tenant
