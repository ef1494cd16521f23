//! Whether a run may continue what an earlier run signed under the same `--out`. It may only if it would state exactly the
//! same; otherwise the change would be dropped while the command reports success.

use std::collections::{BTreeMap, BTreeSet};

use attestry_api::intake::submissions::CustodyInfo;
use attestry_client::{Client, failure::Failure};
use attestry_drafting::{
    envelopes::texts_named,
    interview::{Context, earlier::answers_of, recall::replies_of},
};
use attestry_platform::entropy::{OsEntropy, random_bytes};
use attestry_policy::clauses::ClauseCatalogue;
use attestry_proof::{
    hash::Hash,
    manifest::Manifest,
    payload::{
        Payload, StatementKind, envelope::ManifestCommitment, redaction_check::AcceptedFinding,
    },
};
use reqwest::StatusCode;
use serde_json::Value;

use super::{Prepared, files::Side, preparation::Preparation};
use crate::{
    Error,
    selection::{printable, some_of},
    signing::preview::text_path,
};

/// What an earlier run signed, and what the log has of it.
pub(super) struct Resumed<'a> {
    job: &'a Preparation<'a>,
    signed: &'a Prepared,
    payloads: Vec<Payload>,
    events: Vec<CustodyInfo>,
}

impl<'a> Resumed<'a> {
    pub(super) async fn read(
        client: &Client,
        job: &'a Preparation<'a>,
        signed: &'a Prepared,
    ) -> Result<Self, Failure> {
        let events = match client.custody(signed.id).await {
            Err(failure) if failure.status() == Some(StatusCode::NOT_FOUND) => Vec::new(),
            events => events?,
        };
        let payloads = signed.statements.iter().map(|(_, payload)| payload.clone()).collect();
        Ok(Self { job, signed, payloads, events })
    }

    /// Refuses if `--amend`, the files or the answers differ from what was signed.
    pub(super) fn require_unchanged(&self, signed: &[Manifest], now: &[Side]) -> Result<(), Error> {
        let mut changes = Vec::from_iter(self.amendment());
        changes.extend(self.answers(signed, &self.job.catalogue)?);
        for (signed, now) in signed.iter().zip(now) {
            changes.extend(files(signed, &now.manifest));
        }
        self.refuse(&changes)
    }

    /// The employer or client that the statements name.
    pub(super) fn party(&self) -> Option<String> {
        Some(replies_of(&self.payloads).get("party-name").to_owned())
            .filter(|name| !name.is_empty())
    }

    /// Refuses if other findings are accepted now, or for other reasons.
    pub(super) fn require_accepted(&self, now: &[AcceptedFinding]) -> Result<(), Error> {
        let signed = self.payloads.iter().flat_map(|payload| match payload {
            Payload::RedactionCheck(check) => check.body().accepted_findings.as_slice(),
            _ => &[],
        });
        let signed: Vec<&AcceptedFinding> = signed.collect();
        let gone = signed.iter().copied().filter(|finding| !now.contains(finding));
        let differing = now.iter().filter(|finding| !signed.contains(finding)).chain(gone);
        let ids: BTreeSet<&str> = differing.map(|accepted| accepted.finding.as_str()).collect();
        let change = |id| {
            format!(
                "the acceptance of finding {id} differs (--accept, --unread-because or accepted_findings)"
            )
        };
        self.refuse(&ids.into_iter().map(change).collect::<Vec<_>>())
    }

    /// Refuses if the signed statements are logged but no longer current.
    pub(super) fn require_current(&self) -> Result<(), Failure> {
        let own =
            self.signed.statements.iter().map(|(statement, _)| statement.leaf_hash().to_hex());
        let own: BTreeSet<String> = own.collect();
        let since = self.events.iter().skip_while(|event| !own.contains(&event.leaf_hash));
        let (id, out) = (self.signed.id, self.job.submission.out.display());
        for event in since.filter(|event| !own.contains(&event.leaf_hash)) {
            let kind = event.kind.as_deref().and_then(StatementKind::parse);
            let happened = match kind {
                Some(StatementKind::Withdrawal) => "consent was withdrawn",
                Some(StatementKind::Review) if self.job.amends.is_some() => "it was reviewed",
                Some(kind) if kind.is_contractor() => "it was amended",
                _ => continue,
            };
            let can = if kind == Some(StatementKind::Withdrawal) {
                "Unless you withdrew the whole submission, you can"
            } else {
                "You can"
            };
            return Err(Failure::refused(format!(
                "{out} contains submission {id} as signed earlier, and since then {happened} \
                 (entry {}). Nothing was signed or sent. {can} amend it with --amend {id} and \
                 another --out; for a separate submission, just use another --out",
                event.index
            )));
        }
        Ok(())
    }

