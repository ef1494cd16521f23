//! What legal officers say in takedown cases, and what they are shown.

use attestry_proof::{
    hash::Hash,
    payload::{
        case::{CaseApproval, CaseExtension, CaseStep, Concerned, CounterNotice, FormField},
        fields::{Digest, KeyId, SubmissionId},
        hold::{Hold, HoldAcknowledged, HoldRelease, HoldScope},
        key_event::MemberRole,
    },
};
use serde_json::Value;
use uuid::Uuid;

use super::{
    Answer, Draft, Member, Server,
    office::{official, official_under, read},
};

/// A step that an officer takes; what is left out is not said.
#[derive(Clone, Debug, Default)]
pub struct Step<'a> {
    pub to: &'a str,
    pub reason: &'a str,
    pub concerned: Option<(u64, Hash)>,
    pub evidence: Vec<Hash>,
    pub statement: Option<&'a str>,
}

impl<'a> Step<'a> {
    pub fn new(to: &'a str, reason: &'a str) -> Self {
        Self { to, reason, ..Self::default() }
    }

    pub fn because(mut self, statement: &'a str) -> Self {
        self.statement = Some(statement);
        self
    }

    pub fn concerns(mut self, list: (u64, Hash)) -> Self {
        self.concerned = Some(list);
        self
    }
}

fn hash(value: &Value) -> Hash {
    Hash::from_hex(value.as_str().unwrap()).unwrap()
}

fn named((count, sha256): (u64, Hash)) -> Concerned {
    Concerned { count, sha256: Digest(sha256) }
}

/// A step from where the case is in what the officer was shown.
pub fn case_step(server: &Server, officer: &Member, shown: &Value, step: &Step<'_>) -> Draft {
    case_step_arrived(server, officer, shown, step, None)
}

/// The same with the day on which the counter-notice arrived that it records.
pub fn case_step_arrived(
    server: &Server,
    officer: &Member,
    shown: &Value,
    step: &Step<'_>,
    arrived: Option<&str>,
) -> Draft {
    let case = &shown["case"];
    let id: Uuid = case["id"].as_str().unwrap().parse().unwrap();
    let word = |text: &str| serde_json::from_value(Value::from(text)).unwrap();
    let body = CaseStep {
        case: SubmissionId(id),
        after: Digest(hash(&case["after"])),
        from: serde_json::from_value(case["state"].clone()).unwrap(),
        to: word(step.to),
        ground: read(case["ground"].as_str().unwrap()),
        reason: read(step.reason),
        concerned: step.concerned.map(named),
        evidence: step.evidence.iter().copied().map(Digest).collect(),
        statement: step.statement.map(read),
    };
    let mut payload = official(server, MemberRole::Legal, body);
    if let Some(day) = arrived {
        payload = payload.with_arrival(read(day)).unwrap();
    }
    Draft::new(officer, id, payload.to_bytes(), server.now())
}

/// An officer's agreement to the decision in what they were shown.
pub fn case_approval(server: &Server, officer: &Member, shown: &Value) -> Draft {
    let id: Uuid = shown["case"]["id"].as_str().unwrap().parse().unwrap();
    let list = (shown["list"]["count"].as_u64().unwrap(), hash(&shown["list"]["sha256"]));
    let body = CaseApproval {
        case: SubmissionId(id),
        approves: Digest(hash(&shown["case"]["after"])),
        concerned: named(list),
        note: None,
        officer_is_another_person: true,
    };
    let payload = official(server, MemberRole::Legal, body);
    Draft::new(officer, id, payload.to_bytes(), server.now())
}

/// More time for what an officer was shown; `due` where the rules name another day, or none.
pub fn case_extension(
    server: &Server,
    officer: &Member,
    shown: &Value,
    (deadline, due): (&str, Option<&str>),
) -> Draft {
    let id: Uuid = shown["case"]["id"].as_str().unwrap().parse().unwrap();
    let clocks = shown["clocks"].as_array().unwrap().iter();
    let mut longest = clocks.filter_map(|clock| clock["due_if_extended"].as_str());
    let due = due.or_else(|| longest.next()).unwrap();
    let body = CaseExtension {
        case: SubmissionId(id),
        after: Digest(hash(&shown["case"]["after"])),
        deadline: read(deadline),
        due: read(due),
        reason: read("There are 240 files, and each has to be read."),
    };
    let payload = official(server, MemberRole::Legal, body);
    Draft::new(officer, id, payload.to_bytes(), server.now())
}

