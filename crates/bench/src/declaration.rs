//! Submissions as the submit page makes them: drafted from the interview's answers and a scan report, and signed with their facts.

use attestry_client::{Client, Part, failure::Failure};
use attestry_drafting::interview::{
    Context,
    declare::{ScanFacts, with_originals},
    questions::Interview,
    replies::Replies,
    report::SearchReport,
};
use attestry_platform::entropy::{OsEntropy, random_bytes, random_uuid};
use attestry_platform::limits::PACKED_FILE_BYTES_MAX;
use attestry_policy::clauses::ClauseCatalogue;
use attestry_proof::{
    cose::Subject,
    hash::Hash,
    manifest::{FileRecord, Manifest, Role},
    payload::{
        Payload, envelope::ManifestCommitment, fields::Timestamp, redaction_check::Originals,
    },
};
use attestry_scrub::{File, Scanner};
use attestry_sdk::{
    scan::setup::load_rules,
    signing::{facts::for_registration, preview::catalogue, sign, tool},
};
use chrono::Utc;
use coset::cbor::{Value, ser::into_writer};
use uuid::Uuid;

use super::{content::Prng, statements::Prepared};

/// The client of every hundredth submission. The others each have their own.
pub(super) const COMPANY: &str = "Halvorsen Freight Ltd";

const ANSWERS: [(&str, &str); 15] = [
    ("hours", "6"),
    ("party", "client"),
    ("country", "DE"),
    ("occupation", "Accountants and Auditors"),
    ("seniority", "senior"),
    ("report-errors", "agreed"),
    ("agreements", "none"),
    ("permission", "not-needed"),
    ("owner", "signer"),
    ("hire", "no"),
    ("request-right", "author"),
    ("circumstances", "none"),
    ("consent-evaluation", "granted"),
    ("consent-training", "granted"),
    ("consent-redistribution", "refused"),
];

/// State shared by all submissions to one service.
pub(super) struct Declaration {
    catalogue: ClauseCatalogue,
    interview: Interview,
    scanner: Scanner,
    /// Words of a deliverable, if it is more than a line.
    words: Option<usize>,
    /// The size to which a deliverable is padded with blank lines.
    bytes: usize,
}

impl Declaration {
    pub(super) async fn of(client: &Client) -> Result<Self, Failure> {
        let catalogue = catalogue(client).await?;
        let interview = Interview::new(&catalogue, "en", &[].into()).map_err(Failure::service)?;
        Ok(Self {
            catalogue,
            interview,
            scanner: Scanner::new(load_rules(None)?),
            words: None,
            bytes: 0,
        })
    }

    pub(super) fn with_words(self, words: usize) -> Self {
        Self { words: Some(words), ..self }
    }

    pub(super) fn with_bytes(self, bytes: usize) -> Self {
        Self { bytes, ..self }
    }

    /// Makes a whole submission, and returns its ID.
    pub(super) async fn submit(&self, contractor: &Client, number: u32) -> Result<Uuid, Failure> {
        let statements = self.upload_and_sign(contractor, number, false).await?;
        contractor
            .register_attestations(&Vec::from_iter(statements.iter().map(|it| it.bytes.to_vec())))
            .await?;
        super::fill::subject_of(&statements[0])
    }

