//! The messages that the page's scripts show.

use attestry_proof::payload::redaction_check::HiddenChannel;
use attestry_service::registration::interview::report::channels_of;
use serde_json::{Map, Value, json};

use crate::{frame::Frame, words::Language};

/// Each has at most the blank `value`, which scripts get as `{}`.
#[rustfmt::skip]
const MESSAGES: &[&str] = &[
    "submit-step", "question-of", "submit-remove", "submit-fault-files", "submit-fault-request",
    "submit-fault-busy", "submit-fault-gone", "submit-fault-names", "submit-replaced", "submit-superseded",
    "submit-no-longer-there", "submit-before", "submit-left-macos", "submit-left-windows",
    "submit-left-linux", "submit-left-office", "submit-left-editor", "submit-left-ignored",
    "submit-changed", "submit-drafting", "submit-sending", "submit-more", "submit-reason",
    "submit-fault-reason", "submit-unread", "submit-unread-hint", "submit-report-other",
    "submit-report-words", "submit-report-pasted", "role-request", "role-deliverable",
    "submit-offline", "q-title", "answer-unchosen", "names-no-model", "names-partial",
    "anonymize-busy", "anonymize-found", "anonymize-decide", "anonymize-scanned", "anonymize-large",
    "anonymize-empty", "anonymize-removed", "anonymize-omit", "anonymize-unchanged",
    "anonymize-other-stand-ins", "anonymize-reload", "anonymize-unlisted",
    "submit-excluded", "end-client", "end-client-none", "end-client-undisclosed", "sign-consumers-typed",
    "place-sheet", "place-cell", "place-slide", "place-page", "place-paragraph", "place-line",
    "place-file-name", "place-header-footer", "place-picture-text", "place-form", "place-other",
    "place-tracked-changes", "place-comments", "place-hidden-content", "place-speaker-notes",
    "place-document-properties", "place-embedded", "place-external-links", "place-image-metadata",
    "place-pdf-revisions", "place-covered-text", "place-repository-history",
    "place-notebook-outputs", "place-author",
];

/// A JSON object of the messages by ID.
pub(super) fn for_scripts(f: &Frame) -> String {
    let mut messages = Map::new();
    for id in MESSAGES {
        let text = match *id {
            "question-of" => f.with(id, "count", "{}"),
            _ => f.with(id, "value", "{}"),
        };
        messages.insert((*id).to_owned(), text.into());
    }
    Value::Object(with_channels(f.language(), messages)).to_string()
}

/// Gives each channel of the scanner that has no message of its own that of its group.
pub(crate) fn with_channels(
    language: Language,
    mut messages: Map<String, Value>,
) -> Map<String, Value> {
    for group in HiddenChannel::ALL {
        for channel in channels_of(*group) {
            let id = format!("place-{}", json!(channel).as_str().unwrap_or_default());
            messages.entry(id).or_insert_with(|| language.say(&format!("place-{group}")).into());
        }
    }
    messages
}
