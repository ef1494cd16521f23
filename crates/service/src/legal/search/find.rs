//! What an officer asks for, and what is found.

use std::{collections::HashSet, fmt, ops::Range, str::FromStr};

use attestry_lifecycle::Status;
use attestry_platform::cause::Cause;
use attestry_policy::words::State;
use attestry_proof::{
    cose::Subject,
    hash::Hash,
    key::Thumbprint,
    payload::{
        Payload, Record,
        access::{AccessAct, AccessObject},
        case::{CaseSearched, Concerned},
        fields::{Digest, KeyId, Salt, SubmissionId, Timestamp},
        text::{Name, Passage},
    },
    size::LeafIndex,
};
use attestry_store::{
    ledger::{KeyRecord, SubmissionRecord},
    legal::{ConcernedSubmission, search::UnreadTexts},
};
use futures_util::future::join_all;
use uuid::Uuid;

use super::{
    excerpt::Excerpt,
    query::{alternatives, require_words},
};
use crate::{
    Rejection, ServiceError, boxed,
    intake::{patterns::Matches, sketch::Sketch},
    kernel::{
        access::Stated,
        authorize::{Action, Thing},
        case_access::OPERATIONS,
        genesis::timestamp,
    },
    legal::LegalService,
};

/// Most submissions of one answer. Each is a statement in the log, whether or not the officer reads that far.
const FOUND_MAX: usize = 20;
/// Submissions in one question: a few more than an answer has.
const PAGE: u32 = 32;
/// Most submissions looked at for one answer: words are shared by all programs.
const LOOKED_AT_MAX: usize = 5_000;
/// Submissions with unreadable files that an answer names.
pub(super) const UNREAD_LISTED: u32 = 50;
/// Most submissions, and bytes of them, whose files are read for one answer.
const READ_MAX: (u64, u64) = (20, 256 << 20);

/// What is looked for: whatever is given has to fit.
#[derive(Clone, Debug, Default)]
pub struct LookedFor {
    /// The case that it is looked for in; then the search is recorded there.
    pub case: Option<Uuid>,
    /// In which program; `None` for that of the officer, or for officers of `operations` in every one.
    pub program: Option<String>,
    /// Words that are all in what was stated, in files or in their names; or that name its contractor. `OR`
    /// separates alternatives.
    pub words: Option<String>,
    /// SHA-256 of a file that is part of it.
    pub file: Option<Hash>,
    /// Whose copies: what this person handed in, or took along with releases. Goes without words, a file or a
    /// case.
    pub kept_by: Option<Thumbprint>,
    /// Words that stand so in a file.
    pub excerpt: Option<String>,
    /// Its status. `Uncleared` is whatever is neither cleared nor erased. What is erased, or is to be, is found
    /// only by `Erased` and dates.
    pub state: Option<State>,
    /// The first and last Unix second in which it may have been handed in: its first statement counts.
    pub begun: (Option<i64>, Option<i64>),
    /// Where an earlier answer ended.
    pub after: Option<Place>,
}

/// The statuses that a search can be limited to.
pub fn findable_states() -> impl Iterator<Item = State> {
    State::ALL.iter().copied()
}

impl LookedFor {
    /// Whether it is looked for by who has it, where it stands or when it was begun.
    const fn is_narrowed(&self) -> bool {
        self.kept_by.is_some()
            || self.state.is_some()
            || self.begun.0.is_some()
            || self.begun.1.is_some()
    }
}

/// Where a search goes on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// After this submission, by id.
    Submission(Uuid),
    /// With what was begun before this entry.
    Entry(LeafIndex),
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Submission(id) => write!(f, "{id}"),
            Self::Entry(index) => write!(f, "{index}"),
        }
    }
}

impl FromStr for Place {
    type Err = ServiceError;

    fn from_str(text: &str) -> Result<Self, ServiceError> {
        let entry = text.parse().ok().map(|index| Self::Entry(LeafIndex(index)));
        let place = entry.or_else(|| text.parse().ok().map(Self::Submission));
        let reason = "`after` is what `next` of an earlier answer says".into();
        place.ok_or(ServiceError::Malformed { what: "search", reason })
    }
}

/// A submission that was found.
#[derive(Clone, Debug)]
pub struct Found(pub SubmissionRecord);

/// One answer.
#[derive(Clone, Debug)]
pub struct Searched {
    /// What was found.
    pub found: Vec<Found>,
    /// How many submissions had their files read.
    pub read: u64,
    /// How many submissions could not be read in full.
    pub unread: u64,
    /// Where to go on; `None` at the end.
    pub next: Option<Place>,
    /// Entries that are not searched for words and files yet, since too many came before.
    pub unsearched: u64,
    /// The one program that was searched; `None` for every one.
    pub program: Option<String>,
    /// In a case: the list of what was found, which a step can name.
    pub list: Option<Concerned>,
}

