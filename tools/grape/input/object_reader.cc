#include "tools/grape/input/object_reader.h"

#include "core/base/utf8.h"
#include "tools/grape/input/column_choice.h"
#include "tools/grape/input/csv_reader.h"
#include "tools/grape/input/json_reader.h"
#include "tools/grape/input/table_reader.h"
#include "tools/grape/input/word_vectors.h"
#include "tools/grape/support/json.h"
#include "tools/grape/support/text.h"

namespace grape::cli::input {

base::JsonParts ObjectReader::object(std::string_view text) const {
    base::Result<base::JsonParts> read = base::split_json(text);
    if (!read.ok()) {
        const auto has = [text](std::string_view part) { return text.find(part) != text.npos; };
        throw wrong(
            read.status().message(),
            text.starts_with("PAR1") ? "; this is Parquet, so end its name with .parquet"
            : !base::is_utf8(text)
                ? "; the text is not UTF-8, so convert the file, for example with iconv"
            : text.find_first_of("`#/") == 0 ? "; remove comments and the fences of Markdown"
            : has("Infinity")                ? "; JSON has no Infinity"
            : text.starts_with("{'") ? "; JSON needs double quotes, as json.dumps() writes them"
                                     : "");
    }
    if (read->value.kind != base::JsonKind::object) throw wrong("expected a JSON object");
    return std::move(read).value();
}

std::string ObjectReader::converted(std::string_view name, std::string_view text,
                                    CellType type) const {
    if (std::optional<std::string> json = json_of(text, type)) return *std::move(json);
    const std::string shown = support::quote_any(text.substr(0, 40));
    if (type == CellType::id) {
        throw wrong(support::quote(name), ": ", shown,
                    " looks like an id that was saved as a real number; ",
                    "save it as an integer, or keep it with --type '", name, "=text'");
    }
    if (type != CellType::vector)
        throw wrong(support::quote(name), ": ", shown, " is not of the type ", name_of(type));
    throw wrong(
        support::quote(name),
        text.find("...") != text.npos
            ? ": NumPy has shortened this vector with '...'; save it with tolist(), or as Parquet"
            : support::cat(": expected an array of numbers with decimal points, such as [0.1, "
                           "0.2], got the text ",
                           shown));
}

std::optional<uint64_t> element_in(std::string_view vector_field, std::string_view name) {
    if (!vector_field.ends_with('*')) return std::nullopt;
    vector_field.remove_suffix(1);
    if (!name.starts_with(vector_field)) return std::nullopt;
    return support::parse_number<uint64_t>(name.substr(vector_field.size()));
}

std::unique_ptr<ObjectReader> open_objects(const std::string& path, FileFormat format,
                                           const ReadOptions& options) {
    if (format == FileFormat::csv)
        return with_chosen_columns(std::make_unique<CsvReader>(path, options), options, true);
    if (format == FileFormat::words)
        return with_chosen_columns(open_word_vectors(path), options, true);
    if (format == FileFormat::table)
        return with_chosen_columns(open_table(path, options), options, true);
    return with_chosen_columns(std::make_unique<JsonReader>(path, options), options, false);
}

}  // namespace grape::cli::input
