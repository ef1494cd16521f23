//! The files as a copy has them before anything is replaced: converted, and without their hidden content. A plan is made
//! from these, so it lists only what a recipient would get.

use std::collections::HashMap;
use std::io::{self, Cursor, Read as _};
use std::sync::{Arc, Mutex, PoisonError};

use super::plan::PlanError;
use crate::fix::Copier;
use crate::input::{Content, File, Opener, Source, repository_of};
use crate::kind::Kind;
use crate::read::is_plain;
use crate::scan::Scanner;

/// Bytes that tell a file's kind.
const HEAD_BYTES: u64 = 64 << 10;
/// Most bytes of stripped files that are kept for the next reading. The others are stripped again.
const CACHE_BYTES_MAX: usize = 32 << 20;

/// The bytes in use, and each file by its position.
type Cache = (usize, HashMap<usize, Arc<[u8]>>);

pub(super) struct Stripper<'s> {
    copier: Copier<'s>,
    bytes_max: u64,
    cache: Mutex<Cache>,
}

impl<'s> Stripper<'s> {
    pub(super) fn new(scanner: &'s Scanner) -> Result<Self, PlanError> {
        let (copier, bytes_max) = (Copier::stripping(scanner)?, scanner.limits.whole_bytes_max);
        Ok(Self { copier, bytes_max, cache: Mutex::default() })
    }

    /// Every call must give the same files in the same order. One that cannot be copied stays as it is.
    pub(super) fn files<'f, 'c: 'f>(&'f self, files: Vec<File<'c>>) -> Vec<File<'f>> {
        let strip = |(at, File { name, content }): (usize, File<'c>)| {
            let open: Opener<'c> = match content {
                Content::Link(target) => return File::link(name, target),
                Content::Bytes(bytes) => {
                    Box::new(|| Ok(Box::new(Cursor::new(bytes)) as Box<dyn Source>))
                }
                Content::Open(open) => open,
            };
            File::opened_by(name.clone(), move || self.open(at, &name, open()?))
        };
        files.into_iter().filter(|it| !is_dropped(&it.name)).enumerate().map(strip).collect()
    }

    fn open<'f>(
        &self,
        at: usize,
        name: &str,
        mut source: Box<dyn Source + 'f>,
    ) -> io::Result<Box<dyn Source + 'f>> {
        let cache = || self.cache.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(known) = cache().1.get(&at) {
            return Ok(Box::new(Cursor::new(Arc::clone(known))));
        }
        let mut bytes = Vec::new();
        source.by_ref().take(HEAD_BYTES).read_to_end(&mut bytes)?;
        let kind = Kind::of(&bytes);
        let may_change = repository_of(name).is_none() && (kind == Kind::Svg || !is_plain(kind));
        if !may_change || source.seek(io::SeekFrom::End(0))? > self.bytes_max {
            source.rewind()?;
            return Ok(source);
        }
        source.seek(io::SeekFrom::Start(bytes.len() as u64))?;
        source.read_to_end(&mut bytes)?;
        let stripped = Arc::<[u8]>::from(self.copier.copy(name, &bytes).bytes.unwrap_or(bytes));
        let (used, kept) = &mut *cache();
        if *used + stripped.len() <= CACHE_BYTES_MAX {
            *used += stripped.len();
            kept.insert(at, Arc::clone(&stripped));
        }
        Ok(Box::new(Cursor::new(stripped)))
    }
}

/// Whether a file is one of a repository's own that its copy lacks.
fn is_dropped(name: &str) -> bool {
    const DROPPED: [&str; 7] = [
        "hooks/",
        "logs/",
        "info/exclude",
        "description",
        "COMMIT_EDITMSG",
        "FETCH_HEAD",
        "ORIG_HEAD",
    ];
    repository_of(name)
        .is_some_and(|root| DROPPED.iter().any(|it| name[root.len() + 1..].starts_with(it)))
}
