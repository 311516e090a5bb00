// Loops of the SIMD kernels, written once as templates over a class `Simd` that each target file
// defines:
//   Floats, Bytes, Counts      vector types: floats, u8 elements, 32-bit sums
//   float_width, byte_width    number of elements in Floats and Bytes
//   load_f32/f16/u8(from)      read a full register
//   load_*_part(from, n)       read n elements, fewer than a register has; the rest is zero
//   zero add sub mul abs       arithmetic on Floats
//   fold(sums)                 adds the 32 lanes in halves: 16, 8, 4, 2, 1
//   no_counts add_products add_squares add_differences total      exact sums of u8 elements
//   store_words(floats, to)    rounds to the nearest 16-bit integers
//   WordSums, to_floats(sums)  a sum for each of the float_width pairs of such integers in Bytes
//                              (with the types of x86's intrinsics, gcc copies them in each step)
//   add_words(sums, a, two)    adds the product of each pair in `a` with the pair `two`
//   at_most(a, b)              a bit for each float, which is set if a <= b
//
// Everything is in an anonymous namespace, so that each target file has its own copy, compiled with
// its own flags (kernels.h explains why). The loops call no std functions for the same reason. Rows
// may be unaligned, so elements are read through byte pointers.
//
// A lane starts at +0 and can never become -0. Adding the zeros that pad the last elements
// therefore changes nothing, and results do not depend on the register width. Thread-safe: pure
// functions.
#pragma once

#include "core/vector/byte_loops.h"
#include "core/vector/float_loops.h"
#include "core/vector/integer_loops.h"
#include "core/vector/kernels.h"
#include "core/vector/screen_loops.h"

// The kernel table of one target. distance.h defines the scores.
#define GRAPE_KERNEL_TABLE(Simd)                                                                   \
    {                                                                                              \
        {                                                                                          \
            {score_floats<Simd, F32Row, FloatCosine>, score_floats<Simd, F32Row, FloatDot>,        \
             score_floats<Simd, F32Row, FloatEuclid>, score_floats<Simd, F32Row, FloatManhattan>}, \
            {score_floats<Simd, F16Row, FloatCosine>, score_floats<Simd, F16Row, FloatDot>,        \
             score_floats<Simd, F16Row, FloatEuclid>, score_floats<Simd, F16Row, FloatManhattan>}, \
            {score_byte_cosine<Simd>, score_bytes<Simd, ByteDot>, score_bytes<Simd, ByteEuclid>,   \
             score_bytes<Simd, ByteManhattan>, score_hamming},                                     \
            GRAPE_SIGNED_KERNELS,                                                                  \
        },                                                                                         \
            &kScreenKernels<Simd>                                                                  \
    }
