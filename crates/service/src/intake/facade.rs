//! The methods of [`Service`] that forward to the intake domain, where each is documented.

use std::sync::Arc;

use attestry_proof::{hash::Hash, key::Thumbprint};
use attestry_store::ledger::{KeyRecord, ManifestRecord};
use bytes::Bytes;
use uuid::Uuid;

use super::{
    anonymize::{Operation, Outcome},
    browser_module::BrowserModule,
    drafts::Swept,
    names::Names,
    turns::{Busy, Turn},
};
use crate::{
    Service, ServiceError,
    identity::roster::{self, Roster, RosterError},
    kernel::authorize::Action,
};

delegate! {
    to intake;

    async fn scan_turn(&'a self, key: Thumbprint) -> Result<Turn, Busy>;
    async fn search_beforehand(
        &'a self,
        turn: Turn,
        files: Vec<(String, Bytes)>,
    ) -> Result<Vec<u8>, ServiceError>;
    async fn scan_with_names(
        &'a self,
        turn: Turn,
        files: Vec<(String, Bytes)>,
    ) -> Result<(Vec<u8>, Names), ServiceError>;
    async fn writable_submission(
        &'a self,
        caller: &'a KeyRecord,
        action: Action,
        submission: Uuid,
    ) -> Result<(), ServiceError>;
    async fn prepare_submission(
        &'a self,
        caller: &'a KeyRecord,
        action: Action,
        submission: Uuid,
    ) -> Result<(), ServiceError>;
    async fn sweep(&'a self) -> Result<Swept, ServiceError>;
    async fn record_manifest(
        &'a self,
        caller: &'a KeyRecord,
        submission: Uuid,
        commitment: Hash,
        openings: Hash,
    ) -> Result<ManifestRecord, ServiceError>;
    async fn scan_due(&'a self) -> Result<(), ServiceError>;
}

#[doc(hidden)]
impl Service {
    /// Responds to a request of the submit page.
    pub async fn anonymize(
        &self,
        turn: Turn,
        operation: Operation,
        request: Bytes,
    ) -> Result<Vec<u8>, ServiceError> {
        match self.intake.anonymize(turn, operation, request).await? {
            Outcome::Response(response) => Ok(response),
            Outcome::Rendering(rendering, _turn) => self.clearance.render_pages(rendering).await,
        }
    }

    /// Sets where documents are read. It has no effect once one has been.
    #[must_use]
    pub fn with_workers(self, settings: attestry_worker::Settings) -> Self {
        self.intake.workers.get_or_init(|| attestry_worker::Workers::new(settings));
        self
    }

    /// Reads an uploaded list of people, as [`roster::read_with_roles`] does.
    pub async fn read_roster(
        &self,
        bytes: Vec<u8>,
        sheet: Option<String>,
        reads_roles: bool,
    ) -> Result<Result<Roster, RosterError>, ServiceError> {
        if bytes.len() > roster::ROSTER_BYTES_MAX {
            return Ok(Err(RosterError::TooLarge));
        }
        let sheets =
            Box::pin(self.intake.sheets_of(bytes, roster::limits(), roster::CELLS_BYTES_MAX))
                .await?;
        let read = move || {
            roster::in_sheets(&sheets.map_err(roster::unusable)?, sheet.as_deref(), reads_roles)
        };
        tokio::task::spawn_blocking(read).await.map_err(|error| super::reader::malformed(&error))
    }

    pub fn set_browser_module(&self, module: BrowserModule) {
        self.intake.browser_module.set(Some(Arc::new(module)));
    }

    #[must_use]
    pub fn browser_module(&self) -> Option<Arc<BrowserModule>> {
        self.intake.browser_module.get()
    }

    #[must_use]
    pub fn has_picture_reader(&self) -> bool {
        self.intake.pictures.get().is_some()
    }
}
