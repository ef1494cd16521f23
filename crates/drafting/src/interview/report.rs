//! Interprets a scan report for the signer: blocking findings, accepted findings, and the hidden channels that have
//! findings.

use std::collections::BTreeMap;

use attestry_proof::{
    hash::Hash,
    manifest::Manifest,
    payload::{
        envelope::Tool,
        fields::Digest,
        redaction_check::{
            AcceptedFinding, ChannelResult, HiddenChannel, MAX_ACCEPTED_FINDINGS,
            RedactionCategory, Scan,
        },
        text::{Line, Passage},
    },
};
use attestry_scrub::{Category, Channel, Severity, report::Reason};
use serde::Deserialize;

use super::accepted;
use crate::scan_rules::THRESHOLD;

/// The scanner channels for each hidden channel of a `redaction-check`.
const HIDDEN_CHANNELS: [(HiddenChannel, &[Channel]); 12] = [
    (
        HiddenChannel::TrackedChanges,
        &[Channel::TrackedDeletion, Channel::TrackedInsertion, Channel::TrackedChange],
    ),
    (HiddenChannel::Comments, &[Channel::Comment, Channel::Author]),
    (
        HiddenChannel::HiddenContent,
        &[
            Channel::HiddenText,
            Channel::WhiteText,
            Channel::TinyText,
            Channel::HiddenSheet,
            Channel::VeryHiddenSheet,
            Channel::HiddenRow,
            Channel::HiddenColumn,
            Channel::HiddenSlide,
            Channel::OffSlide,
            Channel::OffPage,
            Channel::Layer,
            Channel::HiddenPixels,
        ],
    ),
    (HiddenChannel::SpeakerNotes, &[Channel::Notes]),
    (
        HiddenChannel::DocumentProperties,
        &[Channel::Property, Channel::CustomXml, Channel::Template, Channel::Metadata],
    ),
    (HiddenChannel::Embedded, &[Channel::Embedded, Channel::Macro]),
    (HiddenChannel::ExternalLinks, &[Channel::ExternalLink, Channel::Connection, Channel::Cache]),
    (HiddenChannel::ImageMetadata, &[Channel::Thumbnail, Channel::Position]),
    (HiddenChannel::PdfRevisions, &[Channel::EarlierRevision]),
    (HiddenChannel::CoveredText, &[Channel::CoveredText, Channel::InvisibleText]),
    (HiddenChannel::RepositoryHistory, &[Channel::History]),
    (HiddenChannel::NotebookOutputs, &[Channel::Output]),
];

/// Why a report prevents signing.
#[derive(Debug, thiserror::Error)]
pub enum ReportError {
    /// Not a scan report, or one in a newer format.
    #[error("this is not a scan report: {0}")]
    Form(#[from] serde_json::Error),
    /// It used a private deny list, so the service could not reproduce it.
    #[error("the scan report was created with a custom deny list; scan again without it")]
    DenyList,
    /// A file was not scanned, or has changed.
    #[error("{name} is not in the scan report, or has changed since; scan again")]
    Unsearched {
        /// Name of the file.
        name: String,
    },
    /// Blocking findings remain.
    #[error("{found} findings must be redacted, or kept with a reason")]
    Open {
        /// How many.
        found: usize,
    },
    /// The reasons for accepted findings do not fit into a statement.
    #[error(
        "the reasons for keeping {found} findings do not fit into the {limit} entries of an attestation; \
         give findings of the same kind the same, shorter reason"
    )]
    TooMany {
        /// How many.
        found: usize,
        /// The limit.
        limit: usize,
    },
    /// A channel with findings is declared empty.
    #[error("you answered {result} for {channel}, but the scan has findings there")]
    Contradiction {
        /// The hidden channel.
        channel: HiddenChannel,
        /// The declared result.
        result: ChannelResult,
    },
}

