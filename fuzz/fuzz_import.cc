// Reads arbitrary bytes as each kind of file that `grape import` reads itself. A reader may refuse
// them, but must return as many rows as it has counted, and other texts must become valid JSON.
#include <sys/mman.h>
#include <unistd.h>

#include <string>

#include "fuzz/target.h"
#include "tools/grape/input/object_reader.h"
#include "tools/grape/input/vector_file.h"

namespace {

namespace input = grape::cli::input;

void read_objects(const std::string& path, input::FileFormat format) {
    input::ReadOptions options;
    options.id_field = "id";
    options.vector_field = "v";
    options.is_one_value = true;
    const auto reader = input::open_objects(path, format, options);
    const std::optional<uint64_t> count = reader->count();
    uint64_t rows = 0;
    for (std::string_view text; reader->next(text); ++rows)
        fuzz_check(format == input::FileFormat::jsonl || grape::base::split_json(text).ok());
    fuzz_check(rows == count.value_or(format == input::FileFormat::words ? rows : UINT64_MAX));
}

}  // namespace

GRAPE_FUZZ_TARGET(import)(const uint8_t* data, size_t size) {
    using enum input::FileFormat;
    static const int file = ::memfd_create("import", 0);
    fuzz_check(::ftruncate(file, 0) == 0 &&
               ::pwrite(file, data, size, 0) == static_cast<ssize_t>(size));
    const std::string path = "/proc/self/fd/" + std::to_string(file);
    for (const input::FileFormat format : {csv, jsonl, words, npy, fbin, i8bin}) {
        try {
            if (!input::has_only_vectors(format)) {
                read_objects(path, format);
                continue;
            }
            input::VectorFile vectors(path, format);
            fuzz_check(vectors.read(0, vectors.rows()).rows == vectors.rows());
        } catch (const grape::cli::support::Failure& failure) {
            fuzz_check(failure.code() == grape::cli::support::Exit::invalid);
        }
    }
    return 0;
}
