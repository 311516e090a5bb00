// The public operations that the part `faults` runs, and the database that they run on.
#pragma once

#include <functional>

#include "tests/soak/client.h"

namespace grape::soak {

// The arguments of an operation. They are prepared before, because allocations fail while it runs.
struct Call {
    Client& client;
    std::string copy_path, new_key, request = {};
    grape_buffer reply = GRAPE_BUFFER_INIT;
    uint64_t numbers[4] = {};  // other results
};

struct Operation {
    enum class Kind : uint8_t {
        read,        // changes no file, so the next case can use the same handle
        statistics,  // the same, but its reply varies
        first_read,  // a read that has to load the collection
        verify,
        write,       // also maintenance
        background,  // a write with background work
        backup,
        close,
        // These begin with a closed database.
        open,
        create,
        salvage,
        change_key
    };
    std::string name;
    Kind kind;
    std::string request;  // in JSON, if `run` needs one
    std::function<grape_status(Call&)> run;
    // Requests that run without faults. After begin_transaction, all belong to the transaction.
    std::vector<std::string> before = {}, after = {};
};

std::vector<Operation> all_operations();
// Fills a new database, and leaves it open.
// It has the empty collection `marks`, which no operation uses.
void create_for_operations(Client& client);

}  // namespace grape::soak
