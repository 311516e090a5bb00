// Applies random writes, flushes and compactions to a payload index. Every lookup must find the
// rows that the oracle in field_model.h selects by their payloads.
#include <algorithm>
#include <cstdlib>
#include <set>

#include "core/base/datetime.h"
#include "tests/unit/core/index/field/field_fixture.h"
#include "tests/unit/core/index/field/field_generator.h"
#include "tests/unit/core/index/field/field_model.h"

namespace grape::index::field {
namespace {

using field::Condition;
using Kind = Condition::Kind;
using base::JsonValue;

constexpr uint32_t kRows = 120;

struct Question {
    Condition condition;
    FieldLookup lookup;
};

class FieldModel {
  public:
    FieldModel(uint64_t seed, const FieldType& type, const char* path)
        : random_(seed), type_(type), path_(path_of(path)), rows_(kRows) {
        memory_ = std::make_shared<FieldMemorySegment>(type_);
    }

    void run(int steps) {
        for (int step = 0; step < steps && !::testing::Test::HasFailure(); ++step) {
            change();
            if (random_.chance(8)) flush();
            if (codes_.size() > 1 && random_.chance(8)) merge();
            if (random_.chance(30)) check();
        }
        check();
        check_everything();
    }
    size_t asked() const { return asked_; }
    size_t telling() const { return telling_; }

  private:
    struct Row {
        bool alive = false;
        uint64_t commit = 0;
        JsonValue payload = JsonValue::make_object();
    };
    using Sources = std::vector<std::shared_ptr<const FieldSource>>;

    bool is_valid(uint32_t row, VersionInterval interval) const {
        return row < kRows && rows_[row].alive && interval.contains(rows_[row].commit);
    }
    EntryTest validity() const {
        return [this](uint32_t row, VersionInterval interval) { return is_valid(row, interval); };
    }
    Sources sources() const {
        Sources out(codes_.begin(), codes_.end());
        out.push_back(std::make_shared<FieldMemoryView>(memory_, length_));
        return out;
    }

    // Inserts, updates and deletes some rows in one commit. One commit in ten fails.
    void change() {
        ++commit_;
        uint32_t position = length_;
        const bool fails = random_.chance(10);
        std::set<uint32_t> touched;
        for (size_t i = 1 + random_.below(6); i > 0; --i) {
            const auto row = static_cast<uint32_t>(random_.below(kRows));
            if (!touched.insert(row).second) continue;
            if (rows_[row].alive && random_.chance(25)) {
                if (!fails) rows_[row].alive = false;
                continue;
            }
            JsonValue payload = random_.payload();
            FieldValues values;
            const std::string bytes = payload::encode_payload_value(payload);
            extract_field(payload::PayloadView(bytes), path_, type_, values);
            memory_->put(position++, row, commit_, values);
            if (!fails) rows_[row] = {true, commit_, std::move(payload)};
        }
        if (fails) {
            --commit_;
        } else {
            length_ = position;
        }
    }

    void flush() {
        const VersionInterval interval{codes_.empty() ? 0 : codes_.back()->interval().high,
                                       commit_};
        const auto section = files_.write(*memory_, length_, interval, validity());
        codes_.push_back(files_.open(section, type_));
        start_segment();
    }
    void start_segment() {
        memory_ = std::make_shared<FieldMemorySegment>(type_);
        length_ = 0;
    }

    // Compacts a random range of adjacent segments. If it includes the last one, the in-memory
    // segment may be compacted with it.
    void merge() {
        const size_t first = random_.below(codes_.size() - 1);
        const size_t last = first + 2 + random_.below(codes_.size() - first - 1);
        const bool in_memory = last == codes_.size() && random_.chance(50);
        const FieldMemoryView view(memory_, length_);
        const std::span inputs(codes_.data() + first, last - first);
        const VersionInterval interval{inputs.front()->interval().low,
                                       in_memory ? commit_ : inputs.back()->interval().high};
        const auto section = files_.write([&](storage::BlobWriter& out) {
            return merge_field_segments(out, interval, type_, inputs, in_memory ? &view : nullptr,
                                        validity());
        });
        const auto at = codes_.begin() + static_cast<std::ptrdiff_t>(first);
        codes_.erase(at + 1, codes_.begin() + static_cast<std::ptrdiff_t>(last));
        codes_[first] = files_.open(section, type_);
        if (in_memory) start_segment();
    }

