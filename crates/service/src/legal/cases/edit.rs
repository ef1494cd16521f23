//! Checks an officer's changes to a case's file, and logs those that change anything.

use attestry_api::legal::case_file::{CaseEdit, DispatchRequest, ItemEdit};
use attestry_proof::{
    hash::Hash,
    payload::{
        case::Means,
        fields::{Date, Digest, KeyId, SubmissionId},
        text::is_shown_as_written,
    },
    record::case::{CaseChange, Dispatch, DispatchKind},
};
use attestry_store::ledger::KeyRecord;
use chrono::{DateTime, TimeDelta};
use uuid::Uuid;

use super::{Matter, deadlines::is_decision};
use crate::{ServiceError, boxed, legal::LegalService};

const ADDRESS_CHARS_MAX: usize = 500;
const EXHIBIT_CHARS_MAX: usize = 100;
const DESCRIPTION_CHARS_MAX: usize = 500;
const NOTE_CHARS_MAX: usize = 2_000;
const LETTER_CHARS_MAX: usize = 10_000;
/// Most items and recipients in one edit.
const ITEMS_MAX: usize = 1_000;
/// How many days a deadline may lie after the receipt. Any other has a mistyped year.
const DEADLINE_DAYS: std::ops::RangeInclusive<i64> = -180..=5 * 366;
/// Time zones put a local date up to this far from the date in UTC.
const ZONES: TimeDelta = TimeDelta::hours(14);

fn invalid(what: &'static str, reason: impl Into<String>) -> ServiceError {
    ServiceError::Malformed { what, reason: reason.into() }
}

/// A typed text without the invisible characters that pasting brings along.
fn tidy(what: &'static str, text: &str, limit: usize) -> Result<String, ServiceError> {
    let text = text.replace("\r\n", "\n").replace(['\r', '\u{2028}', '\u{2029}'], "\n");
    let shown =
        String::from_iter(text.chars().filter(|c| is_shown_as_written(c.encode_utf8(&mut [0; 4]))));
    let found = shown.trim().chars().count();
    if found > limit {
        return Err(invalid(what, format!("it has {found} characters, and the limit is {limit}")));
    }
    Ok(shown.trim().to_owned())
}

fn date(what: &'static str, text: &str) -> Result<Date, ServiceError> {
    text.trim().parse().map_err(|_| invalid(what, "give it as YYYY-MM-DD"))
}

fn day_of(seconds: i64, shift: TimeDelta) -> Date {
    Date((DateTime::from_timestamp(seconds, 0).unwrap_or_default() + shift).date_naive())
}

fn deadline_of(matter: &Matter, text: &str) -> Result<Option<Date>, ServiceError> {
    if text.trim().is_empty() {
        return Ok(None);
    }
    let (day, received) =
        (date("deadline", text)?, day_of(matter.received_at(), TimeDelta::zero()));
    // A letter can arrive after its own deadline.
    if !DEADLINE_DAYS.contains(&(day.0 - received.0).num_days()) {
        return Err(invalid(
            "deadline",
            format!("{day} is far from the receipt on {received}; check the year"),
        ));
    }
    Ok(Some(day))
}

