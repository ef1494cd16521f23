//! What an erasure means for other submissions: the erased files are banned from new ones, and those that have them
//! already are flagged. A legal officer can lift a ban.

use std::collections::{BTreeSet, HashMap};

use attestry_proof::{
    hash::Hash,
    manifest::Role,
    payload::{
        case::CaseChannel,
        fields::{Digest, KeyId, SubmissionId},
        flags::Flag,
    },
    size::LeafIndex,
};
use attestry_store::{
    clearance::duplicates::{FlaggedFile, TextBan},
    legal::{ConcernedSubmission, ErasureRecord},
    sets::regroup,
};
use uuid::Uuid;

use super::{
    Contents, DISTINCTIVE_BYTES_MIN,
    similar::{Examined, Reach},
};
use crate::{
    ServiceError,
    clearance::ClearanceService,
    intake::common::is_common,
    kernel::safeguards::{Safeguard, record},
};

/// Fingerprints in one record of the journal.
const FILES_PER_RECORD: usize = 5_000;
/// A file of a task request is a template if this many other people have submitted it. Fewer may be colleagues.
const TEMPLATE_USERS_MIN: usize = 5;
/// Submissions that are looked at to count them.
const TEMPLATE_SAMPLE: u32 = 200;

/// A submission outside a case that has content which the case is about.
#[derive(Clone, Debug)]
#[doc(hidden)]
pub struct CaseDuplicate {
    /// The submission in the case.
    pub of: Uuid,
    /// The one outside it.
    pub submission: Uuid,
    /// Its program.
    pub program: String,
    /// How many files they share.
    pub files: usize,
    /// Whether it is cleared for any purpose.
    pub is_cleared: bool,
}

/// What an erasure is about.
struct Erased<'a> {
    contents: &'a Contents,
    bannable: &'a [Hash],
    examined: &'a [Examined],
}

/// What has to be written before an order is carried out.
#[derive(Default)]
pub(crate) struct Consequences {
    /// The files to ban.
    pub fingerprints: Vec<Hash>,
    pub texts: Vec<TextBan>,
    /// Their copies in other submissions.
    pub flags: Vec<FlaggedFile>,
    pub records: Vec<Safeguard>,
    /// Whether the search was made without the file lists, and may have missed copies.
    pub is_partial: bool,
}

impl ClearanceService {
    /// Finds what to ban and to flag. The order must not have been carried out: the files are read to tell which count.
    /// The orders of one round share `indexed`, so that the index is completed once.
    pub(crate) async fn consequences_of(
        &self,
        order: &ErasureRecord,
        is_objection: bool,
        indexed: &tokio::sync::OnceCell<()>,
    ) -> Result<Consequences, ServiceError> {
        let (bannable, known) = if is_objection {
            self.bannable_and_contents(&order.target).await?
        } else {
            (Vec::new(), None)
        };
        let fingerprints = self.intake.file_fingerprints(&bannable).await?;

        regroup().await;
        let reach = Reach::of_erasure(is_objection);
        let (contents, files) =
            self.files_to_compare((&order.target, &bannable), known, reach).await?;
        let id = order.target.submission;
        if !files.is_empty() {
            // A copy that is indexed later would stay cleared.
            indexed.get_or_try_init(|| self.intake.complete_texts()).await?;
        }
        regroup().await;
        let examined = self.examine((id, &contents), &files, reach).await?;
        let banned = examined.iter().filter(|it| bannable.binary_search(&it.file).is_ok());
        let banned: Vec<_> = banned.map(|it| (it.file, &it.text)).collect();
        let texts = self.intake.text_bans(id, &banned).await?;
        regroup().await;
        let (other, since) = (Some(id), LeafIndex(order.ordered.0 + 1));
        let erased = Erased { contents: &contents, bannable: &bannable, examined: &examined };
        let copies = self.copies_of(&order.target, is_objection, erased).await?.into_iter();
        let flag = Flag::ErasedContent;
        let flagged = |(submission, sha256)| FlaggedFile { submission, sha256, flag, other, since };
        let flags: Vec<FlaggedFile> = copies.map(flagged).collect();
        let holders = BTreeSet::from_iter(flags.iter().map(|it| it.submission));
        let records = self
            .ban_records((order.case, id, None), &fingerprints, texts.clone(), &holders)
            .await?;
        Ok(Consequences { fingerprints, texts, flags, records, is_partial: contents.is_damaged })
    }

