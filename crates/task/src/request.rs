//! The prompt and the rubric of a task, as text from the files of its request.
//!
//! The verifier repeats this to check `tasks.jsonl`, so a change in its results is a change of that format.

use mail_parser::PartType;
use mail_parser::decoders::charsets::map::charset_decoder;
use mail_parser::decoders::html::html_to_text;

use crate::paths::{Part, extension, file_name};

/// Most bytes of a prompt, and of each form of a rubric. What does not fit is only listed as a file.
pub const TEXT_BYTES_MAX: usize = 256 << 10;
/// Most bytes of an e-mail with its attachments.
const MAIL_BYTES_MAX: usize = 32 << 20;
/// The prompt of a request without readable text.
pub const SEE_FILES: &str = "Complete the task that the reference files describe.";

const MAIL: &str = "eml";
const JSON: &str = "json";
const TEXTS: [&str; 5] = [MAIL, "txt", "text", "md", "markdown"];
const DOCUMENTS: [&str; 7] = ["docx", "doc", "pdf", "odt", "rtf", "msg", "html"];
/// What the name of a file with the instruction often contains.
const NAMES: [&str; 6] = ["prompt", "request", "task", "brief", "instruction", "assignment"];

/// A request, divided by what a harness does with each part. Paths are those of its manifest.
#[derive(Default)]
pub struct Request<'a> {
    /// The instructions, or [`SEE_FILES`].
    pub prompt: String,
    /// The files that the prompt was read from.
    pub prompt_files: Vec<&'a str>,
    /// What else an agent may see.
    pub reference_files: Vec<&'a str>,
    /// The text of the rubric's text and CSV files.
    pub rubric: Option<String>,
    /// The text of its first JSON file.
    pub rubric_json: Option<String>,
    /// All its files.
    pub rubric_files: Vec<&'a str>,
    /// Whether a file that had to be read is missing or changed.
    pub is_damaged: bool,
}

impl<'a> Request<'a> {
    /// Reads a request, given each file's path and size in manifest order, and a way to get its content by position.
    pub fn read(
        files: &[(&'a str, u64)],
        content: &mut dyn FnMut(usize) -> Option<Vec<u8>>,
    ) -> Self {
        let instruction = unmarked_instruction(files);
        let (mut request, mut prompt) = (Self::default(), None);
        for (at, &(path, size)) in files.iter().enumerate() {
            let (part, kind) = (Part::of(path), extension(path));
            let is_text = TEXTS.contains(&kind.as_str());
            if part == Some(Part::Rubric) {
                request.rubric_files.push(path);
                if is_text || kind == "csv" {
                    let text = request.text_of(&kind, size, || content(at));
                    if let Some(text) = text {
                        append(&mut request.rubric, &text.body);
                    }
                } else if kind == JSON && request.rubric_json.is_none() {
                    request.rubric_json =
                        request.text_of(&kind, size, || content(at)).map(|text| text.body);
                }
                continue;
            }
            let is_prompt = part == Some(Part::Prompt) || instruction == Some(path);
            let text = if is_prompt && is_text {
                request.text_of(&kind, size, || content(at))
            } else {
                None
            };
            let used = text.filter(|text| append(&mut prompt, &text.body));
            if used.is_some() {
                request.prompt_files.push(path);
            }
            if used.is_none_or(|text| text.has_attachments) {
                request.reference_files.push(path);
            }
        }
        request.prompt = prompt.unwrap_or_else(|| SEE_FILES.to_owned());
        request
    }

    /// Whether its instructions are text.
    #[must_use]
    pub fn has_prompt(&self) -> bool {
        self.prompt != SEE_FILES
    }

    /// Whether it has a rubric as text or JSON.
    #[must_use]
    pub const fn has_rubric(&self) -> bool {
        self.rubric.is_some() || self.rubric_json.is_some()
    }

    fn text_of(
        &mut self,
        kind: &str,
        size: u64,
        content: impl FnOnce() -> Option<Vec<u8>>,
    ) -> Option<Text> {
        let is_mail = kind == MAIL;
        let limit = if is_mail { MAIL_BYTES_MAX } else { TEXT_BYTES_MAX };
        let bytes = (size <= limit as u64).then(content)?;
        self.is_damaged |= bytes.is_none();
        Text::of(&bytes?, is_mail)
    }
}

/// Whether [`Request::read`] reads a file of this name by itself.
#[must_use]
pub fn is_text(path: &str) -> bool {
    TEXTS.contains(&extension(path).as_str())
}

/// What it reads in such a file.
#[must_use]
pub fn text_in(path: &str, bytes: &[u8]) -> Option<String> {
    Text::of(bytes, extension(path) == MAIL).map(|text| text.body)
}

/// In a request without a `prompt/` folder, the file that most likely has the instruction.
fn unmarked_instruction<'a>(files: &[(&'a str, u64)]) -> Option<&'a str> {
    let paths = || files.iter().map(|file| file.0);
    if paths().any(|path| Part::of(path) == Some(Part::Prompt)) {
        return None;
    }
    let ranked = paths().filter(|path| Part::of(path).is_none()).filter_map(|path| {
        let (name, kind) = (file_name(path).to_ascii_lowercase(), extension(path));
        let is_text = TEXTS.contains(&kind.as_str());
        let is_likely = kind == MAIL || NAMES.iter().any(|word| name.contains(word));
        let rank = (!is_likely, !is_text, path.matches('/').count(), path);
        (is_text || DOCUMENTS.contains(&kind.as_str())).then_some(rank)
    });
    ranked.min().map(|(.., path)| path)
}

