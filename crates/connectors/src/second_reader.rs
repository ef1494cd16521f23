//! Sends anonymized text to a language model over the OpenAI-compatible chat API.

use std::time::{Duration, Instant};

use attestry_scrub::second_reader::{self, ANSWER_TOKENS, Answer, PART_BYTES, Passage, Unread};
use reqwest::{StatusCode, Url, header};
use zeroize::Zeroizing;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
const RESPONSE_BYTES_MAX: usize = 1 << 20;

/// A model on a server.
pub struct SecondReader {
    http: reqwest::Client,
    endpoint: Url,
    model: String,
    key: Option<Zeroizing<String>>,
}

/// What the model made of one text.
#[derive(Debug, Default)]
pub struct Reading {
    /// Its guesses at the client, which are for the contractor only.
    pub clients: Vec<String>,
    pub passages: Vec<Passage>,
    /// Set unless every part of the text was read.
    pub unread: Option<Unread>,
    /// The provider's own words about that. They may quote the text, so they must not be stored.
    pub error: Option<String>,
    /// Whether a part did not fit the model's context, and was sent again in halves.
    pub is_divided: bool,
}

/// Why a request has no answer, and the provider's message.
type Failure = (Unread, Option<String>);

impl Reading {
    /// Why the server failed, if the next text would fare no better.
    #[must_use]
    pub fn outage(&self) -> Option<Unread> {
        self.unread.filter(|it| {
            matches!(
                it,
                Unread::Unreachable
                    | Unread::Timeout
                    | Unread::RateLimited
                    | Unread::Truncated
                    | Unread::Unconfirmed
                    | Unread::Status(..=499)
            )
        })
    }

    fn add(&mut self, Answer { client, mut passages, .. }: Answer) {
        passages.retain(|new| self.passages.iter().all(|known| known.quote != new.quote));
        self.passages.append(&mut passages);
        let is_new = !client.is_empty() && !self.clients.contains(&client);
        self.clients.extend(is_new.then_some(client));
    }
}

impl SecondReader {
    /// `url` is the base of the API, such as `http://127.0.0.1:8080/v1`. `timeout` is for each part of a text.
    ///
    /// # Errors
    /// A message, if the URL or the key cannot be used.
    pub fn new(
        url: &str,
        model: &str,
        key: Option<&str>,
        timeout: Duration,
    ) -> Result<Self, String> {
        let usage = || "the second reader's URL must look like http://127.0.0.1:8080/v1".to_owned();
        let mut endpoint = Url::parse(url.trim())
            .ok()
            .filter(|it| matches!(it.scheme(), "http" | "https"))
            .ok_or_else(usage)?;
        let host = endpoint.host_str().unwrap_or_default();
        let is_local = host == "localhost"
            || host
                .trim_matches(['[', ']'])
                .parse()
                .is_ok_and(|it: std::net::IpAddr| it.is_loopback());
        if endpoint.scheme() == "http" && !is_local {
            return Err(
                "the second reader's URL must use https, unless the server is on this machine"
                    .to_owned(),
            );
        }
        let base = endpoint.path().trim_end_matches('/').trim_end_matches("/chat/completions");
        endpoint
            .set_path(&format!("{}/chat/completions", if base.is_empty() { "/v1" } else { base }));
        let key = key.map(str::trim).filter(|key| !key.is_empty());
        if key.is_some_and(|key| !key.chars().all(|c| c.is_ascii_graphic())) {
            return Err("the second reader's API key has spaces or special characters".to_owned());
        }
        // Another part of the program may have installed it already.
        let _installed = rustls::crypto::aws_lc_rs::default_provider().install_default();
        // A redirect would send the text to a server that nobody chose.
        let builder = reqwest::Client::builder().redirect(reqwest::redirect::Policy::none());
        let builder = if is_local { builder.no_proxy() } else { builder };
        let http = builder
            .connect_timeout(CONNECT_TIMEOUT)
            .timeout(timeout)
            .build()
            .map_err(|it| it.to_string())?;
        Ok(Self {
            http,
            endpoint,
            model: model.to_owned(),
            key: key.map(|it| Zeroizing::new(it.to_owned())),
        })
    }

