//! Recovers answers from signed statements: the reverse of `declare`. It also reads schema 1, where that maps to the
//! questions without loss.

use attestry_proof::payload::{
    Payload,
    codes::{Country, ListedOccupation},
    effort::{Effort, OnTheJob},
    envelope::{Answer, Envelope},
    nda_check::{AgreementFinding, Counsel, NdaCheck, Party, Permission, Presence, Restriction},
    own_work::{AiAssistance, CoAuthorConsent, OwnWork},
    redaction_check::{RedactionCheck, ResidualRisk, Substance},
    shared::{Document, Owner, Ownership},
    task_authority::{PersonalData, ShareRight, TaskAuthority},
};

use super::{
    declare::BY_PERMISSION,
    questions::NONE,
    replies::{Replies, hours, occupation_name},
};

/// The answers in the newest attestations of one submission.
#[must_use]
pub fn replies_of<'a>(said: impl IntoIterator<Item = &'a Payload>) -> Replies {
    let mut said: Vec<&Payload> = said.into_iter().collect();
    // Other answers refer to the employer and the permission.
    said.sort_by_key(|payload| !matches!(payload, Payload::NdaCheck(_)));
    let mut reader = Reader::default();
    for payload in &said {
        reader.unanswered = payload.unanswered().collect();
        if let Some(title) = payload.title() {
            reader.put("title", title);
        }
        if let Some(envelope) = payload.envelope() {
            reader.envelope(envelope);
        }
        match payload {
            Payload::OwnWork(it) => reader.own_work(it.body()),
            Payload::NdaCheck(it) => reader.nda_check(it.body()),
            Payload::RedactionCheck(it) => reader.redaction_check(it.body()),
            Payload::TaskAuthority(it) => reader.task_authority(it.body()),
            Payload::Effort(it) => reader.effort(it.body()),
            _ => continue,
        }
        reader.bodies += 1;
    }
    // Only all five attestations together say that nothing applies.
    if reader.bodies == 5 && reader.replies.all("circumstances").is_empty() {
        reader.put("circumstances", NONE);
    }
    reader.replies
}

/// The answer to whether the signer has a copy.
fn held(document: &Document) -> &'static str {
    if *document == Document::NotHeld { "not-held" } else { "held-undisclosed" }
}

#[derive(Default)]
struct Reader {
    replies: Replies,
    /// Fields that the current payload omits.
    unanswered: Vec<&'static str>,
    bodies: usize,
}

impl Reader {
    fn put(&mut self, id: &str, value: impl ToString) {
        self.replies.set(id, [value]);
    }

    /// As [`Self::put`], unless the payload omits `field`.
    fn optional(&mut self, id: &str, field: &str, value: impl ToString) {
        if !self.unanswered.contains(&field) {
            self.put(id, value);
        }
    }

    fn joined<T: ToString>(&mut self, id: &str, values: impl Iterator<Item = T>) {
        self.put(id, values.map(|value| value.to_string()).collect::<Vec<_>>().join("; "));
    }

    fn tick(&mut self, id: &str, value: impl ToString) {
        let (value, mut values) = (value.to_string(), self.replies.all(id).to_vec());
        if !values.contains(&value) {
            values.push(value);
        }
        self.replies.set(id, values);
    }

    fn circumstance(&mut self, value: &str) {
        self.tick("circumstances", value);
    }

    fn is_party(&self, ownership: &Ownership) -> bool {
        self.replies.has("party", ownership.owner.as_str())
            && ownership.name.as_ref().is_some_and(|it| self.replies.has("party-name", it.as_str()))
    }

    fn envelope(&mut self, envelope: &Envelope) {
        let signer = &envelope.signer;
        self.replies.set("country", Country::of(&signer.jurisdiction).map(|it| it.code));
        self.put("report-errors", envelope.duty_to_update);
        self.optional("capacity", "envelope.signer.capacity", signer.capacity);
        if let Some(country) = Country::of(&signer.governing_law) {
            self.optional("governing-law", "envelope.signer.governing_law", country.code);
        }
        self.optional("knowledge", "envelope.knowledge", envelope.knowledge);
        if let Some(period) = envelope.work_period {
            self.put("work-start", period.start);
            self.put("work-end", period.end);
        }
        for said in envelope.answers.iter().filter(|it| it.answer != Answer::Yes) {
            let clause = &said.clause;
            self.tick("disputed", clause);
            self.put(&format!("clause:{clause}"), said.answer);
            self.replies.set(&format!("exception:{clause}"), said.text.as_ref());
        }
    }

