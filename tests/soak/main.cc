// The soak test: crashes, failing calls, damaged files, kills and fuzzing. docs/testing.md explains
// it. This process only schedules the parts; each seed runs in a child process.
#include <sys/wait.h>
#include <unistd.h>

#include <cmath>
#include <cstdio>
#include <cstring>
#include <fstream>
#include <random>
#include <sstream>

#include "core/base/json.h"
#include "tests/soak/image.h"
#include "tests/soak/parts.h"
#include "tests/soak/tally.h"
#include "tests/support/temporary_directory.h"

namespace grape::soak {
namespace {

constexpr const char* kUsage = R"(usage: soak [OPTION...]

  --minutes N      stop after N minutes (default: 1, or no limit with --count, --seeds or --seed)
  --out FILE.json  add the results to this file, and continue where its last run stopped
  --part NAME      run only crashes, faults, flips, bytes, kills or fuzz
  --count N        with --part: stop after N more crash points, faults, flips, kills or executions
  --seeds N        with --part: stop after N seeds; `--part faults --seeds pass` fails each call once
  --seed N         with --part: begin with this seed, and run only this one unless a limit is given
  --case N         with --seed: run only this case
  --step N         make only every N-th call fail
  --stop           stop at the first seed with a finding
  --keep FOLDER    copy the files of findings to this folder
  --fuzzers FOLDER the build folder of the fuzz targets; without it, there is no fuzzing
)";

constexpr uint64_t kFirstSeedMax = 1'000'000;

struct Part {
    const char* name;
    const char* counter;
    void (*run)(const Job& job);
    double share;  // of the time
    uint64_t seed = 0, next_case = 0;
    double seconds = 0;  // in this run
    uint64_t cases = 0;  // in this run
    bool has_failed = false;
};

using Arguments = std::map<std::string, std::string>;

class Soak {
  public:
    explicit Soak(Arguments arguments) : arguments_(std::move(arguments)) {}
    // Returns the exit code.
    int run();

  private:
    bool has(const char* name) const { return arguments_.contains(name); }
    std::string text(const char* name) const { return has(name) ? arguments_.at(name) : ""; }
    uint64_t number(const char* name, uint64_t otherwise) const {
        return has(name) ? std::strtoull(text(name).c_str(), nullptr, 10) : otherwise;
    }
    bool load();
    bool save() const;
    void run_seed(Part& part, double end_seconds);
    bool run_parts(const std::vector<Part*>& parts);
    Job make_job(const Part& part) const;

