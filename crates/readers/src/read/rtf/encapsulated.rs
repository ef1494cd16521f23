//! The HTML that Outlook wraps in a message's RTF body ([MS-OXRTFEX]).

use std::collections::BTreeMap;

use super::DEPTH_MAX;
use super::lex::{Lexer, Token};
use super::place::{Purpose, character, page_of};
use crate::read::ole::le::code_page;

/// The header, with `\fromhtml1` and `\ansicpg`, is among the first tokens.
const HEADER_TOKENS: usize = 16;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Destination {
    Text,
    Markup,
    Fonts,
    Other,
}

#[derive(Clone, Copy)]
struct Group {
    destination: Destination,
    /// Whether its content is only for programs that show the RTF.
    is_suppressed: bool,
    font: i32,
    /// How many characters after a `\u` repeat it.
    fallback: usize,
}

/// The code page that a document declares.
pub(in crate::read) fn declared_page(rtf: &[u8]) -> Option<u32> {
    Lexer::new(rtf).take(HEADER_TOKENS).find_map(|token| match token {
        Token::Word("ansicpg", page) => u32::try_from(page?).ok(),
        _ => None,
    })
}

/// `None` if the document was not made from HTML.
pub(in crate::read) fn html(rtf: &[u8]) -> Option<String> {
    Lexer::new(rtf).take(HEADER_TOKENS).find(|it| matches!(it, Token::Word("fromhtml", _)))?;
    let default_page = declared_page(rtf).unwrap_or(1252);
    let mut group =
        Group { destination: Destination::Text, is_suppressed: false, font: 0, fallback: 1 };
    let (mut outer, mut fonts) = (Vec::new(), BTreeMap::new());
    let (mut units, mut bytes, mut skip) = (Vec::<u16>::new(), Vec::new(), 0_usize);
    let (mut is_first, mut is_starred) = (false, false);
    for token in Lexer::new(rtf) {
        let is_markup = group.destination == Destination::Markup;
        let is_written =
            is_markup || group.destination == Destination::Text && !group.is_suppressed;
        let mut write = |text: &str| match (is_written, is_markup) {
            (true, true) => units.extend(text.encode_utf16()),
            (true, _) => {
                units.extend(text.replace('&', "&amp;").replace('<', "&lt;").encode_utf16())
            }
            _ => {}
        };
        let literal = match &token {
            Token::Text(text) => text,
            Token::Hex(byte) | Token::Symbol(byte @ (b'{' | b'}' | b'\\')) => {
                std::slice::from_ref(byte)
            }
            _ => &[][..],
        };
        for byte in literal.iter().filter(|byte| {
            !b"\r\n".contains(byte) || literal.len() == 1 && matches!(token, Token::Hex(_))
        }) {
            match skip.checked_sub(1) {
                Some(left) => skip = left,
                None => bytes.push(*byte),
            }
        }
        if !literal.is_empty() {
            continue;
        }
        let page = fonts.get(&group.font).filter(|_| !is_markup).unwrap_or(&default_page);
        write(&code_page(&std::mem::take(&mut bytes), *page));
        let opens = std::mem::replace(&mut is_first, token == Token::Open);
        match token {
            Token::Open if outer.len() >= DEPTH_MAX => return None,
            Token::Open => {
                outer.push(group);
                (is_starred, skip) = (false, 0);
            }
            Token::Close => (group, skip) = (outer.pop().unwrap_or(group), 0),
            Token::Symbol(b'*') => (is_first, is_starred) = (opens, true),
            Token::Word("htmltag", _) => group.destination = Destination::Markup,
            Token::Word("fonttbl", _) => group.destination = Destination::Fonts,
            Token::Word(word, _) if opens && (is_starred || Purpose::of(word).is_some()) => {
                group.destination = Destination::Other;
            }
            Token::Word("htmlrtf", number) => group.is_suppressed = number != Some(0),
            Token::Word("f", number) => group.font = number.unwrap_or(0),
            // The sets below 3 name no code page of their own.
            Token::Word("fcharset", Some(set @ 3..)) => _ = fonts.insert(group.font, page_of(set)),
            Token::Word("uc", count) => group.fallback = count.unwrap_or(1).try_into().unwrap_or(1),
            Token::Word("u", Some(unit)) => {
                // Units above 32767 are written as negative numbers.
                units.extend(is_written.then_some((unit & 0xffff) as u16));
                skip = group.fallback;
            }
            Token::Word("par" | "line", _) | Token::Symbol(b'\r' | b'\n') => write("\r\n"),
            Token::Word(word, _) => write(&String::from_iter(character(word))),
            Token::Symbol(b'~') => write("\u{a0}"),
            Token::Symbol(b'_') => write("-"),
            _ => {}
        }
    }
    Some(String::from_utf16_lossy(&units))
}

#[cfg(test)]
mod tests {
    use super::html;

    #[test]
    fn tags_and_text_are_kept_and_what_only_rtf_shows_is_not() {
        let rtf = br"{\rtf1\ansi\ansicpg1252\fromhtml1{\fonttbl{\f0\fcharset0 Arial;}{\f1\fcharset128 Gothic;}}
{\colortbl\red0;}{\*\htmltag64 <td class=x>}\htmlrtf {\b shown twice\f1\htmlrtf0 \'93\'fa\'96\'7b\htmlrtf }\htmlrtf0
 caf\'e9 \u8364 ?5 < \{6\}{\*\mhtmltag84 <img src=cid>}{\*\htmltag84 &amp;\par </td>}}";
        assert_eq!(html(rtf).unwrap(), "<td class=x>日本 café €5 &lt; {6}&amp;\r\n</td>");
        assert_eq!(html(br"{\rtf1\ansi\fromtext plain}"), None);
    }
}
