// Chooses ids for imported points if the file contains none. Not thread-safe.
#pragma once

#include "tools/grape/requests/session.h"
#include "tools/grape/transfer/point_source.h"

namespace grape::cli::transfer {

// Sets the first id of `source`. With --append it follows the greatest number in the collection.
// Throws a Failure if imported points could replace existing ones and no option allows that.
void choose_ids(const syntax::Arguments& arguments, requests::Session& session,
                PointSource& source);

}  // namespace grape::cli::transfer
