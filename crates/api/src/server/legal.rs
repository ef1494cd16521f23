//! Conversions between the store's records and API types: cases and their recipients.

use attestry_policy::takedown::FieldText;
use attestry_store::legal::{CaseRecord, parties::AnswerRecord, recipients::RecipientRecord};

use super::{bridge::ParseInto, format::time};
use crate::{
    legal::{
        cases::{AnswerInfo, CaseInfo},
        parties::AskedFieldInfo,
        recipients::AskedInfo,
        searches::{ContentSearchRequest, SearchRequest},
    },
    problem::Problem,
};

impl From<&CaseRecord> for CaseInfo {
    fn from(record: &CaseRecord) -> Self {
        Self {
            id: record.id,
            program: record.program.clone(),
            ground: record.ground.clone(),
            channel: record.channel.as_str().to_owned(),
            state: record.state.as_str().to_owned(),
            after: record.step_leaf.to_hex(),
            step_index: record.step.0,
            opened_index: record.opened.0,
        }
    }
}

impl From<&(AnswerRecord, Vec<u8>)> for AnswerInfo {
    fn from((record, bytes): &(AnswerRecord, Vec<u8>)) -> Self {
        let (says, at) = (record.says.as_str().to_owned(), time(record.at));
        Self { says, at, received: String::from_utf8_lossy(bytes).into_owned() }
    }
}

impl From<&RecipientRecord> for AskedInfo {
    fn from(record: &RecipientRecord) -> Self {
        Self {
            program: record.release.program.clone(),
            version: record.release.version.clone(),
            release: record.release.id,
            state: record.state.as_str().to_owned(),
            since: time(record.changed_at),
            confirmed_index: record.confirmed.map(|index| index.0),
        }
    }
}

impl From<(FieldText, bool)> for AskedFieldInfo {
    fn from((text, required): (FieldText, bool)) -> Self {
        let choices = text.choices.iter().map(|(id, means)| (id.to_string(), means.to_string()));
        Self {
            name: text.field.as_str().to_owned(),
            title: text.title.to_string(),
            asks: text.asks.to_string(),
            kind: text.field.kind().as_str().to_owned(),
            choices: choices.collect(),
            required,
        }
    }
}

impl SearchRequest {
    /// Parses the criteria into the service's `LookedFor`.
    ///
    /// # Errors
    /// A [`Problem`] that names the invalid criterion.
    #[doc(hidden)]
    pub fn looked_for<Criteria>(self) -> Result<Criteria, Problem>
    where
        Self: ParseInto<Criteria, Error = Problem>,
    {
        self.parse_into()
    }
}

impl ContentSearchRequest {
    /// Parses the criteria and the example into the service's `LookedFor` and `Sketch`.
    ///
    /// # Errors
    /// A [`Problem`] that names the invalid part.
    #[doc(hidden)]
    pub fn looked_for<Criteria, Example>(self) -> Result<(Criteria, Option<Example>), Problem>
    where
        SearchRequest: ParseInto<Criteria, Error = Problem>,
        Vec<u64>: ParseInto<Example, Error = Problem>,
    {
        Ok((self.search.looked_for()?, self.example.map(ParseInto::parse_into).transpose()?))
    }
}
