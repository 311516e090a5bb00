#include "core/engine/maintenance/automatic_fields.h"

#include "core/engine/read/shard_reader.h"

namespace grape::engine::maintenance {

using base::Result;
using base::Status;
using index::field::FieldKind;

namespace {

constexpr uint32_t kTimes = 4;  // expensive filters before a field gets an index
// Smaller reads count down to this part of an expensive one. Together, they must have cost as much
// as `kTimes` passes over the collection.
constexpr uint64_t kSmallReadsDivisor = 100;
constexpr uint32_t kSampledRows = 256;   // points sampled to choose the kind of index
constexpr uint32_t kOtherPercent = 5;    // maximum share of sampled values of another kind
constexpr size_t kCountedFields = 1024;  // with more fields, counting restarts
constexpr size_t kAutomaticMax = 16;     // automatic indexes per collection
constexpr size_t kAskedMax = 4096;       // fields considered while the database is open

// Visits the conditions that a payload index could answer, including those of sub-filters.
void visit_conditions(const query::Filter& filter,
                      const std::function<void(const query::FieldCondition&)>& visit) {
    const auto all = [&visit](const std::vector<query::Condition>& list) {
        for (const query::Condition& each : list) {
            if (const auto* field = std::get_if<query::FieldCondition>(&each)) visit(*field);
            if (const auto* inner = std::get_if<query::SubFilter>(&each)) {
                visit_conditions(*inner->filter, visit);
            }
        }
    };
    all(filter.must);
    all(filter.should);
    all(filter.must_not);
    if (filter.min_should) all(filter.min_should->conditions);
}

FieldKind kind_of(const query::MatchScalar& value) {
    if (std::holds_alternative<std::string>(value)) return FieldKind::keyword;
    return std::holds_alternative<bool>(value) ? FieldKind::boolean : FieldKind::integer;
}

// A visitor that returns the kinds of payload index that could answer a condition. There are none
// for full-text conditions, because a text index would change which points match.
struct Kinds {
    using List = std::vector<FieldKind>;
    List operator()(const query::MatchValue& match) const { return {kind_of(match.value)}; }
    List operator()(const query::MatchAny& match) const { return of_list(match.values); }
    List operator()(const query::MatchExcept& match) const { return of_list(match.values); }
    List operator()(const query::MatchText& match) const {
        return match.kind == query::MatchText::Kind::prefix ? List{FieldKind::keyword} : List{};
    }
    // Substrings are mostly searched in long texts, whose index would be as large as they are.
    List operator()(const query::MatchPattern& match) const {
        using Kind = query::MatchPattern::Kind;
        return match.kind == Kind::any || match.kind == Kind::prefix ? List{FieldKind::keyword}
                                                                     : List{};
    }
    List operator()(const query::Range&) const { return {FieldKind::integer, FieldKind::floating}; }
    List operator()(const query::DatetimeRange&) const { return {FieldKind::datetime}; }
    List operator()(const query::ValuesCount&) const {
        return {FieldKind::keyword, FieldKind::integer, FieldKind::floating};
    }
    template <typename Area>
    List operator()(const Area&) const {
        return {FieldKind::geo};
    }
    static List of_list(const std::vector<query::MatchScalar>& values) {
        return values.empty() ? List{} : List{kind_of(values.front())};
    }
};

// Whether a sample of the points has values of this kind at the path, and almost no others.
Result<bool> fits(const read::ShardReader& reader, const payload::JsonPath& path, FieldKind kind) {
    const snapshot::RowTable& rows = reader.shard().state().rows;
    const index::field::FieldType type{kind, false, nullptr};
    const uint32_t step = std::max(1u, rows.high() / kSampledRows);
    uint32_t with_values = 0, with_others = 0;
    index::field::FieldValues values;
    for (uint32_t row = 0; row < rows.high(); row += step) {
        if (!rows.alive(row)) continue;
        GRAPE_ASSIGN(const std::string payload, reader.shard().payload(row));
        index::field::extract_field(payload::PayloadView(payload), path, type, values);
        with_values += values.size() > 0 ? 1 : 0;
        with_others += values.facts.has_other || values.facts.has_several ? 1 : 0;
    }
    return with_values > 0 && with_others * 100 <= (with_values + with_others) * kOtherPercent;
}

}  // namespace

void AutomaticFields::note(const snapshot::Snapshot& snapshot, const std::string& name,
                           const query::Filter& filter, uint64_t payload_reads) {
    const uint64_t large = services_.sizes.automatic_reads_min;
    if (payload_reads < large / kSmallReadsDivisor || payload_reads == 0) return;
    const Result<const snapshot::CollectionState*> found = snapshot.find(name);
    if (!found.ok()) return;
    const snapshot::Collection& collection = *(*found)->collection;
    const std::shared_ptr<const snapshot::ShardState> shard = (*found)->shard->loaded();
    const uint64_t points = shard != nullptr ? shard->rows.live() : 0;
    if (std::max(payload_reads, points) < large) return;
    std::vector<const query::FieldCondition*> conditions;
    visit_conditions(filter,
                     [&](const query::FieldCondition& each) { conditions.push_back(&each); });
    const base::MutexLock lock(mutex_);
    for (const query::FieldCondition* each : conditions)
        count(collection, *each, payload_reads, points);
    if (!wishes_.empty()) background_.note(collection.number());
}

void AutomaticFields::count(const snapshot::Collection& collection,
                            const query::FieldCondition& condition, uint64_t payload_reads,
                            uint64_t points) {
    if (collection.find_field(condition.key) != nullptr) return;
    const Field field{collection.number(), condition.key.to_string()};
    if (asked_.contains(field)) return;
    if (counts_.size() > kCountedFields) counts_.clear();
    Cost& cost = counts_[field];
    const uint64_t large = services_.sizes.automatic_reads_min;
    cost.large_reads += payload_reads >= large ? 1 : 0;
    cost.payloads += payload_reads;
    if (cost.large_reads < kTimes && cost.payloads < kTimes * std::max(points, large)) return;
    counts_.erase(field);
    if (asked_.size() >= kAskedMax) return;
    asked_.insert(field);
    wishes_.push_back(
        {field, collection.name(), condition.key, std::visit(Kinds(), condition.check)});
}

bool AutomaticFields::create_next() {
    Wish wish;
    {
        const base::MutexLock lock(mutex_);
        if (wishes_.empty()) return false;
        wish = std::move(wishes_.front());
        wishes_.pop_front();
    }
    const Status created = create(wish);
    if (created.ok()) return true;
    base::log(services_.logger, base::LogLevel::info,
              base::cat("collection '", wish.collection,
                        "': cannot create an automatic payload index of '", wish.field.second,
                        "': ", created.to_string()));
    const base::MutexLock lock(mutex_);
    // After Code::nomem, later requests may ask for this index again: more memory may be free then.
    if (created.code() == base::Code::nomem) asked_.erase(wish.field);
    return true;
}

Status AutomaticFields::create(const Wish& wish) const {
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
    GRAPE_ASSIGN(const std::unique_ptr<read::ShardReader> reader,
                 read::ShardReader::open(services_, *snapshot, wish.collection));
    size_t automatic = 0;
    for (const snapshot::Collection::Field& each : reader->collection().fields()) {
        automatic += each.schema.automatic ? 1 : 0;
    }
    if (automatic >= kAutomaticMax)
        return Status::make_limit("the collection already has ", automatic,
                                  " automatic payload indexes");
    for (const FieldKind kind : wish.kinds) {
        GRAPE_ASSIGN(const bool fitting, fits(*reader, wish.path, kind));
        if (!fitting) continue;
        request::CreateFieldIndex index;
        index.collection = wish.collection;
        index.field = wish.path;
        index.schema.kind = kind;
        index.schema.automatic = true;
        return create_(index);
    }
    return {};
}

}  // namespace grape::engine::maintenance
