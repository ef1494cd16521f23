//! Lays out an OpenDocument roughly, to find text and pixels that colours or shapes conceal.

mod bars;
mod shapes;

use std::collections::BTreeMap;

use self::bars::Anchor;
use super::canvas::{BODY, Canvas, Concealed, Depth, Placed, Run, Veil};
use super::grid::{Grid, Part};
use super::images::Image;
use super::story::repeats;
use super::styles::{Fill, Look, Styles};
use crate::read::office::cover::{Axis, BLACK, Cover, Text, WHITE, is_dark, is_invisible};
use crate::read::ooxml::unseen::{MARK, has_words};
use crate::read::pdf::geometry::Rect;
use crate::read::pdf::state::Colour;
use crate::read::xml::{Element, Node, walk};

/// Defaults, in points.
const FONT_SIZE: f64 = 11.0;
const COLUMN_WIDTH: f64 = 64.0;
const ROW_HEIGHT: f64 = 12.8;
const PAGE: [f64; 3] = [57.0, 57.0, 480.0];

/// The pages of a text lie this far apart, so that nothing reaches from one to the next.
const PAGE_STRIDE: f64 = 1e7;

const SHAPES: [&str; 8] =
    ["frame", "rect", "custom-shape", "ellipse", "circle", "polygon", "path", "caption"];

/// `None` is a colour that is not known.
#[derive(Clone, Copy)]
enum Background {
    Paper(Option<Colour>),
    Fill(Option<Colour>),
    Highlight(Colour),
}

/// What an element passes on to those inside it.
#[derive(Clone, Copy)]
struct Context {
    colour: Option<Colour>,
    points: f64,
    background: Background,
    /// From where the coordinates of shapes count.
    origin: (f64, f64),
    depth: Depth,
    link: Option<usize>,
    /// Notes and comments are not on the page.
    is_placed: bool,
    /// Set in a shape that floats in front of a text.
    anchor: Option<Anchor>,
    /// The nearest shape, and what it crops from its image.
    frame: Option<(Rect, [f64; 4])>,
}

/// A box in which paragraphs follow each other: the page, a shape or a cell.
struct Flow {
    bounds: Rect,
    y: f64,
    alignment: (f64, f64),
    wraps: bool,
    texts: Vec<Placed>,
    cell: Option<usize>,
    /// Set for a shape that is opaque.
    cover: Option<Cover>,
    is_rectangle: bool,
    has_black: bool,
    has_other: bool,
}

impl Flow {
    fn new(bounds: Rect, alignment: (f64, f64), wraps: bool) -> Self {
        let (texts, y) = (Vec::new(), bounds.bottom);
        let (is_rectangle, has_black, has_other) = (false, false, false);
        Self {
            bounds,
            y,
            alignment,
            wraps,
            texts,
            cell: None,
            cover: None,
            is_rectangle,
            has_black,
            has_other,
        }
    }
}

struct Paragraph<'s> {
    look: &'s Look,
    top: f64,
    /// The height of images in its line.
    inline: f64,
    characters: usize,
    points: f64,
    runs: Vec<Run>,
    /// The dark bars that move with it.
    bars: Vec<(Cover, Depth)>,
}

/// What closing an element ends.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Ends {
    Nothing,
    Inline,
    Paragraph,
    Flow,
    Canvas,
    Data,
}

struct Scene<'s> {
    styles: &'s Styles,
    grid: Grid,
    open: Vec<(usize, Context, Ends)>,
    page: Flow,
    page_number: u32,
    paper: Option<Colour>,
    flows: Vec<Flow>,
    paragraphs: Vec<Paragraph<'s>>,
    columns: Axis,
    /// Default cell styles: of columns by their last index, and of the row.
    column_styles: BTreeMap<u32, String>,
    row_style: Option<String>,
    /// The top and height of the row, and the top of the next.
    row: [f64; 3],
    /// Where the texts of the row's previous cell start.
    previous_cell: usize,
    canvas: Canvas,
    found: Concealed,
}

