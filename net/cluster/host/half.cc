#include "net/cluster/host/half.h"

#include <algorithm>
#include <set>
#include <utility>

#include "core/base/check.h"
#include "core/base/checksum.h"
#include "core/engine/snapshot/vector_model.h"

namespace grape::net::cluster::host {

namespace {

constexpr size_t kCloseChanges = 32;
constexpr uint64_t kCloseBytes = 8u << 20;
// At any moment, the writes may fill the free room in this time.
constexpr uint64_t kFillMs = 30'000, kDelayMsMax = 1000;

}  // namespace

uint32_t slot_of(const payload::PointId& id) {
    std::string key;
    id.append_key(key);
    return static_cast<uint32_t>(base::checksum(key) % kSlots);
}

bool Half::contains(const payload::PointId& id) const {
    const uint32_t slot = slot_of(id);
    return slot >= first_slot_ && slot < end_slot_;
}

// A vector remembers the model and the options of its first text, even if the point is skipped.
template <typename Operation>
void Half::add_first_texts(const Operation& operation,
                           std::vector<request::PointInput>& out) const {
    if constexpr (requires { operation.points; }) {
        std::set<std::string_view> names;
        for (const request::PointInput& point : operation.points) {
            std::vector<request::NamedVector> texts;
            for (const request::NamedVector& each : point.vectors) {
                if (engine::snapshot::model_of(each.data) && names.insert(each.name).second)
                    texts.push_back(each);
            }
            if (!texts.empty() && !contains(point.id))
                out.push_back({point.id, std::move(texts), ""});
        }
    }
}

// Each operation treats each point by itself, so its result for the others does not matter.
request::BatchUpdate Half::part_of(request::RequestBody write,
                                   const std::string& collection) const {
    request::BatchUpdate out = {collection, {}};
    const auto take = [&out]<typename Body>(Body& body) {
        if constexpr (std::is_same_v<Body, request::BatchUpdate>) {
            out.operations = std::move(body.operations);
        } else if constexpr (request::kKindOf<Body> == request::Kind::points) {
            out.operations.emplace_back(std::move(body));
        }
    };
    std::visit(take, write);
    const auto narrow = [this](auto& operation) {
        if constexpr (requires { operation.points; }) {
            std::erase_if(operation.points,
                          [this](const auto& each) { return !contains(each.id); });
        } else {
            std::erase_if(operation.selection.ids,
                          [this](const auto& id) { return !contains(id); });
        }
    };
    for (request::PointOperation& each : std::exchange(out.operations, {})) {
        request::UpsertPoints texts = {collection, {}, request::UpdateMode::update_only};
        std::visit([&](const auto& operation) { add_first_texts(operation, texts.points); }, each);
        if (!texts.points.empty()) out.operations.emplace_back(std::move(texts));
        std::visit(narrow, each);
        out.operations.push_back(std::move(each));
    }
    return out;
}

void Half::add(Change change) {
    bool wakes = false, overflows = false;
    {
        const base::MutexLock lock(mutex_);
        const uint64_t room = bytes_max_ - std::min(bytes_max_, waiting_bytes_);
        if (state_ == State::copying && waiting_bytes_ > bytes_max_ / 4) {
            const uint64_t delay_us = change.bytes() * kFillMs * 1000 / (room + 1);
            changed_.wait_for(mutex_,
                              std::chrono::microseconds(std::min(delay_us, kDelayMsMax * 1000)));
        }
        // Two changes leave for each that arrives.
        for (int left = 2; left != 0 && state_ != State::copying && waiting_.size() > kCloseChanges;
             --left)
            changed_.wait_for(mutex_, std::chrono::milliseconds(kDelayMsMax / 10));
        if (state_ >= State::complete) return;
        overflows = waiting_bytes_ > bytes_max_;
        waiting_bytes_ += change.bytes();
        waiting_.push_back(std::move(change));
        wakes = std::exchange(is_idle_, false);
    }
    if (overflows) fail(base::Status::make_limit("the writes during the copy are too large"));
    if (wakes) wake_();
}

void Half::fail(const base::Status& reason) {
    GRAPE_DCHECK(!reason.ok());
    {
        const base::MutexLock lock(mutex_);
        if (state_ >= State::complete) return;
        state_ = State::failed;
        failure_ = reason;
        waiting_.clear();
        waiting_bytes_ = 0;
        changed_.notify_one();
    }
    wake_();
}

bool Half::advance(State state) {
    const base::MutexLock lock(mutex_);
    GRAPE_DCHECK(state != State::failed && (state >= state_ || state_ == State::failed));
    if (state_ != State::failed) state_ = state;
    return state_ != State::failed;
}

std::optional<Half::Change> Half::next() {
    const base::MutexLock lock(mutex_);
    GRAPE_DCHECK(state_ != State::copying);
    is_idle_ = waiting_.empty();
    if (is_idle_) return std::nullopt;
    Change change = std::move(waiting_.front());
    waiting_.pop_front();
    waiting_bytes_ -= change.bytes();
    changed_.notify_one();
    return change;
}

Half::State Half::state() const {
    const base::MutexLock lock(mutex_);
    return state_;
}

bool Half::is_close() const {
    const base::MutexLock lock(mutex_);
    return waiting_.size() <= 1 ||
           (waiting_.size() <= 2 * kCloseChanges && waiting_bytes_ <= kCloseBytes);
}

bool Half::is_crowded() const {
    const base::MutexLock lock(mutex_);
    return waiting_bytes_ > bytes_max_ / 8;
}

base::Status Half::failure() const {
    const base::MutexLock lock(mutex_);
    return failure_;
}

}  // namespace grape::net::cluster::host
