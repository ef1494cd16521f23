//! What is typed into the search box.

use attestry_proof::size::LeafIndex;
use attestry_store::ledger::KeyRecord;
use uuid::Uuid;

use crate::{
    ServiceError,
    intake::words::words,
    kernel::{
        authorize::{Action, Thing},
        case_access::OPERATIONS,
    },
    legal::{LegalService, causes},
};

/// Programs in one query.
const PROGRAMS_PAGE: u32 = 200;

/// The words that must all appear. Quotes and `AND` are dropped, which loses no result.
///
/// # Errors
/// [`ServiceError::Malformed`] for an operator that, taken as a word, would leave results out.
pub(in crate::legal) fn keywords(query: &str) -> Result<String, ServiceError> {
    let is_alone = query.split_whitespace().nth(1).is_none();
    let mut kept = Vec::new();
    for token in query.split_whitespace() {
        let bare = token.trim_matches(['"', '\u{201c}', '\u{201d}', '\u{201e}', '(', ')']);
        let is_operator = !is_alone && matches!(bare, "OR" | "NOT" | "NEAR" | "|" | "||");
        let is_negated =
            bare.strip_prefix('-').is_some_and(|it| it.starts_with(char::is_alphabetic));
        if is_operator || is_negated || bare.starts_with('*') || bare.ends_with('*') {
            let reason = causes::SEARCH_OPERATOR.into();
            return Err(ServiceError::Malformed { what: "search", reason });
        }
        if is_alone || bare != "AND" {
            kept.push(bare);
        }
    }
    Ok(kept.join(" "))
}

impl LegalService {
    /// Every submission that a search for these keywords finds in the index as it is now, with those of other programs
    /// and erased ones. Nothing is logged. An operator is taken as a word.
    pub(in crate::legal) async fn all_matching(
        &self,
        officer: &KeyRecord,
        program: &str,
        words: &str,
    ) -> Result<Vec<Uuid>, ServiceError> {
        let words = keywords(words).unwrap_or_else(|_| words.to_owned());
        let terms = self.intake.terms_of(Some(&words), None).await?;
        let mut found = self.kernel.ledger.search().find(&terms, None, u32::MAX).await?;
        found.extend(self.work_of_people(officer, Some(program), &words).await?);
        found.sort_unstable();
        found.dedup();
        Ok(found)
    }

    /// The submissions of everybody in one program, or in all, whose name has all the words, or whose address or
    /// external ID they are; none if the officer may not see members.
    pub(super) async fn work_of_people(
        &self,
        officer: &KeyRecord,
        program: Option<&str>,
        query: &str,
    ) -> Result<Vec<Uuid>, ServiceError> {
        // Officers of `operations` search every program, with the rights that they have in their own.
        let within = program.filter(|_| officer.program != OPERATIONS).unwrap_or(OPERATIONS);
        let may = self.kernel.authorize(Some(officer), Action::ReadMembers, Thing::Program(within));
        let sought = words(query);
        if may.is_err() || sought.is_empty() || self.kernel.ledger.directory().is_none() {
            return Ok(Vec::new());
        }
        let programs = match program {
            Some(program) => vec![program.to_owned()],
            None => self.program_names().await?,
        };
        let mut people = Vec::new();
        for program in &programs {
            people.extend(self.identity.people(program).await?);
        }
        let mut keys = Vec::new();
        for person in people {
            let details = &person.details;
            let name = words(&details.name);
            if sought.iter().all(|word| name.contains(word))
                || details.email.eq_ignore_ascii_case(query)
                || details.external_id.as_deref().is_some_and(|id| id.eq_ignore_ascii_case(query))
            {
                keys.extend(person.keys);
            }
        }
        let end = LeafIndex(i64::MAX.unsigned_abs());
        let mut work = Vec::new();
        for key in keys {
            let records = self.kernel.ledger.submissions_of(key, end, u32::MAX).await?;
            work.extend(records.iter().map(|record| record.id));
        }
        Ok(work)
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
            ("\"Acme Corp\" AND rates", "Acme Corp rates"),
            ("OR", "OR"),
            ("wind or water", "wind or water"),
            ("north-route -5 7*7", "north-route -5 7*7"),
        ] {
            assert_eq!(keywords(query).unwrap(), read);
        }
        for query in ["Acme OR Apex", "Acme NOT Apex", "Acme -Apex", "Acm*", "(*.xlsx)"] {
            assert!(keywords(query).is_err(), "{query}");
        }
    }
}
