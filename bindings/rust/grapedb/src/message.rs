//! Encodes requests: JSON text, with vectors and ids in blobs next to it.

use grapedb_sys as sys;
use serde::Serialize;

use crate::error::{Error, ErrorKind};
use crate::finite;

/// The library accepts this many blobs in a request.
const BLOBS_MAX: usize = 1024;

/// A request in the form that the library reads. The blobs point to data of the request that was
/// encoded, which must outlive the message.
#[derive(Default)]
pub struct Message {
    pub(crate) encoding: u32,
    pub(crate) text: Vec<u8>,
    pub(crate) blobs: Vec<sys::grape_blob>,
    pub(crate) error: Option<Error>,
    pub(crate) merges_json: bool, // Null in a Json deletes a key.
}

impl Message {
    /// Writes an object. `members` calls `member()`.
    pub(crate) fn object(&mut self, members: impl FnOnce(&mut Self)) {
        self.text.push(b'{');
        members(self);
        self.end(b'}');
    }

    /// Writes `"name": value,`, or nothing if the value is missing.
    pub(crate) fn member(&mut self, name: &str, value: &(impl Encode + ?Sized)) {
        if !value.is_missing() {
            self.value(name);
            self.text.push(b':');
            value.encode(self);
            self.text.push(b',');
        }
    }

    /// Writes a list. `encode` writes an item.
    pub(crate) fn list<T>(
        &mut self,
        items: impl IntoIterator<Item = T>,
        encode: impl Fn(T, &mut Self),
    ) {
        self.text.push(b'[');
        for item in items {
            encode(item, self);
            self.text.push(b',');
        }
        self.end(b']');
    }

    /// Closes an object or a list, and removes the comma after its last part.
    fn end(&mut self, bracket: u8) {
        if self.text.last() == Some(&b',') {
            self.text.pop();
        }
        self.text.push(bracket);
    }

    /// Writes a value that serde can convert.
    pub(crate) fn value<T: Serialize + ?Sized>(&mut self, value: &T) {
        if let Err(error) = serde_json::to_writer(&mut self.text, value) {
            self.fail(format!("cannot be converted to JSON: {error}"));
        }
    }

    /// The request will not be sent, but return this error.
    pub(crate) fn fail(&mut self, message: String) {
        self.error.get_or_insert_with(|| Error::new(ErrorKind::Invalid, message));
    }

    /// Adds an array, and returns the number of its blob. Returns None if there are too many blobs.
    pub(crate) fn blob<T>(&mut self, kind: u32, data: &[T], dim: usize) -> Option<usize> {
        let blob = sys::grape_blob {
            data: data.as_ptr().cast(),
            rows: (data.len() / dim) as u64,
            stride_bytes: 0,
            r#type: kind,
            dim: u32::try_from(dim).unwrap_or(u32::MAX), // The library has a lower limit.
        };
        let is_same = |each: &sys::grape_blob| {
            (each.data, each.rows, each.r#type, each.dim) == (blob.data, blob.rows, kind, blob.dim)
        };
        if let Some(found) = self.blobs.iter().position(is_same) {
            return Some(found); // Rows of a matrix share its blob.
        }
        (self.blobs.len() < BLOBS_MAX).then(|| {
            self.blobs.push(blob);
            self.blobs.len() - 1
        })
    }
}

/// A value in a request.
pub trait Encode {
    /// Writes the value to the message.
    fn encode(&self, out: &mut Message);

    /// Returns whether the member that has this value is left out.
    fn is_missing(&self) -> bool {
        false
    }
}

/// A value in a request that is an object.
pub trait Members {
    /// Writes the members of the object.
    fn members(&self, out: &mut Message);

    /// Returns the whole request, if it was given as JSON.
    fn whole(&self) -> Option<&Json> {
        None
    }
}

impl<T: Members + ?Sized> Encode for T {
    fn encode(&self, out: &mut Message) {
        out.object(|out| self.members(out));
    }
}

impl<T: Encode> Encode for Option<T> {
    fn encode(&self, out: &mut Message) {
        match self {
            Some(value) => value.encode(out),
            None => out.value(&()),
        }
    }

