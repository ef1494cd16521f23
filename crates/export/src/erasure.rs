//! The certificate of erasure or quarantine: a PDF for the claimant and the contractor, with its proof attached. It never names the
//! contractor, and the contractor's copy does not name the claimant.

mod outcome;

use std::collections::BTreeSet;

use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    payload::{
        erasure::{Erased, ErasureScope},
        fields::{MatterId, Timestamp},
    },
};
use uuid::Uuid;

use crate::{
    pdf::{Cell, Column, Document, Imprint, Table, TypesetError},
    report::utc,
};

/// Name of the attachment.
const PROOF: &str = "statements.cose";
/// The same words whether or not another program has the content, so that they reveal nothing about it.
pub(crate) const SCOPE: &str = "This covers the releases of the programs that had the listed submissions. It does not say whether any other \
    program delivered the same content. A copy that was erased before this case listed the content cannot be recognized.";

/// What a takedown case erased.
#[derive(Debug)]
pub struct Certificate {
    /// The case.
    pub case: MatterId,
    /// Title of its ground.
    pub ground: String,
    /// Name of the log.
    pub origin: String,
    /// Size and root of the checkpoint that the proof leads to.
    pub checkpoint: (u64, Hash),
    /// When it was issued.
    pub issued_at: Timestamp,
    /// The erasures. A certificate of quarantine has none.
    pub erasures: Vec<Erasure>,
    /// Submissions in the case that it has not erased.
    pub not_erased: usize,
    /// Unsigned drafts with a copy that is still to be erased.
    pub drafts_not_erased: usize,
    /// Whether the case has erasures or recipients that are not listed.
    pub is_shortened: bool,
    /// The decisions and approvals that the erasures rest on.
    pub approvals: Vec<Approval>,
    /// Who had downloaded the content.
    pub recipients: Vec<Recipient>,
    /// The statements with their receipts, as a CBOR sequence that verifies by itself.
    pub proof: Vec<u8>,
}

/// One erasure.
#[derive(Debug)]
pub struct Erasure {
    /// What was ordered.
    pub scope: ErasureScope,
    /// What was done.
    pub erased: Erased,
    /// The entry that records it.
    pub index: u64,
    /// The portal draft, if it is of copies in one. The log knows a draft by another ID.
    pub draft: Option<Uuid>,
}

/// A legal officer's decision, or a second officer's approval of it.
#[derive(Debug)]
pub struct Approval {
    /// Whether it is the decision.
    pub is_decision: bool,
    /// The officer's name, unless it is unknown or erased.
    pub name: Option<String>,
    /// Their key.
    pub key: Thumbprint,
    /// When it was logged.
    pub at: Timestamp,
    /// Its entry.
    pub index: u64,
    /// Who appointed the officer.
    pub appointment: Option<crate::people::Appointment>,
}

/// A recipient of a release that contained the content.
#[derive(Debug)]
pub struct Recipient {
    /// Their name, if it is known and may be shown.
    pub name: Option<String>,
    /// Their key.
    pub key: Thumbprint,
    /// Program and version of the release.
    pub release: String,
    /// What they answered.
    pub answer: Answer,
    /// Since when.
    pub since: Timestamp,
    /// The entry that they signed, if any.
    pub index: Option<u64>,
}

/// A recipient's answer to the deletion request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    /// They confirmed the deletion.
    Confirmed,
    /// They declared that something remains.
    Remains,
    /// They have not confirmed.
    Outstanding,
}

