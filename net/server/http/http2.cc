// HTTP/2, by nghttp2.
#include <nghttp2/nghttp2.h>

#include <algorithm>
#include <map>
#include <new>
#include <utility>

#include "net/server/http/date.h"
#include "net/server/http/owner.h"
#include "net/server/http/protocols.h"

namespace grape::net::server::http {

namespace {

constexpr uint32_t kStreamsMax = 128;
// While the server has this many exchanges, it refuses further streams of connections that have
// kBusyStreamsMax outside the share of an authenticated client. Otherwise unread responses, which
// need no key, could take 800 MB.
constexpr uint64_t kBusyExchanges = 16384;
constexpr size_t kBusyStreamsMax = 4;
constexpr int32_t kStreamWindowBytes = 1 << 20;
constexpr int32_t kConnectionWindowBytes = 16 << 20;
// A client that exceeds one of the next three limits is disconnected or has to wait.
constexpr size_t kAbandonedMax = 2 * kStreamsMax;  // cancelled requests that a handler still has
constexpr size_t kContinuationsMax = 8;            // frames that continue the headers of a request
constexpr size_t kQueuedFramesMax = 1024;
constexpr size_t kHeaderOverheadBytes = 32;  // as in SETTINGS_MAX_HEADER_LIST_SIZE

struct Stream {
    Head head;  // until the handler has seen it
    size_t head_bytes = 0;
    std::shared_ptr<Exchange> exchange;
    size_t unconfirmed_bytes = 0;  // received, but not yet returned to the window of the client
    bool has_input_ended = false, has_output_ended = false;
    bool omits_body = false;
    bool is_deferred = false;      // nghttp2 waits for more output
    bool is_within_share = false;  // when it began
};

std::string_view view_of(const uint8_t* data, size_t size) {
    return {reinterpret_cast<const char*>(data), size};
}

// The result points into `headers`.
std::vector<nghttp2_nv> pairs_of(Headers& headers) {
    std::vector<nghttp2_nv> pairs;
    pairs.reserve(headers.size());
    for (auto& [name, value] : headers) {
        // A value that never repeats would only push the others out of the table.
        const uint8_t flags =
            name == "x-request-id" ? NGHTTP2_NV_FLAG_NO_INDEX : NGHTTP2_NV_FLAG_NONE;
        pairs.push_back({reinterpret_cast<uint8_t*>(name.data()),
                         reinterpret_cast<uint8_t*>(value.data()), name.size(), value.size(),
                         flags});
    }
    return pairs;
}

class Http2 final : public transport::Protocol {
  public:
    Http2(Site& site, transport::Peer peer) : site_(site), peer_(std::move(peer)) {
        open_session();
        const nghttp2_settings_entry settings[] = {
            {NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, kStreamsMax},
            {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, kStreamWindowBytes},
            {NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE, kHeadBytesMax}};
        check(nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, settings, std::size(settings)));
        check(nghttp2_session_set_local_window_size(session_, NGHTTP2_FLAG_NONE, 0,
                                                    kConnectionWindowBytes));
    }

    ~Http2() override {
        for (auto& [id, stream] : streams_) {
            if (stream.exchange != nullptr) stream.exchange->cancel();
        }
        nghttp2_session_del(session_);
    }

    void receive(std::string_view bytes) override {
        if (has_failed_) return;
        const auto* data = reinterpret_cast<const uint8_t*>(bytes.data());
        has_failed_ |= nghttp2_session_mem_recv(session_, data, bytes.size()) < 0;
    }

    void produce(std::string& out) override {
        if (has_failed_) return;
        for (auto& [id, stream] : streams_) {
            if (stream.exchange != nullptr) follow_handler(id, stream);
        }
        while (out.size() < kOutputBytes) {
            const uint8_t* data = nullptr;
            const ssize_t size = nghttp2_session_mem_send(session_, &data);
            has_failed_ |= size < 0;
            if (size <= 0) break;
            out += view_of(data, static_cast<size_t>(size));
        }
    }

    void shut_down() override {
        if (has_failed_) return;
        check(nghttp2_submit_goaway(session_, NGHTTP2_FLAG_NONE,
                                    nghttp2_session_get_last_proc_stream_id(session_),
                                    NGHTTP2_NO_ERROR, nullptr, 0));
    }

    State state() const override {
        if (has_failed_) return owner_.add_to({.is_finished = true});
        return owner_.add_to({wait(),
                              nghttp2_session_get_outbound_queue_size(session_) < kQueuedFramesMax,
                              nghttp2_session_want_read(session_) == 0 &&
                                  nghttp2_session_want_write(session_) == 0});
    }

