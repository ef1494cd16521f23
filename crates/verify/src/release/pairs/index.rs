//! Random access to the members of a release. Opening reads only the lists; a member is verified when it is asked for.

use std::collections::BTreeSet;
use std::io;
use std::ops::Range;

use attestry_proof::cose::cbor;
use attestry_proof::hash::Hash;
use attestry_proof::payload::withdrawal::Purpose;
use attestry_proof::release::Member;
use uuid::Uuid;

use super::{Checked, Pairs, findings};
use crate::pool;
use crate::release::lines::read_range;
use crate::release::lists::Found;
use crate::release::tally::Tally;
use crate::release::{ATTESTATIONS, OPENINGS, ReleaseFault, ReleaseFinding};

/// The members that may be used, and where their records are in the lists.
pub struct PairIndex {
    pairs: Pairs,
    entries: Vec<Entry>,
    findings: Vec<ReleaseFinding>,
    is_cut_short: bool,
}

struct Entry {
    /// Its line in the list of members, from zero.
    position: u64,
    member: Member,
    openings: Range<u64>,
    attestations: Range<u64>,
}

impl Pairs {
    /// Reads the lists to their end.
    #[doc(hidden)]
    #[must_use]
    pub fn into_index(mut self) -> PairIndex {
        let (mut entries, mut found) = (Vec::new(), std::mem::take(&mut self.findings));
        let mut is_cut_short = false;
        if let Some(mut lists) = self.lists.take() {
            while let Some(next) = self.next_listed(&mut lists, &mut found, &mut is_cut_short) {
                let Found { member, openings_range, attestations_range, .. } = next;
                if let Some(finding) = self.words.against(member.submission) {
                    found.push(finding);
                    continue;
                }
                entries.push(Entry {
                    position: lists.listed.members.count() - 1,
                    member,
                    openings: openings_range,
                    attestations: attestations_range,
                });
            }
            self.finish_lists(&lists, &mut found, &mut is_cut_short);
        }
        self.attribute_to_interruption(&mut found);
        PairIndex { pairs: self, entries, findings: found, is_cut_short }
    }
}

impl PairIndex {
    /// The release that was opened.
    #[must_use]
    pub const fn pairs(&self) -> &Pairs {
        &self.pairs
    }

    /// The positions in the release of the members that may be used, ascending.
    #[must_use]
    pub fn positions(&self) -> Vec<u64> {
        self.entries.iter().map(|it| it.position).collect()
    }

    /// A hash that changes whenever a member loses its clearance, or any one of its purposes. Caches can go by it.
    #[must_use]
    pub fn permissions(&self) -> Hash {
        let (Pairs { words, set, .. }, mut bytes) = (&self.pairs, Vec::new());
        for Entry { position, member: Member { submission, .. }, .. } in &self.entries {
            let allows =
                |it: &Purpose| words.allows(*submission, *it) && set.allows(*submission, *it);
            bytes.extend(position.to_be_bytes());
            bytes.extend(Purpose::ALL.iter().map(|it| u8::from(allows(it))));
        }
        Hash::of(&bytes)
    }

    /// What the lists show about the other members, and about files that belong to none.
    #[must_use]
    pub fn findings(&self) -> &[ReleaseFinding] {
        &self.findings
    }

    /// Whether a list ended early, so that members are missing.
    #[must_use]
    pub const fn is_cut_short(&self) -> bool {
        self.is_cut_short
    }

    /// Verifies the member at one of [`Self::positions`].
    #[must_use]
    pub fn get(&self, position: u64) -> Option<Checked> {
        let at = self.entries.binary_search_by_key(&position, |it| it.position).ok()?;
        let mut checked = self.check(&self.entries[at], Tally::default());
        self.pairs.attribute_to_interruption(&mut checked.findings);
        Some(checked)
    }

    /// Every finding of damage in the lists, and in the usable members or in `only` these of them.
    #[must_use]
    pub fn damage(&self, only: Option<&BTreeSet<Uuid>>) -> Vec<ReleaseFinding> {
        let is_wanted = |it: &&Entry| only.is_none_or(|ids| ids.contains(&it.member.submission));
        let wanted: Vec<&Entry> = self.entries.iter().filter(is_wanted).collect();
        let check = |entry: &&Entry| self.check(entry, Tally::unlimited()).findings;
        let in_members = pool::map(self.pairs.jobs, &wanted, check).into_iter().flatten();
        self.findings.iter().cloned().chain(in_members).filter(ReleaseFinding::is_damage).collect()
    }

    fn check(&self, entry: &Entry, tally: Tally) -> Checked {
        match self.read(entry) {
            Ok(found) => self.pairs.verify(&found, tally),
            Err(fault) => {
                tally.fault(fault);
                Checked { pair: None, findings: findings(tally) }
            }
        }
    }

    fn read(&self, entry: &Entry) -> Result<Found, ReleaseFault> {
        let read = |name, range| {
            read_range(&self.pairs.folder.join(name), range)
                .map_err(|source| ReleaseFault::Unreadable { name, source })
        };
        let (sequence, mut statements) = (read(ATTESTATIONS, &entry.attestations)?, Vec::new());
        let mut rest = sequence.as_slice();
        while !rest.is_empty() {
            let length = cbor::item_length(rest).map_err(|error| ReleaseFault::Unreadable {
                name: ATTESTATIONS,
                source: io::Error::other(error),
            })?;
            statements.push(rest[..length].to_vec());
            rest = &rest[length..];
        }
        Ok(Found {
            member: entry.member,
            openings: read(OPENINGS, &entry.openings)?,
            statements,
            task: None,
            openings_range: entry.openings.clone(),
            attestations_range: entry.attestations.clone(),
        })
    }
}
