// The file that `grape export` writes, compressed if its name ends with .gz. If it ends with
// .parquet, the lines go to a temporary file, which the Python package converts. Not thread-safe.
//
// Invariants: the file gets its name when it is complete and on disk. Until then its name ends with
// .part, and the destructor deletes it.
#pragma once

#include <zlib.h>

#include <string>
#include <string_view>
#include <vector>

#include "core/base/system/command/owned_handle.h"

namespace grape::cli::transfer {

class ExportFile {
  public:
    // `path` may be "-" for stdout. Throws a Failure if the file exists. The file is no more open
    // than `database`.
    ExportFile(const std::string& path, const std::string& database);
    ExportFile(const ExportFile&) = delete;
    ExportFile& operator=(const ExportFile&) = delete;
    ~ExportFile();

    void line(std::string_view text);
    void finish();

  private:
    void check(int error) const;
    void write(std::string_view bytes);
    void write_waiting(bool is_last);
    void convert();
    void delete_part();

    std::string path_;
    std::string part_path_;  // empty for stdout and after finish()
    base::system::command::OwnedHandle part_, lines_;
    std::vector<std::string> converter_;
    std::string waiting_;  // lines that are not yet written
    const bool is_gzip_;
    z_stream stream_ = {};
};

}  // namespace grape::cli::transfer
