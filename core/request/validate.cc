#include "core/request/validate.h"

#include <algorithm>
#include <cstring>
#include <unordered_map>

#include "core/base/limits.h"
#include "core/base/utf8.h"
#include "core/request/shard_keys.h"

namespace grape::request {
namespace {

using base::cat;
using base::Result;
using base::Status;
namespace limits = base::limits;

// Shortens the path of a value in an error message. The C API truncates long messages, and the path
// can contain the name that is too long; the limit after it must stay visible.
std::string shortened(std::string_view field) {
    constexpr size_t kFieldMax = 120;
    if (field.size() <= kFieldMax) return std::string(field);
    size_t end = kFieldMax;
    while (end > 0 && (static_cast<unsigned char>(field[end]) & 0xC0) == 0x80) end--;
    return cat(field.substr(0, end), "...");
}

constexpr std::string_view kNotInFileNames = "<>:\"/\\|?*";

Status check_name(std::string_view name, size_t bytes_max, std::string_view forbidden,
                  std::string_view field) {
    if (name.size() > bytes_max) {
        return Status::make_limit(shortened(field), ": ", name.size(),
                                  " bytes are over the limit of ", bytes_max);
    }
    if (!base::is_utf8(name)) return Status::make_invalid(field, ": not UTF-8");
    for (const char c : name) {
        const auto byte = static_cast<unsigned char>(c);
        if (byte < 0x20 || byte == 0x7F) {
            return Status::make_invalid(field, ": must not contain control characters");
        }
        if (forbidden.find(c) != std::string_view::npos) {
            return Status::make_invalid(field, ": must not contain '", c, "'");
        }
    }
    return {};
}

Status check_blob(RequestBlob& blob, std::string_view field) {
    const size_t element = blob_element_bytes(blob.type);
    if (element == 0) {
        return Status::make_invalid(field, ".type: ", static_cast<uint32_t>(blob.type),
                                    " is not an element type");
    }
    GRAPE_TRY(check_dim(blob.dim, cat(field, ".dim")));
    const uint64_t row_bytes = uint64_t{blob.dim} * element;
    if (blob.stride_bytes == 0) blob.stride_bytes = row_bytes;
    if (blob.stride_bytes < row_bytes || blob.stride_bytes % element != 0) {
        return Status::make_invalid(field, ".stride_bytes: ", blob.stride_bytes,
                                    " must be a multiple of ", element, " and at least ",
                                    row_bytes);
    }
    if (blob.rows == 0) return {};
    if (blob.data == nullptr)
        return Status::make_invalid(field, ".data: must not be NULL if there are rows");
    if (reinterpret_cast<uintptr_t>(blob.data) % element != 0) {
        return Status::make_invalid(field, ".data: must be aligned to ", element, " bytes");
    }
    if (blob.rows > static_cast<uint64_t>(PTRDIFF_MAX) / blob.stride_bytes) {
        return Status::make_limit(field, ".rows: ", blob.rows, " rows do not fit into memory");
    }
    return {};
}

Result<const RequestBlob*> find_blob(std::span<const RequestBlob> blobs, uint64_t blob,
                                     std::string_view field) {
    if (blob >= blobs.size()) {
        return Status::make_invalid(field, ": blob ", blob, " is not one of the ", blobs.size(),
                                    " that were passed");
    }
    return &blobs[static_cast<size_t>(blob)];
}

}  // namespace

Status erases_vector(const payload::PointId& stored) {
    return Status::make_invalid("vector: is missing, which would erase that of point ",
                                plain_id(stored).to_string(), "; to erase it, send {}");
}

size_t blob_element_bytes(BlobType type) {
    switch (type) {
        case BlobType::f32:
            return 4;
        case BlobType::f16:
            return 2;
        case BlobType::u8:
        case BlobType::i8:
            return 1;
        case BlobType::u64:
            return 8;
    }
    return 0;
}

Status check_collection_name(std::string_view name, std::string_view field) {
    if (name.empty()) return Status::make_invalid(field, ": must not be empty");
    return check_name(name, limits::name_bytes_max, "/", field);
}

Status check_new_collection_name(std::string_view name, std::string_view field) {
    GRAPE_TRY(check_collection_name(name, field));
    return check_name(name, limits::name_bytes_max, kNotInFileNames, field);
}

Status check_vector_name(std::string_view name, std::string_view field) {
    return check_name(name, limits::vector_name_bytes_max, kNotInFileNames, field);
}

Status check_count(uint64_t count, uint64_t limit, std::string_view field) {
    if (count <= limit) return {};
    return Status::make_limit(field, ": ", count, " is over the limit of ", limit)
        .because(base::Reason::too_large, count, limit);
}

Status check_dim(uint64_t dim, std::string_view field) {
    if (dim == 0)
        return Status::make_invalid(field, ": must be at least 1")
            .because(base::Reason::empty_vector);
    return check_count(dim, limits::dim_max, field);
}

Status check_multi(uint64_t vectors, uint64_t dim, const FieldPath& at) {
    if (vectors <= limits::multi_elements_max / dim) return {};
    return Status::make_limit(at.say(vectors, " vectors with ", dim,
                                     " dimensions are over the limit of ",
                                     limits::multi_elements_max, " elements"));
}

Status finish_sparse(SparseData& vector, const FieldPath& at) {
    const size_t count = vector.indices.size();
    if (vector.values.size() != count) {
        return Status::make_invalid(
                   at.say(count, " indices, but ", vector.values.size(), " values"))
            .because(base::Reason::uneven_sparse);
    }
    if (!std::is_sorted(vector.indices.begin(), vector.indices.end())) {
        std::vector<std::pair<uint32_t, float>> pairs(count);
        for (size_t i = 0; i < count; ++i) pairs[i] = {vector.indices[i], vector.values[i]};
        std::sort(pairs.begin(), pairs.end(),
                  [](const auto& a, const auto& b) { return a.first < b.first; });
        for (size_t i = 0; i < count; ++i) {
            vector.indices[i] = pairs[i].first;
            vector.values[i] = pairs[i].second;
        }
    }
    const auto twice = std::adjacent_find(vector.indices.begin(), vector.indices.end());
    if (twice == vector.indices.end()) return {};
    return Status::make_invalid(FieldPath(at, "indices").say(*twice, " appears twice"))
        .because(base::Reason::duplicate_index);
}

Status check_range(uint64_t value, uint64_t min, uint64_t max, const FieldPath& at) {
    if (value > max) return check_count(value, max, at);
    if (value >= min) return {};
    if (max == UINT64_MAX) {
        return Status::make_invalid(
                   at.say("expected an integer of at least ", min, ", got ", value))
            .because(base::Reason::too_small, value, min);
    }
    return Status::make_invalid(
               at.say("expected an integer from ", min, " to ", max, ", got ", value))
        .because(base::Reason::too_small, value, min, max);
}

Status check_write_options(const WriteOptions& options) {
    GRAPE_TRY(check_count(options.group_delay_ms, limits::group_delay_ms_max, "group_delay_ms"));
    const std::string_view key = options.idempotency_key;
    if (key.size() > limits::idempotency_key_bytes_max) {
        return Status::make_limit("idempotency_key: ", key.size(), " bytes are over the limit of ",
                                  limits::idempotency_key_bytes_max);
    }
    if (!base::is_utf8(key)) return Status::make_invalid("idempotency_key: not UTF-8");
    return {};
}

Status check_transaction(const Request& request, bool given) {
    const RequestBody& body = request.body;
    const bool is_commit = kind_of(body) == Kind::commit;
    const bool begins = std::holds_alternative<BeginTransaction>(body);
    const bool is_inside = is_commit || (kind_of(body) == Kind::transaction && !begins);
    if (!given) {
        return is_inside ? Status::make_invalid("transaction: is required") : Status();
    }
    if (request.transaction == 0) {
        return Status::make_invalid("transaction: must be an id returned by begin_transaction");
    }
    if (begins) {
        return Status::make_invalid("transaction: not allowed for begin_transaction");
    }
    if (!is_commit && request.write.durability) {
        return Status::make_invalid("durability: only allowed for the commit of a transaction");
    }
    if (!is_commit && !request.write.idempotency_key.empty()) {
        return Status::make_invalid(
            "idempotency_key: only allowed for the commit of a transaction");
    }
    return {};
}

Status check_savepoint_name(std::string_view name) {
    if (name.empty()) return Status::make_invalid("name: must not be empty");
    GRAPE_TRY(check_count(name.size(), limits::name_bytes_max, "bytes of name"));
    return base::is_utf8(name) ? Status() : Status::make_invalid("name: not UTF-8");
}

Status finish_vectors(std::vector<NamedVector>& vectors, const FieldPath& at) {
    if (vectors.size() < 2) return {};
    std::sort(vectors.begin(), vectors.end(),
              [](const NamedVector& a, const NamedVector& b) { return a.name < b.name; });
    for (size_t i = 1; i < vectors.size(); i++) {
        if (vectors[i].name == vectors[i - 1].name) {
            return Status::make_invalid(at.say("vector '", vectors[i].name, "' appears twice"));
        }
    }
    return {};
}

Status check_if_versions(std::span<const PointInput> points, std::string_view field) {
    const auto is_conditional = [](const PointInput& point) {
        return point.if_version.has_value();
    };
    if (std::none_of(points.begin(), points.end(), is_conditional)) return {};
    std::unordered_map<payload::PointId, size_t> seen;
    for (size_t i = 0; i < points.size(); i++) {
        const auto [place, is_new] = seen.emplace(points[i].id, i);
        if (is_new) continue;
        if (!is_conditional(points[i]) && !is_conditional(points[place->second])) continue;
        return Status::make_invalid(field, "[", i, "]: point '", points[i].id.to_string(),
                                    "' is also at index ", place->second,
                                    "; a point with if_version must appear only once");
    }
    return {};
}

Status check_blobs(std::span<RequestBlob> blobs) {
    GRAPE_TRY(check_count(blobs.size(), limits::blobs_per_request_max, "blobs"));
    for (size_t i = 0; i < blobs.size(); i++) {
        // Only an error needs the name, which takes longer to make than the check.
        if (!check_blob(blobs[i], "").ok()) return check_blob(blobs[i], cat("blobs[", i, "]"));
    }
    return {};
}

Result<VectorData> vector_of_blob(std::span<const RequestBlob> blobs, uint64_t blob, uint64_t row,
                                  uint32_t vectors, std::string_view field) {
    GRAPE_ASSIGN(const RequestBlob* found, find_blob(blobs, blob, field));
    if (found->type == BlobType::u64) {
        return Status::make_invalid(field, ": blob ", blob, " contains ids, not vectors");
    }
    const uint64_t last = row + std::max<uint64_t>(vectors, 1) - 1;
    if (row >= found->rows || last >= found->rows) {
        return Status::make_invalid(field, ": blob ", blob, " has no row ",
                                    row >= found->rows ? row : last, "; it has ", found->rows,
                                    " rows");
    }
    if (vectors > 1 && found->stride_bytes != found->dim * blob_element_bytes(found->type)) {
        return Status::make_invalid(field, ": the rows of blob ", blob,
                                    " have gaps between them, which multi-vectors cannot have");
    }
    VectorData vector;
    vector.data = static_cast<const uint8_t*>(found->data) + row * found->stride_bytes;
    vector.type = static_cast<vector::Datatype>(found->type);
    vector.dim = found->dim;
    vector.vectors = vectors;
    return vector;
}

Result<std::vector<payload::PointId>> ids_of_blob(std::span<const RequestBlob> blobs, uint64_t blob,
                                                  std::string_view field) {
    GRAPE_ASSIGN(const RequestBlob* found, find_blob(blobs, blob, field));
    if (found->type != BlobType::u64 || found->dim != 1) {
        return Status::make_invalid(field, ": blob ", blob, " must contain ids: type u64, dim 1");
    }
    GRAPE_TRY(check_count(found->rows, limits::points_per_request_max, field));
    std::vector<payload::PointId> ids;
    ids.reserve(static_cast<size_t>(found->rows));
    const auto* first = static_cast<const uint8_t*>(found->data);
    for (uint64_t row = 0; row < found->rows; row++) {
        uint64_t value = 0;
        std::memcpy(&value, first + row * found->stride_bytes, sizeof(value));
        ids.push_back(payload::PointId::number(value));
    }
    return ids;
}

Result<uint64_t> rows_of_blob(std::span<const RequestBlob> blobs, uint64_t blob,
                              std::string_view field) {
    GRAPE_ASSIGN(const RequestBlob* found, find_blob(blobs, blob, field));
    return found->rows;
}

}  // namespace grape::request
