#include "tests/soak/image.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>

#include "core/base/checksum.h"
#include "core/base/file.h"
#include "tests/soak/tally.h"

namespace grape::soak {
namespace {

void require_io(bool is_done, const std::string& path) {
    if (is_done) return;
    std::perror(path.c_str());
    std::abort();
}

void read_folder(const std::string& root, const std::string& folder, Image& out) {
    const auto names = base::list_directory(root + folder, nullptr);
    require_io(names.ok(), root + folder);
    for (const std::string& name : *names) {
        const std::string path = root + folder + name;
        const int file = ::open(path.c_str(), O_RDONLY);
        if (file < 0 && errno == ENOENT) continue;  // an open database has just removed it
        struct stat attributes = {};
        require_io(file >= 0 && ::fstat(file, &attributes) == 0, path);
        if (S_ISDIR(attributes.st_mode)) {
            out[folder + name + "/"];
            read_folder(root, folder + name + "/", out);
        } else {
            std::string& bytes = out[folder + name];
            bytes.resize(static_cast<size_t>(attributes.st_size));
            const ssize_t size = ::read(file, bytes.data(), bytes.size());
            require_io(size >= 0, path);
            bytes.resize(static_cast<size_t>(size));
        }
        ::close(file);
    }
}

// Zeros at the end become a hole, because open logs end with many of them.
void write_sparse(const std::string& path, std::string_view bytes) {
    static const std::string kZeros(4096, '\0');
    const auto size = static_cast<off_t>(bytes.size());
    while (bytes.ends_with(kZeros)) bytes.remove_suffix(kZeros.size());
    const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL, 0600);
    const ssize_t written = ::write(file, bytes.data(), bytes.size());
    require_io(written == static_cast<ssize_t>(bytes.size()), path);
    require_io(written == size || ::ftruncate(file, size) == 0, path);
    ::close(file);
}

}  // namespace

Image read_image(const std::string& folder) {
    Image out;
    read_folder(folder + "/", "", out);
    return out;
}

void write_image(const Image& image, const std::string& folder) {
    base::remove_tree(folder);
    require_io(::mkdir(folder.c_str(), 0700) == 0, folder);
    for (const auto& [name, bytes] : image) {
        const std::string path = folder + "/" + name;
        if (name.ends_with('/')) {
            require_io(::mkdir(path.c_str(), 0700) == 0, path);
        } else {
            write_sparse(path, bytes);
        }
    }
}

uint64_t hash_of(const Image& image) {
    uint64_t hash = 0;
    for (const auto& [name, bytes] : image) {
        hash = base::checksum(base::as_bytes(bytes), base::checksum(base::as_bytes(name), hash));
    }
    return hash;
}

void keep_image(const Image& image, const std::string& keep) {
    if (keep.empty()) return;
    const Position& at = position();
    write_image(image,
                base::cat(keep, "/", std::string_view(at.part), "-", at.seed, "-", at.number));
}

std::string kind_of_file(const std::string& path) {
    const std::string name = path.substr(path.rfind('/') + 1);
    const size_t dot = name.find('.');
    return dot == std::string::npos ? name.substr(0, name.find('-')) : name.substr(dot);
}

}  // namespace grape::soak
