#include "core/engine/read/example_reader.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "core/engine/read/idf_weights.h"
#include "core/engine/read/stored_vector.h"
#include "core/engine/snapshot/vector_input.h"
#include "core/engine/snapshot/vector_model.h"
#include "core/vector/convert.h"

namespace grape::engine::read {

using base::Result;
using base::Status;
using request::FieldPath;
using vector::VectorKind;

namespace {

// Maximum size of the examples of one search. A short request can name the largest vectors, each
// many times.
constexpr uint64_t kExampleBytesMax = 256u << 20;

// The average of several sparse vectors, with a factor for all of them.
void add_scaled(std::map<uint32_t, float>& sum, std::span<const uint32_t> indices,
                std::span<const float> values, float factor) {
    for (size_t i = 0; i < indices.size(); ++i) sum[indices[i]] += values[i] * factor;
}

// Of equal values, those with lower indices stay.
void keep_largest(query::Example& example, size_t count) {
    if (example.values.size() <= count) return;
    std::vector<float> sizes;
    for (const float value : example.values) sizes.push_back(-std::fabs(value));
    std::sort(sizes.begin(), sizes.end());
    const float least = sizes[count - 1];
    auto ties = std::count(sizes.begin(), sizes.begin() + static_cast<ptrdiff_t>(count), least);
    size_t kept = 0;
    for (size_t i = 0; i < example.values.size(); ++i) {
        const float size = -std::fabs(example.values[i]);
        if (size > least || (size == least && ties-- <= 0)) continue;
        example.indices[kept] = example.indices[i];
        example.values[kept++] = example.values[i];
    }
    example.indices.resize(kept);
    example.values.resize(kept);
}

// Takes each bit from the weighted average of the examples. A tie gives the bit of the first one.
template <typename Plain>
std::vector<float> average_bits(const std::vector<Plain>& positive,
                                const std::vector<Plain>& negative, vector::Datatype type) {
    const int64_t ups = std::ssize(positive), downs = std::max<int64_t>(std::ssize(negative), 1);
    std::vector<float> out(positive.front().values.size());
    for (size_t i = 0; i < out.size(); ++i) {
        int byte = 0;
        for (int bit = 1; bit < 256; bit *= 2) {
            const auto sign = [&](const Plain& each) {
                return (static_cast<int>(std::clamp(each.values[i], -128.0F, 255.0F)) & bit) != 0
                           ? 1
                           : -1;
            };
            int64_t votes = 0;
            for (const Plain& each : positive) votes += 2 * downs * sign(each);
            for (const Plain& each : negative) votes -= ups * sign(each);
            if ((votes != 0 ? votes : sign(positive.front())) > 0) byte |= bit;
        }
        out[i] =
            static_cast<float>(type == vector::Datatype::i8 ? static_cast<int8_t>(byte) : byte);
    }
    return out;
}

}  // namespace

query::VectorField vector_field(const snapshot::Collection& collection, uint32_t number) {
    const index::VectorShape shape = collection.vector_shape(number);
    const bool sparse = shape.kind == VectorKind::sparse;
    return {number, shape, sparse ? vector::Distance::dot : collection.vector(number).distance};
}

Result<ExampleReader> ExampleReader::open(const snapshot::Services& services, const ReadView& view,
                                          const ShardReader& reader, const std::string& name,
                                          const std::optional<request::LookupFrom>& lookup,
                                          const FieldPath& at) {
    GRAPE_ASSIGN(const uint32_t number,
                 reader.collection().require_vector(name, FieldPath(at, "using").text()));
    ExampleReader out(reader, vector_field(reader.collection(), number));
    out.other_field_ = out.field_;
    out.part_ = view.part;
    if (!lookup) return out;
    const FieldPath here(at, "lookup_from");
    GRAPE_ASSIGN(std::unique_ptr<ShardReader> other,
                 ShardReader::open(services, view, lookup->collection));
    const std::string& vector = lookup->vector.value_or(name);
    const Result<uint32_t> found =
        other->collection().require_vector(vector, FieldPath(here, "vector").text());
    if (!found.ok()) {
        out.lookup_status_ = found.status();
        out.other_ = std::move(other);
        return out;
    }
    out.other_field_ = vector_field(other->collection(), *found);
    const index::VectorShape &mine = out.field_.shape, &theirs = out.other_field_.shape;
    if (mine.kind != theirs.kind || mine.dim != theirs.dim) {
        return Status::make_invalid(here.say("vector '", vector, "' of collection '",
                                             lookup->collection,
                                             "' has another size or kind than the one to search"));
    }
    if (other->collection().number() != reader.collection().number()) out.other_ = std::move(other);
    return out;
}

Status ExampleReader::take(uint64_t elements, const FieldPath& at) {
    // The first example is not reserved: a batch would keep the reservations of all its searches.
    if (bytes_ != 0) GRAPE_TRY(reader_.take_memory(elements * sizeof(float)));
    bytes_ += elements * sizeof(float);
    if (bytes_ <= kExampleBytesMax) return {};
    return Status::make_limit(at.say("the vectors of the examples are too large (maximum ",
                                     kExampleBytesMax, " bytes together)"));
}

Result<ExampleReader::Plain> ExampleReader::read_point(const payload::PointId& id,
                                                       const FieldPath& at) {
    const ShardReader& source = other_ == nullptr ? reader_ : *other_;
    GRAPE_ASSIGN(const std::optional<uint32_t> row, source.find_row(id));
    if (!row) {
        return Status::make_not_found(at.say("there is no point ", id.to_string()))
            .because(base::Reason::no_point, id.to_string())
            .with_detail(base::Detail::point);
    }
    GRAPE_TRY(lookup_status_);
    const index::VectorShape& shape = other_field_.shape;
    GRAPE_ASSIGN(const index::VectorBlock block, source.shard().vector(other_field_.number, *row));
    if (block.vectors == nullptr) {
        return Status::make_not_found(at.say("point ", id.to_string(), " has no vector '",
                                             source.collection().vector(other_field_.number).name,
                                             "'"))
            .with_detail(base::Detail::vector);
    }
    if (other_ == nullptr) mentioned_.push_back(*row);
    const base::Bytes stored = block.at(block.first);
    GRAPE_TRY(take(shape.dim == 0 ? stored.size() / sizeof(float)
                                  : stored.size() / shape.dense_bytes() * shape.dim,
                   at));
    std::optional<reply::ReplyVector> decoded =
        decode_vector(source.collection().vector(other_field_.number), stored);
    if (!decoded) return Status::make_corrupt(at.say("the vector of the point is damaged"));
    return Plain{std::move(decoded->values), std::move(decoded->indices)};
}

Result<ExampleReader::Plain> ExampleReader::read_plain(const request::Example& example,
                                                       const FieldPath& at) {
    if (const auto* id = std::get_if<payload::PointId>(&example)) return read_point(*id, at);
    const std::string* model = snapshot::model_of(example);
    const Status same = snapshot::check_model(reader_.collection(), field_.number, model);
    if (!same.ok()) return Status::make_invalid(at.say(same.message()));
    Result<Plain> plain = read_vector(example, at);
    if (plain.ok()) return plain;
    return snapshot::name_model(plain.status(), model);
}

Result<ExampleReader::Plain> ExampleReader::read_vector(const request::Example& example,
                                                        const FieldPath& at) {
    if (const auto* document = std::get_if<request::Document>(&example)) {
        return Status::make_unsupported(
            at.say("no embedder is registered for the model '", document->model, "'"));
    }
    constexpr auto kRounding = vector::Rounding::of_query;
    snapshot::VectorReader reader;
    const snapshot::Collection& collection = reader_.collection();
    const uint32_t number = field_.number;
    if (const auto* sparse = std::get_if<request::SparseData>(&example)) {
        GRAPE_TRY(snapshot::check_input(collection, number, *sparse, reader, at.text(), kRounding));
        return Plain{sparse->values, sparse->indices};
    }
    const auto& data = std::get<request::VectorData>(example);
    GRAPE_TRY(snapshot::check_input(collection, number, data, reader, at.text(), kRounding));
    const std::span<const float> values = reader.floats(data);
    GRAPE_TRY(take(values.size(), at));
    return Plain{{values.begin(), values.end()}, {}};
}

Result<std::vector<ExampleReader::Plain>> ExampleReader::read_plains(
    std::span<const request::Example> examples, const FieldPath& at) {
    std::vector<Plain> out;
    for (size_t i = 0; i < examples.size(); ++i) {
        GRAPE_ASSIGN(Plain plain, read_plain(examples[i], FieldPath(at, i)));
        out.push_back(std::move(plain));
    }
    return out;
}

Result<query::Example> ExampleReader::encode(Plain plain) const {
    if (field_.shape.kind == VectorKind::sparse) {
        query::Example out;
        out.indices = std::move(plain.indices);
        out.values = std::move(plain.values);
        if (reader_.collection().vector(field_.number).idf) {
            GRAPE_TRY(weigh_by_idf(reader_.shard(), field_.number, corpus_, out, part_, term_));
        }
        keep_largest(out, dimensions_max_);
        return out;
    }
    return query::dense_example(field_, plain.values);
}

Result<query::Example> ExampleReader::encode_checked(Plain plain, const FieldPath& at) const {
    size_t position = 0;
    if (vector::check(plain.values, vector::Datatype::f32, vector::Distance::dot, &position) !=
        vector::Check::ok)
        return Status::make_invalid(
            at.say("the examples result in a vector with infinite elements"));
    const vector::Datatype type = field_.shape.datatype;
    if (vector::is_byte(type) &&
        std::ranges::any_of(plain.values, [](float each) { return each != 0; })) {
        std::vector<uint8_t> bytes(plain.values.size());
        vector::encode_query(plain.values, type, field_.distance, bytes.data());
        if (vector::is_zero(bytes.data(), type, bytes.size())) {
            return Status::make_invalid(
                at.say("the average of the examples is zero in the datatype ",
                       vector::datatype_name(type), "; use the strategy sum_scores or best_score"));
        }
    }
    return encode(std::move(plain));
}

Result<query::Example> ExampleReader::read(const request::Example& example, const FieldPath& at) {
    GRAPE_ASSIGN(Plain plain, read_plain(example, at));
    // Vectors in the request are checked already.
    const bool is_stored = std::holds_alternative<payload::PointId>(example);
    return is_stored ? encode_checked(std::move(plain), at) : encode(std::move(plain));
}

// With n negative examples: 2 * average(positive) - average(negative). For multi-vectors, the
// result contains the vectors of all positive examples and the negated ones of the negative.
Result<query::Example> ExampleReader::average(const request::Recommend& request,
                                              const FieldPath& at) {
    GRAPE_ASSIGN(const std::vector<Plain> positive,
                 read_plains(request.positive, FieldPath(at, "positive")));
    GRAPE_ASSIGN(const std::vector<Plain> negative,
                 read_plains(request.negative, FieldPath(at, "negative")));
    const float up = (negative.empty() ? 1.0F : 2.0F) / static_cast<float>(positive.size());
    const float down = negative.empty() ? 0.0F : -1.0F / static_cast<float>(negative.size());
    Plain out;
    if (field_.shape.kind == VectorKind::multi) {
        // The negation of a byte of bits has all of them flipped.
        const float mirror = field_.distance != vector::Distance::hamming    ? -0.0F
                             : field_.shape.datatype == vector::Datatype::i8 ? -1.0F
                                                                             : 255.0F;
        for (const Plain& each : positive) {
            out.values.insert(out.values.end(), each.values.begin(), each.values.end());
        }
        for (const Plain& each : negative) {
            for (const float value : each.values) out.values.push_back(mirror - value);
        }
        return encode_checked(std::move(out), at);
    }
    if (field_.shape.kind == VectorKind::sparse) {
        std::map<uint32_t, float> sum;
        for (const Plain& each : positive) add_scaled(sum, each.indices, each.values, up);
        for (const Plain& each : negative) add_scaled(sum, each.indices, each.values, down);
        for (const auto& [index, value] : sum) {
            out.indices.push_back(index);
            out.values.push_back(value);
        }
        return encode_checked(std::move(out), at);
    }
    if (field_.distance == vector::Distance::hamming)
        return encode({average_bits(positive, negative, field_.shape.datatype), {}});
    out.values.resize(field_.shape.dim);
    for (size_t i = 0; i < out.values.size(); ++i) {
        for (const Plain& each : positive) out.values[i] += each.values[i] * up;
        for (const Plain& each : negative) out.values[i] += each.values[i] * down;
    }
    // Limiting single elements would change the direction, which alone decides the order.
    if (field_.shape.datatype == vector::Datatype::i8 &&
        (field_.distance == vector::Distance::cosine || field_.distance == vector::Distance::dot)) {
        float most = INT8_MAX;
        for (const float value : out.values)
            most = std::max(most, value < INT8_MIN ? -value : value);
        for (float& value : out.values) value *= INT8_MAX / most;
    }
    return encode_checked(std::move(out), at);
}

std::vector<uint32_t> ExampleReader::mentioned() const {
    std::vector<uint32_t> out = mentioned_;
    std::sort(out.begin(), out.end());
    out.erase(std::unique(out.begin(), out.end()), out.end());
    return out;
}

}  // namespace grape::engine::read
