#include "core/index/packing/code_packer.h"

#include "core/index/packing/bits_packer.h"
#include "core/index/packing/product_packer.h"

namespace grape::index::packing {

using vector::codes::Packing;

size_t CodePacker::parameter_bytes(Packing packing, size_t code_bytes) {
    if (packing == Packing::none) return 0;
    return vector::codes::is_product(packing) ? ProductPacker::centroids * code_bytes : code_bytes;
}

uint32_t CodePacker::parts(Packing packing, size_t code_bytes) {
    if (!vector::codes::is_product(packing)) return 1;
    return static_cast<uint32_t>(packed_bytes(packing, code_bytes));
}

void CodePacker::train(Packing packing, size_t code_bytes, std::span<const uint8_t* const> sample,
                       uint32_t part, std::span<uint8_t> parameters) {
    if (vector::codes::is_product(packing)) {
        ProductPacker::train(packing, sample, part, parameters);
    } else {
        BitsPacker::train(code_bytes, sample, parameters);
    }
}

std::unique_ptr<const CodePacker> CodePacker::make(Packing packing, size_t code_bytes,
                                                   std::vector<uint8_t> parameters) {
    if (vector::codes::is_product(packing)) {
        return std::make_unique<ProductPacker>(packing, code_bytes, std::move(parameters));
    }
    return std::make_unique<BitsPacker>(packing, code_bytes, std::move(parameters));
}

size_t CodePacker::packed_bytes(Packing packing, size_t code_bytes) {
    if (packing == Packing::none) return code_bytes;
    return vector::codes::is_product(packing) ? code_bytes / ProductPacker::dims_per_byte(packing)
                                              : BitsPacker::packed_bytes(packing, code_bytes);
}

// With these, searches found 94 to 99 % of the nearest neighbours in four data sets, and 88 % with
// product64. Searches for few neighbours keep more candidates anyway.
double CodePacker::oversampling(Packing packing) {
    constexpr double kOversampling[] = {1, 5, 4, 3, 1.5, 2, 3, 5, 8};
    return kOversampling[static_cast<size_t>(packing)];
}

}  // namespace grape::index::packing
