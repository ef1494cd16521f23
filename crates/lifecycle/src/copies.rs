//! What recipients must do with their copies.

use attestry_proof::payload::{
    recall::{Disposition, Recall},
    withdrawal::Purpose,
};

use crate::Facts;

/// The releases for one purpose that have a submission.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Released {
    /// Their purpose.
    pub purpose: Purpose,
    /// The log position of the newest.
    pub newest: u64,
    /// The log position of the newest with files that a takedown removed.
    pub taken_down: Option<u64>,
    /// Whether the submission is cleared for the purpose now.
    pub is_cleared: bool,
    /// Whether the contractor still consents to it.
    pub is_consented: bool,
}

/// The `recall` member of a submission's public status; `None` where the status alone gives the right instruction.
/// `is_held` is true under any legal hold, also one that only preserves.
#[must_use]
pub fn recalls(facts: Facts, is_held: bool, released: &[Released]) -> Option<Vec<Recall>> {
    if released.is_empty() {
        return None;
    }
    if facts.is_withdrawn || facts.is_erased {
        return is_held.then(Vec::new);
    }
    // A status cannot suspend one version of cleared work, so a recall for a cleared purpose stays under a hold.
    let is_deferred = |it: &Released| is_held && !it.is_cleared;
    let recall = |it: &Released| {
        let is_refused = facts.is_ordered || !it.is_consented;
        let newest = if is_refused { it.newest } else { it.taken_down? };
        Some(Recall { purpose: it.purpose, before: newest + 1 })
    };
    let recalls: Vec<Recall> =
        released.iter().filter(|it| !is_deferred(it)).filter_map(recall).collect();
    // An empty list tells consumers that something is suspended, although the work is cleared for other purposes.
    let suspends_part = facts.is_cleared && released.iter().any(is_deferred);
    (suspends_part || !recalls.is_empty()).then_some(recalls)
}

/// The disposition of a copy that `is_spared` by the takedown behind a recall. A public status cannot leave out such a copy
/// if a later release for the same purpose is recalled.
#[must_use]
pub const fn narrowed(
    published: Option<Disposition>,
    is_spared: bool,
    is_cleared: bool,
) -> Option<Disposition> {
    match published {
        Some(Disposition::Recalled) if is_spared && is_cleared => None,
        Some(Disposition::Recalled) if is_spared => Some(Disposition::Suspended),
        published => published,
    }
}

/// Why a copy may not be used: a [`Disposition`], or the one restriction that a public status cannot express.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Restriction {
    /// Copies must be preserved.
    Suspended,
    /// Copies must be deleted.
    Recalled,
    /// The submission is cleared with other files than the release has.
    Superseded,
}

impl Restriction {
    /// Its name.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Suspended => "suspended",
            Self::Recalled => "recalled",
            Self::Superseded => "superseded",
        }
    }

    /// Whether copies must be deleted.
    #[must_use]
    pub const fn deletes(self) -> bool {
        !matches!(self, Self::Suspended)
    }
}

impl From<Disposition> for Restriction {
    fn from(disposition: Disposition) -> Self {
        match disposition {
            Disposition::Suspended => Self::Suspended,
            Disposition::Recalled => Self::Recalled,
        }
    }
}

/// How a released version relates to the one that is cleared now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Version {
    /// It is that version, or none is cleared.
    Current,
    /// The same files were listed again, under another commitment.
    Relisted,
    /// An amendment changed the files.
    Replaced,
    /// A restore lost the release, so nothing proves which version it has.
    Lost,
}

/// What a recipient must do with a copy whose published disposition is known; `None` if it may be used. Under any legal
/// hold, nothing is deleted.
#[must_use]
pub fn restriction(
    published: Option<Disposition>,
    version: Version,
    is_held: bool,
) -> Option<Restriction> {
    let restriction = match (published, version) {
        (Some(disposition), _) => disposition.into(),
        (None, Version::Current) => return None,
        // The release no longer proves its clearance, but nothing is wrong with the files.
        (None, Version::Relisted) => Restriction::Suspended,
        (None, Version::Lost) => Restriction::Recalled,
        (None, Version::Replaced) => Restriction::Superseded,
    };
    Some(if is_held { Restriction::Suspended } else { restriction })
}
