//! What pages say, by language. No text of a page stands anywhere else than in `words/`.

use std::{fmt::Display, sync::LazyLock};

use attestry_http::session::cookie;
use axum::http::{HeaderMap, header};
use chrono::{DateTime, Datelike as _, Timelike as _};
use fluent_bundle::{FluentArgs, FluentResource, FluentValue, concurrent::FluentBundle};
use serde::Serialize;

/// The catalogue of a language: a file for each kind of pages.
macro_rules! catalogue {
    ($language:literal) => {
        concat!(
            include_str!(concat!("words/", $language, "/site.ftl")),
            include_str!(concat!("words/", $language, "/keys.ftl")),
            include_str!(concat!("words/", $language, "/sign.ftl")),
            include_str!(concat!("words/", $language, "/submit.ftl")),
            include_str!(concat!("words/", $language, "/view.ftl")),
            include_str!(concat!("words/", $language, "/interview.ftl")),
            include_str!(concat!("words/", $language, "/office.ftl")),
            include_str!(concat!("words/", $language, "/review.ftl")),
            include_str!(concat!("words/", $language, "/flags.ftl")),
            include_str!(concat!("words/", $language, "/organizations.ftl")),
            include_str!(concat!("words/", $language, "/matter.ftl")),
            include_str!(concat!("words/", $language, "/releases.ftl")),
            include_str!(concat!("words/", $language, "/admin.ftl")),
            include_str!(concat!("words/", $language, "/setup.ftl")),
            include_str!(concat!("words/", $language, "/navigation.ftl")),
            include_str!(concat!("words/", $language, "/demo.ftl")),
        )
    };
}

/// Remembers a language that somebody chose.
pub const LANGUAGE_COOKIE: &str = "__Host-language";
/// Longest number that is written with separators; longer ones are no counts.
const DIGITS_MAX: usize = 15;
/// Hyphenated words that are ordinary English, although they are also wire values.
const COMPOUNDS: [&str; 2] = ["e-mail", "counter-notice"];
/// Labels in a statement's summary whose value is a wire value, with the messages that name it.
const NAMED_VALUES: [(&str, &str); 11] = [
    ("Statement", "kind"),
    ("Ground", "ground"),
    ("Reason", "reason"),
    ("Status", "work"),
    ("Status filter", "work"),
    ("From", "case"),
    ("To", "case"),
    ("Verdict", "verdict"),
    ("Erasure", "erasure-wish"),
    ("Residual risk", "risk"),
    ("Fact, maximum residual risk", "risk"),
];
/// The grounds of the default takedown policy, each with a message `ground-ID`.
const GROUNDS: [&str; 11] = [
    "dmca-notice",
    "dsa-notice",
    "gdpr-erasure",
    "gdpr-access",
    "ccpa-deletion",
    "trade-secret",
    "withdrawal",
    "court-order",
    "retention",
    "misuse",
    "restore",
];

/// A language that pages speak.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Language {
    /// The first one, which everything is written in.
    English,
    /// German.
    German,
}

type Bundle = FluentBundle<FluentResource>;

static ENGLISH: LazyLock<Bundle> = LazyLock::new(|| Language::English.read());
static GERMAN: LazyLock<Bundle> = LazyLock::new(|| Language::German.read());

impl Language {
    /// All of them, in the order in which they are offered.
    pub const ALL: [Self; 2] = [Self::English, Self::German];

