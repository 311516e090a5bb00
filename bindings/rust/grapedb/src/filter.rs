//! Filters select points by their payload, id or vectors.

use std::any::type_name;
use std::collections::BTreeMap;
use std::ops::{BitAnd, BitOr, Bound, Not, RangeBounds};

use serde_json::{Map, Value, json};

use crate::ids::PointId;
use crate::message::{Encode, Message};

/// A condition on points. The methods of [`Field`] create filters. Combine them with `&` (and), `|`
/// (or) and `!` (not):
///
/// ```
/// use grapedb::{Field, Filter};
///
/// let noun = Field::new("kind").eq("noun");
/// let frequent = Field::new("frequency").ge(5);
/// let filter = noun & !frequent | Filter::has_id([7]);
/// ```
#[derive(Clone, Debug, PartialEq)]
pub struct Filter(Value);

/// A geographic point, in degrees. Payloads contain them as objects with the same members.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct GeoPoint {
    /// The longitude.
    pub lon: f64,
    /// The latitude.
    pub lat: f64,
}

impl From<GeoPoint> for Value {
    fn from(point: GeoPoint) -> Self {
        json!({"lon": point.lon, "lat": point.lat})
    }
}

impl Filter {
    /// A filter or a condition in its JSON form, as docs/filters.md describes it. An empty object
    /// matches all points. If it contains an `f32`, write it with [`try_json!`](crate::try_json).
    pub fn json(filter: impl Into<Value>) -> Self {
        Self(filter.into())
    }

    /// Matches points for which an expression is true, such as `year >= 1990 and kind = noun`.
    /// docs/filters.md describes the language. For values from users, use [`Field`], which needs no
    /// quoting.
    pub fn expression(text: impl Into<String>) -> Self {
        Self(text.into().into())
    }

    /// Matches points for which at least `min_count` of the filters are true.
    pub fn min_should(filters: impl IntoIterator<Item = Filter>, min_count: u64) -> Self {
        let conditions: Vec<Value> = filters.into_iter().map(|filter| filter.0).collect();
        if conditions.is_empty() && min_count > 0 {
            return !Self(json!({})); // An empty clause would match all points.
        }
        Self(json!({"min_should": {"conditions": conditions, "min_count": min_count}}))
    }

    /// Matches the points with these ids.
    pub fn has_id<I: Into<PointId>>(ids: impl IntoIterator<Item = I>) -> Self {
        let ids: Vec<Value> = ids
            .into_iter()
            .map(|id| match id.into() {
                PointId::Number(number) => number.into(),
                PointId::Text(text) => text.into(),
            })
            .collect();
        Self(json!({ "has_id": ids }))
    }

    /// Matches points that have the vector with this name. `""` is the unnamed vector.
    pub fn has_vector(name: &str) -> Self {
        Self(json!({ "has_vector": name }))
    }

    /// Matches one of `total` disjoint parts of all points. A hash of the id determines the part of
    /// a point.
    pub fn slice(total: u64, index: u64) -> Self {
        Self(json!({"slice": {"total": total, "index": index}}))
    }

    /// Returns the conditions of the clause if there is no other one, otherwise the filter.
    fn into_parts(mut self, clause: &str) -> Vec<Value> {
        match self.0.as_object_mut() {
            Some(all) if all.len() == 1 => match all.get_mut(clause) {
                Some(Value::Array(parts)) if !parts.is_empty() => std::mem::take(parts),
                _ => vec![self.0],
            },
            _ => vec![self.0],
        }
    }

    fn join(self, clause: &str, other: Self) -> Self {
        let mut parts = self.into_parts(clause);
        parts.extend(other.into_parts(clause));
        Self(json!({ clause: parts }))
    }
}

impl BitAnd for Filter {
    type Output = Self;

    /// Matches points that match both filters.
    fn bitand(self, other: Self) -> Self {
        self.join("must", other)
    }
}

impl BitOr for Filter {
    type Output = Self;

    /// Matches points that match at least one of the filters.
    fn bitor(self, other: Self) -> Self {
        self.join("should", other)
    }
}

impl Not for Filter {
    type Output = Self;

    /// Matches points that do not match the filter.
    fn not(self) -> Self {
        Self(json!({"must_not": [self.0]}))
    }
}

