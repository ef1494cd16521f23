//! Word's automatic numbers and bullets, which are not in a document's text. A prompt may refer to "step 3".

use std::collections::{HashMap, HashSet};
use std::io::{Cursor, Read as _, Write as _};

use quick_xml::{Reader, escape::escape, events::Event};
use zip::{CompressionMethod, ZipArchive, ZipWriter, write::SimpleFileOptions};

use crate::read::xml::{Element, Node, walk};

const DOCUMENT: &str = "word/document.xml";
const PART_BYTES_MAX: u64 = 16 << 20;
const LEVELS: usize = 9;
const PATTERN_CHARS_MAX: usize = 40;
const STYLE_DEPTH_MAX: usize = 16;

#[derive(Clone, Default)]
struct Level {
    start: Option<u16>,
    format: Option<String>,
    pattern: Option<String>,
}

/// The numbering that a paragraph or a style asks for.
#[derive(Clone, Default)]
struct Reference {
    style: Option<String>,
    list: Option<String>,
    level: Option<usize>,
}

impl Reference {
    fn note(&mut self, element: &Element<'_>) {
        match element.name() {
            "pStyle" | "basedOn" => self.style = element.get("val"),
            "numId" => self.list = element.get("val"),
            "ilvl" => self.level = element.get("val").and_then(|it| it.parse().ok()),
            _ => {}
        }
    }
}

#[derive(Default)]
struct Numbering {
    /// By whether they override a definition in one list, the ID, and the level.
    levels: HashMap<(bool, String, usize), Level>,
    /// The definition of each list. Lists that share one also share its counters.
    definitions: HashMap<String, String>,
    styles: HashMap<String, Reference>,
    counters: HashMap<String, [Option<u16>; LEVELS]>,
    begun: HashSet<(String, usize)>,
}

impl Numbering {
    fn read(numbering: &str, styles: &str) -> Self {
        let (mut read, mut key, mut style) =
            (Self::default(), (false, String::new(), 0), String::new());
        walk(numbering, |node| {
            let Node::Open(element) = node else { return };
            let get = |name| element.get(name).unwrap_or_default();
            match element.name() {
                "abstractNum" => key = (false, get("abstractNumId"), 0),
                "num" => key = (true, get("numId"), 0),
                "lvl" | "lvlOverride" => key.2 = get("ilvl").parse().unwrap_or(0),
                "abstractNumId" => drop(read.definitions.insert(key.1.clone(), get("val"))),
                "start" | "startOverride" => {
                    read.levels.entry(key.clone()).or_default().start = get("val").parse().ok()
                }
                "numFmt" => {
                    read.levels.entry(key.clone()).or_default().format =
                        Some(get("val").chars().take(PATTERN_CHARS_MAX).collect())
                }
                "lvlText" => {
                    read.levels.entry(key.clone()).or_default().pattern =
                        Some(get("val").chars().take(PATTERN_CHARS_MAX).collect())
                }
                _ => {}
            }
        });
        walk(styles, |node| match node {
            Node::Open(element) if element.name() == "style" => {
                style = element.get("styleId").unwrap_or_default()
            }
            Node::Open(element) => read.styles.entry(style.clone()).or_default().note(&element),
            _ => {}
        });
        read
    }

    /// Counts a paragraph, and returns its number or bullet.
    fn label(&mut self, own: &Reference) -> Option<String> {
        let chain = || {
            std::iter::successors(Some(own), |it| self.styles.get(it.style.as_ref()?))
                .take(STYLE_DEPTH_MAX)
        };
        let (list, depth) = (
            chain().find_map(|it| it.list.clone())?,
            chain().find_map(|it| it.level).unwrap_or(0).min(LEVELS - 1),
        );
        let definition = self.definitions.get(&list)?;
        let level = |at: usize| {
            let [own, base] = [(true, list.clone(), at), (false, definition.clone(), at)]
                .map(|key| self.levels.get(&key).cloned().unwrap_or_default());
            (
                own.start.is_some(),
                Level {
                    start: own.start.or(base.start),
                    format: own.format.or(base.format),
                    pattern: own.pattern.or(base.pattern),
                },
            )
        };
        let (restarts, Level { start, format, pattern }) = level(depth);
        let counters = self.counters.entry(definition.clone()).or_default();
        let restarts = self.begun.insert((list.clone(), depth)) && restarts;
        counters[depth] = Some(
            counters[depth]
                .filter(|_| !restarts)
                .map_or(start.unwrap_or(0), |it| it.saturating_add(1)),
        );
        counters[depth + 1..].fill(None);
        if format.as_deref() == Some("bullet") {
            return Some(["-", "◦", "▪"][depth % 3].to_owned());
        }
        let mut label = pattern?;
        for (at, counter) in counters.iter_mut().enumerate().take(depth + 1) {
            let (_, Level { start, format, .. }) = level(at);
            let number = *counter.get_or_insert(start.unwrap_or(0));
            label = label.replace(
                &format!("%{}", at + 1),
                &formatted(number, format.as_deref().unwrap_or_default()),
            );
        }
        Some(label).filter(|it| !it.is_empty())
    }
}

