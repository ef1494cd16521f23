//! Files of a submission, as pages can show them: one, or two beside each other. Whatever is in
//! them stands there as text or pixels.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_connectors::raster::Pages;
use attestry_http::{App, AppState, auth::Caller, routes::intake::submissions::submission_id};
use attestry_proof::hash::Hash;
use attestry_scrub::{Passage, Shown};
use attestry_service::{clearance::show::Content, kernel::authorize::Action};
use axum::{
    extract::{Path, Query, State},
    http::{HeaderValue, header},
    response::{IntoResponse as _, Redirect, Response},
};
use serde::Deserialize;
use uuid::Uuid;

use super::{purpose, stated};
use crate::{
    difference::{Changes, changes},
    frame::Frame,
    identity::session::to_sign_in,
    intake::submission::size,
};

#[derive(Template)]
#[template(path = "review-file.html")]
struct FilePage<'a> {
    f: &'a Frame,
    /// For which purpose the reader takes it along.
    purpose: &'static str,
    /// Whether the reader handed it in.
    is_own: bool,
    file: Opened,
}

#[derive(Template)]
#[template(path = "review-both.html")]
struct BothPage<'a> {
    f: &'a Frame,
    id: Uuid,
    purpose: &'static str,
    files: [Opened; 2],
    /// What changed from the first to the second; `None` where one of them has no text.
    compared: Option<Changes>,
}

/// A file that somebody opened.
struct Opened {
    id: String,
    sha256: String,
    /// Begins the names of places in it, where two files are on a page.
    mark: &'static str,
    /// Its side and name; `None` for what no list names.
    listed: Option<(&'static str, String)>,
    is_earlier: bool,
    size: String,
    content: Content,
    is_pdf: bool,
    is_document: bool,
    /// Whether somebody asked for the pages of a document.
    with_pages: bool,
    pages: Option<Pages>,
}

impl Opened {
    /// Opens it, which is logged.
    async fn of(
        app: &AppState,
        caller: &Caller,
        (id, sha256): (Uuid, Hash),
        mark: &'static str,
        with_pages: bool,
    ) -> Result<Self, Problem> {
        let stated = stated(caller);
        let shown =
            app.service.clearance.show_file(&caller.key, id, sha256, &stated, with_pages).await?;
        Ok(Self {
            id: id.to_string(),
            sha256: sha256.to_hex(),
            mark,
            listed: shown.listed.map(|(role, file)| (role.as_str(), file.path)),
            is_earlier: shown.is_earlier,
            size: size(shown.bytes),
            content: shown.content,
            is_pdf: shown.is_pdf,
            is_document: shown.is_document,
            with_pages,
            pages: shown.pages,
        })
    }

    /// What it says, a line for each thing, so that it can be compared.
    fn lines(&self) -> Option<String> {
        let Content::Text(shown) = &self.content else { return None };
        Some(text_of(shown)).filter(|text| !text.trim().is_empty())
    }

    /// Its name without folders.
    fn name(&self) -> &str {
        let path = self.listed.as_ref().map_or(self.sha256.as_str(), |(_, path)| path);
        path.rsplit('/').next().unwrap_or(path)
    }

    /// The text, if it is nothing but lines.
    fn plain<'s>(&self, shown: &'s Shown) -> Option<&'s str> {
        match shown.passages.as_slice() {
            [Passage::Lines(text)] if self.pages.is_none() => Some(text),
            _ => None,
        }
    }

    /// Whether this page is among the pictures.
    fn has_page(&self, number: &u32) -> bool {
        let shown = self.pages.as_ref().map_or(0, |pages| pages.sizes.len());
        usize::try_from(*number).is_ok_and(|number| number <= shown)
    }
}

/// A file's text, with a line for each paragraph and table row.
fn text_of(shown: &Shown) -> String {
    let lines = shown.passages.iter().flat_map(|passage| match passage {
        Passage::Lines(text) | Passage::Paragraph(text) | Passage::Heading(_, text) => {
            vec![text.trim_end().to_owned()]
        }
        Passage::Table(table) => table.rows.iter().map(|(_, cells)| cells.join(" | ")).collect(),
        // The same text can be on another page of another file.
        Passage::Page(_) | Passage::Slide(_) | Passage::Sheet(_) => Vec::new(),
    });
    lines.flat_map(|line| [line, "\n".to_owned()]).collect()
}

