#include "storage/archive/archived_files.h"

#include <algorithm>

#include "core/base/checksum.h"
#include "storage/blobs/blob_disk.h"
#include "storage/vlog/log_scan.h"

namespace grape::storage::archive {

using base::Result;
using base::Status;

namespace {

Status refuse_change() {
    return Status::make_readonly("an archive can only be read");
}

class ArchivedBlobs final : public blobs::FarFiles {
  public:
    ArchivedBlobs(const std::shared_ptr<Fetcher>& fetcher, const ObjectsByKey& named) {
        for (const auto& [key, objects] : named) {
            for (const Object& each : objects) {
                if (each.is_blob()) files_[each.file_number] = Fetcher::open(fetcher, each);
            }
        }
    }

    std::shared_ptr<const blobs::FarFile> find(uint64_t file_number) override {
        return has(file_number) ? files_.at(file_number) : nullptr;
    }
    bool has(uint64_t file_number) const override { return files_.contains(file_number); }
    std::vector<uint64_t> list() const override {
        std::vector<uint64_t> out;
        for (const auto& [number, file] : files_) out.push_back(number);
        return out;
    }
    Status remove(uint64_t) override { return refuse_change(); }

  private:
    std::map<uint64_t, std::shared_ptr<const blobs::FarFile>> files_;
};

// A scan takes each failed read for damage, so a log is fetched before it.
class FetchedLog final : public blobs::FarFile {
  public:
    FetchedLog(std::string path, std::string bytes)
        : path_(std::move(path)), bytes_(std::move(bytes)) {}

    const std::string& path() const override { return path_; }
    uint64_t size() const override { return bytes_.size(); }
    Status read_at(uint64_t offset, base::MutableBytes out) const override {
        if (offset > size() || out.size() > size() - offset)
            return Status::make_corrupt(path_, ": the file is too short");
        std::copy_n(bytes_.data() + offset, out.size(), out.begin());
        return {};
    }
    void begin_reading(uint64_t, uint64_t) const override {}

  private:
    const std::string path_, bytes_;
};

Result<std::string> read_pieces(Fetcher& fetcher, std::span<const Object> pieces) {
    GRAPE_ASSIGN(std::vector<std::string> all, fetcher.read_whole(pieces));
    std::string out;
    for (size_t i = 0; i < all.size(); ++i) {
        if (base::checksum(all[i]) != pieces[i].tag) {
            return Status::make_corrupt(fetcher.store().address(), '/', pieces[i].name(),
                                        ": the object is damaged");
        }
        out += std::exchange(all[i], {});
    }
    return out;
}

class ArchivedLog final : public VectorLog {
  public:
    ArchivedLog(std::shared_ptr<Fetcher> fetcher, const ObjectsByKey& named, uint64_t database_id,
                std::shared_ptr<const crypto::Keyring> keys)
        : fetcher_(std::move(fetcher)), database_id_(database_id), keys_(std::move(keys)) {
        for (const auto& [key, objects] : named) {
            if (!objects.empty() && !objects.front().is_blob())
                pieces_[objects.front().file_number] = objects;
        }
    }

    Result<LogPosition> append(std::span<const LogFrame>) override { return refuse_change(); }
    void roll() override {}
    uint64_t current_file() const override { return 0; }
    Status scan(const LogPosition& committed, const LogScan& scan) const override {
        const auto found = pieces_.find(committed.file_number);
        Result<std::string> bytes =
            found == pieces_.end() ? std::string() : read_pieces(*fetcher_, found->second);
        if (bytes.status().code() == base::Code::corrupt) return scan.damage({}, bytes.status());
        GRAPE_TRY(bytes.status());
        const FetchedLog file(base::numbered_name(committed.file_number, ".vlog"),
                              std::move(bytes).value());
        return vlog::scan_log(file, {database_id_, committed.file_number, keys_.get()}, committed,
                              scan);
    }
    Status remove(uint64_t) override { return refuse_change(); }
    Result<std::vector<uint64_t>> list() const override { return std::vector<uint64_t>(); }

  private:
    const std::shared_ptr<Fetcher> fetcher_;
    const uint64_t database_id_;
    const std::shared_ptr<const crypto::Keyring> keys_;
    std::map<uint64_t, std::vector<Object>> pieces_;
};

}  // namespace

std::shared_ptr<blobs::FarFiles> make_archived_blobs(const std::shared_ptr<Fetcher>& fetcher,
                                                     const ObjectsByKey& named) {
    return std::make_shared<ArchivedBlobs>(fetcher, named);
}

std::unique_ptr<VectorLog> make_archived_log(std::shared_ptr<Fetcher> fetcher,
                                             const ObjectsByKey& named, uint64_t database_id,
                                             std::shared_ptr<const crypto::Keyring> keys) {
    return std::make_unique<ArchivedLog>(std::move(fetcher), named, database_id, std::move(keys));
}

Status verify_file(const std::shared_ptr<Fetcher>& fetcher, const Object& object,
                   uint64_t database_id, const crypto::Keyring* keys) {
    if (!object.is_blob()) return read_pieces(*fetcher, {&object, 1}).status();
    const std::shared_ptr<const blobs::FarFile> far = Fetcher::open(fetcher, object);
    // Only the store knows whether the file was a link. The root checksum covers this number.
    blobs::BlobPage header;
    GRAPE_TRY(far->read_at(0, header));
    const blobs::BlobName name{database_id, blobs::blob_file_number(header),
                               static_cast<BlobKind>(object.kind), blobs::blob_key_id(header)};
    // The copy of a collection sends its key last. Without it, only checksums can be verified.
    if (keys != nullptr && keys->find(name.key_id) == nullptr) keys = nullptr;
    GRAPE_ASSIGN(const blobs::BlobFile file,
                 blobs::BlobFile::check(*far, name, object.identity(), keys));
    return file.read_all(*far);
}

}  // namespace grape::storage::archive
