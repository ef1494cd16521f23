//! The demo's steps, in order. Each returns what the next one needs; any failure ends the demo.

use std::path::{Path, PathBuf};

use attestry_api::{identity::programs::OpenRequest, releases::uses::LineageInfo};
use attestry_client::{Client, failure::Failure, pin::Pin, write};
use attestry_platform::{
    entropy::OsEntropy,
    keys::{LocalSigner, Signer as _, file},
};
use attestry_proof::{
    cose::{SignedStatement, Subject, key::encode_key_set},
    hash::Hash,
    key::PublicKey,
    log::{
        note::VerifierKey,
        tree::verify_consistency,
        trust::{TrustPolicy, TrustedCheckpoint},
    },
    payload::{
        Payload,
        withdrawal::{Purpose, Scope, WithdrawalReason},
    },
};
use attestry_sdk::{
    Progress,
    signing::{
        preview::catalogue,
        receipts::{register, write_context},
    },
    statements::draft_withdrawal,
    submit::{LoggedAttestation, Submission, send},
};
use attestry_terminal::Output;
use attestry_verify::{Report, Verdict};
use uuid::Uuid;

use super::{
    Installation, RunningService, custody,
    members::{CONTRACTOR, MEMBERS, Member},
    packs::{self, ExportedPack},
    release::{self, PROGRAM},
    review::{self, REVIEWER, ReviewOutcome},
    samples::{self, Sample},
    scan,
    takedown::{self, PurgeOutcome, TakedownOutcome},
    work::Portfolio,
};

/// The demo's results, for `--json`.
#[derive(serde::Serialize)]
pub struct Summary {
    /// Entries in the log at the end.
    pub entries: u64,
    /// Number of submissions.
    pub submissions: usize,
    /// Statements verified offline.
    pub verified: usize,
    /// The review results.
    pub review: ReviewOutcome,
    /// The first submission's lineage.
    pub lineage: LineageInfo,
    /// Why the tampered statement was rejected.
    pub refusal: String,
    /// Sizes between which the log was proven consistent.
    pub consistent: (u64, u64),
    /// The pack exported before the erasure.
    pub pack: ExportedPack,
    /// The takedown's outcome.
    pub taken_down: TakedownOutcome,
    /// The purge of the consumer's downloaded copy.
    pub purged: PurgeOutcome,
    /// The output folder.
    pub made: PathBuf,
}

/// A submitted sample.
pub(super) struct SubmittedSample {
    pub id: Uuid,
    pub sample: String,
    pub owner: String,
    statements: Vec<LoggedAttestation>,
}

