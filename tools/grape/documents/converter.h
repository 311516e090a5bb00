// Runs grapedb/_documents of the Python package, which extracts the text of documents. One process
// reads many files, under limits on its memory and time. If a file ends it, another process
// continues with the next file. Only for the main thread.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "core/base/system/command/programs.h"

namespace grape::cli::documents {

class Converter {
  public:
    // grapedb/_documents/__init__.py describes the tags.
    struct Record {
        char tag = 0;
        uint64_t number = 0;
        std::string text;
    };

    Converter(uint64_t bytes_max, const std::string& encoding);
    ~Converter() { stop(); }
    Converter(const Converter&) = delete;
    Converter& operator=(const Converter&) = delete;

    // Announces a file. `format` is html, pdf, docx or text.
    void add(const std::string& path, const char* format);
    // Returns the records of the first file that was not taken yet, or throws a Failure.
    std::vector<Record> take();

  private:
    struct File {
        std::string path;
        const char* format;
    };
    void start();
    void stop();
    // These return false if the output ends first.
    bool fill();
    bool read(Record& out);

    const std::vector<std::string> task_;
    std::deque<File> files_;
    size_t started_ = 0;  // the number of `files_` that the running process has
    base::system::command::StartedProgram program_;
    std::string buffer_;
    size_t begin_ = 0;  // of the unread part of `buffer_`
};

}  // namespace grape::cli::documents
