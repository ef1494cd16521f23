//! The history of a matter: its steps, what the parties wrote and were sent, and the officers' own work.

use attestry_proof::{
    payload::{
        Payload,
        case::{AnswerSays, CaseState},
    },
    record::case::Dispatch,
};

use super::{
    Answer, Matter, Notice,
    disclosure::{Material, MatterReader},
    rules_of,
};
use crate::{ServiceError, legal::LegalService};

/// What an event is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EventKind {
    /// The case came to a state. The text is what the officer wrote for the parties.
    Step(CaseState),
    /// The notice itself.
    Notice,
    /// The claimant wrote by the case link.
    Answer(AnswerSays),
    /// A contractor objected.
    CounterNotice,
    /// An officer extended a deadline.
    Extension,
    /// A second officer approved the erasure.
    Approval,
    /// An officer's note on a step, an approval, a recipient or a submission.
    Note,
    /// An officer searched for content.
    Search,
    /// An officer sent the claimant something outside the service.
    Sent(Dispatch),
    /// A legal hold was placed (`true`) or released.
    Hold(bool),
}

/// Something that happened in a matter.
#[derive(Clone, Debug)]
pub struct CaseEvent {
    /// When, in Unix seconds.
    pub at: i64,
    /// Whether only the day of that is known.
    pub is_day_only: bool,
    /// What it is.
    pub kind: EventKind,
    /// What was written without a form.
    pub text: String,
    /// What was written in a form, by field.
    pub fields: Vec<(String, String)>,
    /// The hashes of the files that it names.
    pub files: Vec<String>,
    pub(super) material: Material,
}

impl CaseEvent {
    pub(super) const fn new(at: i64, kind: EventKind, material: Material, text: String) -> Self {
        Self { at, is_day_only: false, kind, text, fields: Vec::new(), files: Vec::new(), material }
    }

    const fn note(at: i64, text: String) -> Self {
        Self::new(at, EventKind::Note, Material::Notes, text)
    }
}

fn notice_of(matter: &Matter, bytes: &[u8]) -> CaseEvent {
    let event = |material, text| CaseEvent {
        is_day_only: matter.received_on().is_some(),
        ..CaseEvent::new(matter.received_at(), EventKind::Notice, material, text)
    };
    match serde_json::from_slice::<Notice>(bytes) {
        Ok(Notice { fields, files, .. }) => CaseEvent {
            fields: fields.into_iter().collect(),
            files,
            ..event(Material::Correspondence, String::new())
        },
        Err(_) => event(Material::RecordOfNotice, String::from_utf8_lossy(bytes).into_owned()),
    }
}

/// What the claimant and the officers have sent each other, and the notes on submissions and recipients.
fn add_messages(matter: &Matter, events: &mut Vec<CaseEvent>) {
    for (record, bytes) in
        matter.case.answers.iter().filter(|(it, _)| it.says != AnswerSays::FileSent)
    {
        let Ok(Answer { says, text, fields, files }) = serde_json::from_slice(bytes) else {
            continue;
        };
        let event =
            CaseEvent::new(record.at, EventKind::Answer(says), Material::Correspondence, text);
        events.push(CaseEvent { fields: fields.into_iter().collect(), files, ..event });
    }
    for extension in &matter.case.extensions {
        events.push(CaseEvent::new(
            extension.at,
            EventKind::Extension,
            Material::Steps,
            extension.reason.clone(),
        ));
    }
    for sent @ (dispatch, _) in &matter.file.sent {
        let kind = EventKind::Sent(dispatch.clone());
        let event = CaseEvent::new(
            super::deadlines::time_of(sent),
            kind,
            Material::Correspondence,
            String::new(),
        );
        events.push(CaseEvent { is_day_only: true, ..event });
    }
    for (submission, item) in matter.file.items.iter().filter(|(_, it)| !it.note.is_empty()) {
        events.push(CaseEvent::note(item.noted_at, format!("{submission}: {}", item.note)));
    }
    for recipient in &matter.case.recipients.0 {
        let at = recipient.record.changed_at;
        events
            .extend(recipient.escalations.iter().map(|it| CaseEvent::note(at, it.reason.clone())));
    }
}