/// Prints each step's result to `output`, and how it came about to `details`.
pub async fn run_steps(
    installation: &Installation,
    output: &Output,
    details: &Output,
) -> Result<Summary, Failure> {
    let out_dir = installation.out_dir();
    output.heading("1. The service starts with new keys and an empty log");
    let running = installation.start().await?;
    let trust = write_trust(&running, &out_dir, details).await?;
    output.good(format_args!("listening at {}", running.url));

    output.heading("2. Members enroll by invitation");
    enroll(&running, &out_dir, details).await?;
    output.good(format_args!("{} members enrolled, each with their own key", MEMBERS.len() + 1));

    output.heading("3. Contractors scan, attest, sign and upload their work");
    let submissions = submit(&running, &out_dir, details).await?;
    collect(&running, &out_dir, &submissions).await?;
    scan::wait_for_scans(&running, &out_dir, &submissions, details).await?;
    output.good(format_args!(
        "{} submissions logged; an unredacted draft was stopped",
        submissions.len()
    ));

    output.heading("4. A reviewer accepts work or sends it back, and the policy clears it");
    let review = review::review(&running, &out_dir, &submissions, details).await?;
    output.good(format_args!(
        "the first is cleared for {}; self-review was denied",
        review.cleared.join(" and ")
    ));

    output.heading("5. Cleared work is released");
    let lineage = release::release(&running, &out_dir, &submissions, details).await?;
    output.good("a consumer downloaded and verified the release, and recorded its use");

    output.heading("6. With the service stopped, the evidence still verifies");
    let before = Client::new(&running.url)?.checkpoint().await?;
    write(&out_dir.join("checkpoint"), &before)?;
    running.stop().await?;
    let verified = verify(&out_dir, output)?;

    output.heading("7. Tampering is detected");
    let refusal = tamper(&out_dir, &submissions, details)?;
    output.good("a payload and a signature, each with one bit changed, were rejected");

    output.heading("8. A contractor withdraws consent to training");
    let running = installation.start().await?;
    withdraw(&running, &out_dir, &submissions, details).await?;
    let consistent = prove_consistency(&running, &trust, &before, details).await?;
    running.stop().await?;
    output.good("that clearance ended at once, and no earlier log entry was rewritten");

    let (pack, taken_down) =
        erase_and_restore(installation, &out_dir, &submissions, output, details).await?;

    output.heading("11. The consumer deletes the erased work from their copy");
    let running = installation.start().await?;
    let purged = takedown::purge_copy(&running, &out_dir, &taken_down, details).await?;
    output.good("every recipient has confirmed deletion, and the case is closed");

    output.heading("12. The chain of custody of the first submission, from its audit pack");
    let first = submissions.first().ok_or_else(|| Failure::usage("this build has no samples"))?;
    let evidence = custody::export(&running, &out_dir, first).await?;
    let entries = Client::new(&running.url)?.about().await?.size;
    running.stop().await?;
    custody::show(&evidence, &out_dir, output)?;
    Ok(Summary {
        entries,
        submissions: submissions.len(),
        verified,
        review,
        lineage,
        refusal,
        consistent,
        pack,
        taken_down,
        purged,
        made: out_dir,
    })
}

/// Erases content, and shows that restoring a backup does not revive it.
async fn erase_and_restore(
    installation: &Installation,
    out_dir: &Path,
    submissions: &[SubmittedSample],
    output: &Output,
    details: &Output,
) -> Result<(ExportedPack, TakedownOutcome), Failure> {
    output.heading("9. A rights holder requests the erasure of released work");
    let backup = takedown::back_up(installation)?;
    let running = installation.start().await?;
    let pack = packs::export(&running, out_dir, submissions, details).await?;
    let taken_down = takedown::take_down(&running, out_dir, submissions, details).await?;
    running.stop().await?;
    output.good("one legal officer cannot erase it alone; a second approved, and it is erased");
    details.line("  earlier proofs remain valid, even for erased content:");
    verify(out_dir, details)?;
    packs::verify_again(&pack, out_dir, output)?;

    output.heading("10. A copy of the service is restored from a backup made before the erasure");
    let (_copy, copied) = takedown::restored(backup.path(), installation)?;
    let running = copied.start().await?;
    takedown::check_still_erased(&running, out_dir, (submissions, &taken_down), output).await?;
    running.stop().await?;
    Ok((pack, taken_down))
}

async fn write_trust(
    running: &RunningService,
    out_dir: &Path,
    output: &Output,
) -> Result<TrustPolicy, Failure> {
    let about = Client::new(&running.url)?.about().await?;
    let key = VerifierKey::parse(&about.note_vkey).map_err(Failure::service)?;
    let policy = TrustPolicy::of_log(&key, None).map_err(Failure::service)?;
    write(&out_dir.join("trust.policy"), &policy.to_bytes())?;
    output.line(format_args!("  entries 0 and 1 record its keys and policies; log key {key}"));
    Ok(policy)
}

/// A member's key file.
pub(super) fn key_path(out_dir: &Path, member: &str) -> PathBuf {
    out_dir.join("keys").join(format!("{member}.pem"))
}

pub(super) fn signer(out_dir: &Path, member: &str) -> Result<LocalSigner, Failure> {
    file::read_or_create(&key_path(out_dir, member), &OsEntropy).map_err(Failure::usage)
}

