//! Cosignatures: each verifies under the key that it is listed for, over the checkpoint that the log has at
//! that size.

use attestry_proof::{
    hash::Hash,
    log::{
        checkpoint::Checkpoint,
        cosignature::cosigned_at,
        note::{Note, VerifierKey},
    },
    size::TreeSize,
};
use attestry_store::{
    audit::{Place, RawCosignature},
    ledger::StoreError,
};

use super::{Check, ROWS_PER_PAGE};

impl Check<'_> {
    pub(super) async fn cosignatures(&mut self) -> Result<(), StoreError> {
        let mut after = (0, String::new());
        loop {
            let page = self
                .subject
                .ledger
                .cosignatures((after.0, after.1.as_str()), ROWS_PER_PAGE)
                .await?;
            let Some(last) = page.last() else { return Ok(()) };
            after = (last.size, last.witness.clone());
            for row in page {
                if let Some(problem) = self.cosignature_problem(&row).await? {
                    let place =
                        Place::row("cosignatures", format_args!("{}/{}", row.size, row.witness));
                    self.findings.report(place, problem);
                }
            }
        }
    }

    async fn cosignature_problem(
        &self,
        row: &RawCosignature,
    ) -> Result<Option<&'static str>, StoreError> {
        let Some(origin) = self.origin_at(row.size.unsigned_abs()) else { return Ok(None) };
        let batch = self.subject.ledger.batches(row.size - 1, 1).await?.pop();
        let root = batch.filter(|batch| batch.size == row.size);
        let Some(root) = root.and_then(|batch| Hash::from_slice(&batch.root)) else {
            return Ok(Some("the log had no checkpoint of that size"));
        };
        let found = cosigned(origin, root, row);
        Ok((found != Some(row.cosigned_at)).then_some(
            "it is not a valid signature by that witness, at that time, on the log's \
                 checkpoint",
        ))
    }
}

/// When the witness signed, if it did.
fn cosigned(origin: &str, root: Hash, row: &RawCosignature) -> Option<i64> {
    let checkpoint = Checkpoint::new(origin, TreeSize(row.size.unsigned_abs()), root).ok()?;
    let text = checkpoint.text().ok()?;
    let note = Note::parse(format!("{}\n{}\n", text.as_str(), row.line).as_bytes()).ok()?;
    let key = VerifierKey::parse(&row.witness).ok()?;
    let at = cosigned_at(&note, &key).ok()??;
    // A line with another one in it would move the text.
    i64::try_from(at).ok().filter(|_| *note.text() == text)
}
