//! Runs the calls that name a copy of a database.

use std::ops::ControlFlow;
use std::path::Path;

use grapedb::{Backup, Database, Restore};
use serde_json::{Value, json};

use crate::call;

use crate::filters::filter;
use crate::values::{Converted, boolean, text};

pub fn backup(db: &Database, folder: &Path, arguments: &Value) -> Converted<Value> {
    let path = folder.join(text(&arguments["path"])?);
    let backup = call!(Database::backup(db, path));
    let backup = call!(Backup::progress(backup, |_, _| ControlFlow::Continue(())));
    let backup = match arguments.get("collection") {
        Some(name) => call!(Backup::collection(backup, text(name)?)),
        None => backup,
    };
    call!(Backup::run(backup))?;
    Ok(Value::Null)
}

pub fn restore(db: &Database, folder: &Path, arguments: &Value) -> Converted<Value> {
    let path = folder.join(text(&arguments["path"])?);
    let mut restore = call!(Database::restore(db, path));
    for (name, value) in arguments.as_object().into_iter().flatten() {
        restore = match name.as_str() {
            "collection" => call!(Restore::collection(restore, text(value)?)),
            "new_name" => call!(Restore::new_name(restore, text(value)?)),
            "replace" => call!(Restore::replace(restore, boolean(value)?)),
            "missing" => call!(Restore::missing(restore, boolean(value)?)),
            "filter" => call!(Restore::filter(restore, filter(value)?)),
            "key" => call!(Restore::key(restore, text(value)?)),
            _ => restore,
        };
    }
    let restored = call!(Restore::run(restore))?;
    Ok(json!({"collections": restored.collections, "points": restored.points}))
}
