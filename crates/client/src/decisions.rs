//! The contractor's decisions about what remains in anonymized copies.

use attestry_api::intake::decisions::{
    ApprovalInfo, ApprovalRequest, ApprovalSetting, AwaitingApproval, DecisionsInfo,
    DecisionsRequest, DecisionsSetting,
};
use attestry_proof::hash::Hash;
use reqwest::{Method, StatusCode};
use uuid::Uuid;

use crate::{Client, failure::Failure};

/// Whether the service is of a release that has no such route.
pub(crate) fn is_unknown_route(failure: &Failure) -> bool {
    matches!(failure.status(), Some(StatusCode::NOT_FOUND | StatusCode::METHOD_NOT_ALLOWED))
}

#[doc(hidden)]
impl Client {
    /// Sends the decisions about stored files, unless the service takes none.
    pub async fn send_decisions(
        &self,
        id: Uuid,
        decisions: &DecisionsRequest,
    ) -> Result<(), Failure> {
        let body = serde_json::to_vec(decisions).map_err(Failure::usage)?;
        let request = self.signed(
            Method::POST,
            &format!("/api/v1/submissions/{id}/decisions"),
            Some(Hash::of(&body)),
        )?;
        match self.send(request.header("content-type", "application/json").body(body)).await {
            Err(failure) if !is_unknown_route(&failure) => Err(failure),
            _ => Ok(()),
        }
    }

    /// The decisions about a submission's current files.
    pub async fn decisions(&self, id: Uuid) -> Result<DecisionsInfo, Failure> {
        let purpose = self.stated_purpose('?');
        match self.get_signed(&format!("/api/v1/submissions/{id}/decisions{purpose}")).await {
            Err(failure) if is_unknown_route(&failure) => Ok(DecisionsInfo::default()),
            answer => answer,
        }
    }

    /// What a reviewer should know about a submission's task. A service from before this route reports nothing.
    pub async fn task_problems(
        &self,
        id: Uuid,
    ) -> Result<Vec<attestry_api::intake::task::TaskProblem>, Failure> {
        let purpose = self.stated_purpose('?');
        match self.get_signed(&format!("/api/v1/submissions/{id}/task-problems{purpose}")).await {
            Err(failure) if is_unknown_route(&failure) => Ok(Vec::new()),
            answer => answer,
        }
    }

    /// Whether a program requires decisions, after setting that if `required` is given.
    pub async fn decisions_setting(
        &self,
        program: &str,
        required: Option<bool>,
    ) -> Result<DecisionsSetting, Failure> {
        let path = format!("/api/v1/programs/{program}/decisions");
        match required {
            Some(required) => {
                self.send_json(Method::PUT, &path, &DecisionsSetting { required }).await
            }
            None => self.get_signed(&path).await,
        }
    }

    /// Whether a program requires approval of recognized or unread work, after setting that if `required` is given.
    pub async fn approval_setting(
        &self,
        program: &str,
        required: Option<bool>,
    ) -> Result<ApprovalSetting, Failure> {
        let path = format!("/api/v1/programs/{program}/approval");
        match required {
            Some(required) => {
                self.send_json(Method::PUT, &path, &ApprovalSetting { required }).await
            }
            None => self.get_signed(&path).await,
        }
    }

    pub async fn awaiting_approval(&self, program: &str) -> Result<AwaitingApproval, Failure> {
        self.get_signed(&format!("/api/v1/programs/{program}/awaiting-approval")).await
    }

    pub async fn approval(&self, id: Uuid) -> Result<ApprovalInfo, Failure> {
        self.get_signed(&format!("/api/v1/submissions/{id}/approval{}", self.stated_purpose('?')))
            .await
    }

    pub async fn approve_work(&self, id: Uuid, version: u64) -> Result<ApprovalInfo, Failure> {
        self.send_json(
            Method::POST,
            &format!("/api/v1/submissions/{id}/approval"),
            &ApprovalRequest { version },
        )
        .await
    }
}
