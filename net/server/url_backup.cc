#include "net/server/url_backup.h"

#include "capi/remote/protocol.h"
#include "core/request/validate.h"

namespace grape::net::server {

using base::Status;

namespace {

Status send_files(const std::string& directory, uint64_t points, const snapshots::Sink& send) {
    std::vector<std::string> names;
    for (const char* folder : {"store", "files"}) {
        GRAPE_ASSIGN(const auto found,
                     base::list_directory(base::Path(directory) / folder, nullptr));
        for (const std::string& each : found) names.push_back(base::cat(folder, '/', each));
    }
    if (base::exists(base::Path(directory) / "KEYS")) names.emplace_back("KEYS");
    names.emplace_back("GRAPE");
    for (size_t i = 0; i < names.size(); ++i) {
        const auto send_part = [&](std::string_view bytes) {
            capi::shared::Writer message;
            capi::remote::FilePart{points * i / (names.size() - 1), points, names[i], bytes}.pass(
                message);
            return send(capi::remote::finish_message(message, capi::remote::kFilePart));
        };
        GRAPE_ASSIGN(const base::File file, base::File::open(base::Path(directory) / names[i],
                                                             base::File::Mode::read, nullptr));
        GRAPE_ASSIGN(const uint64_t size, file.size());
        GRAPE_TRY(size == 0 ? send_part({}) : snapshots::read_parts(file, send_part));
    }
    return {};
}

}  // namespace

Status send_backup(call::Services& services, const std::string& collection,
                   const snapshots::Sink& send) {
    snapshots::Subject subject;
    if (!collection.empty()) {
        GRAPE_TRY(request::check_new_collection_name(collection, "options.collection"));
        subject = collection;
    }
    const auto with_source = [&](const snapshots::UseDatabase& use) {
        if (services.cluster == nullptr) return use(*services.database);
        return services.cluster->copy_out(subject, std::nullopt, use);
    };
    return services.snapshots.lend_copy(with_source, subject,
                                        [&send](const std::string& directory, uint64_t points) {
                                            return send_files(directory, points, send);
                                        });
}

}  // namespace grape::net::server
