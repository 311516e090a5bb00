// The part of ShardData and Shards that sends a replica to the archive of the cluster
// (net/cluster/gateway/archive_keeper.h).
#include "core/engine/cluster_archive.h"
#include "net/cluster/host/shards.h"

namespace grape::net::cluster::host {

using base::Result;
using base::Status;

namespace {

// The file has the address of the replica's part, without parameters. Copies of the data lack it.
base::Path note_in(const base::Path& directory) {
    return directory / ".archive";
}

std::string_view place_in(std::string_view address) {
    return address.substr(0, address.find('?'));
}

// Returns "" unless the replica has a part in the archive at this address.
std::string own_part(const base::Path& directory, const std::string& archive) {
    constexpr uint64_t kBytesMax = 1u << 16;
    if (archive.empty()) return "";
    const auto file = base::File::open(note_in(directory), base::File::Mode::read, nullptr);
    const Result<uint64_t> size = file.ok() ? file->size() : file.status();
    std::string place(size.ok() ? std::min(*size, kBytesMax) : 0, '\0');
    if (place.empty() || !file->read_at(0, base::as_mutable_bytes(place)).ok()) return "";
    std::string address =
        engine::archive::address_of_part(archive, place.substr(place.rfind('/') + 1));
    return place_in(address) == place ? address : "";
}

Status note_new_part(const base::Path& directory, const std::string& archive, GroupId group) {
    GRAPE_ASSIGN(const std::string name, engine::archive::new_part_name(group));
    const std::string address = engine::archive::address_of_part(archive, name);
    GRAPE_ASSIGN(base::File file,
                 base::File::open(note_in(directory), base::File::Mode::create, nullptr));
    GRAPE_TRY(file.write_at(0, base::as_bytes(place_in(address))));
    return file.sync();
}

}  // namespace

Status forget_archive(const Options& options) {
    const base::Path shards = options.directory / "shards";
    GRAPE_ASSIGN(const std::vector<std::string> names, base::list_directory(shards, nullptr));
    for (const std::string& name : names) {
        if (!base::exists(note_in(shards / name))) continue;
        if (!options.is_archive_off) {
            return Status::make_invalid("storage.archive: required, because this node has sent to ",
                                        "an archive; name its address, or the address `off`");
        }
        GRAPE_TRY(base::remove_file(note_in(shards / name), nullptr));
    }
    return {};
}

// The replica must work whatever has happened to the archive.
Result<std::unique_ptr<engine::Database>> ShardData::open_database(engine::OpenOptions options) {
    options.archive = own_part(directory_, node_.archive);
    options.steering = steering_;
    Result<std::unique_ptr<engine::Database>> database = engine::Database::open(options);
    if (options.archive.empty()) return database;
    note_archive(database.status());
    if (database.ok()) return database;
    options.archive.clear();
    return engine::Database::open(options);
}

// If the store hangs, many replicas in turn would otherwise hold up those that apply entries.
Status ShardData::close_database(engine::Database& database) {
    using engine::archive::Steering;
    constexpr uint64_t kImpatientMs = 30'000;
    if (node_.archive.empty()) return database.close();
    const Result<engine::Health> before = database.health();
    const uint64_t begin_ms = link::monotonic_ms();
    steering_->closing_ms = begin_ms < *node_.impatient_until_ms ? 0 : Steering::kClosingMs;
    Status closed = database.close();
    if (before.ok() && before->archive && steering_->closing_ms != 0 &&
        link::monotonic_ms() >= begin_ms + Steering::kClosingMs)
        *node_.impatient_until_ms = link::monotonic_ms() + kImpatientMs;
    return closed;
}

Status ShardData::set_archived(GroupId group, bool is_wanted) {
    const std::optional<engine::Health> now = health();
    if (!now) return {};
    const bool is_over = now->archive && now->archive->is_over();
    if (is_wanted == now->archive.has_value() && !is_over) return {};
    Status noted;
    if (!is_wanted || is_over || own_part(directory_, node_.archive).empty()) {
        noted = base::remove_file(note_in(directory_), nullptr);
        if (noted.ok() && is_wanted) noted = note_new_part(directory_, node_.archive, group);
    }
    note_archive(noted);
    if (!noted.ok()) return {};
    GRAPE_TRY(close());
    return open();
}

void ShardData::note_archive(const Status& outcome) {
    const base::MutexLock lock(mutex_);
    archive_failure_ = outcome;
}

Status ShardData::archive_failure() const {
    const base::MutexLock lock(mutex_);
    return archive_failure_;
}

void Shards::set_archived(ReplicaKey key, bool is_wanted) {
    if (!failure_of(key.id).ok()) return;  // the work would pile up
    reopen(key.id, [=](ShardData& data) { return data.set_archived(key.group, is_wanted); });
}

}  // namespace grape::net::cluster::host
