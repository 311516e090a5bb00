#include "storage/salvage/store_remains.h"

#include <algorithm>
#include <set>

#include "storage/env/current_file.h"
#include "storage/env/frame_codec.h"
#include "storage/env/leveldb_records.h"
#include "storage/env/recovery.h"
#include "storage/stores/encrypted_store.h"

namespace grape::storage::salvage {
namespace {

using base::Result;
using base::Status;
using env::FileKind;
using env::Manifest;
using env::Records;
using env::TableBlock;
using env::TableEntry;

constexpr uint64_t kUnknownSize = UINT64_MAX;

struct Table {
    base::Path path;
    env::FileIdentity identity;
    Manifest::Table keys;            // bounds; `last_key` is empty if they are not known
    std::vector<TableBlock> blocks;  // only intact ones
};

// Reads the entries of a table from some key on. It does not keep the file open, because a store
// can have more tables than a process has descriptors.
class TableCursor {
  public:
    TableCursor(const Table& table, std::string_view first)
        : table_(&table),
          block_(std::ranges::partition_point(
              table.blocks, [first](const TableBlock& block) { return block.last_key < first; })) {}
    explicit TableCursor(std::vector<TableEntry> entries) : entries_(std::move(entries)) {}

    // Moves to the first entry whose key is at least `key`.
    Status skip_to(std::string_view key) {
        while (true) {
            while (at_ < entries_.size() && entries_[at_].key < key) ++at_;
            if (at_ < entries_.size() || table_ == nullptr || block_ == table_->blocks.end())
                return {};
            GRAPE_ASSIGN(const std::unique_ptr<env::PageReader> reader,
                         env::PageReader::open_damaged(table_->path.text(), table_->identity));
            GRAPE_ASSIGN(entries_, env::read_table_block(*reader, *block_++));
            at_ = 0;
        }
    }
    TableEntry* entry() { return at_ < entries_.size() ? &entries_[at_] : nullptr; }

  private:
    const Table* table_ = nullptr;
    std::vector<TableBlock>::const_iterator block_;
    std::vector<TableEntry> entries_;
    size_t at_ = 0;
};

class Remains final : public StoreRemains {
  public:
    Remains(const std::string& directory, uint64_t database_id,
            std::shared_ptr<const crypto::Keyring> keys, std::function<void(const Status&)> report)
        : keys_(std::move(keys)), report_(std::move(report)) {
        context_.directory = directory;
        context_.database_id = database_id;
        if (keys_ != nullptr) context_.key = keys_->store_key();
    }

    Status read_files();
    Status scan(std::string_view prefix, const Visit& visit) const override;
    bool has_gap(std::string_view prefix) const override;
    Result<bool> add_later_writes() override;

  private:
    struct Gap {
        std::string first, last;  // an empty `last` means no limit
    };
    void note(const Status& status);
    env::StoreRoot read_root();
    Result<Manifest> read_manifest(const env::StoreRoot& root);
    void read_table(Table& table);
    void keep_intact_blocks(const env::PageReader& reader, std::vector<TableBlock> blocks,
                            Table& table);
    Status read_logs(const env::StoreRoot& root, uint64_t first_log);
    Status apply(const std::vector<std::string>& batches);

