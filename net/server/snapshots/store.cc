#include "net/server/snapshots/store.h"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <utility>

#include "core/base/clock.h"
#include "net/server/report/log.h"

namespace grape::net::server::snapshots {

using base::cat;
using base::File;
using base::Result;
using base::Status;

namespace {

constexpr std::string_view kCollectionPrefix = "collection-";

// Returns a name such as "words-2026-12-25-22-43-33-120.snapshot".
std::string new_name(const Subject& subject) {
    std::string time = report::time_text(base::Clock::system().wall_ms());
    time.pop_back();
    std::string name = cat(subject.value_or("full-snapshot").substr(0, 64), '-', time);
    name[name.size() - time.size() + time.find('T')] = '-';
    const auto is_special = [](unsigned char each) {
        return std::isalnum(each) == 0 && each != '_';
    };
    std::replace_if(name.begin(), name.end(), is_special, '-');
    return cat(name, kSnapshotSuffix);
}

std::string folder_of(const Subject& subject) {
    return subject ? cat(kCollectionPrefix, sha256_of(*subject), "/") : "";
}

// Counts a call while it runs.
class Counted {
  public:
    explicit Counted(std::atomic<uint32_t>& count) : count_(count), earlier_(count++) {}
    ~Counted() { --count_; }
    Counted(const Counted&) = delete;
    Counted& operator=(const Counted&) = delete;
    uint32_t earlier() const { return earlier_; }

