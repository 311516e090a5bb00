// Status codes and error texts, which applications compare.
#include "tests/unit/core/rest/rest_fixture.h"

namespace grape::rest {
namespace {

constexpr std::string_view kVectors = R"({"vectors":{"size":2,"distance":"Dot"}})";

TEST_F(Rest, a_missing_collection_is_named_in_qdrants_words) {
    const std::string text = "404 Not found: Collection `none` doesn't exist!";
    EXPECT_EQ(error("GET", "/collections/none"), text);
    EXPECT_EQ(result("GET", "/collections/none/aliases"), R"({"aliases":[]})");
    EXPECT_EQ(error("PUT", "/collections/none/points", R"({"points":[]})"), text);
    EXPECT_EQ(error("POST", "/collections/none/points/query", R"({"query":[1]})"), text);
    EXPECT_EQ(result("GET", "/collections/none/exists"), R"({"exists":false})");
    EXPECT_EQ(result("DELETE", "/collections/none"), "false");
}

TEST_F(Rest, other_things_that_do_not_exist) {
    create_words();
    const std::string point = error("POST", "/collections/words/points/query", R"({"query":99})");
    EXPECT_EQ(point.substr(0, 15), "404 Not found: ");
    EXPECT_NE(point.find("99"), std::string::npos) << point;
    EXPECT_EQ(error("POST", "/collections/aliases",
                    R"({"actions":[{"rename_alias":{"old_alias_name":"x","new_alias_name":"y"}}]})")
                  .substr(0, 15),
              "404 Not found: ");
}

TEST_F(Rest, a_name_is_taken_by_a_collection_or_an_alias) {
    create_words();
    EXPECT_EQ(error("PUT", "/collections/words", kVectors),
              "409 Wrong input: Collection `words` already exists!");
    result("POST", "/collections/aliases",
           R"({"actions":[{"create_alias":{"collection_name":"words","alias_name":"a"}}]})");
    EXPECT_EQ(error("PUT", "/collections/a", kVectors),
              "400 Wrong input: Can't create collection with name a. Alias with the same name "
              "already exists");
    EXPECT_EQ(
        error("POST", "/collections/aliases",
              R"({"actions":[{"create_alias":{"collection_name":"a","alias_name":"words"}}]})")
            .substr(0, 17),
        "409 Wrong input: ");
}

TEST_F(Rest, bodies_must_be_json_objects) {
    for (const std::string_view body : {"", "{", "[]", "7"}) {
        EXPECT_EQ(error("POST", "/collections/words/points/count", body).substr(0, 31),
                  "400 Format error in JSON body: ")
            << body;
    }
}

TEST_F(Rest, invalid_values_are_refused) {
    create_words();
    EXPECT_EQ(error("POST", "/collections/words/points/scroll", R"({"limit":"ten"})"),
              "400 Format error in JSON body: limit: expected an integer, got a string");
    EXPECT_EQ(error("PUT", "/collections/words/points", R"({"points":[{"id":1,"vector":[1]}]})")
                  .substr(0, 17),
              "400 Wrong input: ");
    EXPECT_EQ(error("GET", "/collections/" + std::string(256, 'x')).substr(0, 37),
              "422 Validation error in JSON body: [c");
    EXPECT_EQ(error("GET", "/collections/%FF"),
              "400 Format error in JSON body: collection_name: is not UTF-8");
}

TEST_F(Rest, unknown_members_are_ignored_but_not_in_filters) {
    create_words();
    const std::string_view count = "/collections/words/points/count";
    EXPECT_EQ(result("POST", count, R"({"collection_name":"other","unknown":{"a":1}})"),
              R"({"count":3})");
    EXPECT_EQ(error("POST", count, R"({"filter":{"unknown":[]}})").substr(0, 31),
              "400 Format error in JSON body: ");
    // Ignoring this member would delete all points.
    EXPECT_EQ(
        error("POST", "/collections/words/points/delete", R"({"filter":{"must":[{"unknown":1}]}})")
            .substr(0, 31),
        "400 Format error in JSON body: ");
    EXPECT_EQ(error("POST", count, R"({"filter":{"must":{"key":"color","match":{"like":"r"}}}})")
                  .substr(0, 31),
              "400 Format error in JSON body: ");
    EXPECT_EQ(result("POST", count, "{}"), R"({"count":3})");
}

TEST_F(Rest, features_that_grape_lacks_are_refused) {
    create_words();
    EXPECT_EQ(error("GET", "/collections/words/memory", ""), "501 memory reports: not supported");
}

TEST_F(Rest, a_timeout_limits_reads) {
    uint64_t timeout_s = 0;
    const auto stop = [&](const request::Request& request) -> base::Result<reply::Reply> {
        timeout_s = request.timeout_s;
        return base::Status::make_cancelled("too late");
    };
    const HttpReply reply = respond(
        {"POST", "/collections/words/points/query/groups", "timeout=7", R"({"group_by":"n"})"},
        {stop, nullptr});
    EXPECT_EQ(timeout_s, 7u);
    EXPECT_EQ(reply.status, 408);
    EXPECT_NE(reply.body.find("Timeout: too late"), std::string::npos) << reply.body;
}

TEST_F(Rest, query_parameters_are_checked) {
    create_words();
    const auto count = [this](std::string_view query) {
        return error("POST", "/collections/words/points/count", "{}", query);
    };
    for (const std::string_view valid : {"wait=true&ordering=strong&timeout=5&consistency=majority",
                                         "consistency=2", "consistency=", "unknown=%zz", "&"}) {
        EXPECT_EQ(count(valid), "200 no error") << valid;
    }
    EXPECT_EQ(count("wait=yes"),
              "400 Deserialize error in query parameters: wait: unknown value "
              "`yes`, expected one of `true`, `false`");
    EXPECT_EQ(count("timeout=0"),
              "422 Validation error in query parameters: [timeout: value 0 "
              "invalid, must be 1 or larger]");
    for (const std::string_view invalid :
         {"timeout=-1", "timeout=", "ordering=", "consistency=0", "consistency=some"}) {
        EXPECT_EQ(count(invalid)[0], '4') << invalid;
    }
}

}  // namespace
}  // namespace grape::rest
