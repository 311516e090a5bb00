// One simulated run: clients and operators use a cluster while faults happen. Then the faults stop,
// and the cluster must recover. The seed also decides which kinds of faults a run has, because some
// bugs are hidden by other faults.
#pragma once

#include "tests/simulation/oracle.h"

namespace grape::simulation {

// Throws Violation.
void run_scenario(uint64_t seed, uint64_t duration_ms, Counts& counts);

}  // namespace grape::simulation
