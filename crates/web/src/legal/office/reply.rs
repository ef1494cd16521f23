//! The forms that change a case's file: its owner, the reply, the record of what was sent, and the notes on matches.

use askama::Template;
use attestry_api::{
    legal::case_file::{CaseEdit, DispatchRequest, ItemEdit, RecipientEdit, ReplyInfo},
    problem::Problem,
};
use attestry_http::{App, AppState, routes::legal::replies::preview_download};
use attestry_service::legal::cases::Matter;
use attestry_store::ledger::KeyRecord;
use axum::{
    extract::{Path, Query, State},
    http::StatusCode,
    response::{IntoResponse as _, Redirect, Response},
};
use uuid::Uuid;

use super::{Refused, matter::PAGE, matter_id, show_case};
use crate::{
    act::Act,
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    titles::SubmissionNames,
    typed::Typed,
};

#[derive(Template)]
#[template(path = "office-reply.html")]
struct ReplyPage<'a> {
    f: &'a Frame,
    id: Uuid,
    matter: Matter,
    reply: ReplyInfo,
    /// The listed submissions on this page, each with its title.
    items: Vec<(Uuid, String)>,
    skip: usize,
    /// Where the next page of them begins.
    rest: Option<usize>,
    typed: Typed,
    trouble: Option<Problem>,
}

impl ReplyPage<'_> {
    /// What the officer typed into a field that was refused, or else its saved text.
    fn value(&self, field: &str, saved: &str) -> String {
        self.typed.all(field).next().unwrap_or(saved).to_owned()
    }

    fn item_value(&self, field: &str, id: &Uuid) -> String {
        let item = self.matter.file.item(*id);
        self.value(
            &format!("{field}-{id}"),
            if field.starts_with("exhibit") { &item.exhibit } else { &item.description },
        )
    }

    fn deadline(&self, field: &str) -> String {
        self.value(field, &self.matter.file.deadline.map(|day| day.to_string()).unwrap_or_default())
    }

    fn letter(&self, field: &str) -> String {
        let ReplyInfo { cover_letter, draft, .. } = &self.reply;
        self.value(field, if cover_letter.is_empty() { draft } else { cover_letter })
    }

    /// Whether the form first showed a recipient as withheld.
    fn was_withheld(&self, key: &str, saved: &bool) -> bool {
        if self.trouble.is_some() {
            self.typed.all("withheld-was").any(|it| it == key)
        } else {
            *saved
        }
    }

    fn is_withheld(&self, key: &str, saved: &bool) -> bool {
        if self.trouble.is_some() { self.typed.all("withheld").any(|it| it == key) } else { *saved }
    }
}

/// The texts in the fields `description-ID`, `exhibit-ID` and `note-ID` of the submissions that the field `item` names.
pub(super) fn items_in(typed: &Typed) -> Vec<ItemEdit> {
    let item = |submission: Uuid| {
        let text =
            |field: &str| typed.all(&format!("{field}-{submission}")).next().map(str::to_owned);
        // A colleague may have written one since the page was shown.
        let changed = |field: &str| {
            text(field).filter(|it| Some(it) != text(&format!("{field}-was")).as_ref())
        };
        ItemEdit {
            submission,
            description: changed("description"),
            exhibit: changed("exhibit"),
            note: changed("note"),
        }
    };
    let items = typed.all("item").filter_map(|id| id.parse().ok()).map(item);
    items
        .filter(|it| it.description.is_some() || it.exhibit.is_some() || it.note.is_some())
        .collect()
}

