//! Localized text of interview questions and answers, for the submit page, the command line and audit reports.

use std::{collections::HashMap, sync::LazyLock};

use attestry_export::people::Asked;
use attestry_proof::payload::codes::{Country, ListedOccupation};

use super::{
    questions::{Input, Interview, NONE, Question, Section},
    replies::Replies,
};

type Messages = HashMap<&'static str, &'static str>;

static ENGLISH: LazyLock<Messages> = LazyLock::new(|| messages(include_str!("words/en.ftl")));
static GERMAN: LazyLock<Messages> = LazyLock::new(|| messages(include_str!("words/de.ftl")));

fn messages(source: &'static str) -> Messages {
    let lines = source.lines().filter(|line| !line.starts_with('#'));
    lines.filter_map(|line| line.split_once(" = ")).collect()
}

/// Localizes an interview.
#[derive(Clone, Copy)]
pub struct Wording<'a> {
    messages: &'static Messages,
    country: fn(Country) -> &'static str,
    interview: &'a Interview,
}

/// One answer in a summary.
#[derive(Clone, Debug)]
pub struct Row {
    /// Where it was asked.
    pub section: Section,
    /// ID of the question.
    pub question: String,
    /// The question's short label.
    pub label: String,
    /// The answer.
    pub value: String,
}

