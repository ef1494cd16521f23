//! The data card of a release: what is in it, counted, for whoever opens its directory first.

use std::{
    collections::{BTreeMap, HashMap, HashSet},
    fmt::Write as _,
};

use attestry_proof::{
    cose::{SignedStatement, Subject},
    payload::{
        Payload,
        effort::{Effort, OnTheJob},
        release::Release,
        status::SubmissionStatus,
        withdrawal::Purpose,
    },
    release::{Facts, FactsAttachments, MemberOpenings},
};
use uuid::Uuid;

use super::provenance::Origins;

/// Hours that bound the groups of efforts.
#[doc(hidden)]
pub const HOURS: [u64; 5] = [1, 4, 8, 16, 40];

/// What is in a release.
#[derive(Clone, Debug, Default)]
pub struct Card {
    /// What the statement says.
    pub release: Option<Release>,
    /// Submissions that are there.
    pub submissions: u64,
    /// Files of them.
    pub files: u64,
    /// Bytes of these.
    pub bytes: u64,
    /// Files by kind: number and bytes.
    pub kinds: BTreeMap<&'static str, (u64, u64)>,
    /// Where and when the work was done.
    pub origins: Origins,
    /// How many tasks permit each purpose.
    #[doc(hidden)]
    pub permitted: BTreeMap<Purpose, u64>,
    /// Members that must not be used, with their status.
    #[doc(hidden)]
    pub unavailable: Vec<(Uuid, SubmissionStatus)>,
    /// Effort by submission, as its contractor stated it last.
    efforts: HashMap<Uuid, (String, u64)>,
    /// Submissions with a fact that only the service signed.
    vouched: HashSet<Uuid>,
    /// Whether each submission was done on the job, as its contractor stated it last.
    on_the_job: HashMap<Uuid, OnTheJob>,
}

/// What a release does not say about its submissions.
pub(crate) const UNKNOWN: &str = "Unknown: a release does not say how its files were redacted or reviewed, or whether they contain \
    personal data, third-party content or the output of a generative model. `attestry summary` gives totals of what contractors \
    declared.";

impl Card {
    /// Counts a submission and its files.
    pub fn add_files(&mut self, openings: &MemberOpenings) {
        self.submissions += 1;
        for file in openings.request.files().iter().chain(openings.deliverable.files()) {
            let (files, bytes) = self.kinds.entry(kind_of(&file.media_type).1).or_default();
            (*files, *bytes) = (*files + 1, *bytes + file.size);
            (self.files, self.bytes) = (self.files + 1, self.bytes + file.size);
            if !self.origins.formats.contains(&file.media_type) {
                self.origins.formats.insert(file.media_type.clone());
            }
        }
    }

    /// Counts what a statement says, if it says anything that is counted.
    pub fn add_statement(&mut self, bytes: &[u8]) {
        let Ok((statement, attachments)) = SignedStatement::parse(bytes) else { return };
        let header = statement.header();
        let payload = attachments.payload.as_deref();
        let payload = payload.map(|bytes| Payload::read(bytes, header.content_type.is_sealed()));
        match (payload, header.subject) {
            (Some(Ok(ref payload @ Payload::Effort(ref said))), Subject::Submission(id)) => {
                let Effort { occupation, minutes, on_the_job, .. } = said.body();
                self.on_the_job.insert(id, *on_the_job);
                let occupation = format!("{} {}", occupation.code, occupation.title);
                self.efforts.insert(id, (occupation, u64::from(*minutes)));
                self.origins.places.insert(said.envelope().signer.jurisdiction.to_string());
                if payload.is_answered("body.period") {
                    self.origins.add_period(said.body().period);
                }
            }
            (Some(Ok(Payload::Release(said))), _) => {
                self.release = Some(said.body().clone());
                self.origins.log = header.audience.clone();
            }
            (None, Subject::Submission(id)) => self.add_facts(id, bytes),
            _ => {}
        }
    }

    fn add_facts(&mut self, submission: Uuid, statement: &[u8]) {
        let Ok(FactsAttachments { facts: Some(signed), joint }) = FactsAttachments::of(statement)
        else {
            return;
        };
        if signed.by_contractor.is_none() && joint.is_none() {
            self.vouched.insert(submission);
        }
        if let Facts::Effort { occupation, minutes, on_the_job, .. } = signed.facts {
            self.on_the_job.insert(submission, on_the_job);
            let occupation = format!("{occupation} {}", occupation.major_group());
            self.efforts.insert(submission, (occupation, u64::from(minutes)));
        }
    }

    /// Code of the occupation and minutes of a submission, as its contractor stated them last.
    #[must_use]
    pub fn effort_of(&self, submission: Uuid) -> Option<(&str, u32)> {
        let (occupation, minutes) = self.efforts.get(&submission)?;
        // A code has no spaces, a title follows it.
        let code = occupation.split(' ').next().unwrap_or_default();
        Some((code, u32::try_from(*minutes).unwrap_or(u32::MAX)))
    }

