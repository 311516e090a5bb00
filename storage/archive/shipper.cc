#include "storage/archive/shipper.h"

#include <algorithm>

#include "core/base/checksum.h"
#include "core/base/nomem.h"
#include "core/base/random.h"
#include "storage/blobs/blob_disk.h"
#include "storage/key_format.h"
#include "storage/record_codec.h"

namespace grape::storage::archive {

using base::cat;
using base::Result;
using base::Status;

namespace {

Result<base::File> open_local(const base::Path& path) {
    Result<base::File> file = base::File::open(path, base::File::Mode::read, nullptr);
    if (file.status().code() != base::Code::not_found) return file;
    return Status::make_corrupt(path, ": the file is missing");
}

Status scan_from(Iterator& all, const std::string& prefix,
                 const std::function<Status(const Entry&)>& visit) {
    for (all.seek(prefix); all.valid() && all.key().starts_with(prefix); all.next())
        GRAPE_TRY(visit({all.key(), all.value()}));
    return all.status();
}

}  // namespace

Shipper::Shipper(std::shared_ptr<objects::ObjectStore> store, std::shared_ptr<Journal> journal,
                 ShipperOptions options, objects::Stop stop)
    : store_(std::move(store)),
      journal_(std::move(journal)),
      options_(std::move(options)),
      stop_(std::move(stop)),
      fetcher_(std::make_shared<Fetcher>(store_, nullptr, stop_)) {}

Status Shipper::check_owner(const Head& head, uint64_t key_check) const {
    if (journal_->has_written(head.session, head.batch)) return {};
    if (!options_.takes_over) {
        return Status::make_exists(
            store_->address(),
            ": another database writes this archive, or a later state of this one; choose another "
            "address, or restore from it with --take-over");
    }
    if (head.key_check == key_check) return {};
    return Status::make_exists(store_->address(), ": only a database that was restored from it, ",
                               "without a new key, can take an encrypted archive over");
}

Status Shipper::check_is_empty() const {
    if (options_.far_objects && !options_.far_objects().empty()) {
        return Status::make_not_found(store_->address(), ": there is no archive, but files of the ",
                                      "database are only in its archive");
    }
    bool has_objects = false;
    const auto see = [&has_objects](const objects::Listed& listed) {
        has_objects = Object::of_name(listed.name).has_value();
        return !has_objects;
    };
    GRAPE_TRY(store_->list(kDataFolder, "", see, stop_));
    if (!has_objects) return {};
    return Status::make_corrupt(store_->address(), '/', kHeadName,
                                ": the object is missing; empty the archive, or use another one");
}

// The files may have left the disk for another archive, or have expired under another writer. A new
// state would name them, and at last replace all intact moments.
Status Shipper::check_far_objects() const {
    for (const Object& each :
         options_.far_objects ? options_.far_objects() : std::vector<Object>()) {
        const auto named = blobs_.find(each.tag);
        if (named != blobs_.end() && named->second.sequence == each.sequence) continue;
        const Result<std::string> end = read_end(each);
        if (end.status().code() != base::Code::corrupt) {
            GRAPE_TRY(end.status());
            continue;
        }
        return Status::make_not_found(
            store_->address(), ": lacks ", each.name(), ", which has left ",
            "the disk; name the archive that has it, or restore from this one");
    }
    return {};
}

// The footer of a blob has its checksum.
Result<std::string> Shipper::read_end(const Object& blob) const {
    std::string end(
        static_cast<size_t>(std::min<uint64_t>(blob.size_bytes, blobs::kBlobFooterBytes)), '\0');
    GRAPE_TRY(fetcher_->read({blob, blob.size_bytes - end.size(), base::as_mutable_bytes(end)}));
    return end;
}

Status Shipper::make_sure_of(const Object& blob) {
    const Result<std::string> far = read_end(blob);
    if (far.status().code() != base::Code::corrupt) GRAPE_TRY(far.status());
    if (far.ok()) {
        GRAPE_ASSIGN(
            const base::File file,
            open_local(options_.files /
                       blobs::blob_file_name(blob.file_number, static_cast<BlobKind>(blob.kind))));
        std::string own(far->size(), '\0');
        GRAPE_TRY(file.read_at(blob.size_bytes - own.size(), base::as_mutable_bytes(own)));
        if (own == *far) return {};
    }
    blobs_.erase(blob.tag);
    return send_blob(blob);
}

// A store that ignores conditions would let two writers destroy the archive. The head would not
// change in it.
Status Shipper::check_conditions() {
    const Result<std::string> written = store_->replace(
        kHeadName, encode_head(stored_->head), "\"00000000000000000000000000000000\"", stop_);
    if (written.status().code() == base::Code::conflict) return {};
    GRAPE_TRY(written.status());
    return Status::make_unsupported(store_->address(),
                                    ": the store lacks conditional writes (If-Match)");
}

// A damaged state is replaced by a new one.
Status Shipper::load_objects(const Head& head) {
    objects_.clear();
    blobs_.clear();
    if (head.period.database_id == options_.database_id) {
        GRAPE_ASSIGN(const std::unique_ptr<State> state,
                     State::open(fetcher_, head.period, {}, store_key_of(options_.keys)));
        GRAPE_ASSIGN(objects_, state->objects());
    }
    for (const auto& [key, objects] : objects_) {
        for (const Object& each : objects) {
            if (each.is_blob()) blobs_[each.tag] = each;
        }
    }
    return {};
}

Status Shipper::claim() {
    if (stored_) return {};
    GRAPE_ASSIGN(const uint64_t key_check, key_check_of(options_.keys.get()));
    Result<StoredHead> found = read_head(*store_, stop_);
    const bool is_new = found.status().code() == base::Code::not_found;
    if (is_new && has_claimed_) {
        return Status::make_io(found.status().message(), " any more")
            .with_detail(base::Detail::database);
    }
    if (is_new) {
        GRAPE_TRY(check_is_empty());
        found = StoredHead();
    }
    GRAPE_TRY(found.status());
    if (!is_new) GRAPE_TRY(check_owner(found->head, key_check));
    Head next = found->head;
    const Status loaded = load_objects(next);
    if (loaded.code() != base::Code::corrupt) GRAPE_TRY(loaded);
    if (!has_claimed_) GRAPE_TRY(check_far_objects());
    if (is_new || !loaded.ok() || !journal_->has_written(next.session, next.batch)) {
        next.needs_state = true;
        next.batch = 0;
    }
    next.session = journal_->session();
    next.key_check = key_check;
    if (options_.keep_ms != 0) next.keep_ms = options_.keep_ms;
    if (next.keep_ms == 0) next.keep_ms = kKeepMs;
    if (options_.keys != nullptr) {
        GRAPE_ASSIGN(next.sealed_key, options_.keys->seal());
    }
    // This also makes a write of the head fail that is still on its way.
    stored_ = *std::move(found);
    may_have_claimed_ = true;
    GRAPE_TRY(replace_head(std::move(next)));
    options_.takes_over = false;
    if (has_claimed_) return {};
    if (Status checked = check_conditions(); !checked.ok()) {
        stored_.reset();
        return checked;
    }
    has_claimed_ = true;
    static_cast<void>(journal_->forget_old_sessions());
    return {};
}

Status Shipper::replace_head(Head next) {
    next.period.outline.last_sequence = next_sequence();
    const std::string old_version = std::exchange(stored_, std::nullopt)->version;
    GRAPE_ASSIGN(std::string version,
                 store_->replace(kHeadName, encode_head(next), old_version, stop_));
    stored_ = {std::move(next), std::move(version)};
    if (!stored_->head.needs_state) journal_->release(stored_->head.batch);
    return {};
}

Result<Object> Shipper::new_object(Kind kind) const {
    GRAPE_ASSIGN(const uint64_t tag, base::random_id());
    return Object{next_sequence(), tag, kind};
}

Object Shipper::object_for(const Object& file) const {
    const auto known = blobs_.find(file.tag);
    Object out = file;
    out.sequence = known != blobs_.end() ? known->second.sequence : next_sequence();
    return out;
}

Status Shipper::send_blob(const Object& object) {
    constexpr uint64_t kPieceBytes = 1u << 20;
    if (blobs_.contains(object.tag)) return {};
    const auto kind = static_cast<BlobKind>(object.kind);
    GRAPE_ASSIGN(const base::File file,
                 open_local(options_.files / blobs::blob_file_name(object.file_number, kind)));
    const std::unique_ptr<objects::Upload> upload = store_->upload(object.name(), stop_);
    std::string piece;
    for (uint64_t at = 0; at < object.size_bytes; at += piece.size()) {
        piece.resize(static_cast<size_t>(std::min(kPieceBytes, object.size_bytes - at)));
        GRAPE_TRY(file.read_at(at, base::as_mutable_bytes(piece)));
        GRAPE_TRY(upload->append(piece));
        sent_bytes_ += piece.size();
    }
    GRAPE_TRY(upload->finish());
    blobs_[object.tag] = object;
    return {};
}

Status Shipper::send_log(const Object& file, std::vector<Object>& pieces) {
    constexpr uint64_t kPieceBytesMax = 8u << 20;
    uint64_t at = 0;
    for (const Object& each : pieces) at += each.size_bytes;
    if (at >= file.size_bytes) return {};
    GRAPE_ASSIGN(const base::File local,
                 open_local(options_.files / base::numbered_name(file.file_number, ".vlog")));
    for (std::string piece; at < file.size_bytes; at += piece.size()) {
        piece.resize(static_cast<size_t>(std::min(kPieceBytesMax, file.size_bytes - at)));
        GRAPE_TRY(local.read_at(at, base::as_mutable_bytes(piece)));
        const Object object{next_sequence(), base::checksum(piece), Kind::log, file.file_number,
                            piece.size()};
        GRAPE_TRY(store_->put(object.name(), piece, stop_));
        sent_bytes_ += piece.size();
        pieces.push_back(object);
    }
    return {};
}

Status Shipper::send_changes(const Items& items) {
    if (!items.back()->is_synced) GRAPE_TRY(journal_->store().sync());
    std::map<std::string_view, Object> log_ends;
    for (const Journal::ItemPtr& item : items) {
        for (const FileUse& use : item->files) {
            if (!use.file.is_blob() && use.file.size_bytes != 0) log_ends[use.key] = use.file;
        }
    }
    Head next = stored_->head;
    Moment& last = next.period.outline.last;
    ObjectsByKey named = objects_;
    std::string raw;
    for (const Journal::ItemPtr& item : items) {
        WriteBatch more;
        for (const FileUse& use : item->files) {
            std::vector<Object>& objects = named[use.key];
            const size_t before = objects.size();
            if (use.file.size_bytes == 0) {
                named.erase(use.key);
                more.remove(cat(kObjectsTree, use.key));
                continue;
            }
            if (use.file.is_blob()) objects = {object_for(use.file)};
            GRAPE_TRY(use.file.is_blob() ? send_blob(objects.front())
                                         : send_log(log_ends[use.key], objects));
            if (use.file.is_blob() || objects.size() != before)
                more.put(cat(kObjectsTree, use.key), encode_objects(objects));
        }
        // The clock may have been set back, but moments must stay in order.
        const Moment moment{item->moment.commit, std::max(item->moment.wall_ms, last.wall_ms)};
        if (moment.commit != 0) last = moment;
        append_batch(raw, {moment, cat(item->batch.bytes(), more.bytes())});
    }
    GRAPE_ASSIGN(Object object, new_object(Kind::changes));
    GRAPE_ASSIGN(const BlockCodec codec, BlockCodec::of(object, store_key_of(options_.keys)));
    GRAPE_ASSIGN(const std::string stored, codec.encode(raw, 0));
    GRAPE_TRY(store_->put(object.name(), stored, stop_));
    sent_bytes_ += object.size_bytes = stored.size();
    next.period.changes.push_back({object, last, raw.size()});
    next.batch = items.back()->number;
    objects_.swap(named);
    Status replaced = replace_head(std::move(next));
    GRAPE_DCHECK(replaced.ok() || !stored_);  // so `objects_` is loaded again
    return replaced;
}

Result<TablePlace> Shipper::write_table(uint64_t expected_bytes,
                                        const std::function<Status(TableWriter&)>& fill) {
    GRAPE_ASSIGN(const Object object, new_object(Kind::table));
    GRAPE_ASSIGN(BlockCodec codec, BlockCodec::of(object, store_key_of(options_.keys)));
    const std::unique_ptr<objects::Upload> upload = store_->upload(object.name(), stop_);
    TableWriter writer(*upload, object, std::move(codec), expected_bytes);
    GRAPE_TRY(fill(writer));
    GRAPE_ASSIGN(const TablePlace place, writer.finish());
    sent_bytes_ += place.object.size_bytes;
    return place;
}

Status Shipper::begin_period(Period period, Head next) {
    const Period& old = stored_->head.period;
    period.outline.first_sequence = next_sequence();
    period.outline.made_ms = options_.clock->wall_ms();
    period.outline.last = period.outline.first;
    period.database_id = options_.database_id;
    if (old.database_id == 0) {
        next.oldest_sequence = period.outline.first_sequence;
    } else {
        Head finished;
        finished.period = old;
        GRAPE_TRY(store_->put(old.outline.name(), encode_head(finished), stop_));
    }
    next.period = std::move(period);
    // Expiry would take an older blob for garbage, unless the new period begins with it.
    std::map<uint64_t, Object> named;
    for (const auto& [key, objects] : objects_) {
        for (const Object& each : objects) {
            if (each.is_blob()) named[each.tag] = each;
        }
    }
    blobs_.swap(named);
    return replace_head(std::move(next));
}

Result<Period> Shipper::write_state(Iterator& all, ObjectsByKey& named) {
    std::vector<FileUse> uses;
    std::vector<uint64_t> numbers;
    for (const Tree tree : {Tree::logs, Tree::segments}) {
        GRAPE_TRY(scan_from(all, tree_prefix(tree), [&](const Entry& entry) -> Status {
            GRAPE_ASSIGN(std::optional<FileUse> use, file_use_of(entry));
            if (use) numbers.push_back(uses.emplace_back(*std::move(use)).file.file_number);
            return {};
        }));
    }
    journal_->pin_copy(std::move(numbers));
    std::map<std::string, std::string> own;
    for (const FileUse& use : uses) {
        std::vector<Object>& objects = named[use.key];
        if (use.file.is_blob()) objects = {object_for(use.file)};
        GRAPE_TRY(use.file.is_blob() ? send_blob(objects.front()) : send_log(use.file, objects));
        own[cat(kObjectsTree, use.key)] = encode_objects(objects);
    }
    GRAPE_TRY(scan_from(all, collection_prefix(), [&](const Entry& entry) {
        const uint32_t number = parse_catalogue_number(entry.key).value_or(0);
        if (const auto secret = options_.keys ? options_.keys->find(number) : nullptr)
            own[cat(kSecretsTree, entry.key)] = base::as_text(secret->stored.bytes());
        return Status();
    }));
    Period out;
    Moment& moment = out.outline.first = {0, options_.clock->wall_ms()};
    GRAPE_ASSIGN(const uint64_t expected, journal_->store().estimate_bytes(""));
    const auto fill = [&](TableWriter& writer) -> Status {
        for (const auto& [key, value] : own) GRAPE_TRY(writer.add({key, value}));
        return scan_from(all, "", [&](const Entry& entry) -> Status {
            if (parse_commit_key(entry.key)) {
                GRAPE_ASSIGN(const CommitRecord record, decode_commit(*entry.value));
                moment = {record.number, record.wall_ms};
            }
            return writer.add(entry);
        });
    };
    GRAPE_ASSIGN(out.tables.emplace_back(), write_table(expected, fill));
    return out;
}

Status Shipper::send_state() {
    Head next = stored_->head;
    for (const Object& each : options_.far_objects ? options_.far_objects() : std::vector<Object>())
        blobs_[each.tag] = each;
    // An interrupted attempt may have left files.
    const auto take = [this](const objects::Listed& listed) {
        const std::optional<Object> object = Object::of_name(listed.name);
        if (object && object->is_blob()) blobs_.emplace(object->tag, *object);
        return true;
    };
    GRAPE_TRY(
        store_->list(kDataFolder, first_name_of(next.period.outline.first_sequence), take, stop_));
    Journal::Copy copy = journal_->begin_copy();
    const auto unpin = [](Journal* journal) { journal->pin_copy({}); };
    const std::unique_ptr<Journal, decltype(unpin)> pinned(journal_.get(), unpin);
    GRAPE_TRY(journal_->store().sync());
    ObjectsByKey named;
    GRAPE_ASSIGN(Period period, write_state(*copy.all, named));
    copy.all.reset();
    const Moment& before = next.period.outline.last;
    Moment& first = period.outline.first;
    first.wall_ms = std::max(first.wall_ms, before.wall_ms + (first.commit != before.commit));
    period.outline.follows_gap =
        next.period.database_id == options_.database_id && first.commit > before.commit + 1;
    next.needs_state = false;
    next.batch = copy.number;
    objects_.swap(named);
    Status begun = base::catch_nomem([&] { return begin_period(std::move(period), next); });
    if (!begun.ok()) stored_.reset();  // so that `objects_` is loaded again
    return begun;
}

Status Shipper::end_period(bool is_full) {
    GRAPE_TRY(claim());
    const Period& old = stored_->head.period;
    if (old.changes.empty() && (!is_full || old.tables.size() <= 1)) return {};
    // A new table takes in the newest ones unless they are far larger.
    uint64_t bytes = 0;
    for (const Change& change : old.changes) bytes += change.object.size_bytes;
    Period merged = old, period;
    size_t count = 0;
    for (; count < old.tables.size(); ++count) {
        constexpr uint64_t kSmallBytes = 64u << 10;
        const uint64_t size = old.tables[count].object.size_bytes;
        if (!is_full && size > std::max(2 * bytes, kSmallBytes)) break;
        bytes += size;
    }
    merged.tables.resize(count);
    const auto fill = [&](TableWriter& writer) -> Status {
        GRAPE_ASSIGN(const std::unique_ptr<State> state,
                     State::open(fetcher_, merged, {}, store_key_of(options_.keys)));
        return state->merge([&](const Entry& entry) {
            return entry.value || count < old.tables.size() ? writer.add(entry) : Status();
        });
    };
    const Result<TablePlace> table = write_table(bytes, fill);
    if (table.status().code() == base::Code::corrupt) journal_->drop();  // start anew
    GRAPE_TRY(table.status());
    period.tables = {*table};
    period.tables.insert(period.tables.end(), old.tables.begin() + std::ssize(merged.tables),
                         old.tables.end());
    period.outline.first = old.outline.last;
    return begin_period(std::move(period), stored_->head);
}

Status Shipper::set_oldest(uint64_t sequence) {
    GRAPE_TRY(claim());
    Head next = stored_->head;
    GRAPE_DCHECK(next.oldest_sequence < sequence && sequence <= next.period.outline.first_sequence);
    next.oldest_sequence = sequence;
    return replace_head(std::move(next));
}

Status Shipper::ship() {
    const uint64_t wanted = journal_->backlog().last_number;
    for (;;) {
        GRAPE_TRY(claim());
        const Head& head = stored_->head;
        const std::optional<Items> items =
            head.needs_state ? std::nullopt
                             : journal_->after(head.batch, options_.period_bytes_max / 2);
        if (items && head.batch >= wanted) return {};
        uint64_t bytes = 0;
        for (const Change& change : head.period.changes) bytes += change.raw_bytes;
        if (!items) {
            GRAPE_TRY(send_state());
            if (stored_->head.batch >= wanted) return {};
        } else if (head.period.changes.size() >= options_.period_changes_max ||
                   bytes >= options_.period_bytes_max) {
            GRAPE_TRY(end_period());
        } else if (Status sent = send_changes(*items); !sent.ok()) {
            // A later state may not need the damaged file.
            if (sent.code() == base::Code::corrupt) journal_->drop();
            return sent;
        }
    }
}

}  // namespace grape::storage::archive
