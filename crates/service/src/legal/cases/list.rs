//! Lists of what a case concerns, stored as files under the case's key.

use std::collections::BTreeMap;

use attestry_proof::{
    hash::Hash,
    payload::{case::Concerned, erasure::MAX_FILES_ERASED, fields::Digest},
};
use attestry_store::{
    ledger::KeyRecord,
    legal::{CaseRecord, ConcernedSubmission},
};
use attestry_vault::VaultError;
use uuid::Uuid;

use super::disclosure::{Material, MatterReader};
use crate::{ServiceError, boxed, kernel::case_access::OPERATIONS, legal::LegalService};

/// A submission and one of its files.
pub(in crate::legal) type FileOf = (Uuid, Hash);

/// Most bytes of a list: 100,000 submissions.
pub const LIST_BYTES_MAX: usize = 4 << 20;

/// Writes a list in its one form; see [`Concerned`].
#[must_use]
pub fn write(concerned: &[ConcernedSubmission]) -> (Concerned, Vec<u8>) {
    let mut lines: Vec<String> = Vec::new();
    for it in concerned {
        match &it.files {
            None => lines.push(format!("{}\n", it.submission)),
            Some(files) => {
                lines.extend(files.iter().map(|file| format!("{} {file}\n", it.submission)));
            }
        }
    }
    lines.sort_unstable();
    let bytes = lines.concat().into_bytes();
    let sha256 = Digest(Hash::of(&bytes));
    (Concerned { count: lines.len() as u64, sha256 }, bytes)
}

/// Reads a list; `None` unless it is in its one form, each line once, and no submission both whole and
/// in part.
#[must_use]
pub fn read(bytes: &[u8]) -> Option<Vec<ConcernedSubmission>> {
    let text = std::str::from_utf8(bytes).ok()?.strip_suffix('\n')?;
    let mut found: BTreeMap<Uuid, Option<Vec<Hash>>> = BTreeMap::new();
    let mut before = "";
    for line in text.split('\n') {
        if line <= before {
            return None;
        }
        before = line;
        let (id, file) = match line.split_once(' ') {
            None => (line, None),
            Some((id, file)) => (id, Some(Hash::from_hex(file)?)),
        };
        let submission: Uuid = id.parse().ok()?;
        if submission.to_string() != id {
            return None;
        }
        match (found.get_mut(&submission), file) {
            (None, file) => drop(found.insert(submission, file.map(|file| vec![file]))),
            // An order to erase names no more.
            (Some(Some(files)), Some(file)) if files.len() < MAX_FILES_ERASED => files.push(file),
            _ => return None,
        }
    }
    let concerned = |(submission, files)| ConcernedSubmission { submission, files };
    Some(found.into_iter().map(concerned).collect())
}

/// Reads a list that may begin with lines `-SUBMISSION SHA256`, and returns those separately.
fn read_with_exclusions(bytes: &[u8]) -> Option<(Vec<ConcernedSubmission>, Vec<FileOf>)> {
    let (mut text, mut excluded) = (std::str::from_utf8(bytes).ok()?, Vec::new());
    while let Some(rest) = text.strip_prefix('-') {
        let (line, rest) = rest.split_once('\n')?;
        let (id, file) = line.trim_start().split_once(' ')?;
        excluded.push((id.parse().ok()?, Hash::from_hex(file)?));
        text = rest;
    }
    Some((read(text.as_bytes())?, excluded))
}

impl LegalService {
    /// Keeps a list for a step to come; answers with what the step names.
    ///
    /// # Errors
    /// [`ServiceError::ConcernedList`], and those of [`crate::Service::case`].
    #[boxed]
    pub async fn keep_list(
        &self,
        caller: &KeyRecord,
        case: Uuid,
        bytes: Vec<u8>,
    ) -> Result<Concerned, ServiceError> {
        Ok(self.keep_completed_list(caller, case, bytes).await?.0)
    }

    /// The same, with the files that were added because they are sources, extracts or versions of newly listed ones.
    /// A line that begins with a minus sign excludes such a file.
    #[boxed]
    pub async fn keep_completed_list(
        &self,
        caller: &KeyRecord,
        case: Uuid,
        bytes: Vec<u8>,
    ) -> Result<(Concerned, Vec<FileOf>), ServiceError> {
        let record = self.case_for(caller, case).await?;
        let sha256 = Hash::of(&bytes);
        let unusable = |reason: &str| ServiceError::ConcernedList { sha256, reason: reason.into() };
        if bytes.len() > LIST_BYTES_MAX {
            return Err(unusable("it is too long"));
        }
        let form =
            "one SUBMISSION or SUBMISSION SHA256 per line, sorted, each ending in a line feed";
        let (mut concerned, excluded) =
            read_with_exclusions(&bytes).ok_or_else(|| unusable(form))?;
        self.require_concerned(self.office_in(caller, &record), &concerned).await?;
        // A client may sign the list as it sent it.
        let as_sent = self.store_list(case, &concerned).await?;
        let added = self.add_relatives(case, &mut concerned, &excluded).await?;
        if added.is_empty() {
            return Ok((as_sent, added));
        }
        Ok((self.store_list(case, &concerned).await?, added))
    }

    /// Keeps a list that the service made itself.
    pub(in crate::legal) async fn store_list(
        &self,
        case: Uuid,
        concerned: &[ConcernedSubmission],
    ) -> Result<Concerned, ServiceError> {
        let (named, bytes) = write(concerned);
        self.store_small(case, named.sha256.0, bytes).await?;
        self.note_stated(case, &[named.sha256.0]).await;
        Ok(named)
    }

