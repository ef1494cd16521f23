//! The page on which legal officers record organizations, and exclude them.

use askama::Template;
use attestry_api::{
    legal::organizations::{
        NameQuestions, OrganizationChange, OrganizationEdit, OrganizationInfo, OrganizationsChanged,
    },
    problem::Problem,
};
use attestry_http::{App, AppState, auth::Caller, purpose::session_method, session::acts};
use attestry_proof::payload::access::AccessPurpose;
use attestry_scrub::spellings;
use attestry_service::kernel::{
    access::Stated,
    authorize::{Action, Thing},
};
use axum::{
    extract::{Request, State},
    http::{HeaderMap, StatusCode},
    response::{IntoResponse as _, Redirect, Response},
};

use super::example::receive;
use crate::{
    act::Act,
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    titles::SubmissionNames,
    typed::Typed,
};

/// Organizations that the page lists. The filter finds the others.
const LISTED_MAX: usize = 100;
/// The fields with further names, each with its label.
const NAME_FIELDS: [(&str, &str); 3] = [
    ("aliases", "organization-aliases"),
    ("former_names", "organization-former"),
    ("subsidiaries", "organization-subsidiaries"),
];

#[derive(Template)]
#[template(path = "organizations.html")]
struct OrganizationsPage<'a> {
    f: &'a Frame,
    program: &'a str,
    listed: Vec<OrganizationInfo>,
    /// How many match the filter.
    total: usize,
    typed: Typed,
    trouble: Option<Problem>,
    changed: Option<OrganizationsChanged>,
    titles: SubmissionNames,
    questions: NameQuestions,
}

impl OrganizationsPage<'_> {
    fn status(&self, organization: &OrganizationInfo) -> String {
        self.f.say(match (organization.excluded, organization.blocked) {
            (true, _) => "organization-excluded",
            (false, true) => "organization-blocked",
            (false, false) => "organization-allowed",
        })
    }

    fn has_excluded(&self) -> bool {
        self.changed.iter().flat_map(|it| &it.saved).any(|it| it.blocked)
    }
}

/// The field, the label and the names of each kind.
fn names_of(organization: &OrganizationInfo) -> Vec<(&'static str, &'static str, &Vec<String>)> {
    let lists = [&organization.aliases, &organization.former_names, &organization.subsidiaries];
    NAME_FIELDS
        .into_iter()
        .zip(lists)
        .map(|((field, label), names)| (field, label, names))
        .collect()
}

/// The questions that an exclusion from a case's page raises.
#[derive(Template)]
#[template(path = "case-questions.html")]
struct QuestionsPage<'a> {
    f: &'a Frame,
    case: uuid::Uuid,
    name: &'a str,
    questions: NameQuestions,
}

impl QuestionsPage<'_> {
    fn action(&self) -> String {
        format!("/cases/{}/exclusion", self.case)
    }
}

/// The name that a form's question is about, if this is the answer.
fn answer(typed: &Typed, to: &str) -> Vec<String> {
    Vec::from_iter(typed.is("to", to).then(|| typed.get("other").to_owned()))
}

/// `GET /organizations`.
pub(crate) async fn list(State(app): App, f: Frame) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    show(&app, &f, &member.caller, Typed::default(), Ok(None)).await
}

/// `POST /organizations`. Without an action, it only filters the list or fills in the form, which keeps names out of addresses.
pub(crate) async fn change(
    State(app): App,
    f: Frame,
    Act { typed, .. }: Act,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let (edit, excluded) = match typed.get("to") {
        "add" | "same" | "unrelated" => (OrganizationEdit::Add, None),
        "exclude" => (OrganizationEdit::Add, Some(true)),
        "allow" => (OrganizationEdit::Add, Some(false)),
        "replace" => (OrganizationEdit::Replace, None),
        "remove" => (OrganizationEdit::Remove, None),
        _ => return show(&app, &f, &member.caller, typed, Ok(None)).await,
    };
    let [aliases, former_names, subsidiaries] =
        NAME_FIELDS.map(|(field, _)| typed.get(field).lines().map(str::to_owned).collect());

    let change = OrganizationChange {
        name: typed.get("name").to_owned(),
        aliases,
        former_names,
        subsidiaries,
        same: answer(&typed, "same"),
        unrelated: answer(&typed, "unrelated"),
        excluded,
        edit,
    };
    let changed = apply(&app, &member.caller, vec![change]).await;
    show(&app, &f, &member.caller, typed, changed).await
}

