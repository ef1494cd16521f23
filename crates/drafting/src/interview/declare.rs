//! The statements that the answers to an [`Interview`] give. They have schema 2, and omit what was not asked.

use std::collections::BTreeMap;

use attestry_policy::clauses::ClauseText;
use attestry_proof::{
    manifest::{Manifest, Role},
    payload::{
        OPTIONAL_SCHEMA_VERSION, Payload, StatementKind as Kind,
        codes::ListedOccupation,
        effort::OccupationCode,
        fields::Salt,
        manifest,
        nda_check::AgreementKind,
        redaction_check::{ChannelResult, HiddenChannel, Originals, Removal},
    },
};
use serde_json::{Value, json};

use super::{
    AnswersError, Context, DTSA_SET, ESIGN_SET,
    questions::{Interview, NONE},
    replies::{Checked, Replies, minutes},
};
use crate::envelopes::{self, reference};

/// The instrument of a license that is the permission in the `nda-check`.
pub(super) const BY_PERMISSION: &str = "the permission stated in the NDA check";

/// What the scan and the anonymizer established, which the contractor is therefore not asked.
#[derive(Clone, Debug, Default)]
pub struct ScanFacts {
    /// What was replaced or removed.
    pub removed: Vec<Removal>,
    /// The result for each hidden channel; see [`super::report::SearchReport::channels`].
    pub channels: BTreeMap<HiddenChannel, ChannelResult>,
}

impl Interview {
    /// Everything that is signed about a submission, in order: a `manifest` for each side, then the attestations. `salt` must
    /// return fresh random bytes for each.
    ///
    /// # Errors
    /// See [`AnswersError`].
    pub fn statements(
        &self,
        (checked, facts): (&Checked, &ScanFacts),
        context: &Context<'_>,
        sides: &[&Manifest],
        mut salt: impl FnMut() -> [u8; 32],
    ) -> Result<Vec<Payload>, AnswersError> {
        let said = BodyBuilder(checked.replies(), self.asks_all);
        let locale = self.texts().first().map_or("", ClauseText::locale);
        let notice = |set| -> Result<Value, AnswersError> {
            Ok(json!({ "shown": reference(envelopes::text(context.catalogue, set, locale)?)? }))
        };
        let listed = |side: &&Manifest| {
            (Kind::Manifest, Some(side.role()), json!(manifest::Manifest::of(side)))
        };
        let bodies = sides.iter().map(listed).chain([
            (Kind::OwnWork, None, said.own_work()),
            (Kind::NdaCheck, None, said.nda_check(&notice(DTSA_SET)?)),
            (Kind::RedactionCheck, None, said.redaction_check(context, facts)?),
            (Kind::TaskAuthority, None, said.task_authority()),
            (Kind::Effort, None, said.effort()),
        ]);
        let esign = notice(ESIGN_SET)?;
        let mut payloads = Vec::new();
        for (kind, side, body) in bodies {
            let Some(text) = self.text_for(kind) else { continue };
            let payload = json!({
                "schema": OPTIONAL_SCHEMA_VERSION,
                "type": kind,
                "salt": Salt(salt()),
                "envelope": {
                    "subject": context.subject.to_string(),
                    "stated_at": context.now,
                    "clauses": reference(text)?,
                    "answers": said.clauses(text),
                    "manifests": context.manifests,
                    "signer": said.signer(),
                    "work_period": said.work_period(),
                    "knowledge": said.get("knowledge"),
                    "duty_to_update": said.get("report-errors"),
                    "electronic_signature": {
                        "esign": esign, "ueta_intent": "agreed", "eidas_level": "simple",
                    },
                    "supersedes": (context.earlier)(kind, side),
                    "tool": context.tool,
                },
                "body": body,
                "title": said.get("title").filter(|_| kind == Kind::TaskAuthority),
            });
            let parse = |bytes: &[u8]| Payload::parse(bytes, true);
            // The second pass applies the size limit to the bytes that are signed.
            let parsed = parse(payload.to_string().as_bytes()).and_then(|it| parse(&it.to_bytes()));
            payloads.push(parsed.map_err(|error| AnswersError::Payload { kind, error })?);
        }
        Ok(payloads)
    }
}

