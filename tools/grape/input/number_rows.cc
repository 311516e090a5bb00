#include "tools/grape/input/number_rows.h"

#include <algorithm>
#include <cfloat>
#include <cmath>
#include <utility>
#include <vector>

#include "core/base/system/command/streams.h"
#include "core/base/system/command/user_files.h"
#include "tools/grape/input/line_reader.h"

namespace grape::cli::input {
namespace {

// Returns the first cell that is not a number, if there is one.
std::optional<std::string> read_numbers(std::string_view line, std::vector<double>& out) {
    out.clear();
    constexpr std::string_view kDelimiters = ";\t, ";
    const char delimiter = *std::find_if(kDelimiters.begin(), kDelimiters.end() - 1,
                                         [&](char each) { return line.contains(each); });
    for (const std::string& cell : support::split(line, delimiter)) {
        if (delimiter == ' ' && cell.empty()) continue;
        const std::optional<double> number = support::parse_number<double>(support::trimmed(cell));
        if (!number || !(std::abs(*number) <= FLT_MAX)) return cell.substr(0, 40);
        out.push_back(*number);
    }
    return std::nullopt;
}

bool is_whole_number(double number) {
    return number == std::floor(number);
}

// pandas writes 0, 1, 2 as the header of a matrix.
bool is_numbered_header(std::string_view line, const std::vector<double>& row) {
    for (size_t i = 0; i < row.size(); ++i) {
        if (row[i] != static_cast<double>(i)) return false;
    }
    return line.find_first_of(".e") == line.npos;
}

support::Failure table_failure(const std::string& path, const std::string& reason) {
    return {support::Exit::usage,
            support::cat(path, ": ", reason,
                         "--vector-field must name the column with the vectors; if they are in "
                         "another file, import that file and name the CSV file with --payloads")};
}

}  // namespace

InputFile open_number_rows(const std::string& path) {
    namespace command = base::system::command;
    LineReader lines(path);
    std::string name, bytes(2 * sizeof(uint32_t), '\0');
    command::OwnedHandle file;
    const auto check = [&name](int error) {
        if (error != 0) throw support::system_failure("cannot write", name, error);
    };
    check(command::create_temporary(name, file));
    uint32_t rows = 0, dim = 0;
    bool begins_with_ids = true, has_fraction = false, has_header = false;
    std::vector<double> row;
    double last_id = -1;
    for (std::string_view line; lines.next(line);) {
        if (support::trimmed(line).empty() || line.starts_with('#')) continue;
        line = line.substr(0, line.find_last_not_of(" \t\r") + 1);
        if (const std::optional<std::string> cell = read_numbers(line, row)) {
            if (rows == 0) throw table_failure(path, "");
            throw lines.wrong("'", *cell, "' is not a number that fits float32");
        }
        if (rows == 0) {
            dim = static_cast<uint32_t>(row.size());
            has_header = is_numbered_header(line, row);
        }
        if (row.size() != dim) throw lines.wrong("has ", row.size(), " numbers, expected ", dim);
        if (++rows == 0) throw lines.wrong("the file has too many rows");
        begins_with_ids &= is_whole_number(row[0]) && row[0] > last_id;
        last_id = row[0];
        has_fraction |= !std::ranges::all_of(row, is_whole_number);
        for (const double each : row) {
            const auto element = static_cast<float>(each);
            bytes.append(reinterpret_cast<const char*>(&element), sizeof(element));
        }
        if (bytes.size() >= kReadBytes)
            check(command::write_all(file.get(), std::exchange(bytes, {})));
    }
    if (rows == 0) throw table_failure(path, "");
    if (has_fraction && has_header)
        throw table_failure(path,
                            "its first line looks like a header, so use --vector-field '*'; ");
    if (has_fraction && begins_with_ids && rows > 2)
        throw table_failure(
            path, "its first column looks like ids, so name the columns with --columns; ");
    check(command::write_all(file.get(), bytes));
    const uint32_t header[] = {rows, dim};
    const base::system::Bytes piece(reinterpret_cast<const uint8_t*>(header), sizeof(header));
    size_t written = 0;
    check(base::system::write(file.get(), 0, {&piece, 1}, written));
    return InputFile(path, std::move(file), sizeof(header) + uint64_t{rows} * dim * sizeof(float));
}

}  // namespace grape::cli::input
