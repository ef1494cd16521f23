//! Confines the processes that read untrusted files. This crate is internal.
//!
//! On Linux, Landlock limits the files that a process can reach, and seccomp its system calls. Both apply to the calling thread
//! and to all that it starts, so another program is confined by starting it from a thread of its own. Where the kernel lacks
//! either, the process runs without it, and the [`Confinement`] says so.

#![forbid(unsafe_code)]

#[cfg(target_os = "linux")]
mod files;
#[cfg(target_os = "linux")]
mod probe;
#[cfg(target_os = "linux")]
mod system_calls;

use std::{
    io,
    path::PathBuf,
    process::{Child, Command},
};

/// What the kernel enforces.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Confinement {
    /// Access to files is limited.
    pub landlock: bool,
    /// System calls are limited, which also closes the network.
    pub seccomp: bool,
}

/// What another program may reach besides the system's programs, libraries and fonts.
#[derive(Clone, Debug, Default)]
pub struct Access {
    /// Files and folders that it may read and run.
    pub read: Vec<PathBuf>,
    /// Folders in which it may do anything.
    pub write: Vec<PathBuf>,
    /// A folder in which it may create Unix sockets. Without one, it has no sockets. It can never connect one.
    pub sockets_in: Option<PathBuf>,
}

/// Leaves this thread, and those that it starts, nothing but memory, threads and the files that are already open.
#[must_use]
pub fn confine_self() -> Confinement {
    confine_self_with(|| ()).0
}

/// As [`confine_self`], and calls `limit` between its two steps: Landlock needs to open a file, and seccomp ends the
/// setting of limits.
#[must_use]
pub fn confine_self_with<T>(limit: impl FnOnce() -> T) -> (Confinement, T) {
    #[cfg(target_os = "linux")]
    {
        let (landlock, limited) = (files::allow_none(), limit());
        (Confinement { landlock, seccomp: system_calls::allow_computing() }, limited)
    }
    #[cfg(not(target_os = "linux"))]
    (Confinement::default(), limit())
}

/// Confines two threads as a worker and as another program, and has them try what they must not do to scratch files.
/// Returns what they could still do, in words.
///
/// # Errors
/// The files or the threads cannot be created, or this system has no confinement.
pub fn probe() -> io::Result<Vec<&'static str>> {
    #[cfg(target_os = "linux")]
    return probe::gaps();
    #[cfg(not(target_os = "linux"))]
    Err(io::ErrorKind::Unsupported.into())
}

/// Starts a program that has no network, cannot inspect other processes, and reaches only these files.
///
/// # Errors
/// Those of [`Command::spawn`].
pub fn spawn(command: &mut Command, access: &Access) -> io::Result<Child> {
    let start = || {
        confine_for_program(access);
        command.spawn()
    };
    std::thread::scope(|scope| {
        let thread = std::thread::Builder::new().spawn_scoped(scope, start)?;
        thread.join().unwrap_or_else(|_| Err(io::Error::other("the program could not be confined")))
    })
}

#[cfg(target_os = "linux")]
fn confine_for_program(access: &Access) {
    // A kernel that lacks either is reported once, when the service starts its first worker.
    files::allow(access);
    system_calls::deny_escapes(access.sockets_in.is_some());
}

#[cfg(not(target_os = "linux"))]
const fn confine_for_program(_: &Access) {}

/// Limits this process's memory, and keeps that memory out of core dumps. When the machine runs short, this process goes first.
///
/// # Errors
/// What the system reports.
pub fn limit_self(memory_bytes: u64) -> io::Result<()> {
    #[cfg(target_os = "linux")]
    {
        // Before the next step, which makes this file read-only.
        let _unless_proc_is_hidden = std::fs::write("/proc/self/oom_score_adj", "1000");
        rustix::process::set_dumpable_behavior(rustix::process::DumpableBehavior::NotDumpable)?;
    }
    #[cfg(unix)]
    for (resource, most) in
        [(Resource::Data, memory_bytes), (Resource::Fsize, 0), (Resource::Core, 0)]
    {
        rustix::process::setrlimit(resource, at_most(resource, most))?;
    }
    let _only_on_unix = memory_bytes;
    Ok(())
}

/// The same for a program that has been started and has no input yet. It does nothing except on Linux.
pub fn limit_child(child: &Child, memory_bytes: u64) {
    #[cfg(target_os = "linux")]
    {
        let _unless_proc_is_hidden =
            std::fs::write(format!("/proc/{}/oom_score_adj", child.id()), "1000");
        for (resource, most) in [(Resource::Data, memory_bytes), (Resource::Core, 0)] {
            let pid = rustix::process::Pid::from_child(child);
            let _unless_it_has_ended =
                rustix::process::prlimit(Some(pid), resource, at_most(resource, most));
        }
    }
    let _only_on_linux = (child, memory_bytes);
}

#[cfg(unix)]
use rustix::process::{Resource, Rlimit};

/// A limit that is no higher than this process's own.
#[cfg(unix)]
fn at_most(resource: Resource, most: u64) -> Rlimit {
    let most = rustix::process::getrlimit(resource).current.map_or(most, |own| own.min(most));
    Rlimit { current: Some(most), maximum: Some(most) }
}
