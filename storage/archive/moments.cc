#include "storage/archive/moments.h"

#include <algorithm>

#include "core/base/datetime.h"

namespace grape::storage::archive {

using base::cat;
using base::Result;
using base::Status;

namespace {

std::string text_of(const Moment& moment) {
    return cat("commit ", moment.commit, " at ", base::time_text(moment.wall_ms));
}

bool is_set_back(const Outline& before, const Outline& next) {
    return next.first.wall_ms < before.end_ms();
}

class Finder {
  public:
    Finder(const std::shared_ptr<Fetcher>& fetcher, const Head& head, const Wish& wish,
           const crypto::Key* store_key, const objects::Stop& stop)
        : fetcher_(fetcher), head_(head), wish_(wish), store_key_(store_key), stop_(stop) {}

    Result<Found> run();

  private:
    Result<Found> by_commit(uint64_t commit) const;
    Result<Found> by_time(uint64_t wall_ms) const;
    Result<Found> open(const Outline& outline) const;
    Status refuse_after(size_t period) const;
    template <typename... Parts>
    Status refuse(const Parts&... parts) const {
        return Status::make_not_found(fetcher_->store().address(), ": ", parts...);
    }

    const std::shared_ptr<Fetcher>& fetcher_;
    const Head& head_;
    const Wish& wish_;
    const crypto::Key* const store_key_;
    const objects::Stop& stop_;
    std::vector<Outline> periods_;
};

Result<Found> Finder::run() {
    if (head_.period.database_id == 0)
        return refuse("the first copy is not complete yet").with_detail(base::Detail::database);
    const Outline& newest = head_.period.outline;
    if (wish_.is_newest()) return open(newest);
    periods_ = {newest};
    if (!wish_.commit || !wish_.allows(newest.first) || *wish_.commit > newest.last.commit) {
        Result<std::vector<Outline>> all = list_periods(fetcher_->store(), head_, stop_);
        // A web server shows only the head.
        if (all.status().code() != base::Code::unsupported || !wish_.allows(newest.first)) {
            GRAPE_ASSIGN(periods_, std::move(all));
        }
    }
    return wish_.commit ? by_commit(*wish_.commit) : by_time(wish_.wall_ms.value_or(0));
}

Result<Found> Finder::open(const Outline& outline) const {
    GRAPE_ASSIGN(Period period, read_period(fetcher_->store(), head_, outline, stop_));
    GRAPE_ASSIGN(std::unique_ptr<State> state, State::open(fetcher_, period, wish_, store_key_));
    return Found{std::move(period), std::move(state)};
}

Status Finder::refuse_after(size_t period) const {
    const Outline& before = periods_[period];
    if (period + 1 < periods_.size()) {
        return refuse("has no moment between ", text_of(before.last), " and ",
                      text_of(periods_[period + 1].first), "; choose one of these two");
    }
    if (wish_.commit) return refuse("the newest moment is ", text_of(before.last));
    return refuse("is complete only until ", base::time_text(before.end_ms()), ", with ",
                  text_of(before.last), "; name no later time, or accept less with `partial`");
}

// After a restored database has taken the archive over, a commit can occur twice. The later one
// counts.
Result<Found> Finder::by_commit(uint64_t commit) const {
    std::optional<size_t> before;
    for (size_t i = periods_.size(); i-- != 0;) {
        if (!wish_.allows(periods_[i].first)) continue;
        if (!before) before = i;
        if (commit > periods_[i].last.commit) continue;
        GRAPE_ASSIGN(Found found, open(periods_[i]));
        if (found.state->moment().commit == commit) return found;
        return refuse("commit ", commit, " was written together with later ones; the moment ",
                      "before is ", text_of(found.state->moment()));
    }
    return before ? refuse_after(*before)
                  : refuse("the oldest moment is ", text_of(periods_.front().first));
}

Result<Found> Finder::by_time(uint64_t wall_ms) const {
    const std::vector<Candidate> all = candidates_for(wall_ms, periods_, head_);
    if (all.empty()) return refuse("the oldest moment is ", text_of(periods_.front().first));
    GRAPE_ASSIGN(Found found, open(periods_[all.back().period]));
    for (const Candidate& each : std::span(all).first(all.size() - 1)) {
        GRAPE_ASSIGN(const Found other, open(periods_[each.period]));
        // After a take-over, the same number can be another commit.
        const auto between =
            std::span(periods_).subspan(each.period + 1, all.back().period - each.period);
        if (other.state->moment().commit == found.state->moment().commit &&
            std::ranges::none_of(between, &Outline::begins_anew))
            continue;
        return refuse("the writer's clock was set back, so that time fits both ",
                      text_of(other.state->moment()), " and ", text_of(found.state->moment()),
                      "; choose a commit");
    }
    if (wish_.accepts_less || std::ranges::any_of(all, &Candidate::is_complete)) return found;
    return refuse_after(all.back().period);
}

}  // namespace

std::vector<Span> spans_of(const std::vector<Outline>& periods) {
    const auto joins = [](const Outline& before, const Outline& next) {
        return next.continues(before) && next.first.commit - before.last.commit <= 1 &&
               !is_set_back(before, next);
    };
    std::vector<Span> out;
    for (size_t i = 0; i < periods.size(); ++i) {
        if (i == 0 || !joins(periods[i - 1], periods[i])) out.push_back({periods[i].first, {}});
        // A period without commits repeats the last one with a later time.
        if (out.back().last.wall_ms == 0 || periods[i].last.commit != out.back().last.commit)
            out.back().last = periods[i].last;
    }
    return out;
}

uint64_t complete_until_ms(const Head& head) {
    return head.is_closed ? UINT64_MAX : head.period.outline.end_ms();
}

// The writer has seen the times within a period. It has not seen those up to the next one, so they
// count only if its clock has shown none of them at another place of the history, and the jump may
// not be the correction of a clock that was behind.
std::vector<Candidate> candidates_for(uint64_t wall_ms, std::span<const Outline> periods,
                                      const Head& head) {
    const auto is_doubtful = [periods](uint64_t after_ms, uint64_t before_ms) {
        return std::ranges::any_of(periods, [&](const Outline& each) {
            return each.end_ms() > after_ms && each.first.wall_ms < before_ms;
        });
    };
    std::vector<Candidate> likely, unlikely;
    const auto add_pause = [&](size_t period, uint64_t after_ms, const Outline& next,
                               bool is_whole) {
        const uint64_t before_ms = next.first.wall_ms;
        const bool is_sure = !next.follows_behind && !is_doubtful(after_ms, before_ms);
        // Such a long jump is rather that of a clock that has lost its date.
        const bool is_long = before_ms - after_ms > head.keep_ms;
        (is_sure || !is_long ? likely : unlikely).push_back({period, is_sure && is_whole});
    };
    // The period before has expired, but its last state is the first of this one.
    if (const Outline& oldest = periods.front();
        !oldest.begins_anew && oldest.made_ms <= wall_ms && wall_ms < oldest.first.wall_ms)
        add_pause(0, oldest.made_ms, oldest, true);
    for (size_t i = 0; i < periods.size(); ++i) {
        const Outline& own = periods[i];
        const Outline* const next = i + 1 < periods.size() ? &periods[i + 1] : nullptr;
        const bool ascends = next != nullptr && !is_set_back(own, *next);
        if (wall_ms < own.first.wall_ms || (ascends && wall_ms >= next->first.wall_ms)) continue;
        if (wall_ms <= own.end_ms()) {
            likely.push_back({i, true});
        } else if (next == nullptr) {
            const bool is_sure = !is_doubtful(own.end_ms(), wall_ms + 1);
            (is_sure ? likely : unlikely).push_back({i, is_sure && head.is_closed});
        } else if (ascends) {
            add_pause(i, own.end_ms(), *next, next->continues(own));
        }
    }
    return likely.empty() ? unlikely : likely;
}

Result<Found> find_state(const std::shared_ptr<Fetcher>& fetcher, const Head& head,
                         const Wish& wish, const crypto::Key* store_key,
                         const objects::Stop& stop) {
    return Finder(fetcher, head, wish, store_key, stop).run();
}

}  // namespace grape::storage::archive
