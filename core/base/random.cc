#include "core/base/random.h"

#include <errno.h>
#include <sys/random.h>

#include "core/base/file.h"

namespace grape::base {

Status fill_randomly(MutableBytes out) {
    while (!out.empty()) {
        const ssize_t size = ::getrandom(out.data(), out.size(), 0);
        if (size < 0 && errno != EINTR) return errno_status(errno, "random number", "getrandom");
        if (size > 0) out = out.subspan(static_cast<size_t>(size));
    }
    return {};
}

Result<uint64_t> random_id() {
    uint64_t number = 0;
    while (number == 0) {
        GRAPE_TRY(fill_randomly({reinterpret_cast<uint8_t*>(&number), sizeof(number)}));
    }
    return number;
}

}  // namespace grape::base
