#include "storage/archive/format.h"

#include <lz4.h>

#include <array>
#include <charconv>

#include "core/base/checksum.h"
#include "core/base/split.h"

namespace grape::storage::archive {

using base::append_varint;
using base::ByteReader;
using base::cat;
using base::Result;
using base::Status;

namespace {

constexpr std::string_view kHeadMagic = "GRAPEARC", kClusterMagic = "GRAPECLU";
constexpr uint32_t kHeadVersion = 2;
constexpr std::array<std::string_view, 9> kSuffixes = {"",    "vec",  "row",   "fld",    "graph",
                                                       "pay", "vlog", "table", "changes"};
constexpr uint64_t kRawBytesMax = 256u << 20, kObjectBytesMax = uint64_t{1} << 49;
constexpr size_t kChecksumBytes = sizeof(uint64_t), kSizeBytes = sizeof(uint32_t);

std::string hex_of(uint64_t number, size_t digits_min = 1) {
    std::array<char, 16> digits;
    const std::string text(digits.data(),
                           std::to_chars(digits.data(), digits.data() + 16, number, 16).ptr);
    return std::string(digits_min - std::min(digits_min, text.size()), '0') + text;
}

// Ignores bad digits, because callers format the name again and compare both.
uint64_t take_hex(char separator, std::string_view& rest) {
    const std::string_view digits = base::take_until(separator, rest);
    uint64_t number = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), number, 16);
    return number;
}

void append_numbers(std::string& out, std::initializer_list<uint64_t> numbers) {
    for (const uint64_t number : numbers) append_varint(out, number);
}

void append_object(std::string& out, const Object& object) {
    append_numbers(out, {object.sequence, object.tag, static_cast<uint64_t>(object.kind),
                         object.file_number, object.size_bytes});
}

Object read_object(ByteReader& in) {
    Object out{in.varint(), in.varint()};
    const uint64_t kind = in.varint();
    out.file_number = in.varint();
    out.size_bytes = in.varint();
    if (kind == 0 || kind >= kSuffixes.size() || out.size_bytes == 0 ||
        out.size_bytes > kObjectBytesMax) {
        in.fail();
    } else {
        out.kind = static_cast<Kind>(kind);
    }
    return out;
}

uint64_t flags_of(const Outline& outline) {
    return uint64_t{outline.follows_gap} | uint64_t{outline.begins_anew} << 1 |
           uint64_t{outline.follows_behind} << 2;
}

// Format 1 ends after the flags.
Outline read_outline(const std::function<uint64_t()>& next) {
    Outline out{next(), next(), next(), {next(), next()}, {next(), next()}};
    const uint64_t flags = next();
    out.follows_gap = (flags & 1) != 0;
    out.begins_anew = (flags & 2) != 0;
    out.follows_behind = (flags & 4) != 0;
    return out;
}

// The members that format 1 lacks.
void append_times(std::string& out, const Head& head) {
    const Lifetime& life = head.lifetime;
    append_numbers(
        out, {head.period.outline.run_ms, head.period.outline.until_ms, uint64_t{head.is_closed},
              head.audit_sequence, head.taken_ms, head.interval_ms, head.set_back_ms, life.run_ms,
              life.wall_ms, life.behind_ms, life.behind_run_ms, life.pauses.size()});
    for (const Lifetime::Pause& each : life.pauses)
        append_numbers(out, {each.run_ms, each.length_ms});
}

void read_times(ByteReader& in, Head& out) {
    out.period.outline.run_ms = in.varint();
    out.period.outline.until_ms = in.varint();
    out.is_closed = in.varint() != 0;
    for (uint64_t* const each :
         {&out.audit_sequence, &out.taken_ms, &out.interval_ms, &out.set_back_ms})
        *each = in.varint();
    out.lifetime = {in.varint(), in.varint(), in.varint(), in.varint()};
    for (uint64_t left = in.varint(); left != 0 && in.ok(); --left)
        out.lifetime.pauses.push_back({in.varint(), in.varint()});
    if (out.lifetime.pauses.size() > Lifetime::kPausesMax) in.fail();
}

Period read_period(ByteReader& in) {
    Period out;
    out.outline = read_outline([&in] { return in.varint(); });
    out.database_id = in.varint();
    for (uint64_t left = in.varint(); left != 0 && in.ok(); --left) {
        const TablePlace table{read_object(in), in.varint(), in.varint()};
        if (table.object.kind != Kind::table || table.tail_offset > table.index_offset ||
            table.index_offset >= table.object.size_bytes ||
            table.object.size_bytes - table.tail_offset > kRawBytesMax)
            in.fail();
        out.tables.push_back(table);
    }
    for (uint64_t left = in.varint(); left != 0 && in.ok(); --left) {
        const Change change{read_object(in), {in.varint(), in.varint()}, in.varint()};
        if (change.object.kind != Kind::changes || change.object.size_bytes > kRawBytesMax)
            in.fail();
        out.changes.push_back(change);
    }
    return out;
}

}  // namespace