/// `POST /organizations/import`.
pub(crate) async fn import(
    State(app): App,
    f: Frame,
    headers: HeaderMap,
    request: Request,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    app.service.authorize(Some(key), Action::HandleCases, Thing::Program(&key.program))?;
    let mut pairs = Vec::new();
    let upload = receive(request, "file", "organization-file-large", &mut pairs).await;
    let typed = Typed::new(pairs);
    let Some(caller) = acts(&app, &headers, typed.get("csrf_token")).await? else {
        return Ok(to_sign_in(&f));
    };
    let import = async {
        let changes = app.service.read_organizations(upload?.1, typed.is("exclude", "yes")).await?;
        apply(&app, &caller, changes).await
    };
    let changed = import.await;
    show(&app, &f, &caller, typed, changed).await
}

async fn apply(
    app: &AppState,
    caller: &Caller,
    changes: Vec<OrganizationChange>,
) -> Result<Option<OrganizationsChanged>, Problem> {
    Ok(Some(
        app.service.legal.change_organizations(&caller.key, changes, &purpose_of(caller)).await?,
    ))
}

fn purpose_of(caller: &Caller) -> Stated {
    Stated {
        purpose: Some(AccessPurpose::Legal),
        note: None,
        session: session_method(caller.session.as_ref()),
    }
}

async fn show(
    app: &AppState,
    f: &Frame,
    caller: &Caller,
    typed: Typed,
    outcome: Result<Option<OrganizationsChanged>, Problem>,
) -> Result<Response, Problem> {
    let mut listed = app.service.legal.organizations(&caller.key).await?;
    let [filter, _] = spellings(typed.get("filter"));
    listed.retain(|it| {
        let mut names = names_of(it).into_iter().flat_map(|(.., names)| names).chain([&it.name]);
        names.any(|name| spellings(name).iter().any(|name| name.contains(&filter)))
    });
    let total = listed.len();
    listed.truncate(LISTED_MAX);
    let (changed, trouble) =
        outcome.map_or_else(|problem| (None, Some(problem)), |changed| (changed, None));
    let ids = Vec::from_iter(changed.iter().flat_map(|it| &it.matches).map(|it| it.submission));
    let titles = SubmissionNames::load(app, f, &ids).await?;
    let is_listed = |name: &str| listed.iter().any(|it| it.name == name);
    let questions = match changed.as_ref().filter(|it| !it.open.questions.is_empty()) {
        Some(changed) => changed.open.clone(),
        None => {
            app.service.legal.name_questions(&caller.key, &is_listed, &purpose_of(caller)).await?
        }
    };
    let typed = if changed.is_some() { Typed::default() } else { typed };
    let status = trouble.as_ref().map_or(StatusCode::OK, Problem::status);
    let page = OrganizationsPage {
        f,
        program: &caller.key.program,
        listed,
        total,
        typed,
        trouble,
        changed,
        titles,
        questions,
    };
    Ok(f.show_as(status, Kept::No, &page))
}

/// `POST /cases/{id}/exclusion`.
pub(crate) async fn exclude_in_case(
    State(app): App,
    f: Frame,
    axum::extract::Path(id): axum::extract::Path<String>,
    Act { key, typed }: Act,
) -> Result<Response, Problem> {
    let case = super::matter_id(&id)?;
    app.service.legal.case_documents(&key, case).await?;
    let change = OrganizationChange {
        name: typed.get("name").to_owned(),
        excluded: typed.filled("to").is_none().then_some(true),
        same: answer(&typed, "same"),
        unrelated: answer(&typed, "unrelated"),
        ..OrganizationChange::default()
    };
    let changed =
        app.service.legal.change_organizations(&key, vec![change], &super::for_case(&f)).await?;
    if changed.open.questions.is_empty() {
        return Ok(Redirect::to(&format!("/cases/{case}")).into_response());
    }
    Ok(f.show(&QuestionsPage { f: &f, case, name: typed.get("name"), questions: changed.open }))
}