/// The same statements, whose `redaction-check` says whether the original files were uploaded.
///
/// # Errors
/// [`AnswersError::Payload`] if that makes it too large.
pub fn with_originals(
    payloads: Vec<Payload>,
    originals: Option<Originals>,
) -> Result<Vec<Payload>, AnswersError> {
    let refused = |error| AnswersError::Payload { kind: Kind::RedactionCheck, error };
    payloads.into_iter().map(|payload| payload.with_originals(originals).map_err(refused)).collect()
}

/// Checked answers. A question that was not asked gives `null`, which schema 2 reads as omitted. The flag says that
/// nothing may be omitted.
struct BodyBuilder<'a>(&'a Replies, bool);

impl BodyBuilder<'_> {
    fn get(&self, id: &str) -> Option<&str> {
        Some(self.0.get(id)).filter(|value| !value.is_empty())
    }

    fn applies(&self, circumstance: &str) -> bool {
        self.0.has("circumstances", circumstance)
    }

    /// `details` under the name `word` if that circumstance applies, and otherwise `absent`.
    fn either(&self, circumstance: &str, (word, details): (&str, Value), absent: &str) -> Value {
        if self.applies(circumstance) { json!({ word: details }) } else { json!(absent) }
    }

    fn clauses(&self, text: &ClauseText) -> Vec<Value> {
        let answer = |clause: &String| {
            json!({
                "clause": clause,
                "answer": self.get(&format!("clause:{clause}")).unwrap_or("yes"),
                "text": self.get(&format!("exception:{clause}")),
            })
        };
        text.clauses().iter().map(answer).collect()
    }

    fn signer(&self) -> Value {
        json!({
            "capacity": self.get("capacity"),
            "jurisdiction": self.get("country"),
            "governing_law": self.get("governing-law"),
        })
    }

    fn work_period(&self) -> Option<Value> {
        Some(json!({ "start": self.get("work-start")?, "end": self.get("work-end")? }))
    }

    /// The employer or client as an owner.
    fn party(&self) -> Value {
        json!({ "owner": self.get("party"), "name": self.get("party-name") })
    }

    fn grant(&self) -> Value {
        json!({
            "by": self.get("permission-by"),
            "position": self.get("permission-position"),
            "date": self.get("permission-date"),
            "document": self.get("permission-document"),
        })
    }

    fn license(&self) -> Option<Value> {
        match self.get("license")? {
            "permission" => Some(json!({
                "from": self.get("permission-by"),
                "to": "the signer",
                "instrument": BY_PERMISSION,
                "dated": self.get("permission-date"),
                "document": self.get("permission-document"),
            })),
            "granted" => Some(json!({
                "from": self.get("license-from"),
                "to": "the signer",
                "instrument": self.get("license-terms"),
                "document": self.get("copy:license"),
            })),
            _ => None,
        }
    }

    fn own_work(&self) -> Value {
        let co_author = self.applies("co-authors").then(|| {
            json!({
                "name": self.get("co-author-names"),
                "contribution": self.get("co-author-part"),
                "agreed": self.get("co-author-agreed"),
            })
        });
        let share = match co_author {
            Some(_) => self.0.get("authorship-share").parse::<u8>().ok(),
            None => Some(100),
        };
        let content = self.applies("third-party").then(|| {
            json!({
                "description": self.get("third-party-what"),
                "source": self.get("third-party-source"),
                "licence": self.get("third-party-terms").unwrap_or(NONE),
            })
        });
        let ownership = match self.0.get("owner") {
            "party" => self.party(),
            owner => json!({ "owner": owner, "name": self.get("owner-name") }),
        };
        let ai = json!({ "tools": [self.get("ai-tools")], "extent": self.get("ai-extent") });
        json!({
            "authorship_percent": share,
            "co_authors": co_author.as_slice(),
            "role": self.get("role"),
            "ownership": ownership,
            "work_for_hire": self.get("hire"),
            "licence_chain": self.license().as_slice(),
            "third_party_content": content.as_slice(),
            "ai_assistance": self.either("ai", ("used", ai), NONE),
            "moral_rights": self.get("moral-rights"),
            "consent": {
                "training": self.get("consent-training"),
                "evaluation": self.get("consent-evaluation"),
                "redistribution": self.get("consent-redistribution"),
            },
        })
    }

    fn nda_check(&self, dtsa_notice: &Value) -> Value {
        let party = match self.0.get("party") {
            "self" => json!("self-employed"),
            party => json!({ party: self.get("party-name") }),
        };
        let agreement = |kind: &AgreementKind| {
            let finding = match self.get(&format!("agreement-{kind}")) {
                None => json!(NONE),
                Some("not-reviewed") => json!("not-reviewed"),
                Some(restricts) => json!({ "reviewed": {
                    "restricts": restricts,
                    "document": self.get(&format!("copy:{kind}")),
                    "survival": self.1.then_some("not-stated"),
                } }),
            };
            json!({ "kind": kind, "finding": finding })
        };
        let exclusion = self
            .get("exclusion-reason")
            .map(|reason| json!({ "ground": self.get("exclusion"), "reason": reason }));
        let permission = match self.0.get("permission") {
            "obtained" => json!({ "obtained": self.grant() }),
            other => json!(other),
        };
        let sectors = self.0.all("sectors").iter().filter(|sector| *sector != NONE);
        let sectors = self.get("sectors").map(|_| sectors.collect::<Vec<_>>());
        let counsel = match self.get("counsel-date") {
            Some(date) => json!({ "consulted": date }),
            None => json!(self.get("counsel")),
        };
        json!({
            "done_for": [party],
            "agreements": AgreementKind::ALL.iter().map(agreement).collect::<Vec<_>>(),
            "exclusions": exclusion.as_slice(),
            "permission": permission,
            "mnpi": self.either("mnpi", ("present", json!(self.get("mnpi-what"))), NONE),
            "regulated_sectors": sectors,
            "counsel": counsel,
            "dtsa_notice": dtsa_notice,
        })
    }

    fn redaction_check(
        &self,
        context: &Context<'_>,
        facts: &ScanFacts,
    ) -> Result<Value, AnswersError> {
        let output = context.manifests.iter().find(|side| side.role == Role::Deliverable);
        let output = output.ok_or(AnswersError::NoDeliverable)?;
        let channel = |channel: &HiddenChannel| {
            let result = facts.channels.get(channel).unwrap_or(&ChannelResult::NotChecked);
            json!({ "channel": channel, "result": result })
        };
        let secret = (self.0.get("secret-kind"), json!(self.get("secret-what")));
        Ok(json!({
            "scan": context.scan,
            "removed": facts.removed,
            "hidden_channels": HiddenChannel::ALL.iter().map(channel).collect::<Vec<_>>(),
            "accepted_findings": context.accepted,
            "residual_risk": self.get("residual-risk").unwrap_or("none-known"),
            "residual_risk_note": self.get("residual-note"),
            "output": output,
            "substance": self.either("secret", secret, "not-secret"),
        }))
    }

    fn task_authority(&self) -> Value {
        let asked = match self.get("request-owner") {
            None => Value::Null,
            Some("party") => self.party(),
            Some(owner) => json!({ "owner": owner, "name": self.get("request-owner-name") }),
        };
        let (right, ownership) = match self.0.get("request-right") {
            "author" => (json!("author"), json!({ "owner": "signer" })),
            "author-not-owner" => (json!("author"), self.party()),
            "permission" => (json!({ "permission": self.grant() }), asked),
            "license" => (json!({ "licence": self.get("request-license") }), asked),
            other => (json!(other), asked),
        };
        let data =
            json!({ "what": self.get("personal-what"), "basis": self.get("personal-basis") });
        json!({
            "requester": self.get("requester"),
            "requester_role": self.get("requester-role"),
            "channel": self.get("channel"),
            "wording": self.get("wording"),
            "ownership": ownership,
            "right_to_share": right,
            "personal_data": self.either("personal-data", ("present", data), NONE),
        })
    }

    fn effort(&self) -> Value {
        let occupation = ListedOccupation::find(self.0.get("occupation")).and_then(|it| {
            let scheme = it.code.parse::<OccupationCode>().ok()?.scheme();
            Some(json!({ "scheme": scheme, "code": it.code, "title": it.title }))
        });
        let on_the_job = if self.applies("not-on-job") { "no" } else { "yes" };
        json!({
            "occupation": occupation,
            "seniority": self.get("seniority"),
            "minutes": minutes(self.0.get("hours")),
            // The question asks for an estimate.
            "basis": "estimate",
            "on_the_job": on_the_job,
            "period": self.work_period().filter(|_| self.1),
            "evidence": self.1.then(|| json!([])),
        })
    }
}
