//! What the service stores about a person, and the information that Article 15(1) GDPR asks for.

use std::collections::{BTreeMap, BTreeSet};

use attestry_proof::payload::fields::Timestamp;
use serde_json::json;

use super::facts_table;
use crate::{pdf::Document, report::utc};

/// A person's data outside their submissions.
#[derive(Debug, Default)]
pub struct Person {
    /// Their name; empty if none is on record.
    pub name: String,
    /// Their e-mail address.
    pub email: String,
    /// Their ID in the operator's own systems.
    pub external_id: Option<String>,
    /// The programs that the pack covers.
    pub programs: Vec<Program>,
    /// How many further programs they have keys in.
    pub other_programs: usize,
    /// Their signing keys.
    pub keys: Vec<Key>,
    /// For each downloaded release that lists their work, the e-mail domains of those who downloaded it.
    pub recipients: BTreeMap<String, BTreeSet<String>>,
}

/// A program that a person belongs to.
#[derive(Debug)]
pub struct Program {
    /// Its name.
    pub name: String,
    /// Its title, and for whom it collects work.
    pub profile: Option<(String, String)>,
    /// How long it keeps submissions.
    pub retention_days: Option<u32>,
}

/// A signing key.
#[derive(Debug)]
pub struct Key {
    /// Its ID.
    pub id: String,
    /// Its program.
    pub program: String,
    /// Its roles.
    pub roles: Vec<String>,
    /// When it was enrolled.
    pub enrolled: Timestamp,
    /// When it was revoked or replaced.
    pub ended: Option<Timestamp>,
    /// Its encrypted copies: whether a passkey or a passphrase unlocks each, and when it was stored.
    pub copies: Vec<(&'static str, Timestamp)>,
    /// When each open browser session began.
    pub sessions: Vec<Timestamp>,
}

impl Person {
    /// The data in a machine-readable form.
    #[must_use]
    pub fn to_json(&self) -> Vec<u8> {
        let programs = self.programs.iter().map(|program| {
            let (title, client) = program.profile.clone().unzip();
            json!({
                "name": program.name,
                "title": title,
                "client": client,
                "retention_days": program.retention_days,
            })
        });
        let keys = self.keys.iter().map(|key| {
            let copies =
                key.copies.iter().map(|(by, at)| json!({ "unlocked_by": by, "stored_at": at }));
            json!({
                "id": key.id,
                "program": key.program,
                "roles": key.roles,
                "enrolled_at": key.enrolled,
                "ended_at": key.ended,
                "encrypted_copies": copies.collect::<Vec<_>>(),
                "open_sessions_since": key.sessions,
            })
        });
        let person = json!({
            "schema": "attestry/person/v1",
            "name": self.name,
            "email": self.email,
            "external_id": self.external_id,
            "programs": programs.collect::<Vec<_>>(),
            "other_programs": self.other_programs,
            "keys": keys.collect::<Vec<_>>(),
            "recipients": self.recipients,
        });
        format!("{person:#}\n").into_bytes()
    }

    pub(super) fn describe(&self, document: &mut Document) {
        document.section("Personal data on record");
        let mut facts = vec![
            ("Name", self.name.clone()),
            ("E-mail address", self.email.clone()),
            ("External ID", self.external_id.clone().unwrap_or_default()),
        ];
        facts.extend(self.keys.iter().map(|key| ("Signing key", key.description())));
        facts_table(document, "Personal data on record", facts);
        if self.other_programs > 0 {
            document.paragraph(&format!(
                "*This pack does not cover {} further programs* in which the person has a key. \
                 Their legal officers export those.",
                self.other_programs
            ));
        }
        document.section("How the data is processed (Article 15 GDPR)");
        facts_table(document, "Information under Article 15(1) GDPR", self.processing());
        document.note(
            "The controller's reply names the controller, the legal basis and any transfer to \
             another country, which the service does not record. Reviews and other statements that \
             the person signed about other people's work are not in this pack.",
        );
    }

    fn processing(&self) -> Vec<(&'static str, String)> {
        let each = |line: &dyn Fn(&Program) -> String| -> String {
            self.programs.iter().map(line).collect::<Vec<_>>().join("\n")
        };
        let programs = each(&|program| match &program.profile {
            Some((title, client)) => format!("Program {}: {title}, for {client}.", program.name),
            None => format!("Program {}.", program.name),
        });
        let retention = each(&|program| match program.retention_days {
            Some(days) => {
                format!("Program {}: {days} days after the last attestation.", program.name)
            }
            None => format!(
                "Program {}: no period is set; work is kept until it is withdrawn or taken down.",
                program.name
            ),
        });
        let downloads = self.recipients.iter().map(|(release, domains)| {
            format!("\n{release}: {}", domains.iter().cloned().collect::<Vec<_>>().join(", "))
        });
        let downloads = match self.recipients.is_empty() {
            true => " No one has downloaded a release with this person's work.".to_owned(),
            false => {
                " Releases were downloaded by members with addresses at:".to_owned()
                    + &downloads.collect::<String>()
            }
        };
        vec![
            ("Purposes", format!("To collect work samples, to record who attested to them, and to release them for the purposes that each submission consents to.\n{programs}")),
            ("Categories", "Name, e-mail address and signing keys; submitted files and portal drafts; answers about the work, such as employer, client, occupation and effort; scans, reviews and decisions about it; records of who accessed it.".to_owned()),
            ("Source", "The name and address come from an administrator's invitation or from single sign-on. Files and answers come from the person, and drafts from the program's portal.".to_owned()),
            ("Recipients", format!("Reviewers, legal officers and auditors of the program. A release has the files, consent, occupation and effort, but not the name or address.{downloads}")),
            ("Retention", format!("{retention}\nA legal obligation can extend it. The log keeps IDs, hashes, signatures and times permanently, but no name or content.")),
            ("Automated decisions", "Fixed rules decide whether a submission is cleared for release, from its attestations, a scan and a person's review. They are in policies/.".to_owned()),
            ("Rights", "The person may withdraw consent, ask for correction, erasure or restriction, object to the processing, and complain to a supervisory authority.".to_owned()),
        ]
    }
}

impl Key {
    fn description(&self) -> String {
        let (roles, program) = (self.roles.join(", "), &self.program);
        let mut lines = vec![self.id.clone()];
        lines.push(format!("{roles} in {program} since {}", utc(self.enrolled)));
        lines.extend(self.ended.map(|at| format!("revoked or replaced on {}", utc(at))));
        let copy = |(by, at): &(&str, Timestamp)| format!("stored under a {by} on {}", utc(at));
        lines.extend(self.copies.iter().map(copy));
        lines.extend(self.sessions.iter().map(|at| format!("signed in since {}", utc(at))));
        lines.join("\n")
    }
}