/// The parts of a scan report that statements use.
#[derive(Debug)]
pub struct SearchReport {
    sha256: Hash,
    says: Says,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Says {
    tool: Line,
    version: Line,
    rules_digest: Digest,
    deny_list_digest: Option<String>,
    inputs: Vec<Input>,
    findings: Vec<Found>,
    not_read: Vec<Unread>,
}

#[derive(Debug, Deserialize)]
struct Input {
    name: String,
    sha256: Option<Digest>,
}

#[derive(Debug, Deserialize)]
struct Found {
    id: Line,
    rule: String,
    category: Category,
    severity: Severity,
    location: Place,
}

#[derive(Debug, Deserialize)]
struct Place {
    channel: Channel,
}

#[derive(Debug, Deserialize)]
struct Unread {
    id: Line,
    reason: Reason,
}

impl SearchReport {
    /// Reads the exact bytes of a report.
    ///
    /// # Errors
    /// [`ReportError::Form`], [`ReportError::DenyList`].
    pub fn parse(bytes: &[u8]) -> Result<Self, ReportError> {
        let says: Says = serde_json::from_slice(bytes)?;
        match says.deny_list_digest {
            Some(_) => Err(ReportError::DenyList),
            None => Ok(Self { sha256: Hash::of(bytes), says }),
        }
    }

    /// The scan, as a `redaction-check` cites it.
    #[must_use]
    pub fn scan(&self) -> Scan {
        let Says { tool, version, rules_digest, .. } = &self.says;
        Scan::Tool {
            report_sha256: Digest(self.sha256),
            tool: Tool { name: tool.clone(), version: version.clone() },
            rules_sha256: *rules_digest,
        }
    }

    /// Requires that every listed file was scanned with its current content.
    ///
    /// # Errors
    /// [`ReportError::Unsearched`].
    pub fn require_files(&self, sides: &[&Manifest]) -> Result<(), ReportError> {
        let inputs = self.says.inputs.iter();
        let scanned: std::collections::BTreeSet<(&str, Hash)> =
            inputs.filter_map(|input| Some((input.name.as_str(), input.sha256?.0))).collect();
        let mut files = sides.iter().flat_map(|side| side.files());
        match files.find(|file| !scanned.contains(&(file.path.as_str(), file.sha256))) {
            Some(file) => Err(ReportError::Unsearched { name: file.path.clone() }),
            None => Ok(()),
        }
    }

    /// Accepts each blocking finding with the reason under its ID in `reasons`. Other reasons are ignored.
    ///
    /// # Errors
    /// [`ReportError::Open`], [`ReportError::TooMany`].
    pub fn accepted(
        &self,
        reasons: &BTreeMap<String, Passage>,
    ) -> Result<Vec<AcceptedFinding>, ReportError> {
        let (mut accepted, mut open) = (Vec::new(), 0);
        for (id, rule, category) in self.blocking() {
            match reasons.get(id.as_str()).cloned() {
                Some(reason) => {
                    accepted.push((
                        Some(rule),
                        AcceptedFinding { finding: id.clone(), category, reason },
                    ));
                }
                None => open += 1,
            }
        }
        if open > 0 {
            return Err(ReportError::Open { found: open });
        }
        let limit = MAX_ACCEPTED_FINDINGS;
        accepted::listed(accepted)
            .map_err(|error| ReportError::TooMany { found: error.found, limit })
    }

    /// Each ID that needs a decision, with its rule and category.
    #[doc(hidden)]
    pub fn blocking(&self) -> impl Iterator<Item = (&Line, &str, RedactionCategory)> {
        let Says { findings, not_read, .. } = &self.says;
        let findings = findings.iter().filter(|found| found.severity >= THRESHOLD);
        let findings =
            findings.map(|it| (&it.id, it.rule.as_str(), category_of(it.category, &it.rule)));
        let unread = not_read.iter().filter(|entry| entry.reason.hides_something());
        let unread =
            unread.map(|entry| (&entry.id, accepted::NOT_READ, RedactionCategory::Metadata));
        let mut seen = std::collections::BTreeSet::new();
        findings.chain(unread).filter(move |&(id, ..)| seen.insert(id.as_str()))
    }

