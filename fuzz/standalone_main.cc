// Runs a fuzz target on its corpus without libFuzzer, so that the corpus is a regression test with
// any compiler.
//
//   usage: fuzz_replay NAME FOLDER...
//
// Passes each file in the folders to the target: complete, truncated to every shorter length, and
// with each byte changed in several ways. Single-threaded.
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>
#include <vector>

#include "fuzz/target.h"

namespace {

// Longer files are not truncated or changed, because that takes time quadratic in their length.
constexpr size_t kVariedBytesMax = 2048;

void feed(FuzzTarget target, const std::vector<uint8_t>& input) {
    // Copy to a buffer of the exact size, so that AddressSanitizer detects a read past the end.
    const std::vector<uint8_t> exact(input.begin(), input.end());
    target(exact.data(), exact.size());
}

void feed_with_variants(FuzzTarget target, const std::vector<uint8_t>& input) {
    feed(target, input);
    if (input.size() > kVariedBytesMax) return;
    for (size_t size = 0; size < input.size(); ++size) {
        feed(target, {input.begin(), input.begin() + static_cast<std::ptrdiff_t>(size)});
    }
    std::vector<uint8_t> changed = input;
    for (uint8_t& byte : changed) {
        const uint8_t before = byte;
        for (const int flip : {0x01, 0x80, 0xff}) {
            byte = static_cast<uint8_t>(before ^ flip);
            feed(target, changed);
        }
        byte = before;
    }
}

std::vector<std::filesystem::path> corpus_files(int count, char** folders) {
    std::vector<std::filesystem::path> files;
    for (int i = 2; i < count; ++i) {
        for (const auto& entry : std::filesystem::directory_iterator(folders[i])) {
            if (entry.is_regular_file()) files.push_back(entry.path());
        }
    }
    std::sort(files.begin(), files.end());
    return files;
}

}  // namespace

int main(int argc, char** argv) {
    if (argc < 3 || !fuzz_targets().contains(argv[1])) {
        std::fputs("usage: fuzz_replay NAME FOLDER..., for a target fuzz/fuzz_NAME.cc\n", stderr);
        return 2;
    }
    const FuzzTarget target = fuzz_targets().at(argv[1]);
    const auto files = corpus_files(argc, argv);
    for (const auto& path : files) {
        // Print the name first, so that the output of a crash ends with the file that caused it.
        std::printf("%s\n", path.filename().c_str());
        std::fflush(stdout);
        std::ifstream in(path, std::ios::binary);
        feed_with_variants(target,
                           {std::istreambuf_iterator<char>(in), std::istreambuf_iterator<char>()});
    }
    std::printf("%zu passed, 0 failed, 0 skipped\n", files.size());
    return files.empty() ? 1 : 0;
}
