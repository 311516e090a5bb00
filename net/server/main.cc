// The program grape-server: reads the command line, runs a server through grape/server.h and
// handles signals.
#include <getopt.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "capi/include/grape/server.h"

namespace grape::net::server {
namespace {

constexpr int kExitFailure = 1, kExitUsage = 2;
// systemd does not restart after this, because each attempt with a wrong PIN can help to lock a
// token.
constexpr int kExitWrongKey = 78;

constexpr const char* kHelp = R"(usage: grape-server [OPTION...] [DIRECTORY]

Serves the database in DIRECTORY with Qdrant's REST and gRPC APIs, and creates it if necessary.

  --host ADDRESS     listen on this address (default: 127.0.0.1; 0.0.0.0 with a key and TLS)
  --port N           the port for REST (default: 6333)
  --grpc-port N      the port for gRPC (default: 6334)
  --bootstrap LIST   found a cluster with the nodes at these addresses, such as db1,db2,db3:6335
  --join ADDRESS     join the cluster of the node at this address
  --lost-nodes IDS   recover a cluster that has lost these nodes for good, such as 2,3
  --peer-port N      the port for other nodes (default: 6335)
  --uri URL          as in Qdrant: this node; founds a cluster, unless --bootstrap has a URL to join
  --snapshot FILE:COLLECTION
                     restore a snapshot before the first request; may be repeated
  --storage-snapshot FILE
                     restore all collections of a snapshot before the first request
  --force-snapshot   let these two options replace collections
  --config FILE      read settings from this YAML file
  --set KEY=VALUE    change a setting, such as service.enable_tls=true; may be repeated
  --archive ADDRESS  send all changes to this folder or s3:// address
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
    const char* config_path = nullptr;
    std::vector<std::string> settings = {};
    std::string snapshots = {};
    const char* mistake = nullptr;
};

void apply_option(int letter, const char* value, CommandLine& out) {
    const auto set = [&](const char* key) { out.settings.push_back(std::string(key) + value); };
    if (letter == 'H') set("service.host=");
    if (letter == 'P') set("service.http_port=");
    if (letter == 'G') set("service.grpc_port=");
    if (letter == 'B') set("cluster.bootstrap=");
    if (letter == 'J') set("cluster.join=");
    if (letter == 'L') set("cluster.lost_nodes=");
    if (letter == 'U') set("cluster.uri=");
    if (letter == 'R') {
        out.snapshots.append(out.snapshots.empty() ? "storage.restore=" : ",").append(value);
        out.settings.push_back(out.snapshots);
    }
    if (letter == 'A') set("storage.restore_all=");
    if (letter == 'I') set("storage.archive=");
    if (letter == 'F') set("storage.restore_replaces=true");
    if (letter == 'N') set("cluster.p2p.port=");
    if (letter == 'D') set("storage.storage_path=");
    if (letter == 'S') set("");
    if (letter == 'C' && (out.config_path != nullptr || *value == '\0'))
        out.mistake = "--config: expected one file";
    if (letter == 'C') out.config_path = value;
    if (letter == 'p') out.task = Task::print_config;
    if (letter == 'v') out.task = Task::print_version;
    if (letter == 'h') out.task = Task::print_help;
    if (letter == '?') out.mistake = "--help lists the options";
    if (letter == 'S' && out.settings.back().find('=') == std::string::npos)
        out.mistake = "--set: expected KEY=VALUE";
}

CommandLine read_command_line(int count, char** words) {
    static constexpr option kOptions[] = {
        {"host", required_argument, nullptr, 'H'},
        {"port", required_argument, nullptr, 'P'},
        {"grpc-port", required_argument, nullptr, 'G'},
        {"bootstrap", required_argument, nullptr, 'B'},
        {"join", required_argument, nullptr, 'J'},
        {"lost-nodes", required_argument, nullptr, 'L'},
        {"peer-port", required_argument, nullptr, 'N'},
        {"uri", required_argument, nullptr, 'U'},
        {"snapshot", required_argument, nullptr, 'R'},
        {"storage-snapshot", required_argument, nullptr, 'A'},
        {"archive", required_argument, nullptr, 'I'},
        {"force-snapshot", no_argument, nullptr, 'F'},
        {"disable-telemetry", no_argument, nullptr, 'T'},  // for Qdrant's scripts; Grape sends none
        {"config", required_argument, nullptr, 'C'},
        {"config-path", required_argument, nullptr, 'C'},  // Qdrant's name
        {"set", required_argument, nullptr, 'S'},
        {"print-config", no_argument, nullptr, 'p'},
        {"version", no_argument, nullptr, 'v'},
        {"help", no_argument, nullptr, 'h'},
        {}};
    CommandLine out;
    for (int letter = 0; (letter = ::getopt_long(count, words, "h", kOptions, nullptr)) != -1;) {
        apply_option(letter, optarg != nullptr ? optarg : "", out);
        if (out.mistake != nullptr) return out;
    }
    if (optind + 1 < count) out.mistake = "expected only one directory";
    if (optind < count) apply_option('D', words[optind], out);
    return out;
}

int report_error(const char* message, int exit_code) {
    std::fprintf(stderr, "grape-server: %s\n", message);
    return exit_code;
}

// One call, so that lines do not mix.
void print_line(void*, int32_t, const char* line) {
    const std::string whole = std::string(line) + '\n';
    std::fwrite(whole.data(), 1, whole.size(), stderr);
}

void print_warning(void*, int32_t, const char* text) {
    std::fprintf(stderr, "warning: %s\n", text);
}

// The signals are blocked, so they are pending until the server has started.
int32_t has_stop_signal(void*) {
    sigset_t pending;
    return ::sigpending(&pending) == 0 &&
           (sigismember(&pending, SIGINT) == 1 || sigismember(&pending, SIGTERM) == 1);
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

grape_status serve(grape_server* server) {
    sigset_t signals;
    sigemptyset(&signals);
    for (const int each : {SIGHUP, SIGINT, SIGTERM}) sigaddset(&signals, each);
    ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
    std::signal(SIGPIPE, SIG_IGN);
    std::signal(SIGXFSZ, SIG_IGN);
    if (const grape_status started = grape_server_start(server); started < 0) return started;
    announce_to_systemd();
    for (int number = 0; number != SIGINT && number != SIGTERM;) {
        number = ::sigwaitinfo(&signals, nullptr);
        if (number == SIGHUP) grape_server_reload(server);  // it logs the outcome
    }
    // A second signal ends the process at once, which loses no acknowledged write.
    sigdelset(&signals, SIGHUP);
    ::pthread_sigmask(SIG_UNBLOCK, &signals, nullptr);
    return grape_server_stop(server);
}

int run_program(int count, char** words) {
    const CommandLine line = read_command_line(count, words);
    if (line.mistake != nullptr) return report_error(line.mistake, kExitUsage);
    if (line.task == Task::print_help || line.task == Task::print_version) {
        std::fputs(line.task == Task::print_help ? kHelp : "grape-server " GRAPE_VERSION "\n",
                   stdout);
        return 0;
    }
    std::vector<const char*> settings;
    for (const std::string& each : line.settings) settings.push_back(each.c_str());
    settings.push_back(nullptr);
    const bool serves = line.task == Task::serve;
    grape_server_options options = GRAPE_SERVER_OPTIONS_INIT;
    options.flags = serves ? GRAPE_SERVER_OWNS_PROCESS : GRAPE_SERVER_ONLY_SETTINGS;
    options.settings = settings.data();
    options.environment = environ;
    options.config_path = line.config_path;
    options.log = serves ? print_line : print_warning;
    options.is_stopping = has_stop_signal;
    options.on_failure = [](void*, const char*) { ::_exit(kExitFailure); };
    grape_server* server = nullptr;
    const grape_status created = grape_server_create(&options, &server);
    const std::unique_ptr<grape_server, void (*)(grape_server*)> owner(server, grape_server_free);
    if (created < 0) return report_error(grape_server_error(server), kExitUsage);
    if (!serves) {
        std::fputs(grape_server_settings(server), stdout);
        return 0;
    }
    const grape_status status = serve(server);
    if (status == GRAPE_E_KEY && std::getenv("NOTIFY_SOCKET") != nullptr)
        return report_error(grape_server_error(server), kExitWrongKey);
    return status == GRAPE_OK ? 0 : report_error(grape_server_error(server), kExitFailure);
}

}  // namespace
}  // namespace grape::net::server

int main(int count, char** words) {
    return grape::net::server::run_program(count, words);
}
