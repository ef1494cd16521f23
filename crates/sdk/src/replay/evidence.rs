//! Fetches the statements, payloads and rules behind decisions. The service is not trusted: statements are verified
//! under the trust policy, and payloads and policy files must match their logged digests.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::PathBuf,
};

use attestry_api::{identity::keys::KeyInfo, intake::submissions::RecordInfo};
use attestry_client::{
    Client,
    failure::{Failure, REFUSED},
    write,
};
use attestry_policy::bundle::bundle_digest;
use attestry_proof::{
    cose::{SignedStatement, Subject},
    hash::Hash,
    key::Thumbprint,
    payload::{Payload, genesis::Genesis, policy_version::PolicyVersion},
    record::TypedRecord,
    size::LeafIndex,
};
use tempfile::TempDir;
use uuid::Uuid;

use super::compare::{History, Rules, VerifiedStatement};
use crate::signing::receipts::require_verified;

/// Fetched statements, to be verified together before use.
pub struct Evidence<'a> {
    client: &'a Client,
    folder: TempDir,
    held: BTreeSet<PathBuf>,
}

impl<'a> Evidence<'a> {
    /// An empty set.
    ///
    /// # Errors
    /// A [`Failure`] if no temporary directory can be created.
    pub fn new(client: &'a Client) -> Result<Self, Failure> {
        let folder = tempfile::tempdir().map_err(|error| {
            Failure::usage(format!("cannot create a temporary directory: {error}"))
        })?;
        Ok(Self { client, folder, held: BTreeSet::new() })
    }

    /// Verifies everything, offline.
    ///
    /// # Errors
    /// A [`Failure`] that names each statement that is not proven, and why.
    pub fn verify(&self) -> Result<(), Failure> {
        require_verified(self.held.iter().cloned().collect(), self.client.pin()?)
    }

    /// A statement about the submission with its payload.
    ///
    /// # Errors
    /// A [`Failure`] if access is denied, or it has another subject.
    pub async fn verified_statement(
        &mut self,
        submission: Uuid,
        index: u64,
    ) -> Result<VerifiedStatement, Failure> {
        let statement = self.statement(index).await?;
        if statement.header().subject != Subject::Submission(submission) {
            return Err(invalid_entry(index, "is about a different subject"));
        }
        let bytes = self.client.payload(LeafIndex(index)).await?;
        // A submission's status is public; its other payloads are encrypted.
        let sealed = statement.header().content_type.is_sealed();
        let payload = self.save_payload(index, &statement, &bytes, sealed)?;
        Ok(VerifiedStatement {
            leaf: statement.leaf_hash(),
            issuer: statement.header().issuer,
            payload,
        })
    }

    /// The decision in a typed record; `None` if the record holds anything else.
    ///
    /// # Errors
    /// A [`Failure`] if the log has another payload at its position.
    pub async fn recorded_decision(
        &mut self,
        submission: Uuid,
        RecordInfo { index, payload, .. }: &RecordInfo,
    ) -> Result<Option<VerifiedStatement>, Failure> {
        let statement = self.statement(*index).await?;
        if Hash::of(payload.as_bytes()) != statement.payload_digest() {
            return Err(invalid_entry(*index, "has a payload that does not match the log"));
        }
        let record = TypedRecord::read(payload.as_bytes(), statement.header());
        let (leaf, issuer) = (statement.leaf_hash(), statement.header().issuer);
        let decision = record.and_then(|it| it.decision_about(submission));
        Ok(decision.map(|payload| VerifiedStatement { leaf, issuer, payload }))
    }

    /// The public payload of an entry.
    async fn published(&mut self, index: u64) -> Result<Payload, Failure> {
        let statement = self.statement(index).await?;
        let bytes = self.client.public_payload(statement.payload_digest()).await?;
        self.save_payload(index, &statement, &bytes, false)
    }

    async fn statement(&mut self, index: u64) -> Result<SignedStatement, Failure> {
        let bytes = self.client.transparent_statement(LeafIndex(index)).await?;
        let (statement, _) = SignedStatement::parse(&bytes)
            .map_err(|error| invalid_entry(index, &format!("is malformed: {error}")))?;
        let file = self.folder.path().join("statements").join(format!("{index:08}.cose"));
        write(&file, &bytes)?;
        self.held.insert(file);
        Ok(statement)
    }

    fn save_payload(
        &mut self,
        index: u64,
        statement: &SignedStatement,
        bytes: &[u8],
        sealed: bool,
    ) -> Result<Payload, Failure> {
        let digest = statement.payload_digest();
        if Hash::of(bytes) != digest {
            return Err(invalid_entry(index, "has a payload that does not match the log"));
        }
        let payload = Payload::read(bytes, sealed)
            .map_err(|error| invalid_entry(index, &format!("has an invalid payload: {error}")))?;
        let file = self.folder.path().join("payloads").join(format!("{digest}.json"));
        write(&file, bytes)?;
        self.held.insert(file);
        Ok(payload)
    }

