//! What the reader of an Outlook message sees ([MS-OXMSG]), for callers that write it in another format.

use chrono::DateTime;

use super::compound::Compound;
use super::le::{code_page, u16_at, u32_at, utf16};
use super::msg_code_page::{INTERNET_CODE_PAGE, RTF_BODY, decode_html, of_texts};
use super::msg_properties::PROPERTIES;
use super::msg_rtf::unpacked;
use crate::limits::Budget;
use crate::read::rtf::encapsulated;
use crate::report::Reason;

/// Seconds from 1601, where Windows counts from, to 1970.
const EPOCH_SECONDS: i64 = 11_644_473_600;

pub struct Mailbox {
    pub name: String,
    /// Empty if the message has only an Exchange address.
    pub address: String,
}

#[derive(Default)]
pub struct Message {
    /// Whether it is an appointment, a contact or a task, whose fields an e-mail lacks.
    pub has_fields: bool,
    pub from: Option<Mailbox>,
    pub to: Vec<Mailbox>,
    pub cc: Vec<Mailbox>,
    pub subject: String,
    /// As RFC 5322 writes it.
    pub date: Option<String>,
    pub text: Option<String>,
    pub html: Option<String>,
    /// Read only if there is no other body.
    pub rtf: Option<Vec<u8>>,
    pub attachments: Vec<Attachment>,
}

pub struct Attachment {
    pub name: String,
    pub media_type: Option<String>,
    pub content_id: Option<String>,
    pub content: Content,
}

pub enum Content {
    File(Vec<u8>),
    Message(Box<Message>),
    /// A link to a file, or an embedded object.
    Other,
}

/// A message, a recipient or an attachment.
struct Storage<'f> {
    file: &'f Compound<'f>,
    at: usize,
    budget: &'f mut Budget,
    /// The stream of fixed-length properties.
    fixed: Vec<u8>,
    code_page: Option<u32>,
}

impl Message {
    /// `None` if the file is no message.
    ///
    /// # Errors
    /// It is damaged, encrypted or past a limit, or [`Reason::UnknownLetters`] if nothing tells its code page.
    pub fn read(bytes: &[u8], budget: &mut Budget) -> Result<Option<Self>, Reason> {
        let file = Compound::open(bytes).filter(|file| file.find(0, PROPERTIES).is_some());
        file.map(|file| Storage::open(&file, 0, budget, None)?.message(1)).transpose()
    }
}

impl<'f> Storage<'f> {
    fn open(
        file: &'f Compound<'f>,
        at: usize,
        budget: &'f mut Budget,
        code_page: Option<u32>,
    ) -> Result<Self, Reason> {
        let mut storage = Self { file, at, budget, fixed: Vec::new(), code_page };
        storage.fixed = storage.stream(PROPERTIES)?.ok_or(Reason::Broken)?;
        let rtf = file.find(at, RTF_BODY).and_then(|it| Some(file.content(file.entry(it)?).0));
        storage.code_page = of_texts(|id| storage.number(id), rtf.as_deref()).or(code_page);
        Ok(storage)
    }

