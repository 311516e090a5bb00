#include "net/server/http/request_parser.h"

#include <boost/beast/http/basic_parser.hpp>
#include <boost/beast/http/status.hpp>
#include <utility>

namespace grape::net::server::http {

using base::Result;
using base::Status;

namespace {

namespace beast = boost::beast;
using Error = beast::error_code;
using Text = beast::string_view;

std::string lower_case(std::string_view text) {
    std::string out(text);
    for (char& letter : out) {
        if (letter >= 'A' && letter <= 'Z') letter = static_cast<char>(letter - 'A' + 'a');
    }
    return out;
}

// Proxies send "http://host/path" instead of "/path".
std::string_view without_host(std::string_view target) {
    if (!target.starts_with("http://") && !target.starts_with("https://")) return target;
    const size_t path = target.find('/', target.find("//") + 2);
    return path == target.npos ? "/" : target.substr(path);
}

bool has_folded_line(std::string_view head) {
    for (size_t end = head.find('\n'); end != head.npos && end + 1 < head.size();
         end = head.find('\n', end + 1)) {
        if (head[end + 1] == ' ' || head[end + 1] == '\t') return true;
    }
    return false;
}

class BeastParser final : public RequestParser, private beast::http::basic_parser<true> {
  public:
    BeastParser() {
        header_limit(kHeadBytesMax);
        body_limit(boost::none);
        head_.headers.reserve(kUsualHeaders);
    }

    Result<Step> parse(std::string_view input) override {
        Error error;
        body_ = {};
        const bool is_in_head = !has_head();
        const size_t used = put(boost::asio::const_buffer(input.data(), input.size()), error);
        if (!has_head()) head_bytes_ += used;
        const bool needs_more = error == beast::http::error::need_more;
        // Beast does not limit the lines between the chunks of a body.
        if (error == beast::http::error::header_limit ||
            (needs_more && used == 0 && head_bytes_ + input.size() > kHeadBytesMax)) {
            return Status::make_limit("headers: are too large (maximum ", kHeadBytesMax, " bytes)");
        }
        if (error && !needs_more) return Status::make_invalid("HTTP: ", error.message());
        if (is_in_head && has_folded_line(input.substr(0, used))) {
            return Status::make_invalid("HTTP: a header must be on one line");
        }
        if (has_head()) head_bytes_ = 0;
        return Step{used, body_};
    }
    bool has_head() const override { return is_header_done(); }
    bool is_complete() const override { return is_done(); }
    Head take_head() override { return std::move(head_); }
    bool keeps_connection() const override { return is_version_1_1_ && keep_alive(); }

  private:
    void on_request_impl(beast::http::verb, Text method, Text target, int version,
                         Error& error) override {
        is_version_1_1_ = version == 11;
        head_.is_http_1_0 = !is_version_1_1_;
        head_.method = std::string_view(method);
        head_.set_target(without_host(target));
        if (!head_.path.starts_with('/') && head_.path != "*")
            error = beast::http::error::bad_target;
    }
    void on_field_impl(beast::http::field field, Text name, Text value, Error& error) override {
        if (has_head()) return;  // a trailer
        const bool is_encoding = field == beast::http::field::transfer_encoding;
        if (is_encoding && (!is_version_1_1_ || lower_case(value) != "chunked")) {
            error = beast::http::error::bad_transfer_encoding;
        }
        if ((is_encoding || field == beast::http::field::content_length) &&
            std::exchange(has_length_, true)) {
            error = beast::http::error::bad_content_length;
        }
        head_.headers.emplace_back(lower_case(name), std::string_view(value));
    }
    size_t on_body_impl(Text part, Error&) override {
        body_ = part;
        return part.size();
    }
    size_t on_chunk_body_impl(uint64_t, Text part, Error& error) override {
        return on_body_impl(part, error);
    }
    void on_response_impl(int, Text, int, Error&) override {}
    void on_header_impl(Error&) override {}
    void on_body_init_impl(const boost::optional<uint64_t>&, Error&) override {}
    void on_chunk_header_impl(uint64_t, Text, Error&) override {}
    void on_finish_impl(Error&) override {}

    Head head_;
    std::string_view body_;
    size_t head_bytes_ = 0;
    bool is_version_1_1_ = false;
    bool has_length_ = false;
};

}  // namespace

std::unique_ptr<RequestParser> RequestParser::make() {
    return std::make_unique<BeastParser>();
}

std::string_view reason_of(int status) {
    return beast::http::obsolete_reason(static_cast<beast::http::status>(status));
}

}  // namespace grape::net::server::http
