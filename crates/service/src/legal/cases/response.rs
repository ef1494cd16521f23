//! Renders a matter as a response package, for the operator's counsel or for the claimant.

use std::collections::{BTreeMap, BTreeSet};

use attestry_api::legal::matters::{Activity, Basis, Deletion, DocumentRole, ExposureRow};
use attestry_export::{
    erasure::{Certificate, Findings},
    response::{Audience, Contact, CoverLetter, DIRECTORY, Event, Item, Response},
};
use attestry_lifecycle::Status;
use attestry_policy::{
    takedown::{Field, Rules},
    words::State,
};
use attestry_proof::{
    hash::Hash,
    payload::{
        case::{AnswerSays, CaseState},
        fields::Digest,
    },
    record::case::CaseChange,
    size::LeafIndex,
};
use attestry_store::ledger::KeyRecord;
use chrono::DateTime;
use uuid::Uuid;

use super::{
    CaseEvent, EventKind, Matter,
    certificate::time,
    copies::Programs,
    disclosure::{Material, MatterReader, PRIVILEGED},
};
use crate::{ServiceError, boxed, legal::LegalService};

/// Most submissions that get a status proof.
pub(crate) const STATUS_PROOFS_MAX: usize = 200;

/// How much a package has of each submission.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Depth {
    Statuses,
    Records,
    Files,
}
const RESTORED: &str =
    " The log was restored from a backup after the last step shown, so later steps may be missing.";

/// Everything of a matter that goes into a package.
pub(crate) struct Package {
    pub is_compact: bool,
    pub response: Response,
    pub certificate: Option<(Certificate, Findings)>,
    /// The attachments, by path in the package.
    pub documents: Vec<(String, Hash)>,
    /// What recipients signed, by path in the package.
    pub reports: Vec<(String, Vec<u8>)>,
    /// How many steps the case has.
    pub steps: usize,
    /// A withheld name or model that the officers' own words give away.
    pub disclosed_name: Option<String>,
}

/// What a package has so far, and what it leaves out.
struct Contents {
    reader: MatterReader,
    files: Vec<[String; 2]>,
    /// How many items of each material are withheld, by day.
    withheld: BTreeMap<Material, BTreeMap<String, usize>>,
}

impl Contents {
    /// Whether the reader gets an item of this time. If not, it is counted.
    fn admits(&mut self, material: Material, at: i64) -> bool {
        let is_shown = material.is_shown_to(self.reader);
        if !is_shown {
            let day = DateTime::from_timestamp(at, 0).unwrap_or_default().date_naive().to_string();
            *self.withheld.entry(material).or_default().entry(day).or_default() += 1;
        }
        is_shown
    }

    /// Lists a file of the matter's directory, and returns its path.
    fn list(&mut self, name: &str, about: impl Into<String>) -> String {
        let path = format!("{DIRECTORY}{name}");
        self.files.push([path.clone(), about.into()]);
        path
    }

    fn withheld_rows(&self) -> Vec<[String; 2]> {
        let row = |(material, days): (&Material, &BTreeMap<String, usize>)| {
            let (name, reason) = material.withheld_as()?;
            Some([format!("{name} ({})", days.values().sum::<usize>()), reason.to_owned()])
        };
        self.withheld.iter().filter_map(row).collect()
    }

    fn privilege_log(&self) -> Vec<(String, &'static str, usize)> {
        let mut rows = Vec::new();
        for (material, days) in &self.withheld {
            let Some(item) = material.privileged_item() else { continue };
            rows.extend(days.iter().map(|(day, count)| (day.clone(), item, *count)));
        }
        rows.sort();
        rows
    }
}

/// Whether a text has the words of a name, in any case and spacing.
pub(super) fn mentions(text: &str, name: &str) -> bool {
    let [text, name] = [text, name].map(|it| {
        let words = it.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty());
        Vec::from_iter(words).join(" ").to_lowercase()
    });
    // Chinese and Japanese put no space around a name.
    let is_boundary = |c: Option<char>| c.is_none_or(|it| !it.is_ascii_alphanumeric());
    !name.is_empty()
        && text.match_indices(&name).any(|(at, _)| {
            is_boundary(text[..at].chars().next_back())
                && is_boundary(text[at + name.len()..].chars().next())
        })
}