impl Encode for Filter {
    fn encode(&self, out: &mut Message) {
        if has_clauses(&self.0) {
            out.value(&self.0);
        } else {
            out.value(&BTreeMap::from([("must", [&self.0])]));
        }
    }
}

/// Returns whether this is a whole filter, and not a single condition.
fn has_clauses(filter: &Value) -> bool {
    let clauses = ["must", "should", "must_not", "min_should"];
    filter.as_object().is_some_and(|all| all.keys().all(|key| clauses.contains(&key.as_str())))
}

/// A payload field, to create filters: `Field::new("year").ge(1990)`.
///
/// The path can also lead into objects and arrays: `source.page`, `parts[].name`, `rows[3]`. If the
/// field is an array, one matching element is enough. No condition is true for a missing field,
/// except [`is_empty`](Self::is_empty), [`values_count`](Self::values_count), and negations.
#[derive(Clone, Debug)]
pub struct Field(String);

impl Field {
    /// The field at a path.
    pub fn new(path: impl Into<String>) -> Self {
        Self(path.into())
    }

    fn check(&self, kind: &str, value: Value) -> Filter {
        Filter(json!({"key": self.0, kind: value}))
    }

    fn matches(&self, kind: &str, value: impl Into<Value>) -> Filter {
        self.check("match", json!({ kind: value.into() }))
    }

    /// Matches a string, an integer, a boolean or a number. Types must be the same: 1 does not equal
    /// true or "1".
    pub fn eq(&self, value: impl Into<Value>) -> Filter {
        let [low, high] = stored_forms(value);
        if low.is_f64() {
            return self.check("range", json!({"gte": low, "lte": high}));
        }
        self.matches("value", low)
    }

    /// The opposite of `eq`. Also matches points without the field.
    pub fn ne(&self, value: impl Into<Value>) -> Filter {
        !self.eq(value)
    }

    /// Matches lower numbers, or earlier dates.
    pub fn lt(&self, value: impl Into<Value>) -> Filter {
        self.check("range", json!({"lt": limit("lt", value)}))
    }

    /// Matches equal or lower numbers, or earlier dates.
    pub fn le(&self, value: impl Into<Value>) -> Filter {
        self.check("range", json!({"lte": limit("lte", value)}))
    }

    /// Matches higher numbers, or later dates.
    pub fn gt(&self, value: impl Into<Value>) -> Filter {
        self.check("range", json!({"gt": limit("gt", value)}))
    }

    /// Matches equal or higher numbers, or later dates.
    pub fn ge(&self, value: impl Into<Value>) -> Filter {
        self.check("range", json!({"gte": limit("gte", value)}))
    }

    /// Matches numbers or dates in a range: `Field::new("year").range(1990..2000)`. Dates are strings
    /// such as "2024-02-29".
    pub fn range<T: Into<Value> + Clone>(&self, range: impl RangeBounds<T>) -> Filter {
        self.check("range", bounds(range))
    }

    /// Matches values in the list.
    pub fn is_in<T: Into<Value>>(&self, values: impl IntoIterator<Item = T>) -> Filter {
        self.matches("any", values.into_iter().map(Into::into).collect::<Vec<Value>>())
    }

    /// Matches values that are neither in the list nor null. Unlike `!field.is_in(values)`, does not
    /// match points without the field, but arrays with at least one other element.
    pub fn not_in<T: Into<Value>>(&self, values: impl IntoIterator<Item = T>) -> Filter {
        self.matches("except", values.into_iter().map(Into::into).collect::<Vec<Value>>())
    }

    /// Matches strings that contain all words of `text`.
    pub fn text(&self, text: &str) -> Filter {
        self.matches("text", text)
    }

    /// Matches strings that contain at least one of the words in `text`.
    pub fn text_any(&self, text: &str) -> Filter {
        self.matches("text_any", text)
    }

    /// Matches strings that contain the words of `text` next to each other, in the same order.
    pub fn phrase(&self, text: &str) -> Filter {
        self.matches("phrase", text)
    }

    /// Matches strings that start with `text`.
    pub fn prefix(&self, text: &str) -> Filter {
        self.matches("prefix", text)
    }

    /// Matches strings that contain `text`.
    pub fn substring(&self, text: &str) -> Filter {
        self.matches("substring", text)
    }

