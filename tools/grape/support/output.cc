#include "tools/grape/support/output.h"

#include <algorithm>
#include <array>
#include <cstdio>
#include <numeric>

#include "core/base/system/command/environment.h"
#include "core/base/system/command/streams.h"
#include "core/base/utf8.h"
#include "tools/grape/support/failure.h"
#include "tools/grape/support/terminal.h"
#include "tools/grape/support/text.h"

namespace grape::cli::support {
namespace {

using base::system::command::Stream;

constexpr size_t kWaitingBytesMax = 1u << 16;
constexpr size_t kGap = 2;       // between columns
constexpr size_t kWidthMin = 8;  // columns are not shortened below this width

using Rows = std::vector<std::vector<std::string>>;

std::vector<size_t> widths_of(const Rows& rows) {
    std::vector<size_t> widths;
    for (const std::vector<std::string>& row : rows) {
        widths.resize(std::max(widths.size(), row.size()));
        for (size_t i = 0; i < row.size(); ++i) {
            widths[i] = std::max(widths[i], display_width(base::printable(row[i])));
        }
    }
    return widths;
}

// Narrows the widest columns until the table takes at most `columns` columns of the terminal.
void narrow(std::vector<size_t>& widths, size_t columns) {
    for (size_t& width : widths) width = std::min(width, columns);
    size_t total = std::accumulate(widths.begin(), widths.end(), kGap * (widths.size() - 1));
    while (total > columns) {
        size_t& widest = *std::max_element(widths.begin(), widths.end());
        if (widest <= kWidthMin) return;
        --widest;
        --total;
    }
}

std::string aligned(const std::vector<std::string>& row, const std::vector<size_t>& widths) {
    std::string text;
    for (size_t i = 0; i < row.size(); ++i) {
        const std::string cell = cut(base::printable(row[i]), widths[i]);
        text += cell;
        if (i + 1 < row.size()) text.append(widths[i] - display_width(cell) + kGap, ' ');
    }
    text.erase(text.find_last_not_of(' ') + 1);
    return text;
}

}  // namespace

Output::Output(bool json) : json_(json), columns_(terminal_columns(Stream::output)) {}

void Output::line(std::string_view text) {
    waiting_ += base::printable(text);
    waiting_ += '\n';
    if (waiting_.size() > kWaitingBytesMax) finish();
}

bool Output::has_styles() const {
    using base::system::command::variable;
    return !json_lines() && variable("TERM") != "dumb" && variable("NO_COLOR").value_or("").empty();
}

void Output::marked_line(const MarkedText& line) {
    for (size_t begin = 0, end = 0; begin < line.text.size(); begin = end) {
        end = std::min(line.marks.find_first_not_of(line.marks[begin], begin), line.text.size());
        const std::string part =
            base::printable(std::string_view(line.text).substr(begin, end - begin));
        waiting_ += line.marks[begin] == ' ' ? part : cat("\x1b[1m", part, "\x1b[0m");
    }
    this->line("");
}

void Output::page(std::string_view text) {
    waiting_ += text;
}

void Output::hint(std::string_view text) const {
    if (!json_) write_to_stderr(base::printable(text) + "\n");
}

void Output::table(const Rows& rows) {
    const std::vector<size_t> widths = widths_of(rows);
    for (const std::vector<std::string>& row : rows) line(aligned(row, widths));
}

void Output::fitted_table(const Rows& rows) {
    std::vector<size_t> widths = widths_of(rows);
    if (columns_ > 0) narrow(widths, columns_);
    for (const std::vector<std::string>& row : rows) line(aligned(row, widths));
}

void Output::timed_points(std::string_view done, unsigned long long points, double seconds) {
    line(json_ ? cat("{\"points\":", points, ",\"seconds\":", with_decimals(seconds, 3), "}")
               : cat(done, " ", points_text(points), " in ", with_decimals(seconds, 2), " s"));
}

void Output::finish() {
    if (discards_) waiting_.clear();
    if (const int error = base::system::command::write_all(handle_of(Stream::output), waiting_))
        throw system_failure("cannot write to", "stdout", error);
    waiting_.clear();
}

void write_to_stderr(std::string_view text) {
    base::system::command::write_all(handle_of(Stream::error), text);
}

std::string bytes_text(unsigned long long bytes) {
    constexpr std::array kUnits = {"kB", "MB", "GB", "TB", "PB", "EB"};
    if (bytes < 1000) return std::to_string(bytes) + " bytes";
    double size = static_cast<double>(bytes) / 1000;
    size_t unit = 0;
    for (; size >= 999.95 && unit + 1 < kUnits.size(); ++unit) size /= 1000;
    return cat(with_decimals(size, 1), " ", kUnits[unit]);
}

std::string with_decimals(double value, int decimals) {
    char text[64];  // enough for any float
    std::snprintf(text, sizeof(text), "%.*f", decimals, value);
    return text;
}

std::string grouped(unsigned long long number) {
    const std::string digits = std::to_string(number);
    std::string text;
    for (size_t i = 0; i < digits.size(); ++i) {
        if (i > 0 && (digits.size() - i) % 3 == 0) text.push_back(',');
        text.push_back(digits[i]);
    }
    return text;
}

std::string points_text(unsigned long long number) {
    return grouped(number) + (number == 1 ? " point" : " points");
}

}  // namespace grape::cli::support
