// Snapshots as objects in S3, each with its checksum in a second object.
#include <algorithm>
#include <cctype>
#include <utility>

#include "net/server/snapshots/bucket.h"
#include "net/server/snapshots/scratch.h"
#include "net/server/snapshots/shelf.h"

namespace grape::net::server::snapshots {
namespace {

// Others may have put objects into the bucket.
bool is_plain_name(std::string_view name) {
    return std::ranges::all_of(name, [](unsigned char each) {
        return std::isalnum(each) != 0 || each == '-' || each == '_' || each == '.';
    });
}

class BucketShelf final : public Shelf {
  public:
    explicit BucketShelf(const settings::Settings& settings)
        : bucket_(settings), directory_(settings.snapshots_path) {}

    base::Status add(const std::string& folder, const std::string& name, const std::string& archive,
                     std::string_view checksum) const override {
        const std::string key = key_of(folder, name),
                          checksum_key = base::cat(key, kChecksumSuffix);
        GRAPE_ASSIGN(const base::File file,
                     base::File::open(archive, base::File::Mode::read, nullptr));
        GRAPE_TRY(bucket_.put(checksum_key, checksum));
        const base::Status sent = bucket_.put(key, file);
        if (!sent.ok()) static_cast<void>(bucket_.remove(checksum_key));
        return sent;
    }

    base::Result<std::vector<Description>> list(const std::string& folder) const override {
        GRAPE_ASSIGN(const Bucket::Listing listing, bucket_.list(key_of(folder, "")));
        std::vector<Description> all;
        for (const Bucket::Object& each : listing.objects) {
            if (each.name.ends_with(kSnapshotSuffix) && is_plain_name(each.name))
                all.push_back({each.name, each.changed_wall_ms, each.size_bytes, ""});
        }
        return all;
    }

    base::Result<std::string> checksum(const std::string& folder,
                                       const std::string& name) const override {
        constexpr size_t kDigits = 64;
        std::string text;
        const base::Status read = bucket_.get(
            base::cat(key_of(folder, name), kChecksumSuffix), [&](std::string_view part) {
                text.append(part.substr(0, kDigits - text.size()));
                return base::Status();
            });
        if (!read.ok() && read.code() != base::Code::not_found) return read;
        return is_plain_name(text) ? text : "";
    }

    base::Result<std::vector<std::string>> folders() const override {
        GRAPE_ASSIGN(Bucket::Listing listing, bucket_.list(key_of("", "")));
        std::erase_if(listing.folders, std::not_fn(is_plain_name));
        return std::move(listing.folders);
    }

    // Returns a copy that has no name, so that it ends with its last user.
    base::Result<base::File> open(const std::string& folder,
                                  const std::string& name) const override {
        GRAPE_ASSIGN(const auto scratch, Scratch::make(directory_));
        const std::string path = scratch->path_of("download");
        GRAPE_ASSIGN(base::File writer, base::File::open(path, base::File::Mode::create, nullptr));
        base::Result<base::File> reader = base::File::open(path, base::File::Mode::read, nullptr);
        uint64_t size = 0;
        GRAPE_TRY(bucket_.get(key_of(folder, name), [&](std::string_view part) {
            return writer.write_at(std::exchange(size, size + part.size()), base::as_bytes(part));
        }));
        return reader;
    }

    base::Status remove(const std::string& folder, const std::string& name) const override {
        GRAPE_TRY(bucket_.remove(key_of(folder, name)));
        return bucket_.remove(base::cat(key_of(folder, name), kChecksumSuffix));
    }

  private:
    static std::string key_of(const std::string& folder, const std::string& name) {
        return base::cat("snapshots/", folder, name);
    }

    const Bucket bucket_;
    const std::string directory_;  // for temporary files
};

}  // namespace

std::unique_ptr<Shelf> make_bucket_shelf(const settings::Settings& settings) {
    return std::make_unique<BucketShelf>(settings);
}

}  // namespace grape::net::server::snapshots