    fn is_missing(&self) -> bool {
        self.as_ref().is_none_or(Encode::is_missing)
    }
}

impl<T: Encode> Encode for Vec<T> {
    fn encode(&self, out: &mut Message) {
        out.list(self, T::encode);
    }
}

macro_rules! encode_with_serde {
    ($($type:ty),*) => {
        $(impl Encode for $type {
            fn encode(&self, out: &mut Message) {
                out.value(self);
            }
        })*
    };
}
encode_with_serde!(bool, u64, f32, f64, str, String, serde_json::Value);

/// Implements `From` for types that become a variant of an enum.
macro_rules! from_variants {
    ($($type:ty => $enum:ident $(<$life:lifetime>)? :: $variant:ident,)*) => {
        $(impl$(<$life>)? From<$type> for $enum$(<$life>)? {
            fn from(value: $type) -> Self {
                Self::$variant(value.into())
            }
        })*
    };
}
pub(crate) use from_variants;

/// JSON from any value that serde can convert: a `serde_json::Value`, a map or a struct.
#[derive(Clone, Debug)]
pub struct Json {
    text: Result<String, String>,
    not_finite: Option<String>,
    not_finite_in_request: Option<String>,
}

impl Json {
    /// Makes NaN and infinity an error.
    pub(crate) fn finite(self) -> Self {
        Self { text: self.not_finite.map_or(self.text, Err), not_finite: None, ..self }
    }

    /// Makes them an error in those parts of a whole request where null deletes a key.
    pub(crate) fn finite_request(mut self) -> Self {
        self.not_finite = self.not_finite_in_request.take();
        self.finite()
    }
}

impl TryFrom<Json> for serde_json::Value {
    type Error = Error;

    /// Converts numbers as [`try_json!`](crate::try_json) does.
    fn try_from(json: Json) -> Result<Self, Error> {
        let parse = |text: String| serde_json::from_str(&text).map_err(|error| error.to_string());
        json.finite().text.and_then(parse).map_err(|error| {
            Error::new(ErrorKind::Invalid, format!("cannot be converted to JSON: {error}"))
        })
    }
}

impl<T: Serialize> From<T> for Json {
    fn from(value: T) -> Self {
        let text = serde_json::to_string(&value).map_err(|error| error.to_string());
        let has_null = text.as_ref().is_ok_and(|text| text.contains("null"));
        let not_finite = if has_null { finite::find(&value, &[]) } else { None };
        let in_request = not_finite.as_ref().and_then(|_| finite::find_in_request(&value));
        Self { text, not_finite, not_finite_in_request: in_request }
    }
}

impl Encode for Json {
    fn encode(&self, out: &mut Message) {
        let problem = self.not_finite.as_ref().filter(|_| out.merges_json);
        match problem.map_or(self.text.as_ref(), Err) {
            Ok(text) => out.text.extend_from_slice(text.as_bytes()),
            Err(error) => out.fail(format!("cannot be converted to JSON: {error}")),
        }
    }
}

/// A list of names or paths, or a single one.
#[derive(Clone, Debug)]
pub struct Strings(Vec<String>);

impl From<&str> for Strings {
    fn from(value: &str) -> Self {
        Self(vec![value.into()])
    }
}

impl<T: Into<String>, const N: usize> From<[T; N]> for Strings {
    fn from(values: [T; N]) -> Self {
        Self(values.into_iter().map(Into::into).collect())
    }
}

impl<T: Into<String>> From<Vec<T>> for Strings {
    fn from(values: Vec<T>) -> Self {
        Self(values.into_iter().map(Into::into).collect())
    }
}

impl Encode for Strings {
    fn encode(&self, out: &mut Message) {
        self.0.encode(out);
    }
}