fn dispatch_of(
    matter: &Matter,
    sent: &DispatchRequest,
    (officer, address): (&KeyRecord, &str),
    now: i64,
) -> Result<Dispatch, ServiceError> {
    let refused = |reason: &str| invalid("record of the message", reason);
    let kind = DispatchKind::parse(&sent.what)
        .ok_or_else(|| refused("it must be an acknowledgment, a decision or a reply"))?;
    let means = Means::parse(&sent.means).ok_or_else(|| {
        refused("the means must be letter, e-mail, telephone, in-person or other")
    })?;
    let on =
        sent.on.as_deref().map_or(Ok(day_of(now, TimeDelta::zero())), |text| date("date", text))?;
    let to = tidy("addressee", sent.to.as_deref().unwrap_or_default(), ADDRESS_CHARS_MAX)?;
    let to = [to.as_str(), address]
        .into_iter()
        .find(|it| !it.is_empty())
        .ok_or_else(|| refused("say whom it was sent to"))?;
    let history = &matter.case.history;
    let (mut steps, mut since, mut package) =
        (0, ("the notice was received", matter.received_at()), None);
    if kind == DispatchKind::Decision {
        let decision = history.iter().rfind(|(state, _)| is_decision(*state));
        let (_, at) = decision.ok_or_else(|| refused("the case has not been decided"))?;
        (steps, since) = (history.len(), ("the case was decided", *at));
    }
    if let Some(hex) = sent.package.as_deref().filter(|it| !it.is_empty()) {
        let is_own_latest = |by| hex == "latest" && by == officer.key.thumbprint();
        let exported = matter
            .file
            .packages
            .iter()
            .rfind(|it| is_own_latest(it.by) || Some(it.sha256) == Hash::from_hex(hex));
        let exported = exported.ok_or_else(|| {
            refused(if hex == "latest" {
                "you have not exported the package for the claimant yet"
            } else if !matter.is_about_content {
                "that file was not exported for this claimant after the request was upheld. Check whose data it has. If the \
                 request identifies the member neither by their e-mail address nor by a name that nobody else has, record the \
                 message without the file"
            } else {
                "that file is not a package that was exported for the claimant of this case"
            })
        })?;
        let later = history.iter().skip(exported.steps).find(|(state, _)| is_decision(*state));
        if later.is_some_and(|(_, at)| on >= day_of(*at, TimeDelta::zero())) {
            return Err(refused(
                "that package was exported before the decision. Check that it is the file that you sent; if it is, give an earlier date, \
                 or record the message without it",
            ));
        }
        (steps, package) = (steps.max(exported.steps), Some(Digest(exported.sha256)));
        since = std::cmp::max_by_key(since, ("the package was exported", exported.at), |it| it.1);
    }
    if on > day_of(now, ZONES) {
        return Err(refused("the date is in the future; record a message after you have sent it"));
    }
    if on < day_of(since.1, -ZONES) {
        return Err(refused(&format!(
            "{} on {}, which is later",
            since.0,
            day_of(since.1, TimeDelta::zero())
        )));
    }
    Ok(Dispatch { kind, on, means, to: to.to_owned(), package, steps })
}

impl LegalService {
    /// Changes a case's file, and returns the matter as it then is.
    #[boxed]
    pub async fn edit_case(
        &self,
        officer: &KeyRecord,
        case: Uuid,
        edit: &CaseEdit,
    ) -> Result<Matter, ServiceError> {
        self.case_for_outsider(officer, case).await?;
        let matter = self.matter(officer, case).await?;
        if edit.items.len() + edit.recipients.len() > ITEMS_MAX {
            return Err(invalid(
                "edit",
                format!("change at most {ITEMS_MAX} items and recipients at a time"),
            ));
        }
        let (file, mut changes) = (&matter.file, Vec::new());
        if let Some(owner) = &edit.owner {
            let owner = self.owner_named(&matter, owner).await?;
            let is_new = owner.map(|it| it.0) != matter.owner.as_ref().map(|(key, _)| *key);
            changes.extend(is_new.then_some(CaseChange::Owner(owner)));
        }
        let mut address = file.address.clone();
        if let Some(text) = &edit.address {
            address = tidy("address", text, ADDRESS_CHARS_MAX)?;
            changes.extend((address != file.address).then(|| CaseChange::Address(address.clone())));
        }
        if let Some(text) = &edit.deadline {
            let day = deadline_of(&matter, text)?;
            changes.extend((day != file.deadline).then_some(CaseChange::Deadline(day)));
        }
        for item in &edit.items {
            changes.extend(self.item_changes(officer, &matter, item).await?);
        }
        if !edit.recipients.is_empty() {
            let known = Box::pin(self.reply_recipients(&matter)).await?;
            for recipient in &edit.recipients {
                let unknown = || {
                    invalid(
                        "recipient",
                        format!(
                            "{} is neither the key ID nor the name of a recipient in this case",
                            recipient.key
                        ),
                    )
                };
                let found = Vec::from_iter(
                    known.iter().filter(|it| it.key == recipient.key || it.name == recipient.key),
                );
                if found.is_empty() {
                    return Err(unknown());
                }
                let is_withheld = recipient.withheld;
                for lab in found.into_iter().filter(|it| it.withheld != is_withheld) {
                    if is_withheld
                        && super::response::mentions(&matter.told_to_claimant(), &lab.name)
                    {
                        let reason = format!(
                            "the case's history, which the claimant reads, already names {:?}, so that name cannot be withheld",
                            lab.name
                        );
                        return Err(invalid("recipient", reason));
                    }
                    let recipient = lab.key.parse().map_err(|_| unknown())?;
                    changes.push(CaseChange::RecipientName { recipient, is_withheld });
                }
            }
        }
        if let Some(text) = &edit.cover_letter {
            let text = tidy("cover letter", text, LETTER_CHARS_MAX)?;
            let facts = match edit.cover_letter_facts.as_deref() {
                Some(hex) => Hash::from_hex(hex)
                    .ok_or_else(|| invalid("cover letter", "its facts are not a SHA-256 hash"))?,
                None => Box::pin(self.draft_letter(&matter)).await?.facts,
            };
            let is_new = file.cover_letter != (!text.is_empty()).then(|| (text.clone(), facts));
            changes
                .extend(is_new.then_some(CaseChange::CoverLetter { text, facts: Digest(facts) }));
        }
        if let Some(sent) = &edit.sent {
            let dispatch = dispatch_of(&matter, sent, (officer, &address), self.kernel.now())?;
            // A request whose answer was lost comes again.
            let is_repeated = file.sent_in_period().iter().any(|(it, _)| *it == dispatch);
            changes.extend((!is_repeated).then_some(CaseChange::Sent(dispatch)));
        }
        if changes.iter().any(|it| matches!(it, CaseChange::Deadline(Some(_)))) {
            self.kernel.ledger.scope().set_unanswered(case, true).await?;
        }
        self.log_changes(officer, case, changes).await?;
        self.matter(officer, case).await
    }

