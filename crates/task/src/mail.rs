//! Parses an e-mail within a limit on nesting.
//!
//! The parser's tree is copied and freed recursively, so deeply nested messages would overflow the stack.

use mail_parser::{
    HeaderName, Message, MessageParser, MessagePart, PartType,
    decoders::{base64::base64_decode, quoted_printable::quoted_printable_decode},
};

/// Most messages inside each other.
const DEPTH_MAX: usize = 64;
/// Most content types that can begin a nested message. Each level takes about a kilobyte to measure.
const CONTAINERS_MAX: usize = 50_000;
/// The parser decodes this many encoded messages inside each other.
const ENCODINGS_MAX: usize = 3;

/// Why there is no message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MailError {
    /// The bytes have no headers.
    NotMail,
    /// Its messages are nested too deeply.
    TooDeep,
}

/// Parses a message with everything in it.
///
/// # Errors
/// See [`MailError`].
pub fn parse(bytes: &[u8]) -> Result<Message<'_>, MailError> {
    if !is_shallow(bytes, DEPTH_MAX, ENCODINGS_MAX) {
        return Err(MailError::TooDeep);
    }
    MessageParser::default().parse(bytes).ok_or(MailError::NotMail)
}

/// Measures with a parser that decodes nothing, and so never recurses, and takes its tree apart level by level.
fn is_shallow(bytes: &[u8], depth_max: usize, encodings: usize) -> bool {
    match containers(bytes) {
        0 => return true,
        1..=CONTAINERS_MAX => {}
        _ => return false,
    }
    // Read as a date, an encoding is unknown to the parser, but the header keeps its position.
    let parser = MessageParser::new()
        .header_content_type(HeaderName::ContentType)
        .header_date(HeaderName::ContentTransferEncoding);
    let (mut left, mut fits) = (Vec::from_iter(parser.parse(bytes).map(|it| (it, 0))), true);
    while let Some((message, depth)) = left.pop() {
        fits &= depth <= depth_max;
        for part in message.parts {
            if fits
                && encodings > 0
                && let Some(inner) = encoded_message(bytes, &part)
            {
                fits = is_shallow(&inner, depth_max - depth, encodings - 1);
            }
            if let PartType::Message(inner) = part.body {
                left.push((inner, depth + 1));
            }
        }
    }
    fits
}

/// How often the bytes name a type that holds messages.
fn containers(bytes: &[u8]) -> usize {
    let begins = |rest: &[u8], word: &[u8]| {
        rest.get(..word.len()).is_some_and(|it| it.eq_ignore_ascii_case(word))
    };
    let subtypes = bytes.split(|byte| *byte == b'/').skip(1).map(<[u8]>::trim_ascii_start);
    subtypes
        .filter(|rest| [b"rfc822", b"global", b"digest"].iter().any(|word| begins(rest, *word)))
        .count()
}

/// The content of a part that holds a message in Base64 or quoted-printable.
fn encoded_message(bytes: &[u8], part: &MessagePart<'_>) -> Option<Vec<u8>> {
    // Without decoding, the parser takes such a message for one without headers, or for broken text.
    if !matches!(part.body, PartType::Message(_)) && !part.is_encoding_problem {
        return None;
    }
    let range = |start: u32, end: u32| bytes.get(start as usize..end as usize);
    let header =
        part.headers.iter().rev().find(|it| it.name == HeaderName::ContentTransferEncoding)?;
    let body = range(part.offset_body, part.offset_end)?;
    match range(header.offset_start, header.offset_end)?
        .trim_ascii()
        .to_ascii_lowercase()
        .as_slice()
    {
        b"base64" => base64_decode(body.split(|byte| *byte == b'-').next()?),
        b"quoted-printable" => quoted_printable_decode(body).or_else(|| Some(body.to_vec())),
        _ => None,
    }
}