/// The element of a heading in a document, which stands below two of the page.
fn element(level: &u8) -> u8 {
    level.saturating_add(2).min(6)
}

fn has_sheets(shown: &Shown) -> bool {
    shown.passages.iter().any(|passage| matches!(passage, Passage::Sheet(_)))
}

pub(super) fn digest(text: &str) -> Result<Hash, Problem> {
    Hash::from_hex(text).ok_or_else(|| Problem::not_found("there is no such file"))
}

/// Whether the pages of a document are to be drawn.
#[derive(Deserialize)]
pub(crate) struct Wanted {
    #[serde(default)]
    pages: bool,
}

/// `GET /review/{id}/files/{sha256}`. Opening it is logged, but for those who handed it in.
pub(crate) async fn show(
    State(app): App,
    f: Frame,
    Path((id, sha256)): Path<(String, String)>,
    Query(Wanted { pages }): Query<Wanted>,
) -> Result<Response, Problem> {
    let (id, sha256) = (submission_id(&id)?, digest(&sha256)?);
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let (caller, purpose) = (&member.caller, purpose(&member.caller).as_str());
    let file = Opened::of(&app, caller, (id, sha256), "", pages).await?;
    let (record, _) =
        app.service.kernel.submission_for(&caller.key, Action::ReadContent, id).await?;
    let is_own = app.service.kernel.is_theirs(&caller.key, &record).await?;
    Ok(f.show(&FilePage { f: &f, purpose, is_own, file }))
}

/// Digests of two files: one of each side where somebody chose them, or two versions of one.
#[derive(Deserialize)]
pub(crate) struct Both {
    #[serde(default, alias = "request")]
    first: String,
    #[serde(default, alias = "deliverable")]
    second: String,
}

/// `GET /review/{id}/both`: two files beside each other, and what changed from one to the other. Opening
/// them is logged.
pub(crate) async fn both(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
    Query(Both { first, second }): Query<Both>,
) -> Result<Response, Problem> {
    let id = submission_id(&id)?;
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    // Whoever had to sign in first chooses them again.
    if first.is_empty() || second.is_empty() {
        return Ok(Redirect::to(&format!("/review/{id}")).into_response());
    }
    let (caller, purpose) = (&member.caller, purpose(&member.caller).as_str());
    let files = [
        Opened::of(&app, caller, (id, digest(&first)?), "first-", false).await?,
        Opened::of(&app, caller, (id, digest(&second)?), "second-", false).await?,
    ];
    let compared = match files[0].lines().zip(files[1].lines()) {
        Some(texts) => changes(vec![texts]).await?.pop(),
        None => None,
    };
    Ok(f.show(&BothPage { f: &f, id, purpose, files, compared }))
}

/// `GET /review/{id}/files/{sha256}/picture`: nothing but pixels. Opening it is logged.
pub(crate) async fn picture(
    State(app): App,
    f: Frame,
    Path((id, sha256)): Path<(String, String)>,
) -> Result<Response, Problem> {
    let (id, sha256) = (submission_id(&id)?, digest(&sha256)?);
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let caller = &member.caller;
    let png = app.service.clearance.picture(&caller.key, id, sha256, &stated(caller)).await?;
    pixels(png)
}

/// `GET /review/{id}/files/{sha256}/pages/{page}`, such as `3.png`: a page of a PDF file or document, as
/// above.
pub(crate) async fn page(
    State(app): App,
    f: Frame,
    Path((id, sha256, page)): Path<(String, String, String)>,
) -> Result<Response, Problem> {
    let (id, sha256) = (submission_id(&id)?, digest(&sha256)?);
    let number = page.strip_suffix(".png").and_then(|number| number.parse().ok());
    let number = number.ok_or_else(|| Problem::not_found("there is no such page"))?;
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let caller = &member.caller;
    pixels(app.service.clearance.page(&caller.key, id, sha256, number, &stated(caller)).await?)
}

/// Nothing that could act, nor be kept.
fn pixels(png: Option<Vec<u8>>) -> Result<Response, Problem> {
    let png = png.ok_or_else(|| Problem::not_found("this picture cannot be shown, or not now"))?;
    let headers = [
        (header::CONTENT_TYPE, HeaderValue::from_static("image/png")),
        (header::CACHE_CONTROL, HeaderValue::from_static("private, no-store")),
        (header::CONTENT_SECURITY_POLICY, HeaderValue::from_static("default-src 'none'; sandbox")),
    ];
    Ok((headers, png).into_response())
}
