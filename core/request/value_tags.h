// The tags that say how a member of a request is read and checked: the attribute `as` in the
// schemas.
#pragma once

namespace grape::request::as {

// Strings in both encodings.
struct TextTag {};
struct CollectionName : TextTag {};  // of a collection or an alias
struct VectorName : TextTag {};
struct NonemptyVectorName : TextTag {};
struct Using : TextTag {};  // the name of a vector, or a path
struct SavepointName : TextTag {};
struct ModelName : TextTag {};
struct SparseModelName : TextTag {};
struct Path : TextTag {};         // a JSON path
struct IndexedPath : TextTag {};  // a JSON path that can have an index
struct TtlPath : TextTag {};      // the same, or empty

// JSON values, which are JSON text in FlatBuffers.
struct TreeTag {};
struct Filter : TreeTag {};            // null if it has no conditions
struct IdfCorpus : TreeTag {};         // "global", which is null, or {"corpus": filter}
struct SelectionFilter : TreeTag {};   // never null: without conditions, it selects every point
struct UpdateFilter : TreeTag {};      // as Filter, but guarded like SelectionFilter
struct Object : TreeTag {};            // with the limits of a payload
struct Quantization : TreeTag {};      // see quantization.h
struct QuantizationDiff : TreeTag {};  // the same, or "Disabled", which is null
struct Schema : TreeTag {};            // of a payload index
struct Payload {};                     // an object, stored in binary form

// Booleans that are words in JSON.
struct MaxSim {};    // {"comparator": "max_sim"}
struct Modifier {};  // "none" or "idf"

// Lists.
struct Paths {};
struct VectorNames {};
struct Points {};
struct PointVectors {};  // points without payloads
struct Columns {};       // points in columns

}  // namespace grape::request::as
