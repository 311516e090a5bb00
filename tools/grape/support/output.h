// Output writes results to stdout, as text or as JSON. Progress, hints and errors go to stderr. Not
// thread-safe.
//
// Invariants: control characters from a database are escaped, so that they cannot control the
// terminal.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace grape::cli::support {

struct MarkedText {
    std::string text;
    std::string marks;  // for each byte of the text, ^ or a space
};

class Output {
  public:
    explicit Output(bool json);
    // For a command that runs as a step of another one.
    static Output discarding() {
        Output out(true);
        out.discards_ = true;
        return out;
    }

    // Whether the option --json is given.
    bool json() const { return json_; }
    // Whether to print records, such as points, as JSON lines instead of a table: with --json, or
    // if stdout is not a terminal.
    bool json_lines() const { return json_ || columns_ == 0; }
    // Number of columns of the terminal, 0 if stdout is not a terminal.
    size_t columns() const { return columns_; }
    // Whether marked_line() shows its marks. TERM=dumb and NO_COLOR turn them off.
    bool has_styles() const;

    // Writes one line of text or JSON. Escapes control characters.
    void line(std::string_view text);
    // The same, with the marked parts in bold.
    void marked_line(const MarkedText& line);
    // Writes text unchanged, without escaping control characters.
    void page(std::string_view text);
    // Writes a hint for the user to stderr, except with --json.
    void hint(std::string_view text) const;
    // Writes rows with aligned columns. The first row is the header.
    void table(const std::vector<std::vector<std::string>>& rows);
    // Like table(), but shortens long cells so that the table fits the terminal.
    void fitted_table(const std::vector<std::vector<std::string>>& rows);
    // Writes the result of a command that has copied points: "exported 2 points in 0.01 s".
    void timed_points(std::string_view done, unsigned long long points, double seconds);
    // Flushes buffered text. Throws a Failure if stdout cannot be written.
    void finish();

  private:
    bool json_, discards_ = false;
    size_t columns_;
    std::string waiting_;
};

// Writes text unchanged, and ignores errors.
void write_to_stderr(std::string_view text);

// Returns "12.3 MB" or "17 bytes".
std::string bytes_text(unsigned long long bytes);
// Returns "0.50" for 0.5 and 2 decimals.
std::string with_decimals(double value, int decimals);
// Returns "1,234,567" for 1234567.
std::string grouped(unsigned long long number);
// Returns "1 point" or "2,000 points".
std::string points_text(unsigned long long number);

}  // namespace grape::cli::support