    /// The journal records that recognize banned or claimed files, because a restore may lose the files themselves.
    pub(super) async fn ban_records(
        &self,
        (case, submission, claim): (Uuid, Uuid, Option<String>),
        fingerprints: &[Hash],
        texts: Vec<TextBan>,
        copies: &BTreeSet<Uuid>,
    ) -> Result<Vec<Safeguard>, ServiceError> {
        if fingerprints.is_empty() {
            return Ok(Vec::new());
        }
        let owner = self.kernel.ledger.submission(submission).await?.map(|it| KeyId(it.owner));
        let mut texts =
            Vec::from_iter(texts.into_iter().map(|it| (Digest(it.fingerprint), it.marks)));
        let copy_owners = self.kernel.owners_of(&Vec::from_iter(copies.iter().copied())).await?;
        let copy_owners = Vec::from_iter(BTreeSet::from_iter(copy_owners).into_iter().map(KeyId));
        let mut copies = Vec::from_iter(copies.iter().copied().map(SubmissionId));
        Ok(Vec::from_iter(fingerprints.chunks(FILES_PER_RECORD).map(|files| {
            Safeguard::Banned(record::Banned {
                case: SubmissionId(case),
                submission: SubmissionId(submission),
                owner,
                claim: claim.clone(),
                files: files.iter().copied().map(Digest).collect(),
                texts: std::mem::take(&mut texts),
                copies: std::mem::take(&mut copies),
                copy_owners: copy_owners.clone(),
                erasure: None,
            })
        })))
    }

    /// Whether a third party objects, rather than the contractor withdrawing or a retention period ending.
    pub(crate) async fn is_objection(&self, case: Uuid) -> Result<bool, ServiceError> {
        let channel = self.kernel.ledger.legal().case(case).await?.map(|case| case.channel);
        Ok(!matches!(channel, Some(CaseChannel::Withdrawal | CaseChannel::Retention)))
    }

    /// The files that a case names; of a whole submission, all but the common ones and templates in the task request.
    pub(crate) async fn bannable(
        &self,
        target: &ConcernedSubmission,
    ) -> Result<Vec<Hash>, ServiceError> {
        Ok(self.bannable_and_contents(target).await?.0)
    }

    /// Also returns the submission's contents, if the lists that were read can only be its current ones.
    async fn bannable_and_contents(
        &self,
        target: &ConcernedSubmission,
    ) -> Result<(Vec<Hash>, Option<Contents>), ServiceError> {
        let (submission, mut contents, mut sizes) = (target.submission, None, HashMap::new());
        let mut files: BTreeSet<Hash> = match &target.files {
            Some(files) => files.iter().copied().collect(),
            None if self.is_destroyed(submission).await? => BTreeSet::new(),
            None => {
                let mut files =
                    BTreeSet::from_iter(self.kernel.vault.content_of(submission).await?.0);
                let mut request = BTreeSet::new();
                regroup().await;
                sizes = self.kernel.vault.known_sizes(submission).await?;
                let is_complete = self
                    .kernel
                    .ledger
                    .submission(submission)
                    .await?
                    .is_some_and(|it| it.attested.is_complete());
                let lists = self.kernel.ledger.manifests_of(submission).await?;
                contents = (is_complete
                    && matches!(&lists[..], [one, other] if one.role != other.role))
                .then(Contents::default);
                // An upload that no attested list has, such as that of a refused amendment, was never part of the work.
                let mut attested = is_complete.then(BTreeSet::new);
                for stored in lists {
                    let list = match self.list_if_stored(submission, stored.openings).await {
                        Err(error) if error.is_damage() => {
                            let known =
                                Box::pin(self.contents_without_lists(submission, &error)).await?;
                            files.retain(|file| known.work.contains_key(file));
                            (contents, attested) = (Some(known), None);
                            break;
                        }
                        list => list?,
                    };
                    let Some(list) = list else {
                        attested = None;
                        continue;
                    };
                    attested
                        .iter_mut()
                        .for_each(|it| it.extend(list.files().iter().map(|file| file.sha256)));
                    contents.iter_mut().for_each(|it| it.add(&list));
                    for file in list.files() {
                        if is_common(&file.path) {
                            files.remove(&file.sha256);
                        } else if list.role() == Role::Request && file.size >= DISTINCTIVE_BYTES_MIN
                        {
                            request.insert(file.sha256);
                        }
                    }
                }
                files.retain(|file| attested.as_ref().is_none_or(|it| it.contains(file)));
                regroup().await;
                for file in request {
                    if self.is_template(submission, file).await? {
                        files.remove(&file);
                    }
                }
                files
            }
        };
        for file in files.clone() {
            let size = match sizes.get(&file) {
                Some(size) => Some(*size),
                None => self.kernel.vault.file_record(submission, file).await?.map(|it| it.size),
            };
            if size.is_none_or(|size| size < DISTINCTIVE_BYTES_MIN) {
                files.remove(&file);
            }
        }
        Ok((Vec::from_iter(files), contents))
    }

