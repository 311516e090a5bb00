// Distances between codes, which are vectors quantised to one byte per dimension. A graph search
// compares codes instead of computing exact scores (core/index/graph).
// Invariant: a distance is the same on every CPU, so that a search visits the same nodes
// everywhere.
//
// Each byte of a code is at most `kCodeMax`, and codes are padded with zeros to a multiple of 64
// bytes. `kCodeMax` is 127 because the difference of two such bytes fits into a signed byte, which
// the multiply-add instructions of AVX2 and VNNI need to avoid saturation.
//
// A graph search calls a kernel once per visited node, with the codes of its neighbours. The kernel
// also prefetches the codes that it needs next. Thread-safe: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>

#include "core/vector/codes/entries.h"

namespace grape::vector::codes {

inline constexpr size_t kCodeLineBytes = 64;
inline constexpr uint8_t kCodeMax = 127;
// Products of codes use values relative to this one, which keeps them small.
inline constexpr uint8_t kCodeOrigin = 64;

// Only the first two have kernels for each CPU target. See wide_codes.h for the others.
enum class CodeMeasure : uint8_t {
    squares = 1,
    differences = 2,
    inverted_squares,
    float_euclid,
    float_manhattan,
    float_dot,
    float_inverted,
    bits,  // the number of bits that differ; all 256 values of a byte are allowed
};

// Computes the distance between `query` and each of `count` codes. `bytes` is the padded size of a
// code. The query and the codes must be aligned to 64 bytes.
using CodeDistances = void (*)(const uint8_t* query, const uint8_t* const* rows, size_t count,
                               size_t bytes, uint32_t* distances);

enum class CodeTarget : uint8_t { scalar, sse41, avx2, avx512, vnni, neon, dotprod };

// The fastest kernel that this CPU supports.
CodeDistances code_distances(CodeMeasure measure);

// Multiplies `size` values by their factors and applies the Walsh-Hadamard transformation. `size`
// is a power of two.
using Hadamard = void (*)(float* values, const float* factors, size_t size);
Hadamard hadamard_kernel();

struct SearchKernels {
    // See code_encode.h.
    void (*encode)(const float* values, const float* centres, size_t size, float per_step,
                   uint8_t* code);
    // Prepares a query for entries whose fields have so many bits. `tables` must be aligned to 16
    // bytes, have table_bytes(), and outlive the result.
    EntryQuery (*entry_query)(const float* values, uint32_t dims, uint32_t bits, uint8_t* tables);
    // `others` are floats without alignment.
    void (*subtract)(const float* values, const uint8_t* others, size_t size, float* out);
};
const SearchKernels& search_kernels();

// The kernels of one target. Constant data, as ../kernels.h requires.
struct CodeKernels {
    CodeDistances of[2];  // index: measure - 1
    Hadamard hadamard;
    SearchKernels search;
};
extern const CodeKernels scalar_code_kernels;
extern const CodeKernels sse41_code_kernels;
extern const CodeKernels avx2_code_kernels;
extern const CodeKernels avx512_code_kernels;
extern const CodeKernels vnni_code_kernels;
extern const CodeKernels neon_code_kernels;
extern const CodeKernels dotprod_code_kernels;
// Null if the build or the CPU does not support the target.
const CodeKernels* code_kernels_for(CodeTarget target);

}  // namespace grape::vector::codes
