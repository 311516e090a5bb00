// Removes the markup within the lines of Markdown that is not text. Not thread-safe.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace grape::cli::documents {

// Removes the content of data URLs in Base64. All line ends stay.
std::string without_embedded_files(std::string_view text);

class InlineMarkup {
  public:
    // Returns the next line without comments, scripts, styles, HTML tags and the targets of links.
    // `rest` is the text after the line. Code in backticks stays as it is.
    std::string text_of(std::string_view line, std::string_view rest);
    // Whether the next line begins within a comment, a script or a style.
    bool is_hiding() const { return !closer_.empty(); }

  private:
    // These read the markup at the beginning of `text`. They return its length, or 0 if it is text.
    size_t read_code(std::string_view text);
    size_t read_target(std::string_view text);
    size_t read_tag(std::string_view text, std::string_view rest);
    size_t read_entity(std::string_view text);

    std::string out_;
    std::vector<size_t> brackets_;        // the offsets of the open ones in `out_`
    std::string_view closer_;             // ends the hidden text
    std::set<std::string_view> missing_;  // closers that the rest of the document lacks
    size_t budget_ = 0;                   // bytes that failed searches may still read in this line
};

}  // namespace grape::cli::documents
