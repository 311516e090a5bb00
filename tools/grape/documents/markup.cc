#include "tools/grape/documents/markup.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "tools/grape/documents/inline_markup.h"
#include "tools/grape/support/text.h"

namespace grape::cli::documents {
namespace {

using support::trimmed;

// Returns the first line, with its line end.
std::string_view first_line(std::string_view text) {
    return text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1);
}

size_t run_of(std::string_view text, std::string_view bytes) {
    return std::min(text.find_first_not_of(bytes), text.size());
}

// Returns the title of a line such as "## Title", if it begins with these marks.
std::optional<std::string_view> marked_title(std::string_view line, std::string_view mark) {
    const size_t marks = run_of(line, mark);
    if (marks == 0 || marks > 6 || run_of(line.substr(marks), " \t") == 0) return std::nullopt;
    std::string_view title = trimmed(line.substr(marks));
    const size_t last = title.find_last_not_of(mark);
    if (last != title.npos && title[last] == ' ') title = title.substr(0, last);
    if (title.ends_with('}')) title = title.substr(0, title.rfind(" {#"));  // an anchor
    return title;
}

// Whether the line repeats one of the marks at least three times.
bool is_rule(std::string_view line, std::string_view marks) {
    const std::string_view rule = trimmed(line);
    return rule.size() >= 3 && marks.contains(line[0]) &&
           run_of(rule, rule.substr(0, 1)) == rule.size();
}

// Returns the key of a line such as `key: value` or `key = value`, or an empty text.
std::string_view key_of(std::string_view line) {
    const size_t end = line.find_first_of(":=");
    const std::string_view key = trimmed(line.substr(0, end));
    return end == line.npos || key.contains(' ') ? std::string_view() : key;
}

// Whether the line defines the target of links, as in `[name]: https://example.com "Title"`.
// Within a paragraph, `[Alice]: Agreed.` does not.
bool defines_link(std::string_view line, bool begins_paragraph) {
    const size_t end = line.find(']');
    if (!line.starts_with('[') || line.starts_with("[^") || end == line.npos ||
        !line.substr(end).starts_with("]:"))
        return false;
    const std::string_view target = trimmed(line.substr(end + 2));
    const size_t space = target.find(' ');
    return target.substr(0, space).find_first_of(begins_paragraph ? "/#." : "/#") != target.npos &&
           (space == target.npos || run_of(target.substr(space + 1), "\"'(") != 0);
}

class MarkupReader {
  public:
    MarkupReader(std::string_view text, Kind kind, Splitter& out)
        : rest_(text), kind_(kind), out_(out) {}

    void run() {
        const bool is_markdown = kind_ == Kind::markdown || kind_ == Kind::mdx;
        if (is_markdown) read_front_matter();
        while (!rest_.empty()) {
            const std::string_view line = take_line();
            if (!inline_.is_hiding() && is_in_block(line)) {
                out_.add(without_embedded_files(line), number_);
                begins_paragraph_ = true;
            } else if (is_markdown) {
                read_markdown(line);
            } else {
                read_text(without_embedded_files(line));
            }
        }
    }

  private:
    std::string_view take_line() {
        const std::string_view line = first_line(rest_);
        rest_.remove_prefix(line.size());
        ++number_;
        return line;
    }

    // Keeps only the title and the description.
    void read_front_matter() {
        const std::string_view mark = trimmed(first_line(rest_));
        if (mark != "---" && mark != "+++") return;
        std::string_view rest = rest_.substr(first_line(rest_).size());
        bool has_key = false;
        for (std::string_view line; trimmed(line = first_line(rest)) != mark && line != "...\n";) {
            // A document can also begin with a rule and a paragraph.
            has_key = has_key || !key_of(line).empty();
            const bool is_prose =
                run_of(line, " \t\r\n#[]-\"'}") == 0 && line.find_first_of(":=") == line.npos;
            if (line.empty() || is_prose || (!has_key && run_of(line, "\n#[") == 0)) return;
            rest.remove_prefix(line.size());
        }
        if (!has_key) return;
        while (rest_.size() > rest.size()) {
            const std::string_view line = take_line(), key = key_of(line);
            if ((key != "title" && key != "description") || !line.starts_with(key)) continue;
            std::string_view value = trimmed(line.substr(line.find_first_of(":=") + 1));
            if (value.size() > 1 && run_of(value, "\"'") != 0 && value.back() == value[0])
                value = value.substr(1, value.size() - 2);
            const uint64_t number = number_;
            std::string text(run_of(value, ">|") != 0 ? std::string_view() : value);
            while (rest_.size() > rest.size() && run_of(rest_, " \t") != 0)
                text += support::cat(text.empty() ? "" : " ", trimmed(take_line()));
            if (text.empty()) continue;
            if (key == "title") title_ = text;
            out_.add_heading(title_, text + "\n\n", number);
        }
        take_line();
    }

