// Creates a new database from what is intact in a damaged one. It gets its name only when it is
// complete.

#include "core/base/nomem.h"
#include "core/engine/database_impl.h"
#include "core/engine/salvage/salvage.h"
#include "storage/directory/directory.h"

namespace grape::engine {

using base::Result;
using base::Status;

// Calls dispatch(), because strict mode must not limit the copy.
Status DatabaseImpl::fill_from(salvage::Salvage& source, const OpenOptions& options) {
    GRAPE_ASSIGN(const std::unique_ptr<DatabaseImpl> copy, open(options));
    const Status copied = base::catch_nomem([&] {
        return source.copy_to([&](request::RequestBody body) {
            return copy->dispatch({.body = std::move(body), .write = {}, .is_copy = true}, {})
                .status();
        });
    });
    const Status closed = copy->close();
    return copied.ok() ? closed : copied;
}

Result<std::string> salvage_database(const std::string& from, const std::string& to,
                                     const std::string& key) {
    if (!to.empty() && base::exists(to)) {
        return Status::make_exists(to, ": already exists").with_detail(base::Detail::database);
    }
    if (!to.empty() && storage::directory::is_inside(to, from)) {
        return Status::make_invalid("path: ", to, " is inside the database");
    }
    GRAPE_ASSIGN(const std::unique_ptr<salvage::Salvage> source, salvage::Salvage::open(from, key));
    if (to.empty()) return source->report().to_json();
    OpenOptions options;
    options.path = to.substr(0, to.find_last_not_of(base::system::kSeparators) + 1) + ".unfinished";
    options.path = options.path.for_copy_of(from);
    options.key = key;
    options.background = false;
    options.durability = request::Durability::none;
    // After the copy has its name, a lack of memory must not look like a failure.
    const base::Path parent = to + "/..";
    Status unsure =
        Status::make_unknown_outcome(to, ": the copy is complete, but may not survive a crash");
    GRAPE_TRY(base::make_new_directory(options.path, nullptr));
    Result<std::string> report = base::catch_nomem([&]() -> Result<std::string> {
        GRAPE_TRY(DatabaseImpl::fill_from(*source, options));
        std::string json = source->report().to_json();
        GRAPE_TRY(base::rename_directory(options.path, to));
        return json;
    });
    if (!report.ok()) base::remove_tree(options.path);
    // The copy is deleted, so the outcome of its last write does not matter.
    if (report.status().code() == base::Code::unknown_outcome) {
        return Status::make_io(report.status().message());
    }
    const auto sync = [&parent] { return base::sync_directory(parent, nullptr); };
    if (!report.ok() || base::catch_nomem(sync).ok()) return report;
    return unsure;
}

}  // namespace grape::engine
