//! Declarations of `grape.h`, the C interface of Grape. Its comments describe all functions.
//!
//! Programs use the crate `grapedb` instead.
#![allow(non_camel_case_types, missing_docs)]

use std::ffi::{c_char, c_void};

pub const GRAPE_API_VERSION: u32 = 3; // 0.3

pub type grape_status = i32;
pub const GRAPE_OK: grape_status = 0;
pub const GRAPE_E_INVALID: grape_status = -1;
pub const GRAPE_E_NOT_FOUND: grape_status = -2;
pub const GRAPE_E_EXISTS: grape_status = -3;
pub const GRAPE_E_UNSUPPORTED: grape_status = -4;
pub const GRAPE_E_LIMIT: grape_status = -5;
pub const GRAPE_E_CONFLICT: grape_status = -6;
pub const GRAPE_E_IO: grape_status = -7;
pub const GRAPE_E_CORRUPT: grape_status = -8;
pub const GRAPE_E_NOMEM: grape_status = -9;
pub const GRAPE_E_BUSY: grape_status = -10;
pub const GRAPE_E_CLOSED: grape_status = -11;
pub const GRAPE_E_FORKED: grape_status = -12;
pub const GRAPE_E_READONLY: grape_status = -13;
pub const GRAPE_E_FULL: grape_status = -14;
pub const GRAPE_E_UNKNOWN_OUTCOME: grape_status = -15;
pub const GRAPE_E_CANCELLED: grape_status = -16;
pub const GRAPE_E_INTERNAL: grape_status = -17;
pub const GRAPE_E_RETRY: grape_status = -18;
pub const GRAPE_E_CROSS_SHARD: grape_status = -19;
pub const GRAPE_E_KEY: grape_status = -20;

pub const GRAPE_DETAIL_NONE: i32 = 0;
pub const GRAPE_DETAIL_DATABASE: i32 = 1;
pub const GRAPE_DETAIL_COLLECTION: i32 = 2;
pub const GRAPE_DETAIL_VECTOR: i32 = 3;
pub const GRAPE_DETAIL_POINT: i32 = 4;
pub const GRAPE_DETAIL_TRANSACTION: i32 = 5;
pub const GRAPE_DETAIL_SAVEPOINT: i32 = 6;
pub const GRAPE_DETAIL_REQUEST: i32 = 7;

pub const GRAPE_DURABILITY_FULL: i32 = 1;
pub const GRAPE_DURABILITY_GROUP: i32 = 2;
pub const GRAPE_DURABILITY_NONE: i32 = 3;

pub const GRAPE_OPEN_MUST_EXIST: u64 = 1;
pub const GRAPE_OPEN_IN_MEMORY: u64 = 2;
pub const GRAPE_OPEN_NO_BACKGROUND: u64 = 4;
pub const GRAPE_OPEN_NO_AUTOMATIC_INDEXES: u64 = 8;
pub const GRAPE_OPEN_SHARED: u64 = 16;
pub const GRAPE_OPEN_WARM_UP: u64 = 32;
pub const GRAPE_OPEN_READ_ONLY: u64 = 64;

pub const GRAPE_STATE_OPENING: i32 = 1;
pub const GRAPE_STATE_WARMING_UP: i32 = 2;
pub const GRAPE_STATE_READY: i32 = 3;
pub const GRAPE_STATE_CLOSING: i32 = 4;
pub const GRAPE_STATE_CLOSED: i32 = 5;

pub const GRAPE_LOG_ERROR: i32 = 1;
pub const GRAPE_LOG_WARNING: i32 = 2;
pub const GRAPE_LOG_INFO: i32 = 3;
pub const GRAPE_LOG_DEBUG: i32 = 4;

pub const GRAPE_COSINE: i32 = 1;
pub const GRAPE_DOT: i32 = 2;
pub const GRAPE_EUCLID: i32 = 3;
pub const GRAPE_MANHATTAN: i32 = 4;
pub const GRAPE_IF_NOT_EXISTS: u32 = 1;

pub const GRAPE_JSON: u32 = 1;
pub const GRAPE_FLATBUFFERS: u32 = 2;
pub const GRAPE_MIXED: u32 = 3;

pub const GRAPE_F32: u32 = 1;
pub const GRAPE_F16: u32 = 2;
pub const GRAPE_U8: u32 = 3;
pub const GRAPE_U64: u32 = 4;

