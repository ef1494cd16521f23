//! The methods of [`Service`] that forward to the legal domain, where each is documented.

use std::{collections::BTreeMap, sync::Arc};

use attestry_log::Logged;
use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    payload::{
        case::{Concerned, Means},
        fields::Date,
        hold::HoldScope,
        key_event::RevocationReason,
        text::Passage,
    },
    size::LeafIndex,
};
use attestry_store::{ledger::KeyRecord, legal::CaseRecord, notifications::outbox::MessageRecord};
use chrono::{DateTime, Utc};
use futures_util::future::BoxFuture;
use uuid::Uuid;

use super::{
    cases::{
        Answer, Arrival, AttachedFile, CaseOnBoard, CaseTold, FieldFault, FollowedCase, FormField,
        NextStep, Notice, NoticeForm, NoticeReceived, OwnCase, PublicCase, StepTold, YearOfCases,
    },
    holds::{HoldTold, Holds},
    recipients::{RecipientTold, Removal, SeenTo},
    retention::RetentionTold,
    search::{ContentSearched, LookedFor, Searched},
};
use crate::{
    Service, ServiceError,
    kernel::{access::Stated, setback},
    releases::uses::UseTold,
};

delegate_detailed! {
    to legal;

    async fn found_to_hold(
        &'a self,
        officer: &'a KeyRecord,
        query: Passage,
        looked_for: LookedFor,
        stated: &'a Stated,
    ) -> HoldScope;
    async fn enter_notice(
        &'a self,
        officer: &'a KeyRecord,
        notice: &'a Notice,
        arrival: Arrival,
        link_base: &'a str,
    ) -> NoticeReceived;
    async fn open_case_for(
        &'a self,
        officer: &'a KeyRecord,
        ground: &'a str,
        received: &'a str,
        means_and_arrived_on: (Option<Means>, Option<Date>),
    ) -> Uuid;
    async fn search_content(
        &'a self,
        officer: &'a KeyRecord,
        looked_for: &'a LookedFor,
        example: Option<&'a crate::intake::sketch::Sketch>,
        stated: &'a Stated,
    ) -> ContentSearched;
    async fn search_sealed(
        &'a self,
        officer: &'a KeyRecord,
        looked_for: &'a LookedFor,
        stated: &'a Stated,
    ) -> Searched;
}

