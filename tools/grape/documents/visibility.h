// Visibility: which entries below an imported folder are hidden, ignored or excluded. It judges an
// entry by its own path, and by each name through which its symbolic links lead. The imported
// folder and the folders above it are never left out. Not thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "tools/grape/documents/patterns.h"

namespace grape::cli::documents {

class Visibility {
  public:
    struct Options {
        Patterns excluded = {};
        bool ignores = true;  // follows Git's rules, and leaves out installed packages
        // Rules do not apply if they ignore all files with this ending directly in the imported
        // folder. The empty ending stands for all files.
        std::optional<std::string> spared_ending = std::nullopt;
    };
    // Two paths of one file or folder: the one by which it was reached, and one without links.
    struct Place {
        std::string spelled, real;
    };
    enum class Verdict : uint8_t { visible, excluded, ignored, hidden, hidden_target };
    struct Entry {
        Verdict verdict = Verdict::visible;
        Place place;  // only if it is visible
        bool is_link = false;
    };

    // All functions throw a Failure if a file with rules cannot be read.
    Visibility(const std::string& root, Options options);

    const Place& root() const { return root_; }
    // Reads the rules for the entries of a folder.
    void enter(const Place& folder);
    Entry judge(const Place& folder, const std::string& name);

  private:
    struct Rules {
        Patterns patterns;
        bool is_outermost = false;  // the rules of the folder above do not apply
    };

    const Rules& rules_of(const std::string& folder);
    Verdict judge_name(const std::string& folder, const std::string& name);
    bool is_ignored(const std::string& path, bool is_folder);
    bool contains_root(const std::string& folder) const;
    // Returns the path of the root that `path` begins with, or null.
    const std::string* root_above(const std::string& path) const;

    const Options options_;
    Place root_;
    std::map<std::string, Rules> rules_;  // by folder
};

}  // namespace grape::cli::documents