fn name_of(state: CaseState) -> &'static str {
    attestry_export::names::case(state.as_str())
}

fn event_of(event: &CaseEvent, rules: &Rules) -> Result<Event, ServiceError> {
    let fields = event.fields.iter().map(|(name, text)| {
        let field = Field::parse(name).and_then(|field| rules.field(field));
        format!("{}: {text}", field.map_or(name.as_str(), |it| &it.title))
    });
    let mut lines = Vec::from_iter(std::iter::once(event.text.clone()).chain(fields));
    let title = match &event.kind {
        EventKind::Step(state) => name_of(*state),
        EventKind::Notice => "The notice",
        EventKind::Answer(AnswerSays::ObjectionWithdrawn) => "The claimant withdrew the notice",
        EventKind::Answer(AnswerSays::ActionFiled) => "The claimant reported a court action",
        EventKind::Answer(_) => "The claimant responded",
        EventKind::CounterNotice => "A contractor's counter-notice",
        EventKind::Extension => "Deadline extended",
        EventKind::Approval => "A second officer approved erasure",
        EventKind::Note => "Officer's note",
        EventKind::Search => "Search",
        EventKind::Hold(true) => "Legal hold placed",
        EventKind::Hold(false) => "Legal hold released",
        EventKind::Sent(dispatch) => {
            lines.push(format!(
                "The {}, by {}, to {}",
                dispatch.kind.as_str(),
                dispatch.means,
                dispatch.to
            ));
            lines.extend(
                dispatch.package.map(|it| format!("With the package whose SHA-256 hash is {it}")),
            );
            "Sent to the claimant"
        }
    };
    let (initial, rest) = title.split_at_checked(1).unwrap_or_default();
    let title = initial.to_uppercase() + rest;
    let text = lines.join("\n").trim().to_owned();
    Ok(Event { at: time(event.at)?, is_day_only: event.is_day_only, title, text })
}

/// Numbers the people and recipients whom the claimant is not told of by name.
#[derive(Default)]
struct Pseudonyms {
    staff: Vec<String>,
    /// The keys of the recipients whose names are withheld.
    labs: Vec<String>,
}

impl Pseudonyms {
    /// The claimant learns the names of recipients, as from the certificate, and only the roles of staff.
    fn apply(&mut self, row: &mut ExposureRow, who: &mut String) {
        row.run = None;
        let is_recipient =
            row.activity <= Activity::SecondReader || row.activity == Activity::Previewed;
        if let Some(number) = self.labs.iter().position(|key| row.recipient.as_ref() == Some(key)) {
            let prefix = if row.activity == Activity::Graded {
                "A grader, for recipient"
            } else {
                "Recipient"
            };
            *who = format!("{prefix} {} (name withheld)", number + 1);
            row.model = None;
        } else if !is_recipient || row.roles.iter().any(|it| it == "contractor") {
            let number =
                self.staff.iter().position(|known| known == who).unwrap_or(self.staff.len());
            self.staff.extend((number == self.staff.len()).then(|| who.clone()));
            *who = format!("Person {} ({})", number + 1, row.roles.join(", "));
        }
    }
}

fn contact(
    mut row: ExposureRow,
    pseudonyms: Option<&mut Pseudonyms>,
) -> Result<Contact, ServiceError> {
    let roles = row.roles.join(", ");
    let mut who = if roles.is_empty() { row.who.clone() } else { format!("{} ({roles})", row.who) };
    let deletion = match row.deletion {
        // Legal holds are withheld.
        Some(Deletion::Paused | Deletion::NotRequested) if pseudonyms.is_some() => {
            "Not requested at present"
        }
        deletion => deletion.map_or("", |it| it.words().1),
    };
    if let Some(pseudonyms) = pseudonyms {
        pseudonyms.apply(&mut row, &mut who);
    }
    let period = row.period.map(|(first, last)| Ok::<_, ServiceError>((time(first)?, time(last)?)));
    Ok(Contact {
        who,
        activity: row.activity.words().1,
        basis: row.basis.words().1,
        details: row.details(),
        period: period.transpose()?,
        is_open_ended: (row.activity, row.basis) == (Activity::Received, Basis::Possible),
        deletion,
        submissions: row.submissions,
    })
}