std::string first_name_of(uint64_t sequence) {
    return cat(kDataFolder, hex_of(sequence, 16));
}

std::string Object::name() const {
    return cat(first_name_of(sequence), '-', hex_of(tag, 16), '.',
               kSuffixes[static_cast<size_t>(kind)]);
}

std::optional<Object> Object::of_name(std::string_view name) {
    std::string_view rest = name;
    base::take_until('/', rest);
    Object out{take_hex('-', rest), take_hex('.', rest)};
    for (size_t kind = 1; kind < kSuffixes.size(); ++kind) {
        if (rest == kSuffixes[kind]) out.kind = static_cast<Kind>(kind);
    }
    return out.name() == name ? std::optional(out) : std::nullopt;
}

std::string encode_objects(std::span<const Object> objects) {
    std::string out;
    for (const Object& each : objects) append_object(out, each);
    return out;
}

Result<std::vector<Object>> decode_objects(std::string_view bytes) {
    std::vector<Object> out;
    ByteReader in(bytes);
    while (in.ok() && !in.at_end()) out.push_back(read_object(in));
    if (!in.ok()) return Status::make_corrupt("archive: malformed list of objects");
    return out;
}

std::string Outline::name() const {
    std::string out = cat(kPeriodFolder, hex_of(first_sequence, 16));
    for (const uint64_t number : {last_sequence, made_ms, first.commit, first.wall_ms, last.commit,
                                  last.wall_ms, flags_of(*this)})
        out += cat('-', hex_of(number));
    if (run_ms != 0 || until_ms != 0) out += cat('-', hex_of(run_ms), '-', hex_of(until_ms));
    return out;
}

std::optional<Outline> Outline::of_name(std::string_view name) {
    std::string_view rest = name;
    base::take_until('/', rest);
    const auto next = [&rest] { return take_hex('-', rest); };
    Outline out = read_outline(next);
    out.run_ms = next();
    out.until_ms = next();
    return out.name() == name ? std::optional(out) : std::nullopt;
}

std::string encode_head(const Head& head) {
    const Period& period = head.period;
    const Outline& outline = period.outline;
    std::string out(kHeadMagic);
    base::append_le(out, kHeadVersion);
    append_numbers(
        out, {outline.first_sequence, outline.last_sequence, outline.made_ms, outline.first.commit,
              outline.first.wall_ms, outline.last.commit, outline.last.wall_ms, flags_of(outline),
              period.database_id, period.tables.size()});
    for (const TablePlace& table : period.tables) {
        append_object(out, table.object);
        append_numbers(out, {table.tail_offset, table.index_offset});
    }
    append_varint(out, period.changes.size());
    for (const Change& change : period.changes) {
        append_object(out, change.object);
        append_numbers(out, {change.last.commit, change.last.wall_ms, change.raw_bytes});
    }
    append_numbers(
        out, {head.oldest_sequence, head.session, head.batch, static_cast<uint64_t>(head.next),
              head.keep_ms, head.key_check, head.sealed_key.size()});
    out += head.sealed_key;
    append_times(out, head);
    base::append_le(out, base::checksum(out));
    return out;
}

std::string encode_cluster_head(uint64_t cluster_id) {
    std::string out(kClusterMagic);
    base::append_le(out, cluster_id);
    base::append_le(out, base::checksum(out));
    return out;
}

std::optional<uint64_t> decode_cluster_head(std::string_view bytes) {
    ByteReader in(bytes);
    in.bytes(kClusterMagic.size());
    const auto id = in.le<uint64_t>();
    return bytes == encode_cluster_head(id) ? std::optional(id) : std::nullopt;
}

Result<Head> decode_head(std::string_view bytes) {
    if (decode_cluster_head(bytes)) {
        return Status::make_unsupported(
            "this is the archive of a cluster, which other programs can only restore");
    }
    const std::string_view body = bytes.substr(0, std::max(bytes.size(), kChecksumBytes) - 8);
    ByteReader in(body);
    if (in.bytes(kHeadMagic.size()) != kHeadMagic ||
        base::checksum(body) != base::load_le<uint64_t>(&bytes[body.size()]))
        return Status::make_corrupt("the object is damaged, or does not belong to an archive");
    const auto version = in.le<uint32_t>();
    if (version == 0 || version > kHeadVersion) {
        return Status::make_unsupported("unsupported format ", version,
                                        " (this library reads up to format ", kHeadVersion, ")");
    }
    Head out;
    out.period = read_period(in);
    for (uint64_t* const each : {&out.oldest_sequence, &out.session, &out.batch})
        *each = in.varint();
    const uint64_t next = in.varint();
    if (next > static_cast<uint64_t>(Next::other_state_after_gap)) in.fail();
    out.next = static_cast<Next>(next);
    out.keep_ms = in.varint();
    out.key_check = in.varint();
    out.sealed_key = in.bytes(in.varint());
    if (version >= 2) read_times(in, out);
    if (!in.done()) return Status::make_corrupt("the object is malformed");
    return out;
}

