// Creates the operation that another process has sent.
#include "capi/requests.h"
#include "capi/simple.h"

namespace grape::capi {
namespace {

template <typename... Functions>
std::unique_ptr<shared::Operation> make_one_of(uint32_t number) {
    std::unique_ptr<shared::Operation> made;
    const auto try_one = [&](auto* type) {
        using Function = std::remove_pointer_t<decltype(type)>;
        if (static_cast<uint32_t>(Function::kNumber) != number) return;
        made = std::make_unique<OperationOf<Function>>();
    };
    (try_one(static_cast<Functions*>(nullptr)), ...);
    return made;
}

}  // namespace

std::unique_ptr<shared::Operation> make_operation(uint32_t number) {
    return make_one_of<CreateCollection, DeleteCollection, Upsert, DeletePoints, Search, Get, Count,
                       Flush, SendRequest, CallRest, BackUp, CheckHealth>(number);
}

}  // namespace grape::capi
