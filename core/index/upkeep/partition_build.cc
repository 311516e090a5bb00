#include "core/index/cells/token_measure.h"
#include "core/index/cells/walk_measure.h"
#include "core/index/upkeep/builds.h"
#include "core/index/upkeep/graph_choice.h"
#include "core/index/upkeep/graph_draft.h"
#include "core/index/upkeep/index_marks.h"

namespace grape::index::upkeep {
namespace {

using base::Result;
using base::Status;
using cells::CellFile;
using cells::CellSet;
using field::RowBitset;

// Writes one file for the new vectors and for those of the newest files. It keeps the centres and
// the entries of the oldest of these files if they still suit the vectors, and adds cells where the
// data has drifted. If the new entries do not fit into the memory, it adds them in *slices*, and
// writes the file again for each.
class PartitionBuild {
  public:
    PartitionBuild(Host& host, const Current& vector, const cells::BuildOptions& options,
                   bool erases)
        : host_(host),
          vector_(vector),
          memory_bytes_(options.memory_bytes),
          erases_(erases),
          builder_(vector.settings.shape, !vector.settings.is_dense(), places_of(vector), options) {
    }

    // Returns the number of the rows to encode, or nothing if there is nothing to write.
    Result<std::optional<uint64_t>> prepare(bool may_resume);
    Status run();

  private:
    size_t count_staying() const;
    cells::CellUse use() const;
    Status choose_rows(std::span<const CellSet::Part> replaced);
    Status try_extending(const std::shared_ptr<const CellFile>& old);
    Status write_slice(std::span<const cells::Place> places, uint64_t entries);
    bool keeps_curve(const CellFile& file) const;
    Status measure(CellFile& file, std::span<const cells::Place> added) const;
    Status enter(const std::shared_ptr<const CellFile>& file);

