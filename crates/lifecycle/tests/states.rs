//! Visits every state of one submission with two versions, two releases, two purposes, both kinds of hold and one case.

#![allow(clippy::disallowed_fields, reason = "the rules are checked against the facts")]

use std::{
    collections::{BTreeMap, BTreeSet, HashSet},
    fmt::Write as _,
};

use attestry_lifecycle::{
    Facts, Lifecycle, Obstacle, Released, Restriction, Status, Version, recalls, restriction,
};
use attestry_proof::payload::{recall::Disposition, withdrawal::Purpose};
use attestry_vocabulary::{State, Verdict};

const PURPOSES: [Purpose; 2] = [Purpose::Training, Purpose::Evaluation];

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Case {
    #[default]
    None,
    Quarantining,
    Rejected,
    StaysLocked,
    ErasedFileOf(u8),
    Ordered,
    Erased,
}

/// A downloaded release. Its place in the list is its position in the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Download {
    purpose: usize,
    version: u8,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct World {
    version: u8,
    has_same_files: bool,
    is_accepted: bool,
    refuses: [bool; 2],
    is_withdrawn: bool,
    is_stopped: bool,
    is_preserved: bool,
    case: Case,
    downloads: Vec<Download>,
}

impl World {
    fn is_held(&self) -> bool {
        self.is_stopped || self.is_preserved
    }

    fn is_open(&self) -> bool {
        let is_free = matches!(self.case, Case::None | Case::Rejected | Case::ErasedFileOf(_));
        is_free && !self.is_withdrawn && !self.is_stopped
    }

    fn is_taken_down(&self, version: u8) -> bool {
        match self.case {
            Case::ErasedFileOf(erased) => erased == version || self.has_same_files,
            case => matches!(case, Case::StaysLocked | Case::Ordered | Case::Erased),
        }
    }

    fn is_cleared(&self, purpose: usize) -> bool {
        let is_sound = self.is_accepted && !self.is_taken_down(self.version);
        self.is_open() && is_sound && !self.refuses[purpose]
    }

    fn successors(&self) -> Vec<Self> {
        let mut all = Vec::new();
        let mut step = |is_allowed: bool, change: &dyn Fn(&mut Self)| {
            if is_allowed {
                let mut next = self.clone();
                change(&mut next);
                all.push(next);
            }
        };
        step(self.is_open(), &|it| it.is_accepted = true);
        step(true, &|it| it.is_withdrawn = true);
        step(true, &|it| it.is_stopped ^= true);
        step(true, &|it| it.is_preserved ^= true);
        for has_same_files in [false, true] {
            let has_files = !has_same_files || !self.is_taken_down(0);
            step(self.is_open() && self.version == 0 && has_files, &|it| {
                (it.version, it.has_same_files) = (1, has_same_files);
                (it.is_accepted, it.refuses) = (false, [false; 2]);
            });
        }
        for purpose in 0..2 {
            step(true, &|it| it.refuses[purpose] = true);
            let download = Download { purpose, version: self.version };
            step(self.is_cleared(purpose) && self.downloads.len() < 2, &|it| {
                it.downloads.push(download);
            });
        }
        let is_deciding = self.case == Case::Quarantining;
        let may_erase = is_deciding && !self.is_held();
        for (is_allowed, case) in [
            (self.case == Case::None, Case::Quarantining),
            (is_deciding, Case::Rejected),
            (is_deciding, Case::StaysLocked),
            (may_erase, Case::ErasedFileOf(0)),
            (may_erase && self.version == 1, Case::ErasedFileOf(1)),
            (may_erase, Case::Ordered),
            (self.case == Case::Ordered, Case::Erased),
        ] {
            step(is_allowed, &|it| it.case = case);
        }
        all
    }