/// One search on its way.
struct Search {
    program: Option<String>,
    /// `None` without keywords and a file.
    matches: Option<Matches>,
    kept_by: Option<Thumbprint>,
    /// What that person still has, even if the service has erased it.
    undeleted: HashSet<Uuid>,
    excerpt: Option<Excerpt>,
    status: Option<Status>,
    opened: Range<LeafIndex>,
    looked_at: usize,
    bytes: u64,
    answer: Searched,
}

impl LegalService {
    /// Finds submissions by what is sealed. That something was found in a submission is logged there
    /// before it is told; in a case, the search itself is.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`] for others than legal officers, [`ServiceError::PurposeMissing`],
    /// [`ServiceError::Malformed`] where nothing is looked for, [`ServiceError::Busy`] if others read long lists of
    /// files, or a failing store, vault or log.
    #[boxed]
    pub async fn search_sealed(
        &self,
        officer: &KeyRecord,
        looked_for: &LookedFor,
        stated: &Stated,
    ) -> Result<Searched, Rejection> {
        self.search_sealed_among(officer, (looked_for, false), stated).await
    }

    /// The same, if asked only among work under a legal hold, for which [`LookedFor`] has no word.
    #[boxed]
    pub async fn search_sealed_among(
        &self,
        officer: &KeyRecord,
        criteria: (&LookedFor, bool),
        stated: &Stated,
    ) -> Result<Searched, Rejection> {
        Ok(Box::pin(self.search_like(officer, criteria, None, stated)).await?.0)
    }

    /// The same, and what resembles an example counts as a copy of the file. The last answer of a search in the
    /// text of files comes with the submissions that could not be read in full.
    pub(super) async fn search_like(
        &self,
        officer: &KeyRecord,
        (looked_for, is_held): (&LookedFor, bool),
        example: Option<&Sketch>,
        stated: &Stated,
    ) -> Result<(Searched, Vec<(Uuid, u32)>), Rejection> {
        stated.purpose.ok_or(ServiceError::PurposeMissing)?;
        let malformed =
            |reason: &str| ServiceError::Malformed { what: "search", reason: reason.into() };
        let program = self.program_to_search(officer, looked_for).await?;
        let alternatives = looked_for.words.as_deref().map(alternatives).transpose()?;
        let alternatives = alternatives.unwrap_or_default();
        let words = alternatives.first();
        if alternatives.len() > 1 || looked_for.file.is_none() {
            require_words(&alternatives)?;
        }
        if example.is_some() && (words.is_some() || looked_for.file.is_none()) {
            return Err(
                malformed("an example goes with its SHA-256 hash, and without keywords").into()
            );
        }
        let is_indexed = words.is_some() || looked_for.file.is_some();
        let excerpt = looked_for.excerpt.as_deref().map(Excerpt::new).transpose()?;
        let is_narrowed = looked_for.is_narrowed() || is_held;
        if !is_indexed && excerpt.is_none() && !is_narrowed {
            return Err(super::query::empty_search());
        }
        if let (Some(from), Some(until)) = looked_for.begun
            && from > until
        {
            return Err(
                malformed("the start date is after the end date").because(Cause::SearchDates)
            );
        }
        let kept_by = self.keeper_in(looked_for).await?;
        let mut search = Search {
            kept_by,
            undeleted: match kept_by {
                Some(key) if excerpt.is_none() => self.undeleted_by(key).await?,
                _ => HashSet::new(),
            },
            status: if is_held { Some(Status::Held) } else { looked_for.state.map(Status::Is) },
            opened: self.kernel.came_within(looked_for.begun).await?,
            looked_at: 0,
            bytes: 0,
            answer: Searched {
                found: vec![],
                read: 0,
                unread: 0,
                next: None,
                // Where it stands and when it came is known at once.
                unsearched: if is_indexed { self.intake.follow_newest().await? } else { 0 },
                program: program.clone(),
                list: None,
            },
            program,
            matches: None,
            excerpt,
        };
        let is_in_text = words.is_some() || example.is_some();
        if is_in_text {
            search.answer.unsearched += self.intake.read_newest_texts().await?;
        }
        if is_indexed {
            let mut matches = self
                .matches_for(officer, search.program.as_deref(), &alternatives, looked_for.file)
                .await?;
            if let Some(example) = example {
                matches.known.extend(self.intake.similar_to(example).await?);
            }
            search.matches = Some(matches);
        }
        let is_listed = is_indexed || search.kept_by.is_some();
        match (&search.program, is_listed) {
            (_, true) => self.search_listed(&mut search, looked_for.after).await?,
            (Some(program), false) => {
                let program = program.clone();
                self.search_program(&mut search, &program, looked_for.after).await?;
            }
            (None, false) => {
                let reason =
                    "a search without keywords or a file covers one program; specify the program";
                return Err(malformed(reason).because(Cause::SearchProgram));
            }
        }
        let mut answer = search.answer;
        let unread = match is_in_text && answer.next.is_none() {
            true => {
                self.kernel.ledger.texts().unread(answer.program.as_deref(), UNREAD_LISTED).await?
            }
            false => UnreadTexts::default(),
        };
        answer.unread += unread.total;
        // Together, so that they share a commit.
        let opened = (AccessAct::View, AccessObject::Record);
        let found = answer.found.iter();
        let noted =
            found.map(|Found(record)| self.kernel.note_access(officer, record.id, opened, stated));
        for noted in join_all(noted).await {
            noted?;
        }
        if let Some(case) = looked_for.case {
            answer.list = self.record_search(officer, case, looked_for, &answer).await?;
        }
        Ok((answer, unread.newest))
    }

