#include "net/server/report/log.h"

#include <ctime>

#include "core/base/clock.h"
#include "core/base/json.h"
#include "core/base/utf8.h"

namespace grape::net::server::report {

using base::LogLevel;

namespace {

LogLevel level_of(std::string_view name) {
    return name == "error"  ? LogLevel::error
           : name == "warn" ? LogLevel::warning
           : name == "info" ? LogLevel::info
                            : LogLevel::debug;
}

std::string_view level_name(LogLevel level) {
    constexpr std::string_view kNames[] = {"error", "warn", "info", "debug"};
    return kNames[static_cast<size_t>(level) - 1];
}

bool is_empty(const Fields::value_type& field) {
    const auto* text = std::get_if<std::string_view>(&field.second);
    return text != nullptr && text->empty();
}

void write_field(const Fields::value_type& field, base::JsonWriter& out) {
    std::visit([&out](const auto& value) { out.value(value); }, field.second);
}

std::string text_of(const Fields& fields) {
    std::string text;
    for (const auto& field : fields) {
        if (is_empty(field)) continue;
        text += base::cat(' ', field.first, '=');
        base::JsonWriter out(text);
        write_field(field, out);
    }
    return text;
}

}  // namespace

Log::Log(const settings::Settings& settings, const settings::Program& program)
    : program_(program),
      level_(level_of(settings.log_level)),
      is_json_(settings.log_format == "json") {}

void Log::write(LogLevel level, std::string_view event, const Fields& fields) const {
    if (!shows(level)) return;
    const std::string now = time_text(base::Clock::system().wall_ms());
    std::string line;
    if (is_json_) {
        Fields all = {{"timestamp", now}, {"level", level_name(level)}, {"event", event}};
        all.insert(all.end(), fields.begin(), fields.end());
        line = json_line(all);
        line.pop_back();
    } else {
        line = base::printable(base::cat(now, ' ', level_name(level), ' ', event, text_of(fields)));
    }
    program_.log(level, line);
}

std::string json_line(const Fields& fields) {
    std::string line;
    base::JsonWriter out(line);
    out.begin_object();
    for (const auto& field : fields) {
        if (!is_empty(field)) write_field(field, out.key(field.first));
    }
    out.end_object();
    return base::printable(line) + '\n';
}

}  // namespace grape::net::server::report
