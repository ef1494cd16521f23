//! The methods of [`Service`] that forward to the transparency domain, where each is documented.

use std::sync::Arc;

use attestry_connectors::{timestamp::Authority, witness::Witness};
use attestry_proof::size::{LeafIndex, TreeSize};

use super::{timestamps::Attempts, witnesses::WitnessTold};
use crate::{Service, ServiceError};

delegate! {
    to transparency;

    async fn stamp_due(
        &'a self,
        authority: &'a Authority,
        attempts: &'a mut Attempts,
    ) -> Result<(), ServiceError>;
    async fn witnesses(&'a self) -> Result<Vec<WitnessTold>, ServiceError>;
    async fn is_contradicted(&'a self) -> Result<bool, ServiceError>;
    async fn cosign_due(
        &'a self,
        witness: &'a Witness,
        attempts: &'a mut Attempts,
    ) -> Result<(), ServiceError>;
    async fn checkpoint(&'a self) -> Vec<u8>;
    async fn cosigned_checkpoint(&'a self, size: TreeSize)
    -> Result<Option<Vec<u8>>, ServiceError>;
    async fn proof_file(&'a self, index: LeafIndex) -> Result<Vec<u8>, ServiceError>;
}

impl Service {
    pub fn with_witnesses(&self, witnesses: Vec<Witness>) -> &[Arc<Witness>] {
        self.transparency.with_witnesses(witnesses)
    }
}