    /// Uploads a short request and deliverable, and returns the statements to register.
    pub(super) async fn upload_and_sign(
        &self,
        contractor: &Client,
        number: u32,
        is_earlier_client: bool,
    ) -> Result<Vec<Prepared>, Failure> {
        let (id, mut prng) = (random_uuid(&OsEntropy), Prng(number.into()));
        let mut words = |count| Vec::from_iter((0..count).map(|_| prng.word())).join(" ");
        let (mut sides, mut uploads, mut scanned) = (Vec::new(), Vec::new(), Vec::new());
        for (role, path) in [
            (Role::Request, "prompt/request.txt".to_owned()),
            (Role::Deliverable, format!("{} memo.txt", words(2))),
        ] {
            let mut text = match self.words.filter(|_| role == Role::Deliverable) {
                Some(count) => Prng(id.as_u64_pair().0).distinctive_text(count),
                None => words(20),
            }
            .into_bytes();
            if role == Role::Deliverable {
                text.extend(
                    (text.len()..self.bytes).map(|at| if at % 1024 == 0 { b'\n' } else { b' ' }),
                );
            }
            scanned.push(File::of(path.clone(), text.clone()));
            let (media_type, salt) = ("text/plain".to_owned(), random_bytes(&OsEntropy));
            let file = FileRecord {
                path,
                size: text.len() as u64,
                media_type,
                sha256: Hash::of(&text),
                salt,
            };
            let side = Manifest::new(role, vec![file]).map_err(Failure::service)?;
            uploads.extend([text, side.to_openings()]);
            sides.push(side);
        }
        let report = self.scanner.scan_files(scanned).to_canonical_json();
        let title = words(4);
        let party = if number.is_multiple_of(100) { COMPANY.to_owned() } else { words(2) };
        let payloads =
            self.draft(id, &sides, &report, [("title", &title), ("party-name", &party)])?;
        let originals = (!is_earlier_client).then_some(Originals::NotUploaded);
        let payloads = with_originals(payloads, originals).map_err(Failure::service)?;
        for file in uploads.extract_if(.., |it| it.len() > PACKED_FILE_BYTES_MAX) {
            let (digest, size) = (Hash::of(&file), file.len() as u64);
            contractor
                .send_part(id, digest, Part { offset: 0, size, last: true, body: file.into() })
                .await?;
        }
        let mut body = Vec::new();
        for item in
            uploads.into_iter().chain([report]).flat_map(|file| [Hash::of(&file).0.to_vec(), file])
        {
            into_writer(&Value::Bytes(item), &mut body).map_err(Failure::service)?;
        }
        contractor.send_files(id, body).await?;
        for side in &sides {
            contractor.put_manifest(id, side.commitment(), Hash::of(&side.to_openings())).await?;
        }
        let (signer, now) = (contractor.signer()?, Utc::now().timestamp());
        let signed = |payload| {
            Ok((
                sign(signer, contractor.origin(), Subject::Submission(id), now, &payload)?,
                payload,
            ))
        };
        let signed: Vec<_> = payloads.into_iter().map(signed).collect::<Result<_, Failure>>()?;
        let encoded = for_registration(signer, &signed)?.into_iter().zip(&signed);
        let prepared = encoded.map(|(bytes, (statement, _))| {
            let separate =
                is_earlier_client.then(|| contractor.with_separate_facts(&bytes)).flatten();
            Prepared { bytes: separate.unwrap_or(bytes).into(), leaf: statement.leaf_hash() }
        });
        Ok(prepared.collect())
    }

    fn draft(
        &self,
        subject: Uuid,
        sides: &[Manifest],
        report: &[u8],
        typed: [(&str, &str); 2],
    ) -> Result<Vec<Payload>, Failure> {
        let mut replies = Replies::default();
        for (question, answer) in ANSWERS.into_iter().chain(typed) {
            replies.set(question, [answer]);
        }
        let checked = self.interview.check(&replies).map_err(|faults| {
            Failure::service(format!("the answers are incomplete: {faults:?}"))
        })?;
        let report = SearchReport::parse(report).map_err(Failure::service)?;
        let context = Context {
            subject,
            manifests: &Vec::from_iter(sides.iter().map(ManifestCommitment::of)),
            catalogue: &self.catalogue,
            scan: &report.scan(),
            accepted: &[],
            now: Timestamp::new(Utc::now())
                .ok_or_else(|| Failure::usage("the system clock is out of range"))?,
            tool: &tool()?,
            earlier: &|_, _| None,
        };
        let facts = ScanFacts { removed: Vec::new(), channels: report.channels(&[]) };
        let payloads =
            self.interview.statements((&checked, &facts), &context, &Vec::from_iter(sides), || {
                random_bytes(&OsEntropy)
            });
        payloads.map_err(Failure::service)
    }
}
