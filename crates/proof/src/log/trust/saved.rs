//! Policies as editors, shells and mail programs save them.

use super::{MAX_POLICY_BYTES, PolicyError, TrustPolicy};

const UTF8_MARK: &[u8] = b"\xef\xbb\xbf";

impl TrustPolicy {
    /// Reads a policy file that a person may have saved. Unlike [`TrustPolicy::parse`], which holds to the
    /// specification, it accepts a byte order mark, UTF-16, lines that end in CR LF or CR, and a last line without
    /// an end. A file that was cut off lacks its quorum or trusts fewer logs.
    ///
    /// # Errors
    /// See [`PolicyError`].
    pub fn parse_saved(bytes: &[u8]) -> Result<Self, PolicyError> {
        if bytes.len() > MAX_POLICY_BYTES {
            return Self::parse(bytes);
        }
        let decoded = from_utf16(bytes);
        let text = decoded.as_ref().map_or(bytes, String::as_bytes);
        let text = text.strip_prefix(UTF8_MARK).unwrap_or(text);
        let mut plain = Vec::with_capacity(text.len() + 1);
        for (at, octet) in text.iter().enumerate() {
            match octet {
                b'\r' if text.get(at + 1) == Some(&b'\n') => {}
                b'\r' => plain.push(b'\n'),
                _ => plain.push(*octet),
            }
        }
        if !plain.ends_with(b"\n") {
            plain.push(b'\n');
        }
        Self::parse(&plain)
    }
}

/// The text, if it is UTF-16: by its byte order mark, or by the zero byte of its first character.
fn from_utf16(bytes: &[u8]) -> Option<String> {
    let unit: fn([u8; 2]) -> u16 = match bytes {
        [0xff, 0xfe, ..] | [1..=255, 0, ..] => u16::from_le_bytes,
        [0xfe, 0xff, ..] | [0, 1..=255, ..] => u16::from_be_bytes,
        _ => return None,
    };
    let (pairs, []) = bytes.as_chunks::<2>() else { return None };
    char::decode_utf16(pairs.iter().copied().map(unit)).collect::<Result<_, _>>().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    const POLICY: &str = "# Zürich\nlog example.com/foo+530d903a+AekyeRrm56hApGFkyQR4ZCbV54Id2LKaANYcrnKv3U2k\nquorum none\n";

    #[test]
    fn a_policy_is_the_same_however_it_was_saved() {
        let required = TrustPolicy::parse(POLICY.as_bytes()).unwrap();
        for end in ["\n", "\r\n", "\r"] {
            let text = POLICY.replace('\n', end);
            for text in [text.clone(), text.trim_end().to_owned(), format!("\u{feff}{text}")] {
                let units = || text.encode_utf16();
                let little: Vec<u8> = units().flat_map(u16::to_le_bytes).collect();
                let big: Vec<u8> = units().flat_map(u16::to_be_bytes).collect();
                for bytes in [text.as_bytes(), &little, &big] {
                    assert_eq!(
                        TrustPolicy::parse_saved(bytes).as_ref(),
                        Ok(&required),
                        "{bytes:?}"
                    );
                }
            }
        }
    }

    #[test]
    fn a_policy_that_was_cut_off_is_refused() {
        for length in 0..POLICY.len() - 1 {
            assert!(TrustPolicy::parse_saved(&POLICY.as_bytes()[..length]).is_err(), "{length}");
        }
    }
}
