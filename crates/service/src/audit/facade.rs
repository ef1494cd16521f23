//! The methods of [`Service`] that forward to the audit domain, where each is documented.

use std::{io, sync::Arc};

use attestry_proof::size::LeafIndex;
use attestry_store::ledger::KeyRecord;
use bytes::Bytes;
use futures_util::Stream;
use uuid::Uuid;

use super::{
    custody::CustodyEvent,
    export::{CombinedPack, PackContent, PackRequest, PackScope},
    growth::Growth,
    storage::StorageTold,
};
use crate::{Service, ServiceError, kernel::access::Stated};

delegate! {
    to audit;

    async fn custody(
        &'a self,
        caller: &'a KeyRecord,
        subject: Uuid,
        from: LeafIndex,
        stated: &'a Stated,
    ) -> Result<Vec<CustodyEvent>, ServiceError>;
    async fn last_custody(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
        before: LeafIndex,
        stated: &'a Stated,
    ) -> Result<Vec<CustodyEvent>, ServiceError>;
    async fn audit_pack(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
        request: PackRequest,
        stated: &'a Stated,
    ) -> Result<PackContent, ServiceError>;
    async fn combined_pack(
        &'a self,
        caller: &'a KeyRecord,
        scope: PackScope,
        request: PackRequest,
        stated: &'a Stated,
    ) -> Result<CombinedPack, ServiceError>;
    async fn own_statements(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
    ) -> Result<Vec<u8>, ServiceError>;
    async fn growth(&'a self, days: u32) -> Result<Vec<Growth>, ServiceError>;
    async fn storage(&'a self, caller: &'a KeyRecord) -> Result<Option<StorageTold>, ServiceError>;
}

impl Service {
    pub fn send_combined_pack(
        &self,
        pack: CombinedPack,
    ) -> impl Stream<Item = io::Result<Bytes>> + Send + use<> {
        Arc::clone(&self.audit).send_combined_pack(pack)
    }

    /// Lets the pack's officer ask for its [progress](Self::export_progress) under this ticket.
    #[doc(hidden)]
    pub fn watch_export(&self, pack: &CombinedPack, ticket: Uuid) {
        self.audit.exports.watch(pack, ticket);
    }

    #[doc(hidden)]
    #[must_use]
    pub fn export_progress(
        &self,
        officer: &KeyRecord,
        ticket: Uuid,
    ) -> Option<super::export::ExportProgress> {
        self.audit.exports.get(officer.key.thumbprint(), ticket)
    }

    /// The ID of a release of a legal officer's program.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`], also for callers who are not legal officers.
    #[doc(hidden)]
    pub async fn release_named(
        &self,
        caller: &KeyRecord,
        version: &str,
    ) -> Result<Uuid, ServiceError> {
        let (kernel, program) = (&self.audit.kernel, caller.program.as_str());
        let release = kernel.ledger.releases().release(program, version).await?;
        let release = release.filter(|_| kernel.handles_cases_of(caller, program));
        release.map(|it| it.id).ok_or_else(|| crate::releases::no_release(program, version))
    }

    pub fn send_pack(
        self: Arc<Self>,
        pack_content: PackContent,
    ) -> impl Stream<Item = io::Result<Bytes>> + Send + 'static {
        Arc::clone(&self.audit).send_pack(pack_content)
    }
}
