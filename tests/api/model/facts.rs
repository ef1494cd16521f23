//! The oracle: who is who, what is stored, and what holds cover. It asks the service nothing.

use std::collections::BTreeSet;

use attestry_proof::{hash::Hash, payload::withdrawal::Purpose};
use uuid::Uuid;

use crate::api::support::{Member, Work};

/// Offices are numbered like this. The last has no contractors, and its holds span the others.
pub const PROGRAMS: [&str; 3] = ["pilot", "second", "operations"];
pub const PILOT: usize = 0;
pub const OPERATIONS: usize = 2;
pub const TOPICS: [&str; 5] = ["acme", "borealis", "cygnus", "dunlin", "eider"];

/// Files are known by their numbers.
pub fn content(file: usize) -> Vec<u8> {
    format!("Deliverable {file} of project {}.\n", TOPICS[topic(file)]).repeat(100).into_bytes()
}

pub fn digest(file: usize) -> Hash {
    Hash::of(&content(file))
}

pub const fn topic(file: usize) -> usize {
    file % TOPICS.len()
}

/// A key of a person in one program, with the keys that it was rotated from or that it replaced.
pub struct Seat {
    pub person: usize,
    pub program: usize,
    pub key: Member,
    pub earlier: Vec<Member>,
    pub is_valid: bool,
}

pub struct Submission {
    pub work: Work,
    pub seat: usize,
    /// The files of each version of its deliverable.
    pub versions: Vec<Vec<usize>>,
    /// The leaf hashes of its current attestations.
    pub leaves: Vec<Hash>,
    pub erased_files: BTreeSet<usize>,
    pub withdrawn_purposes: BTreeSet<Purpose>,
    pub is_adverse: bool,
    pub is_accepted: bool,
    /// Whether an officer approved its current version.
    pub is_approved: bool,
    pub is_adverse_waived: bool,
    /// Whether its bytes were erased elsewhere, and no officer decided since.
    pub is_tainted: bool,
    pub is_withdrawn: bool,
    pub asks_for_erasure: bool,
    pub is_suspended: bool,
    /// Whether its purposes were withdrawn one by one after a download, which opens a case.
    pub has_no_purpose: bool,
    /// The cases about other work that were open when an officer waived its flags.
    pub waived_claims: BTreeSet<Uuid>,
    /// Whether any case has concerned it.
    pub was_in_case: bool,
    pub copies: Vec<Delivery>,
    pub is_erased: bool,
    /// Whether a case that erased any of it waits for recipients.
    pub is_recalled: bool,
    /// The drafts whose erasure its cases ordered. A case stays open until they are gone.
    pub ordered_drafts: Vec<usize>,
}

/// A version of a submission that a consumer downloaded.
pub struct Delivery {
    pub release: serde_json::Value,
    pub purpose: Purpose,
    pub files: Vec<usize>,
    pub is_deleted: bool,
    /// Whether a restore lost the release, and with it the record of which version it has.
    pub is_lost: bool,
}

impl Submission {
    /// Whether a consumer has a version with something that is erased.
    pub fn has_copies(&self) -> bool {
        self.copies_of_erased().any(|copy| !copy.is_deleted)
    }

    pub fn copies_of_erased(&self) -> impl Iterator<Item = &Delivery> {
        self.copies.iter().filter(|copy| self.may_have_erased(copy))
    }

    pub fn may_have_erased(&self, copy: &Delivery) -> bool {
        let files = if copy.is_lost { Vec::from_iter(self.files()) } else { copy.files.clone() };
        files.iter().any(|file| !self.stored().contains(file))
    }

    pub fn current(&self) -> &[usize] {
        self.versions.last().unwrap()
    }

    pub fn files(&self) -> BTreeSet<usize> {
        self.versions.concat().into_iter().collect()
    }

