//! Writes a cross file for Meson, with the tools and flags that the crate `cc` chooses for the target.

use std::ffi::OsStr;
use std::fs::write;
use std::path::{Path, PathBuf};
use std::process::Command;

use super::target::Target;

/// Returns the path of the file, which is in `folder`.
pub fn write_cross_file(target: &Target, folder: &Path) -> Result<PathBuf, String> {
    if target.env == "msvc" {
        return Err("Visual C++ cannot compile it; use the target x86_64-pc-windows-gnu".into());
    } else if target.arch.starts_with("wasm") {
        return Err("for WebAssembly, use the package in bindings/web instead of this crate".into());
    }
    let mut build = cc::Build::new();
    // Meson's own flags for optimisation follow these.
    build.opt_level(2).debug(false).pic(target.os != "windows");
    let compiler = |is_cpp| {
        let tool = build.clone().cpp(is_cpp).try_get_compiler();
        tool.map(|tool| tool.to_command()).map_err(|error| error.to_string())
    };
    check_compiler(compiler(true)?, ("CXX", "probe.cc", "-std=c++23"), target, folder)?;
    check_compiler(compiler(false)?, ("CC", "probe.c", "-std=c99"), target, folder)?;
    let archiver = build.try_get_archiver().map_err(|error| error.to_string())?;
    let system = if target.os == "macos" { "darwin" } else { &target.os };
    let lines = [
        "[binaries]".into(),
        format!("c = {}", list(&compiler(false)?)),
        format!("cpp = {}", list(&compiler(true)?)),
        format!("ar = {}", list(&archiver)),
        format!("objcopy = {}", list(&companion(compiler(false)?, "objcopy"))),
        "[properties]".into(),
        "needs_exe_wrapper = true".into(),
        "[host_machine]".into(),
        format!("system = '{system}'"),
        format!("cpu_family = '{}'", target.meson_cpu()),
        format!("cpu = '{}'", target.meson_cpu()),
        format!("endian = '{}'\n", target.endian),
    ];
    let path = folder.join("cross.txt");
    let text = lines.join("\n");
    // A new date would make Meson configure again.
    if !std::fs::read_to_string(&path).is_ok_and(|old| old == text) {
        write(&path, text).map_err(|error| format!("{}: {error}", path.display()))?;
    }
    Ok(path)
}

/// Compiles an empty file, so that a wrong compiler is noticed before it has compiled the library.
fn check_compiler(
    mut command: Command,
    (variable, source, standard): (&str, &str, &str),
    target: &Target,
    folder: &Path,
) -> Result<(), String> {
    let (source, object) = (folder.join(source), folder.join("probe.o"));
    write(&source, "int probe;\n").map_err(|error| format!("{}: {error}", source.display()))?;
    let problem = match command.args([standard, "-c"]).arg(&source).arg("-o").arg(&object).status()
    {
        Err(error) => format!("does not start ({error})"),
        Ok(status) if !status.success() => "fails, as the lines above show".into(),
        Ok(_) => match target.mismatch(&object)? {
            Some(other) => format!("compiles for {other}"),
            None => return Ok(()),
        },
    };
    let (program, variable) = (command.get_program().to_string_lossy(), target.variable(variable));
    Err(format!("{program} {problem}; set {variable} to a compiler for {}", target.name))
}

/// Returns a program of the compiler's toolchain.
fn companion(mut compiler: Command, name: &str) -> Command {
    let output = compiler.arg(format!("-print-prog-name={name}")).output();
    let path = output.ok().and_then(|output| String::from_utf8(output.stdout).ok());
    Command::new(path.as_deref().map(str::trim).filter(|path| !path.is_empty()).unwrap_or(name))
}

/// Returns a command in Meson's syntax. Cross files take backslashes literally, so an apostrophe can
/// only be in a string with triple quotes.
fn list(command: &Command) -> String {
    let quote = |word: &OsStr| match word.to_string_lossy() {
        word if word.contains('\'') => format!("'''{word}'''"),
        word => format!("'{word}'"),
    };
    let words: Vec<_> =
        [command.get_program()].into_iter().chain(command.get_args()).map(quote).collect();
    format!("[{}]", words.join(", "))
}
