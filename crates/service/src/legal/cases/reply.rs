//! The reply to the claimant: a draft of the cover letter from the present facts, and the recipients whom it may name.

use attestry_api::legal::case_file::{ReplyInfo, ReplyRecipient};
use attestry_policy::words::State;
use attestry_proof::{hash::Hash, payload::case::CaseState};
use attestry_store::ledger::KeyRecord;
use chrono::DateTime;
use uuid::Uuid;

use super::{Matter, copies::Programs};
use crate::{ServiceError, boxed, legal::LegalService};

/// The letter that the service proposes.
pub(super) struct Draft {
    pub text: String,
    /// The hash of its statements of fact. A saved letter is outdated once this changes.
    pub facts: Hash,
}

/// What has become of the listed submissions.
#[derive(Default)]
struct Counts {
    erased: usize,
    /// Those whose erasure is ordered, but whose keys still exist.
    being_erased: usize,
    /// Those of which the case lists single files, all of which are erased.
    files_erased: usize,
    stored: usize,
    quarantined: usize,
    held: usize,
    /// Other submissions of the same programs that have a copy.
    copies: usize,
    held_copies: usize,
    /// Portal drafts whose copies wait for their erasure.
    drafts: usize,
}

fn submissions(count: usize) -> String {
    format!("{count} submission{}", if count == 1 { "" } else { "s" })
}

fn decision_of(matter: &Matter) -> &'static str {
    match matter.decision() {
        _ if matter.case.record.state == CaseState::Countered => {
            "A contractor has filed a counter-notice, which we are considering."
        }
        Some(CaseState::Upheld) => "We have upheld your request.",
        Some(CaseState::PartlyUpheld) => "We have upheld your request in part.",
        Some(CaseState::Rejected) => {
            "We have rejected your request. The enclosed response gives our reasons."
        }
        Some(_) => "We have restored access to the content.",
        None => "We have not yet decided on your request.",
    }
}

fn remedy_of(counts: &Counts, decision: Option<CaseState>) -> String {
    let quarantine =
        (counts.quarantined, "We keep {} in quarantine, so that no release delivers that content.");
    // Without an upheld claim, an erasure is no remedy.
    let gone =
        (counts.erased + counts.files_erased, "We no longer store the content concerned in {}.");
    let pending =
        (counts.being_erased, "We have ordered the erasure of {}, which is not complete yet.");
    let sentences = match decision {
        Some(CaseState::Upheld | CaseState::PartlyUpheld) => vec![
            (counts.erased, "We have erased {}."),
            pending,
            (counts.files_erased, "We have erased the files concerned in {}."),
            quarantine,
            (
                counts.copies,
                "We also store a copy of the content, or of part of it, in {} outside this case. Erasing such a copy takes another decision.",
            ),
        ],
        Some(_) => vec![gone, pending],
        None => vec![gone, pending, quarantine],
    };
    let stated = sentences.into_iter().filter(|(count, _)| *count > 0);
    Vec::from_iter(stated.map(|(count, sentence)| sentence.replace("{}", &submissions(count))))
        .join(" ")
}

/// Copies outside the case are mentioned only once the claim is upheld.
fn preservation_of(counts: &Counts, decision: Option<CaseState>) -> String {
    let mut sentences = Vec::from_iter(match (counts.stored, counts.held) {
        (0, _) => None,
        (_, 0) => Some("What we still store of the submissions in this case is not under a legal hold at present.".to_owned()),
        (stored, held) if stored == held => Some("What we still store of the submissions in this case is preserved under a legal hold.".to_owned()),
        (stored, held) => Some(format!("Of the {} in this case that we still store, a legal hold preserves {held}.", submissions(stored))),
    });
    if counts.copies > 0 && matches!(decision, Some(CaseState::Upheld | CaseState::PartlyUpheld)) {
        sentences.push(match counts.held_copies {
            0 => "No legal hold preserves any copy outside this case.".to_owned(),
            held => format!(
                "A legal hold preserves the copy in {} outside this case.",
                submissions(held)
            ),
        });
    }
    if counts.drafts > 0 {
        let plural = if counts.drafts == 1 { "" } else { "s" };
        sentences.push(format!(
            "We still store a copy in {} portal draft{plural}. Its erasure is ordered, and takes place once no legal hold prevents it.",
            counts.drafts
        ));
    }
    sentences.push("The records of this case, and of each access to the content and each delivery of it, are preserved in an append-only log.".to_owned());
    sentences.join(" ")
}

impl LegalService {
    /// The reply as it stands, for an officer of the case.
    #[boxed]
    pub async fn reply(&self, officer: &KeyRecord, case: Uuid) -> Result<ReplyInfo, ServiceError> {
        self.case_for_outsider(officer, case).await?;
        let matter = self.matter(officer, case).await?;
        let Draft { text, facts } = Box::pin(self.draft_letter(&matter)).await?;
        let saved = matter.file.cover_letter.as_ref();
        Ok(ReplyInfo {
            cover_letter: saved.map(|(text, _)| text.clone()).unwrap_or_default(),
            draft: text,
            facts: facts.to_hex(),
            is_outdated: saved.is_some_and(|(_, written_for)| *written_for != facts),
            recipients: Box::pin(self.reply_recipients(&matter)).await?,
        })
    }

