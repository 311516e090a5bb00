//! Finds the C library in the folder GRAPE_LIB_DIR or with pkg-config, or else compiles it and links it statically.

use std::env::{var, var_os};
use std::path::{Path, PathBuf};
use std::process::{Command, exit};

fn main() {
    println!("cargo:rerun-if-env-changed=GRAPE_LIB_DIR");
    if var_os("DOCS_RS").is_some() {
        return; // The documentation needs no library.
    }
    if let Ok(folder) = var("GRAPE_LIB_DIR") {
        println!("cargo:rustc-link-search=native={folder}");
        println!("cargo:rustc-link-lib=grape");
    } else if pkg_config::Config::new().atleast_version("0.4").probe("grape").is_err() {
        let prefix = PathBuf::from(var_os("OUT_DIR").expect("cargo sets it"));
        if let Err(error) = compile(&prefix).and_then(|()| link(&prefix.join("lib"))) {
            eprintln!("Grape's C library is not installed, and could not be built: {error}.");
            eprintln!("To use one that is already built, set GRAPE_LIB_DIR to its folder.");
            exit(1);
        }
    }
}

fn compile(prefix: &Path) -> Result<(), String> {
    // A package has a copy of the sources; otherwise this crate is in the repository.
    let root = ["source", "../../.."]
        .map(Path::new)
        .into_iter()
        .find(|root| root.join("capi/grape.map").exists())
        .ok_or("this copy of the crate has no sources of it")?;
    for folder in ["capi", "core", "schema", "storage"] {
        println!("cargo:rerun-if-changed={}", root.join(folder).display());
    }
    for name in ["CC", "CXX", "CFLAGS", "CXXFLAGS", "GRAPE_OPTIONS"] {
        println!("cargo:rerun-if-env-changed={name}");
    }
    if var("TARGET") != var("HOST")
        && !var("GRAPE_OPTIONS").is_ok_and(|options| options.contains("--cross-file"))
    {
        return Err("for another target, set GRAPE_OPTIONS to --cross-file=FILE, with a cross file of Meson".into());
    }
    let python =
        var("PYTHON").unwrap_or_else(|_| if cfg!(windows) { "python" } else { "python3" }.into());
    let mut command = Command::new(&python);
    command
        .arg(root.join("install.py"))
        .arg("--private")
        .arg("--prefix")
        .arg(prefix)
        .arg("--work")
        .arg(prefix);
    command.arg("--jobs").arg(var("NUM_JOBS").expect("cargo sets it"));
    match command.status() {
        Ok(status) if status.success() => Ok(()),
        Ok(_) => Err("the lines above say why".into()),
        Err(error) => {
            Err(format!("that needs Python 3.9 or later, but {python} does not start: {error}"))
        }
    }
}

/// Links libgrape.a, and the libraries of the system that grape.pc names for it.
fn link(folder: &Path) -> Result<(), String> {
    println!("cargo:rustc-link-search=native={}", folder.display());
    println!("cargo:rustc-link-lib=static=grape");
    let description = std::fs::read_to_string(folder.join("pkgconfig/grape.pc"))
        .map_err(|error| format!("grape.pc: {error}"))?;
    let flags = description.lines().filter_map(|line| line.strip_prefix("Libs.private:"));
    for name in flags.flat_map(str::split_whitespace).filter_map(|flag| flag.strip_prefix("-l")) {
        if name == "sleef" {
            pkg_config::probe_library(name).map_err(|error| error.to_string())?;
        } else {
            println!("cargo:rustc-link-lib={name}");
        }
    }
    Ok(())
}
