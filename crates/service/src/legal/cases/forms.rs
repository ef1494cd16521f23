//! What a notice has to say on each ground, for whoever wants to send one.

use std::collections::BTreeMap;

use attestry_policy::takedown::{Field, FieldKind, Form, Rules};
use attestry_proof::payload::text::MAX_PASSAGE_CHARS;

use super::{
    notice::{FIELD_BYTES_MAX, Notice},
    rules_of,
};
use crate::{ServiceError, legal::LegalService};

/// A ground on which anybody may object, and its form.
#[derive(Clone, Debug)]
pub struct NoticeForm {
    /// Name of the ground, for the notice.
    pub ground: String,
    /// The ground in words.
    pub title: String,
    /// The law it rests on.
    pub source: String,
    /// Fields in the order in which they are asked.
    pub fields: Vec<FormField>,
}

/// A field of a form.
#[derive(Clone, Debug)]
pub struct FormField {
    /// Its name, for the notice.
    pub name: &'static str,
    /// What stands above it.
    pub title: String,
    /// What is asked.
    pub asks: String,
    /// What is accepted, in a word.
    pub kind: &'static str,
    /// Whether it has to be filled in.
    pub need: FieldNeed,
    /// Words to choose from, and what they mean.
    pub choices: Vec<(String, String)>,
}

/// Whether a field has to be filled in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FieldNeed {
    /// Always.
    Required,
    /// At least one of those that say so.
    OneOf,
    /// No.
    Optional,
}

/// What is wrong with a field that somebody filled in, or did not.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FieldFault {
    /// It has to be filled in, or one of several of which it is the first.
    Missing,
    /// What is written is not what is asked for.
    Unfit,
    /// It is longer than a field may be.
    TooLong,
}

impl LegalService {
    /// Every field of a notice that has to be corrected, in the order of its form; none for a ground that
    /// has no form, which [`crate::Service::take_notice`] refuses.
    ///
    /// # Errors
    /// [`ServiceError::Malformed`] if the bundle in force has no takedown rules.
    pub(in crate::legal) fn faults_in(
        &self,
        notice: &Notice,
    ) -> Result<Vec<(&'static str, FieldFault)>, ServiceError> {
        let policies = self.kernel.policies();
        let rules = rules_of(&policies)?;
        let form = rules.ground(&notice.ground).and_then(|ground| rules.form(ground));
        Ok(form.map_or_else(Vec::new, |form| {
            faults(rules, form, &notice.fields, |text| text.len() > FIELD_BYTES_MAX)
        }))
    }

    /// The fields of a form by which somebody objects to a case; none if there is no such form.
    ///
    /// # Errors
    /// As [`Self::faults_in`].
    pub(in crate::legal) fn objection_fields(
        &self,
        form: &str,
    ) -> Result<Vec<FormField>, ServiceError> {
        let policies = self.kernel.policies();
        let rules = rules_of(&policies)?;
        let form = rules.forms().iter().find(|known| known.as_str() == form);
        Ok(form.map_or_else(Vec::new, |form| fields_of(rules, form)))
    }

    /// As [`Self::faults_in`], in such a form.
    ///
    /// # Errors
    /// As [`Self::faults_in`].
    pub(in crate::legal) fn faults_in_objection(
        &self,
        form: &str,
        fields: &BTreeMap<String, String>,
    ) -> Result<Vec<(&'static str, FieldFault)>, ServiceError> {
        let policies = self.kernel.policies();
        let rules = rules_of(&policies)?;
        let form = rules.forms().iter().find(|known| known.as_str() == form);
        Ok(form.map_or_else(Vec::new, |form| {
            faults(rules, form, fields, |text| text.chars().count() > MAX_PASSAGE_CHARS)
        }))
    }

    /// The forms of notices under the rules in force.
    ///
    /// # Errors
    /// [`ServiceError::Malformed`] if the bundle in force has no takedown rules.
    pub(in crate::legal) fn notice_forms(&self) -> Result<Vec<NoticeForm>, ServiceError> {
        let policies = self.kernel.policies();
        let rules = rules_of(&policies)?;
        let with_form = |ground| Some((ground, rules.form(ground)?));
        Ok(rules
            .grounds()
            .iter()
            .filter_map(with_form)
            .map(|(ground, form)| NoticeForm {
                ground: ground.as_str().to_owned(),
                title: ground.title.to_string(),
                source: ground.source.to_string(),
                fields: fields_of(rules, form),
            })
            .collect())
    }

