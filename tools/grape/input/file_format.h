// The formats of the files that the command reads. Thread-safe: no shared state.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace grape::cli::input {

// The Python package reads a `table` (table_reader.h). `words` is in word_vectors.h.
enum class FileFormat : uint8_t { npy, fvecs, bvecs, fbin, u8bin, i8bin, jsonl, csv, table, words };

inline bool has_only_vectors(FileFormat format) {
    return format < FileFormat::jsonl;
}
// Returns the end of a file name in lower case, such as "csv" for "Words.CSV" and "words.csv.gz".
std::string format_name(const std::string& path);
std::optional<FileFormat> format_named(const std::string& name);
// Returns the format given by --format, or else by the file name.
FileFormat file_format(const std::string& path, const std::string& given);
// Returns the program that decompresses a file with this name, or null if none is needed.
const char* decompressor_of(const std::string& path);

}  // namespace grape::cli::input
