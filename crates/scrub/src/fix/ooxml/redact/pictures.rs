//! Pictures lose the pixels that shapes cover and that crops cut away. A file that is shown in several places is copied,
//! so that each place keeps what it shows.

use std::collections::BTreeMap;

use super::{Links, Part};
use crate::finding::Channel;
use crate::fix::ooxml::package::Package;
use crate::fix::{Effect, Job};
use crate::picture::raster::Raster;
use crate::read::ooxml::cropped::{SIDES, VML_SIDES, is_cropped, margins, relationship};
use crate::read::ooxml::tree::Node;
use crate::report::Reason;

pub(super) fn redact(
    job: &mut Job,
    part: &mut Part<'_>,
    package: &mut Package,
    links: &mut Links,
) -> Result<(), Reason> {
    let (mut pictures, mut uses) = (Vec::new(), BTreeMap::<String, usize>::new());
    for node in part.root.descendants() {
        if node.name() == "imgLayer"
            && let Some(extension) = node.ancestors().find(|it| it.name() == "ext")
        {
            part.drop(extension, links);
            let message = "The unedited originals of images with artistic effects were removed. The images look the same, \
                           but their effects can no longer be undone.";
            job.note(part.path, Effect::Changed, "image-originals-removed", message);
        }
        if let Some((_, id)) = relationship(node) {
            *uses.entry(id).or_default() += 1;
            pictures.extend(
                (is_cropped(node) || part.unseen.pixels.contains_key(&node.at)).then_some(node),
            );
        }
    }
    let relations = package.relations(part.name);
    for picture in pictures {
        let Some((attribute, id)) = relationship(picture) else { continue };
        let relation = relations.iter().find(|relation| relation.id == id);
        let Some(target) = relation.and_then(|relation| package.target(part.name, relation)) else {
            continue;
        };
        if picture.ancestors().any(|it| part.edits.drops(it.at)) {
            continue;
        }
        let Some((file, media_type)) = edited(job, part, picture, package.bytes(&target))? else {
            let message = "A cropped or covered image cannot be edited (such as EMF, or an animation), so it still holds \
                           the hidden part. Replace it with a screenshot of what should be seen.";
            job.note(part.path, Effect::Kept, "hidden-pixels-kept", message);
            continue;
        };
        if uses.get(&id) == Some(&1) && links.is_only_link_to(&target) {
            package.set(&target, file);
        } else {
            let fresh =
                links.add_copy(package, (part.name, id.as_str()), &target, (file, media_type));
            part.edits.attribute(picture.at, &attribute, Some(&fresh));
        }
        if let Some(extension) = picture.find("svgBlip").and_then(Node::parent) {
            part.drop(extension, links);
            let message = "A cropped or covered vector image was replaced with its bitmap version.";
            job.note(part.path, Effect::Changed, "vector-image-replaced", message);
        }
        part.drop_fallback(picture, links);
        job.removed(part.path, Some(part.name), Channel::HiddenPixels, 1);
    }
    Ok(())
}

/// The file of a picture without its hidden pixels, and its media type; `None` if it cannot be edited.
fn edited(
    job: &mut Job,
    part: &mut Part<'_>,
    picture: Node<'_>,
    bytes: &[u8],
) -> Result<Option<(Vec<u8>, &'static str)>, Reason> {
    let covered = part.unseen.pixels.get(&picture.at);
    let Some(mut raster) = Raster::open(bytes).filter(|it| !it.is_animated || covered.is_some())
    else {
        return Ok(None);
    };
    job.budget.spent(raster.image.as_bytes().len() as u64);
    if job.budget.left() == 0 {
        return Err(Reason::TotalTooLarge);
    }
    for (area, colour) in covered.into_iter().flatten() {
        raster.paint(area, *colour);
    }
    let margins = margins(picture);
    let [left, top, right, bottom] = margins.map(|share| share.max(0.0));
    if is_cropped(picture) {
        raster.crop([left, top, 1.0 - right, 1.0 - bottom]);
    }
    let Some(file) = raster.encode() else { return Ok(None) };
    if raster.is_animated {
        let message = "An animation is partly covered, so only its first frame was kept.";
        job.note(part.path, Effect::Lost, "animation-lost", message);
    }
    if covered.is_some() {
        job.note(
            part.path,
            Effect::Changed,
            "covered-pixels-removed",
            "The parts of images under shapes were painted over.",
        );
    }
    if is_cropped(picture) {
        let kept = [1.0 - left - right, 1.0 - top - bottom];
        remove_crop(
            part,
            picture,
            [0, 1, 2, 3].map(|side| margins[side].min(0.0) / kept[side % 2].max(1e-4)),
        );
        let message =
            "The cropped parts of images were deleted, so the crops can no longer be undone.";
        job.note(part.path, Effect::Changed, "cropped-pixels-removed", message);
    }
    Ok(Some((file, raster.media_type())))
}

/// Leaves a picture only the negative margins that add space around it.
fn remove_crop(part: &mut Part<'_>, picture: Node<'_>, padding: [f64; 4]) {
    let (holder, names, unit, suffix) =
        match picture.parent().and_then(|fill| fill.child("srcRect")) {
            Some(rectangle) => (rectangle, SIDES, 100_000.0, ""),
            None => (picture, VML_SIDES, 65_536.0, "f"),
        };
    for (name, share) in names.into_iter().zip(padding) {
        let value = (share < 0.0).then(|| format!("{:.0}{suffix}", share * unit));
        part.edits.attribute(holder.at, name, value.as_deref());
    }
}
