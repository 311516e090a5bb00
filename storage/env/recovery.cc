#include "storage/env/recovery.h"

#include <algorithm>
#include <map>
#include <set>

#include "storage/env/current_file.h"
#include "storage/env/frame_reader.h"
#include "storage/env/leveldb_records.h"

namespace grape::storage::env {
namespace {

using base::Code;
using base::Result;
using base::Status;

struct Scanned {
    base::Path path;
    FrameScan scan;
};
using Logs = std::map<uint64_t, Scanned>;

bool is_data_file(const std::string& name) {
    const FileKind kind = parse_file_name(name).kind;
    return kind == FileKind::log || kind == FileKind::table;
}

Result<Scanned> scan_one(const EnvContext& context, const std::string& name) {
    Scanned file;
    file.path = context.path_of(name);
    GRAPE_ASSIGN(const FileIdentity identity, context.identity(parse_file_name(name)));
    GRAPE_ASSIGN(file.scan, scan_frames(file.path, identity, context.faults));
    return file;
}

Status end_is_missing(const Scanned& file, std::string_view why) {
    return Status::make_corrupt(file.path, ": the data after offset ", file.scan.good_bytes,
                                " is missing or damaged, although ", why);
}

// Checks rule 1.
Result<Scanned> scan_manifest(const EnvContext& context, const StoreRoot& root) {
    const std::string name = manifest_name(root.manifest);
    Result<Scanned> file = scan_one(context, name);
    if (file.status().code() == Code::not_found) {
        return Status::make_corrupt(context.path_of(name), ": the manifest is missing");
    }
    if (file.ok() && file->scan.good_bytes < root.manifest_bytes) {
        return end_is_missing(
            *file, base::cat("CURRENT records a size of ", root.manifest_bytes, " bytes"));
    }
    return file;
}

// Checks rules 2 to 4.
Status check_logs(EnvContext& context, const StoreRoot& root, const Logs& logs) {
    const Scanned* last = nullptr;
    uint64_t last_number = 0;
    std::set<uint64_t> named;
    for (uint64_t number = root.first_log; number > last_number; number = last->scan.next_log) {
        const auto found = logs.find(number);
        if (found == logs.end() || !found->second.scan.has_header) {
            return Status::make_corrupt(context.path_of(base::numbered_name(number, ".log")),
                                        ": the log is missing or empty");
        }
        last = &found->second;
        last_number = number;
        named.insert(number);
    }
    for (const auto& [number, log] : logs) {
        const bool has_data = log.scan.frames > (log.scan.sealed ? 1 : 0);
        if (has_data && !named.contains(number) && (root.closed || last != nullptr))
            context.unnamed_logs.insert(number);
    }
    if (last == nullptr || last->scan.sealed) return {};
    if (root.closed) return end_is_missing(*last, "the store was closed cleanly");
    for (const auto& [number, log] : logs) {
        if (number > last_number && log.scan.frames > 0) {
            return end_is_missing(*last, base::cat("a later log contains data: ",
                                                   base::numbered_name(number, ".log")));
        }
    }
    return {};
}

Status cut_tail(EnvContext& context, const Scanned& file) {
    // After a shortage, the store may have to do without new files, and rely on these.
    if (file.scan.good_bytes == file.scan.file_bytes && !context.follows_shortage) return {};
    if (file.path.is_read_only()) {
        context.torn_tails[parse_file_name(file.path.text()).number] = file.scan.good_bytes;
        return {};
    }
    GRAPE_ASSIGN(base::File open,
                 base::File::open(file.path, base::File::Mode::change, context.faults));
    GRAPE_TRY(open.truncate(file.scan.good_bytes));
    GRAPE_TRY(open.sync());
    if (file.scan.torn_bytes == 0) return {};
    base::log(context.logger, base::LogLevel::warning,
              base::cat(file.path, ": discarded an incomplete write (a torn tail of ",
                        file.scan.torn_bytes, " bytes at offset ", file.scan.good_bytes, ")"));
    return {};
}

// Deletes what failed compactions and openings have written. LevelDB does that only after it has
// written more.
Status remove_unfinished(const EnvContext& context, const StoreRoot& root,
                         const std::vector<std::string>& names, const Logs& logs) {
    const Records records = read_records(context, manifest_name(root.manifest));
    GRAPE_TRY(records.damage);
    GRAPE_ASSIGN(Manifest manifest, decode_manifest(records.records));
    std::set<uint64_t> needed = {root.first_log, context.previous_log};
    if (context.has_old_readers) needed.merge(manifest.all_tables);
    for (const auto& [number, table] : manifest.tables) needed.insert(number);
    for (const auto& [number, log] : logs) {
        if (log.scan.frames != 0) needed.insert({number, log.scan.next_log});
    }
    for (const std::string& name : names) {
        const uint64_t number = parse_file_name(name).number;
        if (name.ends_with(".dbtmp") || (number > root.manifest && !needed.contains(number)))
            static_cast<void>(base::remove_file(context.path_of(name), context.faults));
    }
    return {};
}

}  // namespace

Status stray_file(const std::string& path) {
    return Status::make_corrupt(
        path, ": belongs to another state of the database; restore a copy into an empty directory");
}

Result<uint64_t> recover_append_files(EnvContext& context, bool must_exist) {
    GRAPE_ASSIGN(const std::vector<std::string> names,
                 base::list_directory(context.directory, context.faults));
    context.had_current = std::ranges::count(names, "CURRENT") != 0;
    if (!context.had_current) {
        // Without CURRENT, LevelDB would create an empty store and delete the existing files. Allow
        // that only if there are no data files.
        if (std::ranges::none_of(names, is_data_file) && !must_exist) return uint64_t{0};
        return Status::make_corrupt(context.path_of("CURRENT"), ": the file is missing");
    }
    GRAPE_ASSIGN(const StoreRoot root, read_current(context));
    GRAPE_TRY(context.lost.decode(root.lost));
    GRAPE_ASSIGN(const Scanned manifest, scan_manifest(context, root));
    Logs logs;
    for (const std::string& name : names) {
        const auto [kind, number] = parse_file_name(name);
        // Older logs are no longer needed; a crash prevented their removal.
        if (kind != FileKind::log || number < root.first_log) continue;
        GRAPE_ASSIGN(logs[number], scan_one(context, base::numbered_name(number, ".log")));
    }
    GRAPE_TRY(check_logs(context, root, logs));
    // A killed process may have renamed CURRENT without syncing the directory. That must be durable
    // before LevelDB adds files that depend on it.
    if (!context.directory.is_read_only()) {
        GRAPE_TRY(base::sync_directory(context.directory, context.faults));
    }
    uint64_t cut = manifest.scan.torn_bytes;
    GRAPE_TRY(cut_tail(context, manifest));
    for (const auto& [number, log] : logs) {
        if (context.unnamed_logs.contains(number)) continue;
        GRAPE_TRY(cut_tail(context, log));
        cut += log.scan.torn_bytes;
    }
    if (context.follows_shortage && context.unnamed_logs.empty())
        GRAPE_TRY(remove_unfinished(context, root, names, logs));
    return cut;
}

}  // namespace grape::storage::env
