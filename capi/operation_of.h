// The calls of grape.h that work on a database are structs with their arguments and results, such
// as Search. A function of the C ABI fills one and passes it to perform(), which runs it on the
// open database. If another process has the database open, the arguments are sent there, the same
// run() is called in that process, and the results are sent back.
//
// Such a struct is listed in AllCalls and has these members:
//
//   title()           the request that it runs, or the name of its own path on a server
//   json(), points()  see shared::Operation; missing if there are none
//   run(runner)       checks the arguments, runs the call and sets the results
//   arguments(wire)   passes the arguments to a shared::Writer or from a shared::Reader
//   results(wire)     the same for the results; missing if there are none
//   may_write()       whether the call may change the database or write a copy; missing if it never
//                     does
//   check()           returns an error if the arguments cannot be sent, for example because a
//                     pointer is NULL; missing if they always can
//   progress(...)     only of a backup
//
// Not thread-safe: a struct belongs to one call.
#pragma once

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "capi/buffer.h"
#include "capi/handle.h"
#include "capi/shared/operation.h"

namespace grape::capi {

template <typename... Functions>
struct CallList {
    // The place in the list, from 1, names the type in messages. Servers of other versions rely on
    // it, and on the arguments and results of each type: add new types only at the end.
    template <typename Function>
    static constexpr uint32_t number_of() {
        static_assert((std::is_same_v<Function, Functions> || ...));
        constexpr bool is_it[] = {std::is_same_v<Function, Functions>...};
        return static_cast<uint32_t>(std::ranges::find(is_it, true) - is_it) + 1;
    }
};
using AllCalls =
    CallList<struct CreateCollection, struct DeleteCollection, struct Upsert, struct DeletePoints,
             struct Search, struct Get, struct Count, struct Flush, struct SendRequest,
             struct CallRest, struct BackUp, struct CheckHealth, struct RestoreCollection>;

inline void pass_buffer(shared::Writer& out, Buffer& buffer) {
    out.string(buffer.bytes());
}
inline void pass_buffer(shared::Reader& in, Buffer& buffer) {
    std::string_view bytes;
    in.string(bytes);
    give_buffer(buffer.get(), std::string(bytes));
}

template <typename Function>
class OperationOf final : public shared::Operation {
  public:
    template <typename... Arguments>
    explicit OperationOf(Arguments&&... arguments) : call{std::forward<Arguments>(arguments)...} {}

    Function call;

    uint32_t number() const override { return AllCalls::number_of<Function>(); }
    base::Result<std::string_view> name() const override { return call.title(); }
    std::string_view json() const override {
        if constexpr (requires { call.json(); }) return call.json();
        return {};
    }
    std::optional<uint64_t> points() const override {
        if constexpr (requires { call.texts; }) return std::nullopt;
        if constexpr (requires { call.points(); }) return call.points();
        return 0;
    }
    base::Status check() const override {
        if constexpr (requires { call.check(); }) return call.check();
        return {};
    }
    bool may_write() const override {
        if constexpr (requires { call.may_write(); }) return call.may_write();
        return false;
    }
    bool can_be_left() const override {
        if constexpr (requires { call.can_be_left(); }) return call.can_be_left();
        return !may_write();
    }
    bool can_repeat() const override {
        if constexpr (requires { call.can_repeat(); }) return call.can_repeat();
        return true;
    }
    base::Status run(shared::Runner& runner) override { return call.run(runner); }
    bool has_progress() const override {
        return requires {
            call.progress(0, 0);
        };
    }
    bool report(uint64_t done, uint64_t total) override {
        if constexpr (requires { call.progress(done, total); }) return call.progress(done, total);
        return true;
    }
    void write_arguments(shared::Writer& out) override { call.arguments(out); }
    void read_arguments(shared::Reader& in) override { call.arguments(in); }
    void write_results(shared::Writer& out) override { pass_results(out); }
    void read_results(shared::Reader& in) override { pass_results(in); }

  private:
    void pass_results(auto& wire) {
        if constexpr (requires { call.results(wire); }) call.results(wire);
    }
};

// Runs the operation on the database of the handle.
inline base::Status perform(const grape_db* db, shared::Operation& operation) {
    GRAPE_ASSIGN(const Call call, Call::enter(db));
    shared::Stopper stopper(call.session());
    return call.session().run(operation, stopper);
}

// Creates the operation with this number, without arguments. Returns null if there is none.
std::unique_ptr<shared::Operation> make_operation(uint32_t number);

}  // namespace grape::capi