    pub fn stored(&self) -> BTreeSet<usize> {
        let is_left = |file: &usize| !self.is_erased && !self.erased_files.contains(file);
        self.files().into_iter().filter(is_left).collect()
    }

    pub fn is_complete(&self) -> bool {
        self.current().iter().all(|file| !self.erased_files.contains(file))
    }

    pub fn is_flagged(&self) -> bool {
        self.is_adverse && !self.is_adverse_waived || self.is_tainted
    }
}

/// A portal draft in the program "pilot", with one file. Once it is signed, a submission has the same ID.
pub struct PortalDraft {
    pub id: Uuid,
    pub person: usize,
    pub file: usize,
    /// Whether it is neither signed nor erased.
    pub is_waiting: bool,
    /// Whether a case ordered its file erased.
    pub is_ordered: bool,
    pub is_stored: bool,
}

#[derive(Debug)]
pub enum Scope {
    Listed,
    Person(usize),
    Program,
    Topics([usize; 2]),
}

pub struct Hold {
    pub id: Uuid,
    pub office: usize,
    pub scope: Scope,
    pub preserves_only: bool,
    pub custodian: Option<usize>,
    /// What it names, and what has matched its topics.
    pub listed: BTreeSet<Uuid>,
}

impl Hold {
    const fn reaches(&self, program: usize) -> bool {
        self.office == program || self.office == OPERATIONS
    }
}

/// An upheld and approved case whose erasure has not begun.
#[derive(Clone, Copy)]
pub struct Case {
    pub id: Uuid,
    pub submission: usize,
    pub file: Option<usize>,
    pub is_objection: bool,
}

#[derive(Default)]
pub struct Facts {
    /// Each person's address, until it is erased.
    pub people: Vec<Option<String>>,
    pub seats: Vec<Seat>,
    pub submissions: Vec<Submission>,
    /// Released submissions that a restore lost.
    pub lost: Vec<Submission>,
    pub drafts: Vec<PortalDraft>,
    /// The active ones.
    pub holds: Vec<Hold>,
    pub cases: Vec<Case>,
    pub banned: BTreeSet<usize>,
    /// The files on which the reader fails, until someone asks for another attempt.
    pub unread: BTreeSet<usize>,
    pub files: usize,
    /// Whether the program "pilot" makes unread work wait for approval. No one has the brief read, so that is all of its work.
    pub requires_approval: bool,
}

impl Facts {
    pub fn seat_of(&self, it: &Submission) -> &Seat {
        &self.seats[it.seat]
    }

    pub fn is_known(&self, seat: &Seat) -> bool {
        self.people[seat.person].is_some()
    }

    pub fn covers(&self, hold: &Hold, it: &Submission) -> bool {
        self.reaches(hold, it) && !it.is_erased
    }

    /// Whether it is in a hold's scope. If it is erased, that still concerns the copies that consumers have.
    pub fn reaches(&self, hold: &Hold, it: &Submission) -> bool {
        let seat = self.seat_of(it);
        let is_in_scope = match hold.scope {
            Scope::Listed | Scope::Topics(_) => hold.listed.contains(&it.work.id),
            Scope::Person(person) => person == seat.person,
            Scope::Program => true,
        };
        is_in_scope && hold.reaches(seat.program)
    }

    pub fn covers_draft(hold: &Hold, draft: &PortalDraft) -> bool {
        match hold.scope {
            Scope::Listed | Scope::Topics(_) => hold.listed.contains(&draft.id),
            Scope::Person(person) => person == draft.person && hold.reaches(PILOT),
            Scope::Program => hold.reaches(PILOT),
        }
    }

    pub fn is_held(&self, it: &Submission) -> bool {
        self.holds.iter().any(|hold| self.covers(hold, it))
    }

    pub fn is_stopped(&self, it: &Submission) -> bool {
        self.holds.iter().any(|hold| !hold.preserves_only && self.covers(hold, it))
    }

