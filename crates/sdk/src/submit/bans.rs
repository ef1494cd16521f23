//! Refuses files that were erased in a takedown, before anything is signed.

use attestry_api::clearance::flags::{BannedAnswer, BannedQuestion, FILES_ASKED_MAX, ban_message};
use attestry_client::{Client, failure::Failure};
use attestry_drafting::common::is_common;
use attestry_proof::manifest::FileRecord;
use reqwest::Method;
use uuid::Uuid;

/// Limit on banned files listed in an error.
const NAMED_MAX: usize = 20;

/// Refuses files that the service would refuse, by their paths. Only digests are sent.
pub(super) async fn refuse_banned(
    client: &Client,
    submission: Uuid,
    files: &[&FileRecord],
) -> Result<(), Failure> {
    let path = format!("/api/v1/submissions/{submission}/files/banned");
    let mut refused = Vec::new();
    for some in files.chunks(FILES_ASKED_MAX) {
        let digests = |common: bool| {
            let files = some.iter().filter(|file| is_common(&file.path) == common);
            files.map(|file| file.sha256.to_hex()).collect()
        };
        let question = BannedQuestion { sha256: digests(false), common: digests(true) };
        let answer: BannedAnswer = client.send_json(Method::POST, &path, &question).await?;
        let banned = some.iter().filter(|file| answer.banned.contains(&file.sha256.to_hex()));
        refused.extend(banned.map(|file| ban_message(&file.path, file.sha256)));
    }
    if refused.is_empty() {
        return Ok(());
    }
    let more = refused.len().saturating_sub(NAMED_MAX);
    refused.truncate(NAMED_MAX);
    refused.extend((more > 0).then(|| format!("and {more} more files")));
    Err(Failure::refused(format!("nothing was signed or uploaded:\n  {}", refused.join("\n  "))))
}