    /// Matches whole strings. `*` stands for any characters and `?` for one; a backslash escapes
    /// them.
    pub fn wildcard(&self, pattern: &str) -> Filter {
        self.matches("wildcard", pattern)
    }

    /// Matches geographic points less than `radius` metres from `center`.
    pub fn geo_radius(&self, center: GeoPoint, radius: f64) -> Filter {
        self.check("geo_radius", json!({"center": Value::from(center), "radius": radius}))
    }

    /// Matches geographic points inside the box.
    pub fn geo_bounding_box(&self, top_left: GeoPoint, bottom_right: GeoPoint) -> Filter {
        let corners = [Value::from(top_left), Value::from(bottom_right)];
        self.check("geo_bounding_box", json!({"top_left": corners[0], "bottom_right": corners[1]}))
    }

    /// Matches geographic points inside the ring `exterior` and outside all rings in `interiors`. The
    /// last point of a ring equals the first.
    pub fn geo_polygon(&self, exterior: &[GeoPoint], interiors: &[&[GeoPoint]]) -> Filter {
        let ring = |points: &[GeoPoint]| json!({"points": points.iter().map(|point| Value::from(*point)).collect::<Vec<_>>()});
        let interiors: Vec<Value> = interiors.iter().map(|points| ring(points)).collect();
        self.check("geo_polygon", json!({"exterior": ring(exterior), "interiors": interiors}))
    }

    /// Matches fields whose number of values is in the range. An array counts its elements, a missing
    /// field counts 0, any other value 1.
    pub fn values_count(&self, range: impl RangeBounds<u64>) -> Filter {
        self.check("values_count", bounds(range))
    }

    /// Matches points where the field is missing, null or an empty array.
    pub fn is_empty(&self) -> Filter {
        Filter(json!({"is_empty": {"key": self.0}}))
    }

    /// Matches points where the field is null, or an array that contains null.
    pub fn is_null(&self) -> Filter {
        Filter(json!({"is_null": {"key": self.0}}))
    }

    /// Matches points where the field is an array with at least one object that matches the whole
    /// filter. Paths in the filter start at the object.
    pub fn nested(&self, filter: Filter) -> Filter {
        let filter = if has_clauses(&filter.0) { filter.0 } else { json!({"must": [filter.0]}) };
        Filter(json!({"nested": {"key": self.0, "filter": filter}}))
    }
}

/// Returns the JSON form of a range.
fn bounds<T: Into<Value> + Clone>(range: impl RangeBounds<T>) -> Value {
    let mut found = Map::new();
    let mut add = |bound: Bound<&T>, included: &str, excluded: &str| match bound {
        Bound::Included(value) => {
            drop(found.insert(included.into(), limit(included, value.clone())))
        }
        Bound::Excluded(value) => {
            drop(found.insert(excluded.into(), limit(excluded, value.clone())))
        }
        Bound::Unbounded => (),
    };
    add(range.start_bound(), "gte", "gt");
    add(range.end_bound(), "lte", "lt");
    found.into()
}

/// Returns the value of a bound. serde_json converts NaN and infinity to null, which would mean no
/// bound, so null becomes a text that the library refuses.
fn limit(kind: &str, value: impl Into<Value>) -> Value {
    let [low, high] = stored_forms(value);
    match if kind == "lt" || kind == "gte" { low } else { high } {
        Value::Null => "NaN, infinity or null".into(),
        value => value,
    }
}

/// Returns the lower and the higher form that a value can have in a payload. They differ only for an
/// `f32`: a struct stores its shortest digits, such as 19.99, but `json!` widens it to 19.98999977.
pub(crate) fn stored_forms<T: Into<Value>>(value: T) -> [Value; 2] {
    // An `Option<f32>` has the size of an `f64`.
    let is_f32 =
        size_of::<T>() == size_of::<f32>() || type_name::<T>() == type_name::<Option<f32>>();
    let value = value.into();
    match value.as_f64() {
        Some(wide) if value.is_f64() && is_f32 => {
            let text = serde_json::to_string(&(wide as f32)).unwrap_or_default();
            let short = text.parse().unwrap_or(wide);
            [wide.min(short).into(), wide.max(short).into()]
        }
        _ => [value.clone(), value],
    }
}
