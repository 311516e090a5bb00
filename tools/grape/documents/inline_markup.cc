#include "tools/grape/documents/inline_markup.h"

#include <algorithm>
#include <utility>

#include "tools/grape/documents/kind.h"
#include "tools/grape/support/text.h"

namespace grape::cli::documents {
namespace {

// Other names in angle brackets are text, as in `vector<int>`.
constexpr std::string_view kInlineTags =
    " a abbr b code del em font i ins kbd mark s small span strong sub sup tt u ";
constexpr std::string_view kOtherTags =
    " audio blockquote br center dd details div dl dt figcaption figure h1 h2 h3 h4 h5 h6 hr "
    "iframe "
    "img li ol p picture pre section source summary table tbody td th thead tr ul video ";

}  // namespace

std::string without_embedded_files(std::string_view text) {
    constexpr std::string_view kMark = ";base64,";
    constexpr size_t kTypeBytesMax = 100, kDigitsMin = 16;
    std::string out;
    for (size_t mark = 0; (mark = text.find(kMark)) != text.npos;) {
        const size_t digits = mark + kMark.size();
        const size_t end = std::min(
            text.size(),
            text.find_first_not_of(
                "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=", digits));
        const size_t start = text.substr(0, mark).rfind("data:");
        const bool is_file = start != text.npos && mark - start <= kTypeBytesMax &&
                             end - digits >= kDigitsMin &&
                             !text.substr(start, mark - start).contains('\n');
        out += text.substr(0, is_file ? start : end);
        text.remove_prefix(end);
    }
    return out.append(text);
}

std::string InlineMarkup::text_of(std::string_view line, std::string_view rest) {
    out_.clear();
    brackets_.clear();
    budget_ = 8 * line.size();
    while (!line.empty()) {
        size_t size = 0;
        if (is_hiding()) {
            const size_t end = line.find(closer_);
            if (end == line.npos && line.ends_with('\n')) out_ += '\n';
            size = end == line.npos ? line.size() : end + std::exchange(closer_, {}).size();
        } else if (line[0] == '[') {
            brackets_.push_back(out_.size());
        } else if (budget_ != 0) {
            size = line[0] == '`'   ? read_code(line)
                   : line[0] == ']' ? read_target(line)
                   : line[0] == '<' ? read_tag(line, rest)
                   : line[0] == '&' ? read_entity(line)
                                    : 0;
        }
        if (size == 0) {
            size = std::min(line.find_first_of("`[]<&\\", line[0] == '\\' ? 2 : 1), line.size());
            out_ += line.substr(0, size);
        }
        line.remove_prefix(size);
    }
    return without_embedded_files(out_);
}

size_t InlineMarkup::read_code(std::string_view text) {
    const size_t marks = std::min(text.find_first_not_of('`'), text.size());
    const size_t end = marks > 8 ? text.npos : text.find(text.substr(0, marks), marks);
    if (end == text.npos) budget_ -= std::min(budget_, text.size());
    const size_t size = end == text.npos ? marks : end + marks;
    out_ += text.substr(0, size);
    return size;
}

size_t InlineMarkup::read_target(std::string_view text) {
    if (brackets_.empty()) return 0;
    const size_t open = brackets_.back();
    brackets_.pop_back();
    if (!text.starts_with("](")) return 0;
    size_t size = 2;
    for (size_t depth = 1; depth != 0; ++size) {
        if (size == text.size()) {
            budget_ -= std::min(budget_, size);
            return 0;
        }
        if (text[size] == '(') ++depth;
        if (text[size] == ')') --depth;
    }
    // Only a title may follow the target, so `[1](an old source)` is text.
    const std::string_view target = support::trimmed(text.substr(2, size - 3));
    const size_t space = target.find(' ');
    if (space != target.npos && target.find_first_of("\"'</.=") == target.npos) {
        budget_ -= std::min(budget_, size);
        return 0;
    }
    budget_ -= std::min(budget_, out_.size() - open);
    const size_t picture = open > 0 && out_[open - 1] == '!' ? 1 : 0;
    out_.erase(open - picture, 1 + picture);
    return size;
}

size_t InlineMarkup::read_tag(std::string_view text, std::string_view rest) {
    constexpr std::pair<std::string_view, std::string_view> kHidden[] = {
        {"<!--", "-->"}, {"<script", "</script>"}, {"<style", "</style>"}, {"<svg", "</svg>"}};
    // Within a sentence, an element must end in the same paragraph.
    const bool begins_line = out_.size() < 80 && support::trimmed(out_).empty();
    for (const auto& [opener, closer] : kHidden) {
        if (!text.starts_with(opener) || missing_.contains(closer)) continue;
        if (opener != "<!--") {
            const std::string_view tag = text.substr(0, text.substr(0, 1000).find('>'));
            if (tag.size() > opener.size() && tag[opener.size()] > ' ') return 0;  // <script-name>
            if (tag.ends_with('/')) return std::min(tag.size() + 1, text.size());
        }
        if (text.find(closer, opener.size()) == text.npos) {
            budget_ -= std::min(budget_, text.size());
            const std::string_view next = begins_line ? rest : rest.substr(0, 1000);
            const size_t end = next.find(closer);
            if (end == next.npos && begins_line) missing_.insert(closer);
            if (end == next.npos || (!begins_line && (next[0] == '\n' || next.find("\n\n") < end)))
                return 0;
        }
        closer_ = closer;
        return opener.size();
    }
    const std::string_view start = text.substr(text.starts_with("</") ? 2 : 1, 12);
    const std::string_view name = start.substr(0, start.find_first_of(" />"));
    const bool is_inline = is_listed(kInlineTags, name);
    if (!is_inline && !is_listed(kOtherTags, name)) return 0;
    const size_t end = text.find_first_of("<>", 1);
    if (end == text.npos || text[end] == '<') return 0;
    // Attributes have values, unlike the words in "if a<b and b>c".
    const std::string_view tag = text.substr(0, end);
    if (is_inline && tag.contains(' ') && !tag.contains('=')) return 0;
    // 10<sup>3</sup> is not 103.
    if (tag == "<sup" && !out_.empty() && out_.back() >= '0' && out_.back() <= '9' &&
        text.substr(end + 1, 1).find_first_of("0123456789+-") == 0)
        out_ += '^';
    if (!is_inline && !out_.empty() && out_.back() != ' ') out_ += ' ';
    return end + 1;
}

size_t InlineMarkup::read_entity(std::string_view text) {
    constexpr std::pair<std::string_view, std::string_view> kEntities[] = {
        {"&amp;", "&"},        {"&lt;", "<"},         {"&gt;", ">"},
        {"&quot;", "\""},      {"&#39;", "'"},        {"&nbsp;", " "},
        {"&ndash;", "\u2013"}, {"&mdash;", "\u2014"}, {"&copy;", "\u00a9"}};
    for (const auto& [entity, character] : kEntities) {
        if (!text.starts_with(entity)) continue;
        out_ += character;
        return entity.size();
    }
    return 0;
}

}  // namespace grape::cli::documents
