//! The second reader: what a language model is asked about anonymized copies, and what is kept of its answers.
//!
//! The caller sends the requests. The model only makes suggestions: a quote that is not in the text is dropped, and nothing that it says changes a copy.

mod chat;

use std::fmt;

use serde::{Deserialize, Serialize};

pub use self::chat::{
    ANSWER_TOKENS, PART_BYTES, answer, cost, is_divisible, parts, provider_error, request,
};
pub use crate::anonymize::passages::quotes::{located_all, remaining_all};
use crate::anonymize::passages::{
    around,
    quotes::{occurrences, one_line},
};
use crate::anonymize::{Action, Group, Plan, Row};
use crate::fold::{self, folded};
use crate::received::{CLOSE, OPEN};
use crate::{english, frequency};

/// Most passages that are kept of one answer.
const PASSAGES_MAX: usize = 20;

/// What is wrong with a passage.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Concern {
    /// It gives the client away.
    IdentifiesClient,
    /// It looks like a trade secret.
    TradeSecret,
    /// It looks like privileged advice.
    PrivilegedAdvice,
    /// It looks like nonpublic financial information.
    NonpublicFinancial,
}

impl Concern {
    const ALL: [Self; 4] = [
        Self::IdentifiesClient,
        Self::TradeSecret,
        Self::PrivilegedAdvice,
        Self::NonpublicFinancial,
    ];

    /// Its name in JSON.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::IdentifiesClient => "identifies-client",
            Self::TradeSecret => "trade-secret",
            Self::PrivilegedAdvice => "privileged-advice",
            Self::NonpublicFinancial => "nonpublic-financial",
        }
    }

    /// In words.
    #[must_use]
    pub const fn meaning(self) -> &'static str {
        match self {
            Self::IdentifiesClient => "may identify the client",
            Self::TradeSecret => "may be a trade secret",
            Self::PrivilegedAdvice => "may be privileged advice",
            Self::NonpublicFinancial => "may be nonpublic financial information",
        }
    }
}

/// A passage of a copy that the model reported.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Passage {
    /// As the copy has it, on one line.
    pub quote: String,
    /// What is wrong with it.
    pub kind: Concern,
    /// The model's reason, without its guess at the client.
    #[serde(default)]
    pub reason: String,
    /// A vaguer wording; may be empty.
    #[serde(default)]
    pub wording: String,
    /// The words before and after it.
    #[serde(default)]
    pub around: [String; 2],
    /// The name of the copy's original, which the caller sets if it is known.
    #[serde(default, skip_serializing)]
    pub original: String,
}

/// What the model said of one part.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
pub struct Answer {
    /// Its guess at the client; empty if it has none. It is for the contractor only, and must not be stored.
    pub client: String,
    /// The passages that occur in the text.
    pub passages: Vec<Passage>,
    /// Set if the answer does not show that the whole part was read.
    #[serde(skip)]
    pub unread: Option<Unread>,
}

/// Why a text was not read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Unread {
    /// The server could not be reached.
    Unreachable,
    /// It did not answer in time.
    Timeout,
    /// It answered with 429.
    RateLimited,
    /// It answered with another error status.
    Status(u16),
    /// The model declined.
    Refused,
    /// The answer has another form, or none of its quotes is in the text.
    InvalidAnswer,
    /// The model used up its tokens before it had answered.
    OutOfTokens,
    /// The text did not fit the model's context.
    Truncated,
    /// Nothing in the response shows that the model got all of the text.
    Unconfirmed,
    /// The budget is used up.
    OverBudget,
    /// The file, or a part of it, has no text that could be extracted.
    NoText,
    /// The copy was not sent, because it may still have a name of the deny list.
    ListedName,
    /// The history of a repository in a folder is not sent.
    History,
}

impl fmt::Display for Unread {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unreachable => f.write_str("the server could not be reached"),
            Self::Timeout => f.write_str("the server did not answer in time"),
            Self::RateLimited => f.write_str("the server's rate limit was reached (HTTP 429)"),
            Self::Status(status @ (401 | 403)) => {
                write!(f, "the server refused the API key (HTTP {status})")
            }
            Self::Status(404) => f.write_str("the server has no such URL or model (HTTP 404)"),
            Self::Status(status) => write!(f, "the server answered with HTTP {status}"),
            Self::Refused => f.write_str("the model refused to answer"),
            Self::InvalidAnswer => f.write_str("the model's answer was incomplete, malformed, or quoted text that is not in the file"),
            Self::OutOfTokens => f.write_str("the model used up its output tokens before it had answered"),
            Self::Truncated => f.write_str("the model's context is too small for the text"),
            Self::Unconfirmed => f.write_str("the server did not confirm that the model got all of the text"),
            Self::OverBudget => f.write_str("the budget for reading was used up"),
            Self::ListedName => f.write_str("it was not sent, since it may still have a listed name; decide about that first"),
            Self::History => f.write_str("a repository's history is not sent; to have it read, put the repository into a ZIP or TAR file"),
            Self::NoText => f.write_str("it has images or other content without readable text"),
        }
    }
}

