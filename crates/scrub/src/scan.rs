//! One scan: walks through a file and what is inside it, and gathers what the readers say.

mod sink;

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

pub(crate) use attestry_readers::scan::{Sink, Site};
use rayon::iter::{IntoParallelIterator as _, ParallelIterator as _};
use sha2::{Digest as _, Sha256};

use crate::anonymize::{Evidence, Probe};
use crate::detect::deny_list::DenyList;
use crate::finding::{Binding, Category, Channel, Finding, Location, Severity, mask};
use crate::gather::Gathering;
use crate::input::{Content, File, Unit, units};
use crate::kind::Kind;
use crate::limits::{Budget, Limits};
use crate::ocr::Ocr;
use crate::read::git::{self, WorkTree};
use crate::recognize::{RULE_PREFIX, Recognizer};
use crate::repeats::{self, Values};
use crate::report::{Input, NotRead, Partial, READER_FAILED, Read, Reason, Report};
use crate::rules::{Notice, RuleSet, Wording};
use crate::stream::Opened;
use crate::transcript::Transcript;
use crate::view::Sources;

/// Scans files with given rules, deny-list and limits.
#[derive(Clone, Debug)]
pub struct Scanner {
    pub(crate) rules: RuleSet,
    pub(crate) deny_list: Option<DenyList>,
    pub(crate) limits: Limits,
    pub(crate) ocr: Option<Arc<dyn Ocr>>,
    pub(crate) recognizer: Option<Arc<dyn Recognizer>>,
    /// Set to search for the values of a plan, and for nothing else.
    pub(crate) probe: Option<Arc<Probe>>,
    pub(crate) allowance: Option<Arc<crate::anonymize::Allowance>>,
    /// Set while a plan is made.
    pub(crate) evidence: Option<Arc<Evidence>>,
    pub(crate) stop: Option<Arc<AtomicBool>>,
}

impl Scanner {
    /// A scanner with the usual limits and no deny-list.
    #[must_use]
    pub fn new(rules: RuleSet) -> Self {
        let limits = Limits::default();
        Self {
            rules,
            deny_list: None,
            limits,
            ocr: None,
            recognizer: None,
            probe: None,
            allowance: None,
            evidence: None,
            stop: None,
        }
    }

    /// The same with a bound on what a plan may take. Results are complete only if it was not exceeded.
    #[doc(hidden)]
    #[must_use]
    pub fn with_allowance(mut self, allowance: Arc<crate::anonymize::Allowance>) -> Self {
        self.allowance = Some(allowance);
        self
    }

    /// The same, which skips its remaining work once `stop` is set. The report is then incomplete, and must be discarded.
    #[doc(hidden)]
    #[must_use]
    pub fn with_stop_flag(mut self, stop: Arc<AtomicBool>) -> Self {
        self.stop = Some(stop);
        self
    }

    pub(crate) fn is_stopped(&self) -> bool {
        self.stop.as_ref().is_some_and(|stop| stop.load(Ordering::Relaxed))
    }

    /// The same with a deny-list.
    #[must_use]
    pub fn with_deny_list(mut self, deny_list: DenyList) -> Self {
        self.deny_list = Some(deny_list);
        self
    }

    /// The same with an engine that reads text in pictures.
    #[must_use]
    pub fn with_ocr(mut self, ocr: Arc<dyn Ocr>) -> Self {
        self.ocr = Some(ocr);
        self
    }

    /// The same with a model that finds names. Its findings stay out of a report's digest.
    #[must_use]
    pub fn with_recognizer(mut self, recognizer: Arc<dyn Recognizer>) -> Self {
        self.recognizer = Some(recognizer);
        self
    }

    /// The same with other limits.
    #[must_use]
    pub const fn with_limits(mut self, limits: Limits) -> Self {
        self.limits = limits;
        self
    }

    /// Scans one file. Whatever the bytes, this ends and says what was not read.
    #[must_use]
    pub fn scan(&self, name: &str, bytes: &[u8]) -> Report {
        Report::of(self, vec![self.scan_unit(File::of(name, bytes).into())])
    }

