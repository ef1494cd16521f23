//! The steps before signing. They are separate so that an interactive client can ask its questions between them.

use attestry_client::{Client, failure::Failure};
use attestry_drafting::interview::{
    declare::ScanFacts, earlier::Newest, questions::Interview, replies::Checked,
    report::SearchReport,
};
use attestry_platform::{
    entropy::{OsEntropy, random_bytes},
    keys::Signer as _,
};
use attestry_policy::clauses::ClauseCatalogue;
use attestry_scrub::{RuleSet, Scanner, task::Task};

use super::{
    Submission,
    draft::{self, Draft, Prepared},
    files::LocalFile,
    findings::{self, CheckedScan},
    history::newest_about,
    request,
    resume::Resumed,
};
use crate::{
    Error, Event, Progress,
    answers::Answers,
    scan::{files::is_plan, record::CopyRecord, setup::fetch_rules},
    selection::LeftOut,
    signing::preview::{Preview, catalogue},
};

/// A submission whose files are selected, with the service's clause texts and scanner rules.
pub struct Preparation<'a> {
    pub(super) client: &'a Client,
    pub(super) submission: &'a Submission,
    pub(super) progress: &'a Progress,
    pub(super) answers: Option<Answers>,
    pub(super) rules: RuleSet,
    pub(super) copies: CopyRecord,
    task: Task,
    leaks: Vec<String>,
    /// The amended submission's file lists that the selected files may equal.
    pub(super) earlier_lists: Vec<attestry_proof::manifest::Manifest>,
    /// The statements that an amendment supersedes.
    pub amends: Option<Newest>,
    /// The answer about the end client, if there is one.
    pub end_client: Option<attestry_proof::record::EndClient>,
    /// The clause texts in force.
    pub catalogue: ClauseCatalogue,
    /// The files of the request and of the deliverable.
    pub files: [Vec<LocalFile>; 2],
    /// The files that were left out.
    pub left_out: LeftOut,
}

impl<'a> Preparation<'a> {
    /// Selects the files. Without `answers`, the statements come from an interview.
    pub async fn begin(
        client: &'a Client,
        submission: &'a Submission,
        answers: Option<&Answers>,
        progress: &'a Progress,
    ) -> Result<Self, Error> {
        let amends = match submission.amend {
            Some(id) => Some(newest_about(client, id).await?),
            None => None,
        };
        let (catalogue, rules) = (catalogue(client).await?, fetch_rules(client).await?);
        let mut left_out = LeftOut::default();
        let mut files = request::select_files(submission, answers.is_none(), &mut left_out)?;
        submission.selection.report(&left_out, progress);
        let all = || files.iter().flatten().take_while(|_| progress.check().is_ok());
        if let Some(plan) = all().find(|file| is_plan(&file.path)) {
            return Err(Failure::usage(format!(
                "{} is an anonymization plan, which holds the original values; move it out of \
                 the submission",
                plan.path.display()
            ))
            .into());
        }
        let copies = CopyRecord::of_files(all().map(|file| (file.path.as_path(), file.size)));
        if let Some(row) = copies
            .open
            .iter()
            .find(|row| row.group() == Some(attestry_scrub::anonymize::Group::Unapplied))
        {
            return Err(Failure::usage(format!(
                "a copy still has {:?}, although its plan was to remove that; decide about it again in the plan, and run \
                 `attestry scrub` again",
                row.value
            ))
            .into());
        }
        let answers = answers.map(|it| it.clone().with_removals(&copies.done.removed));
        progress.check()?;
        let scanner = Scanner::new(rules.clone());
        let task = request::complete(submission, &scanner, &mut files[0])?;
        let leaks = super::leaks::find(&scanner, &files);
        let earlier_lists = match submission.amend {
            Some(id) => super::unchanged::lists_like(client, id, &files).await?,
            None => Vec::new(),
        };
        Ok(Self {
            end_client: answers.as_ref().and_then(Answers::end_client).cloned(),
            task,
            leaks,
            earlier_lists,
            client,
            submission,
            progress,
            answers,
            rules,
            copies,
            amends,
            catalogue,
            files,
            left_out,
        })
    }

