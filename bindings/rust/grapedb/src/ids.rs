//! Ids of points, and selections of points by id or filter.

use std::borrow::Cow;
use std::fmt;

use grapedb_sys as sys;

use crate::detach::detach;
use crate::filter::Filter;
use crate::message::{Encode, Message, from_variants};

/// The id of a point: a number, a UUID in its usual form, or any other text of up to 255 bytes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum PointId {
    /// A number.
    Number(u64),
    /// A UUID or another text.
    Text(String),
}

from_variants! {
    u64 => PointId::Number,
    String => PointId::Text,
    &str => PointId::Text,
}

impl PartialEq<u64> for PointId {
    fn eq(&self, other: &u64) -> bool {
        matches!(self, Self::Number(number) if number == other)
    }
}

impl PartialEq<&str> for PointId {
    fn eq(&self, other: &&str) -> bool {
        matches!(self, Self::Text(text) if text == other)
    }
}

impl fmt::Display for PointId {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Number(number) => number.fmt(out),
            Self::Text(text) => text.fmt(out),
        }
    }
}

impl Encode for PointId {
    fn encode(&self, out: &mut Message) {
        match self {
            Self::Number(number) => number.encode(out),
            Self::Text(text) => text.encode(out),
        }
    }
}

/// One or several ids. Slices and vectors of `u64` are not copied.
#[derive(Clone, Debug)]
pub struct Ids<'a>(List<'a>);

#[derive(Clone, Debug)]
enum List<'a> {
    Numbers(Cow<'a, [u64]>),
    Mixed(Vec<PointId>),
}

detach!(Ids, |ids| Ids(match ids.0 {
    List::Numbers(ids) => List::Numbers(ids.detach()),
    List::Mixed(ids) => List::Mixed(ids),
}));

impl Ids<'_> {
    pub(crate) fn len(&self) -> usize {
        match &self.0 {
            List::Numbers(ids) => ids.len(),
            List::Mixed(ids) => ids.len(),
        }
    }

    /// Returns the id with this index.
    pub(crate) fn one(&self, index: usize) -> One<'_> {
        One(self, index)
    }
}

impl Encode for Ids<'_> {
    fn encode(&self, out: &mut Message) {
        if let List::Numbers(ids) = &self.0
            && ids.len() > 1
            && let Some(blob) = out.blob(sys::GRAPE_U64, ids, 1)
        {
            return out.object(|out| out.member("blob", &(blob as u64)));
        }
        out.list(0..self.len(), |index, out| self.one(index).encode(out));
    }
}

/// One of several ids.
pub(crate) struct One<'a>(&'a Ids<'a>, usize);

impl Encode for One<'_> {
    fn encode(&self, out: &mut Message) {
        match &self.0.0 {
            List::Numbers(ids) => ids[self.1].encode(out),
            List::Mixed(ids) => ids[self.1].encode(out),
        }
    }
}

macro_rules! from_numbers {
    ($($type:ty),*) => {
        $(impl<'a> From<$type> for Ids<'a> {
            fn from(values: $type) -> Self {
                Self(List::Numbers(values.into()))
            }
        })*
    };
}
from_numbers!(&'a [u64], &'a Vec<u64>, Vec<u64>);

impl<'a, const N: usize> From<&'a [u64; N]> for Ids<'a> {
    fn from(values: &'a [u64; N]) -> Self {
        values.as_slice().into()
    }
}

impl<const N: usize> From<[u64; N]> for Ids<'_> {
    fn from(values: [u64; N]) -> Self {
        values.to_vec().into()
    }
}

impl From<u64> for Ids<'_> {
    fn from(value: u64) -> Self {
        [value].into()
    }
}

macro_rules! from_texts {
    ($($type:ty),*) => {
        $(impl From<$type> for Ids<'_> {
            fn from(value: $type) -> Self {
                Self(List::Mixed(vec![value.into()]))
            }
        }

        impl From<Vec<$type>> for Ids<'_> {
            fn from(values: Vec<$type>) -> Self {
                Self(List::Mixed(values.into_iter().map(Into::into).collect()))
            }
        }

        impl<const N: usize> From<[$type; N]> for Ids<'_> {
            fn from(values: [$type; N]) -> Self {
                Self(List::Mixed(values.map(Into::into).into()))
            }
        })*
    };
}
from_texts!(&str, String, PointId);

/// The points that a write applies to: ids, or all points that match a filter.
#[derive(Clone, Debug)]
pub struct Selection<'a> {
    pub(crate) ids: Option<Ids<'a>>,
    pub(crate) filter: Option<Filter>,
}

impl<'a, T: Into<Ids<'a>>> From<T> for Selection<'a> {
    fn from(ids: T) -> Self {
        Self { ids: Some(ids.into()), filter: None }
    }
}

impl From<Filter> for Selection<'_> {
    fn from(filter: Filter) -> Self {
        Self { ids: None, filter: Some(filter) }
    }
}
