//! Searches for what a case's documents point to: the organizations in its letters, and the copies of its samples.

use std::collections::BTreeSet;

use attestry_api::legal::matters::{DocumentInfo, DocumentRole, Lead};
use attestry_drafting::organizations::keys;
use attestry_proof::{
    hash::Hash,
    payload::access::{AccessAct, AccessObject},
};
use attestry_scrub::{Enclosure, Transcript};
use attestry_store::ledger::KeyRecord;
use uuid::Uuid;

use crate::{
    Rejection, ServiceError, boxed,
    intake::sketch::Sketch,
    kernel::access::Stated,
    legal::{
        LegalService,
        search::{ContentSearched, LookedFor, Resemblance, alternatives, require_words},
    },
};

/// Most names that are searched for. Further ones are suggested.
const NAMES_MAX: usize = 12;
const SUGGESTIONS_MAX: usize = 24;
/// Results of one lead after which its search stops.
const RESULTS_MAX: usize = 100;
/// Characters of a letter that are read for names.
const LETTER_CHARS_MAX: usize = 100_000;

/// What the documents of a case match.
#[derive(Debug, Default)]
pub struct Leads {
    /// The searches.
    pub leads: Vec<Lead>,
    /// The documents that could not be read in full.
    pub unreadable: Vec<String>,
    /// The results of all searches together.
    pub results: Option<ContentSearched>,
}

impl Leads {
    fn merge(&mut self, answer: ContentSearched) {
        let Some(all) = &mut self.results else {
            self.results = Some(answer);
            return;
        };
        all.searched.found.extend(
            answer.searched.found.into_iter().filter(|it| !all.statuses.contains_key(&it.0.id)),
        );
        all.statuses.extend(answer.statuses);
        all.snippets.extend(answer.snippets);
        all.searched.unsearched = all.searched.unsearched.max(answer.searched.unsearched);
        if answer.searched.next.is_none() {
            all.searched.unread = answer.searched.unread;
            all.unread = answer.unread;
            all.failures = answer.failures;
        }
        all.items.total += answer.items.total;
        for item in answer.items.found {
            if all.items.found.iter().any(|known| known.record.id == item.record.id) {
                all.items.total -= 1;
            } else {
                all.items.found.push(item);
            }
        }
        all.names.undisclosed = all.names.undisclosed.max(answer.names.undisclosed);
        all.names.unanswered = all.names.unanswered.max(answer.names.unanswered);
        all.names.also_searched.extend(answer.names.also_searched);
        all.names.suggestions.extend(answer.names.suggestions);
    }
}

/// A search that is still to run.
struct Query {
    lead: Lead,
    looked_for: LookedFor,
    example: Option<Sketch>,
    /// Whether the officer is told of it only if it finds something.
    is_incidental: bool,
}

impl Query {
    /// `None` for a name that cannot be searched.
    fn for_name(within: &LookedFor, name: &str, spelled: Option<String>) -> Option<Self> {
        let words = Vec::from_iter(
            name.split(|c: char| c.is_whitespace() || "\"*()\u{201c}\u{201d}\u{201e}".contains(c))
                .map(|it| it.trim_start_matches('-'))
                .filter(|it| !it.is_empty()),
        );
        let words = format!("\"{}\"", words.join(" "));
        attestry_proof::payload::text::Passage::new(&words).ok()?;
        require_words(&alternatives(&words).ok()?).ok()?;
        let lead = Lead { name: name.to_owned(), spelled, ..Lead::default() };
        Some(Self {
            lead,
            looked_for: LookedFor { words: Some(words), ..within.clone() },
            example: None,
            is_incidental: false,
        })
    }

    /// The searches for copies of a document and of the files in it. A letter counts too, because its last pages may be exhibits.
    fn for_copies(
        within: &LookedFor,
        document: &DocumentInfo,
        file: Hash,
        text: &Transcript,
    ) -> Vec<Self> {
        let query = |name: String, file: Hash, body: &str, is_incidental: bool| {
            let example = Sketch::for_search(body);
            let lead = Lead {
                name,
                is_sample: true,
                is_exact_only: example.marks().is_empty(),
                ..Lead::default()
            };
            Self {
                lead,
                looked_for: LookedFor { file: Some(file), ..within.clone() },
                example: Some(example),
                is_incidental,
            }
        };
        let enclosed = text.enclosures.iter().map(|it| {
            let name = format!("{}/{}", document.name, super::attach::harmless(&it.name));
            query(name, Hash(it.sha256), text.body.get(it.body.clone()).unwrap_or_default(), false)
        });
        enclosed
            .chain([query(
                document.name.clone(),
                file,
                &text.body,
                document.role == Some(DocumentRole::Letter),
            )])
            .collect()
    }
}

