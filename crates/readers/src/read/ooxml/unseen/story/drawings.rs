//! The drawings of a Word story, in DrawingML and in VML.

use super::{Context, Story};
use crate::read::ooxml::far_box::property;
use crate::read::ooxml::styles::Paint;
use crate::read::ooxml::tree::Node;
use crate::read::ooxml::unseen::anchor::Anchor;
use crate::read::ooxml::unseen::drawing::{
    Body, EMU, Shape, TO_POINTS, children_to_parent, frame_of, pair,
};
use crate::read::ooxml::unseen::flow::{Content, Flow};
use crate::read::ooxml::unseen::vml;
use crate::read::pdf::geometry::{Matrix, Point};

impl<'t> Story<'_, 't> {
    pub(super) fn drawing(&mut self, holder: Node<'t>, context: Context, flow: &mut Flow) {
        for node in holder.children() {
            let (first, piece) = (self.drawings.len(), flow.pieces.len());
            let (anchor, size) = if vml::is_shape(node.name()) {
                let style = node.get("style").unwrap_or_default();
                let bounds = vml::bounds(&style).unwrap_or_default();
                let anchor = (property(&style, "position") == Some("absolute"))
                    .then(|| Anchor::of_vml(node, &style, bounds, piece, &self.page));
                self.vml(
                    node,
                    Some(Matrix::ONE),
                    anchor.unwrap_or(Anchor::inline(piece)),
                    context.deeper(),
                );
                (anchor, (bounds[2], bounds[3]))
            } else if matches!(node.name(), "anchor" | "inline") {
                let extent = pair(node.child("extent"), "cx", "cy").unwrap_or_default();
                let anchor = (node.name() == "anchor").then(|| Anchor::of(node, piece, &self.page));
                let content = node.path(&["graphic", "graphicData"]).unwrap_or(node);
                let place = (TO_POINTS, Some(extent));
                self.graphics(
                    content,
                    place,
                    anchor.unwrap_or(Anchor::inline(piece)),
                    context.deeper(),
                );
                (anchor, (extent.0 / EMU, extent.1 / EMU))
            } else {
                continue;
            };
            // A floating drawing takes room if text cannot flow beside it.
            let takes_room = anchor.is_none_or(|it| {
                it.displaces_text && !it.is_fixed() && size.0 > 0.8 * self.page.text.0
            });
            let (width, height) = if takes_room { size } else { (0.0, 0.0) };
            flow.push(Content::Object, width, height);
            // The place of a drawing inside a text box is not known.
            if context.is_in_box || node.child("docPr").is_some_and(|it| it.has_flag("hidden")) {
                self.drawings.truncate(first);
            }
        }
    }

    /// DrawingML shapes. `extent` is the size of a shape or group that fills the whole drawing.
    fn graphics(
        &mut self,
        parent: Node<'t>,
        (to_page, extent): (Matrix, Option<Point>),
        anchor: Anchor,
        context: Context,
    ) {
        if self.is_too_deep(context) {
            return;
        }
        for node in parent.children() {
            match node.name() {
                "wsp" | "pic" => {
                    let frame = frame_of(node, extent).map(|it| it.then(&to_page));
                    let shape = Shape::of(&[node], frame, &self.stories.palette);
                    self.add(
                        shape,
                        node.path(&["txbx", "txbxContent"]),
                        node.child("bodyPr"),
                        anchor,
                        context,
                    );
                }
                "wgp" | "grpSp" | "wpc" => {
                    let inner = (children_to_parent(node, extent).then(&to_page), None);
                    self.graphics(node, inner, anchor, context.deeper());
                }
                _ => {}
            }
        }
    }

    fn vml(&mut self, node: Node<'t>, to_page: Option<Matrix>, anchor: Anchor, context: Context) {
        let style = node.get("style").unwrap_or_default();
        if self.is_too_deep(context) || property(&style, "visibility") == Some("hidden") {
            return;
        }
        let frame = vml::frame_of(&style).zip(to_page).map(|(own, outer)| own.then(&outer));
        if node.name() != "group" {
            return self.add(
                vml::shape(node, frame),
                node.path(&["textbox", "txbxContent"]),
                None,
                anchor,
                context,
            );
        }
        let inner =
            vml::children_to_unit(node).zip(frame).map(|(to_unit, frame)| to_unit.then(&frame));
        for child in node.children().filter(|it| vml::is_shape(it.name())) {
            self.vml(child, inner, anchor, context.deeper());
        }
    }

    fn add(
        &mut self,
        mut shape: Shape<'t>,
        text: Option<Node<'t>>,
        properties: Option<Node<'t>>,
        anchor: Anchor,
        context: Context,
    ) {
        if let Some(text) = text {
            let ground = shape.fill.colour().map_or(Paint::Unknown, Paint::Solid);
            let mut flow = Flow::default();
            self.blocks(
                text,
                Context { ground, is_in_styled_table: false, is_in_box: true, ..context },
                &mut flow,
            );
            shape.body = Some(Body::new(flow, properties.as_slice()));
        }
        shape.displaces_text = anchor.displaces_text;
        self.drawings.push((shape, anchor));
    }
}
