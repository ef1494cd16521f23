//! What is typed into the search box.

use attestry_platform::cause::Cause;
use attestry_proof::{hash::Hash, key::Thumbprint, size::LeafIndex};
use attestry_store::ledger::KeyRecord;
use uuid::Uuid;

use crate::kernel::person::mailbox;
use crate::{
    Rejection, ServiceError,
    identity::directory::Person,
    intake::{patterns::Matches, words::words},
    kernel::{
        authorize::{Action, Thing},
        case_access::OPERATIONS,
    },
    legal::LegalService,
};

/// Programs in one query.
const PROGRAMS_PAGE: u32 = 200;

/// Most alternatives in one query.
const ALTERNATIVES_MAX: usize = 20;
const QUOTES: [char; 4] = ['"', '\u{201c}', '\u{201d}', '\u{201e}'];

fn unsupported() -> Rejection {
    let reason = "NOT, a leading minus sign, wildcards and nested alternatives are not supported; \
                  enter whole words that must all appear, with OR between complete alternatives";
    ServiceError::Malformed { what: "search", reason: reason.into() }.because(Cause::SearchOperator)
}

pub(super) fn empty_search() -> Rejection {
    let reason = "enter keywords of at least two letters, a file, an excerpt, a date or a status";
    ServiceError::Malformed { what: "search", reason: reason.into() }.because(Cause::SearchEmpty)
}

/// The alternatives that `OR` separates, each as the words and phrases that must all appear. `AND` is dropped, and a phrase
/// is between straight quotation marks.
///
/// # Errors
/// [`ServiceError::Malformed`] for an operator or grouping that, if ignored, would leave results out.
pub(in crate::legal) fn alternatives(query: &str) -> Result<Vec<String>, Rejection> {
    let is_alone = query.split_whitespace().nth(1).is_none();
    let trimmed = query.trim();
    let inner = trimmed.strip_prefix('(').and_then(|it| it.strip_suffix(')'));
    let query = inner.filter(|inner| !inner.contains(['(', ')'])).unwrap_or(trimmed);
    let (mut all, mut kept) = (Vec::new(), Vec::<String>::new());
    let (mut is_quoted, mut depth) = (false, 0_usize);
    for token in query.split_whitespace() {
        let bare = token.trim_matches(|it| QUOTES.contains(&it) || it == '(' || it == ')');
        let is_word = is_alone || is_quoted || token.contains(QUOTES);
        is_quoted ^= token.matches(QUOTES).count() % 2 == 1;
        depth = (depth + token.matches('(').count()).saturating_sub(token.matches(')').count());
        let is_negated =
            bare.strip_prefix('-').is_some_and(|it| it.starts_with(char::is_alphabetic));
        match bare {
            _ if is_negated || bare.starts_with('*') || bare.ends_with('*') => {
                return Err(unsupported());
            }
            "OR" | "|" | "||" if !is_word && depth == 0 && !kept.is_empty() => {
                all.push(std::mem::take(&mut kept).join(" "));
            }
            "OR" | "|" | "||" | "NOT" | "NEAR" if !is_word => return Err(unsupported()),
            "AND" if !is_word => {}
            _ if token.contains(QUOTES) => {
                kept.push(token.trim_matches(['(', ')']).replace(QUOTES, "\""))
            }
            _ => kept.push(bare.to_owned()),
        }
    }
    // An unclosed quote would turn a later `OR` into a word.
    let hides_operator = is_quoted && kept.iter().any(|word| word == "OR");
    if (kept.is_empty() && !all.is_empty()) || hides_operator {
        return Err(unsupported());
    }
    all.push(kept.join(" "));
    if all.len() > ALTERNATIVES_MAX {
        let reason = format!("a search can have at most {ALTERNATIVES_MAX} alternatives");
        return Err(ServiceError::Malformed { what: "search", reason }.into());
    }
    Ok(all)
}

/// Refuses an alternative that has no word to look for.
pub(in crate::legal) fn require_words(alternatives: &[String]) -> Result<(), Rejection> {
    match alternatives.iter().any(|alternative| super::names::patterns_of(alternative).is_empty()) {
        true => Err(empty_search()),
        false => Ok(()),
    }
}

impl LegalService {
    /// Every submission that a search for these alternatives finds in the index as it is now, with those of other
    /// programs and erased ones. Nothing is logged.
    pub(in crate::legal) async fn all_matching(
        &self,
        officer: &KeyRecord,
        program: Option<&str>,
        alternatives: &[String],
    ) -> Result<Vec<Uuid>, ServiceError> {
        let mut matches = self.matches_for(officer, program, alternatives, None).await?;
        self.intake.next_matches(&mut matches, None, u32::MAX).await
    }

    /// Begins a search for these alternatives, among the submissions that have the file if one is given.
    pub(super) async fn matches_for(
        &self,
        officer: &KeyRecord,
        program: Option<&str>,
        alternatives: &[String],
        file: Option<Hash>,
    ) -> Result<Matches, ServiceError> {
        let mut matches =
            self.intake.matches(self.patterns(program, alternatives).await?, file).await?;
        if file.is_none() {
            for alternative in alternatives {
                matches.known.extend(self.work_of_people(officer, program, alternative).await?);
            }
        }
        Ok(matches)
    }

