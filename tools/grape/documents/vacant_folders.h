// VacantFolders finds the folders that are still there but have lost all their documents, like the
// mount point of a drive that is not mounted. Not thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "tools/grape/documents/listing.h"

namespace grape::cli::documents {

class VacantFolders {
  public:
    explicit VacantFolders(const Listing& listing);

    // What has become of a file that has passages.
    enum class Fate : uint8_t { stays, left_out, gone };
    void add(const std::string& path, Fate fate);

    struct Folder {
        std::string path;
        size_t lost_files = 0;
    };
    // Leaves out the folders within vacant ones.
    std::vector<Folder> find() const;

  private:
    struct Counts {
        size_t documents = 0, stayed = 0, left_out = 0, gone = 0;
    };
    void count(std::string path, size_t Counts::*member);

    std::map<std::string, Counts> folders_;  // each counts its subfolders too
};

}  // namespace grape::cli::documents
