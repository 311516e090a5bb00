// HTTP/1.1. Requests run one after the other, also if the client sends them without waiting.
#include <charconv>
#include <utility>

#include "net/server/http/date.h"
#include "net/server/http/owner.h"
#include "net/server/http/protocols.h"
#include "net/server/http/request_parser.h"

namespace grape::net::server::http {

namespace {

void append_chunk(std::string_view bytes, std::string& out) {
    char digits[16];
    out.append(digits, std::to_chars(digits, std::end(digits), bytes.size(), 16).ptr);
    out.append("\r\n").append(bytes).append("\r\n");
}

class Http1 final : public transport::Protocol {
  public:
    Http1(Site& site, transport::Peer peer) : site_(site), peer_(std::move(peer)) {}
    ~Http1() override { end_exchange(); }

    void receive(std::string_view bytes) override {
        if (is_finished_) return;
        parse(input_.empty() ? bytes : input_.append(bytes));
    }

    void produce(std::string& out) override {
        out += std::exchange(own_output_, {});
        while (exchange_ != nullptr && out.size() < kOutputBytes && write_response(out)) {
            // After a response to an incomplete request, the client may or may not send the rest.
            is_finished_ = is_last_ || !parser_->is_complete();
            end_exchange();
            if (!is_finished_) parse(input_);
            out += std::exchange(own_output_, {});
        }
    }

    void shut_down() override {
        is_last_ = true;
        is_finished_ |= parser_ == nullptr;
    }

    State state() const override { return owner_.add_to(progress_state()); }

  private:
    State progress_state() const {
        if (is_finished_) return {.is_finished = own_output_.empty()};
        if (parser_ == nullptr) return {.wait = transport::Wait::request};
        if (exchange_ == nullptr) return {.wait = transport::Wait::client};
        // Reading continues during a request, to notice if the client leaves.
        if (parser_->is_complete()) return {transport::Wait::server, input_.size() < kHeadBytesMax};
        const Exchange::Progress progress = exchange_->progress();
        if (!progress.wants_input) return {transport::Wait::server, false};
        return {.wait = progress.is_streaming ? transport::Wait::request : transport::Wait::client};
    }

    // Parses up to the end of one request, and keeps the rest in `input_`.
    void parse(std::string_view rest) {
        while (!rest.empty() && (parser_ == nullptr || !parser_->is_complete())) {
            if (parser_ == nullptr) parser_ = RequestParser::make();
            const base::Result<RequestParser::Step> step = parser_->parse(rest);
            if (!step.ok()) return refuse(step.status());
            if (step->used_bytes == 0) break;
            rest.remove_prefix(step->used_bytes);
            if (!parser_->has_head()) continue;
            if (exchange_ == nullptr) begin_exchange();
            if (!step->body.empty()) exchange_->add_input(step->body);
            if (parser_->is_complete()) exchange_->end_input();
        }
        if (rest.size() != input_.size() || rest.data() != input_.data()) input_.assign(rest);
        if (input_.empty() && input_.capacity() > 4096) std::string().swap(input_);
    }

    void begin_exchange() {
        Head head = parser_->take_head();
        head.peer = peer_.address;
        is_last_ |= !parser_->keeps_connection();
        omits_body_ = head.method == "HEAD";
        knows_chunks_ = !head.is_http_1_0;
        exchange_ = std::make_shared<Exchange>(site_.buffers, peer_.wake);
        site_.handler(head, exchange_);
        owner_.begin(*exchange_);
        if (!head.is_http_1_0 && is_token(head.header("expect"), "100-continue") &&
            !exchange_->progress().has_output) {
            own_output_ = "HTTP/1.1 100 Continue\r\n\r\n";
        }
    }

    void end_exchange() {
        if (exchange_ != nullptr) {
            exchange_->cancel();
            owner_.end(*exchange_);
        }
        exchange_ = nullptr;
        parser_ = nullptr;
        has_sent_head_ = false;
    }

    // Answers an invalid request and ends the connection, because the start of the next request is
    // unknown.
    void refuse(const base::Status& status) {
        is_last_ = is_finished_ = true;
        if (!has_sent_head_) {
            const int code = status.code() == base::Code::limit ? 431 : 400;
            write_head({code, {{"content-type", "text/plain"}}, status.message().size()},
                       own_output_);
            own_output_ += status.message();
        }
        end_exchange();
    }

    void write_head(const ResponseHead& head, std::string& out) {
        out.reserve(out.size() + 1024);
        base::cat_append(out.append("HTTP/1.1 "), head.status);
        out.append(1, ' ').append(reason_of(head.status)).append("\r\n");
        for (const auto& [name, value] : head.headers)
            out.append(name).append(": ").append(value).append("\r\n");
        out.append("date: ").append(current_date()).append("\r\n");
        if (is_last_) out += "connection: close\r\n";
        // Without chunks, the end of the connection is that of the body.
        is_chunked_ = !head.body_bytes && knows_chunks_;
        if (is_chunked_) out += "transfer-encoding: chunked\r\n";
        if (head.body_bytes) {
            base::cat_append(out.append("content-length: "), *head.body_bytes);
            out += "\r\n";
        }
        out += "\r\n";
        has_sent_head_ = true;
    }

    // Appends the next part of the response. Returns whether the exchange has ended.
    bool write_response(std::string& out) {
        exchange_->report_refusal();
        if (exchange_->progress().is_aborted) return is_last_ = true;
        if (const std::optional<ResponseHead> head = exchange_->take_head()) {
            is_last_ |= !parser_->is_complete();
            write_head(*head, out);
        }
        if (!has_sent_head_) return false;
        if (omits_body_) return true;
        const Exchange::Output output = exchange_->take_output(kOutputBytes);
        if (!is_chunked_) {
            out += output.bytes;
        } else {
            if (!output.bytes.empty()) append_chunk(output.bytes, out);
            if (output.is_last) append_chunk("", out);
        }
        return output.is_last;
    }

    Site& site_;
    const transport::Peer peer_;
    std::string input_;       // not parsed yet
    std::string own_output_;  // responses that do not come from the handler
    bool is_last_ = false;    // the connection ends after the current request
    bool is_finished_ = false;
    Owner owner_{site_};

    // The current request.
    std::unique_ptr<RequestParser> parser_;  // from its first byte on
    std::shared_ptr<Exchange> exchange_;     // from the end of its head on
    bool omits_body_ = false, has_sent_head_ = false, is_chunked_ = false, knows_chunks_ = true;
};

}  // namespace

std::unique_ptr<transport::Protocol> make_http1(Site& site, transport::Peer peer) {
    return std::make_unique<Http1>(site, std::move(peer));
}

}  // namespace grape::net::server::http
