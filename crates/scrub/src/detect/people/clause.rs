//! Names that no list holds, recognized by their role in an English sentence.

use super::line::Token;
use super::{Entity, Found, Line, context};

const AUXILIARIES: &str = "also already can can't cannot could did didn't do does doesn't had has \
    hasn't have just may might must never not now recently should still will won't would";

/// After these only a participle in `-ing` says what the subject does.
const FORMS_OF_BE: &str = "are aren't be been is isn't was wasn't were";

/// What companies do, with irregular past tenses.
const BUSINESS_VERBS: &str = "acquire agree announce bid bought buy cancel churn compete hire \
    insist invest invoice match merge negotiate offer outbid owe paid pay promise propose quote \
    refuse renegotiate renew sell sign sold sue supply terminate threaten undercut withdraw withdrew";

/// What people do.
const PERSONAL_VERBS: &str = "apologize approve ask believe complain confirm email mention phone \
    prefer reply resign said say speak spoke suggest tell think thought told want wrote";

/// Nouns that a company's name modifies, as in "the Zyxa contract".
const BUSINESS_NOUNS: &str = "account acquisition audit bid board contract deal engagement invoice \
    merger negotiations proposal renewal tender";

/// Endings of ordinary words, which have a capital at the start of a sentence too.
const ORDINARY_ENDS: [&str; 8] = ["s", "ed", "ly", "er", "or", "ee", "ist", "ant"];

/// Words between a subject and its main verb.
const AUXILIARIES_MAX: usize = 4;

/// What an unknown capitalized word is, if the sentence shows it. `previous` is the last name before
/// it in the line.
pub(super) fn role(line: &Line<'_>, token: &Token, previous: Option<&Found>) -> Option<Entity> {
    let word = &line.text[token.start..token.end];
    if token.class != 0 || token.is_upper || line.is_german || word.len() < 4 {
        return None;
    }
    let (lead, after) = (line.text[..token.start].trim_end(), &line.text[token.end..]);
    if lead.is_empty() && is_addressed(after) {
        let is_closing = word.ends_with("ly") || context::is_closing(word);
        return (!is_closing).then_some(Entity::Person);
    }
    let is_opening = !lead.ends_with(|c: char| c.is_alphanumeric() || c == ',');
    if is_opening && ORDINARY_ENDS.iter().any(|end| word.ends_with(end)) {
        return None;
    }
    let listed_with = previous.filter(|name| {
        matches!(name.entity, Entity::Person | Entity::Organisation | Entity::Place)
            && matches!(line.text.get(name.end..token.start), Some(" and " | " or "))
    });
    let modifies_noun = || {
        let next = words(after).next();
        matches!(lead.rsplit(' ').next(), Some("the" | "The" | "our" | "Our"))
            && next.is_some_and(|next| has(BUSINESS_NOUNS, next))
    };
    match subject(after) {
        Some(_) if context::before(lead) == Some(Entity::Person) => Some(Entity::Person),
        Some(entity) => Some(entity),
        None if modifies_noun() => Some(Entity::Organisation),
        None => listed_with.map(|name| name.entity),
    }
}

/// Whether the rest of a line follows a salutation: "Zyxa," or "Zyxa, could you".
fn is_addressed(after: &str) -> bool {
    let Some(rest) = after.strip_prefix(',').map(str::trim) else { return false };
    let requests = ["can you", "could you", "would you", "will you", "please", "thank"];
    rest.is_empty() || requests.iter().any(|request| rest.starts_with(request))
}

/// What the subject of the verb that follows is. A second subject may come first.
fn subject(after: &str) -> Option<Entity> {
    let mut words = words(after).peekable();
    let is_plural = words.next_if_eq(&"and").is_some();
    if is_plural && !words.next()?.starts_with(char::is_uppercase) {
        return None;
    }
    let (mut may_be_bare, mut follows_be) = (is_plural, false);
    for word in words.take(AUXILIARIES_MAX + 1) {
        let word = word.replace('’', "'");
        if has(FORMS_OF_BE, &word) {
            follows_be = true;
        } else if has(AUXILIARIES, &word) {
            may_be_bare = true;
        } else if follows_be != word.ends_with("ing") {
            return None;
        } else if is_form_of(BUSINESS_VERBS, &word, may_be_bare) {
            return Some(Entity::Organisation);
        } else {
            return is_form_of(PERSONAL_VERBS, &word, may_be_bare).then_some(Entity::Person);
        }
    }
    None
}

/// The words that follow within the clause.
fn words(after: &str) -> impl Iterator<Item = &str> {
    let rest = after.strip_prefix(' ').unwrap_or_default();
    let head = &rest[..rest.floor_char_boundary(80)];
    head.split([',', '.', ';', ':', '!', '?', '\t']).next().unwrap_or_default().split(' ')
}

/// Whether a word is a form of one of the verbs. A bare form that could be a noun needs `may_be_bare`.
fn is_form_of(verbs: &str, word: &str, may_be_bare: bool) -> bool {
    const PAST: &str = "bought paid said sold spoke thought told withdrew wrote";
    let is_stem = |stem: &str| {
        let undoubled = stem.char_indices().next_back().map(|(at, last)| (&stem[..at], last));
        has(verbs, stem)
            || has(verbs, &format!("{stem}e"))
            || undoubled.is_some_and(|(rest, last)| match last {
                'i' => has(verbs, &format!("{rest}y")),
                _ => rest.ends_with(last) && has(verbs, rest),
            })
    };
    has(verbs, word) && (may_be_bare || has(PAST, word))
        || ["s", "es", "ed", "ing"].iter().any(|end| word.strip_suffix(end).is_some_and(is_stem))
}

fn has(list: &str, word: &str) -> bool {
    list.split_ascii_whitespace().any(|listed| listed == word)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_verb_tells_what_its_subject_is() {
        for after in [" will not renew.", " matches it", " and Co are bidding", " supplied it"] {
            assert_eq!(subject(after), Some(Entity::Organisation), "{after}");
        }
        for after in [" said so", " won’t approve", " replied, then left"] {
            assert_eq!(subject(after), Some(Entity::Person), "{after}");
        }
        for after in [" is high", " was signed", " offer", " signing", " and so pays", ". Pays"] {
            assert_eq!(subject(after), None, "{after}");
        }
    }
}
