#include "storage/directory/snapshot_file.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <numeric>
#include <optional>

#include "core/base/clock.h"
#include "core/base/split.h"

namespace grape::storage::directory {

using base::Result;
using base::Status;

namespace {

constexpr uint64_t kTarBlockBytes = 512;
constexpr std::string_view kTarFolders[] = {"store/", "files/"};

uint64_t whole_blocks(uint64_t bytes) {
    return (bytes + kTarBlockBytes - 1) / kTarBlockBytes * kTarBlockBytes;
}

std::optional<uint64_t> number_in(std::string_view text, int base) {
    uint64_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, base);
    if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
    return number;
}

// The header of a member, in the format ustar.
struct TarHeader {
    struct Field {
        size_t at, size;
    };
    static constexpr Field name{0, 100}, mode{100, 8}, user{108, 8}, group{116, 8}, size{124, 12},
        time{136, 12}, checksum{148, 8}, type{156, 1}, magic{257, 8};

    std::array<uint8_t, kTarBlockBytes> bytes{};

    // The path of a folder ends with a slash.
    static TarHeader of(std::string_view path, uint64_t size_bytes) {
        TarHeader out;
        out.set_text(name, path);
        out.set_number(mode, path.ends_with('/') ? 0700 : 0600);
        out.set_number(user, 0);
        out.set_number(group, 0);
        out.set_number(size, size_bytes);
        out.set_number(time, base::Clock::system().wall_ms() / 1000);
        out.set_text(type, path.ends_with('/') ? "5" : "0");
        out.set_text(magic, std::string_view("ustar\00000", magic.size));
        out.set_number(checksum, out.sum());
        return out;
    }

    std::string_view text(Field field) const {
        const std::string_view all = base::as_text(bytes).substr(field.at, field.size);
        return all.substr(0, all.find('\0'));
    }
    // A number that has too many octal digits is in binary, after a byte 0x80.
    std::optional<uint64_t> number(Field field) const {
        if (bytes[field.at] == 0x80) {
            return std::accumulate(&bytes[field.at + 1], &bytes[field.at + field.size], uint64_t{0},
                                   [](uint64_t high, uint8_t low) { return high << 8 | low; });
        }
        std::string_view digits = text(field);
        digits.remove_prefix(std::min(digits.find_first_not_of(' '), digits.size()));
        return number_in(digits.substr(0, digits.find(' ')), 8);
    }
    // The field of the checksum counts as spaces.
    uint64_t sum() const {
        const auto* const own = &bytes[checksum.at];
        return std::accumulate(bytes.begin(), bytes.end(), uint64_t{' '} * checksum.size) -
               std::accumulate(own, own + checksum.size, uint64_t{0});
    }

  private:
    void set_text(Field field, std::string_view text) {
        GRAPE_DCHECK(text.size() <= field.size);
        std::ranges::copy(text, &bytes[field.at]);
    }
    void set_number(Field field, uint64_t number) {
        const bool is_octal = number >> (3 * (field.size - 1)) == 0;
        for (size_t i = field.size - (is_octal ? 1 : 0); i-- > 0; number >>= is_octal ? 3 : 8)
            bytes[field.at + i] = static_cast<uint8_t>(is_octal ? '0' + number % 8 : number);
        if (!is_octal) bytes[field.at] = 0x80;
    }
};

// Whether the name is that of a file at the top of a database, or in one of its folders.
bool is_database_file(std::string_view name) {
    for (const std::string_view folder : kTarFolders) {
        if (!name.starts_with(folder)) continue;
        name.remove_prefix(folder.size());
        break;
    }
    const auto is_plain = [](char each) {
        const int letter = each | 0x20;
        return (letter >= 'a' && letter <= 'z') || (each >= '0' && each <= '9') || each == '.' ||
               each == '-';
    };
    return !name.empty() && name.size() <= 64 && name.front() != '.' &&
           std::ranges::all_of(name, is_plain);
}

// Returns the size that a header of the format pax gives the next member, as in "19
// size=8589934592".
Result<std::optional<uint64_t>> size_in_pax(const base::File& file, base::system::Range records) {
    constexpr uint64_t kBytesMax = 64u << 10;
    std::vector<uint8_t> bytes(static_cast<size_t>(std::min(records.length, kBytesMax)));
    GRAPE_TRY(file.read_at(records.offset, bytes));
    for (std::string_view rest = base::as_text(bytes); !rest.empty();) {
        std::string_view record = base::take_until('\n', rest);
        base::take_until(' ', record);
        if (base::take_until('=', record) == "size") return number_in(record, 10);
    }
    return std::optional<uint64_t>();
}

Status find_members(base::Bundle& bundle, uint64_t start) {
    constexpr size_t kMembersMax = 1'000'000;
    GRAPE_ASSIGN(const uint64_t end, bundle.file.size());
    const auto malformed = [start](uint64_t at) {
        return at == start
                   ? Status::make_invalid("not a directory, and not an uncompressed tar file")
                   : Status::make_invalid("not a complete tar file");
    };
    std::optional<uint64_t> next_size;
    for (uint64_t at = start;;) {
        TarHeader header;
        if (at > end || end - at < kTarBlockBytes) return malformed(at);
        GRAPE_TRY(bundle.file.read_at(at, header.bytes));
        if (header.bytes == TarHeader().bytes) return {};
        std::optional<uint64_t> size = std::exchange(next_size, std::nullopt);
        if (!size) size = header.number(TarHeader::size);
        if (header.number(TarHeader::checksum) != header.sum() || !size) return malformed(at);
        at += kTarBlockBytes;
        if (*size > end - at) return malformed(at);
        const base::system::Range content = {at, *size};
        at += whole_blocks(*size);

        const std::string_view type = header.text(TarHeader::type);
        if (type == "x") {
            GRAPE_ASSIGN(next_size, size_in_pax(bundle.file, content));
        }
        if (type == "x" || type == "g" || type == "5") continue;  // the last is a folder
        std::string_view name = header.text(TarHeader::name);
        if (name.starts_with("./")) name.remove_prefix(2);
        if ((type != "0" && !type.empty()) || !is_database_file(name) ||
            bundle.members.size() == kMembersMax || !bundle.members.emplace(name, content).second)
            return Status::make_invalid("'", name, "' is not a file of a Grape database");
    }
}

struct FilePlace {
    std::string path;
    uint64_t offset = 0;