    /// The result for each hidden channel, given the channels that content was removed from.
    #[must_use]
    pub fn channels(&self, cleaned: &[Channel]) -> BTreeMap<HiddenChannel, ChannelResult> {
        let Says { findings, not_read, .. } = &self.says;
        let is_partly_read = not_read.iter().any(|entry| entry.reason.hides_something());
        let result = |channels: &[Channel]| {
            if findings.iter().any(|found| channels.contains(&found.location.channel)) {
                ChannelResult::Accepted
            } else if is_partly_read {
                ChannelResult::NotChecked
            } else if cleaned.iter().any(|channel| channels.contains(channel)) {
                ChannelResult::Removed
            } else {
                ChannelResult::Clean
            }
        };
        HIDDEN_CHANNELS.iter().map(|(place, channels)| (*place, result(channels))).collect()
    }

    /// Requires that no hidden channel with a finding, of any severity, is declared empty.
    ///
    /// # Errors
    /// [`ReportError::Contradiction`].
    pub fn require_truth(
        &self,
        said: &BTreeMap<HiddenChannel, ChannelResult>,
    ) -> Result<(), ReportError> {
        let mut findings = self.says.findings.iter();
        match findings.find_map(|found| denied(found.location.channel, said)) {
            Some((channel, result)) => Err(ReportError::Contradiction { channel, result }),
            None => Ok(()),
        }
    }
}

/// The `redaction-check` category of a finding.
#[must_use]
pub fn category_of(category: Category, rule: &str) -> RedactionCategory {
    match category {
        Category::Secret => RedactionCategory::Credential,
        Category::Confidentiality if rule.contains("privileged") => RedactionCategory::Privileged,
        Category::Confidentiality => RedactionCategory::TradeSecret,
        Category::DenyList => RedactionCategory::OrganisationName,
        Category::PersonalData => match rule {
            _ if rule.contains("name") => RedactionCategory::PersonName,
            _ if rule.contains("medical") || rule.contains("health") => {
                RedactionCategory::SensitivePersonalData
            }
            _ if ["email", "phone", "address"].iter().any(|word| rule.contains(word)) => {
                RedactionCategory::Contact
            }
            _ => RedactionCategory::Identifier,
        },
        _ => RedactionCategory::Metadata,
    }
}

/// The hidden channel and declared result that a finding in `found_in` contradicts, whatever its severity.
#[must_use]
pub fn denied(
    found_in: Channel,
    said: &BTreeMap<HiddenChannel, ChannelResult>,
) -> Option<(HiddenChannel, ChannelResult)> {
    let place = hidden_channel(found_in)?;
    let result = said.get(&place).copied().filter(|result| denies(*result))?;
    Some((place, result))
}

/// The hidden channel that a scanner channel belongs to.
fn hidden_channel(channel: Channel) -> Option<HiddenChannel> {
    HIDDEN_CHANNELS
        .iter()
        .find(|(_, channels)| channels.contains(&channel))
        .map(|(place, _)| *place)
}

/// The scanner channels of a hidden channel.
#[must_use]
pub fn channels_of(place: HiddenChannel) -> &'static [Channel] {
    HIDDEN_CHANNELS.iter().find(|(known, _)| *known == place).map_or(&[], |(_, channels)| channels)
}

/// Whether this result declares a hidden channel empty.
#[must_use]
pub fn denies(result: ChannelResult) -> bool {
    [ChannelResult::Clean, ChannelResult::NotApplicable, ChannelResult::Removed].contains(&result)
}

#[cfg(test)]
mod tests {
    use attestry_proof::manifest::{FileRecord, Role};
    use attestry_scrub::{File, Scanner};
    use serde_json::json;

    use super::*;
    use crate::scan_rules::load_scan_rules;

    const KEY: &str = "-----BEGIN PRIVATE KEY-----\nMC4CAQAwBQYDK2VwBCIEIJ1hsZ3v/VpguoRK9JLsLMREScVpezJpGXA7rAMcrn9g\n-----END PRIVATE KEY-----\n";

