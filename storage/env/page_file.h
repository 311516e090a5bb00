// Files that LevelDB writes once: a writer that produces pages, and readers that verify each page
// on every access.
//
// Threads: a writer or sequential file belongs to one thread; a random-access file is thread-safe.
#pragma once

#include <leveldb/env.h>

#include <memory>

#include "core/base/path.h"
#include "storage/env/env_context.h"
#include "storage/env/page_codec.h"

namespace grape::storage::env {

// Reads the payload of a file of pages as one contiguous sequence of bytes.
class PageReader {
  public:
    // Checks that the file is complete: it consists of whole pages, and the last one is marked as
    // the last.
    static base::Result<std::unique_ptr<PageReader>> open(const base::Path& path,
                                                          const FileIdentity& identity,
                                                          base::FileFaults* faults);
    // Does not check that. The size is then that of full pages.
    static base::Result<std::unique_ptr<PageReader>> open_damaged(const std::string& path,
                                                                  const FileIdentity& identity);
    const std::string& path() const { return file_.path(); }
    uint64_t file_number() const { return identity_.number; }
    uint64_t size_bytes() const { return size_bytes_; }
    // Closes the file if the process has few descriptors left. Each read then opens it at `path`.
    void spare_descriptor(const base::Path& path);
    // Reads and verifies every page.
    base::Status verify() const;
    // Reads up to `size` bytes, fewer at the end of the file. Returns the number of bytes read.
    base::Result<size_t> read(uint64_t offset, size_t size, char* out) const;

  private:
    PageReader(base::File file, const FileIdentity& identity, uint64_t size_bytes)
        : file_(std::move(file)), identity_(identity), size_bytes_(size_bytes) {}

    base::Result<size_t> read_from(const base::File& file, uint64_t offset, size_t size,
                                   char* out) const;

    base::File file_;
    base::Path closed_path_;
    FileIdentity identity_;
    uint64_t size_bytes_;
};

base::Result<std::unique_ptr<PageReader>> open_page_reader(const EnvContext& context,
                                                           const std::string& path);
base::Result<std::unique_ptr<leveldb::WritableFile>> make_page_writer(EnvContext& context,
                                                                      const std::string& path);
base::Result<std::unique_ptr<leveldb::RandomAccessFile>> open_page_file(EnvContext& context,
                                                                        const std::string& path);
std::unique_ptr<leveldb::SequentialFile> make_text_sequence(std::string_view text);
// Opens CURRENT, of which LevelDB sees only the first line.
base::Result<std::unique_ptr<leveldb::SequentialFile>> open_current_sequence(
    EnvContext& context, const std::string& path);

// Checks that the footer of a table refers to blocks within the table. LevelDB allocates memory for
// these blocks before it reads them.
base::Status check_table_footer(const PageReader& reader, const std::string& path);

}  // namespace grape::storage::env
