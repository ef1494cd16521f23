//! A search with snippets. The index holds no text, so they are read from the files of each result.

use std::{
    collections::BTreeMap,
    sync::Arc,
    time::{Duration, Instant},
};

use attestry_api::legal::organizations::NameHints;
use attestry_proof::{
    hash::Hash,
    payload::{
        access::{AccessAct, AccessObject},
        fields::Digest,
    },
};
use attestry_scrub::Transcript;
use attestry_store::ledger::KeyRecord;
use attestry_worker::Lane;
use futures_util::future::{join_all, try_join_all};
use uuid::Uuid;

use super::{FoundItems, LookedFor, ReaderFailure, Searched, query::alternatives};
use crate::{
    Rejection, ServiceError, boxed,
    intake::{reader::Reader, sketch::Sketch, words::words},
    kernel::{access::Stated, authorize::Action},
    legal::LegalService,
};

/// Characters of a snippet.
const SNIPPET_CHARS: usize = 160;
/// A larger file gives no snippet.
const FILE_BYTES_MAX: u64 = 16 << 20;
/// Time after which no other file is opened for the snippets of one answer.
const SNIPPETS_WITHIN: Duration = Duration::from_secs(3);
/// A file that takes longer gives no snippet.
const SNIPPET_READ_MAX: Duration = Duration::from_secs(15);
/// Submissions whose files are read at the same time.
const AT_ONCE: usize = 4;

/// Where a submission matches.
#[derive(Clone, Debug)]
pub struct Snippet {
    /// The file's path.
    pub path: String,
    /// Its SHA-256.
    pub sha256: Hash,
    /// The text around the match, or the beginning of a file that resembles an example.
    pub text: String,
}

/// One answer, with snippets.
#[derive(Clone, Debug)]
pub struct ContentSearched {
    /// The answer.
    pub searched: Searched,
    /// The status of each result.
    pub statuses: BTreeMap<Uuid, attestry_lifecycle::Status>,
    /// For results that match in a file which the officer may read.
    pub snippets: BTreeMap<Uuid, Snippet>,
    /// The newest submissions with files that could not be read in full, each with how many.
    pub unread: Vec<(Uuid, u32)>,
    /// On the first page: the drafts and notice attachments that match.
    pub items: FoundItems,
    /// On the last page of a search in the text of files: the newest files on which the reader failed.
    pub failures: Vec<ReaderFailure>,
    /// On the first page of a search by keywords.
    pub names: NameHints,
}

/// What a snippet is to show.
enum Sought {
    Words(Vec<String>),
    Like(Sketch),
    /// The first words of any file.
    Beginning,
}

impl Sought {
    /// The score that cannot be beaten.
    fn full_score(&self) -> usize {
        match self {
            Self::Words(words) => words.len(),
            Self::Like(_) | Self::Beginning => 1,
        }
    }

    /// The best passage of a file, with its score.
    fn passage(&self, transcript: &Transcript) -> Option<(usize, String)> {
        match self {
            Self::Words(words) => best_passage(words, [&transcript.body, &transcript.rest]),
            Self::Like(example) if !example.finds(&Sketch::for_search(&transcript.body)) => None,
            Self::Like(_) | Self::Beginning => {
                let beginning =
                    tidy(&transcript.body.chars().take(SNIPPET_CHARS).collect::<String>());
                (!beginning.is_empty()).then(|| (1, format!("{beginning} \u{2026}")))
            }
        }
    }
}

