//! The matter in a response package. This module alone decides what the claimant's version leaves out.

use std::collections::BTreeMap;

use attestry_api::legal::matters::{Activity, Deletion, DocumentRole, ExposureRow};
use attestry_export::{
    erasure::{Certificate, Findings},
    response::{Audience, Contact, DIRECTORY, Event, Response},
};
use attestry_proof::{
    hash::Hash,
    payload::{
        Payload,
        case::{AnswerSays, CaseState},
    },
};
use attestry_store::ledger::KeyRecord;
use uuid::Uuid;

use super::{Answer, CaseTold, Notice, certificate::time, exposure::Exposure, rules_of};
use crate::{ServiceError, legal::LegalService};

/// Most submissions that get a status proof.
pub(crate) const STATUS_PROOFS_MAX: usize = 200;
const INTERNAL: &str = "Internal legal work, withheld as privileged";

const UNCONFIRMED: &str = "The log was restored from a backup. A legal officer has to attach them again before they are included";
const RESTORED: &str =
    " The log was restored from a backup after the last step shown, so later steps may be missing.";

/// Everything of a matter that goes into a package.
pub(crate) struct Matter {
    pub response: Response,
    pub certificate: Option<(Certificate, Findings)>,
    /// The attachments, by path in the package.
    pub documents: Vec<(String, Hash)>,
    /// What recipients signed, by path in the package.
    pub reports: Vec<(String, Vec<u8>)>,
}

/// The history while it is collected, with the count of what is withheld.
struct History {
    audience: Audience,
    events: Vec<(i64, String, String)>,
    withheld: BTreeMap<(&'static str, &'static str), usize>,
}

impl History {
    fn add(&mut self, at: i64, title: &str, text: String) {
        self.events.push((at, title.to_owned(), text));
    }

    /// Whether the audience gets an item that is not for the claimant. If not, it is counted.
    fn admits(&mut self, material: &'static str, reason: &'static str) -> bool {
        if self.audience == Audience::Claimant {
            *self.withheld.entry((material, reason)).or_default() += 1;
        }
        self.audience == Audience::Counsel
    }

    fn add_note(&mut self, at: i64, title: &str, text: String) {
        if self.admits("Legal officers' notes", INTERNAL) {
            self.add(at, title, text);
        }
    }
}

fn lines(fields: impl IntoIterator<Item = (String, String)>) -> String {
    Vec::from_iter(fields.into_iter().map(|(name, text)| format!("{name}: {text}"))).join("\n")
}

/// A row as the audience gets it. The claimant learns recipients' names, as from the certificate, and only the roles of staff.
fn contact(
    mut row: ExposureRow,
    audience: Audience,
    staff: &mut Vec<String>,
) -> Result<Contact, ServiceError> {
    let roles = row.roles.join(", ");
    let mut who = if roles.is_empty() { row.who.clone() } else { format!("{} ({roles})", row.who) };
    if audience == Audience::Claimant {
        let is_recipient =
            row.activity <= Activity::SecondReader || row.activity == Activity::Previewed;
        if !is_recipient || roles.contains("contractor") {
            let number = staff.iter().position(|known| *known == who).unwrap_or(staff.len());
            staff.extend((number == staff.len()).then_some(who));
            who = format!("Person {} ({roles})", number + 1);
        }
        row.run = None;
    }
    Ok(Contact {
        who,
        activity: row.activity.words().1,
        details: row.details(),
        period: row
            .period
            .map(|(first, last)| Ok::<_, ServiceError>((time(first)?, time(last)?)))
            .transpose()?,
        deletion: match row.deletion {
            // Legal holds are withheld.
            Some(Deletion::Paused | Deletion::NotRequested) if audience == Audience::Claimant => {
                "Not requested at present"
            }
            deletion => deletion.map_or("", |it| it.words().1),
        },
        submissions: row.submissions,
    })
}

/// The decision in force: the latest since the case was last reopened.
fn decision(case: &CaseTold) -> Option<CaseState> {
    let mut since_reopening = case
        .history
        .iter()
        .rev()
        .map(|(state, _)| *state)
        .take_while(|state| *state != CaseState::Reopened);
    since_reopening.find(|it| {
        matches!(
            it,
            CaseState::Upheld | CaseState::PartlyUpheld | CaseState::Rejected | CaseState::Restored
        )
    })
}