    /// Its tag (BCP 47).
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::English => "en",
            Self::German => "de",
        }
    }

    /// Its name, in itself.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::English => "English",
            Self::German => "Deutsch",
        }
    }

    /// The language with this tag, whatever region it names.
    #[must_use]
    pub fn parse(tag: &str) -> Option<Self> {
        let primary = tag.trim().split('-').next()?;
        Self::ALL.into_iter().find(|language| language.code().eq_ignore_ascii_case(primary))
    }

    /// The one that was chosen, else the one that the browser asks for first (RFC 9110 §12.5.4).
    #[must_use]
    pub fn of(headers: &HeaderMap) -> Self {
        let chosen = cookie(headers, LANGUAGE_COOKIE).and_then(Self::parse);
        let accepted = headers.get(header::ACCEPT_LANGUAGE).and_then(|value| value.to_str().ok());
        chosen.or_else(|| preferred(accepted?)).unwrap_or(Self::English)
    }

    /// A message without blanks.
    #[must_use]
    pub fn say(self, id: &str) -> String {
        self.fill(id, &FluentArgs::new())
    }

    /// The message `group-word`, if the catalogue has one. Policies can define words of their own.
    #[must_use]
    pub fn find(self, group: &str, word: &str) -> Option<String> {
        let id = format!("{group}-{word}");
        self.bundle().has_message(&id).then(|| self.say(&id))
    }

    /// The translation of a takedown ground's title, unless the operator's policy has its own title.
    #[must_use]
    pub fn ground(self, title: &str) -> Option<String> {
        let has_title = |id: &&str| Self::English.find("ground", id).as_deref() == Some(title);
        self.find("ground", GROUNDS.into_iter().find(has_title)?)
    }

    /// A message with one blank.
    #[must_use]
    pub fn say_with(self, id: &str, name: &str, value: impl Display) -> String {
        let value = value.to_string();
        let mut blanks = FluentArgs::new();
        blanks.set(name, blank(&value));
        self.fill(id, &blanks)
    }

    /// A time, for people.
    #[must_use]
    pub fn time(self, seconds: i64) -> Time {
        let at = DateTime::from_timestamp(seconds, 0).unwrap_or_default();
        let text = |value: String| FluentValue::String(value.into());
        let mut blanks = FluentArgs::new();
        blanks.set("day", text(at.day().to_string()));
        blanks.set("month", text(self.say(&format!("month-{}", at.month()))));
        blanks.set("year", text(at.year().to_string()));
        blanks.set("time", text(format!("{:02}:{:02}", at.hour(), at.minute())));
        let iso = at.to_rfc3339_opts(chrono::SecondsFormat::Secs, true);
        Time { iso, text: self.fill("moment", &blanks) }
    }

    /// The day alone, for a time that is not known more exactly.
    pub fn day(self, seconds: i64) -> Time {
        let at = DateTime::from_timestamp(seconds, 0).unwrap_or_default();
        let mut blanks = FluentArgs::new();
        blanks.set("day", at.day().to_string());
        blanks.set("month", self.say(&format!("month-{}", at.month())));
        blanks.set("year", at.year().to_string());
        Time { iso: at.date_naive().to_string(), text: self.fill("calendar-day", &blanks) }
    }

    fn fill(self, id: &str, blanks: &FluentArgs<'_>) -> String {
        let bundle = self.bundle();
        let Some(pattern) = bundle.get_message(id).and_then(|message| message.value()) else {
            tracing::error!(id, language = self.code(), "a page has no words for this");
            return id.to_owned();
        };
        let mut faults = Vec::new();
        let text = bundle.format_pattern(pattern, Some(blanks), &mut faults).into_owned();
        if !faults.is_empty() {
            tracing::error!(id, ?faults, "the words of a page cannot be put together");
        }
        text
    }

    fn bundle(self) -> &'static Bundle {
        match self {
            Self::English => &ENGLISH,
            Self::German => &GERMAN,
        }
    }

    /// The IDs of all messages.
    pub(crate) fn ids(self) -> impl Iterator<Item = &'static str> {
        let ids = self.source().lines().filter_map(|line| Some(line.split_once(" =")?.0));
        ids.filter(|id| !id.starts_with([' ', '#']))
    }

    const fn source(self) -> &'static str {
        match self {
            Self::English => catalogue!("en"),
            Self::German => catalogue!("de"),
        }
    }

    fn read(self) -> Bundle {
        let locales = self.code().parse().into_iter().collect();
        let mut bundle = Bundle::new_concurrent(locales);
        // Values stand in elements of their own or are ours: no marks between them and the words.
        bundle.set_use_isolating(false);
        bundle.set_formatter(Some(match self {
            Self::English => |value, _| grouped(value, ','),
            Self::German => |value, _| grouped(value, '.'),
        }));
        let (resource, faults) = match FluentResource::try_new(self.source().to_owned()) {
            Ok(resource) => (resource, Vec::new()),
            Err((resource, faults)) => (resource, faults),
        };
        // The tests read every catalogue: none has faults.
        if !faults.is_empty() || bundle.add_resource(resource).is_err() {
            tracing::error!(language = self.code(), "the words of the pages have faults");
        }
        bundle
    }
}

