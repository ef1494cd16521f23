//! The text and the drawings of a Word story: the body, a header, or the notes (ISO/IEC 29500-1 §17.3).

mod drawings;

use super::anchor::{Anchor, Page};
use super::cover::{self, Scene};
use super::drawing::{Body, DEPTH_MAX, Form, Position, Shape, shift, size_of};
use super::flow::{Content, ESTIMATES, Flow, Font, Layout, Leading, Paragraph, Step};
use super::{Cause, Unseen, has_words, is_unreadable};
use crate::read::office::cover::{BAR_HEIGHT_MIN, REACH};
use crate::read::ooxml::package::Parts;
use crate::read::ooxml::palette::{Fill, Palette, hexadecimal};
use crate::read::ooxml::styles::{Look, Paint, Styles};
use crate::read::ooxml::tree::{Node, Tree};
use crate::read::pdf::geometry::{Matrix, Point, Rect};
use crate::read::pdf::state::{Colour, is_dark};

const WHITE: Colour = [1.0; 3];

/// How far, in points, text may be from a drawing and still be on it, by whether the drawing is fixed to the page.
const NEAR: [f64; 2] = [12.0, 100.0];

/// Height in points from which a drawing in a header is a background for the body.
const BACKDROP_HEIGHT_MIN: f64 = 150.0;

/// What all stories of a document share.
pub struct Stories {
    pub styles: Styles,
    palette: Palette,
    /// Whether a header paints behind the body.
    has_backdrop: bool,
}

impl Stories {
    pub fn of(parts: &dyn Parts, main: &str) -> Self {
        let part = |kind: &str, usual: &str| {
            parts.xml(parts.linked(main, kind).as_deref().unwrap_or(usual)).unwrap_or_default()
        };
        let styles = Styles::of(&part("styles", "word/styles.xml"));
        let palette = Palette::of(&part("theme", "word/theme/theme1.xml"), None);
        let mut stories = Self { styles, palette, has_backdrop: false };
        let is_backdrop = |(shape, _): &(Shape<'_>, Anchor)| {
            is_coloured(shape)
                && shape.frame.is_some_and(|frame| size_of(&frame).1 >= BACKDROP_HEIGHT_MIN)
        };
        let mut headers = parts.links(main).into_iter().filter(|link| link.kind == "header");
        stories.has_backdrop = headers.any(|header| {
            let text = parts.xml(&header.target).unwrap_or_default();
            let tree = Tree::parse(&text).filter(|_| !text.contains("WaterMark"));
            tree.as_ref()
                .and_then(Tree::root)
                .is_some_and(|root| stories.read(root).0.drawings.iter().any(is_backdrop))
        });
        stories
    }

    fn read<'t>(&self, root: Node<'t>) -> (Story<'_, 't>, Flow) {
        let mut page = Page::of(root.find("sectPr"));
        if matches!(root.name(), "hdr" | "ftr") {
            page.margin.1 = if root.name() == "hdr" { 36.0 } else { page.size.1 - 50.0 };
        }
        let paper = root.child("background").map_or(Paint::Automatic, |background| {
            let colour = background.get("color").and_then(|digits| hexadecimal(&digits));
            let is_white =
                colour.is_none_or(|it| it == WHITE) && background.children().next().is_none();
            if is_white { Paint::Automatic } else { Paint::Unknown }
        });
        let has_drawings = root.descendants().any(|it| matches!(it.name(), "drawing" | "pict"));
        let mut story = Story {
            stories: self,
            page,
            has_drawings,
            drawings: Vec::new(),
            whites: Vec::new(),
            unseen: Unseen::default(),
        };
        let mut flow = Flow::default();
        story.blocks(
            root,
            Context { ground: paper, is_in_styled_table: false, is_in_box: false, depth: 0 },
            &mut flow,
        );
        (story, flow)
    }

    pub fn unseen(&self, parts: &dyn Parts, part: &str, text: &str) -> Unseen {
        let Some(tree) = Tree::parse(text) else { return Unseen::cut() };
        let Some(root) = tree.root() else { return Unseen::default() };
        let (mut story, flow) = self.read(root);
        let page = story.page;
        let body =
            Body { insets: [0.0; 4], page_height: Some(page.text.1), ..Body::new(flow, &[]) };
        let layout = body.flow.layout(body.column(page.text.0), ESTIMATES[0]);
        story.white_text(&layout);
        let Story { mut drawings, mut unseen, .. } = story;
        let has_other_columns = !drawings.is_empty() && has_other_columns(root, &page);
        for (shape, anchor) in &mut drawings {
            shape.paragraph = layout.block_of(anchor.piece).map(|block| block.pieces.clone());
            shape.is_bar = is_bar(shape, anchor, &page);
            shape.position = match position(shape, anchor, &layout) {
                Position::Within | Position::Near if has_other_columns => Position::Far,
                position => position,
            };
            shape.level = match (shape.position, shape.frame) {
                (Position::Within, _) => shape.paragraph.clone().unwrap_or_default(),
                (Position::Near, Some(frame)) => layout.level_with(
                    anchor.piece,
                    &frame.then(&shift(anchor.origin(&layout))).bounds(&Rect::UNIT),
                ),
                _ => 0..0,
            };
        }
        drawings.sort_by(|one, other| one.1.layer.total_cmp(&other.1.layer));
        let behind = drawings.partition_point(|(_, anchor)| anchor.layer < 0.0);
        let (mut shapes, anchors): (Vec<Shape<'_>>, Vec<Anchor>) = drawings.into_iter().unzip();
        let frame = Matrix([page.text.0, 0.0, 0.0, page.text.1, 0.0, 0.0]);
        shapes.insert(
            behind,
            Shape { body: Some(body), ..Shape::new(Some(frame), Fill::None, Form::Box) },
        );
        let offsets = |estimate: (f64, f64)| {
            let layout = shapes[behind]
                .body
                .as_ref()
                .map(|body| body.flow.layout(body.column(page.text.0), estimate));
            let layout = layout.unwrap_or_default();
            let mut offsets: Vec<Point> =
                anchors.iter().map(|anchor| anchor.origin(&layout)).collect();
            offsets.insert(behind, (0.0, 0.0));
            offsets
        };
        cover::find(
            &Scene { shapes: &shapes, parts, part, page_area: page.size.0 * page.size.1 },
            offsets,
            &mut unseen,
        );
        unseen
    }
}

