// Splits the text of a document into passages. It joins short paragraphs and cuts long ones,
// because small models read only about 1,000 bytes. Not thread-safe.
//
// Invariants: the passages contain all of the text in its order, except for the spaces between
// them. No passage spans two pages, or has a heading after other text.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace grape::cli::documents {

struct Passage {
    std::string text, heading;
    uint64_t line = 0;
    uint64_t page = 0;  // 0: the document has no pages
};

class Splitter {
  public:
    // `path` is for the Failure that is thrown if there are more than `passages_max` passages.
    Splitter(std::string path, uint64_t passages_max, bool is_code);

    // Appends UTF-8 that begins in this line of the document.
    void add(std::string_view text, uint64_t line);
    // Begins a section with the text of its heading. `title` is that text without markup.
    void add_heading(std::string_view title, std::string_view text, uint64_t line);
    void begin_page(uint64_t page);
    std::vector<Passage> finish();

  private:
    // Lines are counted from the last anchor before a byte.
    struct Anchor {
        size_t offset = 0;
        uint64_t line = 0;
    };
    void append(std::string_view text, uint64_t line);
    size_t passage_size(std::string_view text) const;
    void end_section();

    const std::string path_;
    const uint64_t passages_max_;
    const bool is_code_;
    std::string section_, heading_;
    std::vector<Anchor> anchors_;
    uint64_t next_line_ = 0, page_ = 0;
    bool has_body_ = false;  // the section has more than headings
    std::vector<Passage> passages_;
};

}  // namespace grape::cli::documents
