#include "core/base/random.h"

#include "core/base/file.h"
#include "core/base/system/process.h"

namespace grape::base {

Status fill_randomly(MutableBytes out) {
    const int error = system::fill_randomly(out);
    return error == 0 ? Status() : errno_status(error, "random number", "getrandom");
}

Result<uint64_t> random_id() {
    uint64_t number = 0;
    while (number == 0) {
        GRAPE_TRY(fill_randomly({reinterpret_cast<uint8_t*>(&number), sizeof(number)}));
    }
    return number;
}

}  // namespace grape::base
