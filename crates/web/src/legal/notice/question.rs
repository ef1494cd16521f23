//! The fields of a form, in questions that a person answers one after the other.

use std::collections::BTreeMap;

use attestry_service::legal::cases::{FieldFault, FieldNeed, FormField, NoticeForm};

use crate::{frame::Frame, typed::Typed};

/// Name of the field with digests of files.
pub(super) const FILES: &str = "files";

/// Questions in their order, each with the fields that belong to it. What is in none of them comes
/// last.
const QUESTIONS: [(&str, &[&str]); 9] = [
    ("what", &["material", "work"]),
    ("secret", &["secret-description", "secrecy-measures"]),
    ("order", &["court-reference", "order-date", "order-due"]),
    ("why", &["relation", "erasure-ground", "explanation", "legal-basis"]),
    ("find", &["employer", "work-title", "excerpt", "submission", "attachment"]),
    ("who", &["claimant", "capacity", "identity-proof"]),
    ("contact", &["contact-email", "contact-address", "contact-telephone"]),
    ("more", &[]),
    ("sign", &["good-faith", "accuracy", "signature"]),
];

/// Fields that have to be corrected.
pub(crate) type Faults = BTreeMap<&'static str, FieldFault>;

/// What is asked at once.
pub(crate) struct Question {
    pub id: &'static str,
    pub title: String,
    pub hint: Option<String>,
    pub fields: Vec<Asked>,
}

/// A field, with what was typed in it.
pub(crate) struct Asked {
    pub name: &'static str,
    pub title: String,
    pub asks: String,
    pub kind: &'static str,
    pub is_required: bool,
    pub choices: Vec<(String, String)>,
    pub value: String,
    pub fault: Option<String>,
    /// What the browser may fill in by itself (HTML `autocomplete`).
    pub known_as: &'static str,
    /// What to say if it is left empty or filled in otherwise.
    pub if_missing: String,
    pub if_unfit: String,
}

impl Asked {
    pub fn new(f: &Frame, field: &FormField, typed: &Typed, faults: &Faults) -> Self {
        let if_missing = match field.kind {
            "agreement" => f.with("fault-agree", "field", &field.title),
            "choice" => f.with("fault-choose", "field", &field.title),
            _ => f.with("fault-missing", "field", &field.title),
        };
        let if_unfit = match field.kind {
            "email" => f.say("fault-email"),
            "date" => f.say("fault-date"),
            _ => f.with("fault-line", "field", &field.title),
        };
        let fault = faults.get(field.name).map(|fault| match fault {
            FieldFault::Missing => if_missing.clone(),
            FieldFault::Unfit => if_unfit.clone(),
            FieldFault::TooLong => f.with("fault-long", "field", &field.title),
        });
        Self {
            name: field.name,
            title: field.title.clone(),
            asks: field.asks.clone(),
            kind: field.kind,
            is_required: field.need == FieldNeed::Required,
            choices: field.choices.clone(),
            value: typed.get(field.name).to_owned(),
            fault,
            known_as: match field.name {
                "claimant" => "name",
                "contact-email" => "email",
                "contact-address" => "street-address",
                "contact-telephone" => "tel",
                _ => "off",
            },
            if_missing,
            if_unfit,
        }
    }

    /// Copies of files, of which only the digests are sent.
    pub fn files(f: &Frame, typed: &Typed, faults: &Faults) -> Self {
        Self {
            name: FILES,
            title: f.say("files-title"),
            asks: f.say("files-hint"),
            kind: "files",
            is_required: false,
            choices: Vec::new(),
            value: typed.get(FILES).to_owned(),
            fault: faults.contains_key(FILES).then(|| f.say("fault-files")),
            known_as: "off",
            if_missing: String::new(),
            if_unfit: f.say("fault-files"),
        }
    }

    /// What was answered, in words.
    pub fn answer(&self, f: &Frame) -> String {
        match self.kind {
            "agreement" if !self.value.is_empty() => f.say("answer-agreed"),
            "choice" => {
                let chosen = self.choices.iter().find(|(word, _)| *word == self.value);
                chosen.map_or_else(String::new, |(_, means)| means.clone())
            }
            _ => self.value.trim().to_owned(),
        }
    }
}

/// The questions of a form, with what was typed and what is wrong with it.
pub(crate) fn questions(
    f: &Frame,
    form: &NoticeForm,
    typed: &Typed,
    faults: &Faults,
) -> Vec<Question> {
    let placed = |name: &str| QUESTIONS.iter().any(|(_, fields)| fields.contains(&name));
    let asked = |field: &FormField| Asked::new(f, field, typed, faults);
    let mut questions = Vec::new();
    for (id, names) in QUESTIONS {
        let of_name = |name: &&str| form.fields.iter().find(|field| field.name == *name);
        let mut fields: Vec<Asked> = names.iter().filter_map(of_name).map(asked).collect();
        if id == "more" {
            fields.extend(form.fields.iter().filter(|field| !placed(field.name)).map(asked));
        }
        if id == "find" {
            fields.push(Asked::files(f, typed, faults));
        }
        if fields.is_empty() {
            continue;
        }
        let has_choice = form.fields.iter().any(|field| field.need == FieldNeed::OneOf);
        let hint = match id {
            "find" => Some(f.say("question-find-hint")),
            "contact" if has_choice => Some(f.say("question-contact-hint")),
            _ => None,
        };
        questions.push(Question { id, title: f.word("question", id), hint, fields });
    }
    questions
}
