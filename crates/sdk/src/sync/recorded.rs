//! Recalls that the statuses of a log's format version cannot express, and that the service therefore reports.

use std::collections::BTreeSet;

use attestry_client::{Client, failure::Failure};
use attestry_proof::format::Feature;
use attestry_verify::follow::Follower;
use uuid::Uuid;

/// Those of these members that are recalled from a release, although their newest status does not say so. Pass only
/// members that the log has suspended since the release, so that the service alone can have nothing deleted.
///
/// # Errors
/// A [`Failure`] if this key may not read the release, and so would not be told of its recalls.
pub async fn recalled_among(
    client: &Client,
    known: &Follower,
    (program, version): (&str, &str),
    members: &[Uuid],
) -> Result<BTreeSet<Uuid>, Failure> {
    let newest = |id: &Uuid| known.words().get(id).map(|status| status.index);
    let statuses = BTreeSet::from_iter(members.iter().filter_map(newest));
    let range = statuses.first().zip(statuses.last());
    let Some((first, last)) = range.filter(|_| !client.format_version().supports(Feature::Recall))
    else {
        return Ok(BTreeSet::new());
    };
    match client.release(program, version).await {
        Err(failure) if failure.status().is_some_and(|it| matches!(it.as_u16(), 403 | 404)) => {
            return Err(Failure::refused(format!(
                "this key cannot learn what is recalled from {program} {version}; use your key of the program {program}"
            )));
        }
        found => found?,
    };
    let recalls = client.recalling_entries((program, version), (*first, last + 1)).await?;
    let recalls = BTreeSet::from_iter(recalls);
    Ok(members
        .iter()
        .copied()
        .filter(|id| newest(id).is_some_and(|at| recalls.contains(&at)))
        .collect())
}
