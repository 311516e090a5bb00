// TemporaryDirectory creates an empty directory and deletes it with its contents in the destructor.
// Not thread-safe: belongs to one test.
#pragma once

#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <string>

namespace grape::test {

class TemporaryDirectory {
  public:
    // `fast` places it in memory (/dev/shm) if possible. Files there also survive a killed process,
    // and syncs take no time.
    explicit TemporaryDirectory(bool fast = false) {
        const std::filesystem::path memory = "/dev/shm";
        const bool in_memory = fast && ::access(memory.c_str(), W_OK) == 0;
        const auto base = in_memory ? memory : std::filesystem::temp_directory_path();
        path_ = (base / "grape_test_XXXXXX").string();
        if (::mkdtemp(path_.data()) == nullptr) path_.clear();
    }
    ~TemporaryDirectory() {
        std::error_code ignored;
        if (!kept_) std::filesystem::remove_all(path_, ignored);
    }
    TemporaryDirectory(const TemporaryDirectory&) = delete;
    TemporaryDirectory& operator=(const TemporaryDirectory&) = delete;

    const std::string& path() const { return path_; }
    std::string file(const std::string& name) const { return path_ + "/" + name; }
    // Keeps the directory for inspection.
    void keep() { kept_ = true; }

  private:
    std::string path_;
    bool kept_ = false;
};

}  // namespace grape::test