    // Returns the rows with a valid matching entry. No row may have two.
    std::set<uint32_t> find(const FieldLookup& lookup) {
        std::set<uint32_t> out;
        for (const auto& source : sources()) {
            std::set<std::pair<uint32_t, uint64_t>> seen;
            const base::Status found =
                source->find(lookup, [&](auto rows, VersionInterval interval) {
                    for (const uint32_t row : rows) {
                        if (!seen.emplace(row, interval.high).second) continue;
                        if (!is_valid(row, interval)) continue;
                        EXPECT_TRUE(out.insert(row).second) << "row " << row << " is valid twice";
                    }
                });
            EXPECT_TRUE(found.ok()) << found.to_string();
            const auto estimate = source->estimate(lookup);
            EXPECT_TRUE(estimate.ok());
            if (!estimate.ok()) continue;
            EXPECT_LE(estimate->min, seen.size());
            EXPECT_GE(estimate->max, seen.size());
            EXPECT_LE(estimate->min, estimate->expected);
            EXPECT_LE(estimate->expected, estimate->max);
        }
        return out;
    }

    void check() {
        const Question question = ask();
        const bool is_count = question.condition.kind == Kind::count;
        std::set<uint32_t> found = find(question.lookup);
        // Text conditions match only strings, and the index has the tokens of all strings.
        if (question.condition.kind != Kind::text) {
            const auto unsure =
                find(RowFact{is_count ? RowFact::Kind::several : RowFact::Kind::other});
            for (const uint32_t row : unsure) {
                if (holds(question.condition, rows_[row].payload, path_)) found.insert(row);
            }
        }
        std::set<uint32_t> wanted;
        size_t alive = 0;
        for (uint32_t row = 0; row < kRows; ++row) {
            if (!rows_[row].alive) continue;
            ++alive;
            if (holds(question.condition, rows_[row].payload, path_)) wanted.insert(row);
        }
        EXPECT_EQ(found, wanted) << "condition " << static_cast<int>(question.condition.kind);
        ++asked_;
        telling_ += !wanted.empty() && wanted.size() < alive ? 1 : 0;
    }

    Question ask();
    Question ask_values();
    Question ask_range();
    Question ask_text();
    // Returns the index key of a value, or nothing if the index does not cover values of this type.
    std::optional<std::string> key_of(const JsonValue& value) const;

    void check_everything();
    void check_rows();
    void check_counts();
    void check_order(bool descending);