/// The exposure as the reader gets it.
#[derive(Default)]
struct Disclosed {
    contacts: Vec<Contact>,
    reports: Vec<(String, Vec<u8>)>,
    /// The recipients' entries, each with its payload if that is disclosed.
    proof: BTreeMap<LeafIndex, Option<Vec<u8>>>,
    /// The names and models that the reader does not get.
    withheld_names: Vec<String>,
}

/// The inside address of a letter. It begins with the claimant's name, unless the officer's address already has it.
fn addressee(claimant: Option<&str>, address: &str) -> String {
    match claimant {
        Some(name) if !mentions(address, name) => {
            format!("{name}\n{address}").trim_end().to_owned()
        }
        _ => address.to_owned(),
    }
}

impl LegalService {
    /// The PDF that heads the claimant's package, as it would be now. It has no content of any submission, so nothing is logged.
    #[boxed]
    pub async fn reply_preview(
        &self,
        officer: &KeyRecord,
        case: Uuid,
    ) -> Result<Response, ServiceError> {
        Ok(Box::pin(self.package(officer, case, Audience::Claimant, Depth::Records))
            .await?
            .response)
    }

    /// Records that an officer has downloaded the claimant's package, so that they can later say that they sent it.
    pub(crate) async fn note_exported(
        &self,
        officer: &KeyRecord,
        case: Uuid,
        sha256: Hash,
        steps: usize,
    ) -> Result<(), ServiceError> {
        self.log_changes(
            officer,
            case,
            vec![CaseChange::PackageExported { sha256: Digest(sha256), steps }],
        )
        .await
    }

