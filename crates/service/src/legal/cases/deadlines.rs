//! A case's deadlines. One that runs from receipt is owed to the claimant, so an acknowledgment or a decision meets it only
//! once the claimant has been told: by an e-mail that a mail server accepted, or by a message that an officer recorded.

use attestry_policy::takedown::{Extension, State};
use attestry_proof::{
    payload::{
        case::{CaseChannel, CaseState},
        fields::Date,
    },
    record::case::{Dispatch, DispatchKind},
};
use attestry_store::{
    legal::{CaseRecord, OpenCase, parties::ExtensionRecord},
    notifications::outbox::MessageState,
    sets::try_in_sets,
};
use chrono::{DateTime, NaiveTime, Utc};

use super::{CaseClock, CaseOnBoard, case_file::CaseFile, rules_of, step::times_of, unruled};
use crate::{ServiceError, legal::LegalService};

/// The name of the deadline that the claimant has set. The names in a takedown policy have no space.
pub const REPLY_DEADLINE: &str = "claimant's deadline";

pub(super) const fn is_decision(state: CaseState) -> bool {
    matches!(state, CaseState::Upheld | CaseState::PartlyUpheld | CaseState::Rejected)
}

fn instant(seconds: i64) -> DateTime<Utc> {
    DateTime::from_timestamp(seconds, 0).unwrap_or_default()
}

/// The time that stands for the day of a message: that of its record if that is of the same day, or else noon, which every
/// calendar takes for that day.
pub(super) fn time_of((dispatch, recorded_at): &(Dispatch, i64)) -> i64 {
    let start = start_of(dispatch.on);
    if *recorded_at < start + 24 * 3600 { *recorded_at } else { start + 12 * 3600 }
}

fn start_of(day: Date) -> i64 {
    day.0.and_time(NaiveTime::MIN).and_utc().timestamp()
}

/// What the claimant of a case that an officer entered has been sent.
pub(super) struct Notifications {
    /// Each e-mail: its occasion, when it was queued, and when a mail server accepted it.
    emails: Vec<(String, i64, i64)>,
    recorded: Vec<(Dispatch, i64)>,
}

impl Notifications {
    pub(super) fn was_emailed(&self, state: CaseState) -> bool {
        self.emails.iter().any(|(occasion, ..)| occasion == state.as_str())
    }

    /// When the claimant was told of the step at this position of the history. Any message acknowledges receipt.
    pub(super) fn told_of(&self, history: &[(CaseState, i64)], position: usize) -> Option<i64> {
        let (state, at) = history[position];
        let is_receipt = state == CaseState::Acknowledged;
        let emails = self.emails.iter().filter(|(occasion, queued_at, _)| {
            is_receipt || (occasion == state.as_str() && *queued_at >= at)
        });
        let recorded = self.recorded.iter().filter(|(it, _)| is_receipt || it.steps > position);
        // An officer who closes a rejected case signs that the parties were notified.
        let closings = history[position..].windows(2).filter_map(|pair| match pair {
            [(CaseState::Rejected | CaseState::Restored, _), (CaseState::Closed, at)] => Some(*at),

            _ => None,
        });
        let times =
            emails.map(|(.., sent_at)| *sent_at).chain(recorded.map(time_of)).chain(closings);
        times.min().map(|told| if is_receipt { told } else { told.max(at) })
    }
}

/// A case's deadlines, and the names of those that wait only for a message to the claimant.
#[derive(Default)]
pub(super) struct Deadlines {
    pub clocks: Vec<CaseClock>,
    pub awaiting_message: Vec<String>,
}

/// What deadlines are computed from.
#[derive(Clone, Copy)]
struct Facts<'a> {
    record: &'a CaseRecord,
    history: &'a [(CaseState, i64)],
    /// When each counter-notice arrived.
    arrivals: &'a [i64],
    extensions: &'a [ExtensionRecord],
}

/// The arrival of each counter-notice, with the history after it: those that moved the case, and of the signed
/// `arrivals` those that found it countered already.
fn counter_notices<'a>(
    history: &'a [(CaseState, i64)],
    arrivals: &[i64],
) -> Vec<(i64, &'a [(CaseState, i64)])> {
    let moves = history.iter().enumerate().map(|(position, (_, at))| (position, *at));
    let added = arrivals
        .iter()
        .filter_map(|at| Some((history.iter().rposition(|(_, since)| since < at)?, *at)));
    let all =
        moves.chain(added).filter(|(position, _)| history[*position].0 == CaseState::Countered);
    all.map(|(position, at)| (at, &history[position + 1..])).collect()
}

impl LegalService {
    /// A case's deadlines, now.
    pub(super) async fn clocks_of(
        &self,
        record: &CaseRecord,
    ) -> Result<Vec<CaseClock>, ServiceError> {
        Ok(self.deadlines_of(record, &self.case_file(record.id).await?).await?.clocks)
    }

