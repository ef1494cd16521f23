//! The preview before signing: every statement in full, and each clause text once, before the first statement
//! that cites it.

use std::{
    collections::{BTreeSet, HashSet},
    path::{Path, PathBuf},
};

use attestry_client::{Client, failure::Failure, write};
use attestry_drafting::envelopes::texts_named;
use attestry_policy::clauses::{ClauseCatalogue, ClauseText};
use attestry_proof::{
    hash::Hash,
    payload::{
        Payload, envelope::ClauseReference, fields::Digest, flags::Flag, text::is_shown_as_written,
    },
};

use serde::Serialize;

use super::facts::facts_section;
use crate::Warning;

/// Statements that are about to be signed, with the texts they name.
pub struct Preview<'a> {
    parts: Vec<Part<'a>>,
    /// Of the signer's program; empty unless it changes a warning.
    clearance_policy: String,
    /// For a submission, its task as an agent will get it.
    pub task: Option<&'a crate::submit::Task>,
    /// Sent with a submission, outside its statements.
    pub(crate) end_client: Option<&'a attestry_proof::record::EndClient>,
}

enum Part<'a> {
    Text(&'a ClauseText),
    Payload(&'a Payload),
}

/// A clause text kept below the output directory.
#[derive(Clone, Debug, Serialize)]
pub struct KeptText {
    pub set: String,
    pub version: String,
    pub locale: String,
    pub sha256: String,
    pub file: PathBuf,
}

impl<'a> Preview<'a> {
    /// Finds the texts that the payloads name.
    ///
    /// # Errors
    /// A [`Failure`] if one is not in the catalogue, or has a different hash.
    pub fn new(payloads: &'a [Payload], catalogue: &'a ClauseCatalogue) -> Result<Self, Failure> {
        let mut seen: HashSet<Digest> = HashSet::new();
        let mut parts = Vec::new();
        for payload in payloads {
            for named in texts_named(payload) {
                let ClauseReference { set, version, locale, text_sha256 } = named;
                if !seen.insert(*text_sha256) {
                    continue;
                }
                let text = catalogue.get(set.as_str(), version.as_str(), locale.as_str());
                let text = text.filter(|text| *text.sha256() == text_sha256.0.0);
                let text = text.ok_or_else(|| {
                    Failure::service(format!(
                        "the clause text {set} {version} {locale} does not match the service's; \
                         nothing was signed"
                    ))
                })?;
                parts.push(Part::Text(text));
            }
            parts.push(Part::Payload(payload));
        }
        Ok(Self { parts, task: None, end_client: None, clearance_policy: String::new() })
    }

    /// Asks for the program's clearance policy if that may allow an answer. Without a reply, the warning stays.
    pub async fn in_program_of(mut self, client: &Client) -> Self {
        if self.payloads().any(|payload| payload.flags().contains(&Flag::NotOnTheJob))
            && let Ok([program]) = client.programs().await.as_deref()
        {
            self.clearance_policy.clone_from(&program.clearance_policy);
        }
        self
    }

    /// The statements, in the order in which they are signed.
    pub fn payloads(&self) -> impl Iterator<Item = &'a Payload> {
        self.parts.iter().filter_map(|part| match part {
            Part::Payload(payload) => Some(*payload),
            Part::Text(_) => None,
        })
    }

    /// The statements and clause texts as plain text. `heading` styles each title.
    pub fn render(&self, heading: impl Fn(&str) -> String) -> String {
        let mut page = String::new();
        for part in &self.parts {
            page.push('\n');
            match part {
                Part::Text(text) => {
                    let title = format!(
                        "clause text {} {} {}, SHA-256 {}",
                        text.set(),
                        text.version(),
                        text.locale(),
                        Hash(*text.sha256())
                    );
                    page.push_str(&heading(&title));
                    page.push_str("\n\n");
                    page.push_str(&text.plain_text());
                }
                Part::Payload(payload) => {
                    let digest = Hash::of(&payload.to_bytes());
                    page.push_str(&heading(&format!("{}  sha256 {digest}", payload.kind())));
                    page.push('\n');
                    for (label, value) in payload.summary() {
                        page.push_str(&format!("  {label:<28}  {value}\n"));
                    }
                }
            }
        }
        if let Some(answer) = self.end_client {
            page.push_str(&format!(
                "\n{}\n  {}\n",
                heading("end client, for legal officers"),
                answer.describe()
            ));
        }
        page + &facts_section(self.payloads(), heading)
    }

    /// A warning if the answers will block clearance.
    pub fn warning(&self) -> Option<Warning> {
        let mut flags: BTreeSet<Flag> = self.payloads().flat_map(Payload::flags).collect();
        flags.retain(|flag| flag.blocks() && flag.applies_under(&self.clearance_policy));
        (!flags.is_empty()).then(|| Warning::BlockingFlags(flags.into_iter().collect()))
    }

    /// Writes the texts below `out`, as they were shown.
    ///
    /// # Errors
    /// A [`Failure`] if a file cannot be written, or holds a different text that was signed earlier.
    pub fn keep_texts(&self, out: &Path) -> Result<(), Failure> {
        for part in &self.parts {
            let Part::Text(text) = part else { continue };
            let path = text_path(out, text.set(), text.version(), text.locale());
            match std::fs::read(&path) {
                Ok(kept) if kept != text.content().as_bytes() => {
                    return Err(Failure::refused(format!(
                        "{} differs from the service's text of the same name, which must never \
                         change; contact the operator, or use another --out. Nothing was signed",
                        path.display()
                    )));
                }
                _ => write(&path, text.content().as_bytes())?,
            }
        }
        Ok(())
    }
}

