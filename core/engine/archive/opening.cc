#include "core/engine/archive/opening.h"

#include "storage/archive/ownership.h"

namespace grape::engine::archive {

using base::Result;
using base::Status;
using storage::archive::Journal;
using storage::archive::Tier;
using Kind = Binding::Kind;

namespace {

Result<Address> read_for_writing(const std::string& address) {
    if (!kHasArchives) return lacks_archives();
    return Address::read(address, Address::Use::write, 0);
}

Status check_has_all_files(const snapshot::Services& services) {
    GRAPE_ASSIGN(const bool has_stubs, Tier::has_stubs(services.directory / "files"));
    if (!has_stubs) return {};
    return Status::make_invalid("archive: required, because it has files of ", services.directory,
                                " that have left the disk")
        .because(base::Reason::archive_required);
}

Result<Opened> open_read_only(const snapshot::Services& services, const std::string& address) {
    constexpr uint64_t kCacheBytes = 32U << 20;
    Opened out;
    if (address.empty()) {
        GRAPE_TRY(check_has_all_files(services));
        return out;
    }
    GRAPE_ASSIGN(const Address given, read_for_writing(address));
    if (!kHasArchives || check_has_all_files(services).ok()) return out;
    auto cache = std::make_unique<storage::archive::RangeCache>(kCacheBytes);
    GRAPE_ASSIGN(out.tier, Tier::open(services.directory / "files",
                                      std::make_shared<storage::archive::Fetcher>(
                                          given.store, std::move(cache))));
    return out;
}

// A later archiver must notice what is written now. Returns whether the last writes had one.
Result<bool> number_batches(snapshot::Services& services) {
    GRAPE_TRY(check_has_all_files(services));
    GRAPE_ASSIGN(const std::shared_ptr<Journal> journal, Journal::attach(services.store, {}));
    if (journal == nullptr) return false;
    if (kHasArchives) GRAPE_TRY(clear_unused_cache(services.directory));
    return journal->was_archived();
}

// The archive may be gone for good, so this cannot fail.
void leave(const snapshot::Services& services, const Binding& binding, uint64_t database_id) {
    if (!kHasArchives || binding.refusal().ok()) return;
    const Result<Address> old = binding.kind() == Kind::own
                                    ? read_for_writing(binding.address())
                                    : Status::make_invalid("this directory may not contact it");
    const Status left =
        old.ok() ? storage::archive::abandon(*old->store, database_id, within_opening(*old))
                 : old.status();
    if (left.ok()) return;
    base::log_failure(services.logger, base::LogLevel::warning, left,
                      "the former archive does not know that it lacks the commits from now on");
}

Result<Opened> open_without(snapshot::Services& services, const ArchiverOptions& options,
                            std::unique_ptr<Binding> binding) {
    GRAPE_ASSIGN(const bool was_archived, number_batches(services));
    if (was_archived && binding->kind() == Kind::unknown) binding->assume_archive();
    if (options.address == kOff && binding->kind() != Kind::unknown) {
        leave(services, *binding, options.database_id);
        GRAPE_TRY(binding->set(""));
    }
    return Opened{nullptr, std::move(binding), nullptr};
}

Result<Opened> open_with(snapshot::Services& services, ArchiverOptions options, Binding& binding) {
    if (!kHasArchives) return lacks_archives();
    GRAPE_ASSIGN(const Address given, read_for_writing(options.address));
    const Result<Address> remembered = read_for_writing(binding.address());
    options.has_worked = remembered.ok() && remembered->identity == given.identity;
    if (options.has_worked && binding.kind() == Kind::copy && !given.takes_over) {
        return Status::make_exists("archive: another database writes this archive: this one is a ",
                                   "copy of ", binding.original(),
                                   "; choose another address, or add take_over=true");
    }
    GRAPE_ASSIGN(std::unique_ptr<Archiver> archiver, Archiver::open(services, options));
    const bool is_of_0_5 = binding.kind() == Kind::unknown && archiver->was_archived();
    // After a failed claim, the store must not look like that.
    if (binding.kind() == Kind::unknown && !is_of_0_5) GRAPE_TRY(binding.set(""));
    if (binding.kind() == Kind::none) archiver->begin_anew();
    GRAPE_TRY(archiver->claim_at_start(options.has_worked || is_of_0_5));
    if (!options.has_worked) leave(services, binding, options.database_id);
    GRAPE_TRY(binding.set(options.is_remembered ? options.address : given.lasting));
    std::shared_ptr<Tier> tier = archiver->tier();
    return Opened{std::move(archiver), nullptr, std::move(tier)};
}

// The cluster decides which replica has an archive.
Result<Opened> open_replica(snapshot::Services& services, const ArchiverOptions& options) {
    Opened out;
    if (options.address.empty()) {
        GRAPE_TRY(number_batches(services).status());
        return out;
    }
    if (!kHasArchives) return lacks_archives();
    GRAPE_ASSIGN(out.archiver, Archiver::open(services, options));
    return out;
}

}  // namespace

Result<Opened> open_for(snapshot::Services& services, ArchiverOptions options) {
    if (!services.is_read_only() && (services.is_replica || options.steering != nullptr))
        return open_replica(services, options);
    GRAPE_ASSIGN(std::unique_ptr<Binding> binding, Binding::read(services.directory));
    options.is_remembered = kHasArchives && options.address.empty() && binding->kind() == Kind::own;
    if (options.is_remembered) options.address = binding->address();
    const bool has_address = !options.address.empty() && options.address != kOff;
    if (services.is_read_only())
        return open_read_only(services, has_address ? options.address : "");
    return has_address ? open_with(services, std::move(options), *binding)
                       : open_without(services, options, std::move(binding));
}

Status check_for_new_database(const std::string& address, const base::Logger& logger) {
    if (!kHasArchives || address == kOff) return {};
    GRAPE_ASSIGN(const Address given, read_for_writing(address));
    if (given.takes_over) return {};
    const Status is_free = storage::archive::check_is_free(*given.store, {});
    if (is_free.ok()) return {};
    if (!given.warning.empty()) base::log(logger, base::LogLevel::warning, given.warning);
    return is_free.with_context("archive");
}

}  // namespace grape::engine::archive
