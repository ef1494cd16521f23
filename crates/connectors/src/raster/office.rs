//! Office documents as PDF files, by another program: LibreOffice, or a script that shuts it in.
//!
//! It works with files, and no content may reach a disk in clear, from where erasing would not remove it.
//! So each document gets a folder in memory, which goes when the program ends, whatever came of it. What a
//! crash left there is removed at the next start.
//!
//! Confining the program takes Unix. Elsewhere, none is ever found.

#![cfg_attr(not(unix), allow(dead_code, unused_imports))]

#[cfg(unix)]
use std::os::unix::{fs::PermissionsExt as _, process::CommandExt as _};
use std::{
    fs::{self, File, Permissions},
    io::{self, Read as _},
    path::{Path, PathBuf},
    process::{Child, Command, ExitStatus, Stdio},
    thread,
    time::{Duration, Instant},
};

use attestry_proof::hash::Hash;
use attestry_sandbox::Access;
use md5::{Digest as _, Md5};
#[cfg(unix)]
use rustix::{
    fs::{Mode, OFlags, statfs},
    process::{Pid, Signal, WaitId, WaitIdOptions, kill_process_group, waitid},
};
use tempfile::TempDir;

use super::DrawError;

/// Where files are in memory.
const MEMORY: &str = "/dev/shm";
/// Where LibreOffice creates the socket by which a second instance finds the first.
const SOCKETS: &str = "/tmp";
/// How long one document may take.
const TIME_MAX: Duration = Duration::from_secs(30);
/// How often a running program is looked at.
const POLL: Duration = Duration::from_millis(20);
/// Largest PDF file that is taken over.
const PDF_BYTES_MAX: u64 = 32 << 20;
/// Starts the program with bounds for it and all that it starts: no copy of its memory when it dies, files
/// of 64 MiB, 2 GiB of memory, a minute of a processor should nobody be left to end it.
const BOUNDED: &str = "ulimit -c 0; ulimit -f 131072; ulimit -d 2097152; ulimit -t 60; exec \"$@\"";
/// Where LibreOffice looks for its settings, below its own folder.
const SETTINGS_PLACE: &str = "profile/user";
/// Neither macros, nor pictures that a document only links to.
const SETTINGS: &str = r#"<?xml version="1.0" encoding="UTF-8"?>
<oor:items xmlns:oor="http://openoffice.org/2001/registry" xmlns:xs="http://www.w3.org/2001/XMLSchema" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance">
<item oor:path="/org.openoffice.Office.Common/Security/Scripting"><prop oor:name="DisableMacrosExecution" oor:op="fuse"><value>true</value></prop></item>
<item oor:path="/org.openoffice.Office.Common/Security/Scripting"><prop oor:name="BlockUntrustedRefererLinks" oor:op="fuse"><value>true</value></prop></item>
</oor:items>
"#;

/// Why documents cannot be made PDF files on this machine.
#[derive(Debug, thiserror::Error)]
pub enum OfficeError {
    /// There is no such program.
    #[error(
        "--office-program: there is no file at {program}; give the full path, such as \
         /usr/bin/soffice"
    )]
    NoProgram {
        /// Where it should be.
        program: PathBuf,
    },
    /// Files would be on a disk.
    #[error(
        "--office-program requires /dev/shm on tmpfs, so that content is never written to disk; \
         mount it, or omit the option"
    )]
    NoMemory,
    /// The folder for documents cannot be made, or what was left in it not be removed.
    #[error("--office-program: {path} cannot be used: {source}")]
    Folder {
        /// Which one.
        path: PathBuf,
        /// What the system reported.
        source: io::Error,
    },
}

/// Whoever makes PDF files of Office documents.
#[derive(Debug)]
pub struct OfficeProgram {
    program: PathBuf,
    /// LibreOffice's own folder, if it is to be confined. A script brings its own sandbox, which could not start inside ours.
    installation: Option<PathBuf>,
    time_max: Duration,
    /// Where each document gets its folder.
    folder: TempDir,
}

