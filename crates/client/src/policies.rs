//! Requests about policy bundles.

use attestry_api::policies::PolicyVersionInfo;
use attestry_proof::hash::Hash;

use crate::{Client, failure::Failure};

impl Client {
    /// Policy bundles that were in force, newest first.
    #[doc(hidden)]
    pub async fn policies(&self) -> Result<Vec<PolicyVersionInfo>, Failure> {
        let mut versions: Vec<PolicyVersionInfo> = Vec::new();
        loop {
            let before = versions.last().map_or(u64::MAX, |version| version.version);
            let page: Vec<PolicyVersionInfo> =
                self.get(&format!("/api/v1/policies?before={before}")).await?;
            // Older with each page, or a service could keep its callers for ever.
            if page.first().is_none_or(|version| version.version >= before) {
                return Ok(versions);
            }
            versions.extend(page);
        }
    }

    /// A file of a bundle that was in force.
    #[doc(hidden)]
    pub async fn policy_file(&self, sha256: Hash) -> Result<Vec<u8>, Failure> {
        self.get_bytes(&format!("/api/v1/policies/files/{sha256}")).await
    }
}
