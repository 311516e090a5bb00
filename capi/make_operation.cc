// Creates the operation that another process has sent.
#include <array>

#include "capi/requests.h"
#include "capi/simple.h"

namespace grape::capi {
namespace {

template <typename Function>
std::unique_ptr<shared::Operation> make_empty() {
    return std::make_unique<OperationOf<Function>>();
}

template <typename... Functions>
std::unique_ptr<shared::Operation> make_one_of(CallList<Functions...>, uint32_t number) {
    constexpr std::array makers = {make_empty<Functions>...};
    return number == 0 || number > makers.size() ? nullptr : makers[number - 1]();
}

}  // namespace

std::unique_ptr<shared::Operation> make_operation(uint32_t number) {
    return make_one_of(AllCalls(), number);
}

}  // namespace grape::capi
