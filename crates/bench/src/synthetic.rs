//! Writes a synthetic release to disk, with all its proofs, from an in-memory log.

use std::{
    fs::{self, File},
    io::{self, BufWriter, Error, Write},
    path::Path,
};

use attestry_assets as assets;
use attestry_client::failure::Failure;
use attestry_platform::keys::{LocalSigner, LogSigners, Signer as _};
use attestry_proof::{
    cose::SignedStatement,
    hash::Hash,
    key::PublicKey,
    log::trust::TrustPolicy,
    manifest::{FileRecord, Manifest, Role},
    payload::{
        Announcement, Payload,
        fields::{Digest, NamedKey, SubmissionId},
        key_event::{EnrolmentBasis, KeyEnrolled},
        release::Release,
        withdrawal::Purpose,
    },
    release::{
        Facts, FactsAttachments, JointSignature, Member, MemberList, MemberOpenings, SignedFacts,
    },
    size::LeafIndex,
};
use attestry_sdk::download::documents;
use attestry_service::kernel::{genesis::genesis, state::state};
use attestry_store::ledger::{Candidate, Role as MemberRole, StoredPayload};
use attestry_verify::release::{
    ATTESTATIONS, CHECKPOINT, MEMBERS, OPENINGS, STATEMENTS, SUBMISSIONS, Statements,
};
use chrono::Utc;
use uuid::Uuid;

use super::{
    offline::{MemoryLog, ORIGIN, clause_sets, local_signer, log_signers},
    statements::{Template, value},
};

/// Key enrollment and release creation time.
const CREATED_AT: &str = "2026-01-01T00:00:00Z";
/// Checksums of the submitted files alone, so that `sha256sum` does not also read the evidence.
const FILE_SUMS: &str = "files.sha256";

/// The size of the release.
#[derive(Clone, Copy, Debug, clap::Args, serde::Serialize)]
pub struct Shape {
    /// Number of submissions.
    #[arg(long, default_value_t = 10_000, value_parser = clap::value_parser!(u32).range(1..))]
    pub members: u32,
    /// Files per submission: one is the task request, the rest are the deliverable.
    #[arg(long = "files", default_value_t = 2, value_parser = clap::value_parser!(u32).range(2..))]
    pub files_each: u32,
    /// Size of each file in bytes.
    #[arg(long = "bytes", default_value_t = 4096)]
    pub file_bytes: usize,
}

/// Writes the release, and the trust policy of its log.
pub fn write(shape: Shape, release: &Path, trust: &Path) -> io::Result<()> {
    fs::create_dir_all(release.join(STATEMENTS))?;
    let signers = log_signers().map_err(Error::other)?;
    let contractor = local_signer().map_err(Error::other)?;
    let mut first =
        genesis(&signers, ORIGIN, &assets::policies(), Utc::now()).map_err(Error::other)?;
    first.push(enrolment(&signers, contractor.public_key()).map_err(Error::other)?);
    let mut leaves: Vec<Hash> = first.iter().map(|candidate| candidate.leaf_hash).collect();
    // Spool statements (possibly millions) to disk until the tree can prove them.
    let unproven = tempfile::NamedTempFile::new()?;
    let list = write_members(shape, release, &contractor, (unproven.as_file(), &mut leaves))?;
    let judged_at = leaves.len() as u64;
    let last = announcement(&signers, &list, judged_at).map_err(Error::other)?;
    leaves.push(last.leaf_hash);

    let log = MemoryLog::new(&signers, &leaves).map_err(Error::other)?;
    for (index, candidate) in (0..).zip(&first).chain([(judged_at, &last)]) {
        let statement = SignedStatement::parse_entry(&candidate.entry).map_err(Error::other)?;
        let StoredPayload::Public(payload) = &candidate.payload else { continue };
        let entry_parts = (&statement, Some(payload.clone()));
        let proven = log.released(LeafIndex(index), entry_parts, signers.service.public_key());
        fs::write(
            release.join(format!("{STATEMENTS}/{index:08}.cose")),
            proven.map_err(Error::other)?,
        )?;
    }
    let mut attestations = BufWriter::new(File::create(release.join(ATTESTATIONS))?);
    for (index, bytes) in (first.len() as u64..).zip(Statements::open(unproven.path())?) {
        let bytes = bytes?;
        let (statement, facts) = facts_of(&bytes)?;
        let envelope = log.released(LeafIndex(index), (&statement, None), contractor.public_key());
        let by_service = Some(
            signers
                .service
                .sign(&facts.to_be_signed(statement.leaf_hash()))
                .map_err(Error::other)?,
        );
        let facts = Some(SignedFacts { facts, by_contractor: None, by_service });
        let facts =
            FactsAttachments { facts, ..FactsAttachments::of(&bytes).map_err(Error::other)? };
        attestations
            .write_all(&facts.attach_to(&envelope.map_err(Error::other)?).map_err(Error::other)?)?;
    }
    attestations.flush()?;
    fs::write(release.join(CHECKPOINT), &log.checkpoint)?;
    documents::write(release)?;
    fs::rename(release.join(FILE_SUMS), release.join("SHA256SUMS"))?;
    fs::write(trust, TrustPolicy::of_log(&log.note_key, None).map_err(Error::other)?.to_bytes())
}