    /// The genesis statement, which has the service's key.
    ///
    /// # Errors
    /// A [`Failure`] if entry 0 is something else.
    pub async fn genesis(&mut self) -> Result<Genesis, Failure> {
        match self.published(0).await? {
            Payload::Genesis(said) => Ok(said.body().clone()),
            other => Err(invalid_entry(0, &format!("is a {}, not the genesis", other.kind()))),
        }
    }

    /// Adds the enrollment and revocation of each issuer's key.
    ///
    /// # Errors
    /// A [`Failure`] if a request fails.
    pub async fn add_keys(&mut self, record: &History) -> Result<(), Failure> {
        let issuers: BTreeSet<String> =
            record.statements.values().map(|entry| entry.issuer.to_string()).collect();
        let keys: Vec<KeyInfo> = self.client.keys().await?;
        for key in keys.iter().filter(|key| issuers.contains(&key.thumbprint)) {
            self.published(key.enrolled_index).await?;
            if let Some(ended) = key.revoked_index {
                self.published(ended).await?;
            }
        }
        Ok(())
    }
}

fn invalid_entry(index: u64, what: &str) -> Failure {
    Failure::refused(format!("the service's response for entry {index} {what}"))
}

/// A `policy` statement.
struct Version {
    index: u64,
    stated: PolicyVersion,
    issuer: Thumbprint,
}

/// The logged policy versions, and the bundles fetched so far.
pub struct Archive {
    versions: Vec<Version>,
    rules: BTreeMap<Hash, Rules>,
}

impl Archive {
    /// Reads which policies were in force.
    ///
    /// # Errors
    /// A [`Failure`] if a listed entry is not a `policy` statement.
    pub async fn open(evidence: &mut Evidence<'_>) -> Result<Self, Failure> {
        let mut versions = Vec::new();
        for listed in evidence.client.policies().await? {
            let statement = evidence.statement(listed.index).await?;
            let bytes = evidence.client.public_payload(statement.payload_digest()).await?;
            let Payload::Policy(said) =
                evidence.save_payload(listed.index, &statement, &bytes, false)?
            else {
                return Err(invalid_entry(listed.index, "is not about policies"));
            };
            let issuer = statement.header().issuer;
            versions.push(Version { index: listed.index, stated: said.body().clone(), issuer });
        }
        Ok(Self { versions, rules: BTreeMap::new() })
    }

    /// Requires that each version is signed by the service.
    ///
    /// # Errors
    /// A [`Failure`] that names one that is not.
    pub fn require_by(&self, service: &[Thumbprint]) -> Result<(), Failure> {
        match self.versions.iter().find(|version| !service.contains(&version.issuer)) {
            None => Ok(()),
            Some(version) => Err(invalid_entry(version.index, "is not signed by the service")),
        }
    }

    /// Digest of the logged bundle in force at a log index.
    pub fn in_force_at(&self, index: u64) -> Option<Hash> {
        let earlier = self.versions.iter().filter(|version| version.index < index);
        earlier.max_by_key(|version| version.index).map(|version| version.stated.bundle_sha256.0)
    }

    /// The rules of a bundle, fetched once.
    ///
    /// # Errors
    /// A [`Failure`] if the service is unavailable.
    pub async fn rules(&mut self, client: &Client, bundle: Hash) -> Result<&Rules, Failure> {
        if !self.rules.contains_key(&bundle) {
            let found = self.fetch(client, bundle).await?;
            self.rules.insert(bundle, found);
        }
        self.rules.get(&bundle).ok_or_else(|| Failure::service("no rules"))
    }

    async fn fetch(&self, client: &Client, bundle: Hash) -> Result<Rules, Failure> {
        let version = self.versions.iter().find(|known| known.stated.bundle_sha256.0 == bundle);
        let Some(version) = version else {
            return Ok(Rules::Missing(format!("the log shows no policy bundle {bundle}")));
        };
        let mut files = Vec::with_capacity(version.stated.files.len());
        for file in &version.stated.files {
            let path = file.path.as_str();
            let bytes = match client.policy_file(file.sha256.0).await {
                Ok(bytes) => bytes,
                Err(failure) if failure.code() == REFUSED => {
                    return Ok(Rules::Missing(format!(
                        "its bundle is not archived: {path} is missing"
                    )));
                }
                Err(failure) => return Err(failure),
            };
            if Hash::of(&bytes) != file.sha256.0 {
                let reason = format!("its bundle is not archived: {path} has different content");
                return Ok(Rules::Missing(reason));
            }
            files.push((path.to_owned(), bytes));
        }
        let named: Vec<(&str, &[u8])> =
            files.iter().map(|(path, bytes)| (path.as_str(), bytes.as_slice())).collect();
        Ok(match bundle_digest(&named) {
            Ok(found) if Hash(found) == bundle => Rules::Archived(files.into()),
            _ => Rules::Contradicted,
        })
    }
}
