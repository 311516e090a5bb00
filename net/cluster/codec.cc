#include "net/cluster/codec.h"

namespace grape::net::cluster {

template <>
struct Form<base::Code> {
    static constexpr base::Code first = base::Code::key, last = base::Code::ok;
};

template <>
struct Form<base::Detail> {
    static constexpr base::Detail first = base::Detail::none, last = base::Detail::request;
};

void Form<base::Status>::write(Writer& out, const base::Status& status) {
    out.put_all(status.code(), status.detail(), status.message());
}

void Form<base::Status>::read(Reader& in, base::Status& status) {
    const auto code = in.take<base::Code>();
    const auto detail = in.take<base::Detail>();
    status = base::Status(code, in.take<std::string>()).with_detail(detail);
}

}  // namespace grape::net::cluster
