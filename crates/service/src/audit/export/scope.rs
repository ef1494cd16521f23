//! Which submissions a combined pack has, who may export them, and what its reader is told about the choice.

use std::collections::BTreeSet;

use attestry_export::combined::{About, Person};
use attestry_proof::{
    key::Thumbprint,
    pack::{Reader, combined::Scope},
    size::LeafIndex,
};
use attestry_store::ledger::KeyRecord;
use uuid::Uuid;

use super::people::Downloads;
use crate::{
    ServiceError,
    audit::AuditService,
    legal::{
        cases::disclosure::{Material, MatterReader},
        inventory::{Item, Items},
    },
};

/// Most submissions in one pack.
pub(super) const SUBMISSIONS_MAX: usize = 25_000;
/// One more, so that an excess is noticed.
const FETCH: u32 = SUBMISSIONS_MAX as u32 + 1;

/// What a combined pack is of.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PackScope {
    /// The submissions that a takedown case lists.
    Case(Uuid),
    /// Those that a legal hold is or was on.
    Hold(Uuid),
    /// A person's submissions and personal data.
    Person(Uuid),
    /// The members of a release.
    Release(Uuid),
    /// These submissions.
    Submissions(Vec<Uuid>),
}

/// A scope, looked up.
pub(super) struct Chosen {
    pub(super) submissions: BTreeSet<Uuid>,
    /// The scope and its ID; `None` for a selection, and if the reader may not know it.
    pub(super) named: Option<(Scope, Uuid)>,
    /// The keys of the person.
    pub(super) keys: Vec<Thumbprint>,
    /// The drafts and notice attachments.
    pub(super) items: Vec<Item>,
    pub(super) about: About,
}

impl PackScope {
    /// For the access records.
    pub(super) fn description(&self) -> String {
        match self {
            Self::Case(id) => format!("case {id}"),
            Self::Hold(id) => format!("hold {id}"),
            // The records outlive the person's erasure, which has the person's ID as its subject.
            Self::Person(_) => "the contractor's data".to_owned(),
            Self::Release(id) => format!("release {id}"),
            Self::Submissions(_) => "a selection".to_owned(),
        }
    }

    /// Whether the pack answers a person's request for their own data.
    pub(super) const fn is_own_data_of(&self, reader: Reader) -> bool {
        matches!((self, reader), (Self::Person(_), Reader::Contractor))
    }

    /// Whether this reader gets drafts and attachments. The service itself shows them only to legal officers, and a
    /// draft to its contractor.
    fn has_items_for(&self, reader: Reader) -> bool {
        Material::Attachments.is_shown_to(MatterReader::of_pack(reader))
            || self.is_own_data_of(reader)
    }

    /// Whether this reader is told how the submissions were chosen.
    const fn is_shown_to(&self, reader: Reader) -> bool {
        match self {
            Self::Case(_) | Self::Hold(_) => reader.is_shown_all(),
            Self::Person(_) => matches!(reader, Reader::Legal | Reader::Contractor),
            Self::Release(_) => true,
            Self::Submissions(_) => false,
        }
    }
}

impl AuditService {
    /// Looks a scope up for one of its legal officers. Each submission is still to be authorized.
    pub(super) async fn choose(
        &self,
        officer: &KeyRecord,
        scope: &PackScope,
        reader: Reader,
    ) -> Result<Chosen, ServiceError> {
        let chosen = match scope {
            PackScope::Case(id) => self.choose_case(officer, *id).await?,
            PackScope::Hold(id) => self.choose_hold(officer, *id).await?,
            PackScope::Person(id) => self.choose_person(officer, *id).await?,
            PackScope::Release(id) => self.choose_release(officer, *id).await?,
            PackScope::Submissions(ids) => selection(ids.iter().copied().collect()),
        };
        if chosen.submissions.len() > SUBMISSIONS_MAX {
            return Err(refused(format!(
                "a pack can have at most {SUBMISSIONS_MAX} submissions; export several selections"
            )));
        }
        let hold = match scope {
            PackScope::Hold(id) => Some(self.legal.hold_of_officer(officer, *id).await?),
            _ => None,
        };
        let which = match (scope, &hold) {
            (_, Some(hold)) => Items::Under(hold),
            (PackScope::Case(id), _) => Items::InCase(*id, &chosen.submissions),
            (PackScope::Person(id), _) => Items::OfPerson(*id),
            _ => Items::OriginalsOf(&chosen.submissions),
        };
        let items = if scope.has_items_for(reader) {
            Box::pin(self.legal.items(officer, which)).await?
        } else {
            Vec::new()
        };
        let mut chosen =
            if scope.is_shown_to(reader) { chosen } else { selection(chosen.submissions) };
        if reader == Reader::Auditor {
            let withheld =
                "Any portal drafts and case attachments, which only legal officers may read";
            chosen.about.facts.push(("Not included", withheld.to_owned()));
        }
        Ok(Chosen { items, ..chosen })
    }

