#include "net/server/call/local_models.h"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <system_error>

#include "core/base/check.h"
#include "core/base/clock.h"

namespace grape::net::server::call {

using base::Result;
using base::Status;

namespace {

constexpr int kLocalStepMs = 50;
constexpr size_t kLocalBatchMax = 32;  // a search waits for one batch of a write

Status cannot_start(const std::string& python, int error) {
    return Status::make_busy("cannot start ", python, ": ", std::generic_category().message(error));
}

Status read_local_answer(const std::string& line, size_t count, std::vector<embed::Vector>& out) {
    GRAPE_ASSIGN(const base::JsonValue answer, base::parse_json(line));
    if (const base::JsonValue* error = answer.find("invalid"))
        return Status(base::Code::invalid, error->as_string());
    if (const base::JsonValue* error = answer.find("failed"))
        return Status(base::Code::busy, error->as_string());
    if (answer.items().size() != count)
        return Status::make_io("Python has not returned ", count, " vectors");
    for (const base::JsonValue& row : answer.items()) {
        const auto floats = std::make_shared<std::vector<float>>();
        floats->reserve(row.items().size());
        for (const base::JsonValue& each : row.items())
            floats->push_back(static_cast<float>(each.as_real()));
        out.emplace_back(request::VectorData{floats->data(), vector::Datatype::f32,
                                             static_cast<uint32_t>(floats->size()), floats});
    }
    return {};
}

}  // namespace

// A place in the queue of a role, and then the right to use the process. The roles alternate.
class LocalModels::Turn {
  public:
    Turn(LocalModels& models, embed::Role role)
        : models_(models), role_(static_cast<size_t>(role)) {
        const base::MutexLock lock(models_.mutex_);
        models_.queues_[role_].push_back(this);
    }
    ~Turn() {
        const base::MutexLock lock(models_.mutex_);
        models_.queues_[role_].remove(this);
        if (is_taken_) models_.is_in_use_ = false;
        models_.turn_ended_.notify_all();
    }
    Turn(const Turn&) = delete;
    Turn& operator=(const Turn&) = delete;

    // Waits for a short time.
    bool try_to_take() {
        const base::MutexLock lock(models_.mutex_);
        is_taken_ = !models_.is_in_use_ && models_.queues_[role_].front() == this &&
                    (models_.last_role_ != role_ || models_.queues_[1 - role_].empty());
        if (is_taken_) {
            models_.is_in_use_ = true;
            models_.last_role_ = role_;
        } else {
            models_.turn_ended_.wait_for(models_.mutex_, std::chrono::milliseconds(kLocalStepMs));
        }
        return is_taken_;
    }

  private:
    LocalModels& models_;
    const size_t role_;
    bool is_taken_ = false;
};

bool LocalModels::has(std::string_view model) const {
    return !settings_.python.empty() && (model == default_model || model.starts_with("local:"));
}

// The process has a group of its own, so that Ctrl-C lets accepted requests finish. It ends with
// its input. Its progress bars would damage the log.
Status LocalModels::start_process() {
    GRAPE_DCHECK(process_ == 0 && !owes_answer_);
    int ends[2] = {};
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
        return cannot_start(settings_.python, errno);
    posix_spawn_file_actions_t files;
    posix_spawn_file_actions_init(&files);
    posix_spawn_file_actions_adddup2(&files, ends[1], STDIN_FILENO);
    posix_spawn_file_actions_addopen(&files, STDOUT_FILENO, "/dev/null", O_WRONLY, 0);
    posix_spawn_file_actions_adddup2(&files, STDOUT_FILENO, STDERR_FILENO);
    posix_spawnattr_t attributes;
    posix_spawnattr_init(&attributes);
    sigset_t none;
    sigemptyset(&none);
    posix_spawnattr_setsigmask(&attributes, &none);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETPGROUP);
    // -P keeps modules in the working directory from being run.
    const char* const words[] = {settings_.python.c_str(), "-P", "-c",
                                 "from grapedb.embedders import _serve; _serve()", nullptr};
    const int error = ::posix_spawnp(&process_, words[0], &files, &attributes,
                                     const_cast<char* const*>(words), environ);
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&files);
    ::close(ends[1]);
    socket_ = ends[0];
    if (error == 0) return {};
    process_ = 0;
    end_process();
    return cannot_start(settings_.python, error);
}

