//! The verifier on a real pack or release in which the input replaces some files.

use std::{
    fs,
    io::Read as _,
    num::NonZeroUsize,
    path::{Path, PathBuf},
    sync::LazyLock,
};

use attestry_verify::Arguments;
use tempfile::TempDir;

use crate::parts::{Parts, zipped};

/// The unpacked `tests/compat/3922034/data.tar.gz`, as a copy that may be changed.
static SAMPLES: LazyLock<PathBuf> = LazyLock::new(|| {
    std::env::var_os("ATTESTRY_FUZZ_SAMPLES").expect("ATTESTRY_FUZZ_SAMPLES is set").into()
});

static PACK: LazyLock<Parts> = LazyLock::new(|| {
    let file = fs::File::open(SAMPLES.join("pack.zip")).expect("the sample pack");
    let mut archive = zip::ZipArchive::new(file).expect("an archive");
    let entries = (0..archive.len()).map(|at| {
        let (mut entry, mut content) = (archive.by_index(at).expect("an entry"), Vec::new());
        entry.read_to_end(&mut content).expect("its content");
        (entry.name().expect("its name").into_owned(), content)
    });
    entries.collect()
});

/// Whether it is verified.
fn verify(path: &Path) -> bool {
    let mut arguments = Arguments::of(vec![path.to_owned()], SAMPLES.join("log.policy"));
    arguments.jobs = NonZeroUsize::new(1);
    attestry_verify::run(&arguments).is_ok_and(|report| {
        assert!(!report.to_text(false).is_empty() && !report.to_json().is_empty());
        report.exit_code() == attestry_verify::EXIT_VERIFIED
    })
}

pub(crate) fn verify_pack(changes: Parts) {
    let is_changed = changes.iter().any(|(name, new)| PACK.get(name).is_some_and(|old| old != new));
    let kept = PACK.iter().filter(|(name, _)| !changes.contains_key(*name));
    let folder = TempDir::new_in(&*SAMPLES).expect("a folder");
    let path = folder.path().join("pack.zip");
    fs::write(&path, zipped(kept.chain(&changes))).expect("writing the pack");
    assert!(!(verify(&path) && is_changed), "a changed pack was verified");
}

pub(crate) fn verify_release(changes: Parts) {
    let (release, mut originals) = (SAMPLES.join("release"), Vec::new());
    for (name, content) in changes {
        let is_inside = name.split('/').all(|it| !matches!(it, "" | "." | ".."));
        let path = release.join(name);
        if is_inside && let Ok(original) = fs::read(&path) {
            fs::write(&path, content).expect("changing a file");
            originals.push((path, original));
        }
    }
    verify(&release);
    for (path, original) in originals {
        fs::write(path, original).expect("restoring a file");
    }
}
