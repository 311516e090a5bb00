//! Chooses the C library: the one in the folder GRAPE_LIB_DIR, the installed one, or one that it compiles
//! and links statically. ../README.md has the rules.

#[path = "build/cross.rs"]
mod cross;
#[path = "build/target.rs"]
mod target;

use std::env::{var, var_os};
use std::path::{Path, PathBuf};
use std::process::{Command, exit};

use target::Target;

pub(crate) fn main() {
    // The documentation needs no library.
    let is_docs = var_os("DOCS_RS").is_some();
    match if is_docs { Ok("none".into()) } else { choose(&Target::from_cargo()) } {
        Ok(origin) => println!("cargo:rustc-env=GRAPE_LIBRARY_ORIGIN={origin}"),
        Err(error) => {
            eprintln!("{error}");
            exit(1);
        }
    }
}

/// Returns a variable that is set and not empty.
fn setting(name: &str) -> Option<String> {
    println!("cargo:rerun-if-env-changed={name}");
    var(name).ok().filter(|value| !value.is_empty())
}

/// Links a library, and returns where it is from.
fn choose(target: &Target) -> Result<String, String> {
    let names = [target.variable("GRAPE_LIB_DIR"), "GRAPE_LIB_DIR".into()];
    let folder = names.iter().find_map(|name| Some((name, setting(name)?)));
    match (folder, setting("GRAPE_LINK").as_deref()) {
        (Some((name, _)), Some(_)) => Err(format!("{name} and GRAPE_LINK exclude each other.")),
        (Some((name, folder)), None) => {
            match target.check_folder(Path::new(&folder)) {
                Ok(()) => {}
                // It applies to all targets, and `cargo check` does not link.
                Err(error) if name == "GRAPE_LIB_DIR" => println!("cargo:warning={name}: {error}."),
                Err(error) => return Err(format!("{name}: {error}.")),
            }
            println!("cargo:rustc-link-search=native={folder}");
            println!("cargo:rustc-link-lib=grape");
            Ok(format!("{name}: {folder}"))
        }
        (None, Some("bundled")) => bundled(target),
        (None, Some("installed")) => {
            installed(target).map_err(|error| format!("GRAPE_LINK is `installed`, but: {error}"))
        }
        (None, Some(other)) => {
            Err(format!("GRAPE_LINK: expected `bundled` or `installed`, got `{other}`."))
        }
        (None, None) if var_os("CARGO_FEATURE_BUNDLED").is_some() => bundled(target),
        (None, None) => match installed(target) {
            Ok(origin) => {
                println!(
                    "cargo:warning=Grape's C library is the one {origin}. To choose, set GRAPE_LINK \
                     to `installed` or `bundled`, or enable the feature `bundled`."
                );
                Ok(origin)
            }
            Err(_) => bundled(target),
        },
    }
}

/// In a cross build, the crate `pkg-config` finds nothing unless the user has set it up for that.
fn installed(target: &Target) -> Result<String, String> {
    let mut config = pkg_config::Config::new();
    config.atleast_version("0.5");
    let found = config.cargo_metadata(false).probe("grape").map_err(|error| error.to_string())?;
    let libdir = pkg_config::get_variable("grape", "libdir").ok().filter(|path| !path.is_empty());
    let folders: Vec<_> = found.link_paths.into_iter().chain(libdir.map(Into::into)).collect();
    folders.iter().try_for_each(|folder| target.check_folder(folder))?;
    config.cargo_metadata(true).probe("grape").map_err(|error| error.to_string())?;
    let place = folders.first().map_or("the system".into(), |folder| folder.to_string_lossy());
    Ok(format!("installed in {place}, version {}", found.version))
}

fn bundled(target: &Target) -> Result<String, String> {
    let prefix = PathBuf::from(var_os("OUT_DIR").expect("cargo sets it"));
    match compile(target, &prefix).and_then(|()| link(&prefix.join("lib"))) {
        Ok(()) => Ok("bundled".into()),
        Err(error) => Err(format!(
            "Grape's C library could not be built: {error}.\n\
             To use one that is already built, set GRAPE_LIB_DIR to its folder."
        )),
    }
}

fn compile(target: &Target, prefix: &Path) -> Result<(), String> {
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
    if target.is_cross && !var("GRAPE_OPTIONS").is_ok_and(|all| all.contains("--cross-file")) {
        let mut option = std::ffi::OsString::from("--cross-file=");
        option.push(cross::write_cross_file(target, prefix)?);
        command.arg(option);
    }
    match command.status() {
        Ok(status) if status.success() => Ok(()),
        Ok(_) => Err("the lines above say why".into()),
        Err(error) => {
            Err(format!("that needs Python 3.14 or later, but {python} does not start: {error}"))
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
