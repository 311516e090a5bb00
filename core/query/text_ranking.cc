// The statistics must be known before the first score, so a query has two steps. The first finds
// the postings of each term in the segments in files. It also reads all documents that are not in a
// file yet: the entries of in-memory segments, and the payloads that the index does not cover. The
// second step computes the scores.
#include "core/query/text_ranking.h"

#include <algorithm>
#include <bitset>
#include <numeric>
#include <set>

#include "core/base/check.h"
#include "core/base/math/functions.h"
#include "core/index/field/field_scan.h"
#include "core/index/field/field_segment.h"
#include "core/index/text/question_words.h"
#include "core/index/text/similar_words.h"
#include "core/query/posting_ranking.h"

namespace grape::query {
namespace {

using base::Result;
using base::Status;
using index::field::FieldMemorySegment;
using index::field::FieldSegment;
using index::field::PartSpan;
using index::field::RowBitset;
using index::field::TokenWeight;
using index::field::VersionInterval;
using index::text::SimilarWord;
using index::text::SimilarWords;
using index::text::WordCounts;
using index::text::WordRole;

// Looking up a posting takes about as long as reading this many postings in sequence.
constexpr uint64_t kPostingsPerLookup = 32;

// The rarity of a term that `with` of `all` documents contain.
double rarity_of(uint64_t all, uint64_t with) {
    const auto count = static_cast<double>(with);
    return base::math::log1p((static_cast<double>(all) - count + 0.5) / (count + 0.5));
}

// In a small collection, or one without questions, "how" can be as rare as a name, so the roles of
// words correct their rarities (docs/design/0031).
void weigh_question(std::span<const WordRole> roles, const WordCounts& words,
                    std::span<double> rarities) {
    constexpr double kCommonMax = 1.5, kAllCommonMax = 2, kOfUniqueName = 6;
    GRAPE_DCHECK(roles.size() == rarities.size());
    const auto common = static_cast<double>(std::ranges::count(roles, WordRole::common));
    double present = 0, missing_names = 0;
    for (size_t i = 0; i < roles.size(); ++i) {
        double& rarity = rarities[i];
        if (roles[i] == WordRole::common)
            rarity = std::min({rarity, kCommonMax, kAllCommonMax / common});
        if (roles[i] == WordRole::name) rarity *= 1 + kOfUniqueName / rarity_of(words.documents, 1);
        if (words.by_term[i] != 0) present += rarity;
        if (words.by_term[i] == 0 && roles[i] == WordRole::name) missing_names += rarity;
    }
    // The question is probably about something else, such as another code with the same prefix.
    if (present == 0 || missing_names == 0) return;
    for (double& each : rarities) each *= present / (present + missing_names);
}

// Reads all distinct tokens of a segment, but no postings unless some are outdated.
Status offer_tokens(const ShardSource& shard, const FieldSegment& segment, SimilarWords& similar) {
    const RowBitset& current = shard.written_in(segment.interval());
    const bool is_all_current = shard.count_written_in(segment.interval()) == segment.entry_count();
    index::field::ValueScan scan(segment.section(), 0, segment.section().value_count());
    for (;;) {
        GRAPE_ASSIGN(const bool more, scan.next());
        if (!more) return {};
        if (scan.ordinal() % 16 == 0) GRAPE_TRY(shard.stop().check());
        if (!similar.wants(scan.key())) continue;
        GRAPE_ASSIGN(const uint64_t uses, is_all_current
                                              ? scan.postings().size()
                                              : segment.count_current(current, scan.postings()));
        if (uses != 0) similar.offer(scan.key(), uses);
    }
}

Status offer_tokens(const ShardSource& shard, const index::field::KeyList& text,
                    SimilarWords& similar) {
    std::set<std::string_view> offered;
    for (size_t i = 0; i < text.size(); ++i) {
        if (i % 16 == 0) GRAPE_TRY(shard.stop().check());
        if (similar.wants(text[i]) && offered.insert(text[i]).second) similar.offer(text[i], 1);
    }
    return {};
}

Status offer_tokens(const ShardSource& shard, const index::field::FieldMemoryView& memory,
                    SimilarWords& similar) {
    for (uint32_t i = 0; i < memory.length(); ++i) {
        const auto& entry = memory.segment().entry(i);
        if (shard.alive(entry.row) && shard.written_at(entry.row) == entry.version)
            GRAPE_TRY(offer_tokens(shard, memory.segment().keys(entry), similar));
    }
    return {};
}

class TextRanking {
  public:
    TextRanking(const ShardSource& shard, const TextQuery& query, const FieldIndex& field)
        : shard_(shard), query_(query), field_(field) {}

