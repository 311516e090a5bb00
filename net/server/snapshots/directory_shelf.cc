// Snapshots as files, each with its checksum in a second file.
#include <sys/stat.h>

#include <fstream>

#include "net/server/snapshots/folder.h"
#include "net/server/snapshots/shelf.h"

namespace grape::net::server::snapshots {
namespace {

class DirectoryShelf final : public Shelf {
  public:
    explicit DirectoryShelf(const settings::Settings& settings)
        : folder_(settings), top_(settings.snapshots_path + "/") {}

    base::Status add(const std::string& folder, const std::string& name, const std::string& archive,
                     std::string_view checksum) const override {
        const base::Path directory = folder_.for_writing() / folder.substr(0, folder.size() - 1);
        GRAPE_TRY(base::make_directory(directory, nullptr));
        GRAPE_ASSIGN(base::File file, base::File::open(directory / base::cat(name, kChecksumSuffix),
                                                       base::File::Mode::create, nullptr));
        GRAPE_TRY(file.write_at(0, base::as_bytes(checksum)));
        GRAPE_TRY(file.sync());
        GRAPE_TRY(base::rename_to_new(archive, directory / name));
        return base::sync_directory(directory, nullptr);
    }

    base::Result<std::vector<Description>> list(const std::string& folder,
                                                std::string_view) const override {
        GRAPE_ASSIGN(const std::vector<std::string> names,
                     base::list_directory(top_ + folder, nullptr));
        std::vector<Description> all;
        for (const std::string& name : names) {
            const std::string path = base::cat(top_, folder, name);
            struct stat about = {};
            if (!name.ends_with(kSnapshotSuffix) || ::stat(path.c_str(), &about) != 0) continue;
            all.push_back({name, static_cast<uint64_t>(about.st_mtime) * 1000,
                           static_cast<uint64_t>(about.st_size), ""});
        }
        return all;
    }

    base::Result<std::string> checksum(const std::string& folder,
                                       const std::string& name) const override {
        std::string text;
        std::ifstream(base::cat(top_, folder, name, kChecksumSuffix)) >> text;
        return text;
    }

    base::Result<std::vector<std::string>> folders() const override {
        return base::list_directory(top_, nullptr);
    }

    base::Result<base::File> open(const std::string& folder,
                                  const Description& snapshot) const override {
        return base::File::open(base::cat(top_, folder, snapshot.name), base::File::Mode::read,
                                nullptr);
    }

    base::Status remove(const std::string& folder, const std::string& name) const override {
        GRAPE_TRY(base::remove_file(base::cat(top_, folder, name), nullptr));
        return base::remove_file(base::cat(top_, folder, name, kChecksumSuffix), nullptr);
    }

  private:
    const Folder folder_;
    const std::string top_;
};

}  // namespace

std::unique_ptr<Shelf> make_directory_shelf(const settings::Settings& settings) {
    return std::make_unique<DirectoryShelf>(settings);
}

}  // namespace grape::net::server::snapshots
