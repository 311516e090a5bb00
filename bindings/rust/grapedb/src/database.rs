//! Databases.

use std::borrow::Cow;
use std::cell::Cell;
use std::ffi::{CStr, CString, c_char, c_void};
use std::fmt;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;
use std::sync::Arc;

use grapedb_sys as sys;
use serde_json::Value;

use crate::backup::Backup;
use crate::buffer::Buffer;
use crate::call::Call;
use crate::collection::Collection;
use crate::error::{Error, ErrorKind, NO_ERROR, Result};
use crate::handle::Handle;
use crate::message::Json;
use crate::operations::{AliasOperation, Operation, RawRequest};
use crate::options::Durability;
use crate::requests::{
    BatchUpdate, BeginTransaction, CopyCollection, CreateAlias, CreateCollection, DeleteAlias,
    DeleteCollection, RenameAlias, RenameCollection, UpdateAliases,
};
use crate::restore::Restore;
use crate::results::{Written, written};
use crate::transaction::Transaction;

/// How to open a database.
///
/// ```
/// # fn main() -> grapedb::Result<()> {
/// use grapedb::Options;
///
/// let db = Options { memory_bytes_max: 64 << 20, ..Options::default() }.open_in_memory()?;
/// # Ok(()) }
/// ```
pub struct Options {
    /// False: return an error if there is no database. Default: true.
    pub create: bool,
    /// When writes are on disk. Default: before a call returns.
    pub durability: Durability,
    /// False: write files only in `flush()` and `optimize()`. Default: true.
    pub background: bool,
    /// False: do not create payload indexes for frequent filters. Default: true.
    pub automatic_indexes: bool,
    /// False: return an error if the database is open elsewhere, and refuse to share it. Default:
    /// true.
    pub shared: bool,
    /// Limits the memory that the database uses, to at least 16 MiB. Default: 0, no limit.
    pub memory_bytes_max: u64,
    /// Threads for asynchronous calls. Default: 0, one for each core.
    pub threads_max: u32,
    /// How many asynchronous calls can wait before they return an error. Default: 0, which means
    /// a million.
    pub waiting_max: u32,
    /// Receives the messages of the library, possibly from several threads at the same time. It must
    /// not use the database.
    pub log: Option<LogFunction>,
    /// Encrypts a new database, or opens an encrypted one: `passphrase:TEXT`, `file:PATH` or
    /// `pkcs11:...`; see docs/encryption.md. A missing or wrong key gives [`ErrorKind::Key`].
    /// Default: no encryption.
    pub key: Option<String>,
    /// True: read all collections while opening, so that the first searches are fast. Default: false.
    pub warm_up: bool,
    /// True: write nothing, so that the directory may be read-only. Default: false.
    /// Many processes can do this at once, but none can open the database for writing meanwhile.
    pub read_only: bool,
    /// True: background work gives way to other threads. Default: false.
    pub low_priority: bool,
    /// Threads that build an index for `optimize()`. Default: 0, one for each core.
    pub build_threads_max: u32,
    /// A folder or `s3://bucket/folder` that gets all changes, so that any moment can be restored.
    /// As the path, such an address opens the archive for reading; see docs/archive.md.
    /// Default: that of the last opening; `"off"` ends it.
    pub archive: Option<String>,
}

/// Receives a message of the library with its level.
pub type LogFunction = Box<dyn Fn(LogLevel, &str) + Send + Sync>;

/// The level of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum LogLevel {
    /// Something does not work.
    Error,
    /// Something may be wrong.
    Warning,
    /// What the database is doing.
    Info,
    /// Details.
    Debug,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            create: true,
            durability: Durability::Full,
            background: true,
            automatic_indexes: true,
            shared: true,
            memory_bytes_max: 0,
            threads_max: 0,
            waiting_max: 0,
            log: None,
            key: None,
            warm_up: false,
            read_only: false,
            low_priority: false,
            build_threads_max: 0,
            archive: None,
        }
    }
}