    fn facts(&self) -> Facts {
        Facts {
            is_complete: true,
            review: self.is_accepted.then_some(Verdict::Accepted),
            is_cleared: self.is_cleared(0) || self.is_cleared(1),
            is_withdrawn: self.is_withdrawn,
            has_no_purpose: self.refuses == [true; 2],
            is_lost: false,
            is_stopped: self.is_stopped,
            is_quarantined: matches!(self.case, Case::Quarantining | Case::StaysLocked),
            is_ordered: matches!(self.case, Case::Ordered | Case::Erased),
            is_erased: self.case == Case::Erased,
        }
    }

    /// The instruction for each download, by way of the public status.
    fn instructions(&self) -> Vec<(Download, Option<Restriction>)> {
        let numbered = || (0..).zip(self.downloads.iter().copied());
        let released = |purpose| {
            let own = numbered().filter(|(_, it)| it.purpose == purpose);
            let taken_down = own.clone().filter(|(_, it)| self.is_taken_down(it.version));
            Some(Released {
                purpose: PURPOSES[purpose],
                newest: own.map(|(at, _)| at).max()?,
                taken_down: taken_down.map(|(at, _)| at).max(),
                is_cleared: self.is_cleared(purpose),
                is_consented: !self.refuses[purpose],
            })
        };
        let recall =
            recalls(self.facts(), self.is_held(), &Vec::from_iter((0..2).filter_map(released)));
        let instruction = |(at, it): (u64, Download)| {
            let status = (
                self.facts().public_status(true).expect("a status was published"),
                recall.as_deref(),
            );
            let is_cleared = self.is_cleared(it.purpose);
            let version = match is_cleared && it.version != self.version {
                false => Version::Current,
                true if self.has_same_files => Version::Relisted,
                true => Version::Replaced,
            };
            let published = Disposition::of(status, is_cleared, (PURPOSES[it.purpose], at));
            (it, restriction(published, version, self.is_held()))
        };
        numbered().map(instruction).collect()
    }