    async fn choose_case(&self, officer: &KeyRecord, id: Uuid) -> Result<Chosen, ServiceError> {
        let case = self.legal.case_for_outsider(officer, id).await?;
        let concerned = self.kernel.ledger.legal().concerned(id, None, FETCH).await?;
        let policies = self.kernel.policies();
        let ground = policies.takedown().and_then(|rules| rules.ground(&case.ground));
        let ground = ground.map_or(case.ground.clone(), |ground| ground.title.to_string());
        let facts = vec![("Case", id.to_string()), ("Program", case.program)];
        let submissions = concerned.iter().map(|it| it.submission).collect();
        Ok(named((Scope::Case, id), submissions, (ground, facts)))
    }

    async fn choose_hold(&self, officer: &KeyRecord, id: Uuid) -> Result<Chosen, ServiceError> {
        let hold = self.legal.hold_of_officer(officer, id).await?;
        let submissions = self.legal.submissions_held(&hold, FETCH as usize).await?;
        let mut facts = vec![("Legal hold", id.to_string()), ("Program", hold.program.clone())];
        let mut title = "Legal hold".to_owned();
        if let Some(said) = self.legal.said_of(&hold).await? {
            title = said.matter.to_string();
            facts.push(("Authority", said.authority.to_string()));
        }
        Ok(named((Scope::Hold, id), submissions.into_iter().collect(), (title, facts)))
    }

    async fn choose_release(&self, officer: &KeyRecord, id: Uuid) -> Result<Chosen, ServiceError> {
        let release = self.kernel.ledger.uses().release_with(id).await?;
        let release = release.filter(|it| self.kernel.handles_cases_of(officer, &it.program));
        let release = release
            .ok_or_else(|| ServiceError::NotFound { what: "release", id: id.to_string() })?;
        let members = self.kernel.ledger.releases().release_members(id, None, FETCH).await?;
        let title = format!("{} {}", release.program, release.version);
        let facts = vec![("Release", id.to_string()), ("Purpose", release.purpose.to_string())];
        let submissions = members.iter().map(|it| it.member.submission).collect();
        Ok(named((Scope::Release, id), submissions, (title, facts)))
    }

    async fn choose_person(&self, officer: &KeyRecord, id: Uuid) -> Result<Chosen, ServiceError> {
        let (mut person, keys) = self.identity.personal_data(officer, id).await?;
        let mut submissions = BTreeSet::new();
        for key in &keys {
            let own = self.kernel.ledger.submissions_of(*key, LeafIndex(u64::MAX), FETCH).await?;
            submissions.extend(own.iter().map(|record| record.id));
        }
        let known = Downloads::default();
        for submission in &submissions {
            self.add_recipients(&known, *submission, &mut person).await?;
        }
        let title = if person.name.is_empty() { "No name on record" } else { &person.name };
        let about = About { title: title.to_owned(), person: Some(person), ..About::default() };
        Ok(Chosen { submissions, named: Some((Scope::Person, id)), keys, items: Vec::new(), about })
    }

    /// Recipients are named by their e-mail domain, which identifies the organization and not its staff.
    async fn add_recipients(
        &self,
        known: &Downloads,
        submission: Uuid,
        to: &mut Person,
    ) -> Result<(), ServiceError> {
        let copies = self.kernel.ledger.recipients().with_copies(submission, u32::MAX).await?;
        let mut availability = crate::releases::availability::Availability::default();
        if !copies.is_empty() {
            self.kernel
                .visit_payloads(submission, |entry, payload, _| {
                    availability.add(entry.index, &payload)
                })
                .await?;
        }
        for (release, key) in copies {
            let history = self.history_of(known, &release).await?;
            let own = || history.downloads.iter().filter(|it| it.lab == key);
            // A recipient whose download a restore has lost has none, and is named.
            if own().next().is_some()
                && own().all(|it| history.delivered(it, submission, &availability).is_none())
            {
                continue;
            }
            let profile = match self.kernel.key(key).await?.person {
                Some(person) => self.identity.profile(person).await?,
                None => None,
            };
            let domain = profile.as_ref().and_then(|profile| profile.email.rsplit_once('@'));
            let domain = domain.map_or_else(|| format!("no address (key {key})"), |it| it.1.into());
            let name = format!("{} {}, for {}", release.program, release.version, release.purpose);
            to.recipients.entry(name).or_default().insert(domain);
        }
        Ok(())
    }
}

fn named(
    scope: (Scope, Uuid),
    submissions: BTreeSet<Uuid>,
    (title, facts): (String, Vec<(&'static str, String)>),
) -> Chosen {
    let about = About { title, facts, ..About::default() };
    Chosen { submissions, named: Some(scope), keys: Vec::new(), items: Vec::new(), about }
}

fn selection(submissions: BTreeSet<Uuid>) -> Chosen {
    let about = About { title: "Selected submissions".to_owned(), ..About::default() };
    Chosen { submissions, named: None, keys: Vec::new(), items: Vec::new(), about }
}

pub(super) fn refused(reason: String) -> ServiceError {
    ServiceError::Malformed { what: "export", reason }
}
