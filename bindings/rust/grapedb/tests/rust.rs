//! Tests of what is special in Rust: ownership, threads, futures, and functions that the library calls.

use std::future::{Future, IntoFuture};
use std::ops::ControlFlow;
use std::path::PathBuf;
use std::pin::pin;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex, mpsc};
use std::task::{Context, Poll, Wake, Waker};

use grapedb::*;
use serde::{Deserialize, Serialize};
use serde_json::json;

/// A folder that is deleted at the end of a test.
struct Folder(PathBuf);

impl Folder {
    fn new(name: &str) -> Self {
        let path = std::env::temp_dir().join(format!("grapedb-{name}-{}", std::process::id()));
        std::fs::create_dir(&path).unwrap();
        Self(path)
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        std::fs::remove_dir_all(&self.0).unwrap();
    }
}

fn words(db: &Database) -> Collection<'_> {
    let words = db.create_collection("words").vectors(2).run().unwrap();
    words.upsert([1, 2], [[1.0, 0.0], [0.0, 1.0]]).run().unwrap();
    words
}

#[test]
fn types_can_be_shared_between_threads() {
    fn check<T: Send + Sync>() {}
    check::<Database>();
    check::<Collection>();
    check::<Transaction>();
    check::<Error>();
    check::<Hit>();
    check::<Call<QueryPoints, Vec<Hit>>>();
    check::<Pending<Vec<Hit>>>();
}

#[test]
fn dropping_a_database_closes_it() {
    let folder = Folder::new("drop");
    let open = || Options { shared: false, ..Options::default() }.open(folder.0.join("a"));
    let db = open().unwrap();
    assert_eq!(open().unwrap_err().kind(), ErrorKind::Busy);
    drop(db);
    open().unwrap().close().unwrap();
}