pub const GRAPE_TEXT_DOCUMENT: i32 = 1;
pub const GRAPE_TEXT_QUERY: i32 = 2;

pub const GRAPE_HEALTHY: i32 = 1;
pub const GRAPE_HEALTH_WARNING: i32 = 2;
pub const GRAPE_HEALTH_CRITICAL: i32 = 3;

#[repr(C)]
pub struct grape_db {
    _private: [u8; 0],
}

#[repr(C)]
pub struct grape_vectors {
    _private: [u8; 0],
}

#[repr(C)]
#[derive(Clone, Copy)]
pub struct grape_error {
    pub status: grape_status,
    pub detail: i32,
    pub message: [c_char; 248],
}

#[repr(C)]
pub struct grape_buffer {
    pub data: *const c_char,
    pub size: usize,
    pub owner: *mut c_void,
}

pub type grape_free_fn = Option<unsafe extern "C" fn(ctx: *mut c_void)>;
pub type grape_state_fn = Option<unsafe extern "C" fn(ctx: *mut c_void, state: i32)>;
pub type grape_log_fn =
    Option<unsafe extern "C" fn(ctx: *mut c_void, level: i32, message: *const c_char)>;

#[repr(C)]
pub struct grape_open_options {
    pub struct_size: u32,
    pub api_version: u32,
    pub flags: u64,
    pub durability: i32,
    pub group_delay_ms: u32,
    pub log: grape_log_fn,
    pub log_ctx: *mut c_void,
    pub log_ctx_free: grape_free_fn,
    pub submit_threads_max: u32,
    pub submit_waiting_max: u32,
    pub memory_bytes_max: u64,
    pub close_timeout_ms: u64,
    pub key: *const c_char,
    pub on_state: grape_state_fn,
}

#[repr(C)]
#[derive(Clone, Copy)]
pub struct grape_blob {
    pub data: *const c_void,
    pub rows: u64,
    pub stride_bytes: u64,
    pub r#type: u32,
    pub dim: u32,
}

pub type grape_completion_fn = Option<
    unsafe extern "C" fn(
        ctx: *mut c_void,
        status: grape_status,
        reply: *mut grape_buffer,
        error: *const grape_error,
    ),
>;

#[repr(C)]
pub struct grape_completion {
    pub ticket: u64,
    pub ctx: *mut c_void,
    pub reply: grape_buffer,
    pub error: grape_error,
}

pub type grape_backup_fn =
    Option<unsafe extern "C" fn(ctx: *mut c_void, points_done: u64, points_total: u64) -> i32>;

#[repr(C)]
pub struct grape_backup_options {
    pub struct_size: u32,
    pub flags: u32,
    pub collection: *const c_char,
    pub progress: grape_backup_fn,
    pub progress_ctx: *mut c_void,
    pub key: *const c_char,
}

#[repr(C)]
pub struct grape_text {
    pub data: *const c_char,
    pub size: usize,
}

#[repr(C)]
pub struct grape_texts {
    pub texts: *const grape_text,
    pub count: usize,
    pub model: *const c_char,
    pub options_json: *const c_char,
    pub role: i32,
}

pub type grape_embed_fn = Option<
    unsafe extern "C" fn(
        ctx: *mut c_void,
        texts: *const grape_texts,
        vectors: *mut grape_vectors,
        error: *mut grape_error,
    ) -> grape_status,
>;