/// An objection by whoever submitted the content.
pub fn counter_notice(
    server: &Server,
    owner: &Member,
    (submission, case): (Uuid, Uuid),
    (form, fields): (&str, &[(&str, &str)]),
) -> Draft {
    let mut fields: Vec<FormField> = fields
        .iter()
        .map(|(name, text)| FormField { name: read(name), text: read(text) })
        .collect();
    fields.sort_by(|a, b| a.name.cmp(&b.name));
    let body = CounterNotice {
        subject: SubmissionId(submission),
        case: SubmissionId(case),
        form: read(form),
        fields,
        evidence: vec![],
    };
    let payload = official(server, MemberRole::Contractor, body);
    Draft::new(owner, submission, payload.to_bytes(), server.now())
}

/// A hold in "pilot" that names its officer.
pub fn hold(server: &Server, officer: &Member, id: Uuid, scope: HoldScope) -> Draft {
    hold_telling(server, officer, (id, scope), &[officer])
}

/// One that names these.
pub fn hold_telling(
    server: &Server,
    officer: &Member,
    (id, scope): (Uuid, HoldScope),
    custodians: &[&Member],
) -> Draft {
    hold_in(server, (officer, "pilot"), (id, scope), custodians)
}

/// The same by an officer of any program.
pub fn hold_in(
    server: &Server,
    (officer, program): (&Member, &str),
    (id, scope): (Uuid, HoldScope),
    custodians: &[&Member],
) -> Draft {
    hold_under(server, (officer, program, "hold"), (id, scope), custodians)
}

/// The same under this clause set.
pub fn hold_under(
    server: &Server,
    (officer, program, clauses): (&Member, &str, &str),
    (id, scope): (Uuid, HoldScope),
    custodians: &[&Member],
) -> Draft {
    let body = Hold {
        hold: SubmissionId(id),
        program: read(program),
        scope,
        matter: read("Example v. Example, 26-cv-1"),
        authority: read("A letter of 2 February asks us to keep it."),
        custodians: custodians.iter().map(|member| KeyId(member.thumbprint())).collect(),
    };
    let payload = official_under(server, (MemberRole::Legal, clauses), body);
    Draft::new(officer, id, payload.to_bytes(), server.now())
}

pub fn hold_on(ids: &[Uuid]) -> HoldScope {
    HoldScope::Submissions(ids.iter().copied().map(SubmissionId).collect())
}

pub fn hold_release(server: &Server, officer: &Member, id: Uuid) -> Draft {
    let body = HoldRelease { hold: SubmissionId(id), reason: read("The matter is settled.") };
    let payload = official(server, MemberRole::Legal, body);
    Draft::new(officer, id, payload.to_bytes(), server.now())
}

/// The answer of somebody whom a hold names, after they read it.
pub async fn hold_acknowledged(server: &Server, custodian: &Member, id: Uuid) -> Draft {
    let shown = server.get(format!("/api/v1/holds/{id}")).by(custodian).send().await.status(200);
    acknowledges(server, (custodian, MemberRole::Legal), id, hash(&shown.json()["placed_leaf"]))
}

/// The answer of somebody, in a role, to the hold that a statement placed.
pub fn acknowledges(
    server: &Server,
    (custodian, role): (&Member, MemberRole),
    id: Uuid,
    placed: Hash,
) -> Draft {
    let note = Some(read("One copy, on a laptop."));
    let body = HoldAcknowledged { hold: SubmissionId(id), placed: Digest(placed), note };
    let payload = official(server, role, body);
    Draft::new(custodian, id, payload.to_bytes(), server.now())
}

impl Server {
    /// Sets how long a program keeps content.
    pub async fn set_retention(&self, program: &str, days: Option<u32>) {
        let path = format!("/api/v1/programs/{program}/retention");
        let body = serde_json::json!({ "days": days });
        self.put(path).json(&body).by(&self.admin).send().await.status(200);
    }

    /// A case as an officer is shown it.
    pub async fn case(&self, officer: &Member, id: Uuid) -> Value {
        self.get(format!("/api/v1/cases/{id}")).by(officer).send().await.status(200).json()
    }

    /// Takes a step from where the case is.
    pub async fn try_step(&self, officer: &Member, id: Uuid, step: &Step<'_>) -> Answer {
        let shown = self.case(officer, id).await;
        self.send(&case_step(self, officer, &shown, step), officer).await
    }

    /// Takes a step that must be accepted.
    pub async fn step(&self, officer: &Member, id: Uuid, step: &Step<'_>) {
        self.try_step(officer, id, step).await.status(201);
    }

    /// Keeps a list for a step to come.
    pub async fn case_list(&self, officer: &Member, id: Uuid, lines: &[String]) -> (u64, Hash) {
        let mut lines = lines.to_vec();
        lines.sort_unstable();
        let text: String = lines.iter().map(|line| format!("{line}\n")).collect();
        let path = format!("/api/v1/cases/{id}/list");
        let call = self.put(path).header("content-type", "text/plain").body(text).by(officer);
        let told = call.send().await.status(201).json();
        (told["count"].as_u64().unwrap(), hash(&told["sha256"]))
    }
}