/// A moment as it stands on a page; the browser adds the reader's own time.
#[derive(Clone, Debug)]
pub struct Time {
    iso: String,
    text: String,
}

impl Display for Time {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "<time datetime=\"{}\">{}</time>", self.iso, self.text)
    }
}

// Both are made here, from numbers and from words of the catalogues.
impl askama::filters::HtmlSafe for Time {}

/// Text from a statement, a policy or the service, with its identifiers set as code.
///
/// The parts alternate between prose and code, starting with prose. Joined, they are the text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Marked(Vec<String>);

impl Marked {
    /// Finds identifiers such as `not-reviewed`. Only one that ends a value or precedes a version
    /// counts, which leaves most hyphenated words in a sentence alone.
    #[must_use]
    pub fn new(text: &str) -> Self {
        let is_in_token = |it: char| it.is_alphanumeric() || matches!(it, '-' | '_' | '.');
        let mut parts: Vec<String> = Vec::new();
        let (mut prose, mut rest) = (String::new(), text);
        while let Some(start) = rest.find(is_in_token) {
            let (before, from) = rest.split_at(start);
            let end = from.find(|it: char| !is_in_token(it)).unwrap_or(from.len());
            let (token, after) = from.split_at(end);
            prose.push_str(before);
            if is_identifier(token) && ends_value(after) {
                parts.extend([std::mem::take(&mut prose), token.to_owned()]);
            } else {
                prose.push_str(token);
            }
            rest = after;
        }
        prose.push_str(rest);
        parts.push(prose);
        Self(parts)
    }

    /// The same for a lower-case clause, which gets a capital letter and a period.
    #[must_use]
    pub fn sentence(clause: &str) -> Self {
        let Self(mut parts) = Self::new(clause);
        if let Some(first) = parts.first_mut().and_then(|prose| prose.get_mut(..1)) {
            first.make_ascii_uppercase();
        }
        if let Some(last) = parts.last_mut().filter(|prose| !prose.ends_with('.')) {
            last.push('.');
        }
        Self(parts)
    }

    /// The UUID that the text begins with, and the rest.
    pub(crate) fn leading_id(&self) -> Option<(uuid::Uuid, String)> {
        let text = self.0.concat();
        let (id, rest) = text.trim_start_matches("urn:uuid:").split_at_checked(36)?;
        Some((id.parse().ok()?, rest.to_owned()))
    }

    /// A value in the summary of a statement. Summaries are in English.
    #[must_use]
    pub fn stated(label: &str, value: &str) -> Self {
        let group = NAMED_VALUES.iter().find(|(known, _)| *known == label);
        match group.and_then(|(_, group)| Language::English.find(group, value)) {
            Some(name) => Self(vec![name]),
            None => Self::new(value),
        }
    }
}

impl From<String> for Marked {
    /// Prose without identifiers, such as a message of the catalogues.
    fn from(prose: String) -> Self {
        Self(vec![prose])
    }
}

impl Display for Marked {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        use askama::filters::{Escaper as _, Html};
        for (part, is_code) in self.0.iter().zip([false, true].into_iter().cycle()) {
            let (open, close) = if is_code { ("<code>", "</code>") } else { ("", "") };
            f.write_str(open)?;
            Html.write_escaped_str(&mut *f, part)?;
            f.write_str(close)?;
        }
        Ok(())
    }
}

// Every part is escaped as it is written.
impl askama::filters::HtmlSafe for Marked {}

fn is_identifier(token: &str) -> bool {
    token.starts_with(|it: char| it.is_ascii_lowercase())
        && token.ends_with(|it: char| it.is_ascii_alphanumeric())
        && token.contains(['-', '_'])
        && !token.contains(char::is_uppercase)
        && !COMPOUNDS.contains(&token)
}

fn ends_value(after: &str) -> bool {
    match after.strip_prefix(' ') {
        Some(next) => next.starts_with(|it: char| it == '(' || it.is_ascii_digit()),
        None => after.is_empty() || after.starts_with([':', ',', ';', ')', '"']),
    }
}

