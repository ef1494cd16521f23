//! Inviting the people in a spreadsheet: upload, preview, send. The service stores nothing before the last step, so the
//! preview's form carries the list.

use std::collections::BTreeMap;

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState, routes::identity::keys::parse_roles, session};
use attestry_proof::format::Feature;
use attestry_service::{
    identity::{
        invitee::{INVITEES_MAX, Invitee, RowProblem},
        roster::{ROSTER_BYTES_MAX, RoleColumn, Roster, RosterError, Row},
    },
    kernel::authorize::{Action, Thing},
    notifications::invitations::{Mode, Outcome},
};
use attestry_store::ledger::{KeyRecord, Role, Roles};
use axum::{
    extract::{Multipart, Query, State, multipart::MultipartError},
    http::{HeaderMap, StatusCode},
    response::Response,
};
use serde::{Deserialize, Serialize};
use tokio::sync::Semaphore;

use super::{
    dashboard::default_program,
    invite::{ProgramChoice, program_choices},
    links, status_of, to_mend,
};
use crate::{
    act::Act,
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    typed::{Typed, mend},
};

/// Largest form: a file with the fields around it, or a list that is percent-encoded.
pub(super) const FORM_BYTES_MAX: usize = ROSTER_BYTES_MAX + (64 << 10);
/// Rows with errors that the preview lists.
const ERRORS_SHOWN: usize = 500;
/// Other rows that it lists, unless there are more new staff.
const ROWS_SHOWN: usize = 20;

/// One file is parsed at a time, which bounds the memory.
static READING: Semaphore = Semaphore::const_new(1);

#[derive(Template)]
#[template(path = "import.html")]
struct ImportPage<'a> {
    f: &'a Frame,
    program: &'a str,
    programs: Vec<ProgramChoice>,
    ignores_roles: bool,
    roles: &'a [Role],
    role: &'a str,
    sheet: &'a str,
    trouble: Option<Problem>,
}

#[derive(Template)]
#[template(path = "import-preview.html")]
struct PreviewPage<'a> {
    f: &'a Frame,
    program: &'a str,
    role: &'a str,
    /// How many of the new people get which roles.
    by_role: BTreeMap<String, usize>,
    /// The ID of the message that says why the Role column was ignored.
    ignored_column: Option<&'static str>,
    sheet: String,
    columns: String,
    /// Message IDs with their counts.
    totals: Vec<(&'static str, usize)>,
    errors: Vec<Line>,
    more_errors: usize,
    rows: Vec<Line>,
    more_rows: usize,
    new: usize,
    /// Whether the list has external IDs for people who are already known.
    has_updates: bool,
    /// The usable rows, as JSON.
    people: String,
    has_mail: bool,
}

/// A person in the form that sends the list.
#[derive(Serialize, Deserialize)]
struct Listed {
    #[serde(flatten)]
    invitee: Invitee,
    /// Empty for the form's role.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    roles: Vec<String>,
}

/// A row of the preview.
struct Line {
    number: u32,
    /// In the reader's language.
    roles: String,
    invitee: Invitee,
    /// The ID of the message that says what will happen to it.
    status: &'static str,
}

/// `GET /program/import`.
pub(super) async fn blank(
    State(app): App,
    f: Frame,
    Query(pairs): Query<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    ask(&app, &f, &Typed::new(pairs), None).await
}

async fn ask(
    app: &AppState,
    f: &Frame,
    typed: &Typed,
    trouble: Option<Problem>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(f)) };
    let key = &member.caller.key;
    app.service.authorize(Some(key), Action::Invite, Thing::Program(&key.program))?;
    let status = status_of(trouble.as_ref());
    let page = ImportPage {
        f,
        program: program_of(app, key, typed),
        programs: program_choices(app, f, key).await?,
        ignores_roles: typed.is("column", "ignored"),
        roles: Role::ALL,
        role: role_of(typed),
        sheet: typed.get("sheet"),
        trouble,
    };
    Ok(f.show_as(status, Kept::No, &page))
}

fn program_of<'a>(app: &AppState, key: &'a KeyRecord, typed: &'a Typed) -> &'a str {
    typed.filled("program").unwrap_or_else(|| default_program(app, key))
}

fn role_of(typed: &Typed) -> &str {
    typed.filled("role").unwrap_or(Role::Contractor.as_str())
}