  private:
    // Turns a member function into a callback of nghttp2, which must not throw.
    template <auto kMember>
    struct Callback;
    template <typename Return, typename... Arguments, Return (Http2::*kMember)(Arguments...)>
    struct Callback<kMember> {
        static Return call(nghttp2_session*, Arguments... arguments, void* self) {
            try {
                return (static_cast<Http2*>(self)->*kMember)(arguments...);
            } catch (const std::bad_alloc&) {
                return NGHTTP2_ERR_CALLBACK_FAILURE;
            }
        }
    };

    void open_session() {
        nghttp2_session_callbacks* callbacks = nullptr;
        nghttp2_option* option = nullptr;
        if (nghttp2_session_callbacks_new(&callbacks) == 0 && nghttp2_option_new(&option) == 0) {
            nghttp2_session_callbacks_set_on_begin_frame_callback(
                callbacks, Callback<&Http2::begin_frame>::call);
            nghttp2_session_callbacks_set_on_begin_headers_callback(
                callbacks, Callback<&Http2::begin_headers>::call);
            nghttp2_session_callbacks_set_on_header_callback(callbacks,
                                                             Callback<&Http2::add_header>::call);
            nghttp2_session_callbacks_set_on_data_chunk_recv_callback(
                callbacks, Callback<&Http2::add_data>::call);
            nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks,
                                                                 Callback<&Http2::end_frame>::call);
            nghttp2_session_callbacks_set_on_stream_close_callback(
                callbacks, Callback<&Http2::close_stream>::call);
            nghttp2_option_set_no_auto_window_update(option, 1);
            nghttp2_option_set_no_closed_streams(option, 1);
            nghttp2_session_server_new2(&session_, callbacks, this, option);
        }
        nghttp2_option_del(option);
        nghttp2_session_callbacks_del(callbacks);
        if (session_ == nullptr) throw std::bad_alloc();
    }

    void check(int error) { has_failed_ |= error < 0 && nghttp2_is_fatal(error) != 0; }

    Stream* find(int32_t id) {
        const auto found = streams_.find(id);
        return found == streams_.end() ? nullptr : &found->second;
    }

    size_t streams_outside_shares() const {
        size_t count = 0;
        for (const auto& [id, stream] : streams_) count += stream.is_within_share ? 0 : 1;
        return count;
    }

    int begin_frame(const nghttp2_frame_hd* frame) {
        continuations_ = frame->type == NGHTTP2_CONTINUATION ? continuations_ + 1 : 0;
        return continuations_ > kContinuationsMax ? NGHTTP2_ERR_CALLBACK_FAILURE : 0;
    }

    // A cancelled request no longer counts towards kStreamsMax, so a client could start any number
    // of them ("rapid reset").
    int begin_headers(const nghttp2_frame* frame) {
        if (frame->headers.cat != NGHTTP2_HCAT_REQUEST) return 0;
        std::erase_if(abandoned_, [](const auto& exchange) { return exchange.expired(); });
        if (abandoned_.size() >= kAbandonedMax) return NGHTTP2_ERR_CALLBACK_FAILURE;
        if (site_.buffers.exchanges >= kBusyExchanges &&
            streams_outside_shares() >= kBusyStreamsMax) {
            check(nghttp2_submit_rst_stream(session_, 0, frame->hd.stream_id,
                                            NGHTTP2_REFUSED_STREAM));
            return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
        }
        streams_[frame->hd.stream_id].head.headers.reserve(kUsualHeaders);
        return 0;
    }

    int add_header(const nghttp2_frame* frame, const uint8_t* name_data, size_t name_size,
                   const uint8_t* value_data, size_t value_size, uint8_t) {
        Stream* stream = find(frame->hd.stream_id);
        if (stream == nullptr || stream->exchange != nullptr) return 0;  // a trailer
        stream->head_bytes += name_size + value_size + kHeaderOverheadBytes;
        if (stream->head_bytes > kHeadBytesMax) return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
        const std::string_view name = view_of(name_data, name_size);
        const std::string_view value = view_of(value_data, value_size);
        if (name == ":method") {
            stream->head.method = value;
        } else if (name == ":path") {
            stream->head.set_target(value);
        } else {
            stream->head.headers.emplace_back(name == ":authority" ? "host" : name, value);
        }
        return 0;
    }

    int add_data(uint8_t, int32_t id, const uint8_t* data, size_t size) {
        check(nghttp2_session_consume_connection(session_, size));
        Stream* stream = find(id);
        if (stream == nullptr || stream->exchange == nullptr) return 0;
        stream->unconfirmed_bytes += size;
        stream->exchange->add_input(view_of(data, size));
        return 0;
    }

    int end_frame(const nghttp2_frame* frame) {
        if (frame->hd.type != NGHTTP2_HEADERS && frame->hd.type != NGHTTP2_DATA) return 0;
        Stream* stream = find(frame->hd.stream_id);
        if (stream == nullptr) return 0;
        if (stream->exchange == nullptr) begin_exchange(*stream);
        if ((frame->hd.flags & NGHTTP2_FLAG_END_STREAM) != 0) {
            stream->has_input_ended = true;
            stream->exchange->end_input();
        }
        return 0;
    }

