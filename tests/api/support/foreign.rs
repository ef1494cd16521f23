//! A ledger as another program may write it: it has the required methods of the released traits, and no optional store.

use std::sync::Arc;

use attestry::store::{
    agreements::Agreements, cosignatures::Cosignatures, custodians::Custodians, ledger::*,
    legal::*, outbox::Outbox, parties::Parties, people::People, recipients::Recipients,
    releases::*, retention::Retention, search::*, sessions::Sessions, timestamps::Timestamps,
    uses::Uses, webhooks::Webhooks,
};
use attestry_proof::{
    cose::Subject,
    hash::Hash,
    key::Thumbprint,
    log::{edge::Edge, tile::TileId},
    payload::{case::CaseState, withdrawal::Purpose},
    size::{LeafIndex, TreeSize},
};
use futures_util::future::BoxFuture;
use uuid::Uuid;

type Answer<'a, T> = BoxFuture<'a, Result<T, StoreError>>;

pub struct Foreign(pub Arc<dyn Ledger>);

macro_rules! forward {
    (|$it:ident| $inner:expr; $($name:ident($($argument:ident: $type:ty),*) -> $output:ty;)+) => {$(
        fn $name<'a>(&'a self $(, $argument: $type)*) -> $output {
            let $it = self;
            $inner.$name($($argument),*)
        }
    )+};
}

