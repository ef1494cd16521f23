//! Decides how the program is linked. Programs that use this crate as a library are not affected.

use std::{env, error::Error, path::Path};

/// What `libsqlite3-sys` defines for the features that sqlx enables. `tests/install` compares the results.
const DEFAULTS: &str = "SQLITE_CORE SQLITE_DEFAULT_FOREIGN_KEYS SQLITE_THREADSAFE SQLITE_USE_URI \
                        SQLITE_SOUNDEX HAVE_USLEEP HAVE_ISNAN HAVE_LOCALTIME_R";
const ENABLED: &str = "API_ARMOR COLUMN_METADATA DBSTAT_VTAB FTS3 FTS3_PARENTHESIS FTS5 JSON1 \
                       LOAD_EXTENSION RTREE STAT4 UNLOCK_NOTIFY";
const FLAGS_VARIABLE: &str = "LIBSQLITE3_FLAGS";

fn main() -> Result<(), Box<dyn Error>> {
    link_debug_build_at_fixed_address()?;
    link_our_sqlite()
}

/// An unoptimized program has hundreds of thousands of addresses, which the loader would relocate at every start. The tests
/// start it thousands of times. Optimized builds stay position-independent, so their addresses are randomized.
fn link_debug_build_at_fixed_address() -> Result<(), env::VarError> {
    if env::var("PROFILE")? == "debug" && env::var("TARGET")?.ends_with("-linux-gnu") {
        println!("cargo::rustc-link-arg-bins=-no-pie");
    }
    Ok(())
}

/// Gives the program the same SQLite however it is installed.
///
/// In a checkout, `.cargo/config.toml` passes our settings to `libsqlite3-sys`. `cargo install --git` and registry installs do not
/// read that file, so this compiles the same source with the same settings. The linker takes this copy first, and then
/// needs nothing from the dependency's.
fn link_our_sqlite() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-env-changed={FLAGS_VARIABLE}");
    // With a system's SQLite, there is no source.
    let Some(source) = env::var_os("DEP_SQLITE3_INCLUDE") else { return Ok(()) };
    let is_dependency = option_env!("CARGO_PRIMARY_PACKAGE").is_none();
    if is_dependency
        || env::var_os(FLAGS_VARIABLE).is_some()
        || env::var_os("CARGO_CFG_UNIX").is_none()
    {
        return Ok(());
    }
    let setting =
        include_str!("../.cargo/config.toml").lines().find(|line| line.starts_with(FLAGS_VARIABLE));
    let flags = setting.and_then(|line| line.split('"').nth(1)).ok_or("no SQLite flags")?;
    let mut build = cc::Build::new();
    build.file(Path::new(&source).join("sqlite3.c")).warnings(false);
    build.flags(DEFAULTS.split(' ').map(|name| format!("-D{name}")));
    build.flags(ENABLED.split(' ').map(|name| format!("-DSQLITE_ENABLE_{name}")));
    build.flags(flags.split(' '));
    // This package itself is not optimized for speed.
    if env::var("PROFILE")? == "release" {
        build.opt_level(2);
    }
    Ok(build.link_lib_modifier("+whole-archive").try_compile("attestry_sqlite3")?)
}
