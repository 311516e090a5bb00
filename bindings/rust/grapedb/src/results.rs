//! What reads and writes return.

use std::collections::BTreeMap;
use std::ops::Deref;

use serde::Deserialize;
use serde_json::Value;

use crate::collection::Collection;
use crate::error::{Error, ErrorKind, Result};
use crate::ids::PointId;
use crate::payload::Payload;
use crate::reply::grape::fb;
use crate::vectors::{Matrix, SparseVector, Vector};

/// A point of a collection.
#[derive(Clone, Debug)]
pub struct Point {
    /// Its id.
    pub id: PointId,
    /// Each write that changes a collection gives the points it changes the next version.
    pub version: u64,
    /// The payload: `point.payload["rank"]`. Empty if it was not requested.
    pub payload: Payload,
    /// The requested vectors by name; `""` is the unnamed vector.
    pub vectors: BTreeMap<String, Vector<'static>>,
}

impl Point {
    /// Returns the unnamed vector. It is empty unless it was requested: `with_vector(true)`.
    pub fn vector(&self) -> &[f32] {
        self.vectors.get("").map_or(&[], Vector::as_slice)
    }

    /// Converts the payload to a type that implements serde's `Deserialize`.
    pub fn payload_as<'a, T: Deserialize<'a>>(&'a self) -> Result<T> {
        self.payload.parse().map_err(|error| {
            Error::new(ErrorKind::Invalid, format!("payload of {}: {error}", self.id))
        })
    }
}

/// A point that a search has found. It has the members of a [`Point`], too: `hit.id`.
#[derive(Clone, Debug)]
pub struct Hit {
    /// The point.
    pub point: Point,
    /// How near the vector of the point is. With the distances `Cosine` and `Dot`, a higher score is
    /// nearer, with the others a lower one.
    pub score: f32,
}

impl Deref for Hit {
    type Target = Point;

    fn deref(&self) -> &Point {
        &self.point
    }
}

/// A point from [`Collection::scroll_by`]. It has the members of a [`Point`], too.
#[derive(Clone, Debug)]
pub struct OrderedPoint {
    /// The point.
    pub point: Point,
    /// The value of the field: an integer or a number. Dates are microseconds since 1970.
    pub order_value: Value,
}

impl Deref for OrderedPoint {
    type Target = Point;

    fn deref(&self) -> &Point {
        &self.point
    }
}

/// Some points in the order of their ids.
#[derive(Clone, Debug)]
pub struct Page {
    /// The points.
    pub points: Vec<Point>,
    /// The `offset` of the next page. None on the last page.
    pub next: Option<PointId>,
}

/// The best points with one value of a payload field.
#[derive(Clone, Debug)]
pub struct Group {
    /// The value: a string or an integer.
    pub value: Value,
    /// The points.
    pub hits: Vec<Hit>,
    /// The point of the other collection whose id is `value`, if there is one and it was requested.
    pub lookup: Option<Point>,
}

/// What a write has done.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Written {
    /// The new version of the points. None if points of several collections were changed, or none,
    /// and within a transaction.
    pub version: Option<u64>,
    /// How many points were written or deleted. None if the write was `repeated`.
    pub points: Option<u64>,
    /// Whether an earlier write had the same idempotency key, so that this one changed nothing.
    pub repeated: bool,
}

/// A value of a payload field, and the number of points that have it.
#[derive(Clone, Debug, PartialEq)]
pub struct FacetValue {
    /// A string, an integer or a boolean.
    pub value: Value,
    /// The number of points.
    pub points: u64,
}

/// A bar of a histogram.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Bucket {
    /// A multiple of the interval.
    pub start: serde_json::Number,
    /// The number of values from there up to the next multiple.
    pub count: u64,
}

/// Describes the numbers in a payload field. Dates are microseconds since 1970.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Numbers {
    /// The number of values.
    pub count: u64,
    /// The least value, if there is one.
    pub min: Option<serde_json::Number>,
    /// The greatest value, if there is one.
    pub max: Option<serde_json::Number>,
    /// `None` if it is too large for an `f64`.
    pub sum: Option<serde_json::Number>,
    /// Those with values, ascending.
    pub buckets: Vec<Bucket>,
}

/// Two points, and how similar their vectors are.
#[derive(Clone, Debug, PartialEq)]
pub struct Pair {
    /// The first point.
    pub a: PointId,
    /// The second point.
    pub b: PointId,
    /// The score of the second point in a search for the first one.
    pub score: f32,
}

