//! Where the name model is installed. `attestry` and `attestry-names` both use this crate, so that they agree.

#![forbid(unsafe_code)]

use std::env;
use std::path::PathBuf;

/// The variable that overrides the per-user folder for models.
pub const FOLDER_VARIABLE: &str = "ATTESTRY_MODEL_DIR";

/// The subfolder that holds the model and the program that runs it.
pub const SUBFOLDER: &str = "names";

/// The file that holds the model's name and marks a complete installation.
pub const MARKER: &str = "model.txt";

/// The file name of the program that runs the model.
pub const PROGRAM: &str = if cfg!(windows) { "attestry-names.exe" } else { "attestry-names" };

/// The line that the program prints once the model is loaded. It carries the protocol version.
pub const READY: &str = "attestry-names 1";

/// The folder for models; `None` if neither the variable nor a home directory is set.
#[must_use]
pub fn root() -> Option<PathBuf> {
    let variable =
        |name: &str| env::var_os(name).filter(|value| !value.is_empty()).map(PathBuf::from);
    variable(FOLDER_VARIABLE).or_else(|| {
        let data = if cfg!(windows) {
            variable("LOCALAPPDATA")?
        } else if cfg!(target_os = "macos") {
            variable("HOME")?.join("Library/Application Support")
        } else {
            let xdg = variable("XDG_DATA_HOME").filter(|path| path.is_absolute());
            xdg.or_else(|| Some(variable("HOME")?.join(".local/share")))?
        };
        Some(data.join("attestry").join("models"))
    })
}

/// The folder of the running program, after following links such as the one in `PREFIX/bin`.
#[must_use]
pub fn program_folder() -> Option<PathBuf> {
    let program = env::current_exe().ok()?;
    Some(program.canonicalize().unwrap_or(program).parent()?.to_owned())
}

/// The folder for models that comes with a complete installation; `None` if the variable names another.
#[must_use]
pub fn bundled_root() -> Option<PathBuf> {
    let is_overridden = env::var_os(FOLDER_VARIABLE).is_some_and(|value| !value.is_empty());
    Some(program_folder().filter(|_| !is_overridden)?.join("models"))
}
