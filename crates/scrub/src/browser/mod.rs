//! The operations behind the submit page. The browser module and the service both run them, on the same requests.
//!
//! A request and its response are each a line of JSON, followed by the contents of the files that the line lists.

mod copies;
mod removals;
mod render;
mod second_pass;

use std::io::{self, Cursor};

use serde::{Deserialize, Serialize};
use thiserror::Error;

pub use self::copies::Anonymized;
pub use self::removals::{Removal, is_stand_in, is_stand_in_rule, removals, with_stand_ins};
pub use self::render::{Rendering, Target};
pub use self::second_pass::SecondPass;
use crate::anonymize::PlanError;
pub use crate::view::{Document, Highlights};
use crate::{DenyList, File, Plan, Scanner};

/// A service uses only a module that has the same. Raise the first number when a request or a response changes. The version
/// stays as it is, so that an upgrade alone does not make the service refuse its installed module.
pub const INTERFACE: &str = "attestry-browser-module/6 (0.1.0)";

/// Most bytes of a request's first line, which holds the plan.
pub const HEAD_BYTES_MAX: usize = 16 << 20;

/// Why a request has no response. No message quotes the files.
#[derive(Debug, Error)]
pub enum Error {
    /// It is not a request.
    #[error("the body must be a line of JSON, then the files that it lists")]
    Malformed,
    /// A typed name is too short or too long.
    #[error("each name needs 2 to 128 letters or digits")]
    Name,
    /// The plan cannot be carried out.
    #[error(transparent)]
    Plan(#[from] PlanError),
    /// The caller no longer waits.
    #[error("the request was cancelled")]
    Cancelled,
}

/// Where a file belongs in a submission.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Part {
    Prompt,
    Reference,
    Rubric,
    #[default]
    Deliverable,
}

#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Stage {
    /// The view can be shown before there are copies.
    Plan,
    /// Many decisions add nothing to the plan.
    Copies,
}

/// The first line of a request. It has no `Debug`, so that it cannot be logged.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Head {
    files: Vec<Listed>,
    #[serde(default)]
    title: String,
    /// Client names, as the contractor typed them.
    #[serde(default)]
    names: String,
    /// The employer or client.
    #[serde(default)]
    party: String,
    /// The contractor's name.
    #[serde(default)]
    pub signer: String,
    /// The contractor's decisions so far.
    #[serde(default)]
    pub plan: Plan,
    /// Whether the name model reads the files. It need not if the plan was made for the same files.
    #[serde(default)]
    pub finds_names: bool,
    /// Whether the document view asks. Other callers get text previews, and an invalid row as an error.
    #[serde(default)]
    for_view: bool,
    /// Set to do only one half of anonymizing.
    #[serde(default)]
    only: Option<Stage>,
    /// Whether the file to view is a copy.
    #[serde(default)]
    is_copy: bool,
    /// The images and pages to render. Without any, the file's text is asked for.
    #[serde(default)]
    pub render: Vec<Target>,
    /// What the service found in earlier copies.
    #[serde(default)]
    pub second_pass: Option<SecondPass>,
    /// What the second reader has just quoted.
    #[serde(default)]
    passages: Vec<crate::second_reader::Passage>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Listed {
    #[serde(default)]
    part: Part,
    name: String,
    size: usize,
    /// Whether it is submitted unchanged if it cannot be anonymized.
    #[serde(default)]
    may_stay: bool,
    /// Whether the contractor said that it holds the instructions.
    #[serde(default)]
    is_prompt: bool,
}

/// A request with its files.
pub struct Request<'b> {
    /// Its first line.
    pub head: Head,
    /// Asked before each file is read.
    pub is_cancelled: &'b (dyn Fn() -> bool + Sync),
    files: Vec<(Listed, &'b [u8])>,
}

impl<'b> Request<'b> {
    /// # Errors
    /// [`Error::Malformed`].
    pub fn parse(bytes: &'b [u8]) -> Result<Self, Error> {
        let end = memchr::memchr(b'\n', &bytes[..bytes.len().min(HEAD_BYTES_MAX)]);
        let (line, mut rest) = bytes.split_at(end.ok_or(Error::Malformed)? + 1);
        let mut head: Head = serde_json::from_slice(line).map_err(|_| Error::Malformed)?;
        let mut files = Vec::new();
        for file in std::mem::take(&mut head.files) {
            let content = rest.split_off(..file.size).filter(|_| !file.name.is_empty());
            files.push((file, content.ok_or(Error::Malformed)?));
        }
        rest.is_empty()
            .then_some(Self { head, files, is_cancelled: &|| false })
            .ok_or(Error::Malformed)
    }

