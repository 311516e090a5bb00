// Image: the files and folders below a folder, in memory. The functions end the process if the file
// system fails.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace grape::soak {

// The contents by relative path. The paths of folders end with a slash.
using Image = std::map<std::string, std::string>;

Image read_image(const std::string& folder);
// Replaces the contents of the folder, which is created if necessary.
void write_image(const Image& image, const std::string& folder);
uint64_t hash_of(const Image& image);
// Writes the image to a new folder in `keep`, named after the running case, unless `keep` is empty.
void keep_image(const Image& image, const std::string& keep);
// Returns the kind of a file, such as ".vec" or "MANIFEST".
std::string kind_of_file(const std::string& path);

}  // namespace grape::soak
