#include "capi/remote/backup_receiver.h"

#include <algorithm>

namespace grape::capi::remote {

using base::Status;

namespace {

constexpr size_t kUnreadBytesMax = 16u << 20;

Status damaged_backup() {
    return Status::make_io("the server has sent a damaged backup");
}

// No name from a server may lead out of the directory.
bool is_data_file(std::string_view name) {
    if (!name.starts_with("store/") && !name.starts_with("files/")) return name == "KEYS";
    const std::string_view own = name.substr(name.find('/') + 1);
    return !own.empty() && own.front() != '.' && std::ranges::all_of(own, [](char each) {
        const int letter = each | 0x20;
        return (letter >= 'a' && letter <= 'z') || (each >= '0' && each <= '9') || each == '.' ||
               each == '-';
    });
}

}  // namespace

Status BackupReceiver::begin() {
    // Other users of this machine may have no access to the server.
    const base::Path path = options_.path.limited_to(base::system::Permissions::owner_only());
    GRAPE_ASSIGN(directory_, storage::directory::NewDirectory::create(path, nullptr));
    return {};
}

Status BackupReceiver::receive(std::string_view bytes) {
    if (unread_.size() > kUnreadBytesMax) return damaged_backup();
    unread_ += bytes;
    std::string_view rest = unread_;
    for (std::string_view next = rest;; rest = next) {
        std::optional<Received> message = take_message(next);
        if (!message || message->kind != kFilePart) break;
        FilePart part;
        part.pass(message->content);
        GRAPE_TRY(message->content.done() ? write(part) : damaged_backup());
    }
    unread_.erase(0, unread_.size() - rest.size());
    return {};
}

Status BackupReceiver::write(const FilePart& part) {
    if (part.name == "GRAPE") {
        identity_ = part.bytes;
    } else {
        if (!is_data_file(part.name)) return damaged_backup();
        if (part.name != name_) {
            GRAPE_TRY(close_file());
            name_ = part.name;
            GRAPE_ASSIGN(file_, base::File::open(directory_->path() / name_,
                                                 base::File::Mode::create, nullptr));
        }
        GRAPE_TRY(file_.write_at(file_bytes_, base::as_bytes(part.bytes)));
        file_bytes_ += part.bytes.size();
    }
    if (!options_.progress || options_.progress(part.points_done, part.points_total)) return {};
    return Status::make_cancelled("the backup was cancelled");
}

Status BackupReceiver::close_file() {
    if (file_.is_open()) GRAPE_TRY(file_.sync());
    file_.close();
    file_bytes_ = 0;
    return {};
}

Status BackupReceiver::complete() {
    GRAPE_TRY(close_file());
    storage::directory::IdentityBytes bytes;
    if (identity_.size() != bytes.size()) return damaged_backup();
    std::ranges::copy(base::as_bytes(identity_), bytes.begin());
    GRAPE_ASSIGN(const storage::directory::Identity identity,
                 storage::directory::decode_identity(bytes, options_.path.text()));
    return directory_->complete(identity);
}

}  // namespace grape::capi::remote
