//! A scripted server with the OpenAI-compatible chat API.

use std::sync::{Arc, Mutex};

use axum::{Json, Router, http::StatusCode, routing::post};
use serde_json::{Value, json};

/// The client that it guesses, which no document has.
pub const GUESS: &str = "Yeovale Dairies";

/// It quotes each of its passages that a text has. A text with `HTTP 429` gets that status, and one with `anonymous` no guess.
pub struct LanguageModel {
    pub url: String,
    texts: Arc<Mutex<Vec<String>>>,
    _stop: tokio::sync::oneshot::Sender<()>,
}

impl LanguageModel {
    /// Each passage comes with its vaguer wording.
    pub fn quoting(passages: &'static [(&'static str, &'static str)]) -> Self {
        let texts = Arc::new(Mutex::new(Vec::new()));
        let seen = Arc::clone(&texts);
        let answer = async move |Json(request): Json<Value>| {
            let text = request["messages"][1]["content"].as_str().unwrap().to_owned();
            let quoted = passages.iter().filter(|(quote, _)| text.contains(quote)).map(|(quote, wording)| {
                json!({ "quote": quote, "kind": "identifies-client", "reason": "Only one firm fits.", "wording": wording })
            });
            let client = if text.contains("anonymous") { "" } else { GUESS };
            let check = request["messages"][0]["content"].as_str().unwrap().lines().next();
            let content =
                json!({ "check": check, "client": client, "passages": Vec::from_iter(quoted) })
                    .to_string();
            let status = if text.contains("HTTP 429") {
                StatusCode::TOO_MANY_REQUESTS
            } else {
                StatusCode::OK
            };
            seen.lock().unwrap().push(text);
            (
                status,
                Json(
                    json!({ "choices": [{ "message": { "content": content }, "finish_reason": "stop" }] }),
                ),
            )
        };
        let router = Router::new().route(
            "/v1/chat/completions",
            post(move |body| {
                let answer = answer.clone();
                async move { answer(body).await }
            }),
        );
        let (url, _stop) = super::serve_in_background(router);
        Self { url, texts, _stop }
    }

    /// The texts that it was sent.
    pub fn texts(&self) -> Vec<String> {
        self.texts.lock().unwrap().clone()
    }
}
