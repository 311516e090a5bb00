// Recognises programs that were compiled with the header of version 0.1, by their grape_error. It
// began with its size, where the status is today; no status is positive.
//
// Today's programs need not initialise a grape_error. So it is read only by grape_open(), unless
// the process has shown that it has old callers. Thread-safe.
#pragma once

#include "capi/include/grape/grape.h"
#include "core/base/status.h"

namespace grape::capi::deprecated {

// Called by the functions that only version 0.1 had.
void expect_old_callers() noexcept;
// Called by grape_open(). Looks for the exact bytes of the old GRAPE_ERROR_INIT.
void look_for_old_caller(const grape_open_options* options, const grape_error* error) noexcept;

bool has_old_layout(const grape_error* error) noexcept;
// Converts an error that was written in today's layout.
void to_old_layout(grape_error& error) noexcept;

// Gives the level of durability of an old caller, which counts from 0, its current number.
void convert_options(grape_open_options& options, const grape_error* error) noexcept;
// Refuses FlatBuffers from an old caller: fields of its schema have other meanings today.
base::Status check_encoding(uint32_t encoding, const grape_error* error);

}  // namespace grape::capi::deprecated
