// ObjectReader reads JSON objects from a file: JSON, or a table, where each row becomes an object.
// Not thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/json.h"
#include "grape/arrow.h"
#include "tools/grape/input/cell_types.h"
#include "tools/grape/input/file_format.h"
#include "tools/grape/input/input_file.h"

namespace grape::cli::input {

// Rows of a table. The structs only point to memory of the reader.
struct ArrowRows {
    ArrowSchema schema;
    ArrowArray array;
};

class ObjectReader {
  public:
    // What a file says about itself. Empty: nothing.
    struct Defaults {
        std::string vector_field, id_field, distance;
        std::vector<std::string> left_out = {};  // columns that the objects lack
    };

    virtual ~ObjectReader() = default;

    // Reads the text of the next object, which object() parses. It is valid until the next call.
    // Returns false at the end of the file.
    virtual bool next(std::string_view& text) = 0;
    // Reads several objects without converting them, if the next ones are in Arrow's form. They are
    // valid until the next read.
    virtual std::optional<ArrowRows> next_rows(uint64_t /*count_max*/, uint64_t /*bytes_max*/) {
        return std::nullopt;
    }
    // Undoes the last read, which must be a successful next_rows().
    virtual void put_back_rows() {}
    // Line on which the last object begins, or its row in a binary table, starting at 1.
    virtual uint64_t line_number() const = 0;
    virtual const char* unit() const { return "line"; }
    // Bytes read from the file, before decompression.
    virtual uint64_t bytes_read() const = 0;
    virtual const InputFile& file() const = 0;
    // Number of objects in the file, or nothing for a pipe.
    virtual std::optional<uint64_t> count() const = 0;
    // Messages about values that are probably not read as the user expects.
    virtual std::vector<std::string> warnings() const { return {}; }
    // How the file is read.
    virtual std::string description() const = 0;
    virtual Defaults defaults() const { return {}; }

    // Returns an error "FILE: line 17: what" for the last object read.
    support::Failure wrong(const auto&... what) const {
        return file().wrong(unit(), ' ', line_number(), ": ", what...);
    }
    // Parses a JSON object. Throws a Failure if the text is anything else.
    base::JsonParts object(std::string_view text) const;
    // Returns the JSON for a text of the field `name`. Throws a Failure if it is not of that type.
    std::string converted(std::string_view name, std::string_view text, CellType type) const;
};

struct ReadOptions {
    std::optional<char> delimiter;     // missing: it is detected
    std::vector<std::string> columns;  // of CSV without a header
    bool has_quotes = true;
    bool trusts_quotes = false;  // also around lines that look like rows
    CellTypes types;
    std::string id_field, vector_field, text_field;
    std::vector<std::string> kept, dropped;  // columns; at most one list is not empty
    std::string collection;                  // to read from a directory of another database
    std::optional<uint64_t> rows;            // that the file should have
    bool are_payloads = false;               // the vectors are in another file
    bool is_one_value = false;               // the format is json, not JSON lines
    bool wants_arrow = false;                // the caller uses next_rows()
};

// A vector field such as `dim_*` names one column for each element. Returns the number that takes
// the place of the star in `name`, or nothing for other columns.
std::optional<uint64_t> element_in(std::string_view vector_field, std::string_view name);

std::unique_ptr<ObjectReader> open_objects(const std::string& path, FileFormat format,
                                           const ReadOptions& options);

}  // namespace grape::cli::input
