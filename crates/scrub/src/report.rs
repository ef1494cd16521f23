//! What a scan says: what was read, what was not, and what was found.

use std::collections::{BTreeMap, BTreeSet};

pub use attestry_readers::report::{Encoding, Reason};
use serde::Serialize;
use serde_json::Value;
use sha2::{Digest as _, Sha256};

use crate::finding::{Category, Finding, Severity};
use crate::kind::Kind;
use crate::limits::Limits;
use crate::listed;
use crate::recognize::RULE_PREFIX;

/// Name of the report's form.
pub const SCHEMA: &str = "attestry-scrub-report/v1";

/// Name of the tool in reports.
pub const TOOL: &str = "attestry-scrub";

/// Version of the tool in reports. The number after `+` rises whenever the same files and rules give another report,
/// so that the service does not take an older client's report for a false one. It does not follow the program's version.
const VERSION: &str = "0.1.0+6";

/// The rule of a finding which says that the process that read a file failed.
#[doc(hidden)]
pub const READER_FAILED: &str = "file.reader-failed";

/// Domain tag that starts the bytes hashed into the id of something not read.
const NOT_READ_ID_TAG: &[u8] = b"attestry/scrub-not-read/v1";

/// A file that was scanned.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, serde::Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Input {
    /// Its name.
    pub name: String,
    /// Its length.
    pub bytes: u64,
    /// SHA-256 of its content, in hex; absent for links and for what could not be opened.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sha256: Option<String>,
}

/// A file, or a part of one, that was read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, serde::Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Read {
    /// Names from the outermost file inwards.
    pub path: Vec<String>,
    /// What it is.
    pub kind: Kind,
    /// Its length.
    pub bytes: u64,
    /// How its text was decoded, where there was a choice.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub encoding: Option<Encoding>,
    /// How many it stands for: one, or all beyond those that are listed one by one, with the path of
    /// the file around them and their length together.
    #[serde(default = "one", skip_serializing_if = "is_one")]
    pub count: u64,
}

/// A file, or a part of one, that was not read. Nothing is passed over without such an entry.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, serde::Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct NotRead {
    /// Names from the outermost file inwards.
    pub path: Vec<String>,
    /// Part of a compound document.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub part: Option<String>,
    /// What it seems to be.
    pub kind: Kind,
    /// Why not.
    pub reason: Reason,
    /// Stable: made of path, part and reason, and all bytes of the file that it is, or is in.
    pub id: String,
    /// How many it stands for: one, or all beyond those that are listed one by one, with the path of
    /// what holds them, the kind of the first, and an id made of theirs.
    #[serde(default = "one", skip_serializing_if = "is_one")]
    pub count: u64,
}

const fn one() -> u64 {
    1
}

/// Entries that stand for themselves say nothing of it.
#[expect(clippy::trivially_copy_pass_by_ref, reason = "the form that serde asks for")]
const fn is_one(count: &u64) -> bool {
    *count == 1
}

impl NotRead {
    /// The id before it is bound to bytes: SHA-256 over tag, path, part and reason, each but the tag preceded by its length as a
    /// big-endian 64-bit integer; the first 16 bytes in hex. The path is a JSON array.
    pub(crate) fn new(path: Vec<String>, part: Option<String>, kind: Kind, reason: Reason) -> Self {
        // Lists of strings and names of variants are always JSON.
        let place = serde_json::to_vec(&path).unwrap_or_default();
        let why = serde_json::to_vec(&reason).unwrap_or_default();
        let part_bytes = part.as_deref().unwrap_or_default().as_bytes();
        let id = crate::finding::short_hash(NOT_READ_ID_TAG, &[&place, part_bytes, &why]);
        Self { path, part, kind, reason, id, count: 1 }
    }

