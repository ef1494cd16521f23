//! Checks that a command's result can be printed, before the command changes anything.

use attestry_client::failure::Failure;

/// Fails if standard output is a file or device that takes no more bytes, or a pipe without a reader. Other errors
/// show only when the command prints.
pub(super) fn require_writable_output() -> Result<(), Failure> {
    probe().map_err(|error| {
        Failure::usage(format!("standard output could not be written: {error}; nothing was done"))
    })
}

#[cfg(target_os = "linux")]
fn probe() -> std::io::Result<()> {
    use rustix::{
        fs::{FallocateFlags, FileType, fallocate, fstat, major},
        io::{Errno, write},
    };

    /// Space that is set aside in a file for the result.
    const RESERVED_BYTES: u64 = 4_096;
    /// The major number of `/dev/full`. Terminals are left alone, since a write can stop a background job.
    const MEMORY_DEVICES: u32 = 1;

    let stdout = std::io::stdout();
    let status = fstat(&stdout)?;
    let kind = FileType::from_raw_mode(status.st_mode);
    if kind == FileType::RegularFile {
        let end = status.st_size.unsigned_abs();
        if let Err(error @ (Errno::NOSPC | Errno::DQUOT | Errno::BADF)) =
            fallocate(&stdout, FallocateFlags::KEEP_SIZE, end, RESERVED_BYTES)
        {
            return Err(error.into());
        }
    } else if kind == FileType::CharacterDevice && major(status.st_rdev) == MEMORY_DEVICES {
        write(&stdout, &[])?;
    } else if kind == FileType::Fifo && has_no_reader() == Some(true) {
        return Err(Errno::PIPE.into());
    }
    Ok(())
}

/// Whether the pipe on standard output is closed at its other end, if that can be determined.
#[cfg(target_os = "linux")]
fn has_no_reader() -> Option<bool> {
    use std::os::fd::AsFd as _;

    use tokio::{io::Interest, net::unix::pipe::Sender};

    /// Only a full pipe, which has a reader, is not ready at once.
    const PATIENCE: std::time::Duration = std::time::Duration::from_millis(20);

    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().ok()?;
    runtime.block_on(async {
        // The checked constructor would make standard output non-blocking.
        let copy = std::io::stdout().as_fd().try_clone_to_owned().ok()?;
        let pipe = Sender::from_owned_fd_unchecked(copy).ok()?;
        let state =
            tokio::time::timeout(PATIENCE, pipe.ready(Interest::WRITABLE)).await.ok()?.ok()?;
        Some(state.is_write_closed())
    })
}

#[cfg(not(target_os = "linux"))]
fn probe() -> std::io::Result<()> {
    Ok(())
}
