//! Stops calls that block.

use std::cell::UnsafeCell;
use std::time::Duration;

use grapedb_sys as sys;

/// A token that ends blocking calls early, with [`ErrorKind::Cancelled`](crate::ErrorKind).
/// Such a call has changed nothing. Several threads may share a token.
///
/// ```
/// # use grapedb::{Database, Stop};
/// # use std::time::Duration;
/// # let db = Database::open_in_memory()?;
/// let stop = Stop::new(Some(Duration::from_secs(60)));
/// let names = stop.scope(|| db.collections().run())?;
/// # Ok::<(), grapedb::Error>(())
/// ```
#[derive(Debug)]
pub struct Stop(UnsafeCell<sys::grape_stop>);

// SAFETY: only the library changes the token, atomically, and its pointers are null.
unsafe impl Send for Stop {}
// SAFETY: as above.
unsafe impl Sync for Stop {}

impl Stop {
    /// Creates a token. The timeout applies to each call.
    pub fn new(timeout: Option<Duration>) -> Self {
        let in_ms = |time: Duration| u64::try_from(time.as_millis().max(1)).unwrap_or(0);
        Self(UnsafeCell::new(sys::grape_stop {
            struct_size: size_of::<sys::grape_stop>() as u32,
            requested: 0,
            timeout_ms: timeout.map_or(0, in_ms),
            poll: None,
            poll_ctx: std::ptr::null_mut(),
        }))
    }

    /// Runs `work`, whose blocking calls on this thread use the token.
    pub fn scope<T>(&self, work: impl FnOnce() -> T) -> T {
        struct Outer(*mut sys::grape_stop);
        impl Drop for Outer {
            fn drop(&mut self) {
                // SAFETY: this is null, or the token of a scope that has not ended.
                unsafe { sys::grape_set_stop(self.0) };
            }
        }
        // SAFETY: the token is replaced before the borrow ends, also in a panic.
        let _outer = Outer(unsafe { sys::grape_set_stop(self.0.get()) });
        work()
    }

    /// Stops the running and later calls that use the token, and does not wait for them.
    pub fn request(&self) {
        // SAFETY: any thread may call this while the token exists.
        unsafe { sys::grape_request_stop(self.0.get()) };
    }
}
