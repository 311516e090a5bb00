#include "tools/grape/support/progress.h"

#include <algorithm>
#include <chrono>
#include <cmath>

#include "core/base/system/command/streams.h"
#include "tools/grape/support/output.h"
#include "tools/grape/support/text.h"

namespace grape::cli::support {
namespace {

using base::system::command::Stream;

constexpr double kDrawSeconds = 0.1;
constexpr double kLogSeconds = 10;
constexpr size_t kBarWidth = 24;

double now_seconds() {
    return std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch())
        .count();
}

std::string percent(double part) {
    return std::to_string(static_cast<int>(part * 100)) + " %, ";
}

// "9 s", "2 min 5 s", "1 h 12 min".
std::string time_text(double seconds) {
    const auto whole = static_cast<uint64_t>(std::ceil(seconds));
    if (whole < 60) return cat(whole, " s");
    if (whole < 3600) return cat(whole / 60, " min ", whole % 60, " s");
    return cat(whole / 3600, " h ", whole / 60 % 60, " min");
}

}  // namespace

Progress::Progress(const char* command, uint64_t total, bool shown)
    : command_(command),
      total_(total),
      shown_(shown),
      terminal_(terminal_columns(Stream::error) != 0),
      started_(now_seconds()),
      last_shown_(started_) {}

double Progress::seconds() const {
    return now_seconds() - started_;
}

void Progress::update(uint64_t done, double part) {
    if (!shown_) return;
    const double now = now_seconds();
    if (terminal_) {
        if (!drawn_ || now - last_shown_ >= kDrawSeconds) draw(done, part, now);
    } else {
        log(done, part, now);
    }
}

std::string Progress::words(uint64_t done, double part, double now) const {
    const double seconds = now - started_;
    std::string text = grouped(done);
    if (total_ > 0) text += " of " + grouped(total_);
    text += " points";
    if (seconds > 0.001) {  // earlier, the rate would be meaningless
        text += ", " + grouped(static_cast<uint64_t>(static_cast<double>(done) / seconds)) + "/s";
    }
    if (part > 0 && part < 1 && seconds > 0)
        text += ", " + time_text(seconds / part * (1 - part)) + " left";
    return text;
}

void Progress::draw(uint64_t done, double part, double now) {
    std::string text;
    if (part >= 0) {
        const auto filled = static_cast<size_t>(std::min(part, 1.0) * kBarWidth);
        text = cat("[", std::string(filled, '#'));
        text += cat(std::string(kBarWidth - filled, '.'), "] ", percent(part));
    }
    text += words(done, part, now);
    // A wrapped line could not be overwritten.
    text.resize(std::min(text.size(), terminal_columns(Stream::error) - 1));
    write_to_stderr(cat("\r", text, "\x1b[K"));
    last_shown_ = now;
    drawn_ = true;
}

void Progress::log(uint64_t done, double part, double now) {
    const int quarter = static_cast<int>(part * 4);
    const bool first = part < 0 && !logged_;
    if (!first && quarter <= quarters_ && now - last_shown_ < kLogSeconds) return;
    quarters_ = std::max(quarter, quarters_);
    const std::string text = (part < 0 ? "" : percent(part)) + words(done, part, now);
    write_to_stderr(cat(command_, ": ", text, "\n"));
    last_shown_ = now;
    logged_ = true;
}

void Progress::clear() {
    if (drawn_) write_to_stderr("\r\x1b[K");
    drawn_ = false;
}

}  // namespace grape::cli::support
