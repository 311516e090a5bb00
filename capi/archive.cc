// grape_describe_archive() and grape_restore_collection().
#include "capi/guard.h"
#include "capi/options.h"
#include "capi/requests.h"

namespace grape::capi {

using base::Status;

Status RestoreCollection::run(shared::Runner& runner) const {
    GRAPE_TRY(check());
    engine::OpenOptions from;
    from.path = base::Path(source).read_only();
    if (key != nullptr) from.key = key;
    constexpr uint64_t kPageBytesMax = 300u << 20;  // enough for the largest point
    from.sizes.reply_bytes_max = kPageBytesMax;
    return runner.restore_collection(from, collection, new_name != nullptr ? new_name : collection);
}

Status RestoreCollection::check() const {
    if (source == nullptr) return null_argument("source");
    return collection == nullptr ? null_argument("collection") : Status();
}

}  // namespace grape::capi

using grape::base::Status;

grape_status grape_describe_archive(const char* address, const char* key, uint64_t flags,
                                    grape_buffer* report, grape_error* error) noexcept {
    grape::capi::clear_buffer(report);
    return grape::capi::guard(error, [&]() -> Status {
        GRAPE_TRY(grape::capi::check_path(address));
        if (report == nullptr) return grape::capi::null_argument("report");
        if ((flags & ~uint64_t{GRAPE_ARCHIVE_VERIFY}) != 0)
            return Status::make_unsupported("flags: ", flags, " is not supported by this version");
        GRAPE_ASSIGN(const std::string user_key, grape::capi::read_key(key));
        GRAPE_ASSIGN(std::string json,
                     grape::engine::describe_archive(address, user_key, flags != 0));
        grape::capi::give_buffer(report, std::move(json));
        return {};
    });
}

grape_status grape_restore_collection(grape_db* db, const char* source, const char* key,
                                      const char* collection, const char* new_name,
                                      grape_error* error) noexcept {
    namespace capi = grape::capi;
    return capi::guard(error, [&]() -> Status {
        GRAPE_TRY(capi::check_directory(source));
        GRAPE_ASSIGN(const std::string place, capi::absolute_place(source));
        GRAPE_ASSIGN(const std::string user_key, capi::read_key(key));
        GRAPE_ASSIGN(const capi::Call call, capi::Call::enter(db));
        if (call.session().link() != nullptr)
            return Status::make_unsupported("db: must be a directory of this machine, not a URL");
        capi::OperationOf<capi::RestoreCollection> operation(
            place.c_str(), key == nullptr ? nullptr : user_key.c_str(), collection, new_name);
        capi::shared::Stopper stopper(call.session());
        return call.session().run(operation, stopper);
    });
}
