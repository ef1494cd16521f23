//! What may happen to a submission, decided from the facts that the ledger stores.

use attestry_proof::payload::{recall::Recall, status::SubmissionStatus};
use attestry_vocabulary::State;

use crate::{Facts, Released, Status};

/// The stored facts of a submission. They lack its consent to single purposes, which only its statements have, so
/// this type answers no question that depends on that. [`Self::with_consent`] gives the complete [`Facts`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Lifecycle(Facts);

/// Why a submission's owner cannot change it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Obstacle {
    /// Its erasure is ordered.
    Erased,
    /// It was withdrawn as a whole.
    Withdrawn,
    /// A case quarantines it. Unlike the others, this can end.
    Quarantined,
}

impl Lifecycle {
    /// Takes every fact except `has_no_purpose`.
    #[must_use]
    pub const fn new(stored: Facts) -> Self {
        Self(Facts { has_no_purpose: false, ..stored })
    }

    /// Whether the statements must be read to tell if any purpose is left. Withdrawing the last one leaves nothing cleared.
    #[must_use]
    pub const fn may_have_no_purpose(self) -> bool {
        self.0.is_complete && !self.0.is_cleared && !self.is_final()
    }

    /// Adds a request for erasure whose case is not open yet. The quarantine counts from the request.
    #[must_use]
    pub const fn with_erasure_request(self, awaits_case: bool) -> Self {
        Self(Facts { is_quarantined: self.0.is_quarantined || awaits_case, ..self.0 })
    }

    /// The complete facts.
    #[must_use]
    pub const fn with_consent(self, has_no_purpose: bool) -> Facts {
        Facts { has_no_purpose, ..self.0 }
    }

    /// Whether its content is there to stay: no erasure is ordered. An order cannot be stopped, so work counts as gone
    /// from then on.
    #[must_use]
    pub const fn has_content(self) -> bool {
        !self.0.is_ordered && !self.0.is_erased
    }

    /// Whether its erasure is ordered, but not complete.
    #[must_use]
    pub const fn is_erasing(self) -> bool {
        self.0.is_ordered && !self.0.is_erased
    }

    /// Whether its erasure is complete.
    #[must_use]
    pub const fn is_erased(self) -> bool {
        self.0.is_erased
    }

    /// Whether it was withdrawn as a whole.
    #[must_use]
    pub const fn is_withdrawn(self) -> bool {
        self.0.is_withdrawn
    }

    /// Whether it can never be used again. It then has no consent left to withdraw, and needs no scan or decision.
    #[must_use]
    pub const fn is_final(self) -> bool {
        self.0.is_withdrawn || !self.has_content()
    }

    /// Whether a legal hold suspends its use. One that only preserves does not.
    #[must_use]
    pub const fn is_suspended_by_hold(self) -> bool {
        self.0.is_stopped
    }

    /// Whether a case quarantines it.
    #[must_use]
    pub const fn is_quarantined(self) -> bool {
        self.0.is_quarantined
    }

    /// Whether only legal officers may read its files.
    #[must_use]
    pub const fn files_locked(self) -> bool {
        self.0.is_stopped || self.0.is_quarantined
    }

    /// Whether it is quarantined for another reason than its own withdrawal, which always opens a case.
    #[must_use]
    pub const fn is_disputed(self) -> bool {
        self.0.is_quarantined && !self.0.is_withdrawn
    }

    /// Whether a clearance decision could grant anything now.
    #[must_use]
    pub const fn may_be_cleared(self) -> bool {
        !self.is_final() && !self.files_locked()
    }

    /// Whether a restore lost it after it was released.
    #[must_use]
    pub const fn is_lost(self) -> bool {
        self.0.is_lost
    }

    /// The weightiest reason for which its owner cannot change it. A legal hold is none.
    #[must_use]
    pub const fn obstacle_to_change(self) -> Option<Obstacle> {
        if !self.has_content() {
            Some(Obstacle::Erased)
        } else if self.0.is_withdrawn {
            Some(Obstacle::Withdrawn)
        } else if self.0.is_quarantined {
            Some(Obstacle::Quarantined)
        } else {
            None
        }
    }

    /// As [`Facts::state`].
    #[must_use]
    pub const fn state(self) -> State {
        self.0.state()
    }

    /// As [`Facts::has`]; `None` if the answer depends on the consent to single purposes.
    #[must_use]
    pub fn has(self, status: Status) -> Option<bool> {
        let answer = self.0.has(status);
        let may_differ =
            self.may_have_no_purpose() && self.with_consent(true).has(status) != answer;
        (!may_differ).then_some(answer)
    }

    /// As [`Facts::public_status`].
    #[must_use]
    pub const fn public_status(self, was_published: bool) -> Option<SubmissionStatus> {
        self.0.public_status(was_published)
    }

    /// As [`crate::recalls`].
    #[must_use]
    pub fn recalls(self, is_held: bool, released: &[Released]) -> Option<Vec<Recall>> {
        crate::recalls(self.0, is_held, released)
    }
}