    /// Scans files, on as many threads as there are. Their order does not matter.
    #[must_use]
    pub fn scan_files(&self, files: Vec<File<'_>>) -> Report {
        let parts = units(files).into_par_iter().map(|unit| self.scan_unit(unit)).collect();
        Report::of(self, parts)
    }

    /// Scans the files of one unit, to be put together with others by [`Report::of`]. The limits
    /// hold for each file, and for each repository.
    #[must_use]
    pub fn scan_unit(&self, unit: Unit<'_>) -> Partial {
        let (mut partial, values) = self.read_unit(unit);
        partial.findings = repeats::share_ids(partial.findings, &values);
        partial
    }

    /// As [`Self::scan_unit`] and [`Self::transcribe`] for one file, which is read once.
    #[doc(hidden)]
    #[must_use]
    pub fn scan_and_transcribe(&self, file: File<'_>, bytes_max: usize) -> (Partial, Transcript) {
        let mut scan = Scan::new(self);
        scan.shown = Some(Gathering::of_transcript(bytes_max));
        let (input, bytes) = scan.take(file);
        if let Some(bytes) = bytes {
            let site = Site::outermost(&input.name);
            scan.held(bytes.len() as u64, |scan| scan.file(&site, &bytes));
        }
        let transcript = scan.take_transcript();
        let (mut partial, values) = scan.finish(vec![input]);
        partial.findings = repeats::share_ids(partial.findings, &values);
        (partial, transcript)
    }

    /// What a report says of a file whose reader failed; `why` is the finding's heading.
    #[doc(hidden)]
    #[must_use]
    pub fn failed_on(&self, input: Input, why: &str) -> Partial {
        let (mut scan, site) = (Scan::new(self), Site::outermost(&input.name));
        scan.binding.add(Sha256::new_with_prefix(input.sha256.as_deref().unwrap_or_default()));
        let what = "Have it read again, or replace it with a smaller or simpler file.";
        let said = Said { category: Category::File, severity: Severity::High, why, what };
        scan.found(READER_FAILED, said, scan.at(&site, Notice::Broken), "", 1);
        scan.not_read(&site, None, Kind::Unknown, Reason::Unreadable);
        scan.finish(vec![input]).0
    }

    /// Every finding of a unit under an id of its own, with the values.
    pub(crate) fn read_unit(&self, unit: Unit<'_>) -> (Partial, Values) {
        let Unit { files, repositories, .. } = unit;
        let is_work_tree = !repositories.is_empty();
        let done: Vec<((Partial, Values), WorkTree)> = files
            .into_par_iter()
            .map(|file| {
                let mut scan = Scan::new(self);
                let mut ids = WorkTree::new();
                let (input, bytes) = scan.take(file);
                if let Some(bytes) = bytes {
                    if is_work_tree {
                        ids.extend(git::ids_of(&bytes));
                    }
                    let site = Site::outermost(&input.name);
                    scan.held(bytes.len() as u64, |scan| scan.file(&site, &bytes));
                }
                (scan.finish(vec![input]), ids)
            })
            .collect();
        let (mut parts, mut work_tree) = (Vec::new(), WorkTree::new());
        for (part, ids) in done {
            parts.push(part);
            work_tree.extend(ids);
        }
        for (root, files) in repositories {
            parts.push(self.scan_repository(&root, files, &work_tree));
        }
        let (mut all, mut values) = (Partial::default(), Values::new());
        for (part, more) in parts {
            all.add(part);
            values.extend(more);
        }
        (all, values)
    }

    /// Scans the files of one repository. What the work tree has is not searched again.
    fn scan_repository(
        &self,
        root: &str,
        files: Vec<File<'_>>,
        work_tree: &WorkTree,
    ) -> (Partial, Values) {
        let mut scan = Scan::new(self);
        let (mut inputs, mut contents) = (Vec::new(), BTreeMap::new());
        for file in files {
            let (input, bytes) = scan.take(file);
            if let Some(bytes) = bytes {
                let inner = input.name.get(root.len() + 1..).unwrap_or(&input.name);
                // Held until the repository is read.
                scan.held = scan.held.saturating_add(bytes.len() as u64);
                contents.insert(inner.to_owned(), bytes.into_owned());
            }
            inputs.push(input);
        }
        git::read(&mut scan, &Site::outermost(root), &contents, work_tree);
        scan.finish(inputs)
    }
}