    /// What an earlier run signed in the same directory, if it equals this run. `None` if this run has to sign.
    pub async fn resume(&self) -> Result<Option<Prepared>, Error> {
        let issuer = self.client.signer()?.public_key().thumbprint();
        let Some((mut signed, manifests)) =
            Prepared::read(&self.submission.out, issuer, self.client.origin())?
        else {
            self.client.require_clock()?;
            return Ok(None);
        };
        let sides = draft::hash_sides(&self.files, self.progress)?;
        let resumed = Resumed::read(self.client, self, &signed).await?;
        resumed.require_unchanged(&manifests, &sides)?;
        resumed.require_current()?;
        // An interview also scanned for the name of the employer or client.
        let party = resumed.party().filter(|_| self.answers.is_none());
        resumed.require_accepted(&self.scan(party.as_deref())?.accepted)?;
        if super::end_client::is_changed(self, signed.id).await? {
            resumed.refuse(&["the answer end_client differs".to_owned()])?;
        }
        self.progress.emit(Event::Resumed(signed.id));
        signed.sources.extend(sides.into_iter().flat_map(|side| side.sources));
        Ok(Some(signed))
    }

    /// Scans the files, also for the name of the employer or client. Each blocking finding must be accepted.
    pub fn scan(&self, party: Option<&str>) -> Result<CheckedScan, Error> {
        findings::scan_and_check(self, party)
    }

    /// Resumes, or scans and signs the statements of the answers file.
    pub async fn sign_answers(
        &self,
        approve: impl FnOnce(&Preview<'_>) -> Result<(), Failure>,
    ) -> Result<Prepared, Error> {
        if let Some(signed) = self.resume().await? {
            return Ok(signed);
        }
        let answers =
            self.answers.as_ref().ok_or_else(|| Failure::usage("no answers were given"))?;
        let draft = Draft::new(self, &self.scan(None)?, |context, sides| {
            answers.statements(context, sides, salt)
        })?;
        super::parties::warn_of_named(self, &draft.payloads);
        self.sign(draft, approve).await
    }

    /// Builds the statements from the replies to an interview.
    pub fn draft_replies(
        &self,
        scan: &CheckedScan,
        interview: &Interview,
        replies: &Checked,
    ) -> Result<Draft, Error> {
        let report = SearchReport::parse(scan.report()).map_err(Failure::usage)?;
        let facts = ScanFacts {
            removed: self.copies.done.removed.clone(),
            channels: report.channels(&Vec::from_iter(self.copies.done.cleaned.iter().copied())),
        };
        Ok(Draft::new(self, scan, |context, sides| {
            interview.statements((replies, &facts), context, sides, salt)
        })?)
    }

    /// Signs a draft that has no banned file and that `approve` accepts, and saves it.
    pub async fn sign(
        &self,
        draft: Draft,
        approve: impl FnOnce(&Preview<'_>) -> Result<(), Failure>,
    ) -> Result<Prepared, Error> {
        let (client, out) = (self.client, &self.submission.out);
        self.refuse_excluded(&super::parties::names(self, &draft.payloads)).await?;
        draft.refuse_banned(client).await?;
        let mut preview =
            Preview::new(&draft.payloads, &self.catalogue)?.in_program_of(client).await;
        preview.task = Some(&self.task);
        preview.end_client = self.end_client.as_ref();
        request::report(&self.task, self.progress);
        self.leaks
            .iter()
            .for_each(|path| self.progress.warn(&crate::Warning::DeliverableExposed(path.clone())));
        if self.copies.recognized {
            self.progress.warn(&crate::Warning::Recognized);
        }
        if self.copies.undecided > 0 {
            self.progress.warn(&crate::Warning::Undecided(self.copies.undecided));
        }
        approve(&preview)?;
        self.progress.check()?;
        preview.keep_texts(out)?;
        super::end_client::keep(out, self.end_client.as_ref())?;
        Ok(draft.sign(client.signer()?, client.origin(), out)?)
    }
}

fn salt() -> [u8; 32] {
    random_bytes(&OsEntropy)
}
