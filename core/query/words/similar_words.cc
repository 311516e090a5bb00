#include "core/query/words/similar_words.h"

#include <algorithm>
#include <map>
#include <set>

#include "core/base/limits.h"
#include "core/index/field/field_memory_segment.h"
#include "core/index/field/field_scan.h"
#include "core/index/field/field_segment.h"
#include "core/index/text/typos.h"

namespace grape::query {
namespace {

class SimilarWordFinder {
  public:
    SimilarWordFinder(const ShardSource& shard, std::span<const std::string> words)
        : shard_(shard), typos_(words), found_(words.size()) {}

    base::Status read(const index::field::FieldSegment& segment) {
        const index::field::RowBitset& current = shard_.written_in(segment.interval());
        const bool is_all_current =
            shard_.count_written_in(segment.interval()) == segment.entry_count();
        index::field::ValueScan scan(segment.section(), 0, segment.section().value_count());
        for (;;) {
            GRAPE_ASSIGN(const bool more, scan.next());
            if (!more) return {};
            if (scan.ordinal() % 16 == 0) GRAPE_TRY(shard_.stop().check());
            if (!typos_.has_match(scan.key())) continue;
            GRAPE_ASSIGN(const uint64_t uses,
                         is_all_current ? scan.postings().size()
                                        : segment.count_current(current, scan.postings()));
            if (uses != 0) offer(scan.key(), uses);
        }
    }
    base::Status read(const index::field::FieldMemoryView& memory) {
        for (uint32_t i = 0; i < memory.length(); ++i) {
            const auto& entry = memory.segment().entry(i);
            if (shard_.alive(entry.row) && shard_.written_at(entry.row) == entry.version)
                GRAPE_TRY(offer(memory.segment().keys(entry)));
        }
        return {};
    }
    // The tokens of one text.
    base::Status offer(const index::field::KeyList& tokens) {
        std::set<std::string_view> similar;
        for (size_t i = 0; i < tokens.size(); ++i) {
            if (i % 16 == 0) GRAPE_TRY(shard_.stop().check());
            if (typos_.has_match(tokens[i]) && similar.insert(tokens[i]).second)
                offer(tokens[i], 1);
        }
        return {};
    }

    std::vector<SimilarWord> take() {
        std::vector<SimilarWord> out;
        for (size_t word = 0; word < found_.size(); ++word) {
            keep_best(found_[word]);
            for (const auto& [token, each] : found_[word])
                out.push_back({token, word, each.errors});
        }
        return out;
    }

  private:
    struct Candidate {
        unsigned errors = 0;
        uint64_t uses = 0;  // the texts that have it
    };
    using Candidates = std::map<std::string, Candidate, std::less<>>;

    void offer(std::string_view token, uint64_t uses) {
        const std::pair<std::string_view, uint64_t> offered(token, uses);
        typos_.for_each_match(token, [this, &offered](size_t word, unsigned errors) {
            if (errors == 0) return;
            Candidates& all = found_[word];
            auto place = all.find(offered.first);
            if (place == all.end()) place = all.emplace(offered.first, Candidate{errors}).first;
            place->second.uses += offered.second;
            if (all.size() == 16 * base::limits::similar_words_max) keep_best(all);
        });
    }
    static void keep_best(Candidates& all) {
        if (all.size() <= base::limits::similar_words_max) return;
        std::vector<Candidates::iterator> order;
        for (auto each = all.begin(); each != all.end(); ++each) order.push_back(each);
        std::ranges::stable_sort(order, [](Candidates::iterator a, Candidates::iterator b) {
            return std::pair(a->second.errors, b->second.uses) <
                   std::pair(b->second.errors, a->second.uses);
        });
        for (const auto each : std::span(order).subspan(base::limits::similar_words_max))
            all.erase(each);
    }

    const ShardSource& shard_;
    const index::text::Typos typos_;
    std::vector<Candidates> found_;  // for each word
};

}  // namespace

base::Result<std::vector<SimilarWord>> find_similar_words(const ShardSource& shard,
                                                          const payload::JsonPath& path,
                                                          const FieldIndex& field,
                                                          std::span<const std::string> words) {
    SimilarWordFinder finder(shard, words);
    if (std::ranges::none_of(words, index::text::Typos::errors_allowed)) return finder.take();
    for (const auto& source : field.sources) {
        const index::field::FieldSegment* segment = source->as_segment();
        GRAPE_TRY(segment != nullptr ? finder.read(*segment) : finder.read(*source->as_memory()));
    }
    index::field::FieldValues values;
    for (const index::field::VersionInterval interval : field.uncovered()) {
        const index::field::RowBitset& rows = shard.written_in(interval);
        for (uint32_t row = rows.next(0); row < rows.size(); row = rows.next(row + 1)) {
            GRAPE_ASSIGN(const std::string payload, shard.payload(row));
            index::field::extract_field(payload::PayloadView(payload), path, field.type, values);
            GRAPE_TRY(finder.offer(values.keys()));
        }
    }
    return finder.take();
}

}  // namespace grape::query