/// What the service found when it checked a certificate, besides the erasures themselves.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct Findings {
    /// Whether the erasure has not come to its end. Recipients are determined only then.
    pub is_unfinished: bool,
    /// Listed files that their submission never had.
    pub never_held: Vec<(Uuid, Hash)>,
    /// Submissions of which erased content can still be read, as after a restore that is not complete.
    pub still_readable: Vec<Uuid>,
    /// Stored sources and other versions of erased files.
    pub related_files: usize,
    /// Portal drafts that have an edited copy.
    pub drafts_with_copies: usize,
    /// Portal drafts that could not be compared.
    pub drafts_not_compared: usize,
    /// Other submissions that have a copy.
    pub copies: usize,
    /// Those of them that are cleared for use.
    pub copies_cleared: usize,
    /// How often staff downloaded a file of the content.
    pub downloads: usize,
    /// How often it was exported in an audit pack.
    pub exports: usize,
    /// The models that recipients reported training on it, each with the release.
    pub trained_models: Vec<(String, String)>,
    /// The same for the models that the records do not rule out.
    pub possible_models: Vec<(String, String)>,
    /// The recipients of whom the records only do not rule out that they got the content, by their position in the list.
    pub possible_recipients: BTreeSet<usize>,
    /// The recipients whom the operator does not name.
    pub withheld_names: BTreeSet<Thumbprint>,
    /// What officers say each submission is.
    pub descriptions: std::collections::BTreeMap<Uuid, String>,
    /// How many evaluations recipients reported.
    pub evaluations: usize,
    /// How many judge models and experts they named as recipients.
    pub graders: usize,
    /// How many recipients downloaded a copy in another submission of the same program.
    pub recipients_of_copies: usize,
    /// The submissions that another case or a withdrawal erased.
    pub erased_elsewhere: BTreeSet<Uuid>,
    /// Whether a restore may have lost records of access.
    pub has_lost_records: bool,
    /// The submissions that stay in quarantine, if the case erased nothing.
    pub quarantined: Vec<Uuid>,
    /// The files that the case is about, for those of them that it does not list whole.
    pub quarantined_files: std::collections::BTreeMap<Uuid, Vec<Hash>>,
    /// The recipients who have no open deletion request, by their position in the certificate's list.
    pub not_asked: BTreeSet<usize>,
    /// The organization that runs the service.
    pub operator: Option<String>,
    /// The claimant, if the reader may know them.
    pub claimant: Option<String>,
    /// The organization that the notice is about, likewise.
    pub organization: Option<String>,
    /// How and when the case was decided.
    pub decision: Option<(attestry_proof::payload::case::CaseState, Timestamp)>,
}

impl Findings {
    fn described(&self, submission: Uuid) -> Cell {
        crate::response::described(
            submission,
            self.descriptions.get(&submission).map_or("", String::as_str),
        )
    }
}

impl Erasure {
    /// How many of the listed files this erasure destroyed.
    fn files_destroyed(&self) -> usize {
        let ErasureScope::Files(named) = &self.scope else { return 0 };
        named.len().min(usize::try_from(self.erased.keys_destroyed).unwrap_or(usize::MAX))
    }
}

impl Certificate {
    /// Typesets the certificate.
    ///
    /// # Errors
    /// See [`TypesetError`].
    pub fn to_pdf(&self) -> Result<Vec<u8>, TypesetError> {
        self.to_pdf_with(&Findings::default())
    }

    /// Typesets the certificate with what the service found.
    ///
    /// # Errors
    /// See [`TypesetError`].
    pub fn to_pdf_with(&self, found: &Findings) -> Result<Vec<u8>, TypesetError> {
        let is_incomplete = !found.never_held.is_empty() || !found.still_readable.is_empty();
        let (case, (size, root)) = (self.case, self.checkpoint);
        let name = format!("Certificate of {}", self.remedy());
        let mut document = Document::new(Imprint {
            title: format!("{name}, case {case}"),
            heading: format!("{name} · case {case}"),
            warning: match is_incomplete {
                true => Some("NOT ALL ERASED".to_owned()),
                false => self.is_shortened.then(|| "PARTIAL LIST".to_owned()),
            },
            position: [format!("Log {} · size {size}", self.origin), format!("Root {root}")],
            as_of: self.issued_at,
            id: format!("erasure {case} {}", Hash::of(&self.proof)),
        })?;
        document.title("TAKEDOWN CASE", &name, &self.ground);
        self.summary(&mut document, found);
        if self.erasures.is_empty() {
            outcome::quarantined(&mut document, found);
        } else {
            self.destroyed(&mut document, found);
        }
        self.approved(&mut document);
        self.copies(&mut document, found);
        exposure(&mut document, found);
        self.remains(&mut document, found);
        outcome::signature_block(&mut document, found.operator.as_deref());
        document.section("How to verify this certificate");
        document.paragraph(&format!(
            "The proof is the attached file *{PROOF}*; these pages summarize it. Get the log's \
             trust policy from a source that you trust, then run, offline: \
             *attestry verify certificate.pdf --trust log.policy --all*. Or open *verify.html* in a \
             browser and choose both files; the service offers that page for download."
        ));
        document.paragraph(
            "The proof contains the service's signed records of what was done, and the \
             officers' and recipients' signatures, each with its place in the log. What officers \
             and recipients wrote is withheld, because it may identify people. Their names, the \
             recipients' answers and the erasure or quarantine itself rest on the service's records.",
        );
        document.finish_with_proof(PROOF, self.proof.clone())
    }

