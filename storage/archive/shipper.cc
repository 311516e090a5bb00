#include "storage/archive/shipper.h"

#include <algorithm>

#include "core/base/nomem.h"
#include "core/base/random.h"
#include "storage/archive/ownership.h"
#include "storage/key_format.h"
#include "storage/record_codec.h"

namespace grape::storage::archive {

using base::cat;
using base::Result;
using base::Status;

namespace {

Status scan_from(Iterator& all, const std::string& prefix,
                 const std::function<Status(const Entry&)>& visit) {
    for (all.seek(prefix); all.valid() && all.key().starts_with(prefix); all.next())
        GRAPE_TRY(visit({all.key(), all.value()}));
    return all.status();
}

// Returns the time of a moment that follows `end_ms`. A small step back of the clock is smoothed.
uint64_t time_after(uint64_t end_ms, uint64_t wall_ms) {
    return wall_ms + Reading::kJumpMs < end_ms ? wall_ms : std::max(wall_ms, end_ms);
}

// Notes a step between the times of two periods. Returns whether it may correct earlier steps back.
bool note_step(uint64_t from_ms, uint64_t to_ms, uint64_t& set_back_ms) {
    if (to_ms < from_ms) set_back_ms += from_ms - to_ms;
    if (set_back_ms == 0 || to_ms <= from_ms + set_back_ms / 2) return false;
    set_back_ms -= std::min(set_back_ms, to_ms - from_ms);
    return true;
}

}  // namespace

Shipper::Shipper(std::shared_ptr<objects::ObjectStore> store, std::shared_ptr<Journal> journal,
                 ShipperOptions options, objects::Stop stop)
    : store_(std::move(store)),
      journal_(std::move(journal)),
      options_(std::move(options)),
      stop_(std::move(stop)),
      fetcher_(std::make_shared<Fetcher>(store_, nullptr, stop_)),
      files_(fetcher_, options_.files, stop_) {}

std::vector<Object> Shipper::far_objects() const {
    return options_.far_objects ? options_.far_objects() : std::vector<Object>();
}

Status Shipper::check_owner(const Head& head, uint64_t key_check) const {
    if (journal_->has_written(head.session, head.batch)) return {};
    if (!options_.takes_over) return has_other_writer(*store_);
    if (head.key_check == key_check) return {};
    return Status::make_exists(store_->address(), ": only a database that was restored from it, ",
                               "without a new key, can take an encrypted archive over");
}

// Returns a head without a version if the store has none.
Result<StoredHead> Shipper::find_head(uint64_t key_check) const {
    Result<StoredHead> found = read_head(*store_, stop_);
    if (found.ok()) GRAPE_TRY(check_owner(found->head, key_check));
    if (found.status().code() != base::Code::not_found) return found;
    if (claims_ != 0 && options_.is_replica) {
        return Status::make_io(found.status().message(), " any more")
            .with_detail(base::Detail::database);
    }
    if (claims_ != 0 || options_.has_worked) {
        // The disk of a folder may not be mounted, and variables may lead to another store.
        const bool may_be_empty =
            options_.takes_over || (store_->is_remote() && (claims_ != 0 || options_.is_named));
        GRAPE_ASSIGN(Head head, rebuild_head(*store_, options_.database_id, may_be_empty, stop_));
        return StoredHead{std::move(head), ""};
    }
    if (!far_objects().empty()) {
        return Status::make_not_found(store_->address(), ": there is no archive, but files of the ",
                                      "database are only in its archive");
    }
    GRAPE_TRY(check_is_empty(*store_, stop_));
    StoredHead empty;
    empty.head.next = Next::other_state;
    return empty;
}

// The files may have left the disk for another archive, or have expired under another writer, or
// the store was set back. A new state would name them, and at last replace all intact moments.
Status Shipper::check_far_objects() const {
    std::vector<Object> unnamed = far_objects();
    std::erase_if(unnamed, [this](const Object& each) {
        const Object* const named = files_.find(each);
        return named != nullptr && named->sequence == each.sequence;
    });
    GRAPE_ASSIGN(const std::vector<Object> lost, find_lost(*fetcher_, unnamed));
    if (lost.empty()) return {};
    return Status::make_not_found(store_->address(), ": lacks ", lost.front().name(),
                                  ", which has left the disk; name the archive that has it, or ",
                                  "restore from this one");
}

// A store that ignores conditions would let two writers destroy the archive. The head would not
// change in it. And one that refuses the right condition would never get a commit.
Status Shipper::check_conditions() {
    const Result<std::string> written = store_->replace(
        kHeadName, encode_head(stored_->head), "\"00000000000000000000000000000000\"", stop_);
    if (written.status().code() != base::Code::conflict) {
        GRAPE_TRY(written.status());
        return Status::make_unsupported(store_->address(),
                                        ": the store lacks conditional writes (If-Match)");
    }
    return options_.has_worked ? Status() : replace_head(stored_->head);
}

// A damaged state is replaced by a new one.
Status Shipper::load_objects(const Head& head) {
    objects_.clear();
    files_.know_only({});
    if (head.period.database_id != options_.database_id) return {};
    GRAPE_ASSIGN(const std::unique_ptr<State> state,
                 State::open(fetcher_, head.period, {}, store_key_of(options_.keys)));
    GRAPE_ASSIGN(objects_, state->objects());
    files_.know_only(objects_);
    return {};
}

Status Shipper::claim() {
    if (stored_) return {};
    GRAPE_ASSIGN(const uint64_t key_check, key_check_of(options_.keys.get()));
    GRAPE_ASSIGN(StoredHead found, find_head(key_check));
    Head next = found.head;
    const Status loaded = load_objects(next);
    if (loaded.code() != base::Code::corrupt) GRAPE_TRY(loaded);
    GRAPE_TRY(check_far_objects());
    Outline& outline = next.period.outline;
    if (!loaded.ok()) next.audit_sequence = outline.first_sequence;
    if (!journal_->has_written(next.session, next.batch) && next.next < Next::other_state)
        next.next = next.is_closed ? Next::other_state : Next::other_state_after_gap;
    if (!loaded.ok()) next.next = std::max(next.next, Next::state);
    if (next.next != Next::batch) next.batch = 0;
    next.session = journal_->session();
    next.is_closed = false;
    next.key_check = key_check;
    if (options_.keep_ms != 0) next.keep_ms = options_.keep_ms;
    if (next.keep_ms == 0) next.keep_ms = kKeepMs;
    next.interval_ms = options_.interval_ms;
    if (options_.keys != nullptr) {
        GRAPE_ASSIGN(next.sealed_key, options_.keys->seal());
    }
    const Reading now = Reading::of(*options_.clock);
    if (found.version.empty() || found.head.next < Next::other_state) next.taken_ms = now.wall_ms;
    period_time_ = {outline.end_ms(), now.monotonic_ms};
    if (next.lifetime.wall_ms == 0) {  // a head of format 1 does not tell
        outline.begins_anew = true;
        next.lifetime.wall_ms = now.wall_ms;
    }
    if (claims_ == 0) {
        lifetime_ = next.lifetime;
        lifetime_monotonic_ms_ = now.monotonic_ms;
        GRAPE_TRY(journal_->store_session());
    }
    // This also makes a write of the head fail that is still on its way.
    stored_ = std::move(found);
    GRAPE_TRY(replace_head(std::move(next)));
    options_.takes_over = false;
    options_.keep_ms = stored_->head.keep_ms;  // the head may get lost
    if (claims_ == 0) {
        if (Status checked = check_conditions(); !checked.ok()) {
            stored_.reset();
            return checked;
        }
        static_cast<void>(journal_->forget_old_sessions());
    }
    ++claims_;
    return {};
}

Lifetime& Shipper::lifetime() {
    const Reading now = Reading::of(*options_.clock);
    lifetime_.advance(now.monotonic_ms - lifetime_monotonic_ms_, now.wall_ms);
    lifetime_monotonic_ms_ = now.monotonic_ms;
    return lifetime_;
}

Status Shipper::replace_head(Head next) {
    next.period.outline.last_sequence = next_sequence();
    next.lifetime = lifetime();
    const std::string old_version = std::exchange(stored_, std::nullopt)->version;
    GRAPE_ASSIGN(std::string version,
                 store_->replace(kHeadName, encode_head(next), old_version, stop_));
    stored_ = {std::move(next), std::move(version)};
    if (stored_->head.next == Next::batch) journal_->release(stored_->head.batch);
    return {};
}

Result<Object> Shipper::new_object(Kind kind) const {
    GRAPE_ASSIGN(const uint64_t tag, base::random_id());
    return Object{next_sequence(), tag, kind};
}

bool Shipper::fits_period(const Reading& time) const {
    return !time.has_jumped_since(period_time_) &&
           time.wall_ms + Reading::kJumpMs >= stored_->head.period.outline.end_ms();
}

Status Shipper::follow_clock(const Reading& time, uint64_t wall_ms) {
    Period& own = stored_->head.period;
    wall_ms = time_after(own.outline.end_ms(), wall_ms);
    if (own.outline.begins_anew || own.outline.first.commit != own.outline.last.commit ||
        wall_ms < own.outline.end_ms()) {
        GRAPE_ASSIGN(Period period, merge_changes(false));
        period.outline.first.wall_ms = wall_ms;
        GRAPE_TRY(begin_period(std::move(period), stored_->head));
    } else {
        // It has no commit of its own, so its times only become part of the pause.
        const bool corrects = note_step(own.outline.end_ms(), wall_ms, stored_->head.set_back_ms);
        if (corrects && own.outline.made_ms <= own.outline.first.wall_ms)
            own.outline.follows_behind = true;
        own.outline.first.wall_ms = own.outline.last.wall_ms = wall_ms;
        own.outline.until_ms = 0;
        for (Change& each : own.changes) each.last = own.outline.last;
    }
    period_time_ = time;
    GRAPE_DCHECK(fits_period(time));
    return {};
}

Status Shipper::send_changes(Items items, const Journal::Mark& mark) {
    const auto is_later = [&](const Journal::ItemPtr& item) {
        return item->number > mark.number ||
               (item->moment.commit != 0 && !fits_period(item->written));
    };
    const auto later = std::ranges::find_if(items, is_later);
    if (later == items.begin()) {
        const Journal::Item& item = *items.front();
        const uint64_t end_ms = stored_->head.period.outline.end_ms();
        return follow_clock(item.written,
                            std::min(item.written.wall_ms, std::max(item.moment.wall_ms, end_ms)));
    }
    items.erase(later, items.end());
    if (!items.back()->is_synced) GRAPE_TRY(journal_->store().sync());
    std::map<std::string_view, Object> log_ends;
    for (const Journal::ItemPtr& item : items) {
        for (const FileUse& use : item->files) {
            if (!use.file.is_blob() && use.file.size_bytes != 0) log_ends[use.key] = use.file;
        }
    }
    Head next = stored_->head;
    Outline& outline = next.period.outline;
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
            GRAPE_TRY(files_.send(use.file.is_blob() ? use.file : log_ends[use.key],
                                  next_sequence(), objects));
            if (use.file.is_blob() || objects.size() != before)
                more.put(cat(kObjectsTree, use.key), encode_objects(objects));
        }
        // The times of one period ascend.
        const Moment moment{item->moment.commit, std::max(item->moment.wall_ms, outline.end_ms())};
        if (moment.commit != 0) outline.last = moment;
        append_batch(raw, {moment, cat(item->batch.bytes(), more.bytes())});
    }
    GRAPE_ASSIGN(Object object, new_object(Kind::changes));
    GRAPE_ASSIGN(const BlockCodec codec, BlockCodec::of(object, store_key_of(options_.keys)));
    GRAPE_ASSIGN(const std::string stored, codec.encode(raw, 0));
    GRAPE_TRY(store_->put(object.name(), stored, stop_));
    sent_bytes_ += object.size_bytes = stored.size();
    next.period.changes.push_back({object, outline.last, raw.size()});
    next.batch = items.back()->number;
    if (next.batch == mark.number && !options_.is_replica && fits_period(mark.time))
        outline.until_ms = std::max(outline.until_ms, mark.time.wall_ms);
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
    upload->expect(4 * expected_bytes);  // it is only an estimate
    TableWriter writer(*upload, object, std::move(codec), expected_bytes);
    GRAPE_TRY(fill(writer));
    GRAPE_ASSIGN(const TablePlace place, writer.finish());
    sent_bytes_ += place.object.size_bytes;
    return place;
}