    const Arguments arguments_;
    const test::TemporaryDirectory directory_{true};
    std::vector<Part> parts_ = {{"crashes", "crash_points", run_crashes, 4},
                                {"faults", "faults", run_faults, 3},
                                {"flips", "flips", run_flips, 2},
                                {"bytes", "encrypted_bytes", run_bytes, 1},
                                {"kills", "kills", run_kills, 1},
                                {"fuzz", "fuzz_executions", run_fuzzer, 2}};
};

bool Soak::load() {
    for (const Part& part : parts_) add_count(part.counter, 0);
    for (const char* name : kFindingNames) add_count(name, 0);
    const std::ifstream file(text("--out"));
    if (!file) {
        // Each new run tests other cases. Every line of the output names its seed.
        std::random_device random;
        for (Part& part : parts_) part.seed = random() % kFirstSeedMax;
        return true;
    }
    std::ostringstream json;
    json << file.rdbuf();
    const base::Result<base::JsonValue> parsed = base::parse_json(json.str());
    if (!parsed.ok()) return false;
    const base::JsonValue *counts = parsed->find("counts"), *next = parsed->find("next"),
                          *texts = parsed->find("findings");
    if (counts == nullptr || next == nullptr || texts == nullptr) return false;
    for (const auto& [name, value] : counts->members()) add_count(name, value.as_unsigned());
    for (const base::JsonValue& each : texts->items()) keep_finding_text(each.as_string());
    for (Part& part : parts_) {
        const base::JsonValue* at = next->find(part.name);
        if (at == nullptr || at->find("seed") == nullptr || at->find("case") == nullptr)
            return false;
        part.seed = at->find("seed")->as_unsigned();
        part.next_case = at->find("case")->as_unsigned();
    }
    return true;
}

bool Soak::save() const {
    if (!has("--out")) return true;
    std::string json;
    base::JsonWriter out(json);
    out.begin_object().key("counts").begin_object();
    for (const auto& [name, value] : all_counts()) out.key(name).value(value);
    out.end_object().key("next").begin_object();
    for (const Part& part : parts_) {
        out.key(part.name).begin_object().key("seed").value(part.seed);
        out.key("case").value(part.next_case).end_object();
    }
    out.end_object().key("findings").begin_array();
    for (const std::string& each : finding_texts()) out.value(std::string_view(each));
    out.end_array().end_object();
    const std::string path = text("--out"), temporary = path + ".tmp";
    return (std::ofstream(temporary) << json << std::endl).good() &&
           std::rename(temporary.c_str(), path.c_str()) == 0;
}

// The keys are constant, so that the folders of --keep can be opened.
Job Soak::make_job(const Part& part) const {
    const std::string root = directory_.path() + "/job";
    write_image({{"work/", ""}, {"key", std::string(64, '1')}, {"new_key", std::string(64, '2')}},
                root);
    return {part.seed,      part.next_case,          std::max<uint64_t>(number("--step", 1), 1),
            root + "/work", "file:" + root + "/key", "file:" + root + "/new_key",
            text("--keep"), text("--fuzzers")};
}

// Runs the next seed of the part, until it ends, pauses or crashes.
void Soak::run_seed(Part& part, double end_seconds) {
    Position& at = position();
    std::snprintf(at.part, sizeof(at.part), "%s", part.name);
    std::snprintf(at.counter, sizeof(at.counter), "%s", part.counter);
    at.seed = part.seed;
    at.number = part.next_case;
    at.is_paused = at.is_in_case = false;
    at.end_seconds = end_seconds;
    const uint64_t findings = number_of_findings(), before = count_of(part.counter);
    const double begin = now_seconds();
    const Job job = make_job(part);
    std::fflush(stdout);
    const pid_t child = ::fork();
    if (child == 0) {
        begin_preparation("preparation");
        part.run(job);
        ::_exit(0);
    }
    int status = -1;
    if (child > 0) ::waitpid(child, &status, 0);
    if (status != 0) {
        const int signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
        report(Finding::crashed, signal == SIGALRM ? "it hangs"
                                 : signal != 0     ? ::strsignal(signal)
                                                   : "it has exited");
    }
    const double seconds = now_seconds() - begin;
    std::puts(base::cat(part.name, ": seed ", part.seed, ", from case ", part.next_case, ": ",
                        count_of(part.counter) - before, " in ", std::lround(seconds * 1000), " ms")
                  .c_str());
    const bool continues = status != 0 ? at.is_in_case : at.is_paused;
    part.next_case = continues ? at.number + (status != 0 ? 1 : 0) : 0;
    part.seed += continues ? 0 : 1;
    part.seconds += seconds;
    part.cases += count_of(part.counter) - before;
    part.has_failed |= number_of_findings() != findings;
    add_count(base::cat("milliseconds: ", part.name), static_cast<uint64_t>(seconds * 1000));
}

// Always runs the part that is furthest behind its share of the time.
bool Soak::run_parts(const std::vector<Part*>& parts) {
    constexpr double kSliceSecondsMax = 20, kSlicesMin = 12;
    const bool has_limit = has("--count") || has("--seeds") || has("--seed");
    const double seconds = has("--minutes") ? 60 * std::atof(text("--minutes").c_str())
                           : has_limit      ? HUGE_VAL
                                            : 60;
    const double end = now_seconds() + seconds,
                 slice = std::min(seconds / kSlicesMin, kSliceSecondsMax);
    Part& first = *parts.front();
    if (has("--seed")) {
        first.seed = number("--seed", 0);
        first.next_case = number("--case", 0);
    }
    const bool is_one_seed = has("--seed") && !has("--count") && !has("--minutes");
    const uint64_t seeds = text("--seeds") == "pass"
                               ? seeds_of_fault_pass()
                               : number("--seeds", is_one_seed ? 1 : UINT32_MAX);
    const uint64_t end_seed = first.seed + seeds;
    Position& at = position();
    at.count_max = has("--count") ? count_of(first.counter) + number("--count", 0) : UINT64_MAX;
    at.number_max = number("--case", UINT64_MAX);
    while (first.seed < end_seed && first.next_case <= at.number_max &&
           count_of(first.counter) < at.count_max) {
        Part& part = **std::ranges::min_element(
            parts, {}, [](const Part* each) { return each->seconds / each->share; });
        if (part.seconds > 0 && now_seconds() >= end) break;
        // A new database may differ a little, so a pass over its bytes pauses only if it must.
        const bool is_whole = parts.size() == 1 && part.run == run_bytes;
        run_seed(part, is_whole ? end : std::min(end, now_seconds() + slice));
        if (!save()) return false;
        if (has("--stop") && part.has_failed) break;
    }
    return true;
}

int Soak::run() {
    std::vector<Part*> parts;
    for (Part& part : parts_) {
        const bool can_run = part.run != run_fuzzer || has("--fuzzers");
        if (can_run && (!has("--part") || text("--part") == part.name)) parts.push_back(&part);
    }
    const bool needs_part = has("--count") || has("--seeds") || has("--seed");
    if (parts.empty() || (needs_part && !has("--part")) || (has("--case") && !has("--seed"))) {
        std::fputs(kUsage, stderr);
        return 2;
    }
    if (!load() || !save() || !run_parts(parts)) {
        std::fprintf(stderr, "--out: cannot read or write %s\n", text("--out").c_str());
        return 2;
    }
    for (const auto& [name, value] : all_counts()) {
        std::printf("  %-56s %10llu\n", name.c_str(), static_cast<unsigned long long>(value));
    }
    if (parts.size() == 1 && parts[0]->cases == 0) {
        std::puts("--part: no case has run");
        parts[0]->has_failed = true;
    }
    const auto failed = static_cast<size_t>(std::ranges::count_if(parts, &Part::has_failed));
    if (failed == 0 && number_of_findings() != 0) std::puts("--out: has findings of earlier runs");
    std::printf("%zu passed, %zu failed, 0 skipped\n", parts.size() - failed, failed);
    return failed == 0 && number_of_findings() == 0 ? 0 : 1;
}

}  // namespace
}  // namespace grape::soak

int main(int count, char** values) {
    using grape::soak::kUsage;
    grape::soak::Arguments arguments;
    for (int i = 1; i < count; ++i) {
        const std::string name = values[i];
        const bool is_flag = name == "--stop";
        const bool is_known =
            name.starts_with("--") && std::strstr(kUsage, ("\n  " + name + " ").c_str()) != nullptr;
        if (!is_known || (!is_flag && i + 1 == count)) {
            std::fputs(kUsage, stderr);
            return 2;
        }
        arguments[name] = is_flag ? "" : values[++i];
    }
    return grape::soak::Soak(std::move(arguments)).run();
}
