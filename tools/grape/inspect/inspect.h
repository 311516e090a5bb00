// Describes the files of a database from their headers, without opening the database. This is the
// only part of the command line that knows the file formats (docs/formats/). Thread-safe: no shared
// state.
//
// Invariants: nothing in the directory is written, created or deleted, so that damaged databases
// and read-only copies can be inspected safely. Other processes cannot open the database meanwhile.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace grape::inspect {

struct Fact {
    std::string name;
    std::string value;
    bool is_number = false;
};

struct FileReport {
    std::string path;  // relative to the database directory
    std::string kind = "unknown";
    uint64_t size_bytes = 0;
    std::vector<Fact> facts;
    std::string problem;  // empty if no damage was found

    void add(std::string name, std::string value) {
        facts.push_back({std::move(name), std::move(value), false});
    }
    void add(std::string name, uint64_t value) {
        facts.push_back({std::move(name), std::to_string(value), true});
    }
};

struct DirectoryReport {
    int32_t status = 0;  // a grape_status; if not 0, `message` explains the error
    std::string message;
    std::vector<FileReport> files;
};

DirectoryReport inspect_directory(const std::string& directory);

}  // namespace grape::inspect
