//! Pages of PDF files as pictures.
//!
//! Strangers choose the bytes of a file, and what draws them has no bounds of its own: neither on time
//! nor on memory. So that happens in a process of this program, which gets the file through a pipe, can
//! neither open nor write anything, and is ended when its time is over. Office documents become PDF files first, where
//! the operator has a program for that (`office`).

mod draw;
mod office;

use std::{
    fmt,
    path::PathBuf,
    process::{ExitStatus, Stdio},
    time::Duration,
};

use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    process::Command,
    time::timeout,
};

#[cfg(unix)]
#[doc(hidden)]
pub use draw::confine_and_report;
pub use draw::{answer, confine};
pub use office::{OfficeError, OfficeProgram};

/// The command that draws. A program of tests that is asked instead has no test of this name.
const COMMAND: &str = "draw-page";
/// How long one answer may take.
const TIME_MAX: Duration = Duration::from_secs(15);
/// Largest answer: a page without any two equal pixels beside each other.
const ANSWER_BYTES_MAX: u64 = 20 << 20;
/// Most pages whose sizes are told.
const PAGES_MAX: usize = 200;
/// How a PNG begins.
const PNG: &[u8] = b"\x89PNG\r\n\x1a\n";

/// Width and height of a page in pixels.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Size {
    /// From left to right.
    pub width: u16,
    /// From top to bottom.
    pub height: u16,
}

/// The pages of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pages {
    /// How large each is drawn, in their order.
    pub sizes: Vec<Size>,
    /// How many come after these.
    pub more: usize,
}

/// As the process tells them: how many come after the others, then a line for each.
impl fmt::Display for Pages {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}", self.more)?;
        self.sizes.iter().try_for_each(|Size { width, height }| writeln!(f, "{width} {height}"))
    }
}

impl Pages {
    fn parse(text: &str) -> Option<Self> {
        let mut lines = text.lines();
        let more = lines.next()?.parse().ok()?;
        let size = |line: &str| {
            let (width, height) = line.split_once(' ')?;
            Some(Size { width: width.parse().ok()?, height: height.parse().ok()? })
        };
        let sizes: Vec<Size> = lines.map(size).collect::<Option<_>>()?;
        (1..=PAGES_MAX).contains(&sizes.len()).then_some(Self { sizes, more })
    }
}

/// Why there is no picture.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DrawError {
    /// No process can be started.
    #[error("the rendering process cannot be started")]
    Unavailable,
    /// It took too long.
    #[error("rendering the page timed out")]
    TooSlow,
    /// There is no such page, or the file is not such that it can be drawn.
    #[error("this page cannot be rendered")]
    Failed,
}

/// Whoever draws pages.
#[derive(Clone, Debug)]
pub struct PageDrawer {
    program: PathBuf,
    time_max: Duration,
}

impl PageDrawer {
    /// This program, also once an update has replaced its file; `None` if the system does not tell
    /// where it is.
    #[must_use]
    pub fn of_this_program() -> Option<Self> {
        let running = cfg!(target_os = "linux").then(|| PathBuf::from("/proc/self/exe"));
        running.or_else(|| std::env::current_exe().ok()).map(Self::at)
    }

    /// The program at a path.
    #[must_use]
    pub const fn at(program: PathBuf) -> Self {
        Self { program, time_max: TIME_MAX }
    }

    /// The same with another bound on the time of one answer.
    #[must_use]
    pub const fn with_time_max(mut self, time_max: Duration) -> Self {
        self.time_max = time_max;
        self
    }

    /// The pages of a PDF file.
    ///
    /// # Errors
    /// See [`DrawError`].
    pub async fn pages(&self, pdf: &[u8]) -> Result<Pages, DrawError> {
        let answer = self.ask(pdf, None).await?;
        let text = std::str::from_utf8(&answer).map_err(|_| DrawError::Failed)?;
        Pages::parse(text).ok_or(DrawError::Failed)
    }

    /// One page of a PDF file as PNG, counted from 1.
    ///
    /// # Errors
    /// See [`DrawError`].
    pub async fn page(&self, pdf: &[u8], number: u32) -> Result<Vec<u8>, DrawError> {
        let png = self.ask(pdf, Some(number)).await?;
        if png.starts_with(PNG) { Ok(png) } else { Err(DrawError::Failed) }
    }

    async fn ask(&self, pdf: &[u8], page: Option<u32>) -> Result<Vec<u8>, DrawError> {
        let mut command = Command::new(&self.program);
        command.arg(COMMAND).args(page.map(|page| format!("--page={page}"))).env_clear();
        // By default mimalloc reserves 1 GiB at startup, which is all that the process may map.
        command.env("MIMALLOC_ARENA_RESERVE", "64MiB");
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
        // Also if whoever asked has gone meanwhile.
        command.kill_on_drop(true);
        let mut process = command.spawn().map_err(|_| DrawError::Unavailable)?;
        let pipes = process.stdin.take().zip(process.stdout.take());
        let (mut stdin, stdout) = pipes.ok_or(DrawError::Unavailable)?;
        let talk = async move {
            // It has the whole file before it says anything.
            stdin.write_all(pdf).await?;
            drop(stdin);
            let mut answer = Vec::new();
            stdout.take(ANSWER_BYTES_MAX).read_to_end(&mut answer).await?;
            let status = process.wait().await?;
            Ok::<(ExitStatus, Vec<u8>), std::io::Error>((status, answer))
        };
        match timeout(self.time_max, talk).await {
            Ok(Ok((status, answer))) if status.success() => Ok(answer),
            Ok(_) => Err(DrawError::Failed),
            Err(_) => Err(DrawError::TooSlow),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pages_are_told_and_understood() {
        let size = |width, height| Size { width, height };
        let pages = Pages { sizes: vec![size(1100, 1556), size(1, 3600)], more: 3 };
        assert_eq!(pages.to_string(), "3\n1100 1556\n1 3600\n");
        assert_eq!(Pages::parse(&pages.to_string()), Some(pages));
    }

    #[test]
    fn whatever_else_is_said_is_no_pages() {
        let many = format!("0\n{}", "1 1\n".repeat(PAGES_MAX + 1));
        for text in
            ["", "0\n", "\nrunning 0 tests\n", "0\n1100\n", "0\n70000 1\n", "-1\n1 1\n", &many]
        {
            assert_eq!(Pages::parse(text), None, "{text}");
        }
        assert!(Pages::parse(&many[..many.len() - 4]).is_some());
    }
}
