// Reads by payload field: scrolls in the order of a field, and facets. Thread-safe: only reads the
// pinned snapshot.
#pragma once

#include "core/engine/read/read_view.h"
#include "core/engine/snapshot/services.h"
#include "core/query/facet/number_summary.h"
#include "core/reply/replies.h"

namespace grape::engine::read {

// Requires `request.order_by`; scroll_points() handles requests without it.
base::Result<reply::ScrollReply> scroll_in_order(const snapshot::Services& services,
                                                 const ReadView& view,
                                                 const request::ScrollPoints& request);
base::Result<reply::FacetReply> facet_points(const snapshot::Services& services,
                                             const ReadView& view,
                                             const request::FacetPoints& request);
base::Result<reply::NumbersReply> facet_numbers(const snapshot::Services& services,
                                                const ReadView& view,
                                                const request::FacetNumbers& request);
reply::NumbersReply numbers_reply(const query::facet::NumberSummary& summary);

}  // namespace grape::engine::read