/// A member's client, pinned to the trust policy instead of the keys that the service reports.
pub(super) async fn client(
    running: &RunningService,
    out_dir: &Path,
    member: &str,
) -> Result<Client, Failure> {
    let pin = Pin::read(&out_dir.join("trust.policy"))?;
    Client::pinned(&running.url, signer(out_dir, member)?, pin).await
}

async fn enroll(running: &RunningService, out_dir: &Path, output: &Output) -> Result<(), Failure> {
    let invitation = running.invitation.as_ref();
    let code = &invitation.ok_or_else(|| Failure::service("the log is not new"))?.code;
    let admin = client(running, out_dir, "admin").await?;
    let answer = admin.enroll(code).await?;
    output.good(format_args!(
        "admin    enrolled at entry {}, key {}",
        answer.registered.index, answer.key.thumbprint
    ));
    let terms = OpenRequest {
        name: PROGRAM.into(),
        clearance_policy: "standard".into(),
        allowed_risk: "low".into(),
        retention_days: None,
        title: Some("Professional Work Benchmark".into()),
        client: None,
    };
    admin.open_program(&terms).await?;
    for entry in &MEMBERS {
        let Member { id: member, role, program, .. } = *entry;
        let invited = admin.invite(&[role.to_owned()], program, Some(entry.person())).await?;
        let client = client(running, out_dir, member).await?;
        let answer = client.enroll(&invited.code).await?;
        output.good(format_args!(
            "{member:<7}  enrolled at entry {}, key {}",
            answer.registered.index, answer.key.thumbprint
        ));
    }
    Ok(())
}

async fn submit(
    running: &RunningService,
    out_dir: &Path,
    output: &Output,
) -> Result<Vec<SubmittedSample>, Failure> {
    let quiet = Progress::default();
    let mut submissions = Vec::new();
    let unpacked = samples::unpack(&out_dir.join("samples"))?;
    if let Some(first) = unpacked.first() {
        scan::unredacted(running, out_dir, (CONTRACTOR, first), output).await?;
    }
    let portfolio = Portfolio::read()?;
    for sample in unpacked {
        let work = portfolio.samples.get(&sample.name);
        let work =
            work.ok_or_else(|| Failure::service(format!("{} has no answers", sample.name)))?;
        let owner = work.contractor.clone();
        let client = client(running, out_dir, &owner).await?;
        let out = out_dir.join("submissions").join(&sample.name);
        let Sample { name, request, rubric, deliverable, .. } = sample;
        let mut submission = Submission::new([request], [deliverable], &out);
        submission.rubric = vec![rubric];
        submission.unread_because = Some(scan::UNREAD.to_owned());
        let prepared = portfolio.sign(&client, work, &submission).await?;
        let statements = send(&client, &out, &prepared, &quiet).await?.statements;
        let files: usize = prepared.sources.len() - prepared.manifests.len() - 1;
        output.good(format_args!(
            "{owner:<7}  {name:<22} {files:>3} files, {} statements, entries {}–{}",
            statements.len(),
            statements.first().map_or(0, |statement| statement.index),
            statements.last().map_or(0, |statement| statement.index),
        ));
        submissions.push(SubmittedSample { id: prepared.id, sample: name, owner, statements });
    }
    Ok(submissions)
}

/// Gathers every statement and payload where one command verifies them all.
async fn collect(
    running: &RunningService,
    out_dir: &Path,
    submissions: &[SubmittedSample],
) -> Result<(), Failure> {
    let copy = |from: &Path, to: &Path| write(to, &read(from)?);
    for submitted in submissions {
        let out = out_dir.join("submissions").join(&submitted.sample);
        for statement in &submitted.statements {
            let name = statement.file.file_name().unwrap_or_default();
            copy(&statement.file, &out_dir.join("statements").join(name))?;
            let payload = format!("{}.json", statement.payload);
            copy(&out.join("payloads").join(&payload), &out_dir.join("payloads").join(&payload))?;
        }
    }
    let mut keys: Vec<PublicKey> = Vec::new();
    for member in
        ["admin", REVIEWER].into_iter().chain(submissions.iter().map(|it| it.owner.as_str()))
    {
        let client = client(running, out_dir, member).await?;
        write_context(&client, out_dir).await?;
        keys.push(client.signer()?.public_key());
    }
    keys.extend(service_keys(out_dir)?);
    write(&out_dir.join("keys.cbor"), &encode_key_set(&keys))
}