/// Whether white text can be read on a shape.
fn is_coloured(shape: &Shape<'_>) -> bool {
    shape.fill != Fill::None
        && shape.fill.colour().is_none_or(|colour| !is_unreadable(WHITE, colour))
}

/// Whether a shape is dark, and lies in front of the text area.
fn is_bar(shape: &Shape<'_>, anchor: &Anchor, page: &Page) -> bool {
    let is_on_text = |frame: Matrix| {
        let bounds = frame.then(&shift(anchor.offset())).bounds(&Rect::UNIT);
        let (top, bottom) =
            if anchor.is_fixed() { (0.0, page.text.1) } else { (bounds.bottom, bounds.top) };
        let within = bounds.meet(&Rect::between([0.0, top, page.text.0, bottom]));
        within.thickness() >= BAR_HEIGHT_MIN && within.area() > 0.5 * bounds.area()
    };
    anchor.layer > 0.0
        && !anchor.displaces_text
        && shape.fill.colour().is_some_and(is_dark)
        && shape.frame.is_some_and(is_on_text)
}

fn position(shape: &Shape<'_>, anchor: &Anchor, layout: &Layout) -> Position {
    let Some((frame, block)) = shape.frame.zip(layout.block_of(anchor.piece)) else {
        return Position::Near;
    };
    let Rect { bottom: upper, top: lower, .. } =
        frame.then(&shift(anchor.origin(layout))).bounds(&Rect::UNIT);
    if anchor.is_fixed() {
        Position::Fixed
    } else if (block.origin.1..block.end).contains(&upper.midpoint(lower)) {
        Position::Within
    } else if lower < block.origin.1 - REACH || upper > block.end + REACH {
        Position::Far
    } else {
        Position::Near
    }
}

/// Whether a section has several columns, or lines of another length than the layout assumes.
fn has_other_columns(root: Node<'_>, page: &Page) -> bool {
    root.descendants().filter(|it| it.name() == "sectPr").any(|section| {
        section.child("cols").and_then(|it| it.number("num")).is_some_and(|count| count > 1.0)
            || (Page::of(Some(section)).text.0 / page.text.0 - 1.0).abs() > 0.1
    })
}

/// What is around some text.
#[derive(Clone, Copy)]
struct Context {
    /// Automatic for the bare page.
    ground: Paint,
    is_in_styled_table: bool,
    is_in_box: bool,
    depth: usize,
}

impl Context {
    const fn deeper(self) -> Self {
        Self { depth: self.depth + 1, ..self }
    }

    fn on(self, paint: Option<Paint>) -> Self {
        Self { ground: paint.filter(|it| *it != Paint::Automatic).unwrap_or(self.ground), ..self }
    }
}

