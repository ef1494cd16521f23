//! The messages between the service and a worker.
//!
//! A message is a number of parts, then each part's length and bytes. Numbers have 32 bits, big-endian. The first part is JSON.

use std::io::{self, Read, Write};

use attestry_scrub::{
    Limits,
    browser::Target,
    ocr::{LineWithWords, OcrError},
    recognize::Name,
};
use bytes::Bytes;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};

/// Most bytes of a file in one reply.
pub(crate) const PIECE_BYTES: u64 = 2 << 20;
const PARTS_MAX: u32 = 1_024;
/// Most bytes of a worker's message.
const MESSAGE_BYTES_MAX: u64 = 192 << 20;

/// What the service sends.
#[derive(Serialize, Deserialize)]
pub(crate) enum Order {
    Start(Box<Setup>, Task),
    /// The reply to the call of this number.
    Reply(u64, Reply),
}

/// What a worker sends.
#[derive(Serialize, Deserialize)]
pub(crate) enum Message {
    /// Its first message, once it is confined.
    Ready {
        landlock: bool,
        seccomp: bool,
    },
    Call(u64, Call),
    /// The job's result follows as JSON, and then any files.
    Done,
}

/// How to read, and what.
#[derive(Serialize, Deserialize)]
pub(crate) struct Setup {
    pub(crate) rules: [u8; 32],
    pub(crate) limits: Limits,
    pub(crate) phrase: Option<String>,
    /// The name and version of the OCR engine.
    pub(crate) ocr: Option<String>,
    pub(crate) has_model: bool,
    pub(crate) names: Vec<String>,
}

#[derive(Clone, Serialize, Deserialize)]
pub(crate) enum Task {
    /// Scans files as one unit.
    Scan,
    ScanAndTranscribe {
        bytes_max: usize,
    },
    /// The name model's findings, unmasked.
    Names,
    Transcribe {
        bytes_max: usize,
    },
    /// The text as a recipient reads it.
    ReceivedText {
        bytes_max: usize,
    },
    Preview {
        bytes_max: usize,
    },
    Pixels {
        side_max: u32,
    },
    View {
        stand_ins: Vec<String>,
    },
    Render(Vec<Target>),
    Sheets {
        bytes_max: usize,
    },
    /// The prompt and rubric in a manifest's paths and sizes. The job's files are those at the positions `given`.
    Request {
        listed: Vec<(String, u64)>,
        given: Vec<usize>,
    },
    Attachments,
    Browser {
        operation: BrowserOperation,
        growth_bytes_max: usize,
    },
}

/// What the submit page asks for.
#[derive(Clone, Serialize, Deserialize)]
pub enum BrowserOperation {
    /// Anonymize originals, and replace the signer's name too.
    Copies { signer: String },
    /// Show one file, or render its images and pages, within these limits.
    View(Limits),
    /// Read copies with the OCR engine and the name model.
    SecondPass,
}

#[derive(Serialize, Deserialize)]
pub(crate) enum Call {
    Rules,
    /// The piece of a file that begins at an offset.
    Piece {
        file: usize,
        offset: u64,
    },
    /// The pixels follow.
    Ocr {
        width: u32,
        height: u32,
    },
    Names(String),
    /// Some text was kept from the name model.
    Skipped,
    /// How much of the text the name model has read.
    Coverage,
}

#[derive(Serialize, Deserialize)]
pub(crate) enum Reply {
    /// The names of the files that follow.
    Rules(Vec<String>),
    /// The size of the whole file. The piece follows.
    Piece(u64),
    Ocr(Result<Vec<LineWithWords>, OcrError>),
    /// `None` if the model failed or had no time left.
    Names(Option<Vec<Name>>),
    Noted,
    Coverage(serde_json::Value),
}

pub(crate) fn json(value: &impl Serialize) -> Vec<u8> {
    // These types have only string and number keys, so this does not fail.
    serde_json::to_vec(value).unwrap_or_default()
}

fn nonsense() -> io::Error {
    io::ErrorKind::InvalidData.into()
}

/// The error never quotes the message, which may hold a document's text.
fn split<T: DeserializeOwned>(mut parts: Vec<Vec<u8>>) -> io::Result<(T, Vec<Vec<u8>>)> {
    let head =
        parts.first().and_then(|head| serde_json::from_slice(head).ok()).ok_or_else(nonsense)?;
    parts.remove(0);
    Ok((head, parts))
}

fn number(length: usize) -> io::Result<[u8; 4]> {
    Ok(u32::try_from(length).map_err(|_| nonsense())?.to_be_bytes())
}

pub(crate) fn write_message(
    to: &mut dyn Write,
    message: &Message,
    parts: &[&[u8]],
) -> io::Result<()> {
    to.write_all(&number(parts.len() + 1)?)?;
    for part in [json(message).as_slice()].iter().chain(parts) {
        to.write_all(&number(part.len())?)?;
        to.write_all(part)?;
    }
    to.flush()
}

pub(crate) fn read_order(from: &mut dyn Read) -> io::Result<(Order, Vec<Vec<u8>>)> {
    let next_number = |from: &mut dyn Read| {
        let mut bytes = [0; 4];
        from.read_exact(&mut bytes).map(|()| u32::from_be_bytes(bytes))
    };
    let mut parts = Vec::new();
    for _ in 0..next_number(from)? {
        let mut part = vec![0; next_number(from)? as usize];
        from.read_exact(&mut part)?;
        parts.push(part);
    }
    split(parts)
}

pub(crate) async fn write_order(
    to: &mut (impl AsyncWrite + Unpin),
    order: &Order,
    parts: &[Bytes],
) -> io::Result<()> {
    to.write_all(&number(parts.len() + 1)?).await?;
    for part in [Bytes::from(json(order))].iter().chain(parts) {
        to.write_all(&number(part.len())?).await?;
        to.write_all(part).await?;
    }
    to.flush().await
}

/// Memory grows only with the bytes that arrive, whatever lengths the worker claims.
pub(crate) async fn read_message(
    from: &mut (impl AsyncRead + Unpin),
) -> io::Result<(Message, Vec<Vec<u8>>)> {
    let (count, mut parts, mut room) = (from.read_u32().await?, Vec::new(), MESSAGE_BYTES_MAX);
    if count > PARTS_MAX {
        return Err(nonsense());
    }
    for _ in 0..count {
        let length = u64::from(from.read_u32().await?);
        room = room.checked_sub(length).ok_or(io::ErrorKind::FileTooLarge)?;
        // Pages that are never written take no memory.
        let mut part = Vec::new();
        part.try_reserve_exact(length as usize).map_err(|_| io::ErrorKind::FileTooLarge)?;
        if from.take(length).read_to_end(&mut part).await? as u64 != length {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        parts.push(part);
    }
    split(parts)
}