    Host& host_;
    const Current& vector_;
    const uint64_t memory_bytes_;
    const bool erases_;
    const IndexChoice choice_{host_.sizes, vector_};
    const bool ends_graph_ = choice_.is_graph_replaced();
    // A build skips the new vectors of a graph while they are few, because the graph will soon
    // have them.
    const bool takes_new_ = !choice_.parts.graph || erases_ || ends_graph_ ||
                            choice_.are_new_vectors_due(kUnindexedPercentIdle);
    const std::span<const CellSet::Part> parts_ = choice_.parts.partitions.parts();
    const uint64_t width_ =
        cells::vectors_per_row(choice_.segments.all, vector_.settings.dense_bytes());
    cells::CellBuilder builder_;
    const std::unique_ptr<NewFile> out_ = host_.new_file();
    size_t staying_ = 0;                    // the first parts
    RowBitset wanted_{vector_.rows_high};   // the rows of the finished file
    uint64_t replaced_rows_ = 0;            // those among them that the other parts have
    uint64_t later_rows_ = 0;               // too new for the file
    std::shared_ptr<const CellFile> base_;  // to extend: an old file, a draft or the last slice
    RowBitset kept_{vector_.rows_high};     // the wanted rows whose entries it has
    uint64_t measured_rows_ = 0;            // of the last slice whose curve was measured
    cells::CellPlan plan_;
    cells::CellFacts facts_{.version = vector_.checkpoint};
};

// Each file adds to the time of a search, and copying entries is far cheaper than making them. So
// only a far larger file stays, and a larger one that searches of the graph can skip.
size_t PartitionBuild::count_staying() const {
    constexpr uint64_t kTimesLarger = 8;
    if ((erases_ && choice_.optimize_joins_partitions()) || ends_graph_ ||
        choice_.are_partitions_worn())
        return 0;
    uint64_t added = 0;
    for (const SegmentView& segment : choice_.segments.all)
        added += takes_new_ && segment.data->in_file() ? segment.uncovered() : 0;
    bool has_marks = added != 0;
    added += choice_.count_unlisted();
    size_t staying = parts_.size();
    for (; staying != 0; --staying) {
        const CellSet::Part& part = parts_[staying - 1];
        const bool is_skipped = choice_.parts.graph && has_marks && !part.has_marks;
        if (part.file->rows() > (is_skipped ? 1 : kTimesLarger) * added) break;
        added += part.file->rows();
        has_marks |= part.has_marks;
    }
    return staying;
}

Status PartitionBuild::choose_rows(std::span<const CellSet::Part> replaced) {
    RowBitset moved(vector_.rows_high);
    for (const CellSet::Part& part : staying_ == 0 ? replaced.first(0) : replaced)
        GRAPE_TRY(part.file->for_each_row([&moved](uint32_t, uint32_t row) { moved.set(row); }));
    for (const SegmentView& segment : choice_.segments.all) {
        if (host_.stop()) return Status::make_cancelled("cells: stopped");
        GRAPE_TRY(for_each_current(segment, [&](uint32_t position, const VectorEntry& entry) {
            const bool is_in_graph = segment.indexed.test(position);
            if (is_in_graph && vector_.settings.has_tenants() && !ends_graph_) return Status();
            const bool has_entry =
                is_in_graph ? choice_.parts.partitions.home_of(entry.row) != CellSet::no_home
                            : segment.partitioned.test(position);
            const bool stays =
                has_entry ? staying_ != 0 && !moved.test(entry.row) : !is_in_graph && !takes_new_;
            later_rows_ += !has_entry && entry.version > facts_.version ? 1 : 0;
            if (stays || entry.version > facts_.version) return Status();
            wanted_.set(entry.row);
            replaced_rows_ += has_entry ? 1 : 0;
            return Status();
        }));
    }
    return {};
}

// The vectors of a graph need cells only for filters. Its new vectors soon join it, so copies of
// them would not be worth their build.
cells::CellUse PartitionBuild::use() const {
    if (choice_.parts.graph && !ends_graph_ &&
        2 * count_unindexed(choice_.segments) < wanted_.count())
        return cells::CellUse::selections;
    return choice_.has_only_partitions() && !vector_.settings.is_small &&
                   builder_.suits_copies(wanted_.count())
               ? cells::CellUse::walks_with_copies
               : cells::CellUse::walks;
}

// Sets `base_` if the centres of the file are good enough.
Status PartitionBuild::try_extending(const std::shared_ptr<const CellFile>& old) {
    if (old == nullptr || base_ != nullptr || old->is_damaged()) return {};
    const cells::CellFacts& facts = old->facts();
    const uint64_t all = wanted_.count();
    if (all > uint64_t{2} * facts.clustered || all < facts.clustered / 4 ||
        facts.version > facts_.version ||
        uint64_t{old->cell_count()} * old->space().dim() * sizeof(float) > memory_bytes_ / 2)
        return {};
    // The cells next to a graph are too coarse to take its place.
    if (facts.use == cells::CellUse::selections && choice_.has_only_partitions()) return {};
    // Cells that were made during the build of the graph have no copies.
    if (ends_graph_ && facts.use == cells::CellUse::walks && facts.use != use()) return {};
    if (facts.use == cells::CellUse::walks_with_copies && vector_.settings.is_small) return {};
    // While the data drifts, splits add cells and deletions empty others.
    GRAPE_ASSIGN(const uint32_t cells, builder_.count_cells(all * width_, facts.use));
    if (old->cell_count() > 2 * cells + 8) return {};
    RowBitset has(vector_.rows_high), kept(vector_.rows_high);
    GRAPE_TRY(old->for_each_row([&has](uint32_t, uint32_t row) { has.set(row); }));
    has.and_with(wanted_);
    for (const SegmentView& segment : choice_.segments.all) {
        GRAPE_TRY(for_each_current(segment, [&](uint32_t, const VectorEntry& entry) {
            if (entry.version <= facts.version && has.test(entry.row)) kept.set(entry.row);
            return Status();
        }));
    }
    // The centres of an unfinished file are also shaped by the vectors that it still lacks.
    const bool has_traces = facts.has_traces || kept.count() != old->rows() ||
                            (old->has_traces() && facts.version != vector_.version);
    if (has_traces && erases_) return {};
    GRAPE_ASSIGN(plan_.centres, old->read_centres());
    plan_.entries = facts.entries;
    base_ = old;
    kept_ = std::move(kept);
    facts_.has_traces = has_traces;
    facts_.clustered = facts.clustered;
    facts_.use = facts.use;
    return {};
}

Result<std::optional<uint64_t>> PartitionBuild::prepare(bool may_resume) {
    for (const CellSet::Part& part : parts_) {
        if (!part.file->is_damaged()) continue;
        host_.warn(base::cat("file ", part.file->blob().identity().file_number,
                             " is damaged; the partitions will be rebuilt"));
    }
    staying_ = count_staying();
    const std::span<const CellSet::Part> replaced = parts_.subspan(staying_);
    GRAPE_TRY(choose_rows(replaced));
    if (!wanted_.any()) return std::optional<uint64_t>();
    if (may_resume) GRAPE_TRY(try_extending(open_partition_draft(host_, vector_)));
    if (!replaced.empty()) GRAPE_TRY(try_extending(replaced.front().file));
    const bool is_same = !ends_graph_ && replaced.size() == 1 && base_ == replaced.front().file &&
                         base_->rows() == replaced_rows_ && kept_ == wanted_ &&
                         kept_.count() == replaced_rows_;
    return is_same ? std::nullopt : std::optional<uint64_t>(wanted_.count() - kept_.count());
}

Status PartitionBuild::run() {
    const size_t vector_bytes = vector_.settings.dense_bytes();
    if (base_ == nullptr) {
        facts_.clustered = wanted_.count();
        facts_.use = use();
        GRAPE_ASSIGN(plan_, builder_.plan(wanted_, width_, facts_.use));
    } else if (base_->rows() >= facts_.clustered || facts_.has_traces) {  // not an unfinished file
        RowBitset added = wanted_;
        added.and_not(kept_);
        GRAPE_ASSIGN(const bool has_split, builder_.split(plan_, *base_, added, width_));
        if (has_split) facts_.clustered = std::max(facts_.clustered, wanted_.count());
    }
    facts_.entries = plan_.entries;
    std::vector<cells::Place> places;
    uint64_t entries = 0;
    for (const SegmentView& segment : choice_.segments.all) {
        const uint64_t width = cells::vectors_per_row({&segment, 1}, vector_bytes);
        GRAPE_TRY(
            for_each_current(segment, [&](uint32_t position, const VectorEntry& entry) -> Status {
                if (!wanted_.test(entry.row) || kept_.test(entry.row)) return {};
                if (entries >= builder_.vectors_max(plan_.entries)) {
                    GRAPE_TRY(write_slice(places, entries));
                    places.clear();
                    entries = 0;
                }
                places.push_back({segment.data.get(), position, entry.row});
                entries += width;
                return {};
            }));
    }
    return write_slice(places, entries);
}

Status PartitionBuild::write_slice(std::span<const cells::Place> places, uint64_t entries) {
    if (const Result<Current> now = host_.current(); now.ok() && now->vectors == nullptr)
        return Status::make_cancelled("cells: the vector was deleted");
    GRAPE_ASSIGN(storage::BlobWriter* const out, out_->create());
    cells::CellWriter writer = builder_.writer(*out);
    GRAPE_TRY(builder_.write(writer, plan_, places, {base_.get(), &kept_}, entries));
    for (const cells::Place& place : places) kept_.set(place.row);
    const bool is_done = kept_ == wanted_;
    if (!vector_.settings.is_dense()) facts_.multi_vectors = kept_.count();
    if (is_done && (ends_graph_ || !choice_.parts.graph))
        facts_.complete_files = static_cast<uint16_t>(staying_ + 1);
    // vectors_until_graph() subtracts the rows without an entry, so the stored number has them.
    if (const uint64_t left = choice_.vectors_until_graph(); left != 0)
        facts_.vectors_until_graph = static_cast<uint32_t>(
            std::min(choice_.vectors, left + later_rows_ + wanted_.count() - kept_.count()));
    GRAPE_TRY(writer.finish(vector_.settings.id, facts_, kept_));
    GRAPE_ASSIGN(const std::shared_ptr<CellFile> file, open_cells(host_, vector_, *out_));
    // Until a slice is better than what it replaces, it only serves a restart.
    const bool is_better = file->rows() > replaced_rows_ || choice_.parts.partitions.is_damaged();
    const bool enters = is_done || (!ends_graph_ && is_better);
    if (enters && keeps_curve(*file)) {
        file->set_curve(base_->curve());
    } else if (!is_done && enters && uint64_t{file->rows()} * 2 < measured_rows_ * 3) {
        // A measurement passes all rows, so one for each slice would take quadratic time.
        cells::WalkCurve curve = base_->curve();
        for (float& limit : curve.limits)
            limit *= file->is_multi()
                         ? 1
                         : static_cast<float>(file->rows()) / static_cast<float>(base_->rows());
        file->set_curve(curve);
    } else if (enters) {
        GRAPE_TRY(measure(*file, places));
        measured_rows_ = file->rows();
    }
    base_ = file;
    if (enters) return enter(file);
    if (!choice_.has_only_partitions()) return {};  // the draft may be that of a graph
    return enter_draft(*out_, {.blob = file->blob().identity(), .checkpoint = facts_.version});
}

// A measurement takes longer than a small extension, and searches scan the new vectors meanwhile.
// So partitions next to a graph, and those of multi-vectors, are measured again only whenever they
// have grown by half.
bool PartitionBuild::keeps_curve(const CellFile& file) const {
    if (staying_ == parts_.size() || base_ != parts_[staying_].file) return false;
    uint64_t next = facts_.clustered;
    while (next <= base_->rows()) next += next / 2 + 1;
    return ((choice_.parts.graph && !ends_graph_) || file.is_multi()) &&
           base_->rows() < file.rows() && file.rows() > facts_.clustered && file.rows() < next;
}

Status PartitionBuild::measure(CellFile& file, std::span<const cells::Place> added) const {
    const std::vector<uint32_t> any = cells::sample_of(kept_, cells::kQueriesPerKind);
    if (file.is_multi()) {
        GRAPE_ASSIGN(const cells::WalkCurve curve,
                     measure_efforts(file, places_of(vector_), any, host_.stop));
        file.set_curve(curve);
        return {};
    }
    RowBitset newest(vector_.rows_high);
    for (const cells::Place& place : added.first(base_ == nullptr ? 0 : added.size()))
        newest.set(place.row);
    return measure_walks(file, places_of(vector_), any,
                         cells::sample_of(newest, cells::kQueriesPerKind), host_.stop);
}

Status PartitionBuild::enter(const std::shared_ptr<const CellFile>& file) {
    // Those of the new vectors of a graph are small and often replaced. Searches must not pay for
    // that each time.
    if (choice_.parts.graph && !ends_graph_ && facts_.use != cells::CellUse::selections)
        GRAPE_TRY(file->blob().load_for_short_use());
    const auto add = [&](const Current& now, dense::IndexedVectors& copy) -> Status {
        if (ends_graph_) copy.drop_graph();
        if (choice_.has_only_partitions()) copy.parts().draft.reset();
        std::vector<CellSet::Part> parts;
        for (const CellSet::Part& part : copy.parts().partitions.parts()) {
            if (std::ranges::count(parts_.first(staying_), part.id, &CellSet::Part::id) != 0)
                parts.push_back(part);
        }
        parts.push_back({file});
        GRAPE_ASSIGN(copy.parts().partitions,
                     CellSet::of(std::move(parts), copy.all, now.rows_high));
        return {};
    };
    return enter_index(host_, *out_, true, add);
}

}  // namespace

Status build_partitions(Host& host, bool erases, bool is_shown) {
    const auto build = [&](const Current& vector, const cells::BuildOptions& options,
                           bool is_first) -> Status {
        PartitionBuild partitions(host, vector, options, erases);
        GRAPE_ASSIGN(const std::optional<uint64_t> rows, partitions.prepare(is_first));
        if (!rows) return {};
        if (is_shown) host.progress.building = *rows;
        return partitions.run();
    };
    return run_cell_build(host, is_shown, build);
}

}  // namespace grape::index::upkeep
