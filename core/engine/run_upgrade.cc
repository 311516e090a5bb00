#include "core/engine/run_upgrade.h"

#include "core/engine/old_data/convert.h"
#include "storage/old_data/old_directory.h"

namespace grape::engine {

using base::Result;
using base::Status;

namespace {

Result<std::unique_ptr<Database>> open_upgraded(const base::Path& path) {
    OpenOptions options;
    options.path = path;
    options.create_if_missing = false;
    options.background = false;
    return Database::open(options);
}

Status write_derived_files(const base::Path& path) {
    GRAPE_ASSIGN(const std::unique_ptr<Database> copy, open_upgraded(path));
    GRAPE_TRY(copy->execute({request::Flush(), {}}).status());
    return copy->close();
}

// Reads all points as a program would.
Result<old_data::Digest> read_digest(Database& database, const std::string& collection) {
    request::ScrollPoints scroll;
    scroll.collection = collection;
    scroll.limit = 32;  // a point can have many MiB
    scroll.with_vectors.kind = request::WithVectors::Kind::all;
    old_data::Digest digest;
    do {
        GRAPE_ASSIGN(const reply::Reply answer, database.execute({scroll, {}}));
        const auto& page = std::get<reply::ScrollReply>(answer.body);
        for (const reply::ReplyPoint& point : page.points) {
            GRAPE_DCHECK(point.payload && point.vectors);
            std::string id;
            point.id.append_key(id);
            const uint64_t id_hash = base::checksum(id);
            digest.add_version(id_hash, point.version);
            digest.add_payload(id_hash, *point.payload);
            for (const reply::ReplyVector& each : *point.vectors) {
                digest.add_vector(id_hash, each.name, each.values);
            }
        }
        scroll.offset = page.next_page_offset;
    } while (scroll.offset);
    return digest;
}

Status verify_upgraded(const base::Path& path, const old_data::Digests& original) {
    GRAPE_ASSIGN(const std::unique_ptr<Database> copy, open_upgraded(path.read_only()));
    GRAPE_ASSIGN(const reply::Reply answer, copy->execute({request::VerifyDatabase(), {}}));
    const auto& problems = std::get<reply::VerifyReply>(answer.body).problems;
    if (!problems.empty()) return Status::make_corrupt("the copy is damaged: ", problems.front());
    for (const auto& [name, expected] : original) {
        GRAPE_ASSIGN(const old_data::Digest found, read_digest(*copy, name));
        if (found.value() == expected.value()) continue;
        return Status::make_corrupt("collection '", name, "': the copy differs from the original");
    }
    return copy->close();
}

}  // namespace

Status upgrade_if_old(const base::Path& path, const OpenOptions& options,
                      storage::directory::Identity& identity) {
    // Version 0.1 has no encryption, so such a call is refused later, and must change nothing.
    if (!options.key.empty()) return {};
    const auto write_copy = [&](const base::Path& copy) -> Status {
        base::log(options.logger, base::LogLevel::info,
                  base::cat(path, ": upgrading the database from version 0.1"));
        GRAPE_ASSIGN(const auto digests, old_data::convert(path, copy, identity.database_id));
        GRAPE_TRY(write_derived_files(copy));
        return verify_upgraded(copy, digests);
    };
    return storage::old_data::upgrade_directory(path, identity, write_copy);
}

}  // namespace grape::engine
