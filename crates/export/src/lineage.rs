//! Where work went, as a drawing: submissions on the left, releases between, runs on the right.

use std::{collections::BTreeSet, fmt::Write as _};

use super::timeline::escape;

/// Widths of a box, of the space between columns, and of the whole.
const BOX: u32 = 300;
const BETWEEN: u32 = 48;
const WIDTH: u32 = 3 * BOX + 2 * BETWEEN + 2 * MARGIN;
const MARGIN: u32 = 16;
/// Height of a box, and of a box with the space below it.
const HEIGHT: u32 = 46;
const ROW: u32 = 60;
/// Where the first box can be: headings are above.
const TOP: u32 = 48;
/// Most boxes of a column; the last one stands for all others.
const BOXES_MAX: usize = 30;
/// Most letters of a label, and of what is below it.
const LABEL_MAX: usize = 36;
const DETAIL_MAX: usize = 44;

const STYLE: &str = "
:root { color-scheme: light dark; }
svg { background: light-dark(#ffffff, #14171a); font: 13px system-ui, sans-serif; }
text { fill: light-dark(#1b1f24, #e6e8eb); }
.head { font-weight: 700; font-size: 14px; }
.label { font: 600 12.5px ui-monospace, monospace; }
.detail { fill: light-dark(#59636e, #9aa4af); font-size: 11.5px; }
rect { fill: light-dark(#f6f8fa, #1e2328); stroke-width: 1.5; }
.work rect { stroke: light-dark(#0b5cad, #6cb2ff); }
.release rect { stroke: light-dark(#59636e, #9aa4af); }
.run rect { stroke: light-dark(#6a3d9a, #c39bea); }
path { fill: none; stroke: light-dark(#9aa4af, #59636e); stroke-width: 1.5; }
";

/// Something that is drawn as a box.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Place {
    /// What it is called.
    pub label: String,
    /// A line below it.
    pub detail: String,
}

/// What is drawn; lines go between positions in the lists.
#[derive(Clone, Debug, Default)]
pub struct Lineage {
    /// Pieces of work.
    pub work: Vec<Place>,
    /// Releases that have them.
    pub releases: Vec<Place>,
    /// Runs that used those.
    pub runs: Vec<Place>,
    /// Which work is in which release.
    pub released: BTreeSet<(usize, usize)>,
    /// Which release was used by which run.
    pub used: BTreeSet<(usize, usize)>,
}

/// What stands above work, releases and runs.
pub const TITLES: [&str; 3] = ["Work", "Releases", "Runs"];

/// The drawing, as a file of its own (SVG), with a title for each column.
#[must_use]
pub fn lineage_file(lineage: &Lineage, titles: [&str; 3]) -> String {
    let columns = [
        ("work", titles[0], &lineage.work),
        ("release", titles[1], &lineage.releases),
        ("run", titles[2], &lineage.runs),
    ];
    let rows = columns.iter().map(|(_, _, places)| places.len().min(BOXES_MAX)).max().unwrap_or(0);
    let rows = count(rows.max(1));
    let height = TOP + rows * ROW + MARGIN;
    let (work, releases, runs) = (lineage.work.len(), lineage.releases.len(), lineage.runs.len());
    let mut out = format!(
        "<svg role=\"img\" aria-label=\"{work} submissions, {releases} releases, {runs} runs\" \
         width=\"{WIDTH}\" height=\"{height}\" viewBox=\"0 0 {WIDTH} {height}\" \
         xmlns=\"http://www.w3.org/2000/svg\">\n<style>{STYLE}</style>\n"
    );
    let tops = columns.map(|(_, _, places)| {
        // Shorter columns stand in the middle of the longest.
        TOP + (rows - count(places.len().min(BOXES_MAX))) * ROW / 2
    });
    for (at, lines) in [&lineage.released, &lineage.used].into_iter().enumerate() {
        let shown: BTreeSet<(usize, usize)> =
            lines.iter().map(|(from, to)| (row(*from), row(*to))).collect();
        for (from, to) in shown {
            let from = tops[at] + count(from) * ROW + HEIGHT / 2;
            let to = tops[at + 1] + count(to) * ROW + HEIGHT / 2;
            line(&mut out, (left(at) + BOX, from), (left(at + 1), to));
        }
    }
    for (at, (class, title, places)) in columns.into_iter().enumerate() {
        let (title, x) = (escape(title), left(at));
        let _ = writeln!(out, r#"<text class="head" x="{x}" y="28">{title}</text>"#);
        column(&mut out, class, places, (left(at), tops[at]));
    }
    out.push_str("</svg>\n");
    out
}

const fn row(place: usize) -> usize {
    if place < BOXES_MAX { place } else { BOXES_MAX - 1 }
}

/// Numbers of boxes, which are few.
fn count(boxes: usize) -> u32 {
    u32::try_from(boxes).unwrap_or(u32::MAX)
}

fn left(column: usize) -> u32 {
    MARGIN + count(column) * (BOX + BETWEEN)
}

fn line(out: &mut String, (x, y): (u32, u32), (to_x, to_y): (u32, u32)) {
    let middle = u32::midpoint(x, to_x);
    let _ = writeln!(out, r#"<path d="M{x} {y} C{middle} {y} {middle} {to_y} {to_x} {to_y}"/>"#);
}

fn column(out: &mut String, class: &str, places: &[Place], (x, top): (u32, u32)) {
    for (at, place) in places.iter().enumerate().take(BOXES_MAX) {
        let more = places.len() - at;
        let rest = Place { label: format!("… {more} more"), detail: String::new() };
        let place = if at + 1 == BOXES_MAX && more > 1 { &rest } else { place };
        let y = top + count(at) * ROW;
        let _ = writeln!(
            out,
            "<g class=\"{class}\"><rect x=\"{x}\" y=\"{y}\" width=\"{BOX}\" height=\"{HEIGHT}\" rx=\"6\"/>\
             <text class=\"label\" x=\"{0}\" y=\"{1}\">{2}</text>\
             <text class=\"detail\" x=\"{0}\" y=\"{3}\">{4}</text></g>",
            x + 12,
            y + 20,
            escape(&cut(&place.label, LABEL_MAX)),
            y + 37,
            escape(&cut(&place.detail, DETAIL_MAX)),
        );
    }
}

fn cut(text: &str, letters: usize) -> String {
    if text.chars().count() <= letters {
        return text.to_owned();
    }
    text.chars().take(letters - 1).chain(['…']).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn places(count: usize) -> Vec<Place> {
        (0..count).map(|it| Place { label: format!("place {it}"), detail: "<b>".into() }).collect()
    }

    #[test]
    fn every_place_and_line_is_drawn_and_texts_stay_texts() {
        let lineage = Lineage {
            work: places(3),
            releases: places(2),
            runs: places(1),
            released: [(0, 0), (1, 0), (2, 1)].into(),
            used: [(0, 0), (1, 0)].into(),
        };
        let drawn = lineage_file(&lineage, TITLES);
        assert_eq!(drawn.matches("<rect").count(), 6);
        assert_eq!(drawn.matches("<path").count(), 5);
        assert!(drawn.contains("&lt;b&gt;") && !drawn.contains("<b>"));
    }

    #[test]
    fn what_does_not_fit_is_counted() {
        let lineage = Lineage {
            work: places(1_000),
            releases: places(1),
            released: (0..1_000).map(|at| (at, 0)).collect(),
            ..Lineage::default()
        };
        let drawn = lineage_file(&lineage, TITLES);
        assert!(drawn.contains("… 971 more"), "{drawn}");
        assert_eq!(drawn.matches("<rect").count(), BOXES_MAX + 1);
        assert_eq!(drawn.matches("<path").count(), BOXES_MAX);
        // A drawing of nothing is one all the same.
        assert!(lineage_file(&Lineage::default(), TITLES).ends_with("</svg>\n"));
    }
}