fn formatted(number: u16, format: &str) -> String {
    const ROMAN: [(u16, &str); 9] = [
        (100, "c"),
        (90, "xc"),
        (50, "l"),
        (40, "xl"),
        (10, "x"),
        (9, "ix"),
        (5, "v"),
        (4, "iv"),
        (1, "i"),
    ];
    let text = match (format, number) {
        ("none", _) => String::new(),
        ("decimalZero", _) => format!("{number:02}"),
        ("lowerLetter" | "upperLetter", 1..400) => {
            let at = usize::from(number - 1);
            String::from_iter(('a'..='z').nth(at % 26)).repeat(at / 26 + 1)
        }
        ("lowerRoman" | "upperRoman", 1..400) => {
            ROMAN
                .iter()
                .fold((number, String::new()), |(rest, text), (value, digit)| {
                    (rest % value, text + &digit.repeat((rest / value).into()))
                })
                .1
        }
        _ => number.to_string(),
    };
    if format.starts_with("upper") { text.to_uppercase() } else { text }
}

/// The main part, with a run for each paragraph's label.
fn with_labels(xml: &str, mut numbering: Numbering) -> Option<String> {
    let (mut reader, mut labeled, mut copied) = (Reader::from_str(xml), String::new(), 0);
    let (mut paragraph, mut depth, mut is_shown, mut fallbacks) =
        (Reference::default(), 0, true, 0);
    loop {
        match reader.read_event().ok()? {
            Event::Start(start) if Element::new(&start).name() == "pPr" => depth += 1,
            Event::Start(start) if Element::new(&start).name() == "Fallback" => fallbacks += 1,
            Event::End(end) if end.local_name().into_inner() == "Fallback" => fallbacks -= 1,
            // Deeper properties are those from before a tracked change.
            Event::Start(start) | Event::Empty(start) if depth == 1 => {
                let element = Element::new(&start);
                is_shown &= !matches!(element.name(), "del" | "moveFrom" | "vanish");
                paragraph.note(&element);
            }
            Event::End(end) if end.local_name().into_inner() == "pPr" => {
                depth -= 1;
                if depth == 0 {
                    if is_shown
                        && fallbacks == 0
                        && let Some(label) = numbering.label(&paragraph)
                    {
                        let at = usize::try_from(reader.buffer_position()).ok()?;
                        labeled.extend([
                            xml.get(copied..at)?,
                            "<w:r><w:t>",
                            &escape(&label),
                            " </w:t></w:r>",
                        ]);
                        copied = at;
                    }
                    (paragraph, is_shown) = (Reference::default(), true);
                }
            }
            Event::Eof => return (copied > 0).then(|| labeled + &xml[copied..]),
            _ => {}
        }
    }
}

/// A copy of a Word file in which the numbers are text; `None` if it has none.
pub(super) fn written_out(bytes: &[u8]) -> Option<Vec<u8>> {
    let mut archive = ZipArchive::new(Cursor::new(bytes)).ok()?;
    let mut part = |name: &str| {
        let mut text = String::new();
        archive.by_name(name).ok()?.take(PART_BYTES_MAX).read_to_string(&mut text).ok()?;
        ((text.len() as u64) < PART_BYTES_MAX)
            .then(|| text.trim_start_matches('\u{feff}').to_owned())
    };
    let numbering =
        Numbering::read(&part("word/numbering.xml")?, &part("word/styles.xml").unwrap_or_default());
    let labeled = with_labels(&part(DOCUMENT)?, numbering)?;
    let (mut copy, mut room) = (ZipWriter::new(Cursor::new(Vec::new())), bytes.len() as u64);
    for at in 0..archive.len() {
        let file = archive.by_index_raw(at).ok()?;
        // Entries can overlap.
        room = room.checked_sub(file.compressed_size())?;
        if file.name_raw() == DOCUMENT.as_bytes() {
            copy.start_file(
                DOCUMENT,
                SimpleFileOptions::default().compression_method(CompressionMethod::Stored),
            )
            .ok()?;
            copy.write_all(labeled.as_bytes()).ok()?;
        } else {
            copy.raw_copy_file(file).ok()?;
        }
    }
    Some(copy.finish().ok()?.into_inner())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn levels_count_and_lists_restart() {
        let definitions = r#"<n><abstractNum abstractNumId="7">
            <lvl ilvl="0"><start val="3"/><numFmt val="upperRoman"/><lvlText val="%1."/></lvl>
            <lvl ilvl="1"><start val="1"/><numFmt val="lowerLetter"/><lvlText val="%1.%2)"/></lvl></abstractNum>
            <num numId="1"><abstractNumId val="7"/></num>
            <num numId="2"><abstractNumId val="7"/><lvlOverride ilvl="0"><startOverride val="1"/></lvlOverride></num></n>"#;
        let mut numbering = Numbering::read(definitions, "");
        let labels = [(1, 0), (1, 1), (1, 1), (1, 0), (1, 1), (0, 0), (2, 0), (2, 0)].map(
            |(list, level)| {
                numbering
                    .label(&Reference {
                        style: None,
                        list: Some(list.to_string()),
                        level: Some(level),
                    })
                    .unwrap_or_default()
            },
        );
        assert_eq!(labels, ["III.", "III.a)", "III.b)", "IV.", "IV.a)", "", "I.", "II."]);
    }
}
