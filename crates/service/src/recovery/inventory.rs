//! Everything that the ledger stores, and what a restore does about its changes since the backup. The output of `restore`
//! and the notice to legal officers come from this list. A test fails for a table or type of entry that it lacks.

use attestry_proof::payload::succession::Succession;

use crate::kernel::safeguards::check::loses_entries;

/// What becomes of a change that the restored data lacks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    /// It is lost, and may have been a restriction.
    Check,
    /// It is lost, which permits nothing.
    Lost,
    /// The restore repeats it, or has no need to.
    Handled,
}

/// A kind of thing that the service stores.
#[derive(Debug)]
pub struct Kind {
    /// What a restore does about it.
    pub fate: Fate,
    /// Its name, for operators and legal officers.
    pub name: &'static str,
    /// Its tables and its columns of `programs`, separated by spaces.
    pub tables: &'static str,
    /// Its types of statements and typed records, separated by spaces. Without any, it changes while the log does not.
    pub entries: &'static str,
}

/// What a restore may have lost, restrictions first. `succession` is the one that it logged.
#[must_use]
pub fn may_be_lost(succession: Option<&Succession>) -> Vec<&'static Kind> {
    let are_entries_lost = succession.is_some_and(loses_entries);
    let is_at_risk =
        |kind: &&Kind| kind.fate != Fate::Handled && (are_entries_lost || kind.entries.is_empty());
    KINDS.iter().filter(is_at_risk).collect()
}

/// Every kind.
pub static KINDS: &[Kind] = &[
    Kind {
        fate: Fate::Check,
        name: "Data use agreements, and their acceptances",
        tables: "agreements acceptances",
        entries: "agreement agreement-accepted",
    },
    Kind {
        fate: Fate::Check,
        name: "Retention periods",
        tables: "programs.retention_days programs.retention_look",
        entries: "retention",
    },
    Kind {
        fate: Fate::Check,
        name: "Takedown notices and cases, with their steps, counter-notices, deadlines, deletion requests, \
            certificates and replies",
        tables: "cases case_answers case_approvals case_duplicates case_extensions case_history case_leads \
            case_links case_marks case_recipients case_spans case_submissions counter_notices \
            deferred_copies notice_alerts notice_routes recipient_notices spared_releases unanswered_cases \
            unstated_files",
        entries: "case-opened case-moved case-answer case-searched case-step case-approval case-extension \
            counter-notice case",
    },
    Kind {
        fate: Fate::Check,
        name: "Scans, reviews, waivers and clearance decisions, including those that blocked a submission",
        tables: "clearances flagged_files review_claims",
        entries: "scan review clearance status statement",
    },
    Kind {
        fate: Fate::Check,
        name: "Changes to the policy bundle",
        tables: "policy_files policy_versions",
        entries: "policy",
    },
    Kind {
        fate: Fate::Check,
        name: "Replacements of lost keys, and their approvals",
        tables: "key_approvals",
        entries: "key-approval",
    },
    Kind {
        fate: Fate::Lost,
        name: "New passkeys, passphrases and webhooks. Those that were removed or replaced stay ended, unless the journal \
            is lost",
        tables: "wrapped_keys webhooks",
        entries: "",
    },
    Kind {
        fate: Fate::Lost,
        name: "Submissions and amendments, with their files and attestations",
        tables: "submissions manifests files file_notes",
        entries: "manifest own-work nda-check redaction-check task-authority effort end-client second-reading \
            approval",
    },
    Kind {
        fate: Fate::Lost,
        name: "Releases that no one downloaded",
        tables: "releases release_members",
        entries: "release",
    },
    Kind {
        fate: Fate::Lost,
        name: "Consumers' receipts, reports of use and confirmations of deletion",
        tables: "arrivals uses used_members release_purges",
        entries: "release-received use purge-confirmed",
    },
    Kind {
        fate: Fate::Lost,
        name: "Custodians' acknowledgments of legal holds",
        tables: "hold_custodians custodian_letters",
        entries: "hold-acknowledged",
    },
    Kind {
        fate: Fate::Lost,
        name: "Records of who viewed or exported content",
        tables: "",
        entries: "access",
    },
    Kind {
        fate: Fate::Lost,
        name: "Records of who changed a program's settings",
        tables: "",
        entries: "setting",
    },
    Kind {
        fate: Fate::Lost,
        name: "Raises of the format version",
        tables: "log_format",
        entries: "format-raised",
    },
    Kind {
        fate: Fate::Lost,
        name: "Drafts and unfinished uploads",
        tables: "drafts staged_payloads uploads parts portal_drafts portal_events",
        entries: "",
    },
    Kind {
        fate: Fate::Lost,
        name: "New programs, changed titles, and the relaxing of a program's rule for original files or \
            undecided items",
        tables: "programs programs.name programs.id programs.clearance_policy programs.allowed_risk \
            programs.profile programs.opened_at",
        entries: "",
    },
    Kind {
        fate: Fate::Lost,
        name: "Members' new names and addresses, and their links to single sign-on and portal accounts",
        tables: "persons identities address_claims provider_sign_ins",
        entries: "",
    },
    Kind {
        fate: Fate::Lost,
        name: "Requests for approval or for a new key. Restoring a backup also ends the older ones",
        tables: "approval_requests request_signatures recoveries",
        entries: "",
    },
    Kind {
        fate: Fate::Lost,
        name: "E-mails and webhook calls that were not sent yet. Others may be sent twice",
        tables: "outbox failed_mail status_notices",
        entries: "",
    },
    Kind {
        fate: Fate::Lost,
        name: "Timestamps, witnesses' cosignatures, and records of their conflicts",
        tables: "timestamps cosignatures witness_conflicts",
        entries: "",
    },
    Kind {
        fate: Fate::Handled,
        name: "What the journals have, including dual control, exclusions and suspended keys",
        tables: "signing_keys holds held_submissions preservation_intents erasures refused_files banned_marks \
            release_downloads lost_releases programs.allows_originals programs.requires_decisions \
            programs.requires_approval",
        entries: "withdrawal hold hold-release erasure-ordered erased key-enrolled key-rotated key-revoked \
            organizations",
    },
    Kind {
        fate: Fate::Handled,
        name: "What every restore ends",
        tables: "sessions invitations invitation_routes account_links service_accounts",
        entries: "",
    },
    Kind {
        fate: Fate::Handled,
        name: "The log itself, and the service's bookkeeping",
        tables: "entries payloads batches head tiles newest_pack status_checks client_versions unconverted \
            deliveries delivered_members answer_counts file_deletions replica_journals replica_queue replica_state",
        entries: "genesis",
    },
];
