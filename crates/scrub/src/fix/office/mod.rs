//! What the fixers of Office Open XML and OpenDocument share.

pub(crate) mod formula;
pub(super) mod markup;
pub(super) mod pixels;
pub(super) mod rename;
pub(super) mod sheet;
pub(super) mod tally;
pub(super) mod workbook;

mod needs;
