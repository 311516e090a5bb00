// Descriptors that a forked child must not share with its parent, such as locks and connections:
// otherwise they stay in use until the child ends, even if the parent is killed. (O_CLOEXEC closes
// descriptors only when the child calls exec().)
//
// In a forked child, each of them is replaced by one without any effect, so that the objects that
// the child inherited may still close it. Thread-safe.
#pragma once

namespace grape::base {

// Like getpid(), but without a system call after the first use in a process.
int process_id();

void keep_from_children(int descriptor);
// Call it before the descriptor is closed, because another file may get its number.
void forget_descriptor(int descriptor);

}  // namespace grape::base
