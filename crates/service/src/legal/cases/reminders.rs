//! Tells legal officers of new cases, erasures that await their approval, and deadlines that are near.
//!
//! Each officer hears of each event once, and gets one e-mail for all the events of a kind that a pass finds. Public
//! notices are announced when they are routed.

use std::collections::{BTreeMap, HashSet};

use attestry_policy::takedown::Need;
use attestry_proof::{
    key::Thumbprint,
    payload::case::{CaseChannel, CaseState},
};
use attestry_store::{
    legal::CaseRecord,
    releases::notices::{Alert, Notices},
};
use chrono::TimeDelta;
use uuid::Uuid;

use super::{CaseOnBoard, route::Staff, rules_of, state_of};
use crate::{
    ServiceError,
    kernel::setback,
    legal::LegalService,
    notifications::members::{link, link_in},
};

/// A deadline is near this long before it, or in the second half of a shorter period.
const NEAR: TimeDelta = TimeDelta::days(2);
/// An older case is not announced as new, for example to an officer who has just enrolled.
const NEW_SECONDS: i64 = 3 * 24 * 3600;
/// Most events that one e-mail lists.
const LISTED: usize = 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    Opened,
    Approval,
    Deadline,
}

impl Kind {
    /// Occasion, subject and first sentence.
    const fn wording(self) -> (&'static str, &'static str, &'static str) {
        match self {
            Self::Opened => ("case-opened", "New case to handle", "A new case has been opened."),
            Self::Approval => (
                "approval-pending",
                "Your approval is needed for an erasure",
                "A decision to erase content needs the approval of a second legal officer.",
            ),
            Self::Deadline => (
                "deadline-near",
                "A case deadline is near",
                "A deadline is near or has passed, and the case needs a legal officer's action.",
            ),
        }
    }
}

/// Something about a case that its officers should know.
struct Event {
    kind: Kind,
    /// Distinguishes it from the case's other events.
    id: String,
    detail: String,
}

/// The events of one kind that are new to one officer.
#[derive(Default)]
struct Digest {
    alerts: Vec<Alert>,
    /// Leaves out the events that the officer caused or cannot act on.
    lines: Vec<String>,
}

type Digests = BTreeMap<(Uuid, Kind), Digest>;

impl LegalService {
    /// Queues the e-mails that are due.
    pub(crate) async fn remind_officers(&self) -> Result<(), ServiceError> {
        if !self.notifications.can_send() {
            return Ok(());
        }
        let notices = self.kernel.ledger.notices();
        Box::pin(self.announce_referrals()).await?;
        let open = self.pending_cases(None).await?;
        if open.is_empty() {
            return Ok(());
        }
        let staff = self.staff(notices).await?;
        let noted: HashSet<Alert> = notices.alerts().await?.into_iter().collect();
        let mut digests = Digests::new();
        for case in &open {
            if let Err(error) = self.add_events(case, &staff, &noted, &mut digests).await {
                setback::note(
                    format_args!("officers could not be reminded of case {}", case.record.id),
                    &error,
                );
            }
        }
        for ((person, kind), digest) in digests {
            self.send_digest(notices, person, kind, digest).await?;
        }
        Ok(())
    }

    async fn add_events(
        &self,
        case: &CaseOnBoard,
        staff: &Staff,
        noted: &HashSet<Alert>,
        digests: &mut Digests,
    ) -> Result<(), ServiceError> {
        let record = &case.record;
        let events = self.events_of(case).await?;
        if events.is_empty() {
            return Ok(());
        }
        let referral = match record.channel {
            CaseChannel::Notice => {
                let about = self.submissions_meant(record).await?;
                staff.referral_of(self.kernel.ledger.notices(), record, &about).await?
            }
            _ => None,
        };
        for officer in &staff.officers {
            let is_theirs =
                officer.program == record.program || referral.as_ref() == Some(&officer.program);
            let Some(person) = officer.person.filter(|_| is_theirs) else { continue };
            for event in &events {
                let alert = (record.id, officer.key.thumbprint(), event.id.clone());
                if noted.contains(&alert) {
                    continue;
                }
                let is_for_them = self.is_news_to((officer, person), record, event.kind).await?;
                let digest = digests.entry((person, event.kind)).or_default();
                digest.alerts.push(alert);
                if is_for_them {
                    let page = link_in(&officer.program, &format!("/cases/{}", record.id));
                    digest.lines.push(format!(
                        "{}{}\n{page}",
                        self.ground_of_case(record),
                        event.detail
                    ));
                }
            }
        }
        Ok(())
    }