    fn report(files: &[(&str, &str)]) -> Vec<u8> {
        let scanner = Scanner::new(load_scan_rules(&attestry_assets::policies()).unwrap());
        let files = files.iter().map(|(name, text)| File::of(*name, text.as_bytes())).collect();
        scanner.scan_files(files).to_canonical_json()
    }

    fn listed(name: &str, text: &str) -> Manifest {
        let record = FileRecord {
            path: name.to_owned(),
            size: text.len() as u64,
            media_type: "text/plain".to_owned(),
            sha256: Hash::of(text.as_bytes()),
            salt: [1; 32],
        };
        Manifest::new(Role::Request, vec![record]).unwrap()
    }

    #[test]
    fn each_blocking_finding_needs_a_reason() {
        let bytes = report(&[("key.txt", KEY), ("mail.txt", "Please write it.\n")]);
        let read = SearchReport::parse(&bytes).unwrap();
        let none = BTreeMap::new();
        let Err(ReportError::Open { found }) = read.accepted(&none) else {
            panic!("{read:?}");
        };
        let high = read.says.findings.iter().filter(|it| it.severity >= THRESHOLD);
        let reason: Passage = "Made for this test.".parse().unwrap();
        let reasons: BTreeMap<String, Passage> =
            high.map(|it| (it.id.to_string(), reason.clone())).collect();
        assert_eq!(reasons.len(), found);
        let accepted = read.accepted(&reasons).unwrap();
        assert_eq!(accepted.len(), found);
        assert!(accepted.iter().any(|it| it.category == RedactionCategory::Credential));
        let clean = SearchReport::parse(&report(&[("mail.txt", "Please write it.\n")])).unwrap();
        assert_eq!(clean.accepted(&reasons).unwrap(), []);
    }

    #[test]
    fn files_must_match_the_scan_report() {
        let read = SearchReport::parse(&report(&[("mail.txt", "Please.\n")])).unwrap();
        assert!(read.require_files(&[&listed("mail.txt", "Please.\n")]).is_ok());
        for (name, text) in [("mail.txt", "Please!\n"), ("letter.txt", "Please.\n")] {
            let refused = read.require_files(&[&listed(name, text)]);
            assert!(matches!(refused, Err(ReportError::Unsearched { .. })), "{name}: {text}");
        }
        assert!(matches!(SearchReport::parse(b"{}"), Err(ReportError::Form(_))));
    }

    #[test]
    fn a_channel_with_any_finding_cannot_be_declared_empty() {
        let finding = json!({
            "id": "f-1", "rule": "notes", "category": Category::PersonalData,
            "severity": Severity::Low, "location": { "channel": Channel::Notes },
        });
        let digest = Hash::of(b"rules").to_hex();
        let says = json!({
            "tool": "attestry", "version": "1", "rulesDigest": digest, "inputs": [],
            "findings": [finding], "notRead": [],
        });
        let read = SearchReport::parse(&serde_json::to_vec(&says).unwrap()).unwrap();
        let truth = |place, result| read.require_truth(&BTreeMap::from([(place, result)]));
        for denial in [ChannelResult::Clean, ChannelResult::Removed, ChannelResult::NotApplicable] {
            let refused = truth(HiddenChannel::SpeakerNotes, denial);
            assert!(matches!(refused, Err(ReportError::Contradiction { .. })), "{denial}");
        }
        assert!(truth(HiddenChannel::SpeakerNotes, ChannelResult::Accepted).is_ok());
        assert!(truth(HiddenChannel::Comments, ChannelResult::Clean).is_ok());
    }

    #[test]
    fn each_hidden_channel_has_scanner_channels() {
        for place in HiddenChannel::ALL {
            let channels = channels_of(*place);
            assert!(!channels.is_empty(), "{place}");
            assert!(channels.iter().all(|channel| hidden_channel(*channel) == Some(*place)));
        }
        assert_eq!(hidden_channel(Channel::Visible), None);
    }
}
