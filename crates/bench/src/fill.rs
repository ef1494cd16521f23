//! Fills a log with statements, each about a different submission.

use attestry_client::{Client, failure::Failure};
use attestry_platform::keys::LocalSigner;
use attestry_proof::cose::{SignedStatement, Subject};
use uuid::Uuid;

use super::{
    append::{Driver, address_of},
    load::RequestMode,
    receipts::Signatures,
    statements::{self, Prepared},
};

/// Requests in flight.
pub const CONNECTIONS: usize = 8;
/// Statements per batch, so that memory does not grow with the log.
const BATCH_STATEMENTS: usize = 50_000;
/// Statements in each request.
const BULK: usize = 128;

/// Registers `entries` statements; returns the signer index and submission ID of each.
///
/// # Errors
/// The service refuses one, or a receipt does not verify.
pub async fn fill(
    entries: usize,
    client: &Client,
    signers: &[LocalSigner],
) -> Result<Vec<(usize, Uuid)>, Failure> {
    let about = client.about().await?;
    let (address, shape) = (address_of(client.base())?, RequestMode::Bulk(BULK));
    let driver = Driver { address, about: &about, connections: CONNECTIONS, shape };
    let mut submissions = Vec::with_capacity(entries);
    while submissions.len() < entries {
        let count = BATCH_STATEMENTS.min(entries - submissions.len());
        let batch = statements::prepare((count, 1), signers, &about.origin, &about.clause_sets)?;
        let ids = batch.statements.iter().enumerate();
        let ids = ids.map(|(number, it)| Ok((number % signers.len(), subject_of(it)?)));
        submissions.extend(ids.collect::<Result<Vec<_>, Failure>>()?);
        driver.run(batch.statements, Signatures::Shared).await?;
    }
    Ok(submissions)
}

/// Picks a submission. Consecutive numbers are half a log apart, and cover the whole log if its
/// size is a multiple of four.
pub fn one_of(submissions: &[(usize, Uuid)], number: usize) -> (usize, Uuid) {
    let step = submissions.len() / 2 + submissions.len() % 2 + 1;
    submissions[number * step % submissions.len()]
}

pub(super) fn subject_of(prepared: &Prepared) -> Result<Uuid, Failure> {
    let (statement, _) = SignedStatement::parse(&prepared.bytes).map_err(Failure::service)?;
    match statement.header().subject {
        Subject::Submission(id) => Ok(id),
        Subject::Key(_) => Err(Failure::service("a statement about a key")),
    }
}
