//! Sends `object_store`'s requests with this program's HTTP client.

use std::sync::Arc;

use async_trait::async_trait;
use attestry_platform::outbound;
use http::{Method, StatusCode, header};
use http_body_util::BodyExt as _;
use object_store::{
    ClientOptions,
    client::{
        HttpClient, HttpConnector, HttpError, HttpErrorKind, HttpRequest, HttpResponse,
        HttpResponseBody, HttpService,
    },
};

use super::{pacer::Pacer, xml::Element};

/// Longest error document that is read.
const ERROR_BYTES_MAX: usize = 64 * 1024;

#[derive(Clone, Debug)]
pub(super) struct Transport {
    client: reqwest::Client,
    pacer: Arc<Pacer>,
    throttling_is_conflict: bool,
}

impl HttpConnector for Transport {
    fn connect(&self, _: &ClientOptions) -> object_store::Result<HttpClient> {
        Ok(HttpClient::new(self.clone()))
    }
}

#[async_trait]
impl HttpService for Transport {
    async fn call(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        if request.method() != Method::PUT {
            return self.send(request).await;
        }
        let url = request.uri().to_string();
        let is_conditional = [header::IF_MATCH, header::IF_NONE_MATCH]
            .iter()
            .any(|it| request.headers().contains_key(it));
        self.pacer.wait(&url).await;
        let mut response = self.send(request).await?;
        if response.status().is_success() {
            self.pacer.note_written(&url);
        } else if response.status() == StatusCode::TOO_MANY_REQUESTS {
            self.pacer.note_throttled(url);
            if is_conditional && self.throttling_is_conflict {
                *response.status_mut() = StatusCode::PRECONDITION_FAILED;
            }
        }
        Ok(response)
    }
}

impl Transport {
    pub fn new(client: reqwest::Client, throttling_is_conflict: bool) -> Self {
        Self { client, pacer: Arc::default(), throttling_is_conflict }
    }

    /// The body of a refusal is reduced to `Code: Message`, because the rest can echo the session token.
    async fn send(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        let request =
            reqwest::Request::try_from(request.map(reqwest::Body::wrap)).map_err(failed)?;
        let response = self.client.execute(request).await.map_err(failed)?;
        let status = response.status();
        if status.is_success() {
            let response = http::Response::<reqwest::Body>::from(response);
            return Ok(response.map(|body| HttpResponseBody::new(body.map_err(failed))));
        }
        let body = outbound::body(response, ERROR_BYTES_MAX).await.map_err(failed)?;
        let error = body.and_then(|body| Element::parse(&body));
        let summary = error.map(|it| format!("{}: {}", it.field("Code"), it.field("Message")));
        let mut response = HttpResponse::new(summary.unwrap_or_default().into());
        *response.status_mut() = status;
        Ok(response)
    }
}

/// A broken connection is retried for every method: each caller copes with a write that was applied twice.
fn failed(error: reqwest::Error) -> HttpError {
    let kind = if error.is_timeout() { HttpErrorKind::Timeout } else { HttpErrorKind::Request };
    HttpError::new_boxed(kind, outbound::reasons(&error.without_url()).into())
}
