// Finds the documents in a folder. Only for the main thread.
#pragma once

#include <string>
#include <vector>

#include "tools/grape/documents/patterns.h"

namespace grape::cli::documents {

struct Selection {
    Patterns included, excluded;
    std::string database;  // its folder is left out
    bool ignores = true;   // follows .gitignore, and leaves out installed packages
};

// All paths begin with that of the folder. A path of a folder stands for its contents too.
struct Listing {
    struct Problem {
        std::string path, message;
    };
    std::vector<std::string> documents;
    std::vector<std::string> folders;       // that were read, also the folder itself
    std::vector<std::string> hidden_links;  // lead to or through hidden files or folders
    std::vector<std::string> others;        // files of unknown kinds
    std::vector<std::string> ignored;       // because of Selection::ignores
    std::vector<std::string> excluded;      // by Selection::excluded
    std::vector<std::string> unselected;    // hidden, or not in Selection::included
    std::vector<Problem> unreadable;
};

// Follows symbolic links (visibility.h), but visits each folder once. Throws a Failure if the
// folder itself or its rules cannot be read.
Listing list_documents(const std::string& folder, const Selection& selection);

}  // namespace grape::cli::documents
