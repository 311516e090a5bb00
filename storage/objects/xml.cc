#include "storage/objects/xml.h"

#include <algorithm>
#include <utility>

#include "core/base/cat.h"

namespace grape::storage::objects {

std::string_view take_element(std::string_view& xml, std::string_view name) {
    const size_t begin = xml.find(base::cat('<', name, '>'));
    const size_t end = xml.find(base::cat("</", name, '>'), begin);
    if (end == std::string_view::npos) return {};
    const std::string_view text = xml.substr(0, end).substr(begin + name.size() + 2);
    xml.remove_prefix(end);
    return text;
}

std::string element_text(std::string_view xml, std::string_view name) {
    using Entity = std::pair<std::string_view, char>;
    static constexpr Entity kEntities[] = {{"&amp;", '&'},  {"&lt;", '<'},    {"&gt;", '>'},
                                           {"&quot;", '"'}, {"&apos;", '\''}, {"&#34;", '"'},
                                           {"&#39;", '\''}};
    std::string out;
    for (std::string_view rest = take_element(xml, name); !rest.empty();) {
        const Entity* const entity = std::ranges::find_if(
            kEntities, [rest](const Entity& each) { return rest.starts_with(each.first); });
        const bool is_plain = entity == std::end(kEntities);
        out += is_plain ? rest.front() : entity->second;
        rest.remove_prefix(is_plain ? 1 : entity->first.size());
    }
    return out;
}

}  // namespace grape::storage::objects
