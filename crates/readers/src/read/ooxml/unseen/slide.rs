//! The shapes and the text of a slide, with what they inherit from its layout and master (ISO/IEC 29500-1 §19.3).

use std::collections::{BTreeMap, BTreeSet};

use super::cover::{self, Scene, can_cover, share_within};
use super::drawing::{Body, DEPTH_MAX, EMU, Shape, TO_POINTS, children_to_parent, frame_of, pair};
use super::flow::{Flow, Step};
use super::text_body::Context;
use super::{Cause, Unseen};
use crate::read::ooxml::package::Parts;
use crate::read::ooxml::palette::{Fill, Palette, share};
use crate::read::ooxml::tree::{Node, Tree};
use crate::read::pdf::geometry::{Matrix, Point, Rect};
use crate::read::pdf::state::Colour;

/// Shapes behind a text that are looked at to learn its background.
const BEHIND_MAX: usize = 2000;

/// Elements that are shapes.
pub fn is_shape(name: &str) -> bool {
    matches!(name, "sp" | "pic" | "graphicFrame" | "cxnSp")
}

/// What all slides of a presentation share.
pub struct Deck {
    /// In points.
    size: Option<Point>,
    /// The `tableStyles` part.
    table_styles: String,
}

impl Deck {
    pub fn of(parts: &dyn Parts, main: &str) -> Self {
        let text = parts.xml(main).unwrap_or_default();
        let size = Tree::parse(&text).and_then(|tree| pair(tree.root()?.find("sldSz"), "cx", "cy"));
        let table_styles = parts.linked(main, "tableStyles").and_then(|name| parts.xml(&name));
        Self {
            size: size.map(|(width, height)| (width / EMU, height / EMU)),
            table_styles: table_styles.unwrap_or_default().into_owned(),
        }
    }

    pub fn unseen(&self, parts: &dyn Parts, part: &str, text: &str) -> Unseen {
        let layout = parts.linked(part, "slideLayout");
        let master = layout.as_ref().and_then(|layout| parts.linked(layout, "slideMaster"));
        let theme = master.as_ref().and_then(|master| parts.linked(master, "theme"));
        let theme = theme.or_else(|| Some("ppt/theme/theme1.xml".to_owned()));
        let [layout, master, theme] = [layout, master, theme]
            .map(|name| name.and_then(|name| parts.xml(&name)).unwrap_or_default());
        let trees = [text, &*layout, &*master].map(Tree::parse);
        let [Some(own), layout, master] = trees.each_ref().map(|tree| tree.as_ref()?.root()) else {
            return if trees[0].is_none() { Unseen::cut() } else { Unseen::default() };
        };
        let levels: Vec<Node<'_>> = [Some(own), layout, master].into_iter().flatten().collect();
        let map = levels.iter().find_map(|it| {
            it.path(&["clrMapOvr", "overrideClrMapping"]).or_else(|| it.child("clrMap"))
        });
        let palette = Palette::of(&theme, map);
        let targets = own
            .child("timing")
            .into_iter()
            .flat_map(Node::descendants)
            .filter(|it| it.name() == "spTgt");
        let mut slide = Slide {
            deck: self,
            background: background(&levels, &palette),
            palette,
            placeholders: [layout, master].map(placeholders),
            text_styles: master.and_then(|master| master.child("txStyles")),
            animated: targets.filter_map(|it| it.get("spid")).collect(),
            table_inks: None,
            shapes: Vec::new(),
            unseen: Unseen::default(),
        };
        slide.group(own, Group { to_page: TO_POINTS, is_hidden: false, is_animated: false }, 0);
        let Slide { shapes, mut unseen, .. } = slide;
        let page_area = self.size.map_or(f64::INFINITY, |(width, height)| width * height);
        let scene = Scene { shapes: &shapes, parts, part, page_area };
        cover::find(&scene, |_| vec![(0.0, 0.0); shapes.len()], &mut unseen);
        unseen
    }
}

/// The background of a slide, if it has one colour and the layout and master paint nothing on it.
fn background(levels: &[Node<'_>], palette: &Palette) -> Option<Colour> {
    let paints = |node: Node<'_>| match node.name() {
        "spPr" => palette.fill(node).is_some_and(|fill| fill != Fill::None),
        "fillRef" => !node.is("idx", "0"),
        name => name == "pic",
    };
    if levels.iter().skip(1).any(|level| level.descendants().any(paints)) {
        return None;
    }
    let stated = levels.iter().find_map(|level| level.find("bg"))?.children().next()?;
    match stated.name() {
        "bgRef" if stated.is("idx", "1001") => palette.colour(stated),
        _ => palette.fill(stated)?.colour(),
    }
}