/// What a finding says of its kind.
struct Said<'r> {
    category: Category,
    severity: Severity,
    why: &'r str,
    what: &'r str,
}

impl<'r> From<&'r Wording> for Said<'r> {
    fn from(wording: &'r Wording) -> Self {
        let Wording { category, severity, why, what } = wording;
        Self { category: *category, severity: *severity, why, what }
    }
}

/// The heading and advice for something past the limits. `None` for an archive, whose wording is in the rules.
const fn past_limits(site: &Site, kind: Kind) -> Option<(&'static str, &'static str)> {
    use Kind::{
        Bmp, Bzip2, Gif, Gzip, Heic, Jpeg, Png, Rar, SevenZip, Tar, Tiff, Unknown, Webp, Xz, Zip,
        Zstd,
    };
    match kind {
        Zip | Tar | Gzip | Bzip2 | Xz | Zstd | SevenZip | Rar => None,
        // An entry of an archive, an attachment or an image in a document: it was not opened, so its kind is unknown.
        Unknown if site.depth > 1 => Some((
            "Content inside this file exceeds the size limits (not scanned)",
            "Remove that content or make it smaller, or leave the file out.",
        )),
        Png | Jpeg | Gif | Tiff | Webp | Heic | Bmp => {
            Some(("Image exceeds the size limits (not scanned)", "Scale it down, or leave it out."))
        }
        _ => Some((
            "File exceeds the limits on size or nesting (not scanned in full)",
            "Split it into smaller files, or leave it out.",
        )),
    }
}

/// What a scan has gathered so far.
pub(crate) struct Scan<'s> {
    pub(crate) scanner: &'s Scanner,
    pub(crate) budget: Budget,
    /// The commit whose files are being read.
    pub(crate) commit: Option<String>,
    /// Bytes of the files around the one under the reader that are in memory.
    pub(crate) held: u64,
    read: Vec<Read>,
    missing: Vec<NotRead>,
    findings: Vec<Finding>,
    /// Findings of the model. They take no room from the others, which are the same on every machine.
    named: Vec<Finding>,
    values: Values,
    /// The bytes of all files that were handed in, which ids are bound to at the end.
    pub(crate) binding: Binding,
    /// The text of the file, where somebody wants to read it.
    pub(crate) shown: Option<Gathering>,
    /// Set to collect the text for a view, in place of searching it.
    pub(crate) sources: Option<Sources>,
}

impl<'s> Scan<'s> {
    pub(crate) fn new(scanner: &'s Scanner) -> Self {
        Self {
            scanner,
            budget: Budget::new(scanner.limits),
            held: 0,
            commit: None,
            read: Vec::new(),
            missing: Vec::new(),
            findings: Vec::new(),
            named: Vec::new(),
            values: Values::new(),
            binding: Binding::default(),
            shown: None,
            sources: None,
        }
    }