    Generator random_;
    const FieldType type_;
    const payload::JsonPath path_;
    std::vector<Row> rows_;
    uint64_t commit_ = 0;
    FieldFiles files_;
    std::shared_ptr<FieldMemorySegment> memory_;
    uint32_t length_ = 0;
    std::vector<std::shared_ptr<const FieldSegment>> codes_;
    size_t asked_ = 0, telling_ = 0;
};

std::optional<std::string> FieldModel::key_of(const JsonValue& value) const {
    switch (type_.kind) {
        case FieldKind::keyword:
            if (value.is(base::JsonKind::string)) return value.as_string();
            break;
        case FieldKind::integer:
            if (const auto number = payload::number_in(value)) return number_key(*number);
            break;
        case FieldKind::boolean:
            if (value.is(base::JsonKind::boolean)) return boolean_key(value.as_bool());
            break;
        case FieldKind::uuid:
            if (value.is(base::JsonKind::string)) return uuid_key(value.as_string());
            break;
        default:
            break;
    }
    return std::nullopt;
}

Question FieldModel::ask_values() {
    Condition condition{random_.chance(50) ? Kind::any : Kind::except, {}};
    std::vector<std::string> keys;
    for (size_t i = random_.below(5); i > 0; --i) {
        condition.values.push_back(random_.scalar());
        if (const auto key = key_of(condition.values.back())) keys.push_back(*key);
        const auto uuid = payload::parse_uuid(condition.values.back().as_string());
        if (uuid && type_.kind == FieldKind::keyword) spell_uuid(*uuid, kAllUuidSpellings, keys);
    }
    return {condition, KeySet::of(keys, condition.kind == Kind::except)};
}

Question FieldModel::ask_range() {
    Condition condition{Kind::range, {}};
    const double low = random_.number(), high = low + static_cast<double>(random_.below(10)) / 2;
    if (random_.chance(80)) (random_.chance(50) ? condition.bounds.gt : condition.bounds.gte) = low;
    if (random_.chance(80))
        (random_.chance(50) ? condition.bounds.lt : condition.bounds.lte) = high;
    const auto range = [](const auto& of) { return number_range({of.lt, of.gt, of.lte, of.gte}); };
    if (type_.kind != FieldKind::datetime) return {condition, range(condition.bounds)};
    condition.kind = Kind::datetimes;
    condition.times.gte = base::parse_datetime_us(random_.time());
    if (random_.chance(70)) condition.times.lt = base::parse_datetime_us(random_.time());
    return {condition, range(condition.times)};
}

Question FieldModel::ask_text() {
    Condition condition{Kind::text, {}};
    condition.tokens.kind = static_cast<TokenMatch::Kind>(random_.below(3));
    static constexpr const char* kWords[] = {"the", "red", "fox", "saw", "a", "owl"};
    for (size_t i = random_.below(4); i > 0; --i) {
        condition.tokens.tokens.emplace_back(kWords[random_.below(std::size(kWords))]);
    }
    return {condition, condition.tokens};
}

Question FieldModel::ask() {
    switch (random_.below(8)) {
        case 0:
            return {{Kind::empty, {}}, RowFact{RowFact::Kind::empty}};
        case 1:
            return {{Kind::null, {}}, RowFact{RowFact::Kind::null}};
        case 2: {
            Condition condition{Kind::count, {}};
            condition.first = random_.below(3);
            condition.last = condition.first + random_.below(3);
            return {condition, CountRange{condition.first, condition.last}};
        }
        default:
            break;
    }
    switch (type_.kind) {
        case FieldKind::keyword:
            if (random_.chance(40)) {
                Condition condition{Kind::prefix, {}};
                condition.prefix = random_.word();
                return {condition, prefix_range(condition.prefix)};
            }
            return ask_values();
        case FieldKind::integer:
            return random_.chance(50) ? ask_values() : ask_range();
        case FieldKind::boolean:
        case FieldKind::uuid:
            return ask_values();
        case FieldKind::geo: {
            Condition condition{Kind::place, {}};
            condition.area = random_.area();
            return {condition, condition.area};
        }
        case FieldKind::text:
            return ask_text();
        default:
            return ask_range();
    }
}

void FieldModel::check_everything() {
    check_rows();
    check_counts();
    check_order(false);
    check_order(true);
}

// Every live row must be valid in exactly one segment, with the values of its payload.
void FieldModel::check_rows() {
    const auto covered = find(RowFact{RowFact::Kind::every_row});
    for (uint32_t row = 0; row < kRows; ++row) {
        EXPECT_EQ(covered.contains(row), rows_[row].alive);
        if (!rows_[row].alive) continue;
        FieldValues wanted, found;
        const std::string bytes = payload::encode_payload_value(rows_[row].payload);
        extract_field(payload::PayloadView(bytes), path_, type_, wanted);
        int readers = 0;
        for (const auto& source : sources()) {
            const auto read = source->read(row, rows_[row].commit, found);
            ASSERT_TRUE(read.ok());
            if (!*read) continue;
            ++readers;
            EXPECT_EQ(keys_of(found), keys_of(wanted));
            EXPECT_EQ(found.facts, wanted.facts);
        }
        EXPECT_EQ(readers, 1);
    }
}

void FieldModel::check_counts() {
    std::map<std::string, uint64_t> found, wanted;
    for (const auto& source : sources()) {
        std::string before;
        bool is_first = true;
        const auto counted = source->count_values(validity(), [&](auto key, uint64_t count) {
            EXPECT_TRUE(is_first || before < key);
            before = key;
            is_first = false;
            found[before] += count;
            return base::Status();
        });
        EXPECT_TRUE(counted.ok());
    }
    for (const Row& row : rows_) {
        if (!row.alive) continue;
        FieldValues values;
        const std::string bytes = payload::encode_payload_value(row.payload);
        extract_field(payload::PayloadView(bytes), path_, type_, values);
        values.sort_unique();
        for (const std::string& key : keys_of(values)) ++wanted[key];
    }
    EXPECT_EQ(found, wanted);
}

// Starts an ordered scan of each segment at every value.
void FieldModel::check_order(bool descending) {
    for (const auto& source : sources()) {
        std::vector<std::string> all;
        const auto add = [&](auto key, uint64_t) {
            all.emplace_back(key);
            return base::Status();
        };
        ASSERT_TRUE(source->count_values({}, add).ok());
        std::vector<std::string> starts = all;
        starts.push_back("\xFF\xFF");
        starts.push_back("");
        for (const std::string& from : starts) {
            std::vector<std::string> wanted, walked;
            for (const std::string& key : all) {
                if (descending ? key <= from : key >= from) wanted.push_back(key);
            }
            if (descending) std::reverse(wanted.begin(), wanted.end());
            auto cursor = source->ordered(descending, from);
            ASSERT_TRUE(cursor.ok());
            for (;;) {
                const auto more = (*cursor)->next();
                ASSERT_TRUE(more.ok());
                if (!*more) break;
                EXPECT_FALSE((*cursor)->rows().empty());
                if (walked.empty() || walked.back() != (*cursor)->key()) {
                    walked.emplace_back((*cursor)->key());
                }
            }
            EXPECT_EQ(walked, wanted);
        }
    }
}

uint64_t first_seed() {
    const char* seed = std::getenv("GRAPE_SEED");
    return seed == nullptr ? 20261121 : std::strtoull(seed, nullptr, 10);
}

void run_models(const FieldType& type) {
    size_t asked = 0, telling = 0;
    for (uint64_t round = 0; round < 6 && !::testing::Test::HasFailure(); ++round) {
        const uint64_t seed = first_seed() + round;
        for (const char* path : {"f", "l[].g", "f[1]"}) {
            std::printf("seed %llu, kind %d, path %s\n", static_cast<unsigned long long>(seed),
                        static_cast<int>(type.kind), path);
            FieldModel model(seed, type, path);
            model.run(400);
            asked += model.asked();
            telling += model.telling();
        }
    }
    std::printf("%zu lookups, %zu with some rows and not all\n", asked, telling);
    EXPECT_GT(telling * 2, asked);
}

TEST(FieldModel, keywords_answer_as_payloads) {
    run_models(type_of(FieldKind::keyword));
}
TEST(FieldModel, integers_answer_as_payloads) {
    run_models(type_of(FieldKind::integer));
}
TEST(FieldModel, doubles_answer_as_payloads) {
    run_models(type_of(FieldKind::floating));
}
TEST(FieldModel, booleans_answer_as_payloads) {
    run_models(type_of(FieldKind::boolean));
}
TEST(FieldModel, datetimes_answer_as_payloads) {
    run_models(type_of(FieldKind::datetime));
}
TEST(FieldModel, uuids_answer_as_payloads) {
    run_models(type_of(FieldKind::uuid));
}
TEST(FieldModel, places_answer_as_payloads) {
    run_models(type_of(FieldKind::geo));
}
TEST(FieldModel, texts_answer_as_payloads) {
    run_models(type_of(FieldKind::text));
}

}  // namespace
}  // namespace grape::index::field
