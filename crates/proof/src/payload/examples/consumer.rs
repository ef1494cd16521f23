//! What consumers say.

use super::{digest, envelope, key, read, tool};
use crate::payload::{
    agreement::{Agreement, AgreementAccepted},
    consumer::{
        Leftover, PurgeConfirmed, ReleaseReceived, Remains, Removed, RunKind, Use, UsedMembers,
    },
    fields::{KeyId, MatterId},
};

fn release() -> MatterId {
    read("7a2e9c14-58d0-8b31-a6f7-0c94be1d5f23")
}

pub fn release_received() -> ReleaseReceived {
    ReleaseReceived {
        release: release(),
        stated: digest(0x60),
        members: 61,
        files: 162,
        as_of: 1_063,
        verifier: tool(),
    }
}

pub fn purge_confirmed() -> PurgeConfirmed {
    PurgeConfirmed {
        release: release(),
        stated: digest(0x60),
        case: Some(read("5f0d7e9a-33c1-8a44-9b12-77a0c4f0e1d2")),
        removed: Removed::Submissions(vec![envelope().subject]),
        copies: Leftover::Gone,
        backups: Leftover::Remains(Remains {
            what: read("Nightly backups of the storage"),
            why: read("They cannot be changed, and expire by themselves."),
            until: Some(read("2026-06-01")),
        }),
        derived: Leftover::None,
        purged_at: read("2026-05-02T16:00:00Z"),
    }
}

pub fn run() -> Use {
    Use {
        release: release(),
        stated: digest(0x60),
        run: read("eval/2026-04-30 #7"),
        kind: RunKind::Evaluation,
        model: read("Finch 2 (preview)"),
        used_at: read("2026-04-30T22:15:00Z"),
        results: Some(digest(0x64)),
        members: UsedMembers::Only(vec![envelope().subject]),
    }
}

pub fn agreement() -> Agreement {
    Agreement {
        subject: read("0c1d7e9a-33c1-8a44-9b12-77a0c4f0e1d2"),
        program: read("pilot"),
        version: 65,
        recipient: None,
        text: Some(digest(0x66)),
        by: KeyId(key(7).thumbprint()),
        set_at: read("2026-04-06T08:00:00Z"),
    }
}

pub fn agreement_accepted() -> AgreementAccepted {
    let Agreement { subject, program, version, .. } = agreement();
    AgreementAccepted { subject, program, version, text: digest(0x66) }
}
