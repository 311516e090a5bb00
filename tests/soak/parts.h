// The parts of a soak run. Each function runs the cases of one seed, in a child process that has no
// other threads, and records its results with tally.h.
#pragma once

#include <cstdint>
#include <string>

namespace grape::soak {

struct Job {
    uint64_t seed = 0;
    uint64_t first_case = 0;
    uint64_t step = 1;    // of faults: only every step-th call fails
    std::string folder;   // empty, and deleted afterwards
    std::string key;      // for encrypted databases
    std::string new_key;  // another key
    std::string keep;     // if not empty, the files of findings are copied to this folder
    std::string fuzzers;  // the build folder of the fuzz targets
};

void run_crashes(const Job& job);
void run_faults(const Job& job);
// The faults of all operations have run once after this many seeds.
uint64_t seeds_of_fault_pass();
void run_flips(const Job& job);
// Flips each byte of an encrypted database, and checks only that the damage is detected.
void run_bytes(const Job& job);
void run_kills(const Job& job);
void run_fuzzer(const Job& job);

}  // namespace grape::soak
