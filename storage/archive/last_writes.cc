#include "storage/archive/last_writes.h"

#include "core/base/checksum.h"

namespace grape::storage::archive {

namespace {

constexpr std::string_view kLeaderFolder = "leaders/", kLastWritesMagic = "GRAPELST";

}  // namespace

std::string last_writes_name(uint64_t node) {
    return base::cat(kLeaderFolder, node);
}

std::string encode_last_writes(const LastWrites& all) {
    std::string out(kLastWritesMagic);
    for (const uint64_t each : {all.written_ms, all.next_ms, uint64_t{all.shards.size()}})
        base::append_varint(out, each);
    for (const auto& [shard, last] : all.shards) {
        for (const uint64_t each :
             {shard, last.index, last.until_ms, uint64_t{last.is_final}, last.overdue_index})
            base::append_varint(out, each);
    }
    base::append_le(out, base::checksum(out));
    return out;
}

LastWrites decode_last_writes(std::string_view bytes) {
    base::ByteReader in(bytes);
    if (in.bytes(kLastWritesMagic.size()) != kLastWritesMagic) return {};
    LastWrites out{in.varint(), in.varint()};
    for (uint64_t left = in.varint(); left != 0 && in.ok(); --left) {
        LastWrite& last = out.shards[in.varint()];
        last = {in.varint(), in.varint(), in.varint() != 0, in.varint()};
    }
    const auto sum = in.le<uint64_t>();
    if (!in.done() || sum != base::checksum(bytes.substr(0, bytes.size() - sizeof sum))) return {};
    return out;
}

base::Result<std::vector<LastWrites>> read_last_writes(objects::ObjectStore& store,
                                                       const objects::Stop& stop) {
    std::vector<std::string> names;
    const auto take = [&names](const objects::Listed& listed) {
        names.push_back(listed.name);
        return true;
    };
    GRAPE_TRY(store.list(std::string(kLeaderFolder), "", take, stop));
    std::vector<LastWrites> out;
    for (const std::string& name : names) {
        const base::Result<objects::Versioned> stored = store.get(name, stop);
        if (stored.status().code() == base::Code::not_found) continue;
        GRAPE_TRY(stored.status());
        out.push_back(decode_last_writes(stored->bytes));
    }
    return out;
}

}  // namespace grape::storage::archive
