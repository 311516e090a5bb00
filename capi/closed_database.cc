// grape_change_key() and grape_salvage(), which work on a database that is not open.
#include "capi/buffer.h"
#include "capi/guard.h"
#include "capi/options.h"
#include "core/base/nomem.h"
#include "core/engine/database.h"
#include "storage/crypto/placeholder.h"

using grape::base::Status;
using grape::capi::check_directory;
using grape::capi::read_key;

grape_status grape_change_key(const char* path, const char* key, const char* new_key,
                              grape_error* error) noexcept {
    return grape::capi::guard(error, [&]() -> Status {
        GRAPE_TRY(check_directory(path));
        if (new_key == nullptr) return grape::capi::null_argument("new_key");
        GRAPE_ASSIGN(const std::string before, read_key(key));
        GRAPE_ASSIGN(const std::string after, read_key(new_key));
        GRAPE_TRY(grape::storage::crypto::check_new_key(after));
        return grape::engine::change_key(path, before, after);
    });
}

grape_status grape_salvage(const char* path, const char* new_path, const char* key,
                           grape_buffer* report, grape_error* error) noexcept {
    grape::capi::clear_buffer(report);
    return grape::capi::guard(error, [&]() -> Status {
        GRAPE_TRY(check_directory(path));
        if (new_path != nullptr) GRAPE_TRY(check_directory(new_path));
        if (report == nullptr) return grape::capi::null_argument("report");
        GRAPE_ASSIGN(const std::string user_key, read_key(key));
        GRAPE_ASSIGN(std::string json, grape::engine::salvage_database(
                                           path, new_path == nullptr ? "" : new_path, user_key));
        const Status given = grape::base::catch_nomem([&] {
            grape::capi::give_buffer(report, std::move(json));
            return Status();
        });
        if (given.ok() || new_path == nullptr) return given;
        return Status::make_unknown_outcome(
            "the copy is complete, but there is no memory for the report");
    });
}