    /// Whether enough other people have a file in work that no case is about.
    pub(super) async fn is_template(
        &self,
        submission: Uuid,
        file: Hash,
    ) -> Result<bool, ServiceError> {
        let holders = self.intake.some_listing(file, TEMPLATE_SAMPLE).await?;
        if holders.len() <= TEMPLATE_USERS_MIN {
            return Ok(false);
        }
        let mut records = self.kernel.ledger.people().submissions_among(&holders).await?;
        records.retain(|it| it.lifecycle().has_content() && !it.lifecycle().is_disputed());
        // The submission's own contractor is the first of these, and does not count.
        let mut people = Vec::from_iter(self.kernel.ledger.submission(submission).await?);
        'records: for record in records {
            for known in &people {
                if self.have_one_owner(known, &record).await? {
                    continue 'records;
                }
            }
            people.push(record);
            if people.len() > TEMPLATE_USERS_MIN {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// A submission's contents, and the files in them whose text is compared with other submissions when they are
    /// erased.
    async fn files_to_compare(
        &self,
        (target, bannable): (&ConcernedSubmission, &[Hash]),
        known: Option<Contents>,
        reach: Reach,
    ) -> Result<(Contents, Vec<Hash>), ServiceError> {
        let contents = match known {
            Some(contents) => contents,
            None => Box::pin(self.contents_of(target.submission)).await?,
        };
        regroup().await;
        let mut sizes = contents.work.clone();
        sizes.extend(
            contents.request.iter().filter(|(file, _)| bannable.binary_search(file).is_ok()),
        );
        let earlier = bannable.iter().filter(|file| !contents.paths.contains_key(file));
        let whole = || {
            reach.largest(&sizes).into_iter().chain(earlier.take(reach.files).copied()).collect()
        };
        let files = target.files.clone().unwrap_or_else(whole);
        Ok((contents, files))
    }

    /// Submissions that would still have what is erased, with the files. Contractors who withdraw one
    /// submission keep their others.
    async fn copies_of(
        &self,
        target: &ConcernedSubmission,
        is_objection: bool,
        erased: Erased<'_>,
    ) -> Result<BTreeSet<(Uuid, Hash)>, ServiceError> {
        let id = target.submission;
        let mut copies =
            BTreeSet::from_iter(self.intake.holders(id, erased.bannable, u32::MAX).await?);
        let mut originals = BTreeSet::new();
        if let Some(record) = self.kernel.ledger.submission(id).await? {
            let mut overlaps = self
                .similar_overlaps(&record, erased.examined, Reach::of_erasure(is_objection))
                .await?;
            if target.files.is_none() {
                overlaps.extend(self.overlaps(&record, erased.contents).await?);
            }
            for overlap in overlaps.iter().filter(|it| is_objection || !it.is_same_person) {
                // Withdrawing a copy says nothing about the original.
                if !is_objection && self.is_later(&record, overlap).await? {
                    originals.insert(overlap.other.id);
                    continue;
                }
                copies.extend(overlap.their_files.iter().map(|file| (overlap.other.id, *file)));
            }
        }
        if let Some(named) = &target.files {
            copies.extend(self.intake.holders(id, named, u32::MAX).await?);
            copies.retain(|(holder, file)| *file != Hash::of(b"") && !originals.contains(holder));
            return Ok(copies);
        }
        let mut flagged = self.intake.flagged_for(id).await?;
        // A withdrawal decides nothing about a claim, whose flags must end if it fails.
        flagged.retain(|it| is_objection || it.flag != Flag::DisputedContent);
        copies.extend(flagged.iter().map(|file| (file.submission, file.sha256)));
        copies.retain(|(holder, _)| !originals.contains(holder));
        Ok(copies)
    }

    pub(crate) async fn copies_to_list(
        &self,
        target: &ConcernedSubmission,
        is_objection: bool,
    ) -> Result<BTreeSet<(Uuid, Hash)>, ServiceError> {
        self.find_copies(target, is_objection, None).await
    }

    /// The same. With the case of a claim, it also adds the journal records that recognize further copies.
    pub(super) async fn find_copies(
        &self,
        target: &ConcernedSubmission,
        is_objection: bool,
        claim: Option<(Uuid, &mut Vec<Safeguard>)>,
    ) -> Result<BTreeSet<(Uuid, Hash)>, ServiceError> {
        let (bannable, known) = if is_objection {
            self.bannable_and_contents(target).await?
        } else {
            (Vec::new(), None)
        };
        let reach = Reach::of_erasure(is_objection);
        let (contents, files) = self.files_to_compare((target, &bannable), known, reach).await?;
        let examined = self.examine((target.submission, &contents), &files, reach).await?;
        let erased = Erased { contents: &contents, bannable: &bannable, examined: &examined };
        let copies = self.copies_of(target, is_objection, erased).await?;
        if let Some((case, records)) = claim {
            let texts = examined
                .iter()
                .filter(|it| bannable.binary_search(&it.file).is_ok())
                .map(|it| (it.file, &it.text));
            let texts = self.intake.text_bans(target.submission, &Vec::from_iter(texts)).await?;
            let about =
                (case, target.submission, Some(self.kernel.case_record(case).await?.ground));
            let holders = copies.iter().map(|(copy, _)| *copy).collect();
            let fingerprints = self.intake.file_fingerprints(&bannable).await?;
            records.extend(self.ban_records(about, &fingerprints, texts, &holders).await?);
        }
        Ok(copies)
    }

    /// Those of these files that are copies of banned text and not flagged as erased yet, each with the submission
    /// that the text was erased from. Flagging one again would end its waiver.
    pub(super) async fn copies_of_erased(
        &self,
        submission: Uuid,
        examined: &[Examined],
    ) -> Result<Vec<(Hash, Uuid)>, ServiceError> {
        let mut copies = Vec::new();
        for Examined { file, text, .. } in examined {
            let bans = self.intake.text_bans_on(text).await?;
            copies.extend(bans.first().map(|(_, erased)| (*file, *erased)));
        }
        if !copies.is_empty() {
            let mut flagged = self.intake.flagged(submission).await?;
            flagged.retain(|it| it.flag == Flag::ErasedContent);
            copies.retain(|(file, _)| flagged.iter().all(|it| it.sha256 != *file));
        }
        Ok(copies)
    }

    /// The banned files of a submission that exists.
    pub(super) async fn banned_among(
        &self,
        contents: &Contents,
    ) -> Result<BTreeSet<Hash>, ServiceError> {
        let files = contents.paths.keys().map(|file| (*file, !contents.work.contains_key(file)));
        self.intake.banned(&files.collect::<Vec<_>>()).await
    }
}