    pub(super) fn refuse(&self, changes: &[String]) -> Result<(), Error> {
        if changes.is_empty() {
            return Ok(());
        }
        let (id, out) = (self.signed.id, self.job.submission.out.display());
        let advice = match self.job.amends {
            Some(_) => "To sign the changes, run the same command with another --out".to_owned(),
            None if self.events.is_empty() => {
                "None of it is in the log. To sign the changes, run the same command with another --out".to_owned()
            }
            None => format!(
                "What you signed remains in effect, including your consent. To replace it, run \
                 the same command with --amend {id} and another --out; for a separate \
                 submission, just use another --out"
            ),
        };
        let message = format!(
            "{out} contains submission {id} as signed earlier, and this run differs from it:\n  \
             {}\nNothing was signed or sent. {advice}",
            some_of(changes, "\n  ")
        );
        Err(Error::Changed { submission: id, changes: changes.to_vec(), message })
    }

    fn amendment(&self) -> Option<String> {
        let mut envelopes = self.payloads.iter().filter_map(Payload::envelope);
        let was_amendment = envelopes.any(|envelope| envelope.supersedes.is_some());
        match self.job.amends.as_ref().map(|newest| newest.submission) {
            Some(id) if id != self.signed.id => {
                Some(format!("--amend {id} refers to a different submission"))
            }
            Some(id) if !was_amendment => Some(format!("--amend {id} was not given before")),
            None if was_amendment => Some(format!("--amend {} was given before", self.signed.id)),
            _ => None,
        }
    }

    /// Rebuilds the statements from this run's answers, and lists the differences.
    fn answers(
        &self,
        sides: &[Manifest],
        catalogue: &ClauseCatalogue,
    ) -> Result<Vec<String>, Failure> {
        let Some(answers) = &self.job.answers else { return Ok(Vec::new()) };
        let check = self.payloads.iter().find_map(|payload| match payload {
            Payload::RedactionCheck(check) => Some((check.body(), payload.envelope()?)),
            _ => None,
        });
        let Some((check, envelope)) = check else {
            return Ok(vec!["the signed statements are incomplete".to_owned()]);
        };
        let catalogue = &self.as_signed(catalogue)?;
        let context = Context {
            subject: self.signed.id,
            manifests: &sides.iter().map(ManifestCommitment::of).collect::<Vec<_>>(),
            catalogue,
            scan: &check.scan,
            accepted: &check.accepted_findings,
            now: envelope.stated_at,
            tool: &envelope.tool,
            earlier: &|_, _| None,
        };
        let sides: Vec<&Manifest> = sides.iter().collect();
        let now = answers.statements(&context, &sides, || random_bytes(&OsEntropy));
        let now = answers_of(&now.map_err(Failure::usage)?, catalogue);
        let mut changes = Vec::new();
        compare("", &answers_of(&self.payloads, catalogue), &now, &mut changes);
        Ok(changes)
    }

    /// The service's clause texts, with those that were signed in place of any newer version.
    fn as_signed(&self, current: &ClauseCatalogue) -> Result<ClauseCatalogue, Failure> {
        let texts = current.texts().iter();
        let mut texts: BTreeMap<(&str, &str), Vec<u8>> =
            texts.map(|text| ((text.set(), text.locale()), text.content().into())).collect();
        for named in self.payloads.iter().flat_map(texts_named) {
            let (set, locale) = (named.set.as_str(), named.locale.as_str());
            let path = text_path(&self.job.submission.out, set, named.version.as_str(), locale);
            let kept =
                std::fs::read(path).ok().filter(|text| Hash::of(text) == named.text_sha256.0);
            texts.extend(kept.map(|text| ((set, locale), text)));
        }
        ClauseCatalogue::from_texts(&texts.into_values().collect::<Vec<_>>())
            .map_err(Failure::usage)
    }
}

fn files(signed: &Manifest, now: &Manifest) -> Vec<String> {
    let listed = |manifest: &Manifest| -> BTreeMap<String, Hash> {
        manifest.files().iter().map(|file| (printable(&file.path), file.sha256)).collect()
    };
    let (role, signed, mut now) = (signed.role().as_str(), listed(signed), listed(now));
    let mut changes = Vec::new();
    for (path, digest) in signed {
        let how = match now.remove(&path) {
            Some(same) if same == digest => continue,
            Some(_) => "edited",
            None => "removed or left out",
        };
        changes.push(format!("{role}: {path} differs from what was signed ({how})"));
    }
    changes.extend(now.into_keys().map(|path| format!("{role}: {path} was added")));
    changes
}

/// Adds a line for each answer that differs, named by its path in the answers file.
fn compare(path: &str, signed: &Value, now: &Value, changes: &mut Vec<String>) {
    if let (Value::Object(one), Value::Object(other)) = (signed, now) {
        for key in one.keys().chain(other.keys()).collect::<BTreeSet<_>>() {
            let inner = if path.is_empty() { key.clone() } else { format!("{path}.{key}") };
            compare(&inner, &signed[key], &now[key], changes);
        }
    } else if signed != now {
        let shown =
            |value: &Value| if value.is_null() { "absent".into() } else { value.to_string() };
        changes.push(format!("answers: {path} was {} and is now {}", shown(signed), shown(now)));
    }
}
