#include "tools/grape/input/standard_input.h"

#include "core/base/system/command/streams.h"
#include "tools/grape/support/failure.h"

namespace grape::cli::input {

std::string read_standard_input() {
    constexpr size_t kBytesMax = 256u << 20;
    std::string text;
    char buffer[1u << 16];
    const base::system::Handle handle = handle_of(base::system::command::Stream::input);
    while (true) {
        size_t got = 0;
        if (const int error = base::system::command::read_some(handle, buffer, got))
            throw support::system_failure("cannot read", "stdin", error);
        if (got == 0) return text;
        text.append(buffer, got);
        if (text.size() > kBytesMax) {
            throw support::Failure(support::Exit::invalid,
                                   "stdin: input is too large (maximum 256 MiB)");
        }
    }
}

}  // namespace grape::cli::input
