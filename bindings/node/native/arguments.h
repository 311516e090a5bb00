// Converts values between JavaScript and C++.
#pragma once

#include <node_api.h>

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>

#include "grape/grape.h"

namespace grape::node {

// The arguments of a function. If one has the wrong type or is a text with a zero byte, an
// exception is set and is_valid() returns false.
class Arguments {
  public:
    Arguments(napi_env env, napi_callback_info info);

    bool is_valid() const { return is_valid_; }
    napi_value operator[](size_t i) const { return values_[i]; }

    std::string text(size_t i);
    std::optional<std::string> optional_text(size_t i);  // also accepts undefined
    double number(size_t i);
    std::optional<double> optional_number(size_t i);  // empty for all other types
    uint32_t u32(size_t i) { return static_cast<uint32_t>(number(i)); }
    uint64_t u64(size_t i) { return static_cast<uint64_t>(number(i)); }
    grape_db* db(size_t i);

  private:
    static constexpr size_t max_count = 17;

    void check(napi_status status);

    napi_env env_;
    napi_value values_[max_count] = {};
    bool is_valid_ = true;
};

napi_value make_undefined(napi_env env);
napi_value make_number(napi_env env, double number);
napi_value make_text(napi_env env, const char* data, size_t size);
napi_value make_array(napi_env env, std::initializer_list<napi_value> items);

// Returns [status, detail, message, reason, field], which the package turns into a GrapeError.
napi_value make_failure(napi_env env, const grape_error& error);

}  // namespace grape::node
