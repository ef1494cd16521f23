//! The words that Office and OpenDocument use for their own parts, types and built-in styles. A term such as `Footer`
//! is no mention there, and cannot be replaced.

use std::collections::HashSet;
use std::sync::LazyLock;

use crate::finding::{Channel, Location};

/// The field of a finding in the name of a package's part.
pub const PART_NAME: &str = "part name";

/// Folders in which packages keep their images and embedded files.
const FOLDERS: [&str; 7] =
    ["word/", "xl/", "ppt/", "docProps/", "Pictures/", "Thumbnails/", "ObjectReplacements/"];

/// Fields that hold what an author typed.
#[rustfmt::skip]
const FREE_TEXT: [&str; 9] = ["alt", "comment", "descr", "description", "display", "prompt", "text", "title", "tooltip"];

/// Attributes of a sheet's rules whose values are keywords, such as `lessThanOrEqual`.
const KEYWORDS: [&str; 5] = ["errorStyle", "imeMode", "operator", "timePeriod", "type"];

static WORDS: LazyLock<HashSet<&str>> =
    LazyLock::new(|| include_str!("words.txt").split_whitespace().collect());

pub fn is_part_name(name: &str) -> bool {
    FOLDERS.iter().any(|folder| name.starts_with(folder))
}

/// Whether a value is the address of one of the format's own schemas.
pub fn is_schema(value: &str) -> bool {
    ["http://schemas.", "urn:microsoft.com/", "urn:schemas-"].iter().any(|it| value.starts_with(it))
}

/// Whether an attribute's value has nothing but the format's own words, numbers, addresses and IDs.
pub fn is_format_words(value: &str) -> bool {
    let is_own = |word: &str| {
        word.len() < 4
            || word.bytes().all(|it| it.is_ascii_hexdigit())
            || WORDS.contains(word.to_lowercase().as_str())
    };
    // A keyword such as `lessThan` begins in lower case and has no space.
    value.starts_with(|c: char| c.is_ascii_lowercase())
        && !value.contains(' ')
        && value.contains(char::is_uppercase)
        || is_schema(value)
        || value.split(|c: char| !c.is_alphabetic()).all(is_own)
}

/// Whether a match is the format's own vocabulary, in a part's name or in markup.
pub fn is_vocabulary(matched: &str, location: &Location) -> bool {
    // The default number format of a chart.
    if matched == "General"
        && location.part.as_deref().is_some_and(|part| part.contains("/charts/"))
    {
        return true;
    }
    // The year, the version or the maker in the address of a namespace or a type, and the maker in a font's name.
    let field = location.field.as_deref().unwrap_or_default();
    let is_namespace =
        field.starts_with("xmlns") || ["uri", "Type", "ContentType"].contains(&field);
    let is_maker =
        ["microsoft", "microsoft.com", "microsoft-com"].contains(&matched.to_lowercase().as_str());
    if is_maker && field == "typeface"
        || is_namespace
            && (is_maker || matched.len() <= 4 && !matched.contains(char::is_alphabetic))
    {
        return true;
    }
    let is_markup = location.field.as_deref().is_some_and(|field| match location.channel {
        Channel::FileName => field == PART_NAME,
        Channel::OtherPart | Channel::Cache => {
            location.part.is_some() && !FREE_TEXT.contains(&field)
        }
        Channel::Property | Channel::Metadata => {
            matches!(field, "Application" | "Template" | "generator")
        }
        _ => location.sheet.is_some() && location.cell.is_none() && KEYWORDS.contains(&field),
    });
    let mut words =
        matched.split(|c: char| !c.is_alphabetic()).filter(|word| !word.is_empty()).peekable();
    is_markup
        && words.peek().is_some()
        && words.all(|word| WORDS.contains(word.to_lowercase().as_str()))
}
