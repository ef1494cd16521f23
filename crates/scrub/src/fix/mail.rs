//! Anonymizes an e-mail (RFC 5322) by writing it again: the headers that a reader sees, the bodies and the
//! attachments. Routing headers, blind copies and signatures are left out.

use attestry_task::mail::{self, MailError};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use mail_parser::{Message, MessagePart, MimeHeaders as _, PartType};

use super::{Effect, Job, text};
use crate::anonymize::Edit;
use crate::finding::{Channel, short_hash};
use crate::kind::Kind;
use crate::read::eml::NESTED_MAX;
use crate::report::Reason;

/// Headers that the copy has, besides those that describe content.
const KEPT: [&str; 7] = ["from", "to", "cc", "reply-to", "subject", "date", "mime-version"];

/// Longest line of a message (RFC 5322 §2.1.1).
const LINE_BYTES_MAX: usize = 998;

/// Whether a file only begins like a message, as a typed memo does. Writing it again would lose and reorder its lines.
pub(super) fn is_memo(path: &[String], bytes: &[u8]) -> bool {
    const TRANSPORT: [&str; 6] =
        ["content-", "mime-version:", "received:", "message-id:", "return-path:", "bcc:"];
    let head = String::from_utf8_lossy(&bytes[..bytes.len().min(64 << 10)]).to_lowercase();
    let mut headers = head.lines().take_while(|line| !line.is_empty());
    path.last().is_none_or(|name| Kind::promised_by(name) != Some(Kind::Eml))
        && !headers
            .any(|line| line.contains("=?") || TRANSPORT.iter().any(|it| line.starts_with(it)))
}

pub(super) fn anonymize(job: &mut Job, path: &[String], bytes: &[u8]) -> Result<Vec<u8>, Reason> {
    let message = mail::parse(bytes).map_err(|error| match error {
        MailError::NotMail => Reason::Broken,
        MailError::TooDeep => Reason::TooDeep,
    })?;
    Ok(Writer { job, path }.message(&message, 0)?.into_bytes())
}

struct Writer<'w> {
    job: &'w mut Job,
    path: &'w [String],
}