impl Options {
    /// Opens the database in a directory, which is created if necessary. A URL connects to a server
    /// or a cluster; `docs/url.md` explains it.
    pub fn open(self, path: impl AsRef<Path>) -> Result<Database> {
        let flags = if self.shared { sys::GRAPE_OPEN_SHARED } else { 0 };
        self.open_with(&path_text(path.as_ref())?, flags)
    }

    /// Creates a database without files.
    pub fn open_in_memory(self) -> Result<Database> {
        self.open_with(c"", sys::GRAPE_OPEN_IN_MEMORY)
    }

    fn open_with(self, path: &CStr, flags: u64) -> Result<Database> {
        let key = self.key.map(|key| text(key, "key")).transpose()?;
        let archive = self.archive.map(|archive| text(archive, "archive")).transpose()?;
        // SAFETY: zero bytes are valid in all fields, and the library replaces them.
        let mut options: sys::grape_open_options = unsafe { std::mem::zeroed() };
        let size = std::mem::size_of_val(&options) as u32;
        // SAFETY: the struct has this size.
        unsafe { sys::grape_open_options_init(&mut options, size) };
        options.api_version = sys::GRAPE_API_VERSION;
        options.flags = [
            (!self.create, sys::GRAPE_OPEN_MUST_EXIST),
            (!self.background, sys::GRAPE_OPEN_NO_BACKGROUND),
            (!self.automatic_indexes, sys::GRAPE_OPEN_NO_AUTOMATIC_INDEXES),
            (self.warm_up, sys::GRAPE_OPEN_WARM_UP),
            (self.read_only, sys::GRAPE_OPEN_READ_ONLY),
            (self.low_priority, sys::GRAPE_OPEN_LOW_PRIORITY),
        ]
        .iter()
        .fold(flags, |all, (is_set, flag)| if *is_set { all | flag } else { all });
        (options.durability, options.group_delay_ms) = match self.durability {
            Durability::Full => (sys::GRAPE_DURABILITY_FULL, 0),
            Durability::Group { delay_ms } => (sys::GRAPE_DURABILITY_GROUP, delay_ms),
            Durability::None => (sys::GRAPE_DURABILITY_NONE, 0),
        };
        options.memory_bytes_max = self.memory_bytes_max;
        options.submit_threads_max = self.threads_max;
        options.submit_waiting_max =
            if self.waiting_max == 0 { 1_000_000 } else { self.waiting_max };
        options.build_threads_max = self.build_threads_max.into();
        options.key = key.as_ref().map_or(std::ptr::null(), |key| key.as_ptr());
        options.archive = archive.as_ref().map_or(std::ptr::null(), |archive| archive.as_ptr());
        if let Some(log) = self.log {
            options.log = Some(log_message);
            options.log_ctx = Box::into_raw(Box::new(log)).cast();
            options.log_ctx_free = Some(free_log);
        }
        let (mut db, mut error) = (std::ptr::null_mut(), NO_ERROR);
        // SAFETY: the library frees the log function, also after an error.
        unsafe { sys::grape_open(path.as_ptr(), &options, &mut db, &mut error) };
        Error::check(&error)?;
        Ok(Database(Arc::new(Handle::new(db))))
    }
}

unsafe extern "C" fn log_message(ctx: *mut c_void, level: i32, message: *const c_char) {
    let level = match level {
        sys::GRAPE_LOG_ERROR => LogLevel::Error,
        sys::GRAPE_LOG_WARNING => LogLevel::Warning,
        sys::GRAPE_LOG_INFO => LogLevel::Info,
        _ => LogLevel::Debug,
    };
    // SAFETY: `ctx` is the function of the options, and the message ends with a zero byte.
    let (log, message) = unsafe { (&*ctx.cast::<LogFunction>(), CStr::from_ptr(message)) };
    let call = AssertUnwindSafe(|| log(level, &message.to_string_lossy()));
    // A panic has been reported by its hook, and must not reach the library.
    let _ = in_callback(|| catch_unwind(call));
}

unsafe extern "C" fn free_log(ctx: *mut c_void) {
    // SAFETY: `ctx` is the function of the options, and is freed once.
    drop(unsafe { Box::from_raw(ctx.cast::<LogFunction>()) });
}

