// The decoder must accept every JSON example in docs/requests.md.
#include <set>
#include <sstream>

#include "tests/unit/core/request/decode/decode_testing.h"
#include "tests/unit/source_root.h"

namespace grape::request::decode {
namespace {

TEST(RequestsPage, every_example_is_decoded) {
    const std::vector<std::string> examples = examples_of(source_root() + "/docs/requests.md");
    ASSERT_GE(examples.size(), 30u);
    for (const std::string& example : examples) EXPECT_EQ(error_of(example), "ok") << example;
}

// The error message for an unknown operation lists all operations. Each must have an example.
TEST(RequestsPage, every_operation_has_an_example) {
    std::set<std::string> shown;
    for (const std::string& example : examples_of(source_root() + "/docs/requests.md")) {
        const base::Result<base::JsonValue> root = base::parse_json(example);
        ASSERT_TRUE(root.ok()) << example;
        for (const auto& member : root->members()) shown.insert(member.first);
    }
    const std::string message = error_of(R"({"x":{}})");
    std::istringstream names(message.substr(message.find("allowed:") + 8));
    size_t count = 0;
    for (std::string name; names >> name; ++count) {
        EXPECT_TRUE(shown.count(name) == 1) << name << " is not in docs/requests.md";
    }
    EXPECT_GT(count, 30u);
}

}  // namespace
}  // namespace grape::request::decode
