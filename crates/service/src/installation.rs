//! Judges the parts of an installation. `attestry doctor` passes in what it has probed, and the service what it runs
//! with, so that the command, the dashboard's checklist and `/health` apply the same rules.

use std::fmt::Display;

use attestry_worker::{Confinement, Workers};
use serde::Serialize;

use crate::{Service, intake::browser_module::BrowserModule};

/// An older backup does not count.
const BACKUP_DAYS_MAX: i64 = 7;

pub const BROWSER_MODULE: &str = "browser-module";
pub const NAME_MODEL: &str = "name-model";
pub const TESSERACT: &str = "tesseract";
pub const MAIL: &str = "mail";

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Verdict {
    Ok,
    /// An optional part that is not configured.
    Off,
    /// The service runs, but protects people less than it can.
    Warning,
    /// The part is configured or installed, and did not work.
    Failed,
}

/// The result of one check.
#[derive(Clone, Debug, Serialize)]
pub struct Finding {
    pub status: Verdict,
    pub detail: String,
    /// Present unless the status is `Ok`.
    pub next_step: Option<String>,
}

impl Verdict {
    pub fn because(self, detail: impl Display, next_step: impl Display) -> Finding {
        Finding { status: self, detail: detail.to_string(), next_step: Some(next_step.to_string()) }
    }
}

impl Finding {
    pub fn ok(detail: impl Display) -> Self {
        Self { status: Verdict::Ok, detail: detail.to_string(), next_step: None }
    }

    #[must_use]
    pub fn is_ok(&self) -> bool {
        self.status == Verdict::Ok
    }
}

#[must_use]
pub fn browser_module(module: Option<&BrowserModule>) -> Finding {
    match module {
        Some(module) => Finding::ok(format_args!("SHA-256 {}", module.wasm.sha256)),
        None => Verdict::Warning.because(
            "not installed, so contractors must upload their originals to anonymize them in the browser",
            "Install from the release archive, or run ./install in a checkout.",
        ),
    }
}

/// `model` is the description of a working model, or why the installed one fails.
#[must_use]
pub fn name_model(model: Option<Result<String, String>>) -> Finding {
    const INSTALL: &str = "Run: attestry model install";
    match model {
        Some(Ok(description)) => Finding::ok(description),
        Some(Err(reason)) => Verdict::Failed.because(reason, INSTALL),
        None => Verdict::Warning.because("not installed, so scans may miss names", INSTALL),
    }
}

#[must_use]
pub fn tesseract(version: Option<String>) -> Finding {
    match version {
        Some(version) => Finding::ok(version),
        None => Verdict::Warning.because(
            "not on the path, or without a language, so images and scanned pages are not read",
            "Install it. On Debian: apt-get install tesseract-ocr tesseract-ocr-eng",
        ),
    }
}

/// `server` is the description of a working mail server, or why the configured one fails.
#[must_use]
pub fn mail(server: Option<Result<String, String>>) -> Finding {
    match server {
        Some(Ok(description)) => Finding::ok(description),
        Some(Err(reason)) => {
            Verdict::Failed.because(reason, "Check the server, port and login in the --mail file.")
        }
        None => Verdict::Warning.because(
            "not configured, so invitations, takedown alerts and recalls are not e-mailed",
            "Set --mail FILE; see docs/operations/email-and-webhooks.md.",
        ),
    }
}

/// Both times are in Unix seconds.
#[must_use]
pub fn backups(last: Option<i64>, now: i64) -> Finding {
    const SCHEDULE: &str =
        "Run `attestry backup` every day; see docs/operations/backup-and-restore.md.";
    match last.map(|at| (now - at).max(0) / 3600) {
        None => Verdict::Warning.because("no backup is on record", SCHEDULE),
        Some(hours) if hours < BACKUP_DAYS_MAX * 24 => {
            Finding::ok(format_args!("the last one was taken {hours} h ago"))
        }
        Some(hours) => Verdict::Warning
            .because(format_args!("the last one was taken {} days ago", hours / 24), SCHEDULE),
    }
}

/// How a replica protects a service on SQLite.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Replication {
    Missing,
    /// It waits for its first backup.
    Unprotected,
    /// Its last backup is so old that the keys to both may soon be deleted.
    Stale,
    /// A segment after its last backup is missing or damaged.
    Broken,
    Failing,
    Current,
}

impl Replication {
    pub const ALL: [Self; 6] =
        [Self::Missing, Self::Unprotected, Self::Stale, Self::Broken, Self::Failing, Self::Current];