    fn nda_check(&mut self, said: &NdaCheck) {
        let (party, name) = match said.done_for.as_slice() {
            [Party::Employer(name)] => (Some("employer"), Some(name)),
            [Party::Client(name)] => (Some("client"), Some(name)),
            [Party::SelfEmployed] => (Some("self"), None),
            _ => (None, None),
        };
        self.replies.set("party", party);
        self.replies.set("party-name", name);
        let mut is_covered = false;
        for agreement in &said.agreements {
            let finding = match agreement.finding {
                AgreementFinding::None => continue,
                AgreementFinding::NotReviewed => "not-reviewed",
                AgreementFinding::Reviewed { restricts, ref document, .. } => {
                    let field = "body.agreements.*.finding.reviewed.document";
                    self.optional(&format!("copy:{}", agreement.kind), field, held(document));
                    restricts.as_str()
                }
            };
            is_covered |= finding == Restriction::Covered.as_str();
            self.tick("agreements", agreement.kind);
            self.put(&format!("agreement-{}", agreement.kind), finding);
        }
        if self.replies.all("agreements").is_empty() {
            self.put("agreements", NONE);
        }
        self.permission(&said.permission);
        match said.exclusions.as_slice() {
            [] if is_covered => self.put("exclusion", "permission"),
            [exclusion] => {
                self.put("exclusion", exclusion.ground);
                self.put("exclusion-reason", &exclusion.reason);
            }
            _ => {}
        }
        if let Presence::Present(what) = &said.mnpi {
            self.circumstance("mnpi");
            self.put("mnpi-what", what);
        }
        self.replies.set("sectors", &said.regulated_sectors);
        if said.regulated_sectors.is_empty() {
            self.optional("sectors", "body.regulated_sectors", NONE);
        }
        match said.counsel {
            Counsel::NotConsulted => self.optional("counsel", "body.counsel", "not-consulted"),
            Counsel::Consulted(date) => {
                self.put("counsel", "consulted");
                self.put("counsel-date", date);
            }
        }
    }

    fn permission(&mut self, permission: &Permission) {
        let grant = match permission {
            Permission::NotNeeded => return self.put("permission", "not-needed"),
            Permission::NotObtained => return self.put("permission", "not-obtained"),
            Permission::Obtained(grant) => grant,
        };
        self.put("permission", "obtained");
        self.put("permission-by", &grant.by);
        self.put("permission-position", &grant.position);
        self.put("permission-date", grant.date);
        self.put("permission-document", held(&grant.document));
    }

    fn own_work(&mut self, said: &OwnWork) {
        let owner = match said.ownership.owner {
            Owner::Signer => "signer",
            Owner::Joint => "joint",
            _ if self.is_party(&said.ownership) => "party",
            _ => "other",
        };
        self.put("owner", owner);
        self.replies.set("owner-name", said.ownership.name.as_ref().filter(|_| owner != "party"));
        self.put("hire", said.work_for_hire);
        match said.licence_chain.as_slice() {
            [] => self.put("license", NONE),
            [only] if only.instrument.as_str() == BY_PERMISSION => {
                self.put("license", "permission")
            }
            chain => {
                self.put("license", "granted");
                self.joined("license-from", chain.iter().map(|it| &it.from));
                self.joined("license-terms", chain.iter().map(|it| &it.instrument));
                if let [only] = chain {
                    let field = "body.licence_chain.*.document";
                    self.optional("copy:license", field, held(&only.document));
                }
            }
        }
        self.optional("role", "body.role", &said.role);
        self.optional("moral-rights", "body.moral_rights", said.moral_rights);
        self.put("consent-training", said.consent.training);
        self.put("consent-evaluation", said.consent.evaluation);
        self.put("consent-redistribution", said.consent.redistribution);
        self.contributions(said);
    }

