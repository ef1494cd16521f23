//! Files that whoever sent a notice attaches by the case link: sealed under the case's key like the notice,
//! for the officers of the case alone.

use std::{collections::BTreeMap, sync::atomic::Ordering};

use attestry_log::LogError;
use attestry_proof::{
    hash::Hash,
    payload::case::{AnswerSays, CaseState},
};
use attestry_store::{
    ledger::{KeyRecord, Precondition},
    legal::{CaseRecord, parties::AnswerRecord},
};
use unicode_normalization::UnicodeNormalization as _;
use uuid::Uuid;

pub use super::claimant::ATTACHED_MAX;
use super::claimant::{Answer, FollowedCase, attached, may_attach};
use crate::{ServiceError, boxed, legal::LegalService};

/// Most bytes of one file.
pub const ATTACHED_BYTES_MAX: usize = 10 << 20;
/// Most letters of the name of a file.
const NAME_CHARS_MAX: usize = 100;

/// A file that somebody attached.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AttachedFile {
    /// Its name, in letters, digits and a few signs that mean nothing to anybody.
    pub name: String,
    /// Its content, which nobody has looked at.
    pub bytes: Vec<u8>,
}

impl LegalService {
    /// Keeps a file for the officers of a case, from whoever has its link. Sent again it is kept once.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`], [`ServiceError::Malformed`] if it is empty, [`ServiceError::TooLarge`],
    /// [`ServiceError::CaseStep`] once the case is closed, [`ServiceError::TooManyAnswers`], or a failing
    /// store, vault or log.
    #[boxed]
    pub async fn attach_by_link(
        &self,
        secret: &str,
        name: &str,
        bytes: Vec<u8>,
    ) -> Result<FollowedCase, ServiceError> {
        let record = self.linked(secret).await?;
        let malformed = |reason: String| ServiceError::Malformed { what: "file", reason };
        if bytes.is_empty() {
            return Err(malformed("it is empty".into()));
        }
        if bytes.len() > ATTACHED_BYTES_MAX {
            let (found, limit) = (bytes.len() as u64, ATTACHED_BYTES_MAX as u64);
            return Err(ServiceError::TooLarge { what: "the file", found, limit });
        }
        let sha256 = Hash::of(&bytes);
        let answer = Answer {
            says: AnswerSays::FileSent,
            text: harmless(name),
            fields: BTreeMap::new(),
            files: vec![sha256.to_hex()],
        };
        let written = serde_json::to_vec(&answer).map_err(|error| malformed(error.to_string()))?;
        let digest = Hash::of(&written);
        let said = self.kernel.ledger.parties().answers(record.id).await?;
        if !is_said(&said, digest) {
            require_room(&record, &self.by_claimant(record.id, said).await?)?;
            self.require_share(&record, bytes.len() as u64).await?;
            self.store_unstated(record.id, sha256, bytes).await?;
            self.store_unstated(record.id, digest, written).await?;
            self.record_file(record.id, &answer, digest).await?;
            self.note_stated(record.id, &[sha256, digest]).await;
        }
        self.case_by_link(secret).await
    }

    /// Anyone can file a notice, so those on which no officer has acted share one limit on storage.
    async fn require_share(&self, record: &CaseRecord, bytes: u64) -> Result<(), ServiceError> {
        let is_unreviewed = matches!(record.state, CaseState::Received | CaseState::Acknowledged);
        if !is_unreviewed
            || self.kernel.ledger.inventory().unreviewed_attachment_bytes().await? + bytes
                <= self.attachment_bytes_max.load(Ordering::Relaxed)
        {
            return Ok(());
        }
        tracing::warn!(
            "an attachment was refused, because new notices have filled --max-attachments-mib"
        );
        let reason = "there is no room for attachments now; your notice is filed, and you can attach files once an officer has taken it up";
        Err(ServiceError::CaseStep {
            case: record.id,
            state: record.state,
            reason: reason.to_owned(),
        })
    }

