// The types of the values in text files. Not thread-safe: plain values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace grape::cli::input {

enum class CellType : uint8_t { empty, text, number, boolean, json, decimal_comma, id, vector };
// By the name of the column.
using CellTypes = std::map<std::string, CellType, std::less<>>;

// The names are those of the option --type.
const char* name_of(CellType type);
std::optional<CellType> type_named(std::string_view name);

// Spreadsheets and pandas turn ids such as 17 into 17.0, and long ones into 1.23E+17.
bool is_real_id(std::string_view text);

// Whether a payload would lack some digits of a number in JSON.
bool is_rounded(std::string_view number);
// Returns the JSON for a text, or nothing if it is not of that type.
std::optional<std::string> json_of(std::string_view text, CellType type);

// Chooses the type of a column from all its cells.
class ColumnGuess {
  public:
    void add(std::string_view cell, uint64_t line);
    // Call this after the last cell.
    CellType type(char delimiter) const;
    // Returns what the user should know about the choice, or an empty text.
    std::string warning(std::string_view name, char delimiter) const;

  private:
    // Counts the cells with a property, and keeps the first.
    struct Cells {
        uint64_t count = 0, line = 0;
        std::string first;

        void add(std::string_view cell, uint64_t at);
    };

    void add_number(std::string_view cell, uint64_t line);
    bool are_amounts() const;
    std::string type_warning(std::string_view name, char delimiter) const;

    uint64_t all_ = 0, numbers_ = 0, booleans_ = 0, letters_ = 0, objects_ = 0;
    uint64_t with_cents_ = 0, with_point_ = 0, with_groups_ = 0, with_comma_ = 0;
    uint64_t formatted_ = 0, local_dates_ = 0;
    bool has_several_wholes_ = false;
    bool has_lossy_ = false;  // a number would lose digits
    std::string first_whole_;
    Cells missing_;  // NA and NaN, which `all_` does not count
    Cells others_;   // that are not numbers
    Cells altered_;  // numbers that would not be printed like this
    Cells commas_;   // numbers whose comma cannot be between thousands
};

}  // namespace grape::cli::input
