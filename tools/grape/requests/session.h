// An open database that takes requests as JSON and throws a Failure on errors. Not thread-safe.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "bindings/cpp/grape.hpp"
#include "tools/grape/support/failure.h"
#include "tools/grape/support/json.h"
#include "tools/grape/syntax/arguments.h"

namespace grape::cli::requests {

support::Failure failure_of(const Error& error);
template <typename T>
T must(Result<T> result) {
    if (!result) throw failure_of(result.error());
    return std::move(result).value();
}

// Keys come from the environment, because other users can see the arguments of a process.
std::optional<std::string> database_key();  // GRAPE_KEY, if it is set
std::string new_key();                      // GRAPE_NEW_KEY; throws a Failure if it is not set

bool is_url(std::string text);
// Returns the argument DATABASE for messages: a URL loses its parameters, which can contain a key.
std::string database_name(const syntax::Arguments& arguments);
// Returns it as it is. Throws a Failure if it is a URL.
std::string database_directory(const syntax::Arguments& arguments);

enum class Access {
    read,      // existing database; no background work
    maintain,  // the same, but its archive gets the changes
    write,     // existing database
    create,    // created if missing
};

class Session {
  public:
    // Opens the database named by the argument DATABASE, with --durability if the command has this
    // option.
    Session(const syntax::Arguments& arguments, Access access);
    // Opens an empty database in memory.
    Session();

    // Runs a request and returns the "result" of its reply, which is valid until the next request.
    support::Json request(std::string_view json, const std::vector<grape_blob>& blobs = {});
    // Like request(), for an operation on the collection that the argument COLLECTION names.
    support::Json on_collection(std::string_view operation, std::string_view members = {},
                                const std::vector<grape_blob>& blobs = {});
    // Runs a long request on another thread, and calls `meanwhile` every 100 ms until it has
    // finished.
    void run(std::string_view json, const std::function<void()>& meanwhile);
    // Sends a request of Qdrant's REST API, and returns its "result" like request().
    support::Json rest(const char* method, const std::string& path, std::string_view body);
    // The same, but returns the reason if the request is refused for its content.
    std::optional<std::string> refusal_of(const char* method, const std::string& path,
                                          std::string_view body);
    bool has_collection(std::string_view name_or_alias);
    std::vector<std::string> collection_names();
    // Copies the open database to a new directory.
    void back_up(const std::string& path, const BackupOptions& options);
    Database& database() { return database_; }
    // Closes the database and throws a Failure on errors. The destructor closes it too, but ignores
    // errors.
    void close();

  private:
    // Returns the error of a request on a collection that the command line names. Suggests a
    // similar name if the collection does not exist.
    support::Failure request_failure(const Error& error, const std::string& collection);

    Database database_;
    std::string collection_;  // the argument COLLECTION, or empty
    bool has_archive_ = false;
    Buffer reply_;
};

// Converts an id from the command line to JSON. It is a number if it looks like one, else a string.
// Text in double quotes is always a string.
std::string id_json(const std::string& typed);
// Returns a JSON array of ids from the command line.
std::string id_list(const std::vector<std::string>& typed);
// Returns {"OPERATION": {"collection_name": COLLECTION, REST}}.
std::string request_text(std::string_view operation, std::string_view collection,
                         std::string_view rest = {});

}  // namespace grape::cli::requests
