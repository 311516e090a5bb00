// The part `faults`: the n-th call of each group of functions fails once during an operation, for
// each n. A seed selects the operation and whether the database is encrypted. A case is the group
// times 1,000,000, plus n. A run without a fault provides the expected reply and content.
#include <errno.h>
#include <unistd.h>

#include <optional>
#include <tuple>

#include "core/base/file.h"
#include "tests/attack/failing_calls.h"
#include "tests/soak/image.h"
#include "tests/soak/operations.h"
#include "tests/soak/parts.h"
#include "tests/soak/tally.h"

namespace grape::soak {
namespace {

constexpr size_t kLeakedDescriptorsMax = 40;
constexpr uint64_t kCasesPerGroup = 1'000'000;
constexpr struct {
    call_group group;
    const char* name;
    int error;
} kGroups[] = {{CALLS_WRITE, "write", ENOSPC},      {CALLS_SYNC, "sync", EIO},
               {CALLS_OPEN, "open", EMFILE},        {CALLS_NAME, "name", EIO},
               {CALLS_READ, "read", EIO},           {CALLS_MAP, "map", ENOMEM},
               {CALLS_ALLOC, "allocation", ENOMEM}, {CALLS_THREAD, "thread", EAGAIN},
               {CALLS_LOCK, "lock", ENOLCK},        {CALLS_STAT, "stat", EIO}};

size_t count_entries(const std::string& folder) {
    const auto names = base::list_directory(folder, nullptr);
    return names.ok() ? names->size() : 0;
}

struct Descriptors {
    size_t of_store = 0, others = 0;
};

Descriptors count_descriptors() {
    Descriptors out;
    const auto names = base::list_directory("/proc/self/fd", nullptr);
    for (const std::string& name : *names) {
        char target[300] = "";
        if (::readlink(("/proc/self/fd/" + name).c_str(), target, sizeof(target) - 1) < 0) continue;
        ++(std::string_view(target).find("/store/") == std::string_view::npos ? out.others
                                                                              : out.of_store);
    }
    return out;
}

class Faults {
  public:
    Faults(const Job& job, Operation operation, std::string key)
        : job_(job),
          operation_(std::move(operation)),
          key_(std::move(key)),
          path_(job.folder + "/case/db") {}
    void run();

  private:
    using Kind = Operation::Kind;
    struct Outcome {
        grape_status status = GRAPE_OK;
        std::string message, reply;
        bool has_failed_call = false;
    };

    bool is_any(std::initializer_list<Kind> kinds) const {
        return std::ranges::count(kinds, operation_.kind) != 0;
    }
    void prepare();
    std::string in_transaction(std::string request) const;
    Outcome execute(call_group group, int error, uint64_t n);
    void learn_expected();
    void check_reply(const Outcome& outcome, call_group group) const;
    void check_content(const Outcome& outcome, const Content& got, const char* when) const;
    void check_database(const Outcome& outcome);
    void check_reopened(const Outcome& outcome, grape_status mark);
    void check_copy(const Outcome& outcome, call_group group) const;
    void check_leaks();
    void run_case(int error, uint64_t n, const char* name);