    /// The matter as it is now.
    pub(crate) async fn package(
        &self,
        officer: &KeyRecord,
        id: Uuid,
        audience: Audience,
        depth: Depth,
    ) -> Result<Package, ServiceError> {
        self.case_for_outsider(officer, id).await?;
        let matter = &self.matter(officer, id).await?;
        let (record, listed) = (&matter.case.record, matter.case.concerned.len());
        let reader = if audience == Audience::Claimant {
            MatterReader::Claimant
        } else {
            MatterReader::Officer
        };
        let mut contents = Contents { reader, files: Vec::new(), withheld: BTreeMap::new() };
        let mut events = matter.events.clone();
        if Material::Holds.is_shown_to(reader) {
            events.extend(Box::pin(self.hold_events(officer, id)).await?);
            events.sort_by_key(|event| event.at.max(matter.received_at()));
        }
        events.retain(|event| contents.admits(event.material, event.at));
        let certificate = match Box::pin(self.certificate(record, None)).await {
            Err(ServiceError::NotFound { .. }) => None,
            certificate => Some(certificate?),
        };
        if let Some((it, _)) = &certificate {
            contents.list("certificate.pdf", format!("The certificate of {}", it.remedy()));
        }
        let documents = self.add_documents(matter, &mut contents).await?;
        let is_upheld = certificate.is_some()
            || !matter.may_be_outdated
                && matches!(matter.decision(), Some(CaseState::Upheld | CaseState::PartlyUpheld));
        let has_exposure = matter.is_about_content && (is_upheld || audience == Audience::Counsel);
        let mut disclosed = Disclosed::default();
        if has_exposure {
            let programs = if audience == Audience::Claimant {
                Programs::Listed
            } else {
                self.programs_for(officer)
            };
            disclosed = Box::pin(self.disclose_exposure(matter, programs, &mut contents)).await?;
            contents.list("exposure.csv", "The exposure table, by submission");
        }
        disclosed.proof.insert(record.step, None);
        let (proof, checkpoint) = self.prove(disclosed.proof).await?;
        if listed > 0 {
            let proofs = listed.min(STATUS_PROOFS_MAX);
            contents.list(
                "status/",
                format!("Signed proofs of the status of {proofs} of {listed} submissions"),
            );
        }
        contents.list("declaration.pdf", "An unsigned draft under Federal Rule of Evidence 902");
        let custody = match depth {
            Depth::Statuses => [
                "submissions.csv, submissions/",
                "The public statuses of each submission, with their proofs",
            ],
            _ => [
                "report.pdf, submissions/",
                "The chain of custody of each submission, with its proofs",
            ],
        };
        contents.files.push(custody.map(str::to_owned));

        let mut withheld = contents.withheld_rows();
        withheld
            .extend(always_withheld(audience, depth).into_iter().map(|row| row.map(str::to_owned)));
        if !has_exposure && matter.is_about_content {
            let restored = "The decision has not been confirmed since the log was restored";
            let reason =
                if matter.may_be_outdated { restored } else { "The claim has not been upheld" };
            withheld.push(["Who read, received or used the content", reason].map(str::to_owned));
        }
        let outcome = certificate.as_ref().map_or_else(
            || {
                let decision = matter.decision().map_or("none yet", name_of);
                let rest = if matter.is_about_content {
                    "This case has no certificate. The table below says whether any of its content is erased."
                } else {
                    "This package is the record of the request. It is not the copy of the person's data, which is a separate export."
                };
                format!("Decision: {decision}. {rest}")
            },
            |(it, findings)| it.outcome(findings),
        );
        let is_outdated = self.is_letter_outdated(matter).await?;
        let captions =
            matter.case.concerned.iter().map(|it| matter.file.item(it.submission).caption());
        let words = captions.chain([matter.file.letter().to_owned(), matter.told_to_claimant()]);
        let words = Vec::from_iter(words).join("\n");
        let disclosed_name =
            disclosed.withheld_names.into_iter().find(|name| mentions(&words, name));
        let cover_letter =
            matter.file.cover_letter.clone().filter(|_| audience == Audience::Claimant);
        let operator = self.kernel.operator.lock().clone();
        let policies = self.kernel.policies();
        let rules = super::rules_of(&policies)?;
        let response = Response {
            audience,
            case: id,
            ground: self.ground_of_case(record),
            origin: self.kernel.log.origin().to_owned(),
            operator,
            claimant: matter.claimant.clone(),
            cover_letter: cover_letter.map(|(text, _)| CoverLetter {
                address: addressee(matter.claimant.as_deref(), &matter.file.address),
                text,
                is_outdated,
            }),
            outcome: format!(
                "{outcome} Status of the case: {}.{}",
                name_of(matter.shown_state()),
                if matter.may_be_outdated { RESTORED } else { "" }
            ),
            issued_at: time(self.kernel.now())?,
            checkpoint,
            content: self.content_of(matter, reader).await?,
            is_about_content: matter.is_about_content,
            events: events.iter().map(|it| event_of(it, rules)).collect::<Result<_, _>>()?,
            exposure: has_exposure.then_some(disclosed.contacts),
            is_upheld,
            has_lost_records: self.may_have_lost_records(&matter.case.concerned).await?,
            privilege_log: contents.privilege_log(),
            files: contents.files,
            withheld,
            proof,
        };
        Ok(Package {
            is_compact: depth == Depth::Statuses,
            response,
            certificate,
            documents,
            reports: disclosed.reports,
            steps: matter.case.history.len(),
            disclosed_name,
        })
    }

    async fn add_documents(
        &self,
        matter: &Matter,
        contents: &mut Contents,
    ) -> Result<Vec<(String, Hash)>, ServiceError> {
        let (unconfirmed, mut documents) =
            (self.documents_to_confirm(matter.case.record.id).await?, Vec::new());
        for document in &matter.documents {
            let is_unconfirmed = unconfirmed.contains(&document.sha256);
            let by_claimant = if is_unconfirmed {
                Material::UnconfirmedDocuments
            } else {
                Material::Correspondence
            };
            let (material, about) = match document.role {
                None => (Material::Correspondence, "A file that the claimant attached"),
                Some(DocumentRole::Letter) => (by_claimant, "The claimant's letter"),
                Some(DocumentRole::Sample) => (by_claimant, "A sample from the claimant"),
                Some(DocumentRole::Internal) => {
                    (Material::InternalDocuments, "An internal document")
                }
            };
            if contents.admits(material, document.attached_at) {
                let path = contents
                    .list(&format!("documents/{}-{}", documents.len() + 1, document.name), about);
                documents.extend(Hash::from_hex(&document.sha256).map(|sha256| (path, sha256)));
            }
        }
        Ok(documents)
    }

