//! Organizations, exclusions and end clients.

use attestry_api::legal::organizations::{
    EndClientRequest, ExclusionDigests, NameQuestions, OrganizationChange, OrganizationsChanged,
    OrganizationsInfo, OrganizationsRequest,
};
use attestry_proof::record::EndClient;
use reqwest::Method;
use uuid::Uuid;

use crate::{Client, decisions::is_unknown_route, failure::Failure};

#[doc(hidden)]
impl Client {
    pub async fn organizations(&self) -> Result<OrganizationsInfo, Failure> {
        self.get_signed("/api/v1/organizations").await
    }

    /// A service of an earlier release asks none.
    pub async fn name_questions(&self) -> Result<NameQuestions, Failure> {
        match self.get_signed("/api/v1/organizations/questions").await {
            Err(failure) if is_unknown_route(&failure) => Ok(NameQuestions::default()),
            answer => answer,
        }
    }

    pub async fn change_organizations(
        &self,
        changes: Vec<OrganizationChange>,
    ) -> Result<OrganizationsChanged, Failure> {
        self.send_json(Method::POST, "/api/v1/organizations", &OrganizationsRequest { changes })
            .await
    }

    /// A service of an earlier release has none.
    pub async fn exclusion_digests(&self) -> Result<ExclusionDigests, Failure> {
        match self.get_signed("/api/v1/exclusions").await {
            Err(failure) if is_unknown_route(&failure) => Ok(ExclusionDigests::default()),
            answer => answer,
        }
    }

    /// Returns false if the service is of a release that does not record it.
    pub async fn declare_end_client(
        &self,
        id: Uuid,
        end_client: EndClient,
    ) -> Result<bool, Failure> {
        let path = format!("/api/v1/submissions/{id}/end-client");
        let sent: Result<EndClientRequest, Failure> =
            self.send_json(Method::PUT, &path, &EndClientRequest { end_client }).await;
        match sent {
            Err(failure) if is_unknown_route(&failure) => Ok(false),
            sent => sent.map(|_| true),
        }
    }
}
