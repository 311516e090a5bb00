#include "net/server/settings/settings.h"

#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <variant>

#include "core/base/json.h"
#include "core/base/split.h"
#include "net/server/settings/placeholder.h"
#include "net/server/settings/qdrant_forms.h"
#include "net/server/settings/tracing.h"

namespace grape::net::server::settings {

using base::cat;
using base::Result;
using base::Status;

namespace {

struct Text {
    std::string Settings::*member;
    bool is_secret = false;
};
struct Choice {
    std::string Settings::*member;
    std::string_view words;
};
template <typename Type>
struct Number {
    Type Settings::*member;
    Type min, max;
};
using Whole = Number<uint64_t>;
struct Switch {
    bool Settings::*member;
};

struct Setting {
    std::string_view key;
    std::variant<Text, Choice, Whole, Number<double>, Switch> value;
    std::string_view help;
};

constexpr uint64_t kDayS = 24 * 3600;

// Keys with the same beginning must be adjacent, for describe().
const Setting kSettings[] = {
    {"log_level", Choice{&Settings::log_level, "error warn info debug trace"},
     "error, warn, info, or debug, which logs every request"},
    {"logger.format", Choice{&Settings::log_format, "text json"}, "text or json"},
    {"storage.storage_path", Text{&Settings::storage_path}, "the directory of the database"},
    {"storage.snapshots_path", Text{&Settings::snapshots_path},
     "the directory for snapshots; default: that of the database with -snapshots"},
    {"storage.archive", Text{&Settings::archive},
     "a folder or s3://BUCKET/FOLDER that gets all changes; default: GRAPE_ARCHIVE"},
    {"storage.encryption_key", Text{&Settings::encryption_key, true},
     "encrypts the database and its snapshots: passphrase:TEXT, file:PATH or pkcs11:..."},
    {"storage.alt_encryption_key", Text{&Settings::alternative_encryption_key, true},
     "for a node: a second key that opens data, for the time of a change of keys"},
    {"storage.max_memory_mb", Whole{&Settings::memory_max_mb, 0, 1u << 30},
     "memory of the database and of running requests, at least 16; 0: no limit"},
    {"storage.share", Switch{&Settings::shares},
     "whether the command grape and other local programs can use the directory meanwhile"},
    {"storage.restore", Text{&Settings::start_snapshots},
     "snapshots to restore at the start, as FILE:COLLECTION, with commas between them"},
    {"storage.restore_all", Text{&Settings::start_full_snapshot},
     "a snapshot whose collections are all restored before those"},
    {"storage.restore_replaces", Switch{&Settings::replaces_at_start},
     "whether these may replace collections"},
    {"storage.collection.replication_factor", Whole{&Settings::qdrant_replicas, 0, 9},
     "Qdrant's name for cluster.replication_factor"},
    {"storage.snapshots_config.snapshots_storage", Choice{&Settings::snapshots_storage, "local s3"},
     "local or s3; with s3, snapshots_path has only temporary files"},
    {"storage.snapshots_config.s3_config.bucket", Text{&Settings::s3_bucket}, "an existing bucket"},
    {"storage.snapshots_config.s3_config.region", Text{&Settings::s3_region},
     "its region; default: AWS_REGION, or us-east-1"},
    {"storage.snapshots_config.s3_config.endpoint_url", Text{&Settings::s3_endpoint},
     "the address of the store; default: AWS_ENDPOINT_URL, or that of Amazon S3"},
    {"storage.snapshots_config.s3_config.access_key", Text{&Settings::s3_access_key, true},
     "default: AWS_ACCESS_KEY_ID"},
    {"storage.snapshots_config.s3_config.secret_key", Text{&Settings::s3_secret_key, true},
     "default: AWS_SECRET_ACCESS_KEY"},
    {"storage.quotas.enabled", Switch{&Settings::has_quotas},
     "whether the next two apply; PUT /quotas replaces all four settings"},
    {"storage.quotas.max_resident_memory_percent", Whole{&Settings::quota_memory_percent, 0, 100},
     "from this share of the memory on, only deletions of points are written; 0: no limit"},
    {"storage.quotas.max_disk_usage_percent", Whole{&Settings::quota_disk_percent, 0, 100},
     "the same for the disk of the database"},
    {"storage.quotas.release_margin_percent", Whole{&Settings::quota_margin_percent, 0, 100},
     "how far below a limit the use must fall before writes resume"},
    {"storage.performance.search_timeout_sec", Whole{&Settings::search_timeout_s, 0, kDayS},
     "time for a read that does not set `timeout`; 0: no limit"},
    {"service.host", Text{&Settings::host},
     "the address to listen on; default: 0.0.0.0 with a key, 127.0.0.1 without"},
    {"service.http_port", Whole{&Settings::http_port, 0, 65535},
     "the port for REST; 0: any free port"},
    {"service.grpc_port", Whole{&Settings::grpc_port, 0, 65535},
     "the port for gRPC; 0: any free port"},
    {"service.enable_grpc", Switch{&Settings::enable_grpc}, "whether to answer gRPC"},
    {"service.max_request_size_mb", Whole{&Settings::request_max_mb, 1, 256},
     "size of a body, also after decompression"},
    {"service.max_buffered_mb", Whole{&Settings::buffered_max_mb, 1, 1u << 20},
     "size of all waiting bodies, and of all unsent responses"},
    {"service.max_connections", Whole{&Settings::connections_max, 1, 1'000'000},
     "beyond this, strangers and then the client with the most connections make room"},
    {"service.max_workers", Whole{&Settings::workers_max, 0, 1024},
     "reads that run at the same time; 0: two per core"},
    {"service.http_keep_alive_timeout_sec", Whole{&Settings::idle_timeout_s, 1, kDayS},
     "time after which an unused connection is closed"},
    {"service.http_client_request_timeout_sec", Whole{&Settings::client_timeout_s, 1, kDayS},
     "time for which a client may stall a request or a response"},
    {"service.shutdown_timeout_sec", Whole{&Settings::shutdown_timeout_s, 0, kDayS},
     "time for accepted requests to finish when the server stops"},
    {"service.slow_query_secs", Number<double>{&Settings::slow_query_s, 0, kDayS},
     "requests that take longer are logged"},
    {"service.enable_cors", Switch{&Settings::enable_cors},
     "whether web pages of other sites may send requests"},
    {"service.enable_compression", Switch{&Settings::enable_compression},
     "whether to compress responses from 2 KiB on, if the client asks for it"},
    {"service.enable_static_content", Switch{&Settings::enable_dashboard},
     "whether to serve /dashboard"},
    {"service.static_content_dir", Text{&Settings::dashboard_path},
     "a directory whose files replace the dashboard; they need no key"},
    {"service.enable_snapshot_url_recovery", Switch{&Settings::recover_from_urls},
     "whether clients can make the server download snapshots from any URL"},
    {"service.api_key", Text{&Settings::api_key, true}, "the key for full access"},
    {"service.alt_api_key", Text{&Settings::alternative_key, true},
     "a second key for full access, for the time of a change of keys"},
    {"service.read_only_api_key", Text{&Settings::read_only_key, true}, "the key for reads"},
    {"service.jwt_rbac", Switch{&Settings::accept_tokens},
     "whether to accept tokens that are signed with a key for full access"},
    {"service.enable_tls", Switch{&Settings::enable_tls}, "whether to encrypt all connections"},
    {"service.verify_https_client_certificate", Switch{&Settings::verify_client_certificate},
     "whether clients need a certificate that is signed by tls.ca_cert"},
    {"tls.cert", Text{&Settings::tls_certificate}, "the file with the certificate of the server"},
    {"tls.key", Text{&Settings::tls_key}, "the file with its private key"},
    {"tls.ca_cert", Text{&Settings::tls_authorities},
     "the file with the authorities for certificates of clients"},
    {"tls.cert_ttl", Whole{&Settings::tls_reload_s, 0, 365 * kDayS},
     "seconds after which these files are read again; 0: only after SIGHUP"},
    {"embedder.provider",
     Choice{&Settings::embedder_provider, "none openai azure gemini nvidia huggingface ollama"},
     "computes the vectors of texts: openai, azure, gemini, nvidia, huggingface or ollama"},
    {"embedder.model", Text{&Settings::embedder_model},
     "the model or deployment, as requests name it"},
    {"embedder.url", Text{&Settings::embedder_url},
     "the address of the provider; default: its usual one"},
    {"embedder.api_key", Text{&Settings::embedder_key, true}, "the key for the provider"},
    {"embedder.dimensions", Whole{&Settings::embedder_dimensions, 0, 65536},
     "asks for shorter vectors; 0: no"},
    {"embedder.query_prefix", Text{&Settings::query_prefix}, "is put before texts to search for"},
    {"embedder.document_prefix", Text{&Settings::document_prefix}, "is put before texts to store"},
    {"embedder.timeout_sec", Whole{&Settings::embedder_timeout_s, 1, kDayS},
     "time for each request to the provider or to a local model"},
    {"cluster.enabled", Switch{&Settings::is_cluster},
     "as in Qdrant: reads QDRANT_URI and QDRANT_BOOTSTRAP, and never creates a single database"},
    {"cluster.uri", Text{&Settings::uri},
     "as in Qdrant: the URL of this node; without a node to join, it founds a cluster"},
    {"cluster.bootstrap", Text{&Settings::bootstrap},
     "all founding nodes, with commas between them, or a URL to join"},
    {"cluster.join", Text{&Settings::join}, "the address of a node of the cluster to join"},
    {"cluster.token", Text{&Settings::cluster_token, true},
     "the secret of all nodes, with at least 16 characters"},
    {"cluster.alt_token", Text{&Settings::alternative_token, true},
     "a second secret that other nodes may have, for the time of a change of tokens"},
    {"cluster.lost_nodes", Text{&Settings::lost_nodes},
     "after the loss of a majority: the ids of the nodes that never return, with commas"},
    {"cluster.p2p.host", Text{&Settings::peer_host}, "the address to listen on for other nodes"},
    {"cluster.p2p.port", Whole{&Settings::peer_port, 1, 65535}, "the port for other nodes"},
    {"cluster.p2p.address", Text{&Settings::peer_address},
     "where others reach this node; default: as in cluster.bootstrap, or where it joins from"},
    {"cluster.zone", Text{&Settings::zone},
     "such as a rack; the replicas of a shard avoid sharing one"},
    {"cluster.gateway", Switch{&Settings::is_gateway},
     "whether this node only passes requests on, and stores no shards"},
    {"cluster.shard_number", Whole{&Settings::default_shards, 1, 1024},
     "shards of a collection that does not set this"},
    {"cluster.replication_factor", Whole{&Settings::default_replicas, 0, 9},
     "the same for its replicas; 0: three, or one on each node if there are fewer"},
    {"cluster.repair_after_sec", Whole{&Settings::repair_after_s, 5, 365 * kDayS},
     "the replicas of a node that is silent for this time are replaced"},
    {"cluster.rebalance", Switch{&Settings::balances},
     "whether replicas move for zones, load and size"},
    {"cluster.transfer_mb_per_sec", Whole{&Settings::transfer_mb_per_s, 1, 1u << 20},
     "how fast this node fetches the data of replicas"},
    {"cluster.max_log_kb", Whole{&Settings::log_max_kb, 16, 1u << 30},
     "writes that are kept in memory for replicas that lag; beyond this, they fetch the data"},
    {"audit.enabled", Switch{&Settings::enable_audit}, "whether to write the audit log"},
    {"audit.dir", Text{&Settings::audit_path},
     "its directory; default: that of the database with -audit"},
    {"audit.max_log_files", Whole{&Settings::audit_files_max, 1, 100'000},
     "how many files to keep; each day has one"},
    {"tracing.endpoint", Text{&Settings::trace_endpoint},
     "where to send spans by OTLP, such as http://localhost:4318/v1/traces; default: nowhere"},
    {"tracing.headers", Text{&Settings::trace_headers, true},
     "for the collector, as NAME=VALUE with commas between them"},
    {"tracing.service_name", Text{&Settings::trace_service}, "default: grape"},
    {"tracing.resource_attributes", Text{&Settings::trace_resource},
     "describe this server, in the form of the headers"},
    {"tracing.sample_ratio", Number<double>{&Settings::trace_ratio, 0, 1},
     "the share of requests that get a span"},
    {"tracing.follow_parent", Switch{&Settings::trace_follows_parent},
     "whether the header traceparent decides that instead, if a request has it"},
};

std::string in_lower_case(std::string_view text) {
    std::string out(text);
    for (char& each : out) each = static_cast<char>(std::tolower(static_cast<unsigned char>(each)));
    return out;
}

Status assign(const Text& kind, std::string_view text, Settings& out) {
    out.*kind.member = text;
    return {};
}

Status assign(const Choice& kind, std::string_view text, Settings& out) {
    out.*kind.member = in_lower_case(text);
    for (std::string_view rest = kind.words; !rest.empty();) {
        if (base::take_until(' ', rest) == out.*kind.member) return {};
    }
    return Status::make_invalid("'", text, "' is not one of: ", kind.words);
}

template <typename Type>
Status assign(const Number<Type>& kind, std::string_view text, Settings& out) {
    Type number = 0;
    const char* end = text.data() + text.size();
    const auto [last, error] = std::from_chars(text.data(), end, number);
    if (error == std::errc() && last == end && number >= kind.min && number <= kind.max) {
        out.*kind.member = number;
        return {};
    }
    return Status::make_invalid("'", text, "' is not a number from ", kind.min, " to ", kind.max);
}

Status assign(const Switch& kind, std::string_view text, Settings& out) {
    const std::string word = in_lower_case(text);
    out.*kind.member = word == "true" || word == "1";
    if (out.*kind.member || word == "false" || word == "0") return {};
    return Status::make_invalid("'", text, "' is not true or false");
}

// Whether a setting looks like a key, even a misspelt or misplaced one, or `api_key:text` without
// its space. Ignoring it would start the server without authentication or encryption.
bool is_meant_as_key(std::string_view name, std::string_view text) {
    std::string letters =
        in_lower_case(cat(name, name == "service" || name == "storage" ? text : ""));
    std::erase_if(letters, [](char each) { return each < 'a' || each > 'z'; });
    return letters.find("apikey") != letters.npos || letters.find("encryptionkey") != letters.npos;
}

// Returns Code::not_found for an unknown key.
Status set(std::string_view key, std::string_view text, Settings& out) {
    const Setting* setting = std::ranges::find(kSettings, key, &Setting::key);
    if (setting == std::end(kSettings)) {
        return Status::make_not_found(key, ": unknown setting; --print-config lists all");
    }
    // `$(cat FILE)` is empty if the file is missing.
    if (text.empty() && is_meant_as_key(key, text)) {
        return Status::make_invalid(key, ": is empty; set a key, or remove the setting");
    }
    if (key == "log_level") text = without_modules(text);
    const Status status =
        std::visit([&](const auto& kind) { return assign(kind, text, out); }, setting->value);
    return status.ok() ? status : status.with_context(key);
}

Status set_or_ignore(const std::string& key, std::string_view text, Loaded& out) {
    const Status status = set(key, text, out.settings);
    // Earlier versions have ignored these settings of Qdrant, whatever their value.
    if (status.code() == base::Code::invalid &&
        (key == "tls.cert_ttl" || key.starts_with("storage.quotas.") ||
         key.starts_with("storage.collection.") || key == "cluster.enabled")) {
        out.warnings.push_back(cat(status.message(), "; the setting is ignored"));
        return {};
    }
    if (status.code() != base::Code::not_found || is_meant_as_key(key, text)) return status;
    out.ignored.push_back(key);
    return {};
}

// Returns null if the setting is no secret.
const Text* as_secret(const Setting& setting) {
    const Text* text = std::get_if<Text>(&setting.value);
    return text != nullptr && text->is_secret ? text : nullptr;
}

// `api_key: !env KEY` makes `KEY` the key. An ordinary value has the tag `?` or `!`.
bool is_tagged_secret(const YAML::Node& node, std::string_view key) {
    const Setting* setting = std::ranges::find(kSettings, key, &Setting::key);
    return setting != std::end(kSettings) && as_secret(*setting) != nullptr &&
           node.Tag().size() > 1 && node.Tag().starts_with('!');
}

Status read_node(const YAML::Node& node, const std::string& key, Loaded& out) {
    if (node.IsNull()) {
        if (key == "service.grpc_port") out.settings.enable_grpc = false;  // as in Qdrant
        if (!is_meant_as_key(key, "")) return {};
        // `{api_key:text}` is a name without a value. The error must not show the text.
        return set(key.substr(0, key.find_first_of(":= ")), "", out.settings);
    }
    if (node.IsScalar() && is_tagged_secret(node, key))
        out.settings.tagged_secrets.push_back(node.Scalar());
    if (node.IsScalar() && !key.empty()) return set_or_ignore(key, node.Scalar(), out);
    if (std::ranges::find(kSettings, key, &Setting::key) != std::end(kSettings)) {
        return Status::make_invalid(key, ": must be a single value");
    }
    if (!node.IsMap()) {
        if (key.empty()) return Status::make_invalid("expected lines such as `log_level: info`");
        if (!is_meant_as_key(YAML::Dump(node), "")) return set_or_ignore(key, "", out);
        return Status::make_invalid(key, ": is a list, which must not contain keys");
    }
    // Anchors can make a map contain itself.
    if (key.size() > 200) return Status::make_invalid(key, ": is nested too deeply");
    for (const auto& member : node) {
        const std::string name = member.first.Scalar();
        GRAPE_TRY(read_node(member.second, key.empty() ? name : cat(key, ".", name), out));
    }
    return {};
}

struct IgnoreEvents final : YAML::EventHandler {
    using Mark = const YAML::Mark&;
    using Text = const std::string&;
    void OnDocumentStart(Mark) override {}
    void OnDocumentEnd() override {}
    void OnNull(Mark, YAML::anchor_t) override {}
    void OnAlias(Mark, YAML::anchor_t) override {}
    void OnScalar(Mark, Text, YAML::anchor_t, Text) override {}
    void OnSequenceStart(Mark, Text, YAML::anchor_t, YAML::EmitterStyle::value) override {}
    void OnSequenceEnd() override {}
    void OnMapStart(Mark, Text, YAML::anchor_t, YAML::EmitterStyle::value) override {}
    void OnMapEnd() override {}
};

// YAML::Load() ignores everything after the first document, which may be a key. YAML::LoadAll()
// is no alternative: in yaml-cpp 0.7, it never returns if there is a stray comma.
bool has_one_document(const std::string& text) {
    std::istringstream stream(text);
    YAML::Parser parser(stream);
    IgnoreEvents events;
    return !parser.HandleNextDocument(events) || !parser.HandleNextDocument(events);
}

Status read_file(const std::string& path, Loaded& out) {
    std::ifstream file(path);
    if (!file) return Status::make_invalid(path, ": cannot be read");
    std::string text;
    try {
        // The file may be a pipe, which can be read only once.
        text.assign(std::istreambuf_iterator<char>(file), {});
        const YAML::Node document = YAML::Load(text);
        if (!has_one_document(text)) {
            return Status::make_invalid(
                path, ": has more than one document; look for `---` or a stray comma");
        }
        const Status status = read_node(document, "", out);
        return status.ok() ? status : status.with_context(path);
    } catch (const std::ios_base::failure&) {
        return Status::make_invalid(path, ": cannot be read");
    } catch (const YAML::ParserException& error) {
        const bool has_tab = text.find("\n\t") != text.npos || text.find(" \t") != text.npos;
        return Status::make_invalid(path, ": ", error.what(),
                                    has_tab ? "; indent with spaces, not with tabs" : "");
    } catch (const std::exception& error) {
        return Status::make_invalid(path, ": ", error.what());
    }
}

// GRAPE__SERVICE__HTTP_PORT sets service.http_port.
Status read_environment(const std::vector<std::string>& variables, std::string_view prefix,
                        Loaded& out) {
    for (std::string_view value : variables) {
        if (!value.starts_with(prefix)) continue;
        const std::string_view name = base::take_until('=', value);
        std::string key = in_lower_case(name.substr(prefix.size()));
        for (size_t at = 0; (at = key.find("__", at)) != key.npos;) key.replace(at, 2, 1, '.');
        const Status status =
            prefix == "GRAPE__" ? set(key, value, out.settings) : set_or_ignore(key, value, out);
        if (!status.ok()) return status.with_context(name);
    }
    return {};
}

// Reads the variables of the command `grape`.
Status read_command_variables(const std::vector<std::string>& variables, Settings& out) {
    for (std::string_view value : variables) {
        const std::string_view name = base::take_until('=', value);
        if (name == "GRAPE_PYTHON") out.python = value;
        if (name == "GRAPE_ARCHIVE") out.archive = value;
        if (name != "GRAPE_KEY") continue;
        const Status status = set("storage.encryption_key", value, out);
        if (!status.ok()) return status.with_context("GRAPE_KEY");
    }
    return {};
}

// Returns the path of a directory next to that of the database.
std::string beside(const std::string& database, std::string_view suffix) {
    std::error_code ignored;
    const bool is_address = database.find("://") != std::string::npos;  // of an archive
    std::string path =
        std::filesystem::absolute(is_address ? "archive" : database, ignored).lexically_normal();
    if (path.ends_with('/')) path.pop_back();
    return cat(path, suffix);
}

bool is_loopback(std::string_view host) {
    return host == "localhost" || host == "::1" ||
           (host.starts_with("127.") && host.find_first_not_of("0123456789.") == host.npos);
}

bool is_variable(std::string_view text, const Settings& given) {
    return has_placeholder(text) || std::ranges::count(given.tagged_secrets, text) != 0;
}

bool is_given(const std::string& text, const Settings& given) {
    return !text.empty() && !is_variable(text, given);
}

// Whether the server has a key for full access that is no variable.
bool has_real_key(const Settings& given) {
    return is_given(given.api_key, given) || is_given(given.alternative_key, given);
}

// A key opens the server to other machines, unless anyone could guess it.
std::string default_host(const Settings& given) {
    const bool has_variable = is_variable(given.api_key, given) ||
                              is_variable(given.alternative_key, given) ||
                              is_variable(given.read_only_key, given);
    const bool is_safe = !has_variable || has_real_key(given) || given.verify_client_certificate;
    return given.has_key() && is_safe ? "0.0.0.0" : "127.0.0.1";
}

// What becomes of a secret that looks like a variable.
enum class Verdict : uint8_t { use, ignore, refuse };

// Anyone could guess a secret that looks like a variable. The server ignores such an API key if
// other machines can connect and a real key exists. A start never fails for it; a reload can.
Verdict verdict_on(std::string Settings::*secret, const Settings& given, const Settings* running) {
    if (secret == &Settings::encryption_key || secret == &Settings::embedder_key ||
        secret == &Settings::alternative_encryption_key || secret == &Settings::cluster_token ||
        secret == &Settings::alternative_token || secret == &Settings::trace_headers)
        return Verdict::use;
    // A reload does not change the address, and never makes a variable a key.
    const bool is_closed = is_loopback(running != nullptr ? running->host : given.host) ||
                           given.verify_client_certificate;
    if (running == nullptr || running->*secret == given.*secret)
        return is_closed || !has_real_key(given) ? Verdict::use : Verdict::ignore;
    return has_real_key(given) && (running->*secret).empty() ? Verdict::ignore : Verdict::refuse;
}

// This runs after all sources were read, because a later one may replace a secret.
Status check_secrets(const Settings* running, Loaded& out) {
    for (const Setting& setting : kSettings) {
        const Text* secret = as_secret(setting);
        if (secret == nullptr || setting.key.starts_with("storage.snapshots_config.")) continue;
        std::string_view text = out.settings.*secret->member;
        const bool is_passphrase =
            secret->member == &Settings::encryption_key && text.starts_with("passphrase:");
        if (is_passphrase) base::take_until(':', text);
        if (!has_placeholder(text) && !is_variable(out.settings.*secret->member, out.settings))
            continue;
        std::string variable = "GRAPE__";
        for (const char each : setting.key)
            variable += each == '.' ? "__" : cat(static_cast<char>(std::toupper(each)));
        const std::string advice = is_passphrase
                                       ? "replace it with grape change-key"
                                       : "set the secret itself, for example in " + variable;
        constexpr const char* kProblem =
            ": looks like a variable, which the server does not expand";
        const Verdict verdict = verdict_on(secret->member, out.settings, running);
        if (verdict == Verdict::refuse)
            return Status::make_invalid(setting.key, kProblem, "; ", advice);
        if (verdict == Verdict::ignore) (out.settings.*secret->member).clear();
        out.warnings.push_back(cat(setting.key, kProblem,
                                   verdict == Verdict::ignore
                                       ? ", so it is ignored; "
                                       : ", so this guessable text is the secret; ",
                                   advice));
    }
    return {};
}

void choose_host(Loaded& out) {
    Settings& given = out.settings;
    if (!given.host.empty()) return;
    given.host = default_host(given);
    if (given.has_key() && is_loopback(given.host)) {
        out.warnings.emplace_back(
            "service.host: is 127.0.0.1 instead of 0.0.0.0, because a key looks like a variable");
    }
}

// Files in the home folder alone do not send snapshots away.
void check_bucket(const std::vector<std::string>& environment, Loaded& out) {
    Settings& given = out.settings;
    if (given.snapshots_storage != "s3") return;
    for (std::string_view value : environment) {
        const std::string name(base::take_until('=', value));
        if ((name.starts_with("AWS_") || name == "HOME") && is_given(std::string(value), given))
            given.aws_variables[name] = value;
    }
    const auto has = [&given](const char* name) { return given.aws_variables.contains(name); };
    const bool has_keys =
        given.s3_access_key.empty() && given.s3_secret_key.empty()
            ? (has("AWS_ACCESS_KEY_ID") && has("AWS_SECRET_ACCESS_KEY")) || has("AWS_PROFILE") ||
                  has("AWS_SHARED_CREDENTIALS_FILE") || has("AWS_WEB_IDENTITY_TOKEN_FILE")
            : is_given(given.s3_access_key, given) && is_given(given.s3_secret_key, given);
    if (has_keys && is_given(given.s3_bucket, given)) return;
    given.snapshots_storage = "local";
    out.warnings.emplace_back(
        "storage.snapshots_config.s3_config: needs bucket, access_key and secret_key; snapshots "
        "stay on the local disk");
}

Status complete(Settings& out) {
    if (out.accept_tokens && out.api_key.empty() && out.alternative_key.empty()) {
        return Status::make_invalid("service.jwt_rbac: requires service.api_key");
    }
    if (out.verify_client_certificate && (!out.enable_tls || out.tls_authorities.empty())) {
        return Status::make_invalid(
            "service.verify_https_client_certificate: requires service.enable_tls and tls.ca_cert");
    }
    if (!out.bootstrap.empty() && !out.join.empty())
        return Status::make_invalid("cluster.join: not allowed with cluster.bootstrap");
    if (out.memory_max_mb != 0 && out.memory_max_mb < 16) {
        return Status::make_invalid("storage.max_memory_mb: must be 0 or at least 16");
    }
    out.buffered_max_mb = std::max(out.buffered_max_mb, 2 * out.request_max_mb);
    if (out.storage_path.empty()) return {};
    if (out.snapshots_path.empty()) out.snapshots_path = beside(out.storage_path, "-snapshots");
    if (out.audit_path.empty()) out.audit_path = beside(out.storage_path, "-audit");
    return {};
}

std::string value_line(std::string_view name, const Setting& setting, const Settings& settings) {
    if (const Text* text = as_secret(setting)) {
        return cat("# ", name, (settings.*text->member).empty() ? ": not set" : ": set, not shown");
    }
    std::string line = cat(name, ": ");
    std::visit([&](const auto& kind) { base::JsonWriter(line).value(settings.*kind.member); },
               setting.value);
    return line;
}

}  // namespace

Result<Loaded> load(const Sources& sources, const Settings* running) {
    Loaded out;
    if (!sources.file.empty()) GRAPE_TRY(read_file(sources.file, out));
    read_otel_variables(sources.environment, out);
    GRAPE_TRY(read_environment(sources.environment, "QDRANT__", out));
    GRAPE_TRY(read_command_variables(sources.environment, out.settings));
    GRAPE_TRY(read_environment(sources.environment, "GRAPE__", out));
    for (const auto& [key, value] : sources.command_line) GRAPE_TRY(set(key, value, out.settings));
    check_bucket(sources.environment, out);
    choose_host(out);
    GRAPE_TRY(check_secrets(running, out));
    GRAPE_TRY(adopt_qdrant_cluster(sources.environment, out));
    GRAPE_TRY(check_tracing(out.settings));
    GRAPE_TRY(complete(out.settings));
    return out;
}

std::string describe(const Settings& settings) {
    std::string out;
    std::string_view previous;
    for (const Setting& setting : kSettings) {
        std::string indent;
        std::string_view name = setting.key;
        while (name.find('.') != name.npos) {
            const std::string_view group = base::take_until('.', name);
            const bool is_new =
                !previous.starts_with(setting.key.substr(0, setting.key.size() - name.size()));
            if (is_new) out += cat(indent, group, ":\n");
            indent += "  ";
        }
        out += cat(indent, "# ", setting.help, "\n", indent, value_line(name, setting, settings),
                   "\n");
        previous = setting.key;
    }
    return out;
}

}  // namespace grape::net::server::settings