    /// Submissions and minutes by occupation.
    #[must_use]
    pub fn occupations(&self) -> BTreeMap<&str, (u64, u64)> {
        let mut occupations: BTreeMap<&str, (u64, u64)> = BTreeMap::new();
        for (occupation, minutes) in self.efforts.values() {
            let (submissions, total) = occupations.entry(occupation).or_default();
            (*submissions, *total) = (*submissions + 1, *total + minutes);
        }
        occupations
    }

    /// What this copy is, in a sentence.
    pub(crate) fn description(&self, release: &Release) -> String {
        let Release { count, program, purpose, .. } = release;
        format!(
            "Submissions in this copy: {} of {count}, each a task request with a deliverable. Occupations: {}. Released by the \
             program {program} for {purpose}.",
            self.submissions,
            self.occupations().len()
        )
    }

    /// What the contractors signed about the origin of the work.
    pub(crate) fn collection(&self) -> String {
        let signed = |answer| self.on_the_job.values().filter(|it| **it == answer).count() as u64;
        let (yes, no) = (signed(OnTheJob::Yes), signed(OnTheJob::No));
        format!(
            "Contractors submitted the work, and declared whether it was done on the job. Submissions that were: {yes}. \
             Submissions that were not: {no}. Without a declaration: {}.",
            self.submissions.saturating_sub(yes + no)
        )
    }

    /// The page, in Markdown.
    #[must_use]
    pub fn to_markdown(&self) -> String {
        let mut page = String::new();
        let Some(release) = &self.release else { return page };
        let Release { program, name, version, purpose, count, judged_at, created_at, .. } = release;
        let _ = write!(
            page,
            "# {name}\n\n\
             Release {version} of the program {program}, for {purpose}. Created {created_at}.\n\n\
             | | |\n| --- | ---: |\n\
             | submissions released | {count} |\n\
             | submissions in this copy | {} |\n\
             | of these, with consent, occupation and effort that only the service vouches for | {} |\n\
             | files | {} |\n\
             | bytes | {} |\n",
            self.submissions,
            self.vouched.len(),
            self.files,
            self.bytes
        );
        let _ = write!(page, "\n## Origin\n\n{}\n\n{UNKNOWN}\n", self.collection());
        self.write_purposes(&mut page, *purpose);
        page.push_str(
            "\n## Occupations\n\n| occupation | submissions | hours |\n| --- | ---: | ---: |\n",
        );
        for (occupation, (submissions, minutes)) in self.occupations() {
            let hours = minutes / 60;
            let _ = writeln!(page, "| {} | {submissions} | {hours} |", cell(occupation));
        }
        page.push_str("\n## Effort\n\n| hours | submissions |\n| --- | ---: |\n");
        for (hours, submissions) in self.effort_groups() {
            let _ = writeln!(page, "| {hours} | {submissions} |");
        }
        page.push_str("\n## Files\n\n| type | files | bytes |\n| --- | ---: | ---: |\n");
        for (kind, (files, bytes)) in &self.kinds {
            let _ = writeln!(page, "| {kind} | {files} | {bytes} |");
        }
        let _ = write!(
            page,
            "\n## Contents\n\n\
             - `submissions/<id>/request/`: the task request; `submissions/<id>/deliverable/`: the deliverable\n\
             - `members.jsonl`: every submission in the release; `openings.jsonl`: the files of the submissions in this copy\n\
             - `attestations.cose`: contractors' signed envelopes with consent, occupation and effort; `statements/` and `checkpoint`: the release in the log\n\
             - `tasks.jsonl`: each usable task with its prompt, reference files, rubric and deliverable: `datasets.load_dataset(\".\")`\n\
             - `croissant.json`, `files.jsonl`: the same tasks and their files for Croissant tools\n\
             - `SHA256SUMS`: for `sha256sum -c`, which detects corruption but not forgery\n\n\
             ## Before you use it\n\n\
             Every submission was cleared for {purpose} at log size {judged_at}. Verify offline that this \
             copy matches the release, without trusting its sender:\n\n\
             \x20   attestry-verify . --trust log.policy\n\n\
             Submissions can be suspended or recalled: export the release again before each use. Stop using \
             suspended submissions and preserve them; delete recalled submissions (`attestry purge`). An attestation proves \
             what a contractor signed, not that it is true. The figures above come from the files and the attestations; \
             this card itself is not signed.\n"
        );
        page
    }

    fn write_purposes(&self, page: &mut String, purpose: Purpose) {
        let _ = write!(
            page,
            "\n## Permitted purposes\n\n\
             This release is for {purpose} only. Do not publish or pass on a task unless its \
             `permitted_purposes` include redistribution.\n\n\
             | purpose | tasks with consent |\n| --- | ---: |\n"
        );
        for purpose in Purpose::ALL {
            let _ = writeln!(page, "| {purpose} | {} |", self.permitted.get(purpose).unwrap_or(&0));
        }
        if !self.unavailable.is_empty() {
            page.push_str(
                "\n## Suspended or recalled\n\nThese submissions must not be used, and are not in \
                 `tasks.jsonl`. One whose last status is `cleared` is cleared for other purposes or other files, or was cleared again after your last export.\n\n| submission | last status |\n| --- | --- |\n",
            );
        }
        for (submission, status) in &self.unavailable {
            let _ = writeln!(page, "| {submission} | {status} |");
        }
    }

