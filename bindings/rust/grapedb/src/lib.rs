//! Grape, a vector database that runs inside your program.
//!
//! ```
//! use grapedb::{Database, Field};
//! use serde_json::json;
//!
//! # fn main() -> grapedb::Result<()> {
//! # let folder = std::env::temp_dir().join(format!("grapedb-{}", std::process::id()));
//! # let db = Database::open(&folder)?;
//! # /*
//! let db = Database::open("words.grape")?;
//! # */
//! let words = db.create_collection("words").vectors(2).if_not_exists(true).run()?;
//! words.upsert([1, 2, 3], [[1.0, 0.0], [0.0, 1.0], [1.0, 1.0]])
//!     .payloads([json!({"word": "oak", "rank": 7}), json!({"word": "elm", "rank": 3}), json!({"word": "ash"})])
//!     .run()?;
//! for hit in words.search([0.9, 0.2]).limit(5).filter(Field::new("rank").ge(1)).run()? {
//!     println!("{} {:.4} {}", hit.id, hit.score, hit.payload["word"]);
//! }
//! # db.close()?;
//! # std::fs::remove_dir_all(folder).unwrap();
//! # Ok(()) }
//! ```
//!
//! Where to read on: [`Database`], [`Collection`], [`Field`] for filters, [`Query`] for other kinds of
//! searches, and [`Error`]. Pages that the documentation mentions, such as docs/search.md, are in the
//! repository of Grape.

#[doc(hidden)]
pub extern crate serde_json as __json; // for try_json!

mod backup;
mod buffer;
mod call;
mod collection;
mod database;
mod detach;
mod embedder;
mod error;
mod error_kind;
mod filter;
mod finite;
mod handle;
mod ids;
mod message;
mod operations;
mod options;
mod pairs;
mod payload;
mod query;
#[allow(clippy::all, warnings)]
#[rustfmt::skip]
#[path = "reply_generated.rs"]
mod reply;
#[rustfmt::skip]
mod requests;
mod restore;
mod results;
mod scroll;
mod search;
mod stop;
mod transaction;
mod try_json;
mod vectors;

pub use backup::Backup;
pub use call::{Call, Pending, SearchMany, Writes};
pub use collection::{Collection, OwnedCollection};
pub use database::{Database, LogFunction, LogLevel, Options};
pub use embedder::{Embedded, Texts};
pub use error::{Error, ErrorKind, Result, Subject};
pub use filter::{Field, Filter, GeoPoint};
pub use grapedb_sys::LIBRARY_ORIGIN;
pub use ids::{Ids, PointId, Selection};
pub use message::{Json, Strings};
pub use operations::{AliasOperation, Operation, RawRequest};
pub use options::{
    AnyVectorParams, Durability, FieldType, IdfCorpus, MaxSim, Modifier, Named, OrderBy, Parts,
};
pub use pairs::{PairIter, PairPage};
pub use payload::Payload;
pub use query::{Fusion, Queries, Query, Recommend, Strategy};
pub use requests::*;
pub use restore::{Restore, Restored};
pub use results::{
    Bucket, Changes, Commit, FacetValue, Group, Hit, Numbers, OrderedPoint, Page, Pair, Point,
    Written,
};
pub use scroll::Scroll;
#[cfg(feature = "stream")]
pub use scroll::ScrollStream;
pub use stop::Stop;
pub use transaction::Transaction;
pub use vectors::{Matrix, SparseVector, Text, Vector, Vectors};
