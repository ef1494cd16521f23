//! Files that several submissions have, and the flags on them.
//!
//! The ledger knows a file only by a name under its submission's key. Callers of this module see digests.

use std::collections::{BTreeMap, HashMap};

use attestry_proof::{hash::Hash, payload::flags::Flag, size::LeafIndex};
use attestry_store::clearance::duplicates::FlaggedFile;
use uuid::Uuid;

use super::IntakeService;
use crate::ServiceError;

impl IntakeService {
    /// For each file, at most `limit` other submissions that list and store it, and are not being erased; those of
    /// other owners first. It waits until the search index has every entry that is logged now.
    pub(crate) async fn holders(
        &self,
        submission: Uuid,
        files: &[Hash],
        limit: u32,
    ) -> Result<Vec<(Uuid, Hash)>, ServiceError> {
        if files.is_empty() {
            return Ok(Vec::new());
        }
        self.catch_up().await?;
        let terms = self.file_terms(files).await?;
        let digests: HashMap<_, _> = terms.iter().copied().zip(files.iter().copied()).collect();
        let mut listed: BTreeMap<Uuid, Vec<Hash>> = BTreeMap::new();
        for (holder, term) in
            self.kernel.ledger.duplicates().holders(submission, &terms, limit).await?
        {
            listed.entry(holder).or_default().extend(digests.get(&term));
        }
        let mut holders = Vec::new();
        for (holder, files) in listed {
            // A file list still names a file that was erased by itself.
            let stored = self.kernel.vault.stored(holder, &files).await?;
            holders.extend(stored.into_iter().map(|file| (holder, file)));
        }
        Ok(holders)
    }

    /// The submissions that list any of these files in any version. It waits as [`Self::holders`] does.
    pub(crate) async fn listing_any(
        &self,
        files: &[Hash],
    ) -> Result<std::collections::HashSet<Uuid>, ServiceError> {
        self.catch_up().await?;
        let found = self.kernel.ledger.search().having_any(&self.file_terms(files).await?).await?;
        Ok(found.into_iter().map(|(_, submission)| submission).collect())
    }

    /// Up to `limit` submissions that list a file, however many there are.
    pub(crate) async fn some_listing(
        &self,
        file: Hash,
        limit: u32,
    ) -> Result<Vec<Uuid>, ServiceError> {
        self.catch_up().await?;
        let terms = self.file_terms(&[file]).await?;
        Ok(self.kernel.ledger.search().find(&terms, None, limit).await?)
    }

    /// Flags stored files, and makes a decision due for each submission with a new flag; returns those.
    pub(crate) async fn flag(&self, files: Vec<FlaggedFile>) -> Result<Vec<Uuid>, ServiceError> {
        let named = self.with_names(files).await?;
        Ok(self.kernel.ledger.duplicates().flag(&named).await?)
    }

    /// Removes flags and makes decisions due; returns the submissions concerned.
    pub(crate) async fn unflag(&self, files: Vec<FlaggedFile>) -> Result<Vec<Uuid>, ServiceError> {
        let named = self.with_names(files).await?;
        Ok(self.kernel.ledger.duplicates().unflag(&named).await?)
    }

    /// Removes a ban, the flags on exact copies and these further flags, and makes decisions due; returns the
    /// submissions concerned.
    pub(crate) async fn lift(
        &self,
        fingerprint: Hash,
        sha256: Hash,
        mut flags: Vec<FlaggedFile>,
    ) -> Result<Vec<Uuid>, ServiceError> {
        // No submission has an ID of the service's own, so none is left out.
        for (submission, _) in
            self.holders(crate::kernel::own_ids::REFUSED_FILES, &[sha256], u32::MAX).await?
        {
            let (flag, since) = (Flag::ErasedContent, LeafIndex(0));
            flags.push(FlaggedFile { submission, sha256, flag, other: None, since });
        }
        let named = self.with_names(flags).await?;
        Ok(self.kernel.ledger.duplicates().lift(fingerprint, &named).await?)
    }

    /// The flagged files of a submission.
    pub(crate) async fn flagged(&self, submission: Uuid) -> Result<Vec<FlaggedFile>, ServiceError> {
        self.with_digests(self.kernel.ledger.duplicates().flagged(submission).await?).await
    }

    /// Files of other submissions that are flagged because of this one.
    pub(crate) async fn flagged_for(&self, other: Uuid) -> Result<Vec<FlaggedFile>, ServiceError> {
        self.with_digests(self.kernel.ledger.duplicates().flagged_for(other).await?).await
    }

    /// Leaves out the files that are not stored.
    async fn with_names(&self, flags: Vec<FlaggedFile>) -> Result<Vec<FlaggedFile>, ServiceError> {
        let mut named = Vec::with_capacity(flags.len());
        for (submission, flags) in by_submission(flags) {
            let digests: Vec<Hash> = flags.iter().map(|flag| flag.sha256).collect();
            let names = self.kernel.vault.stored_names(submission, &digests).await?;
            let names: HashMap<Hash, Hash> = names.into_iter().collect();
            for flag in flags {
                named.extend(names.get(&flag.sha256).map(|it| FlaggedFile { sha256: *it, ..flag }));
            }
        }
        Ok(named)
    }

    async fn with_digests(
        &self,
        flags: Vec<FlaggedFile>,
    ) -> Result<Vec<FlaggedFile>, ServiceError> {
        let mut plain = Vec::with_capacity(flags.len());
        for (submission, flags) in by_submission(flags) {
            let names: Vec<Hash> = flags.iter().map(|flag| flag.sha256).collect();
            let digests = self.kernel.vault.digests_named(submission, &names).await?;
            for (flag, sha256) in flags.into_iter().zip(digests) {
                plain.push(FlaggedFile { sha256, ..flag });
            }
        }
        plain.sort_by_key(|flag| (flag.submission, flag.sha256));
        Ok(plain)
    }
}

fn by_submission(flags: Vec<FlaggedFile>) -> BTreeMap<Uuid, Vec<FlaggedFile>> {
    let mut grouped: BTreeMap<Uuid, Vec<FlaggedFile>> = BTreeMap::new();
    for flag in flags {
        grouped.entry(flag.submission).or_default().push(flag);
    }
    grouped
}
