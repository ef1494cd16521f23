//! The page on which legal officers record organizations, and exclude them.

use askama::Template;
use attestry_api::{
    legal::organizations::{
        OrganizationChange, OrganizationEdit, OrganizationInfo, OrganizationsChanged,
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
    response::Response,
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
        "add" => (OrganizationEdit::Add, None),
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
    let stated = Stated {
        purpose: Some(AccessPurpose::Legal),
        note: None,
        session: session_method(caller.session.as_ref()),
    };
    Ok(Some(app.service.legal.change_organizations(&caller.key, changes, &stated).await?))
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
    };
    Ok(f.show_as(status, Kept::No, &page))
}

/// `POST /cases/{id}/exclusion`.
pub(crate) async fn exclude_in_case(
    State(app): App,
    f: Frame,
    axum::extract::Path(id): axum::extract::Path<String>,
    Act { key, typed }: Act,
) -> Result<axum::response::Redirect, Problem> {
    let case = super::matter_id(&id)?;
    app.service.legal.case_documents(&key, case).await?;
    let change = OrganizationChange {
        name: typed.get("name").to_owned(),
        excluded: Some(true),
        ..OrganizationChange::default()
    };
    app.service.legal.change_organizations(&key, vec![change], &super::for_case(&f)).await?;
    Ok(axum::response::Redirect::to(&format!("/cases/{case}")))
}
