//! A case's attachments, and those that officers add: the letter, the claimant's samples and internal documents.
//!
//! An officer's document is stored like a claimant's, so that search, packs and earlier tools handle it. Its answer has the
//! fields [`ROLE`] and [`ATTACHED_BY`], which a claimant cannot send with a file.

use std::collections::BTreeMap;

use attestry_api::legal::matters::{DOCUMENT_BYTES_MAX, DocumentInfo, DocumentRole, LetterRequest};
use attestry_proof::{
    hash::Hash,
    payload::{
        case::{AnswerSays, Means},
        fields::Date,
    },
};
use attestry_store::{
    ledger::KeyRecord,
    legal::{CaseRecord, parties::AnswerRecord},
};
use uuid::Uuid;

use super::{Answer, Arrival, Notice, attach::harmless};
use crate::{Rejection, ServiceError, boxed, legal::LegalService};

const ROLE: &str = "role";
const ATTACHED_BY: &str = "attached-by";
/// Most files that officers attach to one case, with changes of their roles.
const DOCUMENTS_MAX: usize = 100;
/// Most characters of a claimant's name in a list or a certificate.
const NAME_CHARS_MAX: usize = 200;

fn refused(name: &str, cause: impl std::fmt::Display) -> ServiceError {
    ServiceError::Malformed { what: "attachment", reason: format!("{}: {cause}", harmless(name)) }
}

/// Refuses a file that cannot be attached, by its name.
///
/// # Errors
/// [`ServiceError::Malformed`] if it is empty or too large.
pub fn check_document(name: &str, size: u64) -> Result<(), ServiceError> {
    match size {
        0 => Err(refused(name, "the file is empty")),
        size if size > DOCUMENT_BYTES_MAX as u64 => Err(refused(
            name,
            format_args!("the file is larger than {} MiB", DOCUMENT_BYTES_MAX >> 20),
        )),
        _ => Ok(()),
    }
}

impl LegalService {
    /// Opens the case for a letter.
    #[boxed]
    pub async fn open_for_letter(
        &self,
        officer: &KeyRecord,
        request: &LetterRequest,
        link_base: &str,
    ) -> Result<Uuid, Rejection> {
        let invalid =
            |reason: &str| ServiceError::Malformed { what: "letter", reason: reason.to_owned() };
        if request.claimant.trim().is_empty() {
            return Err(invalid("name the claimant").into());
        }
        let means = request.means.as_deref().map_or(Some(Means::Letter), Means::parse);
        let today = Date(self.kernel.clock.now().date_naive());
        let arrival = Arrival {
            means: means.ok_or_else(|| {
                invalid("the means must be letter, e-mail, telephone, in-person or other")
            })?,
            on: request
                .arrived_on
                .as_deref()
                .map_or(Ok(today), str::parse)
                .map_err(|_| invalid("give the date of receipt as YYYY-MM-DD"))?,
            form: request.request_id,
        };
        let mut fields =
            BTreeMap::from([("claimant".to_owned(), request.claimant.trim().to_owned())]);
        let forms = self.notice_forms()?;
        let letter = Hash::from_hex(&request.letter)
            .ok_or_else(|| invalid("give the letter's SHA-256 hash"))?;
        let organization =
            request.organization.as_deref().map(str::trim).filter(|name| !name.is_empty());
        let asks = |name: &str| {
            forms.iter().any(|form| {
                form.ground == request.ground && form.fields.iter().any(|field| field.name == name)
            })
        };
        if asks("attachment") {
            fields.insert(
                "attachment".to_owned(),
                format!("A letter with the SHA-256 hash {letter}"),
            );
        }
        if organization.is_some()
            && !asks("employer")
            && forms.iter().any(|it| it.ground == request.ground)
        {
            return Err(
                invalid("a notice on this ground names no organization; leave it out").into()
            );
        }
        fields.extend(organization.map(|name| ("employer".to_owned(), name.to_owned())));
        let notice = Notice { ground: request.ground.clone(), fields, files: Vec::new() };
        Ok(self.enter_notice(officer, &notice, arrival, link_base).await?.case)
    }

