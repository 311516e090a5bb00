#include "core/engine/read/reply_size.h"

#include "core/base/check.h"

namespace grape::engine::read {
namespace {

// A float takes about 12 bytes of JSON.
constexpr uint64_t kReplyFloatBytes = sizeof(float) + 12, kReplyPayloadCopies = 3;

}  // namespace

uint64_t ReplySize::bytes_of(const reply::ReplyPoint& point) {
    uint64_t bytes = sizeof(reply::ScoredPoint) + 64;
    if (point.payload) bytes += bytes_of_values(point.payload->size());
    if (!point.vectors) return bytes;
    for (const reply::ReplyVector& each : *point.vectors) {
        bytes += sizeof(each) + (each.values.size() + each.indices.size()) * kReplyFloatBytes;
    }
    return bytes;
}

uint64_t ReplySize::bytes_of_values(uint64_t bytes) {
    return kReplyPayloadCopies * bytes;
}

base::Status ReplySize::add(uint64_t bytes) {
    GRAPE_DCHECK(added_ < parts_);
    bytes_ += bytes;
    ++added_;
    if (bytes_ <= bytes_max_) return {};
    return base::Status::make_limit(
        "reply: too large (maximum about ", bytes_max_ / kReplyPayloadCopies,
        " bytes of payloads, or ", bytes_max_ / kReplyFloatBytes, " elements of vectors, or ",
        bytes_max_ / bytes_of({}),
        " points, and less in combination); request fewer points or fewer of their parts");
}

bool ReplySize::should_measure() {
    if (is_measured_ || bytes_ <= bytes_max_ / 256) return false;
    is_measured_ = bytes_ > bytes_max_ / 8 || bytes_ / added_ > bytes_max_ / parts_;
    return is_measured_;
}

}  // namespace grape::engine::read
