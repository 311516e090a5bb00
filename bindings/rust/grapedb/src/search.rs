//! Encodes plain searches as FlatBuffers, which the library reads faster than JSON.

use flatbuffers::FlatBufferBuilder;
use grapedb_sys as sys;

use crate::collection::Collection;
use crate::message::Message;
use crate::options::{Choice, Parts};
use crate::query::{Part, Query};
use crate::reply::grape::fb;
use crate::requests::QueryPoints;
use crate::vectors::Vector;

/// Returns None unless the search is a plain one.
pub(crate) fn message(search: &QueryPoints<'_>, on: &Collection<'_>) -> Option<Message> {
    let QueryPoints {
        query: Some(Query(Part::Vector(Vector::Dense(vector)))),
        using,
        limit: limit @ (None | Some(1..)), // In FlatBuffers, 0 is the default.
        with_payload: Some(Parts(Choice::All(with_payload))),
        offset: None,
        score_threshold: None,
        params: None,
        filter: None,
        with_vector: None,
        prefetch: None,
        lookup_from: None,
        matches_key: None,
    } = search
    else {
        return None;
    };
    let mut out = Message { encoding: sys::GRAPE_FLATBUFFERS, ..Message::default() };
    out.blob(sys::GRAPE_F32, vector, Some(vector.len()).filter(|dim| *dim > 0)?);
    let b = &mut FlatBufferBuilder::with_capacity(256);
    let blob = Some(fb::BlobRow::create(b, &Default::default()));
    let all = fb::SelectorArgs { kind: fb::SelectorKind::ALL };
    let members = fb::QueryPointsArgs {
        collection: Some(b.create_string(&on.name)),
        query_type: fb::Query::DenseVector,
        query: Some(fb::DenseVector::create(b, &fb::DenseVectorArgs { blob }).as_union_value()),
        using_vector: using.as_ref().map(|name| b.create_string(name)),
        limit: limit.unwrap_or_default(),
        with_payload: with_payload.then(|| fb::Selector::create(b, &all)),
    };
    let body = Some(fb::QueryPoints::create(b, &members).as_union_value());
    let (body_type, transaction) = (fb::RequestBody::QueryPoints, on.transaction);
    let request = fb::Request::create(b, &fb::RequestArgs { body_type, body, transaction });
    fb::finish_request_buffer(b, request);
    out.text = b.finished_data().into();
    Some(out)
}