/// Returns a path for the library.
pub(crate) fn path_text(path: &Path) -> Result<CString> {
    text(path.as_os_str().as_encoded_bytes(), "path")
}

/// Returns a string for the library. Errors start with `name`.
pub(crate) fn text(value: impl Into<Vec<u8>>, name: &str) -> Result<CString> {
    CString::new(value)
        .map_err(|_| Error::new(ErrorKind::Invalid, format!("{name}: contains a zero byte")))
}

thread_local! {
    /// Whether the library has called the function that is running on this thread.
    static IN_CALLBACK: Cell<bool> = const { Cell::new(false) };
}

pub(crate) fn is_in_callback() -> bool {
    IN_CALLBACK.get()
}

/// Runs a function that the library has called.
pub(crate) fn in_callback<T>(function: impl FnOnce() -> T) -> T {
    let before = IN_CALLBACK.replace(true);
    let result = function();
    IN_CALLBACK.set(before);
    result
}

/// An open database.
///
/// Any number of threads and processes can use a database at the same time. It is closed by
/// [`close`](Self::close), or when it and its owned collections are dropped. Acknowledged writes are
/// also safe without this. After a fork, a child process must open the database itself.
///
/// Collections and transactions borrow the database, so programs that use it after closing it do not
/// compile:
///
/// ```compile_fail,E0505
/// # fn main() -> grapedb::Result<()> {
/// let db = grapedb::Database::open_in_memory()?;
/// let words = db.collection("words");
/// db.close()?;
/// words.count().run()?;
/// # Ok(()) }
/// ```
///
/// To share a database between threads or tasks, put it into an [`Arc`]. A collection can also
/// move there on its own, with [`Collection::into_owned`].
pub struct Database(Arc<Handle>);

impl fmt::Debug for Database {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(out)
    }
}

impl Database {
    /// Opens the database in a directory, which is created if necessary. [`Options`] has settings.
    pub fn open(path: impl AsRef<Path>) -> Result<Self> {
        Options::default().open(path)
    }

    /// Creates a database without files.
    pub fn open_in_memory() -> Result<Self> {
        Options::default().open_in_memory()
    }

    /// Closes the database, and returns what went wrong, if anything did.
    ///
    /// This also applies to [owned collections](Collection::into_owned): their later calls fail with
    /// [`ErrorKind::Closed`]. Their running writes are completed, and other calls that have not
    /// finished fail with `Closed` or [`ErrorKind::Cancelled`].
    pub fn close(self) -> Result<()> {
        self.0.close()
    }

    pub(crate) fn raw(&self) -> *mut sys::grape_db {
        self.0.raw()
    }

    // --- collections ---

    /// Creates a collection.
    ///
    /// ```
    /// # fn main() -> grapedb::Result<()> {
    /// use grapedb::{Distance, VectorParams};
    ///
    /// # let db = grapedb::Database::open_in_memory()?;
    /// let sentences = db.create_collection("sentences").vectors(384).run()?;
    /// let images = VectorParams::new(512, Distance::Dot);
    /// let photos = db.create_collection("photos").vectors([("image", images)]).run()?;
    /// # Ok(()) }
    /// ```
    pub fn create_collection(
        &self,
        name: impl Into<String>,
    ) -> Call<'_, CreateCollection, Collection<'_>> {
        self.collection(name).send("create_collection", CreateCollection::default(), |on, _| on)
    }

