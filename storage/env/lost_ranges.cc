#include "storage/env/lost_ranges.h"

#include <algorithm>

#include "core/base/bytes.h"
#include "core/base/file.h"

namespace grape::storage::env {
namespace {

// Ranges of at most 64 bytes each fit into the page of CURRENT. Longer keys are cut, which widens
// the range.
constexpr size_t kLostRangesMax = 60, kLostKeyBytesMax = 26;

// Returns a key that is greater than `last`, or an empty one for no limit.
std::string key_after(std::string_view last) {
    if (last.size() < kLostKeyBytesMax) return std::string(last) + '\0';
    std::string end(last.substr(0, kLostKeyBytesMax));
    end.resize(end.find_last_not_of('\xff') + 1);
    if (!end.empty()) end.back() = static_cast<char>(static_cast<uint8_t>(end.back()) + 1);
    return end;
}

}  // namespace

bool LostRanges::add(uint64_t table, std::string_view first, std::string_view last) {
    LostRange range{table, std::string(first.substr(0, kLostKeyBytesMax)), key_after(last)};
    const base::MutexLock lock(mutex_);
    for (LostRange& known : ranges_) {
        const bool touches = range.first < known.end && known.first < range.end;
        if (known.table != table || !touches) continue;
        known = {table, std::min(known.first, range.first), std::max(known.end, range.end)};
        return true;
    }
    if (ranges_.size() >= kLostRangesMax) return false;
    ranges_.push_back(std::move(range));
    is_empty_ = false;
    return true;
}

void LostRanges::remove_table(uint64_t table) {
    const base::MutexLock lock(mutex_);
    std::erase_if(ranges_, [table](const LostRange& range) { return range.table == table; });
    is_empty_ = ranges_.empty();
}

void LostRanges::remove_within(std::string_view prefix) {
    const base::MutexLock lock(mutex_);
    std::erase_if(ranges_, [prefix](const LostRange& range) {
        return range.first.starts_with(prefix) && range.end.starts_with(prefix);
    });
    is_empty_ = ranges_.empty();
}

std::vector<LostRange> LostRanges::all() const {
    const base::MutexLock lock(mutex_);
    return ranges_;
}

base::Status LostRanges::check(std::string_view first, std::string_view end) const {
    const base::MutexLock lock(mutex_);
    for (const LostRange& range : ranges_) {
        if (!range.end.empty() && range.end <= first) continue;
        if (!end.empty() && end <= range.first) continue;
        return base::Status::make_corrupt("store/", base::numbered_name(range.table, ".ldb"),
                                          ": a block with data of this collection is damaged");
    }
    return {};
}

std::string LostRanges::encode() const {
    std::string out;
    const base::MutexLock lock(mutex_);
    for (const LostRange& range : ranges_) {
        base::append_le(out, range.table);
        for (const std::string* key : {&range.first, &range.end}) {
            base::append_le(out, static_cast<uint8_t>(key->size()));
            out += *key;
        }
    }
    return out;
}

base::Status LostRanges::decode(std::string_view bytes) {
    base::ByteReader in(bytes);
    const base::MutexLock lock(mutex_);
    while (in.ok() && !in.at_end()) {
        LostRange& range = ranges_.emplace_back();
        range.table = in.le<uint64_t>();
        for (std::string* key : {&range.first, &range.end}) {
            *key = in.bytes(in.le<uint8_t>());
            if (key->size() > kLostKeyBytesMax) in.fail();
        }
    }
    is_empty_ = ranges_.empty();
    if (in.ok() && ranges_.size() <= kLostRangesMax) return {};
    return base::Status::make_corrupt("CURRENT: malformed list of lost keys");
}

}  // namespace grape::storage::env
