#include "net/server/settings/settings.h"

#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "core/base/split.h"
#include "core/http_client/address.h"
#include "net/server/settings/mistakes.h"
#include "net/server/settings/qdrant_forms.h"
#include "net/server/settings/table.h"
#include "net/server/settings/tracing.h"
#include "net/server/settings/variables.h"
#include "storage/objects/aws.h"
#include "storage/objects/http_store.h"

namespace grape::net::server::settings {

using base::cat;
using base::Result;
using base::Status;

namespace {

// `$(cat FILE)` is empty if the file is missing, and so is a variable that is not set.
Status empty_protection(std::string_view key) {
    return Status::make_invalid(key, ": is empty; give it a value, or remove the setting");
}

Status set(std::string_view key, std::string_view text, Loaded& out) {
    const Setting* const setting = find_setting(key);
    if (setting == nullptr) return unknown_setting(key);
    if (text.empty() && setting->role == Role::protection) return empty_protection(key);
    if (!text.empty()) out.given.emplace(key);
    return setting->assign(key == "log_level" ? without_modules(text) : text, out.settings);
}

Status set_or_ignore(const std::string& key, std::string_view text, Loaded& out) {
    if (find_setting(key) != nullptr || is_meant_as_protection(key, text))
        return set(key, text, out);
    out.ignored.push_back(key);
    return {};
}

Status read_null(const std::string& written, Loaded& out) {
    // `{api_key:text}` is a name without a value. The error must not show the text.
    const std::string key = written.substr(0, written.find_first_of(":= "));
    if (key == "service.grpc_port") out.settings.enable_grpc = false;  // as in Qdrant
    if (const Setting* const setting = find_setting(key)) {
        const bool needs_value =
            setting->role == Role::protection || (setting->role == Role::detail && key != written);
        return needs_value ? empty_protection(key) : Status();
    }
    return !is_section(key) && is_meant_as_protection(key, "") ? unknown_setting(key) : Status();
}

Status read_setting(const YAML::Node& node, const Setting& setting, Loaded& out) {
    const std::string_view key = setting.key;
    if (!node.IsScalar()) return Status::make_invalid(key, ": must be a single value");
    if (setting.role != Role::ordinary && out.given.contains(key))
        return Status::make_invalid(key, ": is set twice; remove one of them");
    // `api_key: !env KEY` would make `KEY` the key. An ordinary value has the tag `?` or `!`.
    if (setting.is_secret() && node.Tag().size() > 1 && node.Tag().starts_with('!'))
        return Status::make_invalid(key, ": has a tag; write ${NAME} for a variable");
    if (key == "storage.archive" && node.Scalar().empty()) return {};  // as --print-config writes
    return set(key, node.Scalar(), out);
}

Status read_node(const YAML::Node& node, const std::string& key, Loaded& out) {
    if (node.IsNull()) return read_null(key, out);
    if (const Setting* const setting = find_setting(key)) return read_setting(node, *setting, out);
    if (!node.IsMap()) {
        if (key.empty()) return Status::make_invalid("expected lines such as `log_level: info`");
        if (is_section(key))
            return Status::make_invalid(key,
                                        ": is a section; expected lines such as `name: value`");
        return set_or_ignore(key, node.IsScalar() ? node.Scalar() : YAML::Dump(node), out);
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
            prefix == "GRAPE__" ? set(key, value, out) : set_or_ignore(key, value, out);
        if (!status.ok()) return status.with_context(name);
    }
    return {};
}

// Reads the variables of the command `grape`.
Status read_command_variables(const std::vector<std::string>& variables, Loaded& out) {
    for (std::string_view value : variables) {
        const std::string_view name = base::take_until('=', value);
        if (name == "GRAPE_PYTHON") out.settings.python = value;
        if (name != "GRAPE_KEY" && name != "GRAPE_ARCHIVE") continue;
        const Status status =
            set(name == "GRAPE_KEY" ? "storage.encryption_key" : "storage.archive", value, out);
        if (!status.ok()) return status.with_context(name);
    }
    return {};
}

// A variable may have another purpose, so it is a mistake only if the protection is missing.
Status check_unused_variables(const std::vector<std::string>& variables, const Loaded& loaded) {
    const Settings& settings = loaded.settings;
    const bool is_open = !settings.has_key() && !http_client::is_loopback(settings.host);
    for (std::string_view value : variables) {
        const std::string_view name = base::take_until('=', value);
        if (name.starts_with("GRAPE__") || name.starts_with("QDRANT__") ||
            loaded.expanded_variables.contains(name))
            continue;
        const Setting* const meant = name == "QDRANT_API_KEY" && is_open
                                         ? find_setting("service.api_key")
                                         : meant_by_variable(name);
        if (meant == nullptr || loaded.given.contains(meant->key)) continue;
        return Status::make_invalid(name, ": the server does not read this variable; did you mean ",
                                    meant->variable(), "?");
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

// The details of a protection do not turn it on. An explicit choice against it is respected,
// because Qdrant's own configuration names certificates and does not use them.
Status check_halves(const Loaded& loaded) {
    constexpr std::pair<std::string_view, std::string_view> kNeeds[] = {
        {"tls.", "service.enable_tls"},
        {"storage.snapshots_config.s3_config.", "storage.snapshots_config.snapshots_storage"},
        {"audit.", "audit.enabled"},
        {"storage.alt_encryption_key", "storage.encryption_key"},
        {"cluster.alt_token", "cluster.token"}};
    // Qdrant also has certificates for its nodes alone.
    const bool has_peer_tls = loaded.settings.is_cluster &&
                              std::ranges::count(loaded.ignored, "cluster.p2p.enable_tls") != 0;
    for (const std::string& key : loaded.given) {
        if (find_setting(key)->role == Role::ordinary) continue;
        for (const auto& [start, needed] : kNeeds) {
            if (!key.starts_with(start) || loaded.given.contains(needed)) continue;
            if (start == "tls." && has_peer_tls) continue;
            return Status::make_invalid(key, ": has no effect without ", needed, "; set that too");
        }
    }
    return {};
}

// Opens no connection.
Status check_bucket(const std::vector<std::string>& environment, Settings& out) {
    if (out.snapshots_storage != "s3") return {};
    for (std::string_view value : environment) {
        const std::string name(base::take_until('=', value));
        if (name.starts_with("AWS_") || name == "HOME") out.aws_variables[name] = value;
    }
    constexpr std::string_view kSection = "storage.snapshots_config.s3_config";
    if (out.s3_bucket.empty()) return Status::make_invalid(kSection, ".bucket: is required for s3");
    const storage::objects::AwsAccount account(
        out.aws_variables, {out.s3_access_key, out.s3_secret_key, ""}, base::Clock::system());
    if (out.s3_access_key.empty() != out.s3_secret_key.empty() || !account.names_credentials()) {
        return Status::make_invalid(
            kSection,
            ": needs access_key and secret_key, or credentials in the AWS_ variables or "
            "files; the server asks no metadata service");
    }
    const Status status = storage::objects::make_bucket_store({.bucket = out.s3_bucket,
                                                               .endpoint = out.s3_endpoint,
                                                               .region = out.s3_region,
                                                               .variables = out.aws_variables})
                              .status();
    return status.ok() ? status : status.with_context(kSection);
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
    if (out.host.empty()) out.host = out.has_key() && out.enable_tls ? "0.0.0.0" : "127.0.0.1";
    out.buffered_max_mb = std::max(out.buffered_max_mb, 2 * out.request_max_mb);
    if (out.storage_path.empty()) return {};
    if (out.snapshots_path.empty()) out.snapshots_path = beside(out.storage_path, "-snapshots");
    if (out.audit_path.empty()) out.audit_path = beside(out.storage_path, "-audit");
    return {};
}

}  // namespace

Result<Loaded> load(const Sources& sources) {
    Loaded out;
    if (!sources.file.empty()) GRAPE_TRY(read_file(sources.file, out));
    read_otel_variables(sources.environment, out);
    GRAPE_TRY(read_environment(sources.environment, "QDRANT__", out));
    GRAPE_TRY(read_command_variables(sources.environment, out));
    GRAPE_TRY(read_environment(sources.environment, "GRAPE__", out));
    for (const auto& [key, value] : sources.command_line) GRAPE_TRY(set(key, value, out));
    GRAPE_TRY(adopt_qdrant_cluster(sources.environment, out.settings));
    GRAPE_TRY(expand_variables(sources, out));
    GRAPE_TRY(complete(out.settings));
    GRAPE_TRY(check_unused_variables(sources.environment, out));
    GRAPE_TRY(check_halves(out));
    GRAPE_TRY(check_bucket(sources.environment, out.settings));
    GRAPE_TRY(check_tracing(out.settings));
    return out;
}

}  // namespace grape::net::server::settings
