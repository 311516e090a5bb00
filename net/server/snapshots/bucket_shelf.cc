// Snapshots as objects in S3, each with its checksum in a second object.
#include <algorithm>
#include <cctype>
#include <utility>

#include "net/server/snapshots/checksum.h"
#include "net/server/snapshots/scratch.h"
#include "net/server/snapshots/shelf.h"
#include "storage/objects/http_store.h"

namespace grape::net::server::snapshots {
namespace {

using storage::objects::Listed;

// Others may have put objects into the bucket.
bool is_plain_name(std::string_view name) {
    return std::ranges::all_of(name, [](unsigned char each) {
        return std::isalnum(each) != 0 || each == '-' || each == '_' || each == '.';
    });
}

storage::objects::BucketSettings bucket_of(const settings::Settings& settings) {
    return {.bucket = settings.s3_bucket,
            .prefix = "snapshots/",
            .endpoint = settings.s3_endpoint,
            .region = settings.s3_region,
            .credentials = {settings.s3_access_key, settings.s3_secret_key, ""},
            .checksum = storage::objects::BucketSettings::Checksum::md5,
            .variables = settings.aws_variables};
}

class BucketShelf final : public Shelf {
  public:
    explicit BucketShelf(const settings::Settings& settings)
        : bucket_(storage::objects::make_bucket_store(bucket_of(settings))), directory_(settings) {}

    base::Status add(const std::string& folder, const std::string& name, const std::string& archive,
                     std::string_view checksum) const override {
        GRAPE_ASSIGN(const auto bucket, bucket_);
        const std::string checksum_key = base::cat(folder, name, kChecksumSuffix);
        GRAPE_ASSIGN(const base::File file,
                     base::File::open(archive, base::File::Mode::read, nullptr));
        GRAPE_ASSIGN(const uint64_t size_bytes, file.size());
        GRAPE_TRY(bucket->put(checksum_key, checksum, never_));
        const auto upload = bucket->upload(folder + name, never_);
        upload->expect(size_bytes);
        base::Status sent =
            read_parts(file, [&upload](std::string_view part) { return upload->append(part); });
        if (sent.ok()) sent = upload->finish();
        if (!sent.ok()) static_cast<void>(bucket->remove({&checksum_key, 1}, never_));
        return sent;
    }

    base::Result<std::vector<Description>> list(const std::string& folder,
                                                std::string_view start) const override {
        GRAPE_ASSIGN(const auto bucket, bucket_);
        std::vector<Description> all;
        if (!is_plain_name(start)) return all;
        const auto take = [&](const Listed& each) {
            const std::string name = each.name.substr(std::min(folder.size(), each.name.size()));
            if (name.ends_with(kSnapshotSuffix) && is_plain_name(name))
                all.push_back({name, each.changed_wall_ms, each.size_bytes, ""});
            return true;
        };
        GRAPE_TRY(bucket->list(base::cat(folder, start), "", take, never_));
        return all;
    }

    base::Result<std::string> checksum(const std::string& folder,
                                       const std::string& name) const override {
        constexpr size_t kDigits = 64;
        GRAPE_ASSIGN(const auto bucket, bucket_);
        const auto read = bucket->get(base::cat(folder, name, kChecksumSuffix), never_);
        if (read.status().code() == base::Code::not_found) return std::string();
        GRAPE_TRY(read.status());
        const std::string text = read->bytes.substr(0, kDigits);
        return is_plain_name(text) ? text : "";
    }

    base::Result<std::vector<std::string>> folders() const override {
        GRAPE_ASSIGN(const auto bucket, bucket_);
        std::vector<std::string> all;
        const auto take = [&all](const Listed& each) {
            const std::string name = each.name.substr(0, each.name.size() - 1);
            if (each.name.ends_with('/') && is_plain_name(name)) all.push_back(name);
            return true;
        };
        GRAPE_TRY(bucket->list("", "", take, never_));
        return all;
    }

    // Returns a copy that has no name, so that it ends with its last user.
    base::Result<base::File> open(const std::string& folder,
                                  const Description& snapshot) const override {
        constexpr uint64_t kPieceBytes = 16u << 20;
        GRAPE_ASSIGN(const auto bucket, bucket_);
        GRAPE_ASSIGN(const auto scratch, Scratch::make(directory_));
        const std::string path = scratch->path_of("download");
        GRAPE_ASSIGN(base::File writer, base::File::open(path, base::File::Mode::create, nullptr));
        std::vector<uint8_t> piece;
        for (uint64_t at = 0; at < snapshot.size_bytes; at += piece.size()) {
            piece.resize(std::min(kPieceBytes, snapshot.size_bytes - at));
            const storage::objects::Range range{folder + snapshot.name, at, piece};
            GRAPE_TRY(bucket->read({&range, 1}, never_));
            GRAPE_TRY(writer.write_at(at, piece));
        }
        return base::File::open(path, base::File::Mode::read, nullptr);
    }

    base::Status remove(const std::string& folder, const std::string& name) const override {
        GRAPE_ASSIGN(const auto bucket, bucket_);
        for (const std::string& key : {folder + name, base::cat(folder, name, kChecksumSuffix)})
            GRAPE_TRY(bucket->remove({&key, 1}, never_));
        return {};
    }

  private:
    // Wrong settings fail the requests for snapshots, and not the start of the server.
    const base::Result<std::shared_ptr<storage::objects::ObjectStore>> bucket_;
    const Folder directory_;  // for temporary files
    const storage::objects::Stop never_;
};

}  // namespace

std::unique_ptr<Shelf> make_bucket_shelf(const settings::Settings& settings) {
    return std::make_unique<BucketShelf>(settings);
}

}  // namespace grape::net::server::snapshots