    /// One entry for several, at least one, that were not read for one reason.
    pub(crate) fn more((path, reason): (Vec<String>, Reason), entries: Vec<Self>) -> Self {
        let place = serde_json::to_vec(&path).unwrap_or_default();
        let why = serde_json::to_vec(&reason).unwrap_or_default();
        let ids = entries.iter().map(|entry| entry.id.as_bytes());
        let fields: Vec<&[u8]> = [place.as_slice(), b"", &why].into_iter().chain(ids).collect();
        let id = crate::finding::short_hash(NOT_READ_ID_TAG, &fields);
        let count = entries.iter().map(|entry| entry.count).sum();
        let kind = entries.first().map_or(Kind::Unknown, |entry| entry.kind);
        Self { path, part: None, kind, reason, id, count }
    }
}

/// How much was read and found.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Counts {
    /// Files and parts read.
    pub read: u64,
    /// Files and parts not read.
    pub not_read: u64,
    /// Findings.
    pub findings: u64,
    /// Findings of each category.
    pub by_category: BTreeMap<Category, u64>,
    /// Findings of each severity.
    pub by_severity: BTreeMap<Severity, u64>,
}

/// What a scan says about one or more files. The same bytes, names, rules, deny-list and limits give
/// the same report, and so the same digest, whatever the order or the number of threads.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Report {
    /// [`SCHEMA`].
    pub schema: &'static str,
    /// [`TOOL`].
    pub tool: &'static str,
    /// Version of the tool.
    pub version: &'static str,
    /// Digest of the rules, in hex.
    pub rules_digest: String,
    /// Digest of the deny-list's terms, in hex; absent without one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub deny_list_digest: Option<String>,
    /// Name and version of the engine that read text in pictures; absent without one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ocr: Option<String>,
    /// The limits in force.
    pub limits: Limits,
    /// The files, in order of their names.
    pub inputs: Vec<Input>,
    /// What was read.
    pub read: Vec<Read>,
    /// What was not read and why.
    pub not_read: Vec<NotRead>,
    /// What was found, in order of location.
    pub findings: Vec<Finding>,
    /// How much.
    pub counts: Counts,
}

/// What a report records about the scanner that made it.
pub(crate) struct Setup {
    pub(crate) rules_digest: String,
    pub(crate) deny_list_digest: Option<String>,
    pub(crate) ocr: Option<String>,
    pub(crate) limits: Limits,
}

impl Report {
    /// The report as canonical JSON: members sorted by name, no white space, whole numbers only
    /// (a subset of RFC 8785). It leaves out the model's findings, which may differ between processors.
    #[must_use]
    pub fn to_canonical_json(&self) -> Vec<u8> {
        match self.model_findings().next() {
            Some(_) => canonical(&self.without_model()),
            None => canonical(self),
        }
    }

    /// The names that a model found.
    pub fn model_findings(&self) -> impl Iterator<Item = &Finding> {
        self.findings.iter().filter(|finding| finding.rule.starts_with(RULE_PREFIX))
    }

    /// The same as if there had been no model.
    #[must_use]
    pub fn without_model(&self) -> Self {
        let mut report = self.clone();
        report.findings.retain(|finding| !finding.rule.starts_with(RULE_PREFIX));
        report.counts = count(&report.read, &report.not_read, &report.findings);
        report
    }

    /// SHA-256 of the canonical JSON.
    #[must_use]
    pub fn digest(&self) -> [u8; 32] {
        Sha256::digest(self.to_canonical_json()).into()
    }