/// The texts that payloads name, as kept below `out`.
pub fn kept_texts<'a>(
    payloads: impl IntoIterator<Item = &'a Payload>,
    out: &Path,
) -> Vec<KeptText> {
    let mut seen: HashSet<Digest> = HashSet::new();
    let named = payloads.into_iter().flat_map(texts_named);
    let new = named.filter(|named| seen.insert(named.text_sha256));
    let kept = new.map(|ClauseReference { set, version, locale, text_sha256 }| KeptText {
        set: set.to_string(),
        version: version.to_string(),
        locale: locale.to_string(),
        sha256: text_sha256.0.to_hex(),
        file: text_path(out, set.as_str(), version.as_str(), locale.as_str()),
    });
    kept.collect()
}

/// The names are identifiers: no separators, no spaces.
pub(crate) fn text_path(out: &Path, set: &str, version: &str, locale: &str) -> PathBuf {
    out.join("texts").join(format!("{set}-{version}-{locale}.md"))
}

/// The service's current clause texts. Those that are built into this program are not fetched.
///
/// # Errors
/// A [`Failure`] if one does not match its published hash, or has invisible or control characters.
pub async fn catalogue(client: &Client) -> Result<ClauseCatalogue, Failure> {
    let sets = client.about().await?.clause_sets;
    let built_in = attestry_assets::policies().into_iter().map(|(_, bytes)| bytes);
    let texts = client.clause_texts(&sets, built_in).await?;
    for (set, text) in sets.iter().zip(&texts) {
        if Hash::of(text).to_hex() != set.sha256 {
            return Err(Failure::service(format!(
                "the service's clause text {} does not match its published hash",
                set.set
            )));
        }
    }
    let catalogue = ClauseCatalogue::from_texts(&texts).map_err(|error| {
        Failure::service(format!("the service's clause texts cannot be read: {error}"))
    })?;
    match catalogue.texts().iter().find(|text| !is_shown_as_written(text.content())) {
        None => Ok(catalogue),
        Some(text) => Err(Failure::refused(format!(
            "the service's clause text {} {} {} contains invisible, bidirectional or control \
             characters; nothing was signed",
            text.set(),
            text.version(),
            text.locale()
        ))),
    }
}

#[cfg(test)]
mod tests {
    use attestry_drafting::interview::Context;
    use attestry_proof::{
        manifest::{FileRecord, Manifest, Role},
        payload::{envelope::ManifestCommitment, redaction_check::Scan},
    };

    use super::*;

