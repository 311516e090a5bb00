// grape_submit(), grape_cancel() and grape_poll(). The calling thread decodes the request; a thread
// of the database's pool runs it and delivers the result.
#include <atomic>
#include <list>
#include <memory>
#include <optional>
#include <utility>

#include "capi/completion_queue.h"
#include "capi/guard.h"
#include "capi/handle.h"
#include "capi/requests.h"
#include "capi/shared/local_runner.h"
#include "core/base/thread_pool.h"

namespace grape::capi {
namespace {

using base::Status;

// Delivers the result of a request to the caller's completion function, or to the queue of
// grape_poll() if there is no function. The destructor releases the caller's context, also if the
// request was rejected.
class Completion {
  public:
    Completion(grape_completion_fn done, void* ctx, void (*ctx_free)(void*))
        : done_(done), ctx_(ctx), ctx_free_(ctx_free) {}
    Completion(Completion&& other) noexcept
        : done_(other.done_),
          ctx_(other.ctx_),
          ctx_free_(std::exchange(other.ctx_free_, nullptr)),
          queue_(other.queue_),
          result_(std::move(other.result_)) {}
    Completion& operator=(Completion&&) = delete;
    ~Completion() {
        if (ctx_free_ != nullptr) ctx_free_(ctx_);
    }
    // Call this before the request is submitted: it allocates memory for the result.
    Status prepare(CompletionQueue& queue) {
        if (done_ != nullptr) return {};
        GRAPE_TRY(queue.check_room());
        queue_ = &queue;
        result_.emplace_back();
        return {};
    }
    // Takes ownership of the reply.
    void deliver(uint64_t ticket, const grape_error& error, grape_buffer& reply) noexcept {
        if (done_ != nullptr) {
            done_(ctx_, error.status, &reply, &error);  // may take ownership of the reply
            return grape_buffer_release(&reply);
        }
        result_.front().completion = {ticket, ctx_, reply, error};
        result_.front().ctx_free = std::exchange(ctx_free_, nullptr);
        queue_->add(result_);
    }

  private:
    grape_completion_fn done_;
    void* ctx_;
    void (*ctx_free_)(void*);
    CompletionQueue* queue_ = nullptr;
    std::list<UncollectedResult> result_;  // one element if there is no function
};

class SubmittedRequest final : public base::ThreadPool::Task {
  public:
    SubmittedRequest(shared::Session& session, const embed::Models& models, Completion&& completion)
        : session_(session),
          models_(models),
          completion_(std::move(completion)),
          decoded_(std::in_place) {}

    // Decodes the message. While another process has the database open, this only checks it, and
    // the message is kept to be sent.
    Status read(const Message& message) {
        engine::Database* const database = session_.database();
        message_.encoding = message.encoding;
        if (database != nullptr) {
            decoded_->memory = database->hold_memory();
            GRAPE_TRY(decode(message, MessageLife::may_end_first, *decoded_));
            classify(decoded_->request);
            return {};
        }
        GRAPE_TRY(decode(message, MessageLife::outlives_request, *decoded_));
        classify(decoded_->request);
        decoded_.reset();
        text_.assign(message.data, message.size);
        blobs_.assign(message.blobs, message.blobs + message.blob_count);
        message_ = {message.encoding, text_.data(), text_.size(), blobs_.data(), blobs_.size()};
        return {};
    }

    bool is_slow() const { return is_slow_; }

    void run() noexcept override {
        grape_error error = GRAPE_ERROR_INIT;
        grape_buffer out = GRAPE_BUFFER_INIT;
        guard(&error, [&] { return decoded_ ? run_decoded(&out) : run_message(&out); });
        const bool is_cancelled = is_read_ && !is_stoppable_.exchange(false);
        // grape_close() ends running reads with GRAPE_E_CLOSED.
        if (is_cancelled || error.status == GRAPE_E_CLOSED) {
            grape_buffer_release(&out);
            write_error(&error, base::Code::cancelled, "the request was cancelled while it ran");
        }
        complete(error, out);
    }

    // If this returns true, the result is Code::cancelled, even if the read has just succeeded.
    bool stop() noexcept override {
        if (!is_stoppable_.exchange(false)) return false;
        is_cancelled_ = true;
        return true;
    }
    void try_to_stop() noexcept override { is_cancelled_ = true; }

    void cancel() noexcept override {
        grape_error error = GRAPE_ERROR_INIT;
        grape_buffer out = GRAPE_BUFFER_INIT;
        write_error(&error, base::Code::cancelled, "the request was cancelled before it ran");
        complete(error, out);
    }

  private:
    void classify(request::Request& request) {
        const bool is_long = engine::is_long_maintenance(request);
        is_read_ = is_stoppable_ = is_long || engine::is_read(request);
        is_slow_ = is_long || !embed::Documents(request.body).empty();
    }