/// The outcome of a case that has no certificate.
fn outcome(case: &CaseTold) -> String {
    format!(
        "{}. This case has no certificate. The table below says whether any of its content is erased.",
        decision(case).map_or("Not decided", name_of)
    )
}

fn name_of(state: CaseState) -> &'static str {
    attestry_export::names::case(state.as_str())
}

impl LegalService {
    /// The matter as it is now.
    pub(crate) async fn matter(
        &self,
        officer: &KeyRecord,
        id: Uuid,
        audience: Audience,
        has_natives: bool,
    ) -> Result<Matter, ServiceError> {
        let attachments = self.case_documents(officer, id).await?;
        let case = self.case(officer, id).await?;
        let mut history = History { audience, events: Vec::new(), withheld: BTreeMap::new() };
        Box::pin(self.add_history(&case, &mut history)).await?;
        Box::pin(self.add_internal_work(officer, &case, &mut history)).await?;
        let certificate = match Box::pin(self.certificate(&case.record, None)).await {
            Err(ServiceError::NotFound { .. }) => None,
            certificate => Some(certificate?),
        };
        let path = |name: &str| format!("{DIRECTORY}{name}");
        let mut files = Vec::from_iter(certificate.iter().map(|(it, _)| {
            [path("certificate.pdf"), format!("The certificate of {}", it.remedy())]
        }));
        let mut documents = Vec::new();
        let unconfirmed = self.documents_to_confirm(id).await?;
        for attachment in attachments {
            let about = match attachment.role {
                None => "A file that the claimant attached",
                Some(DocumentRole::Letter | DocumentRole::Sample)
                    if unconfirmed.contains(&attachment.sha256)
                        && !history.admits("Letters and samples", UNCONFIRMED) =>
                {
                    continue;
                }
                Some(DocumentRole::Letter) => "The claimant's letter",
                Some(DocumentRole::Sample) => "A sample from the claimant",
                Some(DocumentRole::Internal) if history.admits("Internal documents", INTERNAL) => {
                    "An internal document"
                }
                Some(DocumentRole::Internal) => continue,
            };
            let place = path(&format!("documents/{}-{}", documents.len() + 1, attachment.name));
            files.push([place.clone(), about.to_owned()]);
            documents.extend(Hash::from_hex(&attachment.sha256).map(|sha256| (place, sha256)));
        }

        let may_be_outdated = self.precedes_loss(case.record.step);
        let is_upheld = certificate.is_some()
            || !may_be_outdated
                && matches!(decision(&case), Some(CaseState::Upheld | CaseState::PartlyUpheld));
        let has_exposure = is_upheld || audience == Audience::Counsel;
        let exposure = if has_exposure {
            Box::pin(self.exposure(id, &case.concerned)).await?
        } else {
            Exposure::default()
        };
        let mut staff = Vec::new();
        let contacts = self
            .exposure_rows(&exposure)
            .await?
            .into_iter()
            .map(|row| contact(row, audience, &mut staff))
            .collect::<Result<_, _>>()?;
        let (mut proof, mut reports) = (BTreeMap::from([(case.record.step, None)]), Vec::new());
        for statement in exposure.statements {
            let reason = "They have the recipients' confidential details, or name other work. The exposure table summarizes them";
            let is_shown = statement.is_for_claimant
                || history.admits("The text of recipients' reports", reason);
            if is_shown {
                let what = if statement.kind == "use" { "use" } else { "deletion" };
                let place = path(&format!("recipients/{what}-{}.json", statement.index));
                files.push([place.clone(), format!("A recipient's signed report of a {what}")]);
                reports.push((place, statement.payload.clone()));
            }
            proof.insert(statement.index, is_shown.then_some(statement.payload));
        }
        let (proof, checkpoint) = self.prove(proof).await?;
        let proofs = case.concerned.len().min(STATUS_PROOFS_MAX);
        files.extend((proofs > 0).then(|| {
            [
                path("status/"),
                format!(
                    "Signed proofs of the status of {proofs} of {} submissions",
                    case.concerned.len()
                ),
            ]
        }));
        files.extend(
            has_exposure
                .then(|| [path("exposure.csv"), "The exposure table, by submission".to_owned()]),
        );
        files.push([
            path("declaration.pdf"),
            "An unsigned draft under Federal Rule of Evidence 902".to_owned(),
        ]);
        files.push([
            "report.pdf, submissions/".to_owned(),
            "The chain of custody of each submission, with its proofs".to_owned(),
        ]);

        history.events.sort_by_key(|(at, ..)| *at);
        let counted = history.withheld.iter().map(|((material, reason), count)| {
            [format!("{material} ({count})"), (*reason).to_owned()]
        });
        let withheld = counted
            .chain(
                always_withheld(audience, has_natives)
                    .into_iter()
                    .chain((!has_exposure).then_some([
                        "Who read, received or used the content",
                        if may_be_outdated {
                            "The decision has not been confirmed since the log was restored"
                        } else {
                            "The claim has not been upheld"
                        },
                    ]))
                    .map(|row| row.map(str::to_owned)),
            )
            .collect();
        let events = history
            .events
            .into_iter()
            .map(|(at, title, text)| Ok(Event { at: time(at)?, title, text }))
            .collect::<Result<_, ServiceError>>()?;
        let operator = self.kernel.operator.lock().clone();
        let response = Response {
            audience,
            case: id,
            ground: self.ground_of_case(&case.record),
            origin: self.kernel.log.origin().to_owned(),
            operator,
            claimant: self.notice_line(&case.record, "claimant").await?,
            outcome: format!(
                "{} Status of the case: {}.{}",
                certificate
                    .as_ref()
                    .map_or_else(|| outcome(&case), |(it, findings)| it.outcome(findings)),
                name_of(case.record.state),
                if may_be_outdated { RESTORED } else { "" }
            ),
            issued_at: time(self.kernel.now())?,
            checkpoint,
            content: self.content_of(&case, audience).await?,
            events,
            exposure: has_exposure.then_some(contacts),
            is_upheld,
            has_lost_records: self.may_have_lost_records(&case.concerned).await?,
            files,
            withheld,
            proof,
        };
        Ok(Matter { response, certificate, documents, reports })
    }

