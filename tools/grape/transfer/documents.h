// Finds the text files in a folder, and splits them into passages. Only for the main thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace grape::cli::transfer {

bool is_folder(const std::string& path);

struct Folder {
    std::vector<std::string> documents;  // sorted; their paths begin with that of the folder
    uint64_t other_files = 0;
};
// Leaves out names that begin with a dot.
Folder list_documents(const std::string& path);

// Returns UTF-8. Throws a Failure if the encoding is not known.
std::string read_document(const std::string& path);

struct Passage {
    std::string text;
    uint64_t line = 0;
};
// Joins short paragraphs and cuts long ones, because small models read only about 1,000 bytes.
std::vector<Passage> passages_of(std::string_view text);

}  // namespace grape::cli::transfer