    /// Whether it has at most so many files and bytes.
    #[must_use]
    pub fn is_within(&self, files: usize, bytes: usize) -> bool {
        self.files.len() <= files
            && self.files.iter().map(|(it, _)| it.size).sum::<usize>() <= bytes
    }

    /// The name and the content of each file.
    pub fn files(&self) -> impl Iterator<Item = (&str, &'b [u8])> {
        self.files.iter().map(|(file, bytes)| (file.name.as_str(), *bytes))
    }

    /// The typed names, and each of the known ones that is long enough to be a term.
    ///
    /// # Errors
    /// [`Error::Name`].
    pub fn deny_list(&self) -> Result<DenyList, Error> {
        let Head { names, party, signer, .. } = &self.head;
        // A single word may be a role or a nickname, which would replace ordinary text.
        let known = [Some(party), Some(signer).filter(|name| name.contains(' '))];
        let known = known.into_iter().flatten().filter_map(|name| {
            DenyList::parse(name.as_bytes()).or_else(|_| DenyList::new([name.as_str()])).ok()
        });
        let typed = DenyList::parse(names.as_bytes()).map_err(|_| Error::Name)?;
        let lists: Vec<DenyList> = known.chain([typed]).collect();
        DenyList::with_roles(lists.iter().flat_map(DenyList::terms_with_roles).collect())
            .map_err(|_| Error::Name)
    }

    /// The view of its first file.
    ///
    /// # Errors
    /// [`Error`].
    pub fn view(&self, scanner: &Scanner) -> Result<Document, Error> {
        let Some((file, bytes)) = self.files.first() else { return Ok(Document::default()) };
        let plan = &self.head.plan;
        let highlights =
            if self.head.is_copy { Highlights::Copy(plan) } else { Highlights::Original(plan) };
        Ok(scanner.clone().with_deny_list(self.deny_list()?).view(&file.name, bytes, highlights)?)
    }

    /// The images and pages that it asks for.
    ///
    /// # Errors
    /// [`Error::Malformed`].
    pub fn render(&self, scanner: &Scanner) -> Result<Rendering, Error> {
        let (file, bytes) = self.files.first().ok_or(Error::Malformed)?;
        Ok(Rendering::new(scanner, &file.name, bytes, &self.head.render, !self.head.is_copy))
    }

    fn open<'f>(&'f self, name: &str, bytes: &'f [u8]) -> File<'f> {
        let is_cancelled = self.is_cancelled;
        File::opened_by(name, move || {
            if is_cancelled() {
                Err(io::ErrorKind::ConnectionAborted.into())
            } else {
                Ok(Cursor::new(bytes))
            }
        })
    }

    fn open_all(&self) -> Vec<File<'_>> {
        self.files.iter().map(|(file, bytes)| self.open(&file.name, bytes)).collect()
    }
}

/// A line of JSON, followed by files.
pub fn framed<'f>(head: &impl Serialize, files: impl IntoIterator<Item = &'f [u8]>) -> Vec<u8> {
    // All maps have string keys, so this does not fail.
    let mut bytes = serde_json::to_vec(head).unwrap_or_default();
    bytes.push(b'\n');
    files.into_iter().for_each(|file| bytes.extend_from_slice(file));
    bytes
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_body_must_hold_exactly_the_files_that_it_lists() {
        let content = |size: usize| {
            let body =
                framed(&json!({ "files": [{ "name": "a.txt", "size": size }] }), [&b"a\nb"[..]]);
            Request::parse(&body).ok().map(|request| request.files[0].1.to_vec())
        };
        assert_eq!([3, 4, 2].map(content), [Some(b"a\nb".to_vec()), None, None]);
        assert!(Request::parse(b"{}").is_err() && Request::parse(b"{}\n").is_err());
    }

    #[test]
    fn the_employer_is_a_term_unless_its_name_is_too_short() {
        let listed = |names: &str, party: &str| {
            let body = framed(
                &json!({ "files": [], "names": names, "party": party, "signer": "Admin" }),
                [],
            );
            let list = Request::parse(&body).unwrap().deny_list().ok()?;
            Some(list.terms().collect::<Vec<_>>().join("|"))
        };
        assert_eq!(listed("Borealis, Corvid\n", "Acme").unwrap(), "Acme|Borealis|Corvid");
        assert_eq!(listed("", "X").unwrap(), "");
        assert_eq!(listed("X", "Acme"), None);
    }
}
