//! Finds the C library: in the folder GRAPE_LIB_DIR, or with pkg-config.

fn main() {
    println!("cargo:rerun-if-env-changed=GRAPE_LIB_DIR");
    if std::env::var_os("DOCS_RS").is_some() {
        return; // The documentation needs no library.
    }
    if let Ok(folder) = std::env::var("GRAPE_LIB_DIR") {
        println!("cargo:rustc-link-search=native={folder}");
        println!("cargo:rustc-link-lib=grape");
    } else if let Err(error) = pkg_config::Config::new().atleast_version("0.3").probe("grape") {
        panic!(
            "libgrape was not found. Set GRAPE_LIB_DIR to the folder that contains it, or install grape.pc.\n{error}"
        );
    }
}
