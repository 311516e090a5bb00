// Reads documents in two steps: all hashes first, and then the passages of the changed files. A
// Failure concerns only one file, which its message names. Only for the main thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/grape/documents/converter.h"
#include "tools/grape/documents/kind.h"
#include "tools/grape/documents/splitter.h"

namespace grape::cli::documents {

// FNV-1a as a decimal number, which is stored.
std::string hash_of(std::string_view text);

struct Document {
    std::string path;
    std::string hash;  // of the content and the embedder
    Kind kind = Kind::text;
    uint64_t size_bytes = 0;
    bool needs_python = false;
};

class Reader {
  public:
    struct Options {
        std::string embedder;
        std::string encoding;      // of the texts that are not Unicode; empty: it is detected
        uint64_t size_max_mb = 0;  // of the text of one file
    };
    explicit Reader(Options options);

    // Generated code is refused unless the user has named its file.
    Document inspect(const std::string& path, bool is_named) const;
    // Announces a document. read() must then get the documents in the same order.
    void prepare(const Document& document);
    std::vector<Passage> read(const Document& document, std::vector<std::string>& warnings);

  private:
    struct Text {
        std::string text;  // in UTF-8 unless `needs_python`
        bool needs_python = false, is_western = false;
    };
    Text read_text(const std::string& path) const;
    uint64_t bytes_max() const { return options_.size_max_mb * 1'000'000; }

    const Options options_;
    Converter converter_;
};

}  // namespace grape::cli::documents
