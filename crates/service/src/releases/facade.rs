//! The methods of [`Service`] that forward to the releases domain, where each is documented.

use std::{io, sync::Arc};

use attestry_proof::{
    hash::Hash, key::Thumbprint, payload::access::SessionMethod, release::Member, size::LeafIndex,
};
use attestry_store::{ledger::KeyRecord, releases::ReleaseRecord};
use bytes::Bytes;
use futures_util::Stream;
use uuid::Uuid;

use super::{
    ReleaseTold,
    agreements::{AgreementTold, Party},
    create::NewRelease,
    evidence::Download,
    links::{OpenedLink, ReleaseLink},
    uses::{Lineage, UseTold},
    withdrawals::{Withdrawal, Withdrawals},
    zip::ZipDownload,
};
use crate::{Service, ServiceError};

delegate! {
    to releases;

    async fn agreement(
        &'a self,
        caller: &'a KeyRecord,
        program: &'a str,
        party: Party,
    ) -> Result<AgreementTold, ServiceError>;
    async fn set_agreement(
        &'a self,
        caller: &'a KeyRecord,
        program: &'a str,
        recipient: Option<Thumbprint>,
        text: Option<&'a str>,
    ) -> Result<(u32, Option<Hash>), ServiceError>;
    async fn create_release(
        &'a self,
        caller: &'a KeyRecord,
        program: &'a str,
        new: NewRelease<'a>,
    ) -> Result<(ReleaseTold, bool), ServiceError>;
    async fn download_release(
        &'a self,
        caller: &'a KeyRecord,
        program_and_version: (&'a str, &'a str),
        after: Option<Uuid>,
        session: SessionMethod,
    ) -> Result<Download, ServiceError>;
    async fn link_release(
        &'a self,
        caller: &'a KeyRecord,
        program_and_version: (&'a str, &'a str),
        seconds: u32,
    ) -> Result<ReleaseLink, ServiceError>;
    async fn open_link(&'a self, secret: &'a str) -> Result<OpenedLink, ServiceError>;
    async fn download_by_link(
        &'a self,
        link: OpenedLink,
        after: Option<Uuid>,
    ) -> Result<Download, ServiceError>;
    async fn releases(
        &'a self,
        caller: &'a KeyRecord,
        program: &'a str,
        before: LeafIndex,
    ) -> Result<Vec<ReleaseTold>, ServiceError>;
    async fn release(
        &'a self,
        caller: &'a KeyRecord,
        program: &'a str,
        version: &'a str,
    ) -> Result<ReleaseTold, ServiceError>;
    async fn members_of_release(
        &'a self,
        release: &'a ReleaseTold,
        after: Option<Uuid>,
    ) -> Result<Vec<Member>, ServiceError>;
    async fn size_of_release(
        &'a self,
        release: &'a ReleaseTold,
    ) -> Result<Option<(u64, u64)>, ServiceError>;
    async fn uses(
        &'a self,
        caller: &'a KeyRecord,
        run: Option<&'a str>,
        before: LeafIndex,
    ) -> Result<Vec<UseTold>, ServiceError>;
    async fn uses_of_release(
        &'a self,
        caller: &'a KeyRecord,
        release: &'a ReleaseRecord,
    ) -> Result<Vec<UseTold>, ServiceError>;
    async fn lineage(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
        before: LeafIndex,
    ) -> Result<Lineage, ServiceError>;
    async fn withdrawals(
        &'a self,
        caller: &'a KeyRecord,
        from: LeafIndex,
    ) -> Result<Withdrawals, ServiceError>;
    async fn newest_withdrawals(
        &'a self,
        caller: &'a KeyRecord,
        before: LeafIndex,
    ) -> Result<(Vec<Withdrawal>, Option<LeafIndex>), ServiceError>;
}

impl Service {
    /// Streams a release as a ZIP archive.
    #[doc(hidden)]
    pub fn send_zip(
        self: Arc<Self>,
        download: ZipDownload,
    ) -> impl Stream<Item = io::Result<Bytes>> + Send + 'static {
        Arc::clone(&self.releases).send_zip(download)
    }

    pub fn send_release(
        self: Arc<Self>,
        download: Download,
    ) -> impl Stream<Item = io::Result<Bytes>> + Send + 'static {
        Arc::clone(&self.releases).send_release(download)
    }
}
