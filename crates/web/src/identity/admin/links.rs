//! Invitations that were just created or resent. Without a mail server, the administrator gets their links.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState, routes::identity::keys::enrolment_link};
use attestry_proof::{custody::harmless, hash::Hash};
use attestry_service::{
    identity::{enroll::Invited, invitee::Invitee},
    kernel::authorize::{Action, Thing},
};
use axum::{
    extract::{Path, State},
    http::header,
    response::{IntoResponse as _, Response},
};

use crate::{act::Act, frame::Frame};

/// Links that the page shows; the download has all of them.
const SHOWN: usize = 20;

/// Name, address, external ID and link.
type Link = [String; 4];

struct Row {
    invitee: Invitee,
    roles: String,
    link: Option<String>,
}

#[derive(Template)]
#[template(path = "invited-many.html")]
struct LinksPage<'a> {
    f: &'a Frame,
    program: &'a str,
    count: usize,
    awaits_dual_control: bool,
    has_mail: bool,
    is_emailed: bool,
    awaits_approval: bool,
    /// The first invitations.
    shown: Vec<Row>,
    /// Every link as JSON, for the download: the service does not store them.
    links: String,
}

/// After a failed test e-mail, the links are shown as if there were no mail server, except under dual control.
pub(super) async fn show(
    app: &AppState,
    f: &Frame,
    program: &str,
    invited: Vec<(Invitee, Invited)>,
    has_mail_failed: bool,
) -> Result<Response, Problem> {
    let mut awaits_approval = false;
    for (_, invited) in invited.iter().filter(|(_, invited)| invited.code.is_empty()) {
        awaits_approval = awaits_approval
            || app.service.notifications.awaits_approval(&invited.invitation).await?;
    }
    let has_mail = app.service.notifications.can_send();
    let is_emailed =
        has_mail && !(has_mail_failed && invited.iter().all(|(_, it)| !it.code.is_empty()));
    if is_emailed {
        app.service
            .notifications
            .withhold_links(invited.iter().map(|(_, invited)| invited.clone()).collect())
            .await?;
    }
    let count = invited.len();
    let row = |(invitee, invited): &(Invitee, Invited)| Row {
        invitee: invitee.clone(),
        roles: Vec::from_iter(
            invited.invitation.roles.as_slice().iter().map(|it| f.word("member", it.as_str())),
        )
        .join(", "),
        link: (!is_emailed).then(|| enrolment_link(&app.base_url, &invited.code)),
    };
    let shown = invited.iter().take(SHOWN).map(row).collect();
    let link = |(Invitee { name, email, external_id }, invited): (Invitee, Invited)| {
        [name, email, external_id.unwrap_or_default(), enrolment_link(&app.base_url, &invited.code)]
    };
    let links: Vec<Link> = invited.into_iter().filter(|_| !is_emailed).map(link).collect();
    let links = serde_json::to_string(&links).unwrap_or_default();
    Ok(f.show(&LinksPage {
        f,
        program,
        count,
        awaits_dual_control: app.service.awaits_dual_control(program).await?,
        has_mail,
        is_emailed,
        awaits_approval,
        shown,
        links,
    }))
}

/// `POST /program/import/links`: the links of the form, as a file for a mail merge.
pub(super) async fn download(State(app): App, act: Act) -> Result<Response, Problem> {
    app.service.authorize(Some(&act.key), Action::Invite, Thing::Program(&act.key.program))?;
    let links: Vec<Link> = serde_json::from_str(act.typed.get("links"))
        .map_err(|_| Problem::malformed("the list of links is incomplete"))?;
    // Excel needs the byte order mark to read UTF-8.
    let mut csv = String::from("\u{feff}Name,Email,External ID,Link\r\n");
    for link in links {
        let cells = link.map(|cell| format!("\"{}\"", harmless(&cell).replace('"', "\"\"")));
        csv += &(cells.join(",") + "\r\n");
    }
    let headers = [
        (header::CONTENT_TYPE, "text/csv; charset=utf-8"),
        (header::CONTENT_DISPOSITION, "attachment; filename=\"invitations.csv\""),
        (header::CACHE_CONTROL, "private, no-store"),
    ];
    Ok((headers, csv).into_response())
}

/// `POST /program/invitations/{id}/resend`.
pub(super) async fn resend(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
    act: Act,
) -> Result<Response, Problem> {
    let id =
        Hash::from_hex(&id).ok_or_else(|| Problem::not_found("there is no such invitation"))?;
    let program = act.typed.filled("program").unwrap_or(&act.key.program);
    let resent = app.service.notifications.resend_invitation(&act.key, program, id).await?;
    show(&app, &f, program, resent, false).await
}

/// `POST /program/resend`: new links for everyone whose invitation has expired.
pub(super) async fn resend_expired(
    State(app): App,
    f: Frame,
    act: Act,
) -> Result<Response, Problem> {
    let program = act.typed.filled("program").unwrap_or(&act.key.program);
    let resent = app.service.notifications.resend_expired(&act.key, program).await?;
    show(&app, &f, program, resent, false).await
}
