// When a submission is cleared for a purpose. The program's clearance policy, by name, permits it;
// each "forbid" is one thing that must not be missing. What is absent or unknown counts as missing.
// @missing is the word that the decision gives as a reason.

@id("clearance-standard")
@says("under the standard clearance policy, a submission is cleared unless another rule forbids it")
permit (
    principal is Attestry::Service,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
when { resource.clearancePolicy == "standard" };

@id("clearance-reviewed")
@says("under the clearance policy \"reviewed\", a submission is cleared on the same terms, but without a scan")
permit (
    principal is Attestry::Service,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
when { resource.clearancePolicy == "reviewed" };

@id("clearance-commissioned")
@says("under the clearance policy \"commissioned\", a submission is cleared on the standard terms, even if it was not done on the job")
permit (
    principal is Attestry::Service,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
when { resource.clearancePolicy == "commissioned" };

// ---- statements by the contractor ----------------------------------------------------------

@id("needs-request-manifest")
@says("requires a current task request manifest, signed by a valid key and not withdrawn")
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
@says("requires a current deliverable manifest, signed by a valid key and not withdrawn")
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
@says("requires a current own-work attestation, signed by a valid key and not withdrawn")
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
@says("requires a current NDA check, signed by a valid key and not withdrawn")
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
@says("requires a current redaction check, signed by a valid key and not withdrawn")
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
@says("requires a current task authority attestation, signed by a valid key and not withdrawn")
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
@says("requires a current effort attestation, signed by a valid key and not withdrawn")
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
@says("requires consent to this purpose in the own-work attestation")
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
@says("a withdrawn submission cannot be cleared")
@missing("withdrawn")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
when { resource.withdrawn };

@id("no-clause-refused")
@says("a submission cannot be cleared if a clause is answered no")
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
@says("the residual risk that the contractor declares must not exceed the program's maximum")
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
@says("files that another contractor also submitted, or that were erased elsewhere, require a legal officer's waiver")
@missing("other")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
unless { resource.waived.containsAll(resource.duplicateContent) };

// ---- checks by others ----------------------------------------------------------------------

@id("needs-scan")
@says("requires a scan, unless the program relies on manual review instead")
@missing("scan")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
unless { resource has scanRisk || resource.clearancePolicy == "reviewed" };

@id("risk-within-limit")
@says("the residual risk that the scan finds must not exceed the program's maximum")
@missing("risk")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
when { resource has scanRisk && resource.scanRisk > resource.allowedRisk };

@id("needs-review")
@says("requires a review of the current statements, signed by a valid key")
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
@says("the reviewer must be a different person from the contractor")
@missing("independent-review")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
when { resource has review && resource.review.samePerson };

@id("review-accepts")
@says("the reviewer must have accepted the submission")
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
@says("the submission must be known to be free of legal holds")
@missing("hold")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
unless { resource has holds && resource.holds == 0 };

@id("no-open-case")
@says("the submission must be known to have no open case")
@missing("open-case")
forbid (
    principal,
    action == Attestry::Action::"grantClearance",
    resource is Attestry::Dossier
)
unless { resource has openCases && resource.openCases == 0 };
