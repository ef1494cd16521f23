//! What is taken back from releases, told to those who may see them as soon as it is published.
//!
//! Not here: proof that nothing was left out. Whoever needs it reads the log (`attestry sync`).

use attestry_proof::{
    payload::{
        Payload,
        recall::Disposition,
        status::{Status, SubmissionStatus},
    },
    size::LeafIndex,
};
use attestry_store::{
    ledger::{KeyRecord, StoredPayload},
    releases::{ReleaseRecord, WordRecord},
};

use super::{RELEASES_MAX, ReleasesService};
use crate::{
    ServiceError, boxed,
    clearance::recall::disposition_in,
    kernel::authorize::{Action, Thing},
};

/// Published words that are looked at for one answer.
const WORDS_MAX: u32 = 1_000;
/// Most of the newest that one answer has.
const NEWEST_MAX: usize = 50;
/// How often one answer looks further back, while nothing was taken back.
const LOOKS_MAX: usize = 10;

/// A published word by which a member of releases may not be used any more as it was released.
#[derive(Clone, Debug)]
pub struct Withdrawal {
    /// Its position.
    pub index: LeafIndex,
    /// What it says.
    pub said: Status,
    /// Releases that it is taken back from, newest first.
    pub releases: Vec<ReleaseRecord>,
}

/// The same for releases in which it has one disposition.
#[doc(hidden)]
pub type Disposed = (Withdrawal, Disposition);

/// A page of them, in order.
#[derive(Clone, Debug)]
pub struct Withdrawals {
    /// What was found.
    pub found: Vec<Withdrawal>,
    /// From where to go on; everything before it was looked at.
    pub next: LeafIndex,
}

impl ReleasesService {
    /// What was taken back from releases of the caller's program, by words at position `from` or later.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`] or a failing store.
    #[boxed]
    pub async fn withdrawals(
        &self,
        caller: &KeyRecord,
        from: LeafIndex,
    ) -> Result<Withdrawals, ServiceError> {
        let (found, next) = self.dispositions(caller, from).await?;
        Ok(Withdrawals { found: found.into_iter().map(|(it, _)| it).collect(), next })
    }

    /// The same, each with its disposition, and from where to go on.
    #[boxed]
    pub async fn dispositions(
        &self,
        caller: &KeyRecord,
        from: LeafIndex,
    ) -> Result<(Vec<Disposed>, LeafIndex), ServiceError> {
        let program = caller.program.as_str();
        self.kernel.authorize(Some(caller), Action::ReadWithdrawals, Thing::Program(program))?;
        let end = LeafIndex(self.kernel.log.head().size.0);
        let words = self.kernel.ledger.releases().words(program, (from, end), WORDS_MAX).await?;
        let next = match words.last() {
            Some(last) if words.len() == WORDS_MAX as usize => LeafIndex(last.index.0 + 1),
            _ => end.max(from),
        };
        let released: Vec<_> = words.into_iter().filter(|word| word.is_released).collect();
        Ok((self.taken_back(program, &released).await?, next))
    }

    /// The newest of them before a position, newest first, and before which position there may be more.
    ///
    /// # Errors
    /// As [`Self::withdrawals`].
    #[boxed]
    pub async fn newest_withdrawals(
        &self,
        caller: &KeyRecord,
        before: LeafIndex,
    ) -> Result<(Vec<Withdrawal>, Option<LeafIndex>), ServiceError> {
        let (found, older) = self.newest_dispositions(caller, before).await?;
        Ok((found.into_iter().map(|(it, _)| it).collect(), older))
    }

    /// The same, each with its disposition.
    #[boxed]
    pub async fn newest_dispositions(
        &self,
        caller: &KeyRecord,
        mut before: LeafIndex,
    ) -> Result<(Vec<Disposed>, Option<LeafIndex>), ServiceError> {
        let program = caller.program.as_str();
        self.kernel.authorize(Some(caller), Action::ReadWithdrawals, Thing::Program(program))?;
        for _ in 0..LOOKS_MAX {
            let mut words =
                self.kernel.ledger.releases().last_words(program, before, WORDS_MAX).await?;
            let is_full = words.len() == WORDS_MAX as usize;
            let mut older = words.last().filter(|_| is_full).map(|last| last.index);
            words.retain(|word| word.is_released);
            if words.len() > NEWEST_MAX {
                words.truncate(NEWEST_MAX);
                older = words.last().map(|last| last.index);
            }
            let found = self.taken_back(program, &words).await?;
            match older {
                Some(older) if found.is_empty() => before = older,
                _ => return Ok((found, older)),
            }
        }
        Ok((Vec::new(), Some(before)))
    }

    /// What words about released submissions take back, and from which releases of the program.
    async fn taken_back(
        &self,
        program: &str,
        released: &[WordRecord],
    ) -> Result<Vec<Disposed>, ServiceError> {
        let indices: Vec<LeafIndex> = released.iter().map(|word| word.index).collect();
        let mut found = Vec::new();
        for (word, stored) in released.iter().zip(self.kernel.ledger.payloads(&indices).await?) {
            let Some((_, StoredPayload::Public(bytes))) = stored else { continue };
            let Payload::Status(said) = Payload::parse(&bytes, false)? else { continue };
            let said = self.kernel.exact_status(said).await?;
            let mut all =
                self.kernel.ledger.uses().releases_with(word.submission, RELEASES_MAX).await?;
            all.retain(|release| release.program == program && release.index < word.index);
            for disposition in [Disposition::Suspended, Disposition::Recalled] {
                let with_it =
                    all.iter().filter(|it| disposition_in(&said, it) == Some(disposition));
                let releases: Vec<_> = with_it.cloned().collect();
                if !releases.is_empty() {
                    let said = shown(said.body(), disposition);
                    found.push((Withdrawal { index: word.index, said, releases }, disposition));
                }
            }
        }
        Ok(found)
    }
}

/// Programs that go by the status alone delete what is withdrawn or erased, so a suspension shows neither.
fn shown(said: &Status, disposition: Disposition) -> Status {
    match (disposition, said.status) {
        (Disposition::Suspended, status) if status.is_final() => {
            Status { status: SubmissionStatus::Uncleared, ..said.clone() }
        }
        _ => said.clone(),
    }
}