    Result<std::vector<Hit>> run();
    Result<WordCounts> count();

  private:
    struct Term {
        std::string token;
        uint64_t documents = 0;  // that contain it
        float weight = 0;
    };
    // A term counts for a word of the query.
    struct Link {
        size_t term = 0, word = 0;
        unsigned errors = 0;
    };
    struct Segment {
        const FieldSegment* source = nullptr;
        const RowBitset* current = nullptr;
        std::vector<PartSpan> postings;  // of each term
    };

    // A document that contains a term and is not in a file. Its matches end at `matches_end`, and
    // those of the next document follow.
    struct Document {
        uint32_t row = 0;
        size_t matches_end = 0;
    };
    struct Match {
        uint32_t term = 0, weight = 0;  // a packed TokenWeight
    };

    // Without typos, the terms are the words of the query.
    Status read_terms();
    Result<std::vector<SimilarWord>> similar_to(std::span<const std::string> words) const;
    size_t counts_per_word() const { return query_.typos ? index::text::Typos::kErrorsMax + 1 : 1; }
    Status read_segment(const FieldSegment& segment);
    Status read_memory(const FieldMemorySegment& memory, uint32_t length);
    Status read_payloads(VersionInterval interval);
    // Counts a token of the current document if it is a term of the query.
    void count_token(std::string_view token);
    // Ends the current document, which is not in a file.
    void add_document(uint32_t row, uint64_t tokens);
    void set_weights(const WordCounts& counts);
    Status rank_documents(const Bm25& formula, TextHits& hits);
    Status rank_segment(const Segment& segment, const Bm25& formula, TextHits& hits) const;

