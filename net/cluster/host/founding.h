// Makes a node a member of a cluster: with a new directory, with that of a single server, or after
// the loss of a majority. Not thread-safe: runs once, at the start.
#pragma once

#include "net/cluster/host/options.h"
#include "net/cluster/host/questions.h"
#include "net/cluster/link/network.h"
#include "net/cluster/revival.h"

namespace grape::net::cluster::host {

// Returns a catalogue that contains the node with this key. Waits until the other nodes answer, or
// `options.is_stopping` returns true.
//
// The founders need each other's keys, so all must be running. A founder that finds the cluster
// founded with another key in its place has lost its directory, and joins as a new node. A single
// founder has no node to ask, so it first listens for members that look for a node at its address.
base::Result<Catalogue> become_member(link::Network& network, const Options& options, uint64_t key);

// What answers at an address.
struct Contact {
    Identity identity;
    Traits traits;
};
base::Result<Contact> contact(link::Network& network, const std::string& address);

// Returns Code::invalid with the advice for a node that runs version 0.3 or 0.4.
base::Status too_old(std::string_view node);

// For a member: returns the record of a node that asks to join, after it has answered at its
// address. Returns Code::not_found if nothing does, and Code::invalid if it can never join.
base::Result<NodeRecord> check_joiner(link::Network& network, const Catalogue& catalogue,
                                      uint64_t key, const std::string& address);

// The folder of a node that has the database of a single server, until its collections have moved.
inline constexpr std::string_view kSingleFolder = "single";
// Moves the database in the directory of the node to that folder.
base::Status set_database_aside(const Options& options);

// For a member whose catalogue has some of `options.lost_nodes`. Waits for the other survivors, and
// returns the catalogue to go on with. The survivor with the lowest id makes it, and reports what
// may be missing in its log and in the file `recovery.txt`.
base::Result<Catalogue> outlive(link::Network& network, const Options& options, const Remains& own);

}  // namespace grape::net::cluster::host