    /// The program whose submissions are searched, if the rules let the officer.
    pub(in crate::legal) async fn program_to_search(
        &self,
        officer: &KeyRecord,
        looked_for: &LookedFor,
    ) -> Result<Option<String>, ServiceError> {
        let within = match looked_for.case {
            None => officer.program.clone(),
            Some(case) => self.office_in(officer, &self.case_for(officer, case).await?).to_owned(),
        };
        self.kernel.authorize(Some(officer), Action::HandleCases, Thing::Program(&within))?;
        let is_everywhere = within == OPERATIONS;
        match &looked_for.program {
            None => Ok((!is_everywhere).then_some(within)),
            Some(program) if is_everywhere || *program == within => {
                self.identity.require_program(program).await?;
                Ok(Some(program.clone()))
            }
            // A case of one program is about nothing of another.
            Some(_) => {
                let reason = format!("this search is limited to the program {within:?}");
                Err(ServiceError::Malformed { what: "search", reason })
            }
        }
    }

    /// The key that somebody has now whose copies are looked for.
    async fn keeper_in(&self, looked_for: &LookedFor) -> Result<Option<Thumbprint>, ServiceError> {
        let Some(key) = looked_for.kept_by else { return Ok(None) };
        if looked_for.words.is_some() || looked_for.file.is_some() || looked_for.case.is_some() {
            let reason = "what somebody has is looked for without words, a file or a case".into();
            return Err(ServiceError::Malformed { what: "search", reason });
        }
        match self.identity.latest_key(key).await {
            Ok(record) => Ok(Some(record.key.thumbprint())),
            Err(ServiceError::UnknownKey { thumbprint }) => {
                Err(ServiceError::NotFound { what: "key", id: thumbprint.to_string() })
            }
            Err(error) => Err(error),
        }
    }

    /// Looks at what has the words and files, or at what somebody has.
    async fn search_listed(
        &self,
        search: &mut Search,
        after: Option<Place>,
    ) -> Result<(), ServiceError> {
        let mut after = match after {
            Some(Place::Submission(id)) => Some(id),
            _ => None,
        };
        loop {
            let page = match (search.kept_by, &mut search.matches) {
                (Some(holder), _) => {
                    self.kernel.ledger.custodians().kept_by(holder, after, PAGE).await?
                }
                (None, Some(matches)) => {
                    Box::pin(self.intake.next_matches(matches, after, PAGE)).await?
                }
                (None, None) => Vec::new(),
            };
            for record in self.kernel.ledger.people().submissions_among(&page).await? {
                if search.is_full() {
                    search.answer.next = after.map(Place::Submission);
                    return Ok(());
                }
                after = Some(record.id);
                self.look_at(search, record).await?;
            }
            if page.len() < PAGE as usize {
                return Ok(());
            }
            after = page.last().copied();
        }
    }

    async fn search_program(
        &self,
        search: &mut Search,
        program: &str,
        after: Option<Place>,
    ) -> Result<(), ServiceError> {
        let mut before = match after {
            Some(Place::Entry(index)) => index.min(search.opened.end),
            _ => search.opened.end,
        };
        loop {
            let (people, opened) = (self.kernel.ledger.people(), search.opened.start..before);
            let mut page = Vec::new();
            let states = search.status.and_then(Status::states);
            for state in states.map_or(vec![None], |all| all.into_iter().map(Some).collect()) {
                page.extend(people.submissions_at(program, state, opened.clone(), PAGE).await?);
            }
            page.sort_unstable_by_key(|it| std::cmp::Reverse(it.opened));
            page.dedup_by_key(|it| it.id);
            page.truncate(PAGE as usize);
            let is_last = page.len() < PAGE as usize;
            for record in page {
                if search.is_full() {
                    search.answer.next = Some(Place::Entry(before));
                    return Ok(());
                }
                before = record.opened;
                self.look_at(search, record).await?;
            }
            if is_last {
                return Ok(());
            }
        }
    }

