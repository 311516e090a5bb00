//! Backups.

use std::any::Any;
use std::ffi::c_void;
use std::ops::ControlFlow;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::path::{Path, PathBuf};

use grapedb_sys as sys;

use crate::database::{Database, in_callback, path_text, text};
use crate::error::{Error, NO_ERROR, Result};

/// A backup that has not started yet; see [`Database::backup`].
#[must_use = "nothing happens before run()"]
pub struct Backup<'a> {
    db: &'a Database,
    path: PathBuf,
    collection: Option<String>,
    key: Option<String>,
    progress: Box<Progress<'a>>,
}

type Progress<'a> = dyn FnMut(u64, u64) -> ControlFlow<()> + 'a;

impl<'a> Backup<'a> {
    pub(crate) fn new(db: &'a Database, path: &Path) -> Self {
        let progress = Box::new(|_, _| ControlFlow::Continue(()));
        Self { db, path: path.into(), collection: None, key: None, progress }
    }

    /// Copy only this collection.
    pub fn collection(mut self, name: impl Into<String>) -> Self {
        self.collection = Some(name.into());
        self
    }

    /// Encrypts the copy with this key; see [`Options::key`](crate::Options::key). Default: the key of
    /// the database, if it has one.
    pub fn key(mut self, key: impl Into<String>) -> Self {
        self.key = Some(key.into());
        self
    }

    /// Calls a function with the number of copied points and of all points. If it returns
    /// `ControlFlow::Break(())`, the backup is cancelled and nothing is left in the directory.
    pub fn progress(mut self, progress: impl FnMut(u64, u64) -> ControlFlow<()> + 'a) -> Self {
        self.progress = Box::new(progress);
        self
    }

    /// Copies the database on the calling thread.
    pub fn run(mut self) -> Result<()> {
        let path = path_text(&self.path)?;
        let collection = self.collection.map(|name| text(name, "collection")).transpose()?;
        let key = self.key.map(|key| text(key, "key")).transpose()?;
        let mut observer = Observer { progress: &mut *self.progress, panic: None };
        // SAFETY: zero bytes are valid in all fields, and the library replaces them.
        let mut options: sys::grape_backup_options = unsafe { std::mem::zeroed() };
        let size = std::mem::size_of_val(&options) as u32;
        // SAFETY: the struct has this size.
        unsafe { sys::grape_backup_options_init(&mut options, size) };
        options.collection = collection.as_ref().map_or(std::ptr::null(), |name| name.as_ptr());
        options.key = key.as_ref().map_or(std::ptr::null(), |key| key.as_ptr());
        options.progress = Some(report);
        options.progress_ctx = (&mut observer as *mut Observer).cast();
        let mut error = NO_ERROR;
        // SAFETY: the library uses the arguments only during the call.
        unsafe { sys::grape_backup(self.db.raw(), path.as_ptr(), &options, &mut error) };
        if let Some(panic) = observer.panic {
            resume_unwind(panic);
        }
        Error::check(&error)
    }
}

struct Observer<'a, 'b> {
    progress: &'a mut Progress<'b>,
    panic: Option<Box<dyn Any + Send>>,
}

unsafe extern "C" fn report(ctx: *mut c_void, points_done: u64, points_total: u64) -> i32 {
    // SAFETY: `ctx` is the observer of the call that is running on this thread.
    let observer = unsafe { &mut *ctx.cast::<Observer>() };
    let call = AssertUnwindSafe(|| (observer.progress)(points_done, points_total));
    match in_callback(|| catch_unwind(call)) {
        Ok(flow) => flow.is_break().into(),
        Err(panic) => {
            observer.panic = Some(panic);
            1
        }
    }
}