/// Only what the officer has changed, because a colleague may have changed the rest since the form was shown.
fn edit_in(typed: &Typed, saved_letter: &str) -> Result<CaseEdit, Problem> {
    let text = |field: &str| typed.all(field).next().map(|it| it.replace("\r\n", "\n"));
    let changed =
        |field: &str| text(field).filter(|it| Some(it) != text(&format!("{field}-was")).as_ref());
    let recipient = |key: &str| RecipientEdit {
        key: key.to_owned(),
        withheld: typed.all("withheld").any(|it| it == key),
    };
    let was_withheld = |key: &str| typed.all("withheld-was").any(|it| it == key);
    let mut letter =
        if typed.is("use-draft", "yes") { text("draft") } else { text("cover-letter") };
    if text("saved-letter").is_some_and(|it| it != saved_letter) {
        if letter != text("cover-letter-was") {
            return Err(Problem::malformed(format!(
                "a colleague has saved another cover letter since you opened this form. Save again to replace it with yours. Theirs is: {saved_letter}"
            )));
        }
        letter = None;
    }
    Ok(CaseEdit {
        owner: text("owner"),
        address: changed("address"),
        deadline: changed("deadline"),
        items: items_in(typed),
        recipients: typed
            .all("lab")
            .map(recipient)
            .filter(|it| it.withheld != was_withheld(&it.key))
            .collect(),
        cover_letter: letter,
        cover_letter_facts: text("facts"),
        sent: text("sent").map(|what| DispatchRequest {
            what,
            on: text("sent-on"),
            means: typed.get("means").to_owned(),
            to: text("sent-to"),
            package: text("package"),
        }),
    })
}

async fn page<'a>(
    app: &AppState,
    f: &'a Frame,
    key: &KeyRecord,
    id: Uuid,
    typed: Typed,
) -> Result<ReplyPage<'a>, Problem> {
    let reply = app.service.legal.reply(key, id).await?;
    let matter = app.service.legal.matter(key, id).await?;
    let (listed, skip) = (&matter.case.concerned, typed.get("skip").parse().unwrap_or(0));
    let ids = Vec::from_iter(listed.iter().skip(skip).take(PAGE).map(|it| it.submission));
    let names = SubmissionNames::load(app, f, &ids).await?;
    let items = ids.into_iter().map(|id| (id, names.of(id))).collect();
    let rest = Some(skip.saturating_add(PAGE)).filter(|rest| *rest < listed.len());
    Ok(ReplyPage { f, id, matter, reply, items, skip, rest, typed, trouble: None })
}

/// `GET /cases/{id}/reply`.
pub(crate) async fn form(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
    Query(mut pairs): Query<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    // A link must not put words into the officer's letter.
    pairs.retain(|(name, _)| name == "skip");
    Ok(f.show(&page(&app, &f, &member.caller.key, matter_id(&id)?, Typed::new(pairs)).await?))
}

/// `POST /cases/{id}/edits`, from the reply's form or from the case's page.
pub(crate) async fn save(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
    Act { key, typed }: Act,
) -> Result<Response, Problem> {
    let id = matter_id(&id)?;
    let saved = async {
        let edit = edit_in(&typed, app.service.legal.matter(&key, id).await?.file.letter())?;
        Ok::<_, Problem>(app.service.legal.edit_case(&key, id, &edit).await?)
    };
    let problem = match saved.await {
        Ok(_) => {
            let next = typed.filled("then").and_then(|it| it.parse::<usize>().ok());
            let place = next.map_or_else(
                || format!("/cases/{id}?saved=yes#reply"),
                |skip| format!("/cases/{id}/reply?skip={skip}"),
            );
            return Ok(Redirect::to(&place).into_response());
        }
        Err(problem) if problem.status() == StatusCode::BAD_REQUEST => problem,
        Err(problem) => return Err(problem),
    };
    if typed.filled("facts").is_none() {
        return show_case(&app, &f, &key, (id, Some(Refused { typed, problem }))).await;
    }
    let page = page(&app, &f, &key, id, typed).await?;
    Ok(f.show_as(problem.status(), Kept::No, &ReplyPage { trouble: Some(problem), ..page }))
}

/// `GET /cases/{id}/reply.pdf`.
pub(crate) async fn preview(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    preview_download(app.service.legal.reply_preview(&member.caller.key, matter_id(&id)?).await?)
        .await
}
