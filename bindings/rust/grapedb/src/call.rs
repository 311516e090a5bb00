//! Calls: requests that run on the calling thread, or as futures.

use std::ffi::c_void;
use std::future::{Future, IntoFuture};
use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll, Waker};

use grapedb_sys as sys;
use serde_json::Value;

use crate::buffer::Buffer;
use crate::collection::Collection;
use crate::database::in_callback;
use crate::detach::{Detach, detach};
use crate::error::{Error, ErrorKind, NO_ERROR, Result};
use crate::message::{Encode, Members, Message};
use crate::options::Durability;
use crate::query::{OneQuery, Queries};
use crate::reply::grape::fb;
use crate::requests::QueryPoints;
use crate::search;
use crate::transaction::Transaction;

/// A request that has not been sent yet. Methods set its options. Then [`run`](Self::run) sends it
/// and waits for the reply. In asynchronous functions, use `.await` instead.
///
/// ```
/// # fn main() -> grapedb::Result<()> {
/// # let db = grapedb::Database::open_in_memory()?;
/// # let words = db.create_collection("words").vectors(2).run()?;
/// let hits = words.search([0.9, 0.2]).limit(5).run()?;
/// # async fn asynchronous(words: grapedb::Collection<'_>) -> grapedb::Result<()> {
/// let hits = words.search([0.9, 0.2]).limit(5).await?;
/// # Ok(()) }
/// # Ok(()) }
/// ```
///
/// The asynchronous form works with any runtime, because threads of the library run the requests.
/// It copies borrowed vectors and ids, so pass large arrays by value. Dropping the future cancels the
/// request, unless it is a write that is too far along.
#[derive(Debug)]
#[must_use = "nothing happens before run() or .await"]
pub struct Call<'c, R, T> {
    pub(crate) on: Collection<'c>,
    pub(crate) operation: &'static str,
    pub(crate) request: R,
    pub(crate) read: Read<'c, T>,
    pub(crate) ends: Option<Transaction<'c>>,
    pub(crate) durability: Option<Durability>,
    pub(crate) idempotency_key: Option<String>,
}

/// Converts a reply, which is either JSON or contains points.
#[derive(Debug)]
pub(crate) enum Read<'c, T> {
    Json(fn(Collection<'c>, Value) -> T),
    Points(fn(fb::Reply<'_>) -> T),
    /// Like `Points`. The request must be a `QueryPoints`.
    Search(fn(fb::Reply<'_>) -> T),
}

impl<T> Clone for Read<'_, T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<T> Copy for Read<'_, T> {}

impl<'c, T> Read<'c, T> {
    fn encoding(self) -> u32 {
        match self {
            Self::Json(_) => sys::GRAPE_JSON,
            Self::Points(_) | Self::Search(_) => sys::GRAPE_MIXED,
        }
    }

    fn reply(self, on: &Collection<'c>, reply: &Buffer) -> Result<T> {
        match self {
            Self::Points(read) | Self::Search(read) => {
                // SAFETY: the library has made the reply, and does not read it again.
                Ok(read(unsafe { flatbuffers::root_unchecked::<fb::Reply>(reply) }))
            }
            Self::Json(read) => {
                let mut value: Value = serde_json::from_slice(reply)
                    .map_err(|error| Error::new(ErrorKind::Internal, error.to_string()))?;
                Ok(read(on.clone(), value["result"].take()))
            }
        }
    }
}

/// Requests that write, and therefore have write options.
pub trait Writes {}

impl<R: Writes, T> Call<'_, R, T> {
    /// When the write is on disk. Default: as chosen when the database was opened.
    pub fn durability(mut self, value: Durability) -> Self {
        self.durability = Some(value);
        self
    }

    /// Makes it safe to repeat the call: if an earlier write had the same key (up to 64 bytes), the
    /// call changes nothing and returns the result of that write.
    pub fn idempotency_key(mut self, value: impl Into<String>) -> Self {
        self.idempotency_key = Some(value.into());
        self
    }
}

impl<'c, R: Members, T> Call<'c, R, T> {
    pub(crate) fn new(
        on: Collection<'c>,
        operation: &'static str,
        request: R,
        read: Read<'c, T>,
    ) -> Self {
        Self { on, operation, request, read, ends: None, durability: None, idempotency_key: None }
    }

    /// Sends the request and waits for the reply. A call can run again, for example after an error
    /// that [is retryable](Error::is_retryable).
    pub fn run(&self) -> Result<T> {
        let message = self.message()?;
        let (mut reply, mut error) = (Buffer::new(), NO_ERROR);
        // SAFETY: the message refers to data of `self`.
        unsafe {
            sys::grape_request(
                self.on.db.raw(),
                message.encoding,
                message.text.as_ptr().cast(),
                message.text.len(),
                message.blobs.as_ptr(),
                message.blobs.len(),
                reply.out(),
                &mut error,
            );
        }
        Error::check(&error)?;
        self.ends.iter().for_each(Transaction::ended);
        self.read.reply(&self.on, &reply)
    }

    fn message(&self) -> Result<Message> {
        if let Read::Search(_) = self.read {
            // SAFETY: only calls whose request has this type are read as a search.
            let search = unsafe { &*(&raw const self.request).cast::<QueryPoints<'_>>() };
            if let Some(message) = search::message(search, &self.on) {
                return Ok(message);
            }
        }
        let encoding = self.read.encoding();
        let mut out = Message { encoding, text: Vec::with_capacity(512), ..Message::default() };
        out.merges_json = self.operation == "update_collection";
        match self.request.whole() {
            Some(json) => json.encode(&mut out),
            None => out.object(|out| {
                out.member(self.operation, &Body(&self.on.name, &self.request));
                out.member("transaction", &self.on.transaction);
                out.member("durability", &self.durability);
                out.member("idempotency_key", &self.idempotency_key);
            }),
        }
        match out.error.take() {
            Some(error) => Err(error),
            None => Ok(out),
        }
    }
}

/// The members of a request, with the name of the collection if there is one.
pub(crate) struct Body<'a, R: ?Sized>(pub &'a str, pub &'a R);

impl<R: Members + ?Sized> Members for Body<'_, R> {
    fn members(&self, out: &mut Message) {
        if !self.0.is_empty() {
            out.member("collection_name", self.0);
        }
        self.1.members(out);
    }
}

/// Requests without members.
impl Members for () {
    fn members(&self, _out: &mut Message) {}
}

/// Several searches with the same options.
#[derive(Clone, Debug)]
pub struct SearchMany<'a> {
    pub(crate) queries: Queries<'a>,
    pub(crate) search: QueryPoints<'a>,
}

detach!(SearchMany, |all| SearchMany {
    queries: all.queries.detach(),
    search: all.search.detach()
});

struct Searches<'a>(&'a SearchMany<'a>);

impl Encode for Searches<'_> {
    fn encode(&self, out: &mut Message) {
        let SearchMany { queries, search } = self.0;
        out.list(0..queries.len(), |index, out| {
            out.object(|out| {
                search.members(out);
                out.member("query", &OneQuery(queries, index));
            });
        });
    }
}

impl Members for SearchMany<'_> {
    fn members(&self, out: &mut Message) {
        out.member("searches", &Searches(self));
    }
}

/// The reply to a submitted request, for the task that waits for it.
#[derive(Default)]
struct Slot {
    reply: Option<Result<Buffer>>,
    waker: Option<Waker>,
}

/// Belongs to the library until the request has completed, because the blobs of the message refer to
/// the request.
struct Job<R> {
    slot: Arc<Mutex<Slot>>,
    _request: R,
}

unsafe extern "C" fn done<R>(
    ctx: *mut c_void,
    _status: sys::grape_status,
    reply: *mut sys::grape_buffer,
    error: *const sys::grape_error,
) {
    // SAFETY: `ctx` is the job that was submitted, and the other pointers are valid during the call.
    let (job, reply, error) = unsafe { (&*ctx.cast::<Job<R>>(), &mut *reply, &*error) };
    let result = Error::check(error).map(|()| Buffer::take(reply));
    let waker = {
        let mut slot = job.slot.lock().unwrap_or_else(PoisonError::into_inner);
        slot.reply = Some(result);
        slot.waker.take()
    };
    in_callback(|| waker.map(Waker::wake));
}

unsafe extern "C" fn free<R>(ctx: *mut c_void) {
    // SAFETY: `ctx` is the job that was submitted, and is freed once.
    in_callback(|| drop(unsafe { Box::from_raw(ctx.cast::<Job<R>>()) }));
}

/// The future of a [`Call`].
#[must_use = "futures do nothing unless you `.await` or poll them"]
pub struct Pending<'c, T> {
    on: Collection<'c>,
    read: Read<'c, T>,
    ticket: u64,
    slot: Arc<Mutex<Slot>>,
}