    /// Takes a file that was handed in, with its bytes unless it is dealt with already: a link, a
    /// file too large to be in memory, one that cannot be opened.
    fn take<'c>(&mut self, file: File<'c>) -> (Input, Option<Cow<'c, [u8]>>) {
        let File { name, content } = file;
        let site = Site::outermost(&name);
        let opened = match content {
            Content::Bytes(bytes) => Ok(bytes),
            Content::Link(target) => {
                self.file_name(&site);
                self.link(&site, &target);
                return (Input { name, bytes: 0, sha256: None }, None);
            }
            Content::Open(open) => match open().and_then(|source| self.opened(&site, source)) {
                Ok(Opened::Whole(bytes)) => Ok(bytes.into()),
                Ok(Opened::Read { bytes, sha256 }) => {
                    return (Input { name, bytes, sha256: Some(sha256) }, None);
                }
                Err(error) => Err(error),
            },
        };
        let Ok(bytes) = opened else {
            self.file_name(&site);
            self.refuse(&site, None, Kind::Unknown, Reason::Unreadable);
            return (Input { name, bytes: 0, sha256: None }, None);
        };
        let sha256 = Some(self.binding.add(Sha256::new_with_prefix(&bytes)));
        (Input { name, bytes: bytes.len() as u64, sha256 }, Some(bytes))
    }

    /// Whether the outermost file, or a part of it, is damaged, encrypted or past a limit.
    pub(crate) fn lacks_content(&self) -> bool {
        self.missing.iter().filter(|entry| entry.path.len() == 1).any(|entry| {
            !matches!(
                entry.reason,
                Reason::NoReader
                    | Reason::UnknownKind
                    | Reason::TooDeep
                    | Reason::TooManyFindings
                    | Reason::Empty
                    | Reason::Link
                    | Reason::UnknownLetters
            )
        })
    }

    pub(crate) fn missing(&self) -> &[NotRead] {
        &self.missing
    }

    /// Whether anything at any depth may have text that was not read.
    pub(crate) fn has_unread(&self) -> bool {
        let hides = |reason: Reason| reason.hides_something() && reason != Reason::TooManyFindings;
        self.missing.iter().any(|entry| hides(entry.reason))
    }

    fn finish(self, inputs: Vec<Input>) -> (Partial, Values) {
        let Self { read, mut missing, mut findings, named, values, binding, .. } = self;
        findings.extend(named);
        let bound = binding.finish();
        findings.iter_mut().for_each(|finding| finding.id = bound.id(&finding.id));
        missing.iter_mut().for_each(|entry| entry.id = bound.id(&entry.id));
        let values = values.into_iter().map(|(id, value)| (bound.id(&id), value)).collect();
        (Partial { inputs, read, not_read: missing, findings }, values)
    }

    fn check_name(&mut self, site: &Site, kind: Kind) {
        let promised = Kind::promised_by(site.name());
        if promised.is_some_and(|promised| !kind.may_be_called(promised)) {
            let location = self.at(site, Notice::TypeMismatch);
            self.notice(Notice::TypeMismatch, location, "", 1);
        }
    }

    fn found(
        &mut self,
        rule: &str,
        said: Said<'_>,
        mut location: Location,
        value: &str,
        count: u64,
    ) {
        let is_named = rule.starts_with(RULE_PREFIX);
        if is_named && self.named.len() >= self.budget.limits().findings_max {
            return;
        }
        if !is_named && self.room() == 0 {
            return self.no_room(location.path);
        }
        if let Some(commit) = &self.commit {
            location.commit.get_or_insert_with(|| commit.clone());
            if location.channel == Channel::Visible {
                location.channel = Channel::History;
            }
        }
        let finding = Finding {
            id: Finding::id_of(rule, &location, value),
            rule: rule.to_owned(),
            category: said.category,
            severity: said.severity,
            location,
            excerpt: mask(value),
            count,
            why: said.why.to_owned(),
            what: said.what.to_owned(),
        };
        if !value.is_empty() && repeats::is_about_value(&finding) {
            self.values.insert(finding.id.clone(), value.to_owned());
        }
        let list = if is_named { &mut self.named } else { &mut self.findings };
        list.push(finding);
    }

    /// Says that there are more findings than the report has room for.
    fn no_room(&mut self, path: Vec<String>) {
        let full = |entry: &NotRead| entry.reason == Reason::TooManyFindings;
        if !self.missing.last().is_some_and(|last| full(last) && last.path == path) {
            self.missing.push(NotRead::new(path, None, Kind::Unknown, Reason::TooManyFindings));
        }
    }

    fn search(&mut self, text: &str, mut locate: impl FnMut(usize, usize) -> Location) {
        for hit in self.scanner.hits(text) {
            let location = locate(hit.start, hit.end);
            self.hit(hit.what, location, &text[hit.start..hit.end]);
        }
    }
}

impl Report {
    /// Puts together what scans with one scanner said about different files, in any order.
    #[must_use]
    pub fn of(scanner: &Scanner, parts: Vec<Partial>) -> Self {
        let setup = crate::report::Setup {
            rules_digest: hex::encode(scanner.rules.digest()),
            deny_list_digest: scanner.deny_list.as_ref().map(|list| hex::encode(list.digest())),
            ocr: scanner.ocr.as_ref().map(|ocr| ocr.name_and_version()),
            limits: scanner.limits,
        };
        Self::assemble(setup, parts)
    }
}
