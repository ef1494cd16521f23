//! Installs a model. Files are checked in a staging folder, which then replaces the installation,
//! so a failed or interrupted run leaves the previous model in place. The next run resumes the download.

use std::fs::{self, File, TryLockError};
use std::io::{self, IsTerminal as _, Read, Write};
use std::path::{Path, PathBuf};

use ring::digest::{Context, SHA256};

use crate::Result;
use crate::catalog::{self, Model, Pinned};
use crate::layout::{MARKER, PROGRAM, SUBFOLDER};
use crate::source::Source;

const LOCK: &str = ".names.lock";
const STAGING: &str = ".names-new";
const PREVIOUS: &str = ".names-old";
const BUFFER_BYTES: usize = 256 << 10;
const MEGABYTE: u64 = 1_000_000;

/// Installs `model` and this program under `root`, and returns their folder. Idempotent: files that
/// are already intact are not fetched again.
pub fn install(root: &Path, model: &Model, source: &Source) -> Result<PathBuf> {
    let unwritable = |error: io::Error| format!("cannot write to {}: {error}", root.display());
    let (folder, staging) = (root.join(SUBFOLDER), root.join(STAGING));
    fs::create_dir_all(&staging).map_err(unwritable)?;
    let lock = File::create(root.join(LOCK)).map_err(unwritable)?;
    if matches!(lock.try_lock(), Err(TryLockError::WouldBlock)) {
        return Err(format!("another installation into {} is running", root.display()).into());
    }
    if folder.exists() && !folder.join(MARKER).is_file() {
        return Err(format!("{} exists and is not a model; move it away", folder.display()).into());
    }
    for file in &model.files {
        let (staged, installed) = (staging.join(file.name), folder.join(file.name));
        if is_intact(&staged, file) {
            continue;
        }
        // It may be a hard link to an installed file, which must not be overwritten.
        let _absent = fs::remove_file(&staged);
        if is_intact(&installed, file) && fs::hard_link(&installed, &staged).is_ok() {
            continue;
        }
        // Named by its hash, so that no other model's download continues it.
        let partial = root.join(format!(".{}.part", file.sha256));
        fetch(source, model, file, &partial)?;
        fs::rename(&partial, &staged).map_err(unwritable)?;
    }
    fs::copy(std::env::current_exe()?, staging.join(PROGRAM)).map_err(unwritable)?;
    fs::write(staging.join(MARKER), format!("{}\n", model.name)).map_err(unwritable)?;
    replace(&folder, &staging, &root.join(PREVIOUS)).map_err(unwritable)?;
    Ok(folder)
}

/// The supported model whose configuration is in a folder.
pub fn identify(folder: &Path) -> Option<&'static Model> {
    let config = folder.join(catalog::CONFIG);
    catalog::ALL.into_iter().find(|model| is_intact(&config, &model.files[0]))
}

/// Checks every file of an installed model.
pub fn verify(folder: &Path) -> Result<&'static Model> {
    let damaged = |name: &str| format!("{} is missing or damaged", folder.join(name).display());
    let model = identify(folder).ok_or_else(|| damaged(catalog::CONFIG))?;
    match model.files.iter().find(|file| !is_intact(&folder.join(file.name), file)) {
        Some(file) => Err(damaged(file.name).into()),
        None => Ok(model),
    }
}

fn replace(folder: &Path, staging: &Path, previous: &Path) -> io::Result<()> {
    if previous.exists() {
        fs::remove_dir_all(previous)?;
    }
    if !folder.exists() {
        return fs::rename(staging, folder);
    }
    fs::rename(folder, previous)?;
    fs::rename(staging, folder)?;
    // Windows cannot delete a running program; the next installation does.
    let _in_use = fs::remove_dir_all(previous);
    Ok(())
}

fn is_intact(path: &Path, file: &Pinned) -> bool {
    let mut hash = Context::new(&SHA256);
    let read = File::open(path).and_then(|opened| {
        for_each_chunk(opened.take(file.bytes + 1), |chunk| {
            hash.update(chunk);
            Ok(())
        })
    });
    let sha256: String = hash.finish().as_ref().iter().map(|byte| format!("{byte:02x}")).collect();
    read.is_ok() && sha256 == file.sha256
}

/// Completes the file at `path`. It is kept after a broken transfer, and deleted if its content is wrong.
fn fetch(source: &Source, model: &Model, file: &Pinned, path: &Path) -> Result<()> {
    let present = fs::metadata(path).map(|it| it.len()).ok().filter(|bytes| *bytes < file.bytes);
    let (offset, reader) = source.open(model, file, present.unwrap_or(0))?;
    let mut progress = Progress::new(source.verb(), file);
    let mut bytes = offset;
    let copied = File::options()
        .create(true)
        .write(true)
        .truncate(offset == 0)
        .append(offset > 0)
        .open(path)
        .and_then(|mut target| {
            // One byte more shows that the file is too long.
            for_each_chunk(reader.take(file.bytes - offset + 1), |chunk| {
                bytes += chunk.len() as u64;
                progress.update(bytes);
                target.write_all(chunk)
            })?;
            target.sync_all()
        });
    progress.finish();
    let name = file.name;
    copied.map_err(|error| {
        format!("cannot transfer {name}: {error}; nothing was installed. Try again to resume")
    })?;
    if is_intact(path, file) {
        return Ok(());
    }
    fs::remove_file(path)?;
    if offset > 0 {
        return fetch(source, model, file, path);
    }
    let problem = if bytes < file.bytes { "is incomplete or differs" } else { "differs" };
    Err(format!(
        "{name} {problem} from the file in {} at revision {} ({} bytes, SHA-256 {}); nothing was installed",
        model.name, model.revision, file.bytes, file.sha256
    )
    .into())
}

