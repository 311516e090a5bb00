//! Converts arguments of the cases to those of methods, and results to JSON.

use grapedb::*;
use serde_json::{Value, json};

use crate::calls::Failure;

pub type Converted<T> = std::result::Result<T, Failure>;

fn prevented<T>(reason: &'static str) -> Converted<T> {
    Err(Failure::Prevented(reason))
}

pub fn list<T>(json: &Value, convert: impl Fn(&Value) -> Converted<T>) -> Converted<Vec<T>> {
    json.as_array().into_iter().flatten().map(convert).collect()
}

pub fn text(json: &Value) -> Converted<String> {
    json.as_str().map_or_else(|| prevented("names are strings"), |text| Ok(text.to_owned()))
}

pub fn strings(json: &Value) -> Converted<Strings> {
    Ok(list(json, text)?.into())
}

pub fn unsigned(json: &Value) -> Converted<u64> {
    json.as_u64().map_or_else(|| prevented("limits and versions are u64"), Ok)
}

pub fn number(json: &Value) -> Converted<f64> {
    json.as_f64().map_or_else(|| prevented("vectors contain only numbers"), Ok)
}

pub fn boolean(json: &Value) -> Converted<bool> {
    json.as_bool().map_or_else(|| prevented("options are booleans"), Ok)
}

pub fn any(json: &Value) -> Converted<Value> {
    Ok(json.clone())
}

pub fn id(json: &Value) -> Converted<PointId> {
    match json {
        Value::String(text) => Ok(text.as_str().into()),
        _ => json.as_u64().map_or_else(|| prevented("ids are u64 or strings"), |id| Ok(id.into())),
    }
}

pub fn ids(json: &Value) -> Converted<Ids<'static>> {
    let numbers: Option<Vec<u64>> =
        json.as_array().into_iter().flatten().map(Value::as_u64).collect();
    Ok(match numbers {
        Some(numbers) => numbers.into(),
        None => list(json, id)?.into(),
    })
}

pub fn floats(json: &Value) -> Converted<Vec<f32>> {
    list(json, |each| Ok(number(each)? as f32))
}

pub fn vector(json: &Value) -> Converted<Vector<'static>> {
    if let Some(indices) = json.get("indices") {
        let indices = list(indices, |each| Ok(unsigned(each)? as u32))?;
        return Ok(SparseVector { indices, values: floats(&json["values"])? }.into());
    }
    if json.get("text").is_some() {
        return Ok(Text::new(text(&json["text"])?, text(&json["model"])?).into());
    }
    if !json[0].is_array() {
        return Ok(floats(json)?.into());
    }
    let rows = list(json, floats)?;
    if rows.iter().any(|row| row.len() != rows[0].len()) {
        return prevented("the rows of a Matrix have the same length");
    }
    Ok(Matrix::new(rows.concat(), rows[0].len()).into())
}

pub fn vectors(json: &Value) -> Converted<Vectors<'static>> {
    match json {
        Value::Null => Ok(Vectors::none()),
        Value::Object(columns) => {
            let columns = columns.iter().map(|(name, column)| Ok((name.clone(), vectors(column)?)));
            Ok(columns.collect::<Converted<Vec<_>>>()?.into())
        }
        _ => Ok(list(json, vector)?.into()),
    }
}

/// Returns the vectors of points that are written one by one. They have the same names.
pub fn point_vectors(points: &Value) -> Converted<Vectors<'static>> {
    let each = |name: &str| -> Value {
        let points = points.as_array().into_iter().flatten();
        points
            .map(|point| if name.is_empty() { &point["vector"] } else { &point["vector"][name] })
            .cloned()
            .collect()
    };
    match points[0]["vector"].as_object().filter(|vector| !vector.contains_key("indices")) {
        Some(names) => vectors(&names.keys().map(|name| (name.clone(), each(name))).collect()),
        None if points[0]["vector"].is_null() => Ok(Vectors::none()),
        None => vectors(&each("")),
    }
}

pub fn parts(json: &Value) -> Converted<Parts> {
    match (json, json.get("exclude")) {
        (Value::Bool(all), _) => Ok((*all).into()),
        (_, Some(paths)) => Ok(Parts::except(strings(paths)?)),
        _ => Ok(strings(json.get("include").unwrap_or(json))?.into()),
    }
}

pub fn order(json: &Value) -> Converted<OrderBy> {
    let Some(key) = json.get("key") else { return Ok(text(json)?.into()) };
    let order = match json["direction"].as_str() {
        Some("desc") => OrderBy::descending(text(key)?),
        _ => OrderBy::ascending(text(key)?),
    };
    Ok(order.start_from(json["start_from"].clone()))
}

pub fn durability(json: &Value) -> Converted<Durability> {
    match (json.as_str(), json["group"].as_u64()) {
        (Some("full"), _) => Ok(Durability::Full),
        (Some("none"), _) => Ok(Durability::None),
        (_, Some(delay_ms)) => Ok(Durability::Group { delay_ms: delay_ms as u32 }),
        _ => prevented("Durability is an enum"),
    }
}

