#include "core/query/filter.h"

namespace grape::query {

GRAPE_DEFINE_VARIANT(Condition);

std::shared_ptr<const Filter> replace_conditions(const Filter& filter,
                                                 const Replacement& replacement) {
    std::shared_ptr<Filter> out;
    const auto list_of = [](auto& of, int number) -> auto& {
        return number == 0   ? of.must
               : number == 1 ? of.should
               : number == 2 ? of.must_not
                             : of.min_should->conditions;
    };
    for (int number = 0; number < (filter.min_should ? 4 : 3); ++number) {
        const std::vector<Condition>& list = list_of(filter, number);
        for (size_t i = 0; i < list.size(); ++i) {
            std::optional<Condition> other;
            if (const auto* inner = std::get_if<SubFilter>(&list[i])) {
                if (auto changed = replace_conditions(*inner->filter, replacement))
                    other = SubFilter{std::move(changed)};
            } else {
                other = replacement(list[i]);
            }
            if (!other) continue;
            if (out == nullptr) out = std::make_shared<Filter>(filter);
            list_of(*out, number)[i] = *std::move(other);
        }
    }
    return out;
}

}  // namespace grape::query
