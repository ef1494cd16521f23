//! Widths of the fonts that every reader has, for files that state none (ISO 32000-2 §9.6.2.2).
//! Letters beyond ASCII take the width of a common letter.

/// Widths of the characters from space to tilde, in thousandths of the size.
const HELVETICA: [u16; 95] = [
    278, 278, 355, 556, 556, 889, 667, 191, 333, 333, 389, 584, 278, 333, 278, 278, 556, 556, 556,
    556, 556, 556, 556, 556, 556, 556, 278, 278, 584, 584, 584, 556, 1015, 667, 667, 722, 722, 667,
    611, 778, 722, 278, 500, 667, 556, 833, 722, 778, 667, 778, 722, 667, 611, 722, 667, 944, 667,
    667, 611, 278, 278, 278, 469, 556, 333, 556, 556, 500, 556, 556, 278, 556, 556, 222, 222, 500,
    222, 833, 556, 556, 556, 556, 333, 500, 278, 556, 500, 722, 500, 500, 500, 334, 260, 334, 584,
];

const HELVETICA_BOLD: [u16; 95] = [
    278, 333, 474, 556, 556, 889, 722, 238, 333, 333, 389, 584, 278, 333, 278, 278, 556, 556, 556,
    556, 556, 556, 556, 556, 556, 556, 333, 333, 584, 584, 584, 611, 975, 722, 722, 722, 722, 667,
    611, 778, 722, 278, 556, 722, 611, 833, 722, 778, 667, 778, 722, 667, 611, 722, 667, 944, 667,
    667, 611, 333, 278, 333, 584, 556, 333, 556, 611, 556, 611, 556, 333, 611, 611, 278, 278, 556,
    278, 889, 611, 611, 611, 611, 389, 556, 333, 611, 556, 778, 556, 556, 500, 389, 280, 389, 584,
];

const TIMES: [u16; 95] = [
    250, 333, 408, 500, 500, 833, 778, 180, 333, 333, 500, 564, 250, 333, 250, 278, 500, 500, 500,
    500, 500, 500, 500, 500, 500, 500, 278, 278, 564, 564, 564, 444, 921, 722, 667, 667, 722, 611,
    556, 722, 722, 333, 389, 722, 611, 889, 722, 722, 556, 722, 667, 556, 611, 722, 722, 944, 722,
    722, 611, 333, 278, 333, 469, 500, 333, 444, 500, 444, 500, 444, 333, 500, 500, 278, 278, 500,
    278, 778, 500, 500, 500, 500, 333, 389, 278, 500, 500, 722, 500, 500, 444, 480, 200, 480, 541,
];

const TIMES_BOLD: [u16; 95] = [
    250, 333, 555, 500, 500, 1000, 833, 278, 333, 333, 500, 570, 250, 333, 250, 278, 500, 500, 500,
    500, 500, 500, 500, 500, 500, 500, 333, 333, 570, 570, 570, 500, 930, 722, 667, 722, 722, 667,
    611, 778, 778, 389, 500, 778, 667, 944, 722, 778, 611, 778, 722, 556, 667, 722, 722, 1000, 722,
    722, 667, 333, 278, 333, 581, 500, 333, 500, 556, 444, 556, 444, 333, 500, 556, 278, 333, 556,
    278, 833, 556, 500, 556, 556, 444, 389, 333, 556, 500, 722, 500, 500, 444, 394, 220, 394, 520,
];

/// Width of a letter that the tables do not have.
const OTHER: f64 = 556.0;

/// Width of every letter of a typewriter.
const COURIER: f64 = 600.0;

/// Width of a character in a font of that name.
pub fn width(font: &str, character: char) -> f64 {
    text_width(font, character.encode_utf8(&mut [0; 4]))
}

/// Width of a text in a font of that name.
pub(crate) fn text_width(font: &str, text: &str) -> f64 {
    let lower = font.to_ascii_lowercase();
    if lower.contains("courier") || lower.contains("mono") {
        return COURIER * text.chars().count() as f64;
    }
    let is_bold = lower.contains("bold");
    let table = match (lower.contains("times") || lower.contains("serif"), is_bold) {
        (true, true) => &TIMES_BOLD,
        (true, false) => &TIMES,
        (false, true) => &HELVETICA_BOLD,
        (false, false) => &HELVETICA,
    };
    let entry = |character: char| table.get((character as usize).checked_sub(32)?);
    text.chars().map(|character| entry(character).map_or(OTHER, |width| f64::from(*width))).sum()
}

/// The standard font that is most like one of this name and these descriptor flags (§9.8.2).
pub fn substitute(font: &str, flags: u32) -> &'static str {
    const COURIERS: [&str; 4] =
        ["Courier", "Courier-Bold", "Courier-Oblique", "Courier-BoldOblique"];
    const SERIFS: [&str; 4] = ["Times-Roman", "Times-Bold", "Times-Italic", "Times-BoldItalic"];
    const SANS: [&str; 4] =
        ["Helvetica", "Helvetica-Bold", "Helvetica-Oblique", "Helvetica-BoldOblique"];
    // The name of a subset starts with a random tag.
    let name = font.rsplit('+').next().unwrap_or(font).to_ascii_lowercase();
    let has = |parts: &str| parts.split(' ').any(|part| name.contains(part));
    let family = if flags & 1 != 0 || has("courier mono consol cmtt") {
        COURIERS
    } else if has("sans arial helvetica calibri carlito cmss") {
        SANS
    } else if flags & 2 != 0
        || has("times serif roman georgia garamond cambria palatino cmr cmbx cmti sfrm sfbx")
    {
        SERIFS
    } else {
        SANS
    };
    let is_bold = flags & (1 << 18) != 0 || has("bold black heavy cmbx sfbx");
    let is_italic = flags & (1 << 6) != 0 || has("italic oblique cmti");
    family[usize::from(is_bold) + 2 * usize::from(is_italic)]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn widths_go_by_font_and_letter() {
        assert_eq!(width("Helvetica", 'A'), 667.0);
        assert_eq!(width("Times-Roman", '~'), 541.0);
        assert_eq!(width("Courier-Bold", 'i'), 600.0);
        assert_eq!(width("Helvetica-Bold", 'é'), OTHER);
    }

    #[test]
    fn substitutes_keep_family_weight_and_slant() {
        assert_eq!(substitute("BOLDAA+LiberationSerif", 4), "Times-Roman");
        assert_eq!(substitute("DejaVuSans-BoldOblique", 0), "Helvetica-BoldOblique");
        assert_eq!(substitute("F1", 1 | 64), "Courier-Oblique");
    }
}