    /// Returns the collection with this name or alias. Does not check whether it exists: the first
    /// call of its methods does.
    pub fn collection(&self, name: impl Into<String>) -> Collection<'_> {
        Collection { db: Cow::Borrowed(&self.0), name: name.into(), transaction: None }
    }

    /// Returns the names of all collections.
    pub fn collections(&self) -> Call<'_, (), Vec<String>> {
        self.collection("").send("get_collections", (), |_, result| {
            let names = result["collections"].as_array().into_iter().flatten();
            names.filter_map(|each| each["name"].as_str()).map(Into::into).collect()
        })
    }

    /// Returns whether a collection or an alias has this name.
    pub fn collection_exists(&self, name: impl Into<String>) -> Call<'_, (), bool> {
        self.collection(name).send("collection_exists", (), |_, result| result["exists"] == true)
    }

    /// Deletes a collection with its points and aliases. Returns false if it did not exist.
    pub fn delete_collection(&self, name: impl Into<String>) -> Call<'_, DeleteCollection, bool> {
        self.collection(name)
            .send("delete_collection", DeleteCollection {}, |_, result| result == true)
    }

    /// Gives a collection another name. Its aliases stay with it.
    pub fn rename_collection(
        &self,
        name: impl Into<String>,
        new_name: impl Into<String>,
    ) -> Call<'_, RenameCollection, ()> {
        self.collection(name).send("rename_collection", RenameCollection::new(new_name), |_, _| ())
    }

    /// Makes an independent copy of a collection, which has its indexes and shares its files.
    pub fn copy_collection(
        &self,
        name: impl Into<String>,
        new_name: impl Into<String>,
    ) -> Call<'_, CopyCollection, ()> {
        self.collection(name).send("copy_collection", CopyCollection::new(new_name), |_, _| ())
    }

    // --- aliases ---

    /// Returns the aliases of all collections with the names of the collections.
    pub fn aliases(&self) -> Call<'_, (), Vec<(String, String)>> {
        self.collection("").aliases()
    }

    /// Creates another name for a collection. An alias that exists is moved to it.
    pub fn create_alias(
        &self,
        alias: impl Into<String>,
        collection: impl Into<String>,
    ) -> Call<'_, UpdateAliases, ()> {
        self.update_aliases([CreateAlias::new(collection, alias).into()])
    }

    /// Renames an alias.
    pub fn rename_alias(
        &self,
        old: impl Into<String>,
        new: impl Into<String>,
    ) -> Call<'_, UpdateAliases, ()> {
        self.update_aliases([RenameAlias::new(old, new).into()])
    }

    /// Deletes an alias. The collection stays as it is.
    pub fn delete_alias(&self, alias: impl Into<String>) -> Call<'_, UpdateAliases, ()> {
        self.update_aliases([DeleteAlias::new(alias).into()])
    }

    /// Applies several changes of aliases, all or none.
    pub fn update_aliases(
        &self,
        actions: impl Into<Vec<AliasOperation>>,
    ) -> Call<'_, UpdateAliases, ()> {
        self.collection("").send("update_aliases", UpdateAliases::new(actions), |_, _| ())
    }

    // --- several requests together ---

    /// Begins a transaction: several reads and writes that are committed together.
    pub fn transaction(&self) -> Call<'_, BeginTransaction, Transaction<'_>> {
        self.collection("").send("begin_transaction", BeginTransaction::default(), |on, result| {
            Transaction::new(on.db, result["transaction"].as_u64().unwrap_or_default())
        })
    }

    /// Applies several writes in one request, all or none. They are the calls of collections:
    ///
    /// ```
    /// # fn main() -> grapedb::Result<()> {
    /// # let db = grapedb::Database::open_in_memory()?;
    /// # let words = db.create_collection("words").vectors(2).run()?;
    /// # words.upsert([1, 2], [[1.0, 0.0], [0.0, 1.0]]).run()?;
    /// let changes = [
    ///     words.set_payload(2, serde_json::json!({"rank": 3})).into(),
    ///     words.delete(1).into(),
    /// ];
    /// assert_eq!(db.batch_update(changes).run()?.points, Some(2));
    /// # Ok(()) }
    /// ```
    pub fn batch_update<'a>(
        &self,
        operations: impl Into<Vec<Operation<'a>>>,
    ) -> Call<'_, BatchUpdate<'a>, Written> {
        self.collection("").send("batch_update", BatchUpdate::new(operations), written)
    }

    /// Runs any request in its JSON form, as described in docs/requests.md, and returns the `result`.
    ///
    /// ```
    /// # fn main() -> grapedb::Result<()> {
    /// # let db = grapedb::Database::open_in_memory()?;
    /// let found = db.request(serde_json::json!({"get_collections": {}})).run()?;
    /// # Ok(()) }
    /// ```
    pub fn request(&self, request: impl Into<Json>) -> Call<'_, RawRequest, Value> {
        self.collection("")
            .send("", RawRequest(request.into().finite_request()), |_, result| result)
    }

    /// Answers a request of Qdrant's REST API, as described in docs/rest.md. Returns the status code
    /// of HTTP and the body.
    pub fn rest(
        &self,
        method: &str,
        path: &str,
        query: &str,
        body: &[u8],
    ) -> Result<(u16, Vec<u8>)> {
        let [method, path, query] = [(method, "method"), (path, "path"), (query, "query")]
            .map(|(value, name)| text(value, name));
        let (mut status, mut reply, mut error) = (0, Buffer::new(), NO_ERROR);
        // SAFETY: the arguments are valid during the call.
        unsafe {
            sys::grape_rest(
                self.raw(),
                method?.as_ptr(),
                path?.as_ptr(),
                query?.as_ptr(),
                body.as_ptr().cast(),
                body.len(),
                &mut status,
                reply.out(),
                &mut error,
            );
        }
        Error::check(&error)?;
        Ok((status as u16, reply.to_vec()))
    }

    // --- the whole database ---

    /// Returns the version, the health and the counters of the database.
    pub fn info(&self) -> Call<'_, (), Value> {
        self.collection("").send("database_info", (), |_, result| result)
    }

    /// Checks the store, background work, memory and the disk. `level` is the worst level of the
    /// `checks`: "healthy", "warning" or "critical". docs/reliability.md describes the report.
    ///
    /// It reads no data and does not wait for other calls, so it has no asynchronous form.
    pub fn health(&self) -> Result<Value> {
        let (mut report, mut error) = (Buffer::new(), NO_ERROR);
        // SAFETY: the arguments are valid during the call.
        unsafe { sys::grape_health(self.raw(), std::ptr::null_mut(), report.out(), &mut error) };
        Error::check(&error)?;
        serde_json::from_slice(&report)
            .map_err(|error| Error::new(ErrorKind::Internal, format!("health: {error}")))
    }

    /// Gives memory back to the system. Later calls are slower for a while.
    pub fn release_memory(&self) -> Result<()> {
        let mut error = NO_ERROR;
        // SAFETY: the arguments are valid during the call.
        unsafe { sys::grape_release_memory(self.raw(), &mut error) };
        Error::check(&error)
    }

    /// Makes all commits durable, and moves vectors from memory to files.
    pub fn flush(&self) -> Call<'_, (), ()> {
        self.collection("").send("flush", (), |_, _| ())
    }

    /// Flushes, compacts files, and builds the graphs for approximate searches in all collections.
    /// Otherwise this happens in the background.
    pub fn optimize(&self) -> Call<'_, (), ()> {
        self.collection("").send("optimize", (), |_, _| ())
    }

    /// Removes the payloads and vectors that were deleted or replaced so far from all files, or
    /// fails, for example while an older transaction is open.
    pub fn erase_deleted(&self) -> Call<'_, (), ()> {
        self.collection("").send("erase_deleted", (), |_, _| ())
    }

    /// Stops background work until [`resume_background`](Self::resume_background).
    pub fn pause_background(&self) -> Call<'_, (), ()> {
        self.collection("").send("pause_background", (), |_, _| ())
    }

    /// Resumes background work.
    pub fn resume_background(&self) -> Call<'_, (), ()> {
        self.collection("").send("resume_background", (), |_, _| ())
    }

    /// Checks all data for damage. The list `problems` is empty if the database is intact.
    pub fn verify(&self) -> Call<'_, (), Value> {
        self.collection("").send("verify", (), |_, result| result)
    }

    /// Copies the database to a new directory. Other threads can read and write meanwhile.
    pub fn backup(&self, path: impl AsRef<Path>) -> Backup<'_> {
        Backup::new(self, path.as_ref())
    }

    /// Copies the collections of a backup, a snapshot file or an archive into this database. The source
    /// is a path for [`Database::open`], such as `s3://backups/shop?at=-10m`.
    pub fn restore(&self, source: impl AsRef<Path>) -> Restore<'_> {
        Restore::new(self, source.as_ref())
    }
}
