//! The words for where a submission stands.

use attestry_proof::payload::status::SubmissionStatus;
use attestry_vocabulary::{State, Verdict};

/// What the statements about a submission come to.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Facts {
    /// Whether it has every attestation that clearance needs.
    pub is_complete: bool,
    /// The review of its current version.
    pub review: Option<Verdict>,
    /// Whether it is cleared for any purpose.
    pub is_cleared: bool,
    /// Whether the whole submission was withdrawn, which is final.
    pub is_withdrawn: bool,
    /// Whether its purposes were withdrawn by name, and none is left. An amendment can give consent again.
    pub has_no_purpose: bool,
    /// Whether a legal hold suspends its use. One that only preserves does not.
    pub is_stopped: bool,
    /// Whether a case quarantines it.
    pub is_quarantined: bool,
    /// Whether a restore lost it after it was released, so that only its ID and owner are known.
    pub is_lost: bool,
    /// Whether its erasure is ordered.
    pub is_ordered: bool,
    /// Whether that erasure is complete.
    pub is_erased: bool,
}

/// A status that a submission can have. Several can apply at once.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    /// A status that the released `state` field has a word for.
    Is(State),
    /// A legal hold covers it.
    Held,
    /// A restore lost it.
    Lost,
    /// Its erasure is ordered, but not complete.
    Erasing,
}

impl Status {
    /// Every status that a search can ask for.
    pub fn all() -> impl Iterator<Item = Self> {
        State::ALL.iter().copied().map(Self::Is).chain([Self::Held])
    }

    /// Its word.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Is(state) => state.as_str(),
            Self::Held => "held",
            Self::Lost => "lost",
            Self::Erasing => "erasing",
        }
    }

    /// The values of [`Facts::state`] among which submissions with this status are; `None` if it can be any.
    #[must_use]
    pub fn states(self) -> Option<Vec<State>> {
        match self {
            Self::Held | Self::Is(State::Uncleared) => None,
            Self::Is(State::Withdrawn) => Some(vec![
                State::Withdrawn,
                State::Quarantined,
                State::Reviewed,
                State::SentBack,
                State::Attested,
            ]),
            Self::Erasing => Some(vec![State::Erased]),
            Self::Lost => Some(vec![State::Received]),
            Self::Is(state) => Some(vec![state]),
        }
    }
}

impl Facts {
    /// The word in the API's `state` field and in policies. A quarantine hides a withdrawal here, and a hold does not show.
    #[must_use]
    pub const fn state(self) -> State {
        match self.review {
            _ if self.is_erased || self.is_ordered => State::Erased,
            _ if self.is_quarantined => State::Quarantined,
            _ if self.is_withdrawn => State::Withdrawn,
            _ if self.is_cleared => State::Cleared,
            Some(Verdict::Accepted) => State::Reviewed,
            Some(Verdict::SentBack) => State::SentBack,
            None if self.is_complete => State::Attested,
            None => State::Received,
        }
    }

    /// The one status that people are shown. A withdrawal always opens a case, so that quarantine is no news.
    #[must_use]
    pub const fn status(self) -> Status {
        match self.state() {
            State::Erased if self.is_erased => Status::Is(State::Erased),
            State::Erased => Status::Erasing,
            _ if self.is_withdrawn || self.has_no_purpose => Status::Is(State::Withdrawn),
            State::Attested | State::Reviewed | State::Cleared if self.is_stopped => Status::Held,
            State::Received if self.is_lost => Status::Lost,
            state => Status::Is(state),
        }
    }

    /// Whether a status applies. Erased work has no other.
    #[must_use]
    pub fn has(self, status: Status) -> bool {
        match (status, self.state()) {
            (Status::Erasing, _) => self.is_ordered && !self.is_erased,
            (_, State::Erased) => status == Status::Is(State::Erased),
            (Status::Lost, _) => self.is_lost,
            (Status::Held, _) => self.is_stopped,
            (Status::Is(State::Withdrawn), _) => self.is_withdrawn || self.has_no_purpose,
            (Status::Is(State::Uncleared), state) => state != State::Cleared,
            (Status::Is(asked), state) => asked == state,
        }
    }

    /// The statuses that apply besides [`Self::status`] and that do not follow from it.
    pub fn further_statuses(self) -> impl Iterator<Item = Status> {
        let independent = [Status::Is(State::Quarantined), Status::Held];
        independent.into_iter().filter(move |it| self.has(*it) && *it != self.status())
    }

    /// The status to publish in the log. Work that was never cleared has none, unless it is withdrawn or erased.
    #[must_use]
    pub const fn public_status(self, was_published: bool) -> Option<SubmissionStatus> {
        Some(match () {
            () if self.is_erased => SubmissionStatus::Erased,
            () if self.is_withdrawn => SubmissionStatus::Withdrawn,
            () if self.is_quarantined && was_published => SubmissionStatus::Quarantined,
            () if self.is_cleared => SubmissionStatus::Cleared,
            () if was_published => SubmissionStatus::Uncleared,
            () => return None,
        })
    }
}
