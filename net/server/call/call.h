// Call: one request from its head to its response, in the steps that all APIs have in common:
// authentication, permissions, execution on a worker or the loop, and the record in logs and
// statistics.
//
// Invariants: a body is neither stored nor parsed before the client is authenticated. The key is
// checked again before run(), because the client can delay its body for any time. Every call is
// recorded exactly once, also if the client leaves.
// Not thread-safe: a call belongs to its loop until it is passed to a worker.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>

#include "core/embed/documents.h"
#include "core/rest/operation.h"
#include "net/server/call/services.h"
#include "net/server/report/request_span.h"

namespace grape::net::server::call {

struct ChangeFormat;

class Call : public std::enable_shared_from_this<Call> {
  public:
    virtual ~Call();
    Call(const Call&) = delete;
    Call& operator=(const Call&) = delete;

  protected:
    static constexpr int kClientLeft = 499;  // as in the logs of nginx

    // Until finish() is called, the status is `left_status`: the client has left.
    Call(Services& services, const http::Head& head, std::shared_ptr<http::Exchange> exchange,
         report::Endpoint endpoint, int left_status);

    // Sends an error, given as that of REST, and calls finish().
    virtual void fail(rest::HttpReply error) = 0;
    // Does the work and responds. Runs on a worker, or first on the loop if is_plain().
    virtual void run() = 0;
    // Whether run() waits for nothing but executor(), gets the body from take_body(), and does not
    // respond if is_deferred().
    virtual bool is_plain() const { return false; }
    std::string take_body();
    // The read was too long for the loop. A worker will call run() again.
    bool is_deferred() const { return place_ == Place::deferred; }
    bool is_on_loop() const { return place_ == Place::loop; }
    base::Status defer();  // leaves the read to a worker
    const access::Rights& rights() const { return rights_; }
    // For a call whose head does not say what it is about. These check nothing.
    void describe(std::string_view collection);
    void describe(std::string_view collection, report::Endpoint endpoint,
                  const access::Permission& permission);

    // These two call fail() and return false if the client may not go on.
    bool authenticate(const http::Head& head);
    bool authorize(const access::Permission& permission, std::string_view collection);
    // Calls run() when the body has arrived, or fail() if no body could be allowed.
    void run_after_body(const access::Permission& permission);
    // Calls run() with a body that it reads as a stream, or fail() if no body could be allowed.
    void run_with_stream(const access::Permission& permission, Workers::Kind kind);
    // Calls run() without waiting for the body, or fail() if the workers are overloaded.
    void submit(Workers::Kind kind);

    // For run(). Returns the body if it was not compressed, and otherwise decompresses it.
    std::optional<std::string> decompress(std::string_view encoding, std::string body);
    // Returns a body in gzip, unless that does not pay.
    static std::optional<std::string> compress(std::string_view body);
    // For run(), with a stream. Checks at most once per second that the key is still valid.
    base::Status check_access_if_due();
    // For run(), with a stream. Waits until the exchange can be read. Fails if the key is no longer
    // valid, so that an idle stream cannot keep its thread, and for reads if the server is
    // stopping. The stream still keeps `kept_bytes` of its input.
    base::Status wait_for_input(size_t kept_bytes = 0);
    // For run(), with a stream. Sends a part of the response. Fails if the key is no longer valid,
    // and with Code::cancelled if the client has left.
    base::Status write_part(std::string_view bytes);
    // Returns the response for an error of the three functions above.
    static rest::HttpReply access_error(const base::Status& status);
    // Records the call, and ends a response that has begun so that the client sees an error.
    void break_off(const rest::HttpReply& error);
    // For run(), with a stream. Appends the next part of the body to `input`, which may contain an
    // incomplete message. Returns the size of the part, which is 0 at the end. Returns nothing if
    // the client has left or fail() was called, for example because the key is no longer valid.
    std::optional<size_t> read_more(std::string& input);
    // For run(). Reserves the memory of the parsed body. Calls fail() if there is not enough.
    bool reserve(uint64_t bytes);
    // For run(). The first calls fail() if a text has too many values to be parsed. The second also
    // reserves their memory.
    bool check_values(std::string_view json);
    bool reserve_for(std::string_view json, uint64_t more_bytes = 0);
    // For run(). These run requests with the rights of the client.
    rest::Execute executor();
    // A plain read in a cluster uses the shard keys that this node has, so that its messages for
    // the shards can confirm them. Returns whether it does.
    bool guess_keys();
    // Returns false if the read must run again, because those keys were out of date.
    bool has_guessed_right();
    base::Result<reply::Reply> execute(request::Request&& request);
    base::Result<request::Bm25Texts> bm25_texts(const std::string& collection,
                                                const std::string& vector);
    bool has_models_for(const embed::Documents& documents);
    // For run(). Responds with a stream of changes that continues after run(), or calls fail().
    // Defined in change_stream.cc.
    void stream_changes(request::GetChanges request, ChangeFormat format);
    // Returns whether the response can wait in memory for its client. Otherwise calls fail().
    bool has_room_for(size_t response_bytes);
    // Records the call and sends the response. `status` is that of HTTP or of gRPC.
    void finish(int status, http::Response response);
    // Records the call without a response, for streams.
    void record(int status);

