//! Anonymizes an Outlook message by writing what its reader sees as an e-mail (RFC 5322), and anonymizing that.

use super::mail::{self, base64, file_name, header_text, quoted};
use super::{Effect, Job};
use crate::finding::Channel;
use crate::read::outlook::{Attachment, Content, Mailbox, Message};
use crate::report::Reason;

/// Most text that is taken from a body in RTF.
const BODY_BYTES_MAX: usize = 16 << 20;

/// `None` if the file is another kind of compound file.
pub(super) fn anonymize(
    job: &mut Job,
    path: &[String],
    bytes: &[u8],
) -> Result<Option<Vec<u8>>, Reason> {
    let message = match Message::read(bytes, &mut job.budget) {
        Err(Reason::UnknownLetters) => {
            let advice = "It does not say which code page its text is in. Save it from Outlook as “Outlook Message Format - Unicode”.";
            job.note(path, Effect::Refused, "unknown-code-page", advice);
            None
        }
        read => read?,
    };
    let Some(message) = message else { return Ok(None) };
    let written = written(job, path, &message, 0);
    let copy = mail::anonymize(job, path, written.as_bytes())?;
    job.converted.extend(path.last().cloned());
    job.removed(path, None, Channel::Metadata, 1);
    let note = "It was saved as an .eml file, without blind copies and Outlook's own properties.";
    job.note(path, Effect::Changed, "converted", note);
    Ok(Some(copy))
}

pub(super) fn name_of_copy(name: &str) -> String {
    let stem = name.rsplit_once('.').filter(|(_, end)| end.eq_ignore_ascii_case("msg"));
    format!("{}.eml", stem.map_or(name, |(stem, _)| stem))
}

fn mailbox(Mailbox { name, address }: &Mailbox) -> String {
    let name = if name.is_ascii() { quoted(name) } else { header_text(name) };
    let address = address.replace(|c: char| c.is_control() || "<>".contains(c), "");
    if address.is_empty() { name } else { format!("{name} <{address}>") }
}

fn written(job: &mut Job, path: &[String], message: &Message, depth: usize) -> String {
    if message.has_fields {
        let note = "It is an appointment, a contact or a task. Its times, places and other fields were left out; save it as a PDF to keep them.";
        job.note(path, Effect::Lost, "fields-lost", note);
    }
    let mut out = String::new();
    for (header, list) in
        [("From", message.from.as_slice()), ("To", &message.to), ("Cc", &message.cc)]
    {
        if !list.is_empty() {
            out += &format!(
                "{header}: {}\r\n",
                Vec::from_iter(list.iter().map(mailbox)).join(",\r\n ")
            );
        }
    }
    out += &format!("Subject: {}\r\nMIME-Version: 1.0\r\n", header_text(&message.subject));
    if let Some(date) = &message.date {
        out += &format!("Date: {date}\r\n");
    }
    let of_rtf =
        || Some(job.reader.as_ref()?.transcribe("", message.rtf.as_ref()?, BODY_BYTES_MAX).body);
    let text = message.text.clone().or_else(|| message.html.is_none().then(of_rtf).flatten());
    let body = |(kind, body): (&str, &Option<String>)| {
        Some(format!(
            "Content-Type: text/{kind}; charset=utf-8\r\n{}",
            base64(body.as_ref()?.as_bytes())
        ))
    };
    let bodies = [("plain", &text), ("html", &message.html)].into_iter().filter_map(body).collect();
    let mut parts = vec![multipart("alternative", bodies, depth)];
    parts.extend(message.attachments.iter().filter_map(|it| attached(job, path, it, depth)));
    out + &multipart("mixed", parts, depth)
}

fn attached(
    job: &mut Job,
    path: &[String],
    attachment: &Attachment,
    depth: usize,
) -> Option<String> {
    let Attachment { name, media_type, content_id, content } = attachment;
    let is_plain =
        |text: &&String| text.chars().all(|c| c.is_ascii_graphic() && !"<>;".contains(c));
    let (media_type, name, body) = match content {
        Content::File(bytes) => {
            // Text would be decoded as UTF-8, whatever its encoding.
            let is_binary = |it: &&String| {
                !["text/", "multipart/", "message/"].iter().any(|kind| it.starts_with(kind))
            };
            let media_type = media_type.as_ref().filter(is_plain).filter(is_binary);
            (
                media_type.map_or("application/octet-stream", String::as_str),
                name.clone(),
                base64(bytes),
            )
        }
        Content::Message(inner) => (
            "message/rfc822",
            name_of_copy(name),
            format!("\r\n{}", written(job, path, inner, depth + 1)),
        ),
        Content::Other => {
            let message = format!(
                "The attachment “{name}” is a link or an embedded object, and was left out."
            );
            job.note(path, Effect::Lost, "attachment-lost", message);
            return None;
        }
    };
    let id = content_id.as_ref().filter(is_plain).map(|id| format!("Content-ID: <{id}>\r\n"));
    let disposition =
        if id.is_some() && media_type.starts_with("image/") { "inline" } else { "attachment" };
    Some(format!(
        "Content-Type: {media_type}\r\n{}Content-Disposition: {disposition}; {}\r\n{body}",
        id.unwrap_or_default(),
        file_name(&name)
    ))
}

/// Bodies are in base64, so none contains a boundary.
fn multipart(kind: &str, mut parts: Vec<String>, depth: usize) -> String {
    if parts.len() < 2 {
        return parts.pop().unwrap_or_else(|| "Content-Type: text/plain\r\n\r\n".to_owned());
    }
    let boundary = format!("=_{kind}_{depth}_");
    let parts: String =
        parts.iter().flat_map(|part| ["--", &boundary, "\r\n", part, "\r\n"]).collect();
    format!(
        "Content-Type: multipart/{kind}; boundary=\"{boundary}\"\r\n\r\n{parts}--{boundary}--\r\n"
    )
}
