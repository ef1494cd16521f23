//! Records which members a download is sent. A download is logged before its members are chosen, so the log cannot say.

use attestry_proof::size::LeafIndex;
use attestry_store::{
    legal::scope::{DeliveryPage, MemberRange},
    releases::MemberRecord,
};
use uuid::Uuid;

use super::{Download, ReleasesService};
use crate::ServiceError;

/// Members that one write covers. An interrupted download may have been sent up to this many more than it was.
pub(super) const MEMBERS_PER_RECORD: u32 = 256;

/// A member, whether it is sent, and whether it directly follows the one before it in the release.
#[derive(Clone, Copy)]
struct Planned {
    id: Uuid,
    is_sent: bool,
    is_adjacent: bool,
}

fn ranges_of(page: &[Planned]) -> Vec<MemberRange> {
    let (mut ranges, mut is_open) = (Vec::<MemberRange>::new(), false);
    for member in page {
        match ranges.last_mut() {
            _ if !member.is_sent => {}
            Some((_, last)) if is_open && member.is_adjacent => *last = member.id,
            _ => ranges.push((member.id, member.id)),
        }
        is_open = member.is_sent;
    }
    ranges
}

/// The record of one download while it is sent.
pub(super) struct DeliveryRecord<'a> {
    service: &'a ReleasesService,
    release: Uuid,
    download: LeafIndex,
    page: Vec<Planned>,
    /// What the database has for `page`.
    recorded: Vec<MemberRange>,
}

impl<'a> DeliveryRecord<'a> {
    pub(super) const fn new(service: &'a ReleasesService, download: &Download) -> Self {
        let (release, download) = (download.release.record.id, download.index);
        Self { service, release, download, page: Vec::new(), recorded: Vec::new() }
    }

    /// Records the next members before any is sent: `singles` from anywhere in the release, and then a `run` of adjacent
    /// ones, all in ascending order.
    pub(super) async fn begin_page(
        &mut self,
        singles: &[MemberRecord],
        run: &[MemberRecord],
    ) -> Result<(), ServiceError> {
        let planned = |record: &MemberRecord, is_adjacent| Planned {
            id: record.member.submission,
            is_sent: record.current,
            is_adjacent,
        };
        let singles = singles.iter().map(|it| planned(it, false));
        let run = run.iter().enumerate().map(|(position, it)| planned(it, position > 0));
        self.write(singles.chain(run).collect(), false).await?;
        // A restore must not conclude from a lost row that a member was not sent.
        Ok(self.service.kernel.replicated().await?)
    }

    /// Whether a member of the page may be sent. One that has lost its clearance since is taken off the record.
    pub(super) fn admits(&mut self, member: Uuid, is_current: bool) -> bool {
        let Ok(position) = self.page.binary_search_by_key(&member, |it| it.id) else {
            return false;
        };
        self.page[position].is_sent &= is_current;
        self.page[position].is_sent
    }

    /// Records that everything was sent. The recipient has it all by now, so a failure only leaves the record less certain.
    pub(super) async fn finish(mut self) {
        if let Err(error) = self.write(Vec::new(), true).await {
            tracing::warn!(%error, "the end of a download could not be recorded");
        }
    }

    async fn write(&mut self, next: Vec<Planned>, is_last: bool) -> Result<(), ServiceError> {
        let (mut withdrawn, mut added) =
            (std::mem::take(&mut self.recorded), ranges_of(&self.page));
        if withdrawn == added {
            (withdrawn, added) = Default::default();
        }
        self.recorded = ranges_of(&next);
        self.page = next;
        added.extend(&self.recorded);
        let (release, download) = (self.release, self.download);
        let at = self.service.kernel.now();
        let page = DeliveryPage { release, download, withdrawn, added, is_last, at };
        Ok(self.service.kernel.ledger.scope().record_delivery(&page).await?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_range_ends_at_a_member_that_is_not_sent_or_not_adjacent() {
        let id = Uuid::from_u128;
        let page = [
            (1, true, false),
            (3, true, false),
            (4, true, true),
            (5, false, true),
            (6, true, true),
        ];
        let page = page.map(|(number, is_sent, is_adjacent)| Planned {
            id: id(number),
            is_sent,
            is_adjacent,
        });
        assert_eq!(ranges_of(&page), [(id(1), id(1)), (id(3), id(4)), (id(6), id(6))]);
    }
}
