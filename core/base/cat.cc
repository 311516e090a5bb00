#include "core/base/cat.h"

#include <charconv>

namespace grape::base {
namespace {

template <typename Number>
void cat_digits(std::string& out, Number part) {
    char digits[32];
    const auto result = std::to_chars(digits, digits + sizeof(digits), part);
    out.append(digits, static_cast<size_t>(result.ptr - digits));
}

}  // namespace

void cat_append(std::string& out, std::string_view part) {
    out.append(part);
}
void cat_append(std::string& out, const char* part) {
    out.append(part);
}
void cat_append(std::string& out, char part) {
    out.push_back(part);
}
void cat_append(std::string& out, bool part) {
    out.append(part ? "true" : "false");
}
void cat_append(std::string& out, int64_t part) {
    cat_digits(out, part);
}
void cat_append(std::string& out, uint64_t part) {
    cat_digits(out, part);
}
void cat_append(std::string& out, float part) {
    cat_digits(out, part);
}
void cat_append(std::string& out, double part) {
    cat_digits(out, part);
}

}  // namespace grape::base
