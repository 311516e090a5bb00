#include "storage/env/leveldb_records.h"

namespace grape::storage::env {
namespace {

using base::ByteReader;
using base::Result;
using base::Status;

constexpr size_t kFragmentHeaderBytes = 7;  // checksum u32, size u16, type u8
constexpr uint8_t kWhole = 1, kFirst = 2, kLast = 4;

// A record is split into fragments, so that no fragment crosses the end of a block of 32 KiB.
void join_fragments(Records& file) {
    size_t end = 0;
    std::string record;
    ByteReader in(file.bytes);
    while (in.ok() && !in.at_end()) {
        const size_t left = kRecordBlockBytes - in.position() % kRecordBlockBytes;
        if (left < kFragmentHeaderBytes) in.bytes(left);
        in.le<uint32_t>();  // a checksum; that of the frame was correct
        const auto size = in.le<uint16_t>();
        const auto type = in.le<uint8_t>();
        record += in.bytes(size);
        if (!in.ok() || (type != kWhole && type != kLast)) continue;
        file.records.push_back(std::exchange(record, {}));
        end = in.position();
    }
    file.bytes.resize(end);
}

// Appends the payloads of the frames before the first bad one.
Status read_payloads(const base::Path& path, const FileIdentity& identity, std::string& out) {
    GRAPE_ASSIGN(base::File file, base::File::open(path, base::File::Mode::read, nullptr));
    FrameReader reader(std::move(file), identity);
    GRAPE_TRY(reader.open());
    while (true) {
        GRAPE_ASSIGN(const std::optional<Frame> frame, reader.next());
        if (!frame) return {};
        if (!frame->header.seal()) out += base::as_text(frame->payload);
    }
}

Status read_file(const EnvContext& context, const std::string& name, Records& out) {
    GRAPE_ASSIGN(const FileIdentity identity, context.identity(parse_file_name(name)));
    const Status read = read_payloads(context.path_of(name), identity, out.bytes);
    join_fragments(out);
    if (!read.ok() && read.code() != base::Code::corrupt) return read;
    GRAPE_ASSIGN(out.scan, scan_frames(context.path_of(name), identity, nullptr));
    return {};
}

// Joins fragments without knowing their positions in the blocks. LevelDB flushes after each
// fragment, so a frame contains exactly one, after the zeros that complete the previous block.
class FragmentJoiner {
  public:
    void add(uint32_t frame_number, std::string_view payload) {
        if (frame_number != std::exchange(next_frame_, frame_number + 1)) record_.reset();
        for (size_t zeros = 0; zeros < kFragmentHeaderBytes; ++zeros) {
            ByteReader in(payload);
            in.bytes(zeros + sizeof(uint32_t));
            const auto size = in.le<uint16_t>();
            const auto type = in.le<uint8_t>();
            const std::string_view bytes = in.bytes(size);
            if (in.done() && type >= kWhole && type <= kLast) return add_fragment(type, bytes);
        }
        record_.reset();
    }
    std::vector<std::string> take() { return std::move(records_); }

  private:
    void add_fragment(uint8_t type, std::string_view bytes) {
        if (type == kWhole || type == kFirst) record_.emplace();
        if (!record_) return;
        *record_ += bytes;
        if (type == kWhole || type == kLast) records_.push_back(*std::exchange(record_, {}));
    }