    /// Attaches a file. Attaching it again changes only its role, unless it is internal.
    #[boxed]
    pub async fn attach_document(
        &self,
        officer: &KeyRecord,
        case: Uuid,
        role: DocumentRole,
        name: &str,
        bytes: Vec<u8>,
    ) -> Result<DocumentInfo, ServiceError> {
        let record = self.case_for_outsider(officer, case).await?;
        check_document(name, bytes.len() as u64)?;
        let sha256 = Hash::of(&bytes);
        let mut earlier = self.attachments(case).await?;
        earlier.retain(|(_, it)| it.role.is_some());
        if let Some((_, same)) = earlier
            .iter()
            .rfind(|(_, it)| it.sha256 == sha256.to_hex())
            .filter(|(record, it)| it.role == Some(role) && !self.precedes_loss(record.index))
        {
            return Ok(same.clone());
        }
        if earlier
            .iter()
            .any(|(_, it)| it.sha256 == sha256.to_hex() && it.role == Some(DocumentRole::Internal))
        {
            return Err(refused(
                name,
                "it is attached as an internal document, and stays withheld from the claimant",
            ));
        }
        // A file can always be withheld from the claimant.
        let withholds = role == DocumentRole::Internal
            && earlier.iter().any(|(_, it)| it.sha256 == sha256.to_hex());
        if earlier.len() >= DOCUMENTS_MAX && !withholds {
            return Err(refused(
                name,
                format_args!("officers can attach at most {DOCUMENTS_MAX} files to a case"),
            ));
        }
        // The number makes a return to an earlier role a new answer.
        let fields = [
            (ROLE, role.as_str().to_owned()),
            (ATTACHED_BY, officer.key.thumbprint().to_string()),
            ("number", (earlier.len() + 1).to_string()),
        ];
        let fields = fields.map(|(name, value)| (name.to_owned(), value)).into();
        let answer = Answer {
            says: AnswerSays::FileSent,
            text: harmless(name),
            fields,
            files: vec![sha256.to_hex()],
        };
        let written = serde_json::to_vec(&answer).map_err(|error| refused(name, error))?;
        let digest = Hash::of(&written);
        self.store_unstated(case, sha256, bytes).await?;
        self.store_unstated(case, digest, written).await?;
        self.state_answer(&record, &answer, digest, Vec::new()).await?;
        self.note_stated(case, &[sha256, digest]).await;
        Ok(DocumentInfo {
            name: answer.text,
            sha256: sha256.to_hex(),
            role: Some(role),
            attached_at: self.kernel.now(),
        })
    }

    async fn attachments(
        &self,
        case: Uuid,
    ) -> Result<Vec<(AnswerRecord, DocumentInfo)>, ServiceError> {
        let mut found = Vec::new();
        for record in self.kernel.ledger.parties().answers(case).await? {
            if record.says == AnswerSays::FileSent
                && let Ok(mut answer) = serde_json::from_slice::<Answer>(
                    &self.small(case, record.sha256).await?.unwrap_or_default(),
                )
                && let Some(sha256) = answer.files.pop()
            {
                let role = answer
                    .fields
                    .get(ROLE)
                    .map(|role| DocumentRole::parse(role).unwrap_or(DocumentRole::Internal));
                let document =
                    DocumentInfo { name: answer.text, sha256, role, attached_at: record.at };
                found.push((record, document));
            }
        }
        Ok(found)
    }

    /// The attachments of a case, each once and in its latest role.
    #[boxed]
    pub async fn case_documents(
        &self,
        officer: &KeyRecord,
        case: Uuid,
    ) -> Result<Vec<DocumentInfo>, ServiceError> {
        self.case_for_outsider(officer, case).await?;
        self.documents_in(case).await
    }

    pub(super) async fn documents_in(&self, case: Uuid) -> Result<Vec<DocumentInfo>, ServiceError> {
        let mut documents: Vec<DocumentInfo> = Vec::new();
        for (_, document) in self.attachments(case).await? {
            match documents.iter_mut().find(|it| {
                it.sha256 == document.sha256 && it.role.is_some() == document.role.is_some()
            }) {
                Some(known) => known.role = document.role,
                None => documents.push(document),
            }
        }
        Ok(documents)
    }

    /// The hashes of the documents that an officer may have made internal in entries that a restore lost.
    pub(super) async fn documents_to_confirm(
        &self,
        case: Uuid,
    ) -> Result<Vec<String>, ServiceError> {
        let by_officers =
            self.attachments(case).await?.into_iter().filter(|(_, it)| it.role.is_some());
        let latest = BTreeMap::from_iter(by_officers.map(|(record, it)| (it.sha256, record.index)));
        Ok(latest
            .into_iter()
            .filter(|(_, index)| self.precedes_loss(*index))
            .map(|(sha256, _)| sha256)
            .collect())
    }

    /// Those of a case's answers that the claimant sent.
    pub(super) async fn by_claimant(
        &self,
        case: Uuid,
        mut answers: Vec<AnswerRecord>,
    ) -> Result<Vec<AnswerRecord>, ServiceError> {
        if answers.iter().any(|it| it.says == AnswerSays::FileSent) {
            let attachments = self.attachments(case).await?;
            answers.retain(|answer| {
                !attachments
                    .iter()
                    .any(|(record, it)| record.index == answer.index && it.role.is_some())
            });
        }
        Ok(answers)
    }

    /// A field of the notice, as one short line.
    pub(super) async fn notice_line(
        &self,
        record: &CaseRecord,
        field: &str,
    ) -> Result<Option<String>, ServiceError> {
        let text = self
            .notice_now(record)
            .await?
            .and_then(|mut notice| notice.fields.remove(field))
            .unwrap_or_default();
        let line: String = Vec::from_iter(text.split_whitespace())
            .join(" ")
            .chars()
            .take(NAME_CHARS_MAX)
            .collect();
        Ok(Some(line).filter(|line| !line.is_empty()))
    }

    /// The claimant's name, if the notice has one and the caller may read it.
    #[boxed]
    pub async fn claimant_of(
        &self,
        caller: &KeyRecord,
        record: &CaseRecord,
    ) -> Result<Option<String>, ServiceError> {
        // One damaged notice must not hide a whole list of cases.
        let name = crate::intake::texts::unless_damaged(
            record.id,
            self.notice_line(record, "claimant").await,
        )?;
        let Some(name) = name.flatten() else { return Ok(None) };
        match self.case_for_outsider(caller, record.id).await {
            Err(ServiceError::NotFound { .. }) => Ok(None),
            found => found.map(|_| Some(name)),
        }
    }
}