    fn inner(&mut self, at: usize) -> Result<Storage<'_>, Reason> {
        Storage::open(self.file, at, self.budget, self.code_page)
    }

    fn stream(&mut self, name: &str) -> Result<Option<Vec<u8>>, Reason> {
        let entry = self.file.find(self.at, name).and_then(|at| self.file.entry(at));
        let Some((content, is_whole)) = entry.map(|it| self.file.content(it)) else {
            return Ok(None);
        };
        self.budget.entry()?;
        let content = self.budget.unpack(content.as_slice(), content.len() as u64)?;
        if is_whole { Ok(Some(content)) } else { Err(Reason::Broken) }
    }

    /// The eight bytes of a fixed-length property. Entries have 16 bytes, and end with the stream.
    fn value(&self, id: u16, kind: u16) -> Option<&[u8]> {
        let is_wanted =
            |entry: &&[u8]| (u16_at(entry, 0), u16_at(entry, 2)) == (Some(kind), Some(id));
        self.fixed.rchunks_exact(16).find(is_wanted).map(|entry| &entry[8..])
    }

    fn number(&self, id: u16) -> Option<u32> {
        u32_at(self.value(id, 0x03)?, 0)
    }

    fn date(&self, id: u16) -> Option<String> {
        let ticks = i64::from_le_bytes(self.value(id, 0x40)?.try_into().ok()?);
        let seconds =
            Some(ticks / 10_000_000 - EPOCH_SECONDS).filter(|it| (0..1 << 35).contains(it))?;
        Some(DateTime::from_timestamp(seconds, 0)?.to_rfc2822())
    }

    /// The first of these properties that has text.
    fn text(&mut self, ids: &[u16]) -> Result<Option<String>, Reason> {
        for id in ids {
            let text = match self.stream(&format!("__substg1.0_{id:04X}001F"))? {
                Some(wide) => utf16(&wide),
                None => {
                    let bytes =
                        self.stream(&format!("__substg1.0_{id:04X}001E"))?.unwrap_or_default();
                    let page = self.code_page.or(bytes.is_ascii().then_some(1252));
                    code_page(&bytes, page.ok_or(Reason::UnknownLetters)?)
                }
            };
            if !text.trim_matches(['\0', ' ']).is_empty() {
                return Ok(Some(text.trim_matches('\0').to_owned()));
            }
        }
        Ok(None)
    }

    fn mailbox(&mut self, names: &[u16], addresses: &[u16]) -> Result<Option<Mailbox>, Reason> {
        let address = self.text(addresses)?.filter(|it| it.contains('@') && !it.starts_with('/'));
        let name = self.text(names)?.filter(|name| Some(name) != address.as_ref());
        let is_known = name.is_some() || address.is_some();
        Ok(is_known.then(|| Mailbox {
            name: name.unwrap_or_default(),
            address: address.unwrap_or_default(),
        }))
    }

    fn children(&self, prefix: &str) -> Vec<usize> {
        let named = self
            .file
            .children(self.at)
            .iter()
            .filter_map(|at| Some((&self.file.entry(*at)?.name, *at)));
        let mut own = Vec::from_iter(named.filter(|(name, _)| name.starts_with(prefix)));
        own.sort_unstable();
        own.into_iter().map(|(_, at)| at).collect()
    }

    fn message(&mut self, depth: u32) -> Result<Message, Reason> {
        if depth > self.budget.limits().depth_max {
            return Err(Reason::TooDeep);
        }
        let class = self.text(&[0x001a])?.unwrap_or_default().to_lowercase();
        let mut message = Message {
            has_fields: [
                "ipm.appointment",
                "ipm.schedule",
                "ipm.contact",
                "ipm.distlist",
                "ipm.task",
            ]
            .iter()
            .any(|it| class.starts_with(it)),
            from: self.mailbox(&[0x0042, 0x0c1a], &[0x5d02, 0x5d01, 0x0065, 0x0c1f])?,
            subject: self.text(&[0x0037])?.unwrap_or_default(),
            date: self.date(0x0039).or_else(|| self.date(0x0e06)),
            text: self.text(&[0x1000])?,
            html: self.html()?,
            ..Message::default()
        };
        if message.html.is_none()
            && let Some(packed) = self.stream(RTF_BODY)?
        {
            match unpacked(&packed).filter(|(_, is_whole)| *is_whole) {
                Some((rtf, _)) => {
                    self.budget.spend(rtf.len() as u64, packed.len() as u64)?;
                    message.html = encapsulated::html(&rtf);
                    message.rtf =
                        Some(rtf).filter(|_| message.html.is_none() && message.text.is_none());
                }
                None if message.text.is_none() => return Err(Reason::Broken),
                None => {}
            }
        }
        let (recipients, attachments) =
            (self.children("__recip_version1.0_"), self.children("__attach_version1.0_"));
        let promised = |at: usize| u32_at(&self.fixed, at).unwrap_or(0) as usize;
        if recipients.len() < promised(16) || attachments.len() < promised(20) {
            return Err(Reason::Broken);
        }
        for at in recipients {
            let mut recipient = self.inner(at)?;
            let mailbox = recipient.mailbox(&[0x3001], &[0x39fe, 0x3003])?;
            match recipient.number(0x0c15).unwrap_or(1) & 0xf {
                1 => message.to.extend(mailbox),
                2 => message.cc.extend(mailbox),
                _ => {}
            }
        }
        for at in attachments {
            message.attachments.push(self.inner(at)?.attachment(depth)?);
        }
        Ok(message)
    }

    fn html(&mut self) -> Result<Option<String>, Reason> {
        let Some(bytes) = self.stream("__substg1.0_10130102")? else { return self.text(&[0x1013]) };
        Ok(Some(decode_html(&bytes, self.number(INTERNET_CODE_PAGE))))
    }

    fn attachment(&mut self, depth: u32) -> Result<Attachment, Reason> {
        let media_type = self.text(&[0x370e])?.map(|it| it.to_ascii_lowercase());
        if media_type.as_ref().is_some_and(|it| {
            ["pkcs7-mime", "pgp-encrypted", "rpmsg"].iter().any(|kind| it.contains(kind))
        }) {
            return Err(Reason::Encrypted);
        }
        let inner = self.file.find(self.at, "__substg1.0_3701000D");
        let content = match inner.filter(|at| self.file.find(*at, PROPERTIES).is_some()) {
            Some(at) => Content::Message(Box::new(self.inner(at)?.message(depth + 1)?)),
            None => self.stream("__substg1.0_37010102")?.map_or(Content::Other, Content::File),
        };
        let name = self.text(&[0x3707, 0x3704, 0x3001])?.unwrap_or_else(|| "attachment".to_owned());
        Ok(Attachment { name, media_type, content_id: self.text(&[0x3712])?, content })
    }
}
