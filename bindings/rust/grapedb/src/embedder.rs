//! Functions that turn texts into vectors.

use std::error::Error as StdError;
use std::ffi::{CStr, c_char, c_void};
use std::panic::{AssertUnwindSafe, catch_unwind};

use grapedb_sys as sys;
use serde_json::Value;

use crate::database::{Database, in_callback, text};
use crate::error::{Error, ErrorKind, NO_ERROR, Result, describe};
use crate::vectors::{Matrix, Vectors};

/// The texts that an embedder turns into vectors. They come from one request.
#[derive(Clone, Debug)]
pub struct Texts<'a> {
    /// The texts, which are all different.
    pub texts: Vec<&'a str>,
    /// The name of the model.
    pub model: &'a str,
    /// The options of the texts in the request: a JSON object.
    pub options: Value,
    /// Whether the texts are searched for, and not stored. Many models need different prefixes for
    /// the two.
    pub are_queries: bool,
}

impl Texts<'_> {
    /// Whether the call that needs the texts has been stopped, for example by a [`Stop`](crate::Stop).
    /// A slow embedder asks between its steps, and then returns; its result is ignored. It works only
    /// on the thread on which the embedder was called.
    pub fn is_stopped(&self) -> bool {
        // SAFETY: any thread may call this at any time.
        unsafe { sys::grape_is_stopped() != 0 }
    }
}

/// What an embedder returns: one vector for each text, or an error.
pub type Embedded<V> = std::result::Result<V, Box<dyn StdError + Send + Sync>>;

type Embedder = Box<dyn Fn(&Texts) -> Embedded<Vectors<'static>> + Send + Sync>;

impl Database {
    /// Registers the function that turns texts into vectors for a model. Then a text can take the
    /// place of a vector:
    ///
    /// ```
    /// # fn main() -> grapedb::Result<()> {
    /// use grapedb::Text;
    ///
    /// # let db = grapedb::Database::open_in_memory()?;
    /// db.register_embedder("letters", |texts| {
    ///     let count = |text: &str, letter| text.matches(letter).count() as f32;
    ///     Ok(texts.texts.iter().map(|text| ['e', 'o', 'a'].map(|each| count(text, each))).collect::<Vec<_>>())
    /// })?;
    /// let letters = db.create_collection("letters").vectors(3).run()?;
    /// letters.upsert([1, 2], [Text::new("elm tree", "letters"), Text::new("oak", "letters")]).run()?;
    /// let found = letters.search(Text::new("beech", "letters")).run()?;
    /// assert_eq!(found[0].id, 1);
    /// # Ok(()) }
    /// ```
    ///
    /// The model "bm25" is built in; docs/embeddings.md describes it. A collection remembers the
    /// model of the first text, and refuses texts for others.
    ///
    /// The function is called on the thread of the request, or on threads of the library for
    /// asynchronous calls, possibly on several at the same time. It must not own the database, which
    /// would then never be closed; it can have a [`Weak`](std::sync::Weak) reference. If it returns
    /// an error or panics, the request returns an error, and nothing is written.
    pub fn register_embedder<V: Into<Vectors<'static>>>(
        &self,
        model: &str,
        embedder: impl Fn(&Texts) -> Embedded<V> + Send + Sync + 'static,
    ) -> Result<()> {
        let function: Embedder = Box::new(move |texts| embedder(texts).map(Into::into));
        let ctx = Box::into_raw(Box::new(function)).cast();
        // The function is freed here if the name is invalid, otherwise by the library.
        let model = text(model, "model").inspect_err(|_| unsafe { free(ctx) })?;
        let mut error = NO_ERROR;
        // SAFETY: the library owns the function from now on.
        unsafe {
            sys::grape_register_embedder(
                self.raw(),
                model.as_ptr(),
                Some(embed),
                ctx,
                Some(free),
                &mut error,
            );
        }
        Error::check(&error)
    }

    /// Removes the embedder of a model.
    pub fn remove_embedder(&self, model: &str) -> Result<()> {
        let (model, mut error) = (text(model, "model")?, NO_ERROR);
        // SAFETY: the arguments are valid during the call.
        unsafe {
            let none = std::ptr::null_mut();
            sys::grape_register_embedder(self.raw(), model.as_ptr(), None, none, None, &mut error);
        }
        Error::check(&error)
    }
}

unsafe extern "C" fn free(ctx: *mut c_void) {
    // SAFETY: `ctx` is the function that was registered, and is freed once.
    in_callback(|| drop(unsafe { Box::from_raw(ctx.cast::<Embedder>()) }));
}

unsafe extern "C" fn embed(
    ctx: *mut c_void,
    texts: *const sys::grape_texts,
    vectors: *mut sys::grape_vectors,
    error: *mut sys::grape_error,
) -> sys::grape_status {
    // SAFETY: `ctx` is the function that was registered, and the texts are valid during the call.
    let (embedder, texts) = unsafe { (&*ctx.cast::<Embedder>(), read_texts(&*texts)) };
    let result = in_callback(|| catch_unwind(AssertUnwindSafe(|| compute(embedder, &texts))));
    let failure: Box<dyn StdError + Send + Sync> = match result {
        Ok(Ok(matrix)) => {
            let numbers = matrix.numbers_f32();
            let dim = numbers.len() / texts.texts.len();
            // SAFETY: the library returns memory for `dim` numbers for each text, or null.
            unsafe {
                let memory = sys::grape_vectors_allocate(vectors, u32::try_from(dim).unwrap_or(0));
                if memory.is_null() {
                    return sys::GRAPE_E_NOMEM;
                }
                memory.copy_from_nonoverlapping(numbers.as_ptr(), numbers.len());
            }
            return sys::GRAPE_OK;
        }
        Ok(Err(failure)) => failure,
        Err(_) => Error::new(ErrorKind::Internal, "the embedder panicked").into(),
    };
    // SAFETY: the library passes memory for the description.
    describe(unsafe { &mut *error }, &failure.to_string());
    failure.downcast_ref::<Error>().map_or(sys::GRAPE_E_IO, |failure| failure.kind() as i32)
}

/// Calls the embedder and checks the number of its vectors.
fn compute(embedder: &Embedder, texts: &Texts) -> Embedded<Matrix<'static>> {
    let vectors = embedder(texts)?;
    let (got, expected) = (vectors.len(), texts.texts.len());
    match vectors.into_matrix() {
        Some(matrix) if got == expected => Ok(matrix),
        Some(_) => Err(format!("the embedder returned {got} vectors for {expected} texts").into()),
        None => Err("the embedder must return vectors of the same length".into()),
    }
}

/// # Safety
/// The texts must be valid as long as the result is used.
unsafe fn read_texts(from: &sys::grape_texts) -> Texts<'_> {
    // SAFETY: the library passes an array of texts in UTF-8.
    let texts = unsafe { std::slice::from_raw_parts(from.texts, from.count) }
        .iter()
        .map(|each| unsafe { std::slice::from_raw_parts(each.data.cast(), each.size) })
        .map(|bytes| std::str::from_utf8(bytes).unwrap_or_default())
        .collect();
    Texts {
        texts,
        model: read_text(from.model),
        options: serde_json::from_str(read_text(from.options_json)).unwrap_or_default(),
        are_queries: from.role == sys::GRAPE_TEXT_QUERY,
    }
}

fn read_text<'a>(text: *const c_char) -> &'a str {
    // SAFETY: the library passes strings in UTF-8 that end with a zero byte.
    unsafe { CStr::from_ptr(text) }.to_str().unwrap_or_default()
}
