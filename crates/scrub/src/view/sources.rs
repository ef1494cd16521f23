//! What the readers hand to the view, within a memory budget.

use std::collections::HashSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};

use attestry_readers::scan::Viewer;

use super::page::Page;
use super::parts::Links;
use crate::anonymize::pictures::{self, ImageFile};
use crate::block::{Block, Place};
use crate::finding::Channel;
use crate::kind::Kind;
use crate::picture::{pixels, tiff};
use crate::plain::table;
use crate::read::ooxml::package::Parts;
use crate::read::pdf::cover::Standing;
use crate::read::pdf::document::Pdf;
use crate::read::pdf::page::{Looked, Run};
use crate::read::pdf::pages::standing_of;
use crate::read::{html, is_plain};
use crate::scan::{Scan, Site};

/// Most bytes of text in one view. Each cell, line or word counts [`ITEM_BYTES`] more.
const TEXT_BYTES_MAX: usize = 48 << 20;
const ITEM_BYTES: usize = 128;
/// What a part, page or image counts, so that a view has at most 12,000 of them.
const SOURCE_BYTES: usize = 4 << 10;
/// Most bytes of images and PDF files.
const ASSET_BYTES_MAX: usize = 128 << 20;

pub(super) enum Source {
    Block(Block),
    /// A text file, to be shown line by line.
    Lines(String),
    Page(Page),
    /// Comes before its pages.
    Pdf {
        id: String,
        bytes: Vec<u8>,
    },
    Image {
        id: String,
        bytes: Vec<u8>,
        is_editable: bool,
    },
    Links(Links),
}

#[derive(Default)]
struct Used {
    text: AtomicUsize,
    assets: AtomicUsize,
    is_cut: AtomicBool,
}

/// Each source with the path of its file inside the outermost one, in reading order.
#[derive(Default)]
pub(crate) struct Sources {
    pub(super) list: Vec<(Vec<String>, Source)>,
    used: Arc<Used>,
}

impl Sources {
    /// An empty list with the same budget, for another thread.
    pub(crate) fn fork(&self) -> Self {
        Self { list: Vec::new(), used: Arc::clone(&self.used) }
    }

    pub(crate) fn append(&mut self, more: Self) {
        self.list.extend(more.list);
    }

    pub(super) fn is_cut(&self) -> bool {
        self.used.is_cut.load(Relaxed)
    }

    fn reserve(&self, counter: &AtomicUsize, bytes: usize, limit: usize) -> bool {
        let add = |used: usize| used.checked_add(bytes).filter(|sum| *sum <= limit);
        let fits = counter.try_update(Relaxed, Relaxed, add).is_ok();
        self.used.is_cut.fetch_or(!fits, Relaxed);
        fits
    }

    fn fits(&self, text_bytes: usize) -> bool {
        self.reserve(&self.used.text, text_bytes.saturating_add(ITEM_BYTES), TEXT_BYTES_MAX)
    }

    fn fits_asset(&self, bytes: &[u8]) -> bool {
        self.fits(SOURCE_BYTES) && self.reserve(&self.used.assets, bytes.len(), ASSET_BYTES_MAX)
    }

    fn push(&mut self, site: &Site, source: Source) {
        self.list.push((site.path[1..].to_vec(), source));
    }

    pub(crate) fn add_block(&mut self, site: &Site, block: &Block) {
        if self.fits(SOURCE_BYTES) {
            let count = block.each().take_while(|(_, text)| self.fits(text.len())).count();
            self.push(site, Source::Block(block.first(count)));
        }
    }

    fn add_text(&mut self, site: &Site, kind: Kind, bytes: &[u8]) {
        let (text, _) = crate::text::decode(&bytes[..bytes.len().min(TEXT_BYTES_MAX)]);
        let (text, name) = (text.trim_start_matches('\u{feff}'), site.name().to_lowercase());
        if kind == Kind::Html {
            self.add_html(site, text);
        }
        if !self.fits(SOURCE_BYTES) {
            return;
        }
        if name.ends_with(".csv") || name.ends_with(".tsv") {
            let mut block = Block::whole().with_sheet("");
            table::records(text, |cell, value| {
                block.push(Place { cell, ..Place::of(Channel::Visible) }, value);
                self.fits(value.len())
            });
            return self.push(site, Source::Block(block));
        }
        let text = text.replace("\r\n", "\n").replace('\r', "\n");
        let lines = text.split_inclusive('\n').take_while(|line| self.fits(line.len())).collect();
        self.push(site, Source::Lines(lines));
    }