  private:
    std::atomic<uint32_t>& count_;
    const uint32_t earlier_;
};

uint64_t size_of_files(const std::string& directory) {
    uint64_t bytes = 0;
    std::error_code error;
    for (std::filesystem::recursive_directory_iterator each(directory, error), end; each != end;
         each.increment(error)) {
        const uint64_t size = each->file_size(error);
        bytes += error ? 0 : size;
    }
    return bytes;
}

Status check_checksum(std::string_view expected, const std::string& actual) {
    const auto is_same = [](unsigned char given, char found) {
        return std::tolower(given) == found;
    };
    if (expected.empty() || std::ranges::equal(expected, actual, is_same)) return {};
    return Status::make_invalid("checksum: does not match; that of the snapshot is ", actual);
}

Result<std::vector<std::string>> collections_in(engine::Database& snapshot) {
    GRAPE_ASSIGN(const reply::Reply list, snapshot.execute({request::GetCollections{}, {}}));
    return std::get<reply::CollectionNames>(list.body).names;
}

// Returns the collection that was asked for, or the only one, or the one with the new name.
Result<std::string> choose_collection(engine::Database& snapshot, const Store::Restore& restore) {
    const std::string& wanted = restore.from.empty() ? restore.collection : restore.from;
    GRAPE_ASSIGN(const std::vector<std::string> names, collections_in(snapshot));
    if (names.size() == 1 && restore.from.empty()) return names.front();
    if (std::ranges::count(names, wanted) != 0) return wanted;
    return Status::make_invalid("snapshot: has ", names.size(), " collections, but none named '",
                                wanted, "'; the parameter from_collection chooses one");
}

constexpr uint64_t kPageBytesMax = 300u << 20;  // enough for the largest point

Status open_received(engine::OpenOptions options, const UseDatabase& use) {
    options.sizes.reply_bytes_max = kPageBytesMax;
    const Result<std::unique_ptr<engine::Database>> snapshot = engine::Database::open(options);
    if (snapshot.status().code() == base::Code::key) {
        return Status::make_key("snapshot: encrypted with a key that this server does not have");
    }
    if (!snapshot.ok()) {
        return Status::make_invalid("snapshot: damaged, or not made by Grape: ",
                                    snapshot.status().message());
    }
    const Status used = use(**snapshot);
    if (used.code() != base::Code::corrupt) return used;
    return Status::make_invalid("snapshot: damaged: ", used.message());
}

}  // namespace

Status Store::restore(const WithDatabase& with_database, const Restore& restore) {
    const std::shared_ptr<void> running = count_running(restore.collection, &Counts::restoring);
    const Counted turn(restoring_);
    if (turn.earlier() != 0)
        return Status::make_busy("another snapshot is being restored; try again");
    if (std::ranges::count(restored_keys_, restore.key) != 0) return {};
    GRAPE_TRY(
        with_database([&](engine::Database& target) { return restore_into(target, restore); }));
    constexpr size_t kKeysMax = 1000;
    if (!restore.key.empty()) restored_keys_.emplace_back(restore.key);
    if (restored_keys_.size() > kKeysMax) restored_keys_.pop_front();
    return {};
}

Status Store::restore_into(engine::Database& database, const Restore& restore) const {
    if (engine::OpenOptions source = restore.archive; !source.path.empty()) {
        source.key = key_;
        source.memory_bytes_max = memory_bytes_max_;
        return database.restore_collection(
            source, {restore.from.empty() ? restore.collection : restore.from,
                     restore.collection,
                     [&] { return check_restore(restore); },
                     {},
                     restore.if_exists});
    }
    return receive(restore, [&](engine::Database& snapshot) -> Status {
        GRAPE_ASSIGN(const std::string from, choose_collection(snapshot, restore));
        return database.restore_collection(snapshot, {from,
                                                      restore.collection,
                                                      [&] { return check_restore(restore); },
                                                      {},
                                                      restore.if_exists});
    });
}

Status Store::restore_all(const TargetOf& target_of, const Restore& restore) const {
    return receive(restore, [&](engine::Database& snapshot) -> Status {
        GRAPE_ASSIGN(const std::vector<std::string> names, collections_in(snapshot));
        std::vector<WithDatabase> targets(names.size());
        for (size_t i = 0; i < names.size(); ++i) {
            GRAPE_ASSIGN(targets[i], target_of(names[i]));
        }
        for (size_t i = 0; i < names.size(); ++i) {
            GRAPE_TRY(targets[i]([&](engine::Database& database) {
                return database.restore_collection(
                    snapshot, {names[i], names[i], [&] { return check_restore(restore); }});
            }));
        }
        return {};
    });
}

Status Store::check_restore(const Restore& restore, uint64_t bytes) const {
    if (is_stopped_) return Status::make_closed("the server is stopping");
    GRAPE_TRY(restore.check());
    return check_room(bytes);
}

Status Store::receive(const Restore& restore, const UseDatabase& use) const {
    GRAPE_ASSIGN(const auto scratch, Scratch::make(directory_));
    const std::string path = scratch->path_of("archive");
    GRAPE_ASSIGN(File file, File::open(path, File::Mode::create, nullptr));
    GRAPE_ASSIGN(const std::string checksum, write_with_checksum(file, [&](const Sink& write) {
                     return restore.source([&](std::string_view part) -> Status {
                         GRAPE_TRY(check_restore(restore, part.size()));
                         return write(part);
                     });
                 }));
    GRAPE_TRY(check_checksum(restore.checksum, checksum));
    engine::OpenOptions options;
    GRAPE_ASSIGN(options.path, storage::directory::open_snapshot_file(path, "snapshot"));
    options.memory_bytes_max = memory_bytes_max_;
    if (base::exists(options.path / "KEYS")) options.key = key_;
    return open_received(options, use);
}

Result<Description> Store::find(const std::string& folder, std::string_view name) const {
    GRAPE_ASSIGN(const std::vector<Description> all, shelf_->list(folder, name));
    const auto found = std::ranges::find(all, name, &Description::name);
    if (found == all.end()) return Status::make_not_found("Snapshot ", name, " not found");
    return *found;
}

Result<File> Store::open_any(std::string_view name) const {
    GRAPE_ASSIGN(std::vector<std::string> folders, shelf_->folders());
    std::erase_if(folders,
                  [](const std::string& each) { return !each.starts_with(kCollectionPrefix); });
    for (std::string& each : folders) each += '/';
    folders.emplace_back();
    for (const std::string& folder : folders) {
        const Result<Description> found = find(folder, name);
        if (found.ok()) return shelf_->open(folder, *found);
        if (found.status().code() != base::Code::not_found) return found.status();
    }
    return Status::make_not_found("Snapshot ", name, " not found");
}

std::string collection_of(const Subject& subject) {
    return subject ? subject->substr(0, subject->rfind(kShardMark)) : "";
}

Store::Counts Store::counts_of(const std::string& collection) const {
    const base::MutexLock lock(counts_mutex_);
    const auto found = counts_.find(collection);
    return found == counts_.end() ? Counts() : found->second;
}

std::shared_ptr<void> Store::count_running(const std::string& collection, uint64_t Counts::*count) {
    {
        const base::MutexLock lock(counts_mutex_);
        ++(counts_[collection].*count);
    }
    return {nullptr, [this, collection, count](void*) {
                const base::MutexLock lock(counts_mutex_);
                Counts& own = counts_[collection];
                --(own.*count);
                if (own.creating + own.restoring + own.created == 0) counts_.erase(collection);
            }};
}

Result<Description> Store::create(const WithDatabase& with_database, const Subject& subject) {
    const std::shared_ptr<void> running = count_running(collection_of(subject), &Counts::creating);
    Description made;
    std::unique_ptr<Scratch> scratch;
    GRAPE_TRY(copy_in_turn(
        with_database, subject, scratch, [&](const std::string& copy, uint64_t) -> Status {
            GRAPE_ASSIGN(made, shelve(copy, scratch->path_of("archive"), subject));
            scratch.reset();  // before the next snapshot needs the room
            return {};
        }));
    created_wall_ms_ = base::Clock::system().wall_ms();
    const base::MutexLock lock(counts_mutex_);
    ++counts_[collection_of(subject)].created;
    return made;
}

Status Store::lend_copy(const WithDatabase& with_database, const Subject& subject,
                        const UseCopy& use) {
    std::unique_ptr<Scratch> scratch;
    std::string directory;
    uint64_t points = 0;
    GRAPE_TRY(
        copy_in_turn(with_database, subject, scratch, [&](const std::string& copy, uint64_t count) {
            directory = copy;
            points = count;
            return Status();
        }));
    return use(directory, points);
}

Status Store::copy_in_turn(const WithDatabase& with_database, const Subject& subject,
                           std::unique_ptr<Scratch>& scratch, const UseCopy& use) {
    constexpr uint32_t kWaitingMax = 4;  // each occupies a thread for writes
    const Counted turn(creating_);
    if (turn.earlier() > kWaitingMax)
        return Status::make_busy("other snapshots are being created; try again");
    const base::MutexLock lock(create_mutex_);
    return with_database([&](const engine::Database& database) -> Status {
        GRAPE_ASSIGN(scratch, Scratch::make(directory_));
        const std::string copy = scratch->path_of("database");
        GRAPE_ASSIGN(const uint64_t points, back_up(database, subject, copy));
        return use(copy, points);
    });
}

Result<Description> Store::shelve(const std::string& copy, const std::string& archive,
                                  const Subject& subject) const {
    GRAPE_TRY(check_room(size_of_files(copy)));
    const base::Path path = base::Path(archive).limited_to(directory_.for_writing().permissions());
    GRAPE_ASSIGN(File file, File::open(path, File::Mode::create, nullptr));
    GRAPE_ASSIGN(
        const std::string checksum,
        write_with_checksum(file, std::bind_front(storage::directory::pack_directory, copy)));
    GRAPE_TRY(file.sync());
    file.close();

    const std::string folder = folder_of(subject), name = new_name(subject);
    GRAPE_TRY(shelf_->add(folder, name, archive, checksum));
    GRAPE_ASSIGN(Description description, find(folder, name));
    description.checksum = checksum;
    return description;
}

Result<uint64_t> Store::back_up(const engine::Database& database, const Subject& subject,
                                const std::string& path) const {
    Status room;
    uint64_t points = 0;
    const auto has_room = [&](uint64_t, uint64_t total) {
        points = total;
        room = check_room(0);
        return room.ok();
    };
    const Status copied = database.back_up({path, collection_of(subject), has_room, nullptr});
    GRAPE_TRY(room.ok() ? copied : room);
    return points;
}

Status Store::check_room(uint64_t bytes) const {
    if (reserve_bytes_ == 0) return {};
    std::error_code unknown;  // the sizes are then the largest numbers
    const uint64_t free_bytes =
        std::filesystem::space(directory_.for_reading().text(), unknown).available;
    if (free_bytes >= bytes + reserve_bytes_) return {};
    return Status::make_full("storage.snapshots_path: the disk has ", free_bytes >> 20,
                             " MiB free, but ", (bytes + reserve_bytes_) >> 20, " MiB are needed");
}

Result<std::vector<Description>> Store::list(const Subject& subject) const {
    const std::string folder = folder_of(subject);
    GRAPE_ASSIGN(std::vector<Description> all, shelf_->list(folder, ""));
    std::ranges::sort(all, {}, &Description::name);
    for (Description& each : all) {
        GRAPE_ASSIGN(each.checksum, shelf_->checksum(folder, each.name));
    }
    return all;
}

Result<File> Store::open(const Subject& subject, std::string_view name) const {
    GRAPE_ASSIGN(const Description found, find(folder_of(subject), name));
    return shelf_->open(folder_of(subject), found);
}

Status Store::remove(const Subject& subject, std::string_view name) const {
    GRAPE_ASSIGN(const Description found, find(folder_of(subject), name));
    return shelf_->remove(folder_of(subject), found.name);
}

}  // namespace grape::net::server::snapshots
