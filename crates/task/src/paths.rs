//! What the path of a request's file says about it.

use serde::Serialize;

const EXTRACTED_FROM: &str = " (extracted from ";
/// Leaves room for the suffix within the 255 bytes of a file name.
const STEM_BYTES_MAX: usize = 200;

/// A top-level folder of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Part {
    /// The instructions.
    Prompt,
    /// Material that came with them.
    Reference,
    /// How a result is graded.
    Rubric,
}

impl Part {
    /// The folder's name.
    #[must_use]
    pub const fn folder(self) -> &'static str {
        match self {
            Self::Prompt => "prompt",
            Self::Reference => "reference",
            Self::Rubric => "rubric",
        }
    }

    /// `None` for a file outside these folders.
    #[must_use]
    pub fn of(path: &str) -> Option<Self> {
        let (folder, _) = path.split_once('/')?;
        [Self::Prompt, Self::Reference, Self::Rubric].into_iter().find(|it| it.folder() == folder)
    }
}

/// A path without the folder of its part.
#[must_use]
pub fn within_part(path: &str) -> &str {
    Part::of(path).map_or(path, |part| &path[part.folder().len() + 1..])
}

/// The last name in a path.
#[must_use]
pub fn file_name(path: &str) -> &str {
    path.rsplit_once('/').map_or(path, |(_, name)| name)
}

/// In lower case; empty if there is none.
#[must_use]
pub fn extension(path: &str) -> String {
    file_name(path).rsplit_once('.').map_or("", |(_, extension)| extension).to_ascii_lowercase()
}

/// Where the text of `source` is stored, such as `prompt/Brief (extracted from docx).txt`. It sorts before its source.
#[must_use]
pub fn extracted_path(part: Part, source: &str, format: &str) -> String {
    let name = file_name(source);
    let folders = within_part(source).strip_suffix(name).unwrap_or_default();
    let (stem, kind) = name.rsplit_once('.').unwrap_or((name, "file"));
    let stem = &stem[..stem.floor_char_boundary(STEM_BYTES_MAX)];
    format!("{}/{folders}{stem}{EXTRACTED_FROM}{kind}).{format}", part.folder())
}

/// Whether a path has the form of [`extracted_path`].
#[must_use]
pub fn is_extracted(path: &str) -> bool {
    matches!(Part::of(path), Some(Part::Prompt | Part::Rubric))
        && file_name(path).contains(EXTRACTED_FROM)
        && (path.ends_with(").txt") || path.ends_with(").json"))
}

/// Whether the file at `path` holds text of `source`. The criteria of all rubric files share one JSON file.
#[must_use]
pub fn is_extracted_from(path: &str, source: &str) -> bool {
    match Part::of(source) {
        Some(Part::Rubric) if path.ends_with(".json") => is_extracted(path),
        part => path == extracted_path(part.unwrap_or(Part::Prompt), source, "txt"),
    }
}
