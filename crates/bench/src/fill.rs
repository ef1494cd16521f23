//! A log filled with statements, each about a submission of its own.

use attestry_client::{Client, failure::Failure};
use attestry_platform::keys::LocalSigner;
use attestry_proof::cose::{SignedStatement, Subject};
use uuid::Uuid;

use super::{
    append::{Drive, address_of},
    load::Shape,
    receipts::Signatures,
    statements::{self, Prepared},
};

/// Requests under way at once.
pub const CONNECTIONS: usize = 8;
/// Statements made and sent at once, so that memory does not grow with the log.
const STATEMENTS_AT_ONCE: usize = 50_000;
/// Statements in each request.
const BULK: usize = 128;

/// Registers so many statements at the service of `client`; answers with whose submissions they are about:
/// number of the signer, and id.
///
/// # Errors
/// The service refuses one, or a receipt does not verify.
pub async fn fill(
    entries: usize,
    client: &Client,
    signers: &[LocalSigner],
) -> Result<Vec<(usize, Uuid)>, Failure> {
    let about = client.about().await?;
    let (address, shape) = (address_of(client.base())?, Shape::Bulk(BULK));
    let drive = Drive { address, about: &about, connections: CONNECTIONS, shape };
    let mut submissions = Vec::with_capacity(entries);
    while submissions.len() < entries {
        let count = STATEMENTS_AT_ONCE.min(entries - submissions.len());
        let batch = statements::prepare((count, 1), signers, &about.origin, &about.clause_sets)?;
        let ids = batch.statements.iter().enumerate();
        let ids = ids.map(|(number, it)| Ok((number % signers.len(), subject_of(it)?)));
        submissions.extend(ids.collect::<Result<Vec<_>, Failure>>()?);
        drive.run(batch.statements, Signatures::Shared).await?;
    }
    Ok(submissions)
}

/// One of the submissions that a log was filled with: numbers that follow each other are half a log apart, and go
/// over all of it where its size is round.
pub fn one_of(submissions: &[(usize, Uuid)], number: usize) -> (usize, Uuid) {
    let step = submissions.len() / 2 + submissions.len() % 2 + 1;
    submissions[number * step % submissions.len()]
}

fn subject_of(prepared: &Prepared) -> Result<Uuid, Failure> {
    let (statement, _) = SignedStatement::parse(&prepared.bytes).map_err(Failure::service)?;
    match statement.header().subject {
        Subject::Submission(id) => Ok(id),
        Subject::Key(_) => Err(Failure::service("a statement about a key")),
    }
}