/// A question's subject, since several questions can share a message.
enum About<'q> {
    Itself(&'q str),
    Agreement(&'q str),
    /// A copy of this kind of agreement, or of the license.
    Copy(&'q str),
    Clause(&'q str),
}

impl<'q> About<'q> {
    fn of(question: &'q Question) -> Self {
        let id = question.id.as_str();
        match (id.strip_prefix("agreement-"), id.split_once(':')) {
            (Some(kind), _) => Self::Agreement(kind),
            (_, Some(("clause", clause))) => Self::Clause(clause),
            (_, Some(("copy", kind))) => Self::Copy(kind),
            (_, Some((shared, _))) => Self::Itself(shared),
            (_, None) => Self::Itself(id),
        }
    }

    /// The group of messages that name its options.
    fn options(&self) -> &'q str {
        match self {
            Self::Agreement(_) => "agreement",
            Self::Copy(_) => "copy",
            Self::Clause(_) => "clause",
            Self::Itself(id) if id.starts_with("consent-") => "consent",
            Self::Itself(id) => id,
        }
    }
}

impl<'a> Wording<'a> {
    /// In English.
    #[must_use]
    pub fn english(interview: &'a Interview) -> Self {
        Self { messages: &ENGLISH, country: |country| country.english, interview }
    }

    /// In German.
    #[must_use]
    pub fn german(interview: &'a Interview) -> Self {
        Self { messages: &GERMAN, country: |country| country.german, interview }
    }

    fn find(&self, id: &str) -> Option<String> {
        self.messages.get(id).map(|text| (*text).to_owned())
    }

    fn message(&self, id: &str) -> String {
        self.find(id).unwrap_or_else(|| id.to_owned())
    }

    /// The question.
    #[must_use]
    pub fn label(&self, question: &Question) -> String {
        match About::of(question) {
            About::Itself(id) => self.message(&format!("q-{id}")),
            About::Agreement(_) => {
                self.message("q-agreement").replace("{ $name }", &self.short_label(question))
            }
            About::Copy(kind) => self.about_document("q-copy", kind),
            About::Clause(clause) => self.clause_title(clause),
        }
    }

    fn short_label(&self, question: &Question) -> String {
        match About::of(question) {
            About::Itself(id) => self.message(&format!("q-{id}-short")),
            About::Agreement(kind) => self.message(&format!("a-agreements-{kind}")),
            About::Copy(kind) => self.about_document("q-copy-short", kind),
            About::Clause(clause) => self.clause_title(clause),
        }
    }

    fn about_document(&self, id: &str, kind: &str) -> String {
        let name = self.find(&format!("a-agreements-{kind}"));
        self.message(id)
            .replace("{ $name }", &name.unwrap_or_else(|| self.message("q-request-license-short")))
    }

    /// Help with the question, if it needs any.
    #[must_use]
    pub fn hint(&self, question: &Question) -> Option<String> {
        self.find(&format!("q-{}-hint", question.id))
    }

    /// An option, or any other value of an answer.
    #[must_use]
    pub fn value(&self, question: &Question, value: &str) -> String {
        let name = match question.input {
            Input::Any if question.section == Section::Declaration => {
                Some(self.clause_title(value))
            }
            Input::One | Input::Any => {
                self.find(&format!("a-{}-{value}", About::of(question).options()))
            }
            Input::Country => Country::find(value).map(|it| self.country(it).to_owned()),
            Input::Occupation => ListedOccupation::find(value).map(|it| it.title.to_owned()),
            _ => None,
        };
        name.unwrap_or_else(|| value.to_owned())
    }

    /// The name of a country.
    #[must_use]
    pub fn country(&self, country: Country) -> &'static str {
        (self.country)(country)
    }

    /// Each answered question in full, without those about clauses.
    #[must_use]
    pub fn asked(&self, replies: &Replies) -> Vec<Asked> {
        let asked = |question: &Question| {
            let values = replies.all(&question.id);
            let name = |value: &String| self.value(question, value);
            let is_unselected = |option: &&String| {
                question.input == Input::Any && *option != NONE && !values.contains(option)
            };
            (!values.is_empty() && question.section != Section::Declaration).then(|| Asked {
                question: self.label(question),
                hint: self.hint(question),
                answer: values.iter().map(name).collect(),
                unselected: question.options.iter().filter(is_unselected).map(name).collect(),
            })
        };
        self.interview.applying(replies).into_iter().filter_map(asked).collect()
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

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use attestry_policy::questions::Further;

    use super::{super::tests::catalogue, *};

    fn interview() -> Interview {
        Interview::new(&catalogue(), "en", &Further::ALL.into()).unwrap()
    }

    #[test]
    fn each_language_has_every_question_and_option_and_nothing_else() {
        let mut ids = BTreeSet::from(["q-agreement", "q-copy", "q-copy-short"].map(str::to_owned));
        let first = attestry_proof::format::FormatVersion::EARLIEST;
        let longest = Interview::for_format(&catalogue(), "en", &BTreeSet::new(), first).unwrap();
        for question in interview().questions().iter().chain(longest.questions()) {
            let about = About::of(question);
            if let About::Itself(id) = about {
                ids.extend([format!("q-{id}"), format!("q-{id}-short")]);
                ids.extend(Some(format!("q-{id}-hint")).filter(|it| ENGLISH.contains_key(&**it)));
            }
            let options = question.options.iter().filter(|_| question.id != "disputed");
            ids.extend(options.map(|option| format!("a-{}-{option}", about.options())));
        }
        for messages in [&*ENGLISH, &*GERMAN] {
            assert_eq!(messages.keys().map(ToString::to_string).collect::<BTreeSet<_>>(), ids);
        }
    }

    #[test]
    fn a_question_is_quoted_in_full_with_the_options_that_were_not_selected() {
        let (interview, mut replies) = (interview(), Replies::default());
        for (id, value) in [("agreements", "nda"), ("agreement-nda", "no"), ("disputed", "rights")]
        {
            replies.set(id, [value]);
        }
        let asked = Wording::english(&interview).asked(&replies);
        let [list, nda] = asked.as_slice() else { panic!("{asked:?}") };
        assert_eq!(list.question, "Which of these apply to this job?");
        assert_eq!(list.answer, ["NDA"]);
        assert_eq!((list.unselected.len(), &*list.unselected[0]), (6, "Employment agreement"));
        assert_eq!(nda.question, "NDA: what does it say about submitting anonymized work?");
        assert_eq!(nda.answer, ["Does not forbid it"]);
        assert!(nda.unselected.is_empty());
    }
}
