//! The images and PDF pages of a view, as PNG files. The caller renders pages, since the service does that in a confined process.

use std::collections::BTreeMap;

use serde::Deserialize;

use crate::{Kind, Scanner, pixels_of};

/// Most images and pages in one response.
const TARGETS_MAX: usize = 8;
/// In pixels.
const SIDE_MAX: u32 = 1_600;

/// The ID of an image or a PDF file, and the page.
#[derive(Clone, Debug, Deserialize)]
pub struct Target(String, u32);

/// A response in the making.
pub struct Rendering {
    files: BTreeMap<String, Vec<u8>>,
    /// Each with its PNG file, which is empty if there is none.
    targets: Vec<(Target, Vec<u8>)>,
}

impl Rendering {
    /// Finds the targets in a file, and converts those that are images.
    #[must_use]
    pub fn new(
        scanner: &Scanner,
        name: &str,
        bytes: &[u8],
        targets: &[Target],
        is_original: bool,
    ) -> Self {
        let targets = &targets[..targets.len().min(TARGETS_MAX)];
        let ids: Vec<&str> = targets.iter().map(|Target(id, _)| id.as_str()).collect();
        let files = scanner.assets(name, bytes, &ids, is_original);
        let png = |Target(id, _): &Target| pixels_of(files.get(id)?, SIDE_MAX);
        let targets = targets.iter().map(|it| (it.clone(), png(it).unwrap_or_default())).collect();
        Self { files, targets }
    }

    /// The pages that are still to be rendered: the PDF file, the page's number, and where its PNG file goes.
    pub fn pages(&mut self) -> Vec<(&[u8], u32, &mut Vec<u8>)> {
        let pages = self.targets.iter_mut().filter_map(|(Target(id, number), png)| {
            let pdf = self.files.get(id).filter(|file| Kind::of(file) == Kind::Pdf)?;
            Some((pdf.as_slice(), *number, png))
        });
        pages.collect()
    }

    /// The sizes of the PNG files as a line of JSON, followed by the files.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        let files = || self.targets.iter().map(|(_, png)| png.as_slice());
        super::framed(&files().map(<[u8]>::len).collect::<Vec<_>>(), files())
    }
}