    pub fn is_draft_held(&self, draft: &PortalDraft) -> bool {
        self.holds.iter().any(|hold| Self::covers_draft(hold, draft))
    }

    pub fn is_any_stored(&self, drafts: &[usize]) -> bool {
        drafts.iter().any(|at| self.drafts[*at].is_stored)
    }

    pub fn is_in_case(&self, it: &Submission) -> bool {
        self.cases.iter().any(|case| self.submissions[case.submission].work.id == it.work.id)
    }

    pub fn is_locked(&self, it: &Submission) -> bool {
        let has_withdrawal_case = it.is_withdrawn || it.asks_for_erasure || it.has_no_purpose;
        it.is_suspended || has_withdrawal_case || self.is_in_case(it)
    }

    /// Whether a third party's case about other work quarantines one of its files.
    pub fn is_disputed(&self, it: &Submission) -> bool {
        let claims = |case: &Case| {
            let other = &self.submissions[case.submission];
            let files = case.file.map_or_else(|| other.stored(), |file| BTreeSet::from([file]));
            other.work.id != it.work.id && it.current().iter().any(|file| files.contains(file))
        };
        self.cases
            .iter()
            .any(|case| case.is_objection && !it.waived_claims.contains(&case.id) && claims(case))
    }

    /// Whether it can be amended and reviewed.
    pub fn is_open(&self, it: &Submission) -> bool {
        !it.is_erased && !it.is_withdrawn && !self.is_locked(it) && !self.is_stopped(it)
    }

    pub fn awaits_approval(&self, it: &Submission) -> bool {
        self.requires_approval && self.seat_of(it).program == PILOT && !it.is_approved
    }

    pub fn may_be_released(&self, it: &Submission, purpose: Purpose) -> bool {
        // No one in the model consents to redistribution.
        let has_consent =
            purpose != Purpose::Redistribution && !it.withdrawn_purposes.contains(&purpose);
        let is_waiting = it.is_recalled || self.is_any_stored(&it.ordered_drafts);
        let is_read = it.current().iter().all(|file| !self.unread.contains(file));
        let is_sound = it.is_accepted
            && it.is_complete()
            && is_read
            && !it.is_flagged()
            && !self.awaits_approval(it);
        self.is_open(it) && is_sound && has_consent && !is_waiting && !self.is_disputed(it)
    }

    /// Copies raise flags of their own, so only work without any has to be released.
    pub fn is_unique(&self, it: &Submission) -> bool {
        let shares = |other: &&Submission| !other.files().is_disjoint(&it.files());
        self.submissions.iter().filter(shares).count() == 1
    }

    /// The submissions and drafts that an office's search for either topic finds.
    pub fn matches(&self, office: usize, topics: [usize; 2]) -> [BTreeSet<Uuid>; 2] {
        let reaches = |program| office == program || office == OPERATIONS;
        let fits = |file: &usize| topics.contains(&topic(*file)) && !self.unread.contains(file);
        let work = self.submissions.iter().filter(|it| reaches(self.seat_of(it).program));
        let drafts = self.drafts.iter().filter(|it| reaches(PILOT) && it.is_stored);
        [
            work.filter(|it| it.stored().iter().any(fits)).map(|it| it.work.id).collect(),
            drafts.filter(|it| fits(&it.file)).map(|it| it.id).collect(),
        ]
    }

    /// What follows by itself: holds take in their matches, and then originals that nothing keeps are destroyed.
    pub fn follow(&mut self) {
        for at in 0..self.holds.len() {
            if let Scope::Topics(topics) = self.holds[at].scope {
                let found = self.matches(self.holds[at].office, topics);
                self.holds[at].listed.extend(found.into_iter().flatten());
            }
        }
        for at in 0..self.drafts.len() {
            let draft = &self.drafts[at];
            if (!draft.is_waiting || draft.is_ordered) && !self.is_draft_held(draft) {
                self.drafts[at].is_stored = false;
            }
        }
    }
}
