#include "net/cluster/codec.h"

namespace grape::net::cluster {

template <>
struct Form<base::Code> {
    static constexpr base::Code first = base::Code::key, last = base::Code::ok;
};

// The cause is one number, whose lowest byte is the detail. Arguments follow only after a reason.
void Form<base::Status>::write(Writer& out, const base::Status& status) {
    out.put_all(status.code(), std::bit_cast<uint32_t>(status.cause()), status.message());
    if (status.reason() != base::Reason::none) out.put(status.arguments());
}

void Form<base::Status>::read(Reader& in, base::Status& status) {
    const auto code = in.take<base::Code>();
    const auto cause = std::bit_cast<base::Cause>(in.take<uint32_t>());
    if (cause.detail > base::Detail::request) in.bytes.fail();
    status = base::Status(code, in.take<std::string>());
    std::vector<std::string> arguments;
    if (cause.reason != base::Reason::none) in.get(arguments);
    status = std::move(status).with_cause(cause, std::move(arguments));
}

}  // namespace grape::net::cluster