    /// The state of a replica that works. Both times are in Unix seconds.
    #[must_use]
    pub const fn since(backed_up_at: Option<i64>, now: i64) -> Self {
        match backed_up_at {
            None => Self::Unprotected,
            Some(at) if now - at >= BACKUP_DAYS_MAX * 24 * 3600 => Self::Stale,
            Some(_) => Self::Current,
        }
    }

    /// Its name in `/health` and in metrics.
    #[must_use]
    pub const fn label(self) -> &'static str {
        match self {
            Self::Missing => "none",
            Self::Unprotected => "unprotected",
            Self::Stale => "stale",
            Self::Broken => "broken",
            Self::Failing => "failing",
            Self::Current => "ok",
        }
    }

    #[must_use]
    pub fn finding(self) -> Finding {
        const BACK_UP: &str = "Run `attestry backup` now, and then every day.";
        match self {
            Self::Missing => Verdict::Warning.because(
                "there is none, so losing this machine loses everything since the last backup",
                "Give --replica a bucket or another machine's disk; see docs/operations/backup-and-restore.md.",
            ),
            Self::Unprotected => Verdict::Warning
                .because("it protects nothing until the next backup", BACK_UP),
            Self::Stale => Verdict::Warning.because(
                format_args!("it can be restored only with a backup, and the last one is over {BACKUP_DAYS_MAX} days old"),
                BACK_UP,
            ),
            Self::Broken => Verdict::Failed.because("it has lost data, so a restore would lose the later changes too", "Run `attestry backup` now, and check the replica's disk or bucket."),
            Self::Failing => Verdict::Failed.because(
                "it is unavailable, so writes are refused",
                "Check --replica, and its disk or the AWS_* variables.",
            ),
            Self::Current => Finding::ok("it continues the last backup; only a drill checks the files in it"),
        }
    }
}

/// Starts a document worker, and reports how it is confined.
pub async fn confinement(workers: &Workers) -> Finding {
    let lacking = match workers.confinement().await {
        Ok(Some(Confinement { landlock: true, seccomp: true })) => {
            match attestry_worker::probe_confinement() {
                Ok(gaps) if gaps.is_empty() => {}
                Ok(gaps) => {
                    return Verdict::Warning.because(
                        format_args!("not confined: despite Landlock and seccomp, they can {}", gaps.join(", ")),
                        "Run the service on a Linux kernel that enforces both, without an emulation layer.",
                    );
                }
                Err(error) => {
                    return Verdict::Warning.because(
                        format_args!("their confinement could not be checked: {error}"),
                        "Give the service a writable temporary directory, in TMPDIR or /tmp.",
                    );
                }
            }
            if attestry_connectors::ocr::installed().is_none_or(|engine| engine.is_confined()) {
                return Finding::ok("confined by Landlock and seccomp");
            }
            return Verdict::Warning.because(
                "confined, except tesseract, which does not start under Landlock and seccomp",
                "Use your distribution's package of tesseract, without a wrapper script.",
            );
        }
        Ok(Some(Confinement { seccomp: true, .. })) => {
            "confined by seccomp only; this system lacks Landlock"
        }
        Ok(Some(Confinement { landlock: true, .. })) => {
            "confined by Landlock only; this system lacks seccomp"
        }
        Ok(_) => {
            "limited in memory and time, but not confined; this system lacks Landlock and seccomp"
        }
        Err(error) => {
            return Verdict::Failed.because(
                format_args!("{error}; no document can be read"),
                "Check --worker-memory-mib, and this user's limits on memory and processes.",
            );
        }
    };
    Verdict::Warning.because(
        lacking,
        "Use Linux 5.13 or newer with Landlock enabled; see docs/operations/document-workers.md.",
    )
}

#[doc(hidden)]
impl Service {
    /// The names of the checks that do not pass, among those whose result any member could observe. It does no I/O.
    #[must_use]
    pub fn installation_gaps(&self) -> Vec<&'static str> {
        let mail_server =
            if self.is_mail_working() { Ok(String::new()) } else { Err(String::new()) };
        let findings = [
            (BROWSER_MODULE, browser_module(self.browser_module().as_deref())),
            (NAME_MODEL, name_model(self.has_name_model().then(|| Ok(String::new())))),
            (TESSERACT, tesseract(self.has_picture_reader().then(String::new))),
            (MAIL, mail(self.notifications.can_send().then_some(mail_server))),
        ];
        findings.into_iter().filter(|(_, finding)| !finding.is_ok()).map(|(name, _)| name).collect()
    }

    /// How this service's workers are confined. It is checked once.
    pub async fn worker_confinement(&self) -> &Finding {
        self.confinement.get_or_init(|| confinement(self.intake.workers())).await
    }
}
