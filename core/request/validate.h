// Checks of requests that do not need the database. The decoders for JSON and FlatBuffers share
// them, so that both return the same errors. `field` is the path of the checked value in error
// messages, such as "points[3].id". Thread-safe: pure functions.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"
#include "core/request/field_path.h"
#include "core/request/request.h"

namespace grape::request {

// Names of collections and aliases: 1 to 255 bytes of UTF-8, without control characters and /.
base::Status check_collection_name(std::string_view name, std::string_view field);
// As in Qdrant, only an alias can contain < > : " \ | ? *.
base::Status check_new_collection_name(std::string_view name, std::string_view field);
// Names of vectors: the characters of new collections, 0 to 200 bytes.
base::Status check_vector_name(std::string_view name, std::string_view field);
// Returns Code::limit if `count` is greater: "points: 5000000 is over the limit of 4000000".
base::Status check_count(uint64_t count, uint64_t limit, std::string_view field);
// The same. Converts the path to text only if there is an error.
inline base::Status check_count(uint64_t count, uint64_t limit, const FieldPath& at) {
    return count <= limit ? base::Status() : check_count(count, limit, at.text());
}
// Checks the number of elements of a vector: 1 to limits::dim_max.
base::Status check_dim(uint64_t dim, std::string_view field);
// Checks the size of a multi-vector of `vectors` vectors.
base::Status check_multi(uint64_t vectors, uint64_t dim, const FieldPath& at);
// Sorts the elements by index. Refuses different lengths and duplicate indices.
base::Status finish_sparse(SparseData& vector, const FieldPath& at);
// Returns an error unless a number is between `min` and `max`: Code::limit if it is greater.
base::Status check_range(uint64_t value, uint64_t min, uint64_t max, const FieldPath& at);
base::Status check_write_options(const WriteOptions& options);
// Checks that the request has a transaction if it needs one. `given`: the request contains one. In
// a transaction, only the commit can have write options.
base::Status check_transaction(const Request& request, bool given);
base::Status check_savepoint_name(std::string_view name);

// Sorts the vectors of a point by name. Refuses duplicate names.
base::Status finish_vectors(std::vector<NamedVector>& vectors, const FieldPath& at);

// Refuses duplicate points if one of them has `if_version`.
base::Status check_if_versions(std::span<const PointInput> points, std::string_view field);

// The error for a point with `lacks_vector` that has a stored vector.
base::Status erases_vector(const payload::PointId& stored);

// Size of an element of a blob; 0 for an unknown type.
size_t blob_element_bytes(BlobType type);
// Checks the blobs that the caller passed. Replaces a stride of 0 by the size of a row.
base::Status check_blobs(std::span<RequestBlob> blobs);
// Returns a row of a blob as a vector, which points into the blob. With `vectors`, returns that
// many rows as a multi-vector.
base::Result<VectorData> vector_of_blob(std::span<const RequestBlob> blobs, uint64_t blob,
                                        uint64_t row, uint32_t vectors, std::string_view field);
// Returns the ids in a blob, which must have the type u64 and one element per row.
base::Result<std::vector<payload::PointId>> ids_of_blob(std::span<const RequestBlob> blobs,
                                                        uint64_t blob, std::string_view field);
base::Result<uint64_t> rows_of_blob(std::span<const RequestBlob> blobs, uint64_t blob,
                                    std::string_view field);

}  // namespace grape::request