impl Answer {
    /// The answer without the quotes that the text lacks, and without the guess at the client in what is stored.
    fn checked(self, text: &str) -> Result<Self, Unread> {
        let (client, has_passages) = (guess(&self.client), !self.passages.is_empty());
        let checked = |passage: Passage| {
            // Reasons are stored with the plan, and a wording goes into the copy.
            let without_guess = |said: &str| {
                Some(one_line(said)).filter(|it| !names(it, &client, text)).unwrap_or_default()
            };
            let (reason, wording) =
                (without_guess(&passage.reason), without_guess(&passage.wording));
            let wording = Some(wording).filter(|it| !has_new_name(it, text)).unwrap_or_default();
            let quote = one_line(&passage.quote.replace([OPEN, CLOSE], " "));
            let found = occurrences(&[&quote], text).pop()?;
            let place = found.iter().find(|it| text[(*it).clone()] == quote).or(found.first())?;
            Some(Passage {
                quote: one_line(&text[place.clone()].replace([OPEN, CLOSE], " ")),
                reason: masked(&reason, text),
                wording: wording.replace(['"', '<', '>', '\\', OPEN, CLOSE], ""),
                around: around(text, place),
                original: String::new(),
                kind: passage.kind,
            })
        };
        let passages =
            Vec::from_iter(self.passages.into_iter().take(PASSAGES_MAX).filter_map(checked));
        // A model that reports problems but cannot quote them has not shown the text to be clean.
        let unread =
            self.unread.or((has_passages && passages.is_empty()).then_some(Unread::InvalidAnswer));
        match unread {
            Some(cause) if client.is_empty() && passages.is_empty() => Err(cause),
            _ => Ok(Self { client, passages, unread }),
        }
    }
}

/// Some models say in words that they have no guess.
fn guess(client: &str) -> String {
    let is_none = ["", "na", "none", "null", "unknown"].contains(&folded(client).as_str());
    if is_none { String::new() } else { one_line(client) }
}

/// Whether a remark has the guess at the client, or a word of it that the text lacks.
fn names(remark: &str, client: &str, text: &str) -> bool {
    let (remark, whole) = (folded(remark), folded(client));
    let mut words = fold::words(client).into_iter().map(|word| &client[word]);
    !whole.is_empty() && remark.contains(&whole)
        || words
            .any(|word| word.len() > 2 && remark.contains(&folded(word)) && !text.contains(word))
}

/// An English remark without the names that the text lacks. The model may know the client under several.
fn masked(remark: &str, text: &str) -> String {
    const EVERYDAY_RANK: u16 = 1000;
    let (mut result, lower) = (remark.to_owned(), text.to_lowercase());
    for range in fold::words(remark).into_iter().rev() {
        let (word, before) = (&remark[range.clone()], remark[..range.start].trim_end());
        let is_first = before.is_empty() || before.ends_with(['.', '!', '?']);
        let is_ordinary = match word.contains(char::is_uppercase) {
            true if is_first => {
                let rank = frequency::in_english(&word.to_lowercase());
                lower.contains(&word.to_lowercase())
                    || rank.is_some_and(|it| it < EVERYDAY_RANK)
                    || is_verb(word)
            }
            true => word.len() < 2,
            false => english::is_word(word) || !word.chars().all(char::is_alphabetic),
        };
        if !is_ordinary && !text.contains(word) {
            result.replace_range(range, "…");
        }
    }
    result
}

/// Whether a word is one with which short reasons often begin.
fn is_verb(word: &str) -> bool {
    ["Describes", "Discloses", "Gives", "Identifies", "Mentions", "Names", "Reveals", "States"]
        .contains(&word)
}

/// Whether a wording, in any language, has a capitalized word that is neither common nor in the text.
fn has_new_name(wording: &str, text: &str) -> bool {
    fold::words(wording).into_iter().map(|range| &wording[range]).any(|word| {
        let lower = word.to_lowercase();
        word.starts_with(char::is_uppercase)
            && !text.contains(word)
            && frequency::in_english(&lower).is_none()
            && !frequency::is_common_abroad(&lower)
    })
}

impl Passage {
    /// Adds it to a plan as a suggestion, unless the plan has it already. Returns whether the plan offers its wording.
    pub fn suggest_in(&self, plan: &mut Plan) -> bool {
        let reason =
            format!("{}: {}. {}", Group::Passage.reason(), self.kind.meaning(), self.reason);
        let mut new = Row::passage(&self.quote, &self.original, &self.around);
        self.wording.clone_into(&mut new.stand_in);
        if new.check().is_err() {
            new.stand_in.clear();
        }
        let (new, key) = (new.suggested(reason.trim()), folded(&self.quote));
        let is_known = |row: &&Row| {
            let is_here = self.original.is_empty() || row.place().is_in(&self.original);
            folded(&row.value) == key
                && match (row.is_passage(), row.action) {
                    (true, Action::Keep) => is_here,
                    (true, _) => self.original.is_empty() || row.id() == new.id(),
                    (false, action) => {
                        action == Action::Keep && row.group().is_none() && !row.stays_by_default()
                    }
                }
        };
        if let Some(known) = plan.rows.iter().find(is_known) {
            return known.is_open() && !self.wording.is_empty() && known.stand_in == self.wording;
        }
        let is_offered = !new.stand_in.is_empty();
        plan.rows.extend(new.check().is_ok().then_some(new));
        is_offered
    }
}
