//! What a portal draft holds, and the limits on it.

use attestry_drafting::interview::replies::occupation_name;
use attestry_proof::{
    hash::Hash,
    manifest::{FileRecord, Manifest, ManifestError, Role},
    payload::{codes::ListedOccupation, fields::Digest, text::Line},
};
use attestry_store::portal::PortalDraft;
use attestry_task::request::TEXT_BYTES_MAX;
use attestry_vault::{KeysError, open_payload};
use serde::{Deserialize, Serialize};
use unicode_normalization::UnicodeNormalization as _;
use uuid::Uuid;

use crate::{ServiceError, kernel::Kernel};

/// Most files in a draft.
pub const DRAFT_FILES_MAX: usize = 200;
/// Most bytes in a draft: as many as the submit page can have anonymized.
pub const DRAFT_BYTES_MAX: u64 = 64 << 20;
const URL_BYTES_MAX: usize = 2000;

/// The part of a submission that a file belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Part {
    /// The task request.
    Prompt,
    /// Material that came with the request.
    Reference,
    /// The grading criteria.
    Rubric,
    /// The contractor's work.
    Deliverable,
}

impl Part {
    /// Its name in the API.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Prompt => "prompt",
            Self::Reference => "reference",
            Self::Rubric => "rubric",
            Self::Deliverable => "deliverable",
        }
    }
}

/// A file of a draft.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DraftFile {
    /// Its part.
    pub part: Part,
    /// Its path within the part.
    pub path: String,
    /// Its size in bytes.
    pub size: u64,
    /// Its SHA-256.
    pub sha256: Digest,
}

/// What is erased with a draft.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Content {
    /// The proposed title.
    pub title: Option<String>,
    /// The proposed occupation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub occupation: Option<String>,
    /// Where the contractor goes after signing.
    pub return_url: Option<String>,
    /// The original files.
    pub files: Vec<DraftFile>,
}

fn invalid(what: &'static str, reason: impl ToString) -> ServiceError {
    ServiceError::Malformed { what, reason: reason.to_string() }
}

fn is_web_url(url: &str) -> bool {
    let rest = url.strip_prefix("https://").or_else(|| url.strip_prefix("http://"));
    rest.is_some_and(|rest| rest.starts_with(|it: char| it.is_ascii_alphanumeric() || it == '['))
        && url.len() <= URL_BYTES_MAX
        && url.bytes().all(|byte| byte.is_ascii_graphic())
}

impl Content {
    /// What its ciphertext is bound to.
    pub(crate) fn bound(draft: Uuid) -> Hash {
        Hash::of_parts(&[b"attestry/draft-content/v1", draft.as_bytes()])
    }

    /// Decrypts the content of a draft; `None` once it is destroyed.
    pub(crate) async fn of(
        kernel: &Kernel,
        draft: &PortalDraft,
    ) -> Result<Option<Self>, ServiceError> {
        let Some(sealed) = &draft.content else { return Ok(None) };
        let key = match kernel.vault.existing_key(draft.vault_id).await {
            Err(KeysError::Destroyed { .. }) => return Ok(None),
            key => key?,
        };
        let bytes = open_payload(&key, draft.vault_id, &Self::bound(draft.id), sealed)?;
        serde_json::from_slice(&bytes).map_err(|error| invalid("the stored draft", error))
    }

    /// The same in canonical form, so that a repeated request compares equal.
    pub(crate) fn checked(mut self) -> Result<Self, ServiceError> {
        let title = self.title.as_deref().map(str::trim).filter(|title| !title.is_empty());
        self.title = title.map(|title| title.nfc().collect());
        if let Some(title) = &self.title {
            Line::new(title.as_str()).map_err(|error| invalid("the title", error))?;
        }
        if let Some(given) = self.occupation.take().filter(|it| !it.trim().is_empty()) {
            let unknown = || {
                invalid(
                    "the occupation",
                    "use an O*NET-SOC or ISCO-08 code or title, such as 13-2011.00 or Accountants and Auditors",
                )
            };
            self.occupation = Some(occupation_name(
                ["", ".00"]
                    .iter()
                    .find_map(|end| ListedOccupation::find(&format!("{}{end}", given.trim())))
                    .ok_or_else(unknown)?,
            ));
        }
        if self.return_url.as_deref().is_some_and(|url| !is_web_url(url)) {
            let reason = format!(
                "use a percent-encoded http or https URL of at most {URL_BYTES_MAX} characters, with an \
                 international domain in Punycode"
            );
            return Err(invalid("the return URL", reason));
        }
        if !(1..=DRAFT_FILES_MAX).contains(&self.files.len()) {
            let found = self.files.len();
            let reason = format!("it has {found} files, but a draft has 1 to {DRAFT_FILES_MAX}");
            return Err(invalid("the file list", reason));
        }
        let found = self.files.iter().fold(0, |sum: u64, file| sum.saturating_add(file.size));
        if found > DRAFT_BYTES_MAX {
            return Err(ServiceError::TooLarge {
                what: "the draft",
                found,
                limit: DRAFT_BYTES_MAX,
            });
        }
        self.files.iter_mut().for_each(|file| file.path = file.path.nfc().collect());
        self.files.sort_by(|one, other| (one.part, &one.path).cmp(&(other.part, &other.path)));
        self.files.chunk_by(|one, other| one.part == other.part).try_for_each(check_paths)?;
        Ok(self)
    }

    /// Lists a prompt as the file that the submit page loads into its text field, and returns the file's hash.
    pub(crate) fn add_prompt(&mut self, text: &str) -> Result<Hash, ServiceError> {
        let (size, limit, sha256) =
            (text.len() as u64, TEXT_BYTES_MAX as u64, Hash::of(text.as_bytes()));
        if size > limit {
            return Err(ServiceError::TooLarge { what: "the prompt", found: size, limit });
        }
        self.files.push(DraftFile {
            part: Part::Prompt,
            path: "request.txt".to_owned(),
            size,
            sha256: Digest(sha256),
        });
        Ok(sha256)
    }

    pub(crate) fn digests(&self) -> Vec<Hash> {
        let mut digests: Vec<Hash> = self.files.iter().map(|file| file.sha256.0).collect();
        digests.sort_unstable();
        digests.dedup();
        digests
    }
}

/// Refuses paths that a manifest could not list.
fn check_paths(files: &[DraftFile]) -> Result<(), ServiceError> {
    let record = |(file, number): (&DraftFile, u8)| FileRecord {
        path: file.path.clone(),
        size: file.size,
        media_type: "application/octet-stream".to_owned(),
        sha256: file.sha256.0,
        salt: [number; 32],
    };
    let records = files.iter().zip(1..=u8::MAX).map(record).collect();
    let reason = match Manifest::new(Role::Deliverable, records) {
        Ok(_) => return Ok(()),
        Err(ManifestError::Record { index, source }) => {
            format!("{:?}: {source}", files[index].path)
        }
        Err(
            ManifestError::DuplicatePath { first, second }
            | ManifestError::FileIsDirectory { file: first, inside: second },
        ) => format!(
            "the paths {:?} and {:?} conflict; rename one",
            files[first].path, files[second].path
        ),
        Err(error) => error.to_string(),
    };
    Err(invalid("the file list", reason))
}