/// The service's keys, from the saved genesis statement.
fn service_keys(out_dir: &Path) -> Result<Vec<PublicKey>, Failure> {
    let path = out_dir.join("statements").join(format!("{:08}-genesis.cose", 0));
    let (statement, _) = SignedStatement::parse(&read(&path)?).map_err(Failure::service)?;
    let payload =
        read(&out_dir.join("payloads").join(format!("{}.json", statement.payload_digest())))?;
    match Payload::parse(&payload, false).map_err(Failure::service)? {
        Payload::Genesis(genesis) => Ok(vec![
            genesis.body().service_key.public_key.0,
            genesis.body().receipt_key.public_key.0,
        ]),
        other => Err(Failure::service(format!("entry 0 is a {}, not the genesis", other.kind()))),
    }
}

/// Runs the offline verifier on members' files: no network, no clock, no trust in the service.
fn offline(paths: Vec<PathBuf>, out_dir: &Path) -> Result<Report, Failure> {
    let trust = out_dir.join("trust.policy");
    let arguments = attestry_verify::Arguments::of(paths, trust);
    attestry_verify::run(&arguments).map_err(Failure::usage)
}

fn verify(out_dir: &Path, output: &Output) -> Result<usize, Failure> {
    let report = offline(
        vec![out_dir.join("statements"), out_dir.join("payloads"), out_dir.join("checkpoint")],
        out_dir,
    )?;
    if !report.verified {
        return Err(Failure::refused(format!(
            "offline verification failed:\n{}",
            report.to_text(false)
        )));
    }
    let count = report.statements.len();
    output.good(format_args!(
        "{count} statements verified offline: signatures, payloads, positions, checkpoint"
    ));
    Ok(count)
}

/// Changes one bit of a payload, then one of a statement. Neither may verify.
fn tamper(
    out_dir: &Path,
    submissions: &[SubmittedSample],
    output: &Output,
) -> Result<String, Failure> {
    let effort = submissions
        .first()
        .and_then(|submitted| submitted.statements.iter().find(|one| one.kind == "effort"));
    let effort =
        effort.ok_or_else(|| Failure::usage("the first sample has no effort statement"))?;
    let payload = out_dir.join("payloads").join(format!("{}.json", effort.payload));
    let genesis = out_dir.join("statements").join(format!("{:08}-genesis.cose", 0));
    let forged = tempfile::tempdir().map_err(Failure::usage)?;

    // Change one digit of the minutes; the JSON stays valid.
    let mut bytes = read(&payload)?;
    let minutes = position_after(&bytes, b"\"minutes\":")
        .ok_or_else(|| Failure::usage("the effort statement has no minutes"))?;
    bytes[minutes + 1] ^= 0x01;
    let name = effort.file.with_extension("json");
    let changed = forged.path().join(name.file_name().unwrap_or_default());
    write(&changed, &bytes)?;
    refused("the time claimed in a payload", vec![changed, effort.file.clone()], out_dir, output)?;

    let mut bytes = read(&effort.file)?;
    let (statement, _) = SignedStatement::parse(&bytes).map_err(Failure::service)?;
    let signature = position_after(&bytes, statement.signature())
        .ok_or_else(|| Failure::usage("no signature"))?;
    bytes[signature - 1] ^= 0x01;
    let changed = forged.path().join("statement.cose");
    write(&changed, &bytes)?;
    refused("the signature on a statement", vec![changed, genesis], out_dir, output)
}

/// Where the first occurrence of `needle` ends.
fn position_after(bytes: &[u8], needle: &[u8]) -> Option<usize> {
    bytes.windows(needle.len()).position(|window| window == needle).map(|at| at + needle.len())
}