Status Shipper::begin_period(Period period, Head next) {
    const Period& old = stored_->head.period;
    period.outline.first_sequence = next_sequence();
    period.outline.made_ms =
        period.outline.begins_anew ? options_.clock->wall_ms() : old.outline.end_ms();
    period.outline.run_ms = lifetime().run_ms;
    period.outline.last = period.outline.first;
    period.database_id = options_.database_id;
    if (old.database_id == 0) {
        next.oldest_sequence = period.outline.first_sequence;
    } else {
        Head finished;
        finished.period = old;
        finished.keep_ms = next.keep_ms;
        // The time after the last commit moves to the period that begins with that commit.
        if (period.outline.until_ms != 0) finished.period.outline.until_ms = 0;
        period.outline.follows_behind = note_step(finished.period.outline.end_ms(),
                                                  period.outline.first.wall_ms, next.set_back_ms);
        GRAPE_TRY(store_->put(finished.period.outline.name(), encode_head(finished), stop_));
    }
    next.period = std::move(period);
    // Expiry would take an older blob for garbage, unless the new period begins with it.
    files_.know_only(objects_);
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
        GRAPE_TRY(files_.send(use.file, next_sequence(), objects));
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

// The state comes with the time of its last commit.
void Shipper::date_state(uint64_t now_ms, Outline& own) {
    Head& before = stored_->head;
    Outline& old = before.period.outline;
    const bool is_other = before.next >= Next::other_state;
    uint64_t& wall_ms = own.first.wall_ms;
    own.begins_anew = true;
    // Until it was taken, the archive may have had other commits.
    if (is_other && !options_.is_replica)
        wall_ms = std::min(std::max(wall_ms, before.taken_ms), now_ms);
    if (before.period.database_id == 0) return;
    own.follows_gap = is_other ? before.next == Next::other_state_after_gap
                               : own.first.commit > old.last.commit + 1;
    // The new writer has made commits before this state was taken.
    if (before.next == Next::other_state && wall_ms > before.taken_ms) {
        old.until_ms = std::max(old.until_ms, before.taken_ms);
        own.follows_gap = true;
    }
    const bool is_same = !is_other && own.first.commit == old.last.commit;
    wall_ms = is_same ? old.end_ms() : time_after(old.end_ms() + 1, wall_ms);
}

Status Shipper::send_state() {
    Head next = stored_->head;
    for (const Object& each : far_objects()) files_.know(each);
    // An interrupted attempt may have left files.
    const auto take = [this](const objects::Listed& listed) {
        const std::optional<Object> object = Object::of_name(listed.name);
        if (object && object->is_blob() && files_.find(*object) == nullptr) files_.know(*object);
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
    date_state(copy.mark.time.wall_ms, period.outline);
    period_time_ = {period.outline.first.wall_ms, copy.mark.time.monotonic_ms};
    next.next = Next::batch;
    next.batch = copy.mark.number;
    objects_.swap(named);
    Status begun = base::catch_nomem([&] { return begin_period(std::move(period), next); });
    if (!begun.ok()) stored_.reset();  // so that `objects_` is loaded again
    return begun;
}

Status Shipper::send_anew() {
    GRAPE_TRY(ship());
    stored_->head.next = Next::state;
    return ship();
}

// Returns a period that begins with the last state of the head.
Result<Period> Shipper::merge_changes(bool is_full) {
    const Period& old = stored_->head.period;
    Period period{.outline = {}, .database_id = 0, .tables = old.tables, .changes = {}};
    period.outline.first = old.outline.last;
    if (old.changes.empty() && !is_full) return period;
    // A new table takes in the newest ones unless they are far larger.
    uint64_t bytes = 0;
    for (const Change& change : old.changes) bytes += change.object.size_bytes;
    Period merged = old;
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
    if (table.status().code() == base::Code::corrupt) {
        set_audit_sequence(old.outline.first_sequence);
        stored_->head.next = Next::state;
    }
    GRAPE_TRY(table.status());
    period.tables = {*table};
    period.tables.insert(period.tables.end(), old.tables.begin() + std::ssize(merged.tables),
                         old.tables.end());
    return period;
}

Status Shipper::end_period(bool is_full) {
    GRAPE_TRY(claim());
    const Period& old = stored_->head.period;
    if (old.changes.empty() && (!is_full || old.tables.size() <= 1)) return {};
    GRAPE_ASSIGN(Period period, merge_changes(is_full));
    period.outline.until_ms = old.outline.until_ms;
    return begin_period(std::move(period), stored_->head);
}

Status Shipper::set_oldest(uint64_t sequence) {
    GRAPE_TRY(claim());
    Head next = stored_->head;
    GRAPE_DCHECK(next.oldest_sequence < sequence && sequence <= next.period.outline.first_sequence);
    next.oldest_sequence = sequence;
    return replace_head(std::move(next));
}

Status Shipper::send_until(const Journal::Mark& mark) {
    for (;;) {
        GRAPE_TRY(claim());
        const Head& head = stored_->head;
        const std::optional<Items> items =
            head.next != Next::batch ? std::nullopt
                                     : journal_->after(head.batch, options_.period_bytes_max / 2);
        if (items && head.batch >= mark.number) return {};
        uint64_t bytes = 0;
        for (const Change& change : head.period.changes) bytes += change.raw_bytes;
        if (!items) {
            GRAPE_TRY(send_state());
            if (stored_->head.batch >= mark.number) return {};
        } else if (head.period.changes.size() >= options_.period_changes_max ||
                   bytes >= options_.period_bytes_max) {
            GRAPE_TRY(end_period());
        } else if (Status sent = send_changes(*items, mark); !sent.ok()) {
            // A later state may not need the damaged file.
            if (sent.code() == base::Code::corrupt) journal_->drop();
            return sent;
        }
    }
}

Status Shipper::record(const Journal::Mark& mark, bool closes) {
    // A new state may have later batches.
    if (options_.is_replica || stored_->head.batch != mark.number) return {};
    if (!fits_period(mark.time)) {
        GRAPE_TRY(follow_clock(mark.time, mark.time.wall_ms));
    } else if (!closes && stored_->head.period.outline.until_ms >= mark.time.wall_ms) {
        return {};
    }
    Head next = stored_->head;
    next.period.outline.until_ms = std::max(next.period.outline.until_ms, mark.time.wall_ms);
    next.is_closed = closes;
    return replace_head(std::move(next));
}

Status Shipper::ship(bool marks) {
    const Journal::Mark mark = journal_->mark();
    GRAPE_TRY(send_until(mark));
    return marks ? record(mark, false) : Status();
}

Status Shipper::close() {
    const Journal::Mark mark = journal_->mark();
    GRAPE_TRY(send_until(mark));
    return record(mark, true);
}

}  // namespace grape::storage::archive
