#include "tools/grape/input/object_reader.h"

#include "tools/grape/input/csv_reader.h"
#include "tools/grape/input/line_reader.h"

namespace grape::cli::input {

base::JsonParts ObjectReader::object(std::string_view text) const {
    base::Result<base::JsonParts> read = base::split_json(text);
    if (!read.ok()) throw wrong(read.status().message());
    if (read->value.kind != base::JsonKind::object) throw wrong("expected a JSON object");
    return std::move(read).value();
}

std::unique_ptr<ObjectReader> open_objects(const std::string& path, bool csv,
                                           const CsvOptions& options) {
    if (csv) return std::make_unique<CsvReader>(path, options);
    return std::make_unique<LineReader>(path);
}

}  // namespace grape::cli::input