fn read(path: &Path) -> Result<Vec<u8>, Failure> {
    std::fs::read(path).map_err(|error| Failure::usage(format!("{}: {error}", path.display())))
}

fn refused(
    what: &str,
    paths: Vec<PathBuf>,
    out_dir: &Path,
    output: &Output,
) -> Result<String, Failure> {
    let reason = match offline(paths, out_dir) {
        Ok(report) if report.verified => {
            return Err(Failure::refused(format!(
                "one bit of {what} was changed, and it still verified"
            )));
        }
        Ok(report) => reason(&report),
        Err(unusable) => unusable.to_string(),
    };
    output.good(format_args!("one bit of {what} changed; rejected: {reason}"));
    Ok(reason)
}

/// The first failure reason in a report.
fn reason(report: &Report) -> String {
    let failed =
        report.statements.iter().filter(|statement| statement.verdict != Verdict::Verified);
    let statements = failed.flat_map(|statement| statement.reasons.iter().cloned());
    let unmatched = report.unmatched.iter().map(|item| item.kind.sentence().to_owned());
    statements.chain(unmatched).next().unwrap_or_else(|| "it is not verified".to_owned())
}

async fn withdraw(
    running: &RunningService,
    out_dir: &Path,
    submissions: &[SubmittedSample],
    output: &Output,
) -> Result<(), Failure> {
    let submitted =
        submissions.first().ok_or_else(|| Failure::usage("this build has no samples"))?;
    let client = client(running, out_dir, &submitted.owner).await?;
    let catalogue = catalogue(&client).await?;
    let scope = Scope::Purposes(vec![Purpose::Training]);
    let details = (WithdrawalReason::ChangedMind, false);
    let draft = draft_withdrawal(&client, &catalogue, submitted.id, scope, details, None).await?;
    let out = out_dir.join("submissions").join(&submitted.sample);
    let (registered, _) =
        register(&client, Subject::Submission(submitted.id), &draft, &out).await?;
    output.good(format_args!(
        "{} withdraws consent to training for {}: entry {}",
        submitted.owner, submitted.sample, registered.index
    ));
    let state = client.submission(submitted.id).await?;
    output.line(format_args!(
        "  it is immediately cleared for {} only, and a public status entry records this",
        state.cleared_for.join(", ")
    ));
    match state.cleared_for.iter().any(|purpose| purpose == Purpose::Training.as_str()) {
        true => Err(Failure::refused("consent was withdrawn, but the submission is still cleared")),
        false => Ok(()),
    }
}

async fn prove_consistency(
    running: &RunningService,
    trust: &TrustPolicy,
    before: &[u8],
    output: &Output,
) -> Result<(u64, u64), Failure> {
    let client = Client::new(&running.url)?;
    let old = trusted(trust, before)?;
    // Checkpoints come once a second.
    let mut new = trusted(trust, &client.checkpoint().await?)?;
    for _ in 0..50 {
        if new.checkpoint().size() > old.checkpoint().size() {
            break;
        }
        tokio::time::sleep(std::time::Duration::from_millis(100)).await;
        new = trusted(trust, &client.checkpoint().await?)?;
    }
    let (from, to) = (old.checkpoint().size(), new.checkpoint().size());
    if to <= from {
        return Err(Failure::service("no checkpoint covers the latest entries"));
    }
    let path: Vec<Hash> = client.consistency(from.0, to.0).await?;
    verify_consistency(from, &old.checkpoint().root(), to, &new.checkpoint().root(), &path)
        .map_err(|error| Failure::refused(format!("the log rewrote its history: {error}")))?;
    output.good(format_args!(
        "the log of {to} entries extends the log of {from}: {} hashes prove that nothing was \
         rewritten",
        path.len()
    ));
    Ok((from.0, to.0))
}

fn trusted(trust: &TrustPolicy, checkpoint: &[u8]) -> Result<TrustedCheckpoint, Failure> {
    trust
        .evaluate(checkpoint)
        .map_err(|error| Failure::refused(format!("the checkpoint is not trusted: {error}")))
}
