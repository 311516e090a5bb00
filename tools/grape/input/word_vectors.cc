#include "tools/grape/input/word_vectors.h"

#include <algorithm>
#include <cfloat>
#include <cmath>
#include <utility>

#include "core/base/system/files.h"
#include "core/base/utf8.h"
#include "tools/grape/input/line_reader.h"
#include "tools/grape/support/json.h"
#include "tools/grape/support/text.h"

namespace grape::cli::input {
namespace {

std::string_view without_end_spaces(std::string_view line) {
    return line.substr(0, line.find_last_not_of(" \r") + 1);
}

// Removes up to `count` numbers from the end of a line, but never its first word. Returns them in
// their order.
std::vector<std::string_view> take_last_numbers(std::string_view& line, size_t count) {
    std::vector<std::string_view> out;
    for (size_t space = line.rfind(' '); out.size() < count && space != line.npos;
         space = line.rfind(' ')) {
        const std::optional<double> number = support::parse_number<double>(line.substr(space + 1));
        if (!number || !(std::abs(*number) <= FLT_MAX)) break;
        out.push_back(line.substr(space + 1));
        line = line.substr(0, space);
    }
    std::ranges::reverse(out);
    return out;
}

class WordVectors final : public ObjectReader {
  public:
    explicit WordVectors(const std::string& path) : lines_(path) {
        std::string_view line;
        if (!lines_.next(line)) return;
        const std::vector<std::string> cells = support::split(without_end_spaces(line), ' ');
        const auto rows = support::parse_number<uint64_t>(cells[0]);
        const auto dim = support::parse_number<size_t>(cells.back());
        if (cells.size() == 2 && rows && dim) {
            promised_ = rows;
            dim_ = *dim;
        } else {
            first_ = line = without_end_spaces(line);
            dim_ = take_last_numbers(line, SIZE_MAX).size();
        }
    }

    // Numbers alone are a matrix, which another reader takes.
    bool looks_right() {
        bool has_word = false;
        std::string_view line;
        for (int i = 0; i < 3 && next_line(line); ++i) {
            if (dim_ < 2 || take_last_numbers(line, dim_).size() != dim_ || line == "#")
                return false;
            has_word |= line.find_first_of(" \t") == line.npos &&
                        !support::parse_number<double>(line) &&
                        (line.size() == 1 || line.find_first_of(",;") == line.npos);
        }
        return has_word;
    }

    bool next(std::string_view& text) override {
        std::string_view word;
        if (!next_line(word)) {
            if (promised_.value_or(rows_) == rows_) return false;
            throw file().wrong("has ", rows_, " words, but its first line says ", *promised_);
        }
        // Some words of GloVe contain spaces.
        const std::vector<std::string_view> numbers = take_last_numbers(word, dim_);
        if (numbers.size() != dim_ || dim_ == 0)
            throw wrong("expected a word and ", dim_ == 0 ? "its" : support::cat(dim_), " numbers");
        if (std::string_view rest = word; !take_last_numbers(rest, 1).empty())
            throw wrong("has more than ", dim_, " numbers");
        if (!base::is_utf8(word)) throw wrong("the word is not UTF-8");
        object_ = support::cat("{\"word\":", support::quote(word), ",\"embedding\":[");
        for (const std::string_view each : numbers)
            object_ += support::cat(*support::parse_number<double>(each), ",");
        object_.back() = ']';
        text = object_ += '}';
        ++rows_;
        return true;
    }
    uint64_t line_number() const override { return lines_.line_number(); }
    uint64_t bytes_read() const override { return lines_.bytes_read(); }
    const InputFile& file() const override { return lines_.file(); }
    std::optional<uint64_t> count() const override { return promised_; }
    std::string description() const override { return "words with their vectors"; }
    Defaults defaults() const override { return {"embedding", "", ""}; }

  private:
    bool next_line(std::string_view& line) {
        line = std::exchange(first_, {});
        while (line.empty()) {
            if (!lines_.next(line)) return false;
            line = without_end_spaces(line);
        }
        return true;
    }

    LineReader lines_;
    std::string_view first_;  // a line that was read, but not yet returned
    std::optional<uint64_t> promised_;
    size_t dim_ = 0;
    uint64_t rows_ = 0;
    std::string object_;
};

}  // namespace

bool has_word_vectors(const std::string& path) {
    base::system::Attributes file;
    return read_attributes({base::system::kNoHandle, path.c_str()}, file) == 0 &&
           file.kind == base::system::Attributes::Kind::file && WordVectors(path).looks_right();
}

std::unique_ptr<ObjectReader> open_word_vectors(const std::string& path) {
    return std::make_unique<WordVectors>(path);
}

}  // namespace grape::cli::input