    async fn events_of(&self, case: &CaseOnBoard) -> Result<Vec<Event>, ServiceError> {
        let (record, now) = (&case.record, self.kernel.clock.now());
        let mut events = Vec::new();
        let opened_at = case.history.first().map_or(0, |(_, at)| *at);
        if record.channel != CaseChannel::Notice && now.timestamp() - opened_at < NEW_SECONDS {
            events.push(Event { kind: Kind::Opened, id: "opened".into(), detail: String::new() });
        }
        if self.awaits_approval(record).await? {
            let id = format!("approval {}", record.step.0);
            events.push(Event { kind: Kind::Approval, id, detail: String::new() });
        }
        for clock in &case.clocks {
            if clock.due - now <= NEAR.min((clock.due - clock.started) / 2)
                && !self.paused_deadlines(record).await?.contains(&clock.name)
            {
                let due = clock.due.format("%Y-%m-%d %H:%M");
                events.push(Event {
                    kind: Kind::Deadline,
                    id: format!("deadline {} {}", clock.name, clock.due.timestamp()),
                    detail: format!("\n{}: due {due} UTC", clock.title),
                });
            }
        }
        Ok(events)
    }

    async fn awaits_approval(&self, record: &CaseRecord) -> Result<bool, ServiceError> {
        let is_decided = matches!(record.state, CaseState::Upheld | CaseState::PartlyUpheld);
        if !is_decided || record.concerned.is_none() || !self.needs_second_officer(record)? {
            return Ok(false);
        }
        let approvals = self.counted_approvals(record.id, record.step_leaf).await?;
        Ok(approvals.iter().all(|approval| approval.approves != record.step_leaf))
    }

    fn needs_second_officer(&self, record: &CaseRecord) -> Result<bool, ServiceError> {
        let policies = self.kernel.policies();
        let rules = rules_of(&policies)?;
        let Some(ground) = rules.ground(&record.ground) else { return Ok(false) };
        let mut steps = rules.next(Some(state_of(record.state)?), ground);
        Ok(steps.any(|step| step.needs.contains(&Need::SecondOfficer)))
    }

    /// Whether the officer neither caused the event nor is a party to the case.
    async fn is_news_to(
        &self,
        (officer, person): (&attestry_store::ledger::KeyRecord, Uuid),
        record: &CaseRecord,
        kind: Kind,
    ) -> Result<bool, ServiceError> {
        let cause = match kind {
            Kind::Opened => Some(record.opened),
            Kind::Approval => Some(record.step),
            Kind::Deadline => None,
        };
        if let Some(cause) = cause {
            let issuer = Thumbprint(self.kernel.entry(cause).await?.issuer);
            if self.kernel.ledger.key(issuer).await?.is_some_and(|key| key.person == Some(person)) {
                return Ok(false);
            }
        }
        let submissions = self.submissions_meant(record).await?;
        Ok(!self.owns_any(officer, &Vec::from_iter(submissions.iter().map(|it| it.id))).await?)
    }

    async fn send_digest(
        &self,
        notices: &dyn Notices,
        person: Uuid,
        kind: Kind,
        Digest { alerts, mut lines }: Digest,
    ) -> Result<(), ServiceError> {
        let (occasion, subject, news) = kind.wording();
        let more = lines.len().saturating_sub(LISTED);
        lines.truncate(LISTED);
        if more > 0 {
            lines.push(format!("And {more} more:\n{}", link("/cases")));
        }
        let mut message = None;
        if !lines.is_empty() {
            let (cases, log) = (lines.join("\n\n"), self.kernel.log.origin());
            let body = format!("{news}\n\n{cases}\n\nThis is an automated message from {log}.\n");
            let text = (subject.to_owned(), body);
            message = self.notifications.message_to(person, person, occasion, text).await?;
        }
        Ok(notices.note_alerts(&alerts, message).await?)
    }
}
