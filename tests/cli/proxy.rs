//! Somebody between the program and the service who changes answers.

use std::{
    collections::HashMap,
    net::TcpListener,
    sync::{Arc, Mutex},
    thread,
};

use attestry_proof::cose::{Attachments, SignedStatement};
use axum::{
    Router,
    body::{Body, to_bytes},
    extract::Request,
    response::Response,
};

const BODY_BYTES_MAX: usize = 1 << 30;

/// What to answer.
#[derive(Clone)]
pub enum Answer {
    /// What the service answers.
    Honest,
    /// Always this.
    Fixed(Vec<u8>),
    /// The service's sealed statements without what proves them.
    Unproven,
    /// 502, after the service has carried out the request.
    Lost,
}

type Answers = Arc<Mutex<HashMap<&'static str, Answer>>>;

/// The URL, headers and body of each request, once recording has begun.
type Recording = Arc<Mutex<Option<Vec<u8>>>>;

/// What happens to the bodies of requests.
#[derive(Clone, Copy, Default)]
pub struct Line {
    /// Larger ones are answered with 413, as nginx does.
    pub body_bytes_max: Option<usize>,
    /// Only so much of a part of a file arrives, and the sender gets 502.
    pub cut_after_bytes: Option<usize>,
}

pub struct Proxy {
    url: String,
    /// Address of the service behind it.
    to: String,
    answers: Answers,
    line: Arc<Mutex<Line>>,
    recording: Recording,
}

impl Proxy {
    /// Starts it; the service has to listen behind it.
    pub fn lay() -> Self {
        let near = TcpListener::bind("127.0.0.1:0").unwrap();
        let far = TcpListener::bind("127.0.0.1:0").unwrap();
        let (url, to) =
            (format!("http://{}", near.local_addr().unwrap()), far.local_addr().unwrap());
        drop(far);
        near.set_nonblocking(true).unwrap();
        let answers = Answers::default();
        let (shared, behind) = (Arc::clone(&answers), format!("http://{to}"));
        let line = Arc::new(Mutex::new(Line::default()));
        let set = Arc::clone(&line);
        let recording = Recording::default();
        let recorder = Arc::clone(&recording);
        thread::spawn(move || {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
            runtime.unwrap().block_on(async move {
                let near = tokio::net::TcpListener::from_std(near).unwrap();
                let client = reqwest::Client::builder()
                    .redirect(reqwest::redirect::Policy::none())
                    .build()
                    .unwrap();
                let pass = move |request| {
                    pass(
                        client.clone(),
                        behind.clone(),
                        (shared.clone(), *set.lock().unwrap()),
                        recorder.clone(),
                        request,
                    )
                };
                axum::serve(near, Router::new().fallback(pass)).await.unwrap();
            });
        });
        Self { url, to: to.to_string(), answers, line, recording }
    }

    pub fn record(&self) {
        *self.recording.lock().unwrap() = Some(Vec::new());
    }

    pub fn recorded(&self) -> Vec<u8> {
        self.recording.lock().unwrap().clone().expect("a recording")
    }

    pub fn set(&self, line: Line) {
        *self.line.lock().unwrap() = line;
    }

    /// What the service must be started with.
    pub fn settings(&self) -> [&str; 4] {
        ["--listen", &self.to, "--public-url", &self.url]
    }

    /// From now on, answers so to every path that ends like this.
    pub fn replace(&self, path: &'static str, answer: Answer) {
        self.answers.lock().unwrap().insert(path, answer);
    }
}

async fn pass(
    client: reqwest::Client,
    to: String,
    (answers, line): (Answers, Line),
    recording: Recording,
    request: Request,
) -> Response {
    let (mut parts, body) = request.into_parts();
    let answers = answers.lock().unwrap().clone();
    let ends = |end: &&str| parts.uri.path().ends_with(*end);
    let answer = answers.iter().find(|(end, _)| ends(end)).map_or(&Answer::Honest, |(_, a)| a);
    let mut body = to_bytes(body, BODY_BYTES_MAX).await.unwrap();
    if let Some(recorded) = &mut *recording.lock().unwrap() {
        recorded.extend(format!("{} {:?}\n", parts.uri, parts.headers).bytes().chain(body.clone()));
    }
    let failing = |status: u16| Response::builder().status(status).body("<html>".into()).unwrap();
    if line.body_bytes_max.is_some_and(|most| body.len() > most) {
        return failing(413);
    }
    let cut = line.cut_after_bytes.filter(|bytes| parts.method == "PATCH" && body.len() > *bytes);
    if let Some(bytes) = cut {
        body.truncate(bytes);
        parts.headers.insert("upload-complete", "?0".parse().unwrap());
    }
    // The body is sent on with its own length.
    parts.headers.remove("content-length");
    parts.headers.remove("transfer-encoding");
    let sent = client
        .request(parts.method, format!("{to}{}", parts.uri))
        .headers(parts.headers)
        .body(body)
        .send();
    let received = sent.await.unwrap();
    if cut.is_some() {
        return failing(502);
    }
    let mut response = Response::builder().status(received.status());
    for (name, value) in received.headers() {
        if name != "content-length" && name != "transfer-encoding" {
            response = response.header(name, value);
        }
    }
    let honest = received.bytes().await.unwrap();
    let bytes = match answer {
        Answer::Honest => honest.to_vec(),
        Answer::Lost => return failing(502),
        Answer::Fixed(bytes) => bytes.clone(),
        Answer::Unproven => {
            let unproven = |bytes: &[u8]| match SignedStatement::parse(bytes).unwrap() {
                (_, attached) if attached.payload.is_some() => bytes.to_vec(),
                (statement, _) => Attachments::default().encode(&statement).unwrap(),
            };
            let statements =
                attestry_proof::cose::statement::split_statements(&honest, 100).unwrap();
            statements.into_iter().flat_map(unproven).collect()
        }
    };
    response.body(Body::from(bytes)).unwrap()
}