/// White text on the bare page.
struct White {
    text: usize,
    length: usize,
    piece: usize,
}

struct Story<'s, 't> {
    stories: &'s Stories,
    page: Page,
    /// Without drawings, words need no places.
    has_drawings: bool,
    drawings: Vec<(Shape<'t>, Anchor)>,
    whites: Vec<White>,
    unseen: Unseen,
}

fn look_of(properties: Option<Node<'_>>) -> Look {
    let mut look = Look::default();
    for property in properties.into_iter().flat_map(Node::children) {
        property.element(|element| look.note(element));
    }
    look
}

fn value(node: Node<'_>, path: &[&str]) -> Option<String> {
    node.path(path)?.get("val")
}

impl<'t> Story<'_, 't> {
    fn is_too_deep(&mut self, context: Context) -> bool {
        self.unseen.is_cut |= context.depth > DEPTH_MAX;
        context.depth > DEPTH_MAX
    }

    fn blocks(&mut self, container: Node<'t>, context: Context, flow: &mut Flow) {
        if self.is_too_deep(context) {
            return;
        }
        let context = context.deeper();
        let columns = if container.name() == "tr" {
            container.children().filter(|it| it.name() == "tc").count()
        } else {
            1
        };
        for node in container.children() {
            match node.name() {
                "p" => self.paragraph(node, context, flow),
                "tbl" => {
                    // Table styles colour rows and their text by conditions.
                    let style = value(node, &["tblPr", "tblStyle"]);
                    let is_styled =
                        style.is_some_and(|it| !matches!(it.as_str(), "TableGrid" | "TableNormal"));
                    let inner = Context {
                        is_in_styled_table: is_styled,
                        ..context.on(is_styled.then_some(Paint::Unknown))
                    };
                    self.blocks(node, inner.on(look_of(node.child("tblPr")).shading), flow);
                }
                "tr" => {
                    flow.steps.push(Step::RowStart);
                    self.blocks(node, context, flow);
                    let height = node.path(&["trPr", "trHeight"]).and_then(|it| it.number("val"));
                    flow.steps.push(Step::RowEnd(height.unwrap_or(0.0) / 20.0));
                }
                "tc" => {
                    let width = node
                        .path(&["tcPr", "tcW"])
                        .filter(|it| it.is("type", "dxa"))
                        .and_then(|it| it.number("w"));
                    flow.steps.push(Step::Cell(
                        width.map_or(self.page.text.0 / columns as f64, |twips| twips / 20.0),
                    ));
                    self.blocks(node, context.on(look_of(node.child("tcPr")).shading), flow);
                }
                name if name.ends_with("Pr") || name == "Fallback" => {}
                _ => self.blocks(node, context, flow),
            }
        }
    }

    fn paragraph(&mut self, node: Node<'t>, context: Context, flow: &mut Flow) {
        let (style, own) = (value(node, &["pPr", "pStyle"]), look_of(node.child("pPr")));
        let look = self.stories.styles.look(own, None, style.as_deref());
        let start = flow.pieces.len();
        if node
            .path(&["pPr", "pageBreakBefore"])
            .is_some_and(|it| it.get("val").is_none() || it.has_flag("val"))
        {
            flow.push(Content::PageBreak, 0.0, 0.0);
        }
        self.runs(node, style.as_deref(), context.on(look.shading), flow);
        if node
            .path(&["pPr", "sectPr"])
            .is_some_and(|it| value(it, &["type"]).as_deref() != Some("continuous"))
        {
            flow.push(Content::PageBreak, 0.0, 0.0);
        }
        // Table styles usually switch the spacing off.
        let is_tight = node.parent().is_some_and(|it| it.name() == "tc") && style.is_none();
        let spacing = if is_tight { own } else { look };
        let points = |twips: Option<f64>| twips.unwrap_or(0.0) / 20.0;
        let paragraph = Paragraph {
            before: points(spacing.before),
            after: points(spacing.after.filter(|_| look.is_compact != Some(true))),
            left: points(look.left),
            first_line: points(look.first_line.filter(|_| node.path(&["pPr", "numPr"]).is_none())),
            leading: spacing.leading.unwrap_or(Leading::Times(1.0)),
            align: look.align.unwrap_or(0.0),
            size: look_of(node.path(&["pPr", "rPr"])).or(look).half_points.unwrap_or(20.0) / 2.0,
        };
        flow.steps.push(Step::Paragraph(paragraph, start..flow.pieces.len()));
    }

