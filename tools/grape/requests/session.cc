#include "tools/grape/requests/session.h"

#include <algorithm>
#include <cctype>
#include <chrono>
#include <future>
#include <memory>

#include "core/base/system/command/environment.h"
#include "tools/grape/support/failure.h"
#include "tools/grape/support/output.h"
#include "tools/grape/support/similar.h"
#include "tools/grape/support/text.h"

namespace grape::cli::requests {
namespace {

Durability durability_of(const std::string& name) {
    if (name == "none") return Durability::none;
    return name == "group" ? Durability::group : Durability::full;
}

// A server has its own setting.
std::string archive_for(const syntax::Arguments& arguments, Access access) {
    const bool writes = access != Access::read && !arguments.has("read-only");
    if (!writes || arguments.has("no-archive") || is_url(arguments.text("DATABASE"))) return "";
    return base::system::command::variable("GRAPE_ARCHIVE").value_or("");
}

// Such a variable would leave a new database without encryption.
void refuse_other_names_of_key() {
    for (const char* const name :
         {"GRAPE_ENCRYPTION_KEY", "GRAPE_PASSPHRASE", "GRAPE__STORAGE__ENCRYPTION_KEY"}) {
        if (!base::system::command::variable(name)) continue;
        throw support::Failure(support::Exit::usage,
                               support::cat(name, ": this command takes its key from GRAPE_KEY"));
    }
}

Database open(const syntax::Arguments& arguments, Access access) {
    OpenOptions options;
    options.create_if_missing = access == Access::create;
    options.background = access == Access::write || access == Access::create;
    options.shared = true;
    options.read_only = arguments.has("read-only");
    if (!arguments.has("no-key")) options.key = database_key();
    if (!options.key && access == Access::create && !is_url(arguments.text("DATABASE")))
        refuse_other_names_of_key();
    options.archive = archive_for(arguments, access);
    options.durability = durability_of(arguments.text("durability"));
    options.log = [is_json = arguments.has("json")](int32_t, std::string_view message) {
        if (!is_json && message.starts_with("ttl_field:"))
            support::write_to_stderr(support::cat("warning: ", message, "\n"));
    };
    Result<Database> opened = Database::open(arguments.text("DATABASE"), options);
    // Reads need the archive only if files have left the disk. They must not become its writer.
    if (!opened && opened.error().reason == "archive_required" && access == Access::read) {
        options.archive = base::system::command::variable("GRAPE_ARCHIVE").value_or("");
        options.read_only = true;
        if (!options.archive.empty()) opened = Database::open(arguments.text("DATABASE"), options);
    }
    if (opened) return std::move(opened).value();
    Error error = opened.error();
    if (error.status == GRAPE_E_NOT_FOUND && access == Access::write) {
        error.message += "; `grape create` and `grape import --create` create a database";
    }
    if (access == Access::read && error.reason == "not_writable") {
        error.message += " with --read-only";
    }
    throw failure_of(error);
}

Database open_in_memory() {
    OpenOptions options;
    options.in_memory = true;
    options.background = false;
    return must(Database::open("", options));
}

}  // namespace

support::Failure failure_of(const Error& error) {
    const char* const advice = error.reason == "key_required"       ? "; set GRAPE_KEY"
                               : error.reason == "archive_required" ? "; set GRAPE_ARCHIVE"
                                                                    : "";
    return support::Failure(support::exit_of(error.status), error.message + advice, error.status)
        .with_cause(error.reason, error.field);
}

// An empty variable is probably a mistake, and must not create a database without encryption.
std::optional<std::string> database_key() {
    std::optional<std::string> key = base::system::command::variable("GRAPE_KEY");
    if (!key || !key->empty()) return key;
    throw support::Failure(support::Exit::usage, "GRAPE_KEY: must not be empty");
}

std::string new_key() {
    std::string key = base::system::command::variable("GRAPE_NEW_KEY").value_or("");
    if (!key.empty()) return key;
    throw support::Failure(support::Exit::usage, "GRAPE_NEW_KEY: set it to the new key");
}

std::string database_name(const syntax::Arguments& arguments) {
    const std::string text = arguments.text("DATABASE");
    return is_url(text) ? text.substr(0, text.find('?')) : text;
}

bool is_url(std::string text) {
    for (char& each : text)
        each = static_cast<char>(std::tolower(static_cast<unsigned char>(each)));
    return text.starts_with("http://") || text.starts_with("https://");
}

std::string database_directory(const syntax::Arguments& arguments) {
    if (!is_url(arguments.text("DATABASE"))) return arguments.text("DATABASE");
    throw support::Failure(support::Exit::usage,
                           "DATABASE: this command needs a directory, not a URL");
}

Session::Session(const syntax::Arguments& arguments, Access access)
    : database_(open(arguments, access)),
      collection_(arguments.text("COLLECTION")),
      has_archive_(!archive_for(arguments, access).empty()) {}

Session::Session() : database_(open_in_memory()) {}

support::Json Session::request(std::string_view json, const std::vector<grape_blob>& blobs) {
    Result<Buffer> reply = database_.request_json(json, blobs);
    if (!reply) throw request_failure(reply.error(), collection_);
    reply_ = std::move(reply).value();
    return support::Json::result_of(reply_.view());
}

support::Json Session::on_collection(std::string_view operation, std::string_view members,
                                     const std::vector<grape_blob>& blobs) {
    return request(request_text(operation, collection_, members), blobs);
}

void Session::run(std::string_view json, const std::function<void()>& meanwhile) {
    using Outcome = std::optional<Error>;
    const auto promise = std::make_shared<std::promise<Outcome>>();
    std::future<Outcome> outcome = promise->get_future();
    const Result<uint64_t> submitted =
        database_.submit_json(json, {}, [promise](const Result<Buffer>& reply) {
            promise->set_value(reply ? Outcome() : reply.error());
        });
    if (!submitted) throw failure_of(submitted.error());
    while (outcome.wait_for(std::chrono::milliseconds(100)) != std::future_status::ready) {
        meanwhile();
    }
    if (const Outcome error = outcome.get()) throw request_failure(*error, collection_);
}

support::Failure Session::request_failure(const Error& error, const std::string& collection) {
    if (collection.empty() || error.field != "collection_name") return failure_of(error);
    std::string message = error.message.substr(error.field.size() + 2);
    if (error.status == GRAPE_E_NOT_FOUND) {
        message += support::did_you_mean(collection, collection_names());
    } else {
        message.insert(0, "COLLECTION: ");
    }
    return support::Failure(support::exit_of(error.status), message, error.status);
}

support::Json Session::rest(const char* method, const std::string& path, std::string_view body) {
    if (std::optional<std::string> refusal = refusal_of(method, path, body))
        throw support::Failure(support::Exit::invalid, *std::move(refusal));
    return support::Json::result_of(reply_.view());
}

std::optional<std::string> Session::refusal_of(const char* method, const std::string& path,
                                               std::string_view body) {
    int32_t http_status = 0;
    Buffer reply;
    grape_error error = GRAPE_ERROR_INIT;
    const size_t mark = std::min(path.find('?'), path.size());
    const grape_status status =
        grape_rest(database_.handle(), method, path.substr(0, mark).c_str(),
                   path.c_str() + std::min(mark + 1, path.size()), body.data(), body.size(),
                   &http_status, reply.out(), &error);
    if (status != GRAPE_OK) throw support::Failure(support::exit_of(status), error.message, status);
    reply_ = std::move(reply);
    if (http_status == 200) return std::nullopt;
    const support::Json text = support::Json::or_null(reply_.view())["status"]["error"];
    std::string reason = text.is(base::JsonKind::string) ? text.text() : path + ": not found";
    if (http_status == 400 || http_status == 422 || http_status == 501) return reason;
    throw support::Failure(http_status == 409   ? support::Exit::exists
                           : http_status >= 500 ? support::Exit::io
                                                : support::Exit::invalid,
                           std::move(reason));
}

bool Session::has_collection(std::string_view name_or_alias) {
    return request(request_text("collection_exists", name_or_alias))["exists"].boolean();
}

std::vector<std::string> Session::collection_names() {
    std::vector<std::string> names;
    const support::Json result = request("{\"get_collections\":{}}");
    for (const support::Json& collection : result["collections"].elements()) {
        names.push_back(collection["name"].text());
    }
    return names;
}

void Session::back_up(const std::string& path, const BackupOptions& options) {
    const Status copied = database_.backup(path, options);
    if (!copied) throw request_failure(copied.error(), options.collection);
}

// Closing alone would neither wait long for the archive nor report its failure.
void Session::close() {
    if (has_archive_) {
        const Status sent = database_.flush();
        if (!sent) {
            const support::Failure failure = failure_of(sent.error());
            throw failure.reworded("the database has the changes, but " + failure.message());
        }
    }
    const Status closed = database_.close();
    if (!closed) throw failure_of(closed.error());
}

std::string id_json(const std::string& typed) {
    if (const auto number = support::parse_number<uint64_t>(typed)) return std::to_string(*number);
    const bool quoted = typed.size() >= 2 && typed.front() == '"' && base::parse_json(typed).ok();
    return quoted ? typed : support::quote(typed);
}

std::string id_list(const std::vector<std::string>& typed) {
    return support::cat("[", support::join(typed, ",", id_json), "]");
}

std::string request_text(std::string_view operation, std::string_view collection,
                         std::string_view rest) {
    return support::cat("{\"", operation, "\":{\"collection_name\":", support::quote(collection),
                        rest.empty() ? "" : ",", rest, "}}");
}

}  // namespace grape::cli::requests
