// grape_request(), grape_rest(), grape_backup(), grape_health() and grape_restore_collection(). See
// operation_of.h for the members of these structs. Not thread-safe: each belongs to one call.
#pragma once

#include <functional>
#include <vector>

#include "capi/message.h"
#include "capi/operation_of.h"
#include "capi/remote/protocol.h"
#include "capi/texts.h"

namespace grape::capi {

struct SendRequest {
    Message message = {};
    bool with_reply = false;
    Buffer reply = {};
    TextVectors texts = {};
    std::vector<grape_blob> received = {};  // the blobs, if another process has sent them
    // Decodes the message in a faster way. If it returns false, the usual way finds the error.
    std::function<bool(Decoded&)> shortcut = nullptr;

    base::Result<std::string_view> title() const { return request_name(message); }
    std::string_view json() const { return json_of(message); }
    base::Status check() const { return check_message(message).status(); }
    base::Status run(shared::Runner& runner);
    base::Result<bool> compute_vectors();
    bool may_write() const;
    bool can_be_left() const;
    // A cluster would copy again, and so discard what was written to the first copy.
    bool can_repeat() const {
        const base::Result<std::string_view> name = title();
        return !name.ok() || *name != "copy_collection";
    }
    void arguments(auto& wire) {
        wire.number(message.encoding);
        wire.number(message.size);
        wire.array(message.data, message.size);
        wire.number(with_reply);
        pass_blobs(wire);
        texts.arguments(wire);
    }
    void results(auto& wire) {
        texts.results(wire);
        if (!texts.are_missing) pass_buffer(wire, reply);
    }

  private:
    void pass_blobs(shared::Writer& out) const;
    void pass_blobs(shared::Reader& in);
};

struct CallRest {
    const char* method = nullptr;
    const char* path = nullptr;
    const char* query = nullptr;
    const char* body = nullptr;
    size_t body_bytes = 0;
    int32_t status = 0;
    Buffer reply = {};
    TextVectors texts = {};

    std::string_view title() const;
    std::string_view json() const { return {body, body_bytes}; }
    base::Status check() const;
    base::Status run(shared::Runner& runner);
    base::Result<bool> compute_vectors();
    bool may_write() const;
    bool can_repeat() const;
    void arguments(auto& wire) {
        wire.text(method);
        wire.text(path);
        wire.text(query);
        wire.number(body_bytes);
        wire.array(body, body_bytes);
        texts.arguments(wire);
    }
    void results(auto& wire) {
        texts.results(wire);
        if (texts.are_missing) return;
        wire.number(status);
        pass_buffer(wire, reply);
    }
};

struct BackUp {
    const char* path = nullptr;  // absolute: another process may have another working directory
    const char* collection = nullptr;
    const char* key = nullptr;
    bool with_progress = false;
    grape_backup_fn report = nullptr;
    void* report_ctx = nullptr;

    static std::string_view title() { return remote::kBackUp; }
    base::Result<engine::backup::BackupOptions> options() const;
    base::Status run(shared::Runner& runner) const;
    bool may_write() const { return true; }  // the copy
    bool progress(uint64_t done, uint64_t total) const {
        return report == nullptr || report(report_ctx, done, total) == 0;
    }
    void arguments(auto& wire) {
        wire.text(path);
        wire.text(collection);
        wire.text(key);
        wire.number(with_progress);
    }
};

struct CheckHealth {
    int32_t level = 0;
    Buffer report = {};

    static std::string_view title() { return remote::kHealth; }
    base::Status run(shared::Runner& runner);
    void arguments(auto&) {}
    void results(auto& wire) {
        wire.number(level);
        pass_buffer(wire, report);
    }
};

struct RestoreCollection {
    const char* source = nullptr;  // absolute
    const char* key = nullptr;
    const char* collection = nullptr;
    const char* new_name = nullptr;
    bool replaces = true;

    static std::string_view title() { return "restore_collection"; }
    base::Status check() const;
    base::Status run(shared::Runner& runner) const;
    bool may_write() const { return true; }
    bool can_repeat() const { return false; }
    void arguments(auto& wire) {
        wire.text(source);
        wire.text(key);
        wire.text(collection);
        wire.text(new_name);
        wire.number(replaces);
    }
};

// Runs a call whose request can contain texts.
template <typename Function>
base::Status perform_with_texts(const grape_db* db, OperationOf<Function>& operation) {
    GRAPE_ASSIGN(const Call call, Call::enter(db));
    return run_with_texts(call.session(), call.models(), operation);
}

}  // namespace grape::capi