    async fn content_of(
        &self,
        case: &CaseTold,
        audience: Audience,
    ) -> Result<Vec<[String; 3]>, ServiceError> {
        let listed = BTreeMap::from_iter(
            case.concerned.iter().map(|it| (it.submission, it.files.as_deref())),
        );
        let mut rows = Vec::new();
        for record in self.kernel.records_of(&Vec::from_iter(listed.keys().copied())).await? {
            let extent = match listed[&record.id] {
                None => "The whole submission".to_owned(),
                Some([]) => "Single files, now erased".to_owned(),
                Some(files) => {
                    let erased = self.kernel.statements_about(record.id).await?.erased_files;
                    let stored = self.kernel.vault.stored(record.id, files).await?;
                    match files
                        .iter()
                        .filter(|it| erased.contains(it) && !stored.contains(it))
                        .count()
                    {
                        0 => format!("{} of its files", files.len()),
                        gone => format!("{} of its files ({gone} erased)", files.len()),
                    }
                }
            };
            let status = match self.kernel.facts_of(&record).await?.status().as_str() {
                "erasing" => "erasure ordered",
                "held" if audience == Audience::Claimant => "not cleared",
                status => status,
            };
            rows.push([record.id.to_string(), extent, status.to_owned()]);
        }
        Ok(rows)
    }