    std::vector<std::string> records_;
    std::optional<std::string> record_;  // empty if a part of the current record is lost
    uint32_t next_frame_ = 0;
};

// Returns the size of the frame at `offset`, or 0 if there is no intact one.
Result<size_t> add_frame(FileWindow& window, uint64_t offset, const FileIdentity& identity,
                         FragmentJoiner& joiner) {
    GRAPE_ASSIGN(const base::Bytes head, window.at(offset, kStoreFrameHeaderBytes));
    const std::optional<FrameHeader> header = peek_frame(head, identity);
    if (!header || header->seal()) return size_t{0};
    GRAPE_ASSIGN(const base::Bytes frame, window.at(offset, frame_bytes(header->payload_bytes)));
    if (!frame_is_sound(frame, identity, *header)) return size_t{0};
    base::Bytes payload = frame.subspan(kStoreFrameHeaderBytes, header->payload_bytes);
    std::vector<uint8_t> decrypted;
    if (identity.key) {
        const Status status = decrypt_frame(frame, identity, decrypted);
        if (status.code() == base::Code::corrupt) return size_t{0};
        GRAPE_TRY(status);
        payload = decrypted;
    }
    joiner.add(header->frame_number, base::as_text(payload));
    return frame.size();
}

std::string_view read_string(ByteReader& in) {
    return in.bytes(in.varint());
}

// Removes the sequence number and type at the end.
std::string read_user_key(ByteReader& in) {
    const std::string_view key = read_string(in);
    return std::string(key.substr(0, key.size() - std::min(key.size(), sizeof(uint64_t))));
}

// A record lists deleted tables before new ones, so a table that moves to another level stays.
void apply_field(ByteReader& in, Manifest& manifest) {
    enum : uint64_t {
        comparator = 1,
        log,
        next_file,
        sequence,
        compacted,
        deleted,
        added,
        old_log = 9
    };
    const uint64_t field = in.varint();
    if (field == compacted || field == deleted || field == added) in.varint();  // the level
    if (field == comparator || field == compacted) {
        read_string(in);
    } else if (field == log) {
        manifest.first_log = in.varint();
    } else if (field == next_file) {
        manifest.next_file = in.varint();
    } else if (field == sequence || field == old_log) {
        in.varint();
    } else if (field == deleted) {
        manifest.tables.erase(in.varint());
    } else if (field == added) {
        const uint64_t number = in.varint();
        manifest.all_tables.insert(number);
        Manifest::Table& table = manifest.tables[number];
        in.varint();  // its size
        table.first_key = read_user_key(in);
        table.last_key = read_user_key(in);
    } else {
        in.fail();
    }
}

}  // namespace

Records read_records(const EnvContext& context, const std::string& name) {
    Records out;
    out.damage = read_file(context, name, out);
    return out;
}

Result<std::vector<std::string>> read_all_records(const EnvContext& context,
                                                  const std::string& name) {
    GRAPE_ASSIGN(const FileIdentity identity, context.identity(parse_file_name(name)));
    GRAPE_ASSIGN(const base::File file,
                 base::File::open(context.path_of(name), base::File::Mode::read, nullptr));
    FileWindow window(file);
    GRAPE_TRY(window.open());
    FragmentJoiner joiner;
    for (uint64_t offset = kAppendHeaderBytes; offset < window.file_bytes();) {
        GRAPE_ASSIGN(const size_t size, add_frame(window, offset, identity, joiner));
        offset += std::max(size, kStoreFrameAlignment);
    }
    return joiner.take();
}

Result<Manifest> decode_manifest(const std::vector<std::string>& records) {
    Manifest manifest;
    for (const std::string& record : records) {
        ByteReader in(record);
        while (in.ok() && !in.at_end()) apply_field(in, manifest);
        if (!in.ok()) return Status::make_corrupt("store: the manifest is malformed");
    }
    return manifest;
}

Result<std::vector<TableEntry>> decode_batch(std::string_view record) {
    ByteReader in(record);
    auto sequence = in.le<uint64_t>();
    in.le<uint32_t>();  // the number of entries
    std::vector<TableEntry> entries;
    while (in.ok() && !in.at_end()) {
        TableEntry& entry = entries.emplace_back();
        entry.sequence = sequence++;
        entry.is_deleted = in.le<uint8_t>() == 0;
        entry.key = read_string(in);
        if (!entry.is_deleted) entry.value = read_string(in);
    }
    if (!in.ok()) return Status::make_corrupt("store: a batch in the log is malformed");
    return entries;
}

}  // namespace grape::storage::env
