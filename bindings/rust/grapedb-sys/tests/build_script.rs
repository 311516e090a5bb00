//! Runs the build script with the variables of Cargo, and checks which library it chooses. A shell script
//! takes the place of install.py, and libraries consist of their headers.

#[path = "../build.rs"]
mod script;

use std::env::consts::ARCH;
use std::fs::{create_dir_all, read_to_string, remove_dir_all, write};
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;
use std::process::Command;

type Variables<'a> = &'a [(&'a str, &'a str)];

const X86_64: u8 = 62;
const AARCH64: u8 = 183;
const FOR_ARM: [(&str, &str); 2] =
    [("TARGET", "aarch64-unknown-linux-gnu"), ("CARGO_CFG_TARGET_ARCH", "aarch64")];

/// A machine with x86-64 and glibc, where pkg-config finds a library in this folder.
struct Machine(PathBuf);

impl Machine {
    fn new() -> Self {
        let folder = std::env::temp_dir().join(format!("grapedb-build-{}", std::process::id()));
        create_dir_all(folder.join("out/lib/pkgconfig")).unwrap();
        write(folder.join("out/lib/pkgconfig/grape.pc"), "Libs.private: -lstdc++\n").unwrap();
        write(folder.join("python"), "#!/bin/sh\necho install: \"$@\"\n").unwrap();
        std::fs::set_permissions(folder.join("python"), PermissionsExt::from_mode(0o755)).unwrap();
        let libs = format!("Libs: -L{} -lgrape", folder.display());
        let description = format!("Name: grape\nDescription: a test\nVersion: 0.5.1\n{libs}\n");
        write(folder.join("grape.pc"), description).unwrap();
        let machine = Self(folder);
        machine.install(X86_64, "libc.so.6");
        machine
    }

    fn install(&self, cpu: u8, libc: &str) {
        let header = [b"\x7fELF\x02\x01", &[0; 12][..], &[cpu, 0], &[0; 80], libc.as_bytes()];
        write(self.0.join("libgrape.so"), header.concat()).unwrap();
    }

    fn folder(&self) -> &str {
        self.0.to_str().unwrap()
    }

    /// Checks whether the script succeeds and that it prints a text. Returns all that it prints.
    #[track_caller]
    fn expect(&self, variables: &[Variables], succeeds: bool, text: &str) -> String {
        let output = Command::new(std::env::current_exe().unwrap())
            .env_clear()
            .envs(std::env::vars().filter(|(name, _)| name.ends_with("PATH")))
            .envs([("AS_BUILD_SCRIPT", "1"), ("NUM_JOBS", "1")])
            .envs([("HOST", "x86_64-unknown-linux-gnu"), ("TARGET", "x86_64-unknown-linux-gnu")])
            .envs([("CARGO_CFG_TARGET_ARCH", "x86_64"), ("CARGO_CFG_TARGET_ENDIAN", "little")])
            .envs([("CARGO_CFG_TARGET_OS", "linux"), ("CARGO_CFG_TARGET_ENV", "gnu")])
            .envs([("CARGO_CFG_TARGET_VENDOR", "unknown"), ("PKG_CONFIG_PATH", self.folder())])
            .envs([("OUT_DIR", self.0.join("out")), ("PYTHON", self.0.join("python"))])
            .envs(variables.concat())
            .output()
            .unwrap();
        let all = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert!(output.status.success() == succeeds && all.contains(text), "no {text:?} in {all}");
        all
    }
}

impl Drop for Machine {
    fn drop(&mut self) {
        remove_dir_all(&self.0).unwrap();
    }
}

fn an_installed_library_is_named_unless_it_was_chosen(machine: &Machine) {
    let origin = format!("installed in {}, version 0.5.1", machine.folder());
    let output =
        machine.expect(&[], true, &format!("warning=Grape's C library is the one {origin}"));
    assert!(output.contains("cargo:rustc-link-lib=grape\n"));
    let output =
        machine.expect(&[&[("GRAPE_LINK", "installed")]], true, &format!("ORIGIN={origin}"));
    assert!(!output.contains("warning"));
}

fn the_choice_can_be_explicit(machine: &Machine) {
    let (feature, folder) = (("CARGO_FEATURE_BUNDLED", "1"), ("GRAPE_LIB_DIR", machine.folder()));
    let (bundled, installed) = (("GRAPE_LINK", "bundled"), ("GRAPE_LINK", "installed"));
    assert!(!machine.expect(&[&[feature]], true, "static=grape").contains("--cross-file"));
    machine.expect(&[&[bundled]], true, "ORIGIN=bundled");
    machine.expect(&[&[feature, installed]], true, "ORIGIN=installed");
    machine.expect(&[&[feature, folder]], true, "ORIGIN=GRAPE_LIB_DIR: /");
    machine.expect(&[&[bundled, folder]], false, "exclude each other");
    machine.expect(&[&[("GRAPE_LINK", "yes")]], false, "`bundled` or `installed`, got `yes`");
    let nothing = [("PKG_CONFIG_PATH", ""), ("PKG_CONFIG_LIBDIR", "/nothing")];
    machine.expect(&[&nothing], true, "ORIGIN=bundled");
    machine.expect(&[&nothing, &[installed]], false, "GRAPE_LINK is `installed`, but");
}