    /// The steps, and what the parties wrote.
    async fn add_history(
        &self,
        case: &CaseTold,
        history: &mut History,
    ) -> Result<(), ServiceError> {
        let policies = self.kernel.policies();
        let rules = rules_of(&policies)?;
        let mut notice =
            case.notice.as_ref().map(|bytes| match serde_json::from_slice::<Notice>(bytes) {
                Ok(notice) => lines(notice.fields),
                // It may be an officer's own account of a call.
                Err(_) if history.admits("An officer's record of the notice", INTERNAL) => {
                    String::from_utf8_lossy(bytes).into_owned()
                }
                Err(_) => String::new(),
            });
        let mut steps = self.steps_told(case.record.id, rules).await?.into_iter().peekable();
        for (state, at) in &case.history {
            match steps.next_if(|step| step.to == *state && step.at == *at) {
                Some(step) if step.is_for_both() || step.to == CaseState::NeedsInfo => {
                    history.add(*at, name_of(*state), format!("{}\n{}", step.means, step.statement))
                }
                step => {
                    history.add(*at, name_of(*state), notice.take().unwrap_or_default());
                    step.into_iter()
                        .for_each(|step| history.add_note(*at, "Officer's note", step.statement));
                }
            }
        }
        for (record, bytes) in &case.answers {
            let Ok(answer) = serde_json::from_slice::<Answer>(bytes) else { continue };
            let title = match answer.says {
                AnswerSays::Answer => "The claimant responded",
                AnswerSays::ObjectionWithdrawn => "The claimant withdrew the notice",
                AnswerSays::ActionFiled => "The claimant reported a court action",
                AnswerSays::FileSent => continue,
            };
            history.add(
                record.at,
                title,
                format!("{}\n{}", answer.text, lines(answer.fields)).trim().to_owned(),
            );
        }
        for extension in &case.extensions {
            history.add(extension.at, "Deadline extended", extension.reason.clone());
        }
        let is_copied = rules
            .ground(&case.record.ground)
            .and_then(|ground| rules.counter_form(ground))
            .is_some_and(|form| form.is_copied);
        for counter in &case.counter_notices {
            if is_copied
                || history.admits("The text of counter-notices", "It identifies a contractor")
            {
                history.add(
                    counter.record.at,
                    "A contractor's counter-notice",
                    lines(counter.in_words.clone()),
                );
            }
        }
        Ok(())
    }

    /// Searches, approvals, holds and the follow-up with recipients.
    async fn add_internal_work(
        &self,
        officer: &KeyRecord,
        case: &CaseTold,
        history: &mut History,
    ) -> Result<(), ServiceError> {
        self.kernel
            .visit_payloads(case.record.id, |entry, payload, _| match payload {
                Payload::CaseSearched(search)
                    if history.admits("Searches and their keywords", INTERNAL) =>
                {
                    let search = search.body();
                    let text =
                        search.words.as_ref().or(search.excerpt.as_ref()).map(ToString::to_string);
                    let sought = text
                        .or_else(|| search.file.map(|file| format!("the file {file}")))
                        .unwrap_or_else(|| "a status or dates".to_owned());
                    history.add(
                        entry.issued_at,
                        "Search",
                        format!("For {sought}: {} found", search.found.map_or(0, |it| it.count)),
                    );
                }
                Payload::CaseApproval(approval) => {
                    history.add(
                        entry.issued_at,
                        "A second officer approved erasure",
                        String::new(),
                    );
                    approval.body().note.iter().for_each(|note| {
                        history.add_note(entry.issued_at, "Second officer's note", note.to_string())
                    });
                }
                _ => {}
            })
            .await?;
        for recipient in &case.recipients.0 {
            for note in &recipient.escalations {
                history.add_note(
                    recipient.record.changed_at,
                    "Follow-up with a recipient",
                    note.reason.clone(),
                );
            }
        }
        if history.audience == Audience::Counsel {
            for hold in self.holds_ever_in_case(officer, case.record.id, true).await? {
                let matter = hold.said.map(|said| said.matter.to_string()).unwrap_or_default();
                history.add(
                    self.kernel.entry(hold.record.placed).await?.issued_at,
                    "Legal hold placed",
                    matter.clone(),
                );
                if let Some(released) = hold.record.released {
                    history.add(
                        self.kernel.entry(released).await?.issued_at,
                        "Legal hold released",
                        matter,
                    );
                }
            }
        }
        Ok(())
    }
}

fn always_withheld(audience: Audience, has_natives: bool) -> Vec<[&'static str; 2]> {
    let mut rows = vec![
        ["Any erased content", "The service no longer has it"],
        ["The service's e-mails to the parties", "Not exported; they repeat the history above"],
    ];
    match audience {
        Audience::Counsel if has_natives => {}
        Audience::Counsel => rows.insert(
            0,
            [
                "The submissions' files",
                "Not requested; export the package with native files to include them",
            ],
        ),
        Audience::Claimant => {
            let more = [
                [
                    "Any legal holds and other cases, except as they affect a submission's public status",
                    INTERNAL,
                ],
                [
                    "Contractors' names, answers and files, and the reviews",
                    "Personal data and confidential information of third parties. Their hashes and signatures are included",
                ],
                ["The names of staff in the exposure table", "Personal data"],
            ];
            rows.splice(0..0, more);
        }
    }
    rows
}
