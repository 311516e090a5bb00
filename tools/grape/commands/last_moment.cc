#include "tools/grape/commands/last_moment.h"

#include <algorithm>
#include <vector>

#include "core/base/datetime.h"

namespace grape::cli::commands {

std::optional<std::string> find_last_moment(const support::Json& report,
                                            const std::function<bool(const std::string&)>& has) {
    const auto ms_of = [](const support::Json& moment) {
        return base::parse_datetime_us(moment["time"].text()).value_or(0) / 1000;
    };
    const auto text_of = [](int64_t ms) { return base::time_text(static_cast<uint64_t>(ms)); };
    // In a cluster, shard 0 is the list of collections.
    std::vector<std::pair<int64_t, int64_t>> spans;
    int64_t end = 0;
    for (const support::Json& span : report["spans"].elements()) {
        if (span["shard"].number() != 0) continue;
        spans.emplace_back(ms_of(span["first"]), ms_of(span["last"]));
        end = std::max(end, spans.back().second);
    }
    if (spans.empty()) return std::nullopt;
    std::ranges::sort(spans);
    // A time in a gap stands for the moment after it.
    const auto had = [&](int64_t ms) {
        const auto span =
            std::ranges::find_if(spans, [ms](const auto& each) { return ms <= each.second; });
        return has(text_of(std::max(ms, span->first)));
    };
    int64_t with = end, without = end + 1;
    for (int64_t step = 1; !had(with); step *= 2) {
        if (with == spans.front().first) return std::nullopt;
        without = with;
        with = std::max(with - step, spans.front().first);
    }
    while (without - with > 1) {
        const int64_t middle = with + (without - with) / 2;
        (had(middle) ? with : without) = middle;
    }
    return text_of(with);
}

}  // namespace grape::cli::commands
