// Runs a search whose results are grouped by a payload field. Not thread-safe: uses the context.
#pragma once

#include "net/cluster/gateway/context.h"

namespace grape::net::cluster::gateway {

base::Result<reply::GroupsReply> search_groups(const Context& context,
                                               request::QueryGroups request);

}  // namespace grape::net::cluster::gateway