impl Matter {
    /// What officers and contractors wrote in the events that the claimant reads. None of it can be changed.
    pub(super) fn told_to_claimant(&self) -> String {
        let told = self.events.iter().filter(|it| {
            it.material.is_shown_to(MatterReader::Claimant)
                && !matches!(it.kind, EventKind::Notice | EventKind::Answer(_))
        });
        let texts = told.flat_map(|it| it.fields.iter().map(|(_, text)| text).chain([&it.text]));
        Vec::from_iter(texts.map(String::as_str)).join("\n")
    }
}

impl LegalService {
    /// Every event but those of legal holds, oldest first.
    pub(super) async fn events_in(&self, matter: &Matter) -> Result<Vec<CaseEvent>, ServiceError> {
        let (case, policies, mut events) = (&matter.case, self.kernel.policies(), Vec::new());
        let rules = rules_of(&policies)?;
        let mut steps = self.steps_told(case.record.id, rules).await?.into_iter().peekable();
        for (position, &(state, at)) in case.history.iter().enumerate() {
            let mut event =
                CaseEvent::new(at, EventKind::Step(state), Material::Steps, String::new());
            event.is_day_only = position == 0 && matter.received_on().is_some();
            let mut note = None;
            match steps.next_if(|step| step.to == state && step.at == at) {
                Some(step) if step.is_for_both() || state == CaseState::NeedsInfo => {
                    event.text = format!("{}\n{}", step.means, step.statement);
                }
                step => note = step.map(|step| CaseEvent::note(at, step.statement)),
            }
            // The service takes an entered case up at once. The acknowledgment, if there is one, is another event.
            let is_taken_up =
                position == 1 && state == CaseState::Acknowledged && matter.received_on().is_some();
            events
                .extend((!is_taken_up || self.was_emailed_receipt(matter).await?).then_some(event));
            events.extend(note);
            events.extend(
                case.notice.iter().filter(|_| position == 0).map(|bytes| notice_of(matter, bytes)),
            );
        }
        add_messages(matter, &mut events);
        let form = rules.ground(&case.record.ground).and_then(|ground| rules.counter_form(ground));
        let material = if form.is_some_and(|it| it.is_copied) {
            Material::Correspondence
        } else {
            Material::CounterNotices
        };
        for counter in &case.counter_notices {
            events.push(CaseEvent {
                fields: counter.in_words.clone(),
                files: counter.evidence.iter().map(|digest| digest.to_hex()).collect(),
                ..CaseEvent::new(
                    counter.record.at,
                    EventKind::CounterNotice,
                    material,
                    String::new(),
                )
            });
        }
        self.add_internal_work(matter, &mut events).await?;
        // A message on the day of receipt still follows it.
        events.sort_by_key(|event| event.at.max(matter.received_at()));
        Ok(events)
    }

    async fn was_emailed_receipt(&self, matter: &Matter) -> Result<bool, ServiceError> {
        let notifications = self.notifications(&matter.case.record, &matter.file).await?;
        Ok(notifications.is_some_and(|it| it.was_emailed(CaseState::Acknowledged)))
    }

    async fn add_internal_work(
        &self,
        matter: &Matter,
        events: &mut Vec<CaseEvent>,
    ) -> Result<(), ServiceError> {
        let visit = |entry: &attestry_store::ledger::EntryRecord, payload, _| match payload {
            Payload::CaseSearched(search) => {
                let search = search.body();
                let words =
                    search.words.as_ref().or(search.excerpt.as_ref()).map(ToString::to_string);
                let sought = words.or_else(|| search.file.map(|file| format!("the file {file}")));
                let sought = sought.unwrap_or_else(|| "a status or dates".to_owned());
                let text = format!("For {sought}: {} found", search.found.map_or(0, |it| it.count));
                events.push(CaseEvent::new(
                    entry.issued_at,
                    EventKind::Search,
                    Material::Searches,
                    text,
                ));
            }
            Payload::CaseApproval(approval) => {
                events.push(CaseEvent::new(
                    entry.issued_at,
                    EventKind::Approval,
                    Material::Steps,
                    String::new(),
                ));
                events.extend(
                    approval
                        .body()
                        .note
                        .iter()
                        .map(|it| CaseEvent::note(entry.issued_at, it.to_string())),
                );
            }
            _ => {}
        };
        self.kernel.visit_payloads(matter.case.record.id, visit).await
    }
}
