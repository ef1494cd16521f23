//! Scans a set of files unit by unit, so that a failure of the reader costs only the file that caused it.

use std::{collections::HashMap, sync::Arc};

use attestry_proof::hash::Hash;
use attestry_scrub::{File, Partial, Report, Scanner, report::Input, units};
use attestry_worker::{Failure, InMemory};
use bytes::Bytes;
use futures_util::{StreamExt as _, TryStreamExt as _, future::BoxFuture, stream};
use uuid::Uuid;

use super::{
    IntakeService,
    parties::PartySearch,
    reader::{Attempted, Reader, at_once, attempted, malformed},
};
use crate::ServiceError;

/// The contents of the files to scan, in the order of their names.
pub(crate) enum Contents {
    Stored {
        owner: Uuid,
        files: Vec<Hash>,
        /// Whether the index is about to need their text too.
        is_new: bool,
        /// Gets the text of new files.
        parties: Option<Arc<PartySearch>>,
    },
    InMemory(Vec<Bytes>),
}

struct Scan<'a> {
    intake: &'a IntakeService,
    reader: &'a Reader,
    /// Assembles the report, and reads nothing.
    scanner: &'a Scanner,
    names: &'a [String],
    contents: &'a Contents,
}

impl IntakeService {
    /// Scans files of these names. A file on which the reader fails is in the report as not read, with the reason.
    pub(crate) async fn scan_files(
        &self,
        reader: &Reader,
        names: Vec<String>,
        contents: Contents,
    ) -> Result<Report, ServiceError> {
        let rules = match reader.phrase {
            Some(_) => reader.policies.reading_rules(),
            None => reader.policies.scan_rules().cloned(),
        };
        let mut scanner =
            Scanner::new(rules.map_err(|error| malformed(&error))?).with_limits(reader.limits);
        if let Some(engine) = &reader.ocr {
            scanner = scanner.with_ocr(Arc::clone(engine));
        }
        let scan =
            Scan { intake: self, reader, scanner: &scanner, names: &names, contents: &contents };
        let parts = scan.all(Vec::from_iter(0..names.len()), true).await?;
        tokio::task::spawn_blocking(move || Report::of(&scanner, parts))
            .await
            .map_err(|error| malformed(&error))
    }
}

impl Scan<'_> {
    /// The positions of each unit's files, and whether it has a repository.
    fn units(&self, files: &[usize]) -> Vec<(Vec<usize>, bool)> {
        // Both sides of a submission can have a file of the same name.
        let mut positions: HashMap<&str, Vec<usize>> = HashMap::new();
        files.iter().rev().for_each(|at| positions.entry(&self.names[*at]).or_default().push(*at));
        let named =
            files.iter().map(|at| File::of(self.names[*at].clone(), [].as_slice())).collect();
        let mut place = |name: &str| positions.get_mut(name)?.pop();
        units(named)
            .iter()
            .map(|unit| (unit.file_names().filter_map(&mut place).collect(), unit.has_repository()))
            .collect()
    }

    fn all(
        &self,
        files: Vec<usize>,
        may_divide: bool,
    ) -> BoxFuture<'_, Result<Vec<Partial>, ServiceError>> {
        let unit = move |(files, has_repository): (Vec<usize>, bool)| async move {
            let read = if has_repository {
                self.repository(&files).await?
            } else {
                self.file(files[0]).await?
            };
            match read {
                Ok(partial) => Ok(vec![partial]),
                Err(_) if has_repository && may_divide => self.without_failing(files).await,
                Err(failure) => self.failed(&files, failure).await,
            }
        };
        let parts =
            stream::iter(self.units(&files)).map(unit).buffer_unordered((at_once() - 1).min(4));
        Box::pin(parts.try_concat())
    }

    /// Tries each file of a repository alone, and scans those that can be read together again.
    async fn without_failing(&self, files: Vec<usize>) -> Result<Vec<Partial>, ServiceError> {
        let (mut parts, mut healthy) = (Vec::new(), Vec::new());
        for at in files {
            match self.file(at).await? {
                Ok(_) => healthy.push(at),
                Err(failure) => parts.extend(self.failed(&[at], failure).await?),
            }
        }
        parts.extend(self.all(healthy, false).await?);
        Ok(parts)
    }

    async fn file(&self, at: usize) -> Result<Attempted<Partial>, ServiceError> {
        match self.contents {
            Contents::Stored { owner, files, is_new: true, parties } => {
                let both = self
                    .intake
                    .read_both(self.reader, *owner, (&self.names[at], files[at]))
                    .await?;
                if let (Some(parties), Ok(both)) = (parties.clone(), both.clone()) {
                    let (path, file) = (self.names[at].clone(), files[at]);
                    let search = move || parties.search(&path, file, &both.transcript);
                    tokio::task::spawn_blocking(search).await.map_err(|error| malformed(&error))?;
                }
                Ok(both.map(|both| both.scan.clone()))
            }
            Contents::Stored { owner, files, .. } => {
                self.intake.recorded((*owner, files[at]), self.read(&[at])).await
            }
            Contents::InMemory(_) => attempted(self.read(&[at]).await),
        }
    }

    async fn repository(&self, unit: &[usize]) -> Result<Attempted<Partial>, ServiceError> {
        let Contents::Stored { owner, files, .. } = self.contents else {
            return attempted(self.read(unit).await);
        };
        let together = Hash::of(&Vec::from_iter(unit.iter().flat_map(|at| files[*at].0)));
        self.intake.recorded((*owner, together), self.read(unit)).await
    }

    fn read<'a>(
        &'a self,
        unit: &'a [usize],
    ) -> BoxFuture<'a, Result<Partial, attestry_worker::Error>> {
        Box::pin(async move {
            let (workers, names) = (
                self.intake.workers(),
                Vec::from_iter(unit.iter().map(|at| self.names[*at].clone())),
            );
            let files: Box<dyn attestry_worker::Files> = match self.contents {
                Contents::Stored { owner, files, .. } => {
                    Box::new(self.intake.stored(*owner, unit.iter().map(|at| files[*at])))
                }
                Contents::InMemory(files) => {
                    Box::new(InMemory(unit.iter().map(|at| files[*at].clone()).collect()))
                }
            };
            workers.scan(&self.reader.job(names, &*files)).await
        })
    }

    async fn failed(&self, unit: &[usize], failure: Failure) -> Result<Vec<Partial>, ServiceError> {
        let mut parts = Vec::new();
        for &at in unit {
            let (sha256, bytes) = match self.contents {
                Contents::Stored { owner, files, .. } => (
                    files[at],
                    self.intake
                        .kernel
                        .vault
                        .file_record(*owner, files[at])
                        .await?
                        .map_or(0, |it| it.size),
                ),
                Contents::InMemory(files) => (Hash::of(&files[at]), files[at].len() as u64),
            };
            let input =
                Input { name: self.names[at].clone(), bytes, sha256: Some(sha256.to_hex()) };
            parts.push(self.scanner.failed_on(input, &format!("Not scanned, because {failure}")));
        }
        Ok(parts)
    }
}