    const Job& job_;
    const Operation operation_;
    const std::string key_, path_;
    Image base_;
    std::optional<Client> client_;
    uint64_t transaction_ = 0;
    Content before_, after_;
    std::string reply_;
    Descriptors descriptors_;
    const size_t threads_ = count_entries("/proc/self/task");  // an emulator has one of its own
    call_group group_ = CALLS_NONE;
    bool has_more_calls_ = false, needs_new_process_ = false;
};

std::string Faults::in_transaction(std::string request) const {
    if (transaction_ != 0)
        request.insert(request.size() - 1, base::cat(", \"transaction\": ", transaction_));
    return request;
}

void Faults::prepare() {
    client_.emplace(path_, key_);
    write_image(operation_.kind == Kind::create ? Image() : base_, job_.folder + "/case");
    if (operation_.kind >= Kind::open) return;
    engine::snapshot::Sizes sizes = tiny_sizes();
    if (operation_.kind == Kind::background) sizes.flush_vector_bytes = 1;
    sizes.small_shard_bytes = 50;  // so that `marks` gets no files
    client_->open_with(sizes, operation_.kind == Kind::background);
    transaction_ = 0;
    for (const std::string& request : operation_.before) {
        const base::JsonValue result = client_->require(in_transaction(request));
        if (request.starts_with("{\"begin"))
            transaction_ = result.find("transaction")->as_unsigned();
    }
}

Faults::Outcome Faults::execute(call_group group, int error, uint64_t n) {
    Call call{*client_, job_.folder + "/case/copy", job_.new_key,
              in_transaction(operation_.request)};
    Outcome out;
    start_failing(group, error, static_cast<long>(n), 0);
    out.status = operation_.run(call);
    // The flush waits for the background work; its own result does not matter.
    if (operation_.kind == Kind::background) std::ignore = grape_flush(client_->db(), nullptr);
    out.has_failed_call = static_cast<uint64_t>(stop_failing()) >= n;
    out.message = out.status == GRAPE_OK
                      ? "GRAPE_OK"
                      : base::cat(grape_status_name(out.status), " ", client_->message());
    if (call.reply.data != nullptr) out.reply.assign(call.reply.data, call.reply.size);
    grape_buffer_release(&call.reply);
    out.reply = out.reply.substr(0, out.reply.rfind("\"time\":"));
    for (const uint64_t number : call.numbers) out.reply += base::cat(" ", number);
    for (const std::string& request : operation_.after) {
        const base::Status status = client_->ask(in_transaction(request)).status();
        if (out.status == GRAPE_OK) out.status = static_cast<grape_status>(status.code());
    }
    return out;
}

void Faults::learn_expected() {
    client_.emplace(path_, key_);
    write_image({}, job_.folder + "/case");
    create_for_operations(*client_);
    if (is_any({Kind::open, Kind::salvage})) client_->close_without_flush();
    client_.reset();
    base_ = read_image(job_.folder + "/case");
    prepare();
    if (client_->db() == nullptr) client_->open_with({});
    before_ = client_->content();
    prepare();
    const Outcome outcome = execute(CALLS_NONE, 0, 1);
    if (outcome.status != GRAPE_OK)
        report(Finding::silently_wrong, "without a fault: " + outcome.message);
    reply_ = outcome.reply;
    client_.emplace(path_, operation_.kind == Kind::change_key ? job_.new_key : key_);
    client_->open_with({});
    after_ = client_->content();
    client_.reset();
    descriptors_ = count_descriptors();
}

// `verify` may report a file that it could not read.
void Faults::check_reply(const Outcome& outcome, call_group group) const {
    const bool is_fixed =
        is_any({Kind::read, Kind::first_read}) ||
        (operation_.kind == Kind::verify && (group == CALLS_ALLOC || !outcome.has_failed_call));
    if (is_fixed && outcome.status == GRAPE_OK && outcome.reply != reply_) {
        report(Finding::silently_wrong,
               base::cat("the reply is ", outcome.reply, ", not ", reply_));
    }
    if (outcome.status == GRAPE_E_INTERNAL || outcome.status == GRAPE_E_CORRUPT ||
        outcome.status == GRAPE_E_NOT_FOUND) {
        report(Finding::silently_wrong, "a misleading error: " + outcome.message);
    }
}

void Faults::check_content(const Outcome& outcome, const Content& got, const char* when) const {
    const bool is_unknown = outcome.status == GRAPE_E_UNKNOWN_OUTCOME;
    const std::string differs = difference(outcome.status == GRAPE_OK ? after_ : before_, got);
    if (differs.empty() || (is_unknown && difference(after_, got).empty())) return;
    const bool is_lost = outcome.status == GRAPE_OK && difference(before_, got).empty();
    report(is_lost ? Finding::lost : Finding::silently_wrong,
           base::cat("after ", outcome.message, ", ", when, ": ", differs));
}

// The handle may refuse requests after a fault. But if it acknowledges a later write, that write
// must be durable.
void Faults::check_database(const Outcome& outcome) {
    grape_status mark = GRAPE_E_CLOSED;
    if (client_ && client_->db() != nullptr) {
        check_content(outcome, client_->content(), "before closing");
        mark = static_cast<grape_status>(client_->ask(upsert_of("marks", 1, 1)).status().code());
    }
    client_.reset();
    check_reopened(outcome, mark);
    client_.reset();
    check_leaks();
}

void Faults::check_reopened(const Outcome& outcome, grape_status mark) {
    const bool has_new_key = operation_.kind == Kind::change_key && outcome.status == GRAPE_OK;
    const uint64_t flags =
        GRAPE_OPEN_NO_BACKGROUND | (operation_.kind == Kind::create ? 0 : GRAPE_OPEN_MUST_EXIST);
    grape_status status = client_.emplace(path_, has_new_key ? job_.new_key : key_).open(flags);
    if (status == GRAPE_E_KEY && operation_.kind == Kind::change_key &&
        outcome.status == GRAPE_E_UNKNOWN_OUTCOME) {
        status = client_.emplace(path_, job_.new_key).open(flags);
    }
    const auto cannot = [&](const std::string& why) {
        report(Finding::unopenable, base::cat("after ", outcome.message, ": ", why));
    };
    if (status != GRAPE_OK) return cannot(client_->message());
    Content got = client_->content();
    if (!got.errors.empty()) return cannot(got.errors.begin()->second);
    if (const auto marks = got.collections.find("marks"); marks != got.collections.end()) {
        const bool has_mark = !std::exchange(marks->second.points, {}).empty();
        if (mark == GRAPE_OK && !has_mark) report(Finding::lost, "the next write is missing");
        if (mark != GRAPE_OK && mark != GRAPE_E_UNKNOWN_OUTCOME && has_mark) {
            report(Finding::silently_wrong, "the next write was refused, but is there");
        }
    }
    check_content(outcome, got, "after reopening");
    const base::Result<std::string> problems = client_->verify();
    if (!problems.ok() || !problems->empty())
        return cannot("verify: " + (problems.ok() ? *problems : client_->message()));
    if (client_->close() != GRAPE_OK) cannot("close: " + client_->message());
}

// Salvage may treat a file that it cannot read as damaged, but must then report it.
void Faults::check_copy(const Outcome& outcome, call_group group) const {
    if (outcome.status != GRAPE_OK && outcome.status != GRAPE_E_UNKNOWN_OUTCOME) {
        if (count_entries(job_.folder + "/case") == 1) return;
        return report(Finding::leaked, "a part of the copy remains after " + outcome.message);
    }
    Client copy(job_.folder + "/case/copy", key_);
    if (copy.open() != GRAPE_OK) return report(Finding::unopenable, "the copy: " + copy.message());
    const Content got = copy.content();
    if (got == before_) return;
    const bool has_problems = operation_.kind == Kind::salvage && outcome.status == GRAPE_OK &&
                              !outcome.reply.starts_with("{\"problems\":[]");
    if (has_problems && group != CALLS_ALLOC && wrong_point(before_, got).empty()) return;
    report(Finding::silently_wrong,
           base::cat("the copy differs: ", difference(before_, got), "; ", outcome.reply));
}

// If memory runs out inside LevelDB, Grape abandons the store with its descriptors
// (storage/stores/leveldb_store.cc). This known leak has a count of its own.
void Faults::check_leaks() {
    const Descriptors now = count_descriptors();
    const Descriptors before = std::exchange(descriptors_, now);
    if (now.others > before.others) report(Finding::leaked, "a descriptor");
    if (now.of_store > before.of_store) {
        if (group_ == CALLS_ALLOC) {
            add_count("abandoned_stores");
        } else {
            report(Finding::leaked, "a descriptor of the store");
        }
        needs_new_process_ = now.of_store > kLeakedDescriptorsMax;
    }
    // The kernel removes a thread from /proc a little after it was joined.
    for (const double end = now_seconds() + 5; count_entries("/proc/self/task") > threads_;
         ::usleep(50)) {
        if (now_seconds() > end) return report(Finding::leaked, "a thread");
    }
}

// A read runs first without a fault, so that each case finds the same caches.
void Faults::run_case(int error, uint64_t n, const char* name) {
    const bool keeps_handle = is_any({Kind::read, Kind::statistics, Kind::verify});
    if (!keeps_handle || !client_) {
        prepare();
        if (keeps_handle) execute(CALLS_NONE, 0, 1);
    }
    const Outcome outcome = execute(group_, error, n);
    has_more_calls_ = outcome.has_failed_call;
    if (has_more_calls_) {
        add_count("faults");
        add_count(base::cat("faults: ", name));
    }
    if (group_ == CALLS_ALLOC && n == 1 && !has_more_calls_) {
        report(Finding::undetected, "no allocation has failed");
    }
    check_reply(outcome, group_);
    if (is_any({Kind::backup, Kind::salvage})) check_copy(outcome, group_);
    if (keeps_handle && has_more_calls_) {
        const Outcome next = execute(CALLS_NONE, 0, 1);
        check_reply(next, group_);
        const bool is_varying = operation_.kind == Kind::statistics;
        if (next.status == GRAPE_OK && (is_varying || next.reply == reply_)) return;
    }
    check_database(outcome);
}

void Faults::run() {
    learn_expected();
    for (const auto& [group, name, error] : kGroups) {
        const uint64_t base = group * kCasesPerGroup;
        if (job_.first_case >= base + kCasesPerGroup) continue;
        const std::string label =
            base::cat(operation_.name, key_.empty() ? ", " : ", encrypted, ", name);
        group_ = group;
        has_more_calls_ = true;
        for (uint64_t n = job_.first_case > base ? job_.first_case - base : 1; has_more_calls_;
             n += job_.step) {
            if (!begin_case(base + n, label)) return;
            const uint64_t findings = number_of_findings();
            run_case(error, n, name);
            const bool has_finding = number_of_findings() != findings;
            if (!has_finding && !needs_new_process_) continue;
            client_.reset();
            if (has_finding) keep_image(read_image(job_.folder + "/case"), job_.keep);
            // Pause, so that the next case has a new process without the leaks of this one.
            position().number = has_more_calls_ ? base + n + job_.step : base + kCasesPerGroup;
            position().is_paused = true;
            return;
        }
    }
}

}  // namespace

uint64_t seeds_of_fault_pass() {
    return 2 * all_operations().size();
}

void run_faults(const Job& job) {
    const std::vector<Operation> operations = all_operations();
    const Operation& operation = operations[job.seed / 2 % operations.size()];
    const bool is_encrypted = job.seed % 2 == 1;
    if (operation.kind == Operation::Kind::change_key && !is_encrypted) return;
    Faults(job, operation, is_encrypted ? job.key : "").run();
}

}  // namespace grape::soak
