#include "core/engine/archive/binding.h"

#include "core/base/bytes.h"
#include "core/base/checksum.h"
#include "core/base/file.h"
#include "core/base/system/process.h"

namespace grape::engine::archive {

using base::File;
using base::Path;
using base::Result;
using base::Status;
using base::system::Attributes;

namespace {

constexpr std::string_view kName = "ARCHIVE", kTemporaryName = "ARCHIVE.tmp", kMagic = "GRAPEBND";

Result<Attributes> attributes_of(const Path& path) {
    Attributes out;
    if (const int error = base::system::read_attributes(path.name(), out))
        return base::errno_status(error, "stat", path.text());
    return out;
}

Result<std::string> place_of(const Path& directory) {
    std::string out;
    if (const int error = base::system::absolute_path(directory.text().c_str(), out))
        return base::errno_status(error, "working directory", directory.text());
    return out;
}

// No copy has the same numbers of files, except one of the whole file system. The number of the
// device is left out, because it can change at each start of the system.
Result<uint64_t> stamp_of(const Path& directory, std::string_view own_name) {
    std::string numbers;
    for (const Path& each : {directory, directory / "GRAPE", directory / own_name}) {
        GRAPE_ASSIGN(const Attributes about, attributes_of(each));
        base::append_le(numbers, about.number);
    }
    return base::checksum(numbers);
}

Result<std::string> read_note(const Path& directory) {
    constexpr uint64_t kBytesMax = 1U << 16;
    GRAPE_ASSIGN(const File file, File::open(directory / kName, File::Mode::read, nullptr));
    GRAPE_ASSIGN(const uint64_t size, file.size());
    std::string bytes(static_cast<size_t>(std::min(size, kBytesMax)), '\0');
    GRAPE_TRY(file.read_at(0, base::as_mutable_bytes(bytes)));
    return bytes;
}

}  // namespace

Result<std::unique_ptr<Binding>> Binding::read(const Path& directory) {
    std::unique_ptr<Binding> out(new Binding(directory));
    const Result<std::string> bytes = read_note(directory);
    if (bytes.status().code() == base::Code::not_found) return out;
    GRAPE_TRY(bytes.status());
    GRAPE_TRY(out->decode(*bytes));
    return out;
}

Status Binding::decode(std::string_view bytes) {
    base::ByteReader in(bytes);
    const bool has_magic = in.bytes(kMagic.size()) == kMagic;
    const auto host = in.le<uint64_t>(), stamp = in.le<uint64_t>();
    is_changed_copy_ = in.le<uint8_t>() != 0;
    const std::string_view place = in.bytes(in.varint()), address = in.bytes(in.varint());
    const auto sum = in.le<uint64_t>();
    kind_ = Kind::moved;
    if (!has_magic || !in.done() || sum != base::checksum(bytes.substr(0, bytes.size() - 8)))
        return {};
    place_ = place;
    address_ = address;
    if (address.empty() || is_changed_copy_) {
        kind_ = address.empty() ? Kind::none : Kind::copy;
        return {};
    }
    // Even a look at a stranger's path could reach a file server.
    if (host != base::checksum(base::system::host_name())) return {};
    GRAPE_ASSIGN(const Attributes own, attributes_of(directory_));
    GRAPE_ASSIGN(const uint64_t own_stamp, stamp_of(directory_, kName));
    const Result<Attributes> there = attributes_of(place_);
    const Result<std::string> other =
        there.ok() && !there->is_same_file(own) ? read_note(place_) : Status::make_not_found("");
    // A snapshot of the file system has the stamp too. After a rename, the file there is another.
    if (stamp == own_stamp && (!other.ok() || *other != bytes)) {
        kind_ = Kind::own;
    } else if (other.ok()) {
        kind_ = Kind::copy;
    }
    return {};
}

Status Binding::write(const std::string& address, const std::string& place, bool is_copy) const {
    const Path temporary = directory_ / kTemporaryName;
    GRAPE_TRY(base::remove_file(temporary, nullptr));
    GRAPE_ASSIGN(File file, File::open(temporary, File::Mode::create, nullptr));
    GRAPE_ASSIGN(const uint64_t stamp, stamp_of(directory_, kTemporaryName));
    std::string bytes(kMagic);
    base::append_le(bytes, base::checksum(base::system::host_name()));
    base::append_le(bytes, stamp);
    base::append_le(bytes, uint8_t{is_copy});
    for (const std::string& text : {place, address}) {
        base::append_varint(bytes, text.size());
        bytes += text;
    }
    base::append_le(bytes, base::checksum(bytes));
    GRAPE_TRY(file.write_at(0, base::as_bytes(bytes)));
    GRAPE_TRY(file.sync());
    file.close();
    GRAPE_TRY(base::replace_file(temporary, directory_ / kName));
    return base::sync_directory(directory_, nullptr);
}

Status Binding::set(const std::string& address) {
    const Kind kind = address.empty() ? Kind::none : Kind::own;
    GRAPE_ASSIGN(std::string place, address.empty() ? std::string() : place_of(directory_));
    if (kind == kind_ && address == address_ && place == place_) return {};
    GRAPE_TRY(write(address, place, false));
    kind_ = kind;
    address_ = address;
    place_ = std::move(place);
    return {};
}

Status Binding::refusal() const {
    if (kind_ != Kind::own && kind_ != Kind::moved) return {};
    return Status::make_invalid(
               "archive: required for writing, because ", directory_, " had ",
               address_.empty() ? "one" : base::cat("the archive ", address_),
               place_.empty() || kind_ == Kind::own ? "" : " before it was copied or moved",
               "; name its address, or the address `off` to write without one")
        .because(base::Reason::archive_required);
}

Status Binding::admit() {
    if (kind_ != Kind::copy || is_changed_copy_) return refusal();
    const base::MutexLock lock(mutex_);
    if (!is_changed_copy_) GRAPE_TRY(write(address_, place_, true));
    is_changed_copy_ = true;
    return {};
}

}  // namespace grape::engine::archive
