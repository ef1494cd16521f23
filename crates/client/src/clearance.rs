//! Requests about clearance.

use attestry_api::clearance::flags::FlagsInfo;
use uuid::Uuid;

use crate::{Client, failure::Failure};

impl Client {
    /// The flags on a submission.
    #[doc(hidden)]
    pub async fn flags(&self, id: Uuid) -> Result<FlagsInfo, Failure> {
        let purpose = self.stated_purpose('?');
        self.get_signed(&format!("/api/v1/submissions/{id}/flags{purpose}")).await
    }
}