    pub(super) async fn deadlines_of(
        &self,
        record: &CaseRecord,
        file: &CaseFile,
    ) -> Result<Deadlines, ServiceError> {
        let history = &self.kernel.ledger.legal().case_history(record.id).await?;
        let extensions = &self.kernel.ledger.parties().extensions(record.id).await?;
        let mut arrivals = Vec::new();
        if history.iter().any(|(state, _)| *state == CaseState::Countered) {
            arrivals.extend(
                self.kernel.ledger.parties().counters(record.id).await?.iter().map(|it| it.at),
            );
        }
        let mut deadlines = self
            .deadlines(Facts { record, history, arrivals: &arrivals, extensions }, file)
            .await?;
        if deadlines.clocks.iter().any(|clock| clock.overdue) {
            let paused = self.paused_deadlines(record).await?;
            deadlines
                .clocks
                .iter_mut()
                .for_each(|clock| clock.overdue &= !paused.contains(&clock.name));
        }
        Ok(deadlines)
    }

    /// The cases of one program or of all that are open or owe their claimant a message, each with its running deadlines.
    pub(super) async fn pending_cases(
        &self,
        program: Option<&str>,
    ) -> Result<Vec<CaseOnBoard>, ServiceError> {
        let open = self.kernel.ledger.legal().open_cases(program).await?;
        let with_deadlines = |OpenCase { record, history, countered, extensions }| async move {
            let facts = Facts {
                record: &record,
                history: &history,
                arrivals: Option::as_slice(&countered),
                extensions: &extensions,
            };
            let deadlines = self.deadlines(facts, &self.readable_file(&record).await?).await;
            let clocks = running(deadlines.map(|it| it.clocks))?;
            Ok::<_, ServiceError>(CaseOnBoard { record, history, clocks })
        };
        let mut board = try_in_sets(open.into_iter().map(with_deadlines)).await?;
        for case in self.kernel.ledger.scope().closed_unanswered().await? {
            let record = self.kernel.case_record(case).await?;
            if program.is_none_or(|it| it == record.program) {
                let case = self.on_board(record).await?;
                if case.clocks.is_empty() {
                    // This only saves later work, and a read must not fail while writes do.
                    let _retried_later =
                        self.kernel.ledger.scope().set_unanswered(case.record.id, false).await;
                } else {
                    board.push(case);
                }
            }
        }
        Ok(board)
    }

    pub(super) async fn on_board(&self, record: CaseRecord) -> Result<CaseOnBoard, ServiceError> {
        let history = self.kernel.ledger.legal().case_history(record.id).await?;
        let deadlines = self.deadlines_of(&record, &self.readable_file(&record).await?).await;
        Ok(CaseOnBoard { record, history, clocks: running(deadlines.map(|it| it.clocks))? })
    }

    /// A request for access is met by a reply, which has to be on record since the request was last reopened.
    pub(super) async fn require_reply(&self, record: &CaseRecord) -> Result<(), ServiceError> {
        let history = self.kernel.ledger.legal().case_history(record.id).await?;
        let since = history
            .iter()
            .rfind(|(state, _)| *state == CaseState::Reopened)
            .map_or(0, |(_, at)| *at);
        let sent = self.case_file(record.id).await?.sent;
        if sent
            .iter()
            .any(|(it, recorded_at)| it.kind == DispatchKind::Reply && *recorded_at >= since)
        {
            return Ok(());
        }
        let reason = "no reply is on record; send the person their data, and record that reply in the case first".to_owned();
        Err(ServiceError::CaseStep { case: record.id, state: record.state, reason })
    }

    /// One damaged file must not hide a whole list of cases.
    pub(super) async fn readable_file(
        &self,
        record: &CaseRecord,
    ) -> Result<CaseFile, ServiceError> {
        Ok(crate::intake::texts::unless_damaged(record.id, self.case_file(record.id).await)?
            .unwrap_or_default())
    }

    /// `None` unless an officer entered the case for a claimant. Whoever used the public form follows the case by its link.
    pub(super) async fn notifications(
        &self,
        record: &CaseRecord,
        file: &CaseFile,
    ) -> Result<Option<Notifications>, ServiceError> {
        if record.channel != CaseChannel::Officer {
            return Ok(None);
        }
        let opening = crate::intake::texts::unless_damaged(record.id, self.opening(record).await)?;
        // Only the service opens such a case with a list.
        if opening.flatten().is_none_or(|it| it.concerned.is_some()) {
            return Ok(None);
        }
        let mut emails = Vec::new();
        // Only the claimant's messages are named after a state.
        let occasions = Vec::from_iter(CaseState::ALL.iter().map(|it| it.as_str()));
        for message in self.kernel.ledger.outbox().about_on(record.id, &occasions).await? {
            if let Some(sent_at) =
                message.settled_at.filter(|_| message.state == MessageState::Sent)
            {
                emails.push((message.occasion, message.queued_at, sent_at));
            }
        }

        Ok(Some(Notifications { emails, recorded: file.sent.clone() }))
    }