/// The first part of a line that has the most of these words, with how many.
fn best_passage(sought: &[String], texts: [&String; 2]) -> Option<(usize, String)> {
    let mut best: Option<(usize, String)> = None;
    for line in texts.iter().flat_map(|text| text.lines()) {
        let mut rest = line;
        loop {
            let at = |chars: usize| rest.char_indices().nth(chars).map_or(rest.len(), |it| it.0);
            let (half, end) = (at(SNIPPET_CHARS / 2), at(SNIPPET_CHARS));
            let found = words(&rest[..end]);
            let score = sought.iter().filter(|word| found.binary_search(word).is_ok()).count();
            if score > best.as_ref().map_or(0, |it| it.0) {
                let before = if rest.len() < line.len() { "\u{2026} " } else { "" };
                let after = if end < rest.len() { " \u{2026}" } else { "" };
                best = Some((score, format!("{before}{}{after}", tidy(&rest[..end]))));
                if score == sought.len() {
                    return best;
                }
            }
            if end == rest.len() {
                break;
            }
            rest = &rest[half..];
        }
    }
    best
}

/// One line with single spaces and no control characters.
fn tidy(text: &str) -> String {
    let parts = text.split(|it: char| it.is_whitespace() || it.is_control());
    parts.filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" ")
}

impl LegalService {
    /// As [`Self::search_sealed`], with snippets and with what could not be read. What resembles `example` counts as
    /// a copy of the file that is looked for. Each snippet is logged as a view of its file.
    ///
    /// # Errors
    /// Those of [`Self::search_sealed`].
    #[boxed]
    pub async fn search_content(
        &self,
        officer: &KeyRecord,
        looked_for: &LookedFor,
        example: Option<&Sketch>,
        stated: &Stated,
    ) -> Result<ContentSearched, Rejection> {
        self.search_content_among(officer, (looked_for, false), example, stated).await
    }

    /// The same, if asked only among submissions under a legal hold.
    #[boxed]
    pub async fn search_content_among(
        &self,
        officer: &KeyRecord,
        (looked_for, is_held): (&LookedFor, bool),
        example: Option<&Sketch>,
        stated: &Stated,
    ) -> Result<ContentSearched, Rejection> {
        let hints = async {
            let program = self.program_to_search(officer, looked_for).await?;
            let typed =
                looked_for.words.as_deref().map(alternatives).transpose()?.unwrap_or_default();
            Ok::<_, Rejection>(match typed.is_empty() || looked_for.after.is_some() {
                true => Default::default(),
                false => {
                    self.intake.follow_newest().await?;
                    self.name_hints(program.as_deref(), &typed).await?
                }
            })
        };
        // Each takes about half of the time.
        let (found, hints) = tokio::join!(
            Box::pin(self.search_like(officer, (looked_for, is_held), example, stated)),
            Box::pin(hints)
        );
        let ((searched, unread), (names, sources)) = (found?, hints?);
        let mut noting = Vec::new();
        for id in sources {
            noting.push(self.kernel.note_access(
                officer,
                id,
                (AccessAct::View, AccessObject::Record),
                stated,
            ));
        }
        try_join_all(noting).await?;
        let items = match looked_for.after {
            None if !is_held => {
                let within = (officer, searched.program.as_deref());
                Box::pin(self.search_items(within, (looked_for, example), stated)).await?
            }
            _ => FoundItems::default(),
        };
        let is_in_text =
            looked_for.words.is_some() || looked_for.excerpt.is_some() || example.is_some();
        let failures = match is_in_text && searched.next.is_none() {
            true => self.reader_failures(officer, searched.program.as_deref(), stated).await?,
            false => Vec::new(),
        };
        let mut statuses = BTreeMap::new();
        for found in &searched.found {
            statuses.insert(found.0.id, self.kernel.facts_of(&found.0).await?.status());
        }
        let typed = looked_for.words.as_deref().map(alternatives).transpose()?.unwrap_or_default();
        let others = self.other_names(searched.program.as_deref(), &typed).await?;
        let mut answer = ContentSearched {
            names,
            searched,
            statuses,
            snippets: BTreeMap::new(),
            unread,
            items,
            failures,
        };
        let mut ids: Vec<Uuid> = answer.searched.found.iter().map(|found| found.0.id).collect();
        let sought = Arc::new(match (example, &looked_for.words) {
            _ if ids.is_empty() => return Ok(answer),
            (Some(example), _) => Sought::Like(example.clone()),
            (None, Some(_)) => {
                let words = super::names::snippet_words(&[typed, others].concat());
                // Anonymized work matches by its declared names alone.
                let without = self.intake.without_words(&ids, &words).await?;
                ids.retain(|id| !without.contains(id));
                Sought::Words(words)
            }
            (None, None) => return Ok(answer),
        });
        self.add_snippets(officer, &ids, sought, &mut answer, stated).await?;
        Ok(answer)
    }

