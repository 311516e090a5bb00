#include "core/engine/write/payload_copies.h"

#include <algorithm>
#include <span>

namespace grape::engine::write {

namespace {

using PathStep = payload::JsonPath::Step;

// Returns an upper bound for the number of objects that PayloadDraft::set() changes.
uint64_t count_targets(payload::PayloadView value, std::span<const PathStep> path) {
    if (path.empty()) return 1;
    if (path[0].kind == PathStep::Kind::key) {
        const auto next =
            value.kind() == base::JsonKind::object ? value.find(path[0].key) : std::nullopt;
        return next ? count_targets(*next, path.subspan(1)) : 1;
    }
    uint64_t count = 0;
    for (size_t i = 0; value.kind() == base::JsonKind::array && i < value.size(); ++i) {
        if (path[0].kind == PathStep::Kind::every || path[0].index == i)
            count += count_targets(value.item(i), path.subspan(1));
    }
    return std::max<uint64_t>(count, 1);
}

}  // namespace

std::optional<PayloadCopies> PayloadCopies::of(const request::SetPayload& operation) {
    if (!operation.key) return std::nullopt;
    const std::vector<PathStep>& steps = operation.key->steps();
    auto step = std::ranges::find(steps, PathStep::Kind::every, &PathStep::kind);
    if (step == steps.end()) return std::nullopt;
    uint64_t bytes = payload::encode_payload_value(operation.payload).size();
    // Each element also gets the objects on the rest of the path.
    for (; step != steps.end(); ++step) bytes += step->key.size() + 1;
    return PayloadCopies(*operation.key, bytes);
}

uint64_t PayloadCopies::bytes_for(payload::PayloadView payload) const {
    return count_targets(payload, key_->steps()) * copy_bytes_;
}

}  // namespace grape::engine::write
