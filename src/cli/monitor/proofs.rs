//! `attestry monitor --proof`: compares status proofs with the whole log, and keeps the evidence against a false one.

use std::{
    collections::BTreeSet,
    io::Write as _,
    path::{Path, PathBuf},
};

use attestry_client::Client;
use attestry_proof::{
    cose::{Attachments, SignedStatement},
    size::LeafIndex,
    status_proof::{Refutation, StatusClaim},
};
use attestry_sdk::sync::follow::{follow_log, replace_file};
use attestry_verify::{Arguments, StatusProofReport, Verdict, follow::Follower};

use crate::cli::output::{Failure, Output};

/// Verifies a file that must be one status proof.
pub(in crate::cli) fn verified(path: &Path, client: &Client) -> Result<StatusProofReport, Failure> {
    let arguments = Arguments::of(vec![path.to_owned()], client.pin()?.path().to_owned());
    let report = attestry_verify::run(&arguments).map_err(Failure::usage)?;
    match &report.status_proofs[..] {
        [proof] if proof.verdict == Verdict::Verified => Ok(proof.clone()),
        [proof] => Err(Failure::refused(format!(
            "the status proof is not verified: {}",
            proof.description()
        ))),
        _ => Err(Failure::usage(format!("{} is not a status proof", path.display()))),
    }
}

/// Returns whether all of the proofs are true.
pub(super) async fn check(
    client: &Client,
    paths: &[PathBuf],
    output: &Output,
) -> Result<bool, Failure> {
    let proofs: Vec<StatusProofReport> =
        paths.iter().map(|path| verified(path, client)).collect::<Result<_, _>>()?;
    let (log, _) = follow_log(client, Follower::new(client.pin()?.origin())).await?;
    let (mut results, mut are_true) = (Vec::new(), true);
    for (path, proof) in paths.iter().zip(proofs) {
        let Some((refutation, entry)) = refuting_entry(client, &log, &proof.claim).await? else {
            let newer = log
                .words()
                .get(&proof.submission.0)
                .filter(|it| Some(it.index) > proof.claim.status_entry);
            let proof = StatusProofReport { later_status: newer.map(|it| it.status), ..proof };
            output.good(format_args!(
                "{} agrees with the whole log: {}",
                path.display(),
                proof.description()
            ));
            results.push(serde_json::json!({ "proof": path, "ok": true, "later_status": proof.later_status }));
            continue;
        };
        let evidence = path.with_extension("evidence.cose");
        replace_file(&evidence, |mut file| {
            file.write_all(&[std::fs::read(path)?, entry].concat())
        })?;
        output.caution(format_args!("{} is a false status proof: {refutation}", path.display()));
        output.line(format_args!(
            "  Keep the evidence. Anyone can check it offline: attestry verify {} --trust FILE",
            evidence.display()
        ));
        results.push(serde_json::json!({ "proof": path, "ok": false, "detail": refutation.to_string(), "evidence": evidence }));
        are_true = false;
    }
    output.json(&serde_json::json!({ "ok": are_true, "proofs": results }));
    Ok(are_true)
}

/// An entry that refutes the claim, with its inclusion proof and without any encrypted payload.
async fn refuting_entry(
    client: &Client,
    log: &Follower,
    claim: &StatusClaim,
) -> Result<Option<(Refutation, Vec<u8>)>, Failure> {
    if claim.size > log.size().0
        || log.lineage().is_lost(&claim.origin, claim.size.saturating_sub(1))
    {
        return Err(Failure::refused(
            "the log no longer reaches this proof's checkpoint, as after a restore; get a new proof",
        ));
    }
    let logged = BTreeSet::from_iter(log.positions_about(claim.subject.0).unwrap_or_default());
    let newest_status = log.words().get(&claim.subject.0).map(|it| it.index);
    let may_be_status =
        |index: u64| Some(index) > claim.status_entry && Some(index) <= newest_status;
    for index in BTreeSet::from_iter(logged.iter().chain(&claim.entries).copied()) {
        let misstated = claim.check_listing(index, logged.contains(&index));
        if misstated.is_none() && !may_be_status(index) {
            continue;
        }
        let bytes = client.transparent_statement(LeafIndex(index)).await?;
        let (statement, attached) = SignedStatement::parse(&bytes).map_err(Failure::service)?;
        if logged.contains(&index) && !log.has_entry(claim.subject.0, index, statement.leaf_hash())
        {
            return Err(Failure::refused(format!(
                "the service sent a statement that is not entry {index} of its log"
            )));
        }
        if let Some(refutation) = claim.refuted_by(index, statement.header()).or(misstated) {
            let payload = attached.payload.filter(|_| !statement.header().content_type.is_sealed());
            return Ok(Some((
                refutation,
                Attachments { payload, ..attached }.encode(&statement).map_err(Failure::service)?,
            )));
        }
    }
    Ok(None)
}
