//! The clearance operations of [`Service`]. Each is documented where it is implemented.

use std::collections::BTreeSet;

use attestry_proof::{hash::Hash, payload::recall::Disposition};
use attestry_store::{
    ledger::{KeyRecord, PurposeSet, SubmissionRecord},
    releases::ReleaseRecord,
};
use uuid::Uuid;

use super::{
    clear::Decided,
    compare::Compared,
    flags::Obstacles,
    review::{FindingKinds, ForReview, Sides},
    show::FileShown,
};
use crate::{Service, ServiceError, intake::names::Names, kernel::access::Stated};

delegate! {
    to clearance;
    #[doc(hidden)]
    async fn signed_file_lists(&'a self, caller: &'a KeyRecord, submission: Uuid) -> Result<super::review::Sides, ServiceError>;

    #[doc(hidden)]
    async fn due_second_review(
        &'a self,
        caller: &'a KeyRecord,
        program: &'a str,
        before: attestry_proof::size::LeafIndex,
        limit: u32,
    ) -> Result<Vec<attestry_store::ledger::SubmissionRecord>, ServiceError>;

    #[doc(hidden)]
    async fn flags_in_queue(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
    ) -> Result<Option<bool>, ServiceError>;

    async fn clear(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
        purposes: Option<PurposeSet>,
    ) -> Result<Vec<Decided>, ServiceError>;
    async fn compare_files(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
        stated: &'a Stated,
    ) -> Result<Option<Compared>, ServiceError>;
    #[doc(hidden)]
    async fn obstacles(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
    ) -> Result<Obstacles, ServiceError>;
    #[doc(hidden)]
    async fn open_obstacles(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
        stated: &'a Stated,
    ) -> Result<Obstacles, ServiceError>;
    #[doc(hidden)]
    async fn waivable(
        &'a self,
        officer: &'a KeyRecord,
        submission: Uuid,
    ) -> Result<SubmissionRecord, ServiceError>;
    #[doc(hidden)]
    async fn disposition_now(
        &'a self,
        submission: Uuid,
        release: &'a ReleaseRecord,
        earlier: Disposition,
    ) -> Result<Option<Disposition>, ServiceError>;
    async fn for_review(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
        stated: &'a Stated,
    ) -> Result<ForReview, ServiceError>;
    #[doc(hidden)]
    async fn open_review(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
        stated: &'a Stated,
    ) -> Result<(ForReview, FindingKinds), ServiceError>;
    #[doc(hidden)]
    async fn claim_review(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
        takes_over: bool,
    ) -> Result<Option<i64>, ServiceError>;
    #[doc(hidden)]
    async fn claim_next_review(
        &'a self,
        caller: &'a KeyRecord,
        after: Option<Uuid>,
    ) -> Result<Option<Uuid>, ServiceError>;
    #[doc(hidden)]
    async fn claimed_by_others(&'a self, caller: &'a KeyRecord) -> Result<BTreeSet<Uuid>, ServiceError>;
    async fn names_for_review(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
        stated: &'a Stated,
    ) -> Result<Names, ServiceError>;
    async fn listed_files(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
        stated: &'a Stated,
    ) -> Result<Sides, ServiceError>;
    async fn show_file(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
        sha256: Hash,
        stated: &'a Stated,
        with_pages: bool,
    ) -> Result<FileShown, ServiceError>;
    async fn picture(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
        sha256: Hash,
        stated: &'a Stated,
    ) -> Result<Option<Vec<u8>>, ServiceError>;
    #[doc(hidden)]
    async fn view_file(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
        sha256: Hash,
        targets: Vec<attestry_scrub::browser::Target>,
        stated: &'a Stated,
    ) -> Result<Vec<u8>, ServiceError>;
    async fn page(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
        sha256: Hash,
        number: u32,
        stated: &'a Stated,
    ) -> Result<Option<Vec<u8>>, ServiceError>;
}