    fn summary(&self, document: &mut Document, found: &Findings) {
        let erased = || self.erasures.iter().map(|erasure| &erasure.erased);
        let latest = |time: Option<Timestamp>| time.map(utc).unwrap_or_default();
        let (mut submissions, mut files, mut copies) = (0, 0, 0);
        for erasure in &self.erasures {
            match &erasure.scope {
                _ if found.still_readable.contains(&erasure.erased.subject.0) => {}
                ErasureScope::Everything => submissions += 1,
                ErasureScope::Files(_) if erasure.draft.is_some() => {
                    copies += erasure.files_destroyed()
                }
                ErasureScope::Files(_) => files += erasure.files_destroyed(),
            }
        }
        let mut what = match (submissions, files) {
            (0, 0) => "Nothing under this case".to_owned(),
            (_, 0) => counted(submissions, "submission"),
            (0, _) => counted(files, "file"),
            _ => format!("{} and {}", counted(submissions, "submission"), counted(files, "file")),
        };
        if copies > 0 {
            what = format!("{what}; {} in portal drafts", counted(copies, "further file"));
        }
        // One recipient may have downloaded many releases.
        let all = BTreeSet::from_iter(self.recipients.iter().map(|it| it.key));
        let open = self.recipients.iter().filter(|it| it.answer != Answer::Confirmed);
        let confirmed = all.len() - BTreeSet::from_iter(open.map(|it| it.key)).len();
        let recipients = match all.len() {
            _ if found.is_unfinished => "Not determined until the erasure is complete".to_owned(),
            0 => "No download of the listed submissions is on record".to_owned(),
            all => format!("{confirmed} of {all} confirmed deletion"),
        };
        let exposure = [
            (found.downloads, "download", " by staff"),
            (found.exports, "export", " in an audit pack"),
            (found.recipients_of_copies, "recipient", " of a copy in another submission"),
            (found.trained_models.len(), "model", " trained on it"),
            (found.possible_models.len(), "model", " possibly trained on it"),
            (found.evaluations, "evaluation", ""),
            (found.graders, "grader", " (model or expert) named by recipients"),
        ];
        let exposure = exposure.into_iter().filter(|(count, ..)| *count > 0);
        let exposure =
            Vec::from_iter(exposure.map(|(count, noun, rest)| counted(count, noun) + rest));
        let exposure =
            if exposure.is_empty() { "None on record".to_owned() } else { exposure.join("; ") };
        let exposure = if found.has_lost_records {
            exposure + "; a restore may have lost records"
        } else {
            exposure
        };
        let facts = [
            ("Case", self.case.to_string()),
            ("Claimant", found.claimant.clone().unwrap_or_default()),
            ("Organization", found.organization.clone().unwrap_or_default()),
            ("Outcome", self.outcome(found)),
            ("Erased", what),
            (
                if found.is_unfinished { "Last erasure" } else { "Completed" },
                latest(erased().map(|it| it.erased_at).max()),
            ),
            ("Backups expire", latest(erased().map(|it| it.beyond_backups_from).max())),
            ("Recipients", recipients),
            ("Other exposure", exposure),
            (
                "Issued",
                format!(
                    "{} by {}",
                    utc(self.issued_at),
                    crate::response::issuer(found.operator.as_deref(), &self.origin)
                ),
            ),
        ];
        let rows = facts
            .into_iter()
            .filter(|(_, value)| !value.is_empty())
            .map(|(label, value)| [Cell::strong(label), Cell::text(value)]);
        let columns = [25.0, 75.0].map(|share| Column { name: "", share });
        document.table(Table { summary: "Summary", columns, rows: rows.collect() });
        if self.is_shortened {
            document.paragraph(
                "*This certificate covers only part of the case,* which is very large or was \
                 reopened with another list. Ask a legal officer about the rest.",
            );
        }
    }