Result<BlockCodec> BlockCodec::of(const Object& object, const crypto::Key* store_key) {
    BlockCodec out;
    out.name_ = object.name();
    out.seed_ = base::checksum(out.name_);
    if (store_key != nullptr) {
        GRAPE_ASSIGN(out.key_, store_key->derive("archive", {object.sequence, object.tag}));
    }
    return out;
}

Result<std::string> BlockCodec::encode(std::string_view raw, uint64_t offset) const {
    if (raw.size() > kRawBytesMax) return Status::make_limit(name_, ": a block is too large");
    std::string out;
    out.reserve(kSizeBytes + raw.size() + crypto::Seal::kBytes + kChecksumBytes);
    base::append_le(out, static_cast<uint32_t>(raw.size()));
    out.resize(kSizeBytes + raw.size());
    const auto size = static_cast<int>(raw.size());
    const char* const first = raw.data();
    const int packed = size < 2 ? 0 : LZ4_compress_default(first, &out[kSizeBytes], size, size - 1);
    if (packed > 0) {
        out.resize(kSizeBytes + static_cast<size_t>(packed));
    } else {
        out.replace(kSizeBytes, raw.size(), raw);
    }
    if (key_) {
        GRAPE_ASSIGN(const crypto::Seal seal,
                     key_->encrypt(base::as_bytes(cat(offset)), base::as_mutable_bytes(out)));
        out.append(base::as_text(seal.nonce)).append(base::as_text(seal.tag));
    }
    base::append_le(out, base::checksum(out, seed_ + offset));
    return out;
}

Result<std::string> BlockCodec::decode(std::string_view stored, uint64_t offset) const {
    const auto damaged = [&] {
        return Status::make_corrupt(name_, ": the block at offset ", offset, " is damaged");
    };
    if (stored.size() < kSizeBytes + (key_ ? crypto::Seal::kBytes : 0) + kChecksumBytes)
        return damaged();
    std::string_view body = stored.substr(0, stored.size() - kChecksumBytes);
    if (base::checksum(body, seed_ + offset) != base::load_le<uint64_t>(&stored[body.size()]))
        return damaged();
    std::string decrypted;
    if (key_) {
        decrypted = body.substr(0, body.size() - crypto::Seal::kBytes);
        const Status opened =
            key_->decrypt(base::as_bytes(cat(offset)), base::as_mutable_bytes(decrypted),
                          crypto::Seal::load(&base::as_bytes(body)[decrypted.size()]));
        if (!opened.ok()) return opened.with_context(name_);
        body = decrypted;
    }
    const auto size = base::load_le<uint32_t>(base::as_bytes(body).data());
    body.remove_prefix(kSizeBytes);
    if (size == body.size()) return std::string(body);
    constexpr uint64_t kRatioMax = 255;  // of LZ4
    if (size < body.size() || size > std::min(kRawBytesMax, kRatioMax * body.size()))
        return damaged();
    std::string raw(size, '\0');
    if (LZ4_decompress_safe(body.data(), raw.data(), static_cast<int>(body.size()),
                            static_cast<int>(size)) != static_cast<int>(size))
        return damaged();
    return raw;
}

Status decode_entries(std::string_view bytes, std::vector<Entry>& out) {
    constexpr uint8_t kPut = 1, kRemove = 2;
    ByteReader in(bytes);
    while (in.ok() && !in.at_end()) {
        const auto kind = in.le<uint8_t>();
        Entry entry{in.bytes(in.varint()), std::nullopt};
        if (kind == kPut) entry.value = in.bytes(in.varint());
        if (kind != kPut && kind != kRemove) in.fail();
        out.push_back(entry);
    }
    return in.ok() ? Status() : Status::make_corrupt("archive: malformed entries");
}

void append_batch(std::string& out, const Batch& batch) {
    append_numbers(out, {batch.moment.commit, batch.moment.wall_ms, batch.entries.size()});
    out += batch.entries;
}

Result<std::vector<Batch>> decode_batches(std::string_view bytes) {
    std::vector<Batch> out;
    ByteReader in(bytes);
    while (in.ok() && !in.at_end())
        out.push_back({{in.varint(), in.varint()}, in.bytes(in.varint())});
    if (!in.ok()) return Status::make_corrupt("archive: malformed batches");
    return out;
}

Status visit_change(const Object& object, std::string_view stored, const crypto::Key* store_key,
                    const std::function<Status(const Entry&)>& visit) {
    GRAPE_ASSIGN(const BlockCodec codec, BlockCodec::of(object, store_key));
    GRAPE_ASSIGN(const std::string raw, codec.decode(stored, 0));
    GRAPE_ASSIGN(const std::vector<Batch> batches, decode_batches(raw));
    std::vector<Entry> entries;
    for (const Batch& batch : batches) GRAPE_TRY(decode_entries(batch.entries, entries));
    for (const Entry& entry : entries) GRAPE_TRY(visit(entry));
    return {};
}

}  // namespace grape::storage::archive
