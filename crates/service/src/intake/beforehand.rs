//! Searching files before anything is signed: in memory, by the rules in force. Nothing of them is
//! kept.

use std::sync::Arc;

use attestry_proof::key::Thumbprint;
use attestry_scrub::recognize::Recognizer;
use attestry_worker::Lane;
use bytes::Bytes;

pub use super::turns::{Busy, Turn};
use super::{
    IntakeService,
    names::{CONTRACTOR_TIME, Names, TimeLimited},
    reader::malformed,
    scan_files::Contents,
};
use crate::{ServiceError, boxed, kernel::quotas::Holder};

impl IntakeService {
    /// Waits until a key may start a pre-submission scan.
    ///
    /// # Errors
    /// [`Busy`].
    #[boxed]
    pub async fn scan_turn(&self, key: Thumbprint) -> Result<Turn, Busy> {
        self.scan_turn_of(Holder::new("key", key.0.as_bytes()), None).await
    }

    /// The same for a person, with the length of their request.
    #[boxed]
    pub async fn scan_turn_of(&self, holder: Holder, bytes: Option<u64>) -> Result<Turn, Busy> {
        self.scan_queue.turn(holder, bytes).await
    }

    /// Searches files, each with its name, and answers with the exact bytes of the report: those that
    /// the service's own search gives later.
    ///
    /// # Errors
    /// Rules that cannot be used.
    #[boxed]
    pub async fn search_beforehand(
        &self,
        turn: Turn,
        files: Vec<(String, Bytes)>,
    ) -> Result<Vec<u8>, ServiceError> {
        Ok(self.scan_in_memory(turn, files, None).await?.0)
    }

    /// As [`Self::search_beforehand`], and also returns the names that the model finds. The report is the same.
    ///
    /// # Errors
    /// Rules that cannot be used.
    #[boxed]
    pub async fn scan_with_names(
        &self,
        turn: Turn,
        files: Vec<(String, Bytes)>,
    ) -> Result<(Vec<u8>, Names), ServiceError> {
        self.scan_in_memory(turn, files, self.name_model.get()).await
    }

    async fn scan_in_memory(
        &self,
        turn: Turn,
        files: Vec<(String, Bytes)>,
        model: Option<Arc<dyn Recognizer>>,
    ) -> Result<(Vec<u8>, Names), ServiceError> {
        let model = TimeLimited::new(model, CONTRACTOR_TIME, turn.started().await?);
        let reader = self
            .scan_reader(Lane::BeforeSigning)
            .await?
            .with_ocr(self.pictures.get())
            .with_model(model.clone());
        let (names, files) = files.into_iter().unzip();
        let report = self.scan_files(&reader, names, Contents::InMemory(files)).await?;
        let answer = tokio::task::spawn_blocking(move || {
            (report.to_canonical_json(), model.names_in(&report))
        });
        answer.await.map_err(|error| malformed(&error))
    }
}

#[cfg(test)]
mod tests {
    use attestry_proof::hash::Hash;

    use super::*;

    #[tokio::test]
    async fn a_key_has_one_search_at_a_time() {
        let key = Thumbprint(Hash::of(b"one search at a time"));
        let turn = Turn::of(key).await;
        assert!(turn.is_ok());
        assert_eq!(Turn::of(key).await.err(), Some(Busy::Yours));
        drop(turn);
        assert!(Turn::of(key).await.is_ok());
    }
}
