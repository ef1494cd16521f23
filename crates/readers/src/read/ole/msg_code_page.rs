//! The code pages of an Outlook message: that of its texts, if it is not in Unicode, and that of its HTML.

use super::le::code_page;
use super::msg_rtf::unpacked;
use crate::read::rtf::encapsulated::declared_page;

/// IDs of properties ([MS-OXPROPS]).
const MESSAGE_CODE_PAGE: u16 = 0x3ffd;
const MESSAGE_LOCALE: u16 = 0x3ff1;
pub(super) const INTERNET_CODE_PAGE: u16 = 0x3fde;

/// The stream of the compressed RTF body.
pub(super) const RTF_BODY: &str = "__substg1.0_10090102";

const WESTERN: u32 = 1252;

/// The code page of a message's texts; `None` if nothing in the message tells it. `number` gives a property by its ID.
pub(super) fn of_texts(
    number: impl Fn(u16) -> Option<u32>,
    packed_rtf: Option<&[u8]>,
) -> Option<u32> {
    const RTF_HEADER_BYTES: usize = 256;
    if let Some(page) = number(MESSAGE_CODE_PAGE).filter(|page| *page != 0) {
        return Some(page);
    }
    let rtf = packed_rtf.and_then(|it| unpacked(&it[..it.len().min(RTF_HEADER_BYTES)]));
    let hints = [
        number(MESSAGE_LOCALE).and_then(of_locale),
        rtf.and_then(|(rtf, _)| ansi_page(declared_page(&rtf)?)),
        number(INTERNET_CODE_PAGE).and_then(ansi_page),
    ];
    // An English Outlook also runs on systems with other code pages.
    hints.into_iter().flatten().min_by_key(|page| *page == WESTERN)
}

/// The HTML body, whose code page `declared` may be wrong if it is valid UTF-8.
pub(super) fn decode_html(bytes: &[u8], declared: Option<u32>) -> String {
    let is_seven_bit = |page: &u32| (50220..=50222).contains(page);
    match declared.filter(|page| is_seven_bit(page) || std::str::from_utf8(bytes).is_err()) {
        Some(page) => code_page(bytes, page),
        None => crate::text::decode(bytes).0.into_owned(),
    }
}

/// The Windows code page for the same script as another code page. Unicode has none.
const fn ansi_page(page: u32) -> Option<u32> {
    Some(match page {
        874 | 932 | 936 | 949 | 950 | 1250..=1258 => page,
        50220..=50222 | 51932 | 20932 => 932,
        52936 | 54936 | 20936 => 936,
        50225 | 51949 => 949,
        28592 => 1250,
        866 | 20866 | 21866 | 28595 => 1251,
        20127 | 28591 | 28605 => WESTERN,
        28597 => 1253,
        28599 => 1254,
        28598 | 38598 => 1255,
        28596 => 1256,
        28594 | 28603 => 1257,
        _ => return None,
    })
}

/// The Windows code page of a locale ([MS-LCID]), whose low ten bits are its language.
const fn of_locale(locale: u32) -> Option<u32> {
    Some(match (locale & 0xffff, locale & 0x3ff) {
        (0x0404 | 0x0c04 | 0x1404, _) => 950,
        (0x0c1a | 0x1c1a | 0x201a | 0x281a | 0x301a | 0x082c | 0x0843, _) => 1251,
        (_, 0x04) => 936,
        (_, 0x11) => 932,
        (_, 0x12) => 949,
        (_, 0x1e) => 874,
        (_, 0x05 | 0x0e | 0x15 | 0x18 | 0x1a | 0x1b | 0x1c | 0x24 | 0x42) => 1250,
        (_, 0x02 | 0x19 | 0x22 | 0x23 | 0x28 | 0x2f | 0x3f | 0x40 | 0x44 | 0x50) => 1251,
        (_, 0x08) => 1253,
        (_, 0x1f | 0x2c | 0x43) => 1254,
        (_, 0x0d) => 1255,
        (_, 0x01 | 0x20 | 0x29) => 1256,
        (_, 0x25..=0x27) => 1257,
        (_, 0x2a) => 1258,
        (_, 0x03 | 0x06 | 0x07 | 0x09..=0x0c | 0x0f | 0x10 | 0x13 | 0x14 | 0x16 | 0x17 | 0x1d)
        | (_, 0x21 | 0x2d | 0x36 | 0x38 | 0x3c | 0x3e | 0x41 | 0x52 | 0x56 | 0x64 | 0x6e) => {
            WESTERN
        }
        _ => return None,
    })
}
