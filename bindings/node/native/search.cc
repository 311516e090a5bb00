#include "search.h"

#include "request_generated.h"

namespace grape::node {

std::string encode_search(Arguments& arguments, size_t first, uint64_t rows) {
    enum {
        IS_BATCH,
        NAME,
        TRANSACTION,
        USING,
        FILTER,
        LIMIT,
        OFFSET,
        THRESHOLD,
        PAYLOAD,
        EXACT,
        EF,
        RECALL
    };
    flatbuffers::FlatBufferBuilder out(512);
    const auto text = [&](size_t i) {
        const std::string value = arguments.text(first + i);
        return value.empty() ? 0 : out.CreateString(value);
    };
    const auto number = [&](size_t i) { return arguments.optional_number(first + i); };
    const auto is_set = [&](size_t i) { return arguments.number(first + i) != 0; };
    const auto name = text(NAME), vector_name = text(USING), filter = text(FILTER);
    const auto payload = is_set(PAYLOAD) ? fb::CreateSelector(out, fb::SelectorKind::ALL) : 0;
    const auto params =
        fb::CreateSearchParams(out, is_set(EXACT), number(EF), false, 0, 0, number(RECALL));
    const uint64_t limit = arguments.u64(first + LIMIT), offset = arguments.u64(first + OFFSET);
    const std::optional<float> threshold = number(THRESHOLD);
    const auto search = [&](size_t row) {
        const auto query = fb::CreateDenseVector(out, fb::CreateBlobRow(out, 0, row));
        return fb::CreateQueryPoints(out, name, fb::Query::DenseVector, query.Union(), vector_name,
                                     limit, offset, threshold, params, filter, payload);
    };
    using Search = flatbuffers::Offset<fb::QueryPoints>;
    const bool is_batch = is_set(IS_BATCH);
    const auto body =
        is_batch ? fb::CreateQueryBatch(out, name, out.CreateVector<Search>(rows, search)).Union()
                 : search(0).Union();
    const auto type = is_batch ? fb::RequestBody::QueryBatch : fb::RequestBody::QueryPoints;
    fb::FinishRequestBuffer(out, fb::CreateRequest(out, type, body, 0, number(TRANSACTION)));
    return {reinterpret_cast<const char*>(out.GetBufferPointer()), out.GetSize()};
}

}  // namespace grape::node