/// A commit in the change feed of a collection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Commit {
    /// The version of the collection that the commit created.
    pub version: u64,
    /// Its number in the database.
    pub commit: u64,
    /// The points that were inserted, or whose payload or vectors were written.
    pub upserted: Vec<PointId>,
    /// The points that were deleted.
    pub deleted: Vec<PointId>,
    /// Whether a named vector was deleted from all points. They are not listed.
    pub vector_deleted: bool,
    /// False if the commit has more ids than `limit` allowed. The next call continues it.
    pub complete: bool,
}

/// A part of the change feed of a collection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Changes {
    /// The commits, oldest first.
    pub commits: Vec<Commit>,
    /// Pass it to the next call to continue after these commits.
    pub position: String,
}

// --- JSON replies ---

pub(crate) fn written(_: Collection<'_>, result: Value) -> Written {
    Written {
        version: result["operation_id"].as_u64(),
        points: result["points"].as_u64(),
        repeated: result["repeated"] == true,
    }
}

pub(crate) fn facet(_: Collection<'_>, mut result: Value) -> Vec<FacetValue> {
    items(&mut result["hits"], |each| FacetValue {
        points: each["count"].as_u64().unwrap_or_default(),
        value: each["value"].take(),
    })
}

pub(crate) fn numbers(_: Collection<'_>, mut result: Value) -> Numbers {
    let number = |value: &Value| match value {
        Value::Number(number) => Some(number.clone()),
        _ => None,
    };
    Numbers {
        count: result["count"].as_u64().unwrap_or_default(),
        min: number(&result["min"]),
        max: number(&result["max"]),
        sum: number(&result["sum"]),
        buckets: items(&mut result["buckets"], |each| Bucket {
            start: number(&each["start"]).unwrap_or_else(|| 0.into()),
            count: each["count"].as_u64().unwrap_or_default(),
        }),
    }
}

pub(crate) fn pairs(_: Collection<'_>, mut result: Value) -> Vec<Pair> {
    items(&mut result["pairs"], |each| Pair {
        a: json_id(&each["a"]),
        b: json_id(&each["b"]),
        score: each["score"].as_f64().unwrap_or_default() as f32,
    })
}

pub(crate) fn changes(_: Collection<'_>, mut result: Value) -> Changes {
    let commits = items(&mut result["commits"], |each| Commit {
        version: each["version"].as_u64().unwrap_or_default(),
        commit: each["commit"].as_u64().unwrap_or_default(),
        upserted: items(&mut each["upserted"], |id| json_id(id)),
        deleted: items(&mut each["deleted"], |id| json_id(id)),
        vector_deleted: each["vector_deleted"] == true,
        complete: each["complete"] == true,
    });
    Changes { commits, position: result["position"].as_str().unwrap_or_default().into() }
}

pub(crate) fn json_id(value: &Value) -> PointId {
    match value {
        Value::String(text) => PointId::Text(text.clone()),
        other => PointId::Number(other.as_u64().unwrap_or_default()),
    }
}

fn items<T>(list: &mut Value, read: impl Fn(&mut Value) -> T) -> Vec<T> {
    list.as_array_mut().into_iter().flatten().map(read).collect()
}

// --- replies with points ---

pub(crate) fn get(reply: fb::Reply<'_>) -> Vec<Point> {
    points(reply.body_as_points_reply().and_then(|body| body.points()))
}

pub(crate) fn page(reply: fb::Reply<'_>) -> Page {
    let body = reply.body_as_scroll_reply();
    Page {
        points: points(body.and_then(|body| body.points())),
        next: body.and_then(|body| body.next_page_offset()).map(point_id),
    }
}

pub(crate) fn ordered(reply: fb::Reply<'_>) -> Vec<OrderedPoint> {
    let columns = reply.body_as_scroll_reply().and_then(|body| body.points());
    let value = |index: usize| {
        let columns = columns?;
        if let Some(values) = columns.order_values() {
            return Some(scalar(values.get(index)));
        }
        match columns.order_integers() {
            Some(values) => Some(values.get(index).into()),
            None => Some(columns.order_reals()?.get(index).into()),
        }
    };
    let found = points(columns).into_iter().enumerate();
    found
        .map(|(i, point)| OrderedPoint { point, order_value: value(i).unwrap_or_default() })
        .collect()
}

