#include "storage/objects/folder_store.h"

#include <algorithm>
#include <cerrno>

#include "core/base/checksum.h"
#include "core/base/file.h"
#include "core/base/random.h"
#include "core/base/system/process.h"

namespace grape::storage::objects {

using base::File;
using base::Path;
using base::Result;
using base::Status;

namespace {

constexpr std::string_view kUnfinishedFolder = "unfinished", kLockName = "GRAPE.lock";

class FileUpload final : public Upload {
  public:
    FileUpload(const Path& top, const std::string& name, const Stop& stop)
        : top_(top), path_(top / name), stop_(stop) {}
    ~FileUpload() override {
        file_.close();
        if (!temporary_.empty()) base::system::remove_file(temporary_.name());
    }
    FileUpload(const FileUpload&) = delete;
    FileUpload& operator=(const FileUpload&) = delete;

    Status append(std::string_view bytes) override {
        GRAPE_TRY(check(stop_));
        if (!file_.is_open()) GRAPE_TRY(create());
        GRAPE_TRY(file_.write_at(size_, base::as_bytes(bytes)));
        size_ += bytes.size();
        return {};
    }
    Status finish() override {
        if (!file_.is_open()) GRAPE_TRY(create());
        GRAPE_TRY(file_.sync());
        file_.close();
        if (!base::exists(path_.parent())) GRAPE_TRY(base::make_directory(path_.parent(), nullptr));
        GRAPE_TRY(base::replace_file(temporary_, path_));
        temporary_ = {};
        return base::sync_directory(path_.parent(), nullptr);
    }

  private:
    Status create() {
        const Path folder = top_ / kUnfinishedFolder;
        GRAPE_TRY(make_folders(folder));
        GRAPE_ASSIGN(const uint64_t number, base::random_id());
        temporary_ = folder / base::cat(number);
        GRAPE_ASSIGN(file_, File::open(temporary_, File::Mode::create, nullptr));
        return {};
    }

    const Path top_, path_;
    const Stop& stop_;
    Path temporary_;
    File file_;
    uint64_t size_ = 0;
};

class FolderStore final : public ObjectStore {
  public:
    explicit FolderStore(const Path& folder) : top_(folder) {}

    const std::string& address() const override { return top_.text(); }
    bool is_remote() const override { return false; }

    Result<Versioned> get(const std::string& name, const Stop&) override {
        GRAPE_ASSIGN(const File file, open(name));
        GRAPE_ASSIGN(const uint64_t size, file.size());
        if (size > kSmallBytesMax) return Status::make_corrupt(file.path(), ": too large");
        Versioned out{std::string(static_cast<size_t>(size), '\0'), ""};
        GRAPE_TRY(file.read_at(0, base::as_mutable_bytes(out.bytes)));
        out.version = version_of(out.bytes);
        return out;
    }
    Status read(std::span<const Range> ranges, const Stop& stop) override {
        for (const Range& each : ranges) {
            GRAPE_TRY(check(stop));
            GRAPE_ASSIGN(const File file, open(each.name));
            GRAPE_TRY(file.read_at(each.offset, each.out));
        }
        return {};
    }
    Status list(const std::string& prefix, const std::string& after,
                const std::function<bool(const Listed&)>& visit, const Stop&) override {
        const std::string folder = prefix.substr(0, prefix.rfind('/') + 1);
        GRAPE_ASSIGN(std::vector<std::string> names, base::list_directory(top_ / folder, nullptr));
        std::ranges::sort(names);
        for (const std::string& each : names) {
            Listed listed{folder + each};
            base::system::Attributes about;
            if (!listed.name.starts_with(prefix) || listed.name <= after ||
                base::system::read_attributes((top_ / listed.name).name(), about) != 0)
                continue;
            if (about.kind == base::system::Attributes::Kind::directory) listed.name += '/';
            listed.size_bytes = about.size_bytes;
            if (!visit(listed)) break;
        }
        return {};
    }

    std::unique_ptr<Upload> upload(const std::string& name, const Stop& stop) override {
        return std::make_unique<FileUpload>(top_, name, stop);
    }
    Result<std::string> replace(const std::string& name, std::string_view bytes,
                                const std::string& version, const Stop& stop) override {
        FolderLock lock;
        const Status locked = lock.take(top_, kLockName);
        GRAPE_TRY(locked.code() == base::Code::busy ? Status::make_conflict(locked.message())
                                                    : locked);
        const Result<Versioned> old = get(name, stop);
        if (old.status().code() != base::Code::not_found) GRAPE_TRY(old.status());
        if (version != (old.ok() ? old->version : ""))
            return Status::make_conflict(top_ / name, ": was changed meanwhile");
        GRAPE_TRY(put(name, bytes, stop));
        return version_of(bytes);
    }
    Status remove(std::span<const std::string> names, const Stop&) override {
        Status outcome;
        for (const std::string& name : names) {
            Status removed = base::remove_file(top_ / name, nullptr);
            if (outcome.ok()) outcome = std::move(removed);
        }
        return outcome;
    }

  private:
    static std::string version_of(std::string_view bytes) {
        return base::cat(base::checksum(bytes));
    }
    Result<File> open(const std::string& name) const {
        return File::open((top_ / name).read_only(), File::Mode::read, nullptr);
    }

    const Path top_;
};

}  // namespace

// Closing is not enough, because a forked child has the file open too.
FolderLock::~FolderLock() {
    if (file_.is_open() && process_ == base::system::process_id())
        file_.lock(base::system::Lock::none, {0, 1});
}

Status FolderLock::take(const Path& folder, std::string_view name) {
    const Path path = folder / name;
    GRAPE_TRY(make_folders(folder));
    Result<File> file = File::open(path, File::Mode::change, nullptr);
    if (!file.ok()) file = File::open(path, File::Mode::create, nullptr);
    if (!file.ok() && base::exists(path)) file = File::open(path, File::Mode::change, nullptr);
    GRAPE_TRY(file.status());
    const int error = file->lock(base::system::Lock::exclusive, {0, 1});
    if (error == EAGAIN) return Status::make_busy(folder, ": in use by another handle");
    if (error != 0) return base::errno_status(error, "lock", path.text());
    file_ = std::move(file).value();
    process_ = base::system::process_id();
    return {};
}

std::shared_ptr<ObjectStore> make_folder_store(const Path& folder) {
    return std::make_shared<FolderStore>(folder);
}

void remove_unfinished_uploads(const std::string& folder) {
    const Path unfinished = Path(folder) / kUnfinishedFolder;
    const Result<std::vector<std::string>> names = base::list_directory(unfinished, nullptr);
    if (!names.ok()) return;
    for (const std::string& name : *names) {
        if (name.find_first_not_of("0123456789") == name.npos)
            static_cast<void>(base::remove_file(unfinished / name, nullptr));
    }
}

Status make_folders(const Path& folder) {
    if (base::exists(folder)) return {};
    if (const Path parent = folder.parent(); parent.text() != folder.text())
        GRAPE_TRY(make_folders(parent));
    return base::make_directory(folder, nullptr);
}

}  // namespace grape::storage::objects
