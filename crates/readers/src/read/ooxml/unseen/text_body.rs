//! The paragraphs and runs of a text box or table cell on a slide (ISO/IEC 29500-1 §21.1.2).

use super::drawing::EMU;
use super::flow::{Content, Flow, Font, Leading, Paragraph, Step, is_monospaced};
use super::{Cause, Unseen, has_words, is_unreadable};
use crate::read::ooxml::palette::{Fill, Palette, share};
use crate::read::ooxml::tree::Node;
use crate::read::pdf::state::Colour;

/// What the runs of a text box or cell start from.
pub(super) struct Context<'c, 't> {
    pub(super) palette: &'c Palette,
    /// List styles, the nearest first.
    pub(super) lists: &'c [Node<'t>],
    /// The colour of text that the shape's or table's style gives; it comes after the shape's own list style.
    pub(super) styled_ink: Option<Option<Colour>>,
    /// The colour behind the text, and why text of that colour is unseen.
    pub(super) ground: Option<(Colour, Cause)>,
    pub(super) is_bare: bool,
    pub(super) font_scale: f64,
}

impl<'t> Context<'_, 't> {
    pub(super) fn paragraphs(&self, body: Node<'t>, flow: &mut Flow, unseen: &mut Unseen) {
        for (number, node) in body.children().filter(|it| it.name() == "p").enumerate() {
            let own = node.child("pPr");
            let level =
                format!("lvl{}pPr", own.and_then(|it| it.number("lvl")).unwrap_or(0.0) + 1.0);
            let levels: Vec<Option<Node<'t>>> =
                self.lists.iter().map(|list| list.child(&level)).collect();
            let defaults: Vec<Option<Node<'t>>> =
                levels.iter().map(|it| it.and_then(|it| it.child("defRPr"))).collect();
            let start = flow.pieces.len();
            for child in node.children() {
                match child.name() {
                    "fld" if child.is("type", "slidenum") => {}
                    "r" | "fld" => self.run(child, &defaults, flow, unseen),
                    "br" => _ = flow.push(Content::LineBreak, 0.0, 0.0),
                    _ => {}
                }
            }
            let chain = || own.iter().chain(levels.iter().flatten()).copied();
            let sized = node.path(&["r", "rPr"]).or_else(|| node.child("endParaRPr"));
            let size = font_size(sized, &defaults) * self.font_scale;
            let points = |it: Node<'_>| Some(it.child("spcPts")?.number("val")? / 100.0);
            let times = |it: Node<'_>| share(it.child("spcPct")?, "val");
            let spacing = |name: &str| chain().find_map(|it| it.child(name));
            let space = |name: &str| {
                spacing(name).and_then(|it| points(it).or_else(|| Some(times(it)? * size * 1.2)))
            };
            let length = |name: &str| chain().find_map(|it| it.number(name)).unwrap_or(0.0) / EMU;
            let bullet = chain()
                .flat_map(Node::children)
                .find(|it| matches!(it.name(), "buNone" | "buChar" | "buAutoNum"));
            let leading = spacing("lnSpc").and_then(|it| {
                points(it).map(Leading::Exactly).or_else(|| times(it).map(Leading::Times))
            });
            let paragraph = Paragraph {
                before: space("spcBef").filter(|_| number > 0).unwrap_or(0.0),
                after: space("spcAft").unwrap_or(0.0),
                left: length("marL"),
                // A bullet takes the space of a hanging indent.
                first_line: if bullet.is_some_and(|it| it.name() != "buNone") {
                    0.0
                } else {
                    length("indent")
                },
                leading: leading.unwrap_or(Leading::Times(1.0)),
                align: match chain().find_map(|it| it.get("algn")).as_deref() {
                    Some("ctr") => 0.5,
                    Some("r") => 1.0,
                    _ => 0.0,
                },
                size,
            };
            flow.steps.push(Step::Paragraph(paragraph, start..flow.pieces.len()));
        }
    }

    fn run(
        &self,
        run: Node<'t>,
        defaults: &[Option<Node<'t>>],
        flow: &mut Flow,
        unseen: &mut Unseen,
    ) {
        let Some(element) = run.child("t") else { return };
        let (own, text, palette) = (run.child("rPr"), element.text(), self.palette);
        let chain = || own.iter().chain(defaults.iter().flatten()).copied();
        let stated = |node: Option<Node<'_>>| palette.fill(node?).map(Fill::colour);
        let ink = stated(own)
            .or_else(|| stated(*defaults.first()?))
            .or(self.styled_ink)
            .or_else(|| defaults.iter().find_map(|it| stated(*it)))
            .unwrap_or_else(|| palette.scheme("tx1"));
        // Links take their colour from the theme, and outlined letters can be read on anything.
        let is_outlined =
            own.and_then(|it| palette.fill(it.child("ln")?)).is_some_and(|fill| fill != Fill::None);
        let highlight = own.and_then(|it| palette.colour(it.child("highlight")?));
        let is_link = own.is_some_and(|it| it.child("hlinkClick").is_some());
        let ink = if is_link && highlight.is_none() {
            palette.scheme("hlink")
        } else {
            ink.filter(|_| !is_outlined)
        };
        let ground = highlight.map(|colour| (colour, Cause::Blot)).or(self.ground);
        if let Some((ink, (colour, cause))) = ink.zip(ground)
            && is_unreadable(ink, colour)
            && has_words(&text)
        {
            unseen.add(element.at, 0..text.len(), cause);
        }
        let font = Font {
            size: font_size(own, defaults) * self.font_scale,
            is_bold: chain().find(|it| it.get("b").is_some()).is_some_and(|it| it.has_flag("b")),
            is_monospaced: chain()
                .find_map(|it| it.child("latin")?.get("typeface"))
                .is_some_and(|it| is_monospaced(&it)),
            bare_ink: ink.filter(|_| self.is_bare && highlight.is_none()),
        };
        flow.add_text(element.at, &text, font);
    }
}

/// In points.
fn font_size(own: Option<Node<'_>>, defaults: &[Option<Node<'_>>]) -> f64 {
    let inherited = || defaults.iter().flatten().find_map(|it| it.number("sz"));
    own.and_then(|it| it.number("sz")).or_else(inherited).unwrap_or(1800.0) / 100.0
}