/// `POST /program/import`: what sending the list would do.
pub(super) async fn preview(
    State(app): App,
    f: Frame,
    headers: HeaderMap,
    form: Multipart,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    app.service.authorize(Some(key), Action::Invite, Thing::Program(&key.program))?;
    let mut pairs = Vec::new();
    let file = receive(form, &mut pairs).await;
    let typed = Typed::new(pairs);
    if session::acts(&app, &headers, typed.get("csrf_token")).await?.is_none() {
        return Ok(to_sign_in(&f));
    }
    match preview_of(&app, &f, key, &typed, file).await {
        Ok(page) => Ok(f.show(&page)),
        Err(problem) => ask(&app, &f, &typed, Some(to_mend(problem)?)).await,
    }
}

/// The file. The fields come before it in the form, so they are kept even if it is refused.
async fn receive(
    mut form: Multipart,
    pairs: &mut Vec<(String, String)>,
) -> Result<Vec<u8>, Problem> {
    let broken = |error: MultipartError| match error.status() {
        StatusCode::PAYLOAD_TOO_LARGE => refusal(&RosterError::TooLarge),
        _ => mend("file", "mend-file-cut"),
    };
    while let Some(field) = form.next_field().await.map_err(broken)? {
        let name = field.name().unwrap_or_default().to_owned();
        if name != "file" {
            pairs.push((name, field.text().await.map_err(broken)?));
        } else if field.file_name().is_some_and(|name| !name.is_empty()) {
            return Ok(field.bytes().await.map_err(broken)?.into());
        }
    }
    Err(mend("file", "mend-file"))
}

fn refusal(error: &RosterError) -> Problem {
    match error {
        RosterError::NotATable => mend("file", "import-not-a-table"),
        RosterError::Unreadable => mend("file", "import-unreadable"),
        RosterError::TooLarge => mend("file", "import-too-large"),
        RosterError::NoList => mend("file", "import-no-list"),
        // These name columns or sheets, which the page shows with the detail.
        RosterError::SeveralAddressColumns(_) => {
            Problem::malformed(error.to_string()).in_field("file", None)
        }
        RosterError::ChooseSheet(_) => {
            Problem::malformed(error.to_string()).in_field("sheet", None)
        }
    }
}

async fn read(
    app: &AppState,
    bytes: Vec<u8>,
    typed: &Typed,
    may_read_roles: bool,
) -> Result<Roster, Problem> {
    let sheet = typed.filled("sheet").map(str::to_owned);
    let reads_roles = may_read_roles && !typed.is("column", "ignored");
    let _turn = READING.acquire().await;
    app.service.read_roster(bytes, sheet, reads_roles).await?.map_err(|error| refusal(&error))
}