fn placeholder(shape: Node<'_>) -> Option<Node<'_>> {
    shape.children().next()?.path(&["nvPr", "ph"])
}

/// The type of the master's placeholder that a placeholder follows.
fn family(placeholder: Node<'_>) -> String {
    match placeholder.get("type").as_deref() {
        Some("title" | "ctrTitle") => "title",
        Some(kind @ ("dt" | "ftr" | "sldNum" | "hdr")) => kind,
        _ => "body",
    }
    .to_owned()
}

/// The placeholders of a layout or master, by index and by family.
fn placeholders(level: Option<Node<'_>>) -> BTreeMap<String, Node<'_>> {
    let mut all = BTreeMap::new();
    for shape in level.into_iter().flat_map(Node::descendants).filter(|it| it.name() == "sp") {
        let keys = placeholder(shape).into_iter().flat_map(|it| [it.get("idx"), Some(family(it))]);
        for key in keys.flatten() {
            all.entry(key).or_insert(shape);
        }
    }
    all
}

#[derive(Clone, Copy)]
struct Group {
    to_page: Matrix,
    is_hidden: bool,
    is_animated: bool,
}

struct Slide<'d, 't> {
    deck: &'d Deck,
    palette: Palette,
    background: Option<Colour>,
    /// Of the layout and of the master.
    placeholders: [BTreeMap<String, Node<'t>>; 2],
    text_styles: Option<Node<'t>>,
    /// Ids of shapes.
    animated: BTreeSet<String>,
    /// The colour of the body text of each table style, once it is needed.
    table_inks: Option<BTreeMap<String, Option<Colour>>>,
    shapes: Vec<Shape<'t>>,
    unseen: Unseen,
}

impl<'t> Slide<'_, 't> {
    fn group(&mut self, node: Node<'t>, outer: Group, depth: usize) {
        self.unseen.is_cut |= depth > DEPTH_MAX;
        for child in node.children().filter(|_| depth <= DEPTH_MAX) {
            let identity = child.children().next().and_then(|it| it.child("cNvPr"));
            let mut own = outer;
            if is_shape(child.name()) || child.name() == "grpSp" {
                own.is_hidden |= identity.is_some_and(|it| it.has_flag("hidden"));
                own.is_animated |= identity
                    .and_then(|it| it.get("id"))
                    .is_some_and(|id| self.animated.contains(&id));
            }
            match child.name() {
                name if is_shape(name) => self.shape(child, own),
                "grpSp" => {
                    own.to_page = children_to_parent(child, None).then(&outer.to_page);
                    self.group(child, own, depth + 1);
                }
                "cSld" | "spTree" | "AlternateContent" | "Choice" => {
                    self.group(child, own, depth + 1)
                }
                _ => {}
            }
        }
    }

    fn shape(&mut self, node: Node<'t>, group: Group) {
        let kind = placeholder(node).map(family);
        let [layout, master] = &self.placeholders;
        let indexed =
            placeholder(node).and_then(|it| it.get("idx")).and_then(|index| layout.get(&index));
        let inherited =
            kind.iter().flat_map(|kind| [indexed.or_else(|| layout.get(kind)), master.get(kind)]);
        let sources: Vec<Node<'t>> =
            [node].into_iter().chain(inherited.flatten().copied()).collect();
        let frame =
            sources.iter().find_map(|it| frame_of(*it, None)).map(|it| it.then(&group.to_page));
        let is_outside = |(frame, (width, height)): (Matrix, Point)| {
            let Rect { left, bottom, right, top } = frame.bounds(&Rect::UNIT);
            (left - width).max(bottom - height).max(-right).max(-top) > -1e-9
        };
        if group.is_hidden || frame.zip(self.deck.size).is_some_and(is_outside) {
            self.unseen.off_slide.insert(node.at);
            return;
        }
        let mut shape =
            Shape { is_animated: group.is_animated, ..Shape::of(&sources, frame, &self.palette) };
        if node.name() == "graphicFrame" {
            shape.fill = Fill::Translucent;
            shape.body = node.find("tbl").map(|table| self.table(table));
        } else if let Some(text) = node.child("txBody") {
            let bodies = || sources.iter().filter_map(|it| it.child("txBody"));
            let style = match kind.as_deref() {
                Some("title") => "titleStyle",
                Some("body") => "bodyStyle",
                _ => "otherStyle",
            };
            // The shape's own list style always comes first; without one, its body stands in and matches nothing.
            let lists = bodies().map(|body| body.child("lstStyle").unwrap_or(body));
            let lists: Vec<Node<'t>> =
                lists.chain(self.text_styles.and_then(|it| it.child(style))).collect();
            // Programs disagree on the colour that a placeholder's style passes on.
            let styled =
                |source: &Node<'_>| self.palette.colour(source.path(&["style", "fontRef"])?);
            let styled_ink =
                styled(&node).map(Some).or_else(|| sources.iter().find_map(styled).map(|_| None));
            let context = Context {
                palette: &self.palette,
                lists: &lists,
                styled_ink,
                ground: self.ground(&shape),
                is_bare: shape.fill == Fill::None,
                font_scale: text
                    .path(&["bodyPr", "normAutofit"])
                    .and_then(|it| share(it, "fontScale"))
                    .unwrap_or(1.0),
            };
            let mut flow = Flow::default();
            context.paragraphs(text, &mut flow, &mut self.unseen);
            shape.body = Some(Body::new(
                flow,
                &bodies().filter_map(|it| it.child("bodyPr")).collect::<Vec<_>>(),
            ));
        }
        self.shapes.push(shape);
    }

    /// The one colour behind all of a shape's text.
    fn ground(&self, shape: &Shape<'_>) -> Option<(Colour, Cause)> {
        if shape.fill != Fill::None {
            return shape.fill.colour().map(|colour| (colour, Cause::Blot));
        }
        let bounds = |shape: &Shape<'_>| shape.frame.map(|frame| frame.bounds(&Rect::UNIT));
        let overlaps = |other: &&Shape<'_>| {
            other.fill != Fill::None
                && bounds(other).zip(bounds(shape)).is_none_or(|(a, b)| a.meet(&b).area() > 0.0)
        };
        match self.shapes.iter().rev().take(BEHIND_MAX).find(overlaps) {
            None if self.shapes.len() <= BEHIND_MAX => {
                self.background.map(|colour| (colour, Cause::Paper))
            }
            Some(behind)
                if can_cover(behind)
                    && share_within(&shape.frame?, &behind.outline(&behind.frame?)) >= 0.9 =>
            {
                behind.fill.colour().map(|colour| (colour, Cause::Blot))
            }
            _ => None,
        }
    }

    /// The colour of a table's body text; `None` if it is unknown.
    fn table_ink(&mut self, table: Node<'_>) -> Option<Colour> {
        let (palette, styles) = (&self.palette, &self.deck.table_styles);
        let inks = self.table_inks.get_or_insert_with(|| {
            let tree = Tree::parse(styles);
            let all = tree.as_ref().and_then(Tree::root).into_iter().flat_map(Node::children);
            all.filter_map(|it| {
                Some((it.get("styleId")?, palette.colour(it.path(&["wholeTbl", "tcTxStyle"])?)))
            })
            .collect()
        });
        let id = table.path(&["tblPr", "tableStyleId"]).map(Node::text).unwrap_or_default();
        inks.get(&id).copied().unwrap_or_else(|| palette.scheme("tx1"))
    }

    fn table(&mut self, table: Node<'t>) -> Body {
        let (ink, properties) = (self.table_ink(table), table.child("tblPr"));
        let is_styled = properties.is_some_and(|it| it.child("tableStyleId").is_some());
        let [first_row, last_row, first_column, last_column] =
            ["firstRow", "lastRow", "firstCol", "lastCol"]
                .map(|name| is_styled && properties.is_some_and(|it| it.has_flag(name)));
        let columns = table.child("tblGrid").into_iter().flat_map(Node::children);
        let widths: Vec<f64> = columns.map(|it| it.number("w").unwrap_or(0.0) / EMU).collect();
        let rows: Vec<Node<'t>> = table.children().filter(|it| it.name() == "tr").collect();
        let mut flow = Flow::default();
        for (y, row) in rows.iter().enumerate() {
            flow.steps.push(Step::RowStart);
            for (x, cell) in row.children().filter(|it| it.name() == "tc").enumerate() {
                flow.steps.push(Step::Cell(widths.get(x).copied().unwrap_or(0.0)));
                let Some(text) = cell.child("txBody") else { continue };
                // Headings have colours of their own in the table's style.
                let is_heading = first_row && y == 0
                    || last_row && y + 1 == rows.len()
                    || first_column && x == 0
                    || last_column && x + 1 == widths.len();
                let fill =
                    cell.child("tcPr").and_then(|it| self.palette.fill(it)).and_then(Fill::colour);
                let context = Context {
                    palette: &self.palette,
                    lists: &[text.child("lstStyle").unwrap_or(text)],
                    styled_ink: Some(ink.filter(|_| !is_heading)),
                    ground: fill.map(|colour| (colour, Cause::Blot)),
                    is_bare: false,
                    font_scale: 1.0,
                };
                context.paragraphs(text, &mut flow, &mut self.unseen);
            }
            flow.steps.push(Step::RowEnd(row.number("h").unwrap_or(0.0) / EMU));
        }
        Body { insets: [0.0, 3.6, 0.0, 0.0], ..Body::new(flow, &[]) }
    }
}
