//! What the service does with a ledger that lacks a store.
//!
//! A method answers from the ledger's required methods if it can. Otherwise it is listed under `empty!` or `refuse!`.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
    sync::Arc,
};

use attestry_proof::{
    format::FormatVersion,
    hash::Hash,
    key::Thumbprint,
    payload::{governance::LinkRoute, withdrawal::Purpose},
    size::LeafIndex,
};
use futures_util::{
    FutureExt as _, TryFutureExt as _,
    future::{err, ok},
};
use uuid::Uuid;

use crate::{
    clearance::{claims::*, duplicates::*, notes::*},
    confidential::*,
    error::MissingStore,
    format::Formats,
    identity::{accounts::*, directory::*, governance::*, people::PersonRecord, sign_ins::*},
    ledger::{Invitation, KeyRecord, Ledger, Role, Roles},
    legal::{
        CaseRecord, HoldRecord,
        coverage::Coverage,
        inventory::*,
        persons::*,
        recipients::RecipientRecord,
        scope::{self, Scope},
        search::*,
    },
    notifications::outbox::NewMessage,
    portal::*,
    releases::{
        ReleaseDraft, counts::*, deferrals::*, lost::LostReleases, notices::*, overview::*,
        recalls::*,
    },
    usage::Usage,
};

/// A position after every entry.
const END: LeafIndex = LeafIndex(i64::MAX as u64);

/// Methods that find nothing, because nothing can have been stored, and methods whose records the service can do without.
macro_rules! empty {
    ($($name:ident($($argument:ty),*) -> $output:ty;)+) => {$(
        fn $name<'a>(&'a self $(, _: $argument)*) -> Answer<'a, $output> {
            ok(<$output>::default()).boxed()
        }
    )+};
}

/// Methods that fail, and name the store that they need.
macro_rules! refuse {
    ($store:literal; $($name:ident($($argument:ty),*) -> $output:ty;)+) => {$(
        fn $name<'a>(&'a self $(, _: $argument)*) -> Answer<'a, $output> {
            err(MissingStore($store).into()).boxed()
        }
    )+};
}

/// Stands in for every store that a ledger lacks.
pub(super) struct Fallback(pub(super) Arc<dyn Ledger>);

impl Fallback {
    fn keys_in<'a>(&'a self, program: &'a str) -> Answer<'a, Vec<KeyRecord>> {
        self.0.people().keys_in(program, LeafIndex(0), u32::MAX)
    }
}