impl OfficeProgram {
    /// The program at a path, for the one service that uses a data directory. What an earlier one left in
    /// memory is removed.
    ///
    /// # Errors
    /// See [`OfficeError`].
    #[cfg(unix)]
    pub fn open(program: &Path, data: &Path) -> Result<Self, OfficeError> {
        let program = match std::path::absolute(program) {
            Ok(program) if program.is_file() => program,
            _ => return Err(OfficeError::NoProgram { program: program.to_owned() }),
        };
        // What Linux calls `TMPFS_MAGIC`.
        if !statfs(MEMORY).is_ok_and(|found| found.f_type == 0x0102_1994) {
            return Err(OfficeError::NoMemory);
        }
        let real =
            program.canonicalize().ok().filter(|it| it.with_file_name("soffice.bin").is_file());
        let installation = real.and_then(|it| Some(it.ancestors().nth(2)?.to_owned()));
        Ok(Self { program, installation, time_max: TIME_MAX, folder: folder_of(data)? })
    }

    /// # Errors
    /// Always [`OfficeError::NoMemory`].
    #[cfg(not(unix))]
    pub fn open(_: &Path, _: &Path) -> Result<Self, OfficeError> {
        Err(OfficeError::NoMemory)
    }

    /// LibreOffice on the user's own machine, if it is installed. Its files go to the temporary folder.
    #[must_use]
    pub fn local() -> Option<Self> {
        let path = std::env::var_os("PATH").unwrap_or_default();
        let bundle = PathBuf::from("/Applications/LibreOffice.app/Contents/MacOS");
        let folders = std::env::split_paths(&path).filter(|it| it.is_absolute()).chain([bundle]);
        let program =
            folders.map(|folder| folder.join("soffice")).find(|it| cfg!(unix) && it.is_file())?;
        Some(Self {
            program,
            installation: None,
            time_max: 4 * TIME_MAX,
            folder: tempfile::tempdir().ok()?,
        })
    }

    /// The same with another bound on the time of one document.
    #[must_use]
    pub const fn with_time_max(mut self, time_max: Duration) -> Self {
        self.time_max = time_max;
        self
    }

    /// A document as a PDF file; `ending` is that of its name, such as `docx`. The thread waits.
    ///
    /// # Errors
    /// See [`DrawError`].
    pub fn pdf(&self, document: &[u8], ending: &str) -> Result<Vec<u8>, DrawError> {
        self.convert(document, ending, "pdf")
    }

    /// A document in the format that has the extension `to`. The thread waits.
    ///
    /// # Errors
    /// See [`DrawError`].
    #[cfg(unix)]
    pub fn convert(&self, document: &[u8], ending: &str, to: &str) -> Result<Vec<u8>, DrawError> {
        let (folder, source) =
            self.laid_out(document, ending).map_err(|_| DrawError::Unavailable)?;
        let mut command = self.command(folder.path(), &source, to);
        let status = match &self.installation {
            Some(installation) => self.run_confined(&mut command, installation, folder.path())?,
            None => end(command.spawn().map_err(|_| DrawError::Unavailable)?, self.time_max)?,
        };
        let made = if status.success() { read(&source.with_extension(to)) } else { None };
        made.ok_or(DrawError::Failed)
    }

    /// # Errors
    /// Always [`DrawError::Unavailable`].
    #[cfg(not(unix))]
    pub fn convert(&self, _: &[u8], _: &str, _: &str) -> Result<Vec<u8>, DrawError> {
        Err(DrawError::Unavailable)
    }

    /// LibreOffice restarts once it has set up a new profile. When confined, it then fails on its first socket, which it may
    /// not remove, so it is run again.
    #[cfg(unix)]
    fn run_confined(
        &self,
        command: &mut Command,
        installation: &Path,
        folder: &Path,
    ) -> Result<ExitStatus, DrawError> {
        let (read, write, started) =
            (vec![installation.to_owned()], vec![folder.to_owned()], Instant::now());
        let access = Access { read, write, sockets_in: Some(SOCKETS.into()) };
        let mut run = || {
            let process =
                attestry_sandbox::spawn(command, &access).map_err(|_| DrawError::Unavailable)?;
            let status = end(process, self.time_max.saturating_sub(started.elapsed()));
            let _unless_it_made_none = fs::remove_file(socket_of(folder));
            status
        };
        let status = run()?;
        if status.success() { Ok(status) } else { run() }
    }

