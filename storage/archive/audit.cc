#include "storage/archive/audit.h"

#include <algorithm>

#include "core/base/datetime.h"
#include "core/base/random.h"
#include "storage/archive/archived_files.h"

namespace grape::storage::archive {

using base::Code;
using base::Result;
using base::Status;

namespace {

// Of one round. A busy writer begins 60 periods between two rounds.
constexpr uint64_t kPeriodsMax = 128, kChangeBytesMax = 32U << 20;

bool is_damage(const Status& status) {
    return status.code() == Code::corrupt || status.code() == Code::not_found;
}

Status lost_object(const Object& object) {
    return Status::make_corrupt(object.name(), " is missing or damaged");
}

}  // namespace

std::vector<Object> Audit::newest_objects() const {
    const Period& period = shipper_.head()->period;
    std::vector<Object> out;
    for (const auto& [key, objects] : shipper_.objects())
        out.insert(out.end(), objects.begin(), objects.end());
    for (const TablePlace& each : period.tables) out.push_back(each.object);
    for (const Change& each : period.changes) out.push_back(each.object);
    // Several segments can be in one file.
    const auto id_of = [](const Object& each) { return std::pair(each.sequence, each.tag); };
    std::ranges::sort(out, {}, id_of);
    out.erase(std::ranges::unique(out, {}, id_of).begin(), out.end());
    return out;
}

void Audit::note_damage(const Outline& outline, const Status& cause) {
    older_damage_ =
        Status::make_corrupt("moments from ", base::time_text(outline.first.wall_ms),
                             " on may not be restorable until they expire: ", cause.message());
}

Status Audit::check_newest() {
    GRAPE_TRY(shipper_.claim());
    const Result<std::vector<Object>> lost = find_lost(*shipper_.fetcher(), newest_objects());
    if (lost.ok()) return repair_newest(*lost);
    shipper_.forget_head();  // it may be lost too
    return lost.status();
}

Status Audit::repair_newest(std::span<const Object> lost) {
    const Outline outline = shipper_.head()->period.outline;
    const std::vector<Object> far = shipper_.far_objects();
    Status damage;
    bool needs_state = false;
    for (const Object& each : lost) {
        const Status sent = each.is_blob() ? shipper_.files().send_again(each) : lost_object(each);
        if (sent.code() != Code::corrupt) {
            GRAPE_TRY(sent);
        } else if (std::ranges::find(far, each.tag, &Object::tag) != far.end()) {
            damage = Status::make_corrupt(each.name(), " had left the disk, and the archive has ",
                                          "lost it; put it back, or restore an older moment");
        } else {
            needs_state = needs_state || !each.is_blob();
            note_damage(outline, lost_object(each));
            shipper_.set_audit_sequence(outline.first_sequence);
            round_.clear();
        }
    }
    newest_damage_ = damage;
    return needs_state ? shipper_.send_anew() : Status();
}

Status Audit::read_whole(const Object& object) const {
    const Period& period = shipper_.head()->period;
    if (object.kind < Kind::table) {
        Status read =
            verify_file(shipper_.fetcher(), object, period.database_id, shipper_.keys().get());
        return read.code() == Code::key ? Status() : read;  // its collection was just deleted
    }
    Period part = period;
    std::erase_if(part.tables, [&](const auto& each) { return each.object.tag != object.tag; });
    std::erase_if(part.changes, [&](const auto& each) { return each.object.tag != object.tag; });
    GRAPE_ASSIGN(const std::unique_ptr<State> state,
                 State::open(shipper_.fetcher(), part, {}, store_key_of(shipper_.keys())));
    return state->merge([](const Entry&) { return Status(); });
}

Status Audit::read_newest(uint64_t elapsed_ms) {
    GRAPE_TRY(shipper_.claim());
    const std::vector<Object> all = newest_objects();
    if (all.empty() || !newest_damage_.ok()) return {};
    if (!next_read_) {
        GRAPE_ASSIGN(next_read_, base::random_id());  // so that short openings read all in time
    }
    double bytes = 0;
    for (const Object& each : all) bytes += static_cast<double>(each.size_bytes);
    const double share =
        static_cast<double>(elapsed_ms) / static_cast<double>(shipper_.head()->keep_ms);
    unread_bytes_ = std::min(bytes, unread_bytes_ + bytes * share);
    for (;; ++*next_read_) {
        const Object& object = all[static_cast<size_t>(*next_read_ % all.size())];
        if (unread_bytes_ < static_cast<double>(object.size_bytes)) return {};
        const Status read = read_whole(object);
        if (read.code() == Code::corrupt) {
            GRAPE_TRY(repair_newest({&object, 1}));
            return object.is_blob() ? read_whole(object) : Status();
        }
        GRAPE_TRY(read);
        unread_bytes_ -= static_cast<double>(object.size_bytes);
    }
}

Status Audit::begin_round() {
    const Head& head = *shipper_.head();
    GRAPE_ASSIGN(const std::vector<Outline> all,
                 list_periods(shipper_.fetcher()->store(), head, stop_));
    missing_period_ = {};
    uint64_t expected = head.oldest_sequence;
    for (const Outline& each : all) {
        if (each.first_sequence != std::exchange(expected, each.last_sequence + 1)) {
            missing_period_ = Status::make_corrupt("the list of the moments before ",
                                                   base::time_text(each.first.wall_ms), " is lost");
        }
        if (round_.empty() ||
            (each.first_sequence >= head.audit_sequence && round_.size() < kPeriodsMax))
            round_.push_back(each);
    }
    seen_.clear();
    round_bytes_ = round_periods_ = 0;
    return {};
}

Status Audit::check(const Period& period) {
    GRAPE_ASSIGN(std::vector<Object> all,
                 objects_of(shipper_.fetcher(), period, store_key_of(shipper_.keys())));
    for (const Change& each : period.changes) round_bytes_ += each.object.size_bytes;
    std::erase_if(all, [this](const Object& each) {
        return each.kind == Kind::changes || !seen_.insert(each.name()).second;
    });
    GRAPE_ASSIGN(const std::vector<Object> lost, find_lost(*shipper_.fetcher(), all));
    for (const Object& each : lost) {
        // The file with this number may be another one, after a take-over.
        if (!each.is_blob() || shipper_.files().find(each) == nullptr) return lost_object(each);
        const Status sent = shipper_.files().send_again(each);
        GRAPE_TRY(sent.code() == Code::corrupt ? lost_object(each) : sent);
    }
    return {};
}

Status Audit::check_period() {
    GRAPE_TRY(shipper_.claim());
    if (round_.empty()) GRAPE_TRY(begin_round());
    if (round_.empty()) return {};
    std::deque<Outline> rest = std::exchange(round_, {});  // a failure ends the round
    const Outline outline = rest.front();
    rest.pop_front();
    const Head& head = *shipper_.head();
    const bool is_newest = outline.first_sequence == head.period.outline.first_sequence;
    const Result<Period> period = read_period(shipper_.fetcher()->store(), head, outline, stop_);
    // The next round notices a missing period, and knows one that has ended or expired since.
    if (period.status().code() == Code::not_found || outline.first_sequence < head.oldest_sequence)
        return {};
    const Status checked = period.ok() ? check(*period) : period.status();
    if (!is_damage(checked)) GRAPE_TRY(checked);
    if (outline.first_sequence >= head.audit_sequence) {
        const uint64_t after = is_newest ? 0 : outline.last_sequence + 1;
        shipper_.set_audit_sequence(checked.ok() ? after : outline.first_sequence);
    }
    if (!checked.ok()) {
        note_damage(outline, checked);
        return {};
    }
    if (++round_periods_ < 2 || round_bytes_ < kChangeBytesMax) round_ = std::move(rest);
    if (round_.empty()) older_damage_ = missing_period_;
    return {};
}

}  // namespace grape::storage::archive