impl Confidential for Fallback {
    empty! {
        claim(&'a Claim) -> bool;
        claims(u64, u32) -> Vec<(u64, Claim)>;
        unconverted(u32) -> Vec<Unconverted>;
    }

    refuse! {
        "encrypted columns";
        convert(&'a [Converted]) -> ();
    }

    fn use_cipher(&self, _: Arc<dyn ColumnCipher>) {}
}

impl Formats for Fallback {
    empty! {
        note_client(&'a str, i64, i64) -> ();
        clients_since(i64) -> Vec<(String, i64)>;
    }

    refuse! {
        "the format version";
        set_format_version(FormatVersion) -> ();
    }

    fn format_version(&self) -> Answer<'_, FormatVersion> {
        ok(FormatVersion::LATEST).boxed()
    }
}

impl Usage for Fallback {
    empty! {
        bytes_of_holder(Thumbprint) -> u64;
        bytes_of_account(Uuid) -> u64;
        waiting_drafts(Uuid) -> u64;
    }
}

impl Directory for Fallback {
    empty! {
        profiles_among(&'a [Uuid]) -> Vec<SealedPerson>;
        used_invitation(Thumbprint, Option<Uuid>) -> Option<UsedInvitation>;
    }

    refuse! {
        "lists of people";
        persons_at(&'a [Hash]) -> Vec<(Hash, Uuid)>;
        add_claims(&'a [Claim]) -> ();
        add_persons(&'a [PersonRecord]) -> ();
        set_external_ids(&'a [(Uuid, Vec<u8>)]) -> ();
        invite_all(&'a str, &'a [(Invitation, Option<NewMessage>)], Option<i64>) -> Vec<Uuid>;
        stages(&'a str) -> Vec<(Thumbprint, Stages)>;
        backlog(&'a str, i64) -> Vec<Backlog>;
    }

    fn keys<'a>(&'a self, program: &'a str) -> Answer<'a, Vec<ListedKey>> {
        Box::pin(async move {
            let keys = self.keys_in(program).await?;
            let times =
                self.0.committed_at(&Vec::from_iter(keys.iter().map(|it| it.enrolled))).await?;
            let listed = keys.into_iter().zip(times).map(|(key, at_ms)| ListedKey {
                thumbprint: key.key.thumbprint(),
                person: key.person,
                is_revoked: key.revoked.is_some(),
                roles: key.roles,
                enrolled_at: at_ms.unwrap_or_default() / 1000,
            });
            Ok(listed.collect())
        })
    }

    fn persons<'a>(&'a self, program: &'a str) -> Answer<'a, Vec<SealedPerson>> {
        Box::pin(async move {
            let (members, invited) =
                (self.keys_in(program).await?, self.unused_invitations(program).await?);
            let ids = members
                .iter()
                .map(|it| it.person)
                .chain(invited.iter().map(|it| it.invitation.person));
            let mut persons = Vec::new();
            for id in BTreeSet::from_iter(ids.flatten()) {
                let profile = self.0.people().person(id).await?.and_then(|it| it.profile);
                persons.extend(profile.map(|profile| SealedPerson {
                    id,
                    profile,
                    external_id: None,
                }));
            }
            Ok(persons)
        })
    }

    fn unused_invitations<'a>(&'a self, program: &'a str) -> Answer<'a, Vec<UnusedInvitation>> {
        Box::pin(async move {
            let mut open = self.0.open_invitations(0, None, u32::MAX).await?;
            open.retain(|it| it.program == program);
            open.sort_by_key(|it| it.expires_at);
            let unused = |invitation| UnusedInvitation {
                invitation,
                has_lapsed: false,
                is_undelivered: false,
            };
            Ok(open.into_iter().map(unused).collect())
        })
    }

    fn owners_among<'a>(&'a self, submissions: &'a [Uuid]) -> Answer<'a, Vec<Thumbprint>> {
        let records = self.0.people().submissions_among(submissions);
        records.map_ok(|records| records.iter().map(|it| it.owner).collect()).boxed()
    }
}

impl Accounts for Fallback {
    empty! {
        wrapped_key(Hash) -> Option<WrappedKeyRecord>;
        wrapped_keys_of(Thumbprint) -> Vec<WrappedKeyRecord>;
        remove_wrapped_key(Thumbprint, Hash) -> bool;
        open_link(Hash, i64) -> Option<LinkRecord>;
        spend_link(Hash, i64) -> bool;
        end_links() -> ();
        recoveries(i64) -> Vec<RecoveryRecord>;
        approved_recoveries(i64) -> Vec<RecoveryRecord>;
        remove_recovery(Thumbprint, Thumbprint) -> bool;
    }

    refuse! {
        "wrapped keys and recovery requests";
        put_wrapped_key(&'a WrappedKeyRecord, u32) -> bool;
        add_link(LinkRecord, u32) -> bool;
        put_recovery(RecoveryRecord) -> ();
    }
}

impl SignIns for Fallback {
    empty! {
        record_sign_in(Uuid, &'a BTreeMap<String, Roles>, i64) -> ();
        last_sign_in(Uuid, &'a str) -> Option<SignIn>;
    }
}

impl Governance for Fallback {
    empty! {
        requests(&'a str, i64) -> Vec<ApprovalRequest>;
        remove_request(Hash) -> ();
        signatures(Hash) -> Vec<(Thumbprint, String)>;
        route(Hash) -> Option<LinkRoute>;
        end_recoveries(Uuid) -> ();
    }

    refuse! {
        "approvals";
        add_request(&'a ApprovalRequest, i64) -> ();
        add_signature(Hash, Thumbprint, &'a str) -> ();
        set_routes(&'a [Hash], LinkRoute) -> ();
        end_shown_links(&'a str) -> ();
    }
}

impl Portal for Fallback {
    empty! {
        accounts_in(&'a str) -> Vec<AccountRecord>;
        account_with(Hash) -> Option<AccountRecord>;
        revoke_accounts(Option<Uuid>) -> ();
        issuer_of(Uuid) -> Option<Thumbprint>;
        invitations_to(Uuid) -> Vec<Hash>;
        portal_draft(Uuid) -> Option<PortalDraft>;
        drafts(Drafts<'a>, Option<Uuid>, u32) -> Vec<PortalDraft>;
        drafts_touched(Range<LeafIndex>) -> Vec<Uuid>;
        clear_content(Uuid) -> ();
        event_position() -> Option<(i64, LeafIndex)>;
        events(Uuid, i64, u32) -> Vec<EventRecord>;
    }

    refuse! {
        "service accounts";
        put_account(&'a AccountRecord, Thumbprint, u64) -> ();
        inviter_for(Uuid, i64) -> (Thumbprint, u64);
        add_draft(&'a PortalDraft) -> bool;
        change_draft(Uuid, Uuid, &'a [u8]) -> bool;
        add_events(&'a [NewEvent], LeafIndex) -> ();
    }
}

impl FileNotes for Fallback {
    empty! {
        add_notes(Uuid, &'a [SealedNote]) -> ();
        notes(Uuid) -> Vec<SealedNote>;
        requires_decisions(&'a str) -> bool;
        requires_approval(&'a str) -> bool;
        accepted_and_uncleared(&'a str) -> Vec<Uuid>;
    }

    refuse! {
        "notes on files";
        set_requires_decisions(&'a str, bool) -> bool;
        set_requires_approval(&'a str, bool) -> bool;
    }
}

impl ReviewClaims for Fallback {
    empty! {
        release_review(Uuid, Thumbprint, i64) -> ();
        unclaimed(&'a str, Thumbprint, i64, LeafIndex, u32) -> Vec<(Uuid, LeafIndex)>;
        review_claims(i64) -> Vec<(Uuid, Thumbprint)>;
    }

    fn claim_review(&self, _: Uuid, claim: ReviewClaim, _: i64) -> Answer<'_, ReviewClaim> {
        ok(claim).boxed()
    }
}

impl Duplicates for Fallback {
    empty! {
        holders(Uuid, &'a [Term], u32) -> Vec<(Uuid, Term)>;
        flag(&'a [FlaggedFile]) -> Vec<Uuid>;
        unflag(&'a [FlaggedFile]) -> Vec<Uuid>;
        flagged(Uuid) -> Vec<FlaggedFile>;
        flagged_for(Uuid) -> Vec<FlaggedFile>;
        decide_again(Uuid) -> ();
        ban_texts(&'a [TextBan]) -> ();
        has_text_bans() -> bool;
        banned_marks(&'a [i64]) -> Vec<BannedMark>;
    }

    refuse! {
        "bans";
        erased_from(Hash) -> Vec<Uuid>;
        lift(Hash, &'a [FlaggedFile]) -> Vec<Uuid>;
    }

    fn ban<'a>(&'a self, _: Uuid, fingerprints: &'a [Hash]) -> Answer<'a, ()> {
        self.0.legal().refuse_files(fingerprints)
    }

    fn bans<'a>(&'a self, fingerprints: &'a [Hash]) -> Answer<'a, Vec<Ban>> {
        let ban = |fingerprint| Ban { fingerprint, case: None };
        self.0
            .legal()
            .refused(fingerprints)
            .map_ok(move |all| all.into_iter().map(ban).collect())
            .boxed()
    }
}

impl Texts for Fallback {
    empty! {
        note_due(Uuid) -> ();
        due(u32) -> Vec<DueText>;
        count_due() -> u64;
        keep_texts(&'a [(DueText, TextTerms)]) -> ();
        reread(&'a [Uuid]) -> ();
        sketches_of(Uuid, &'a [u64]) -> Vec<FileSketch>;
        sketches_with(&'a [u64], u32) -> Vec<(Uuid, FileSketch)>;
        unread(Option<&'a str>, u32) -> UnreadTexts;
        with_phrase(&'a [Uuid], &'a (dyn Fn(&[u8]) -> bool + Sync)) -> Vec<Uuid>;
    }

    fn has_order_of_search(&self) -> bool {
        false
    }

    /// Orders `also` by ID. The service passes no terms.
    fn find_with<'a>(
        &'a self,
        _: &'a [Term],
        also: &'a [Uuid],
        after: Option<Uuid>,
        limit: u32,
    ) -> Answer<'a, Vec<Uuid>> {
        let found = BTreeSet::from_iter(also.iter().copied().filter(|id| Some(*id) > after));
        ok(found.into_iter().take(limit as usize).collect()).boxed()
    }
}

impl Attempts for Fallback {
    empty! {
        begin((Uuid, Term), i64) -> Attempt;
        end((Uuid, Term), Option<&'static str>) -> ();
        abandon(i64) -> ();
        failures(Uuid) -> Vec<(Term, String)>;
        all_failed() -> Vec<(Uuid, Term)>;
        reset(&'a [Uuid]) -> ();
        note_late(Uuid) -> ();
        late() -> Vec<DueText>;
        note_compared(DueText) -> ();
    }
}

impl Scope for Fallback {
    empty! {
        claims() -> Vec<scope::Claim>;
        last_case_step() -> Option<LeafIndex>;
        erasure_stages(Uuid) -> [u64; 5];
        disputed() -> Vec<Uuid>;
        blocked_among(&'a [Uuid]) -> Vec<Uuid>;
        released_lists(Uuid) -> Vec<(Uuid, [Hash; 2])>;
        spare((Uuid, Hash), Uuid, &'a [Uuid]) -> ();
        ids_like(Uuid) -> Vec<Uuid>;
        record_delivery(&'a scope::DeliveryPage) -> ();
        forget_incomplete_deliveries(i64) -> ();
        deliveries(Uuid) -> std::collections::BTreeMap<LeafIndex, scope::Delivery>;
        referrals() -> Vec<scope::Referral>;
        set_unanswered(Uuid, bool) -> ();
        closed_unanswered() -> Vec<Uuid>;
    }
}

impl Coverage for Fallback {
    empty! {
        listing_holds() -> Vec<HoldRecord>;
        later_matches(Uuid) -> Vec<Uuid>;
        matched_at(Uuid, Uuid) -> Option<LeafIndex>;
    }

    refuse! {
        "later matches of legal holds";
        add_match(Uuid, Uuid, LeafIndex) -> ();
    }

    fn covered(&self, hold: Uuid, limit: u32) -> Answer<'_, Vec<Uuid>> {
        Box::pin(async move {
            let (people, mut covered) = (self.0.people(), Vec::new());
            for program in people.programs("", u32::MAX).await? {
                let all = LeafIndex(0)..END;
                for it in people.submissions_at(&program.name, None, all, u32::MAX).await? {
                    let holds = self.0.legal().holds_about(it.id).await?;
                    covered.extend(holds.contains(&hold).then_some(it.id));
                }
            }
            covered.truncate(limit as usize);
            Ok(covered)
        })
    }
}

impl Persons for Fallback {
    empty! {
        disputes_of(Thumbprint) -> Vec<Dispute>;
        revocations_due(u32) -> Vec<Thumbprint>;
        note_revocation_handled(Thumbprint) -> ();
        accepted_by_revoked(&'a str, LeafIndex, u32) -> Vec<Uuid>;
    }

    fn work_of<'a>(
        &'a self,
        key: Thumbprint,
        program: Option<&'a str>,
        limit: u32,
    ) -> Answer<'a, Vec<Uuid>> {
        Box::pin(async move {
            let mut work = self.0.submissions_of(key, END, limit).await?;
            work.retain(|it| {
                it.lifecycle().has_content() && program.is_none_or(|only| only == it.program)
            });
            Ok(work.iter().map(|it| it.id).collect())
        })
    }
}

impl Inventory for Fallback {
    empty! {
        items() -> Vec<ItemRecord>;
        unreviewed_attachment_bytes() -> u64;
        drafts_under(Uuid) -> Vec<Uuid>;
        draft_erasures(Uuid) -> Vec<(Uuid, Uuid, bool)>;
        withdrawal_cases(Uuid) -> Vec<CaseRecord>;
        note_no_case_due(Uuid, LeafIndex) -> bool;
    }

    refuse! {
        "the inventory";
        count_submissions(Option<&'a str>) -> u64;
    }
}

impl Notices for Fallback {
    empty! {
        programs_in_use() -> Vec<String>;
        unrouted(Hash, LeafIndex, u32) -> Vec<CaseRecord>;
        route(&'a NoticeRoute, &'a [(Thumbprint, NewMessage)]) -> ();
        alerts() -> Vec<Alert>;
        note_alerts(&'a [Alert], Option<NewMessage>) -> ();
        routed_to(&'a str, LeafIndex, u32) -> Vec<CaseRecord>;
        unhandled(Option<&'a str>) -> u32;
        add_leads(Uuid, &'a [Hash]) -> ();
        is_lead(Hash) -> bool;
    }

    /// Only the staff of `operations` handle notices, because no referral can be stored.
    fn staff(&self) -> Answer<'_, Vec<Thumbprint>> {
        let is_staff = |it: &KeyRecord| {
            it.revoked.is_none()
                && (it.roles.contains(Role::Legal) || it.roles.contains(Role::Admin))
        };
        let staff = move |keys: Vec<KeyRecord>| {
            keys.into_iter().filter(is_staff).map(|it| it.key.thumbprint()).collect()
        };
        self.keys_in("operations").map_ok(staff).boxed()
    }
}

impl Recalls for Fallback {
    empty! {
        released_for(Uuid) -> Vec<ReleasedFor>;
        status_before(Uuid, LeafIndex) -> Option<Vec<u8>>;
        status_checks(u32) -> Vec<(i64, Uuid)>;
        note_checked(&'a [i64]) -> ();
        unnotified(u32) -> Option<Unnotified>;
        note_notified((LeafIndex, LeafIndex), &'a [NewMessage]) -> ();
    }
}

impl Deferrals for Fallback {
    empty! {
        hold_changes() -> (i64, i64);
        is_spared(OldVersion) -> bool;
        held_versions() -> Vec<OldVersion>;
        deferred() -> Vec<OldVersion>;
        note_deferred(&'a [OldVersion], &'a [OldVersion], &'a [NewMessage]) -> ();
    }
}

impl LostReleases for Fallback {
    empty! {
        payload(Uuid) -> Option<Vec<u8>>;
    }

    refuse! {
        "lost releases";
        prepare(&'a ReleaseDraft, (Hash, &'a [u8]), &'a [Uuid]) -> ();
    }

    /// True, so that nothing is journaled for a release that could not be restored.
    fn is_downloaded(&self, _: Uuid) -> Answer<'_, bool> {
        ok(true).boxed()
    }
}

impl AnswerCounts for Fallback {
    empty! {
        uncounted_release(Option<&'a str>) -> Option<crate::releases::ReleaseRecord>;
    }

    refuse! {
        "training-data summaries";
        counts(&'a str) -> Vec<StoredCounts>;
        keep_counts(Uuid, &'a StoredCounts) -> ();
    }
}

impl Overview for Fallback {
    empty! {
        deliveries(Thumbprint, u32) -> Vec<Delivery>;
    }

    refuse! {
        "previews of releases";
        candidates(&'a str, Purpose, Option<LeafIndex>, u32) -> Vec<ReleaseCandidate>;
    }

    fn unconfirmed<'a>(
        &'a self,
        request: &'a RecipientRecord,
        limit: u32,
    ) -> Answer<'a, Vec<Uuid>> {
        self.requested(request, limit)
    }

    fn requested<'a>(&'a self, request: &'a RecipientRecord, limit: u32) -> Answer<'a, Vec<Uuid>> {
        self.0.recipients().concerned_in(request.case, request.release.id, limit)
    }
}
