// Restores a whole collection through a URL. A server reads its own archive itself. It never opens
// other places that a client names, so it gets their points as an uploaded snapshot.
#include "capi/requests.h"
#include "capi/restore.h"
#include "core/base/random.h"
#include "core/base/system/memory.h"
#include "storage/directory/snapshot_file.h"
#include "storage/directory/temporary_folder.h"
#include "storage/objects/digests.h"

namespace grape::capi {

using base::JsonValue;
using base::Result;
using base::Status;
using storage::directory::TemporaryFolder;

namespace {

Result<bool> writes_archive(shared::Session& server, const std::string& address) {
    if (address.empty()) return false;
    OperationOf<CheckHealth> health;
    shared::Stopper stopper(server);
    GRAPE_TRY(server.run(health, stopper));
    GRAPE_ASSIGN(const JsonValue report, base::parse_json(health.call.report.bytes()));
    const JsonValue* const archive = report.find("archive");
    return archive != nullptr && archive->find("address")->as_string() == address;
}

std::string query_of(const ServerRestore& restore) {
    return base::cat("from_collection=", storage::objects::escape_for_url(restore.from),
                     restore.replaces ? "" : "&replace=false");
}

Status recover_from_archive(const Call& call, const ServerRestore& restore) {
    // The server has another working directory.
    const std::string& place = restore.source.place();
    const std::string location =
        restore.source.archive_address() + place.substr(std::min(place.find('?'), place.size()));
    std::string body;
    base::JsonWriter(body)
        .begin_object()
        .key("location")
        .value(std::string_view(location))
        .end_object();
    return send_rest(call, "PUT", collection_path(restore.to) + "/snapshots/recover",
                     query_of(restore), body)
        .status();
}

// The copy has no indexes of vectors, which the server would not use.
Status copy_to_directory(const ServerRestore& restore, const base::Path& directory,
                         const shared::Waiting& stop) {
    engine::OpenOptions options;
    options.path = directory;
    options.key = restore.key;
    options.durability = request::Durability::none;
    options.background = false;
    GRAPE_ASSIGN(const std::unique_ptr<engine::Database> copy, engine::Database::open(options));
    GRAPE_ASSIGN(const engine::SourceCollection from, restore.source.find(restore.from));
    GRAPE_TRY(copy->restore_collection(*from.database, {from.name, from.name, stop, from.shards}));
    return copy->close();
}

// Writes a body of the type multipart/form-data.
Status write_form(const base::Path& directory, const std::string& boundary, base::File& file) {
    uint64_t size = 0;
    const auto append = [&](std::string_view part) {
        return file.write_at(std::exchange(size, size + part.size()), base::as_bytes(part));
    };
    GRAPE_TRY(append(base::cat("--", boundary, "\r\nContent-Disposition: form-data; ",
                               "name=\"snapshot\"; filename=\"restore.snapshot\"\r\n\r\n")));
    GRAPE_TRY(storage::directory::pack_directory(directory, append));
    return append(base::cat("\r\n--", boundary, "--\r\n"));
}

Status upload_snapshot(shared::Session& server, const ServerRestore& restore) {
    shared::Stopper stopper(server);
    const shared::Waiting stop = [&stopper] { return stopper.check(); };
    std::string parent;
    if (const int error = base::system::temporary_folder(parent))
        return base::errno_status(error, "open", "the folder for temporary files");
    GRAPE_ASSIGN(const auto folder, TemporaryFolder::make(parent + "/grape-restore"));
    const base::Path directory = folder->path() / "database", form = folder->path() / "form";
    GRAPE_TRY(copy_to_directory(restore, directory, stop));
    GRAPE_ASSIGN(const uint64_t random, base::random_id());
    const std::string boundary = base::cat("grape-snapshot-", random);
    GRAPE_ASSIGN(base::File file, base::File::open(form, base::File::Mode::create, nullptr));
    GRAPE_TRY(write_form(directory, boundary, file));
    base::remove_tree(directory);

    GRAPE_ASSIGN(file, base::File::open(form, base::File::Mode::read, nullptr));
    GRAPE_ASSIGN(const uint64_t file_bytes, file.size());
    const auto size = static_cast<size_t>(std::min<uint64_t>(file_bytes, SIZE_MAX));
    uint8_t* data = nullptr;
    if (const int failure = base::system::map_file(file.descriptor(), 0, size, false, data))
        return base::errno_status(failure, "map", form.text());
    const auto unmap = [size](uint8_t* mapped) { base::system::unmap_file(mapped, size); };
    const std::unique_ptr<uint8_t, decltype(unmap)> mapping(data, unmap);
    GRAPE_ASSIGN(
        const shared::Link::Answer answer,
        server.link()->upload(
            {collection_path(restore.to) + "/snapshots/upload?" + query_of(restore),
             "multipart/form-data; boundary=" + boundary, base::as_text(base::Bytes(data, size))},
            stop));
    return result_of_rest(answer.http_status, answer.body).status();
}

}  // namespace

Status restore_on_server(const Call& call, const ServerRestore& restore) {
    GRAPE_ASSIGN(const bool is_own,
                 writes_archive(call.session(), restore.source.archive_address()));
    return is_own ? recover_from_archive(call, restore) : upload_snapshot(call.session(), restore);
}

}  // namespace grape::capi
