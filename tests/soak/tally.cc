#include "tests/soak/tally.h"

#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>

#include "core/base/status.h"

namespace grape::soak {
namespace {

constexpr unsigned kHangSeconds = 300;  // a case takes up to 20 s of CPU time
constexpr size_t kCountsMax = 256, kTextsMax = 100;

struct SharedTally {
    Position position;
    struct {
        char name[80];
        uint64_t value;
    } counts[kCountsMax];
    size_t used_counts;
    char texts[kTextsMax][1000];
    size_t used_texts;
};

// The first call must come before the first fork.
SharedTally& shared_tally() {
    static void* const memory = ::mmap(nullptr, sizeof(SharedTally), PROT_READ | PROT_WRITE,
                                       MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (memory == MAP_FAILED) std::abort();
    return *static_cast<SharedTally*>(memory);
}

template <size_t Size>
void copy_text(char (&to)[Size], std::string_view text) {
    to[text.copy(to, Size - 1)] = '\0';
}

}  // namespace

void add_count(std::string_view name, uint64_t amount) {
    SharedTally& tally = shared_tally();
    size_t at = 0;
    while (at < tally.used_counts && tally.counts[at].name != name) ++at;
    if (at == kCountsMax) std::abort();
    if (at == tally.used_counts) copy_text(tally.counts[tally.used_counts++].name, name);
    tally.counts[at].value += amount;
}

uint64_t count_of(std::string_view name) {
    const SharedTally& tally = shared_tally();
    for (size_t i = 0; i < tally.used_counts; ++i) {
        if (tally.counts[i].name == name) return tally.counts[i].value;
    }
    return 0;
}

std::map<std::string, uint64_t> all_counts() {
    const SharedTally& tally = shared_tally();
    std::map<std::string, uint64_t> out;
    for (size_t i = 0; i < tally.used_counts; ++i)
        out[tally.counts[i].name] = tally.counts[i].value;
    return out;
}

void report(Finding finding, std::string_view text) {
    const Position& at = position();
    const std::string name = kFindingNames[static_cast<size_t>(finding)];
    const std::string line =
        base::cat(name, ": --part ", std::string_view(at.part), " --seed ", at.seed, " --case ",
                  at.number, " (", std::string_view(at.label), "): ", text);
    std::printf("FOUND %s\n", line.c_str());
    std::fflush(stdout);
    add_count(name);
    keep_finding_text(line);
}

uint64_t number_of_findings() {
    uint64_t sum = 0;
    for (const char* name : kFindingNames) sum += count_of(name);
    return sum;
}

// Messages may quote damaged data, which would not be valid in a JSON file.
void keep_finding_text(std::string_view text) {
    SharedTally& tally = shared_tally();
    std::string printable(text);
    std::ranges::replace_if(
        printable, [](unsigned char each) { return each < ' ' || each > '~'; }, ' ');
    if (tally.used_texts < kTextsMax) copy_text(tally.texts[tally.used_texts++], printable);
}

std::vector<std::string> finding_texts() {
    const SharedTally& tally = shared_tally();
    return {tally.texts, tally.texts + tally.used_texts};
}

Position& position() {
    return shared_tally().position;
}

double now_seconds() {
    return std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch())
        .count();
}

// The time limit applies only after the first case, so that each child process makes progress.
bool begin_case(uint64_t number, std::string_view label) {
    static bool has_begun = false;
    Position& at = position();
    at.number = number;
    at.is_paused = number > at.number_max || count_of(at.counter) >= at.count_max ||
                   (has_begun && now_seconds() >= at.end_seconds);
    has_begun = true;
    begin_preparation(label);
    at.is_in_case = true;
    return !at.is_paused;
}

void begin_preparation(std::string_view label) {
    position().is_in_case = false;
    copy_text(position().label, label);
    ::alarm(kHangSeconds);
}

}  // namespace grape::soak
