//! The text of a header or footer, apart from its formatting codes (ISO/IEC 29500-1 §18.3.1.39).

/// Elements that hold a header or footer.
pub const ELEMENTS: [&str; 6] =
    ["oddHeader", "oddFooter", "evenHeader", "evenFooter", "firstHeader", "firstFooter"];

/// Splits a header into pairs of code and text. Literal text has no code, a font change has no text, and a section or
/// field reads as a line break.
pub fn pieces(mut header: &str) -> Vec<(&str, &str)> {
    let mut pieces = Vec::new();
    while !header.is_empty() {
        let Some(rest) = header.strip_prefix('&') else {
            let (text, rest) = header.split_at(header.find('&').unwrap_or(header.len()));
            pieces.push(("", text));
            header = rest;
            continue;
        };
        let (length, text) = match rest.chars().next() {
            Some('&') => {
                pieces.push(("", "&"));
                header = &rest[1..];
                continue;
            }
            Some('"') => (rest[1..].find('"').map_or(rest.len(), |end| end + 2), ""),
            Some('0'..='9') => (rest.bytes().take_while(u8::is_ascii_digit).count(), ""),
            Some('K') if rest.is_char_boundary(7) => (7, ""),
            Some('B' | 'I' | 'U' | 'E' | 'S' | 'X' | 'Y' | 'O' | 'H') => (1, ""),
            other => (other.map_or(0, char::len_utf8), "\n"),
        };
        let (code, rest) = header.split_at(1 + length);
        pieces.push((code, text));
        header = rest;
    }
    pieces
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn codes_do_not_run_into_words() {
        let header = "&L&\"Arial,Bold\"&12Quill&KFF0000mere && Co&RPage &P&";
        let text: String = pieces(header).into_iter().map(|(_, text)| text).collect();
        assert_eq!(text, "\nQuillmere & Co\nPage \n\n");
    }
}