async fn preview_of<'a>(
    app: &AppState,
    f: &'a Frame,
    key: &'a KeyRecord,
    typed: &'a Typed,
    file: Result<Vec<u8>, Problem>,
) -> Result<PreviewPage<'a>, Problem> {
    let (program, role) = (program_of(app, key, typed), role_of(typed));
    let roles = parse_roles([role].into_iter())?;
    let may_read_roles = app.service.format_version().await?.supports(Feature::RoleColumn);
    let roster = read(app, file?, typed, may_read_roles).await?;
    let usable: Vec<Invitee> =
        roster.rows.iter().filter(|it| it.problem.is_none()).map(|it| it.invitee.clone()).collect();
    let outcomes =
        app.service.notifications.invite_all(key, program, &roles, &usable, Mode::Preview).await?;

    let mut outcomes = outcomes.into_iter();
    let (mut errors, mut rows, mut has_updates) = (Vec::new(), Vec::<Line>::new(), false);
    let (mut listed, mut by_role) = (Vec::new(), BTreeMap::new());
    for Row { number, invitee, problem } in roster.rows {
        let outcome = problem.map(Outcome::Skipped).or_else(|| outcomes.next());
        let outcome = outcome.unwrap_or(Outcome::New);
        has_updates |= invitee.external_id.is_some() && !matches!(outcome, Outcome::Skipped(_));
        let own = roster.roles.get(&number).map_or(&[][..], |it| it.as_slice());
        let given = if own.is_empty() && problem.is_none() { roles.as_slice() } else { own };
        let roles = Vec::from_iter(given.iter().map(|it| f.word("member", it.as_str()))).join(", ");
        if matches!(outcome, Outcome::New) {
            *by_role.entry(roles.clone()).or_default() += 1;
        }
        if problem.is_none() {
            listed.push(Listed {
                invitee: invitee.clone(),
                roles: own.iter().map(|it| it.as_str().to_owned()).collect(),
            });
        }
        let line = Line { number, roles, invitee, status: message_of(&outcome) };
        if outcome.as_str() == "error" { errors.push(line) } else { rows.push(line) }
    }
    let count = |status: &str| rows.iter().filter(|line| line.status == status).count();
    let new = count("import-new");
    let skipped = ["import-invited", "import-member", "import-former", "import-duplicate"];
    let mut totals = vec![("import-new", new), ("import-errors", errors.len())];
    totals.extend(skipped.map(|status| (status, count(status))));
    totals.retain(|(_, count)| *count > 0);
    // Those who will be invited matter most, and staff among them.
    let contractor = f.say("member-contractor");
    rows.sort_by_key(|line| (line.status != "import-new", line.roles == contractor));
    // Sending the list confirms each staff role, so none is left out of the preview.
    let staff =
        rows.iter().take_while(|line| line.status == "import-new" && line.roles != contractor);
    let shown = staff.count().max(ROWS_SHOWN);
    Ok(PreviewPage {
        f,
        program,
        role,
        by_role,
        ignored_column: (roster.role_column == RoleColumn::Ignored).then_some(if may_read_roles {
            "import-roles-ignored"
        } else {
            "import-roles-need-format"
        }),
        sheet: roster.sheet,
        columns: roster.columns.join(", "),
        totals,
        more_errors: errors.len().saturating_sub(ERRORS_SHOWN),
        errors: errors.into_iter().take(ERRORS_SHOWN).collect(),
        more_rows: rows.len().saturating_sub(shown),
        rows: rows.into_iter().take(shown).collect(),
        new,
        has_updates,
        people: serde_json::to_string(&listed).unwrap_or_default(),
        has_mail: app.service.notifications.can_send(),
    })
}

const fn message_of(outcome: &Outcome) -> &'static str {
    match outcome {
        Outcome::New => "import-new",
        Outcome::Invited(_) | Outcome::AlreadyInvited => "import-invited",
        Outcome::AlreadyMember => "import-member",
        Outcome::FormerMember => "import-former",
        Outcome::Skipped(problem) => match problem {
            RowProblem::NoAddress | RowProblem::NotInvited => "import-no-address",
            RowProblem::BadAddress => "import-bad-address",
            RowProblem::NoName => "import-no-name",
            RowProblem::TooLong => "import-too-long",
            RowProblem::BadCharacters => "import-bad-characters",
            RowProblem::Duplicate => "import-duplicate",
            RowProblem::SharedAddress => "import-shared-address",
            RowProblem::ExternalIdTaken => "import-id-taken",
            RowProblem::RoundedId => "import-id-rounded",
            RowProblem::BadRole => "import-bad-role",
            RowProblem::Hidden => "import-hidden",
        },
    }
}

/// `POST /program/import/send`.
pub(super) async fn send(State(app): App, f: Frame, act: Act) -> Result<Response, Problem> {
    let (key, typed) = (&act.key, &act.typed);
    let program = program_of(&app, key, typed);
    app.service.authorize(Some(key), Action::Invite, Thing::Program(program))?;
    let people: Vec<Listed> =
        serde_json::from_str(typed.get("people")).map_err(|_| mend("file", "mend-file-cut"))?;
    if people.len() > INVITEES_MAX {
        return Err(refusal(&RosterError::TooLarge));
    }
    let mut groups: BTreeMap<String, (Roles, Vec<Invitee>)> = BTreeMap::new();
    for Listed { invitee, roles } in people {
        let default = roles.is_empty().then(|| role_of(typed));
        let roles = parse_roles(roles.iter().map(String::as_str).chain(default))?;
        groups.entry(roles.to_words()).or_insert((roles, Vec::new())).1.push(invitee);
    }
    let mut invited = Vec::new();
    for (roles, people) in groups.into_values() {
        let outcomes = app
            .service
            .notifications
            .invite_all(key, program, &roles, &people, Mode::Invite)
            .await?;
        for (invitee, outcome) in people.into_iter().zip(outcomes) {
            if let Outcome::Invited(invitation) = outcome {
                invited.push((invitee, *invitation));
            }
        }
    }
    links::show(&app, &f, program, invited, typed.is("links", "shown")).await
}
