//! Conversions between the service's records and API types: register.

use attestry_api::legal::register::{FormFieldInfo, NoticeFormInfo, YearInfo};

use crate::legal::cases::{FieldNeed, FormField, NoticeForm, YearOfCases};

impl From<NoticeForm> for NoticeFormInfo {
    fn from(form: NoticeForm) -> Self {
        let field = |field: FormField| FormFieldInfo {
            name: field.name.to_owned(),
            title: field.title,
            asks: field.asks,
            kind: field.kind.to_owned(),
            need: match field.need {
                FieldNeed::Required => "required",
                FieldNeed::OneOf => "one-of",
                FieldNeed::Optional => "optional",
            }
            .to_owned(),
            choices: field.choices,
        };
        Self {
            ground: form.ground,
            title: form.title,
            source: form.source,
            fields: form.fields.into_iter().map(field).collect(),
        }
    }
}

impl From<&YearOfCases> for YearInfo {
    fn from(it: &YearOfCases) -> Self {
        Self {
            year: it.year,
            class: it.class.clone(),
            received: it.received,
            upheld: it.upheld,
            rejected: it.rejected,
            undecided: it.undecided,
            countered: it.countered,
            restored: it.restored,
            erased: it.erased,
            decided_after_s_median: it.decided_after_s_median,
        }
    }
}
