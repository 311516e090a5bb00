#include "tools/grape/input/file_format.h"

#include "tools/grape/support/failure.h"
#include "tools/grape/support/text.h"

namespace grape::cli::input {

const char* decompressor_of(const std::string& path) {
    const std::string name = support::lowered(path);
    if (name.ends_with(".zst") || name.ends_with(".zstd")) return "zstd";
    return name.ends_with(".xz") ? "xz" : name.ends_with(".bz2") ? "bzip2" : nullptr;
}

std::string format_name(const std::string& path) {
    std::string name = support::lowered(path);
    if (name.ends_with('/')) name.pop_back();
    if (name.ends_with(".gz") || decompressor_of(name) != nullptr) name.resize(name.rfind('.'));
    const size_t dot = name.rfind('.');
    return dot == std::string::npos ? std::string() : name.substr(dot + 1);
}

std::optional<FileFormat> format_named(const std::string& name) {
    using enum FileFormat;
    constexpr std::pair<FileFormat, std::string_view> kNames[] = {
        {npy, " npy "},
        {fvecs, " fvecs "},
        {bvecs, " bvecs "},
        {fbin, " fbin "},
        {u8bin, " u8bin "},
        {i8bin, " i8bin "},
        {jsonl, " jsonl ndjson json "},
        {csv, " csv tsv tab psv txt "},
        {words, " vec glove "},
        {table, " parquet pq arrow arrows feather ipc npz h5 hdf5 xlsx lance "}};
    for (const auto& [format, names] : kNames) {
        if (!name.contains(' ') && names.contains(support::cat(' ', name, ' '))) return format;
    }
    return std::nullopt;
}

FileFormat file_format(const std::string& path, const std::string& given) {
    if (const auto format = format_named(given.empty() ? format_name(path) : given)) return *format;
    throw support::Failure(
        support::Exit::invalid,
        support::cat(
            path,
            ": unknown format; expected a name that ends with .npy, .fvecs, .bvecs, .fbin, "
            ".csv, .tsv, .json, .jsonl, .parquet, .arrow, .npz, .h5 or .xlsx; or use --format, "
            "or --embedder for a document"));
}

}  // namespace grape::cli::input