/// Adds a paragraph; returns whether there was room.
fn append(text: &mut Option<String>, more: &str) -> bool {
    match text {
        None => *text = Some(more.to_owned()),
        Some(text) if text.len() + more.len() < TEXT_BYTES_MAX => text.extend(["\n\n", more]),
        Some(_) => return false,
    }
    true
}

/// A text file, or the body of an e-mail.
struct Text {
    body: String,
    has_attachments: bool,
}

impl Text {
    /// `None` if it is empty, too long or binary.
    fn of(bytes: &[u8], is_mail: bool) -> Option<Self> {
        let (body, has_attachments) = if is_mail {
            let bytes = bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes);
            let mail = crate::mail::parse(bytes).ok()?;
            let parts = mail.text_bodies().filter_map(|part| match &part.body {
                PartType::Text(text) => Some(text.to_string()),
                PartType::Html(html) => Some(text_in_html(html)),
                _ => None,
            });
            (parts.collect::<Vec<_>>().join("\n"), mail.attachment_count() > 0)
        } else {
            (decode(bytes)?, false)
        };
        let body = body.trim_start_matches('\u{feff}').replace("\r\n", "\n").trim().to_owned();
        let is_usable = !body.is_empty() && body.len() <= TEXT_BYTES_MAX && !body.contains('\0');
        is_usable.then_some(Self { body, has_attachments })
    }
}

/// One line for each block. The library breaks lines only at a bare `<br>` or `</p>`, and can lose the space after an
/// inline tag, so the markup is reduced to what it handles.
#[must_use]
pub fn text_in_html(html: &str) -> String {
    let mut parts = html.split('<');
    let mut simple = parts.next().unwrap_or_default().to_owned();
    let mut is_in_comment = false;
    for part in parts {
        if is_in_comment || part.starts_with("!--") {
            let after = part.split_once("-->").map(|(_, text)| text);
            is_in_comment = after.is_none();
            simple.push_str(after.unwrap_or_default());
            continue;
        }
        let Some((tag, text)) = part.split_once('>') else {
            simple.extend(["&lt;", part]);
            continue;
        };
        let name = tag.trim_start_matches('/').split(|it: char| it.is_whitespace() || it == '/');
        let name = name.take(1).collect::<String>().to_ascii_lowercase();
        match name.as_str() {
            "head" | "style" | "script" | "template" => {
                simple.extend([if tag.starts_with('/') { "</" } else { "<" }, name.as_str(), ">"]);
            }
            "br" | "p" | "div" | "li" | "tr" | "blockquote" | "pre" | "h1" | "h2" | "h3" | "h4"
            | "h5" | "h6" => simple.push_str("<br>"),
            "td" | "th" => simple.push(' '),
            _ => {}
        }
        simple.push_str(text);
    }
    let text = html_to_text(&simple);
    let lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
    lines.collect::<Vec<_>>().join("\n")
}

