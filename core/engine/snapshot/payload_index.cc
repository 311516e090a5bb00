#include "core/engine/snapshot/payload_index.h"

#include <algorithm>

#include "core/index/field/field_layout.h"

namespace grape::engine::snapshot {

using base::Result;
using base::Status;
using index::field::VersionInterval;

Status index_payloads(const Collection::Field& schema, VersionInterval interval,
                      const ShardSnapshot& shard, const base::Logger& logger, FieldSegments& out) {
    const RowTable& rows = shard.state().rows;
    std::vector<std::pair<uint64_t, uint32_t>> wanted;  // (version, row)
    for (uint32_t row = 0; row < rows.high(); ++row) {
        const uint64_t version = rows.payload_version(row);
        if (interval.contains(version) && rows.alive(row)) wanted.emplace_back(version, row);
    }
    std::sort(wanted.begin(), wanted.end());
    index::field::FieldValues values;
    uint64_t damaged = 0;
    Status first_damage;
    for (const auto& [version, row] : wanted) {
        Result<std::string> bytes = shard.payload(row);
        const bool is_damaged = bytes.status().code() == base::Code::corrupt;
        if (is_damaged) {
            if (damaged++ == 0) first_damage = bytes.status();
            bytes = std::string(payload::empty_payload());
        }
        GRAPE_TRY(bytes.status());
        index::field::extract_field(payload::PayloadView(*bytes), schema.path, out.type, values);
        if (is_damaged) values.facts.form = index::field::ValueForm::unknown;
        out.put(row, version, values);
    }
    if (damaged == 0) return {};
    base::log(logger, base::LogLevel::error,
              base::cat("payload index of '", schema.path.to_string(), "': skipped ", damaged,
                        " points with damaged payloads; first error: ", first_damage.message()));
    return {};
}

bool has_earlier_format(const storage::Blob& file, uint64_t offset) {
    const auto header = file.read(offset, index::field::kFieldHeaderBytes);
    return header.ok() && index::field::is_outdated_field_header(base::as_text(header->bytes()));
}

}  // namespace grape::engine::snapshot