    fn destroyed(&self, document: &mut Document, found: &Findings) {
        const WHOLE: &str = "The whole submission: every version of its files, their names, its \
                             answers and any portal originals";
        document.section("What was destroyed");
        document.paragraph(
            "Unless a row says otherwise, the service destroyed the encryption keys of this content \
             and deleted the stored data.",
        );
        if self.erasures.iter().any(|it| matches!(it.scope, ErasureScope::Files(_))) {
            document.paragraph(
                "Small files are stored together. The encrypted bytes of a small file that is erased by \
                 itself remain, without its key, until the files that it was stored with are erased too.",
            );
        }
        let rows = self.erasures.iter().map(|erasure| {
            let Erasure { scope, erased, index, draft } = erasure;
            let what = match scope {
                _ if found.still_readable.contains(&erased.subject.0) => {
                    Cell::strong("Not destroyed: the content could still be read when this was issued")
                }
                ErasureScope::Everything if found.erased_elsewhere.contains(&erased.subject.0) => {
                    Cell::text(WHOLE).and_faint("Erased under another procedure, whose records are withheld")
                }
                ErasureScope::Everything => Cell::text(WHOLE),
                ErasureScope::Files(files) => {
                    let place =
                        draft.map(|id| format!(" in the portal draft {id}")).unwrap_or_default();
                    let destroyed = erasure.files_destroyed();
                    let cell = match files.len() - destroyed {
                        0 => Cell::text(counted(destroyed, "file") + &place),
                        _ => Cell::strong(format!(
                            "{destroyed} of {} listed{place}. The service did not hold the rest at that time",
                            counted(files.len(), "file")
                        )),
                    };
                    files.iter().fold(cell, |cell, file| {
                        let is_unknown = found.never_held.contains(&(erased.subject.0, file.0));
                        cell.and_digest(if is_unknown { "Never held" } else { "SHA-256" }, file.to_string())
                    })
                }
            };
            let when = Cell::text(utc(erased.erased_at)).and_faint(format!("Entry {index}"));
            [found.described(erased.subject.0), what, when]
        });
        let columns = columns([("Submission", 32.0), ("Destroyed", 41.0), ("When", 27.0)]);
        document.table(Table { summary: "The erasures", columns, rows: rows.collect() });
    }

    fn approved(&self, document: &mut Document) {
        document.section("Who approved it");
        let rows = self.approvals.iter().map(|approval| {
            let name = approval.name.as_deref().unwrap_or("Name not on record");
            [
                Cell::strong(if approval.is_decision {
                    "Decided"
                } else if self.erasures.is_empty() {
                    "Kept in quarantine"
                } else {
                    "Approved"
                }),
                Cell::text(name).and_digest("Key", approval.key.to_string()),
                Cell::text(utc(approval.at)).and_faint(format!("Entry {}", approval.index)),
            ]
        });
        let columns = columns([("Step", 16.0), ("Legal officer", 57.0), ("When", 27.0)]);
        document.table(Table { summary: "The legal officers", columns, rows: rows.collect() });
        let mut told = BTreeSet::new();
        for approval in self.approvals.iter().filter(|approval| told.insert(approval.key)) {
            let Some(appointment) = &approval.appointment else { continue };
            let name = approval
                .name
                .clone()
                .unwrap_or_else(|| format!("The holder of key {}", approval.key));
            document.paragraph(&format!("{name}: {}", appointment.sentence()));
        }
    }

    fn copies(&self, document: &mut Document, found: &Findings) {
        document.section("Recipients");
        document.paragraph(SCOPE);
        if found.recipients_of_copies > 0 {
            document.paragraph(&format!(
                "*{} downloaded a copy of this content in a submission that this case does not list.* This case does not \
                 ask them to delete that copy.",
                counted(found.recipients_of_copies, "recipient")
            ));
        }
        if found.is_unfinished {
            document.paragraph("*The erasure is not complete.* Once it is, everyone who downloaded the content is asked to delete it, and a new certificate lists them.");
        }
        if self.recipients.is_empty() && found.is_unfinished {
            return;
        }
        if self.recipients.is_empty() {
            return document
                .paragraph("No download of the listed submissions in a release is on record.");
        }
        document.paragraph(
            "Unless a row says otherwise, each recipient is asked to delete their copies. A confirmation is their signed \
             statement, not proof of deletion. Download this certificate again for later answers. A download is *only possible* \
             if the records do not rule it out, as when it was interrupted.",
        );
        let rows = self.recipients.iter().enumerate().map(|(position, recipient)| {
            let answer = Cell::strong(match recipient.answer {
                Answer::Confirmed => "Deletion confirmed",
                Answer::Remains => "Declared that copies or derived data remain",
                Answer::Outstanding if found.not_asked.contains(&position) => {
                    "Deletion is not requested at present"
                }
                Answer::Outstanding => "Not confirmed",
            });
            let who = if found.withheld_names.contains(&recipient.key) {
                Cell::text("Name withheld by the operator")
            } else {
                Cell::text(recipient.name.as_deref().unwrap_or("Name not available"))
                    .and_digest("Key", recipient.key.to_string())
            };
            let release = Cell::text(recipient.release.clone());
            let entry = recipient.index.map(|at| format!(", entry {at}")).unwrap_or_default();
            [
                who,
                if found.possible_recipients.contains(&position) {
                    release.and_faint("Only possible")
                } else {
                    release
                },
                answer.and_faint(format!("{}{entry}", utc(recipient.since))),
            ]
        });
        let columns = columns([("Recipient", 44.0), ("Release", 20.0), ("Answer", 36.0)]);
        document.table(Table { summary: "The recipients", columns, rows: rows.collect() });
    }