/// Returns the variant of an enum whose name is the text: `word!(json, Distance, Cosine, Dot)`.
macro_rules! word {
    ($json:expr, $type:ident, $($variant:ident),*) => {
        match $json.as_str().unwrap_or_default().replace('_', "").to_lowercase() {
            $(name if name == stringify!($variant).to_lowercase() => Ok($type::$variant),)*
            _ => prevented(concat!(stringify!($type), " is an enum")),
        }
    };
}

pub fn update_mode(json: &Value) -> Converted<UpdateMode> {
    word!(json, UpdateMode, Upsert, InsertOnly, UpdateOnly)
}

fn placement(json: &Value) -> Converted<Placement> {
    word!(json, Placement, Cached, Pinned, Cold)
}

pub fn vector_params(json: &Value) -> Converted<VectorParams> {
    let distance = word!(json["distance"], Distance, Cosine, Dot, Euclid, Manhattan, Hamming)?;
    let mut params = VectorParams::new(unsigned(&json["size"])?, distance);
    if json.get("datatype").is_some() {
        params = params.datatype(word!(json["datatype"], Datatype, Float32, Float16, Uint8, Int8)?);
    }
    if json.get("memory").is_some() {
        params = params.memory(placement(&json["memory"])?);
    }
    if json.get("multivector_config").is_some() {
        params = params.multivector_config(MaxSim);
    }
    if let Some(quantization) = json.get("quantization_config") {
        params = params.quantization_config(quantization);
    }
    Ok(params)
}

pub fn vector_diff(json: &Value) -> Converted<VectorDiff> {
    let mut diff = VectorDiff::default();
    if json.get("memory").is_some() {
        diff = diff.memory(placement(&json["memory"])?);
    }
    if let Some(quantization) = json.get("quantization_config") {
        diff = diff.quantization_config(quantization);
    }
    Ok(diff)
}

pub fn sparse_params(json: &Value) -> Converted<SparseVectorParams> {
    let modifier = if json["modifier"] == "idf" { Modifier::Idf } else { Modifier::None };
    Ok(SparseVectorParams::default().modifier(modifier))
}

pub fn named<T>(json: &Value, convert: fn(&Value) -> Converted<T>) -> Converted<Named<T>> {
    let each = json.as_object().into_iter().flatten();
    let named = each.map(|(name, value)| Ok((name.clone(), convert(value)?)));
    Ok(named.collect::<Converted<Vec<_>>>()?.into())
}

// --- results ---

fn vector_json(vector: &Vector) -> Value {
    match vector {
        Vector::Multi(matrix) => matrix.rows().map(|row| json!(row)).collect(),
        Vector::Sparse(vector) => json!({"indices": vector.indices, "values": vector.values}),
        _ => json!(vector.as_slice()),
    }
}

pub fn id_json(id: &PointId) -> Value {
    match id {
        PointId::Number(number) => json!(number),
        PointId::Text(text) => json!(text),
    }
}

pub fn point_json(point: &Point) -> Value {
    let vector = match (point.vectors.len(), point.vectors.get("")) {
        (1, Some(vector)) => vector_json(vector),
        _ => point.vectors.iter().map(|(name, each)| (name.clone(), vector_json(each))).collect(),
    };
    json!({"id": id_json(&point.id), "version": point.version, "payload": point.payload, "vector": vector})
}

pub fn hit_json(hit: &Hit) -> Value {
    let mut json = point_json(hit);
    json["score"] = json!(hit.score);
    json
}

pub fn hits_json(hits: &[Hit]) -> Value {
    json!({"points": hits.iter().map(hit_json).collect::<Vec<_>>()})
}

pub fn write_json(written: Written) -> Value {
    json!({"operation_id": written.version, "points": written.points, "repeated": written.repeated})
}

pub fn numbers_json(found: &Numbers) -> Value {
    let bucket = |each: &Bucket| json!({"start": each.start, "count": each.count});
    json!({"count": found.count, "min": found.min, "max": found.max, "sum": found.sum,
           "buckets": found.buckets.iter().map(bucket).collect::<Vec<_>>()})
}

pub fn changes_json(changes: &Changes) -> Value {
    let ids = |ids: &[PointId]| ids.iter().map(id_json).collect::<Value>();
    let commit = |each: &Commit| {
        json!({"version": each.version, "commit": each.commit, "upserted": ids(&each.upserted),
               "deleted": ids(&each.deleted), "vector_deleted": each.vector_deleted,
               "complete": each.complete})
    };
    let commits: Value = changes.commits.iter().map(commit).collect();
    json!({"commits": commits, "position": changes.position})
}

pub fn pairs_json(pairs: &[Pair]) -> Value {
    let column = |of: fn(&Pair) -> Value| pairs.iter().map(of).collect::<Value>();
    json!({"a": column(|pair| id_json(&pair.a)), "b": column(|pair| id_json(&pair.b)),
           "scores": column(|pair| json!(pair.score))})
}
