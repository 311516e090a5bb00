// The simple calls, such as grape_search(), which take plain C arguments instead of messages. See
// operation_of.h for the members of these structs. Not thread-safe: each belongs to one call.
#pragma once

#include <vector>

#include "capi/operation_of.h"

namespace grape::capi {

struct CreateCollection {
    const char* name = nullptr;
    uint32_t dim = 0;
    int32_t distance = 0;
    uint32_t flags = 0;

    static std::string_view title() { return "create_collection"; }
    base::Status run(shared::Runner& runner) const;
    bool may_write() const { return true; }
    void arguments(auto& wire) {
        wire.text(name);
        wire.number(dim);
        wire.number(distance);
        wire.number(flags);
    }
};

struct DeleteCollection {
    const char* name = nullptr;

    static std::string_view title() { return "delete_collection"; }
    base::Status run(shared::Runner& runner) const;
    bool may_write() const { return true; }
    void arguments(auto& wire) { wire.text(name); }
};

struct Upsert {
    const char* collection = nullptr;
    const uint64_t* ids = nullptr;
    const float* vectors = nullptr;
    uint64_t count = 0;
    uint32_t dim = 0;
    const char* const* payloads = nullptr;
    std::vector<const char*> received = {};  // the payloads, if another process has sent them

    static std::string_view title() { return "upsert_points"; }
    std::string_view json() const;
    uint64_t points() const { return count; }
    base::Status check() const;
    base::Status run(shared::Runner& runner) const;
    bool may_write() const { return true; }
    void arguments(auto& wire) {
        wire.text(collection);
        wire.number(count);
        wire.number(dim);
        wire.array(ids, count);
        wire.array(vectors, count * dim);
        pass_payloads(wire);
    }

  private:
    void pass_payloads(shared::Writer& out) const;
    void pass_payloads(shared::Reader& in);
};

struct DeletePoints {
    const char* collection = nullptr;
    const uint64_t* ids = nullptr;
    uint64_t count = 0;

    static std::string_view title() { return "delete_points"; }
    base::Status check() const;
    base::Status run(shared::Runner& runner) const;
    bool may_write() const { return true; }
    void arguments(auto& wire) {
        wire.text(collection);
        wire.number(count);
        wire.array(ids, count);
    }
};

struct Search {
    const char* collection = nullptr;
    const float* vector = nullptr;
    uint32_t dim = 0;
    uint64_t limit = 0;
    const char* filter = nullptr;
    bool with_payloads = false;
    std::vector<uint64_t> ids = {};
    std::vector<float> scores = {};
    Buffer payloads = {};

    static std::string_view title() { return "query_points"; }
    std::string_view json() const { return filter != nullptr ? filter : ""; }
    base::Status check() const;
    base::Status run(shared::Runner& runner);
    void arguments(auto& wire) {
        wire.text(collection);
        wire.number(dim);
        wire.array(vector, dim);
        wire.number(limit);
        wire.text(filter);
        wire.number(with_payloads);
    }
    void results(auto& wire) {
        wire.list(ids);
        wire.list(scores);
        pass_buffer(wire, payloads);
    }
};

struct Get {
    const char* collection = nullptr;
    uint64_t id = 0;
    Buffer payload = {};

    static std::string_view title() { return "get_points"; }
    base::Status run(shared::Runner& runner);
    void arguments(auto& wire) {
        wire.text(collection);
        wire.number(id);
    }
    void results(auto& wire) { pass_buffer(wire, payload); }
};

struct Count {
    const char* collection = nullptr;
    const char* filter = nullptr;
    uint64_t count = 0;

    static std::string_view title() { return "count_points"; }
    std::string_view json() const { return filter != nullptr ? filter : ""; }
    base::Status run(shared::Runner& runner);
    void arguments(auto& wire) {
        wire.text(collection);
        wire.text(filter);
    }
    void results(auto& wire) { wire.number(count); }
};

struct Flush {
    static std::string_view title() { return "flush"; }
    base::Status run(shared::Runner& runner) const;
    void arguments(auto&) {}
};

// Checks the name of a collection and copies it to `out`. `field` names the argument in errors.
base::Status set_collection(const char* name, std::string_view field, std::string& out);
base::Result<reply::Reply> execute(shared::Runner& runner, request::RequestBody&& body);
base::Status check_alignment(const void* data, size_t alignment, std::string_view field);

}  // namespace grape::capi
