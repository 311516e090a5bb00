// LocalModels: runs the models `local` and `local:NAME` in a process of the Python package, which
// starts at the first text and again after it has ended. Each request to it and each answer is a
// line of JSON; see _serve() in grapedb/embedders.py.
//
// Thread-safe. Calls take turns for each batch, and only the call with the turn uses the process.
#pragma once

#include <sys/types.h>

#include <list>
#include <set>
#include <span>
#include <string>

#include "core/base/mutex.h"
#include "core/embed/embedder.h"
#include "net/server/settings/settings.h"

namespace grape::net::server::call {

class LocalModels {
  public:
    static constexpr std::string_view default_model = "local";

    // The settings must outlive this object.
    explicit LocalModels(const settings::Settings& settings) : settings_(settings) {}
    ~LocalModels() { end_process(); }
    LocalModels(const LocalModels&) = delete;
    LocalModels& operator=(const LocalModels&) = delete;

    // Always false unless the Python package has started the server.
    bool has(std::string_view model) const;
    base::Result<std::vector<embed::Vector>> embed(const embed::Texts& texts);

  private:
    class Turn;

    base::Status start_process();
    void end_process();
    // Returns the answer to the last request, or "" if there is none to wait for.
    base::Result<std::string> receive(const embed::CheckStop& check_stop);
    base::Result<std::string> ask(std::span<const std::string_view> batch,
                                  const embed::Texts& call);

    const settings::Settings& settings_;
    pid_t process_ = 0;
    int socket_ = -1;
    // A stopped call leaves its request to the next one, so that a download can go on.
    std::string unsent_, received_;
    bool owes_answer_ = false;
    std::string asked_model_;
    uint64_t asked_us_ = 0;
    std::set<std::string> loaded_models_;  // the process has answered for them

    base::Mutex mutex_;
    base::Condition turn_ended_;
    std::list<const Turn*> queues_[2] GRAPE_GUARDED_BY(mutex_);  // by role
    size_t last_role_ GRAPE_GUARDED_BY(mutex_) = 0;
    bool is_in_use_ GRAPE_GUARDED_BY(mutex_) = false;
};

}  // namespace grape::net::server::call
