//! The methods of [`Service`] that forward to the clearance domain, where each is documented.

use attestry_proof::hash::Hash;
use attestry_store::ledger::{KeyRecord, PurposeSet};
use uuid::Uuid;

use super::{
    clear::Decided,
    compare::Compared,
    review::{ForReview, Sides},
    show::FileShown,
};
use crate::{Service, ServiceError, intake::names::Names, kernel::access::Stated};

delegate! {
    to clearance;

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
    async fn for_review(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
        stated: &'a Stated,
    ) -> Result<ForReview, ServiceError>;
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
    async fn page(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
        sha256: Hash,
        number: u32,
        stated: &'a Stated,
    ) -> Result<Option<Vec<u8>>, ServiceError>;
}