    void begin_exchange(Stream& stream) {
        Head head = std::move(stream.head);
        head.peer = peer_.address;
        head.is_http2 = true;
        stream.omits_body = head.method == "HEAD";
        stream.exchange = std::make_shared<Exchange>(site_.buffers, peer_.wake);
        site_.handler(head, stream.exchange);
        owner_.begin(*stream.exchange);
        stream.is_within_share = stream.exchange->is_within_share();
    }

    int close_stream(int32_t id, uint32_t) {
        const Stream* stream = find(id);
        if (stream != nullptr && stream->exchange != nullptr) {
            stream->exchange->cancel();
            owner_.end(*stream->exchange);
            if (!stream->has_output_ended) abandoned_.push_back(stream->exchange);
        }
        streams_.erase(id);
        return 0;
    }

    // Tells nghttp2 what the handler has done since the last call.
    void follow_handler(int32_t id, Stream& stream) {
        stream.exchange->report_refusal();
        const Exchange::Progress progress = stream.exchange->progress();
        if (progress.wants_input && stream.unconfirmed_bytes != 0) {
            check(nghttp2_session_consume_stream(session_, id,
                                                 std::exchange(stream.unconfirmed_bytes, 0)));
        }
        if (stream.has_output_ended) return;
        if (progress.is_aborted) {
            stream.has_output_ended = true;
            check(nghttp2_submit_rst_stream(session_, 0, id, NGHTTP2_INTERNAL_ERROR));
        } else if (std::optional<ResponseHead> head = stream.exchange->take_head()) {
            submit_response(id, stream, *head);
        } else if (stream.is_deferred && progress.has_output) {
            stream.is_deferred = false;
            check(nghttp2_session_resume_data(session_, id));
        }
    }

    void submit_response(int32_t id, Stream& stream, ResponseHead& head) {
        head.headers.emplace(head.headers.begin(), ":status", base::cat(head.status));
        head.headers.emplace_back("date", current_date());
        if (head.body_bytes) {
            head.headers.emplace_back("content-length", base::cat(*head.body_bytes));
        }
        const std::vector<nghttp2_nv> pairs = pairs_of(head.headers);
        const nghttp2_data_provider body = {{}, Callback<&Http2::fill_data>::call};
        stream.has_output_ended = stream.omits_body || head.body_bytes == 0u;
        check(nghttp2_submit_response(session_, id, pairs.data(), pairs.size(),
                                      stream.has_output_ended ? nullptr : &body));
    }

    ssize_t fill_data(int32_t id, uint8_t* out, size_t size, uint32_t* flags,
                      nghttp2_data_source*) {
        Stream* stream = find(id);
        if (stream == nullptr) return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
        Exchange::Output output = stream->exchange->take_output(size);
        stream->is_deferred = output.bytes.empty() && !output.is_last;
        if (stream->is_deferred) return NGHTTP2_ERR_DEFERRED;
        std::copy(output.bytes.begin(), output.bytes.end(), reinterpret_cast<char*>(out));
        stream->has_output_ended |= output.is_last;
        if (output.is_last) *flags |= NGHTTP2_DATA_FLAG_EOF;
        if (!output.trailers.empty()) {
            *flags |= NGHTTP2_DATA_FLAG_NO_END_STREAM;
            const std::vector<nghttp2_nv> pairs = pairs_of(output.trailers);
            check(nghttp2_submit_trailer(session_, id, pairs.data(), pairs.size()));
        }
        return static_cast<ssize_t>(output.bytes.size());
    }

    transport::Wait wait() const {
        transport::Wait wait = transport::Wait::request;
        for (const auto& [id, stream] : streams_) {
            if (stream.exchange == nullptr) return transport::Wait::client;
            const Exchange::Progress progress = stream.exchange->progress();
            // produce() leaves output only if the window of the client is full.
            if (progress.has_output) return transport::Wait::client;
            if (stream.has_input_ended || !progress.wants_input) {
                wait = transport::Wait::server;
            } else if (!progress.is_streaming) {
                return transport::Wait::client;
            }
        }
        return wait;
    }

    Site& site_;
    const transport::Peer peer_;
    nghttp2_session* session_ = nullptr;
    std::map<int32_t, Stream> streams_;
    std::vector<std::weak_ptr<Exchange>> abandoned_;
    size_t continuations_ = 0;
    bool has_failed_ = false;  // the session must not be used any more
    Owner owner_{site_};
};

}  // namespace

std::unique_ptr<transport::Protocol> make_http2(Site& site, transport::Peer peer) {
    return std::make_unique<Http2>(site, std::move(peer));
}

}  // namespace grape::net::server::http
