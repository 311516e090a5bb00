#include "core/request/decode/flat_vector.h"

#include <bit>
#include <cmath>

#include "core/request/decode/flat_values.h"
#include "core/request/validate.h"

namespace grape::request::decode {

using base::Status;
namespace limits = base::limits;

namespace {

static_assert(std::endian::native == std::endian::little, "vectors are used in place");

Status read_bytes(const fb::DenseVector& in, const FieldPath& at, VectorData& out) {
    if (in.datatype() > fb::Datatype::U8 && in.datatype() != fb::Datatype::I8) {
        return unknown_kind(static_cast<uint64_t>(in.datatype()), FieldPath(at, "datatype"));
    }
    if (in.datatype() != fb::Datatype::UNSET) {
        out.type = static_cast<vector::Datatype>(in.datatype());
    }
    const uint64_t rows = std::max<uint64_t>(in.vectors(), 1);
    const uint64_t unit = rows * vector::element_bytes(out.type);
    const size_t size = in.data()->size();
    if (size % unit != 0) {
        return Status::make_invalid(
            at.say("the size of `data` is ", size, " bytes, which is not a multiple of ", unit));
    }
    GRAPE_TRY(check_dim(size / unit, at.text()));
    out.data = in.data()->data();
    out.dim = static_cast<uint32_t>(size / unit);
    out.vectors = in.vectors();
    return {};
}

}  // namespace

Status read_vector(const fb::DenseVector* in, const Place& place, VectorData& out) {
    if (in == nullptr || (in->blob() == nullptr) == (in->data() == nullptr)) {
        return Status::make_invalid(place.at.say("exactly one of blob and data is required"));
    }
    if (in->data() != nullptr) {
        GRAPE_TRY(read_bytes(*in, place.at, out));
    } else {
        const auto find = [&](std::string_view field) {
            return vector_of_blob(place.context.blobs, in->blob()->blob(), in->blob()->row(),
                                  in->vectors(), field);
        };
        // Only an error needs the text of the path, which takes longer than all else here.
        auto found = find("");
        GRAPE_ASSIGN(out, found.ok() ? std::move(found) : find(place.at.text()));
    }
    return check_multi(out.vectors, out.dim, place.at);
}

Status read_vector(const fb::SparseVector* in, const Place& place, SparseData& out) {
    if (in == nullptr) return place.at.missing();
    if (in->indices() != nullptr) {
        GRAPE_TRY(check_count(in->indices()->size(), limits::sparse_elements_max,
                              FieldPath(place.at, "indices")));
        GRAPE_TRY(take_bytes(place.context, in->indices()->size() * sizeof(uint32_t), place.at));
        out.indices.assign(in->indices()->begin(), in->indices()->end());
    }
    if (in->values() != nullptr) {
        const FieldPath here(place.at, "values");
        GRAPE_TRY(check_count(in->values()->size(), limits::sparse_elements_max, here));
        GRAPE_TRY(take_bytes(place.context, in->values()->size() * sizeof(float), place.at));
        out.values.assign(in->values()->begin(), in->values()->end());
        for (size_t i = 0; i < out.values.size(); ++i) {
            if (std::isfinite(out.values[i])) continue;
            return Status::make_invalid(FieldPath(here, i).say("must be finite"));
        }
    }
    return finish_sparse(out, place.at);
}

Status read_vector(const fb::Document* in, const Place& place, Document& out) {
    if (in == nullptr) return place.at.missing();
    const std::string_view model = FlatField::text_of(in->model());
    if (model.empty()) return FieldPath(place.at, "model").missing();
    const std::string_view text = FlatField::text_of(in->text());
    GRAPE_TRY(take_text(place.context, text, place.at));
    GRAPE_TRY(take_text(place.context, model, place.at));
    GRAPE_TRY(from_text(model, FieldPath(place.at, "model"), out.model, as::ModelName{}));
    out.text = text;
    out.field = place.at.text();
    const std::string_view options = FlatField::text_of(in->options());
    if (options.empty()) return {};
    const FieldPath here(place.at, "options");
    GRAPE_TRY(take_text(place.context, options, here));
    auto tree = base::parse_json(options);
    if (!tree.ok()) return tree.status().within(here.text());
    out.options = std::move(tree).value();
    return out.options.is(base::JsonKind::object) ? Status()
                                                  : Status::make_invalid(here.say("not an object"));
}

}  // namespace grape::request::decode
