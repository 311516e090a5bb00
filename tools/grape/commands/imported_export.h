// ImportedExport: a temporary database with the points of a file of `grape export`, so that it can
// be restored like a backup. The destructor deletes it. Not thread-safe.
#pragma once

#include <string>

namespace grape::cli::commands {

class ImportedExport {
  public:
    // Whether the path is a file, and not meant to be a snapshot.
    static bool suits(const std::string& path);

    // An export has no name for its collection. If `collection` is empty, the file gives it.
    // Only for a new database does the copy get indexes, and the key in GRAPE_KEY.
    ImportedExport(const std::string& path, std::string collection, bool is_for_new_database);
    ImportedExport(const ImportedExport&) = delete;
    ImportedExport& operator=(const ImportedExport&) = delete;

    const std::string& database() const { return folder_.path; }

  private:
    struct Folder {
        Folder();
        ~Folder();
        Folder(const Folder&) = delete;
        Folder& operator=(const Folder&) = delete;
        std::string path;
    } folder_;
};

}  // namespace grape::cli::commands
