#include "net/server/http/exchange.h"

#include <algorithm>
#include <utility>

namespace grape::net::server::http {

using base::MutexLock;
using base::Status;

namespace {

// The writer of a stream waits while this much is unread.
constexpr size_t kStreamBytesMax = 256u << 10;
// Smaller responses do not count as unsent, so that clients without a key cannot use up the budget.
constexpr size_t kCountedBytesMin = 1024;

// Returns how many of `bytes` count for the server if the client has `other_bytes` unsent. A client
// counts for at most its share, so that one huge response does not stop other clients. The amounts
// that a response adds and subtracts can differ, but those of all responses of a client cancel out.
uint64_t bytes_within(const Buffers& share, uint64_t other_bytes, uint64_t bytes) {
    const uint64_t bytes_max = share.received.bytes_max();
    return std::min(bytes, bytes_max - std::min(other_bytes, bytes_max));
}

}  // namespace

Exchange::Exchange(Buffers& buffers, std::function<void()> wake)
    : buffers_(buffers), wake_(std::move(wake)), input_memory_(buffers.received) {
    ++buffers_.exchanges;
}

Exchange::~Exchange() {
    release_output();
    --buffers_.exchanges;
    if (share_ != nullptr) --share_->exchanges;
}

void Exchange::admit(std::shared_ptr<Buffers> share) {
    share_ = std::move(share);
    ++share_->exchanges;
    const MutexLock lock(mutex_);
    input_share_ = base::MemoryHold(share_->received);
}

bool Exchange::is_within_share() const {
    return share_ != nullptr && share_->exchanges <= share_->exchanges_max;
}

void Exchange::collect_body(uint64_t bytes_max, std::function<void(Status)> done) {
    input_mode_ = Input::collected;
    input_bytes_max_ = bytes_max;
    collected_ = std::move(done);
    const MutexLock lock(mutex_);
    is_collecting_ = true;
}

void Exchange::stream_body() {
    input_mode_ = Input::streamed;
}

std::string Exchange::take_body() {
    const MutexLock lock(mutex_);
    release_input();
    return std::exchange(input_, {});
}

std::optional<std::string> Exchange::copy_body(size_t bytes_max) const {
    const MutexLock lock(mutex_);
    return input_.size() <= bytes_max ? std::optional(input_) : std::nullopt;
}

bool Exchange::wait_for_input(uint64_t timeout_us) {
    const MutexLock lock(mutex_);
    if (!is_readable()) changed_.wait_for(mutex_, std::chrono::microseconds(timeout_us));
    return is_readable();
}

std::optional<std::string> Exchange::read() {
    std::string part;
    {
        const MutexLock lock(mutex_);
        while (!is_readable()) changed_.wait(mutex_);
        if (cancelled_) return std::nullopt;
        part.swap(input_);
    }
    wake_();
    return part;
}

Status Exchange::keep_input(size_t bytes) {
    const MutexLock lock(mutex_);
    release_input();
    return count_input(bytes);
}

bool Exchange::has_room() const {
    return buffers_.has_room() && (share_ == nullptr || share_->has_room());
}

void Exchange::respond(Response response) {
    {
        const MutexLock lock(mutex_);
        release_input();
        std::string().swap(input_);
        head_ = {response.status, std::move(response.headers), std::nullopt};
        output_ = std::move(response.body);
        constant_output_ = response.constant_body;
        if (response.trailers.empty()) head_->body_bytes = unsent().size();
        if (output_.size() >= kCountedBytesMin) count_output(output_.size());
        trailers_ = std::move(response.trailers);
        has_output_ended_ = true;
    }
    wake_();
}

void Exchange::begin_response(ResponseHead head) {
    {
        const MutexLock lock(mutex_);
        head_ = std::move(head);
    }
    wake_();
}

bool Exchange::wait_for_room(uint64_t timeout_us) {
    const MutexLock lock(mutex_);
    if (!is_writable()) changed_.wait_for(mutex_, std::chrono::microseconds(timeout_us));
    return is_writable();
}

bool Exchange::write(std::string_view bytes) {
    {
        const MutexLock lock(mutex_);
        while (!is_writable()) changed_.wait(mutex_);
        if (cancelled_) return false;
        output_ += bytes;
        count_output(bytes.size());
    }
    wake_();
    return true;
}

bool Exchange::is_drained() const {
    const MutexLock lock(mutex_);
    return output_.empty();
}

void Exchange::finish(Headers trailers) {
    {
        const MutexLock lock(mutex_);
        trailers_ = std::move(trailers);
        has_output_ended_ = true;
    }
    wake_();
}

void Exchange::abort() {
    {
        const MutexLock lock(mutex_);
        is_aborted_ = true;
        has_output_ended_ = false;  // the part that was sent must not look complete
        release_output();
    }
    wake_();
}

void Exchange::abort_if_stalled() {
    {
        const MutexLock lock(mutex_);
        if (!has_output_ended_ || counted_bytes_ == 0 || !std::exchange(was_stalled_, true)) return;
    }
    abort();
}

void Exchange::refuse_body(Status error) {
    {
        const MutexLock lock(mutex_);
        if (!std::exchange(is_collecting_, false)) return;
        release_input();
        std::string().swap(input_);
        refusal_ = std::move(error);
        is_refused_ = true;
    }
    wake_();
}

void Exchange::report_refusal() {
    if (is_refused_ && input_mode_ == Input::collected) end_collecting({});
}

void Exchange::add_input(std::string_view bytes) {
    if (input_mode_ == Input::discarded) return;
    Status failure;
    {
        const MutexLock lock(mutex_);
        if (input_mode_ == Input::streamed) {
            if (!has_output_ended_) input_ += bytes;
            return changed_.notify_all();
        }
        if (is_refused_) return;
        failure = input_.size() + bytes.size() > input_bytes_max_
                      ? Status::make_limit("body: is too large")
                      : count_input(bytes.size());
        if (failure.ok()) {
            input_ += bytes;
            return;
        }
    }
    take_body();
    end_collecting(std::move(failure));
}

void Exchange::end_input() {
    if (input_mode_ == Input::collected) return end_collecting({});
    const MutexLock lock(mutex_);
    has_input_ended_ = true;
    changed_.notify_all();
}

void Exchange::end_collecting(Status status) {
    input_mode_ = Input::discarded;
    {
        const MutexLock lock(mutex_);
        is_collecting_ = false;
        if (is_refused_) status = refusal_;
    }
    std::exchange(collected_, nullptr)(std::move(status));
}

void Exchange::cancel() {
    input_mode_ = Input::discarded;
    collected_ = nullptr;  // it may own this object
    const MutexLock lock(mutex_);
    cancelled_ = true;
    changed_.notify_all();
}

Exchange::Progress Exchange::progress() const {
    const MutexLock lock(mutex_);
    const bool is_streaming = input_mode_ == Input::streamed && !has_output_ended_;
    return {.wants_input = !is_streaming || input_.size() < kStreamBytesMax,
            .has_output = !unsent().empty() || has_output_ended_,
            .is_streaming = is_streaming,
            .is_aborted = is_aborted_};
}

std::optional<ResponseHead> Exchange::take_head() {
    const MutexLock lock(mutex_);
    return std::exchange(head_, std::nullopt);
}

Exchange::Output Exchange::take_output(size_t bytes_max) {
    const MutexLock lock(mutex_);
    Output out;
    if (sent_bytes_ == 0 && constant_output_.empty() && output_.size() <= bytes_max) {
        out.bytes.swap(output_);
    } else {
        out.bytes = unsent().substr(0, bytes_max);
        sent_bytes_ += out.bytes.size();
        if (!unsent().empty()) return out;
    }
    release_output();
    changed_.notify_all();
    out.is_last = has_output_ended_;
    out.trailers.swap(trailers_);
    return out;
}

bool Exchange::is_readable() const {
    return !input_.empty() || has_input_ended_ || cancelled_;
}

bool Exchange::is_writable() const {
    return output_.size() < kStreamBytesMax || cancelled_;
}

std::string_view Exchange::unsent() const {
    return (constant_output_.empty() ? output_ : constant_output_).substr(sent_bytes_);
}

Status Exchange::count_input(size_t bytes) {
    if (input_share_.grow(bytes, "body").ok() && input_memory_.grow(bytes, "body").ok()) return {};
    return Status::make_busy("too many large requests at the same time; try again");
}

void Exchange::release_input() {
    input_memory_.release();
    input_share_.release();
}

void Exchange::count_output(size_t bytes) {
    counted_bytes_ += bytes;
    if (share_ != nullptr)
        bytes = bytes_within(*share_, share_->unsent_bytes.fetch_add(bytes), bytes);
    buffers_.unsent_bytes += bytes;
}

void Exchange::release_output() {
    sent_bytes_ = 0;
    constant_output_ = {};
    std::string().swap(output_);
    size_t bytes = std::exchange(counted_bytes_, 0);
    if (share_ != nullptr) bytes = bytes_within(*share_, share_->unsent_bytes -= bytes, bytes);
    buffers_.unsent_bytes -= bytes;
}

}  // namespace grape::net::server::http
