//! Phrases of error details. These errors share a problem type, so the pages tell them apart by phrase.

pub const EXCERPT_SHORT: &str = "enter at least 12 letters or digits";
pub const SEARCH_EMPTY: &str =
    "enter keywords of at least two letters, a file, an excerpt, a date or a status";
pub const SEARCH_OPERATOR: &str = "NOT, a leading minus sign, wildcards and nested alternatives are not \
    supported; enter whole words that must all appear, with OR between complete alternatives";
pub const SEARCH_DATES: &str = "the start date is after the end date";
pub const SEARCH_PROGRAM: &str =
    "a search without keywords or a file covers one program; specify the program";
/// Only earlier releases return this.
pub const HOLD_EMPTY: &str = "no submissions match, so there is nothing to place on legal hold";
pub const HOLD_LIMIT: &str = "the limit for one legal hold";
pub const RECEIVED_IN_FUTURE: &str = "the date of receipt is in the future";
pub const RECEIVED_LONG_AGO: &str = "the date of receipt is too far in the past; check the year";
pub const RECEIVED_BEFORE_CASE: &str =
    "the date of receipt is before the case began; check the date on the counter-notice";
pub const PARTY: &str = "an officer who is a party to the case cannot act on it";
