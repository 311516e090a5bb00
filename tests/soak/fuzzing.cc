// The part `fuzz`: runs one libFuzzer target for some seconds, with the same folders as `./dev
// fuzz`. The working directory must be the root of the source tree.
#include <algorithm>
#include <cstdio>
#include <cstdlib>

#include "core/base/file.h"
#include "tests/soak/parts.h"
#include "tests/soak/tally.h"

namespace grape::soak {

void run_fuzzer(const Job& job) {
    constexpr std::string_view kPrefix = "fuzz_", kExecutions = "stat::number_of_executed_units:";
    auto targets = base::list_directory(job.fuzzers + "/fuzz", nullptr);
    if (!targets.ok()) return report(Finding::crashed, targets.status().message());
    std::erase_if(*targets, [&](const std::string& name) {
        return !name.starts_with(kPrefix) || name.find('.') != std::string::npos;
    });
    if (targets->empty()) return report(Finding::crashed, "no fuzz targets in " + job.fuzzers);
    std::ranges::sort(*targets);
    const std::string& target = (*targets)[job.seed % targets->size()];
    if (job.first_case != 0 || !begin_case(0, target)) return;
    const std::string command =
        base::cat("corpus=$PWD/fuzz/corpus/", target.substr(kPrefix.size()), "; cd '", job.fuzzers,
                  "' && t=", target,
                  " && mkdir -p found/$t failing/$t && { [ -d \"$corpus\" ] || corpus=found/$t; } "
                  "&& fuzz/$t -seed=",
                  job.seed + 1, " -max_total_time=10 -timeout=20 -verbosity=0 -print_final_stats=1",
                  " -artifact_prefix=failing/$t/ found/$t \"$corpus\" 2>&1");
    FILE* const output = ::popen(command.c_str(), "r");
    if (output == nullptr) return report(Finding::crashed, "cannot start " + target);
    std::string summary;
    for (char line[500]; std::fgets(line, sizeof(line), output) != nullptr;) {
        const std::string_view text = line;
        if (text.starts_with("SUMMARY")) summary = text;
        if (!text.starts_with(kExecutions)) continue;
        add_count("fuzz_executions", std::strtoull(line + kExecutions.size(), nullptr, 10));
    }
    if (::pclose(output) == 0) return;
    report(summary.find("leaked") == std::string::npos ? Finding::crashed : Finding::leaked,
           base::cat("the input is in ", job.fuzzers, "/failing/", target, "; ", summary));
}

}  // namespace grape::soak
