// The program grape-server: reads the command line, runs a Server and handles signals.
#include <getopt.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>

#include "core/base/split.h"
#include "core/base/system/descriptors_posix.h"
#include "core/base/utf8.h"
#include "net/server/server.h"

namespace grape::net::server {
namespace {

using base::LogLevel;
using base::Result;
using base::Status;

constexpr int kExitFailure = 1, kExitUsage = 2;
// systemd does not restart after this, because each attempt with a wrong PIN can help to lock a
// token.
constexpr int kExitWrongKey = 78;

constexpr const char* kHelp = R"(usage: grape-server [OPTION...] [DIRECTORY]

Serves the database in DIRECTORY with Qdrant's REST and gRPC APIs, and creates it if necessary.

  --host ADDRESS     listen on this address (default: 127.0.0.1, or 0.0.0.0 if there is a key)
  --port N           the port for REST (default: 6333)
  --grpc-port N      the port for gRPC (default: 6334)
  --bootstrap LIST   found a cluster with the nodes at these addresses, such as db1,db2,db3:6335
  --join ADDRESS     join the cluster of the node at this address
  --peer-port N      the port for other nodes (default: 6335)
  --config FILE      read settings from this YAML file
  --set KEY=VALUE    change a setting, such as service.enable_tls=true; may be repeated
  --print-config     print and explain all settings, then exit
  --version          print the version
  --help             print this text

Environment variables such as GRAPE__SERVICE__API_KEY and QDRANT__SERVICE__API_KEY also change
settings. The nodes of a cluster need the same secret in GRAPE__CLUSTER__TOKEN.
GRAPE_KEY contains the key of an encrypted database; a new database is encrypted with it.
SIGHUP reloads keys and certificates. SIGTERM and SIGINT stop the server.
)";

enum class Task : uint8_t { serve, print_config, print_version, print_help };

struct CommandLine {
    Task task = Task::serve;
    settings::Sources sources;
};

Status apply_option(int letter, std::string_view value, CommandLine& out) {
    auto& changes = out.sources.command_line;
    if (letter == 'H') changes.emplace_back("service.host", value);
    if (letter == 'P') changes.emplace_back("service.http_port", value);
    if (letter == 'G') changes.emplace_back("service.grpc_port", value);
    if (letter == 'B') changes.emplace_back("cluster.bootstrap", value);
    if (letter == 'J') changes.emplace_back("cluster.join", value);
    if (letter == 'N') changes.emplace_back("cluster.p2p.port", value);
    if (letter == 'C') out.sources.file = value;
    if (letter == 'p') out.task = Task::print_config;
    if (letter == 'v') out.task = Task::print_version;
    if (letter == 'h') out.task = Task::print_help;
    if (letter != 'S') return {};
    if (value.find('=') == value.npos) return Status::make_invalid("--set: expected KEY=VALUE");
    const std::string_view key = base::take_until('=', value);
    changes.emplace_back(key, value);
    return {};
}

Result<CommandLine> read_command_line(int count, char** words) {
    static constexpr option kOptions[] = {
        {"host", required_argument, nullptr, 'H'},
        {"port", required_argument, nullptr, 'P'},
        {"grpc-port", required_argument, nullptr, 'G'},
        {"bootstrap", required_argument, nullptr, 'B'},
        {"join", required_argument, nullptr, 'J'},
        {"peer-port", required_argument, nullptr, 'N'},
        {"config", required_argument, nullptr, 'C'},
        {"config-path", required_argument, nullptr, 'C'},  // Qdrant's name
        {"set", required_argument, nullptr, 'S'},
        {"print-config", no_argument, nullptr, 'p'},
        {"version", no_argument, nullptr, 'v'},
        {"help", no_argument, nullptr, 'h'},
        {}};
    CommandLine out;
    for (int letter = 0; (letter = ::getopt_long(count, words, "h", kOptions, nullptr)) != -1;) {
        if (letter == '?') return Status::make_invalid("--help lists the options");
        GRAPE_TRY(apply_option(letter, optarg != nullptr ? optarg : "", out));
    }
    if (optind + 1 < count) return Status::make_invalid("expected only one directory");
    if (optind < count)
        out.sources.command_line.emplace_back("storage.storage_path", words[optind]);
    for (char** each = environ; *each != nullptr; ++each) out.sources.environment.push_back(*each);
    return out;
}

int report_error(const Status& status, int exit_code) {
    std::fprintf(stderr, "grape-server: %s\n", base::printable(status.message()).c_str());
    return exit_code;
}

Status reload(Server& server, const settings::Sources& sources, const settings::Settings& running,
              const report::Log& log) {
    // A second read of a pipe would block, or return a configuration without its keys.
    if (std::error_code ignored; std::filesystem::is_fifo(sources.file, ignored))
        return Status::make_invalid(sources.file, ": a pipe cannot be read again");
    GRAPE_ASSIGN(const settings::Loaded loaded, settings::load(sources, &running));
    for (const std::string& each : loaded.warnings) log.write(LogLevel::warning, each);
    return server.reload(loaded.settings);
}

// Tells systemd that the server accepts requests, if it has started the server: see sd_notify(3).
void announce_to_systemd() {
    constexpr std::string_view kMessage = "READY=1";
    const char* const variable = std::getenv("NOTIFY_SOCKET");
    const std::string_view path = variable != nullptr ? variable : "";
    sockaddr_un address = {};
    if (path.empty() || path.size() > sizeof(address.sun_path)) return;
    address.sun_family = AF_UNIX;
    path.copy(address.sun_path, path.size());
    if (path.front() == '@') address.sun_path[0] = '\0';
    const int descriptor = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (descriptor < 0) return;
    ::sendto(descriptor, kMessage.data(), kMessage.size(), 0,
             reinterpret_cast<const sockaddr*>(&address),
             static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + path.size()));
    ::close(descriptor);
}