delegate! {
    to legal;

    async fn attach_by_link(
        &'a self,
        secret: &'a str,
        name: &'a str,
        bytes: Vec<u8>,
    ) -> Result<FollowedCase, ServiceError>;
    async fn attached_file(
        &'a self,
        caller: &'a KeyRecord,
        case: Uuid,
        sha256: Hash,
    ) -> Result<AttachedFile, ServiceError>;
    async fn case_by_link(&'a self, secret: &'a str) -> Result<FollowedCase, ServiceError>;
    async fn require_link(&'a self, secret: &'a str) -> Result<(), ServiceError>;
    async fn answer_by_link(
        &'a self,
        secret: &'a str,
        answer: &'a Answer,
    ) -> Result<FollowedCase, ServiceError>;
    async fn follow_cases(&'a self) -> Result<(), ServiceError>;
    async fn link_to_pass_on(
        &'a self,
        caller: &'a KeyRecord,
        case: Uuid,
    ) -> Result<Option<String>, ServiceError>;
    async fn keep_list(
        &'a self,
        caller: &'a KeyRecord,
        case: Uuid,
        bytes: Vec<u8>,
    ) -> Result<Concerned, ServiceError>;
    async fn told_in_case(
        &'a self,
        caller: &'a KeyRecord,
        case: Uuid,
    ) -> Result<Vec<StepTold>, ServiceError>;
    async fn next_steps(
        &'a self,
        caller: &'a KeyRecord,
        case: Uuid,
    ) -> Result<Vec<NextStep>, ServiceError>;
    async fn take_notice(
        &'a self,
        notice: &'a Notice,
        link_base: &'a str,
    ) -> Result<NoticeReceived, ServiceError>;
    async fn messages_about_case(
        &'a self,
        caller: &'a KeyRecord,
        case: Uuid,
    ) -> Result<Vec<MessageRecord>, ServiceError>;
    async fn resend_about_case(
        &'a self,
        caller: &'a KeyRecord,
        case: Uuid,
    ) -> Result<Vec<MessageRecord>, ServiceError>;
    async fn uses_in_case(
        &'a self,
        caller: &'a KeyRecord,
        case: Uuid,
        before: LeafIndex,
    ) -> Result<Vec<UseTold>, ServiceError>;
    async fn cases_about(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
    ) -> Result<Vec<OwnCase>, ServiceError>;
    async fn case(&'a self, caller: &'a KeyRecord, case: Uuid) -> Result<CaseTold, ServiceError>;
    async fn cases(
        &'a self,
        caller: &'a KeyRecord,
        before: LeafIndex,
    ) -> Result<Vec<CaseRecord>, ServiceError>;
    async fn board_of_cases(
        &'a self,
        caller: &'a KeyRecord,
        before: LeafIndex,
    ) -> Result<Vec<CaseOnBoard>, ServiceError>;
    async fn open_cases(
        &'a self,
        caller: &'a KeyRecord,
        from: usize,
    ) -> Result<(Vec<CaseOnBoard>, bool), ServiceError>;
    async fn public_cases(&'a self, before: LeafIndex) -> Result<Vec<PublicCase>, ServiceError>;
    async fn destroy_unstated(&'a self) -> Result<(), ServiceError>;
    async fn years_of_cases(&'a self) -> Result<Arc<Vec<YearOfCases>>, ServiceError>;
    async fn remind_custodians(&'a self) -> Result<(), ServiceError>;
    async fn erase_due(&'a self) -> Result<u64, ServiceError>;
    async fn refuse_erased_here(
        &'a self,
        submission: Uuid,
        files: &'a [Hash],
    ) -> Result<(), ServiceError>;
    async fn take_back_erased(
        &'a self,
        submission: Uuid,
        files: &'a [Hash],
    ) -> Result<(), ServiceError>;
    async fn refuse_erased(&'a self, files: &'a [Hash]) -> Result<(), ServiceError>;
    async fn replay_journal(&'a self) -> Result<u64, ServiceError>;
    async fn hold(&'a self, caller: &'a KeyRecord, id: Uuid) -> Result<HoldTold, ServiceError>;
    async fn holds(
        &'a self,
        caller: &'a KeyRecord,
        which: Holds,
        before: LeafIndex,
    ) -> Result<Vec<HoldTold>, ServiceError>;
    async fn forget_member(
        &'a self,
        caller: &'a KeyRecord,
        key: Thumbprint,
    ) -> Result<(), ServiceError>;
    async fn escalate_recipient(
        &'a self,
        caller: &'a KeyRecord,
        case_and_recipient: (Uuid, Thumbprint),
        seen_to: &'a SeenTo<'a>,
    ) -> Result<Vec<RecipientTold>, ServiceError>;
    async fn removals(&'a self, caller: &'a KeyRecord) -> Result<Vec<Removal>, ServiceError>;
    async fn acknowledge_removal(
        &'a self,
        caller: &'a KeyRecord,
        case: Uuid,
    ) -> Result<Vec<Removal>, ServiceError>;
    async fn record_downloads(&'a self) -> Result<(), ServiceError>;
    async fn coming_due(
        &'a self,
        caller: &'a KeyRecord,
        program: &'a str,
        after: Option<Uuid>,
        limit: u32,
    ) -> Result<RetentionTold, ServiceError>;
    async fn open_retention_cases(&'a self) -> Result<(), ServiceError>;
    async fn follow_log(&'a self) -> Result<bool, ServiceError>;
}

impl Service {
    /// Revokes a key from the next entry on. What it signed stays valid, but misuse suspends its holder's work.
    ///
    /// # Errors
    /// [`ServiceError::UnknownKey`], [`ServiceError::RevokedKey`], [`ServiceError::Forbidden`],
    /// [`ServiceError::LastAdmin`] or a failing log.
    pub fn revoke<'a>(
        &'a self,
        caller: &'a KeyRecord,
        thumbprint: Thumbprint,
        reason: RevocationReason,
        effective_at: Option<DateTime<Utc>>,
    ) -> BoxFuture<'a, Result<Logged, ServiceError>> {
        Box::pin(async move {
            let logged = self.identity.revoke(caller, thumbprint, reason, effective_at).await?;
            let others = match reason {
                RevocationReason::Misuse => {
                    Box::pin(self.legal.revoke_other_keys(caller, thumbprint)).await
                }
                _ => Ok(()),
            };
            // The key is revoked whatever happens here; a job finishes what fails.
            if reason == RevocationReason::Misuse
                && let Err(error) = Box::pin(self.legal.follow_revocations()).await
            {
                setback::note("work could not be suspended after a revocation", &error);
            }
            others.map(|()| logged)
        })
    }

    /// Checks the day on which a counter-notice arrived, before an officer signs it.
    ///
    /// # Errors
    /// [`ServiceError::Malformed`] for a day in the future or before the case.
    #[doc(hidden)]
    pub fn check_arrival(&self, case: &CaseTold, day: Date) -> Result<(), crate::Rejection> {
        self.legal.counter_arrival(&case.history, day).map(drop)
    }

    /// When the waiting period ends that a step to this state would start now, or on the day on which a counter-notice arrived.
    #[doc(hidden)]
    #[must_use]
    pub fn waiting_period(
        &self,
        case: &CaseTold,
        to: attestry_proof::payload::case::CaseState,
        arrived: Option<Date>,
    ) -> Option<DateTime<Utc>> {
        let at = arrived
            .and_then(|day| self.legal.counter_arrival(&case.history, day).ok())
            .unwrap_or_else(|| self.now());
        self.legal.waiting_period(&case.record, to, DateTime::from_timestamp(at, 0)?)
    }

    pub fn faults_in(
        &self,
        notice: &Notice,
    ) -> Result<Vec<(&'static str, FieldFault)>, ServiceError> {
        self.legal.faults_in(notice)
    }

    pub fn objection_fields(&self, form: &str) -> Result<Vec<FormField>, ServiceError> {
        self.legal.objection_fields(form)
    }

    pub fn faults_in_objection(
        &self,
        form: &str,
        fields: &BTreeMap<String, String>,
    ) -> Result<Vec<(&'static str, FieldFault)>, ServiceError> {
        self.legal.faults_in_objection(form, fields)
    }

    pub fn notice_forms(&self) -> Result<Vec<NoticeForm>, ServiceError> {
        self.legal.notice_forms()
    }

    pub fn ground_titles(&self) -> Result<Vec<(String, String)>, ServiceError> {
        self.legal.ground_titles()
    }
}
