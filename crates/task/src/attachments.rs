//! Finds where a prompt refers to files.

use mail_parser::MimeHeaders as _;

use crate::paths::{extension, file_name};

const KINDS: [&str; 16] = [
    "pdf", "doc", "docx", "odt", "xls", "xlsx", "xlsm", "ods", "csv", "ppt", "pptx", "txt", "zip",
    "png", "jpg", "dwg",
];
const WORDS: [&str; 9] = [
    "attached",
    "attachment",
    "attachments",
    "attaching",
    "enclosed",
    "anbei",
    "anhang",
    "beigefügt",
    "beigefügte",
];
const NAMES_MAX: usize = 20;

/// Whether a prompt speaks of an attachment.
#[must_use]
pub fn mentions_attachment(prompt: &str) -> bool {
    prompt.to_lowercase().split(|it: char| !it.is_alphabetic()).any(|word| WORDS.contains(&word))
}

/// File names in a prompt that none of `paths` ends with. Of a name with spaces, only the last word is known.
pub fn missing<'p, 'f>(prompt: &'p str, paths: impl Iterator<Item = &'f str>) -> Vec<&'p str> {
    let words = prompt.split_whitespace().filter(|word| !word.contains("://"));
    let words = words.flat_map(|word| word.split([',', ';', ':', '\\', '/']));
    let names = words.map(|word| word.trim_matches(|it: char| !it.is_alphanumeric()));
    let mut names = Vec::from_iter(
        names.filter(|name| KINDS.contains(&extension(name).as_str())).take(NAMES_MAX),
    );
    names.sort_unstable();
    names.dedup();
    for present in paths.map(|path| file_name(path).to_lowercase()) {
        names.retain(|name| !present.ends_with(&name.to_lowercase()));
    }
    names
}

/// The names of an e-mail's attachments.
#[must_use]
pub fn in_mail(bytes: &[u8]) -> Vec<String> {
    let mail = crate::mail::parse(bytes);
    let attached = mail.iter().flat_map(|mail| mail.attachments());
    attached.map(|part| part.attachment_name().unwrap_or_default().to_owned()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_named_files_that_are_absent_are_missing() {
        let prompt = "Use “Staff List.xlsx”, rates.csv and https://example.org/a.pdf. Deliver a .pdf (v1.2).";
        assert_eq!(missing(prompt, ["reference/staff list.XLSX"].into_iter()), ["rates.csv"]);
        assert!(mentions_attachment("See the Attached list.") && !mentions_attachment(prompt));
    }
}
