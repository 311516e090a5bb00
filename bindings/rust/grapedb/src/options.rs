//! Values of options.

use serde_json::{Value, json};

use crate::filter::{Filter, stored_forms};
use crate::message::{Encode, Json, Members, Message, Strings, from_variants};
use crate::requests::{Distance, SparseVectorParams, VectorParams, WithLookup};

/// When a write is on disk. Commits are atomic in any case.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Durability {
    /// Before the call returns.
    #[default]
    Full,
    /// At most `delay_ms` milliseconds later.
    Group {
        /// 1 to 10,000 milliseconds. 0: the delay that was set when the database was opened.
        delay_ms: u32,
    },
    /// When the operating system writes it. The write survives a crash of the process, but may be
    /// lost if the system crashes.
    None,
}

impl Encode for Durability {
    fn encode(&self, out: &mut Message) {
        match self {
            Self::Full => out.value("full"),
            Self::Group { delay_ms } => out.value(&json!({ "group": delay_ms })),
            Self::None => out.value("none"),
        }
    }
}

/// The type of a payload index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum FieldType {
    /// Strings.
    Keyword,
    /// Integers.
    Integer,
    /// Numbers.
    Float,
    /// Booleans.
    Bool,
    /// Dates.
    Datetime,
    /// Strings that are UUIDs.
    Uuid,
    /// Geographic points.
    Geo,
    /// The words in strings.
    Text,
}

impl From<FieldType> for Json {
    fn from(value: FieldType) -> Self {
        format!("{value:?}").to_lowercase().into()
    }
}

/// Settings of vectors by name, or those of the unnamed vector. A number stands for vectors with so
/// many dimensions that are compared by their cosine.
#[derive(Clone, Debug)]
pub struct Named<T> {
    settings: Vec<(String, T)>,
    is_unnamed: bool,
}

impl<T: Encode> Encode for Named<T> {
    fn encode(&self, out: &mut Message) {
        match &self.settings[..] {
            [(_, only)] if self.is_unnamed => only.encode(out),
            all => out.object(|out| all.iter().for_each(|(name, each)| out.member(name, each))),
        }
    }
}

impl<T, S: Into<String>, const N: usize> From<[(S, T); N]> for Named<T> {
    fn from(settings: [(S, T); N]) -> Self {
        Vec::from(settings).into()
    }
}

impl<T, S: Into<String>> From<Vec<(S, T)>> for Named<T> {
    fn from(settings: Vec<(S, T)>) -> Self {
        let settings = settings.into_iter().map(|(name, each)| (name.into(), each)).collect();
        Self { settings, is_unnamed: false }
    }
}

impl From<VectorParams> for Named<VectorParams> {
    fn from(params: VectorParams) -> Self {
        Self { settings: vec![(String::new(), params)], is_unnamed: true }
    }
}

impl From<u64> for Named<VectorParams> {
    fn from(size: u64) -> Self {
        VectorParams::new(size, Distance::Cosine).into()
    }
}

/// The settings of a vector of any kind.
#[derive(Clone, Debug)]
pub enum AnyVectorParams {
    /// A dense vector or a multi-vector.
    Dense(VectorParams),
    /// A sparse vector.
    Sparse(SparseVectorParams),
}

from_variants! {
    VectorParams => AnyVectorParams::Dense,
    SparseVectorParams => AnyVectorParams::Sparse,
}

/// Each point has a list of vectors, whose best scores are added.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MaxSim;

impl Encode for MaxSim {
    fn encode(&self, out: &mut Message) {
        out.value(&json!({"comparator": "max_sim"}));
    }
}

/// Changes the values of sparse vectors in searches.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Modifier {
    /// Values stay as they are.
    None,
    /// Values count more if few points have the index.
    Idf,
}

impl Encode for Modifier {
    fn encode(&self, out: &mut Message) {
        out.value(if *self == Self::Idf { "idf" } else { "none" });
    }
}

/// The points that are counted to find out how rare an index of sparse vectors is.
#[derive(Clone, Debug)]
pub struct IdfCorpus(Filter);

impl From<Filter> for IdfCorpus {
    fn from(filter: Filter) -> Self {
        Self(filter)
    }
}

impl Members for IdfCorpus {
    fn members(&self, out: &mut Message) {
        out.member("corpus", &self.0);
    }
}

/// Parts of a payload, or vectors, to return: all (`true`), none (`false`), or a list of paths or
/// names.
#[derive(Clone, Debug)]
pub struct Parts(pub(crate) Choice);

#[derive(Clone, Debug)]
pub(crate) enum Choice {
    All(bool),
    Only(Strings),
    Except(Strings),
}

impl Parts {
    /// The whole payload, except some paths.
    pub fn except(paths: impl Into<Strings>) -> Self {
        Self(Choice::Except(paths.into()))
    }
}

impl Encode for Parts {
    fn encode(&self, out: &mut Message) {
        match &self.0 {
            Choice::All(all) => all.encode(out),
            Choice::Only(names) => names.encode(out),
            Choice::Except(paths) => out.object(|out| out.member("exclude", paths)),
        }
    }
}

impl From<bool> for Parts {
    fn from(all: bool) -> Self {
        Self(Choice::All(all))
    }
}

impl<T: Into<Strings>> From<T> for Parts {
    fn from(names: T) -> Self {
        Self(Choice::Only(names.into()))
    }
}

/// The payload field that determines the order of points, which needs an index of the type
/// "integer", "float" or "datetime". A string stands for an ascending order.
#[derive(Clone, Debug)]
pub struct OrderBy {
    key: String,
    descending: bool,
    start_from: Value,
}

impl OrderBy {
    /// The lowest values first.
    pub fn ascending(key: impl Into<String>) -> Self {
        Self { key: key.into(), descending: false, start_from: Value::Null }
    }

    /// The highest values first.
    pub fn descending(key: impl Into<String>) -> Self {
        Self { descending: true, ..Self::ascending(key) }
    }

    /// The first value to return: a number, or a date as text.
    pub fn start_from(mut self, value: impl Into<Value>) -> Self {
        let [low, high] = stored_forms(value);
        self.start_from = if self.descending { high } else { low };
        self
    }

    pub(crate) fn to_json(&self) -> Value {
        let direction = if self.descending { "desc" } else { "asc" };
        json!({"key": self.key, "direction": direction, "start_from": self.start_from})
    }
}

impl<T: Into<String>> From<T> for OrderBy {
    fn from(key: T) -> Self {
        Self::ascending(key)
    }
}

impl Encode for OrderBy {
    fn encode(&self, out: &mut Message) {
        out.value(&self.to_json());
    }
}

impl From<&str> for WithLookup {
    fn from(collection: &str) -> Self {
        Self::new(collection)
    }
}