impl LegalService {
    /// Runs the searches, each of which is logged in the case. A file from the claimant may be a letter or a sample, and counts as both.
    #[boxed]
    pub async fn follow_leads(
        &self,
        officer: &KeyRecord,
        case: Uuid,
        stated: &Stated,
    ) -> Result<Leads, Rejection> {
        let record = self.case_for_outsider(officer, case).await?;
        let within = LookedFor { case: Some(case), ..LookedFor::default() };
        let program = self.program_to_search(officer, &within).await?;
        let parties = [
            self.notice_line(&record, "claimant").await?,
            self.notice_line(&record, "employer").await?,
        ];
        let parties = Vec::from_iter(parties.into_iter().flatten());
        let notice = match self.notice_now(&record).await? {
            Some(notice) => Vec::from_iter(notice.fields.into_values()).join(";\n"),
            None => String::from_utf8_lossy(&self.notice_of(&record).await?.unwrap_or_default())
                .into_owned(),
        };
        let (mut mentions, _) = Box::pin(self.mentions_in(program.as_deref(), &notice)).await?;
        let (mut found, mut samples) = (Leads::default(), Vec::new());
        for document in self.case_documents(officer, case).await? {
            let Some(file) = Hash::from_hex(&document.sha256)
                .filter(|_| document.role != Some(DocumentRole::Internal))
            else {
                continue;
            };
            let bytes = self.small(case, file).await?.unwrap_or_default();
            let text =
                match Box::pin(self.intake.transcribe_upload(document.name.clone(), bytes)).await {
                    Err(error) if !error.is_transient() => Transcript::default(),
                    text => text?,
                };
            let mut is_whole = !text.is_partial && !text.body.trim().is_empty();
            if document.role != Some(DocumentRole::Sample) {
                let read: String = text
                    .body
                    .chars()
                    // Metadata would add the names of software makers.
                    .chain(
                        text.enclosures.iter().flat_map(|it| ";\n".chars().chain(it.name.chars())),
                    )
                    .take(LETTER_CHARS_MAX)
                    .collect();
                let (more, is_examined) =
                    Box::pin(self.mentions_in(program.as_deref(), &read)).await?;
                is_whole &= is_examined && read.len() >= text.body.len();
                mentions.extend(more);
            }
            is_whole &= text.enclosures.len() < Enclosure::MAX;
            let (within, copy) = (within.clone(), document.clone());
            let more =
                tokio::task::spawn_blocking(move || Query::for_copies(&within, &copy, file, &text));
            samples.extend(more.await.map_err(|_| ServiceError::Busy)?);
            found.unreadable.extend((!is_whole).then_some(document.name));
        }

        // Every letter names its addressee.
        let mut seen: BTreeSet<String> =
            self.kernel.operator.lock().as_deref().map(keys).unwrap_or_default();
        let mut is_new = |name: &str| {
            let is_new = keys(name).is_disjoint(&seen);
            seen.extend(keys(name));
            is_new
        };
        let mut queries = Vec::from_iter(
            parties
                .iter()
                .filter(|name| is_new(name))
                .filter_map(|name| Query::for_name(&within, name, None)),
        );
        let mut suggestions = Vec::new();
        mentions.sort_by_key(|it| it.resemblance);
        mentions.retain(|it| is_new(&it.name));
        for mention in mentions {
            if mention.resemblance != Resemblance::Partial && queries.len() < NAMES_MAX {
                let spelled =
                    (mention.resemblance == Resemblance::Misspelled).then_some(mention.spelled);
                queries.extend(Query::for_name(&within, &mention.name, spelled));
            } else if suggestions.len() < SUGGESTIONS_MAX {
                if let Some(submission) = mention.declared_in {
                    self.kernel
                        .note_access(
                            officer,
                            submission,
                            (AccessAct::View, AccessObject::Record),
                            stated,
                        )
                        .await?;
                }
                suggestions.push(mention.name);
            }
        }
        for query in queries.into_iter().chain(samples) {
            Box::pin(self.run_query(officer, query, &mut found, stated)).await?;
        }
        if let Some(all) = &mut found.results {
            all.searched.next = None;
            all.searched.list = None;
            all.names.suggestions.retain(|name| is_new(name));
            all.names.suggestions.splice(0..0, suggestions);
            // The documents match themselves.
            all.items.total -=
                all.items.found.extract_if(.., |item| item.record.id == case).count() as u64;
            Box::pin(self.add_previews(officer, all, stated)).await?;
        }
        Ok(found)
    }

    async fn run_query(
        &self,
        officer: &KeyRecord,
        query: Query,
        found: &mut Leads,
        stated: &Stated,
    ) -> Result<(), Rejection> {
        let Query { mut lead, mut looked_for, example, is_incidental } = query;
        loop {
            let answer =
                self.search_content(officer, &looked_for, example.as_ref(), stated).await?;
            lead.submissions.extend(answer.searched.found.iter().map(|it| it.0.id));
            let next = answer.searched.next;
            lead.has_more = next.is_some();
            found.merge(answer);
            if !lead.has_more || next == looked_for.after || lead.submissions.len() >= RESULTS_MAX {
                found
                    .leads
                    .extend((!is_incidental || !lead.submissions.is_empty()).then_some(lead));
                return Ok(());
            }
            looked_for.after = next;
        }
    }
}