fn for_each_chunk(
    mut reader: impl Read,
    mut consume: impl FnMut(&[u8]) -> io::Result<()>,
) -> io::Result<()> {
    let mut buffer = vec![0; BUFFER_BYTES];
    loop {
        match reader.read(&mut buffer) {
            Ok(0) => return Ok(()),
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            count => consume(&buffer[..count?])?,
        }
    }
}

/// Progress on standard error: one updating line on a terminal, otherwise a line per quarter.
struct Progress {
    label: String,
    total: u64,
    is_terminal: bool,
    shown: Option<u64>,
}

impl Progress {
    fn new(verb: &str, file: &Pinned) -> Self {
        let label = format!("{verb} {} ({} MB)", file.name, file.bytes / MEGABYTE);
        Self { label, total: file.bytes, is_terminal: io::stderr().is_terminal(), shown: None }
    }

    fn update(&mut self, bytes: u64) {
        if self.total < MEGABYTE {
            return;
        }
        let (step, end) = if self.is_terminal { (1, '\r') } else { (25, '\n') };
        let percent = bytes * 100 / self.total / step * step;
        if self.shown.replace(percent) != Some(percent) {
            let _closed = write!(io::stderr(), "{}: {percent}%{end}", self.label);
        }
    }

    fn finish(self) {
        if self.is_terminal && self.shown.is_some() {
            let _closed = writeln!(io::stderr());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ABC: &str = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";

    const fn pinned(name: &'static str) -> Pinned {
        Pinned { name, bytes: 3, sha256: ABC }
    }

    const SMALL: Model =
        Model { name: "a/small", revision: "1", files: [pinned("a"), pinned("b"), pinned("c")] };

    fn source(parent: &Path, last: &str) -> Source {
        let folder = parent.join("source");
        fs::create_dir_all(&folder).unwrap();
        for (name, content) in [("a", "abc"), ("b", "abc"), ("c", last)] {
            fs::write(folder.join(name), content).unwrap();
        }
        Source::Folder(folder)
    }

    #[test]
    fn a_wrong_file_installs_nothing() {
        let root = tempfile::tempdir().unwrap();
        for content in ["abd", "ab", "abcd", ""] {
            let error = install(root.path(), &SMALL, &source(root.path(), content)).unwrap_err();
            assert!(error.to_string().contains("differs"), "{error}");
            assert!(!root.path().join(SUBFOLDER).exists());
        }
    }

    #[test]
    fn installing_again_fetches_only_damaged_files() {
        let root = tempfile::tempdir().unwrap();
        let folder = install(root.path(), &SMALL, &source(root.path(), "abc")).unwrap();
        assert_eq!(fs::read_to_string(folder.join(MARKER)).unwrap(), "a/small\n");
        assert!(folder.join(PROGRAM).is_file());
        fs::write(folder.join("b"), "damaged").unwrap();
        install(root.path(), &SMALL, &source(root.path(), "wrong")).unwrap();
        for name in ["a", "b", "c"] {
            assert_eq!(fs::read_to_string(folder.join(name)).unwrap(), "abc");
        }
    }

    #[test]
    fn a_broken_download_resumes_and_a_damaged_part_is_fetched_again() {
        use std::io::BufRead as _;
        const WHOLE: &str = "200 OK\r\nContent-Length: 3\r\n\r\nabc";
        const REST: &str = "206 Partial Content\r\nContent-Length: 2\r\n\r\nbc";
        for (first_byte, later, ranges) in [
            ("a", vec![REST], vec![false, true]),
            ("a", vec![WHOLE], vec![false, true]),
            ("x", vec![REST, WHOLE], vec![false, true, false]),
        ] {
            let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
            let hub = Source::Hub(format!("http://{}", listener.local_addr().unwrap()));
            let server = std::thread::spawn(move || {
                let broken = WHOLE.replace("abc", first_byte);
                Vec::from_iter([broken.as_str()].into_iter().chain(later).map(|response| {
                    let (mut stream, _) = listener.accept().unwrap();
                    let lines = io::BufReader::new(&stream).lines().map_while(io::Result::ok);
                    let head: String = lines.take_while(|line| !line.is_empty()).collect();
                    write!(stream, "HTTP/1.1 {response}").unwrap();
                    head.contains("bytes=1-")
                }))
            });
            let root = tempfile::tempdir().unwrap();
            let path = root.path().join("part");
            assert!(fetch(&hub, &SMALL, &pinned("a"), &path).is_err());
            fetch(&hub, &SMALL, &pinned("a"), &path).unwrap();
            assert_eq!(fs::read_to_string(path).unwrap(), "abc");
            assert_eq!(server.join().unwrap(), ranges);
        }
    }

    #[test]
    fn a_failed_upgrade_keeps_the_installed_model() {
        let root = tempfile::tempdir().unwrap();
        let source = source(root.path(), "abc");
        let folder = install(root.path(), &SMALL, &source).unwrap();
        let other = Model { name: "a/other", files: ["a", "b", "absent"].map(pinned), ..SMALL };
        assert!(install(root.path(), &other, &source).is_err());
        assert_eq!(fs::read_to_string(folder.join(MARKER)).unwrap(), "a/small\n");
        assert_eq!(fs::read_to_string(folder.join("a")).unwrap(), "abc");
    }

    #[test]
    fn a_folder_that_is_not_a_model_is_left_alone() {
        let root = tempfile::tempdir().unwrap();
        let own = root.path().join(SUBFOLDER).join("list.txt");
        fs::create_dir(root.path().join(SUBFOLDER)).unwrap();
        fs::write(&own, "mine").unwrap();
        assert!(install(root.path(), &SMALL, &source(root.path(), "abc")).is_err());
        assert!(own.is_file());
    }
}
