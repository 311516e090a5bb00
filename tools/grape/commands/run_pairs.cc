// The command `grape pairs`.
#include "tools/grape/commands/run.h"
#include "tools/grape/requests/filter_option.h"
#include "tools/grape/requests/search_query.h"
#include "tools/grape/support/text.h"

namespace grape::cli::commands {
namespace {

// Each member begins with a comma.
std::string members_of(const syntax::Arguments& arguments) {
    std::string json = requests::filter_member(arguments) + requests::params_member(arguments);
    if (const std::optional<double> threshold = arguments.real("threshold"))
        json += support::cat(",\"threshold\":", *threshold);
    for (const char* name : {"limit", "threads"}) {
        if (const std::optional<uint64_t> number = arguments.number(name))
            json += support::cat(",\"", name, "\":", *number);
    }
    for (const auto& [option, member] :
         {std::pair("using", "using"), {"other", "other"}, {"other-using", "other_using"}}) {
        if (arguments.has(option))
            json += support::cat(",\"", member, "\":", support::quote(arguments.text(option)));
    }
    return json;
}

// Returns the number of pairs.
size_t print_page(const support::Json& page, support::Output& out) {
    const std::vector<support::Json> a = page["a"].elements(), b = page["b"].elements(),
                                     scores = page["scores"].elements();
    std::vector<std::vector<std::string>> rows = {{"a", "b", "score"}};
    for (size_t i = 0; i < a.size(); ++i) {
        if (out.json_lines()) {
            out.line(support::cat("{\"a\":", a[i].raw(), ",\"b\":", b[i].raw(),
                                  ",\"score\":", scores[i].raw(), "}"));
        } else {
            rows.push_back({a[i].text(), b[i].text(), scores[i].text()});
        }
    }
    if (rows.size() > 1) out.fitted_table(rows);
    return a.size();
}

}  // namespace

support::Exit run_pairs(const syntax::Arguments& arguments, support::Output& out) {
    const std::string members = members_of(arguments);
    requests::Session session(arguments, requests::Access::read);
    size_t pairs = 0;
    std::string offset = "null";
    do {
        const support::Json page =
            session.on_collection("find_pairs", support::cat("\"offset\":", offset, members));
        pairs += print_page(page, out);
        offset = page["next_page_offset"].raw();
    } while (offset != "null");
    if (pairs == 0) {
        out.hint("no pairs");
        requests::hint_at_fields(arguments, session, out);
    }
    return support::Exit::ok;
}

}  // namespace grape::cli::commands
