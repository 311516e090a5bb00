#include "core/request/quantization.h"

#include "core/request/json_object.h"

namespace grape::request {

using base::JsonKind;
using base::JsonValue;
using base::Result;
using base::Status;
using vector::codes::Packing;

namespace {

// Checks the options that every kind of quantisation accepts. They have no effect: a graph uses the
// placement of its vectors.
Status check_placement(const JsonValue& options, const FieldPath& at) {
    if (const JsonValue* always = find_member(options, "always_ram")) {
        GRAPE_TRY(read_bool(*always, FieldPath(at, "always_ram")).status());
    }
    const JsonValue* memory = find_member(options, "memory");
    if (memory == nullptr) return {};
    return read_word(*memory, FieldPath(at, "memory"), {"cold", "cached", "pinned"}).status();
}

Result<Packing> read_scalar(const JsonValue& options, const FieldPath& at) {
    GRAPE_TRY(check_members(options, at, {"type", "quantile", "always_ram", "memory"}));
    GRAPE_TRY(read_required(options, "type", at, read_word, Names{"int8"}).status());
    if (const JsonValue* quantile = find_member(options, "quantile")) {
        const FieldPath here(at, "quantile");
        GRAPE_ASSIGN(const double share, read_number(*quantile, here));
        if (!(share >= 0.5 && share <= 1)) {
            return Status::make_invalid(here.say("must be between 0.5 and 1"));
        }
    }
    return Packing::none;
}

Result<Packing> read_binary(const JsonValue& options, const FieldPath& at) {
    GRAPE_TRY(check_members(options, at, {"encoding", "query_encoding", "always_ram", "memory"}));
    if (const JsonValue* query = find_member(options, "query_encoding")) {
        GRAPE_TRY(read_word(*query, FieldPath(at, "query_encoding"),
                            {"default", "binary", "scalar4bits", "scalar8bits"})
                      .status());
    }
    const JsonValue* encoding = find_member(options, "encoding");
    if (encoding == nullptr) return Packing::bits1;
    constexpr Packing kEncodings[] = {Packing::bits1, Packing::bits1_5, Packing::bits2};
    GRAPE_ASSIGN(const size_t index, read_word(*encoding, FieldPath(at, "encoding"),
                                               {"one_bit", "one_and_half_bits", "two_bits"}));
    return kEncodings[index];
}

Result<Packing> read_turbo(const JsonValue& options, const FieldPath& at) {
    GRAPE_TRY(check_members(options, at, {"bits", "always_ram", "memory"}));
    const JsonValue* bits = find_member(options, "bits");
    if (bits == nullptr) return Packing::bits4;
    constexpr Packing kSizes[] = {Packing::bits1, Packing::bits1_5, Packing::bits2, Packing::bits4,
                                  Packing::none};
    GRAPE_ASSIGN(const size_t index, read_word(*bits, FieldPath(at, "bits"),
                                               {"bits1", "bits1_5", "bits2", "bits4", "bits8"}));
    return kSizes[index];
}

Result<Packing> read_product(const JsonValue& options, const FieldPath& at) {
    GRAPE_TRY(check_members(options, at, {"compression", "always_ram", "memory"}));
    GRAPE_ASSIGN(const JsonValue* compression, require_member(options, "compression", at));
    // One byte per dimension is a quarter of an f32 vector. Bits after a rotation are about as
    // exact as product quantisation of the same size, and need no training.
    constexpr Packing kRatios[] = {Packing::none, Packing::bits4, Packing::bits2, Packing::bits1,
                                   Packing::bits0_5};
    GRAPE_ASSIGN(const size_t index, read_word(*compression, FieldPath(at, "compression"),
                                               {"x4", "x8", "x16", "x32", "x64"}));
    return kRatios[index];
}

struct Method {
    std::string_view name;
    Result<Packing> (*read)(const JsonValue& options, const FieldPath& at);
};
constexpr Method kMethods[] = {{"scalar", read_scalar},
                               {"binary", read_binary},
                               {"turbo", read_turbo},
                               {"product", read_product}};

}  // namespace

Result<Packing> read_quantization(const JsonValue& value, const FieldPath& at) {
    GRAPE_TRY(check_members(value, at, {"scalar", "binary", "turbo", "product"}));
    const Method* chosen = nullptr;
    for (const Method& method : kMethods) {
        if (find_member(value, method.name) == nullptr) continue;
        if (chosen != nullptr) {
            return Status::make_invalid(
                at.say("'", chosen->name, "' and '", method.name, "' exclude each other"));
        }
        chosen = &method;
    }
    if (chosen == nullptr) {
        return Status::make_invalid(at.say("must have scalar, binary, turbo or product"));
    }
    const JsonValue& options = *find_member(value, chosen->name);
    const FieldPath here(at, chosen->name);
    GRAPE_TRY(expect_kind(options, JsonKind::object, here));
    GRAPE_TRY(check_placement(options, here));
    return chosen->read(options, here);
}

}  // namespace grape::request
