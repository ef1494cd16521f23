//! What commands print: text for people, one JSON object for programs, errors that say what to do
//! next.

use std::{
    ffi::OsStr,
    fmt::Display,
    io::{self, IsTerminal as _, Write as _},
    process::ExitCode,
    sync::{
        OnceLock,
        atomic::{AtomicBool, Ordering},
    },
};

use attestry_client::failure::Failure;
use serde::Serialize;

use crate::capture::capture;

/// Where a command prints.
#[derive(Clone, Copy, Debug)]
pub struct Output {
    json: bool,
    color: bool,
}

impl Output {
    /// Colour only on a terminal, and not if `NO_COLOR` is set.
    #[must_use]
    pub fn new(json: bool) -> Self {
        let color = std::io::stdout().is_terminal() && std::env::var_os("NO_COLOR").is_none();
        Self { json, color: color && !json }
    }

    /// Whether JSON was asked for.
    #[must_use]
    pub const fn is_json(&self) -> bool {
        self.json
    }

    /// Whether colours are on.
    #[must_use]
    pub const fn has_color(&self) -> bool {
        self.color
    }

    /// A line for people; nothing in JSON mode.
    pub fn line(&self, text: impl Display) {
        if !self.json {
            print(&format!("{text}\n"));
        }
    }

    /// Prints a name and a number in columns.
    pub fn row(&self, name: &str, number: impl Display, decimals: usize) {
        self.line(format_args!("  {name:<44}{number:>14.decimals$}"));
    }

    /// Prints a success line.
    pub fn good(&self, text: impl Display) {
        self.line(format_args!("{} {text}", self.paint("✓", 32)));
    }

    /// A warning on standard error, in JSON mode too.
    #[doc(hidden)]
    pub fn caution(&self, text: impl Display) {
        if !capture(|outcome| outcome.warnings.push(text.to_string())) {
            let _gone = writeln!(std::io::stderr().lock(), "{} {text}", self.paint("warning:", 33));
        }
    }

    /// A line of progress on standard error, in JSON mode too.
    pub(crate) fn status(&self, text: impl Display) {
        let _gone = writeln!(std::io::stderr().lock(), "{text}");
    }

    /// A heading.
    pub fn heading(&self, text: impl Display) {
        self.line(format_args!("\n{}", self.paint(&text.to_string(), 1)));
    }

    /// The result, in JSON mode only.
    pub fn json(&self, value: &impl Serialize) {
        if self.json && !capture(|outcome| outcome.result = serde_json::to_value(value).ok()) {
            let text = serde_json::to_string_pretty(value)
                .unwrap_or_else(|error| format!("{{\"error\":\"{error}\"}}"));
            print(&format!("{text}\n"));
        }
    }

    /// Text in an ANSI style, if colours are on.
    #[must_use]
    pub fn paint(&self, text: &str, style: u8) -> String {
        if self.color { format!("\u{1b}[{style}m{text}\u{1b}[0m") } else { text.to_owned() }
    }

    /// Fails if anything that was printed is lost. A command calls this before it saves that it has reported something.
    ///
    /// # Errors
    /// The first error in writing to standard output.
    pub fn require_written(&self) -> Result<(), Failure> {
        UNWRITTEN.get().map_or(Ok(()), |error| {
            Err(Failure::usage(format!("standard output could not be written: {error}")))
        })
    }

    /// Whether output was lost that someone wanted. A reader that chose to stop early, such as `head`, did not,
    /// unless it left before anything was printed.
    #[must_use]
    pub fn was_lost() -> bool {
        UNWRITTEN.get().is_some_and(|error| {
            error.kind() != io::ErrorKind::BrokenPipe || !DELIVERED.load(Ordering::Relaxed)
        })
    }

    /// The exit code of a command, which fails if its output was lost.
    #[must_use]
    pub fn finish(&self, result: Result<ExitCode, Failure>) -> ExitCode {
        match (result, self.require_written()) {
            (Ok(_), Err(lost)) if Self::was_lost() => self.fail(&Failure::usage(format!(
                "{lost}; the command itself has run, so check before you repeat it"
            ))),
            (Ok(code), _) => code,
            (Err(failure), _) => self.fail(&failure),
        }
    }

    /// Prints a failure to standard error, in JSON mode as an object on standard output too.
    pub fn fail(&self, failure: &Failure) -> ExitCode {
        if self.json {
            self.json(
                &serde_json::json!({ "error": failure.to_string(), "exit_code": failure.code() }),
            );
        }
        if !self.json || UNWRITTEN.get().is_some() {
            let mut stderr = std::io::stderr().lock();
            let _gone = writeln!(stderr, "error: {failure}");
        }
        ExitCode::from(failure.code())
    }
}

/// The first error in writing to standard output.
static UNWRITTEN: OnceLock<io::Error> = OnceLock::new();

/// Whether any line has reached standard output.
static DELIVERED: AtomicBool = AtomicBool::new(false);

/// Prints. An error is kept for [`Output::require_written`].
fn print(text: &str) {
    let mut stdout = io::stdout().lock();
    let mut write = |part: &str| stdout.write_all(part.as_bytes()).and_then(|()| stdout.flush());
    // A long text can fail halfway, after its reader has seen enough.
    let first_line =
        if DELIVERED.load(Ordering::Relaxed) { None } else { text.split_inclusive('\n').next() };
    let (first, rest) = text.split_at(first_line.map_or(0, str::len));
    let written = write(first).and_then(|()| {
        DELIVERED.fetch_or(!first.is_empty(), Ordering::Relaxed);
        write(rest)
    });
    if let Err(error) = written {
        UNWRITTEN.get_or_init(|| error);
    }
}

/// Removes control characters.
pub fn plain(text: &str) -> String {
    text.chars().filter(|letter| !letter.is_control()).collect()
}

/// Text as one word of a command that the reader pastes into a POSIX shell.
#[doc(hidden)]
pub fn shell_word(text: impl AsRef<OsStr>) -> String {
    let text = text.as_ref().to_string_lossy();
    let is_plain = |it: char| it.is_alphanumeric() || "-_./:,+@".contains(it);
    if !text.is_empty() && text.chars().all(is_plain) {
        return text.into_owned();
    }
    format!("'{}'", text.replace('\'', r"'\''"))
}
