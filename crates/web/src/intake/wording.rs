//! The questions of an interview, their answers and their faults in the reader's language.

use std::ops::Deref;

use attestry_proof::payload::text::{MAX_LINE_CHARS, MAX_PASSAGE_CHARS};
pub use attestry_service::registration::interview::wording::Row;
use attestry_service::registration::interview::{
    questions::{Input, Interview, Question},
    replies::Problem,
    wording::Wording as Questions,
};

use crate::words::Language;

/// The service's wording of an interview, with the messages for errors in answers.
#[derive(Clone, Copy)]
pub struct Wording<'a> {
    language: Language,
    questions: Questions<'a>,
}

impl<'a> Deref for Wording<'a> {
    type Target = Questions<'a>;

    fn deref(&self) -> &Questions<'a> {
        &self.questions
    }
}

impl<'a> Wording<'a> {
    pub(crate) fn new(language: Language, interview: &'a Interview) -> Self {
        let questions = match language {
            Language::English => Questions::english(interview),
            Language::German => Questions::german(interview),
        };
        Self { language, questions }
    }

    /// In English.
    #[must_use]
    pub fn english(interview: &'a Interview) -> Self {
        Self::new(Language::English, interview)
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
}
