// When a submission is cleared for a purpose. The program's clearance policy, by name, permits it;
// each "forbid" is one thing that must not be missing. What is absent or unknown counts as missing.
// @missing is the word that the decision gives as a reason.

@id("clearance-standard")
@says("programs under the standard clearance policy clear what nothing below stands against")
permit (
    principal is Attestry::Service,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
when { resource.clearancePolicy == "standard" };

@id("clearance-reviewed")
@says("programs under the clearance policy \"reviewed\" clear on the same terms, but for the scan")
permit (
    principal is Attestry::Service,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
when { resource.clearancePolicy == "reviewed" };

// ---- statements by the contractor ----------------------------------------------------------

@id("needs-request-manifest")
@says("needs a manifest of the request: current, not taken back, by a valid key")
@missing("request-manifest")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
unless
{
    resource has requestManifest &&
    resource.requestManifest.current &&
    resource.requestManifest.keyValid &&
    !resource.requestManifest.withdrawn
};

@id("needs-deliverable-manifest")
@says("needs a manifest of the deliverable: current, not taken back, by a valid key")
@missing("deliverable-manifest")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
unless
{
    resource has deliverableManifest &&
    resource.deliverableManifest.current &&
    resource.deliverableManifest.keyValid &&
    !resource.deliverableManifest.withdrawn
};

@id("needs-own-work")
@says("needs an own-work statement: current, not taken back, by a valid key")
@missing("own-work")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
unless
{
    resource has ownWork &&
    resource.ownWork.current &&
    resource.ownWork.keyValid &&
    !resource.ownWork.withdrawn
};

@id("needs-nda-check")
@says("needs an NDA check: current, not taken back, by a valid key")
@missing("nda-check")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
unless
{
    resource has ndaCheck &&
    resource.ndaCheck.current &&
    resource.ndaCheck.keyValid &&
    !resource.ndaCheck.withdrawn
};

@id("needs-redaction-check")
@says("needs a redaction check: current, not taken back, by a valid key")
@missing("redaction-check")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
unless
{
    resource has redactionCheck &&
    resource.redactionCheck.current &&
    resource.redactionCheck.keyValid &&
    !resource.redactionCheck.withdrawn
};

@id("needs-task-authority")
@says("needs a task-authority statement: current, not taken back, by a valid key")
@missing("task-authority")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
unless
{
    resource has taskAuthority &&
    resource.taskAuthority.current &&
    resource.taskAuthority.keyValid &&
    !resource.taskAuthority.withdrawn
};

@id("needs-effort")
@says("needs an effort statement: current, not taken back, by a valid key")
@missing("effort")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
unless
{
    resource has effort &&
    resource.effort.current &&
    resource.effort.keyValid &&
    !resource.effort.withdrawn
};

@id("needs-consent")
@says("needs consent to this very purpose, in the own-work statement")
@missing("consent")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
unless
{
    resource has ownWork && resource.ownWork.purposes.contains(resource.purpose)
};

@id("not-withdrawn")
@says("a submission that was withdrawn is not cleared")
@missing("withdrawn")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
when { resource.withdrawn };

@id("no-clause-refused")
@says("nothing is cleared on a statement in which a clause is answered no")
@missing("refused-clause")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
when
{
    (resource has requestManifest && resource.requestManifest.refusals > 0) ||
    (resource has deliverableManifest && resource.deliverableManifest.refusals > 0) ||
    (resource has ownWork && resource.ownWork.refusals > 0) ||
    (resource has ndaCheck && resource.ndaCheck.refusals > 0) ||
    (resource has redactionCheck && resource.redactionCheck.refusals > 0) ||
    (resource has taskAuthority && resource.taskAuthority.refusals > 0) ||
    (resource has effort && resource.effort.refusals > 0)
};

@id("declared-risk-within-limit")
@says("the contractor must declare no more risk than the program allows")
@missing("declared-risk")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
unless
{
    resource has redactionCheck &&
    resource.redactionCheck has declaredRisk &&
    resource.redactionCheck.declaredRisk <= resource.allowedRisk
};

@id("no-adverse-answer")
@says("an answer that admits a problem must be corrected by the contractor or waived by a legal officer")
@missing("other")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
unless { resource.waived.containsAll(resource.adverseAnswers) };

@id("no-duplicate-content")
@says("files that another contractor submitted too, or that were erased elsewhere, need a legal officer's waiver")
@missing("other")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
unless { resource.waived.containsAll(resource.duplicateContent) };

// ---- checks by others ----------------------------------------------------------------------

@id("needs-scan")
@says("needs a scan, unless the program is one whose files people review instead")
@missing("scan")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
unless { resource has scanRisk || resource.clearancePolicy == "reviewed" };

@id("risk-within-limit")
@says("the scan must find no more risk than the program allows")
@missing("risk")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
when { resource has scanRisk && resource.scanRisk > resource.allowedRisk };

@id("needs-review")
@says("needs a review of the current statements, by a valid key")
@missing("review")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
unless
{
    resource has review && resource.review.current && resource.review.keyValid
};

@id("reviewed-by-another-person")
@says("the reviewer must be another person than the contractor")
@missing("independent-review")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
when { resource has review && resource.review.samePerson };

@id("review-accepts")
@says("the review must accept")
@missing("acceptance")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
when
{
    resource has review &&
    resource.review.verdict != Attestry::Verdict::"accepted"
};

// ---- locks ---------------------------------------------------------------------------------

@id("no-hold")
@says("no hold may be on it, and that must be known")
@missing("hold")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
unless { resource has holds && resource.holds == 0 };

@id("no-open-case")
@says("no case about it may be open, and that must be known")
@missing("open-case")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
unless { resource has openCases && resource.openCases == 0 };
