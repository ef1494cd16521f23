//! The two statements of an erasure: its order, and its completion.

use attestry_proof::{
    cose::Subject,
    payload::{
        Payload, Record,
        erasure::{Erased, ErasureOrdered, ErasureScope},
        fields::{Digest, Salt, SubmissionId, Timestamp},
    },
};
use attestry_store::{
    keyring::Epoch,
    ledger::{Effect, Precondition},
    legal::{ConcernedSubmission, ErasureCounts, ErasureRecord},
};

use super::erase::{Decision, KEY_BACKUPS_KEPT_DAYS};
use crate::{
    ServiceError,
    kernel::{Kernel, genesis::timestamp},
};

/// Logs an order, unless a legal hold or an earlier order stops it.
pub(super) async fn state_order(
    kernel: &Kernel,
    decision: Decision,
    target: ConcernedSubmission,
) -> Result<(), ServiceError> {
    let submission = target.submission;
    let scope = match &target.files {
        None => ErasureScope::Everything,
        Some(files) => ErasureScope::Files(files.iter().copied().map(Digest).collect()),
    };
    let body = ErasureOrdered {
        subject: SubmissionId(submission),
        case: SubmissionId(decision.case),
        scope,
        decision: Digest(decision.decision),
        approval: Digest(decision.approval),
        ordered_at: timestamp(kernel.clock.now())?,
    };
    let payload = Payload::from(Record::new(Salt(kernel.random()), body)?);
    let unstopped =
        vec![Precondition::NotHeld { submission }, Precondition::NotOrdered { submission }];
    let effect = Effect::OrderErasure { case: decision.case, target };
    let subject = Subject::Submission(submission);
    kernel.state_sealed(subject, &payload, (unstopped, vec![effect])).await.map(drop)
}

pub(super) async fn state_erased(
    kernel: &Kernel,
    order: &ErasureRecord,
    counts: ErasureCounts,
    epoch: Epoch,
) -> Result<(), ServiceError> {
    let submission = order.target.submission;
    let now = timestamp(kernel.clock.now())?;
    let until = now.unix_seconds() + KEY_BACKUPS_KEPT_DAYS * 24 * 3600;
    let body = Erased {
        subject: SubmissionId(submission),
        case: SubmissionId(order.case),
        order: Digest(order.leaf),
        keys_destroyed: counts.keys,
        objects_deleted: counts.objects,
        payloads_deleted: counts.payloads,
        key_epoch: epoch.0,
        erased_at: now,
        beyond_backups_from: Timestamp::from_unix_seconds(until).ok_or_else(|| {
            ServiceError::Malformed { what: "clock", reason: "it is beyond year 9999".into() }
        })?,
    };
    let payload = Payload::from(Record::new(Salt(kernel.random()), body)?);
    let whole = order.target.files.is_none();
    let effect = Effect::Erased { order: order.ordered, submission, whole };
    let subject = Subject::Submission(submission);
    kernel.state_sealed(subject, &payload, (vec![], vec![effect])).await.map(drop)
}