    async fn disclose_exposure(
        &self,
        matter: &Matter,
        programs: Programs,
        contents: &mut Contents,
    ) -> Result<Disclosed, ServiceError> {
        let (record, now) = (&matter.case.record, self.kernel.now());
        let exposure = Box::pin(self.exposure(record.id, &matter.case.concerned, programs)).await?;
        let mut withheld: BTreeSet<_> =
            self.withheld_among(record, &matter.file, exposure.labs()).await?;
        withheld.retain(|_| !contents.admits(Material::WithheldRecipients, now));
        let labs = withheld.iter().map(ToString::to_string).collect();
        let mut pseudonyms = (contents.reader == MatterReader::Claimant)
            .then(|| Pseudonyms { staff: Vec::new(), labs });
        let mut disclosed = Disclosed::default();
        for row in self.exposure_rows(&exposure).await? {
            if withheld.iter().any(|lab| row.recipient == Some(lab.to_string())) {
                let name = (row.activity != Activity::Graded).then(|| row.who.clone());
                disclosed.withheld_names.extend(name.into_iter().chain(row.model.clone()));
            }
            disclosed.contacts.push(contact(row, pseudonyms.as_mut())?);
        }
        for statement in exposure.statements.into_iter().filter(|it| !withheld.contains(&it.lab)) {
            let is_shown =
                statement.is_for_claimant || contents.admits(Material::RecipientReports, now);
            if is_shown {
                let what = if statement.kind == "use" { "use" } else { "deletion" };
                let name = format!("recipients/{what}-{}.json", statement.index);
                let path = contents.list(&name, format!("A recipient's signed report of a {what}"));
                disclosed.reports.push((path, statement.payload.clone()));
            }
            disclosed.proof.insert(statement.index, is_shown.then_some(statement.payload));
        }
        Ok(disclosed)
    }

    async fn content_of(
        &self,
        matter: &Matter,
        reader: MatterReader,
    ) -> Result<Vec<Item>, ServiceError> {
        let listed = BTreeMap::from_iter(
            matter.case.concerned.iter().map(|it| (it.submission, it.files.as_deref())),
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
            let status = match self.kernel.facts_of(&record).await?.status() {
                Status::Erasing => "erasure ordered",
                // The public status has one word for these. Any other would tell the claimant which are under a legal hold.
                Status::Held
                | Status::Is(
                    State::Received | State::Attested | State::Reviewed | State::SentBack,
                ) if !Material::Holds.is_shown_to(reader) => "not cleared",
                status => status.as_str(),
            };
            let description = matter.file.item(record.id).caption();
            rows.push(Item {
                submission: record.id,
                description,
                extent,
                status: status.to_owned(),
            });
        }
        Ok(rows)
    }

    async fn hold_events(
        &self,
        officer: &KeyRecord,
        case: Uuid,
    ) -> Result<Vec<CaseEvent>, ServiceError> {
        let mut events = Vec::new();
        for hold in self.holds_ever_in_case(officer, case, true).await? {
            let matter = hold.said.map(|said| said.matter.to_string()).unwrap_or_default();
            for (index, is_placed) in
                [(Some(hold.record.placed), true), (hold.record.released, false)]
            {
                let Some(index) = index else { continue };
                let at = self.kernel.entry(index).await?.issued_at;
                events.push(CaseEvent::new(
                    at,
                    EventKind::Hold(is_placed),
                    Material::Holds,
                    matter.clone(),
                ));
            }
        }
        Ok(events)
    }
}

fn always_withheld(audience: Audience, depth: Depth) -> Vec<[&'static str; 2]> {
    let mut rows = match audience {
        Audience::Counsel if depth == Depth::Files => Vec::new(),
        Audience::Counsel => vec![[
            "The submissions' files",
            "Not requested; export the package with native files to include them",
        ]],
        Audience::Claimant => vec![
            [
                "Any legal holds and other cases, except as they affect a submission's public status or a cover letter mentions them",
                PRIVILEGED,
            ],
            [
                "Contractors' names, answers and files, and the reviews",
                match depth {
                    Depth::Statuses => {
                        "Personal data and confidential information of third parties. Their hashes and signatures are in the full form of this package, which you can ask for"
                    }
                    _ => {
                        "Personal data and confidential information of third parties. Their hashes and signatures are included"
                    }
                },
            ],
            ["The names of staff in the exposure table", "Personal data"],
        ],
    };
    rows.extend([
        ["Any erased content", "The service no longer has it"],
        ["The service's e-mails to the parties", "Not exported; they repeat the history above"],
    ]);
    rows
}