unsafe extern "C" {
    pub fn grape_version() -> *const c_char;
    pub fn grape_abi_version() -> u32;
    pub fn grape_build_info() -> *const c_char;
    pub fn grape_status_name(status: grape_status) -> *const c_char;
    pub fn grape_status_text(status: grape_status) -> *const c_char;
    pub fn grape_status_retryable(status: grape_status) -> i32;
    pub fn grape_error_reason(error: *const grape_error) -> *const c_char;
    pub fn grape_error_field(error: *const grape_error, field: *mut c_char, size: usize) -> usize;
    pub fn grape_buffer_release(buffer: *mut grape_buffer);

    pub fn grape_open_options_init(options: *mut grape_open_options, struct_size: u32);
    pub fn grape_open(
        path: *const c_char,
        options: *const grape_open_options,
        out: *mut *mut grape_db,
        error: *mut grape_error,
    ) -> grape_status;
    pub fn grape_close(db: *mut grape_db, error: *mut grape_error) -> grape_status;
    pub fn grape_flush(db: *mut grape_db, error: *mut grape_error) -> grape_status;

    pub fn grape_create_collection(
        db: *mut grape_db,
        name: *const c_char,
        dim: u32,
        distance: i32,
        flags: u32,
        error: *mut grape_error,
    ) -> grape_status;
    pub fn grape_delete_collection(
        db: *mut grape_db,
        name: *const c_char,
        error: *mut grape_error,
    ) -> grape_status;
    pub fn grape_upsert(
        db: *mut grape_db,
        collection: *const c_char,
        ids: *const u64,
        vectors: *const f32,
        count: usize,
        dim: u32,
        payloads_json: *const *const c_char,
        error: *mut grape_error,
    ) -> grape_status;
    pub fn grape_search(
        db: *mut grape_db,
        collection: *const c_char,
        vector: *const f32,
        dim: u32,
        limit: usize,
        filter_json: *const c_char,
        ids: *mut u64,
        scores: *mut f32,
        payloads: *mut grape_buffer,
        found: *mut usize,
        error: *mut grape_error,
    ) -> grape_status;
    pub fn grape_get(
        db: *mut grape_db,
        collection: *const c_char,
        id: u64,
        payload: *mut grape_buffer,
        error: *mut grape_error,
    ) -> grape_status;
    pub fn grape_delete(
        db: *mut grape_db,
        collection: *const c_char,
        ids: *const u64,
        count: usize,
        error: *mut grape_error,
    ) -> grape_status;
    pub fn grape_count(
        db: *mut grape_db,
        collection: *const c_char,
        filter_json: *const c_char,
        count: *mut u64,
        error: *mut grape_error,
    ) -> grape_status;

    pub fn grape_request(
        db: *mut grape_db,
        encoding: u32,
        request: *const c_void,
        request_bytes: usize,
        blobs: *const grape_blob,
        blob_count: usize,
        reply: *mut grape_buffer,
        error: *mut grape_error,
    ) -> grape_status;
    pub fn grape_submit(
        db: *mut grape_db,
        encoding: u32,
        request: *const c_void,
        request_bytes: usize,
        blobs: *const grape_blob,
        blob_count: usize,
        done: grape_completion_fn,
        ctx: *mut c_void,
        ctx_free: grape_free_fn,
        ticket: *mut u64,
        error: *mut grape_error,
    ) -> grape_status;
    pub fn grape_cancel(db: *mut grape_db, ticket: u64, error: *mut grape_error) -> grape_status;
    pub fn grape_poll(
        db: *mut grape_db,
        completions: *mut grape_completion,
        limit: usize,
        timeout_ms: i32,
        count: *mut usize,
        error: *mut grape_error,
    ) -> grape_status;

    pub fn grape_backup_options_init(options: *mut grape_backup_options, struct_size: u32);
    pub fn grape_backup(
        db: *mut grape_db,
        path: *const c_char,
        options: *const grape_backup_options,
        error: *mut grape_error,
    ) -> grape_status;
    pub fn grape_changes(
        db: *mut grape_db,
        collection: *const c_char,
        from_version: u64,
        position: *const c_char,
        limit: u64,
        reply: *mut grape_buffer,
        error: *mut grape_error,
    ) -> grape_status;
    pub fn grape_rest(
        db: *mut grape_db,
        method: *const c_char,
        path: *const c_char,
        query: *const c_char,
        body: *const c_void,
        body_bytes: usize,
        http_status: *mut i32,
        reply: *mut grape_buffer,
        error: *mut grape_error,
    ) -> grape_status;

    pub fn grape_vectors_allocate(vectors: *mut grape_vectors, dim: u32) -> *mut f32;
    pub fn grape_register_embedder(
        db: *mut grape_db,
        model: *const c_char,
        embed: grape_embed_fn,
        ctx: *mut c_void,
        ctx_free: grape_free_fn,
        error: *mut grape_error,
    ) -> grape_status;

    pub fn grape_health(
        db: *mut grape_db,
        level: *mut i32,
        report: *mut grape_buffer,
        error: *mut grape_error,
    ) -> grape_status;
    pub fn grape_salvage(
        path: *const c_char,
        new_path: *const c_char,
        key: *const c_char,
        report: *mut grape_buffer,
        error: *mut grape_error,
    ) -> grape_status;
    pub fn grape_change_key(
        path: *const c_char,
        key: *const c_char,
        new_key: *const c_char,
        error: *mut grape_error,
    ) -> grape_status;
}
