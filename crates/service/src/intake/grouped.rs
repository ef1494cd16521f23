//! Which findings an attestation accepts by rule.

use std::collections::BTreeSet;

use attestry_drafting::interview::{accepted::rule_of, report::SearchReport};
use attestry_proof::payload::redaction_check::{RedactionCheck, Scan};
use attestry_vault::VaultError;
use uuid::Uuid;

use super::{IntakeService, scan::REPORT_BYTES_MAX};
use crate::ServiceError;

impl IntakeService {
    /// The ids that the entries `all:RULE` stand for: those in the report that the contractor signed, and no others.
    pub(super) async fn accepted_by_rule(
        &self,
        submission: Uuid,
        redaction: &RedactionCheck,
    ) -> Result<BTreeSet<String>, ServiceError> {
        let entries = redaction.accepted_findings.iter();
        let rules: BTreeSet<&str> = entries.filter_map(|it| rule_of(it.finding.as_str())).collect();
        let digest = match &redaction.scan {
            Scan::Tool { report_sha256, .. } if !rules.is_empty() => report_sha256.0,
            _ => return Ok(BTreeSet::new()),
        };
        let bytes = match self.kernel.vault.open_file(submission, digest, None).await {
            Ok(file) if file.size <= REPORT_BYTES_MAX => {
                file.into_bytes().await.map_err(VaultError::from)?
            }
            Ok(_) | Err(VaultError::FileUnknown { .. }) => return Ok(BTreeSet::new()),
            Err(error) => return Err(error.into()),
        };
        let Ok(report) = SearchReport::parse(&bytes) else { return Ok(BTreeSet::new()) };
        let accepted = report.blocking().filter(|(_, rule, _)| rules.contains(rule));
        Ok(accepted.map(|(id, ..)| id.to_string()).collect())
    }
}
