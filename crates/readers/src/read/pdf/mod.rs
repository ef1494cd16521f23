//! PDF (ISO 32000-2): the text of its pages with what hides it, and everything else that it keeps:
//! metadata, comments, forms, attachments, pictures, earlier revisions, what nothing points to.

pub mod annotation;
pub mod canvas;
pub(crate) mod cmap;
pub mod content;
pub mod cover;
pub mod document;
pub mod font;
pub mod geometry;
pub mod layers;
pub mod lex;
pub mod metrics;
pub mod page;
pub mod path;
pub mod show;
pub mod state;

mod info;
mod objects;
pub mod pages;
pub mod pictures;
pub mod placements;
mod program;
mod reach;
mod revisions;

use crate::kind::Kind;
use crate::notice::Notice;
use crate::report::Reason;
use crate::scan::{Scan, Site};
use content::{Fonts, Shared};
use document::Pdf;
use layers::Layers;

/// What the readers of the parts have in common.
struct Reading<'r> {
    site: &'r Site,
    shared: &'r Shared<'r>,
}

pub(super) fn read(scan: &mut Scan<'_>, site: &Site, bytes: &[u8]) {
    let limits = scan.limits();
    let pdf = match Pdf::open(bytes, limits, scan.budget().left()) {
        Ok(pdf) => pdf,
        Err(reason) => return scan.refuse(site, None, Kind::Pdf, reason),
    };
    scan.was_read(site, Kind::Pdf, bytes, None);
    scan.budget().allow_pages(bytes.len());
    if pdf.doc.was_encrypted() {
        let location = scan.at(site, Notice::EmptyPassword);
        scan.notice(Notice::EmptyPassword, location, "", 1);
    }
    if pdf.doc.xref_recovery == Some(lopdf::xref::XrefRecovery::Reconstructed) {
        scan.refuse(site, Some("cross-reference table"), Kind::Pdf, Reason::Broken);
    }
    let layers = Layers::of(&pdf.doc);
    let fonts = Fonts::default();
    let shared = Shared { pdf: &pdf, layers: &layers, fonts: &fonts };
    let reading = Reading { site, shared: &shared };
    info::read(scan, &reading);
    let shown = pages::read(scan, &reading);
    objects::read(scan, &reading, shown);
    revisions::read(scan, &reading, bytes);
    scan.budget().spent(pdf.spent());
}

/// The whole part of a number that is not negative.
pub const fn whole(number: f64) -> u32 {
    // Casts of floats stop at the ends of the range.
    number as u32
}
