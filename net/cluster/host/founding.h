// Makes a node with a new directory a member of a cluster. Not thread-safe: runs once, at the
// start.
#pragma once

#include "net/cluster/host/options.h"
#include "net/cluster/link/network.h"

namespace grape::net::cluster::host {

// Returns a catalogue that contains the node with this key. Waits until the other nodes answer, or
// `options.is_stopping` returns true.
//
// The founders need each other's keys, so all must be running. A founder that finds the cluster
// founded with another key in its place has lost its directory, and joins as a new node.
base::Result<Catalogue> become_member(link::Network& network, const Options& options, uint64_t key);

}  // namespace grape::net::cluster::host
