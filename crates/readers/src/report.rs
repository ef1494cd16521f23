//! What readers say about a file in a report: its encoding, or why it was not read.

use serde::Serialize;

/// How bytes were taken for text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Encoding {
    /// UTF-8.
    Utf8,
    /// UTF-8 but for a few bytes, which are taken for one character each.
    Mixed,
    /// UTF-16, little-endian.
    Utf16Le,
    /// UTF-16, big-endian.
    Utf16Be,
    /// UTF-32, little-endian.
    Utf32Le,
    /// UTF-32, big-endian.
    Utf32Be,
    /// None of them, so one character a byte; the text may be read wrongly.
    Latin1,
    /// Probably the encoding of this name in the Encoding Standard; the text may be read wrongly.
    Legacy(&'static str),
}

impl Encoding {
    /// Its name in reports.
    #[must_use]
    pub fn name(self) -> String {
        match self {
            Self::Utf8 => "utf8".to_owned(),
            Self::Mixed => "utf8-mixed".to_owned(),
            Self::Utf16Le => "utf16-le".to_owned(),
            Self::Utf16Be => "utf16-be".to_owned(),
            Self::Utf32Le => "utf32-le".to_owned(),
            Self::Utf32Be => "utf32-be".to_owned(),
            Self::Latin1 => "latin1".to_owned(),
            Self::Legacy(name) => name.to_ascii_lowercase().replace('_', "-"),
        }
    }
}

impl Serialize for Encoding {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.name())
    }
}

impl<'de> serde::Deserialize<'de> for Encoding {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let name = String::deserialize(deserializer)?;
        let legacy =
            encoding_rs::Encoding::for_label(name.as_bytes()).map(|it| Self::Legacy(it.name()));
        let known = [
            Self::Utf8,
            Self::Mixed,
            Self::Utf16Le,
            Self::Utf16Be,
            Self::Utf32Le,
            Self::Utf32Be,
            Self::Latin1,
        ];
        let found = known.into_iter().chain(legacy).find(|it| it.name() == name);
        found.ok_or_else(|| serde::de::Error::custom("unknown encoding"))
    }
}

/// Why something was not read.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, serde::Deserialize,
)]
#[serde(rename_all = "kebab-case")]
pub enum Reason {
    /// There is no reader for this kind yet.
    NoReader,
    /// What it is could not be told.
    UnknownKind,
    /// It needs a password.
    Encrypted,
    /// Its structure is broken, or it ends too early.
    Broken,
    /// Its compression is not known.
    UnknownCompression,
    /// Containers are nested too deeply.
    TooDeep,
    /// It is too large when unpacked.
    TooLarge,
    /// It unpacks to far more than it takes: probably a bomb.
    Ratio,
    /// The container has too many entries.
    TooManyEntries,
    /// All unpacked content together is too large.
    TotalTooLarge,
    /// There are more findings than a report holds.
    TooManyFindings,
    /// It has no bytes.
    Empty,
    /// It points to something else and has no content of its own.
    Link,
    /// The system does not let it be read.
    Unreadable,
    /// Its font or code page does not say which letters it has.
    UnknownLetters,
    /// Nobody read the text in its pixels: no engine, no decoder, or the engine failed.
    NoOcr,
}

impl Reason {
    /// Whether there may be something that nobody saw: not in a file without bytes, nor in a link,
    /// whose target is searched like a text.
    #[must_use]
    pub const fn hides_something(self) -> bool {
        !matches!(self, Self::Empty | Self::Link)
    }
}
