// The functions of grape/server.h. A grape_server keeps the sources of its settings for reloads,
// and renews the certificates on a thread of its own.
#include "capi/include/grape/server.h"

#include <filesystem>

#include "capi/options.h"
#include "core/base/nomem.h"
#include "core/base/split.h"
#include "core/base/system/float_mode.h"
#include "core/base/utf8.h"
#include "net/server/old_secrets.h"
#include "net/server/server.h"

using grape::base::LogLevel;
using grape::base::MutexLock;
using grape::base::Status;
namespace base = grape::base;
namespace net = grape::net::server;

struct grape_server {
  public:
    Status create(const grape_server_options* given);
    Status start() GRAPE_EXCLUDES(mutex_);
    Status reload() GRAPE_EXCLUDES(mutex_);
    Status stop() GRAPE_EXCLUDES(mutex_);

    std::string error, described, url;

  private:
    Status read_sources(const grape_server_options& options);
    Status load_again() GRAPE_REQUIRES(mutex_);
    void renew_certificates() GRAPE_EXCLUDES(mutex_);

    net::settings::Sources sources_;
    net::settings::Loaded loaded_;
    net::settings::Program program_;
    std::optional<net::report::Log> log_;  // set if the server can be started
    base::Mutex mutex_;
    base::Condition changed_;
    std::unique_ptr<net::Server> server_ GRAPE_GUARDED_BY(mutex_);
    base::Thread renewer_;
};

namespace {

net::settings::Program program_of(const grape_server_options& options) {
    net::settings::Program out;
    out.owns_process = (options.flags & GRAPE_SERVER_OWNS_PROCESS) != 0;
    out.log = [options](LogLevel level, const std::string& line) {
        if (options.log != nullptr)
            options.log(options.ctx, static_cast<int32_t>(level), line.c_str());
    };
    out.is_stopping = [options] {
        return options.is_stopping != nullptr && options.is_stopping(options.ctx) != 0;
    };
    out.on_failure = [options](const Status& failure) {
        if (options.on_failure != nullptr)
            options.on_failure(options.ctx, failure.message().c_str());
    };
    return out;
}

template <typename Work>
grape_status call(grape_server* server, const Work& work) noexcept {
    if (server == nullptr) return GRAPE_E_INVALID;
    const base::system::DefaultFloatMode float_mode;
    try {
        server->error.clear();
        const Status status = work();
        server->error = base::printable(status.message());
        return static_cast<grape_status>(status.code());
    } catch (const std::bad_alloc&) {
        server->error = "out of memory";  // fits into the string itself
        return GRAPE_E_NOMEM;
    } catch (...) {
        server->error = "internal error";
        return GRAPE_E_INTERNAL;
    }
}

}  // namespace

Status grape_server::read_sources(const grape_server_options& options) {
    sources_.is_stored_secret = net::is_stored_secret;
    if (options.config_path != nullptr) sources_.file = options.config_path;
    for (const char* const* each = options.environment; each != nullptr && *each != nullptr; ++each)
        sources_.environment.emplace_back(*each);
    for (const char* const* each = options.settings; each != nullptr && *each != nullptr; ++each) {
        std::string_view value = *each;
        if (!value.contains('='))
            return Status::make_invalid("options.settings: expected KEY=VALUE");
        const std::string_view key = base::take_until('=', value);
        sources_.command_line.emplace_back(key, value);
    }
    return {};
}

Status grape_server::create(const grape_server_options* given) {
    if (given == nullptr) return Status::make_invalid("options: must not be NULL");
    GRAPE_TRY(grape::capi::check_size(*given, "grape_server_options"));
    const grape_server_options options = grape::capi::copy_options(given);
    if ((options.flags & ~uint32_t{GRAPE_SERVER_OWNS_PROCESS | GRAPE_SERVER_ONLY_SETTINGS}) != 0)
        return Status::make_unsupported("options.flags: not supported by this version");
    base::system::reserve_standard_streams();  // for the descriptors of libuv
    program_ = program_of(options);
    GRAPE_TRY(read_sources(options));
    GRAPE_ASSIGN(loaded_, net::settings::load(sources_));
    described = net::settings::describe(loaded_.settings);
    if ((options.flags & GRAPE_SERVER_ONLY_SETTINGS) != 0) {
        for (const std::string& each : loaded_.warnings)
            program_.log(LogLevel::warning, base::printable(each));
        return {};
    }
    if (loaded_.settings.storage_path.empty())
        return Status::make_invalid("the directory of the database is required");
    log_.emplace(loaded_.settings, program_);
    for (const std::string& key : loaded_.ignored)
        log_->write(LogLevel::warning, "unknown setting ignored", {{"key", key}});
    for (const std::string& each : loaded_.warnings) log_->write(LogLevel::warning, each);
    return {};
}

