// FileList: the files of an import, one after the other. --skip, --limit and the numbers of the
// points apply to all of them together. Not thread-safe.
#pragma once

#include "tools/grape/transfer/point_source.h"

namespace grape::cli::transfer {

class FileList {
  public:
    // Opens the first file that is not skipped entirely, so that an invalid one does not leave a
    // new database directory.
    explicit FileList(const syntax::Arguments& arguments);

    PointSource& source() { return *source_; }
    // Names the files that are left out of folders.
    const std::vector<std::string>& warnings() const { return warnings_; }
    // Opens the next file, after `points` were read from this one. Returns false if there is none.
    bool advance(uint64_t points);

  private:
    void open_next();

    const syntax::Arguments& arguments_;
    std::vector<std::string> warnings_;
    const std::vector<std::string> paths_;
    size_t opened_ = 0;
    Rows rows_;
    std::unique_ptr<PointSource> source_;
};

bool is_folder(const std::string& path);
// Whether the Python package can read the directory as a table of another database.
bool is_other_database(const std::string& path);

}  // namespace grape::cli::transfer
