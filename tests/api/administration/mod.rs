//! Running a program at scale: invitations in bulk, the dashboard, the review queue and e-mail to members.

mod invitations;
mod mail;
mod queue;

use std::sync::Arc;

use reqwest::Method;
use serde_json::{Value, json};

use crate::api::{
    sessions::Browser,
    support::{Answer, MailServer, Member, Server, courier},
};

/// Gives a running service a mail server.
async fn with_mail(server: &Server) -> MailServer {
    let post = MailServer::start().await;
    let (service, courier) = (Arc::downgrade(&server.service), Some(courier(post.port)));
    tokio::spawn(attestry_service::jobs::keep_sending(service, courier));
    while !server.service.notifications.can_send() {
        tokio::task::yield_now().await;
    }
    post
}

/// The recipient, subject and body of the next e-mail.
async fn next_mail(post: &mut MailServer) -> [String; 3] {
    loop {
        let mail = post.next().await;
        if mail["body"].is_string() {
            let parts = [&mail["to"][0], &mail["headers"]["subject"], &mail["body"]];
            return parts.map(|part| part.as_str().unwrap().to_owned());
        }
    }
}

/// Sends a list of contractors to the program "pilot".
async fn batch(server: &Server, by: &Member, mode: &str, people: &Value) -> Answer {
    let body =
        json!({ "program": "pilot", "roles": ["contractor"], "mode": mode, "people": people });
    server.post("/api/v1/invitations/batch").json(&body).by(by).send().await
}

async fn page(server: &Server, browser: &Browser, path: &str) -> String {
    String::from_utf8(browser.get(server, path).send().await.status(200).body).unwrap()
}

async fn submit(server: &Server, browser: &Browser, path: &str, fields: &str) -> Answer {
    let call = browser.call(server, Method::POST, path);
    let form = format!("csrf_token={}&{fields}", browser.csrf);
    call.header("content-type", "application/x-www-form-urlencoded").body(form).send().await
}

/// The text of the table with this ID: one line for each row, without the header.
fn rows(page: &str, id: &str) -> Vec<String> {
    let Some((_, table)) = page.split_once(&format!("id=\"{id}\">")) else { return Vec::new() };
    let table = table.split("</table>").next().unwrap();
    let text = |row: &str| {
        let texts = row.split('<').map(|part| part.split_once('>').map_or(part, |(_, text)| text));
        texts.flat_map(str::split_whitespace).collect::<Vec<_>>().join(" ")
    };
    table.split("<tr>").skip(2).map(text).collect()
}
