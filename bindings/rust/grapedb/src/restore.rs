//! Restores.

use std::path::{Path, PathBuf};

use grapedb_sys as sys;
use serde_json::{Map, Value};

use crate::buffer::Buffer;
use crate::database::{Database, path_text, text};
use crate::error::{Error, ErrorKind, NO_ERROR, Result};
use crate::filter::Filter;
use crate::message::Message;

/// A restore that has not started yet; see [`Database::restore`].
#[must_use = "nothing happens before run()"]
pub struct Restore<'a> {
    db: &'a Database,
    source: PathBuf,
    options: Map<String, Value>,
    filter: Option<Filter>,
}

/// The result of a [`Restore`].
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Restored {
    /// Their names in the database.
    pub collections: Vec<String>,
    /// The number of restored points.
    pub points: u64,
}

impl<'a> Restore<'a> {
    pub(crate) fn new(db: &'a Database, source: &Path) -> Self {
        Self { db, source: source.into(), options: Map::new(), filter: None }
    }

    fn with(mut self, name: &str, value: impl Into<Value>) -> Self {
        self.options.insert(name.into(), value.into());
        self
    }

    /// Restore only this collection.
    pub fn collection(self, name: impl Into<String>) -> Self {
        self.with("collection", name.into())
    }

    /// Its name in the database.
    pub fn new_name(self, name: impl Into<String>) -> Self {
        self.with("new_name", name.into())
    }

    /// Replace collections that exist. Otherwise they are an error.
    pub fn replace(self, value: bool) -> Self {
        self.with("replace", value)
    }

    /// Only add the points whose ids a collection lacks.
    pub fn missing(self, value: bool) -> Self {
        self.with("missing", value)
    }

    /// With [`missing`](Self::missing), only those that match.
    pub fn filter(mut self, filter: Filter) -> Self {
        self.filter = Some(filter);
        self
    }

    /// The key of an encrypted source.
    pub fn key(self, key: impl Into<String>) -> Self {
        self.with("key", key.into())
    }

    /// Restores on the calling thread.
    pub fn run(self) -> Result<Restored> {
        let mut message = Message::default();
        message.object(|out| {
            for (name, value) in &self.options {
                out.member(name, value);
            }
            out.member("filter", &self.filter);
        });
        let (source, options) = (path_text(&self.source)?, text(message.text, "options")?);
        let (mut report, mut error) = (Buffer::new(), NO_ERROR);
        let db = self.db.raw();
        // SAFETY: the arguments are valid during the call.
        unsafe {
            sys::grape_restore(db, source.as_ptr(), options.as_ptr(), report.out(), &mut error)
        };
        Error::check(&error)?;
        let malformed = |error| Error::new(ErrorKind::Internal, format!("restore: {error}"));
        let mut report: Value = serde_json::from_slice(&report).map_err(malformed)?;
        Ok(Restored {
            collections: serde_json::from_value(report["collections"].take()).map_err(malformed)?,
            points: report["points"].as_u64().unwrap_or_default(),
        })
    }
}