    /// The gravest thing that has happened to a download.
    fn situation(&self, it: Download) -> Situation {
        match () {
            () if self.is_taken_down(it.version) => Situation::TakenDown,
            () if self.is_withdrawn || self.refuses[it.purpose] => Situation::Withdrawn,
            () if it.version != self.version && !self.has_same_files => Situation::Replaced,
            () if it.version != self.version => Situation::Relisted,
            () if !self.is_cleared(it.purpose) => Situation::NotCleared,
            () => Situation::Cleared,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Situation {
    Cleared,
    NotCleared,
    Relisted,
    Replaced,
    Withdrawn,
    TakenDown,
}

fn reachable() -> HashSet<World> {
    let (mut seen, mut due) = (HashSet::new(), vec![World::default()]);
    while let Some(world) = due.pop() {
        if seen.insert(world.clone()) {
            due.extend(world.successors());
        }
    }
    seen
}

#[test]
fn every_recipient_has_the_right_instruction_in_every_state() {
    let worlds = reachable();
    assert!(worlds.len() > 10_000, "{}", worlds.len());
    for world in &worlds {
        for (download, instruction) in world.instructions() {
            let deletes = instruction.is_some_and(Restriction::deletes);
            let is_right = match world.situation(download) {
                Situation::Cleared => instruction.is_none(),
                _ if world.is_held() => instruction == Some(Restriction::Suspended),
                Situation::NotCleared | Situation::Relisted => {
                    instruction == Some(Restriction::Suspended)
                }
                Situation::Replaced if world.is_cleared(download.purpose) => deletes,
                Situation::Replaced => instruction.is_some(),
                Situation::Withdrawn | Situation::TakenDown => deletes,
            };
            assert!(is_right, "{download:?} is {instruction:?} in {world:?}");
        }
    }
}

#[test]
fn a_search_by_status_finds_whatever_is_shown_with_it() {
    for facts in reachable().iter().map(World::facts) {
        for status in facts.further_statuses().chain([facts.status()]) {
            assert!(facts.has(status), "{facts:?}");
        }
        for status in Status::all().filter(|it| facts.has(*it)) {
            assert!(status.states().is_none_or(|it| it.contains(&facts.state())), "{facts:?}");
        }
        assert_eq!(facts.status() == Status::Is(State::Erased), facts.is_erased);
        let is_shown_as_withdrawn = facts.status() == Status::Is(State::Withdrawn);
        assert_eq!(
            is_shown_as_withdrawn,
            (facts.is_withdrawn || facts.has_no_purpose) && !facts.is_ordered
        );
    }
}

#[test]
fn what_may_happen_agrees_with_the_status_that_is_shown() {
    for facts in reachable().iter().map(World::facts) {
        let (rules, status) = (Lifecycle::new(facts), facts.status());
        let is_gone = [Status::Is(State::Erased), Status::Erasing].contains(&status);
        assert_eq!(rules.has_content(), !is_gone, "{facts:?}");
        assert_eq!(rules.is_erasing(), status == Status::Erasing, "{facts:?}");
        assert_eq!(rules.is_final(), is_gone || facts.is_withdrawn, "{facts:?}");
        let is_restricted = facts.has(Status::Held) || facts.has(Status::Is(State::Quarantined));
        assert!(is_gone || rules.files_locked() == is_restricted, "{facts:?}");
        assert_eq!(rules.may_be_cleared(), !rules.is_final() && !is_restricted, "{facts:?}");
        let expected = match facts.state() {
            State::Erased => Some(Obstacle::Erased),
            _ if facts.is_withdrawn => Some(Obstacle::Withdrawn),
            State::Quarantined => Some(Obstacle::Quarantined),
            _ => None,
        };
        assert_eq!(rules.obstacle_to_change(), expected, "{facts:?}");
    }
}

#[test]
fn the_stored_facts_answer_rightly_or_not_at_all() {
    let mut unanswered = 0;
    for facts in reachable().iter().map(World::facts) {
        for status in Status::all() {
            match Lifecycle::new(facts).has(status) {
                Some(answer) => assert_eq!(answer, facts.has(status), "{status:?} of {facts:?}"),
                None => {
                    assert_eq!(status, Status::Is(State::Withdrawn));
                    unanswered += 1;
                }
            }
        }
    }
    assert!(unanswered > 0);
}

/// `tests/run --update text` rewrites it.
#[test]
fn the_manual_has_the_table_of_instructions() {
    let mut found: BTreeMap<Situation, [BTreeSet<&str>; 2]> = BTreeMap::new();
    for world in reachable() {
        for (download, instruction) in world.instructions() {
            let cells = found.entry(world.situation(download)).or_default();
            cells[usize::from(world.is_held())].insert(match instruction {
                None => "use",
                Some(it) if it.deletes() => "delete",
                Some(_) => "preserve",
            });
        }
    }
    let mut table = "| The downloaded version is | Without a legal hold | Under a legal hold |\n\
                     | --- | --- | --- |\n"
        .to_owned();
    for (situation, cells) in found {
        let name = match situation {
            Situation::Cleared => "Cleared for the release's purpose",
            Situation::NotCleared => "Not cleared at present, for example in quarantine",
            Situation::Relisted => "Listed again by an amendment with the same files",
            Situation::Replaced => "Replaced by an amendment",
            Situation::Withdrawn => "Withdrawn for the release's purpose",
            Situation::TakenDown => "Taken down or erased, in whole or in part",
        };
        let [free, held] = cells.map(|it| Vec::from_iter(it).join(" or "));
        writeln!(table, "| {name} | {free} | {held} |").unwrap();
    }
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/concepts/statuses.md");
    let manual = std::fs::read_to_string(path).unwrap();
    let start = manual.find("| The downloaded version is").unwrap();
    let end = start + manual[start..].find("\n\n").unwrap() + 1;
    if std::env::var_os("UPDATE_GENERATED").is_some() {
        return std::fs::write(path, [&manual[..start], &table, &manual[end..]].concat()).unwrap();
    }
    assert_eq!(manual[start..end], table);
}
