//! Files in the repository that a test generates. `tests/run --update` rewrites them.

use std::{env, fs, path::Path};

/// Whether this run rewrites generated files instead of checking them.
pub fn is_updating() -> bool {
    env::var_os("UPDATE_GENERATED").is_some()
}

/// Requires that a file, named from the root of the repository, has this content.
#[track_caller]
pub fn require_current(path: &str, generated: &str) {
    require_current_with(path, |_| generated.to_owned());
}

/// As [`require_current`], for a file of which only a part is generated. `generate` receives its present content.
#[track_caller]
pub fn require_current_with(path: &str, generate: impl FnOnce(&str) -> String) {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    if let Err(message) = reconcile(&root, path, generate, is_updating()) {
        panic!("{message}");
    }
}

fn reconcile(
    root: &Path,
    path: &str,
    generate: impl FnOnce(&str) -> String,
    is_updating: bool,
) -> Result<(), String> {
    let stored = fs::read_to_string(root.join(path)).unwrap_or_default();
    let generated = generate(&stored);
    // An unchanged file is not written, because Cargo would rebuild whatever includes it.
    if stored == generated {
        return Ok(());
    }
    if is_updating {
        return fs::write(root.join(path), generated).map_err(|error| format!("{path}: {error}"));
    }
    let same = stored.lines().zip(generated.lines()).take_while(|(old, new)| old == new).count();
    let [old, new] = [&stored, &generated].map(|it| it.lines().nth(same).unwrap_or("(nothing)"));
    Err(format!(
        "{path} is out of date. Run `tests/run --update`, then review and commit the change.\n\
         Line {} is:  {old}\nIt should be: {new}",
        same + 1
    ))
}

#[test]
fn a_stale_file_names_the_command_and_changes_only_in_an_update() {
    let root = tempfile::tempdir().unwrap();
    let (root, file) = (root.path(), root.path().join("table.txt"));
    let generate = |_: &str| "first\nsecond\n".to_owned();
    fs::write(&file, "first\nold\n").unwrap();

    let message = reconcile(root, "table.txt", generate, false).unwrap_err();
    assert!(message.contains("`tests/run --update`") && message.contains("Line 2 is:  old"));
    assert_eq!(fs::read_to_string(&file).unwrap(), "first\nold\n");

    assert_eq!(reconcile(root, "table.txt", generate, true), Ok(()));
    assert_eq!(fs::read_to_string(&file).unwrap(), "first\nsecond\n");
    assert_eq!(reconcile(root, "table.txt", generate, false), Ok(()));
    assert!(reconcile(root, "missing.txt", generate, false).is_err());
}
