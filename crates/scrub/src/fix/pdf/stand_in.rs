//! Finds the glyphs of planned values on a page, and fits a stand-in or a bar into the gap that they leave.

use std::ops::Range;

use encoding_rs::WINDOWS_1252;
use lopdf::Object;

use super::fonts::{BAR_CODE, Face, Fonts};
use crate::anonymize::{Action, Edit};
use crate::fix::{Effect, Job};
use crate::read::pdf::canvas::{Canvas, Glyph, Show};
use crate::read::pdf::page::{Gap, gap, is_column_gap};

/// How far a long stand-in is made smaller; beyond that it is only made narrower.
const SIZE_MIN: f64 = 0.75;

/// Narrower letters are hard to read.
const STRETCH_MIN: f64 = 0.45;

/// How far a short stand-in is made wider, and how far its letters are then spaced, relative to the size. A gap that
/// is left open reads as a column break.
const STRETCH_MAX: f64 = 1.45;
const SPACING_MAX: f64 = 0.06;

/// Text that is drawn without moving the text position.
#[derive(Clone, Debug)]
pub(super) struct StandIn {
    face: Face,
    codes: Vec<u8>,
    size: f64,
    stretch: f64,
    /// After each letter, relative to the size.
    spacing: f64,
}

impl StandIn {
    /// Fits the replacement of an edit between the first and the last glyph of a line.
    fn fitted(edit: &Edit, show: &Show, first: &Glyph, last: &Glyph) -> Option<Self> {
        let font = show.font.as_ref()?;
        let ((x, y), (end_x, end_y)) = (first.point(0.0, 0.0), last.point(1.0, 0.0));
        let size = show.size * font.em;
        let room = (end_x - x).hypot(end_y - y) / show.scale / size.abs();
        let (codes, _, is_lossy) = WINDOWS_1252.encode(&edit.with);
        let is_mirrored = first.along.0 * first.up.1 < first.along.1 * first.up.0;
        let stand_in = if font.is_vertical {
            Self { face: Face::Bar, codes: vec![BAR_CODE], size, stretch: 1.0, spacing: 0.0 }
        } else if edit.is_redaction || is_lossy || is_mirrored {
            Self {
                face: Face::Bar,
                codes: vec![BAR_CODE],
                size,
                stretch: room.copysign(show.stretch),
                spacing: 0.0,
            }
        } else {
            let mut text = Self {
                face: Face::Standard(font.substitute),
                codes: codes.into_owned(),
                size,
                stretch: 1.0,
                spacing: 0.0,
            };
            let ratio = room * 1000.0 / text.width();
            let smaller = ratio.sqrt().clamp(SIZE_MIN, 1.0);
            text.size *= smaller;
            text.stretch = (ratio / smaller).min(STRETCH_MAX).copysign(show.stretch);
            let spare = room / smaller / text.stretch.abs() - text.width() / 1000.0;
            text.spacing = (spare / text.codes.len() as f64).clamp(0.0, SPACING_MAX);
            text
        };
        (stand_in.size.is_normal() && stand_in.stretch.is_normal() && !stand_in.codes.is_empty())
            .then_some(stand_in)
    }

    fn is_squeezed(&self) -> bool {
        self.face != Face::Bar && self.stretch.abs() < STRETCH_MIN
    }

    /// In thousandths of the size.
    fn width(&self) -> f64 {
        self.codes.iter().map(|code| self.face.width(*code) + 1000.0 * self.spacing).sum()
    }

    /// Operators that draw it and restore the text state of `show`, whose font is `font`.
    pub(super) fn operators(&self, show: &Show, font: &Object, fonts: &mut Fonts<'_>) -> String {
        let (own, original) = (fonts.name_of_face(self.face), fonts.name_of(font));
        // A vertical glyph hangs centred below the text position.
        let is_vertical = show.font.as_ref().is_some_and(|font| font.is_vertical);
        let (before, rise) = if is_vertical { (500.0, -0.8 * self.size) } else { (0.0, show.rise) };
        let (size, stretch, codes) = (self.size, self.stretch * 100.0, hex::encode(&self.codes));
        let (back, spacing) = (self.width() - before, self.spacing * self.size);
        format!(
            "/{own} {size:.5} Tf {spacing:.5} Tc 0 Tw {stretch:.3} Tz {rise:.5} Ts [{before} <{codes}> {back:.3}] TJ\n\
             /{original} {} Tf {} Tc {} Tw {:.5} Tz {} Ts",
            show.size,
            show.char_space,
            show.word_space,
            show.stretch * 100.0,
            show.rise,
        )
    }
}

/// Glyphs of one line that belong to a planned value.
pub(super) struct Found {
    /// Positions on the canvas, in order.
    pub(super) glyphs: Vec<usize>,
    /// What is drawn at the first of them.
    pub(super) stand_in: Option<StandIn>,
}

/// The text of some glyphs in the order of the content.
struct Text {
    text: String,
    /// Each glyph's bytes in the text, and its position on the canvas.
    glyphs: Vec<(Range<usize>, usize)>,
}

