//! Builds queries with the methods of `Query` from their JSON form.

use grapedb::{Fusion, LookupFrom, Prefetch, Query, SearchParams, Strategy};
use serde_json::Value;

use crate::calls::Failure;
use crate::filters::filter;
use crate::values::{Converted, boolean, id, list, number, order, text, unsigned, vector};

type Pairs = Vec<(Query<'static>, Query<'static>)>;

fn pairs(json: &Value) -> Converted<Pairs> {
    list(json, |pair| Ok((query(&pair["positive"])?, query(&pair["negative"])?)))
}

pub fn query(json: &Value) -> Converted<Query<'static>> {
    let members = json.as_object();
    let Some((name, value)) = members.and_then(|members| members.iter().next()) else {
        return Ok(match json {
            Value::Array(_) => vector(json)?.into(),
            Value::Null => Query::all(),
            _ => id(json)?.into(),
        });
    };
    if json.get("indices").is_some() || json.get("model").is_some() {
        return Ok(vector(json)?.into());
    }
    Ok(match name.as_str() {
        "mmr" => Query::diverse(
            query(&json["nearest"])?,
            number(&value["diversity"])?,
            value["candidates_limit"].as_u64().unwrap_or(100),
        ),
        "recommend" => recommend(value)?,
        "discover" => Query::discover(query(&value["target"])?, pairs(&value["context"])?),
        "context" => Query::context(pairs(value)?),
        "relevance_feedback" => {
            let naive = &value["strategy"]["naive"];
            let weights = [number(&naive["a"])?, number(&naive["b"])?, number(&naive["c"])?];
            let examples = list(&value["feedback"], |each| {
                Ok((query(&each["example"])?, number(&each["score"])?))
            })?;
            Query::feedback(query(&value["target"])?, examples, weights)
        }
        "order_by" => Query::order_by(order(value)?),
        "fusion" if value == "dbsf" => Query::fusion(Fusion::Dbsf),
        "fusion" => Query::fusion(Fusion::Rrf),
        "rrf" => Query::rrf(value["k"].as_u64().unwrap_or(2), list(&value["weights"], number)?),
        "formula" => Query::formula(value),
        "sample" => Query::sample(),
        "text" if value.is_string() => Query::text(text(value)?),
        "ask" if value.as_object().is_some_and(|members| members.len() == 2) => {
            Query::ask(text(&value["text"])?, query(&value["vector"])?)
        }
        _ => Query::json(json),
    })
}

fn recommend(json: &Value) -> Converted<Query<'static>> {
    let strategy = match json["strategy"].as_str() {
        None | Some("average_vector") => Strategy::AverageVector,
        Some("best_score") => Strategy::BestScore,
        Some("sum_scores") => Strategy::SumScores,
        _ => return Err(Failure::Prevented("Strategy is an enum")),
    };
    let examples = Query::recommend(list(&json["positive"], query)?);
    Ok(examples.unlike(list(&json["negative"], query)?).strategy(strategy).into())
}

pub fn search_params(json: &Value) -> Converted<SearchParams> {
    let mut params = SearchParams::default();
    if let Some(exact) = json.get("exact") {
        params = params.exact(boolean(exact)?);
    }
    if let Some(ef) = json.get("hnsw_ef") {
        params = params.hnsw_ef(unsigned(ef)?);
    }
    if let Some(recall) = json.get("recall") {
        params = params.recall(number(recall)?);
    }
    Ok(params)
}

pub fn lookup_from(json: &Value) -> Converted<LookupFrom> {
    let from = LookupFrom::new(text(&json["collection"])?);
    Ok(match json.get("vector") {
        Some(name) => from.vector(text(name)?),
        None => from,
    })
}

/// Returns one or several prefetches.
pub fn prefetches(json: &Value) -> Converted<Vec<Prefetch<'static>>> {
    match json {
        Value::Array(_) => list(json, prefetch),
        _ => Ok(vec![prefetch(json)?]),
    }
}

fn prefetch(json: &Value) -> Converted<Prefetch<'static>> {
    Ok(crate::set_options!(Prefetch::default(), json,
        query: query, using: text, limit: unsigned, filter: filter, prefetch: prefetches,
        params: search_params, score_threshold: number, lookup_from: lookup_from))
}
