#include "tools/grape/documents/splitter.h"

#include <algorithm>
#include <utility>

#include "tools/grape/support/failure.h"
#include "tools/grape/support/text.h"

namespace grape::cli::documents {
namespace {

constexpr size_t kPassageBytesMax = 1000, kPassageBytesMin = 250, kHeadingBytesMax = 200;

uint64_t line_ends_in(std::string_view text) {
    return static_cast<uint64_t>(std::ranges::count(text, '\n'));
}

// Returns the longest beginning of whole characters that has at most `size` bytes.
std::string_view first_bytes(std::string_view text, size_t size) {
    while (size > 0 && size < text.size() && (text[size] & 0xC0) == 0x80) --size;
    return text.substr(0, size);
}

}  // namespace

Splitter::Splitter(std::string path, uint64_t passages_max, bool is_code)
    : path_(std::move(path)), passages_max_(passages_max), is_code_(is_code) {}

void Splitter::append(std::string_view text, uint64_t line) {
    if (anchors_.empty() || line != next_line_) anchors_.push_back({section_.size(), line});
    section_ += text;
    next_line_ = line + line_ends_in(text);
}

void Splitter::add(std::string_view text, uint64_t line) {
    has_body_ = has_body_ || !support::trimmed(text).empty();
    append(text, line);
}

void Splitter::add_heading(std::string_view title, std::string_view text, uint64_t line) {
    // A heading that directly follows another one stays in the same passage.
    if (has_body_ || section_.size() > kPassageBytesMin) end_section();
    heading_ = first_bytes(support::trimmed(title), kHeadingBytesMax);
    append(text, line);
}

void Splitter::begin_page(uint64_t page) {
    end_section();
    page_ = page;
}

std::vector<Passage> Splitter::finish() {
    end_section();
    return std::move(passages_);
}

// A passage ends at the last of the best kind of break.
size_t Splitter::passage_size(std::string_view text) const {
    if (text.size() <= kPassageBytesMax) return text.size();
    const std::string_view start = first_bytes(text, kPassageBytesMax);
    size_t size = start.size();
    for (const std::string_view mark : {" ", "\n", "\u3002", ".\n", ". ", "\n\n"}) {
        const size_t found = start.rfind(mark);
        if (found != start.npos && found >= kPassageBytesMin && (!is_code_ || mark[0] != '.'))
            size = found + mark.size();
    }
    if (!is_code_) return size;
    // The least indented line after an empty one usually begins a function or a class.
    size_t least = start.npos;
    for (size_t at = start.find("\n\n", kPassageBytesMin); at != start.npos;
         at = start.find("\n\n", at + 1)) {
        const size_t indent = start.substr(at + 2).find_first_not_of(" \t");
        if (indent == start.npos || indent > least || start[at + 2 + indent] == '\n') continue;
        least = indent;
        size = at + 2;
    }
    return size;
}

void Splitter::end_section() {
    const std::string_view text = section_;
    Anchor place;
    size_t next = 0;
    for (size_t at = 0; (at = text.find_first_not_of(" \t\r\n", at)) != text.npos;) {
        while (next < anchors_.size() && anchors_[next].offset <= at) place = anchors_[next++];
        place = {at, place.line + line_ends_in(text.substr(place.offset, at - place.offset))};
        if (passages_.size() == passages_max_) {
            throw support::Failure(support::Exit::invalid,
                                   support::cat(path_, ": has more than ", passages_max_,
                                                " passages (see --max-size)"));
        }
        const size_t size = passage_size(text.substr(at));
        passages_.push_back(
            {std::string(support::trimmed(text.substr(at, size))), heading_, place.line, page_});
        at += size;
    }
    section_.clear();
    anchors_.clear();
    has_body_ = false;
}

}  // namespace grape::cli::documents
