//! The beginning of a submission's first files, shown on the review page itself.

use attestry_http::{AppState, auth::Caller};
use attestry_proof::{
    hash::Hash,
    manifest::{FileRecord, Manifest, RequestPart},
};
use attestry_service::clearance::{compare::is_history, show::Content};
use uuid::Uuid;

use super::{file::text_of, stated};

/// Files of each side that get a preview.
const FILES: usize = 2;
/// Larger files would slow the page down.
const BYTES_MAX: u64 = 4 << 20;
/// Characters of text in a preview.
const CHARS: usize = 3_000;

pub(super) struct Preview {
    pub sha256: String,
    pub text: String,
    /// Whether the file has more than the preview shows.
    pub is_cut: bool,
    /// The path of an image, below the file's own.
    pub image: Option<&'static str>,
    pub has_hidden_content: bool,
}

/// The files that get a preview: the prompt before other parts of the request.
pub(super) fn chosen(sides: &[Manifest]) -> Vec<Hash> {
    let is_prompt = |file: &FileRecord| RequestPart::of(&file.path) == Some(RequestPart::Prompt);
    let mut chosen = Vec::new();
    for side in sides {
        let small = || side.files().iter().filter(|it| it.size <= BYTES_MAX && !is_history(it));
        let ordered = small().filter(|it| is_prompt(it)).chain(small().filter(|it| !is_prompt(it)));
        for file in ordered.take(FILES) {
            if !chosen.contains(&file.sha256) {
                chosen.push(file.sha256);
            }
        }
    }
    chosen
}

/// Each preview is logged as an access to its file. A file that cannot be shown gets none, and its own page says why.
pub(super) async fn load(
    app: &AppState,
    caller: &Caller,
    submission: Uuid,
    files: &[Hash],
) -> Vec<Preview> {
    let (stated, mut previews) = (stated(caller), Vec::new());
    for sha256 in files {
        let shown = app.service.show_file(&caller.key, submission, *sha256, &stated, false).await;
        let Ok(shown) = shown else { continue };
        let (text, is_cut, has_hidden_content) = match &shown.content {
            Content::Text(it) => (text_of(it), it.is_cut, !it.overlooked.trim().is_empty()),
            _ => (String::new(), false, false),
        };
        let image = match (&shown.content, &shown.pages) {
            (Content::Picture, _) => Some("picture"),
            (_, Some(pages)) if !pages.sizes.is_empty() => Some("pages/1.png"),
            _ => None,
        };
        let has_more_pages = shown.pages.as_ref().is_some_and(|pages| pages.sizes.len() > 1);
        previews.push(Preview {
            sha256: sha256.to_hex(),
            is_cut: is_cut || has_more_pages || text.chars().count() > CHARS,
            text: text.trim_end().chars().take(CHARS).collect(),
            image,
            has_hidden_content,
        });
    }
    previews
}