    fn contributions(&mut self, said: &OwnWork) {
        let authors = || said.co_authors.iter();
        if !said.co_authors.is_empty() {
            self.circumstance("co-authors");
            self.joined("co-author-names", authors().map(|it| &it.name));
            self.joined("co-author-part", authors().map(|it| &it.contribution));
            let gravest =
                [CoAuthorConsent::Refused, CoAuthorConsent::NotAsked, CoAuthorConsent::Granted];
            let agreed = gravest.into_iter().find(|word| authors().any(|it| it.agreed == *word));
            self.replies.set("co-author-agreed", agreed);
            self.optional("authorship-share", "body.authorship_percent", said.authorship_percent);
        }
        let contents = || said.third_party_content.iter();
        if !said.third_party_content.is_empty() {
            self.circumstance("third-party");
            self.joined("third-party-what", contents().map(|it| &it.description));
            self.joined("third-party-source", contents().map(|it| &it.source));
            if contents().all(|it| it.has_license()) {
                self.put("third-party-license", "licensed");
                self.joined("third-party-terms", contents().map(|it| &it.licence));
            } else {
                self.put("third-party-license", NONE);
            }
        }
        if let AiAssistance::Used { tools, extent } = &said.ai_assistance {
            self.circumstance("ai");
            self.joined("ai-tools", tools.iter());
            self.put("ai-extent", extent);
        }
    }

    fn redaction_check(&mut self, said: &RedactionCheck) {
        if let Substance::Secret(what) | Substance::Unsure(what) = &said.substance {
            let is_sure = matches!(said.substance, Substance::Secret(_));
            self.circumstance("secret");
            self.put("secret-kind", if is_sure { "secret" } else { "unsure" });
            self.put("secret-what", what);
        }
        if said.residual_risk != ResidualRisk::NoneKnown {
            self.circumstance("residual");
            self.put("residual-risk", said.residual_risk);
            self.replies.set("residual-note", said.residual_risk_note.as_ref());
        }
    }

    fn task_authority(&mut self, said: &TaskAuthority) {
        let right = match &said.right_to_share {
            ShareRight::Author if said.ownership.owner == Owner::Signer => Some("author"),
            ShareRight::Author => self.is_party(&said.ownership).then_some("author-not-owner"),
            ShareRight::Permission(grant) => {
                self.replies.has("permission-by", grant.by.as_str()).then_some("permission")
            }
            ShareRight::Licence(which) => {
                self.put("request-license", which);
                Some("license")
            }
            ShareRight::NoneKnown => Some("none-known"),
            ShareRight::Other(_) => None,
        };
        self.replies.set("request-right", right);
        if said.right_to_share != ShareRight::Author && !self.unanswered.contains(&"body.ownership")
        {
            let owner = match said.ownership.owner {
                Owner::Signer => "signer",
                _ if self.is_party(&said.ownership) => "party",
                _ => "other",
            };
            self.put("request-owner", owner);
            self.replies.set(
                "request-owner-name",
                said.ownership.name.as_ref().filter(|_| owner == "other"),
            );
        }
        self.optional("requester", "body.requester", said.requester);
        self.optional("requester-role", "body.requester_role", &said.requester_role);
        self.optional("channel", "body.channel", said.channel);
        self.optional("wording", "body.wording", said.wording);
        if let PersonalData::Present { what, basis } = &said.personal_data {
            self.circumstance("personal-data");
            self.put("personal-what", what);
            self.put("personal-basis", basis);
        }
    }

    fn effort(&mut self, said: &Effort) {
        let occupation = ListedOccupation::of(&said.occupation.code);
        self.replies.set("occupation", occupation.map(occupation_name));
        self.put("seniority", said.seniority);
        self.put("hours", hours(said.minutes));
        if said.on_the_job == OnTheJob::No {
            self.circumstance("not-on-job");
        }
    }
}