    /// A folder with nothing but the document and the settings, and where the document is.
    #[cfg(unix)]
    fn laid_out(&self, document: &[u8], ending: &str) -> io::Result<(TempDir, PathBuf)> {
        let folder = tempfile::Builder::new()
            .permissions(Permissions::from_mode(0o700))
            .tempdir_in(self.folder.path())?;
        let settings = folder.path().join(SETTINGS_PLACE);
        fs::create_dir_all(&settings)?;
        fs::write(settings.join("registrymodifications.xcu"), SETTINGS)?;
        let source = folder.path().join("document").with_extension(ending);
        fs::write(&source, document)?;
        Ok((folder, source))
    }

    /// The folder is all that the program is told of, and it leads a group of its own.
    #[cfg(unix)]
    fn command(&self, folder: &Path, source: &Path, to: &str) -> Command {
        let profile = format!("-env:UserInstallation=file://{}/profile", folder.display());
        let mut command = Command::new("/bin/sh");
        command.args(["-c", BOUNDED, "sh"]).arg(&self.program).arg(profile);
        command.args(["--headless", "--convert-to", to, "--outdir"]).arg(folder).arg(source);
        command.env_clear().env("PATH", "/usr/local/bin:/usr/bin:/bin").env("LANG", "C.UTF-8");
        command.env("HOME", folder).env("TMPDIR", folder).current_dir(folder);
        command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).process_group(0);
        command
    }
}

/// The socket of the instance whose profile is in this folder. A confined instance cannot remove it.
#[cfg(unix)]
fn socket_of(folder: &Path) -> PathBuf {
    let profile = format!("file://{}/profile", folder.display());
    let digest = Md5::digest(Vec::from_iter(profile.encode_utf16().flat_map(u16::to_ne_bytes)));
    let digest = String::from_iter(digest.iter().map(|byte| format!("{byte:x}")));
    Path::new(SOCKETS)
        .join(format!("OSL_PIPE_{}_SingleOfficeIPC_{digest}", rustix::process::getuid().as_raw()))
}

/// An empty folder that is this service's alone: the name follows from the data directory, which one
/// service has at a time.
#[cfg(unix)]
fn folder_of(data: &Path) -> Result<TempDir, OfficeError> {
    let unusable = |path: &Path, source| OfficeError::Folder { path: path.to_owned(), source };
    let data = fs::canonicalize(data).map_err(|error| unusable(data, error))?;
    let digest = Hash::of(data.as_os_str().as_encoded_bytes()).to_hex();
    let name = format!("attestry-office-{}", &digest[..32]);
    let path = Path::new(MEMORY).join(&name);
    let made = match fs::remove_dir_all(&path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        // Whatever somebody else puts there in this moment is refused.
        _ => tempfile::Builder::new()
            .prefix(&name)
            .rand_bytes(0)
            .permissions(Permissions::from_mode(0o700))
            .tempdir_in(MEMORY),
    };
    made.map_err(|error| unusable(&path, error))
}

/// Waits for the end of a program, and ends whatever it started; itself too, when its time is over.
#[cfg(unix)]
fn end(mut process: Child, time_max: Duration) -> Result<ExitStatus, DrawError> {
    let (pid, started) = (Pid::from_child(&process), Instant::now());
    // Only looked at: until it is waited for, nobody else can have the number of its group.
    let look = WaitIdOptions::EXITED | WaitIdOptions::NOWAIT | WaitIdOptions::NOHANG;
    let is_running = || matches!(waitid(WaitId::Pid(pid), look), Ok(None));
    while is_running() && started.elapsed() < time_max {
        thread::sleep(POLL);
    }
    let is_late = is_running();
    // Its leader is in it still, so there is a group.
    let ended = kill_process_group(pid, Signal::KILL);
    let status = process.wait();
    match (ended, status) {
        _ if is_late => Err(DrawError::TooSlow),
        (Ok(()), Ok(status)) => Ok(status),
        _ => Err(DrawError::Failed),
    }
}

/// What the program made, if that is a file and not too large. It may have been led astray by the document,
/// so it is not followed to other places, nor waited for.
#[cfg(unix)]
fn read(path: &Path) -> Option<Vec<u8>> {
    let flags = OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC;
    let file = File::from(rustix::fs::open(path, flags, Mode::empty()).ok()?);
    let found = file.metadata().ok()?;
    if !found.is_file() || found.len() > PDF_BYTES_MAX {
        return None;
    }
    let mut pdf = Vec::new();
    file.take(PDF_BYTES_MAX).read_to_end(&mut pdf).ok()?;
    Some(pdf)
}
