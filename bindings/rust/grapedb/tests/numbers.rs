//! Tests of the numbers that JSON changes: `f32`, NaN and infinity.

use std::collections::BTreeMap;

use grapedb::*;
use serde::Serialize;
use serde_json::{Value, json};

const NOT_FINITE: [f32; 3] = [f32::NAN, f32::INFINITY, f32::NEG_INFINITY];

fn object<T>(key: &str, value: T) -> BTreeMap<&str, T> {
    BTreeMap::from([(key, value)])
}

/// Stores `x` with its shortest digits in point 1, and widened in point 2.
fn store(db: &Database, x: f32) -> Result<Collection<'_>> {
    let words = db.create_collection("words").vectors(2).if_not_exists(true).run()?;
    words.upsert(1, [[1.0, 0.0]]).payloads([object("x", x)]).run()?;
    words.upsert(2, [[1.0, 0.0]]).payloads([json!({"x": x})]).run()?;
    Ok(words)
}

#[track_caller]
fn assert_refused<T: std::fmt::Debug>(outcome: Result<T>) {
    let error = outcome.unwrap_err();
    assert_eq!(error.kind(), ErrorKind::Invalid);
    assert!(error.to_string().contains("would become null"), "{error}");
}

#[test]
fn try_json_has_the_syntax_of_json() -> Result<()> {
    macro_rules! compare {
        ($($value:tt)*) => { $(assert_eq!(try_json!($value)?, json!($value));)* };
    }
    let key = String::from("key");
    compare!(null 0.1 key [] {} [null, -1, [u64::MAX, {}], key.len() + 1,]);
    compare!({"a": null, "b": {"c": [1, "d"],}, (&key): key.len(), "e": None::<f32>});
    Ok(())
}

#[test]
fn an_f32_in_try_json_equals_that_of_a_struct() -> Result<()> {
    let db = Database::open_in_memory()?;
    for x in (-50..50).map(|n| n as f32 * 19.99) {
        let filter = Filter::json(try_json!({"key": "x", "range": {"gte": x, "lte": Some(x)}})?);
        assert_eq!(store(&db, x)?.count().filter(filter & Filter::has_id([1])).run()?, 1, "{x}");
    }
    Ok(())
}

#[test]
fn an_order_starts_from_an_f32() -> Result<()> {
    let db = Database::open_in_memory()?;
    for x in [19.99, -19.99] {
        let words = store(&db, x)?;
        words.create_index("x", FieldType::Float).run()?;
        for order in [OrderBy::ascending("x"), OrderBy::descending("x")] {
            assert_eq!(words.scroll_by(order.start_from(x)).run()?.len(), 2);
        }
    }
    Ok(())
}

#[test]
fn try_json_refuses_nan() {
    for x in NOT_FINITE {
        assert_refused(try_json!({"x": x}));
        assert_refused(try_json!([1, {"a": object("x", Some(f64::from(x)))}]));
    }
}

#[test]
fn nan_deletes_no_key_in_batches_and_requests() -> Result<()> {
    #[derive(Serialize)]
    #[serde(rename_all = "snake_case")]
    enum Request<T> {
        SetPayload(T),
        OverwritePayload(T),
        BatchUpdate { operations: Vec<Self> },
    }
    #[derive(Serialize)]
    struct Change<T> {
        collection_name: &'static str,
        points: [u64; 1],
        payload: T,
    }
    let db = Database::open_in_memory()?;
    let words = store(&db, 1.0)?;
    let change = |x| Change { collection_name: "words", points: [1], payload: object("x", x) };
    let batch = |operations| db.request(Request::BatchUpdate { operations }).run();
    for x in NOT_FINITE.map(Some) {
        assert_refused(db.batch_update([words.set_payload(1, object("x", x)).into()]).run());
        assert_refused(batch(vec![Request::SetPayload(change(x))]));
        assert_refused(db.request(object("set_payload", change(x))).run());
    }
    let stored = || words.get(1).run().unwrap().unwrap().payload.get("x").cloned();
    assert_eq!(stored(), Some(json!(1.0)));
    batch(vec![Request::OverwritePayload(change(Some(f32::NAN)))])?;
    assert_eq!(stored(), Some(Value::Null));
    batch(vec![Request::SetPayload(change(None))])?;
    assert_eq!(stored(), None);
    Ok(())
}

#[test]
fn nan_deletes_no_metadata() -> Result<()> {
    let db = Database::open_in_memory()?;
    let words = store(&db, 1.0)?;
    for metadata in NOT_FINITE.map(|x| object("x", x)) {
        assert_refused(words.update().metadata(&metadata).run());
        assert_refused(db.request(object("update_collection", object("metadata", metadata))).run());
    }
    words.update().metadata(object("x", None::<f32>)).run()
}
