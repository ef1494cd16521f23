//! Files embedded in the binary to make it self-contained. The folders are links, which `cargo package` follows.

#![forbid(unsafe_code)]

pub use attestry_platform::disk::{NamedFile, read_folder};
use rust_embed::RustEmbed;

/// The policies and clause texts in `policies/`.
#[derive(RustEmbed)]
#[folder = "policies/"]
struct Policies;

/// The sample submissions in `docs/samples/`.
#[derive(RustEmbed)]
#[folder = "samples/"]
#[exclude = "make.py"]
#[exclude = "maker/*"]
#[exclude = "*.pyc"]
struct Samples;

/// The built-in policies, sorted by path.
#[must_use]
pub fn policies() -> Vec<NamedFile> {
    files::<Policies>()
}

/// The built-in samples, sorted by path.
#[must_use]
pub fn samples() -> Vec<NamedFile> {
    files::<Samples>()
}

fn files<E: RustEmbed>() -> Vec<NamedFile> {
    let mut files: Vec<NamedFile> = E::iter()
        .filter_map(|path| E::get(&path).map(|file| (path.into_owned(), file.data.into_owned())))
        .collect();
    files.sort_by(|left, right| left.0.cmp(&right.0));
    files
}

#[cfg(test)]
mod tests {
    use attestry_policy::engine::PolicyEngine;

    /// The service relies on this, and skips the checks when it starts.
    #[test]
    fn the_built_in_rules_pass_every_check_and_know_flags() {
        let files = super::policies();
        let named: Vec<_> = files.iter().map(|(path, bytes)| (&**path, &**bytes)).collect();
        let checked = PolicyEngine::load(&named).unwrap();
        assert!(checked.knows_flags());
        assert!(checked.rules().eq(PolicyEngine::load_trusted(&named).unwrap().rules()));
    }

    #[test]
    fn every_file_of_a_sample_is_embedded_and_the_generator_is_not() {
        let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/samples");
        let mut on_disk = super::read_folder(folder.as_ref()).unwrap();
        on_disk.retain(|(path, _)| {
            path != "make.py" && !path.starts_with("maker/") && !path.ends_with(".pyc")
        });
        let names =
            |files: Vec<super::NamedFile>| Vec::from_iter(files.into_iter().map(|(path, _)| path));
        let embedded = names(super::samples());
        assert!(embedded.contains(&"05-rate-limiter/deliverable/sluice/bucket.py".to_owned()));
        assert_eq!(embedded, names(on_disk));
    }
}
