// Link: the way from a session to a database on a server. capi/remote/ implements it.
// Thread-safe. Its destruction ends the transactions that were begun through it.
#pragma once

#include "capi/shared/operation.h"
#include "capi/shared/protocol.h"

namespace grape::capi::shared {

class Link {
  public:
    virtual ~Link() = default;
    // An error of `stop` ends the operation. Sets `is_unanswered` if the server may have run it,
    // although this call fails.
    virtual base::Status run(Operation& operation, const Waiting& stop, bool& is_unanswered) = 0;
    // Copies the database to a directory of this machine.
    virtual base::Status back_up(const engine::backup::BackupOptions& options,
                                 const Waiting& stop) = 0;

    struct Upload {
        std::string path, content_type;
        std::string_view body;
    };
    struct Answer {
        int http_status = 0;
        std::string body;
    };
    // Posts to a route of the REST API, at most once. Unlike those of run(), the body has no limit.
    virtual base::Result<Answer> upload(const Upload& upload, const Waiting& stop) = 0;
};

}  // namespace grape::capi::shared