    async fn owner_named(
        &self,
        matter: &Matter,
        text: &str,
    ) -> Result<Option<KeyId>, ServiceError> {
        if text.is_empty() {
            return Ok(None);
        }
        let officers = self.possible_owners(matter).await?;
        let found = officers.iter().find(|(key, _)| key.to_string() == text);
        let refused =
            || invalid("owner", "give the key ID of a legal officer who can act in this case");
        found.map(|(key, _)| Some(KeyId(*key))).ok_or_else(refused)
    }

    /// The officers who can act in a case, each with their name.
    #[boxed]
    pub async fn possible_owners(
        &self,
        matter: &Matter,
    ) -> Result<Vec<(attestry_proof::key::Thumbprint, String)>, ServiceError> {
        let (record, mut officers) = (&matter.case.record, Vec::new());
        let listed = Vec::from_iter(matter.case.concerned.iter().map(|it| it.submission));
        let owners = self.kernel.owners_of(&listed).await?;
        let mut candidates = Vec::new();
        let staff = self.staff(self.kernel.ledger.notices()).await?.officers;
        for officer in &staff {
            let officer: &KeyRecord = officer;
            if self.kernel.handles_cases_of(officer, &record.program)
                || self.is_referred_to(officer, record).await?
            {
                candidates.push(officer);
            }
        }
        let are_parties = self.kernel.are_among(&candidates, owners).await?;
        for (officer, is_party) in candidates.into_iter().zip(are_parties) {
            if !is_party && !self.is_accused(officer, record).await? {
                let key = officer.key.thumbprint();
                officers.push((key, self.name_of(key).await?.unwrap_or_else(|| key.to_string())));
            }
        }
        Ok(officers)
    }

    async fn item_changes(
        &self,
        officer: &KeyRecord,
        matter: &Matter,
        item: &ItemEdit,
    ) -> Result<Vec<CaseChange>, ServiceError> {
        let (id, known) = (item.submission, matter.file.item(item.submission));
        let changed = |what, text: &Option<String>, limit, known: &str| {
            let text = text.as_deref().map(|text| tidy(what, text, limit)).transpose()?;
            Ok::<_, ServiceError>(text.filter(|text| text != known))
        };
        let description =
            changed("description", &item.description, DESCRIPTION_CHARS_MAX, &known.description)?;
        let exhibit = changed("exhibit", &item.exhibit, EXHIBIT_CHARS_MAX, &known.exhibit)?;
        let note = changed("note", &item.note, NOTE_CHARS_MAX, &known.note)?;
        if !matter.lists(id) {
            if description.iter().chain(&exhibit).any(|text| !text.is_empty()) {
                return Err(invalid(
                    "description",
                    format!("the case does not list {id}; add it to the case first"),
                ));
            }
            let office = self.office_in(officer, &matter.case.record);
            if note.is_some() {
                let whole =
                    attestry_store::legal::ConcernedSubmission { submission: id, files: None };
                self.require_concerned(office, &[whole]).await?;
            }
        }
        let submission = SubmissionId(id);
        let changes = [
            description.map(|text| CaseChange::Description { submission, text }),
            exhibit.map(|text| CaseChange::Exhibit { submission, text }),
            note.map(|text| CaseChange::Note { submission, text }),
        ];
        Ok(changes.into_iter().flatten().collect())
    }
}
