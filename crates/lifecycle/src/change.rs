//! What a statement about a submission does to it. The store carries a [`Change`] out in the statement's transaction.

use attestry_proof::payload::withdrawal::{Erasure, Purpose, Scope, Withdrawal};

/// Every purpose. A set of purposes has one bit for each, in the order of [`Purpose::ALL`].
pub const ALL_PURPOSES: u8 = (1 << Purpose::ALL.len()) - 1;

/// The purposes whose clearance a withdrawal ends. A request for erasure ends all, whichever purposes it names.
#[doc(hidden)]
#[must_use]
pub fn purposes_ended_by(withdrawal: &Withdrawal) -> &[Purpose] {
    match &withdrawal.scope {
        Scope::Purposes(named) if withdrawal.erasure == Erasure::NotRequested => named.as_slice(),
        _ => Purpose::ALL,
    }
}

/// A statement, as far as it changes a submission.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Event {
    /// The contractor signed an attestation, for the first time or as an amendment.
    Attested,
    /// A reviewer accepted the current version.
    Accepted,
    /// A reviewer asked for changes.
    SentBack,
    /// The service scanned the files.
    Scanned,
    /// The service cleared it for these purposes.
    Cleared(u8),
    /// The service refused that.
    Refused(u8),
    /// The contractor ended the use for these purposes, without withdrawing the whole submission.
    Narrowed(u8),
    /// The contractor withdrew the whole submission.
    Withdrawn,
}

/// Whether clearance has to be decided after an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Decision {
    /// As before.
    Unchanged,
    /// Yes.
    Due,
    /// Yes if the submission is cleared or accepted, unless it is withdrawn or its erasure is ordered. Otherwise as before.
    DueIfAccepted,
    /// No.
    NotDue,
}

/// What an event does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Change {
    /// The purposes whose clearance it leaves.
    pub keeps: u8,
    /// The purposes that it clears, unless the submission is withdrawn.
    pub clears: u8,
    /// Whether a decision follows.
    pub decision: Decision,
    /// Whether the submission is withdrawn from now on. Nothing reverses that.
    pub withdraws: bool,
    /// Whether it may need a case, for example because it requests erasure.
    pub may_open_case: bool,
}

impl Change {
    /// The purposes that a submission is cleared for afterwards.
    #[doc(hidden)]
    #[must_use]
    pub const fn cleared(self, before: u8, was_withdrawn: bool) -> u8 {
        if was_withdrawn { 0 } else { (before & self.keeps) | self.clears }
    }
}

impl Event {
    /// What it does.
    #[must_use]
    pub const fn change(self) -> Change {
        let none = Change {
            keeps: ALL_PURPOSES,
            clears: 0,
            decision: Decision::Unchanged,
            withdraws: false,
            may_open_case: false,
        };
        let uncleared = Change { keeps: 0, decision: Decision::NotDue, ..none };
        match self {
            Self::Attested | Self::SentBack => uncleared,
            Self::Accepted => Change { decision: Decision::Due, ..uncleared },
            Self::Scanned => Change { decision: Decision::DueIfAccepted, ..none },
            Self::Cleared(purposes) => Change { clears: purposes, ..none },
            Self::Refused(purposes) => Change { keeps: ALL_PURPOSES & !purposes, ..none },
            Self::Narrowed(purposes) => {
                Change { keeps: ALL_PURPOSES & !purposes, may_open_case: true, ..none }
            }
            Self::Withdrawn => Change { withdraws: true, may_open_case: true, ..uncleared },
        }
    }
}
