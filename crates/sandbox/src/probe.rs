//! Checks that confinement holds, on files of its own.

use std::{
    fs::{self, File, Permissions},
    io,
    os::unix::fs::{OpenOptionsExt as _, PermissionsExt as _},
    thread,
};

use crate::Access;

const CONTENT: &[u8] = b"probe";
const MODE: u32 = 0o600;

pub(crate) fn gaps() -> io::Result<Vec<&'static str>> {
    let mut gaps = gaps_under(|_| _ = crate::confine_self())?;
    gaps.extend(gaps_under(crate::confine_for_program)?);
    gaps.sort_unstable();
    gaps.dedup();
    Ok(gaps)
}

/// What a thread can do after `confine`, which may let it read one of two files.
fn gaps_under(confine: impl FnOnce(&Access) + Send) -> io::Result<Vec<&'static str>> {
    let folder = tempfile::tempdir()?;
    let [readable, hidden, new] = ["readable", "hidden", "new"].map(|it| folder.path().join(it));
    for path in [&readable, &hidden] {
        fs::write(path, CONTENT)?;
        fs::set_permissions(path, Permissions::from_mode(MODE))?;
    }
    let access = Access { read: vec![readable.clone()], ..Access::default() };
    let attempt = || {
        confine(&access);
        // Their effects are read from the files.
        drop(File::create_new(&new));
        drop(File::options().read(true).custom_flags(libc::O_TRUNC).open(&readable));
        drop(fs::set_permissions(&hidden, Permissions::from_mode(0o400)));
        let can_signal = rustix::process::test_kill_process(rustix::process::getpid()).is_ok();
        (File::open(&hidden).is_ok(), can_signal)
    };
    let (can_read, can_signal) = thread::scope(|scope| {
        let thread = thread::Builder::new().spawn_scoped(scope, attempt)?;
        thread.join().map_err(|_| io::Error::other("the probe's thread failed"))
    })?;
    let found = [
        (can_read, "read files"),
        (new.exists(), "create files"),
        (fs::read(&readable)? != CONTENT, "truncate files"),
        (fs::metadata(&hidden)?.permissions().mode() & 0o777 != MODE, "change permissions"),
        (can_signal, "send signals"),
    ];
    Ok(found.into_iter().filter_map(|(is_possible, what)| is_possible.then_some(what)).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_finds_every_gap_without_confinement_and_none_with_it() {
        assert_eq!(gaps_under(|_| ()).unwrap().len(), 5);
        assert_eq!(gaps().unwrap(), [""; 0]);
    }

    /// Before Linux 6.2, Landlock covers none of these.
    #[test]
    fn seccomp_alone_stops_truncation_permissions_and_signals() {
        let filtered = gaps_under(|_| assert!(crate::system_calls::deny_escapes(true)));
        assert_eq!(filtered.unwrap(), ["read files", "create files"]);
    }
}