    /// The host that receives the text.
    #[must_use]
    pub fn host(&self) -> &str {
        self.endpoint.host_str().unwrap_or_default()
    }

    #[must_use]
    pub fn model(&self) -> &str {
        &self.model
    }

    /// Reads a received text in parts, and deducts their cost from `budget`. A part that does not fit the model's context is
    /// sent again in halves, at no further cost. It stops at the first part that the server does not answer. No part is sent
    /// after the `deadline`.
    pub async fn read(&self, text: &str, budget: &mut usize, deadline: Option<Instant>) -> Reading {
        let (mut reading, mut part_bytes, mut limit) = (Reading::default(), PART_BYTES, 0);
        for part in second_reader::parts(text, PART_BYTES) {
            let Some(left) = budget.checked_sub(second_reader::cost(&part)) else {
                return Reading { unread: Some(Unread::OverBudget), ..reading };
            };
            *budget = left;
            let mut waiting = vec![part.into_owned()];
            while let Some(piece) = waiting.pop() {
                if piece.len() > part_bytes {
                    let smaller = second_reader::parts(&piece, part_bytes);
                    waiting.extend(smaller.into_iter().rev().map(String::from));
                    continue;
                }
                let failure = match deadline.is_some_and(|it| Instant::now() > it) {
                    true => Some((Unread::Timeout, None)),
                    false => self.ask(&piece, ANSWER_TOKENS[limit], &mut reading).await.err(),
                };
                match failure {
                    None => {}
                    Some((Unread::Truncated, _)) if second_reader::is_divisible(&piece) => {
                        (part_bytes, reading.is_divided) = (piece.len() * 2 / 3, true);
                        waiting.push(piece);
                    }
                    Some((Unread::OutOfTokens, _)) if limit + 1 < ANSWER_TOKENS.len() => {
                        limit += 1;
                        waiting.push(piece);
                    }
                    Some((cause, error)) => {
                        (reading.unread, reading.error) = (Some(cause), error);
                        if !matches!(
                            cause,
                            Unread::Refused | Unread::InvalidAnswer | Unread::OutOfTokens
                        ) {
                            return reading;
                        }
                    }
                }
            }
        }
        reading
    }

    /// Adds the answer about one part to a reading. What a model found in half a text is still worth knowing.
    async fn ask(
        &self,
        text: &str,
        answer_tokens: u32,
        reading: &mut Reading,
    ) -> Result<(), Failure> {
        let failed = |error: reqwest::Error| match error.is_timeout() && !error.is_connect() {
            true => (Unread::Timeout, None),
            false => (Unread::Unreachable, None),
        };
        let mut request =
            self.http.post(self.endpoint.clone()).header(header::CONTENT_TYPE, "application/json");
        if let Some(key) = &self.key {
            // Azure's deployment URLs take a key in a header of their own, and only Entra's tokens as bearer tokens.
            let is_azure =
                self.endpoint.path().contains("/openai/deployments/") && !key.starts_with("eyJ");
            request = if is_azure {
                request.header("api-key", key.as_str())
            } else {
                request.bearer_auth(key.as_str())
            };
        }
        let request = request.body(second_reader::request(&self.model, text, answer_tokens));
        let (mut response, mut body) = (request.send().await.map_err(failed)?, Vec::new());
        while let Some(chunk) = response.chunk().await.map_err(failed)? {
            body.extend_from_slice(&chunk);
            if body.len() > RESPONSE_BYTES_MAX {
                return Err((Unread::InvalidAnswer, None));
            }
        }
        if response.status() != StatusCode::OK {
            if let Some(key) = &self.key {
                body = String::from_utf8_lossy(&body).replace(key.as_str(), "[key]").into_bytes();
            }
            let (cause, message) = second_reader::provider_error(response.status().as_u16(), &body);
            return Err((cause, Some(message).filter(|it| !it.is_empty())));
        }
        let answer = second_reader::answer(&body, text).map_err(|cause| (cause, None))?;
        let unread = answer.unread;
        reading.add(answer);
        unread.map_or(Ok(()), |cause| Err((cause, None)))
    }
}