impl Ledger for Foreign {
    forward! {
        |it| it.0;
        head() -> Answer<'a, Option<Head>>;
        edge() -> Answer<'a, Edge>;
        append_batch(batch: BatchId, at_ms: i64, candidates: &'a [Candidate]) -> BoxFuture<'a, Result<Appended, AppendError>>;
        find_batch(batch: BatchId) -> Answer<'a, Option<Head>>;
        batch_of(index: LeafIndex) -> Answer<'a, Option<BatchRecord>>;
        batches_after(size: TreeSize, limit: u32) -> Answer<'a, Vec<BatchRecord>>;
        find_statement(issued_at: i64, leaf: Hash) -> Answer<'a, Option<LeafIndex>>;
        entries(from: LeafIndex, count: u32) -> Answer<'a, Vec<EntryRecord>>;
        entries_about(subject: Subject, from: LeafIndex, limit: u32) -> Answer<'a, Vec<EntryRecord>>;
        last_about(subject: Subject, before: LeafIndex) -> Answer<'a, Option<EntryRecord>>;
        committed_at(indices: &'a [LeafIndex]) -> Answer<'a, Vec<Option<i64>>>;
        tile(tile: TileId) -> Answer<'a, Option<Vec<u8>>>;
        payload(index: LeafIndex) -> Answer<'a, Option<(Hash, StoredPayload)>>;
        payloads(indices: &'a [LeafIndex]) -> Answer<'a, Vec<Option<PayloadRecord>>>;
        public_payload(digest: Hash) -> Answer<'a, Option<Vec<u8>>>;
        stage_payload(submission: Uuid, digest: Hash, sealed: &'a [u8], at: i64) -> Answer<'a, ()>;
        staged_payload(submission: Uuid, digest: Hash) -> Answer<'a, Option<Vec<u8>>>;
        key(thumbprint: Thumbprint) -> Answer<'a, Option<KeyRecord>>;
        keys(from: LeafIndex, limit: u32) -> Answer<'a, Vec<KeyRecord>>;
        submission(id: Uuid) -> Answer<'a, Option<SubmissionRecord>>;
        submissions_of(owner: Thumbprint, before: LeafIndex, limit: u32) -> Answer<'a, Vec<SubmissionRecord>>;
        record_manifest(manifest: &'a ManifestRecord) -> Answer<'a, ()>;
        manifest(submission: Uuid, commitment: Hash) -> Answer<'a, Option<ManifestRecord>>;
        manifests_of(submission: Uuid) -> Answer<'a, Vec<ManifestRecord>>;
        invite(invitation: &'a Invitation) -> Answer<'a, ()>;
        open_invitation(code_digest: Hash, at: i64) -> Answer<'a, Option<Invitation>>;
        open_invitations(at: i64, after: Option<Hash>, limit: u32) -> Answer<'a, Vec<Invitation>>;
        cancel_invitation(code_digest: Hash) -> Answer<'a, bool>;
        draft(submission: Uuid) -> Answer<'a, Option<DraftRecord>>;
        touch_draft(submission: Uuid, owner: Thumbprint, at: i64, max: u32) -> Answer<'a, DraftOutcome>;
        abandon_draft(before: i64, after: Option<(i64, Uuid)>) -> Answer<'a, Option<(i64, Uuid)>>;
        clear_draft(submission: Uuid) -> Answer<'a, ()>;
        idle_uploads(at: i64, before: i64, limit: u32) -> Answer<'a, Vec<(Uuid, Hash)>>;
        drop_expired(at: i64) -> Answer<'a, ()>;
        spend_token(token_id: &'a str, expires_at: i64, now: i64) -> Answer<'a, bool>;
        policy() -> Answer<'a, Option<(Hash, u64)>>;
        custodians() -> &'a dyn Custodians;
        retention() -> &'a dyn Retention;
        outbox() -> &'a dyn Outbox;
        parties() -> &'a dyn Parties;
        people() -> &'a dyn People;
        uses() -> &'a dyn Uses;
        recipients() -> &'a dyn Recipients;
        webhooks() -> &'a dyn Webhooks;
        agreements() -> &'a dyn Agreements;
        sessions() -> &'a dyn Sessions;
        timestamps() -> &'a dyn Timestamps;
        cosignatures() -> &'a dyn Cosignatures;
        ping() -> Answer<'a, ()>;
    }

    fn legal(&self) -> &dyn Legal {
        self
    }

    fn search(&self) -> &dyn Search {
        self
    }

    fn releases(&self) -> &dyn Releases {
        self
    }
}

impl Legal for Foreign {
    forward! {
        |it| it.0.legal();
        hold(id: Uuid) -> Answer<'a, Option<HoldRecord>>;
        matters_on(submission: Uuid) -> Answer<'a, MattersOn>;
        is_holder_held(key: Thumbprint) -> Answer<'a, bool>;
        holds_in(program: &'a str, before: LeafIndex, limit: u32) -> Answer<'a, Vec<HoldRecord>>;
        case(id: Uuid) -> Answer<'a, Option<CaseRecord>>;
        case_by_link(link: Hash) -> Answer<'a, Option<CaseRecord>>;
        cases(program: Option<&'a str>, before: LeafIndex, limit: u32) -> Answer<'a, Vec<CaseRecord>>;
        cases_at(state: CaseState, after: Option<LeafIndex>, limit: u32) -> Answer<'a, Vec<CaseRecord>>;
        open_cases(program: Option<&'a str>) -> Answer<'a, Vec<OpenCase>>;
        case_outcomes(after: Option<LeafIndex>, limit: u32) -> Answer<'a, Vec<CaseOutcome>>;
        case_history(case: Uuid) -> Answer<'a, Vec<(CaseState, i64)>>;
        concerned(case: Uuid, after: Option<Uuid>, limit: u32) -> Answer<'a, Vec<ConcernedSubmission>>;
        holds_about(submission: Uuid) -> Answer<'a, Vec<Uuid>>;
        left_in(case: Uuid, free: bool, after: Option<Uuid>, limit: u32) -> Answer<'a, Vec<ConcernedSubmission>>;
        withdrawn_without_case(limit: u32) -> Answer<'a, Vec<Uuid>>;
        approvals_in(case: Uuid) -> Answer<'a, Vec<CaseApprovalRecord>>;
        erasures_pending(after: Option<LeafIndex>, limit: u32) -> Answer<'a, Vec<ErasureRecord>>;
        erasures_of(case: Uuid) -> Answer<'a, (u64, u64)>;
        erasures_journalled() -> Answer<'a, u64>;
        journalled_after(after: i64, limit: u32) -> Answer<'a, Vec<(LeafIndex, Hash)>>;
        note_journalled(orders: &'a [LeafIndex]) -> Answer<'a, ()>;
        note_counted(counts: &'a [(LeafIndex, ErasureCounts)]) -> Answer<'a, ()>;
        payloads_under(submissions: &'a [Uuid]) -> Answer<'a, Vec<u64>>;
        refuse_files(fingerprints: &'a [Hash]) -> Answer<'a, ()>;
        refused(fingerprints: &'a [Hash]) -> Answer<'a, Vec<Hash>>;
        forget_content(submissions: &'a [Uuid]) -> Answer<'a, ()>;
        settle() -> Answer<'a, ()>;
    }
}

impl Releases for Foreign {
    forward! {
        |it| it.0.releases();
        begin_release(draft: &'a ReleaseDraft, stale: i64) -> Answer<'a, ()>;
        choose_members(draft: &'a ReleaseDraft, after: Option<LeafIndex>, limit: u32) -> Answer<'a, Option<LeafIndex>>;
        leave_out(draft: Uuid, submissions: &'a [Uuid]) -> Answer<'a, ()>;
        drop_release_draft(id: Uuid) -> Answer<'a, ()>;
        release_members(release: Uuid, after: Option<Uuid>, limit: u32) -> Answer<'a, Vec<MemberRecord>>;
        release_size(release: Uuid) -> Answer<'a, (u64, u64)>;
        release(program: &'a str, version: &'a str) -> Answer<'a, Option<ReleaseRecord>>;
        releases(program: &'a str, before: LeafIndex, limit: u32) -> Answer<'a, Vec<ReleaseRecord>>;
        words(program: &'a str, between: (LeafIndex, LeafIndex), limit: u32) -> Answer<'a, Vec<WordRecord>>;
        last_words(program: &'a str, before: LeafIndex, limit: u32) -> Answer<'a, Vec<WordRecord>>;
        last_shown(release: Uuid, from: LeafIndex, service: Thumbprint) -> Answer<'a, Option<LeafIndex>>;
        last_release(program: &'a str, purpose: Purpose) -> Answer<'a, Option<ReleaseRecord>>;
    }
}

impl Search for Foreign {
    forward! {
        |it| it.0.search();
        progress() -> Answer<'a, Option<Progress>>;
        keep(terms: &'a [(Term, Uuid)]) -> Answer<'a, ()>;
        note_progress(progress: Progress) -> Answer<'a, ()>;
        find(terms: &'a [Term], after: Option<Uuid>, limit: u32) -> Answer<'a, Vec<Uuid>>;
        forget(submissions: &'a [Uuid]) -> Answer<'a, ()>;
        begin_again() -> Answer<'a, ()>;
    }
}
