#include "core/index/list/centres.h"

#include <algorithm>
#include <cmath>
#include <deque>
#include <limits>

#include "core/vector/k_means.h"

namespace grape::index::list {
namespace {

using base::Result;
using base::Status;

constexpr int kRounds = 6;
constexpr uint32_t kFirstPerCentre = 24;  // the part of the sample that k-means uses
constexpr uint32_t kGroupsPerSample = 4;  // a group trains on at most 4 times the average sample

uint32_t group_count(uint32_t centres) {
    return static_cast<uint32_t>(std::ceil(std::sqrt(centres)));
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

// Returns the list of `count` centres from number `first` on.
std::vector<uint8_t> make_group(const Space& space, const float* centre, const Centres& all,
                                size_t first, size_t count) {
    const ListLayout layout{space.dim(), kCentreBits};
    EntryEncoder encoder(space, kCentreBits);
    std::vector<uint8_t> bytes(count * layout.entry_bytes());
    std::vector<const uint8_t*> entries;
    Point point;
    for (size_t i = 0; i < count; ++i) {
        const float* const values = &all.values[(first + i) * layout.dim];
        point.values.assign(values, values + layout.dim);
        uint8_t* const entry = &bytes[i * layout.entry_bytes()];
        encoder.encode(point, centre, static_cast<uint32_t>(first + i), entry);
        entries.push_back(entry);
    }
    return make_list(layout, centre, entries);
}

// Each point pulls its nearest centre towards it, whatever group that is in (Sculley, "Web-scale
// k-means clustering", 2010). Searches then need fewer partitions.
Status Trainer::refine(uint32_t sample_size, size_t at_once, Centres& centres) {
    constexpr uint32_t kBatches = 6;
    constexpr size_t kGroupsMax = 4;
    std::vector<float> weights(centres.values.size() / dim_, 8);
    std::vector<uint32_t> part;
    for (uint32_t batch = 0; batch < kBatches; ++batch) {
        for (float& weight : weights) weight *= 0.8F;
        std::deque<Assigner> assigners;
        while (assigners.size() < workers_.count())
            assigners.emplace_back(space_, centres, Layout::blocks);
        for (uint32_t next = batch; next < sample_size;) {
            for (part.clear(); next < sample_size && part.size() < at_once; next += kBatches)
                part.push_back(next);
            GRAPE_TRY(load(part, at_once));
            GRAPE_TRY(workers_.run(part.size(), stop_, [&](size_t i, size_t worker) {
                part[i] = assigners[worker].nearest({point(i), dim_}, kGroupsMax);
            }));
            for (size_t i = 0; i < part.size(); ++i) {
                float* const centre = &centres.values[part[i] * dim_];
                const float share = 1 / ++weights[part[i]];
                std::transform(
                    centre, centre + dim_, point(i), centre,
                    [share](float own, float other) { return own + (other - own) * share; });
            }
        }
        for (std::vector<uint8_t>& group : centres.groups) {
            const CodeList old = *CodeList::parse({space_.dim(), kCentreBits}, group);
            group = make_group(space_, reinterpret_cast<const float*>(old.centre()), centres,
                               old.item(0), old.count());
        }
    }
    return {};
}

// The most memory that find_centres() needs.
uint64_t centres_bytes(const Space& space, uint32_t wanted) {
    const uint64_t centres = uint64_t{wanted} + group_count(wanted);
    return (centres * 5 / 4 + points_max(wanted)) * (space.dim() * sizeof(float) + 8) +
           centres * kSamplePerCentre * 8;
}

}  // namespace

// Smaller partitions make a search scan less, but each needs a centre, tables and a read.
Result<uint32_t> centres_for(const Space& space, uint64_t count, uint64_t bytes_max) {
    constexpr uint32_t kFewest = 16;
    const auto vectors = static_cast<double>(count);
    auto wanted =
        static_cast<uint32_t>(std::max(1.0, std::min(vectors / 192, 4 * std::sqrt(vectors))));
    while (wanted > kFewest && centres_bytes(space, wanted) > bytes_max) wanted -= wanted / 4;
    if (centres_bytes(space, wanted) <= bytes_max) return wanted;
    return Status::make_nomem("memory_bytes_max: too small to build partitions of ", count,
                              " vectors");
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

Result<Centres> find_centres(const Space& space, uint32_t wanted, uint32_t sample_size,
                             const ReadPoint& read, Workers& workers,
                             const std::function<bool()>& stop, uint32_t groups_max) {
    const size_t dim = space.dim();
    const auto at_once = static_cast<size_t>(points_max(wanted));
    std::vector<uint32_t> all(std::min<size_t>(sample_size, size_t{wanted} * kFirstPerCentre));
    for (uint64_t i = 0; i < all.size(); ++i)
        all[static_cast<size_t>(i)] = static_cast<uint32_t>(i * sample_size / all.size());
    Trainer trainer(space, read, workers, stop);
    GRAPE_TRY(trainer.load(all, at_once));
    GRAPE_ASSIGN(const std::vector<float> groups,
                 trainer.cluster(std::min(group_count(wanted), groups_max)));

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
    out.values.reserve((wanted + members.size()) * dim);
    for (size_t group = 0; group < members.size(); ++group) {
        if (members[group].empty()) continue;
        GRAPE_TRY(trainer.load(members[group], at_once));
        const uint64_t share = uint64_t{wanted} * members[group].size() / all.size() + 1;
        GRAPE_ASSIGN(const std::vector<float> centres, trainer.cluster(static_cast<size_t>(share)));
        const size_t first = out.values.size() / dim;
        out.values.insert(out.values.end(), centres.begin(), centres.end());
        out.groups.push_back(
            make_group(space, &groups[group * dim], out, first, centres.size() / dim));
    }
    GRAPE_TRY(trainer.refine(sample_size, at_once, out));
    return out;
}

Assigner::Assigner(const Space& space, const Centres& centres, Layout layout)
    : space_(space), centres_(centres), scanner_(space, false), encoder_(space, space.bits()) {
    for (const std::vector<uint8_t>& group : centres.groups) {
        const std::optional<CodeList> list = CodeList::parse({space.dim(), kCentreBits}, group);
        GRAPE_DCHECK(list.has_value());
        groups_.push_back(*list);
        for (uint32_t i = 0; i < list->count(); ++i) {
            origins_.push_back(layout == Layout::packed
                                   ? reinterpret_cast<const float*>(list->centre())
                                   : &centres.values[origins_.size() * space.dim()]);
        }
    }
}

uint32_t Assigner::encode(const uint8_t* stored, uint32_t row, uint8_t* entry) {
    constexpr size_t kGroupsMax = 8;
    space_.point_of_stored(stored, point_);
    const uint32_t partition = nearest(point_.values, kGroupsMax);
    encoder_.encode(point_, origins_[partition], row, entry);
    return partition;
}

// Estimates the distances of the centres in the nearest groups, and computes those of the best.
uint32_t Assigner::nearest(std::span<const float> point, size_t groups_max) {
    constexpr double kDeviations = 2;
    scanner_.point().values.assign(point.begin(), point.end());
    const auto distance_of = [&](const void* centre) {
        float distance = 0;
        space_.distances(point.data(), static_cast<const float*>(centre), 1, &distance);
        return distance;
    };
    order_.clear();
    for (uint32_t i = 0; i < groups_.size(); ++i) {
        order_.emplace_back(distance_of(groups_[i].centre()), i);
    }
    const auto end =
        order_.begin() + static_cast<std::ptrdiff_t>(std::min(order_.size(), groups_max));
    std::partial_sort(order_.begin(), end, order_.end());
    std::pair<double, uint32_t> best(std::numeric_limits<double>::infinity(), 0);
    for (auto group = order_.begin(); group != end; ++group) {
        near_.clear();
        scanner_.scan(groups_[group->second], 0, best.first, kDeviations, near_);
        if (!near_.empty()) {
            std::iter_swap(near_.begin(), std::ranges::min_element(near_, {}, &Estimate::likely));
        }
        for (const Estimate& each : near_) {
            if (each.least > best.first) continue;
            const double distance = distance_of(&centres_.values[size_t{each.item} * space_.dim()]);
            best = std::min(best, {distance * distance, each.item});
        }
    }
    return best.second;
}

}  // namespace grape::index::list
