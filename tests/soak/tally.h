// The counts and findings of a soak run, and the position of the running part. They are kept in
// shared memory, so that they survive the crash of a child process. Only one process and thread
// uses them at a time.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace grape::soak {

enum class Finding : uint8_t {
    lost,            // acknowledged or undamaged data is missing
    silently_wrong,  // a wrong answer without an error
    crashed,         // also a hang
    unopenable,      // also if it opens, but cannot be read, verified or closed
    leaked,          // a descriptor, a thread or a directory
    undetected       // damage that nothing reported
};
inline constexpr const char* kFindingNames[] = {"lost",       "silently_wrong", "crashed",
                                                "unopenable", "leaked",         "undetected"};

// Adds to a count. A name with a colon is a detail of the count before the colon.
void add_count(std::string_view name, uint64_t amount = 1);
uint64_t count_of(std::string_view name);
std::map<std::string, uint64_t> all_counts();

// Prints and counts a finding of the running case.
void report(Finding finding, std::string_view text);
uint64_t number_of_findings();
// The texts of the first findings.
void keep_finding_text(std::string_view text);
std::vector<std::string> finding_texts();

// What a child process is asked to do, and how far it has come.
struct Position {
    char part[16];
    uint64_t seed;
    uint64_t number;  // of the running case; after a pause, of the next one
    bool is_in_case;  // false while a part prepares its cases
    bool is_paused;   // the seed has more cases
    char label[200];  // describes the running case
    // The limits at which begin_case() pauses.
    double end_seconds;
    char counter[32];
    uint64_t count_max, number_max;
};
Position& position();
double now_seconds();

// Announces a case, and restarts the timer that detects hangs. Returns false if the part must
// pause.
bool begin_case(uint64_t number, std::string_view label);
// Announces work that belongs to no case. After a crash in it, the rest of the seed is skipped.
void begin_preparation(std::string_view label);

}  // namespace grape::soak