    static FilePlace of(std::string_view place) {
        constexpr std::string_view kParameter = "?offset=";
        const size_t at = place.rfind(kParameter);
        const std::optional<uint64_t> offset =
            at == place.npos ? std::nullopt : number_in(place.substr(at + kParameter.size()), 10);
        return {std::string(offset ? place.substr(0, at) : place), offset.value_or(0)};
    }
};

Status pack_file(const base::Path& directory, const std::string& name, const ByteSink& sink) {
    GRAPE_ASSIGN(const base::File file,
                 base::File::open(directory / name, base::File::Mode::read, nullptr));
    GRAPE_ASSIGN(const uint64_t size, file.size());
    GRAPE_TRY(sink(base::as_text(TarHeader::of(name, size).bytes)));
    GRAPE_TRY(read_parts(file, sink));
    return sink(std::string(static_cast<size_t>(whole_blocks(size) - size), '\0'));
}

}  // namespace

bool names_snapshot_file(std::string_view place) {
    const base::Path path = FilePlace::of(place).path;
    base::system::Attributes attributes;
    if (base::system::read_attributes(path.name(), attributes) == 0)
        return attributes.kind == base::system::Attributes::Kind::file;
    return path.text() != place;  // such a name must not become that of a new database
}

Result<base::Path> open_snapshot_file(const std::string& place, const std::string& title) {
    const FilePlace where = FilePlace::of(place);
    const auto bundle = std::make_shared<base::Bundle>();
    bundle->path = where.path;
    GRAPE_ASSIGN(bundle->file, base::File::open(base::Path(where.path).read_only(),
                                                base::File::Mode::read, nullptr));
    GRAPE_TRY(find_members(*bundle, where.offset).with_context(title));
    if (bundle->members.contains("GRAPE")) return base::Path::into(bundle, title);
    return Status::make_invalid(title, ": not a snapshot of Grape (no file GRAPE)");
}

Status read_parts(const base::File& file, const ByteSink& sink) {
    constexpr uint64_t kPartBytes = 256u << 10;
    GRAPE_ASSIGN(const uint64_t size, file.size());
    std::vector<uint8_t> part;
    for (uint64_t offset = 0; offset < size; offset += part.size()) {
        part.resize(static_cast<size_t>(std::min(kPartBytes, size - offset)));
        GRAPE_TRY(file.read_at(offset, part));
        GRAPE_TRY(sink(base::as_text(part)));
    }
    return {};
}

Status pack_directory(const base::Path& directory, const ByteSink& sink) {
    GRAPE_TRY(pack_file(directory, "GRAPE", sink));
    if (base::exists(directory / "KEYS")) GRAPE_TRY(pack_file(directory, "KEYS", sink));
    for (const std::string_view folder : kTarFolders) {
        GRAPE_TRY(sink(base::as_text(TarHeader::of(folder, 0).bytes)));
        GRAPE_ASSIGN(auto names, base::list_directory(directory / folder, nullptr));
        std::ranges::sort(names);
        for (const std::string& name : names)
            GRAPE_TRY(pack_file(directory, base::cat(folder, name), sink));
    }
    return sink(std::string(2 * kTarBlockBytes, '\0'));
}

}  // namespace grape::storage::directory
