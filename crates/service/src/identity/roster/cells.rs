//! The values in a list's cells, without what mail programs and spreadsheets put around them.

/// Text with single spaces, and without invisible characters.
pub(crate) fn tidy(cell: &str) -> String {
    let visible = cell.replace(['\u{200b}', '\u{200e}', '\u{200f}', '\u{2060}', '\u{feff}'], "");
    let text = visible.split_whitespace().collect::<Vec<_>>().join(" ");
    // Exports write `="007"` to keep leading zeros.
    match text.strip_prefix("=\"").and_then(|rest| rest.strip_suffix('"')) {
        Some(value) => value.to_owned(),
        None => text,
    }
}

/// The name, which may be empty, and the address in `Name <address>`, `mailto:address` or a bare address.
pub(crate) fn mailbox(cell: &str) -> (String, String) {
    let cell = tidy(cell);
    let cell = cell.trim_end_matches([';', ',', ' ']);
    let (name, address) = match cell.strip_suffix('>').and_then(|rest| rest.split_once('<')) {
        Some((name, address)) => (name.trim().trim_matches(['"', '\'']), address.trim()),
        None => ("", cell),
    };
    let address = match address.split_at_checked("mailto:".len()) {
        Some((scheme, rest)) if scheme.eq_ignore_ascii_case("mailto:") => {
            rest.split('?').next().unwrap_or(rest).replace("%40", "@")
        }
        _ => address.trim_matches('\'').to_owned(),
    };
    // Outlook repeats the address in place of a name. Any other address there makes two.
    match name {
        _ if !name.contains('@') => (name.to_owned(), address),
        _ if name.eq_ignore_ascii_case(&address) => (String::new(), address),
        _ => (String::new(), cell.to_owned()),
    }
}

/// An ID as it was entered: `1001.0` is `1001`.
pub(crate) fn external_id(cell: &str) -> Option<String> {
    let id = tidy(cell);
    let id = id.strip_prefix('\'').unwrap_or(&id);
    let id = match id.split_once(['.', ',']) {
        Some((whole, "0" | "00")) if is_digits(whole) => whole,
        _ => id,
    };
    (!id.is_empty()).then(|| id.to_owned())
}

/// Whether an ID is in the form `1.23457E+11`, in which spreadsheets export long numbers.
pub(crate) fn is_rounded(id: &str) -> bool {
    id.split_once("E+").or_else(|| id.split_once("e+")).is_some_and(|(mantissa, exponent)| {
        is_digits(&mantissa.replacen(['.', ','], "", 1)) && is_digits(exponent)
    })
}

fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}