#[test]
fn threads_read_and_write_at_the_same_time() {
    let db = Database::open_in_memory().unwrap();
    let words = words(&db);
    std::thread::scope(|scope| {
        for thread in 0..4 {
            let words = &words;
            scope.spawn(move || {
                for i in 0..100 {
                    words.upsert(10 + thread * 100 + i, [[1.0, i as f32]]).run().unwrap();
                    assert_eq!(words.search([1.0, 0.0]).limit(2).run().unwrap().len(), 2);
                }
            });
        }
    });
    assert_eq!(words.count().run().unwrap(), 402);
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Word {
    word: String,
    rank: Option<u32>,
}

#[test]
fn payloads_are_types_of_the_program() {
    let db = Database::open_in_memory().unwrap();
    let words = words(&db);
    let oak = Word { word: "oak".into(), rank: Some(7) };
    words.upsert(1, [[1.0, 0.0]]).payloads([&oak]).run().unwrap();
    let point = words.get(1).run().unwrap().unwrap();
    assert_eq!(point.payload_as::<Word>().unwrap(), oak);
    let error = words.get(2).run().unwrap().unwrap().payload_as::<Word>().unwrap_err();
    assert_eq!(error.kind(), ErrorKind::Invalid);
    assert!(error.to_string().contains("word"), "{error}");
}

#[test]
fn values_that_json_cannot_represent_are_errors() {
    let db = Database::open_in_memory().unwrap();
    let words = words(&db);
    let keys = std::collections::BTreeMap::from([((1, 2), 3)]);
    let error = words.set_payload(1, keys).run().unwrap_err();
    assert_eq!(error.kind(), ErrorKind::Invalid);
    assert!(error.to_string().contains("JSON"), "{error}");
    let error = words.update_vectors([1, 2], [[1.0, 0.0]]).run().unwrap_err();
    assert_eq!(error.to_string(), "vectors: expected 2, one for each id, got 1");
}

#[test]
fn a_matrix_needs_whole_rows() {
    let db = Database::open_in_memory().unwrap();
    let words = words(&db);
    for dim in [0, 2] {
        let error = words.upsert(1, Matrix::new(vec![1.0, 2.0, 3.0], dim)).run().unwrap_err();
        assert_eq!(error.to_string(), format!("vectors: 3 numbers are not a multiple of {dim}"));
    }
}

#[test]
fn a_matrix_can_have_signed_bytes() {
    let db = Database::open_in_memory().unwrap();
    let small = VectorParams::new(2, Distance::Dot).datatype(Datatype::Int8);
    let small = db.create_collection("small").vectors(small).run().unwrap();
    small.upsert(vec![1u64], Matrix::i8(vec![3, -1], 2)).run().unwrap();
    assert_eq!(small.search([-2.0, -10.0]).run().unwrap()[0].score, 4.0);
}

#[test]
fn more_arrays_than_blobs_can_be_passed() {
    let db = Database::open_in_memory().unwrap();
    let pages = VectorParams::new(2, Distance::Dot).multivector_config(MaxSim);
    let pages = db.create_collection("pages").vectors(pages).run().unwrap();
    let vectors: Vec<_> =
        (0..2000).map(|i| Matrix::new(vec![i as f32, 0.0, 0.0, 1.0], 2)).collect();
    pages.upsert((0..2000).collect::<Vec<u64>>(), vectors).run().unwrap();
    let hits = pages.search([1.0, 0.0]).limit(1).run().unwrap();
    assert_eq!((&hits[0].id, hits[0].score), (&1999.into(), 1999.0));
}

#[test]
fn dropping_a_transaction_discards_its_writes() {
    let db = Database::open_in_memory().unwrap();
    let words = words(&db);
    let transaction = db.transaction().run().unwrap();
    transaction.collection("words").delete(1).run().unwrap();
    drop(transaction);
    let transaction = db.transaction().run().unwrap();
    transaction.collection("words").delete(1).run().unwrap();
    drop(transaction.commit()); // without run()
    assert_eq!(words.count().run().unwrap(), 2);
}

/// Counts how often a task was woken, and passes it on.
struct Woken(mpsc::Sender<()>);

impl Wake for Woken {
    fn wake(self: Arc<Self>) {
        self.0.send(()).unwrap();
    }
}

fn block_on<F: IntoFuture>(future: F) -> F::Output {
    let (sender, receiver) = mpsc::channel();
    let waker = Waker::from(Arc::new(Woken(sender)));
    let mut future = pin!(future.into_future());
    loop {
        if let Poll::Ready(result) = future.as_mut().poll(&mut Context::from_waker(&waker)) {
            return result;
        }
        receiver.recv().unwrap();
    }
}

#[test]
fn futures_run_at_the_same_time() {
    let db = Database::open_in_memory().unwrap();
    let words = words(&db);
    let pending: Vec<_> = (0..200).map(|_| words.search(vec![1.0, 0.0]).into_future()).collect();
    drop(words.search(vec![1.0, 0.0]).into_future()); // cancelled, or finished
    for search in pending {
        assert_eq!(block_on(search).unwrap()[0].id, 1);
    }
    let error = block_on(words.search(vec![1.0, 0.0, 0.0])).unwrap_err();
    assert_eq!(error.kind(), ErrorKind::Invalid);
}

/// The read compares 16384 points with each other 200 times, which would take many minutes.
#[test]
fn dropping_a_future_ends_a_running_read() {
    let db = Options { threads_max: 1, ..Options::default() }.open_in_memory().unwrap();
    let words = db.create_collection("words").vectors(2).run().unwrap();
    let ids: Vec<u64> = (0..16384).collect();
    let vectors: Vec<_> = ids.iter().map(|id| [(id % 128) as f32, (id / 128 + 1) as f32]).collect();
    words.upsert(&ids, &vectors).run().unwrap();
    let (sender, started) = mpsc::channel();
    db.register_embedder("start", move |_| {
        sender.send(()).unwrap();
        Ok([[1.0, 1.0]])
    })
    .unwrap();
    let search = json!({"collection_name": "words", "limit": 16384, "query": {
        "nearest": {"text": "a", "model": "start"}, "mmr": {"candidates_limit": 16384}}});
    let read = json!({"query_batch_points": {"searches": vec![search; 200]}});
    let pending = db.request(read).into_future();
    started.recv().unwrap();
    drop(pending);
    assert_eq!(block_on(words.count()).unwrap(), 16384); // The only thread is free again.
}

/// Owns the database that its task uses, like a task of a runtime that has ended.
struct LastOwner(Mutex<Option<Arc<Database>>>, mpsc::Sender<()>);

impl Wake for LastOwner {
    fn wake(self: Arc<Self>) {
        self.0.lock().unwrap().take();
        self.1.send(()).unwrap();
    }
}

#[test]
fn a_waker_can_drop_the_last_reference_to_a_database() {
    let folder = Folder::new("waker");
    let path = folder.0.join("a");
    let db = Arc::new(Options { shared: false, ..Options::default() }.open(&path).unwrap());
    let (sender, receiver) = mpsc::channel();
    let owner = Arc::new(LastOwner(Mutex::new(Some(db.clone())), sender));
    let waker = Waker::from(owner);
    let mut task = Box::pin(async move {
        let _ = db.optimize().await;
        std::future::pending::<()>().await;
    });
    if task.as_mut().poll(&mut Context::from_waker(&waker)).is_pending() {
        drop(task); // Only the waker owns the database now.
    }
    drop(waker);
    let _ = receiver.recv();
    // Another thread closes the database.
    let open = || Options { shared: false, ..Options::default() }.open(&path);
    while open().is_err() {
        std::thread::yield_now();
    }
}

#[test]
fn embedders_receive_texts_and_report_errors() {
    let db = Database::open_in_memory().unwrap();
    let calls = Arc::new(AtomicUsize::new(0));
    let counter = calls.clone();
    db.register_embedder("length", move |texts| {
        counter.fetch_add(1, Relaxed);
        if texts.texts.contains(&"fail") {
            return Err("no such model".into());
        }
        assert!(!texts.texts.contains(&"panic"), "expected by the test");
        let sign = if texts.are_queries { -1.0 } else { 1.0 };
        Ok(texts.texts.iter().map(|text| [text.len() as f32, sign]).collect::<Vec<_>>())
    })
    .unwrap();
    let notes =
        db.create_collection("notes").vectors(VectorParams::new(2, Distance::Dot)).run().unwrap();
    let text = |text: &str| Text::new(text, "length");
    notes.upsert([1, 2], [text("a"), text("abc")]).run().unwrap();
    let hits = notes.search(text("ab")).with_vector(true).run().unwrap();
    assert_eq!((&hits[0].id, hits[0].score, hits[0].vector()), (&2.into(), 5.0, &[3.0, 1.0][..]));

    let error = notes.upsert(3, [text("fail")]).run().unwrap_err();
    assert!(
        error.kind() == ErrorKind::Io && error.to_string().contains("no such model"),
        "{error}"
    );
    let error = notes.upsert(3, [text("panic")]).run().unwrap_err();
    assert!(
        error.kind() == ErrorKind::Internal && error.to_string().contains("panicked"),
        "{error}"
    );
    assert_eq!(block_on(notes.search(text("ab"))).unwrap().len(), 2);
    assert_eq!((notes.count().run().unwrap(), calls.load(Relaxed)), (2, 5));

    db.remove_embedder("length").unwrap();
    assert_eq!(notes.search(text("ab")).run().unwrap_err().kind(), ErrorKind::Invalid);
    assert_eq!(Arc::strong_count(&calls), 1, "the embedder was not freed");
}

#[test]
fn embedders_must_return_whole_rows() {
    let db = Database::open_in_memory().unwrap();
    let words = words(&db);
    db.register_embedder("long", |_| Ok(Matrix::new(vec![1.0; 5], 2))).unwrap();
    let texts = ["a", "b"].map(|text| Text::new(text, "long"));
    let error = words.upsert([3, 4], texts).run().unwrap_err();
    assert!(error.to_string().contains("same length"), "{error}");
}

#[test]
fn bounds_must_be_finite() {
    let db = Database::open_in_memory().unwrap();
    let words = words(&db);
    words.set_payload(1, json!({"n": 1})).run().unwrap();
    let n = Field::new("n");
    for filter in [n.lt(f64::NAN), n.gt(f64::INFINITY), n.range(0.0..f64::NAN), n.le(None::<u64>)] {
        assert_eq!(words.delete(filter).run().unwrap_err().kind(), ErrorKind::Invalid);
    }
    assert_eq!(words.count().run().unwrap(), 2);
}

#[test]
fn real_numbers_in_payloads_are_exact() {
    let db = Database::open_in_memory().unwrap();
    let words = words(&db);
    for number in (1..100).map(|i| 1.0 / f64::from(i)) {
        words.set_payload(1, json!({"n": number})).run().unwrap();
        assert_eq!(words.get(1).run().unwrap().unwrap().payload["n"], number);
    }
}

#[test]
fn columns_of_queries_must_have_the_same_length() {
    let db = Database::open_in_memory().unwrap();
    let words = words(&db);
    let queries = [("a", vec![[1.0, 0.0]]), ("b", vec![])];
    assert_eq!(words.search_many(queries).run().unwrap_err().kind(), ErrorKind::Invalid);
}

#[test]
fn backups_can_be_cancelled() {
    let folder = Folder::new("backup");
    let db = Database::open_in_memory().unwrap();
    words(&db);
    let copy = folder.0.join("copy");
    let error = db.backup(&copy).progress(|_, _| ControlFlow::Break(())).run().unwrap_err();
    assert_eq!(error.kind(), ErrorKind::Cancelled);
    let panicking =
        std::panic::AssertUnwindSafe(|| db.backup(&copy).progress(|_, _| panic!("expected")).run());
    assert!(std::panic::catch_unwind(panicking).is_err());
    let mut last = (0, 0);
    let progress = |done, total| {
        last = (done, total);
        ControlFlow::Continue(())
    };
    db.backup(&copy).progress(progress).run().unwrap();
    assert_eq!(last, (2, 2));
}

#[test]
fn encrypted_databases_need_their_key() {
    let folder = Folder::new("encrypted");
    let [key, other] = ["a", "b"].map(|name| {
        let path = folder.0.join(name);
        std::fs::write(&path, name.repeat(64)).unwrap();
        format!("file:{}", path.display())
    });
    let open = |name, key: Option<&String>| {
        Options { key: key.cloned(), warm_up: true, ..Options::default() }.open(folder.0.join(name))
    };
    let db = open("words", Some(&key)).unwrap();
    words(&db);
    db.backup(folder.0.join("copy")).key(&other).run().unwrap();
    for (name, wrong) in [("words", &other), ("copy", &key)] {
        assert_eq!(open(name, None).unwrap_err().kind(), ErrorKind::Key);
        assert_eq!(open(name, Some(wrong)).unwrap_err().kind(), ErrorKind::Key);
    }
    let copy = open("copy", Some(&other)).unwrap();
    assert_eq!(copy.collection("words").count().run().unwrap(), 2);
    assert_eq!(copy.health().unwrap()["checks"]["store"]["level"], "healthy");
}

#[test]
fn the_rest_api_answers() {
    let db = Database::open_in_memory().unwrap();
    words(&db);
    let (status, body) = db.rest("POST", "/collections/words/points/count", "", b"{}").unwrap();
    let body: serde_json::Value = serde_json::from_slice(&body).unwrap();
    assert_eq!((status, &body["result"]), (200, &json!({"count": 2})));
    assert_eq!(db.rest("GET", "/collections/other", "", b"").unwrap().0, 404);
    assert_eq!(db.rest("GET", "/\0", "", b"").unwrap_err().kind(), ErrorKind::Invalid);
}

#[test]
fn messages_go_to_the_log_function() {
    let messages = Arc::new(Mutex::new(Vec::new()));
    let log = messages.clone();
    let folder = Folder::new("log");
    let log: LogFunction =
        Box::new(move |level, message| log.lock().unwrap().push((level, message.to_owned())));
    Options { log: Some(log), ..Options::default() }
        .open(folder.0.join("a"))
        .unwrap()
        .close()
        .unwrap();
    assert_eq!(Arc::strong_count(&messages), 1, "the function was not freed");
    assert!(!messages.lock().unwrap().is_empty());
}

#[test]
fn no_alternatives_match_no_points() -> grapedb::Result<()> {
    let db = Database::open_in_memory()?;
    let words = db.create_collection("words").vectors(2).run()?;
    words.upsert([1], [[1.0, 0.0]]).run()?;
    words.delete(grapedb::Filter::min_should([], 1)).run()?;
    assert_eq!(words.count().run()?, 1);
    Ok(())
}

#[test]
fn filters_in_writes() -> grapedb::Result<()> {
    let table = include_str!("../../../filters_in_writes.json");
    let db = Database::open_in_memory()?;
    let words = words(&db);
    words.set_payload([1, 2], json!({"n": 1})).run()?;
    for case in serde_json::from_str::<Vec<serde_json::Value>>(table).unwrap() {
        let filter = Filter::json(case["filter"].clone());
        words.count().filter(filter.clone()).run()?;
        if let Some(error) = case["error"].as_str() {
            assert!(words.delete(filter).run().unwrap_err().to_string().contains(error), "{case}");
        } else {
            let written = words.set_payload(filter, json!({"n": 1})).run()?;
            assert_eq!(written.points, case["points"].as_u64(), "{case}");
        }
    }
    for filter in [Field::new("n").range::<u64>(..), Field::new("n").values_count(..)] {
        assert!(words.delete(filter).run().unwrap_err().to_string().contains("has no value"));
    }
    Ok(())
}

#[test]
fn filters_can_be_texts() -> grapedb::Result<()> {
    let db = Database::open_in_memory()?;
    let words = words(&db);
    words.set_payload(1, json!({"year": 1980, "parts": [{"n": 1}]})).run()?;
    words.set_payload(2, json!({"year": 2000, "kind": "noun"})).run()?;
    let recent = || Filter::expression("year >= 1990 and kind = noun");
    for (filter, ids) in [
        (recent(), vec![2]),
        (!recent(), vec![1]),
        (recent() | Filter::has_id([1]), vec![1, 2]),
        (recent() & Filter::has_id([1]), vec![]),
        (Field::new("parts").nested(Filter::expression("n = 1")), vec![1]),
    ] {
        let page = words.scroll().filter(filter).run()?;
        assert_eq!(page.points.into_iter().map(|point| point.id).collect::<Vec<_>>(), ids);
    }
    for text in ["", "year >="] {
        let error = words.delete(Filter::expression(text)).run().unwrap_err();
        assert_eq!(error.reason(), Some("invalid_expression"), "{error}");
    }
    assert_eq!(words.delete(recent()).run()?.points, Some(1));
    Ok(())
}

#[test]
fn errors_have_a_reason_and_a_field() {
    let db = Database::open_in_memory().unwrap();
    let words = words(&db);
    let check = |error: Error, reason, field, start: &str| {
        assert_eq!((error.reason(), error.field()), (reason, field), "{error}");
        assert!(error.to_string().starts_with(start), "{error}");
    };
    let error = block_on(words.search(vec![1.0, 0.0]).limit(0)).unwrap_err();
    check(error, Some("too_small"), Some("limit"), "limit: ");
    let error = words.upsert(3, [[1.0, 0.0]]).payloads([7]).run().unwrap_err();
    assert_eq!(error.field(), Some("payloads[0]"));
    assert!(error.to_string().starts_with("payloads[0]: "), "{error}");
    let error = db.collection("other").count().run().unwrap_err();
    check(error, Some("no_collection"), Some("collection_name"), "there is no collection");
    check(db.rest("GET", "/\0", "", b"").unwrap_err(), None, None, "");
}

#[test]
fn batches_and_transactions_guard_filters() -> grapedb::Result<()> {
    let db = Database::open_in_memory()?;
    let words = words(&db);
    let all = || !Filter::has_id(Vec::<u64>::new());
    let error = db.batch_update([words.delete(all()).into()]).run().unwrap_err();
    assert_eq!(
        error.to_string(),
        "operations[0].delete.filter: matches all points; use Filter::json(json!({})) if that is intended \
         (operations[0].delete.filter.must_not[0].has_id has no values)"
    );
    let error = db.transaction().run()?.collection("words").delete(all()).run().unwrap_err();
    assert_eq!(error.reason(), Some("filter_matches_all"));
    assert_eq!(words.count().run()?, 2);
    let delete = json!({"collection_name": "words", "filter": {"must": []}});
    db.request(json!({ "delete_points": delete })).run()?;
    assert_eq!(words.count().run()?, 0);
    Ok(())
}

#[test]
fn the_result_cache_can_be_turned_on_and_off() -> grapedb::Result<()> {
    let db = Database::open_in_memory()?;
    let words = db.create_collection("words").vectors(2).result_cache_bytes(1 << 20).run()?;
    words.upsert(1, [[1.0, 0.0]]).run()?;
    for _ in 0..3 {
        words.search([1.0, 0.0]).run()?;
    }
    assert_eq!(words.info().run()?["grape"]["result_cache"]["hits"], 2);
    words.update().result_cache_bytes(0).run()?;
    assert_eq!(words.info().run()?["grape"].get("result_cache"), None);
    Ok(())
}

/// Plain searches are sent as FlatBuffers, and those with `offset` as JSON.
#[test]
fn plain_searches_are_like_others() {
    let db = Database::open_in_memory().unwrap();
    let words = words(&db);
    let transaction = db.transaction().run().unwrap();
    words.set_payload(1, json!({"n": 1})).run().unwrap();
    let long = "a".repeat(300);
    let others = ["other", "", "a\0", &long].map(|name| db.collection(name));
    for on in [words, transaction.collection("words")].iter().chain(&others) {
        let near = || on.search(vec![1.0, 0.0]);
        let vectors = [vec![0.0, 1.0], vec![], vec![1.0], vec![f32::NAN, 0.0], vec![0.0; 1 << 17]];
        let searches = (vectors.map(|vector| on.search(vector)).into_iter())
            .chain([0, 1, u64::MAX].map(|limit| near().limit(limit)))
            .chain(["", "other", &long].map(|name| near().using(name)))
            .chain([near().with_payload(false)]);
        for search in searches {
            let got = format!("{:?}", search.run());
            assert_eq!(got, format!("{:?}", block_on(search.offset(0))));
        }
    }
}

#[test]
fn an_f32_equals_itself_in_filters() -> Result<()> {
    let db = Database::open_in_memory()?;
    let (words, x) = (words(&db), Field::new("x"));
    for value in (-50..50).map(|n| n as f32 * 19.99) {
        let short = std::collections::BTreeMap::from([("x", value)]);
        words.upsert(1, [[1.0, 0.0]]).payloads([short]).run()?;
        words.upsert(2, [[1.0, 0.0]]).payloads([json!({"x": value})]).run()?;
        for filter in [x.eq(value), x.le(value), x.ge(Some(value)), x.range(value..=value)] {
            assert_eq!(words.count().filter(filter).run()?, 2, "{value}");
        }
        assert_eq!(words.count().filter(x.lt(value) | x.gt(value)).run()?, 0, "{value}");
    }
    Ok(())
}

#[test]
fn nan_deletes_no_key() -> Result<()> {
    let db = Database::open_in_memory()?;
    let words = words(&db);
    words.upsert(1, [[1.0, 0.0]]).payloads([json!({"x": 1})]).run()?;
    for (value, count) in [(Some(f32::NAN), 1), (Some(f32::INFINITY), 1), (None, 0)] {
        let outcome = words.set_payload(1, std::collections::BTreeMap::from([("x", value)])).run();
        assert_eq!(outcome.is_ok(), value.is_none());
        assert_eq!(words.count().filter(Field::new("x").eq(1)).run()?, count);
    }
    Ok(())
}

#[test]
fn stored_values_return_and_match_themselves() -> Result<()> {
    let db = Options { low_priority: true, ..Options::default() }.open_in_memory()?;
    let (words, mut bits) = (words(&db), 1u64);
    for _ in 0..100 {
        bits = bits.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        let (real, letter) = (f64::from_bits(bits & !(1 << 52)), char::from(bits as u8));
        for value in [json!(bits), json!(bits as i64), json!(real), json!(letter)] {
            words.upsert(1, [[1.0, 0.0]]).payloads([json!({"x": value})]).run()?;
            assert_eq!(words.get(1).run()?.expect("the point").payload["x"], value);
            assert_eq!(words.count().filter(Field::new("x").eq(value)).run()?, 1);
        }
    }
    db.release_memory()
}

#[test]
fn a_token_stops_the_calls_in_its_scope() -> Result<()> {
    let db = Database::open_in_memory()?;
    let (words, stop) = (words(&db), grapedb::Stop::new(None));
    let add = |id: u64| words.upsert(id, [[1.0, 0.0]]).run();
    stop.scope(|| add(70))?;
    std::thread::scope(|threads| drop(threads.spawn(|| stop.request())));
    assert_eq!(stop.scope(|| add(71)).unwrap_err().kind(), ErrorKind::Cancelled);
    assert!(words.get(71).run()?.is_none());
    Ok(())
}

#[test]
fn an_embedder_notices_a_stop() -> Result<()> {
    let db = Database::open_in_memory()?;
    let (stop, (sender, seen)) =
        (std::sync::Arc::new(grapedb::Stop::new(None)), std::sync::mpsc::channel());
    let same = stop.clone();
    db.register_embedder("small", move |texts| {
        let before = texts.is_stopped();
        same.request();
        sender.send([before, texts.is_stopped()])?;
        Ok(vec![[1.0, 0.0]])
    })?;
    let words = words(&db);
    let found = stop.scope(|| words.search(grapedb::Text::new("elm", "small")).run());
    assert_eq!(found.unwrap_err().kind(), ErrorKind::Cancelled);
    assert_eq!(seen.try_recv(), Ok([false, true]));
    Ok(())
}