    /// Puts together what scans under one setup said about different files, in any order.
    pub(crate) fn assemble(setup: Setup, parts: Vec<Partial>) -> Self {
        let mut all = Partial::default();
        parts.into_iter().for_each(|part| all.add(part));
        let Partial { mut inputs, mut read, mut not_read, mut findings } = all;
        inputs.sort();
        order(&mut read);
        let mut read = listed::read(read);
        order(&mut read);
        not_read.sort();
        not_read.dedup();
        let not_read = listed::not_read(not_read);
        let by_place = |a: &Finding, b: &Finding| {
            (&a.location, &a.rule, &a.id).cmp(&(&b.location, &b.rule, &b.id))
        };
        findings.sort_by(by_place);
        findings.dedup_by(|next, kept| {
            let is_same = next.id == kept.id && next.location == kept.location;
            if is_same {
                kept.count = kept.count.saturating_add(next.count);
            }
            is_same
        });
        let mut findings = listed::findings(findings);
        findings.sort_by(by_place);
        let counts = count(&read, &not_read, &findings);
        Self {
            schema: SCHEMA,
            tool: TOOL,
            version: VERSION,
            rules_digest: setup.rules_digest,
            deny_list_digest: setup.deny_list_digest,
            ocr: setup.ocr,
            limits: setup.limits,
            inputs,
            read,
            not_read,
            findings,
            counts,
        }
    }

    /// The same without what a deny-list found, as if there had been none: for readers who must not
    /// learn its words, nor could find them again.
    #[must_use]
    pub fn without_deny_list(&self) -> Self {
        let mut report = self.clone();
        report.deny_list_digest = None;
        report.findings.retain(|finding| finding.category != Category::DenyList);
        report.counts = count(&report.read, &report.not_read, &report.findings);
        report
    }

    /// The highest severity found.
    #[must_use]
    pub fn worst(&self) -> Option<Severity> {
        self.findings.iter().map(|finding| finding.severity).max()
    }

    /// Findings of a severity or a higher one.
    pub fn findings_at_or_above(&self, threshold: Severity) -> impl Iterator<Item = &Finding> {
        self.findings.iter().filter(move |finding| finding.severity >= threshold)
    }

    /// What has to be dealt with before the files may leave: findings at or above `threshold`, and
    /// everything that was not read, unless there is nothing to be read.
    #[must_use]
    pub fn blocking(&self, threshold: Severity) -> Blocking<'_> {
        let findings = self.findings_at_or_above(threshold).collect();
        let not_read = self.not_read.iter().filter(|entry| entry.reason.hides_something());
        Blocking { findings, not_read: not_read.collect() }
    }

    /// Whether nothing at or above `threshold` was found and everything that has content was read.
    #[must_use]
    pub fn is_clean(&self, threshold: Severity) -> bool {
        self.blocking(threshold).is_empty()
    }
}

/// What a scan said about one unit of files, to be put together by [`Report::of`].
#[derive(Clone, Debug, Default, serde::Serialize, serde::Deserialize)]
pub struct Partial {
    pub(crate) inputs: Vec<Input>,
    pub(crate) read: Vec<Read>,
    pub(crate) not_read: Vec<NotRead>,
    pub(crate) findings: Vec<Finding>,
}

impl Partial {
    /// Whether it is well-formed and about exactly these files. For one that another process made.
    #[doc(hidden)]
    #[must_use]
    pub fn is_about(&self, names: &[String]) -> bool {
        let asked = BTreeSet::from_iter(names.iter().map(String::as_str));
        // A repository is named by its folder.
        let is_asked = |path: &[String]| {
            path.first().is_some_and(|outer| {
                asked.range(outer.as_str()..).next().is_some_and(|name| name.starts_with(outer))
            })
        };
        let is_id = |id: &str| id.len() == 32 && id.bytes().all(|byte| byte.is_ascii_hexdigit());
        // Far from overflowing when they are added up.
        let is_small = |number: u64| number < 1 << 40;
        let is_read = |it: &Read| is_asked(&it.path) && is_small(it.count) && is_small(it.bytes);
        let is_unread = |it: &NotRead| is_asked(&it.path) && is_id(&it.id) && is_small(it.count);
        self.inputs.len() == names.len()
            && self.inputs.iter().map(|it| it.name.as_str()).collect::<BTreeSet<_>>() == asked
            && self.read.iter().all(is_read)
            && self.not_read.iter().all(is_unread)
            && self.findings.iter().all(|it| is_asked(&it.location.path) && is_id(&it.id))
    }