void LocalModels::end_process() {
    if (socket_ >= 0) ::close(std::exchange(socket_, -1));
    if (process_ != 0) {
        ::kill(process_, SIGKILL);
        while (::waitpid(process_, nullptr, 0) < 0 && errno == EINTR) continue;
    }
    process_ = 0;
    unsent_.clear();
    received_.clear();
    loaded_models_.clear();
    owes_answer_ = false;
}

Result<std::string> LocalModels::receive(const embed::CheckStop& check_stop) {
    std::array<char, 16u << 10> buffer = {};
    while (owes_answer_ && !received_.ends_with('\n')) {
        GRAPE_TRY(check_stop());
        const bool sends = !unsent_.empty();
        pollfd wanted = {socket_, static_cast<short>(sends ? POLLOUT : POLLIN), 0};
        if (::poll(&wanted, 1, kLocalStepMs) <= 0) continue;
        const ssize_t size =
            sends ? ::send(socket_, unsent_.data(), unsent_.size(), MSG_DONTWAIT | MSG_NOSIGNAL)
                  : ::recv(socket_, buffer.data(), buffer.size(), MSG_DONTWAIT);
        if (size < 0 && (errno == EAGAIN || errno == EINTR)) continue;
        if (size <= 0) {
            end_process();
        } else if (sends) {
            unsent_.erase(0, static_cast<size_t>(size));
        } else {
            received_.append(buffer.data(), static_cast<size_t>(size));
        }
    }
    owes_answer_ = false;
    return std::exchange(received_, "");
}

Result<std::string> LocalModels::ask(std::span<const std::string_view> batch,
                                     const embed::Texts& call) {
    std::string request;
    base::JsonWriter out(request);
    out.begin_array().value(call.model).value(call.role == embed::Role::query).begin_array();
    for (const std::string_view each : batch) out.value(each);
    out.end_array().end_array();
    request += '\n';

    const base::Clock& clock = base::Clock::system();
    const uint64_t timeout_us = settings_.embedder_timeout_s * 1'000'000;
    uint64_t end_us = clock.monotonic_us() + timeout_us;
    const embed::CheckStop check_stop = [&] {
        if (clock.monotonic_us() < end_us) return call.check_stop();
        return Status::make_busy(
            "has not answered within embedder.timeout_sec; a model may still be downloading, so "
            "try again");
    };
    // A search also counts its wait for the others.
    Turn turn(*this, call.role);
    while (!turn.try_to_take())
        GRAPE_TRY(call.role == embed::Role::query ? check_stop() : call.check_stop());
    if (call.role != embed::Role::query) end_us = clock.monotonic_us() + timeout_us;
    // A model that has answered before needs no download, so it hangs.
    if (owes_answer_ && loaded_models_.contains(asked_model_) &&
        clock.monotonic_us() >= asked_us_ + timeout_us)
        end_process();
    GRAPE_TRY(receive(check_stop).status());
    // An idle process may have been killed, so a second one gets a chance.
    for (int attempt = 0; attempt < 2; ++attempt) {
        if (process_ == 0) GRAPE_TRY(start_process());
        unsent_ = request;
        asked_model_ = call.model;
        asked_us_ = clock.monotonic_us();
        owes_answer_ = true;
        GRAPE_ASSIGN(std::string answer, receive(check_stop));
        if (answer.starts_with('[')) loaded_models_.insert(call.model);
        if (!answer.empty()) return answer;
    }
    return Status::make_busy(
        settings_.python,
        " has ended without an answer; it may lack memory or the package grapedb");
}

Result<std::vector<embed::Vector>> LocalModels::embed(const embed::Texts& texts) {
    GRAPE_DCHECK(has(texts.model));
    if (!texts.options.members().empty())
        return Status::make_unsupported("options: not supported by this model");
    std::vector<embed::Vector> out;
    for (std::span<const std::string_view> rest = texts.texts; !rest.empty();) {
        const size_t count = std::min(rest.size(), kLocalBatchMax);
        GRAPE_ASSIGN(const std::string answer, ask(rest.first(count), texts));
        GRAPE_TRY(read_local_answer(answer, count, out));
        rest = rest.subspan(count);
    }
    return out;
}

}  // namespace grape::net::server::call
