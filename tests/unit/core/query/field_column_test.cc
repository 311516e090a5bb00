// tests/python/columns_test.py compares the values of columns with those of payloads.
#include "core/query/column/field_column.h"

#include "core/query/formula/payload_number.h"
#include "tests/unit/core/query/plain_shard.h"

namespace grape::query::column {
namespace {

TEST(FieldColumn, answers_from_memory_and_from_files_without_payloads) {
    using index::field::FieldKind;
    PlainShard shard;
    shard.add_index("a.b", index::field::type_of(FieldKind::keyword));
    shard.add_index("n", index::field::type_of(FieldKind::floating));
    shard.put(5, payload::PointId::number(1), R"({"a":{"b":"x","c":1},"n":2.0})");
    shard.seal("n", false);
    shard.publish();
    const std::array paths = {index::field::path_of("a.b"), index::field::path_of("n")};
    std::string part;
    EXPECT_TRUE(*ColumnPayloads(shard, paths).read(5, part));
    EXPECT_EQ(part, index::field::payload_of(R"({"a":{"b":"x"},"n":2.0})"));
    FieldColumn column(shard, paths[1]);
    EXPECT_EQ(formula::read_number({}, column, 5)->value_or(formula::NumberRead()).value, 2);
    EXPECT_EQ(shard.reads, 0u);
}

}  // namespace
}  // namespace grape::query::column