    Services& services_;
    const std::shared_ptr<http::Exchange> exchange_;
    const std::string request_id_;
    // The status in REST and the text of a failure, for the logs. Set by fail().
    int error_status_ = 0;
    std::string error_;
    // When the client stops waiting, on the monotonic clock. No request is started after that.
    std::optional<uint64_t> deadline_us_;
    bool stops_maintenance_ = false;  // when the client leaves

  private:
    class ChangeStream;
    class ProviderModel;

    // Takes one of the `slots` of the client, until `slot` is released.
    static base::Status take_slot(base::MemoryBudget& slots, std::string_view what,
                                  base::MemoryHold& slot);
    bool may_write() const { return permission_.level > access::Level::read; }
    // The steps of a change of shard keys go on if the client leaves.
    bool outlives_client(const request::Request& request) const {
        return request.is_internal && permission_.level == access::Level::manage;
    }
    // A read has already used `spent_us` of its timeout.
    base::Status limit_time(request::Request& request, uint64_t spent_us = 0) const;
    // These five are defined in call_texts.cc, like has_models_for().
    base::Status replace_texts(request::Request& request, uint64_t began_us);
    base::Status check_strict_mode(const request::Request& request);
    base::Status choose_models(request::Request& request, std::set<std::string>& local_names);
    base::Status check_embedding(const request::Request& request, uint64_t end_us) const;
    base::Status add_provider_models(embed::Models& models, uint64_t end_us, bool is_read);
    Workers::Kind kind_of_work() const;
    // Returns false if a worker must run the call.
    bool try_on_loop();
    void work();
    // Waits until `wait` returns true. Once the stream has run for `turn_us`, others run meanwhile.
    base::Status wait_for_client(bool (http::Exchange::*wait)(uint64_t), uint64_t turn_us);
    // Checks that the key or token still has `rights_`, and that its condition holds. May block.
    // Returns Code::busy if the condition cannot be checked.
    base::Status check_access();
    base::Status check_condition();
    bool check_tree_bytes(uint64_t bytes);
    base::Result<reply::Reply> execute_as_is(const request::Request& request,
                                             ClusterHeaders& headers);
    rest::HttpReply body_error(const base::Status& status) const;

    report::Endpoint endpoint_;
    const int left_status_;
    const uint64_t started_us_;
    const report::RequestSpan span_;
    const std::string peer_, trace_id_;
    ClusterHeaders cluster_headers_;
    std::string key_;
    uint64_t access_checked_us_ = 0;
    FairPool* pool_ = nullptr;  // after submit()
    uint64_t turn_began_us_ = 0;
    access::Rights rights_;
    std::shared_ptr<Share> share_;              // null unless the client has authenticated
    base::MemoryHold stream_slot_, feed_slot_;  // of `share_`
    access::Permission permission_ = {access::Permission::Scope::everywhere, access::Level::manage};
    std::string collection_;
    base::MemoryHold memory_;
    uint64_t reserved_bytes_ = 0;  // also if memory has no limit
    int64_t retry_after_s_ = 0;    // if the provider has named a wait
    enum class Place : uint8_t { worker, loop, deferred } place_ = Place::worker;
    std::optional<size_t> read_kind_;       // for ShortReads
    std::optional<std::string> body_copy_;  // only on the loop
    bool is_large_ = false;
    bool needs_key_ = false, is_recorded_ = false;
};

}  // namespace grape::net::server::call
