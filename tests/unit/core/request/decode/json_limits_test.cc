// Values above their limits are refused while they are still text, and those at their limits are
// not.
#include "core/request/decode/json_limits.h"

#include <gtest/gtest.h>

#include <string>

#include "core/base/limits.h"
#include "core/payload/payload.h"

namespace grape::request::decode {
namespace {

std::string list_text(size_t count, std::string_view item) {
    std::string out = "[";
    for (size_t i = 0; i < count; ++i) out.append(item).push_back(',');
    out.back() = ']';
    return out;
}

// Returns the parser's error for a message in which `list` replaces the @.
std::string parser_error(std::string message, const std::string& list) {
    message.replace(message.find('@'), 1, list);
    const auto tree = parse_request_json(message, JsonSubject::message);
    return tree.ok() ? "" : std::string(tree.status().message());
}

TEST(JsonLimits, refuses_a_list_from_one_element_above_its_limit) {
    namespace limits = base::limits;
    const std::string row = list_text(1024, "0");
    const struct {
        std::string message;
        std::string_view item;
        size_t count_max;
        std::string_view error;
    } cases[] = {
        {R"({"query":@})", "0", limits::dim_max, "query: 65537 is over the limit of 65536"},
        {R"({"query":{"recommend":{"positive":[1,@]}}})", " -1", limits::dim_max,
         "query.recommend.positive[1]: 65537 is over"},
        {R"({"points":[{},{"vector":{"payload":@}}]})", "0", limits::dim_max,
         "points[1].vector.payload: 65537 is over"},
        {R"({"batch":{"vectors":{"a":[@]}}})", "0", limits::dim_max, "batch.vectors.a[0]: 65537"},
        {R"({"prefetch":[{"query":@}]})", row, 1024, "prefetch[0].query: 1025 vectors with 1024 "},
        {R"({"vector":{"indices":@}})", "0", limits::sparse_elements_max,
         "vector.indices: 1048577"},
        {R"({"filter":{"must":[{"match":{"any":@}}]}})", "0", limits::filter_values_max,
         "filter.must[0].match.any: too many values"},
        {R"({"filter":{"should":@}})", R"({"has_id":[1]})", limits::filter_conditions_max,
         "filter.should: a filter has at most"},
        {R"({"searches":@})", R"({"limit":1})", limits::queries_per_batch_max, "searches: 10001"},
        {R"({"points":@})", "0", limits::points_per_request_max, "points: 4000001 is over"},
    };
    for (const auto& each : cases) {
        EXPECT_EQ(parser_error(each.message, list_text(each.count_max, each.item)), "");
        const std::string error =
            parser_error(each.message, list_text(each.count_max + 1, each.item));
        EXPECT_EQ(error.substr(0, each.error.size()), each.error);
    }
}

TEST(JsonLimits, takes_no_list_of_vectors_for_one_vector) {
    const std::string rows = list_text(1025, list_text(1024, "0"));
    for (const char* message : {R"({"batch":{"vectors":@}})", R"({"batch":{"vectors":{"a":@}}})",
                                R"({"query":{"recommend":{"negative":@}}})"})
        EXPECT_EQ(parser_error(message, rows), "") << message;
    const std::string numbers = list_text(base::limits::dim_max + 1, "0");
    for (const char* message :
         {R"({"payload":{"vector":@}})", R"({"batch":{"vectors":{"a":[{"values":@}]}}})",
          R"({"query":{"formula":{"key":"a","match":{"any":@}}}})"})
        EXPECT_EQ(parser_error(message, numbers), "") << message;
}

TEST(JsonLimits, refuses_only_payloads_that_are_too_large) {
    const std::string words = base::cat('"', std::string(2000, 'a'), '"');
    const std::string escapes = base::cat('"', std::string(2000, '\\'), '"');
    for (const std::string& item : {list_text(100, "[]"), list_text(100, "null"), words, escapes}) {
        const size_t bytes = payload::encode_payload_value(*base::parse_json(item)).size() + 4;
        const size_t fitting = (base::limits::payload_bytes_max - 100) / bytes;
        const std::string fits = list_text(fitting, item), large = list_text(4 * fitting, item);
        EXPECT_TRUE(payload::encode_payload_text(base::cat(R"({"a":)", fits, "}"), "p").ok());
        EXPECT_EQ(parser_error(R"({"points":[{"payload":{"a":@}}]})", fits), "");
        EXPECT_EQ(parser_error(R"({"batch":{"payloads":[null,{"a":@}]}})", large),
                  "batch.payloads[1]: too large (maximum 4194304 bytes in binary form)");
    }
}

TEST(JsonLimits, errors_do_not_name_the_operation) {
    const std::string request =
        base::cat(R"({"query_points":{"query":)", list_text(70'000, "0"), "}}");
    EXPECT_EQ(parse_request_json(request, JsonSubject::request).status().message(),
              "query: 70000 is over the limit of 65536");
}

}  // namespace
}  // namespace grape::request::decode
