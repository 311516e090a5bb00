// Patterns for paths, in the syntax of .gitignore. Matching never takes exponential time.
// Thread-safe while no pattern is added.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace grape::cli::documents {

class Patterns {
  public:
    // Adds a pattern for each line that is not empty or a comment.
    void add(std::string_view lines);
    bool empty() const { return patterns_.empty(); }
    // Files that no single pattern may leave out altogether: those with the ending in the folder.
    struct Spared {
        std::string folder;  // empty, or with a slash at its end
        std::string ending;
    };
    // `path` is relative to the folder of the patterns. The last matching pattern decides: the
    // result is false if it begins with `!`. A pattern for a folder does not match its contents.
    std::optional<bool> match(std::string_view path, bool is_folder,
                              const std::optional<Spared>& spared = std::nullopt) const;

  private:
    struct Pattern {
        std::vector<std::string> names;  // `**` stands for any number of names
        bool is_negated = false, needs_folder = false;

        bool matches(const std::vector<std::string>& path, bool is_folder) const;
        bool leaves_out_all(const Spared& files) const;
    };
    std::vector<Pattern> patterns_;
};

}  // namespace grape::cli::documents
