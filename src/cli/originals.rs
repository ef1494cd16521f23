//! The state of a portal draft's original files, which `custody` and `export` report to legal officers.

use attestry_api::portal::DraftInfo;
use attestry_client::Client;
use uuid::Uuid;

use super::output::Failure;

#[derive(Clone, Copy, serde::Serialize)]
pub struct State {
    pub held: bool,
    pub stored: bool,
}

/// `None` if there is no such draft, or the caller is not one of its legal officers. The service logs the read.
pub async fn state(client: &Client, draft: Uuid, purpose: &str) -> Result<Option<State>, Failure> {
    match client.get_signed(&format!("/api/v1/drafts/{draft}?purpose={purpose}")).await {
        Ok(DraftInfo { held, files, missing, .. }) => {
            let stored = files.iter().any(|file| !missing.contains(&file.sha256));
            Ok(held.map(|held| State { held, stored }))
        }
        Err(failure) if failure.status().is_some_and(|it| matches!(it.as_u16(), 403 | 404)) => {
            Ok(None)
        }
        Err(failure) => Err(failure),
    }
}
