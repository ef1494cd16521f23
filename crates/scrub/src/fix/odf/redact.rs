//! Turns home-made redactions into real ones: covered text becomes a bar, and covered pixels turn black.

use std::collections::BTreeMap;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

use crate::finding::Channel;
use crate::fix::office::pixels::erase;
use crate::fix::office::tally::{Loss, Tally};
use crate::fix::ooxml::edit::{Edits, Step, apply, located_steps, spliced, steps};
use crate::read::odf::canvas::{Concealed, Veil};
use crate::read::odf::images::{self, Image};
use crate::report::Reason;

/// A part without the text and inline pixels that it conceals. Its elements keep their numbers.
pub(super) fn redact(
    text: &str,
    concealed: &Concealed,
    tally: &mut Tally,
) -> Result<String, Reason> {
    let mut data = BTreeMap::<usize, String>::new();
    for image in &concealed.images {
        if let Some(((at, _), bytes)) = image.inline.as_ref().zip(image.bytes()) {
            data.extend(pixels(&bytes, &[image], tally).map(|bytes| (*at, STANDARD.encode(bytes))));
        }
    }
    let is_redacted =
        |at: &usize| concealed.texts.get(at).is_some_and(|veil| *veil != Veil::Background);
    let (mut open, mut splices, mut cells) = (Vec::new(), Vec::new(), 0_usize);
    located_steps(text, |step, range| match step {
        Step::Open(_, at) => {
            open.push(at);
            cells += usize::from(concealed.cells.contains(&at));
            // Whole cells are counted as cells.
            tally.add(Channel::CoveredText, u64::from(cells == 0 && is_redacted(&at)));
        }
        Step::Close(_, span) => {
            open.pop();
            cells -= usize::from(concealed.cells.contains(&span.at));
        }
        Step::Text(piece) => match open.last() {
            Some(at) if is_redacted(at) && !piece.trim().is_empty() => {
                splices.push((range, filler(&piece, concealed.texts[at])));
            }
            Some(at) => splices.extend(data.get_mut(at).map(|data| (range, std::mem::take(data)))),
            None => {}
        },
    })?;
    tally.lose(Loss::LooseShapes, concealed.loose_shapes);
    tally.lose(Loss::Paragraphs, concealed.paragraphs);
    Ok(spliced(text, splices))
}

/// A bar of about the width of a text. It does not show where words end, but breaks between lines.
fn filler(text: &str, veil: Veil) -> String {
    // Blocks in the automatic colour would be white on black.
    let pair = if veil == Veil::Black { "\u{a0}\u{a0}\u{a0}" } else { "█" };
    let count = text.trim().chars().count().div_ceil(2);
    (1..=count).flat_map(|at| [pair, if at % 16 == 0 { " " } else { "" }]).collect()
}

/// An image without what its uses crop or cover; `None` if it stays as it is.
pub(super) fn pixels(bytes: &[u8], uses: &[&Image], tally: &mut Tally) -> Option<Vec<u8>> {
    let images::Regions { cropped, covered } = images::hidden(bytes, uses);
    let regions = [cropped, covered].concat();
    if regions.is_empty() { None } else { erase(bytes, &regions, tally) }
}

/// A part with each file that it stores as Base64 passed through a function.
pub(super) fn with_inline_files(
    text: String,
    mut copy: impl FnMut(usize, &[u8]) -> Option<Vec<u8>>,
) -> Result<String, Reason> {
    if !text.contains("binary-data") {
        return Ok(text);
    }
    let (mut edits, mut data, mut count) = (Edits::default(), String::new(), 0);
    steps(&text, |step| match step {
        Step::Open(..) => data.clear(),
        Step::Text(piece) => data.extend(piece.split_whitespace()),
        Step::Close("binary-data", span) => {
            count += 1;
            if let Some(bytes) = STANDARD.decode(&data).ok().and_then(|bytes| copy(count, &bytes)) {
                edits.text(span.at, &STANDARD.encode(bytes));
            }
        }
        Step::Close(..) => {}
    })?;
    Ok(apply(&text, &edits)?.0)
}
