//! Finds what a download has to fetch again, and moves damaged and extra files out of its way. The verifier decides what is
//! damaged. Suspended and recalled members are never touched.

use std::{collections::BTreeSet, io, path::Path};

use attestry_verify::{
    Report, Verdict,
    release::{Pairs, ReleaseFinding, STATEMENTS, SUBMISSIONS, Source},
};
use uuid::Uuid;

use crate::directory::{Writer, saved::is_folder};

const EXTRA: &str = "file-extra";

/// Whether a repair may help. The user's own files at the top of the directory stay where they are.
pub(super) fn is_needed(report: &Report) -> bool {
    let is_repairable = |it: &ReleaseFinding| {
        let is_at_top = it.path.as_ref().is_some_and(|path| !path.contains('/'));
        it.is_damage() && !(it.code == EXTRA && is_at_top)
    };
    let has_findings = report.releases.iter().any(|release| {
        let unlisted = release.finding_counts.values().sum::<u64>() - release.findings.len() as u64;
        release.findings.iter().any(is_repairable) || unlisted > 0 && report.is_damaged()
    });
    (has_findings || report.has_damaged_evidence()) && is_trusted(report)
}

/// Whether the release is in the trusted log, and in one history of it. Otherwise a statement that fails may be sound, or
/// be evidence against the log.
fn is_trusted(report: &Report) -> bool {
    let has_release = report
        .statements
        .iter()
        .any(|it| it.kind == Some("release") && it.verdict == Verdict::Verified);
    has_release
        && report.forks.is_empty()
        && report.forked_entries.is_empty()
        && report.lost_entries.is_empty()
}

/// Saves the statements, checkpoints and proofs that do not verify. The download has sent every status again, so those
/// that it leaves are complete.
pub(super) fn save_bad_evidence(writer: &Writer, report: &Report) -> io::Result<()> {
    if !is_trusted(report) {
        return Ok(());
    }
    let statements = report
        .statements
        .iter()
        .filter(|it| matches!(it.verdict, Verdict::Failed | Verdict::NotProven));
    let checkpoints =
        report.checkpoints.iter().filter(|it| !it.trusted).filter_map(|it| it.file.as_ref());
    let files = statements
        .map(|it| &it.file)
        .chain(checkpoints)
        .chain(report.unmatched.iter().map(|it| &it.file));
    let names = files.filter_map(|file| Path::new(file).strip_prefix(writer.directory()).ok());
    names.filter(|name| name.starts_with(STATEMENTS)).try_for_each(|name| writer.save(name))
}

/// Checks every usable member, or `only` these, and saves each file that is changed or extra. Returns the members to
/// download again.
pub(super) fn save_damaged_files(
    writer: &Writer,
    trust: &Path,
    only: Option<&BTreeSet<Uuid>>,
) -> io::Result<BTreeSet<Uuid>> {
    let (directory, mut wanted) = (writer.directory(), BTreeSet::new());
    // The final verification explains why a release cannot be opened.
    let Ok(pairs) = Pairs::open_as_writer(&Source::new(directory, trust, None, None)) else {
        return Ok(wanted);
    };
    let findings = pairs.into_index().damage(only);
    let submission =
        |it: &ReleaseFinding| it.submission.as_ref().and_then(|id| id.parse::<Uuid>().ok());
    wanted.extend(findings.iter().filter(|it| it.code != EXTRA).filter_map(submission));
    writer.require_lock()?;
    for finding in &findings {
        let Some(path) = finding.path.as_ref().map(Path::new) else { continue };
        let is_member_folder =
            path.parent() == Some(SUBMISSIONS.as_ref()) && is_folder(&directory.join(path));
        // The download checks the files of a member whose list was lost.
        let awaits_list =
            is_member_folder && submission(finding).is_some_and(|id| wanted.contains(&id));
        if path.components().count() > 1 && !awaits_list && !is_behind_link(directory, path) {
            writer.save(path.components().as_path())?;
        }
    }
    Ok(wanted)
}

/// Whether a folder on the way to the relative `path` is a symbolic link.
pub(crate) fn is_behind_link(directory: &Path, path: &Path) -> bool {
    let folders = path.ancestors().skip(1).filter(|it| !it.as_os_str().is_empty());
    folders.map(|it| directory.join(it)).any(|it| it.is_symlink())
}
