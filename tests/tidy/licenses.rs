//! Each crate has a copy of the license, because its package holds only its own directory. A symbolic link would not do: where
//! git creates none, as on Windows by default, the package would get the link's target path in place of the text.

use std::{fs, path::Path};

const LICENSE: &str = include_str!("../../LICENSE");

fn has_license(folder: &Path) -> bool {
    let path = folder.join("LICENSE");
    !path.is_symlink() && fs::read_to_string(path).is_ok_and(|text| text == LICENSE)
}

#[test]
fn every_crate_has_the_license() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let sources = super::tree();
    let mut crates: Vec<&str> = sources
        .iter()
        .filter_map(|source| source.path.strip_suffix("/Cargo.toml"))
        .filter(|folder| folder.starts_with("crates/"))
        .collect();
    assert!(crates.contains(&"crates/wasm/bindgen"), "{crates:?}");
    crates.retain(|folder| !has_license(&root.join(folder)));
    assert!(crates.is_empty(), "copy LICENSE into {crates:?}");
}

#[test]
fn the_license_rule_can_fail() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    assert!(!has_license(folder.path()));
    for (text, is_accepted) in [("../../LICENSE", false), (LICENSE, true)] {
        fs::write(folder.path().join("LICENSE"), text).expect("a writable folder");
        assert_eq!(has_license(folder.path()), is_accepted);
    }
}
