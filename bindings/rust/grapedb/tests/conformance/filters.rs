//! Builds filters with the methods of `Field` and `Filter` from their JSON form.

use std::ops::Bound;

use grapedb::{Field, Filter, GeoPoint, PointId};
use serde_json::Value;

use crate::call;
use crate::values::{Converted, id, number, text, unsigned};

const CLAUSES: [&str; 4] = ["must", "should", "must_not", "min_should"];

fn list(value: &Value) -> Vec<&Value> {
    value.as_array().map_or(vec![value], |items| items.iter().collect())
}

/// Returns a filter that combines all clauses with `&`.
pub fn filter(json: &Value) -> Converted<Filter> {
    if let Some(text) = json.as_str() {
        return Ok(call!(Filter::expression(text)));
    }
    let mut parts = Vec::new();
    for (clause, value) in json.as_object().into_iter().flatten() {
        let conditions = if clause == "min_should" { &value["conditions"] } else { value };
        let filters = list(conditions).into_iter().map(condition).collect::<Converted<Vec<_>>>()?;
        match clause.as_str() {
            "min_should" => {
                parts.push(call!(Filter::min_should(filters, unsigned(&value["min_count"])?)));
            }
            "must_not" => parts.extend(filters.into_iter().map(|each| !each)),
            "should" => parts.extend(filters.into_iter().reduce(|a, b| a | b)),
            _ => parts.extend(filters),
        }
    }
    let all = parts.into_iter().reduce(|a, b| a & b);
    Ok(all.unwrap_or_else(|| call!(Filter::json(Value::Object(Default::default())))))
}

fn condition(json: &Value) -> Converted<Filter> {
    let Some(members) = json.as_object() else { return filter(json) };
    let field = |json: &Value| text(&json["key"]).map(|key| call!(Field::new(key)));
    let names: Vec<_> = members.keys().map(String::as_str).collect();
    Ok(match names[..] {
        ["must_not"] if json["must_not"]["match"].get("value").is_some() => {
            call!(Field::ne(&field(&json["must_not"])?, json["must_not"]["match"]["value"].clone()))
        }
        ["nested"] => {
            call!(Field::nested(&field(&json["nested"])?, filter(&json["nested"]["filter"])?))
        }
        ["has_id"] => {
            let ids: Vec<PointId> =
                list(&json["has_id"]).into_iter().map(id).collect::<Converted<_>>()?;
            call!(Filter::has_id(ids))
        }
        ["has_vector"] => call!(Filter::has_vector(&text(&json["has_vector"])?)),
        ["slice"] => {
            call!(Filter::slice(
                unsigned(&json["slice"]["total"])?,
                unsigned(&json["slice"]["index"])?
            ))
        }
        ["is_empty"] => call!(Field::is_empty(&field(&json["is_empty"])?)),
        ["is_null"] => call!(Field::is_null(&field(&json["is_null"])?)),
        ["key", check] | [check, "key"] => match check_field(&field(json)?, check, &json[check])? {
            Some(found) => found,
            None => call!(Filter::json(json.clone())),
        },
        _ if names.iter().all(|name| CLAUSES.contains(name)) => filter(json)?,
        _ => call!(Filter::json(json.clone())),
    })
}

fn point(json: &Value) -> Converted<GeoPoint> {
    Ok(GeoPoint { lon: number(&json["lon"])?, lat: number(&json["lat"])? })
}

fn ring(json: &Value) -> Converted<Vec<GeoPoint>> {
    list(&json["points"]).into_iter().map(point).collect()
}

/// Returns None if `Field` has no method for the check.
fn check_field(field: &Field, check: &str, value: &Value) -> Converted<Option<Filter>> {
    let only = value.as_object().filter(|all| all.len() == 1).and_then(|all| all.iter().next());
    Ok(Some(match (check, only) {
        ("match", Some((kind, value))) => match kind.as_str() {
            "value" => call!(Field::eq(field, value.clone())),
            "any" => call!(Field::is_in(field, list(value).into_iter().cloned())),
            "except" => call!(Field::not_in(field, list(value).into_iter().cloned())),
            "text" => call!(Field::text(field, &text(value)?)),
            "text_any" => call!(Field::text_any(field, &text(value)?)),
            "phrase" => call!(Field::phrase(field, &text(value)?)),
            "prefix" => call!(Field::prefix(field, &text(value)?)),
            "substring" => call!(Field::substring(field, &text(value)?)),
            "wildcard" => call!(Field::wildcard(field, &text(value)?)),
            _ => return Ok(None),
        },
        ("range", Some((kind, value))) => match kind.as_str() {
            "lt" => call!(Field::lt(field, value.clone())),
            "lte" => call!(Field::le(field, value.clone())),
            "gt" => call!(Field::gt(field, value.clone())),
            "gte" => call!(Field::ge(field, value.clone())),
            _ => return Ok(None),
        },
        ("range", None) => {
            let bound =
                |included: &str, excluded: &str| match (value.get(included), value.get(excluded)) {
                    (Some(value), _) => Bound::Included(value.clone()),
                    (_, Some(value)) => Bound::Excluded(value.clone()),
                    _ => Bound::Unbounded,
                };
            call!(Field::range(field, (bound("gte", "gt"), bound("lte", "lt"))))
        }
        ("values_count", Some((kind, value))) => {
            let count = unsigned(value)?;
            match kind.as_str() {
                "lt" => call!(Field::values_count(field, ..count)),
                "lte" => call!(Field::values_count(field, ..=count)),
                "gte" => call!(Field::values_count(field, count..)),
                _ => return Ok(None),
            }
        }
        ("geo_radius", _) => {
            call!(Field::geo_radius(field, point(&value["center"])?, number(&value["radius"])?))
        }
        ("geo_bounding_box", _) => {
            call!(Field::geo_bounding_box(
                field,
                point(&value["top_left"])?,
                point(&value["bottom_right"])?
            ))
        }
        ("geo_polygon", _) => {
            let interiors = value["interiors"].as_array().into_iter().flatten().map(ring);
            let interiors = interiors.collect::<Converted<Vec<_>>>()?;
            let interiors: Vec<&[GeoPoint]> = interiors.iter().map(Vec::as_slice).collect();
            call!(Field::geo_polygon(field, &ring(&value["exterior"])?, &interiors))
        }
        _ => return Ok(None),
    }))
}