/// UTF-16 if it has a byte order mark, else UTF-8 if it is valid, else Windows-1252.
fn decode(bytes: &[u8]) -> Option<String> {
    let charset: &[u8] = match (bytes, std::str::from_utf8(bytes)) {
        (_, Ok(text)) => return Some(text.to_owned()),
        ([0xff, 0xfe, ..], _) => b"utf-16le",
        ([0xfe, 0xff, ..], _) => b"utf-16be",
        _ => b"windows-1252",
    };
    charset_decoder(charset).map(|decode| decode(bytes))
}

#[cfg(test)]
mod tests {
    use super::*;

    const WITH_ATTACHMENT: &[u8] = b"Subject: Rates\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n\
        --b\r\nContent-Type: text/plain; charset=iso-8859-1\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n\
        Pr=FCfen Sie\r\ndie Tarife.\r\n\
        --b\r\nContent-Type: text/csv\r\nContent-Disposition: attachment; filename=a.csv\r\n\r\n1,2\r\n--b--\r\n";

    type Files<'a> = &'a [(&'a str, &'a [u8])];

    /// Prompt, reference files and rubric.
    fn read(files: Files<'_>) -> (String, String, Option<String>) {
        let listed = Vec::from_iter(files.iter().map(|(path, bytes)| (*path, bytes.len() as u64)));
        let request = Request::read(&listed, &mut |at| Some(files[at].1.to_vec()));
        (request.prompt, request.reference_files.join(" "), request.rubric)
    }

    #[test]
    fn a_request_in_folders_keeps_its_rubric_from_the_agent() {
        let found = read(&[
            ("prompt/a.txt", b"One.\n"),
            ("prompt/b.md", b"Two."),
            ("prompt/c.docx", b"PK"),
            ("reference/task.txt", b"Data"),
            ("rubric/grading.md", b"Short?"),
            ("rubric/sheet.xlsx", b"PK"),
        ]);
        let references = "prompt/c.docx reference/task.txt";
        assert_eq!(found, ("One.\n\nTwo.".into(), references.into(), Some("Short?".into())));
    }

    #[test]
    fn an_older_request_gives_the_text_of_its_instruction() {
        let long = vec![b'a'; TEXT_BYTES_MAX + 1];
        let cases: [(Files<'_>, &str, &str); 6] = [
            (
                &[("a.txt", b"Data"), ("m.eml", WITH_ATTACHMENT)],
                "Prüfen Sie\ndie Tarife.",
                "a.txt m.eml",
            ),
            (&[("m.eml", b"Subject: x\nContent-Type: text/html\n\n<b>Do</b> it.")], "Do it.", ""),
            (&[("a.txt", b"Data"), ("old/Brief.MD", b"Do it.")], "Do it.", "a.txt"),
            (&[("cover.txt", b"Do it."), ("task.csv", b"1")], "Do it.", "task.csv"),
            (&[("brief.docx", b"PK"), ("data.txt", b"1")], SEE_FILES, "brief.docx data.txt"),
            (&[("task.txt", &long)], SEE_FILES, "task.txt"),
        ];
        for (files, prompt, references) in cases {
            assert_eq!(read(files), (prompt.into(), references.into(), None));
        }
    }

    #[test]
    fn html_keeps_its_spaces_and_lines() {
        let html = "<style type=\"text/css\">p { x: y }</style><!-- <b>no</b> --><DIV dir=ltr><b>Do</b> it \
            &amp; more:</DIV><ul><li>one</li><li>t<i>w</i>o<br/>three</li></ul>";
        assert_eq!(text_in_html(html), "Do it & more:\none\ntwo\nthree");
    }

    #[test]
    fn text_is_the_same_however_it_was_saved() {
        for bytes in [
            &b"\xef\xbb\xbf\xc3\xa9\r\nb\r\n"[..],
            b"\xe9\r\nb",
            b"\xff\xfe\xe9\0\r\0\n\0b\0",
            b"\xfe\xff\0\xe9\0\n\0b",
        ] {
            assert_eq!(Text::of(bytes, false).unwrap().body, "é\nb");
        }
    }
}
