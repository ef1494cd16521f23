//! How the parts of an Office file refer to each other: which image a link means, and which slide a part belongs to.

use std::collections::HashMap;

use crate::read::ooxml::package::Parts;
use crate::read::xml::{Node, walk};

const PRESENTATION: &str = "ppt/presentation.xml";
/// Relationships to the parts that are shown with a slide.
const WITH_SLIDE: [&str; 4] = ["notesSlide", "comments", "diagramData", "chart"];

#[derive(Default)]
pub(super) struct Links {
    /// By part and relationship ID.
    pub(super) images: HashMap<(String, String), String>,
    /// By part. The number in a part's name need not be its slide's.
    pub(super) slides: HashMap<String, u32>,
}

impl Links {
    pub(super) fn of(package: &dyn Parts, names: &[String]) -> Self {
        let mut links = Self::default();
        for name in names {
            for image in package.links(name).into_iter().filter(|it| it.kind == "image") {
                links.images.insert((name.clone(), image.id), image.target);
            }
        }
        let mut slides: HashMap<String, String> =
            package.links(PRESENTATION).into_iter().map(|it| (it.id, it.target)).collect();
        let mut ordered = Vec::new();
        walk(&package.xml(PRESENTATION).unwrap_or_default(), |node| {
            if let Node::Open(element) = node
                && element.name() == "sldId"
                && let Some((_, id)) =
                    element.raw_attributes().find(|(name, _)| name.ends_with(":id"))
            {
                ordered.extend(slides.remove(&*id));
            }
        });
        for (number, slide) in (1..).zip(ordered) {
            let own = package.links(&slide).into_iter();
            let own = own.filter(|it| WITH_SLIDE.contains(&it.kind.as_str())).map(|it| it.target);
            links.slides.extend(own.chain([slide]).map(|part| (part, number)));
        }
        links
    }
}
