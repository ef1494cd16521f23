//! Drafts that a service account prepares.

use attestry_api::portal::{DraftInfo, DraftPage, DraftRequest, TaskDraftRequest};
use reqwest::{Body, Method, header};
use uuid::Uuid;

use super::{Client, Failure};

impl Client {
    /// A client that acts as a service account.
    ///
    /// # Errors
    /// A [`Failure`] if the URL is not one.
    pub fn for_service_account(url: &str, token: &str) -> Result<Self, Failure> {
        Ok(Self { account_token: Some(token.to_owned()), ..Self::new(url)? })
    }

    /// Creates a draft, or updates the waiting one with its external ID.
    ///
    /// # Errors
    /// A [`Failure`] that says why it was refused.
    pub async fn put_draft(&self, draft: &DraftRequest) -> Result<DraftInfo, Failure> {
        self.send_json(Method::POST, "/api/v1/drafts", draft).await
    }

    /// As [`Self::put_draft`], with a prompt or an occupation.
    ///
    /// # Errors
    /// A [`Failure`] that says why it was refused.
    pub async fn put_task_draft(&self, draft: &TaskDraftRequest) -> Result<DraftInfo, Failure> {
        self.send_json(Method::POST, "/api/v1/drafts", draft).await
    }

    /// Uploads a file that a draft lists.
    ///
    /// # Errors
    /// A [`Failure`] if the bytes are not those that were declared.
    pub async fn upload_draft_file(
        &self,
        draft: Uuid,
        sha256: &str,
        body: Body,
    ) -> Result<(), Failure> {
        let path = format!("/api/v1/drafts/{draft}/files/{sha256}");
        let request = self.signed(Method::PUT, &path, None)?;
        let request = request.header(header::CONTENT_TYPE, "application/octet-stream");
        self.send(request.body(body)).await.map(drop)
    }

    /// All drafts that the caller may list.
    ///
    /// # Errors
    /// A [`Failure`] if a service account lacks the scope.
    pub async fn drafts(&self) -> Result<Vec<DraftInfo>, Failure> {
        let (mut drafts, mut after) = (Vec::new(), String::new());
        loop {
            let page: DraftPage =
                self.get_signed(&format!("/api/v1/drafts?limit=500{after}")).await?;
            drafts.extend(page.drafts);
            let Some(next) = page.next else { return Ok(drafts) };
            after = format!("&after={next}");
        }
    }
}