impl Writer<'_> {
    fn message(&mut self, message: &Message<'_>, depth: u32) -> Result<String, Reason> {
        let mut out = String::new();
        let lists = [
            ("From", message.from()),
            ("To", message.to()),
            ("Cc", message.cc()),
            ("Reply-To", message.reply_to()),
        ];
        for (name, list) in lists {
            // An unquoted comma splits a display name; the part before it has no address.
            let (mut mailboxes, mut display) = (Vec::new(), Vec::<&str>::new());
            for mailbox in list.iter().flat_map(|it| it.iter()) {
                display.extend(mailbox.name());
                if let Some(address) = mailbox.address() {
                    mailboxes.push(self.mailbox(&std::mem::take(&mut display).join(", "), address));
                }
            }
            if !display.is_empty() {
                mailboxes.push(header_text(&self.job.replace(&display.join(", "))));
            }
            if !mailboxes.is_empty() {
                out += &format!("{name}: {}\r\n", mailboxes.join(",\r\n "));
            }
        }
        // A draft may have no addresses, and its copy must still be recognizable as a message.
        if out.is_empty() {
            out += "To: undisclosed-recipients:;\r\n";
        }
        out += &format!(
            "Subject: {}\r\n",
            header_text(&self.job.replace(message.subject().unwrap_or_default()))
        );
        if let Some(date) = message.date() {
            out += &format!("Date: {}\r\n", date.to_rfc822());
        } else if let Some(typed) = message.header_raw("Date") {
            out += &format!("Date: {}\r\n", header_text(&self.job.replace(typed.trim())));
        }
        out += "MIME-Version: 1.0\r\n";
        let names = message.headers().iter().map(|header| header.name().to_ascii_lowercase());
        let dropped =
            names.filter(|name| !KEPT.contains(&name.as_str()) && !name.starts_with("content-"));
        self.job.removed(self.path, None, Channel::Metadata, dropped.count() as u64);
        let body = self.part(message, message.parts.first().ok_or(Reason::Broken)?, depth)?;
        Ok(out + body.as_deref().unwrap_or("\r\n"))
    }

    /// A display name in which nothing was found is left out, since it may be a name that the scan missed.
    fn mailbox(&mut self, name: &str, address: &str) -> String {
        let (new_name, new_address) = (self.job.replace(name), self.job.replace(address));
        let is_missed = new_name == name && new_address != address;
        let new_address = new_address.replace(|c: char| c.is_control() || "<>[]".contains(c), "");
        match &*new_name {
            _ if is_missed || name.is_empty() => format!("<{new_address}>"),
            name if name.is_ascii() => format!("{} <{new_address}>", quoted(name)),
            name => format!("{} <{new_address}>", header_text(name)),
        }
    }

    /// The headers and body of a part; `None` if it is left out.
    fn part(
        &mut self,
        message: &Message<'_>,
        part: &MessagePart<'_>,
        depth: u32,
    ) -> Result<Option<String>, Reason> {
        if depth > 2 * NESTED_MAX {
            return Err(Reason::TooDeep);
        }
        self.job.budget.entry()?;
        let given =
            part.content_type().and_then(|it| Some(format!("{}/{}", it.ctype(), it.subtype()?)));
        let given = given.filter(|it| it.chars().all(|c| c.is_ascii_graphic() && c != ';'));
        let name = part.attachment_name();
        let inner: Vec<String> =
            self.path.iter().cloned().chain([name.unwrap_or("part").to_owned()]).collect();
        let mut text = |kind: Kind, text: &str| {
            Edit::apply(text, &text::edits(self.job, &inner, kind, text)).into_owned()
        };
        let (media_type, body) = match &part.body {
            PartType::Text(body) => {
                let media_type = given.unwrap_or_else(|| "text/plain".to_owned());
                (media_type + "; charset=utf-8", lines(&text(Kind::Text, body)))
            }
            PartType::Html(body) => {
                ("text/html; charset=utf-8".to_owned(), lines(&text(Kind::Html, body)))
            }
            PartType::Binary(_) | PartType::InlineBinary(_)
                if given.as_ref().is_some_and(|it| it.ends_with("-signature")) =>
            {
                let message = "Its digital signature was removed, since it names the signer.";
                self.job.note(self.path, Effect::Lost, "signature-lost", message);
                return Ok(None);
            }
            PartType::Binary(content) | PartType::InlineBinary(content) => {
                let Some(copy) = self.job.entry(&inner, content)? else { return Ok(None) };
                (given.unwrap_or_else(|| "application/octet-stream".to_owned()), base64(&copy))
            }
            PartType::Message(inner) => {
                ("message/rfc822".to_owned(), format!("\r\n{}", self.message(inner, depth + 1)?))
            }
            PartType::Multipart(children) => {
                let mut parts: Vec<String> = Vec::new();
                for child in children.iter().filter_map(|id| message.parts.get(*id as usize)) {
                    parts.extend(self.part(message, child, depth + 1)?);
                }
                // No part can contain its own hash.
                let boundary = short_hash(
                    b"boundary",
                    &parts.iter().map(String::as_bytes).collect::<Vec<_>>(),
                );
                let media_type = given
                    .filter(|it| it != "multipart/signed")
                    .unwrap_or_else(|| "multipart/mixed".to_owned());
                let parts: String = parts
                    .iter()
                    .flat_map(|part| ["--", boundary.as_str(), "\r\n", part.as_str(), "\r\n"])
                    .collect();
                (
                    format!("{media_type}; boundary=\"{boundary}\""),
                    format!("\r\n{parts}--{boundary}--\r\n"),
                )
            }
        };
        let mut out = format!("Content-Type: {media_type}\r\n");
        if let Some(id) = part.content_id() {
            out += &format!(
                "Content-ID: <{}>\r\n",
                self.job.replace(id).replace(char::is_control, "")
            );
        }
        if let Some(name) = name {
            let is_inline = part.content_disposition().is_some_and(|it| it.is_inline());
            let disposition = if is_inline { "inline" } else { "attachment" };
            out += &format!(
                "Content-Disposition: {disposition}; {}\r\n",
                file_name(&self.job.replace_path(name))
            );
        }
        Ok(Some(out + &body))
    }
}

/// The encoding header, the blank line and the body of a text.
fn lines(text: &str) -> String {
    if text.lines().any(|line| line.len() > LINE_BYTES_MAX) {
        return base64(text.as_bytes());
    }
    let text = text.replace("\r\n", "\n").replace('\n', "\r\n");
    format!("Content-Transfer-Encoding: 8bit\r\n\r\n{text}")
}

/// The same for any bytes.
pub(super) fn base64(bytes: &[u8]) -> String {
    let lines: Vec<String> = bytes.chunks(57).map(|line| STANDARD.encode(line)).collect();
    format!("Content-Transfer-Encoding: base64\r\n\r\n{}\r\n", lines.join("\r\n"))
}

pub(super) fn quoted(text: &str) -> String {
    format!("\"{}\"", text.replace(|c: char| c.is_control() || "\"\\".contains(c), ""))
}

/// Text for a header, as encoded words (RFC 2047) unless it is short and plain.
pub(super) fn header_text(text: &str) -> String {
    if text.len() < LINE_BYTES_MAX / 2 && text.chars().all(|c| c == ' ' || c.is_ascii_graphic()) {
        return text.to_owned();
    }
    let characters: Vec<char> = text.chars().collect();
    let word = |some: &[char]| format!("=?utf-8?B?{}?=", STANDARD.encode(String::from_iter(some)));
    characters.chunks(11).map(word).collect::<Vec<_>>().join("\r\n ")
}

/// The `filename` parameter (RFC 2231).
pub(super) fn file_name(name: &str) -> String {
    if name.is_ascii() {
        return format!("filename={}", quoted(name));
    }
    let escape = |byte: u8| match byte.is_ascii_alphanumeric() || byte == b'.' {
        true => char::from(byte).to_string(),
        false => format!("%{byte:02X}"),
    };
    format!("filename*=utf-8''{}", name.bytes().map(escape).collect::<String>())
}