    /// The submissions of the people that a query names.
    pub(super) async fn work_of_people(
        &self,
        officer: &KeyRecord,
        program: Option<&str>,
        query: &str,
    ) -> Result<Vec<Uuid>, ServiceError> {
        self.work_by(&self.people_named(officer, program, query).await?).await
    }

    pub(in crate::legal) async fn work_by(
        &self,
        people: &[Person],
    ) -> Result<Vec<Uuid>, ServiceError> {
        let (end, mut work) = (LeafIndex(i64::MAX.unsigned_abs()), Vec::new());
        for key in people.iter().flat_map(|person| &person.keys) {
            let records = self.kernel.ledger.submissions_of(*key, end, u32::MAX).await?;
            work.extend(records.iter().map(|record| record.id));
        }
        Ok(work)
    }

    /// The records that other programs have of a key's holder.
    pub(in crate::legal) async fn in_other_programs(
        &self,
        key: Thumbprint,
    ) -> Result<Vec<Person>, ServiceError> {
        let own = self.kernel.key(key).await?;
        let mut found = Vec::new();
        for person in self.other_records(key).await? {
            let Some(other) = person.keys.last() else { continue };
            found.extend((self.kernel.key(*other).await?.program != own.program).then_some(person));
        }
        Ok(found)
    }

    /// The other records of a key's holder, in any program. They share only the mailbox, however it is spelled.
    pub(in crate::legal) async fn other_records(
        &self,
        key: Thumbprint,
    ) -> Result<Vec<Person>, ServiceError> {
        let (key, mut found) = (self.kernel.key(key).await?, Vec::new());
        let profile = match key.person {
            Some(person) => self.identity.profile(person).await?,
            None => None,
        };
        let Some(profile) = profile else { return Ok(found) };
        for program in &self.program_names().await? {
            let people = self
                .identity
                .people(program)
                .await?
                .into_iter()
                .filter(|it| !it.keys.contains(&key.key.thumbprint()));
            found.extend(people.filter(|it| mailbox(&it.details.email) == mailbox(&profile.email)));
        }
        Ok(found)
    }

    /// Everyone in one program, or in all, whose name has all the words, or whose address or external ID they are; no
    /// one if the officer may not see members.
    pub(super) async fn people_named(
        &self,
        officer: &KeyRecord,
        program: Option<&str>,
        query: &str,
    ) -> Result<Vec<Person>, ServiceError> {
        // Officers of `operations` search every program, with the rights that they have in their own.
        let within = program.filter(|_| officer.program != OPERATIONS).unwrap_or(OPERATIONS);
        let may = self.kernel.authorize(Some(officer), Action::ReadMembers, Thing::Program(within));
        let query = query.trim_matches('"');
        let sought = words(query);
        if may.is_err() || sought.is_empty() {
            return Ok(Vec::new());
        }
        let programs = match program {
            Some(program) => vec![program.to_owned()],
            None => self.program_names().await?,
        };

        let address = query.contains('@').then(|| mailbox(query));
        let is_named = |details: &crate::identity::invitee::Invitee| {
            let name = words(&details.name);
            sought.iter().all(|word| name.contains(word))
                || address.as_ref().is_some_and(|it| *it == mailbox(&details.email))
                || details.external_id.as_deref().is_some_and(|id| id.eq_ignore_ascii_case(query))
        };
        let mut people = Vec::new();
        for program in &programs {
            people.extend(self.identity.people_where(program, &is_named).await?);
        }
        Ok(people)
    }

    async fn program_names(&self) -> Result<Vec<String>, ServiceError> {
        let mut names: Vec<String> = Vec::new();
        loop {
            let after = names.last().map_or("", String::as_str);
            let page = self.kernel.ledger.people().programs(after, PROGRAMS_PAGE).await?;
            let is_last = page.len() < PROGRAMS_PAGE as usize;
            names.extend(page.into_iter().map(|program| program.name));
            if is_last {
                return Ok(names);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_operator_is_understood_or_refused() {
        for (query, read) in [
            ("\"Acme Corp\" AND rates", "\"Acme Corp\" rates"),
            ("OR", "OR"),
            ("wind or water", "wind or water"),
            ("north-route -5 7*7", "north-route -5 7*7"),
            ("Acme OR \"Project Blue\"", "Acme / \"Project Blue\""),
            ("(Acme OR Apex AND rates)", "Acme / Apex rates"),
            ("(Acme rates) || (Apex)", "Acme rates / Apex"),
            ("\u{201c}Portland OR\u{201d} OR Salem", "\"Portland OR\" / Salem"),
        ] {
            assert_eq!(alternatives(query).unwrap().join(" / "), read);
        }
        for query in [
            "(Acme OR Apex) rates",
            "Acme OR",
            "OR Acme",
            "\"Acme OR Apex",
            "Acme NOT Apex",
            "Acme -Apex",
            "Acm*",
            "(*.xlsx)",
        ] {
            assert!(alternatives(query).is_err(), "{query}");
        }
    }
}
