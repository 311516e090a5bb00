//! Compares the declarations with `grape.h`. Needs a C compiler.

use std::io::Write;
use std::mem::{offset_of, size_of};
use std::process::{Command, Stdio};

use grapedb_sys::*;

const HEADER: &str = include_str!("../../../../capi/include/grape/grape.h");
const DECLARATIONS: &str = include_str!("../src/declarations.rs");

#[test]
fn all_functions_are_declared() {
    let names = HEADER.split("GRAPE_API ").skip(1).filter_map(|text| {
        let before =
            text.split('(').find(|part| part.contains("grape_") && !part.contains("__"))?;
        before.rsplit([' ', '*']).next()
    });
    let names: Vec<_> = names.filter(|name| name.starts_with("grape_")).collect();
    assert!(names.len() > 25, "{names:?}");
    for name in names {
        assert!(DECLARATIONS.contains(&format!("pub fn {name}(")), "{name} is not declared");
    }
}

/// Returns C assertions about the size of a struct and the offsets of its fields.
macro_rules! layout {
    ($($name:ident: $($field:ident)*;)*) => {
        [$(
            format!("_Static_assert(sizeof({0}) == {1}, \"{0}\");\n", stringify!($name), size_of::<$name>()),
            $(format!(
                "_Static_assert(offsetof({0}, {1}) == {2}, \"{0}.{1}\");\n",
                stringify!($name), stringify!($field), offset_of!($name, $field)
            ),)*
        )*].concat()
    };
}

#[test]
fn constants_and_structs_are_the_same_in_c() {
    let mut program = String::from("#include <grape/grape.h>\n");
    for line in DECLARATIONS.lines().filter_map(|line| line.strip_prefix("pub const ")) {
        let (name, rest) = line.split_once(':').expect("a type");
        let value = rest.split(['=', ';']).nth(1).expect("a value");
        program += &format!("_Static_assert({name} == {value}, \"{name}\");\n");
    }
    program += &layout! {
        grape_error: status detail message;
        grape_buffer: data size owner;
        grape_open_options: struct_size api_version flags durability group_delay_ms log log_ctx
            log_ctx_free submit_threads_max submit_waiting_max memory_bytes_max close_timeout_ms
            key on_state build_threads_max transport archive;
        grape_http_request: url headers header_count body body_bytes timeout_ms;
        grape_stop: struct_size requested timeout_ms poll poll_ctx;
        grape_blob: data rows stride_bytes dim;
        grape_completion: ticket ctx reply error;
        grape_backup_options: struct_size flags collection progress progress_ctx key;
        grape_text: data size;
        grape_texts: texts count model options_json role;
    };
    let include = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../capi/include");
    let mut compiler = Command::new("cc")
        .args(["-fsyntax-only", "-x", "c", "-I", include, "-"])
        .stdin(Stdio::piped())
        .spawn()
        .expect("a C compiler");
    compiler
        .stdin
        .take()
        .expect("a pipe")
        .write_all(program.as_bytes())
        .expect("a running compiler");
    assert!(compiler.wait().expect("a running compiler").success());
}
