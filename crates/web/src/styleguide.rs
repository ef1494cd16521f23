//! Every component on one page, for whoever builds pages. Only in debug builds, and only in English.

use askama::Template;
use attestry_http::open::ReadsLog;
use axum::response::Response;

use super::{frame::Frame, words::Time};

/// Colours that have a meaning, by their names in `assets/tokens.css`.
const COLOURS: [(&str, &str); 8] = [
    ("paper", "behind everything"),
    ("card", "what stands out from it"),
    ("ink", "text"),
    ("faint", "text that matters less"),
    ("accent", "links, buttons, what can be done"),
    ("good", "proven, agreed, usable"),
    ("warn", "somebody has to do something"),
    ("bad", "wrong, refused, gone"),
];

#[derive(Template)]
#[template(path = "styleguide.html")]
struct StyleGuide<'a> {
    f: &'a Frame,
    colours: [(&'static str, &'static str); 8],
    time: Time,
}

/// `GET /styleguide`.
pub(super) async fn show(_: ReadsLog, f: Frame) -> Response {
    let time = f.time(1_766_074_200);
    f.show(&StyleGuide { f: &f, colours: COLOURS, time })
}