Status grape_server::start() {
    if (!log_) return Status::make_invalid("server: has no valid settings for a start");
    const MutexLock lock(mutex_);
    if (server_ != nullptr) return Status::make_busy("server: is running already");
    auto started = std::make_unique<net::Server>(loaded_.settings, program_);
    GRAPE_TRY(started->start());
    if (loaded_.settings.enable_tls && loaded_.settings.tls_reload_s != 0)
        GRAPE_TRY(renewer_.start("grape-renew", [this] { renew_certificates(); }));
    server_ = std::move(started);
    url = server_->url();
    return {};
}

void grape_server::renew_certificates() {
    const std::chrono::seconds pause(loaded_.settings.tls_reload_s);
    const MutexLock lock(mutex_);
    while (server_ != nullptr) {
        changed_.wait_for(mutex_, pause);
        net::Server* const server = server_.get();
        if (server == nullptr) return;
        static_cast<void>(base::catch_nomem([&] {
            const Status status = server->renew_certificates();
            if (!status.ok())
                log_->write(LogLevel::error, "certificates not renewed",
                            {{"error", status.message()}});
            return Status();
        }));
    }
}

Status grape_server::load_again() {
    // A second read of a pipe would block, or return a configuration without its keys.
    if (std::error_code ignored; std::filesystem::is_fifo(sources_.file, ignored))
        return Status::make_invalid(sources_.file, ": a pipe cannot be read again");
    GRAPE_ASSIGN(const net::settings::Loaded loaded, net::settings::load(sources_));
    for (const std::string& each : loaded.warnings) log_->write(LogLevel::warning, each);
    return server_->reload(loaded.settings);
}

Status grape_server::reload() {
    const MutexLock lock(mutex_);
    if (server_ == nullptr) return Status::make_closed("server: is not running");
    Status status = load_again();
    log_->write(status.ok() ? LogLevel::info : LogLevel::error,
                status.ok() ? "reloaded" : "not reloaded", {{"error", status.message()}});
    return status;
}

Status grape_server::stop() {
    std::unique_ptr<net::Server> running;
    {
        const MutexLock lock(mutex_);
        running.swap(server_);
        changed_.notify_one();
    }
    if (renewer_.running()) renewer_.join();
    url.clear();
    if (running == nullptr) return {};
    log_->write(LogLevel::info, "stopping");
    return running->stop();
}

grape_status grape_server_create(const grape_server_options* options, grape_server** out) noexcept {
    if (out == nullptr) return GRAPE_E_INVALID;
    *out = new (std::nothrow) grape_server();
    return *out == nullptr ? GRAPE_E_NOMEM : call(*out, [&] { return (*out)->create(options); });
}

const char* grape_server_error(const grape_server* server) noexcept {
    return server == nullptr ? "out of memory" : server->error.c_str();
}

const char* grape_server_settings(const grape_server* server) noexcept {
    return server == nullptr ? "" : server->described.c_str();
}

grape_status grape_server_start(grape_server* server) noexcept {
    return call(server, [server] { return server->start(); });
}

const char* grape_server_url(const grape_server* server) noexcept {
    return server == nullptr ? "" : server->url.c_str();
}

grape_status grape_server_reload(grape_server* server) noexcept {
    return call(server, [server] { return server->reload(); });
}

grape_status grape_server_stop(grape_server* server) noexcept {
    return call(server, [server] { return server->stop(); });
}

void grape_server_free(grape_server* server) noexcept {
    grape_server_stop(server);
    delete server;
}
