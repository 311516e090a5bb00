//! Runs the cases in `tests/conformance` of the repository, whose README.md describes them. Each case
//! runs with blocking and with asynchronous calls.
//!
//! Afterwards, the program lists the public methods that no case has called.

mod calls;
mod compare;
mod copies;
mod executor;
mod filters;
mod public;
mod queries;
mod values;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use calls::{Calls, Failure};
use compare::Variables;
use serde_json::{Value, json};

const STATUSES: [&str; 21] = [
    "OK",
    "INVALID",
    "NOT_FOUND",
    "EXISTS",
    "UNSUPPORTED",
    "LIMIT",
    "CONFLICT",
    "IO",
    "CORRUPT",
    "NOMEM",
    "BUSY",
    "CLOSED",
    "FORKED",
    "READONLY",
    "FULL",
    "UNKNOWN_OUTCOME",
    "CANCELLED",
    "INTERNAL",
    "RETRY",
    "CROSS_SHARD",
    "KEY",
];

fn error_json(error: &grapedb::Error) -> Value {
    json!({
        "status": format!("GRAPE_E_{}", STATUSES[-(error.kind() as i32) as usize]),
        "message": error.to_string(),
        "reason": error.reason(),
        "what": error.subject().map(|subject| format!("{subject:?}").to_lowercase()),
    })
}

/// Runs a step. Returns a description of the outcome if it is not the expected one. `prevented`
/// receives the reason if the types of the methods do not allow the call.
fn run_step(
    step: &Value,
    calls: &mut Calls,
    variables: &mut Variables,
    prevented: &mut BTreeSet<&'static str>,
) -> Result<(), String> {
    let replaced = variables.replace(step);
    let mut outcome = calls.run(&replaced);
    while step["until_error"] == true && outcome.is_ok() {
        outcome = calls.run(&replaced);
    }
    let wanted = &step["error"];
    match outcome {
        Err(Failure::Prevented(reason)) if !wanted.is_null() => {
            prevented.insert(reason);
            Ok(())
        }
        Err(Failure::Prevented(reason)) => {
            Err(format!("the runner cannot make this call: {reason}"))
        }
        Err(Failure::Error(error)) => {
            let got = error_json(&error);
            let message = wanted["message"].as_str().unwrap_or_default();
            let is_right = wanted["status"] == got["status"]
                && error.to_string().contains(message)
                && (wanted["what"].is_null() || wanted["what"] == got["what"])
                && (wanted["reason"].is_null() || wanted["reason"] == got["reason"]);
            if is_right { Ok(()) } else { Err(got.to_string()) }
        }
        Ok(result) => {
            let is_right =
                step.get("result").is_none_or(|want| variables.matches(want, &result, false));
            if is_right && wanted.is_null() { Ok(()) } else { Err(result.to_string()) }
        }
    }
}

fn run_case(steps: &[&Value], is_async: bool, prevented: &mut BTreeSet<&'static str>) -> bool {
    let folder = std::env::temp_dir().join(format!("grapedb-conformance-{}", std::process::id()));
    std::fs::create_dir(&folder).expect("a temporary folder");
    let mut calls = Calls::new(&folder, is_async);
    let mut variables = Variables::default();
    let is_right = steps.iter().all(|step| {
        let outcome = run_step(step, &mut calls, &mut variables, prevented);
        if let Err(got) = &outcome {
            println!("  {step}\n  returned {got}");
        }
        outcome.is_ok()
    });
    drop(calls);
    std::fs::remove_dir_all(&folder).expect("a temporary folder");
    is_right
}

fn case_files() -> Vec<PathBuf> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../tests/conformance");
    let files = std::fs::read_dir(folder).expect("the folder with the cases");
    let mut paths: Vec<_> = files.map(|file| file.expect("a file").path()).collect();
    paths.retain(|path| path.extension().is_some_and(|ending| ending == "json"));
    paths.sort();
    paths
}

fn main() {
    let (mut passed, mut failed, mut prevented) = (0, 0, BTreeSet::new());
    for path in case_files() {
        let text = std::fs::read(&path).expect("a file with cases");
        let content: Value = serde_json::from_slice(&text).expect("a file with JSON");
        let list = |value: &Value| value.as_array().cloned().unwrap_or_default();
        let setup = list(&content["setup"]);
        for case in list(&content["cases"]) {
            let case_steps = list(&case["steps"]);
            let steps: Vec<_> = setup.iter().chain(&case_steps).collect();
            let wrong =
                [false, true].into_iter().find(|mode| !run_case(&steps, *mode, &mut prevented));
            match wrong {
                None => passed += 1,
                Some(is_async) => {
                    println!("FAILED {} (asynchronous: {is_async})", case["name"]);
                    failed += 1;
                }
            }
        }
    }
    for reason in prevented {
        println!("does not compile: {reason}");
    }
    let uncalled = public::report();
    println!("conformance rust: {passed} passed, {failed} failed");
    println!("{passed} passed, {} failed, 0 skipped", failed + uncalled);
    std::process::exit(i32::from(failed + uncalled > 0));
}
