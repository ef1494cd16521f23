//! Pages, styles and scripts go out compressed (RFC 9110 §8.4.1.3).

use std::io::Write as _;

use axum::http::{HeaderMap, header};
use flate2::{Compression, write::GzEncoder};

/// Whether the client accepts a content coding.
pub(super) fn is_accepted(headers: &HeaderMap, coding: &str) -> bool {
    let accepts = headers.get(header::ACCEPT_ENCODING).and_then(|value| value.to_str().ok());
    let mut codings =
        accepts.unwrap_or_default().split(',').map(|it| it.split_once(';').unwrap_or((it, "")));
    let is_refused =
        |weight: &str| weight.trim().strip_prefix("q=").is_some_and(|q| q.parse() == Ok(0.0));
    codings.any(|(name, weight)| name.trim() == coding && !is_refused(weight))
}

/// Whether a page may be compressed too. Its length then tells whether words in the address are also among its secrets
/// (BREACH), so not where another site can have chosen the address (Fetch Metadata §2.3).
pub(super) fn is_safe_for_page(headers: &HeaderMap) -> bool {
    let site = headers.get("sec-fetch-site");
    is_accepted(headers, "gzip") && site.is_some_and(|site| site == "same-origin" || site == "none")
}

pub(super) fn gzip(text: &str, level: Compression) -> Vec<u8> {
    let mut packer = GzEncoder::new(Vec::new(), level);
    // Writing into memory does not fail.
    let _written = packer.write_all(text.as_bytes());
    packer.finish().unwrap_or_default()
}

pub(super) fn brotli(bytes: &[u8]) -> Vec<u8> {
    const LARGE_BYTES: usize = 39 << 10;
    let pack = |quality| {
        // The window of 256 KiB holds any asset.
        let mut packer = brotli::CompressorWriter::new(Vec::new(), 4096, quality, 18);
        // Writing into memory does not fail.
        let _written = packer.write_all(bytes);
        packer.into_inner()
    };
    // The next quality saves 5% and takes ten times as long, which only the largest assets are worth.
    Some(pack(9)).filter(|it| it.len() < LARGE_BYTES).unwrap_or_else(|| pack(10))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pages_are_compressed_for_whoever_asks_by_themselves() {
        for (accepts, site, expected) in [
            ("br, gzip", Some("same-origin"), true),
            ("gzip;q=0.5", Some("none"), true),
            ("gzip; q=0, br", Some("none"), false),
            ("br", Some("none"), false),
            ("gzip", Some("same-site"), false),
            ("gzip", Some("cross-site"), false),
            ("gzip", None, false),
        ] {
            let mut headers = HeaderMap::new();
            headers.insert(header::ACCEPT_ENCODING, accepts.parse().unwrap());
            if let Some(site) = site {
                headers.insert("sec-fetch-site", site.parse().unwrap());
            }
            assert_eq!(is_safe_for_page(&headers), expected, "{accepts} {site:?}");
        }
    }
}