pub fn concealed(text: &str, styles: &Styles) -> Concealed {
    let width = styles.page.unwrap_or(PAGE)[2];
    let mut scene = Scene {
        styles,
        grid: Grid::default(),
        open: Vec::new(),
        page: Flow::new(Rect::between([0.0, 0.0, width, 0.0]), (0.0, 0.0), true),
        page_number: 0,
        paper: Some(WHITE),
        flows: Vec::new(),
        paragraphs: Vec::new(),
        columns: Axis::new(COLUMN_WIDTH),
        column_styles: BTreeMap::new(),
        row_style: None,
        row: [0.0; 3],
        previous_cell: 0,
        canvas: Canvas::default(),
        found: Concealed::default(),
    };
    let mut count = 0;
    walk(text, |node| match node {
        Node::Open(element) => {
            scene.open(&element, count);
            count += 1;
        }
        Node::Text(text) => scene.text(&text),
        Node::Close(name) => scene.close(name),
        Node::Comment(_) => {}
    });
    scene.end_canvas();
    scene.found
}

impl<'s> Scene<'s> {
    fn on_paper(&self) -> Context {
        Context {
            colour: None,
            points: FONT_SIZE,
            background: Background::Paper(self.paper),
            origin: (0.0, 0.0),
            depth: BODY,
            link: None,
            is_placed: true,
            anchor: None,
            frame: None,
        }
    }

    fn flow(&mut self) -> &mut Flow {
        self.flows.last_mut().unwrap_or(&mut self.page)
    }

    fn open(&mut self, element: &Element<'_>, at: usize) {
        let (styles, name, part) = (self.styles, element.name(), self.grid.open(element));
        let (mut context, around) =
            self.open.last().map_or((self.on_paper(), Ends::Nothing), |it| (it.1, it.2));
        let mut look = styles.of(element);
        let ends = match (part, name) {
            (Some(Part::Sheet), _) | (_, "page" | "master-page") => {
                self.begin_canvas(element, look, part.is_some());
                self.open.push((at, self.on_paper(), Ends::Canvas));
                return;
            }
            (Some(Part::Columns | Part::Rows), _) => self.line(element, look),
            (Some(Part::Cells), _) => {
                look = self.cell(element, at, &mut context);
                Ends::Flow
            }
            (_, "p" | "h") => {
                if look.breaks_page {
                    self.turn_page();
                }
                let top = self.flow().y + look.spacing.0;
                let (characters, runs) = (0, Vec::new());
                self.paragraphs.push(Paragraph {
                    look,
                    top,
                    inline: 0.0,
                    characters,
                    points: 0.0,
                    runs,
                    bars: Vec::new(),
                });
                Ends::Paragraph
            }
            (_, "note" | "annotation" | "notes" | "tracked-changes" | "object") => {
                context = Context {
                    background: Background::Fill(None),
                    is_placed: false,
                    ..self.on_paper()
                };
                self.flows.push(Flow::new(Rect::NOTHING, (0.0, 0.0), false));
                Ends::Flow
            }
            _ if name == "g" || SHAPES.contains(&name) => {
                self.shape(element, at, look, &mut context)
            }
            (_, "binary-data") => {
                let image = self
                    .found
                    .images
                    .last_mut()
                    .filter(|it| it.inline.is_none() && it.part.is_empty());
                match image {
                    Some(image) => image.inline = Some((at, String::new())),
                    None => self
                        .found
                        .images
                        .push(Image { inline: Some((at, String::new())), ..Image::default() }),
                }
                Ends::Data
            }
            _ => {
                self.other(element, at, &mut context);
                if matches!(around, Ends::Paragraph | Ends::Inline) {
                    Ends::Inline
                } else {
                    Ends::Nothing
                }
            }
        };
        context.colour = look.colour.unwrap_or(context.colour);
        context.points = look.points.unwrap_or(context.points);
        context.background = match (look.highlight, look.fill) {
            (Some(colour), _) => Background::Highlight(colour),
            (None, Fill::Opaque(colour)) => Background::Fill(colour),
            (None, Fill::Translucent) => Background::Fill(None),
            (None, Fill::Unset | Fill::Clear) => context.background,
        };
        self.open.push((at, context, ends));
    }

