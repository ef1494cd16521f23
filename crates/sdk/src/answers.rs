//! The answers file: the answers of the interview, in TOML, as docs/samples/answers.example.toml
//! explains them.

use std::{fs::File, io::Read as _, ops::Range, path::Path};

use attestry_client::failure::Failure;
use toml::{
    Spanned,
    de::{DeTable, DeValue},
};

pub use attestry_drafting::interview::Answers;

/// Size limit of an answers file.
pub const MAX_ANSWERS_BYTES: usize = 1 << 20;

/// Why an answers file is invalid.
#[derive(Debug, thiserror::Error)]
pub enum FileError {
    /// Too many bytes.
    #[error("the answers file has {found} bytes; shorten it to {limit}")]
    TooLarge {
        /// Bytes found.
        found: usize,
        /// The limit in bytes.
        limit: usize,
    },
    /// Not TOML, or not of the form of docs/samples/answers.example.toml.
    #[error("{0}")]
    Toml(#[from] toml::de::Error),
}

/// Reads the text of an answers file. Dates may be written with or without quotation marks.
///
/// # Errors
/// [`FileError::TooLarge`] or [`FileError::Toml`], which shows the line.
pub fn parse(text: &str) -> Result<Answers, FileError> {
    let (found, limit) = (text.len(), MAX_ANSWERS_BYTES);
    if found > limit {
        return Err(FileError::TooLarge { found, limit });
    }
    let mut dates = Vec::new();
    for value in DeTable::parse(text)?.get_ref().values() {
        bare_dates(value, &mut dates);
    }
    // Quoting them in the text keeps the lines that errors point to.
    dates.sort_unstable_by_key(|date| date.start);
    let mut quoted = text.to_owned();
    for date in dates.into_iter().rev() {
        quoted.insert(date.end, '"');
        quoted.insert(date.start, '"');
    }
    Ok(toml::from_str(&quoted)?)
}

fn bare_dates(value: &Spanned<DeValue<'_>>, dates: &mut Vec<Range<usize>>) {
    match value.get_ref() {
        DeValue::Datetime(_) => dates.push(value.span()),
        DeValue::Array(items) => items.iter().for_each(|item| bare_dates(item, dates)),
        DeValue::Table(table) => table.values().for_each(|item| bare_dates(item, dates)),
        _ => {}
    }
}

/// Reads an answers file.
pub fn read(path: &Path) -> Result<Answers, Failure> {
    let text = read_text(path, MAX_ANSWERS_BYTES)?;
    parse(&text).map_err(|error| {
        let mut message = format!("{}: {error}", path.display());
        // The error quotes its line, in which these look like the plain characters.
        if message.contains(['\u{a0}', '\u{201c}', '\u{201d}', '\u{201e}']) {
            message += "the line contains a no-break space or curly quotation marks; outside a string, \
                 use plain ones";
        }
        Failure::usage(message)
    })
}

/// Reads a text file as editors save it: UTF-8, or UTF-16 with a byte order mark, and with any kind of line ending.
#[doc(hidden)]
pub fn read_text(path: &Path, bytes_max: usize) -> Result<String, Failure> {
    let unusable =
        |error: &dyn std::fmt::Display| Failure::usage(format!("{}: {error}", path.display()));
    let mut bytes = Vec::new();
    File::open(path)
        .and_then(|file| file.take(bytes_max as u64 + 1).read_to_end(&mut bytes))
        .map_err(|error| unusable(&error))?;
    if bytes.len() > bytes_max {
        return Err(unusable(&format!("the file has more than {bytes_max} bytes; shorten it")));
    }
    let utf16 = |unit: fn([u8; 2]) -> u16| {
        let units: Vec<u16> = bytes.as_chunks().0.iter().copied().map(unit).collect();
        String::from_utf16(&units)
            .map_err(|_| unusable(&"the file is not valid UTF-16; save it as UTF-8"))
    };
    let text = match bytes.as_slice() {
        [0xff, 0xfe, ..] => utf16(u16::from_le_bytes)?,
        [0xfe, 0xff, ..] => utf16(u16::from_be_bytes)?,
        _ => std::str::from_utf8(&bytes).map(str::to_owned).map_err(|error| {
            let line = bytes[..error.valid_up_to()].split(|byte| *byte == b'\n').count();
            unusable(&format!("line {line} is not UTF-8; save the file as UTF-8"))
        })?,
    };
    Ok(text.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace('\r', "\n"))
}

#[cfg(test)]
mod tests {
    use super::*;

    const EXAMPLE: &str = include_str!("../../../docs/samples/answers.example.toml");

    fn parse_error(from: &str, to: &str) -> String {
        assert!(EXAMPLE.contains(from), "{from}");
        parse(&EXAMPLE.replacen(from, to, 1)).unwrap_err().to_string()
    }

    #[test]
    fn errors_name_the_invalid_answer() {
        parse(EXAMPLE).unwrap();
        let missing = parse_error("authorship_percent = 100\n", "");
        assert!(missing.contains("authorship_percent"), "{missing}");
        let unknown = parse_error("locale = \"en\"", "locale = \"en\"\nhidden = 1");
        assert!(unknown.contains("hidden"), "{unknown}");
        let typo = parse_error("authorship = \"yes\"", "authorship = \"yess\"");
        assert!(typo.contains("\"exception\""), "{typo}");
    }

    #[test]
    fn bare_dates_and_editor_encodings_are_accepted() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("answers.toml");
        let of = |bytes: &[u8]| {
            std::fs::write(&path, bytes).unwrap();
            read(&path).map(|answers| format!("{answers:?}")).map_err(|error| error.to_string())
        };
        let is_date = |part: &str| part.parse::<chrono::NaiveDate>().is_ok();
        let dates: Vec<&str> = EXAMPLE.split('"').filter(|part| is_date(part)).collect();
        assert!(dates.len() > 3, "{dates:?}");
        let bare = dates
            .iter()
            .fold(EXAMPLE.to_owned(), |text, date| text.replace(&format!("\"{date}\""), date));
        let windows = format!("\u{feff}{}\r\n\r\n", EXAMPLE.replace('\n', "\r\n"));
        let wide: Vec<u8> = windows.encode_utf16().flat_map(u16::to_le_bytes).collect();
        let clean = of(EXAMPLE.as_bytes()).unwrap();
        for saved in [bare.as_bytes(), windows.as_bytes(), &wide] {
            assert_eq!(of(saved).unwrap(), clean);
        }
        assert!(of("locale =\u{a0}\"en\"".as_bytes()).unwrap_err().contains("no-break space"));
        assert!(of(b"# one\n# M\xfcller\n").unwrap_err().contains("line 2 is not UTF-8"));
    }

    #[test]
    fn a_file_that_is_too_large_is_not_read() {
        let (found, limit) = (MAX_ANSWERS_BYTES + 1, MAX_ANSWERS_BYTES);
        let large = parse(&" ".repeat(found));
        assert!(matches!(
            large,
            Err(FileError::TooLarge { found: f, limit: l }) if (f, l) == (found, limit)
        ));
    }
}
