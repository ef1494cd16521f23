//! Properties of statement types: who signs them, and what they are about.

pub use super::types::StatementKind;
use super::{key_event::MemberRole, words::words};

/// Where a payload names the subject of its statement, as a dotted path into its JSON.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SubjectField {
    /// The UUID of a submission, case, hold, release or program.
    Id(&'static str),
    /// The thumbprint of a key.
    Key(&'static str),
    /// Nowhere: the subject is the key that signs the statement.
    Issuer,
}

words! {
    /// Who makes statements of a kind.
    Speaker {
        /// The contractor whose submission it is.
        Contractor = "contractor",
        /// A reviewer, about a submission of somebody else.
        Reviewer = "reviewer",
        /// An administrator or legal officer.
        Officer = "officer",
        /// A legal officer.
        Legal = "legal",
        /// Whoever a hold names, in any role.
        Custodian = "custodian",
        /// Whoever releases are for.
        Consumer = "consumer",
        /// The service, with its own key.
        Service = "service",
    }
}

impl Speaker {
    /// The roles of which a member's key must have one; none for the service, which is no member.
    #[must_use]
    pub const fn roles(self) -> &'static [MemberRole] {
        match self {
            Self::Contractor => &[MemberRole::Contractor],
            Self::Reviewer => &[MemberRole::Reviewer],
            Self::Officer => &[MemberRole::Legal, MemberRole::Admin],
            Self::Legal => &[MemberRole::Legal],
            Self::Custodian => MemberRole::ALL,
            // Oversight may take releases along as well, and answers for its copies.
            Self::Consumer => &[MemberRole::Consumer, MemberRole::Legal, MemberRole::Auditor],
            Self::Service => &[],
        }
    }
}

impl StatementKind {
    /// True for what contractors state about their work, and for taking that back.
    #[must_use]
    pub const fn is_contractor(self) -> bool {
        matches!(self.speaker(), Speaker::Contractor) && !matches!(self, Self::CounterNotice)
    }

    /// True when the log shows only a digest of a salted payload; false when the payload is public.
    #[must_use]
    pub const fn is_sealed(self) -> bool {
        self.content_type().is_sealed()
    }

    /// The media type of the payload itself (`application/vnd.attestry.<type>+json`).
    #[must_use]
    pub fn media_type(self) -> String {
        format!("application/vnd.attestry.{self}+json")
    }
}

#[cfg(test)]
mod tests {
    use super::{MemberRole, Speaker, StatementKind};

    fn words(is: fn(StatementKind) -> bool) -> Vec<&'static str> {
        StatementKind::ALL.iter().filter(|kind| is(**kind)).map(|kind| kind.as_str()).collect()
    }

    #[test]
    fn the_declared_subject_field_holds_the_subject() {
        use super::SubjectField;
        use crate::cose::Subject;
        let examples = crate::payload::examples::all();
        assert!(StatementKind::ALL.iter().all(|kind| examples.iter().any(|it| it.kind() == *kind)));
        for payload in examples {
            let json: serde_json::Value = serde_json::from_slice(&payload.to_bytes()).unwrap();
            let at = |path: &str| {
                path.split('.').fold(&json, |value, name| &value[name]).as_str().map(str::to_owned)
            };
            match (payload.kind().subject_field(), payload.subject()) {
                (SubjectField::Id(path), Some(Subject::Submission(id))) => {
                    assert_eq!(at(path), Some(id.to_string()), "{path}")
                }
                (SubjectField::Key(path), Some(Subject::Key(key))) => {
                    assert_eq!(at(path), Some(key.to_string()), "{path}")
                }
                (SubjectField::Issuer, None) => {}
                other => panic!("{}: {other:?}", payload.kind()),
            }
        }
    }

    #[test]
    fn what_people_say_and_what_is_decided_about_it_is_sealed() {
        let by_contractors = [
            "manifest",
            "own-work",
            "nda-check",
            "redaction-check",
            "task-authority",
            "effort",
            "withdrawal",
        ];
        assert_eq!(words(StatementKind::is_contractor), by_contractors);
        let others = [
            "review",
            "key-approval",
            "hold",
            "hold-release",
            "hold-acknowledged",
            "case-step",
            "case-approval",
            "case-extension",
            "counter-notice",
            "release-received",
            "purge-confirmed",
            "use",
            "agreement-accepted",
            "scan",
            "clearance",
            "access",
            "case-opened",
            "case-moved",
            "case-answer",
            "case-searched",
            "erasure-ordered",
            "erased",
            "retention",
            "agreement",
        ];
        assert_eq!(words(StatementKind::is_sealed), [&by_contractors[..], &others[..]].concat());
        for kind in StatementKind::ALL.iter().filter(|kind| !kind.is_sealed()) {
            assert_eq!(kind.media_type(), kind.content_type().as_str());
            assert_eq!(kind.speaker(), Speaker::Service, "{kind}");
        }
    }

    #[test]
    fn every_kind_has_one_speaker() {
        assert_eq!(words(|kind| kind.speaker() == Speaker::Reviewer), ["review"]);
        assert_eq!(words(|kind| kind.speaker() == Speaker::Officer), ["key-approval"]);
        let legal = ["hold", "hold-release", "case-step", "case-approval", "case-extension"];
        assert_eq!(words(|kind| kind.speaker() == Speaker::Legal), legal);
        assert_eq!(StatementKind::CounterNotice.speaker(), Speaker::Contractor);
        assert_eq!(words(|kind| kind.speaker() == Speaker::Custodian), ["hold-acknowledged"]);
        let consumers = ["release-received", "purge-confirmed", "use", "agreement-accepted"];
        assert_eq!(words(|kind| kind.speaker() == Speaker::Consumer), consumers);
        assert_eq!(StatementKind::Clearance.speaker(), Speaker::Service);
        assert_eq!(StatementKind::Access.speaker(), Speaker::Service);
        assert!(Speaker::Service.roles().is_empty());
        assert!(!Speaker::Officer.roles().contains(&MemberRole::Auditor));
    }
}
