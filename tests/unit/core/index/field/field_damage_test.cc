// Reads payload index sections with damaged bytes. Each call must succeed or return Code::corrupt,
// and must not read outside of the section.
#include <algorithm>
#include <string>

#include "core/index/field/field_layout.h"
#include "core/index/field/token_postings.h"
#include "tests/unit/core/index/field/field_fixture.h"

namespace grape::index::field {
namespace {

struct Sample {
    FieldType type;
    std::vector<std::string> fields;
    std::vector<FieldLookup> lookups;
};

std::vector<Sample> samples() {
    std::vector<Sample> out;
    std::vector<std::string> words;
    for (int i = 0; i < 40; ++i) words.push_back("[\"w" + std::to_string(i * 7 % 40) + "\",null]");
    words.push_back("3");
    out.push_back({type_of(FieldKind::keyword),
                   words,
                   {KeySet::of({"w3", "w9", "no"}), KeySet::of({"w3"}, true), prefix_range("w1")}});
    out.push_back({type_of(FieldKind::text, true),
                   {R"("the red fox")", R"("red the fox")", "null"},
                   {TokenMatch{TokenMatch::Kind::all, {"red", "fox"}},
                    TokenMatch{TokenMatch::Kind::any, {"red", "fox"}},
                    TokenMatch{TokenMatch::Kind::phrase, {"red", "fox"}}}});
    out.push_back({type_of(FieldKind::geo),
                   {R"({"lon":1,"lat":2})", R"({"lon":-1,"lat":-2})"},
                   {GeoArea{GeoRadius{{0, 0}, 1e6}}, GeoArea{GeoBox{{0, 3}, {2, 0}}}}});
    out.push_back({type_of(FieldKind::floating),
                   {"1.5", "[2,3]", "7"},
                   {number_range({.gt = 1.6}), KeySet::of({number_key(7)})}});
    return out;
}

void expect_answer(const base::Status& status) {
    EXPECT_TRUE(status.ok() || status.code() == base::Code::corrupt) << status.to_string();
}

// Reads the segment as full text ranking does.
void read_postings(const FieldSegment& segment) {
    RowBitset current(3);
    for (const uint32_t row : {0u, 1u, 2u}) {
        current.set(row);
        expect_answer(segment.text_totals(current).status());
    }
    for (const std::string_view token : {"red", "fox", "the"}) {
        const auto span = segment.section().postings_of(token);
        expect_answer(span.status());
        if (!span.ok()) continue;
        TokenPostings all(segment.section(), *span), some(segment.section(), *span);
        for (const uint64_t end : {uint64_t{1}, TokenPostings::kEnd}) {
            const auto block = all.next(end);
            expect_answer(block.status());
            if (!block.ok()) break;
            expect_answer(all.weights_of(*block).status());
            EXPECT_TRUE(std::ranges::adjacent_find(*block, std::greater_equal()) == block->end());
        }
        for (const uint32_t row : {0u, 2u, UINT32_MAX}) expect_answer(some.find(row).status());
    }
}

// Calls every read function of the segment.
void use(const FieldSegment& segment, const Sample& sample) {
    std::vector<FieldLookup> lookups = sample.lookups;
    lookups.push_back(CountRange{1, 2});
    for (const auto kind : {RowFact::Kind::every_row, RowFact::Kind::empty, RowFact::Kind::null,
                            RowFact::Kind::other, RowFact::Kind::several}) {
        lookups.push_back(RowFact{kind});
    }
    RowBitset rows(64);
    for (const FieldLookup& lookup : lookups) {
        expect_answer(segment.find(lookup, rows));
        expect_answer(segment.estimate(lookup).status());
    }
    FieldValues values;
    for (const uint32_t row : {0u, 1u, 39u, UINT32_MAX}) {
        expect_answer(segment.read(row, 1, values).status());
    }
    const KeyCount ignore = [](std::string_view, uint64_t) { return base::Status(); };
    expect_answer(segment.count_values({}, ignore));
    expect_answer(
        segment.count_values([](uint32_t row, VersionInterval) { return row < 9; }, ignore));
    for (const bool descending : {false, true}) {
        auto cursor = segment.ordered(descending, std::string("w2"));
        expect_answer(cursor.status());
        while (cursor.ok()) {
            const auto more = (*cursor)->next();
            expect_answer(more.status());
            if (!more.ok() || !*more) break;
        }
    }
    if (sample.type.kind == FieldKind::text) read_postings(segment);
    expect_answer(segment.verify());
}

// Reads the segment as compaction does.
void merge(FieldFiles& files, std::shared_ptr<const FieldSegment> segment, const Sample& sample) {
    const std::vector<std::shared_ptr<const FieldSegment>> segments = {segment, segment};
    const EntryTest test = [](uint32_t row, VersionInterval) { return row < 64; };
    static_cast<void>(files.write([&](storage::BlobWriter& out) -> base::Result<FieldLocation> {
        auto location = merge_field_segments(out, {0, 9}, sample.type, segments, nullptr, test);
        expect_answer(location.status());
        return location.ok() ? *location : FieldLocation{};
    }));
}

struct Bytes {
    std::string content;  // only the section, not the whole file
};

Bytes section_of(FieldFiles& files, const Sample& sample) {
    const auto length = static_cast<uint32_t>(sample.fields.size());
    const auto section =
        files.write(*make_segment(sample.type, sample.fields), length, {0, length});
    const auto view = section.blob->read(section.location.offset, section.location.length);
    EXPECT_TRUE(view.ok());
    return {std::string(base::as_text(view->bytes()))};
}

void open_and_use(FieldFiles& files, const std::string& content, const Sample& sample) {
    const auto segment =
        FieldSegment::open(files.write_raw(content), {0, content.size()}, sample.type, 1);
    if (!segment.ok()) {
        EXPECT_EQ(segment.status().code(), base::Code::corrupt);
        return;
    }
    use(**segment, sample);
    merge(files, *segment, sample);
}

TEST(FieldDamage, a_changed_byte_causes_no_crash) {
    for (const Sample& sample : samples()) {
        FieldFiles all;
        const Bytes section = section_of(all, sample);
        for (size_t i = 0; i < section.content.size(); ++i) {
            for (const int mask : {0x01, 0x80, 0xFF}) {
                FieldFiles files;
                std::string damaged = section.content;
                damaged[i] = static_cast<char>(damaged[i] ^ mask);
                open_and_use(files, damaged, sample);
            }
        }
    }
}

TEST(FieldDamage, a_section_that_is_cut_is_refused) {
    for (const Sample& sample : samples()) {
        FieldFiles all;
        const Bytes section = section_of(all, sample);
        for (size_t length = 0; length < section.content.size(); ++length) {
            FieldFiles files;
            const auto blob = files.write_raw(section.content.substr(0, length));
            const auto segment = FieldSegment::open(blob, {0, length}, sample.type, 1);
            ASSERT_FALSE(segment.ok()) << length;
            EXPECT_EQ(segment.status().code(), base::Code::corrupt);
        }
    }
}

// verify() must detect every changed byte after the keys, except in the padding between the parts.
TEST(FieldDamage, verify_finds_changed_rows_and_values) {
    constexpr size_t kZerosMax = 4 * 7;
    for (const Sample& sample : samples()) {
        FieldFiles all;
        const Bytes section = section_of(all, sample);
        const auto header = decode_field_header(section.content);
        ASSERT_TRUE(header.has_value());
        size_t missed = 0;
        for (size_t i = FieldLayout(*header).posting_offsets; i < section.content.size(); ++i) {
            FieldFiles files;
            std::string damaged = section.content;
            damaged[i] = static_cast<char>(damaged[i] ^ 0x10);
            const auto segment =
                FieldSegment::open(files.write_raw(damaged), {0, damaged.size()}, sample.type, 1);
            missed += segment.ok() && (*segment)->verify().ok() ? 1 : 0;
        }
        EXPECT_LE(missed, kZerosMax);
    }
}

}  // namespace
}  // namespace grape::index::field