    /// Whether the facts have changed since the cover letter was saved.
    #[boxed]
    pub async fn is_letter_outdated(&self, matter: &Matter) -> Result<bool, ServiceError> {
        let Some((_, facts)) = &matter.file.cover_letter else { return Ok(false) };
        Ok(Box::pin(self.draft_letter(matter)).await?.facts != *facts)
    }

    pub(super) async fn reply_recipients(
        &self,
        matter: &Matter,
    ) -> Result<Vec<ReplyRecipient>, ServiceError> {
        let (record, mut recipients) = (&matter.case.record, Vec::new());
        let labs = Box::pin(self.exposure(record.id, &matter.case.concerned, Programs::Listed))
            .await?
            .labs();
        let withheld = self.withheld_among(record, &matter.file, labs.clone()).await?;
        for lab in labs {
            let name = self.name_of(lab).await?.unwrap_or_else(|| lab.to_string());
            recipients.push(ReplyRecipient {
                key: lab.to_string(),
                name,
                withheld: withheld.contains(&lab),
            });
        }
        recipients.sort_by(|one, other| one.name.cmp(&other.name));
        Ok(recipients)
    }

    pub(super) async fn draft_letter(&self, matter: &Matter) -> Result<Draft, ServiceError> {
        let mut facts = vec![decision_of(matter).to_owned()];
        if self.is_about_content(&matter.case.record) {
            let counts = self.counts_in(matter).await?;
            facts = vec![
                format!("{} {}", facts[0], remedy_of(&counts, matter.decision())).trim().to_owned(),
                preservation_of(&counts, matter.decision()),
            ];
            facts.extend(self.exclusion_in(matter).await?);
        } else if matter.decision() == Some(CaseState::Upheld) {
            facts.push("The copy of your personal data is a separate archive.".to_owned());
        }
        let facts = facts.join("\n\n");
        let received = DateTime::from_timestamp(matter.received_at(), 0)
            .unwrap_or_default()
            .format("%-d %B %Y");
        let text = format!(
            "Dear {},\n\nWe reply to your notice, which we received on {received}.\n\n{facts}\n\nThe enclosed response sets out what we \
             found and did. It also lists the material that we withhold.\n\nYours sincerely,\n{}",
            matter.claimant.as_deref().unwrap_or("Sir or Madam"),
            self.kernel.operator.lock().as_deref().unwrap_or_default(),
        );
        Ok(Draft { text: text.trim_end().to_owned(), facts: Hash::of(facts.as_bytes()) })
    }

    async fn counts_in(&self, matter: &Matter) -> Result<Counts, ServiceError> {
        let listed = &matter.case.concerned;
        let ids = Vec::from_iter(listed.iter().map(|it| it.submission));
        let (held, mut counts) =
            (self.kernel.ledger.legal().holds_among(&ids).await?, Counts::default());
        let copies = self.unlisted_copies(&matter.case).await?;
        counts.copies = copies.len();
        counts.held_copies = self.kernel.ledger.legal().holds_among(&copies).await?.len();
        let drafts = self.kernel.ledger.inventory().draft_erasures(matter.case.record.id).await?;
        let waiting = drafts.iter().filter(|(.., is_done)| !is_done).map(|(draft, ..)| draft);
        counts.drafts = std::collections::BTreeSet::from_iter(waiting).len();
        let mut ordered = Vec::new();
        for record in self.kernel.records_of(&ids).await? {
            let position = ids.binary_search(&record.id).ok();
            if record.state() == State::Erased {
                ordered.push(record.id);
            } else if position
                .is_some_and(|at| listed[at].files.as_ref().is_some_and(Vec::is_empty))
            {
                counts.files_erased += 1;
            } else {
                counts.stored += 1;
                counts.quarantined += usize::from(record.lifecycle().is_quarantined());
                counts.held += usize::from(held.contains_key(&record.id));
            }
        }
        counts.being_erased = self.kernel.vault.not_destroyed(&ordered).await?.len();
        counts.erased = ordered.len() - counts.being_erased;
        Ok(counts)
    }

    /// Whether the claimant's own organization is excluded in every program that has the content. No other exclusion is mentioned.
    async fn exclusion_in(&self, matter: &Matter) -> Result<Option<String>, ServiceError> {
        let ids = Vec::from_iter(matter.case.concerned.iter().map(|it| it.submission));
        let mut programs = self.programs_of(&ids).await?;
        if programs.is_empty() {
            programs.insert(matter.case.record.program.clone());
        }
        let registry = self.intake.registry().await?;
        let is_excluded = |name: &&String| programs.iter().all(|it| registry.excludes(it, name));
        let named = matter.organization.iter().chain(&matter.claimant).find(is_excluded);
        Ok(match (named, &matter.organization) {
            (Some(name), _) => Some(format!(
                "We have excluded work that a contractor declares to have been done for {name} from new clearances, and from new releases of the program concerned."
            )),
            (None, Some(name)) => Some(format!(
                "Please tell us if you would like us to exclude work that was done for {name} from new releases."
            )),
            (None, None) => None,
        })
    }
}