    fn begin_canvas(&mut self, element: &Element<'_>, look: &Look, is_sheet: bool) {
        self.end_canvas();
        let styles = self.styles;
        let master = element.get("master-page-name").and_then(|name| styles.masters.get(&name));
        let fill = match (look.fill, master) {
            (Fill::Unset, Some((style, _))) => styles.named(style, "drawing-page").fill,
            (fill, _) => fill,
        };
        self.paper = match fill {
            _ if is_sheet || master.is_some_and(|master| master.1) => None,
            Fill::Opaque(colour) => colour,
            Fill::Translucent => None,
            Fill::Unset | Fill::Clear => Some(WHITE),
        };
    }

    fn end_canvas(&mut self) {
        self.canvas.texts.append(&mut self.page.texts);
        self.found.add(std::mem::take(&mut self.canvas));
        (self.page.y, self.page_number, self.paper) = (0.0, 0, Some(WHITE));
        (self.columns, self.row) = (Axis::new(COLUMN_WIDTH), [0.0; 3]);
        self.column_styles.clear();
    }

    fn turn_page(&mut self) {
        self.page_number = self.page_number.saturating_add(1);
        self.page.y = f64::from(self.page_number) * PAGE_STRIDE;
        if let Some(paragraph) = self.paragraphs.first_mut().filter(|it| it.characters == 0) {
            paragraph.top = self.page.y;
        }
    }

    /// Columns or rows of a sheet.
    fn line(&mut self, element: &Element<'_>, look: &Look) -> Ends {
        let is_hidden = matches!(element.get("visibility").as_deref(), Some("collapse" | "filter"));
        let size = |default: f64| if is_hidden { 0.0 } else { look.size.unwrap_or(default) };
        let (style, area) = (element.get("default-cell-style-name"), self.grid.area);
        if element.name() == "table-column" {
            self.columns.push(area.columns, size(COLUMN_WIDTH));
            self.column_styles
                .insert(area.columns.1, style.unwrap_or_else(|| "Default".to_owned()));
        } else {
            let (top, height) = (self.row[2], size(ROW_HEIGHT));
            self.row = [top, height, top + height * f64::from(area.rows.1 - area.rows.0 + 1)];
            (self.row_style, self.previous_cell) = (style, self.canvas.texts.len());
        }
        Ends::Nothing
    }

