//! Where the shapes and images of an OpenDocument are.

use super::{Anchor, BODY, Background, Context, Ends, Flow, PAGE, PAGE_STRIDE, Scene};
use crate::read::odf::images::Image;
use crate::read::odf::styles::{Fill, Look, points};
use crate::read::office::cover::{Cover, is_dark};
use crate::read::pdf::geometry::Rect;
use crate::read::xml::Element;

/// The default space around the text of a shape, in points.
const PADDING: (f64, f64) = (7.1, 3.5);

/// The z-index of shapes behind the text.
const BEHIND: i64 = -2;

impl Scene<'_> {
    /// Links, page breaks, and what tells more about the open shape.
    pub(super) fn other(&mut self, element: &Element<'_>, at: usize, context: &mut Context) {
        match element.name() {
            "a" => context.link = Some(at),
            "soft-page-break" => self.turn_page(),
            // The cells of a table on a slide may have the colours of a template.
            "table" if context.frame.is_some() => {
                self.canvas.painted.insert(self.page_number);
            }
            "enhanced-geometry" => {
                let kind = element.get("type").unwrap_or_default().to_lowercase();
                self.flow().is_rectangle =
                    ["rectangle", "round-rectangle", "ooxml-rect", "ooxml-roundrect"]
                        .contains(&kind.as_str());
            }
            "text-box" => self.flow().is_rectangle = true,
            "image" | "fill-image" | "background-image" => {
                let frame = context.frame.filter(|_| element.name() == "image");
                let (part, clip) =
                    (element.get("href").unwrap_or_default(), frame.map_or([0.0; 4], |it| it.1));
                if let Some((bounds, _)) = frame.filter(|_| context.is_placed) {
                    self.canvas.images.push((bounds, context.depth, self.found.images.len()));
                    self.canvas.painted.insert(self.page_number);
                }
                self.found.images.push(Image { part, clip, ..Image::default() });
            }
            _ => {}
        }
    }

    pub(super) fn shape(
        &mut self,
        element: &Element<'_>,
        at: usize,
        look: &Look,
        context: &mut Context,
    ) -> Ends {
        let length = |name: &str| points(&element.get(name)?);
        let size = length("width").map(|width| (width, length("height").unwrap_or(0.0)));
        let mut corner = (length("x").unwrap_or(0.0), length("y").unwrap_or(0.0));
        let (mut origin, is_outermost) = (context.origin, context.depth == BODY);
        if let Some(anchor) =
            element.get("anchor-type").filter(|_| is_outermost || context.frame.is_some())
        {
            origin = self.anchor(element, &anchor, look, size.unwrap_or_default(), &mut corner);
        }
        let z = element.get("z-index").and_then(|z| z.parse::<i64>().ok());
        let z = if look.is_behind && self.grid.sheet.is_none() && !self.paragraphs.is_empty() {
            BEHIND
        } else {
            z.unwrap_or(if is_outermost { 0 } else { context.depth.0 })
        };
        let is_placed = context.is_placed && element.get("transform").is_none();
        let anchor = match element.get("anchor-type").as_deref() {
            _ if !is_outermost => context.anchor,
            _ if look.is_behind || look.displaces_text || self.grid.sheet.is_some() => None,
            None | Some("as-char") => None,
            Some(kind) if kind == "page" || look.relative_to.1.starts_with("page") => {
                Some(Anchor::Page)
            }
            Some(_) => Some(Anchor::Paragraph),
        };
        *context = Context { origin, depth: (z, at), is_placed, anchor, ..self.on_paper() };
        if element.name() == "g" {
            return Ends::Nothing;
        }
        let ((x, y), (width, height)) =
            ((origin.0 + corner.0, origin.1 + corner.1), size.unwrap_or_default());
        let bounds = Rect::between([x, y, x + width, y + height]);
        context.frame = Some((bounds, look.clip));
        let fill = match look.fill {
            Fill::Unset if element.name() != "frame" => Fill::Opaque(None),
            fill => fill,
        };
        let inner = Rect::between([
            x + PADDING.0,
            y + PADDING.1,
            x + width - PADDING.0,
            y + height - PADDING.1,
        ]);
        let mut flow = Flow::new(inner, (0.0, look.vertical.unwrap_or(0.0)), true);
        flow.is_rectangle = element.name() == "rect";
        if let Fill::Opaque(colour) = fill {
            context.background = Background::Fill(colour);
            flow.cover = is_placed.then(|| Cover { bounds, is_dark: colour.is_some_and(is_dark) });
        }
        if matches!(fill, Fill::Opaque(_) | Fill::Translucent) {
            self.canvas.painted.insert(self.page_number);
        }
        self.flows.push(flow);
        Ends::Flow
    }

    /// From where the coordinates of a shape in a text count.
    fn anchor(
        &mut self,
        element: &Element<'_>,
        anchor: &str,
        look: &Look,
        (width, height): (f64, f64),
        corner: &mut (f64, f64),
    ) -> (f64, f64) {
        let [margin_left, margin_top, _] = self.styles.page.unwrap_or(PAGE);
        let number = element.get("anchor-page-number").and_then(|it| it.parse::<u32>().ok());
        let page =
            f64::from(number.map_or(self.page_number, |it| it.saturating_sub(1))) * PAGE_STRIDE;
        let (Rect { left, right, .. }, y) = (self.flow().bounds, self.flow().y);
        let paragraph = self.paragraphs.last_mut();
        let top = paragraph.as_ref().map_or(y, |paragraph| paragraph.top);
        if let Some(paragraph) = paragraph.filter(|_| anchor == "as-char") {
            paragraph.inline = paragraph.inline.max(height);
            *corner =
                ((right - left - width).max(0.0) * paragraph.look.horizontal.unwrap_or(0.0), 0.0);
            return (left, top);
        }
        let y = match (look.relative_to.1.as_str(), anchor) {
            ("page-content", _) => page,
            ("page", _) | (_, "page") => page - margin_top,
            _ => top,
        };
        if let Some(share) = look.position {
            corner.0 = (right - left - width) * share;
            return (left, y);
        }
        match (look.relative_to.0.as_str(), anchor) {
            ("page-content", _) => (0.0, y),
            ("page", _) | (_, "page") => (-margin_left, y),
            _ => (left, y),
        }
    }
}