    fn runs(
        &mut self,
        container: Node<'t>,
        style: Option<&str>,
        context: Context,
        flow: &mut Flow,
    ) {
        if self.is_too_deep(context) {
            return;
        }
        for node in container.children() {
            match node.name() {
                "r" => self.run(node, style, context, flow),
                name if name.ends_with("Pr") || matches!(name, "del" | "moveFrom" | "Fallback") => {
                }
                _ => self.runs(node, style, context.deeper(), flow),
            }
        }
    }

    fn run(&mut self, run: Node<'t>, style: Option<&str>, context: Context, flow: &mut Flow) {
        let own = look_of(run.child("rPr"));
        let styles = &self.stories.styles;
        let mut look = styles.look(own, value(run, &["rPr", "rStyle"]).as_deref(), style);
        // The shading of the paragraph's style is in the context already.
        if own.shading.is_none()
            && look.shading == styles.look(Look::default(), None, style).shading
        {
            look.shading = None;
        }
        if look.is_hidden == Some(true) {
            return;
        }
        for node in run.children() {
            let content = match node.name() {
                "tab" => Content::Tab,
                "br" if node.is("type", "page") => Content::PageBreak,
                "lastRenderedPageBreak" => Content::PageBreak,
                "br" | "cr" => Content::LineBreak,
                name => {
                    match name {
                        "t" => self.text(node, (own, look), context, flow),
                        "drawing" | "pict" | "object" => self.drawing(node, context, flow),
                        "AlternateContent" => {
                            let chosen = node.child("Choice").into_iter().flat_map(Node::children);
                            chosen.for_each(|it| self.drawing(it, context, flow));
                        }
                        _ => {}
                    }
                    continue;
                }
            };
            flow.push(content, 0.0, 0.0);
        }
    }

    /// `own` is what the run itself says, and `look` includes its styles.
    fn text(
        &mut self,
        node: Node<'t>,
        (own, look): (Look, Look),
        context: Context,
        flow: &mut Flow,
    ) {
        let text = node.text();
        let beneath = context.on(look.shading);
        let (ground, is_highlighted) =
            (beneath.on(look.highlight).ground, matches!(look.highlight, Some(Paint::Solid(_))));
        let is_on_dark = matches!(beneath.ground, Paint::Solid(colour) if is_dark(colour));
        let ink = match look.ink.unwrap_or(Paint::Automatic) {
            // The table's style may have a colour of its own for this text.
            _ if context.is_in_styled_table && own.ink.is_none() && !is_highlighted => None,
            Paint::Solid(colour) => Some(colour),
            // Automatic text turns white on dark shading, but not under a highlight.
            Paint::Automatic if !is_on_dark && (is_highlighted || ground == Paint::Automatic) => {
                Some([0.0; 3])
            }
            _ => None,
        };
        match (ink, ground) {
            (Some(ink), Paint::Solid(ground)) if is_unreadable(ink, ground) && has_words(&text) => {
                self.unseen.add(node.at, 0..text.len(), Cause::Blot);
            }
            (Some(ink), Paint::Automatic) if is_unreadable(ink, WHITE) && has_words(&text) => {
                self.whites.push(White {
                    text: node.at,
                    length: text.len(),
                    piece: flow.pieces.len(),
                });
            }
            _ => {}
        }
        if self.has_drawings {
            let font = Font {
                size: look.half_points.unwrap_or(20.0) / 2.0,
                is_bold: look.is_bold == Some(true),
                is_monospaced: look.is_monospaced == Some(true),
                bare_ink: ink.filter(|_| ground == Paint::Automatic),
            };
            flow.add_text(node.at, &text, font);
        }
    }

    /// Notes the white text that is on no drawing.
    fn white_text(&mut self, layout: &Layout) {
        let behind = self
            .drawings
            .iter()
            .filter(|(shape, anchor)| is_coloured(shape) && anchor.layer != 0.0);
        let reach = |(shape, anchor): &(Shape<'_>, Anchor)| {
            let near = NEAR[usize::from(anchor.is_fixed())];
            let Some(frame) = shape.frame else { return Rect::EVERYTHING };
            let Rect { left, bottom, right, top } =
                frame.then(&shift(anchor.origin(layout))).bounds(&Rect::UNIT);
            Rect::between([left - near, bottom - near, right + near, top + near])
        };
        let banners: Vec<Rect> = behind.take(1000).map(reach).collect();
        for white in self.whites.iter().filter(|_| !self.stories.has_backdrop) {
            let place = layout.places.get(white.piece);
            if !place
                .is_some_and(|place| banners.iter().any(|banner| !banner.meet(place).is_empty()))
            {
                self.unseen.add(white.text, 0..white.length, Cause::Paper);
            }
        }
    }
}
