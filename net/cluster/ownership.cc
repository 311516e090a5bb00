#include "net/cluster/ownership.h"

#include "net/cluster/codec.h"

namespace grape::net::cluster {

template <>
struct Form<SplitStep::Kind> {
    static constexpr auto first = SplitStep::Kind::fork, last = SplitStep::Kind::freeze;
};

template <>
struct Form<Ownership::Phase> {
    static constexpr auto first = Ownership::Phase::open, last = Ownership::Phase::trimming;
};

Ownership Ownership::after(const SplitStep& step, uint64_t index) const {
    using Kind = SplitStep::Kind;
    const bool freezes = step.kind == Kind::fork || step.kind == Kind::freeze;
    if (phase == Phase::open && step.child > child && step.kind != Kind::finish) {
        return freezes ? Ownership{Phase::frozen, splits, step.child, index}
                       : Ownership{Phase::open, splits, step.child, 0, true};
    }
    Ownership next = *this;
    if (trims(step)) next.phase = Phase::open;
    if (phase != Phase::frozen || step.child != child || freezes) return next;
    next.is_taken_back = step.kind == Kind::take_back;
    next.phase = next.is_taken_back ? Phase::open : Phase::trimming;
    next.splits += next.is_taken_back ? 0 : 1;
    return next;
}

raft::Data encode_step(const SplitStep& step) {
    return std::make_shared<const std::string>(kSplitMark + encode(step));
}

std::optional<SplitStep> decode_step(std::string_view bytes) {
    if (!bytes.starts_with(kSplitMark)) return std::nullopt;
    const base::Result<SplitStep> step = decode<SplitStep>(bytes.substr(1));
    return step.ok() ? std::optional(*step) : std::nullopt;
}

std::string encode_ownership(const Ownership& ownership) {
    return encode(ownership);
}

base::Result<Ownership> decode_ownership(std::string_view bytes) {
    return decode<Ownership>(bytes);
}

}  // namespace grape::net::cluster
