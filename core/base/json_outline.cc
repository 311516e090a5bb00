#include "core/base/json_outline.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/limits.h"

namespace grape::base {
namespace {

constexpr std::string_view kJsonSpaces = " \t\r\n";

// Returns the position of the quote that ends the string which begins at `quote`, or npos.
size_t closing_quote(std::string_view text, size_t quote) {
    for (size_t at = text.find('"', quote + 1); at != text.npos; at = text.find('"', at + 1)) {
        const size_t backslashes = at - 1 - text.find_last_not_of('\\', at - 1);
        if (backslashes % 2 == 0) return at;
    }
    return text.npos;
}

// Most of a large text is usually lists of numbers. This skips whole blocks without quotes and
// brackets, adds their commas to `commas`, and returns the position after them.
size_t skip_numbers(std::string_view text, size_t at, uint64_t& commas) {
    constexpr size_t kBlockBytes = 64;
    for (; at + kBlockBytes <= text.size(); at += kBlockBytes) {
        const char* const block = text.data() + at;
        uint8_t marks = 0, count = 0;
        // Compilers vectorise this loop. The bit 0x20 turns square brackets into curly ones.
        for (size_t i = 0; i < kBlockBytes; ++i) {
            const auto curly = static_cast<uint8_t>(block[i] | 0x20);
            marks |=
                static_cast<uint8_t>(int{curly == '{'} | int{curly == '}'} | int{block[i] == '"'});
            count = static_cast<uint8_t>(count + int{block[i] == ','});
        }
        if (marks != 0) break;
        commas += count;
    }
    return at;
}

class OutlineScan {
  public:
    OutlineScan(std::string_view text, const JsonOptions& options)
        : text_(text), options_(options), piece_end_(options.piece_bytes) {}

    JsonOutline run() && {
        // Text before or after the root is no JSON. The parser reports that.
        at_ = std::min(text_.find_first_not_of(kJsonSpaces), text_.size());
        if (text_.substr(at_, 1).find_first_of("[{") == 0) open();
        while (!open_.empty() && out_.refusal.ok()) at_ < text_.size() ? step() : close();
        out_.end = out_.refusal.ok() ? text_.size() : std::min(at_, text_.size());
        return std::move(out_);
    }

  private:
    void step() {
        switch (text_[at_]) {
            case '"':
                return pass_string();
            case ',':
                return pass_comma();
            case '[':
            case '{':
                return open();
            case ']':
            case '}':
                return close();
            default:
                ++at_;
        }
    }

    void pass_string() {
        constexpr size_t kLongestEscape = 6;
        const size_t end = std::min(closing_quote(text_, at_), text_.size());
        last_string_ = text_.substr(at_ + 1, end - at_ - 1);
        const bool has_escape = last_string_.contains('\\');
        open_.back().string_bytes += last_string_.size() / (has_escape ? kLongestEscape : 1);
        at_ = end + 1;
    }

    void pass_comma() {
        if (at_ >= piece_end_) {
            JsonOutline::Cut& cut = out_.cuts.emplace_back();
            cut.comma = at_;
            for (const JsonContainer& each : open_) cut.brackets += each.text.front();
            piece_end_ = at_ + options_.piece_bytes;
        }
        JsonContainer& container = open_.back();
        ++container.children;
        ++at_;
        if (!container.is_object())
            at_ = skip_numbers(text_.substr(0, piece_end_), at_, container.children);
    }

    void open() {
        if (open_.size() == limits::json_depth_max) {
            out_.refusal = Status::make_limit("JSON: byte ", at_, ": nested too deeply (maximum ",
                                              limits::json_depth_max, " levels)")
                               .because(Reason::invalid_json);
            return;
        }
        const bool has_name = !open_.empty() && open_.back().is_object();
        JsonContainer& container = open_.emplace_back();
        container.text = text_.substr(at_++);
        if (has_name) container.name = last_string_;
        const char first = container.first();
        container.children = first == ']' || first == '}' ? 0 : 1;
    }

    // Also ends the containers that are still open at the end of the text.
    void close() {
        JsonContainer& container = open_.back();
        container.text = container.text.substr(0, ++at_ - (text_.size() - container.text.size()));
        container.values += container.children;
        if (options_.limit != nullptr && container.text.size() > options_.piece_bytes)
            out_.refusal = options_.limit(open_);
        if (open_.size() > 1) {
            JsonContainer& parent = open_[open_.size() - 2];
            parent.values += container.values;
            parent.string_bytes += container.string_bytes;
        }
        open_.pop_back();
    }

    std::string_view text_;
    const JsonOptions& options_;
    size_t at_ = 0;
    size_t piece_end_;  // the first comma from here on is a cut
    std::vector<JsonContainer> open_;
    std::string_view last_string_;
    JsonOutline out_;
};

}  // namespace

char JsonContainer::first() const {
    const auto is_space = [](char each) { return static_cast<uint8_t>(each) <= ' '; };
    const auto found = std::find_if_not(text.begin() + 1, text.end(), is_space);
    return found == text.end() ? ']' : *found;
}

JsonOutline outline_json(std::string_view text, const JsonOptions& options) {
    GRAPE_DCHECK(options.piece_bytes > 0);
    return OutlineScan(text, options).run();
}

std::vector<std::string_view> children_of(std::string_view container) {
    GRAPE_DCHECK(container.size() >= 2 && (container[0] == '[' || container[0] == '{'));
    std::vector<std::string_view> out;
    size_t begin = 1, depth = 0;
    uint64_t unused = 0;
    for (size_t at = 1; at + 1 < container.size(); ++at) {
        const char mark = container[at];
        if (mark == '"') {
            at = closing_quote(container, at);
        } else if (mark == '[' || mark == '{') {
            ++depth;
            if (mark == '[') at = skip_numbers(container, at + 1, unused) - 1;
        } else if (mark == ']' || mark == '}') {
            --depth;
        } else if (depth == 0 && (mark == ',' || mark == ':')) {
            if (mark == ',') out.push_back(trim_json(container.substr(begin, at - begin)));
            begin = at + 1;
        }
    }
    const std::string_view last = trim_json(container.substr(begin, container.size() - 1 - begin));
    if (!last.empty()) out.push_back(last);
    return out;
}

std::string_view trim_json(std::string_view text) {
    text.remove_prefix(std::min(text.find_first_not_of(kJsonSpaces), text.size()));
    return text.substr(0, text.find_last_not_of(kJsonSpaces) + 1);
}

}  // namespace grape::base