    fn cell(&mut self, element: &Element<'_>, at: usize, context: &mut Context) -> &'s Look {
        let (styles, column, own) =
            (self.styles, self.grid.area.columns.0, element.get("style-name"));
        let of_column = self.column_styles.range(column..).next().map(|(_, style)| style);
        let style = own.as_ref().or(self.row_style.as_ref()).or(of_column);
        let look = styles.named(style.map_or("Default", String::as_str), "table-cell");
        let (left, [top, height, _]) = (self.columns.start(column), self.row);
        let right =
            self.columns.start(column.saturating_add(repeats(element, "number-columns-spanned")));
        let bottom = top + height * f64::from(repeats(element, "number-rows-spanned"));
        let is_number = element.get("value-type").is_some_and(|kind| kind != "string");
        let horizontal = look.horizontal.unwrap_or(if is_number { 1.0 } else { 0.0 });
        let alignment = (horizontal, look.vertical.unwrap_or(1.0));
        let flow = Flow::new(Rect::between([left, top, right, bottom]), alignment, look.wraps);
        self.flows.push(Flow { cell: Some(at), ..flow });
        (context.origin, context.background) = ((left, top), Background::Fill(Some(WHITE)));
        look
    }

    fn text(&mut self, text: &str) {
        let Some(&(at, context, ends)) = self.open.last() else { return };
        if ends == Ends::Data
            && let Some((_, data)) = self.found.images.last_mut().and_then(|it| it.inline.as_mut())
        {
            data.push_str(text);
        }
        let paragraph =
            self.paragraphs.last_mut().filter(|_| matches!(ends, Ends::Paragraph | Ends::Inline));
        let Some(paragraph) = paragraph else { return };
        // A redaction mark is as wide as two characters.
        let words = text
            .split_whitespace()
            .map(|word| word.chars().count() + word.matches(MARK).count() + 1);
        paragraph.characters += words.sum::<usize>();
        if !has_words(text) {
            return;
        }
        paragraph.points = paragraph.points.max(context.points);
        paragraph.runs.push((at, context.link));
        // The automatic colour turns white on a dark fill; a black highlight is a redaction whatever the colour does.
        let (colour, background) = match context.background {
            Background::Highlight(colour) => (context.colour.or(Some(BLACK)), Some(colour)),
            Background::Fill(colour) | Background::Paper(colour) => (context.colour, colour),
        };
        let background =
            colour.zip(background).filter(|it| is_invisible(it.0, it.1)).map(|it| it.1);
        let is_on_paper = matches!(context.background, Background::Paper(_));
        let is_black = !is_on_paper && background.is_some_and(is_dark);
        match background {
            None => {}
            Some(_) if is_on_paper => self.canvas.pale.push((self.page_number, at)),
            Some(_) if is_black => self.found.redact((at, context.link), Veil::Black),
            Some(_) => drop(self.found.texts.insert(at, Veil::Background)),
        }
        let flow = self.flow();
        flow.has_black |= is_black;
        flow.has_other |= !is_black;
    }

    fn close(&mut self, name: &str) {
        self.grid.close(name);
        let Some((_, context, ends)) = self.open.pop() else { return };
        match ends {
            Ends::Paragraph => self.end_paragraph(&context),
            Ends::Flow => self.end_flow(&context),
            Ends::Canvas => self.end_canvas(),
            Ends::Nothing | Ends::Inline | Ends::Data => {}
        }
    }

    fn end_paragraph(&mut self, context: &Context) {
        let Some(Paragraph { look, top, inline, characters, points, runs, bars }) =
            self.paragraphs.pop()
        else {
            return;
        };
        let flow = self.flow();
        let horizontal = look.horizontal.unwrap_or(flow.alignment.0);
        let mut text = Text {
            frame: Rect { bottom: top + inline, ..flow.bounds },
            characters: characters.saturating_sub(1),
            points: if runs.is_empty() { context.points } else { points },
            alignment: (horizontal, 0.5),
            wraps: flow.wraps,
            limit: if horizontal > 0.0 { flow.bounds.right } else { f64::MAX },
        };
        text.frame.top = text.frame.bottom + text.height() * look.line_height.unwrap_or(1.0);
        let end = if runs.is_empty() && inline > 0.0 { top + inline } else { text.frame.top };
        flow.y = flow.y.max(end + look.spacing.1);
        let is_redacted = runs.is_empty() && characters > 0;
        if context.is_placed && !runs.is_empty() {
            flow.texts.push(Placed { text, depth: context.depth, runs, cell: flow.cell });
        }
        for bar in bars.into_iter().filter(|_| !is_redacted) {
            self.place_bar(bar, [top, top + inline, end]);
        }
    }

    fn end_flow(&mut self, context: &Context) {
        let Some(mut flow) = self.flows.pop() else { return };
        let offset = (flow.bounds.top - flow.y) * flow.alignment.1;
        for Placed { text, .. } in &mut flow.texts {
            (text.frame.bottom, text.frame.top) =
                (text.frame.bottom + offset, text.frame.top + offset);
        }
        if flow.cell.is_some() && flow.y > flow.bounds.bottom {
            for earlier in
                self.canvas.texts.iter_mut().skip(self.previous_cell).filter(|it| it.cell.is_some())
            {
                earlier.text.limit = earlier.text.limit.min(flow.bounds.left);
            }
            self.previous_cell = self.canvas.texts.len();
        }
        self.found.cells.extend(flow.cell.filter(|_| flow.has_black && !flow.has_other));
        // A light box with text is a note or a button.
        let cover = flow.cover.filter(|it| flow.is_rectangle && (it.is_dark || !flow.has_other));
        if let Some((cover, anchor)) = cover.zip(context.anchor) {
            self.float((cover, context.depth), anchor, flow.has_other);
        }
        self.canvas.covers.extend(cover.map(|cover| (cover, context.depth)));
        self.canvas.texts.append(&mut flow.texts);
    }
}