    fn effort_groups(&self) -> Vec<(String, usize)> {
        let mut bounds = vec![0];
        bounds.extend(HOURS);
        let groups = bounds.iter().enumerate().map(|(at, from)| {
            let until = bounds.get(at + 1);
            let name = match until {
                Some(until) => format!("{from} to {until}"),
                None => format!("{from} or more"),
            };
            let is_in = |(_, minutes): &&(String, u64)| {
                minutes / 60 >= *from && until.is_none_or(|until| minutes / 60 < *until)
            };
            (name, self.efforts.values().filter(is_in).count())
        });
        groups.filter(|(_, submissions)| *submissions > 0).collect()
    }
}

/// Text in a cell of a Markdown table.
pub(crate) fn cell(text: &str) -> String {
    text.chars()
        .flat_map(|letter| match letter {
            '|' | '\\' | '<' | '[' | '`' | '*' | '_' => vec!['\\', letter],
            _ => vec![letter],
        })
        .collect()
}

/// Kinds of files: the word that selects them, and what people call them.
pub const KINDS: [(&str, &str); 9] = [
    ("pdf", "PDF"),
    ("document", "document"),
    ("spreadsheet", "spreadsheet"),
    ("presentation", "presentation"),
    ("archive", "archive"),
    ("text", "text and code"),
    ("picture", "image"),
    ("sound", "audio and video"),
    ("other", "other"),
];

/// The kind of a file of this media type, as [`KINDS`] has it.
#[must_use]
pub fn kind_of(media_type: &str) -> (&'static str, &'static str) {
    let [pdf, document, spreadsheet, presentation, archive, text, picture, sound, other] = KINDS;
    let (family, name) = media_type.split_once('/').unwrap_or((media_type, ""));
    let has = |words: &[&str]| words.iter().any(|word| name.contains(word));
    match family {
        "application" if name == "pdf" => pdf,
        "application" if has(&["wordprocessing", "msword", "opendocument.text", "rtf"]) => document,
        "application" if has(&["spreadsheet", "ms-excel"]) => spreadsheet,
        "application" if has(&["presentation", "powerpoint"]) => presentation,
        "application" if has(&["zip", "tar", "7z", "gzip", "compressed"]) => archive,
        "application" if has(&["json", "xml", "javascript", "toml", "yaml", "x-sh"]) => text,
        "text" if name == "csv" => spreadsheet,
        "text" => text,
        "image" => picture,
        "audio" | "video" => sound,
        _ => other,
    }
}

#[cfg(test)]
mod tests {
    use attestry_proof::{
        hash::Hash,
        manifest::{FileRecord, Manifest, Role},
    };

    use super::*;

    fn openings(names: &[(&str, &str)]) -> MemberOpenings {
        let files = names.iter().enumerate().map(|(number, (path, media_type))| FileRecord {
            path: (*path).to_owned(),
            size: 10,
            media_type: (*media_type).to_owned(),
            sha256: Hash::of(path.as_bytes()),
            salt: [number as u8; 32],
        });
        let files: Vec<FileRecord> = files.collect();
        let manifest = |role| Manifest::new(role, files.clone()).unwrap();
        let (request, deliverable) = (manifest(Role::Request), manifest(Role::Deliverable));
        MemberOpenings { submission: Uuid::nil(), request, deliverable }
    }

    #[test]
    fn files_are_counted_by_what_people_call_them() {
        let mut card = Card::default();
        card.add_files(&openings(&[
            ("a.pdf", "application/pdf"),
            ("b.xlsx", "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"),
            ("c.csv", "text/csv"),
            ("d", "application/octet-stream"),
        ]));
        assert_eq!((card.submissions, card.files, card.bytes), (1, 8, 80));
        let kinds: Vec<_> = card.kinds.into_iter().collect();
        assert_eq!(kinds, [("PDF", (2, 20)), ("other", (2, 20)), ("spreadsheet", (4, 40))]);
    }

    #[test]
    fn efforts_are_grouped_without_loss_and_titles_make_no_markup() {
        let mut card = Card::default();
        for (id, hours) in [0, 1, 3, 8, 39, 40, 900].into_iter().enumerate() {
            let title = "13-2051.00 A | B".to_owned();
            card.efforts.insert(Uuid::from_u128(id as u128), (title, hours * 60));
        }
        let groups = card.effort_groups();
        assert_eq!(groups.iter().map(|(_, submissions)| submissions).sum::<usize>(), 7);
        assert_eq!(groups.last(), Some(&("40 or more".to_owned(), 2)));
        assert_eq!(card.occupations()["13-2051.00 A | B"], (7, 991 * 60));
        assert_eq!(cell("A | B"), "A \\| B");
    }
}
