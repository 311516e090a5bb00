// What a database does differently if its files can be in an archive.
#include "core/engine/database_impl.h"

namespace grape::engine {

using base::Result;
using base::Status;

// Some reads go on without a file that fails. That is right for damage, but not for an outage.
Result<reply::ReplyBody> DatabaseImpl::run_with_far_files(const request::Request& request,
                                                          index::StopToken stop) {
    const storage::archive::Fetcher::Scope scope(*fetcher_, [stop] { return stop.check_now(); });
    static_cast<void>(fetcher_->take_failure());
    Result<reply::ReplyBody> body = run_if_allowed(request, stop);
    // Damage may have been repaired in the archive, and erased data must leave the disk.
    if (body.status().code() == base::Code::corrupt ||
        std::holds_alternative<request::EraseDeleted>(request.body))
        fetcher_->clear_cache();
    if (is_read(request)) GRAPE_TRY(fetcher_->take_failure());
    return body;
}

Status DatabaseImpl::load_like(const DatabaseImpl& other) const {
    Status outcome;
    other.services_.snapshots.current()->state().for_each_loaded(
        [&](const auto& collection, const snapshot::ShardState&) {
            if (outcome.ok()) outcome = load(collection.number());
        });
    return outcome;
}

bool DatabaseImpl::has_transactions(uint64_t id) {
    transactions_->expire(services_.clock->monotonic_us());
    return transactions_->has_open(id);
}

}  // namespace grape::engine
