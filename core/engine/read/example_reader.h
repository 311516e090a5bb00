// ExampleReader: turns the examples of a query into vectors that can be compared with those of a
// collection. An example is a vector, or the id of a point that has one.
// Not thread-safe: belongs to one request.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "core/engine/read/shard_reader.h"
#include "core/query/examples.h"
#include "core/request/field_path.h"

namespace grape::engine::read {

query::VectorField vector_field(const snapshot::Collection& collection, uint32_t number);

class ExampleReader {
  public:
    // `name` is the vector to search, and `lookup` the collection and vector of the points that
    // serve as examples, if it is another one.
    static base::Result<ExampleReader> open(const snapshot::Services& services,
                                            const ReadView& view, const ShardReader& reader,
                                            const std::string& name,
                                            const std::optional<request::LookupFrom>& lookup,
                                            const request::FieldPath& at);
    // The points that count for the idf of sparse vectors; null: all points. Must outlive this
    // object.
    void set_corpus(query::RowFilter* corpus) { corpus_ = corpus; }
    // Fails if `lookup_from` names no vector. As in Qdrant, a missing point is reported first.
    const base::Status& lookup_status() const { return lookup_status_; }
    // Sparse examples keep only this many of their values.
    void set_dimensions_max(size_t count) { dimensions_max_ = count; }

    // The size of all examples so far. All stages of a search share one limit.
    uint64_t bytes() const { return bytes_; }
    void set_bytes(uint64_t bytes) { bytes_ = bytes; }

    const query::VectorField& field() const { return field_; }
    base::Result<query::Example> read(const request::Example& example,
                                      const request::FieldPath& at);
    // Returns the average of the positive examples, moved away from the average of the negative
    // ones.
    base::Result<query::Example> average(const request::Recommend& request,
                                         const request::FieldPath& at);
    // The rows of the points that were examples, sorted. They are not results of the search.
    std::vector<uint32_t> mentioned() const;

  private:
    // A vector before it is encoded: the elements of all its dense vectors, or a sparse vector.
    struct Plain {
        std::vector<float> values;
        std::vector<uint32_t> indices;
    };

    ExampleReader(const ShardReader& reader, query::VectorField field)
        : reader_(reader), field_(field) {}
    // Counts a vector that is about to be copied.
    base::Status take(uint64_t elements, const request::FieldPath& at);
    base::Result<Plain> read_plain(const request::Example& example, const request::FieldPath& at);
    base::Result<Plain> read_vector(const request::Example& example, const request::FieldPath& at);
    base::Result<Plain> read_point(const payload::PointId& id, const request::FieldPath& at);
    base::Result<std::vector<Plain>> read_plains(std::span<const request::Example> examples,
                                                 const request::FieldPath& at);
    base::Result<query::Example> encode(Plain plain) const;
    base::Result<query::Example> encode_checked(Plain plain, const request::FieldPath& at) const;

    const ShardReader& reader_;
    query::VectorField field_;
    std::shared_ptr<const ShardReader> other_;  // the other collection; may be null
    query::VectorField other_field_;
    base::Status lookup_status_;
    std::vector<uint32_t> mentioned_;
    uint64_t bytes_ = 0;  // of all vectors that were read
    query::RowFilter* corpus_ = nullptr;
    request::SearchPart* part_ = nullptr;
    mutable size_t term_ = 0;  // counts the indices of the sparse examples so far
    size_t dimensions_max_ = SIZE_MAX;
};

}  // namespace grape::engine::read