    async fn deadlines(
        &self,
        facts: Facts<'_>,
        file: &CaseFile,
    ) -> Result<Deadlines, ServiceError> {
        let Facts { record, history, .. } = facts;
        let (mut clocks, now) = (self.all_clocks(facts)?, self.kernel.clock.now());
        let (owed, mut awaiting_message) = (self.owed_steps(facts, &clocks)?, Vec::new());
        if !owed.is_empty()
            && let Some(notifications) = self.notifications(record, file).await?
        {
            for (clock, position) in owed {
                let clock = &mut clocks[clock];
                clock.met = notifications.told_of(history, position).map(instant);
                clock.overdue = clock.met.is_none() && clock.due <= now;
                awaiting_message.extend(clock.met.is_none().then(|| clock.name.clone()));
            }
        }
        if let Some(day) = file.deadline {
            let replies =
                file.sent_in_period().iter().filter(|(it, _)| it.kind == DispatchKind::Reply);
            let (met, due) =
                (replies.map(time_of).min().map(instant), instant(start_of(day) + 24 * 3600 - 1));
            awaiting_message.extend(met.is_none().then(|| REPLY_DEADLINE.to_owned()));
            clocks.push(CaseClock {
                name: REPLY_DEADLINE.to_owned(),
                title: "Reply to the claimant".to_owned(),
                source: "The claimant's own deadline".to_owned(),
                started: instant(history.first().map_or(0, |(_, at)| *at)).min(due),
                due_earliest: None,
                due,
                due_if_extended: None,
                met,
                overdue: met.is_none() && due <= now,
            });
        }
        Ok(Deadlines { clocks, awaiting_message })
    }

    /// The positions of the clocks that a step has ended of which the claimant must be told, each with that of the step.
    fn owed_steps(
        &self,
        facts: Facts<'_>,
        clocks: &[CaseClock],
    ) -> Result<Vec<(usize, usize)>, ServiceError> {
        let policies = self.kernel.policies();
        let ground = rules_of(&policies)?.ground(&facts.record.ground);
        let ending_step = |clock: &CaseClock| {
            let deadline = ground?.deadlines().iter().find(|it| *it.name == *clock.name)?;
            let ends =
                |state: CaseState| deadline.ends.iter().any(|it| it.as_str() == state.as_str());
            let met = clock.met.filter(|_| deadline.starts.contains(&State::Received))?.timestamp();
            let position =
                facts.history.iter().position(|(state, at)| *at == met && ends(*state))?;
            let (state, _) = facts.history[position];
            (state == CaseState::Acknowledged || is_decision(state)).then_some(position)
        };
        Ok(clocks
            .iter()
            .enumerate()
            .filter_map(|(at, clock)| Some((at, ending_step(clock)?)))
            .collect())
    }

    /// The clocks of a case, and one more for each counter-notice that arrived after the one that moved it.
    fn all_clocks(&self, facts: Facts<'_>) -> Result<Vec<CaseClock>, ServiceError> {
        let mut clocks = self.clocks(facts, facts.history.to_vec())?;
        for (at, since) in counter_notices(facts.history, facts.arrivals) {
            for clock in self.clocks(facts, [&[(CaseState::Countered, at)][..], since].concat())? {
                let is_known =
                    |it: &CaseClock| it.name == clock.name && it.started == clock.started;
                if clock.started.timestamp() == at && !clocks.iter().any(is_known) {
                    clocks.push(clock);
                }
            }
        }
        Ok(clocks)
    }

    fn clocks(
        &self,
        facts: Facts<'_>,
        history: Vec<(CaseState, i64)>,
    ) -> Result<Vec<CaseClock>, ServiceError> {
        let (policies, ground) = (self.kernel.policies(), &facts.record.ground);
        let rules = rules_of(&policies)?;
        let ground = rules.ground(ground).ok_or_else(|| unruled(ground))?;
        let given = facts
            .extensions
            .iter()
            .map(|it| Extension { deadline: &it.deadline, at: instant(it.at) });
        let clocks = rules.clocks(
            ground,
            &times_of(history)?,
            &Vec::from_iter(given),
            self.kernel.clock.now(),
        );
        Ok(clocks
            .into_iter()
            .map(|clock| CaseClock {
                name: clock.name.to_owned(),
                title: clock.title.to_owned(),
                source: clock.source.to_owned(),
                started: clock.started,
                due_earliest: clock.due_earliest,
                due: clock.due,
                due_if_extended: clock.due_if_extended,
                met: clock.met,
                overdue: clock.overdue,
            })
            .collect())
    }
}

/// The clocks that run. A case whose ground is no longer in the policy has none, and must not hide the others.
fn running(clocks: Result<Vec<CaseClock>, ServiceError>) -> Result<Vec<CaseClock>, ServiceError> {
    match clocks {
        Ok(clocks) => Ok(clocks.into_iter().filter(|clock| clock.met.is_none()).collect()),
        Err(ServiceError::Malformed { .. }) => Ok(Vec::new()),
        Err(error) => Err(error),
    }
}