    async fn look_at(
        &self,
        search: &mut Search,
        record: SubmissionRecord,
    ) -> Result<(), ServiceError> {
        search.looked_at += 1;
        let elsewhere = search.program.as_ref().is_some_and(|program| *program != record.program);
        let has_status = match search.status {
            Some(Status::Is(State::Erased)) => {
                !record.lifecycle().has_content()
                    && search.matches.is_none()
                    && search.excerpt.is_none()
            }
            None if !record.lifecycle().has_content() => search.undeleted.contains(&record.id),
            // Officers also look for what a hold only preserves.
            Some(Status::Held)
                if record.lifecycle().has_content()
                    && !record.lifecycle().is_suspended_by_hold() =>
            {
                self.kernel.destroyer().is_held(record.id).await?
            }
            None => true,
            Some(status) => match record.lifecycle().has(status) {
                Some(has) => has,
                None => self.kernel.facts_of(&record).await?.has(status),
            },
        };
        if elsewhere || !has_status || !search.opened.contains(&record.opened) {
            return Ok(());
        }
        if let Some(excerpt) = &search.excerpt {
            let manifests = self.kernel.ledger.manifests_of(record.id).await?;
            search.answer.read += 1;
            search.bytes += manifests.iter().map(|manifest| manifest.bytes).sum::<u64>();
            match self.has_excerpt(record.id, excerpt).await {
                Ok(Some(true)) => {}
                Ok(Some(false)) => return Ok(()),
                Ok(None) => {
                    search.answer.unread += 1;
                    return Ok(());
                }
                Err(error @ (ServiceError::Store(_) | ServiceError::Busy)) => return Err(error),
                Err(error) => {
                    tracing::error!(submission = %record.id, %error, "the submission's files could not be read");
                    search.answer.unread += 1;
                    return Ok(());
                }
            }
        }
        search.answer.found.push(Found(record));
        Ok(())
    }

    /// Logs a search in its case; answers with the list of what was found.
    async fn record_search(
        &self,
        officer: &KeyRecord,
        case: Uuid,
        looked_for: &LookedFor,
        answer: &Searched,
    ) -> Result<Option<Concerned>, ServiceError> {
        let whole =
            |Found(record): &Found| ConcernedSubmission { submission: record.id, files: None };
        let found: Vec<ConcernedSubmission> = answer.found.iter().map(whole).collect();
        let found = match found.is_empty() {
            true => None,
            false => Some(self.store_list(case, &found).await?),
        };
        let unusable = |reason: String| ServiceError::Malformed { what: "search", reason };
        let passage = |text: &Option<String>| {
            let passage = text.as_deref().map(Passage::new).transpose();
            passage.map_err(|error| unusable(error.to_string()))
        };
        let name = |text: Option<&str>| {
            let name = text.map(Name::new).transpose();
            name.map_err(|error| unusable(error.to_string()))
        };
        let time = |seconds: Option<i64>| {
            let time = seconds.map(Timestamp::from_unix_seconds);
            time.map(|time| time.ok_or_else(|| unusable("a date is out of range".into())))
                .transpose()
        };
        let (from, until) = looked_for.begun;
        let body = CaseSearched {
            case: SubmissionId(case),
            by: KeyId(officer.key.thumbprint()),
            program: name(answer.program.as_deref())?,
            words: passage(&looked_for.words)?,
            file: looked_for.file.map(Digest),
            excerpt: passage(&looked_for.excerpt)?,
            state: name(looked_for.state.map(State::as_str))?,
            begun_from: time(from)?,
            begun_until: time(until)?,
            read: answer.read,
            found,
            searched_at: timestamp(self.kernel.clock.now())?,
        };
        let payload = Payload::from(Record::new(Salt(self.kernel.random()), body)?);
        self.kernel.state_sealed(Subject::Submission(case), &payload, (vec![], vec![])).await?;
        if officer.program == OPERATIONS {
            self.add_leads(case, answer.found.iter().map(|it| it.0.id).collect()).await?;
        }
        Ok(found)
    }
}

impl Search {
    fn is_full(&self) -> bool {
        let (submissions, bytes) = READ_MAX;
        self.answer.found.len() >= FOUND_MAX
            || self.looked_at >= LOOKED_AT_MAX
            || self.answer.read >= submissions
            || self.bytes >= bytes
    }
}
