//! A case's letter, exposure and certificate, and status proofs.

use attestry_api::legal::{
    case_file::{CaseEdit, MatterInfo, ReplyInfo},
    cases::CaseOpenedInfo,
    matters::{
        CaseListed, DocumentInfo, DocumentMatches, DocumentRole, ErasureProgress, ExposureRow,
        LetterRequest,
    },
};
use attestry_proof::size::TreeSize;
use reqwest::Method;
use uuid::Uuid;

use crate::{Client, failure::Failure};

#[doc(hidden)]
impl Client {
    pub async fn cases_with_claimants(&self) -> Result<Vec<CaseListed>, Failure> {
        self.pages("/api/v1/cases", |listed: &CaseListed| listed.case.opened_index).await
    }

    pub async fn open_for_letter(&self, request: &LetterRequest) -> Result<Uuid, Failure> {
        let opened: CaseOpenedInfo =
            self.send_json(Method::POST, "/api/v1/letters", request).await?;
        Ok(opened.case)
    }

    pub async fn attach_document(
        &self,
        case: Uuid,
        role: DocumentRole,
        name: &str,
        bytes: Vec<u8>,
    ) -> Result<DocumentInfo, Failure> {
        let url =
            reqwest::Url::parse_with_params(&self.base, [("role", role.as_str()), ("name", name)])
                .map_err(Failure::usage)?;
        let path = format!("/api/v1/cases/{case}/files?{}", url.query().unwrap_or_default());
        self.send_bytes(Method::POST, &path, ("application/octet-stream", bytes)).await
    }

    pub async fn case_matches(&self, case: Uuid) -> Result<DocumentMatches, Failure> {
        self.send_json(
            Method::POST,
            &format!("/api/v1/cases/{case}/matches"),
            &serde_json::json!({}),
        )
        .await
    }

    pub async fn case_exposure(&self, case: Uuid) -> Result<Vec<ExposureRow>, Failure> {
        self.get_signed(&format!("/api/v1/cases/{case}/exposure")).await
    }

    pub async fn edit_case(&self, case: Uuid, edit: &CaseEdit) -> Result<MatterInfo, Failure> {
        self.send_json(Method::POST, &format!("/api/v1/cases/{case}/edits"), edit).await
    }

    pub async fn case_reply(&self, case: Uuid) -> Result<ReplyInfo, Failure> {
        self.get_signed(&format!("/api/v1/cases/{case}/reply")).await
    }

    pub async fn reply_preview(&self, case: Uuid) -> Result<Vec<u8>, Failure> {
        self.get_signed_bytes(&format!("/api/v1/cases/{case}/reply.pdf")).await
    }

    /// A service of an earlier release refers none.
    pub async fn referred_copies(&self) -> Result<Vec<Uuid>, Failure> {
        match self.get_signed("/api/v1/referred-copies").await {
            Err(failure) if crate::decisions::is_unknown_route(&failure) => Ok(Vec::new()),
            answer => answer,
        }
    }

    /// How far the erasure of a case has come.
    ///
    /// # Errors
    /// A [`Failure`] if this key does not handle the case.
    pub async fn erasure_progress(&self, case: Uuid) -> Result<ErasureProgress, Failure> {
        self.get_signed(&format!("/api/v1/cases/{case}/progress")).await
    }

    pub async fn case_certificate(&self, case: Uuid) -> Result<Vec<u8>, Failure> {
        self.get_witnessed(&format!("/api/v1/cases/{case}/certificate")).await
    }

    pub async fn status_proof(&self, submission: Uuid) -> Result<Vec<u8>, Failure> {
        self.get_witnessed(&format!("/api/v1/submissions/{submission}/status-proof")).await
    }

    /// Fetches a proof once any witnesses that the trust policy requires have caught up.
    async fn get_witnessed(&self, path: &str) -> Result<Vec<u8>, Failure> {
        self.witnessed(TreeSize(self.about().await?.size)).await?;
        self.get_signed_bytes(path).await
    }
}