fn a_library_for_another_target_is_never_taken(machine: &Machine) {
    let own = [("GRAPE_LIB_DIR_aarch64_unknown_linux_gnu", machine.folder())];
    let any = [("PKG_CONFIG_ALLOW_CROSS", "1"), ("GRAPE_OPTIONS", "--cross-file=own.txt")];
    let message = "libgrape.so is for x86_64, not for aarch64-unknown-linux-gnu";
    machine.expect(&[&FOR_ARM, &own], false, message);
    machine.expect(&[&FOR_ARM, &any, &[("GRAPE_LINK", "installed")]], false, message);
    let output = machine.expect(&[&FOR_ARM, &any], true, "ORIGIN=bundled");
    assert!(!output.contains("link-lib=grape") && !output.contains("cross.txt"));
    let musl = [("TARGET", "x86_64-unknown-linux-musl"), ("CARGO_CFG_TARGET_ENV", "musl")];
    let folder = [("GRAPE_LIB_DIR_x86_64_unknown_linux_musl", machine.folder())];
    machine.expect(&[&musl, &folder], false, "is for glibc");
    let windows = [("TARGET", "x86_64-pc-windows-gnu"), ("CARGO_CFG_TARGET_OS", "windows")];
    let folder = [("GRAPE_LIB_DIR_x86_64_pc_windows_gnu", machine.folder())];
    machine.expect(&[&windows, &folder], false, "is for Linux");

    machine.install(AARCH64, "libc.so");
    machine.expect(&[&FOR_ARM, &own], false, "is for musl or Android");
    machine.install(AARCH64, "libc.so.6");
    let folder = [("GRAPE_LIB_DIR_x86_64_unknown_linux_gnu", machine.folder())];
    machine.expect(&[&folder], false, "is for aarch64");
    machine.expect(&[&FOR_ARM, &any], true, "ORIGIN=installed");
    machine.expect(&[&FOR_ARM, &own, &[("GRAPE_LIB_DIR", "/other")]], true, machine.folder());
}

/// `cargo check` does not link, so it works with a library for any target.
fn the_folder_for_all_targets_only_causes_a_warning(machine: &Machine) {
    let folder = [("GRAPE_LIB_DIR", machine.folder())];
    let warning = format!("warning=GRAPE_LIB_DIR: {}/libgrape.so is for x86_64", machine.folder());
    assert!(machine.expect(&[&FOR_ARM, &folder], true, &warning).contains("link-lib=grape\n"));
}

/// Cargo does not run the script if its configuration has `[target.NAME.grape]`.
fn the_crate_compiles_without_the_script(machine: &Machine) {
    let status = Command::new(std::env::var_os("RUSTC").unwrap_or("rustc".into()))
        .env_remove("GRAPE_LIBRARY_ORIGIN")
        .args(["--edition=2024", "--crate-type=lib", "--emit=metadata", "src/lib.rs"])
        .args(["--out-dir", machine.folder()])
        .status();
    assert!(status.unwrap().success());
}

/// The target is the real machine, whose compilers exist.
fn a_cross_build_gets_a_cross_file(machine: &Machine) {
    let name = format!("{ARCH}-unknown-linux-gnu");
    let target = [
        ("HOST", "sparc64-unknown-linux-gnu"),
        ("TARGET", &name),
        ("CARGO_CFG_TARGET_ARCH", ARCH),
        ("TARGET_CC", "cc"),
        ("TARGET_CXX", "c++"),
        ("TARGET_AR", "own-ar"),
        ("TARGET_CXXFLAGS", "-DOWN=1"),
    ];
    let path = machine.0.join("out/cross.txt");
    machine.expect(&[&target], true, &format!("--cross-file={}", path.display()));
    let file = read_to_string(path).unwrap();
    let cpu = format!("\nsystem = 'linux'\ncpu_family = '{ARCH}'\n");
    for part in ["\nc = ['cc', ", "\ncpp = ['c++', ", "'-DOWN=1']\nar = ['own-ar']\n", &cpu] {
        assert!(file.contains(part), "no {part:?} in {file}");
    }

    let advice = format!("; set CXX_{ARCH}_unknown_linux_gnu to a compiler for {name}");
    let output = machine.expect(&[&target, &[("TARGET_CXX", "absent++")]], false, &advice);
    assert!(output.contains("absent++ does not start"));
    let s390x = [("TARGET", "s390x-unknown-linux-gnu"), ("CARGO_CFG_TARGET_ARCH", "s390x")];
    let message = format!("c++ compiles for {ARCH}; set CXX_s390x");
    machine.expect(&[&target, &s390x, &[("CRATE_CC_NO_DEFAULTS", "1")]], false, &message);
    machine.expect(&[&target, &[("CARGO_CFG_TARGET_ENV", "msvc")]], false, "Visual C++ cannot");
}

fn main() {
    if std::env::var_os("AS_BUILD_SCRIPT").is_some() {
        return script::main();
    }
    an_installed_library_is_named_unless_it_was_chosen(&Machine::new());
    the_choice_can_be_explicit(&Machine::new());
    a_library_for_another_target_is_never_taken(&Machine::new());
    the_folder_for_all_targets_only_causes_a_warning(&Machine::new());
    the_crate_compiles_without_the_script(&Machine::new());
    a_cross_build_gets_a_cross_file(&Machine::new());
}
