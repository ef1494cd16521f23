//! Recalls in the public log that do not apply to a recipient's copy, which only the service can tell.

use std::collections::HashSet;

use attestry_client::{Client, failure::Failure};
use attestry_proof::payload::recall::Disposition;
use attestry_verify::{Report, release::ReleaseFinding};
use uuid::Uuid;

const SUSPENDED: &str = "not-cleared";

/// Whether it tells the recipient to delete a member, now or after another export.
fn is_recall(finding: &ReleaseFinding) -> bool {
    finding.disposition() == Some(Disposition::Recalled) || finding.code == "cleared-anew"
}

/// Turns a recall into a suspension if the service lists its member as `suspended`. Returns the code that it had.
pub fn correct(finding: &mut ReleaseFinding, suspended: &HashSet<Uuid>) -> Option<&'static str> {
    let id = finding.submission.as_ref()?.parse().ok()?;
    (is_recall(finding) && suspended.contains(&id)).then(|| {
        finding.reason = format!(
            "{id} is suspended: {}. The log shows a recall or a later clearance, but the service reports that this version must not be deleted",
            Disposition::Suspended.instruction()
        );
        std::mem::replace(&mut finding.code, SUSPENDED)
    })
}

/// Corrects the recalls in the report on one release.
pub(super) async fn correct_report(
    client: &Client,
    (program, version): (&str, &str),
    report: &mut Report,
) -> Result<(), Failure> {
    for release in report.releases.iter_mut().filter(|it| it.findings.iter().any(is_recall)) {
        let suspended = HashSet::from_iter(client.suspended_members(program, version).await?);
        for code in release.findings.iter_mut().filter_map(|it| correct(it, &suspended)) {
            release.finding_counts.entry(code).and_modify(|count| *count -= 1);
            *release.finding_counts.entry(SUSPENDED).or_default() += 1;
        }
        release.finding_counts.retain(|_, count| *count > 0);
    }
    Ok(())
}