// Returns the next signal. Meanwhile it renews the certificates.
int wait_for(const sigset_t& signals, const settings::Settings& settings, Server& server,
             const report::Log& log) {
    const timespec pause = {static_cast<time_t>(settings.tls_reload_s), 0};
    const bool renews = settings.enable_tls && settings.tls_reload_s != 0;
    for (;;) {
        const int number = ::sigtimedwait(&signals, nullptr, renews ? &pause : nullptr);
        if (number > 0) return number;
        if (errno != EAGAIN) continue;
        if (const Status status = server.renew_certificates(); !status.ok())
            log.write(LogLevel::error, "certificates not renewed", {{"error", status.message()}});
    }
}

Status serve(const settings::Loaded& loaded, const settings::Sources& sources) {
    sigset_t signals;
    sigemptyset(&signals);
    for (const int each : {SIGHUP, SIGINT, SIGTERM}) sigaddset(&signals, each);
    ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
    std::signal(SIGPIPE, SIG_IGN);
    std::signal(SIGXFSZ, SIG_IGN);

    const report::Log log(loaded.settings);
    for (const std::string& key : loaded.ignored) {
        log.write(LogLevel::warning, "unknown setting ignored", {{"key", key}});
    }
    for (const std::string& each : loaded.warnings) log.write(LogLevel::warning, each);
    Server server(loaded.settings);
    GRAPE_TRY(server.start());
    announce_to_systemd();
    while (wait_for(signals, loaded.settings, server, log) == SIGHUP) {
        const Status status = reload(server, sources, loaded.settings, log);
        log.write(status.ok() ? LogLevel::info : LogLevel::error,
                  status.ok() ? "reloaded" : "not reloaded", {{"error", status.message()}});
    }
    log.write(LogLevel::info, "stopping");
    // A second signal ends the process at once, which loses no acknowledged write.
    sigdelset(&signals, SIGHUP);
    ::pthread_sigmask(SIG_UNBLOCK, &signals, nullptr);
    return server.stop();
}

int run_program(int count, char** words) {
    const Result<CommandLine> line = read_command_line(count, words);
    if (!line.ok()) return report_error(line.status(), kExitUsage);
    if (line->task == Task::print_help || line->task == Task::print_version) {
        std::fputs(line->task == Task::print_help ? kHelp : "grape-server " GRAPE_VERSION "\n",
                   stdout);
        return 0;
    }
    const Result<settings::Loaded> loaded = settings::load(line->sources);
    if (!loaded.ok()) return report_error(loaded.status(), kExitUsage);
    if (line->task == Task::print_config) {
        for (const std::string& each : loaded->warnings)
            std::fprintf(stderr, "warning: %s\n", base::printable(each).c_str());
        std::fputs(settings::describe(loaded->settings).c_str(), stdout);
        return 0;
    }
    if (loaded->settings.storage_path.empty()) {
        return report_error(Status::make_invalid("the directory of the database is required"),
                            kExitUsage);
    }
    const Status status = serve(*loaded, line->sources);
    if (status.code() == base::Code::key && std::getenv("NOTIFY_SOCKET") != nullptr)
        return report_error(status, kExitWrongKey);
    return status.ok() ? 0 : report_error(status, kExitFailure);
}

}  // namespace
}  // namespace grape::net::server

int main(int count, char** words) {
    grape::base::system::occupy_closed_streams();  // for the descriptors of libuv
    return grape::net::server::run_program(count, words);
}
