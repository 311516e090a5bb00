#include "arguments.h"

namespace grape::node {

Arguments::Arguments(napi_env env, napi_callback_info info) : env_(env) {
    size_t count = max_count;
    napi_get_cb_info(env, info, &count, values_, nullptr, nullptr);
}

void Arguments::check(napi_status status) {
    if (status == napi_ok || !is_valid_) return;
    is_valid_ = false;
    napi_throw_type_error(env_, nullptr, "an argument has the wrong type");
}

std::string Arguments::text(size_t i) {
    size_t size = 0;
    check(napi_get_value_string_utf8(env_, values_[i], nullptr, 0, &size));
    std::string text(size, '\0');
    if (size > 0) napi_get_value_string_utf8(env_, values_[i], text.data(), size + 1, &size);
    if (is_valid_ && text.find('\0') != std::string::npos) {
        is_valid_ = false;  // The library would read a part of a path or a name.
        napi_throw_type_error(env_, nullptr, "a text contains a zero byte");
    }
    return text;
}

std::optional<std::string> Arguments::optional_text(size_t i) {
    napi_valuetype type = napi_undefined;
    napi_typeof(env_, values_[i], &type);
    if (type == napi_undefined) return std::nullopt;
    return text(i);
}

double Arguments::number(size_t i) {
    double number = 0;
    check(napi_get_value_double(env_, values_[i], &number));
    return number;
}

std::optional<double> Arguments::optional_number(size_t i) {
    double number = 0;
    if (napi_get_value_double(env_, values_[i], &number) != napi_ok) return std::nullopt;
    return number;
}

grape_db* Arguments::db(size_t i) {
    void* db = nullptr;
    check(napi_get_value_external(env_, values_[i], &db));
    return static_cast<grape_db*>(db);
}

napi_value make_undefined(napi_env env) {
    napi_value value = nullptr;
    napi_get_undefined(env, &value);
    return value;
}

napi_value make_number(napi_env env, double number) {
    napi_value value = nullptr;
    napi_create_double(env, number, &value);
    return value;
}

napi_value make_text(napi_env env, const char* data, size_t size) {
    napi_value value = nullptr;
    napi_create_string_utf8(env, data, size, &value);
    return value;
}

napi_value make_array(napi_env env, std::initializer_list<napi_value> items) {
    napi_value array = nullptr;
    napi_create_array_with_length(env, items.size(), &array);
    for (uint32_t i = 0; i < items.size(); i++) napi_set_element(env, array, i, items.begin()[i]);
    return array;
}

napi_value make_failure(napi_env env, const grape_error& error) {
    char field[sizeof error.message];
    grape_error_field(&error, field, sizeof field);
    const auto text = [env](const char* each) { return make_text(env, each, NAPI_AUTO_LENGTH); };
    return make_array(env, {make_number(env, error.status), make_number(env, error.detail),
                            text(error.message), text(grape_error_reason(&error)), text(field)});
}

}  // namespace grape::node
