//! The document view, which the submit page and the review page share. Its scripts are beside this file; `viewer.js` is the first.

use axum::{
    http::header,
    response::{IntoResponse as _, Response},
};
use serde_json::Value;

use crate::{intake::submit::messages::with_channels, words::Language};

/// The groups of messages that the view's scripts may show. Each has at most the blank `value`.
const MESSAGES: [&str; 5] = ["view-", "entity-", "place-", "severity-", "side-"];

/// A module whose default export has the messages by ID.
pub(crate) fn messages(language: Language) -> String {
    let ids = language.ids().filter(|id| MESSAGES.iter().any(|group| id.starts_with(group)));
    let messages = ids.map(|id| (id.to_owned(), language.say_with(id, "value", "{}").into()));
    format!("export default {};", Value::Object(with_channels(language, messages.collect())))
}

/// A response with users' content, which no browser may keep or display by itself.
pub(crate) fn respond(body: Vec<u8>) -> Response {
    let headers = [
        (header::CACHE_CONTROL, "private, no-store"),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (header::CONTENT_SECURITY_POLICY, "default-src 'none'; sandbox"),
    ];
    (headers, body).into_response()
}
