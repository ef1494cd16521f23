//! The questions of an interview, their answers and their faults in the reader's language.

use attestry_proof::payload::{
    codes::{Country, ListedOccupation},
    text::{MAX_LINE_CHARS, MAX_PASSAGE_CHARS},
};
use attestry_service::registration::interview::{
    questions::{Input, Interview, Question, Section},
    replies::{Problem, Replies},
};

use crate::words::Language;

/// Puts an interview into words.
#[derive(Clone, Copy)]
pub struct Wording<'a> {
    language: Language,
    interview: &'a Interview,
}

/// One answer in a summary.
#[derive(Clone, Debug)]
pub struct Row {
    /// Where it was asked.
    pub section: Section,
    /// ID of the question.
    pub question: String,
    /// The question in a few words.
    pub label: String,
    /// The answer.
    pub value: String,
}

/// What a question is about, where several questions share their words.
enum About<'q> {
    Itself(&'q str),
    Agreement(&'q str),
    Clause(&'q str),
}

impl<'q> About<'q> {
    fn of(question: &'q Question) -> Self {
        let id = question.id.as_str();
        match (id.strip_prefix("agreement-"), id.split_once(':')) {
            (Some(kind), _) => Self::Agreement(kind),
            (_, Some(("clause", clause))) => Self::Clause(clause),
            (_, Some((shared, _))) => Self::Itself(shared),
            (_, None) => Self::Itself(id),
        }
    }

    /// The group of messages that name its options.
    fn options(&self) -> &'q str {
        match self {
            Self::Agreement(_) => "agreement",
            Self::Clause(_) => "clause",
            Self::Itself(id) if id.starts_with("consent-") => "consent",
            Self::Itself(id) => id,
        }
    }
}

impl<'a> Wording<'a> {
    pub(crate) const fn new(language: Language, interview: &'a Interview) -> Self {
        Self { language, interview }
    }

    /// In English.
    #[must_use]
    pub const fn english(interview: &'a Interview) -> Self {
        Self::new(Language::English, interview)
    }

    /// The question.
    #[must_use]
    pub fn label(&self, question: &Question) -> String {
        match About::of(question) {
            About::Itself(id) => self.language.say(&format!("q-{id}")),
            About::Agreement(_) => {
                self.language.say_with("q-agreement", "name", self.short_label(question))
            }
            About::Clause(clause) => self.clause_title(clause),
        }
    }

    fn short_label(&self, question: &Question) -> String {
        match About::of(question) {
            About::Itself(id) => self.language.say(&format!("q-{id}-short")),
            About::Agreement(kind) => self.language.say(&format!("a-agreements-{kind}")),
            About::Clause(clause) => self.clause_title(clause),
        }
    }

    /// Help with the question, if it needs any.
    #[must_use]
    pub fn hint(&self, question: &Question) -> Option<String> {
        self.language.find("q", &format!("{}-hint", question.id))
    }

    /// An option, or any other value of an answer.
    #[must_use]
    pub fn value(&self, question: &Question, value: &str) -> String {
        let name = match question.input {
            Input::Any if question.section == Section::Declaration => {
                Some(self.clause_title(value))
            }
            Input::One | Input::Any => {
                self.language.find(&format!("a-{}", About::of(question).options()), value)
            }
            Input::Country => Country::find(value).map(|it| self.country(it).to_owned()),
            Input::Occupation => ListedOccupation::find(value).map(|it| it.title.to_owned()),
            _ => None,
        };
        name.unwrap_or_else(|| value.to_owned())
    }

    pub(crate) const fn country(&self, country: Country) -> &'static str {
        match self.language {
            Language::English => country.english,
            Language::German => country.german,
        }
    }

    /// How to correct an answer.
    #[must_use]
    pub fn problem(&self, question: &Question, problem: Problem) -> String {
        let too_long = |limit| self.language.say_with("answer-too-long", "count", limit);
        self.language.say(match (problem, question.input) {
            (Problem::TooLong, Input::Text) => return too_long(MAX_PASSAGE_CHARS),
            (Problem::TooLong, _) => return too_long(MAX_LINE_CHARS),
            (Problem::NoneWithOthers, _) => "answer-none-with-others",
            (Problem::NoPermission, _) => "answer-no-permission",
            (Problem::NoParty, _) => "answer-no-party",
            (Problem::EndsBeforeStart, _) => "answer-order",
            (_, Input::One | Input::Any) => "answer-unchosen",
            (_, Input::Line | Input::Text) => "answer-missing",
            (_, Input::Date) => "answer-date",
            (_, Input::Hours) => "answer-hours",
            (_, Input::Share) => "answer-share",
            (_, Input::Country) => "answer-country",
            (_, Input::Occupation) => "answer-occupation",
        })
    }

    /// The answers to the questions that apply. A list of agreements or clauses is left out, since each has a row of its own.
    #[must_use]
    pub fn rows(&self, replies: &Replies) -> Vec<Row> {
        let row = |question: &Question| {
            let values = replies.all(&question.id);
            let is_list = ["agreements", "disputed"].contains(&question.id.as_str());
            let is_repeated = is_list && values.iter().any(|value| value != "none");
            let values: Vec<String> = values.iter().map(|it| self.value(question, it)).collect();
            (!values.is_empty() && !is_repeated).then(|| Row {
                section: question.section,
                question: question.id.clone(),
                label: self.short_label(question),
                value: values.join("; "),
            })
        };
        self.interview.applying(replies).into_iter().filter_map(row).collect()
    }

    /// The heading of a clause without its number.
    fn clause_title(&self, clause: &str) -> String {
        let end = format!(" {{#{clause}}}");
        let mut lines = self.interview.texts().iter().flat_map(|text| text.content().lines());
        let title = lines.find_map(|line| Some(line.strip_suffix(&end)?.split_once(". ")?.1));
        title.unwrap_or(clause).to_owned()
    }
}

/// The messages whose IDs are put together from those of questions and options.
#[cfg(test)]
pub(crate) fn messages() -> std::collections::BTreeSet<String> {
    use attestry_policy::{clauses::ClauseCatalogue, questions::Further};

    let files = crate::tests::policies();
    let files: Vec<_> = files.iter().map(|(path, bytes)| (path.as_str(), &bytes[..])).collect();
    let catalogue = ClauseCatalogue::parse(&files).unwrap();
    let interview = Interview::new(&catalogue, "en", &Further::ALL.into()).unwrap();
    let mut ids = std::collections::BTreeSet::new();
    for question in interview.questions() {
        let about = About::of(question);
        if let About::Itself(id) = about {
            ids.extend([format!("q-{id}"), format!("q-{id}-short")]);
            ids.extend(Wording::english(&interview).hint(question).map(|_| format!("q-{id}-hint")));
        }
        let options = question.options.iter().filter(|_| question.id != "disputed");
        ids.extend(options.map(|option| format!("a-{}-{option}", about.options())));
    }
    ids
}