    const ShardSource& shard_;
    const TextQuery& query_;
    const FieldIndex& field_;
    std::vector<Term> terms_;  // sorted by token
    std::vector<Link> links_;
    std::vector<WordRole> roles_;  // of the words of the query
    index::field::TextTotals totals_;
    std::vector<Segment> segments_;
    std::vector<Document> documents_;
    std::vector<Match> matches_;
    // The frequencies of all terms in the current document, and the terms that it contains.
    std::vector<uint32_t> frequencies_, found_;
    // Has the hash of each term, modulo its size. Most tokens that are no terms fail this test.
    std::bitset<4096> hashes_;
    std::vector<size_t> order_;  // of the terms, the highest weight first
};

Result<std::vector<SimilarWord>> TextRanking::similar_to(std::span<const std::string> words) const {
    if (!query_.typos) return std::vector<SimilarWord>();
    std::vector<std::string> tolerant(words.begin(), words.end());
    for (size_t i = 0; i < words.size(); ++i) {
        if (roles_[i] == WordRole::common) tolerant[i].clear();
    }
    SimilarWords similar(tolerant);
    if (std::ranges::none_of(tolerant, index::text::Typos::errors_allowed)) return similar.take();
    for (const auto& source : field_.sources) {
        const FieldSegment* segment = source->as_segment();
        GRAPE_TRY(segment != nullptr ? offer_tokens(shard_, *segment, similar)
                                     : offer_tokens(shard_, *source->as_memory(), similar));
    }
    index::field::FieldValues values;
    for (const VersionInterval interval : field_.uncovered()) {
        const RowBitset& rows = shard_.written_in(interval);
        for (uint32_t row = rows.next(0); row < rows.size(); row = rows.next(row + 1)) {
            GRAPE_ASSIGN(const std::string payload, shard_.payload(row));
            index::field::extract_field(payload::PayloadView(payload), query_.field, field_.type,
                                        values);
            GRAPE_TRY(offer_tokens(shard_, values.keys(), similar));
        }
    }
    return similar.take();
}

Status TextRanking::read_terms() {
    std::vector<std::string> words = field_.type.tokenizer->query(query_.text);
    std::sort(words.begin(), words.end());
    words.erase(std::unique(words.begin(), words.end()), words.end());
    roles_.assign(words.size(), WordRole::plain);
    if (query_.is_question)
        roles_ = index::text::roles_in_question(query_.text, *field_.type.tokenizer, words);
    GRAPE_ASSIGN(std::vector<SimilarWord> all, similar_to(words));
    for (size_t i = 0; i < words.size(); ++i) all.push_back({std::move(words[i]), i, 0});
    std::ranges::sort(all, {}, &SimilarWord::token);
    for (SimilarWord& each : all) {
        if (terms_.empty() || terms_.back().token != each.token) {
            hashes_.set(index::field::token_hash(each.token) % hashes_.size());
            terms_.push_back({std::move(each.token)});
        }
        links_.push_back({terms_.size() - 1, each.word, each.errors});
    }
    frequencies_.resize(terms_.size());
    return {};
}

Status TextRanking::read_segment(const FieldSegment& segment) {
    Segment out{&segment, &shard_.written_in(segment.interval()), {}};
    index::field::TextTotals totals{segment.header().rows_with_values,
                                    segment.header().text_length};
    if (shard_.count_written_in(segment.interval()) != segment.entry_count()) {
        GRAPE_ASSIGN(totals, segment.text_totals(*out.current));
    }
    totals_.documents += totals.documents;
    totals_.length += totals.length;
    const bool all_current = totals.documents == segment.header().rows_with_values;
    for (Term& term : terms_) {
        GRAPE_ASSIGN(const PartSpan span, segment.section().postings_of(term.token));
        out.postings.push_back(span);
        if (all_current) {
            term.documents += span.size();
            continue;
        }
        GRAPE_TRY(shard_.stop().check_now());
        GRAPE_ASSIGN(const uint64_t rows, segment.count_current(*out.current, span));
        term.documents += rows;
    }
    segments_.push_back(std::move(out));
    return {};
}

Status TextRanking::read_memory(const FieldMemorySegment& memory, uint32_t length) {
    for (uint32_t first = 0; first < length;) {
        const std::span<const FieldMemorySegment::Entry> entries = memory.entries(first, length);
        for (const FieldMemorySegment::Entry& entry : entries) {
            GRAPE_TRY(shard_.stop().check());
            if (entry.key_count == 0 || !shard_.alive(entry.row) ||
                shard_.written_at(entry.row) != entry.version) {
                continue;
            }
            const index::field::KeyList tokens = memory.keys(entry);
            const std::span<const uint32_t> hashes = entry.hashes();
            for (size_t i = 0; i < hashes.size(); ++i) {
                if (hashes_.test(hashes[i] % hashes_.size())) count_token(tokens[i]);
            }
            add_document(entry.row, entry.key_count);
        }
        first += static_cast<uint32_t>(entries.size());
    }
    return {};
}

Status TextRanking::read_payloads(VersionInterval interval) {
    const RowBitset& rows = shard_.written_in(interval);
    index::field::FieldValues values;
    for (uint32_t row = rows.next(0); row < rows.size(); row = rows.next(row + 1)) {
        GRAPE_ASSIGN(const std::string payload, shard_.payload(row));
        index::field::extract_field(payload::PayloadView(payload), query_.field, field_.type,
                                    values);
        for (size_t i = 0; i < values.size(); ++i) count_token(values[i]);
        add_document(row, values.size());
    }
    return {};
}

void TextRanking::count_token(std::string_view token) {
    const auto found =
        std::lower_bound(terms_.begin(), terms_.end(), token,
                         [](const Term& term, std::string_view key) { return term.token < key; });
    if (found == terms_.end() || found->token != token) return;
    const auto term = static_cast<uint32_t>(found - terms_.begin());
    if (++frequencies_[term] == 1) found_.push_back(term);
}

void TextRanking::add_document(uint32_t row, uint64_t tokens) {
    totals_.add(tokens);
    if (found_.empty()) return;
    for (const uint32_t term : found_) {
        ++terms_[term].documents;
        matches_.push_back({term, TokenWeight::pack(frequencies_[term], tokens)});
        frequencies_[term] = 0;
    }
    found_.clear();
    documents_.push_back({row, matches_.size()});
}

// The tokens that are similar to a word share one rarity, or else rare misspellings would win.
void TextRanking::set_weights(const WordCounts& counts) {
    constexpr double kPerError = 0.4;
    WordCounts words{counts.documents, counts.length};
    std::vector<double> rarities, of_similar;
    std::vector<unsigned> fewest_errors;
    for (size_t word = 0; word < roles_.size(); ++word) {
        const auto own =
            std::span(counts.by_term).subspan(word * counts_per_word(), counts_per_word());
        const uint64_t all = std::min(std::accumulate(own.begin(), own.end(), uint64_t{0}),
                                      std::max(counts.documents, own[0]));
        words.by_term.push_back(own[0] != 0 ? own[0] : all);
        rarities.push_back(rarity_of(counts.documents, words.by_term.back()));
        of_similar.push_back(rarity_of(counts.documents, all) / rarities.back());
        const auto first = std::ranges::find_if(own, [](uint64_t each) { return each != 0; });
        fewest_errors.push_back(static_cast<unsigned>(first - own.begin()));
    }
    if (query_.is_question) weigh_question(roles_, words, rarities);
    for (const Link& link : links_) {
        double weight = rarities[link.word] * (query_.k + 1);
        if (link.errors != 0) weight *= of_similar[link.word];
        for (unsigned i = fewest_errors[link.word]; i < link.errors; ++i) weight *= kPerError;
        terms_[link.term].weight = std::max(terms_[link.term].weight, static_cast<float>(weight));
    }
    order_.resize(terms_.size());
    std::iota(order_.begin(), order_.end(), size_t{0});
    std::stable_sort(order_.begin(), order_.end(),
                     [this](size_t a, size_t b) { return terms_[a].weight > terms_[b].weight; });
}

Status TextRanking::rank_documents(const Bm25& formula, TextHits& hits) {
    std::vector<size_t> places(order_.size());
    for (size_t i = 0; i < order_.size(); ++i) places[order_[i]] = i;
    auto from = matches_.begin();
    for (const Document& document : documents_) {
        const auto end = matches_.begin() + static_cast<std::ptrdiff_t>(document.matches_end);
        // Add the terms in the same order as PostingRanking, so that equal texts have equal scores.
        std::sort(from, end, [&places](const Match& a, const Match& b) {
            return places[a.term] < places[b.term];
        });
        float score = 0;
        for (; from != end; ++from)
            score += terms_[from->term].weight * formula.share(from->weight);
        GRAPE_TRY(hits.offer(document.row, score));
    }
    return {};
}

Status TextRanking::rank_segment(const Segment& segment, const Bm25& formula,
                                 TextHits& hits) const {
    std::vector<RankedTerm> terms;
    terms.reserve(order_.size());
    const PartSpan rows = segment.source->section().row_range();
    uint64_t postings = 0;
    for (const size_t term : order_) {
        const PartSpan span = segment.postings[term];
        if (span.size() == 0) continue;
        terms.push_back({terms_[term].weight,
                         {segment.source->section(), span},
                         static_cast<double>(span.size()) / static_cast<double>(rows.size() + 1)});
        postings += span.size();
    }
    if (terms.empty()) return {};
    const uint64_t lookups = hits.count_max() * terms.size();
    PostingRanking ranking(std::move(terms), formula, *segment.current, hits);
    return lookups * kPostingsPerLookup < postings ? ranking.rank_selected()
                                                   : ranking.rank_all(rows);
}

Result<WordCounts> TextRanking::count() {
    GRAPE_TRY(read_terms());
    if (terms_.empty()) return WordCounts();
    for (const auto& source : field_.sources) {
        if (const FieldSegment* segment = source->as_segment()) {
            GRAPE_TRY(read_segment(*segment));
        } else {
            GRAPE_TRY(read_memory(source->as_memory()->segment(), source->as_memory()->length()));
        }
    }
    for (const VersionInterval each : field_.uncovered()) GRAPE_TRY(read_payloads(each));
    WordCounts out{totals_.documents, totals_.length};
    out.by_term.resize(roles_.size() * counts_per_word());
    for (const Link& link : links_)
        out.by_term[link.word * counts_per_word() + link.errors] += terms_[link.term].documents;
    return out;
}

Result<std::vector<Hit>> TextRanking::run() {
    if (query_.limit == 0) return std::vector<Hit>();
    GRAPE_ASSIGN(const WordCounts own, count());
    if (own.documents == 0) return std::vector<Hit>();
    // The given counts may be older than the index, or than the first document.
    const WordCounts* given = query_.words;
    const bool fits =
        given != nullptr && given->documents != 0 && given->by_term.size() == own.by_term.size();
    const WordCounts& words = fits ? *given : own;
    set_weights(words);

    const double average = static_cast<double>(words.length) / static_cast<double>(words.documents);
    const Bm25 formula(query_.k, query_.b, average);
    TextHits hits(shard_, query_.limit, query_.rows, query_.filter);
    GRAPE_TRY(rank_documents(formula, hits));
    for (const Segment& segment : segments_) GRAPE_TRY(rank_segment(segment, formula, hits));
    return hits.take();
}

Result<const FieldIndex*> text_index_of(const ShardSource& shard, const TextQuery& query) {
    const FieldIndex* field = shard.field(query.field);
    if (field != nullptr && field->type.kind == index::field::FieldKind::text) return field;
    return Status::make_internal("field '", query.field.to_string(), "' has no text index");
}

}  // namespace

Result<std::vector<Hit>> rank_text(const ShardSource& shard, const TextQuery& query) {
    GRAPE_ASSIGN(const FieldIndex* field, text_index_of(shard, query));
    return TextRanking(shard, query, *field).run();
}

Result<index::text::WordCounts> count_words(const ShardSource& shard, const TextQuery& query) {
    GRAPE_ASSIGN(const FieldIndex* field, text_index_of(shard, query));
    return TextRanking(shard, query, *field).count();
}

}  // namespace grape::query