pub(crate) fn search(reply: fb::Reply<'_>) -> Vec<Hit> {
    hits(reply.body_as_query_reply().and_then(|body| body.points()))
}

pub(crate) fn search_many(reply: fb::Reply<'_>) -> Vec<Vec<Hit>> {
    let results = reply.body_as_query_batch_reply().and_then(|body| body.results());
    results.into_iter().flatten().map(|each| hits(each.points())).collect()
}

pub(crate) fn groups(reply: fb::Reply<'_>) -> Vec<Group> {
    let groups = reply.body_as_groups_reply().and_then(|body| body.groups());
    let read = |group: fb::Group<'_>| Group {
        value: group.value().map(scalar).unwrap_or_default(),
        hits: hits(group.points()),
        lookup: points(group.lookup()).pop(),
    };
    groups.into_iter().flatten().map(read).collect()
}

fn scalar(value: fb::Scalar<'_>) -> Value {
    match value.kind() {
        fb::ScalarKind::TEXT => value.text().into(),
        fb::ScalarKind::INTEGER => value.integer().into(),
        fb::ScalarKind::UNSIGNED => value.unsigned_integer().into(),
        fb::ScalarKind::REAL => value.real().into(),
        _ => value.boolean().into(),
    }
}

fn point_id(id: fb::PointId<'_>) -> PointId {
    match (id.kind(), id.uuid()) {
        (fb::IdKind::NUMBER, _) => PointId::Number(id.number()),
        (fb::IdKind::UUID, Some(uuid)) => {
            let (high, low) = (uuid.high(), uuid.low());
            let parts =
                (high >> 32, high >> 16 & 0xffff, high & 0xffff, low >> 48, low & 0xffff_ffff_ffff);
            let (a, b, c, d, e) = parts;
            PointId::Text(format!("{a:08x}-{b:04x}-{c:04x}-{d:04x}-{e:012x}"))
        }
        _ => PointId::Text(id.text().unwrap_or_default().into()),
    }
}

fn hits(columns: Option<fb::Points<'_>>) -> Vec<Hit> {
    let scores = columns.and_then(|columns| columns.scores());
    let score = |index| scores.map_or(0.0, |scores| scores.get(index));
    let found = points(columns).into_iter().enumerate();
    found.map(|(index, point)| Hit { point, score: score(index) }).collect()
}

fn points(columns: Option<fb::Points<'_>>) -> Vec<Point> {
    let Some(columns) = columns else { return Vec::new() };
    let (numbers, ids) = (columns.numbers(), columns.ids());
    let (versions, payloads) = (columns.versions(), columns.payloads());
    let payload = |index| payloads.map(|payloads| Payload::new(payloads.get(index)));
    let id = |index| match (numbers, ids) {
        (Some(numbers), _) => PointId::Number(numbers.get(index)),
        (None, Some(ids)) => point_id(ids.get(index)),
        _ => PointId::Number(0),
    };
    let mut found: Vec<Point> = (0..columns.count() as usize)
        .map(|index| Point {
            id: id(index),
            version: versions.map_or(0, |versions| versions.get(index)),
            payload: payload(index).unwrap_or_default(),
            vectors: BTreeMap::new(),
        })
        .collect();
    columns.vectors().into_iter().flatten().for_each(|column| add_vectors(column, &mut found));
    found
}

/// Adds the vectors of one name to their points.
fn add_vectors(column: fb::ReplyVectorColumn<'_>, points: &mut [Point]) {
    let name = column.name().unwrap_or_default();
    let data = column.data().map_or(&[][..], |data| data.bytes());
    let mut data = data.as_chunks::<4>().0.iter().map(|each| f32::from_le_bytes(*each));
    let mut indices = column.indices().into_iter().flatten();
    let dim = column.dim() as usize;
    let rows = column.points().map_or(points.len(), |rows| rows.len());
    for row in 0..rows {
        let count = column.counts().map(|counts| counts.get(row) as usize);
        let vector = match count {
            None => Vector::Dense(data.by_ref().take(dim).collect()),
            Some(count) if column.indices().is_none() => {
                Vector::Multi(Matrix::new(data.by_ref().take(count * dim).collect::<Vec<_>>(), dim))
            }
            Some(count) => Vector::Sparse(SparseVector {
                indices: indices.by_ref().take(count).collect(),
                values: data.by_ref().take(count).collect(),
            }),
        };
        let point = column.points().map_or(row, |rows| rows.get(row) as usize);
        points[point].vectors.insert(name.into(), vector);
    }
}
