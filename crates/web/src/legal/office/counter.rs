//! Objecting to what a case does to a submission of one's own: the form that the rules have for it, and
//! then the counter-notice to sign.

use std::collections::BTreeMap;

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState, routes::intake::submissions::submission_id};
use attestry_proof::payload::{
    Payload,
    case::{CounterNotice, FormField},
    fields::SubmissionId,
};
use attestry_service::legal::cases::{CounterForm, OwnCase};
use attestry_store::ledger::KeyRecord;
use axum::{
    Form,
    extract::{Path, State},
    http::StatusCode,
    response::Response,
};
use uuid::Uuid;

use super::{matter_id, official, read};
use crate::{
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    legal::{
        accused::Accusation,
        notice::question::{Asked, Faults},
    },
    registration::sign,
    titles::SubmissionNames,
    typed::Typed,
    words::Time,
};

#[derive(Template)]
#[template(path = "object.html")]
struct ObjectPage<'a> {
    f: &'a Frame,
    id: Uuid,
    /// What officers wrote for both sides, and when.
    reasons: Vec<(&'static str, Time, &'a str)>,
    form: &'a CounterForm,
    fields: Vec<Asked>,
    title: String,
    accusation: Accusation,
    trouble: Option<Problem>,
}

impl<'a> ObjectPage<'a> {
    async fn new(
        app: &AppState,
        f: &'a Frame,
        key: &KeyRecord,
        id: Uuid,
        case: &'a OwnCase,
        form: &'a CounterForm,
    ) -> Result<Self, Problem> {
        let title = SubmissionNames::load(app, f, &[id]).await?.of(id);
        let accusation = Accusation::of(app, f, key, id, case).await?;
        let reasons = case.reasons.iter();
        let reasons = reasons.map(|it| (it.to.as_str(), f.time(it.at), it.statement.as_str()));
        Ok(Self {
            f,
            id,
            reasons: reasons.collect(),
            form,
            fields: Vec::new(),
            title,
            accusation,
            trouble: None,
        })
    }

    fn faulty(&self) -> impl Iterator<Item = &Asked> {
        self.fields.iter().filter(|asked| asked.fault.is_some())
    }
}

/// The case of the reader's submission that an address names, and the form that is open now.
async fn case_of(
    app: &AppState,
    key: &KeyRecord,
    (submission, case): (Uuid, Uuid),
) -> Result<(OwnCase, CounterForm), Problem> {
    let mut cases = app.service.legal.cases_about(key, submission).await?.into_iter();
    let case = cases.find(|it| it.id == case);
    let case = case.ok_or_else(|| Problem::not_found("there is no such case about it"))?;
    let form = case.form.clone();
    let form = form.ok_or_else(|| Problem::not_found("nobody can object to this case now"))?;
    Ok((case, form))
}

/// The fields of the form, with what was typed and what is wrong with it.
fn asked(
    app: &AppState,
    f: &Frame,
    form: &CounterForm,
    (typed, faults): (&Typed, &Faults),
) -> Result<Vec<Asked>, Problem> {
    let fields = app.service.objection_fields(&form.id)?;
    Ok(fields.iter().map(|field| Asked::new(f, field, typed, faults)).collect())
}

/// `GET /submissions/{id}/cases/{case}`.
pub(crate) async fn form(
    State(app): App,
    f: Frame,
    Path((id, case)): Path<(String, String)>,
) -> Result<Response, Problem> {
    let (id, case) = (submission_id(&id)?, matter_id(&case)?);
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let (case, form) = case_of(&app, &member.caller.key, (id, case)).await?;
    let fields = asked(&app, &f, &form, (&Typed::default(), &Faults::new()))?;
    Ok(f.show(&ObjectPage {
        fields,
        ..ObjectPage::new(&app, &f, &member.caller.key, id, &case, &form).await?
    }))
}

/// `POST /submissions/{id}/cases/{case}`: the counter-notice that comes of the answers, to be signed.
pub(crate) async fn draft(
    State(app): App,
    f: Frame,
    Path((id, case)): Path<(String, String)>,
    Form(pairs): Form<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let (id, case, typed) = (submission_id(&id)?, matter_id(&case)?, Typed::new(pairs));
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    let (case, form) = case_of(&app, key, (id, case)).await?;
    let names: Vec<&str> = form.fields.iter().map(|(text, _)| text.field.as_str()).collect();
    let written = typed.fields(names.into_iter());
    let faults: Faults = app.service.faults_in_objection(&form.id, &written)?.into_iter().collect();
    let mut trouble = None;
    if faults.is_empty() {
        match statement(&app, key, (id, case.id), (&form.id, &written)).await {
            Ok(payload) => {
                let place = format!("/submissions/{id}");
                return sign::ask(&app, &f, &[payload], (&place, f.path())).await;
            }
            Err(problem) if problem.status().is_client_error() => {
                trouble = Some(problem.clone());
            }
            Err(problem) => return Err(problem),
        }
    }
    let fields = asked(&app, &f, &form, (&typed, &faults))?;
    let page =
        ObjectPage { fields, trouble, ..ObjectPage::new(&app, &f, key, id, &case, &form).await? };
    Ok(f.show_as(StatusCode::UNPROCESSABLE_ENTITY, Kept::No, &page))
}

async fn statement(
    app: &AppState,
    key: &KeyRecord,
    (submission, case): (Uuid, Uuid),
    (form, written): (&str, &BTreeMap<String, String>),
) -> Result<Payload, Problem> {
    let field = |(name, text): (&String, &String)| {
        Ok::<_, Problem>(FormField { name: read("field", name)?, text: read(name, text)? })
    };
    let body = CounterNotice {
        subject: SubmissionId(submission),
        case: SubmissionId(case),
        form: read("form", form)?,
        fields: written.iter().map(field).collect::<Result<_, _>>()?,
        evidence: Vec::new(),
    };
    official(app, key, body).await
}