impl<'c, R: Detach<Owned: Members + Send>, T> IntoFuture for Call<'c, R, T> {
    type Output = Result<T>;
    type IntoFuture = Pending<'c, T>;

    /// Submits the request.
    fn into_future(self) -> Pending<'c, T> {
        let Self { on, operation, request, read, ends, durability, idempotency_key } = self;
        let request = request.detach();
        Call { on, operation, request, read, ends, durability, idempotency_key }.submit()
    }
}

impl<'c, R: Members + Send + 'static, T> Call<'c, R, T> {
    fn submit(self) -> Pending<'c, T> {
        let slot = Arc::new(Mutex::new(Slot::default()));
        let mut pending =
            Pending { on: self.on.clone(), read: self.read, ticket: 0, slot: slot.clone() };
        // The message refers to data that the request owns, which stays where it is when the request
        // itself is moved.
        let message = match self.message() {
            Ok(message) => message,
            Err(error) => {
                lock(&slot).reply = Some(Err(error));
                return pending;
            }
        };
        let job = Box::into_raw(Box::new(Job { slot: slot.clone(), _request: self.request }));
        let mut error = NO_ERROR;
        // SAFETY: the library owns the job from now on, and frees it after the request.
        unsafe {
            sys::grape_submit(
                self.on.db.raw(),
                message.encoding,
                message.text.as_ptr().cast(),
                message.text.len(),
                message.blobs.as_ptr(),
                message.blobs.len(),
                Some(done::<R>),
                job.cast(),
                Some(free::<R>),
                &mut pending.ticket,
                &mut error,
            );
        }
        match Error::check(&error) {
            Ok(()) => self.ends.iter().for_each(Transaction::ended),
            Err(error) => lock(&slot).reply = Some(Err(error)),
        }
        pending
    }
}

fn lock(slot: &Mutex<Slot>) -> std::sync::MutexGuard<'_, Slot> {
    slot.lock().unwrap_or_else(PoisonError::into_inner)
}

impl<T> Future for Pending<'_, T> {
    type Output = Result<T>;

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Result<T>> {
        let mut slot = lock(&self.slot);
        match slot.reply.take() {
            Some(reply) => Poll::Ready(reply.and_then(|reply| self.read.reply(&self.on, &reply))),
            None => {
                slot.waker = Some(context.waker().clone());
                Poll::Pending
            }
        }
    }
}

impl<T> Drop for Pending<'_, T> {
    fn drop(&mut self) {
        // SAFETY: the call does nothing if the request is finished or the database is closed.
        unsafe { sys::grape_interrupt(self.on.db.raw(), self.ticket, std::ptr::null_mut()) };
    }
}
