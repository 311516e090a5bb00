#include "tools/grape/input/cell_types.h"

#include <algorithm>
#include <cmath>
#include <cstdio>

#include "tools/grape/support/json.h"
#include "tools/grape/support/text.h"

namespace grape::cli::input {
namespace {

using support::cat;
using support::parse_number;
using support::trimmed;

constexpr std::string_view kDigits = "0123456789";

bool is_digits(std::string_view text) {
    return !text.empty() && text.find_first_not_of(kDigits) == text.npos;
}

std::optional<std::string> number_json(std::string_view text) {
    if (text.starts_with('+')) text.remove_prefix(1);
    if (const auto whole = parse_number<int64_t>(text)) return cat(*whole);
    if (const auto whole = parse_number<uint64_t>(text)) return cat(*whole);
    const std::optional<double> real = parse_number<double>(text);
    if (!real || std::isinf(*real)) return std::nullopt;
    std::string out;
    base::JsonWriter(out).value(*real);  // NaN becomes null
    return out;
}

// As R, NumPy, spreadsheets, SQL and Python write it.
bool is_missing_value(std::string_view text) {
    constexpr std::string_view kWords[] = {"na", "nan", "n/a", "#n/a", "<na>", "null", "none"};
    return text.size() <= 4 && std::ranges::count(kWords, support::lowered(text)) != 0;
}

// Such as 1.250 or 12.345.678, with `mark` between the thousands.
bool is_grouped(std::string_view text, char mark) {
    const std::vector<std::string> groups =
        support::split(text.substr(text.starts_with('-')), mark);
    const auto is_group = [](const std::string& each) {
        return each.size() == 3 && is_digits(each);
    };
    return groups.size() > 1 && is_digits(groups[0]) && groups[0].size() <= 3 &&
           groups[0][0] != '0' && std::all_of(groups.begin() + 1, groups.end(), is_group);
}

std::optional<std::string> comma_number_json(std::string_view text) {
    const size_t comma = text.find(',');
    std::string whole(text.substr(0, comma));
    if (is_grouped(whole, '.')) std::erase(whole, '.');
    if (!is_digits(std::string_view(whole).substr(whole.starts_with('-')))) return std::nullopt;
    if (comma == text.npos) return number_json(whole);
    return is_digits(text.substr(comma + 1)) ? number_json(cat(whole, '.', text.substr(comma + 1)))
                                             : std::nullopt;
}

std::optional<std::string> id_json(std::string_view text) {
    const std::string_view core = trimmed(text);
    const std::optional<uint64_t> number = parse_number<uint64_t>(core);
    if (number && cat(*number) == core) return std::string(core);
    return is_real_id(core) ? std::nullopt : std::optional(support::quote(text));
}

// pgvector writes a sparse vector as {1:0.5,3:2}/5, and counts from 1.
std::optional<std::string> sparse_json(std::string_view text) {
    std::vector<std::string> indices, values;
    const std::string_view inner = text.substr(1, text.rfind("}/") - 1);
    for (const std::string& each :
         inner.empty() ? std::vector<std::string>() : support::split(inner, ',')) {
        const std::vector<std::string> parts = support::split(each, ':');
        const auto index = parse_number<uint32_t>(trimmed(parts[0]));
        const std::optional<std::string> value = number_json(trimmed(parts.back()));
        if (parts.size() != 2 || index.value_or(0) == 0 || !value) return std::nullopt;
        indices.push_back(cat(*index - 1));
        values.push_back(*value);
    }
    return cat("{\"indices\":[", support::join(indices, ","), "],\"values\":[",
               support::join(values, ","), "]}");
}

// Takes JSON, and the forms of NumPy, Python and PostgreSQL.
std::optional<std::string> vector_json(std::string_view given) {
    const support::Json json = support::Json::or_null(given);
    if (json.is(base::JsonKind::object)) return std::string(given);
    if (given.starts_with('{') && given.contains("}/")) return sparse_json(given);
    constexpr size_t kBitsMin = 8;  // fewer digits are probably a number in the wrong column
    if (given.size() >= kBitsMin && given.find_first_not_of("01") == given.npos)
        return cat(
            "[",
            support::join(given, ",", [](const char& bit) { return std::string_view(&bit, 1); }),
            "]");
    // Decimal commas would double the number of elements.
    const size_t commas = static_cast<size_t>(std::ranges::count(given, ','));
    size_t spaced = 0;
    for (size_t i = 1; i < given.size(); ++i)
        spaced += given[i - 1] == ',' && given[i] <= ' ' ? 1 : 0;
    const bool is_flat = given.find('[', given.find('[') + 1) == given.npos;
    if (is_flat && spaced != 0 && spaced != commas) return std::nullopt;
    if (json.is(base::JsonKind::array)) return std::string(given);
    std::string text(given);
    if (const size_t type = text.find("dtype="); type != text.npos)
        text.erase(text.rfind(',', type) + 1);
    for (const std::string_view name :
         {"np.float16", "np.float32", "np.float64", "array", "tensor"}) {
        for (size_t at = text.find(name); at != text.npos; at = text.find(name, at))
            text.replace(at, name.size(), name.size(), ' ');
    }
    if (!is_flat || text.find_first_of("[{(,") == text.npos) return std::nullopt;
    for (char& each : text) {
        if (std::string_view("[]{}()\r\n\t").contains(each)) each = ' ';
    }
    std::string_view core = trimmed(text);
    if (core.ends_with(',')) core.remove_suffix(1);
    const char separator = core.contains(',') ? ',' : ' ';
    std::string out;
    for (const std::string& each : support::split(core, separator)) {
        if (separator == ' ' && each.empty()) continue;
        const std::optional<std::string> number = number_json(trimmed(each));
        if (!number) return std::nullopt;
        out += cat(out.empty() ? "[" : ",", *number);
    }
    return out.empty() ? std::nullopt : std::optional(out + "]");
}

// Such as $5, 12 % or 1,250.5.
bool is_formatted_number(std::string text) {
    bool has_mark = text.contains(',') && text.contains('.');
    for (const std::string_view mark :
         {"$", "\u20ac", "\u00a3", "\u00a5", "%", "'", " ", "\u00a0", "\u202f"}) {
        for (size_t at = text.find(mark); at != text.npos; at = text.find(mark)) {
            text.erase(at, mark.size());
            has_mark = true;
        }
    }
    std::erase_if(text, [](char each) { return each == ',' || each == '.'; });
    return has_mark && is_digits(std::string_view(text).substr(text.starts_with('-')));
}

// Such as 31.01.2024 or 1/31/2024.
bool is_local_date(std::string_view text) {
    const std::vector<std::string> parts =
        support::split(text.substr(0, text.find(' ')), text.contains('/') ? '/' : '.');
    return parts.size() == 3 && std::ranges::all_of(parts, is_digits) && parts[0].size() <= 2 &&
           parts[1].size() <= 2 && parts[2].size() == 4;
}

// Returns the digits of a number before its exponent, without leading zeros.
std::string digits_of(std::string_view number) {
    std::string out(number.substr(0, number.find_first_of("eE")));
    std::erase_if(out, [](char each) { return !kDigits.contains(each); });
    return out.erase(0, out.find_first_not_of('0'));
}

// Whether a JSON number is no way to print an integer or a double.
bool loses_digits(std::string_view text) {
    constexpr size_t kSafeDigits = 15, kDigitsMax = 40;
    const std::string digits = digits_of(text);
    if (digits.size() <= kSafeDigits || digits == digits_of(number_json(text).value_or("")))
        return false;
    char printed[kDigitsMax + 10];
    std::snprintf(printed, sizeof(printed), "%.*e",
                  static_cast<int>(std::min(digits.size(), kDigitsMax)) - 1,
                  parse_number<double>(text).value_or(0));
    return digits != digits_of(printed);
}

// Such as 007,5.
bool is_code_with_comma(std::string text) {
    std::erase(text, '.');
    std::ranges::replace(text, ',', '.');
    return !base::parse_json(text).ok() || loses_digits(text);
}

// Programs print no needless zeros, write exponents with a sign, and have at most 17 digits.
bool is_altered_as_number(std::string_view text) {
    const size_t exponent = text.find_first_of("eE"), point = text.find('.');
    if (exponent != text.npos) return text[exponent + 1] != '-' && text[exponent + 1] != '+';
    if (point == text.npos) return !base::parse_json(text)->is_integer() || text == "-0";
    const std::string_view digits =
        text.substr(std::min(text.size(), text.find_first_of("123456789")));
    return (text.ends_with('0') && point + 2 != text.size()) ||
           digits.size() - (digits.contains('.') ? 1 : 0) > 17;
}

}  // namespace

bool is_rounded(std::string_view number) {
    constexpr size_t kSafeBytes = 17;
    return number.size() > kSafeBytes && loses_digits(number);
}

const char* name_of(CellType type) {
    constexpr const char* kNames[] = {"empty", "text",          "number", "bool",
                                      "json",  "decimal-comma", "id",     "vector"};
    return kNames[static_cast<size_t>(type)];
}

std::optional<CellType> type_named(std::string_view name) {
    using enum CellType;
    for (const CellType each : {text, number, boolean, json, decimal_comma}) {
        if (name == name_of(each)) return each;
    }
    return std::nullopt;
}

bool is_real_id(std::string_view text) {
    const std::string_view core = trimmed(text);
    return (core.ends_with(".0") && is_digits(core.substr(0, core.size() - 2))) ||
           (support::lowered(core).contains("e+") && parse_number<double>(core));
}

std::optional<std::string> json_of(std::string_view text, CellType type) {
    if (type == CellType::text) return support::quote(text);
    const std::string_view core = trimmed(text);
    if (core.empty()) return "null";
    const bool is_scalar =
        type == CellType::number || type == CellType::decimal_comma || type == CellType::boolean;
    if (is_scalar && is_missing_value(core)) return "null";
    if (type == CellType::number) return number_json(core);
    if (type == CellType::decimal_comma) return comma_number_json(core);
    if (type == CellType::id) return id_json(text);
    if (type == CellType::vector) return vector_json(core);
    if (type == CellType::json)
        return base::split_json(core).ok() ? std::optional(std::string(core)) : std::nullopt;
    const std::string word = cat(' ', support::lowered(core), ' ');
    if (std::string_view(" true t yes y 1 ").contains(word)) return "true";
    if (std::string_view(" false f no n 0 ").contains(word)) return "false";
    return std::nullopt;
}

void ColumnGuess::Cells::add(std::string_view cell, uint64_t at) {
    if (count++ != 0) return;
    first = cell.substr(0, 40);
    line = at;
}

void ColumnGuess::add_number(std::string_view cell, uint64_t line) {
    ++numbers_;
    const bool is_lossy = loses_digits(cell);
    has_lossy_ |= is_lossy;
    if (is_lossy || is_altered_as_number(cell)) altered_.add(cell, line);
    const size_t point = cell.find('.');
    if (point == cell.npos) return;
    ++with_point_;
    with_cents_ +=
        point + 3 == cell.size() && cell.size() <= 16 && is_digits(cell.substr(point + 1)) ? 1 : 0;
    with_groups_ += is_grouped(cell, '.') ? 1 : 0;
    if (first_whole_.empty()) first_whole_ = cell.substr(0, point);
    has_several_wholes_ |= first_whole_ != cell.substr(0, point);
}

void ColumnGuess::add(std::string_view cell, uint64_t line) {
    constexpr size_t kWordBytesMax = 400;
    if (cell.empty()) return;
    const std::string_view core = trimmed(cell);
    if (core == "NA" || core == "NaN" || core == "nan") return missing_.add(core, line);
    ++all_;
    const support::Json value = support::Json::or_null(core);
    const bool is_number =
        value.raw().find_first_of("-0123456789") == 0 && base::parse_json(core).ok();
    if (is_number) return add_number(core, line);
    others_.add(cell, line);
    objects_ +=
        value.is(base::JsonKind::object) || (value.is(base::JsonKind::array) && core.contains('"'))
            ? 1
            : 0;
    if (core.size() > kWordBytesMax) return;
    const std::string lower = support::lowered(core);
    booleans_ += lower == "true" || lower == "false" ? 1 : 0;
    letters_ += core == "t" || core == "f" ? 1 : 0;
    if (core.find_first_of(kDigits) > 4) return;
    local_dates_ += is_local_date(core) ? 1 : 0;
    if (!core.contains(',') || !comma_number_json(core)) {
        formatted_ += is_formatted_number(std::string(core)) ? 1 : 0;
        return;
    }
    ++with_comma_;
    has_lossy_ |= is_code_with_comma(std::string(core));
    if (!is_grouped(core, ',')) commas_.add(core, line);
}

// Prices such as 12.50 and 3.25, but not the versions 3.10 and 3.11.
bool ColumnGuess::are_amounts() const {
    return with_cents_ == numbers_ && has_several_wholes_;
}

CellType ColumnGuess::type(char delimiter) const {
    if (all_ == 0) return missing_.count == 0 ? CellType::empty : CellType::text;
    if (booleans_ == all_) return CellType::boolean;
    if (numbers_ == all_)
        return altered_.count == 0 || are_amounts() ? CellType::number : CellType::text;
    const bool has_commas =
        commas_.count != 0 && numbers_ + with_comma_ == all_ && with_groups_ == with_point_;
    return has_commas && !has_lossy_ && delimiter != ',' ? CellType::decimal_comma : CellType::text;
}

std::string ColumnGuess::warning(std::string_view name, char delimiter) const {
    if (all_ == 0) return "";
    std::string out = type_warning(name, delimiter);
    if (missing_.count == 0 || type(delimiter) == CellType::text) return out;
    return cat(out, out.empty() ? "" : "; ", "line ", missing_.line, ": ", missing_.first, " in ",
               support::quote(name), " becomes null; --type '", name, "=text' keeps it");
}

std::string ColumnGuess::type_warning(std::string_view name, char delimiter) const {
    const std::string column = support::quote(name), option = cat("--type '", name, '=');
    const CellType chosen = type(delimiter);
    if (chosen == CellType::empty || chosen == CellType::boolean) return "";
    if (chosen == CellType::decimal_comma) {
        return cat("line ", commas_.line, ": ", column,
                   " is read as numbers with a decimal comma, such as ", commas_.first, "; ",
                   option, "text' keeps it as it is");
    }
    if (numbers_ == all_ && altered_.count != 0) {
        return cat("line ", altered_.line, ": ", column, " has ", altered_.first,
                   chosen == CellType::text
                       ? cat(", which a number would alter, so the whole column stays text; ",
                             option, "number' makes it numbers")
                       : cat(", and is read as amounts; ", option, "text' keeps the zeros"));
    }
    if (chosen == CellType::number) {
        if (delimiter != ';' || with_point_ == 0 || with_groups_ != with_point_) return "";
        return cat(column, " is read with decimal points; if they are between thousands, use ",
                   option, "decimal-comma'");
    }
    if (with_comma_ != 0 && numbers_ + with_comma_ == all_) {
        if (has_lossy_)
            return cat(column, " stays text, because numbers would alter its digits; ", option,
                       "decimal-comma' makes it numbers");
        return cat("line ", others_.line, ": ", column, " stays text, because the comma in ",
                   others_.first, " is ambiguous; use ", option,
                   "decimal-comma', or remove commas between thousands");
    }
    if (local_dates_ == all_) {
        return cat(column, " stays text, because the order of day and month in ", others_.first,
                   " is not certain; filters need dates such as 2024-01-31");
    }
    if (numbers_ + with_comma_ + formatted_ == all_) {
        return cat("line ", others_.line, ": ", column,
                   " stays text, because it has units or marks between thousands; ",
                   "remove these to import numbers");
    }
    if (letters_ == all_ || objects_ == all_)
        return cat(column, " stays text; ", option, letters_ == all_ ? "bool" : "json",
                   "' converts it");
    if (numbers_ <= others_.count) return "";
    return cat("line ", others_.line, ": ", column,
               " is not a number here, so the whole column is imported as text; to "
               "import numbers, correct such cells or leave them empty");
}

}  // namespace grape::cli::input
