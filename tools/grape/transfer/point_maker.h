// PointMaker turns objects into the points of one batch. Each object is either a point in the
// format of upsert_points or, with --vector-field or --text-field, any object. Not thread-safe.
//
// A dense vector may be {"float32": BASE64}. Such vectors, and those of texts, become blobs.
#pragma once

#include <array>

#include "tools/grape/transfer/point_source.h"

namespace grape::cli::transfer {

class PointMaker {
  public:
    PointMaker(const input::ObjectReader& reader, const syntax::Arguments& arguments);

    // Whether the objects are points already.
    bool takes_points() const { return vector_field_.empty() && text_field_.empty(); }
    // These two throw a Failure without a position. `id` is missing if the object has its own.
    void append(const base::JsonParts& object, std::optional<uint64_t> id, bool is_exported,
                PointBatch& batch, Findings& findings);
    // Makes the whole batch from rows of a table. `first_id` is missing if they have their own ids.
    void take(const input::ArrowRows& rows, std::optional<uint64_t> first_id, PointBatch& batch);
    // Returns the sizes of the dense vectors of an object.
    requests::NamedVectors vectors_of(const base::JsonParts& object);

    size_t blob_bytes() const;
    // Adds the blobs, which are valid until clear().
    void finish(PointBatch& batch);
    void clear();

  private:
    struct Floats {
        size_t dim = 0;  // 0: not known before `texts_` are computed
        std::vector<float> values = {};
    };

    // A column of ids, and the columns of a table with it.
    struct Numbers {
        std::vector<uint64_t> ids;
        std::array<const void*, 2> buffers = {};
        input::ArrowRows column = {};
        std::vector<ArrowSchema*> schemas;
        std::vector<ArrowArray*> arrays;
    };

    void append_spelled(const base::JsonParts& object, bool has_id, bool is_exported,
                        std::string& out, Findings& findings);
    void append_made(const base::JsonParts& object, bool has_id, std::string& out,
                     Findings& findings);
    // Returns the vectors of an object that is not a point, as they are in the file.
    std::string given_vector(const base::JsonParts& object) const;
    std::string named(std::string vector) const;
    std::string vector_json(const support::Json& given, bool may_have_names);
    std::string row_of(size_t dim, size_t& number);

    const input::ObjectReader& reader_;
    const std::string id_field_, vector_field_, text_field_, using_, embedder_;
    const bool is_dry_run_;
    std::vector<Floats> blobs_;
    std::vector<std::string> texts_;
    Numbers numbers_;
};

}  // namespace grape::cli::transfer
