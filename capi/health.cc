// grape_health().
#include "capi/guard.h"
#include "capi/requests.h"

namespace grape::capi {

base::Status CheckHealth::run(shared::Runner& runner) {
    GRAPE_ASSIGN(const engine::Health health, runner.health());
    level = static_cast<int32_t>(health.level());
    give_buffer(report.get(), health.to_json());
    return {};
}

}  // namespace grape::capi

grape_status grape_health(grape_db* db, int32_t* level, grape_buffer* report,
                          grape_error* error) noexcept {
    if (level != nullptr) *level = 0;
    grape::capi::clear_buffer(report);
    return grape::capi::guard(error, [&]() -> grape::base::Status {
        grape::capi::OperationOf<grape::capi::CheckHealth> operation;
        GRAPE_TRY(grape::capi::perform(db, operation));
        if (level != nullptr) *level = operation.call.level;
        operation.call.report.move_to(report);
        return {};
    });
}