    // Whether the line is part of a block of code, which has neither headings nor markup.
    bool is_in_block(std::string_view line) {
        const std::string_view bare = trimmed(line.substr(run_of(line, " \t>")));
        if (!fence_.empty()) {
            const bool closes =
                kind_ == Kind::org
                    ? support::lowered(bare).starts_with(fence_)
                    : bare.starts_with(fence_) && run_of(bare, fence_.substr(0, 1)) == bare.size();
            if (closes) fence_ = {};
            return true;
        }
        if (kind_ == Kind::org) {
            if (support::lowered(bare).starts_with("#+begin_")) fence_ = "#+end_";
        } else if (kind_ == Kind::asciidoc) {
            if (bare == "----" || bare == "....") fence_ = bare;
        } else if (kind_ != Kind::rst) {
            const std::string_view item = bare.substr(run_of(bare, "-*+.0123456789 "));
            const size_t marks =
                run_of(item, item.starts_with('~') && kind_ != Kind::text ? "~" : "`");
            if (marks >= 3 && item.find('`', marks) == item.npos) fence_ = item.substr(0, marks);
        }
        return !fence_.empty();
    }

    // Adds a line, which is a heading if it has a title or the next line is a rule of `underlines`.
    void add_line(std::string_view line, std::optional<std::string_view> title,
                  std::string_view underlines) {
        const uint64_t number = number_;
        const bool is_empty = trimmed(line).empty();
        if (title) {
            out_.add_heading(*title, line, number);
        } else if (!is_empty && begins_paragraph_ && is_rule(first_line(rest_), underlines)) {
            title = line;
            take_line();
            out_.add_heading(line, line, number);
        } else {
            out_.add(line, number);
        }
        begins_paragraph_ = is_empty || title.has_value();
    }

    void read_text(std::string_view line) {
        const std::string_view underlines = kind_ == Kind::rst    ? "=-~^\"'`*+#"
                                            : kind_ == Kind::text ? "=-~"
                                                                  : "";
        // A title can have a rule above it too.
        if (begins_paragraph_ && is_rule(line, underlines) && !trimmed(first_line(rest_)).empty() &&
            first_line(rest_.substr(first_line(rest_).size())) == line)
            return;
        std::optional<std::string_view> title;
        if (kind_ == Kind::asciidoc) title = marked_title(line, "=");
        if (kind_ == Kind::org) title = marked_title(line, "*");
        if (kind_ == Kind::text && begins_paragraph_) title = marked_title(line, "#");
        add_line(line, title, underlines);
    }

    // Indented text is code, unless it continues a paragraph or a list.
    bool is_indented_code(std::string_view line, size_t indent) {
        if (trimmed(line).empty()) {
            may_be_code_ = !is_in_list_;
            return false;
        }
        if (may_be_code_ && indent >= 4 && kind_ != Kind::mdx && !inline_.is_hiding()) return true;
        may_be_code_ = false;
        const size_t marks = run_of(line.substr(indent > 3 ? 0 : indent), "-*+.)0123456789");
        if (marks != 0 && line.substr(indent + marks).starts_with(' ')) {
            is_in_list_ = true;
        } else if (indent == 0 && begins_paragraph_) {
            is_in_list_ = false;
        }
        return false;
    }

    void read_markdown(std::string_view line) {
        const size_t indent = line.starts_with('\t') ? 4 : run_of(line, " ");
        const bool is_block = !inline_.is_hiding() && indent < 4;
        if (is_indented_code(line, indent)) return out_.add(without_embedded_files(line), number_);
        if (is_block && defines_link(line.substr(indent), begins_paragraph_)) return;
        if (is_block && kind_ == Kind::mdx && begins_paragraph_ &&
            (line.starts_with("import ") || line.starts_with("export "))) {
            while (!trimmed(first_line(rest_)).empty()) take_line();
            return;
        }
        const std::string text = inline_.text_of(line, rest_);
        if (trimmed(text).empty() && !trimmed(line).empty()) return;
        std::optional<std::string_view> title;
        if (is_block && line.substr(indent).starts_with('#'))
            title = marked_title(trimmed(text), "#");
        const std::string start = support::lowered(line.substr(run_of(line, " \t"), 3));
        if (is_block && is_listed(" <h1 <h2 <h3 <h4 <h5 <h6 ", start)) title = text;
        add_line(text, title, is_block && !line.starts_with("- ") ? "=-" : "");
    }

    std::string_view rest_;
    const Kind kind_;
    Splitter& out_;
    InlineMarkup inline_;
    uint64_t number_ = 0;     // of the last line that was taken
    std::string_view fence_;  // ends the current block of code
    std::string title_;       // from the front matter
    bool begins_paragraph_ = true, may_be_code_ = true, is_in_list_ = false;
};

}  // namespace

void read_markup(std::string_view text, Kind kind, Splitter& out) {
    if (kind == Kind::code) return out.add(without_embedded_files(text), 1);
    MarkupReader(text, kind, out).run();
}

}  // namespace grape::cli::documents
