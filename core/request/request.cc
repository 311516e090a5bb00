#include "core/request/request.h"

namespace grape::request {

GRAPE_DEFINE_VARIANT(Query);
GRAPE_DEFINE_VARIANT(RequestBody);

}  // namespace grape::request
