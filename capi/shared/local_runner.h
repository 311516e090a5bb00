// LocalRunner: runs operations on a database that this process has open, without any restriction.
// Not thread-safe: belongs to one call.
#pragma once

#include <utility>

#include "capi/shared/operation.h"
#include "core/request/validate.h"

namespace grape::capi::shared {

class LocalRunner final : public Runner {
  public:
    // The process that has made the call: this one, or another one that shares the database.
    enum class Caller : uint8_t { owner, guest };
    // Receives the progress of a backup. Returns false to cancel it.
    using Progress = std::function<bool(uint64_t done, uint64_t total)>;

    LocalRunner(engine::Database& database, Caller caller, request::WriteOptions defaults,
                Progress progress, index::Interrupt* interrupt = nullptr)
        : Runner(std::move(defaults), interrupt),
          database_(database),
          progress_(std::move(progress)),
          is_local_(caller == Caller::owner) {}

    base::MemoryHold hold_memory() const override { return database_.hold_memory(); }
    bool computes(const embed::Documents&) const override { return false; }
    base::Result<request::Bm25Texts> bm25_texts(const std::string& collection,
                                                const std::string& vector) override {
        return database_.bm25_texts(collection, vector);
    }
    void warn_once(const std::string& message) override { database_.warn_once(message); }
    rest::HttpReply respond(const rest::HttpRequest& request, const RunRequest& run) override {
        is_local_ = false;  // the program may pass on the requests of its clients
        const auto keys = [this](const std::string& name) { return database_.shard_keys(name); };
        return rest::respond(request, {run, keys});
    }
    base::Result<engine::Health> health() override { return database_.health(); }
    base::Status back_up(engine::backup::BackupOptions options, bool with_progress) override {
        if (with_progress) options.progress = progress_;
        return database_.back_up(options);
    }
    base::Status restore_collection(const engine::OpenOptions& source,
                                    engine::RestoreOptions options) override {
        GRAPE_TRY(request::check_new_collection_name(options.to, "new_name"));
        options.check = [this] { return check_interrupt(); };
        return database_.restore_collection(source, options);
    }

  private:
    base::Result<reply::Reply> execute_as_is(request::Request& request,
                                             index::Interrupt* interrupt) override {
        request.is_local = is_local_;
        return database_.execute(request, nullptr, interrupt);
    }

    engine::Database& database_;
    const Progress progress_;
    bool is_local_;
};

}  // namespace grape::capi::shared