    /// Records that a file came. Others may come at the same moment: if so, it is asked anew whether there is
    /// room, which ends, since each time round there is less of it.
    async fn record_file(
        &self,
        case: Uuid,
        answer: &Answer,
        digest: Hash,
    ) -> Result<(), ServiceError> {
        loop {
            let record = self.kernel.case_record(case).await?;
            let said = self.kernel.ledger.parties().answers(case).await?;
            if is_said(&said, digest) {
                return Ok(());
            }
            let found = u32::try_from(said.len()).unwrap_or(u32::MAX);
            require_room(&record, &self.by_claimant(case, said).await?)?;
            let unchanged = vec![Precondition::Answers { case, found }];
            match self.state_answer(&record, answer, digest, unchanged).await {
                Err(ServiceError::Log(LogError::Stale(_))) => {}
                stated => return stated,
            }
        }
    }

    /// A file that was attached to a case, for the officers who handle it. Nothing else that the case keeps
    /// is found by its digest.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`], or a failing store or vault.
    #[boxed]
    pub async fn attached_file(
        &self,
        caller: &KeyRecord,
        case: Uuid,
        sha256: Hash,
    ) -> Result<AttachedFile, ServiceError> {
        let record = self.case_for_outsider(caller, case).await?;
        let said = self.kernel.ledger.parties().answers(record.id).await?;
        for said in said.iter().filter(|it| it.says == AnswerSays::FileSent) {
            let written = self.small(record.id, said.sha256).await?.unwrap_or_default();
            let Ok(answer) = serde_json::from_slice::<Answer>(&written) else { continue };
            if answer.files.contains(&sha256.to_hex())
                && let Some(bytes) = self.small(record.id, sha256).await?
            {
                return Ok(AttachedFile { name: answer.text, bytes });
            }
        }
        Err(ServiceError::NotFound { what: "file", id: sha256.to_hex() })
    }
}

fn require_room(record: &CaseRecord, said: &[AnswerRecord]) -> Result<(), ServiceError> {
    if attached(said) >= ATTACHED_MAX {
        return Err(ServiceError::TooManyAnswers { limit: ATTACHED_MAX });
    }
    if !may_attach(record.state, said) {
        let reason = "no file can be sent any more".to_owned();
        return Err(ServiceError::CaseStep { case: record.id, state: record.state, reason });
    }
    Ok(())
}

/// Whether just this came before.
fn is_said(said: &[AnswerRecord], digest: Hash) -> bool {
    said.iter().any(|it| it.sha256 == digest)
}

/// The name of a file without folders, and without signs that steer a shell, a header or a reader. Of a
/// long one the end stays, which says what it is.
pub(super) fn harmless(name: &str) -> String {
    let name = name.rsplit(['/', '\\']).next().unwrap_or_default();
    let letter = |letter: char| match letter {
        ' ' | '-' | '_' | '.' | '(' | ')' => letter,
        letter if letter.is_alphanumeric() => letter,
        _ => '_',
    };
    let name: Vec<char> = name.trim_matches(['.', ' ']).nfc().map(letter).collect();
    let end = &name[name.len().saturating_sub(NAME_CHARS_MAX)..];
    match end.iter().collect::<String>().trim_matches(['.', ' ']) {
        "" => "file".to_owned(),
        name => name.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_of_files_lead_nowhere() {
        for (given, kept) in [
            ("Vertrag für Zoë (2).pdf", "Vertrag für Zoë (2).pdf"),
            ("..\\..\\boot.ini", "boot.ini"),
            ("/etc/passwd", "passwd"),
            ("a\"; filename=\"b.exe", "a__ filename__b.exe"),
            ("a\r\nSet-Cookie: b", "a__Set-Cookie_ b"),
            ("invoice\u{202e}fdp.exe", "invoice_fdp.exe"),
            ("...", "file"),
            ("", "file"),
        ] {
            assert_eq!(harmless(given), kept, "{given:?}");
        }
        let long = format!("{}.pdf", "x".repeat(500));
        assert_eq!(harmless(&long), format!("{}.pdf", "x".repeat(NAME_CHARS_MAX - 4)));
    }
}