    /// Gives each result that has no snippet the beginning of one of its files.
    pub(in crate::legal) async fn add_previews(
        &self,
        officer: &KeyRecord,
        answer: &mut ContentSearched,
        stated: &Stated,
    ) -> Result<(), ServiceError> {
        let ids = Vec::from_iter(
            answer
                .searched
                .found
                .iter()
                .map(|it| it.0.id)
                .filter(|id| !answer.snippets.contains_key(id)),
        );
        self.add_snippets(officer, &ids, Arc::new(Sought::Beginning), answer, stated).await
    }

    async fn add_snippets(
        &self,
        officer: &KeyRecord,
        ids: &[Uuid],
        sought: Arc<Sought>,
        answer: &mut ContentSearched,
        stated: &Stated,
    ) -> Result<(), ServiceError> {
        let (reader, until) =
            (self.intake.text_reader(Lane::Request)?, Instant::now() + SNIPPETS_WITHIN);
        for some in ids.chunks(AT_ONCE) {
            let mut reading = Vec::new();
            for id in some {
                reading.push(Box::pin(self.snippet(officer, *id, &sought, &reader, until)));
            }
            let read = join_all(reading).await;
            for (id, snippet) in some.iter().zip(read) {
                // A result stands without its snippet, as for an officer who may not read its files.
                answer.snippets.extend(snippet.ok().flatten().map(|snippet| (*id, snippet)));
            }
        }
        let mut noting = Vec::new();
        for (id, snippet) in answer.snippets.iter().filter(|(id, _)| ids.contains(id)) {
            let opened = (AccessAct::View, AccessObject::File(Digest(snippet.sha256)));
            noting.push(self.kernel.note_access(officer, *id, opened, stated));
        }
        for noted in join_all(noting).await {
            noted?;
        }
        Ok(())
    }

    async fn snippet(
        &self,
        officer: &KeyRecord,
        submission: Uuid,
        sought: &Arc<Sought>,
        reader: &Reader,
        until: Instant,
    ) -> Result<Option<Snippet>, ServiceError> {
        self.kernel.submission_for(officer, Action::ReadContent, submission).await?;
        let (mut best, mut best_score) = (None, 0);
        for file in self.intake.listed_files(submission).await? {
            if best_score == sought.full_score() || Instant::now() > until {
                break;
            }
            if file.size > FILE_BYTES_MAX {
                continue;
            }
            let sought = Arc::clone(sought);
            let passage = move |transcript: Transcript| sought.passage(&transcript);
            let passage = self.intake.with_transcript(submission, &file, reader, passage);
            let Ok(passage) = tokio::time::timeout(SNIPPET_READ_MAX, passage).await else { break };
            let passage = passage?;
            if let Some((score, text)) = passage.filter(|(score, _)| *score > best_score) {
                best_score = score;
                best = Some(Snippet { path: file.path, sha256: file.sha256, text });
            }
        }
        Ok(best)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_snippet_is_the_passage_with_the_most_words() {
        let filler = "and so on ".repeat(40);
        let text = format!("Acme alone\n{filler}ACMÉ\u{1b}\trates {filler}");
        let texts = [&text, &String::new()];
        let (score, passage) = best_passage(&words("rates acme"), texts).unwrap();
        assert!(score == 2 && passage.contains("ACMÉ rates"), "{passage}");
        assert!(passage.starts_with('\u{2026}') && passage.ends_with('\u{2026}'), "{passage}");
        assert_eq!(best_passage(&words("acme"), texts), Some((1, "Acme alone".into())));
        assert_eq!(best_passage(&words("apex"), texts), None);
    }
}
