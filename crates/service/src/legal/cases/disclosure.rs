//! What each reader may see of a matter. Pages, the API, audit packs and response packages all ask here.

use attestry_proof::pack::Reader;

/// Someone who is shown a matter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum MatterReader {
    /// A legal officer of the case, or the operator's counsel.
    Officer,
    /// A legal officer whose own work the case is about.
    Party,
    Claimant,
    /// The reader of any other audit pack.
    Other,
}

impl MatterReader {
    pub(crate) const fn of_pack(reader: Reader) -> Self {
        if matches!(reader, Reader::Legal) { Self::Officer } else { Self::Other }
    }
}

/// A kind of material in a matter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Material {
    /// The steps, and the reasons that both sides are given.
    Steps,
    /// The notice, and what the claimant and the officers have sent each other.
    Correspondence,
    /// The stored files of cases and portal drafts, whatever their role.
    Attachments,
    /// An officer's own account of a notice, such as of a call.
    RecordOfNotice,
    Notes,
    Searches,
    InternalDocuments,
    /// Letters and samples that an officer may have made internal in entries that a restore lost.
    UnconfirmedDocuments,
    /// Counter-notices of which the law gives the claimant no copy.
    CounterNotices,
    /// Recipients' reports that have free text or name other work.
    RecipientReports,
    /// The names, models and reports of the recipients whom an officer has chosen not to name.
    WithheldRecipients,
    Holds,
}

pub(super) const PRIVILEGED: &str = "Internal legal work, withheld as privileged";

impl Material {
    pub(crate) const fn is_shown_to(self, reader: MatterReader) -> bool {
        match reader {
            MatterReader::Officer => true,
            MatterReader::Claimant => matches!(self, Self::Steps | Self::Correspondence),
            // Whatever their roles, a contractor does not learn who objects.
            MatterReader::Party => matches!(self, Self::Steps),
            MatterReader::Other => false,
        }
    }

    /// What the claimant's package calls it, and why it is withheld. `None` if the package does not say whether there is any.
    pub(super) const fn withheld_as(self) -> Option<(&'static str, &'static str)> {
        Some(match self {
            Self::Steps | Self::Correspondence | Self::Attachments | Self::Holds => return None,
            Self::RecordOfNotice => ("An officer's record of the notice", PRIVILEGED),
            Self::Notes => ("Legal officers' notes", PRIVILEGED),
            Self::Searches => ("Searches and their keywords", PRIVILEGED),
            Self::InternalDocuments => ("Internal documents", PRIVILEGED),
            Self::UnconfirmedDocuments => (
                "Letters and samples",
                "The log was restored from a backup. A legal officer has to attach them again before they are included",
            ),
            Self::CounterNotices => ("The text of counter-notices", "It identifies a contractor"),
            Self::RecipientReports => (
                "The text of recipients' reports",
                "They have the recipients' confidential details, or name other work. The exposure table summarizes them",
            ),
            Self::WithheldRecipients => (
                "The names, models and reports of some recipients",
                "The operator has withheld them. The exposure table and any certificate still count these recipients",
            ),
        })
    }

    /// What an entry of the privilege log calls one item of it, if it is privileged.
    pub(super) const fn privileged_item(self) -> Option<&'static str> {
        match self {
            Self::RecordOfNotice => Some("Account of the notice"),
            Self::Notes => Some("Note on the case"),
            Self::Searches => Some("Search for relevant content"),
            Self::InternalDocuments => Some("Internal document"),
            _ => None,
        }
    }
}
