// ObjectReader reads JSON objects from a text file: JSON lines, or CSV, where each row becomes an
// object. Not thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/json.h"
#include "tools/grape/input/input_file.h"

namespace grape::cli::input {

class ObjectReader {
  public:
    virtual ~ObjectReader() = default;

    // Reads the text of the next object, which object() parses. It is valid until the next call.
    // Returns false at the end of the file.
    virtual bool next(std::string_view& text) = 0;
    // Line on which the last object begins, starting at 1.
    virtual uint64_t line_number() const = 0;
    // Bytes read from the file, before decompression.
    virtual uint64_t bytes_read() const = 0;
    virtual const InputFile& file() const = 0;
    // Number of objects in the file, or nothing for a pipe.
    virtual std::optional<uint64_t> count() const = 0;
    // Messages about values that are probably not read as the user expects.
    virtual std::vector<std::string> warnings() const { return {}; }

    // Returns an error "FILE: line 17: what" for the last object read.
    support::Failure wrong(const auto&... what) const {
        return file().wrong("line ", line_number(), ": ", what...);
    }
    // Parses a JSON object. Throws a Failure if the text is anything else.
    base::JsonParts object(std::string_view text) const;
};

struct CsvOptions {
    std::optional<char> delimiter;  // the default is a comma
    std::string json_column;        // its cells contain JSON, such as [0.1, 0.2]
};

// Opens a CSV file, or else JSON lines.
std::unique_ptr<ObjectReader> open_objects(const std::string& path, bool csv,
                                           const CsvOptions& options);

}  // namespace grape::cli::input
