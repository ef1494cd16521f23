//! Every statement type, declared once.
//!
//! A line gives the variant, its body, its `type` in JSON, who signs it and where it names its subject. `StatementKind`,
//! `Payload`, the parser, the roles and the JavaScript verifier's tables all follow from it.
//!
//! - `attested`: signed by the contractor, about the submission in its envelope; encrypted.
//! - `official`: signed by a member in a stated capacity; encrypted.
//! - `recorded`: signed by the service; encrypted.
//! - `public`: signed by the service, and readable by anyone. Each needs a `ContentType` of the same name.

use super::{
    Announcement, Attestation, AttestationBody, Official, OfficialBody, PayloadError, PublicBody,
    Record, RecordBody, access, agreement, case, clearance, consumer,
    derive::statement_types,
    effort,
    envelope::Envelope,
    erasure,
    fields::Salt,
    genesis, hold, json, key_approval, key_event,
    kind::{
        Speaker, SubjectField,
        SubjectField::{Id, Issuer, Key},
    },
    manifest, nda_check,
    office::OfficialEnvelope,
    own_work, policy_version, redaction_check, release, retention, review, scan, status,
    summary::{Lines, Summary},
    task_authority, withdrawal,
    words::words,
};
use crate::cose::{ContentType, Subject};

statement_types! {
    attested {
        /// A contractor commits to the files of one side of a submission.
        Manifest(manifest::Manifest) = "manifest";
        /// A contractor says whose work it is and what it may be used for.
        OwnWork(own_work::OwnWork) = "own-work";
        /// A contractor says which agreements were read and what they allow.
        NdaCheck(nda_check::NdaCheck) = "nda-check";
        /// A contractor says what was removed before anything left the machine.
        RedactionCheck(redaction_check::RedactionCheck) = "redaction-check";
        /// A contractor says who asked for the work and by what right the request is shared.
        TaskAuthority(task_authority::TaskAuthority) = "task-authority";
        /// A contractor says how long the work took and in which occupation.
        Effort(effort::Effort) = "effort";
        /// A contractor withdraws consent.
        Withdrawal(withdrawal::Withdrawal) = "withdrawal";
    }
    official {
        /// A reviewer accepts a submission or sends it back.
        Review(review::Review) = "review", by Reviewer, about Id("body.subject");
        /// An officer agrees that a lost key is replaced.
        KeyApproval(key_approval::KeyApproval) = "key-approval", by Officer, about Key("body.lost");
        /// A legal officer places a legal hold.
        Hold(hold::Hold) = "hold", by Legal, about Id("body.hold");
        /// A legal officer releases a legal hold.
        HoldRelease(hold::HoldRelease) = "hold-release", by Legal, about Id("body.hold");
        /// A custodian acknowledges a legal hold.
        HoldAcknowledged(hold::HoldAcknowledged) = "hold-acknowledged", by Custodian, about Id("body.hold");
        /// A legal officer moves a takedown case on.
        CaseStep(case::CaseStep) = "case-step", by Legal, about Id("body.case");
        /// A second legal officer agrees that content is destroyed.
        CaseApproval(case::CaseApproval) = "case-approval", by Legal, about Id("body.case");
        /// A legal officer gives a takedown case more time.
        CaseExtension(case::CaseExtension) = "case-extension", by Legal, about Id("body.case");
        /// A contractor objects to what a case did to a submission of theirs.
        CounterNotice(case::CounterNotice) = "counter-notice", by Contractor, about Id("body.subject");
        /// A consumer has a release, and verified it.
        ReleaseReceived(consumer::ReleaseReceived) = "release-received", by Consumer, about Id("body.release");
        /// A consumer removed submissions of a release.
        PurgeConfirmed(consumer::PurgeConfirmed) = "purge-confirmed", by Consumer, about Id("body.release");
        /// A consumer evaluated or trained a model with a release.
        Use(consumer::Use) = "use", by Consumer, about Id("body.release");
        /// A consumer accepts the agreement of a program.
        AgreementAccepted(agreement::AgreementAccepted) = "agreement-accepted", by Consumer, about Id("body.subject");
    }
    recorded {
        /// The service scans the files for sensitive data.
        Scan(scan::Scan) = "scan", about Id("body.subject");
        /// The service decides whether a submission may be used for a purpose.
        Clearance(clearance::Clearance) = "clearance", about Id("body.subject");
        /// The service records that someone viewed encrypted content.
        Access(access::Access) = "access", about Id("body.subject");
        /// The service records a takedown notice or erasure request.
        CaseOpened(case::CaseOpened) = "case-opened", about Id("body.case");
        /// The service moves a takedown case on.
        CaseMoved(case::CaseMoved) = "case-moved", about Id("body.case");
        /// The service records a claimant's follow-up to a notice.
        CaseAnswer(case::CaseAnswer) = "case-answer", about Id("body.case");
        /// The service records what an officer looked for in a takedown case.
        CaseSearched(case::CaseSearched) = "case-searched", about Id("body.case");
        /// The service is about to destroy content.
        ErasureOrdered(erasure::ErasureOrdered) = "erasure-ordered", about Id("body.subject");
        /// The service has destroyed content.
        Erased(erasure::Erased) = "erased", about Id("body.subject");
        /// The service records how long a program keeps content.
        Retention(retention::Retention) = "retention", about Id("body.subject");
        /// The service records which agreement consumers of a program have to accept.
        Agreement(agreement::Agreement) = "agreement", about Id("body.subject");
    }
    public {
        /// The service names the log, its keys and its algorithms, as entry 0.
        Genesis(genesis::Genesis) = "genesis", about Key("body.service_key.thumbprint");
        /// The service registers the policy files it decides by.
        Policy(policy_version::PolicyVersion) = "policy", about Issuer;
        /// The service enrols a member's key for a program.
        KeyEnrolled(key_event::KeyEnrolled) = "key-enrolled", about Key("body.key.thumbprint");
        /// The service replaces a key by its owner's next one.
        KeyRotated(key_event::KeyRotated) = "key-rotated", about Key("body.previous");
        /// The service revokes a key.
        KeyRevoked(key_event::KeyRevoked) = "key-revoked", about Key("body.key");
        /// The service publishes a submission's status, without reasons.
        Status(status::Status) = "status", about Id("body.subject");
        /// The service lists cleared submissions for consumers.
        Release(release::Release) = "release", about Id("body.release");
    }
}