/// Digits are a number, which has a plural and separators; anything else stays what it is.
fn blank(value: &str) -> FluentValue<'_> {
    let is_number = !value.is_empty()
        && value.len() <= DIGITS_MAX
        && value.bytes().all(|byte| byte.is_ascii_digit());
    if is_number { FluentValue::try_number(value) } else { value.into() }
}

fn grouped(value: &FluentValue<'_>, separator: char) -> Option<String> {
    let FluentValue::Number(number) = value else { return None };
    let digits = format!("{:.0}", number.value);
    let mut text = String::with_capacity(digits.len() * 4 / 3);
    for (at, digit) in digits.char_indices() {
        if at > 0 && (digits.len() - at) % 3 == 0 {
            text.push(separator);
        }
        text.push(digit);
    }
    Some(text)
}

fn preferred(accepted: &str) -> Option<Language> {
    let mut wanted: Vec<(f32, Language)> = Vec::new();
    for range in accepted.split(',') {
        let (tag, quality) = range.split_once(";q=").unwrap_or((range, "1"));
        let quality = quality.trim().parse().unwrap_or(0.0);
        wanted.extend(Language::parse(tag).filter(|_| quality > 0.0).map(|it| (quality, it)));
    }
    // Of equal ones the first counts.
    wanted.into_iter().rev().max_by(|a, b| a.0.total_cmp(&b.0)).map(|(_, language)| language)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use attestry_export::card::KINDS;
    use attestry_policy::{access::Action, clearance::AttestationKind, takedown, words};
    use attestry_proof::payload::{
        StatementKind,
        case::{AnswerSays, Means},
        consumer::RunKind,
        flags::Flag,
        key_approval::IdentityMethod,
        key_event::RevocationReason,
        nda_check::AgreementKind,
        own_work::Hire,
        review::{ReviewTopic, SendBackCode},
        shared::Owner,
        withdrawal::WithdrawalReason,
    };
    use attestry_store::legal::recipients::RecipientState;

    use super::*;

    fn ids(language: Language) -> BTreeSet<String> {
        language.ids().map(str::to_owned).collect()
    }

    #[test]
    fn no_id_has_two_messages() {
        for language in [Language::English, Language::German] {
            let mut seen = BTreeSet::new();
            assert_eq!(Vec::from_iter(language.ids().filter(|id| !seen.insert(*id))), [""; 0]);
        }
    }

    /// Messages whose ids are put together from a word of the service.
    fn made() -> BTreeSet<String> {
        let mut ids = BTreeSet::new();
        let mut add = |prefix: &str, words: Vec<&str>| {
            ids.extend(words.into_iter().map(|word| format!("{prefix}-{word}")));
        };
        add("kind", StatementKind::ALL.iter().map(|it| it.as_str()).collect());
        add("kind", vec!["sealed", "unreadable"]);
        add("state", words::State::ALL.iter().map(|it| it.as_str()).collect());
        add("state-means", words::State::ALL.iter().map(|it| it.as_str()).collect());
        add("purpose", words::Purpose::ALL.iter().map(|it| it.as_str()).collect());
        add("kind", AttestationKind::ALL.iter().map(|it| it.as_str()).collect());
        add("case", takedown::State::ALL.iter().map(|it| it.as_str()).collect());
        add("case-means", takedown::State::ALL.iter().map(|it| it.as_str()).collect());
        add("class", takedown::PublicClass::ALL.iter().map(|it| it.as_str()).collect());
        add("class", vec!["other"]);
        add("ground", GROUNDS.to_vec());
        add("said", AnswerSays::ALL.iter().map(|it| it.as_str()).collect());
        let questions = "what secret order why find who contact more sign";
        add("question", questions.split(' ').collect());
        for group in ["fault-title", "fault-means"] {
            let kinds = "missing unknown key forbidden outdated many busy failed refused";
            add(group, kinds.split(' ').collect());
        }
        add("role", vec!["request", "deliverable"]);
        let actors = "contractor reviewer legal consumer service";
        add("actor", actors.split(' ').collect());
        add("payload", vec!["withheld", "erased"]);
        add("work", words::State::ALL.iter().map(|it| it.as_str()).collect());
        add("access", vec!["legal", "case", "audit", "review", "support"]);
        add("flag", Flag::ALL.iter().map(|it| it.as_str()).collect());
        add("flags-agreement", AgreementKind::ALL.iter().map(|it| it.as_str()).collect());
        add("flags-owner", Owner::ALL.iter().map(|it| it.as_str()).collect());
        add("flags-hire", Hire::ALL.iter().map(|it| it.as_str()).collect());
        add("flags-consent", vec!["refused", "not-asked"]);
        for group in ["work", "state", "state-means"] {
            add(group, vec!["held", "lost", "erasing"]);
        }
        add("side", vec!["request", "deliverable"]);
        add("review-read", vec!["nothing", "part", "earlier-copy"]);
        let causes =
            "unreachable timeout rate-limited status refused invalid-answer over-budget no-text";
        add("view-unread", causes.split(' ').collect());
        add("view-unread", vec!["out-of-tokens", "truncated", "unconfirmed"]);
        add("view-reader", vec!["recognized", "was-recognized", "not-recognized"]);
        add("view-anonymity", vec!["recognized", "not-recognized", "unread"]);
        add("view-color", vec!["replace", "high", "concealed"]);
        let concerns = "identifies-client trade-secret privileged-advice nonpublic-financial";
        add("view-concern", concerns.split(' ').collect());
        let reached = "no-address no-letter waiting not-delivered told unanswered acknowledged";
        add("reached", reached.split(' ').collect());
        add("came", Means::ALL.iter().map(|it| it.as_str()).collect());
        add("copy", RecipientState::ALL.iter().map(|it| it.as_str()).collect());
        add("review-show", vec!["waiting", "sent-back", "cleared", "second-review", "all"]);
        add("severity", vec!["critical", "high", "medium", "low", "not-read"]);
        add("topic", ReviewTopic::ALL.iter().map(|it| it.as_str()).collect());
        add("send-back", SendBackCode::ALL.iter().map(|it| it.as_str()).collect());
        add("reason", WithdrawalReason::ALL.iter().map(|it| it.as_str()).collect());
        add("removal", RecipientState::ALL.iter().map(|it| it.as_str()).collect());
        add("removal-means", RecipientState::ALL.iter().map(|it| it.as_str()).collect());
        add("disposition", vec!["suspended", "recalled", "superseded"]);
        add("disposition-means", vec!["suspended", "recalled", "superseded"]);
        add("run", RunKind::ALL.iter().map(|it| it.as_str()).chain(["recipient"]).collect());
        add("use-kind", RunKind::ALL.iter().map(|it| it.as_str()).collect());
        add("member", words::Role::ALL.iter().map(|it| it.as_str()).collect());
        add("member-may", words::Role::ALL.iter().map(|it| it.as_str()).collect());
        add("key-end", RevocationReason::ALL.iter().map(|it| it.as_str()).collect());
        add("identity", IdentityMethod::ALL.iter().map(|it| it.as_str()).collect());
        add("risk", words::ResidualRisk::ALL.iter().map(|it| it.as_str()).collect());
        add("file-kind", KINDS.iter().map(|(word, _)| *word).collect());
        add("clearance", vec!["standard", "reviewed", "commissioned"]);
        add("explain-outcome", vec!["applies", "does-not-apply", "failed", "not-asked"]);
        add("explain-effect", vec!["permit", "forbid"]);
        add("action", Action::ALL.iter().map(|it| it.as_str()).collect());
        add("step-to", takedown::State::ALL.iter().map(|it| it.as_str()).collect());
        add("step-does", takedown::State::ALL.iter().map(|it| it.as_str()).collect());
        add("unmet", takedown::Need::ALL.iter().map(|it| it.as_str()).collect());
        add("problem", super::super::fault::EXPLAINED.to_vec());
        add(
            "uncleared",
            attestry_policy::clearance::Missing::ALL.iter().map(|it| it.as_str()).collect(),
        );
        add("uncleared", vec!["flag", "excluded"]);
        add("decided", words::Purpose::ALL.iter().map(|it| it.as_str()).collect());
        add("verdict", words::Verdict::ALL.iter().map(|it| it.as_str()).collect());
        for group in ["approval", "approval-check"] {
            add(group, vec!["dual-control", "grant", "erase-identity"]);
        }
        add("erasure-wish", vec!["requested", "not-requested"]);
        add("act", vec!["view", "download", "export"]);
        add("clauses", vec!["waiver", "declaration", "e-sign", "dtsa-notice"]);
        add("submit-step", vec!["profile", "employer", "work"]);
        add("submit-summary", vec!["describe", "anonymize", "profile", "employer", "work"]);
        for (group, words) in [
            (
                "entity",
                "person organization term address domain email phone identifier birth-date secret",
            ),
            ("entity", "place image area passage suggested facts staying"),
            (
                "entity-list",
                "named unapplied passage person name script host handle number place phrase word column",
            ),
            ("anonymize-role", "other people products marks"),
            ("view-section", "header footer charts images details"),
            ("view-hidden", "tracked-deletion tracked-insertion white-text tiny-text thumbnail"),
            ("view-cause", "encrypted broken too-large crashed"),
            ("view-remedy", "encrypted broken too-large crashed unreadable"),
            ("view-task", "prompt reference rubric omit guessed-prompt guessed-rubric"),
            (
                "task-gap",
                "no-prompt no-attachment missing-file has-deliverable rubric-visible rubric-in-prompt rubric-unclear",
            ),
            ("reader", "crashed out-of-memory out-of-time answer-too-large invalid-answer"),
            ("view-from", "reviewer second-pass"),
            ("activity", "received second-reader previewed downloaded read"),
            ("activity", "trained graded exported exported-records evaluated opened"),
            ("deleted", "not-requested paused outstanding confirmed remains"),
            ("document", "letter sample internal"),
            ("basis", "logged reported possible"),
            ("dispatch", "acknowledgment decision reply"),
            ("sent", "acknowledgment decision reply"),
        ] {
            add(group, words.split(' ').collect());
        }
        ids.extend((1..=12).map(|month| format!("month-{month}")));
        ids
    }

    #[test]
    fn every_catalogue_reads_and_has_the_same_messages() {
        for language in Language::ALL {
            let read = FluentResource::try_new(language.source().to_owned());
            assert!(read.is_ok(), "{}: {:?}", language.code(), read.err().map(|it| it.1));
            assert_eq!(ids(language), ids(Language::English), "{}", language.code());
        }
        let missing: Vec<_> = made().difference(&ids(Language::English)).cloned().collect();
        assert!(missing.is_empty(), "no words for {missing:?}");
    }

    #[test]
    fn templates_and_code_use_every_message_and_no_other() {
        let root = std::path::Path::new(env!("CARGO_MANIFEST_DIR"));
        let folders = ["src", "templates"].map(|it| walkdir::WalkDir::new(root.join(it)));
        let (mut used, known) = (made(), ids(Language::English));
        for entry in folders.into_iter().flatten().map(Result::unwrap) {
            let name = entry.file_name().to_string_lossy().into_owned();
            if ![".rs", ".html", ".js"].iter().any(|end| name.ends_with(end)) || name == "words.rs"
            {
                continue;
            }
            let text = std::fs::read_to_string(entry.path()).unwrap();
            used.extend(text.split('"').filter(|it| known.contains(*it)).map(str::to_owned));
            let in_scripts = text.split("say(\"view-").skip(1);
            used.extend(in_scripts.map(|rest| format!("view-{}", rest.split('"').next().unwrap())));
            for call in ["f.say(\"", "f.with(\""] {
                for rest in text.split(call).skip(1) {
                    used.insert(rest.split('"').next().unwrap().to_owned());
                }
            }
        }
        used.extend(["moment", "calendar-day"].map(str::to_owned));
        assert_eq!(used, ids(Language::English));
    }

    #[test]
    fn english_messages_use_standard_terms() {
        let paraphrases = "hand in|handed in|hands in|handing in|take along|took along|take back|\
            taken back|take it back|whoever|somebody|anybody|everybody|nobody|objection|object to|\
            sealed|locked|confidential things|where it stands|for good|good until|signed state|\
            house rule|small letters|anew|picture|agreement for users|pass on|needs a hand";
        let lines = Language::English.source().lines();
        for line in lines.filter(|line| !line.starts_with('#')) {
            let text = line.split_once(" = ").map_or(line, |(_, text)| text).to_lowercase();
            let words: Vec<&str> = text.split(|it: char| !it.is_alphabetic()).collect();
            let text = format!(" {} ", words.join(" "));
            for paraphrase in paraphrases.split('|') {
                assert!(!text.contains(&format!(" {paraphrase} ")), "{paraphrase:?} in: {line}");
            }
        }
    }

    #[test]
    fn a_state_has_one_name_and_a_step_is_not_named_after_it() {
        for language in Language::ALL {
            let say = |group: &str, word: &str| language.say(&format!("{group}-{word}"));
            for state in words::State::ALL {
                assert_eq!(say("state", state.as_str()), say("work", state.as_str()));
            }
            for state in RecipientState::ALL {
                assert_eq!(say("copy", state.as_str()), say("removal", state.as_str()));
            }
            for state in takedown::State::ALL {
                assert_ne!(say("step-to", state.as_str()), say("case", state.as_str()));
            }
        }
    }

    #[test]
    fn default_grounds_are_translated_and_an_operator_s_titles_are_not() {
        let policy = include_str!("../../../policies/takedown.toml");
        let rules = takedown::Rules::parse(policy).unwrap();
        for ground in rules.grounds() {
            let german = Language::German.say(&format!("ground-{}", ground.as_str()));
            assert_eq!(Language::German.ground(&ground.title), Some(german));
        }
        assert_eq!(Language::German.ground("Breach of our terms"), None);
    }

    #[test]
    fn identifiers_are_code_and_all_other_text_is_escaped() {
        let shown = |text: &str| Marked::new(text).to_string();
        assert_eq!(shown("nda: not-reviewed"), "nda: <code>not-reviewed</code>");
        assert_eq!(shown("nda-check 1.0 (en)"), "<code>nda-check</code> 1.0 (en)");
        for prose in ["", "a well-known café", "by e-mail", "US-CA", "2026-01-02"] {
            assert_eq!(shown(prose), prose);
        }
        let hostile = "<b>a-b\"&";
        assert_eq!(Marked::new(hostile).0.concat(), hostile);
        assert_eq!(shown(hostile), "&#60;b&#62;<code>a-b</code>&#34;&#38;");
        assert_eq!(Marked::sentence("it is empty").to_string(), "It is empty.");
        assert_eq!(Marked::stated("Status", "uncleared").to_string(), "Not cleared");
        assert_eq!(Marked::stated("Note", "uncleared").to_string(), "uncleared");
    }

    #[test]
    fn numbers_and_times_are_written_as_people_do() {
        assert_eq!(Language::English.say_with("log-size", "count", 1_234_567), "1,234,567 entries");
        assert_eq!(Language::German.say_with("log-size", "count", 1_234_567), "1.234.567 Einträge");
        assert_eq!(Language::English.say_with("log-size", "count", 1), "1 entry");
        let time = Language::German.time(1_766_074_200).to_string();
        assert_eq!(
            time,
            "<time datetime=\"2025-12-18T16:10:00Z\">18. Dezember 2025, 16:10 UTC</time>"
        );
    }

    #[test]
    fn the_language_is_the_chosen_one_then_the_browser_s() {
        let of = |lines: &[(&'static str, &'static str)]| {
            let mut headers = HeaderMap::new();
            for (name, value) in lines {
                headers.insert(*name, value.parse().unwrap());
            }
            Language::of(&headers)
        };
        assert_eq!(of(&[]), Language::English);
        assert_eq!(of(&[("accept-language", "fr, de-AT;q=0.8, en;q=0.5")]), Language::German);
        assert_eq!(of(&[("accept-language", "en, de")]), Language::English);
        assert_eq!(of(&[("accept-language", "de;q=0, en;q=0.1")]), Language::English);
        assert_eq!(
            of(&[("accept-language", "de"), ("cookie", "__Host-language=en")]),
            Language::English
        );
        assert_eq!(
            of(&[("accept-language", "de"), ("cookie", "__Host-language=xx")]),
            Language::German
        );
    }
}