    Status run_decoded(grape_buffer* out) {
        shared::Stopper stopper(session_, &is_cancelled_);
        TextVectors texts{&models_, &stopper};
        shared::LocalRunner runner(*session_.database(), shared::LocalRunner::Caller::owner, {},
                                   nullptr);
        GRAPE_TRY(texts.fill(decoded_->request, runner, decoded_->memory).status());
        decoded_->request.is_local = true;
        GRAPE_ASSIGN(const reply::Reply reply,
                     session_.database()->execute(decoded_->request, &is_cancelled_,
                                                  !is_read_ || is_slow_ ? &stopper : nullptr));
        return encode_or_say_done(reply, message_.encoding, out);
    }

    Status run_message(grape_buffer* out) {
        OperationOf<SendRequest> operation(message_, true);
        GRAPE_TRY(run_with_texts(session_, models_, operation, &is_cancelled_));
        operation.call.reply.move_to(out);
        return {};
    }

    // Destroys the decoded request first: the caller may free the blobs once it has the result.
    void complete(const grape_error& error, grape_buffer& reply) noexcept {
        decoded_.reset();
        completion_.deliver(ticket, error, reply);
    }

    shared::Session& session_;
    const embed::Models& models_;
    Completion completion_;
    std::optional<Decoded> decoded_;
    bool is_read_ = false;  // or maintenance that can end early
    bool is_slow_ = false;
    std::atomic<bool> is_stoppable_{false};  // a read without a result
    std::atomic<bool> is_cancelled_{false};
    Message message_;  // to be sent to another process; points to the next two members
    std::string text_;
    std::vector<grape_blob> blobs_;
};

Status submit(grape_db* db, const Message& message, Completion&& completion, uint64_t* ticket) {
    GRAPE_ASSIGN(const Call call, Call::enter(db));
    GRAPE_TRY(completion.prepare(call.completions()));
    auto task =
        std::make_unique<SubmittedRequest>(call.session(), call.models(), std::move(completion));
    GRAPE_TRY(task->read(message));
    uint64_t unwanted = 0;
    base::ThreadPool& pool = task->is_slow() ? call.slow_pool() : call.pool();
    return pool.submit(std::move(task), ticket == nullptr ? &unwanted : ticket);
}

Status cancel(grape_db* db, uint64_t ticket, bool stops_writes) {
    GRAPE_ASSIGN(const Call call, Call::enter(db));
    if (call.pool().cancel(ticket) || call.slow_pool().cancel(ticket)) return {};
    if (stops_writes && (call.pool().try_to_stop(ticket) || call.slow_pool().try_to_stop(ticket)))
        return {};
    return Status::make_not_found("ticket: request ", ticket,
                                  " cannot be cancelled (finished, or a running write)")
        .with_detail(base::Detail::request);
}

Status poll(grape_db* db, grape_completion* completions, size_t limit, int32_t timeout_ms,
            size_t* count) {
    GRAPE_ASSIGN(const Call call, Call::enter(db));
    if (completions == nullptr) return null_argument("completions");
    if (count == nullptr) return null_argument("count");
    if (limit == 0) return Status::make_invalid("limit: must be at least 1");
    if (timeout_ms < -1) return Status::make_invalid("timeout_ms: must be at least -1");
    return call.completions().poll(completions, limit, timeout_ms, count);
}

}  // namespace
}  // namespace grape::capi

namespace {
namespace capi = grape::capi;
}  // namespace

grape_status grape_submit(grape_db* db, uint32_t encoding, const void* request,
                          size_t request_bytes, const grape_blob* blobs, size_t blob_count,
                          grape_completion_fn done, void* ctx, void (*ctx_free)(void* ctx),
                          uint64_t* ticket, grape_error* error) noexcept {
    if (ticket != nullptr) *ticket = 0;
    capi::Completion completion(done, ctx, ctx_free);
    return capi::guard(error, [&]() -> grape::base::Status {
        const capi::Message message{encoding, static_cast<const char*>(request), request_bytes,
                                    blobs, blob_count};
        return capi::submit(db, message, std::move(completion), ticket);
    });
}

grape_status grape_cancel(grape_db* db, uint64_t ticket, grape_error* error) noexcept {
    return capi::guard(error, [&] { return capi::cancel(db, ticket, false); });
}

grape_status grape_interrupt(grape_db* db, uint64_t ticket, grape_error* error) noexcept {
    return capi::guard(error, [&] { return capi::cancel(db, ticket, true); });
}

grape_status grape_poll(grape_db* db, grape_completion* completions, size_t limit,
                        int32_t timeout_ms, size_t* count, grape_error* error) noexcept {
    if (count != nullptr) *count = 0;
    return capi::guard(error,
                       [&] { return capi::poll(db, completions, limit, timeout_ms, count); });
}

grape_status grape_poll_descriptor(grape_db* db, int32_t* descriptor, grape_error* error) noexcept {
    if (descriptor != nullptr) *descriptor = -1;
    return capi::guard(error, [&]() -> grape::base::Status {
        GRAPE_ASSIGN(const capi::Call call, capi::Call::enter(db));
        if (descriptor == nullptr) return capi::null_argument("descriptor");
        return call.completions().open_descriptor(*descriptor);
    });
}
