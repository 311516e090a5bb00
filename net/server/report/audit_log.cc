#include "net/server/report/audit_log.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "core/base/clock.h"

namespace grape::net::server::report {

using base::Status;

namespace {

constexpr std::string_view kPrefix = "audit-", kSuffix = ".log";
constexpr size_t kDateBytes = std::string_view("2026-12-25").size();
constexpr uint64_t kStrangersPerMinuteMax = 60;

}  // namespace

AuditLog::AuditLog(const settings::Settings& settings, const Log& log)
    : directory_(settings.audit_path),
      database_(settings.storage_path),
      files_max_(settings.audit_files_max),
      log_(log) {}

Status AuditLog::open() {
    const base::MutexLock lock(mutex_);
    return use_file_of(time_text(base::Clock::system().wall_ms()));
}

void AuditLog::write(Fields fields) {
    const base::MutexLock lock(mutex_);
    const std::string now = time_text(base::Clock::system().wall_ms());
    fields.emplace(fields.begin(), "timestamp", now);
    const Status status = append(now, json_line(fields));
    if (!std::exchange(is_failing_, !status.ok()) && !status.ok()) {
        log_.write(base::LogLevel::error, "cannot write the audit log",
                   {{"error", status.message()}});
    }
}

void AuditLog::write_stranger(Fields fields) {
    {
        const base::MutexLock lock(mutex_);
        const uint64_t minute = base::Clock::system().monotonic_us() / 60'000'000;
        if (std::exchange(minute_, minute) != minute) strangers_in_minute_ = 0;
        if (++strangers_in_minute_ > kStrangersPerMinuteMax) {
            ++omitted_;
            return;
        }
        if (omitted_ != 0) fields.emplace_back("omitted", std::exchange(omitted_, 0));
    }
    write(std::move(fields));
}

base::Result<uint64_t> AuditLog::size_bytes() const {
    GRAPE_ASSIGN(const std::vector<std::string> names, base::list_directory(directory_, nullptr));
    uint64_t sum = 0;
    for (const std::string& name : names) {
        std::error_code error;  // for a folder, or a file that has just been deleted
        const uint64_t size = std::filesystem::file_size(base::cat(directory_, "/", name), error);
        if (!error) sum += size;
    }
    return sum;
}

Status AuditLog::use_file_of(std::string_view now) {
    const std::string name = base::cat(kPrefix, now.substr(0, kDateBytes), kSuffix);
    if (file_.is_open() && file_.path().ends_with(name)) return {};
    const base::Path folder = base::Path(directory_).for_copy_of(database_);
    base::restrict_permissions(folder / name);
    base::Result<base::File> file =
        base::File::open(folder / name, base::File::Mode::change, nullptr);
    if (file.status().code() == base::Code::not_found) {
        file = base::create_in(folder, name, nullptr);
    }
    GRAPE_ASSIGN(file_, std::move(file));
    return delete_old_files();
}

Status AuditLog::delete_old_files() const {
    GRAPE_ASSIGN(std::vector<std::string> names, base::list_directory(directory_, nullptr));
    std::erase_if(names, [](const std::string& name) {
        return !name.starts_with(kPrefix) || !name.ends_with(kSuffix) ||
               name.size() != kPrefix.size() + kDateBytes + kSuffix.size();
    });
    std::sort(names.begin(), names.end());
    for (size_t i = 0; i + files_max_ < names.size(); ++i) {
        GRAPE_TRY(base::remove_file(base::cat(directory_, "/", names[i]), nullptr));
    }
    return {};
}

Status AuditLog::append(std::string_view now, std::string_view line) {
    GRAPE_TRY(use_file_of(now));
    GRAPE_ASSIGN(const uint64_t size, file_.size());
    return file_.write_at(size, base::as_bytes(line));
}

}  // namespace grape::net::server::report