    /// What a statement names.
    pub(super) async fn list(
        &self,
        caller: &KeyRecord,
        record: &CaseRecord,
        named: Concerned,
    ) -> Result<Vec<ConcernedSubmission>, ServiceError> {
        let sha256 = named.sha256.0;
        let unusable = |reason: &str| ServiceError::ConcernedList { sha256, reason: reason.into() };
        let file = match self.kernel.vault.open_file(record.id, sha256, None).await {
            Ok(file) => file,
            Err(VaultError::FileUnknown { .. }) => {
                return Err(unusable("upload it first: PUT /api/v1/cases/{id}/list"));
            }
            Err(error) => return Err(error.into()),
        };
        if file.size > LIST_BYTES_MAX as u64 {
            return Err(unusable("it is too long"));
        }
        let bytes = file.into_bytes().await.map_err(VaultError::from)?;
        let concerned = read(&bytes).ok_or_else(|| unusable("it is not in the list format"))?;
        if write(&concerned).0 != named {
            return Err(unusable("its line count differs from the statement"));
        }
        self.require_concerned(self.office_in(caller, record), &concerned).await?;
        Ok(concerned)
    }

    /// Officers list submissions of their program; those of `operations`, of any. What says which files a
    /// submission has goes with all of it: the rest could not be read, searched or exported without.
    pub(super) async fn require_concerned(
        &self,
        office: &str,
        concerned: &[ConcernedSubmission],
    ) -> Result<(), ServiceError> {
        let records = self
            .kernel
            .records_of(&Vec::from_iter(concerned.iter().map(|it| it.submission)))
            .await?;
        let known = records.iter().filter(|it| it.program == office || office == OPERATIONS);
        let known = std::collections::HashSet::<Uuid>::from_iter(known.map(|it| it.id));
        for it in concerned {
            if !known.contains(&it.submission) {
                return Err(self.unknown_submission(office, it.submission).await?);
            }
            let Some(files) = &it.files else { continue };
            let manifests = self.kernel.ledger.manifests_of(it.submission).await?;
            if let Some(named) = manifests.iter().find(|named| files.contains(&named.openings)) {
                return Err(ServiceError::ConcernedList {
                    sha256: named.openings,
                    reason:
                        "this file is the submission's manifest and cannot be erased on its own; \
                         list the whole submission"
                            .into(),
                });
            }
        }
        self.require_files(office, concerned).await
    }

    /// As [`Self::case_for`], for what would tell a contractor who objects to their work, or let them undo the outcome.
    pub(crate) async fn case_for_outsider(
        &self,
        caller: &KeyRecord,
        case: Uuid,
    ) -> Result<CaseRecord, ServiceError> {
        let record = self.case_for(caller, case).await?;
        let reader = self.reader_of(caller, &record, &self.concerned_by(case).await?).await?;
        let is_shown = Material::Attachments.is_shown_to(reader);
        is_shown.then_some(record).ok_or_else(|| crate::kernel::case_access::no_case(case))
    }

    /// What an officer who handles a case counts as in it.
    pub(super) async fn reader_of(
        &self,
        officer: &KeyRecord,
        record: &CaseRecord,
        concerned: &[ConcernedSubmission],
    ) -> Result<MatterReader, ServiceError> {
        let is_party = self.is_about(officer, record, concerned).await?;
        Ok(if is_party { MatterReader::Party } else { MatterReader::Officer })
    }

    /// Whether a case is known to be about work of a key's holder.
    pub(super) async fn is_about(
        &self,
        key: &KeyRecord,
        record: &CaseRecord,
        concerned: &[ConcernedSubmission],
    ) -> Result<bool, ServiceError> {
        let listed = Vec::from_iter(concerned.iter().map(|it| it.submission));
        Ok(self.owns_any(key, &listed).await? || self.is_accused(key, record).await?)
    }

    /// The case, if the caller handles cases of its program, or it is a notice that is referred to theirs.
    pub(crate) async fn case_for(
        &self,
        caller: &KeyRecord,
        case: Uuid,
    ) -> Result<CaseRecord, ServiceError> {
        let record = self.kernel.case_record(case).await?;
        let is_theirs = self.kernel.handles_cases_of(caller, &record.program)
            || self.is_referred_to(caller, &record).await?;
        if is_theirs { Ok(record) } else { Err(crate::kernel::case_access::no_case(case)) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn id(number: u128) -> Uuid {
        Uuid::from_u128((0xa << 64) | number)
    }

    #[test]
    fn a_list_reads_back_and_has_one_form() {
        let concerned = [
            ConcernedSubmission { submission: id(1), files: None },
            ConcernedSubmission {
                submission: id(2),
                files: Some(vec![Hash([1; 32]), Hash([2; 32])]),
            },
        ];
        let (named, bytes) = write(&concerned);
        assert_eq!((named.count, named.sha256.0), (3, Hash::of(&bytes)));
        assert_eq!(read(&bytes).as_deref(), Some(&concerned[..]));
        let text = String::from_utf8(bytes).unwrap();
        let lines: Vec<&str> = text.lines().collect();
        let joined =
            |lines: &[&str]| lines.iter().map(|line| format!("{line}\n")).collect::<String>();
        for other in [
            String::new(),
            text.trim_end().to_owned(),
            format!("{text}\n"),
            joined(&[lines[1], lines[0], lines[2]]),
            joined(&[lines[0], lines[0]]),
            joined(&[&id(2).to_string(), lines[1]]),
            text.to_uppercase(),
            text.replace(' ', "  "),
        ] {
            assert_eq!(read(other.as_bytes()), None, "{other:?}");
        }
    }
}