    fn add_image(&mut self, site: &Site, kind: Kind, bytes: &[u8]) {
        let is_page = |it: &&tiff::Directory<'_>| matches!(it.group, tiff::Group::Page(_));
        let frames = match kind {
            Kind::Tiff => {
                tiff::parse(bytes).map_or(1, |it| it.directories.iter().filter(is_page).count())
            }
            _ => pixels::frame_count(kind, bytes),
        };
        self.used.is_cut.fetch_or(frames > 1, Relaxed);
        if self.fits_asset(bytes) {
            let id = pictures::id(&[bytes]);
            self.push(site, Source::Image { id, bytes: bytes.to_vec(), is_editable: false });
        }
    }

    pub(super) fn has_images(&self) -> bool {
        self.list.iter().any(|(_, source)| matches!(source, Source::Image { .. }))
    }

    /// Puts the images that a copy would have in the place of those with the same path or content.
    pub(super) fn replace_images(&mut self, copied: Vec<ImageFile>) {
        let paths: HashSet<&[String]> = copied.iter().map(|it| &it.path[1..]).collect();
        let ids: HashSet<&String> = copied.iter().map(|it| &it.id).collect();
        self.list.retain(|(path, source)| {
            !matches!(source, Source::Image { id, .. } if paths.contains(&path[..]) || ids.contains(id))
        });
        for ImageFile { path, id, bytes } in copied {
            let is_editable = pixels::format_of(Kind::of(&bytes)).is_some();
            self.list.push((path[1..].to_vec(), Source::Image { id, bytes, is_editable }));
        }
    }
}

impl Viewer for Sources {
    fn add_html(&mut self, site: &Site, source: &str) {
        let mut block = Block::whole();
        for (part, channel) in
            html::texts(source).iter().zip([Channel::Visible, Channel::HiddenText])
        {
            part.text.lines().for_each(|line| block.push(Place::of(channel), line.trim()));
        }
        self.add_block(site, &block);
    }

    fn add_links(&mut self, site: &Site, package: &dyn Parts, names: &[String]) {
        self.push(site, Source::Links(Links::of(package, names)));
    }

    fn add_page(&mut self, site: &Site, pdf: &Pdf, number: u32, looked: &Looked, runs: &[Run]) {
        let page = Page::of(pdf, number, looked);
        if self.fits(SOURCE_BYTES + page.text.len() + page.words.len() * ITEM_BYTES) {
            self.push(site, Source::Page(page));
        }
        let mut hidden = Block::whole();
        for run in runs.iter().filter(|run| !matches!(run.standing, Standing::Seen | Standing::Ocr))
        {
            hidden
                .push(Place { page: number, ..Place::of(standing_of(run.standing).0) }, &run.text);
        }
        if !hidden.is_empty() {
            self.add_block(site, &hidden);
        }
    }
}

impl Scan<'_> {
    /// Hands a file to the view, if one is being made. Returns whether no reader needs to see it.
    pub(crate) fn view_file(&mut self, site: &Site, kind: Kind, bytes: &[u8]) -> bool {
        let Some(sources) = &mut self.sources else { return false };
        match kind {
            _ if self.commit.is_some() => return true,
            Kind::Pdf if sources.fits_asset(bytes) => {
                sources
                    .push(site, Source::Pdf { id: pictures::id(&[bytes]), bytes: bytes.to_vec() });
            }
            Kind::Pdf => {}
            _ if pictures::may_be_in(kind) => sources.add_image(site, kind, bytes),
            _ if is_plain(kind) => {
                sources.add_text(site, kind, bytes);
                return true;
            }
            _ => {}
        }
        false
    }
}
