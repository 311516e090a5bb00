// Sources of points for an import. A source reads a file in batches, in the format of
// upsert_points, and translates positions in error messages, such as "points[17]", into positions
// in the file. Not thread-safe.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tools/grape/input/object_reader.h"
#include "tools/grape/input/vector_file.h"
#include "tools/grape/requests/vector_params.h"
#include "tools/grape/support/failure.h"
#include "tools/grape/syntax/arguments.h"
#include "tools/grape/transfer/findings.h"

namespace grape::cli::transfer {

struct NewCollection {
    std::string members;    // of create_collection, after the name
    bool exported = false;  // by `grape export`: all settings are known
    std::vector<std::pair<std::string, std::string>> indexes;  // payload fields and their settings
};

struct PointBatch {
    uint64_t count = 0;
    std::string body;            // members of upsert_points after collection_name
    std::vector<size_t> starts;  // offset in `body` of the JSON from each line
    std::vector<grape_blob> blobs;
    // If set, the points are these, and `body` has the options of grape_upsert_arrow().
    std::optional<input::ArrowRows> rows;
};

// The part of a file to import.
struct Rows {
    uint64_t skip = 0, limit = UINT64_MAX;
};

class PointSource {
  public:
    virtual ~PointSource() = default;
    // Reads the next batch of at most `count_max` points, fewer if the request would become too
    // large. Its blobs are valid until the next call. Returns false if there are no more points.
    virtual bool next(uint64_t count_max, PointBatch& batch) = 0;
    // Undoes the last call of next(), whose batch had `rows`. Later batches have none.
    virtual void repeat_without_arrow() {}
    // Returns the position in the file of point `index` in the last batch, such as "FILE: row 17".
    // `field` is the part of the request that the error is about, such as "batch.payloads" or
    // "points".
    virtual std::string place(size_t index, std::string_view field) const = 0;
    // Number of points in the source, or 0 if unknown.
    virtual uint64_t total() const = 0;
    // Fraction of the source that has been read, 0 to 1, or a negative number if unknown.
    virtual double part_read() const = 0;
    // Describes a collection for these points, with the distance of the option --distance. Call it
    // before next().
    virtual NewCollection new_collection(const syntax::Arguments& arguments) = 0;
    // Messages about values that are probably not read as the user expects.
    virtual std::vector<std::string> warnings() const = 0;
    // How the source is read.
    virtual std::string description() const = 0;
    // The distance that the source names, or an empty text.
    virtual std::string distance() const { return ""; }
    virtual bool is_at_end() = 0;
    // Throws a Failure if points are missing at the end of the source.
    virtual void check_end() const {}

    // The id for the next point, or nothing if the points contain their own ids.
    const std::optional<uint64_t>& next_id() const { return next_id_; }
    void number_from(uint64_t id) { next_id_ = id; }
    uint64_t skipped() const { return skipped_; }
    const Findings& findings() const { return findings_; }

  protected:
    std::optional<uint64_t> next_id_;
    uint64_t skipped_ = 0;
    Findings findings_;
};

// Returns the id for the first point according to the options, or nothing if the points contain
// their own ids. `has_ids` says whether they do if no option is given.
std::optional<uint64_t> first_id(const syntax::Arguments& arguments, bool has_ids);

input::ReadOptions read_options(const syntax::Arguments& arguments, input::FileFormat format);
// Opens the file of --payloads, for a file with this name and number of rows.
std::unique_ptr<input::ObjectReader> open_payloads(const syntax::Arguments& arguments,
                                                   const std::string& other,
                                                   std::optional<uint64_t> rows);
// Applies the options for a new collection. `distance` is that of the file, or empty.
NewCollection collection_for(requests::NamedVectors vectors, const syntax::Arguments& arguments,
                             const std::string& distance);
// Returns the settings of the text index of a new collection, as JSON.
std::string text_index_for(const syntax::Arguments& arguments);
// Returns an error without a position, which lists the fields of the object.
support::Failure missing_field(const std::string& name, std::string_view what,
                               const base::JsonParts& object);

std::unique_ptr<PointSource> make_column_source(std::unique_ptr<input::VectorFile> vectors,
                                                const syntax::Arguments& arguments, Rows rows);
std::unique_ptr<PointSource> make_line_source(std::unique_ptr<input::ObjectReader> lines,
                                              const syntax::Arguments& arguments, Rows rows);

// Adds the position in the file to an error message of the library about `batch`. `body_offset` is
// the offset of the batch's body in the request, for messages that contain a byte offset.
std::string placed_message(const PointSource& source, const PointBatch& batch, size_t body_offset,
                           const support::Failure& failure);

// A batch ends when its text exceeds this size, far below the limit for a request (256 MiB).
inline constexpr size_t kBatchBytesMax = 32u << 20;

}  // namespace grape::cli::transfer