/// A statement, and the facts of its attached payload.
fn facts_of(bytes: &[u8]) -> io::Result<(SignedStatement, Facts)> {
    let (statement, attached) = SignedStatement::parse(bytes).map_err(Error::other)?;
    let payload =
        Payload::parse(&attached.payload.unwrap_or_default(), true).map_err(Error::other)?;
    Ok((statement, Facts::of(&payload).ok_or_else(|| Error::other("a statement without facts"))?))
}

/// Writes files and lists; the contractor's statements go to `spool`, and their leaf hashes to `leaves`.
fn write_members(
    shape: Shape,
    release: &Path,
    contractor: &LocalSigner,
    (spool, leaves): (&File, &mut Vec<Hash>),
) -> io::Result<MemberList> {
    let template = clause_sets(&assets::policies()).and_then(|sets| Template::new(&sets, ORIGIN));
    let template = template.map_err(Error::other)?;
    let create = |name: &str| File::create(release.join(name)).map(BufWriter::new);
    let (mut members, mut openings) = (create(MEMBERS)?, create(OPENINGS)?);
    let mut sums = create(FILE_SUMS)?;
    let (mut spool, mut list) = (BufWriter::new(spool.try_clone()?), MemberList::default());
    for number in 0..shape.members {
        let submission = Uuid::from_u128(u128::from(number) << 96 | 1);
        let mut side = |role| write_side(shape, release, (submission, role), &mut sums);
        let (request, deliverable) = (side(Role::Request)?, side(Role::Deliverable)?);
        let member = Member {
            submission,
            request: request.commitment(),
            deliverable: deliverable.commitment(),
            clearance: Hash::of(submission.as_bytes()),
        };
        list.push(&member).map_err(Error::other)?;
        members.write_all(member.to_line().as_bytes())?;
        let lists = MemberOpenings { submission, request, deliverable };
        openings.write_all(&lists.to_line())?;
        let statements = template.about(&lists, contractor).map_err(Error::other)?;
        let facts: io::Result<Vec<_>> =
            statements.iter().map(|it| Ok((it.leaf, facts_of(&it.bytes)?.1))).collect();
        let joint = JointSignature::sign(&facts?, |message| contractor.sign(message).ok());
        let signature = FactsAttachments { facts: None, joint };
        for statement in statements {
            spool.write_all(&signature.attach_to(&statement.bytes).map_err(Error::other)?)?;
            leaves.push(statement.leaf);
        }
    }
    [members, openings, sums, spool].iter_mut().try_for_each(Write::flush)?;
    Ok(list)
}

fn write_side(
    shape: Shape,
    release: &Path,
    (submission, role): (Uuid, Role),
    sums: &mut impl Write,
) -> io::Result<Manifest> {
    let side = format!("{SUBMISSIONS}/{submission}/{}", role.as_str());
    fs::create_dir_all(release.join(&side))?;
    let count = if role == Role::Request { 1 } else { shape.files_each - 1 };
    let mut files = Vec::new();
    for path in (0..count).map(|number| format!("work-{number:07}.txt")) {
        let seed = Hash::of_parts(&[side.as_bytes(), path.as_bytes()]);
        let line = format!("{seed}\n").into_bytes();
        let content = &line.repeat(shape.file_bytes.div_ceil(line.len()))[..shape.file_bytes];
        fs::write(release.join(&side).join(&path), content)?;
        let (sha256, size) = (Hash::of(content), content.len() as u64);
        writeln!(sums, "{sha256}  {side}/{path}")?;
        files.push(FileRecord {
            path,
            size,
            media_type: "text/plain".to_owned(),
            sha256,
            salt: seed.0,
        });
    }
    Manifest::new(role, files).map_err(Error::other)
}

fn enrolment(signers: &LogSigners, key: PublicKey) -> Result<Candidate, Failure> {
    let body = KeyEnrolled {
        key: NamedKey::new(key),
        program: value("bench")?,
        roles: vec![MemberRole::Contractor],
        valid_from: value(CREATED_AT)?,
        basis: EnrolmentBasis::Invitation,
        replaces: None,
    };
    service_statement(signers, &Announcement::new(body).map_err(Failure::service)?.into())
}

fn announcement(
    signers: &LogSigners,
    list: &MemberList,
    judged_at: u64,
) -> Result<Candidate, Failure> {
    let body = Release {
        release: SubmissionId(Uuid::from_u128(8)),
        program: value("bench")?,
        name: value("Invented files")?,
        version: value("1")?,
        purpose: Purpose::Evaluation,
        previous: None,
        count: list.count(),
        commitment: Digest(list.commitment().map_err(Failure::service)?),
        judged_at,
        created_at: value(CREATED_AT)?,
    };
    service_statement(signers, &Announcement::new(body).map_err(Failure::service)?.into())
}

fn service_statement(signers: &LogSigners, payload: &Payload) -> Result<Candidate, Failure> {
    let subject = payload.subject().ok_or_else(|| Failure::service("no subject"))?;
    let (about, now) = ((payload.kind().content_type(), subject), Utc::now().timestamp());
    state(&*signers.service, ORIGIN, now, about, payload, (vec![], vec![]))
        .map_err(Failure::service)
}