    const std::shared_ptr<const crypto::Keyring> keys_;
    const std::function<void(const Status&)> report_;
    env::EnvContext context_;
    std::map<FileKind, std::set<uint64_t>> files_;
    std::vector<Table> tables_;
    std::map<std::string, TableEntry, std::less<>> logged_;
    uint64_t last_sequence_ = 0;  // in logged_
    uint64_t last_log_ = 0;       // the last one that read_logs() has looked at
    bool has_damaged_log_ = false;
    std::vector<Gap> gaps_;
    Status out_of_memory_;  // must not be mistaken for damage
};

void Remains::note(const Status& status) {
    if (status.code() == base::Code::nomem) out_of_memory_ = status;
    if (!status.ok()) report_(status);
}

// Without CURRENT, uses the only manifest. There are two only while the store is being opened.
env::StoreRoot Remains::read_root() {
    const Result<env::StoreRoot> root = env::read_current(context_);
    note(root.ok() ? context_.lost.decode(root->lost) : root.status());
    for (const env::LostRange& range : context_.lost.all())
        gaps_.push_back({range.first, range.end});
    if (!gaps_.empty()) note(context_.lost.check("", ""));
    if (root.ok()) return *root;
    const std::set<uint64_t>& manifests = files_[FileKind::manifest];
    return {manifests.size() == 1 ? *manifests.begin() : 0, kUnknownSize};
}

Result<Manifest> Remains::read_manifest(const env::StoreRoot& root) {
    const std::string name = env::manifest_name(root.manifest);
    const Records file = read_records(context_, name);
    GRAPE_TRY(file.damage);
    GRAPE_ASSIGN(Manifest manifest, env::decode_manifest(file.records));
    // Only CURRENT has the size of the manifest. But an outdated manifest names a deleted log or
    // deleted tables, and the latter become gaps.
    const bool has_size = root.manifest_bytes != kUnknownSize;
    const bool is_complete = has_size ? file.scan.good_bytes >= root.manifest_bytes
                                      : files_[FileKind::log].contains(manifest.first_log);
    if (is_complete) return manifest;
    return Status::make_corrupt(context_.path_of(name), ": its end",
                                has_size ? "" : " or the log that it names",
                                " is missing or damaged");
}

void Remains::keep_intact_blocks(const env::PageReader& reader, std::vector<TableBlock> blocks,
                                 Table& table) {
    for (size_t i = 0; i < blocks.size(); ++i) {
        const Status read = env::read_table_block(reader, blocks[i]).status();
        if (read.code() != base::Code::corrupt) note(read);  // damage is already noted
        if (read.ok()) {
            table.blocks.push_back(blocks[i]);
            continue;
        }
        const bool is_last = i + 1 == blocks.size() && !table.keys.last_key.empty();
        gaps_.push_back({i == 0 ? table.keys.first_key : blocks[i - 1].last_key,
                         is_last ? table.keys.last_key : blocks[i].last_key});
    }
}

void Remains::read_table(Table& table) {
    const auto whole = env::PageReader::open(table.path, table.identity, nullptr);
    note(whole.ok() ? (*whole)->verify() : whole.status());
    if (whole.ok()) {
        Result<std::vector<TableBlock>> index = env::read_table_index(**whole);
        if (index.ok()) return keep_intact_blocks(**whole, std::move(index).value(), table);
        if (index.status().code() != base::Code::corrupt) note(index.status());
    }
    const auto rest = env::PageReader::open_damaged(table.path.text(), table.identity);
    Result<env::FoundBlocks> found = rest.ok() ? env::find_table_blocks(**rest) : rest.status();
    if (found.status().code() != base::Code::corrupt) note(found.status());
    if (found.ok()) table.blocks = std::move(found->blocks);
    if (found.ok() && found->are_all) return;
    gaps_.push_back({table.blocks.empty() ? table.keys.first_key : table.blocks.back().last_key,
                     table.keys.last_key});
}

// Skips the batches that were applied before.
Status Remains::apply(const std::vector<std::string>& batches) {
    for (const std::string& batch : batches) {
        GRAPE_ASSIGN(const std::vector<TableEntry> entries, env::decode_batch(batch));
        for (const TableEntry& entry : entries) {
            if (entry.sequence <= last_sequence_) continue;
            last_sequence_ = entry.sequence;
            logged_[entry.key] = entry;
        }
    }
    return {};
}

// Returns an error at the first place where writes are missing.
Status Remains::read_logs(const env::StoreRoot& root, uint64_t first_log) {
    std::set<uint64_t> logs = files_[FileKind::log];
    if (root.first_log != 0) logs.insert(root.first_log);  // reports it if it is missing
    Status unsealed;
    // The log that CURRENT or the last seal names. 0: none follows.
    std::optional<uint64_t> named;
    if (root.closed || root.first_log != 0)
        named = root.first_log == 0 ? 0 : std::max(first_log, root.first_log);
    for (auto at = logs.lower_bound(std::max(first_log, root.first_log)); at != logs.end(); ++at) {
        const std::string name = base::numbered_name(*at, ".log");
        const Records log = read_records(context_, name);
        if (named && *named != *at) {
            if (!log.records.empty()) note(env::stray_file(context_.path_of(name).text()));
            continue;
        }
        named = named && log.scan.sealed ? std::optional(log.scan.next_log) : std::nullopt;
        last_log_ = *at;
        if (!log.records.empty()) GRAPE_TRY(unsealed);
        GRAPE_TRY(apply(log.records));
        GRAPE_TRY(log.damage);
        if (log.scan.next_log > *at) logs.insert(log.scan.next_log);
        if (log.scan.sealed) continue;
        unsealed = Status::make_corrupt(context_.path_of(name), ": its end is missing or damaged");
    }
    return root.closed ? unsealed : Status();
}

// Without a manifest, uses all tables. Newer entries take precedence over those of obsolete ones.
Status Remains::read_files() {
    const auto names = base::list_directory(context_.directory, nullptr);
    GRAPE_TRY(names.status());
    for (const std::string& name : *names) {
        const env::FileName file = env::parse_file_name(name);
        files_[file.kind].insert(file.number);
    }
    const env::StoreRoot root = read_root();
    Result<Manifest> manifest = read_manifest(root);
    note(manifest.status());
    if (!manifest.ok()) {
        manifest = Manifest();
        for (const uint64_t number : files_[FileKind::table]) manifest->tables[number] = {};
    }
    for (const auto& [number, keys] : manifest->tables) {
        GRAPE_ASSIGN(const env::FileIdentity identity,
                     context_.identity({FileKind::table, number}));
        tables_.push_back(
            {context_.path_of(base::numbered_name(number, ".ldb")), identity, keys, {}});
        read_table(tables_.back());
    }
    const Status logs = read_logs(root, manifest->first_log);
    if (!logs.ok()) note({logs.code(), logs.message() + "; later writes are suspect or lost"});
    has_damaged_log_ = logs.code() == base::Code::corrupt || logs.code() == base::Code::not_found;
    return out_of_memory_;
}

Result<bool> Remains::add_later_writes() {
    if (!has_damaged_log_) return false;
    const uint64_t before = last_sequence_;
    const std::set<uint64_t>& logs = files_[FileKind::log];
    for (auto at = logs.lower_bound(last_log_); at != logs.end(); ++at) {
        const auto batches = read_all_records(context_, base::numbered_name(*at, ".log"));
        note(batches.ok() ? apply(*batches) : batches.status());
    }
    GRAPE_TRY(out_of_memory_);
    if (last_sequence_ != before) gaps_.push_back({});
    return last_sequence_ != before;
}

Status Remains::scan(std::string_view prefix, const Visit& visit) const {
    std::vector<TableEntry> logged;
    for (auto at = logged_.lower_bound(prefix);
         at != logged_.end() && at->first.starts_with(prefix); ++at) {
        logged.push_back(at->second);
    }
    std::vector<TableCursor> cursors(1, TableCursor(std::move(logged)));
    for (const Table& table : tables_) cursors.emplace_back(table, prefix);
    // The cursors at each key, with the smallest key first.
    std::multimap<std::string, TableCursor*> waiting;
    const auto advance = [&](TableCursor& cursor, std::string_view key) -> Status {
        GRAPE_TRY(cursor.skip_to(key));
        const TableEntry* const entry = cursor.entry();
        if (entry != nullptr && entry->key.starts_with(prefix))
            waiting.emplace(entry->key, &cursor);
        return {};
    };
    for (TableCursor& cursor : cursors) GRAPE_TRY(advance(cursor, prefix));
    while (!waiting.empty()) {
        TableEntry newest = *waiting.begin()->second->entry();
        while (!waiting.empty() && waiting.begin()->first == newest.key) {
            TableCursor& cursor = *waiting.extract(waiting.begin()).mapped();
            if (cursor.entry()->sequence > newest.sequence) newest = *cursor.entry();
            GRAPE_TRY(advance(cursor, newest.key + '\0'));
        }
        if (newest.is_deleted) continue;
        if (keys_ != nullptr) GRAPE_TRY(stores::decrypt_value(*keys_, newest.key, newest.value));
        GRAPE_TRY(visit(newest.key, newest.value));
    }
    return {};
}

bool Remains::has_gap(std::string_view prefix) const {
    return std::ranges::any_of(gaps_, [prefix](const Gap& gap) {
        const bool starts_later = gap.first > prefix && !gap.first.starts_with(prefix);
        return !starts_later && (gap.last.empty() || gap.last >= prefix);
    });
}

}  // namespace

Result<std::unique_ptr<StoreRemains>> StoreRemains::open(
    const std::string& directory, uint64_t database_id, std::shared_ptr<const crypto::Keyring> keys,
    const std::function<void(const Status&)>& report) {
    auto remains = std::make_unique<Remains>(directory, database_id, std::move(keys), report);
    GRAPE_TRY(remains->read_files());
    return std::unique_ptr<StoreRemains>(std::move(remains));
}

Result<uint64_t> find_database_id(const std::string& store_directory) {
    constexpr size_t kDatabaseIdAt = 16;
    GRAPE_ASSIGN(const auto names, base::list_directory(store_directory, nullptr));
    for (const std::string& name : names) {
        const env::FileName parsed = env::parse_file_name(name);
        const auto file =
            base::File::open(store_directory + "/" + name, base::File::Mode::read, nullptr);
        uint8_t header[env::kAppendHeaderBytes];
        if (!file.ok() || !file->read_at(0, header).ok()) continue;
        const auto id = base::load_le<uint64_t>(header + kDatabaseIdAt);
        if (env::decode_append_header(header, {id, parsed.number, parsed.kind}).ok()) return id;
    }
    return Status::make_not_found(store_directory, ": cannot find the database id in any file");
}

}  // namespace grape::storage::salvage