    /// About how much memory it takes.
    #[doc(hidden)]
    #[must_use]
    pub const fn weight(&self) -> usize {
        (self.read.len() + self.not_read.len()) * 256 + self.findings.len() * 1024
    }

    pub(crate) fn add(&mut self, other: Self) {
        self.inputs.extend(other.inputs);
        self.read.extend(other.read);
        self.not_read.extend(other.not_read);
        self.findings.extend(other.findings);
    }
}

/// What has to be dealt with before files may leave.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Blocking<'r> {
    /// Findings at or above a threshold.
    pub findings: Vec<&'r Finding>,
    /// Everything that was not read.
    pub not_read: Vec<&'r NotRead>,
}

impl<'r> Blocking<'r> {
    /// Whether there is nothing.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.findings.is_empty() && self.not_read.is_empty()
    }

    /// How much was not read: an entry may stand for many.
    #[must_use]
    pub fn not_read_count(&self) -> u64 {
        self.not_read.iter().map(|entry| entry.count).sum()
    }

    /// The ids, each once and those of findings first. Each needs one decision.
    pub fn ids(&self) -> impl Iterator<Item = &'r str> {
        let findings = self.findings.iter().map(|finding| finding.id.as_str());
        let mut seen = std::collections::BTreeSet::new();
        let all = findings.chain(self.not_read.iter().map(|entry| entry.id.as_str()));
        all.filter(move |id| seen.insert(*id))
    }
}

/// Puts what was read in order. Of several entries of one name none is first by itself, whatever
/// order they were given in.
fn order(read: &mut [Read]) {
    let encoding = |entry: &Read| entry.encoding.map(Encoding::name);
    read.sort_by(|a, b| {
        let by_place = (&a.path, a.kind, a.bytes).cmp(&(&b.path, b.kind, b.bytes));
        by_place.then_with(|| encoding(a).cmp(&encoding(b)))
    });
}

/// Counts of what is given.
fn count(read: &[Read], not_read: &[NotRead], findings: &[Finding]) -> Counts {
    let mut counts = Counts {
        read: read.iter().map(|entry| entry.count).sum(),
        not_read: not_read.iter().map(|entry| entry.count).sum(),
        findings: findings.len() as u64,
        ..Counts::default()
    };
    for finding in findings {
        *counts.by_category.entry(finding.category).or_default() += 1;
        *counts.by_severity.entry(finding.severity).or_default() += 1;
    }
    counts
}

/// Canonical JSON of a value of this crate, all of which have string keys and whole numbers.
pub(crate) fn canonical(value: &impl Serialize) -> Vec<u8> {
    let mut out = Vec::new();
    // Serialising fails only for maps with keys that are no strings; there are none here.
    write_sorted(&serde_json::to_value(value).unwrap_or_default(), &mut out);
    out
}

fn write_sorted(value: &Value, out: &mut Vec<u8>) {
    match value {
        Value::Object(members) => {
            let mut sorted: Vec<_> = members.iter().collect();
            sorted.sort_by_key(|(name, _)| *name);
            out.push(b'{');
            for (at, (name, member)) in sorted.into_iter().enumerate() {
                if at > 0 {
                    out.push(b',');
                }
                out.extend_from_slice(Value::from(name.as_str()).to_string().as_bytes());
                out.push(b':');
                write_sorted(member, out);
            }
            out.push(b'}');
        }
        Value::Array(items) => {
            out.push(b'[');
            for (at, item) in items.iter().enumerate() {
                if at > 0 {
                    out.push(b',');
                }
                write_sorted(item, out);
            }
            out.push(b']');
        }
        scalar => out.extend_from_slice(scalar.to_string().as_bytes()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn canonical_json_sorts_members_and_has_no_white_space() {
        let value = json!({"b": [1, {"z": null, "a": "é\n"}], "a": true});
        let text = String::from_utf8(canonical(&value)).unwrap();
        assert_eq!(text, "{\"a\":true,\"b\":[1,{\"a\":\"é\\n\",\"z\":null}]}");
    }
}
