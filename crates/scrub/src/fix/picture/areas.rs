//! Paints the boxes that the user drew on an image.

use super::tiff;
use crate::anonymize::PlannedArea;
use crate::fix::{Effect, Job};
use crate::kind::Kind;
use crate::picture::raster::Raster;
use crate::read::pdf::geometry::Area;
use crate::report::Reason;

pub(super) fn paint(
    job: &mut Job,
    path: &[String],
    kind: Kind,
    bytes: &[u8],
    areas: &[PlannedArea],
) -> Result<Vec<u8>, Reason> {
    let mut pages: Vec<Vec<u8>> =
        if kind == Kind::Tiff { tiff::split(bytes).collect() } else { vec![bytes.to_vec()] };
    for (number, page) in (1..).zip(&mut pages) {
        let mut raster = Raster::open(page).ok_or(Reason::Broken)?;
        let to_stored = raster.shown_to_stored();
        for area in areas.iter().filter(|area| area.page == number) {
            let edges = to_stored.map_or(area.edges, |it| it.bounds(&area.edges));
            raster.paint(&Area::Box(edges), [0.0; 3]);
        }
        if raster.is_animated {
            let message = "An animation is partly covered, so only its first frame was kept.";
            job.note(path, Effect::Lost, "animation-lost", message);
        }
        *page = raster.encode().ok_or(Reason::Broken)?;
    }
    if kind == Kind::Tiff { tiff::join(&pages) } else { pages.pop().ok_or(Reason::Broken) }
}