    /// The payloads of a sample under the built-in texts.
    fn sample(answers: &str) -> (Vec<Payload>, ClauseCatalogue) {
        let files = attestry_assets::policies();
        let files: Vec<(&str, &[u8])> =
            files.iter().map(|(path, bytes)| (path.as_str(), bytes.as_slice())).collect();
        let catalogue = ClauseCatalogue::parse(&files).unwrap();
        let memo = FileRecord {
            path: "memo.txt".into(),
            size: 4,
            media_type: "text/plain".into(),
            sha256: Hash::of(b"memo"),
            salt: [1; 32],
        };
        let sides = [Role::Request, Role::Deliverable]
            .map(|role| Manifest::new(role, vec![memo.clone()]).unwrap());
        let context = Context {
            subject: uuid::Uuid::new_v4(),
            manifests: &sides.each_ref().map(ManifestCommitment::of),
            catalogue: &catalogue,
            scan: &Scan::Manual("Read from end to end.".parse().unwrap()),
            accepted: &[],
            now: crate::signing::now().unwrap(),
            tool: &crate::signing::tool().unwrap(),
            earlier: &|_, _| None,
        };
        let answers = crate::answers::parse(answers).unwrap();
        (answers.statements(&context, &sides.each_ref(), || [2; 32]).unwrap(), catalogue)
    }

    const ANSWERS: &str = include_str!("../../../../docs/samples/01-board-memo/answers.toml");

    fn with_notices() -> String {
        let shown = ["esign", "dtsa_notice"].map(|notice| format!("\n{notice} = \"shown\""));
        let absent = shown.clone().map(|line| line.replace("shown", "not-applicable"));
        assert!(absent.iter().all(|line| ANSWERS.contains(line)));
        ANSWERS.replace(&absent[0], &shown[0]).replace(&absent[1], &shown[1])
    }

    #[test]
    fn every_text_is_shown_once_and_exactly_before_what_names_it() {
        let (payloads, catalogue) = sample(&with_notices());
        let page = Preview::new(&payloads, &catalogue).unwrap().render(str::to_owned);
        let used = [
            "e-sign",
            "manifest",
            "own-work",
            "dtsa-notice",
            "nda-check",
            "redaction-check",
            "task-authority",
            "effort",
        ];
        for set in used {
            let text = catalogue.current(set, "en").unwrap();
            assert_eq!(page.matches(&text.plain_text()).count(), 1, "{set}");
            if let Some(statement) = page.find(&format!("\n{set}  sha256 ")) {
                assert!(page.find(&text.plain_text()).unwrap() < statement, "{set}");
            }
        }
        let unused = catalogue.current("withdrawal", "en").unwrap();
        assert!(!page.contains(&unused.plain_text()));
        let kept = kept_texts(&payloads, Path::new("out"));
        assert_eq!(kept.len(), used.len());
    }

    #[test]
    fn notices_that_were_not_shown_are_not_claimed() {
        let notices = |answers: &str| {
            let (payloads, _) = sample(answers);
            let kept = kept_texts(&payloads, Path::new("out"));
            kept.iter().filter(|text| ["e-sign", "dtsa-notice"].contains(&&*text.set)).count()
        };
        assert_eq!((notices(ANSWERS), notices(&with_notices())), (0, 2));
    }

    #[test]
    fn a_text_that_the_service_does_not_have_is_not_signed() {
        let (payloads, catalogue) = sample(ANSWERS);
        let texts: Vec<Vec<u8>> = catalogue
            .texts()
            .iter()
            .map(|text| {
                text.content().replace("following clauses", "following points").into_bytes()
            })
            .collect();
        let other = ClauseCatalogue::from_texts(&texts).unwrap();
        assert!(Preview::new(&payloads, &other).is_err());
    }

    #[test]
    fn a_text_that_was_signed_is_not_replaced_by_another() {
        let out = tempfile::tempdir().unwrap();
        let (payloads, catalogue) = sample(ANSWERS);
        let reading = Preview::new(&payloads, &catalogue).unwrap();
        reading.keep_texts(out.path()).unwrap();
        reading.keep_texts(out.path()).unwrap();
        let path = out.path().join("texts/effort-2.0-en.md");
        std::fs::write(&path, "Something else.\n").unwrap();
        let refused = reading.keep_texts(out.path()).unwrap_err().to_string();
        assert!(refused.contains("effort-2.0-en.md"), "{refused}");
        assert_eq!(std::fs::read_to_string(&path).unwrap(), "Something else.\n");
    }

    #[test]
    fn control_and_invisible_characters_are_detected() {
        assert!(is_shown_as_written("Überprüft: “ja” –\n\t字\n"));
        for hidden in ["\u{1b}[2J", "\r", "\u{202e}", "\u{200b}", "\u{7f}", "\0"] {
            assert!(!is_shown_as_written(&format!("I agree{hidden} to it\n")), "{hidden:?}");
        }
    }
}
