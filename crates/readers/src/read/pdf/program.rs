//! What embedded font programs say about their glyphs (ISO 32000-2 §9.9).

use std::collections::HashMap;

use lopdf::{Dictionary, Document};

use super::document::{dict_of, dictionary, get, unpacked};
use super::font::{PROGRAM_BYTES_MAX, WIDTHS_MAX};
use super::lex::{Lexer, Token};

/// The glyphs of an embedded font and their text, told by its own tables.
pub(super) fn embedded(doc: &Document, font: &Dictionary) -> Option<HashMap<u32, String>> {
    let descriptor = get(doc, font, b"FontDescriptor").and_then(dictionary)?;
    let program = [b"FontFile2".as_slice(), b"FontFile3"]
        .into_iter()
        .find_map(|key| get(doc, descriptor, key)?.as_stream().ok())?;
    let bytes = unpacked(program, PROGRAM_BYTES_MAX).ok()?;
    let face = ttf_parser::Face::parse(&bytes, 0).ok()?;
    let mut texts = HashMap::new();
    for table in face.tables().cmap.iter().flat_map(|cmap| cmap.subtables) {
        if !table.is_unicode() {
            continue;
        }
        table.codepoints(|code| {
            let glyph = table.glyph_index(code).filter(|glyph| glyph.0 != 0);
            if let (Some(glyph), Some(letter)) = (glyph, char::from_u32(code))
                && texts.len() < WIDTHS_MAX
            {
                texts.entry(u32::from(glyph.0)).or_insert_with(|| letter.to_string());
            }
        });
    }
    Some(texts)
}

/// Glyphs by character id, where the font has a table of them.
pub(super) fn cid_to_glyph(doc: &Document, font: &Dictionary) -> Option<Vec<u32>> {
    let stream = get(doc, font, b"CIDToGIDMap")?.as_stream().ok()?;
    let bytes = unpacked(stream, 1 << 18).ok()?;
    Some(bytes.chunks_exact(2).map(|p| u32::from(u16::from_be_bytes([p[0], p[1]]))).collect())
}

/// Glyph names by code, from the encoding of a Type 1 or CFF program. TeX relies on these.
pub(super) fn built_in_encoding(doc: &Document, font: &Dictionary) -> Option<Vec<(u32, Vec<u8>)>> {
    let descriptor = dict_of(doc, font, b"FontDescriptor")?;
    let program =
        |key: &[u8]| unpacked(get(doc, descriptor, key)?.as_stream().ok()?, PROGRAM_BYTES_MAX).ok();
    if let Some(program) = program(b"FontFile") {
        return Some(type_1_encoding(&program));
    }
    let program = program(b"FontFile3")?;
    let table = ttf_parser::cff::Table::parse(&program)?;
    let name = |code: u8| {
        Some((u32::from(code), table.glyph_name(table.glyph_index(code)?)?.as_bytes().to_vec()))
    };
    Some((0..=u8::MAX).filter_map(name).collect())
}

/// The `dup 65 /A put` lines before the encrypted part.
fn type_1_encoding(program: &[u8]) -> Vec<(u32, Vec<u8>)> {
    let (mut lexer, mut names, mut code) = (Lexer::new(program), Vec::new(), None);
    while let Some((_, token)) = lexer.next().filter(|(_, token)| *token != Token::Word(b"eexec")) {
        if let Some((code, name)) = code.zip(token.name()).filter(|_| names.len() < 256) {
            let is_put = matches!(lexer.clone().next(), Some((_, Token::Word(b"put"))));
            names.extend(is_put.then(|| (super::whole(code), name.to_vec())));
        }
        code = token.number();
    }
    names
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_type_1_program_names_its_glyphs() {
        let program = b"/FontType 1 /x def dup 12 /fi put currentfile eexec dup 13 /fl put";
        assert_eq!(type_1_encoding(program), [(12, b"fi".to_vec())]);
    }
}
