//! What legal officers record in a case besides its signed steps, and the reply to the claimant.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// Changes to a case's file, which are made together or not at all. An absent field stays as it is, and an empty text
/// removes the earlier one.
#[derive(Clone, Debug, Default, Serialize, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
pub struct CaseEdit {
    /// The key ID of the officer who is responsible for the case.
    pub owner: Option<String>,
    /// The claimant's address, for the cover letter. The service sends nothing to it.
    pub address: Option<String>,
    /// The last day that the claimant allows for a reply, as `YYYY-MM-DD`.
    pub deadline: Option<String>,
    pub items: Vec<ItemEdit>,
    pub recipients: Vec<RecipientEdit>,
    pub cover_letter: Option<String>,
    /// The `facts` of the reply that the letter was written for. The default is the present ones.
    pub cover_letter_facts: Option<String>,
    /// A message that the officer has sent to the claimant.
    pub sent: Option<DispatchRequest>,
}

/// An officer's own words about a submission. They are kept with the case, and outlive the submission's erasure.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ItemEdit {
    pub submission: Uuid,
    /// What it is. The claimant reads this.
    pub description: Option<String>,
    /// The claimant's exhibit that it corresponds to. The claimant reads this.
    pub exhibit: Option<String>,
    /// The claimant never reads this.
    pub note: Option<String>,
}

/// Whether the claimant learns who a recipient is.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RecipientEdit {
    /// Its key ID, or its name.
    pub key: String,
    pub withheld: bool,
}

/// A message that was sent outside the service.
#[derive(Clone, Debug, Default, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct DispatchRequest {
    /// `acknowledgment`, `decision` or `reply`.
    pub what: String,
    /// The day on which it was sent; today by default.
    pub on: Option<String>,
    /// `letter`, `e-mail`, `telephone`, `in-person` or `other`.
    pub means: String,
    /// Whom it went to; the claimant's address by default.
    pub to: Option<String>,
    /// The SHA-256 hash of the claimant's package, if one went with it; `latest` for the one that the caller exported last.
    pub package: Option<String>,
}

/// A message on record.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct DispatchInfo {
    pub what: String,
    pub on: String,
    pub means: String,
    pub to: String,
    pub package: Option<String>,
}

/// What the view of a matter adds to a case's details.
#[derive(Clone, Debug, Default, Serialize, Deserialize, ToSchema)]
#[serde(default)]
pub struct MatterInfo {
    pub claimant: Option<String>,
    /// False for a request for access, which never lists content.
    pub is_about_content: bool,
    /// The owner's name, or else their key ID.
    pub owner: Option<String>,
    /// The day of receipt, if an officer entered the notice. Its time is not known.
    pub received_on: Option<String>,
    /// Whether the case has been taken up although the claimant has had no acknowledgment.
    pub is_unacknowledged: bool,
    /// The deadlines that are met once an officer records a message to the claimant.
    pub awaiting_message: Vec<String>,
    pub address: String,
    pub deadline: Option<String>,
    pub items: Vec<ItemEdit>,
    pub sent: Vec<DispatchInfo>,
    /// `erasure` or `quarantine`, if the case has a certificate.
    pub certificate: Option<String>,
    /// Whether a restore may have lost later steps.
    pub may_be_outdated: bool,
}

/// The reply to the claimant as it stands.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct ReplyInfo {
    /// The saved cover letter; empty if there is none.
    pub cover_letter: String,
    /// The letter that the service proposes for the present facts.
    pub draft: String,
    /// Identifies those facts.
    pub facts: String,
    /// Whether they have changed since the letter was saved. The claimant's package is refused until it is saved again.
    pub is_outdated: bool,
    pub recipients: Vec<ReplyRecipient>,
}

/// A recipient whom the claimant's package may name.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct ReplyRecipient {
    pub key: String,
    pub name: String,
    pub withheld: bool,
}
