// Creates and identifies a database directory. It contains:
//
//   GRAPE      format version and database id; locked while the database is open
//              (docs/formats/directory.md)
//   KEYS       only in an encrypted database (storage/crypto/keyring.h)
//   store/     LevelDB, which accesses its files through storage/env/
//   files/     blob files (000017.vec, .pay, .row, .fld, .graph) and the vector log (.vlog)
//
// The functions are thread-safe. Each class states its own rules.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/base/file.h"
#include "core/base/result.h"
#include "storage/directory/directory_format.h"

namespace grape::storage::directory {

// Leaves out hidden files and those of a new volume. A directory with only these counts as empty.
base::Result<std::vector<std::string>> list_visible(const base::Path& directory,
                                                    base::FileFaults* faults);

// Checks that `directory` contains a database. If it does not and `create` is true, creates one, or
// returns Code::invalid if the directory is not empty. If `create` is false, returns
// Code::not_found.
base::Status prepare_directory(const base::Path& directory, bool create);

// Prepares the directory and binds it, with GRAPE as its marker (core/base/path.h). Only checks a
// path that this function has returned.
base::Result<base::Path> bind_directory(const base::Path& directory, bool create);
// Binds `store` or `files`, if it exists: some tools do not copy empty folders.
base::Result<base::Path> bind_folder(const base::Path& folder);

// Reads the file GRAPE; returns Code::not_found if it is missing. The caller must hold the lock.
base::Result<Identity> read_identity(const base::Path& directory);
// Replaces the file GRAPE and syncs it. The caller must hold the lock.
base::Status write_identity(const base::Path& directory, const Identity& identity);

// A database directory that is being filled. It becomes a database only when complete() creates its
// file GRAPE. Until then, opening it fails. Not thread-safe.
class NewDirectory {
  public:
    // Creates the directory, or uses it if it is empty. Otherwise returns Code::exists. `faults`
    // may be null.
    static base::Result<std::unique_ptr<NewDirectory>> create(const base::Path& path,
                                                              base::FileFaults* faults);
    // Deletes everything that was written, unless complete() succeeded. All files must be closed.
    ~NewDirectory();
    NewDirectory(const NewDirectory&) = delete;
    NewDirectory& operator=(const NewDirectory&) = delete;

    // Makes all names in the directory durable and creates GRAPE. The store must exist and be
    // closed.
    base::Status complete(const Identity& identity);
    // Is bound to the directory, so it never leads into another one with the same name.
    const base::Path& path() const { return path_; }

  private:
    NewDirectory(const base::Path& path, base::FileFaults* faults);

    const base::Path name_;  // only for deleting the empty directory
    base::Path path_;
    // The paths that it may contain, in the order of their creation. They are prepared in advance,
    // because the destructor also runs when memory has run out.
    std::vector<base::Path> contents_;
    size_t owned_ = 0;      // how many of `contents_` the destructor deletes
    bool created_ = false;  // the destructor also deletes the directory
    base::FileFaults* const faults_;
};

// Returns the file that holds space for a full disk, or an empty path in a browser, which has no
// disk of its own.
base::Path reserve_of(const base::Path& directory);
// Whether `path`, which may be missing, is `directory` or lies inside it.
bool is_inside(const base::Path& path, const base::Path& directory);

}  // namespace grape::storage::directory