    /// Every ground with its title, also those that nobody can write a notice about.
    ///
    /// # Errors
    /// As [`Self::notice_forms`].
    pub(in crate::legal) fn ground_titles(&self) -> Result<Vec<(String, String)>, ServiceError> {
        let policies = self.kernel.policies();
        let grounds = rules_of(&policies)?.grounds().iter();
        Ok(grounds.map(|it| (it.as_str().to_owned(), it.title.to_string())).collect())
    }
}

/// What somebody wrote in a form, with the titles of its fields. Sentences that they agreed to stand there, and
/// what the words mean that they chose. What the form does not have any more comes last.
pub(super) fn in_words(
    fields: Vec<FormField>,
    mut written: BTreeMap<String, String>,
) -> Vec<(String, String)> {
    let mut said = Vec::with_capacity(written.len());
    for field in fields {
        let Some(text) = written.remove(field.name) else { continue };
        let chosen = field.choices.into_iter().find(|(word, _)| *word == text);
        let text = match chosen {
            Some((_, means)) => means,
            None if field.kind == kind(FieldKind::Agreement) => field.asks,
            None => text,
        };
        said.push((field.title, text));
    }
    said.extend(written);
    said
}

/// What is wrong with a form that was filled in.
fn faults(
    rules: &Rules,
    form: &Form,
    written: &BTreeMap<String, String>,
    is_too_long: impl Fn(&str) -> bool,
) -> Vec<(&'static str, FieldFault)> {
    let given = |field: Field| {
        let text = written.get(field.as_str()).map(String::as_str);
        text.filter(|text| !text.trim().is_empty())
    };
    let names = form.fields().filter(|field| given(*field).is_some()).map(Field::as_str);
    let missing = form.missing(&names.collect());
    let fault = |field: Field| match given(field) {
        None => missing.contains(&field).then_some(FieldFault::Missing),
        Some(text) if is_too_long(text) => Some(FieldFault::TooLong),
        Some(text) => {
            let is_unfit = rules.field(field).is_some_and(|it| it.problem(text).is_some());
            is_unfit.then_some(FieldFault::Unfit)
        }
    };
    form.fields().filter_map(|field| Some((field.as_str(), fault(field)?))).collect()
}

const fn kind(kind: FieldKind) -> &'static str {
    match kind {
        FieldKind::Text => "text",
        FieldKind::Line => "line",
        FieldKind::Email => "email",
        FieldKind::Date => "date",
        FieldKind::Agreement => "agreement",
        FieldKind::Choice => "choice",
        FieldKind::File => "file",
    }
}

/// Fields of a form with what is asked in them.
pub(super) fn fields_of(rules: &Rules, form: &Form) -> Vec<FormField> {
    let need = |field: Field| match field {
        _ if form.required.contains(&field) => FieldNeed::Required,
        _ if form.one_of.contains(&field) => FieldNeed::OneOf,
        _ => FieldNeed::Optional,
    };
    form.fields()
        .map(|field| {
            let text = rules.field(field);
            let choice = |(id, means): &(Box<str>, Box<str>)| (id.to_string(), means.to_string());
            FormField {
                name: field.as_str(),
                title: text.map_or_else(String::new, |text| text.title.to_string()),
                asks: text.map_or_else(String::new, |text| text.asks.to_string()),
                kind: kind(field.kind()),
                need: need(field),
                choices: text.map_or_else(Vec::new, |it| it.choices.iter().map(choice).collect()),
            }
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn whoever_reads_a_form_sees_what_was_agreed_to() {
        let files = crate::tests::policies();
        let (_, bytes) = files.iter().find(|(path, _)| path == "takedown.toml").unwrap();
        let rules = Rules::parse(std::str::from_utf8(bytes).unwrap()).unwrap();
        let said = |form: &str, written: &[(&str, &str)]| {
            let form = rules.forms().iter().find(|known| known.as_str() == form).unwrap();
            let written =
                written.iter().map(|(name, text)| ((*name).to_owned(), (*text).to_owned()));
            in_words(fields_of(&rules, form), written.collect())
        };
        let written = [("hat", "red"), ("mistake", "yes"), ("signature", "yes")];
        let counter = said("dmca-counter-notice", &written);
        let titles: Vec<&str> = counter.iter().map(|(title, _)| title.as_str()).collect();
        assert_eq!(titles, ["Signature", "Mistake", "hat"]);
        assert_eq!(counter[0].1, "yes", "a name that somebody typed");
        assert!(counter[1].1.starts_with("Under penalty of perjury"), "{counter:?}");
        let request = said("gdpr-erasure", &[("erasure-ground", "d")]);
        assert_eq!(request[0].1, "The data were processed unlawfully.");
    }
}
