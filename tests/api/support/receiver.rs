//! Somebody who wants to be called: a server on loopback that answers as it was told.

use std::{
    collections::VecDeque,
    sync::{Arc, Mutex},
};

use axum::{
    Router,
    body::Bytes,
    http::{HeaderMap, StatusCode},
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use hmac::{Hmac, KeyInit as _, Mac as _};
use serde_json::Value;
use sha2::Sha256;
use tokio::{
    net::TcpListener,
    sync::mpsc::{UnboundedReceiver, error::TryRecvError, unbounded_channel},
    task::JoinHandle,
};

use crate::support::TIMEOUT;

/// Ends when dropped.
pub struct Receiver {
    pub url: String,
    calls: UnboundedReceiver<Called>,
    task: JoinHandle<()>,
}

/// A call that came.
pub struct Called {
    headers: HeaderMap,
    body: Bytes,
}

impl Receiver {
    /// Answers with these statuses in turn, then always with 204.
    pub async fn start(answers: &[u16]) -> Self {
        Self::asking_to_wait(answers, 0).await
    }

    /// The same, with `Retry-After` in each answer.
    pub async fn asking_to_wait(answers: &[u16], seconds: u64) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}/hook?for=lab", listener.local_addr().unwrap());
        let (sender, calls) = unbounded_channel();
        let answers = Arc::new(Mutex::new(VecDeque::from(answers.to_vec())));
        let moved = url.clone();
        let answer = move |headers: HeaderMap, body: Bytes| {
            let status = answers.lock().unwrap().pop_front().unwrap_or(204);
            sender.send(Called { headers, body }).unwrap();
            let headers = [("location", moved.clone()), ("retry-after", seconds.to_string())];
            std::future::ready((StatusCode::from_u16(status).unwrap(), headers))
        };
        let router = Router::new().fallback(answer);
        let task = tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
        Self { url, calls, task }
    }

    pub async fn next(&mut self) -> Called {
        let called = tokio::time::timeout(TIMEOUT, self.calls.recv()).await;
        called.expect("a call comes in time").unwrap()
    }

    /// Nothing came since.
    #[track_caller]
    pub fn is_left_alone(&mut self) {
        assert!(matches!(self.calls.try_recv(), Err(TryRecvError::Empty)), "nobody should call");
    }
}

impl Drop for Receiver {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl Called {
    pub fn header(&self, name: &str) -> &str {
        self.headers.get(name).unwrap_or_else(|| panic!("no {name}")).to_str().unwrap()
    }

    /// What it says, if it is signed with this secret as the standard has it.
    pub fn verified(&self, secret: &str) -> Value {
        let key = STANDARD.decode(secret.strip_prefix("whsec_").unwrap()).unwrap();
        let mut mac = Hmac::<Sha256>::new_from_slice(&key).unwrap();
        let (id, at) = (self.header("webhook-id"), self.header("webhook-timestamp"));
        mac.update(format!("{id}.{at}.").as_bytes());
        mac.update(&self.body);
        let signature = format!("v1,{}", STANDARD.encode(mac.finalize().into_bytes()));
        assert_eq!(self.header("webhook-signature"), signature);
        serde_json::from_slice(&self.body).unwrap()
    }
}
