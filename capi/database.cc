// grape_open() and grape_close().

#include <algorithm>
#include <memory>
#include <utility>

#include "capi/guard.h"
#include "capi/handle.h"
#include "capi/operation_of.h"
#include "capi/options.h"
#include "capi/remote/server_link.h"
#include "capi/requests.h"
#include "core/base/json.h"
#include "core/base/limits.h"
#include "core/base/system/machine.h"
#include "core/base/system/process.h"
#include "core/base/utf8.h"
#include "core/engine/archive/binding.h"
#include "storage/crypto/placeholder.h"

namespace grape::capi {
namespace {

using base::Result;
using base::Status;

Status set_path(const char* path, uint64_t flags, engine::OpenOptions& options) {
    const bool in_memory = (flags & GRAPE_OPEN_IN_MEMORY) != 0;
    options.shared = (flags & GRAPE_OPEN_SHARED) != 0;
    if (in_memory && path != nullptr && *path != '\0') {
        return Status::make_invalid("path: must be NULL or empty with GRAPE_OPEN_IN_MEMORY");
    }
    if (in_memory && options.shared) {
        return Status::make_invalid(
            "options.flags: GRAPE_OPEN_SHARED is not possible with GRAPE_OPEN_IN_MEMORY");
    }
    const bool read_only = (flags & GRAPE_OPEN_READ_ONLY) != 0;
    if (in_memory && read_only) {
        return Status::make_invalid(
            "options.flags: a database in memory cannot be opened read-only");
    }
    if (in_memory) return {};
    GRAPE_TRY(check_path(path));
    options.path = read_only ? base::Path(path).read_only() : path;
    // Each reader opens the files itself.
    if (read_only || engine::is_always_read_only(path)) options.shared = false;
    if (!options.shared) return {};
    // Other processes get messages with this path, and may have another working directory.
    GRAPE_ASSIGN(options.path, absolute_path(path));
    return {};
}

Result<engine::OpenOptions> engine_options(const char* path, const grape_open_options& given) {
    engine::OpenOptions options;
    GRAPE_TRY(set_path(path, given.flags, options));
    options.create_if_missing = (given.flags & GRAPE_OPEN_MUST_EXIST) == 0;
    options.background = (given.flags & GRAPE_OPEN_NO_BACKGROUND) == 0;
    options.automatic_fields = (given.flags & GRAPE_OPEN_NO_AUTOMATIC_INDEXES) == 0;
    if (given.durability != 0) {
        options.durability = static_cast<request::Durability>(given.durability);
    }
    options.memory_bytes_max = given.memory_bytes_max;
    if (given.group_delay_ms != 0) options.group_delay_ms = given.group_delay_ms;
    GRAPE_ASSIGN(options.key, read_key(given.key));
    if (options.create_if_missing && !options.path.is_read_only() &&
        !base::exists(options.path / "KEYS") && !engine::is_always_read_only(options.path.text()))
        GRAPE_TRY(storage::crypto::check_new_key(options.key));
    if (given.archive != nullptr) {
        if (*given.archive == '\0' || !base::is_utf8(given.archive))
            return Status::make_invalid("archive: must be UTF-8, and not empty");
        // A shared handle may open the database much later.
        GRAPE_ASSIGN(options.archive, given.archive == engine::archive::kOff
                                          ? std::string(given.archive)
                                          : absolute_place(given.archive));
    }
    options.has_low_priority = (given.flags & GRAPE_OPEN_LOW_PRIORITY) != 0;
    options.build_threads_max = given.build_threads_max;
    options.warm_up = (given.flags & GRAPE_OPEN_WARM_UP) != 0;
    if (given.on_state == nullptr) return options;
    options.on_state = [on_state = given.on_state, ctx = given.log_ctx](engine::State state) {
        on_state(ctx, static_cast<int32_t>(state));
    };
    return options;
}

bool is_on_server(const char* path, const grape_open_options& given) {
    return path != nullptr && remote::is_url(path) && (given.flags & GRAPE_OPEN_IN_MEMORY) == 0;
}

// Only the process that has a shared database open sends its changes. This handle may be the next.
Status join_archive(shared::Session& session, const std::string& wanted) {
    OperationOf<CheckHealth> operation;
    shared::Stopper stopper(session);
    if (Status asked = session.run(operation, stopper); !asked.ok())
        return wanted.empty() ? Status() : asked;
    GRAPE_ASSIGN(const base::JsonValue report, base::parse_json(operation.call.report.bytes()));
    const base::JsonValue* const archive = report.find("archive");
    const base::JsonValue* const option = archive != nullptr ? archive->find("option") : nullptr;
    const std::string used = option != nullptr ? option->as_string() : "";
    const auto place_of = [](const std::string& text) {
        const std::string place = text.substr(0, text.find('?'));
        return place.substr(0, place.find_last_not_of('/') + 1);
    };
    if (wanted.empty()) session.inherit_archive(used);
    if (wanted.empty() || place_of(wanted) == place_of(used) ||
        (used.empty() && wanted == engine::archive::kOff))
        return {};
    return Status::make_busy("archive: another handle has the database open with ",
                             used.empty() ? "none" : place_of(used));
}

Result<std::unique_ptr<shared::Session>> open_session(const char* path,
                                                      const grape_open_options& given,
                                                      const LogSink& log) {
    if (!is_on_server(path, given)) {
        GRAPE_ASSIGN(engine::OpenOptions options, engine_options(path, given));
        options.logger = log.logger();
        const std::string archive = options.archive;
        GRAPE_ASSIGN(std::unique_ptr<shared::Session> session,
                     shared::Session::open(std::move(options), make_operation));
        if (session->database() == nullptr) GRAPE_TRY(join_archive(*session, archive));
        return session;
    }
    if (given.archive != nullptr)
        return Status::make_invalid("archive: not allowed with a URL; set it in the server");
    GRAPE_TRY(check_path(path));
    GRAPE_ASSIGN(remote::Url url, remote::read_url(path, given.key != nullptr ? given.key : ""));
    GRAPE_ASSIGN(std::unique_ptr<shared::Link> link, remote::connect(std::move(url), given));
    return std::make_unique<shared::Session>(std::move(link));
}

uint32_t submit_waiting_max(const grape_open_options& given) {
    return given.submit_waiting_max != 0 ? given.submit_waiting_max : 4096;
}

// The pool starts its threads when requests are submitted, so an unused pool costs nothing.
void make_pools(const grape_open_options& given, bool waits_for_server, OpenDatabase& opened) {
    base::ThreadPool::Options options;
    options.threads_max =
        given.submit_threads_max != 0
            ? given.submit_threads_max
            : std::min(base::system::usable_machine().cores, base::limits::submit_threads_max);
    constexpr uint32_t kServerThreadsMin = 32;
    if (waits_for_server && given.submit_threads_max == 0)
        options.threads_max = std::max(options.threads_max, kServerThreadsMin);
    options.waiting_max = submit_waiting_max(given);
    opened.pool = std::make_unique<base::ThreadPool>(options);
    if (given.submit_threads_max != 0 || !base::system::kHasThreads) return;
    constexpr uint32_t kSlowThreadsMin = 64;  // embedders often wait for a service
    options.threads_max = std::max(options.threads_max, kSlowThreadsMin);
    options.ticket_offset = uint64_t{1} << 52;  // exact in JavaScript
    opened.slow_pool = std::make_unique<base::ThreadPool>(options);
}

Status open(const char* path, const grape_open_options* given, const grape_open_options& copy,
            std::unique_ptr<LogSink> log, grape_db** out) {
    GRAPE_TRY(check_options(given, copy));
    GRAPE_ASSIGN(Claim claim, Claim::take());
    auto opened = std::make_unique<OpenDatabase>();
    opened->log = std::move(log);
    opened->process = base::system::process_id();
    opened->close_timeout_ms = copy.close_timeout_ms;
    opened->completions = std::make_unique<CompletionQueue>(submit_waiting_max(copy));
    make_pools(copy, is_on_server(path, copy), *opened);
    GRAPE_ASSIGN(opened->session, open_session(path, copy, *opened->log));
    *out = claim.publish(std::move(opened));
    return {};
}

// Creates the LogSink, which releases the log callback's context when it is destroyed. If there is
// no memory for a LogSink, releases the context here, because grape_open() promises to release it
// exactly once.
std::unique_ptr<LogSink> make_sink(const grape_open_options& options) {
    try {
        return std::make_unique<LogSink>(options);
    } catch (const std::bad_alloc&) {
        if (options.log_ctx_free != nullptr) options.log_ctx_free(options.log_ctx);
        throw;
    }
}

}  // namespace
}  // namespace grape::capi

using grape::base::Status;

grape_status grape_open(const char* path, const grape_open_options* options, grape_db** out,
                        grape_error* error) noexcept {
    if (out != nullptr) *out = nullptr;
    return grape::capi::guard(error, [&]() -> Status {
        const grape_open_options copy = grape::capi::copy_options(options);
        auto log = grape::capi::make_sink(copy);
        if (out == nullptr) return grape::capi::null_argument("out");
        return grape::capi::open(path, options, copy, std::move(log), out);
    });
}

grape_status grape_close(grape_db* db, grape_error* error) noexcept {
    return grape::capi::guard(error, [&]() -> Status {
        if (db == nullptr) return {};
        GRAPE_ASSIGN(grape::capi::Call call, grape::capi::Call::enter(db));
        return call.close();
    });
}

grape_status grape_release_memory(grape_db* db, grape_error* error) noexcept {
    return grape::capi::guard(error, [&]() -> Status {
        GRAPE_ASSIGN(const grape::capi::Call call, grape::capi::Call::enter(db));
        grape::engine::Database* const database = call.session().database();
        Status released = database == nullptr ? Status() : database->release_memory();
        grape::base::system::release_free_memory();
        return released;
    });
}
