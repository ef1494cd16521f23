//! Decides whether a file's copy is safe to hand out, and says why not.

use std::borrow::Cow;
use std::collections::BTreeSet;

use super::{Effect, Job};
use crate::input::File;
use crate::kind::Kind;
use crate::report::Reason;

/// The code of a note on a file that is missing from an archive, a message or a history.
pub(super) const LEFT_OUT: &str = "file-left-out";

/// Why there is no copy.
pub(super) enum Failure {
    /// The file cannot be taken apart.
    Unreadable(Reason),
    /// A plain sentence.
    Unsafe(String),
}

impl Failure {
    pub(super) fn message(&self) -> String {
        match self {
            Self::Unreadable(reason) => {
                let reason = serde_json::to_value(reason).unwrap_or_default();
                let meaning = match reason.as_str().unwrap_or_default() {
                    "broken" => "it is damaged or truncated.".to_owned(),
                    reason => crate::page::meaning(reason),
                };
                format!("It cannot be read: {meaning}")
            }
            Self::Unsafe(message) => message.clone(),
        }
    }
}

impl Job {
    /// A copy in which no planned value remains. If there is none, the job records nothing of the attempt. A file
    /// that the scanner cannot read fails only if it `must_be_read`; otherwise the scan of the copy reports it.
    pub(super) fn verified<'b>(
        &mut self,
        path: &[String],
        bytes: &'b [u8],
        must_be_read: bool,
    ) -> Result<Cow<'b, [u8]>, Failure> {
        let (notes, removed) = (self.notes.len(), self.removed.len());
        let earlier = std::mem::take(&mut self.replaced);
        let copy = self.file(path, bytes).map_err(Failure::Unreadable);
        let refusal = self.notes[notes..].iter().find(|note| note.effect == Effect::Refused);
        let copy = match refusal {
            Some(note) => Err(Failure::Unsafe(note.message.clone())),
            None => copy.and_then(|copy| self.verify(&copy, must_be_read).map(|()| copy)),
        };
        let replaced = std::mem::replace(&mut self.replaced, earlier);
        if copy.is_ok() {
            for (row, count) in replaced {
                *self.replaced.entry(row).or_default() += count;
            }
        } else {
            self.notes.truncate(notes);
            self.removed.truncate(removed);
        }
        copy
    }

    fn verify(&self, copy: &[u8], must_be_read: bool) -> Result<(), Failure> {
        let Some(verifier) = &self.verifier else { return Ok(()) };
        let kind = Kind::of(copy);
        let verdict = verifier.verify(vec![File::of("", copy)]);
        let advice = match kind {
            Kind::Ole => "Save it as .docx, .xlsx or .pptx and anonymize that.",
            Kind::Rtf => "Save it as .docx and anonymize that.",
            Kind::Sqlite => "Export its tables as CSV and anonymize those.",
            Kind::SevenZip | Kind::Bzip2 | Kind::Xz | Kind::Zstd => {
                "Extract it and anonymize its files."
            }
            Kind::GitBundle | Kind::GitPack => "Clone it and anonymize the repository.",
            _ => "Remove the value there by hand, or keep it in the plan with a reason.",
        };
        let unread = verdict.unread.filter(|it| *it != Reason::NoOcr || !self.allows_unread_images);
        match (verdict.remains, unread) {
            (_, Some(reason)) if must_be_read => Err(Failure::Unreadable(reason)),
            // Nothing removes the earlier text and the properties that these keep.
            _ if must_be_read && matches!(kind, Kind::Ole | Kind::Rtf) => {
                Err(Failure::Unsafe(format!("This file format cannot be edited safely. {advice}")))
            }
            (Some(remains), _) => Err(Failure::Unsafe(format!("{remains}. {advice}"))),
            (None, _) => Ok(()),
        }
    }

    /// Copies a file of an archive, a message or a history. `None` if it cannot be anonymized, which is noted.
    pub(super) fn entry<'b>(
        &mut self,
        path: &[String],
        bytes: &'b [u8],
    ) -> Result<Option<Cow<'b, [u8]>>, Reason> {
        if !self.is_anonymizing() {
            return self.file(path, bytes).map(Some);
        }
        match self.verified(path, bytes, false) {
            Ok(copy) => Ok(Some(copy)),
            Err(Failure::Unreadable(
                reason @ (Reason::TooDeep | Reason::TooManyEntries | Reason::TotalTooLarge),
            )) => Err(reason),
            Err(failure) => {
                self.note(
                    path,
                    Effect::Lost,
                    LEFT_OUT,
                    format!("It was left out. {}", failure.message()),
                );
                Ok(None)
            }
        }
    }
}

/// The names of a folder or archive. Replacing can make two of them equal.
#[derive(Default)]
pub(super) struct Names(BTreeSet<String>);

impl Names {
    /// The new path of a file, numbered if another file has it already.
    pub(super) fn of(&mut self, job: &mut Job, path: &str) -> String {
        let renamed = job.replace_path(path);
        self.unique(job, renamed)
    }

    /// The same for a path whose names are replaced already.
    pub(super) fn unique(&mut self, job: &Job, renamed: String) -> String {
        let name = renamed.rfind('/').map_or(0, |slash| slash + 1);
        let dot = renamed[name..]
            .rfind('.')
            .filter(|dot| *dot > 0)
            .map_or(renamed.len(), |dot| name + dot);
        let (stem, extension) = renamed.split_at(dot);
        let (mut unique, mut number) = (renamed.clone(), self.0.len());
        while job.is_anonymizing() && !self.0.insert(unique.clone()) {
            number += 1;
            unique = format!("{stem}-{number}{extension}");
        }
        unique
    }
}
