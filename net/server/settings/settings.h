// Settings: the configuration of a server, from a file, the environment and the command line.
// Where Qdrant has the same setting, it has the same name. Not thread-safe: plain values.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/base/result.h"

namespace grape::net::server::settings {

// The table in table.cc names and explains each member.
struct Settings {
    std::string storage_path, snapshots_path;
    std::string start_snapshots, start_full_snapshot;
    bool replaces_at_start = false;
    uint64_t memory_max_mb = 0;
    uint64_t search_timeout_s = 60;
    bool shares = true;
    std::string snapshots_storage = "local";
    std::string s3_bucket, s3_region, s3_endpoint, s3_access_key, s3_secret_key;
    std::map<std::string, std::string, std::less<>> aws_variables;
    std::string archive;
    bool has_quotas = false;
    uint64_t quota_memory_percent = 0, quota_disk_percent = 0, quota_margin_percent = 5;

    std::string host;
    uint64_t http_port = 6333, grpc_port = 6334;
    bool enable_grpc = true;
    uint64_t request_max_mb = 32, buffered_max_mb = 128;
    uint64_t connections_max = 4096;
    uint64_t workers_max = 0;
    uint64_t idle_timeout_s = 120, client_timeout_s = 30, shutdown_timeout_s = 30;
    bool enable_cors = false, enable_dashboard = true, enable_compression = true;
    std::string dashboard_path;
    bool recover_from_urls = false;

    std::string encryption_key, alternative_encryption_key;
    std::string api_key, alternative_key, read_only_key;
    bool accept_tokens = false;
    bool enable_tls = false, verify_client_certificate = false;
    std::string tls_certificate = "./tls/cert.pem", tls_key = "./tls/key.pem";
    std::string tls_authorities = "./tls/cacert.pem";
    uint64_t tls_reload_s = 3600;

    std::string bootstrap, join, cluster_token, alternative_token, lost_nodes, zone;
    bool is_gateway = false;
    // In Qdrant's terms. load() translates them to the other members.
    bool is_cluster = false;
    std::string uri;
    uint64_t qdrant_replicas = 0;
    std::string peer_host, peer_address;
    uint64_t peer_port = 6335;
    uint64_t default_shards = 1, default_replicas = 0;
    uint64_t repair_after_s = 300, transfer_mb_per_s = 100, log_max_kb = 256u << 10;
    bool balances = true;

    std::string embedder_provider = "none", embedder_url, embedder_model, embedder_key;
    std::string query_prefix, document_prefix;
    std::string python;  // GRAPE_PYTHON, which the command of the Python package sets
    uint64_t embedder_dimensions = 0, embedder_timeout_s = 60;

    std::string log_level = "info", log_format = "text";
    double slow_query_s = 1;
    bool enable_audit = false;
    std::string audit_path;
    uint64_t audit_files_max = 7;

    std::string trace_endpoint, trace_headers, trace_service, trace_resource;
    double trace_ratio = 1;
    bool trace_follows_parent = true;

    bool has_key() const {
        return !api_key.empty() || !alternative_key.empty() || !read_only_key.empty();
    }
    uint64_t request_bytes_max() const { return request_max_mb << 20; }
    // Limits the parsed body, which can be twenty times as large as a hostile request.
    uint64_t tree_bytes_max() const { return 4 * request_bytes_max(); }
};

// A later source overrides an earlier one.
struct Sources {
    std::string file;                                               // in YAML; empty: none
    std::vector<std::string> environment;                           // NAME=VALUE
    std::vector<std::pair<std::string, std::string>> command_line;  // key, value
    // Whether the stored data has the text of a secret, such as `${KEY}`, as the secret itself.
    std::function<bool(const Settings&, std::string Settings::*secret, bool can_be_expanded)>
        is_stored_secret;
};

struct Loaded {
    Settings settings;
    // Unknown keys in the file and in QDRANT__ variables, which may be meant for Qdrant.
    std::vector<std::string> ignored;
    std::vector<std::string> warnings;
    std::set<std::string, std::less<>> given;  // the keys to which a source has given a value
    std::set<std::string, std::less<>> expanded_variables;
};

// Fails if a protection was asked for and would be missing.
base::Result<Loaded> load(const Sources& sources);
// Returns the settings as a file that load() can read, with explanations. Keys are left out.
std::string describe(const Settings& settings);

}  // namespace grape::net::server::settings
