#include "core/index/cells/centres.h"

#include <algorithm>
#include <cmath>
#include <deque>

#include "core/index/cells/assigner.h"
#include "core/vector/k_means.h"

namespace grape::index::cells {
namespace {

using base::Result;
using base::Status;

constexpr int kRounds = 6;
constexpr uint32_t kFirstPerCentre = 24;  // the part of the sample that k-means uses
constexpr uint32_t kGroupsPerSample = 4;  // a group trains on at most 4 times the average sample

uint32_t group_count(uint32_t centres) {
    return static_cast<uint32_t>(std::ceil(std::sqrt(centres) * 0.7));
}

uint64_t points_max(uint32_t centres) {
    return uint64_t{kGroupsPerSample} * kFirstPerCentre * group_count(centres);
}

class Trainer {
  public:
    Trainer(const Space& space, const ReadPoint& read, Workers& workers,
            const std::function<bool()>& stop)
        : space_(space), dim_(space.dim()), read_(read), workers_(workers), stop_(stop) {}

    // Reads up to `count_max` of these points, evenly spaced.
    Status load(std::span<const uint32_t> indexes, uint64_t count_max);
    // Finds the nearest centre of each loaded point.
    Status assign(std::span<const float> centres, std::span<uint32_t> nearest);
    // Leaves out the centres without points.
    Result<std::vector<float>> cluster(size_t count);
    Status refine(uint32_t sample_size, size_t at_once, Centres& centres);

  private:
    const float* point(size_t index) const { return points_.data() + index * dim_; }

