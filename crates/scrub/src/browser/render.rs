//! The images and PDF pages of a view, as PNG files. The caller renders pages, since the service does that in a confined process.

use std::collections::BTreeMap;

use serde::Deserialize;

use crate::{Kind, Scanner, pixels_of};

/// Most images and pages in one response.
const TARGETS_MAX: usize = 8;
/// In pixels.
const SIDE_MAX: u32 = 1_600;

/// The ID of an image or a PDF file, and the page.
#[derive(Clone, Debug, Deserialize, serde::Serialize)]
pub struct Target(String, u32);

/// The IDs of the PDF files, and the targets.
type Outline = (Vec<String>, Vec<Target>);

/// A response in the making.
pub struct Rendering {
    /// The PDF files among the targets.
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
        let mut files = scanner.assets(name, bytes, &ids, is_original);
        let png = |Target(id, _): &Target| pixels_of(files.get(id)?, SIDE_MAX);
        let targets = targets.iter().map(|it| (it.clone(), png(it).unwrap_or_default())).collect();
        files.retain(|_, file| Kind::of(file) == Kind::Pdf);
        Self { files, targets }
    }

    /// The IDs of its PDF files, its targets, and the bytes of both in that order.
    #[must_use]
    pub fn into_parts(self) -> (Outline, Vec<Vec<u8>>) {
        let (ids, mut contents): (Vec<_>, Vec<_>) = self.files.into_iter().unzip();
        let (targets, images): (Vec<_>, Vec<_>) = self.targets.into_iter().unzip();
        contents.extend(images);
        ((ids, targets), contents)
    }

    /// The reverse of [`Self::into_parts`]; `None` if the parts do not fit together.
    #[must_use]
    pub fn from_parts((ids, targets): Outline, mut contents: Vec<Vec<u8>>) -> Option<Self> {
        if targets.len() > TARGETS_MAX || contents.len() != ids.len() + targets.len() {
            return None;
        }
        let targets = targets.into_iter().zip(contents.split_off(ids.len())).collect();
        Some(Self { files: ids.into_iter().zip(contents).collect(), targets })
    }

    /// The pages that are still to be rendered: the PDF file, the page's number, and where its PNG file goes.
    pub fn pages(&mut self) -> Vec<(&[u8], u32, &mut Vec<u8>)> {
        let pages = self.targets.iter_mut().filter_map(|(Target(id, number), png)| {
            let pdf = self.files.get(id)?;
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
