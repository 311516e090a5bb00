#include "net/server/settings/table.h"

#include <algorithm>
#include <cctype>
#include <charconv>

#include "core/base/json.h"
#include "core/base/split.h"

namespace grape::net::server::settings {

using base::cat;
using base::Status;

namespace {

using Whole = Number<uint64_t>;

constexpr uint64_t kDayS = 24 * 3600;

// Keys with the same beginning must be adjacent, for describe().
const Setting kSettings[] = {
    {"log_level", Choice{&Settings::log_level, "error warn info debug trace"},
     "error, warn, info, or debug, which logs every request"},
    {"logger.format", Choice{&Settings::log_format, "text json"}, "text or json"},
    {"storage.storage_path", Text{&Settings::storage_path, Text::Form::address},
     "the directory of the database"},
    {"storage.snapshots_path", Text{&Settings::snapshots_path},
     "the directory for snapshots; default: that of the database with -snapshots"},
    {"storage.archive", Text{&Settings::archive, Text::Form::address},
     "a folder or s3://BUCKET/FOLDER that gets all changes, or off; default: GRAPE_ARCHIVE",
     Role::protection},
    {"storage.encryption_key", Text{&Settings::encryption_key, Text::Form::secret},
     "encrypts the database and its snapshots: passphrase:TEXT, file:PATH or pkcs11:...",
     Role::protection},
    {"storage.alt_encryption_key", Text{&Settings::alternative_encryption_key, Text::Form::secret},
     "for a node: a second key that opens data, for the time of a change of keys",
     Role::protection},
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
     "local or s3; with s3, snapshots_path has only temporary files", Role::protection},
    {"storage.snapshots_config.s3_config.bucket", Text{&Settings::s3_bucket}, "an existing bucket",
     Role::detail},
    {"storage.snapshots_config.s3_config.region", Text{&Settings::s3_region},
     "its region; default: AWS_REGION, or us-east-1", Role::detail},
    {"storage.snapshots_config.s3_config.endpoint_url",
     Text{&Settings::s3_endpoint, Text::Form::address},
     "the address of the store; default: AWS_ENDPOINT_URL, or that of Amazon S3", Role::detail},
    {"storage.snapshots_config.s3_config.access_key",
     Text{&Settings::s3_access_key, Text::Form::secret}, "default: AWS_ACCESS_KEY_ID",
     Role::detail},
    {"storage.snapshots_config.s3_config.secret_key",
     Text{&Settings::s3_secret_key, Text::Form::secret}, "default: AWS_SECRET_ACCESS_KEY",
     Role::detail},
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
     "the address to listen on; default: 127.0.0.1, or 0.0.0.0 with both a key and TLS"},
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
    {"service.api_key", Text{&Settings::api_key, Text::Form::secret}, "the key for full access",
     Role::protection},
    {"service.alt_api_key", Text{&Settings::alternative_key, Text::Form::secret},
     "a second key for full access, for the time of a change of keys", Role::protection},
    {"service.read_only_api_key", Text{&Settings::read_only_key, Text::Form::secret},
     "the key for reads", Role::protection},
    {"service.jwt_rbac", Switch{&Settings::accept_tokens},
     "whether to accept tokens that are signed with a key for full access", Role::protection},
    {"service.enable_tls", Switch{&Settings::enable_tls}, "whether to encrypt all connections",
     Role::protection},
    {"service.verify_https_client_certificate", Switch{&Settings::verify_client_certificate},
     "whether clients need a certificate that is signed by tls.ca_cert", Role::protection},
    {"tls.cert", Text{&Settings::tls_certificate}, "the file with the certificate of the server",
     Role::detail},
    {"tls.key", Text{&Settings::tls_key}, "the file with its private key", Role::detail},
    {"tls.ca_cert", Text{&Settings::tls_authorities},
     "the file with the authorities for certificates of clients", Role::detail},
    {"tls.cert_ttl", Whole{&Settings::tls_reload_s, 0, 365 * kDayS},
     "seconds after which these files are read again; 0: only after SIGHUP"},
    {"embedder.provider",
     Choice{&Settings::embedder_provider, "none openai azure gemini nvidia huggingface ollama"},
     "computes the vectors of texts: openai, azure, gemini, nvidia, huggingface or ollama"},
    {"embedder.model", Text{&Settings::embedder_model},
     "the model or deployment, as requests name it"},
    {"embedder.url", Text{&Settings::embedder_url, Text::Form::address},
     "the address of the provider; default: its usual one"},
    {"embedder.api_key", Text{&Settings::embedder_key, Text::Form::secret},
     "the key for the provider", Role::protection},
    {"embedder.dimensions", Whole{&Settings::embedder_dimensions, 0, 65536},
     "asks for shorter vectors; 0: no"},
    {"embedder.query_prefix", Text{&Settings::query_prefix}, "is put before texts to search for"},
    {"embedder.document_prefix", Text{&Settings::document_prefix}, "is put before texts to store"},
    {"embedder.timeout_sec", Whole{&Settings::embedder_timeout_s, 1, kDayS},
     "time for each request to the provider or to a local model"},
    {"cluster.enabled", Switch{&Settings::is_cluster},
     "as in Qdrant: reads QDRANT_URI and QDRANT_BOOTSTRAP, and never creates a single database",
     Role::protection},
    {"cluster.uri", Text{&Settings::uri, Text::Form::address},
     "as in Qdrant: the URL of this node; without a node to join, it founds a cluster"},
    {"cluster.bootstrap", Text{&Settings::bootstrap, Text::Form::address},
     "all founding nodes, with commas between them, or a URL to join"},
    {"cluster.join", Text{&Settings::join}, "the address of a node of the cluster to join"},
    {"cluster.token", Text{&Settings::cluster_token, Text::Form::secret},
     "the secret of all nodes, with at least 16 characters", Role::protection},
    {"cluster.alt_token", Text{&Settings::alternative_token, Text::Form::secret},
     "a second secret that other nodes may have, for the time of a change of tokens",
     Role::protection},
    {"cluster.lost_nodes", Text{&Settings::lost_nodes},
     "after the loss of a majority: the ids of the nodes that never return, with commas"},
    {"cluster.p2p.host", Text{&Settings::peer_host},
     "where to listen for other nodes; default: 0.0.0.0, or loopback if all nodes are there"},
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
    {"audit.enabled", Switch{&Settings::enable_audit}, "whether to write the audit log",
     Role::protection},
    {"audit.dir", Text{&Settings::audit_path},
     "its directory; default: that of the database with -audit", Role::detail},
    {"audit.max_log_files", Whole{&Settings::audit_files_max, 1, 100'000},
     "how many files to keep; each day has one"},
    {"tracing.endpoint", Text{&Settings::trace_endpoint, Text::Form::address},
     "where to send spans by OTLP, such as http://localhost:4318/v1/traces; default: nowhere"},
    {"tracing.headers", Text{&Settings::trace_headers, Text::Form::secret},
     "for the collector, as NAME=VALUE with commas between them"},
    {"tracing.service_name", Text{&Settings::trace_service}, "default: grape"},
    {"tracing.resource_attributes", Text{&Settings::trace_resource},
     "describe this server, in the form of the headers"},
    {"tracing.sample_ratio", Number<double>{&Settings::trace_ratio, 0, 1},
     "the share of requests that get a span"},
    {"tracing.follow_parent", Switch{&Settings::trace_follows_parent},
     "whether the header traceparent decides that instead, if a request has it"},
};

Status assign_value(const Text& kind, std::string_view text, Settings& out) {
    out.*kind.member = text;
    return {};
}

Status assign_value(const Choice& kind, std::string_view text, Settings& out) {
    out.*kind.member = in_lower_case(text);
    for (std::string_view rest = kind.words; !rest.empty();) {
        if (base::take_until(' ', rest) == out.*kind.member) return {};
    }
    return Status::make_invalid("'", text, "' is not one of: ", kind.words);
}

template <typename Type>
Status assign_value(const Number<Type>& kind, std::string_view text, Settings& out) {
    Type number = 0;
    const auto [last, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    const bool is_whole = error == std::errc() && last == text.data() + text.size();
    if (is_whole && number >= kind.min && number <= kind.max) {
        out.*kind.member = number;
        return {};
    }
    return Status::make_invalid("'", text, "' is not a number from ", kind.min, " to ", kind.max);
}

Status assign_value(const Switch& kind, std::string_view text, Settings& out) {
    const std::string word = in_lower_case(text);
    out.*kind.member = word == "true" || word == "1";
    if (out.*kind.member || word == "false" || word == "0") return {};
    return Status::make_invalid("'", text, "' is not true or false");
}

bool may_have_password(const Text& kind, std::string_view text) {
    return kind.form == Text::Form::address && !text.starts_with('/') &&
           text.find_first_of("@?") != text.npos;
}

std::string value_line(const Setting& setting, const Settings& settings) {
    if (const Text* const kind = std::get_if<Text>(&setting.value)) {
        const std::string& text = settings.*kind->member;
        if (setting.is_secret() || may_have_password(*kind, text))
            return cat("# ", setting.name(), text.empty() ? ": not set" : ": set, not shown");
    }
    std::string line = cat(setting.name(), ": ");
    std::visit([&](const auto& kind) { base::JsonWriter(line).value(settings.*kind.member); },
               setting.value);
    return line;
}

}  // namespace

std::string Setting::variable() const {
    std::string out = "GRAPE__";
    for (const char each : key)
        out += each == '.' ? "__" : cat(static_cast<char>(std::toupper(each)));
    return out;
}

bool Setting::is_secret() const {
    const Text* const kind = std::get_if<Text>(&value);
    return kind != nullptr && kind->form == Text::Form::secret;
}

Status Setting::assign(std::string_view text, Settings& out) const {
    const Status status =
        std::visit([&](const auto& kind) { return assign_value(kind, text, out); }, value);
    return status.ok() ? status : status.with_context(key);
}

std::span<const Setting> all_settings() {
    return kSettings;
}

const Setting* find_setting(std::string_view key) {
    const Setting* const found = std::ranges::find(kSettings, key, &Setting::key);
    return found == std::end(kSettings) ? nullptr : found;
}

bool is_section(std::string_view key) {
    return std::ranges::any_of(kSettings, [start = cat(key, '.')](const Setting& each) {
        return each.key.starts_with(start);
    });
}

std::string in_lower_case(std::string_view text) {
    std::string out(text);
    for (char& each : out) each = static_cast<char>(std::tolower(static_cast<unsigned char>(each)));
    return out;
}

std::string describe(const Settings& settings) {
    std::string out;
    std::string_view previous;
    for (const Setting& setting : kSettings) {
        std::string indent;
        std::string_view name = setting.key;
        while (name.contains('.')) {
            const std::string_view group = base::take_until('.', name);
            const bool is_new =
                !previous.starts_with(setting.key.substr(0, setting.key.size() - name.size()));
            if (is_new) out += cat(indent, group, ":\n");
            indent += "  ";
        }
        out += cat(indent, "# ", setting.help, "\n", indent, value_line(setting, settings), "\n");
        previous = setting.key;
    }
    return out;
}

}  // namespace grape::net::server::settings