    const Space& space_;
    const size_t dim_;
    const ReadPoint& read_;
    Workers& workers_;
    const std::function<bool()>& stop_;
    std::vector<float> points_;
};

Status Trainer::load(std::span<const uint32_t> indexes, uint64_t count_max) {
    const auto count = static_cast<size_t>(std::min<uint64_t>(indexes.size(), count_max));
    points_.resize(count * dim_);
    Point one;
    for (size_t i = 0; i < count; ++i) {
        GRAPE_TRY(read_(indexes[static_cast<size_t>(uint64_t{i} * indexes.size() / count)], one));
        std::ranges::copy(one.values, points_.data() + i * dim_);
    }
    return {};
}

Status Trainer::assign(std::span<const float> centres, std::span<uint32_t> nearest) {
    std::vector<std::vector<float>> distances(workers_.count(),
                                              std::vector<float>(centres.size() / dim_));
    return workers_.run(nearest.size(), stop_, [&](size_t i, size_t worker) {
        std::vector<float>& all = distances[worker];
        space_.distances(point(i), centres.data(), all.size(), all.data());
        nearest[i] = static_cast<uint32_t>(std::ranges::min_element(all) - all.begin());
    });
}

Result<std::vector<float>> Trainer::cluster(size_t count) {
    count = std::clamp<size_t>(count, 1, points_.size() / dim_);
    GRAPE_ASSIGN(const vector::Clusters<float> found,
                 vector::k_means<float>(points_, dim_, count, kRounds,
                                        std::bind_front(&Trainer::assign, this)));
    std::vector<float> out;
    for (size_t i = 0; i < count; ++i) {
        if (found.sizes[i] != 0)
            out.insert(out.end(), &found.centres[i * dim_], &found.centres[i * dim_] + dim_);
    }
    return out;
}

// Makes the list of `count` centres from number `first` on. The rounding of a search's tables grows
// with its distance from the origin, so a small group far from the common one is its own origin.
Centres::OwnGroup make_group(const Space& space, const uint8_t* centre, const Centres& all,
                             size_t first, size_t count) {
    constexpr double kRadiiMax = 4;
    const ListLayout layout = ListLayout::of_centres(space.dim());
    double squares = 0;
    for (size_t i = first; i < first + count; ++i)
        squares += space.squared_distance(all.centre(i), centre);
    const uint8_t* const common = bytes_of(all.origin.data());
    const bool is_origin =
        double{space.squared_distance(centre, common)} * static_cast<double>(count) >
        kRadiiMax * kRadiiMax * squares;
    EntryEncoder encoder(space, layout);
    std::vector<uint8_t> bytes(count * layout.loose_bytes());
    std::vector<const uint8_t*> entries;
    Point point;
    for (size_t i = 0; i < count; ++i) {
        const float* const values = &all.values[(first + i) * layout.dim];
        point.values.assign(values, values + layout.dim);
        uint8_t* const entry = &bytes[i * layout.loose_bytes()];
        encoder.encode(point, centre, is_origin ? centre : common, static_cast<uint32_t>(first + i),
                       entry);
        entries.push_back(entry);
    }
    return {make_list(space, layout, centre, entries, count), is_origin};
}

// The median of each dimension, which outliers do not move.
std::vector<float> middle_of(std::span<const float> points, size_t dim) {
    std::vector<float> out(dim), column(points.size() / dim);
    const auto middle = column.begin() + std::ssize(column) / 2;
    for (size_t d = 0; d < dim; ++d) {
        for (size_t i = 0; i < column.size(); ++i) column[i] = points[i * dim + d];
        std::ranges::nth_element(column, middle);
        out[d] = *middle;
    }
    return out;
}

// Each point pulls its nearest centre towards it, whatever group that is in (Sculley, "Web-scale
// k-means clustering", 2010). Searches then need fewer cells.
Status Trainer::refine(uint32_t sample_size, size_t at_once, Centres& centres) {
    constexpr uint32_t kBatches = 6;
    std::vector<float> weights(centres.values.size() / dim_, 8);
    std::vector<uint32_t> part;
    for (uint32_t batch = 0; batch < kBatches; ++batch) {
        for (float& weight : weights) weight *= 0.8F;
        std::deque<Assigner> assigners;
        while (assigners.size() < workers_.count()) assigners.emplace_back(space_, centres, 1);
        for (uint32_t next = batch; next < sample_size;) {
            for (part.clear(); next < sample_size && part.size() < at_once; next += kBatches)
                part.push_back(next);
            GRAPE_TRY(load(part, at_once));
            GRAPE_TRY(workers_.run(part.size(), stop_, [&](size_t i, size_t worker) {
                part[i] = assigners[worker].nearest({point(i), dim_});
            }));
            for (size_t i = 0; i < part.size(); ++i) {
                float* const centre = &centres.values[part[i] * dim_];
                const float share = 1 / ++weights[part[i]];
                std::transform(
                    centre, centre + dim_, point(i), centre,
                    [share](float own, float other) { return own + (other - own) * share; });
            }
        }
        size_t first = 0;
        for (Centres::OwnGroup& group : centres.groups) {
            const uint32_t count = group.list.facts.count;
            group = make_group(space_, group.list.bytes.data(), centres, first, count);
            first += count;
        }
    }
    return {};
}

}  // namespace

std::vector<Group> Centres::view() const {
    std::vector<Group> out;
    uint32_t first = 0;
    for (const OwnGroup& group : groups) {
        const uint8_t* const data = group.list.bytes.data();
        out.push_back({{ListLayout::of_centres(static_cast<uint32_t>(origin.size())),
                        group.list.facts, data, group.is_origin ? data : bytes_of(origin.data())},
                       first});
        first += group.list.facts.count;
    }
    return out;
}

uint64_t centres_bytes(const Space& space, uint32_t wanted) {
    const uint64_t centres = uint64_t{wanted} + group_count(wanted);
    return (centres * 5 / 4 + points_max(wanted)) * (space.dim() * sizeof(float) + 8) +
           centres * kSamplePerCentre * 8;
}

Result<std::vector<float>> mean_of(const Space& space, const VectorSegment& data,
                                   std::span<const uint32_t> positions, size_t sample_max) {
    std::vector<float> mean(space.dim());
    const size_t count = std::min(positions.size(), sample_max);
    Point point;
    for (size_t i = 0; i < count; ++i) {
        GRAPE_ASSIGN(const VectorBlock block,
                     data.block(positions[i * positions.size() / count], 1));
        space.point_of_stored(block.vectors, point);
        for (size_t d = 0; d < mean.size(); ++d) {
            mean[d] += point.values[d] / static_cast<float>(count);
        }
    }
    return mean;
}

Result<Centres> find_centres(const Space& space, const Training& training, Workers& workers,
                             const std::function<bool()>& stop) {
    const uint32_t wanted = training.cells, sample_size = training.sample_size;
    const size_t dim = space.dim();
    const auto at_once = static_cast<size_t>(points_max(wanted));
    std::vector<uint32_t> all(std::min<size_t>(sample_size, size_t{wanted} * kFirstPerCentre));
    for (uint64_t i = 0; i < all.size(); ++i)
        all[static_cast<size_t>(i)] = static_cast<uint32_t>(i * sample_size / all.size());
    Trainer trainer(space, training.read, workers, stop);
    GRAPE_TRY(trainer.load(all, at_once));
    GRAPE_ASSIGN(const std::vector<float> groups,
                 trainer.cluster(std::min(group_count(wanted), training.groups_max)));

    std::vector<std::vector<uint32_t>> members(groups.size() / dim);
    for (std::span<const uint32_t> rest(all); !rest.empty();) {
        const auto part = rest.first(std::min(rest.size(), at_once));
        GRAPE_TRY(trainer.load(part, at_once));
        std::vector<uint32_t> nearest(part.size());
        GRAPE_TRY(trainer.assign(groups, nearest));
        for (size_t i = 0; i < part.size(); ++i) members[nearest[i]].push_back(part[i]);
        rest = rest.subspan(part.size());
    }
    Centres out;
    out.origin.assign(training.origin.begin(), training.origin.end());
    if (out.origin.empty()) out.origin = middle_of(groups, dim);
    out.values.reserve((wanted + members.size()) * dim);
    for (size_t group = 0; group < members.size(); ++group) {
        if (members[group].empty()) continue;
        GRAPE_TRY(trainer.load(members[group], at_once));
        const uint64_t share = uint64_t{wanted} * members[group].size() / all.size() + 1;
        GRAPE_ASSIGN(const std::vector<float> centres, trainer.cluster(static_cast<size_t>(share)));
        const size_t first = out.values.size() / dim;
        out.values.insert(out.values.end(), centres.begin(), centres.end());
        out.groups.push_back(
            make_group(space, bytes_of(&groups[group * dim]), out, first, centres.size() / dim));
    }
    GRAPE_TRY(trainer.refine(sample_size, at_once, out));
    return out;
}

}  // namespace grape::index::cells