    fn remains(&self, document: &mut Document, found: &Findings) {
        document.section("What remains");
        let mut items = vec![
            "*Backups* of the encryption keys could restore the content until they expire, on the \
             date in the summary. The operator must delete them by then; the service cannot check \
             that.",
            "*Log entries* cannot be removed. They hold IDs, hashes, signatures and times, but no \
             content.",
            "*The case record*, including the notice and its attachments, and the records of \
             reviews and access are kept for legal officers and auditors.",
            "*Keyed hashes* of erased content may be kept to recognize it if it is submitted again.",
            "*Copies outside this service*, such as the contractor's own and those exported for \
             review or legal purposes, are not covered.",
        ];
        if self.erasures.is_empty() {
            items = outcome::QUARANTINE_REMAINS.into();
        }
        if self.erasures.iter().any(|erasure| erasure.scope != ErasureScope::Everything) {
            items.push(
                "*Where single files were erased*, the rest of the submission remains, with the \
                 names, sizes and hashes of those files and masked excerpts in scan reports.",
            );
        }
        let others = format!(
            "*{}* listed in this case had not been erased under it when this was issued.",
            counted(self.not_erased, "submission")
        );
        if self.not_erased > 0 {
            items.push(&others);
        }
        let drafts = format!(
            "*{}* still had a copy when this was issued. Its erasure is ordered, and only legal \
             officers can read it until then.",
            counted(self.drafts_not_erased, "portal draft")
        );
        if self.drafts_not_erased > 0 {
            items.push(&drafts);
        }
        let related = format!(
            "*{}* of the same submissions remained that are sources, copies or other versions of the erased \
             files. The case does not list them.",
            counted(found.related_files, "further file")
        );
        items.extend((found.related_files > 0).then_some(related.as_str()));
        let copies = format!(
            "*{}* outside this case, in the same programs, had a copy of the content, or of part of it, and {} cleared for \
             use when this was issued. Erasing such a copy takes another decision.",
            counted(found.copies, "submission"),
            match found.copies_cleared {
                0 => "none was".to_owned(),
                1 => "one was".to_owned(),
                many => format!("{many} were"),
            }
        );
        items.extend((found.copies > 0).then_some(copies.as_str()));
        let edited = format!(
            "*{}* had a copy of the erased text in another form. Erasing a draft takes another decision.",
            counted(found.drafts_with_copies, "portal draft")
        );
        items.extend((found.drafts_with_copies > 0).then_some(edited.as_str()));
        let unread = format!(
            "*{}* could not be checked for edited copies when this was issued.",
            counted(found.drafts_not_compared, "portal draft")
        );
        items.extend((found.drafts_not_compared > 0).then_some(unread.as_str()));
        document.steps(&items);
    }
}

/// What left the service besides releases, and what was made from them.
fn exposure(document: &mut Document, found: &Findings) {
    let has_left = found.downloads + found.exports > 0;
    if !has_left
        && found.trained_models.is_empty()
        && found.possible_models.is_empty()
        && !found.has_lost_records
    {
        return;
    }
    document.section("Other exposure");
    if has_left {
        document.paragraph(&format!(
            "While the service had the content, the log recorded {} of these files by the program's staff, and {} of \
             their submissions in an audit pack with native files. The service cannot erase such copies. These counts cover the \
             submissions listed here. Each submission in a pack is one export, even if the download was interrupted.",
            counted(found.downloads, "download"),
            counted(found.exports, "export"),
        ));
    }
    if found.has_lost_records {
        document.paragraph(
            "*The log was restored from a backup,* and the entries made after that backup were lost. \
             Releases, uses and staff downloads of that time may be missing here.",
        );
    }
    let possible = "Recipients reported training these models on a release that had the content. The records do not show whether they had the content itself.";
    for (models, sentence) in [
        (
            &found.trained_models,
            "Recipients reported training these models on the content. No confirmation of deletion shows that a model was deleted or retrained.",
        ),
        (&found.possible_models, possible),
    ] {
        if models.is_empty() {
            continue;
        }
        document.paragraph(sentence);
        let row = |(model, release): &(String, String)| {
            [Cell::text(model.clone()), Cell::text(release.clone())]
        };
        let columns =
            [("Model", 64.0), ("Release", 36.0)].map(|(name, share)| Column { name, share });
        let rows = models.iter().map(row).collect();
        document.table(Table { summary: "The models", columns, rows });
    }
}

fn columns(named: [(&'static str, f32); 3]) -> [Column; 3] {
    named.map(|(name, share)| Column { name, share })
}

fn counted(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}
