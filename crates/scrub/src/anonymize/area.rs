//! A box that the user drew on a PDF page or an image, as the value of a plan's row.

use crate::read::pdf::geometry::Rect;

/// Written `image 1a2b3c4d5e6f page 3 0.1 0.2 0.5 0.25`: the ID of the PDF or image file, the page (1 for an image), and the
/// left, top, right and bottom edges as fractions of the page as it is displayed.
#[derive(Clone, Debug)]
pub(crate) struct PlannedArea {
    pub(crate) file: String,
    pub(crate) page: u32,
    /// With y downwards.
    pub(crate) edges: Rect,
}

impl PlannedArea {
    pub(super) fn parse(value: &str) -> Option<Self> {
        let (file, rest) = value.split_once(" page ")?;
        let mut numbers = rest.split_whitespace();
        let page = numbers.next()?.parse().ok().filter(|page| *page > 0)?;
        let fraction = |it: &str| it.parse().ok().filter(|it| (0.0..=1.0).contains(it));
        let edges: Vec<f64> = numbers.map(fraction).collect::<Option<_>>()?;
        let edges = Rect::between(edges.try_into().ok()?);
        (edges.area() > 0.0).then(|| Self { file: file.to_owned(), page, edges })
    }
}
