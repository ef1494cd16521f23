//! Searches a submission's files for the employer and the client that its contractor declared, and flags those that name one.

use std::{
    collections::{BTreeSet, HashMap},
    sync::Arc,
};

use attestry_proof::{hash::Hash, payload::flags::Flag, size::LeafIndex};
use attestry_scrub::{Scanner, Transcript, anonymize::PartyNames};
use attestry_store::clearance::duplicates::FlaggedFile;
use attestry_worker::Lane;
use uuid::Uuid;

use super::{
    IntakeService,
    reader::malformed,
    texts::{FILE_BYTES_MAX, ListedFile},
};
use crate::{
    ServiceError,
    kernel::{statements::StatementsAbout, sync::Mutex},
};

/// The search for one submission's parties.
pub(crate) struct PartySearch {
    names: PartyNames,
    /// Whether each file that has been read names a party, by its path and hash.
    results: Mutex<HashMap<(String, Hash), bool>>,
}

impl PartySearch {
    pub(super) fn search(&self, path: &str, file: Hash, text: &Transcript) -> bool {
        let is_named = self.names.are_in(path, text);
        self.results.lock().insert((path.to_owned(), file), is_named);
        is_named
    }
}

impl IntakeService {
    /// `None` if the contractor declared no one.
    pub(super) async fn party_search(
        &self,
        submission: Uuid,
        about: &StatementsAbout,
    ) -> Result<Option<Arc<PartySearch>>, ServiceError> {
        let names = self.declared_names(submission, about).await?;
        if names.is_empty() {
            return Ok(None);
        }
        let rules =
            self.kernel.policies().scan_rules().cloned().map_err(|error| malformed(&error))?;
        let names = Scanner::new(rules).party_names(names.iter().map(String::as_str));
        Ok(Some(PartySearch { names, results: Mutex::new(HashMap::new()) }.into()))
    }

    /// Reads the files that the scan has not searched for the parties, and makes the flags match the results. Returns whether
    /// any file is flagged.
    pub(super) async fn flag_named_parties(
        &self,
        submission: Uuid,
        files: BTreeSet<(String, Hash)>,
        search: Option<Arc<PartySearch>>,
    ) -> Result<bool, ServiceError> {
        let mut named = BTreeSet::new();
        for (path, sha256) in files {
            let Some(search) = search.clone() else { break };
            let known = search.results.lock().get(&(path.clone(), sha256)).copied();
            let is_named = match known {
                Some(is_named) => is_named,
                None => self.names_party(submission, (path, sha256), search).await?,
            };
            named.extend(is_named.then_some(sha256));
        }
        let mut ended = self.flagged(submission).await?;
        ended.retain(|it| it.flag == Flag::NamedParty && !named.contains(&it.sha256));
        self.unflag(ended).await?;
        let (flag, since) = (Flag::NamedParty, LeafIndex(self.kernel.log.head().size.0));
        let flagged = |sha256| FlaggedFile { submission, sha256, flag, other: None, since };
        self.flag(named.iter().copied().map(flagged).collect()).await?;
        Ok(!named.is_empty())
    }

    async fn names_party(
        &self,
        submission: Uuid,
        (path, sha256): (String, Hash),
        search: Arc<PartySearch>,
    ) -> Result<bool, ServiceError> {
        let stored = self.kernel.vault.file_record(submission, sha256).await?;
        let Some(size) = stored.map(|it| it.size).filter(|size| *size <= FILE_BYTES_MAX) else {
            return Ok(search.search(&path, sha256, &Transcript::default()));
        };
        let reader = self.text_reader(Lane::Background)?.with_ocr(self.ocr_for(submission));
        let file = ListedFile { sha256, path: path.clone(), size };
        self.with_transcript(submission, &file, &reader, move |text| {
            search.search(&path, sha256, &text)
        })
        .await
    }
}
