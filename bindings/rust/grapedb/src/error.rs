//! Errors.

use std::ffi::{CStr, c_char};
use std::fmt;

use grapedb_sys as sys;

pub use crate::error_kind::ErrorKind;
use crate::error_kind::KINDS;

/// The result of a call.
pub type Result<T, E = Error> = std::result::Result<T, E>;

/// What does not exist, or exists already.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Subject {
    /// A database or its directory.
    Database,
    /// A collection or an alias.
    Collection,
    /// A named vector.
    Vector,
    /// A point.
    Point,
    /// A transaction.
    Transaction,
    /// A savepoint.
    Savepoint,
    /// An asynchronous request.
    Request,
}

/// A call of the database failed. A request that fails changes nothing, except with
/// [`ErrorKind::UnknownOutcome`]. The message says what is wrong, and where.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Error {
    kind: ErrorKind,
    subject: Option<Subject>,
    message: String,
    reason: &'static str,
    field: String,
}

impl Error {
    pub(crate) fn new(kind: ErrorKind, message: impl Into<String>) -> Self {
        Self { kind, subject: None, message: message.into(), reason: "", field: String::new() }
    }

    /// Returns the error that the library described, or Ok.
    pub(crate) fn check(error: &sys::grape_error) -> Result<()> {
        if error.status == sys::GRAPE_OK {
            return Ok(());
        }
        let subject = match error.detail {
            sys::GRAPE_DETAIL_DATABASE => Some(Subject::Database),
            sys::GRAPE_DETAIL_COLLECTION => Some(Subject::Collection),
            sys::GRAPE_DETAIL_VECTOR => Some(Subject::Vector),
            sys::GRAPE_DETAIL_POINT => Some(Subject::Point),
            sys::GRAPE_DETAIL_TRANSACTION => Some(Subject::Transaction),
            sys::GRAPE_DETAIL_SAVEPOINT => Some(Subject::Savepoint),
            sys::GRAPE_DETAIL_REQUEST => Some(Subject::Request),
            _ => None,
        };
        let kind = KINDS.iter().copied().find(|kind| *kind as i32 == error.status);
        let mut field = NO_ERROR.message;
        // SAFETY: the library ends all three texts with a zero byte, and reasons are constants.
        let (reason, [mut field, mut message]) = unsafe {
            sys::grape_error_field(error, field.as_mut_ptr(), field.len());
            let text = |text: &[c_char]| CStr::from_ptr(text.as_ptr()).to_string_lossy().into();
            let texts: [String; 2] = [text(&field), text(&error.message)];
            (CStr::from_ptr(sys::grape_error_reason(error)).to_str().unwrap_or_default(), texts)
        };
        // Members of requests that methods do not have.
        if let Some((outer @ ("batch" | "order_by"), inner)) = field.split_once('.') {
            message = message.strip_prefix(&field[..=outer.len()]).unwrap_or(&message).into();
            field = inner.into();
        }
        if subject == Some(Subject::Collection) && field == "collection_name" {
            message = message[field.len() + 1..].trim_start().into(); // It contains the name.
        } else if reason == "filter_matches_all" {
            message = message.replacen("use {}", "use Filter::json(json!({}))", 1);
        }
        Err(Self { kind: kind.unwrap_or(ErrorKind::Internal), subject, message, reason, field })
    }

    /// What kind of error it is.
    pub fn kind(&self) -> ErrorKind {
        self.kind
    }

    /// What does not exist, or exists already. None if this is not known.
    pub fn subject(&self) -> Option<Subject> {
        self.subject
    }

    /// Why the call failed, such as "wrong_dimension". None if the kind says all that is known.
    /// Unlike messages, these names never change. docs/requests.md lists them.
    pub fn reason(&self) -> Option<&str> {
        Some(self.reason).filter(|name| !name.is_empty())
    }

    /// The argument or member that the library has refused, such as `payloads[3]`.
    pub fn field(&self) -> Option<&str> {
        Some(&*self.field).filter(|name| !name.is_empty())
    }

    /// Whether repeating the same call later may succeed. After [`ErrorKind::Conflict`] and
    /// [`ErrorKind::Retry`], repeat the whole transaction instead.
    pub fn is_retryable(&self) -> bool {
        // SAFETY: the function only looks at its argument.
        unsafe { sys::grape_status_retryable(self.kind as i32) != 0 }
    }
}

impl fmt::Display for Error {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.message)
    }
}

impl std::error::Error for Error {}

/// An error for the library to fill in.
pub(crate) const NO_ERROR: sys::grape_error =
    sys::grape_error { status: sys::GRAPE_OK, detail: 0, message: [0; 248] };

/// Writes the description of an error that a callback returns to the library.
pub(crate) fn describe(out: &mut sys::grape_error, message: &str) {
    let length = (0..out.message.len()).rev().find(|end| message.is_char_boundary(*end));
    let bytes = &message.as_bytes()[..length.unwrap_or(0).min(message.len())];
    for (to, from) in out.message.iter_mut().zip(bytes.iter().chain(&[0])) {
        *to = *from as c_char;
    }
}
