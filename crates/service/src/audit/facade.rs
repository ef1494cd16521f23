//! The audit operations of [`Service`]. Each is documented where it is implemented.

use std::{io, sync::Arc};

use attestry_proof::size::LeafIndex;
use attestry_store::ledger::KeyRecord;
use bytes::Bytes;
use futures_util::Stream;
use uuid::Uuid;

use super::{
    custody::CustodyEvent,
    export::{PackContent, PackRequest},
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
    async fn own_statements(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
    ) -> Result<Vec<u8>, ServiceError>;
    async fn growth(&'a self, days: u32) -> Result<Vec<Growth>, ServiceError>;
    #[doc(hidden)]
    async fn is_disk_full(&'a self, wanted: u64) -> bool;
    #[doc(hidden)]
    async fn last_backup(&'a self, caller: &'a KeyRecord) -> Result<Option<i64>, ServiceError>;
    async fn storage(&'a self, caller: &'a KeyRecord) -> Result<Option<StorageTold>, ServiceError>;
}

impl Service {
    pub fn send_pack(
        self: Arc<Self>,
        pack_content: PackContent,
    ) -> impl Stream<Item = io::Result<Bytes>> + Send + 'static {
        Arc::clone(&self.audit).send_pack(pack_content)
    }
}