impl Text {
    fn of(canvas: &Canvas, glyphs: &[usize]) -> Self {
        let mut all = Self { text: String::new(), glyphs: Vec::new() };
        let (mut last, mut has_space): (Option<&Glyph>, bool) = (None, false);
        for &at in glyphs {
            let glyph = &canvas.glyphs[at];
            let letters = canvas.text_of(glyph);
            if letters.trim().is_empty() {
                has_space = true;
                all.glyphs.push((all.text.len()..all.text.len(), at));
                continue;
            }
            let is_digit = |letter: char| letter.is_ascii_digit();
            let font = canvas.shows.get(glyph.show as usize).and_then(|show| show.font.as_ref());
            all.text.push_str(match last.map_or("", |last| separator(last, glyph)) {
                "" if has_space => " ",
                "\n" if font.is_some_and(|font| font.is_vertical) => "",
                // The digits of one number may stand in separate boxes.
                "\t" if all.text.ends_with(is_digit) && letters.starts_with(is_digit) => " ",
                between => between,
            });
            (last, has_space) = (Some(glyph), false);
            let start = all.text.len();
            all.text.push_str(letters);
            all.glyphs.push((start..all.text.len(), at));
        }
        all
    }

    fn glyphs_of(&self, edit: &Edit) -> Vec<usize> {
        let first = self.glyphs.partition_point(|(range, _)| range.end <= edit.range.start);
        let within =
            self.glyphs[first..].iter().take_while(|(range, _)| range.start < edit.range.end);
        within.map(|(_, at)| *at).collect()
    }
}

fn separator(last: &Glyph, next: &Glyph) -> &'static str {
    match gap(last, next) {
        Gap::None => "",
        Gap::Space if is_column_gap(last, next) => "\t",
        Gap::Space => " ",
        Gap::Line => "\n",
    }
}

/// Finds and counts the planned values among some glyphs of a canvas.
pub(super) fn find(job: &mut Job, canvas: &Canvas, glyphs: &[usize]) -> Vec<Found> {
    let text = Text::of(canvas, glyphs);
    let mut edits = job.find(&text.text);
    job.count(&edits);
    edits.chunk_by_mut(|_, next| next.is_continuation && next.with.is_empty()).for_each(spread);
    let mut all = Vec::new();
    for edit in &edits {
        let found = drawn(canvas, edit, &text.glyphs_of(edit));
        if found.iter().any(|it| it.stand_in.as_ref().is_some_and(StandIn::is_squeezed)) {
            job.squeezed.insert(edit.with.clone());
        }
        all.extend(found);
    }
    all
}

/// Puts a stand-in that is not split like its value where there is most room. If it is too long for that line, its words are
/// spread over all lines of the value.
fn spread(lines: &mut [Edit]) {
    let longest = (0..lines.len()).rev().max_by_key(|at| lines[*at].range.len()).unwrap_or(0);
    let with = std::mem::take(&mut lines[0].with);
    if lines.len() == 1 || 2 * with.len() <= 3 * lines[longest].range.len() {
        lines[longest].with = with;
        return;
    }
    let (room, mut used, mut start) = (lines.iter().map(|it| it.range.len()).sum::<usize>(), 0, 0);
    for line in lines {
        used += line.range.len();
        let ends = with.match_indices(' ').map(|(at, _)| at).chain([with.len()]);
        let end = ends
            .min_by_key(|end| end.abs_diff(with.len() * used / room.max(1)))
            .unwrap_or(0)
            .max(start);
        with[start..end].trim().clone_into(&mut line.with);
        start = end;
    }
}

/// What is drawn for the glyphs of one edit: one thing for all, or a square for each glyph of vertical text.
fn drawn(canvas: &Canvas, edit: &Edit, glyphs: &[usize]) -> Vec<Found> {
    let show = |at: usize| canvas.shows.get(canvas.glyphs[at].show as usize);
    let is_vertical =
        |at: usize| show(at).and_then(|it| it.font.as_ref()).is_some_and(|font| font.is_vertical);
    let found = |part: &[usize]| {
        let (first, last) = (&canvas.glyphs[part[0]], &canvas.glyphs[part[part.len() - 1]]);
        Found {
            glyphs: part.to_vec(),
            stand_in: show(part[0]).and_then(|it| StandIn::fitted(edit, it, first, last)),
        }
    };
    glyphs.chunk_by(|one, _| !is_vertical(*one)).map(found).collect()
}

/// Tells the user of the stand-ins that became bars, or too narrow to read.
pub(super) fn note_undrawable(job: &mut Job, path: &[String]) {
    for with in std::mem::take(&mut job.squeezed) {
        let message = format!(
            "“{with}” is much longer than the text that it replaces, and is hard to read on the page. Choose a shorter stand-in."
        );
        job.note(path, Effect::Changed, "stand-in-too-long", message);
    }
    let Some(replacer) = job.replacer.clone() else { return };
    for row in Vec::from_iter(job.replaced.keys().map(|at| &replacer.rows[*at])) {
        if row.action == Action::Replace && WINDOWS_1252.encode(&row.stand_in).2 {
            let message = format!(
                "The standard PDF fonts lack letters of “{}”, so bars stand in its place. Choose a stand-in in Western European letters.",
                row.stand_in
            );
            job.note(path, Effect::Changed, "stand-in-not-drawn", message);
        }
    }
}
