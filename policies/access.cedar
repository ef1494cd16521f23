// Who may do what. Nothing is allowed that no "permit" below allows, and a "forbid" beats every
// "permit". The @id of the rule that decided is what a refused caller is told; @says is its gist.
//
// A role counts only in the program of its key: hence "principal.program == resource.program"
// wherever a role is asked for. The one exception is the program "operations", whose
// administrators run the service and open the other programs.

// ---- everybody -----------------------------------------------------------------------------

@id("public-log")
@says("anyone may read the log's commitments, keys and published texts, and check its health")
permit (
    principal,
    action in
        [Attestry::Action::"readLog", Attestry::Action::"readKeys", Attestry::Action::"probe"],
    resource
);

@id("join-by-invitation")
@says("anyone with an open invitation may enroll a key, and anyone with an enrolled key may sign in")
permit (
    principal,
    action in [Attestry::Action::"enroll", Attestry::Action::"signIn"],
    resource
);

@id("public-entries")
@says("anyone may read entries if this log publishes them")
permit (principal, action == Attestry::Action::"readEntries", resource)
when { resource.publicEntries };

@id("member-entries")
@says("members with a role may read entries")
permit (
    principal is Attestry::Member,
    action == Attestry::Action::"readEntries",
    resource
)
unless { principal.roles.isEmpty() };

@id("revoked-key")
@says("a revoked key may not be used for anything")
forbid (principal is Attestry::Member, action, resource)
when { principal.revoked };

@id("public-notices")
@says("anyone may file a takedown notice, follow it by its link, and view the takedown register")
permit (principal, action == Attestry::Action::"fileNotice", resource);

// ---- programs and keys ---------------------------------------------------------------------

@id("member-program")
@says("members with a role may view their program and list their own submissions")
permit (
    principal is Attestry::Member,
    action in
        [Attestry::Action::"readProgram", Attestry::Action::"listOwnSubmissions"],
    resource is Attestry::Program
)
when { principal.program == resource && !principal.roles.isEmpty() };

@id("staff-work-list")
@says("reviewers, legal officers and auditors may list their program's submissions")
permit (
    principal is Attestry::Member,
    action == Attestry::Action::"listSubmissions",
    resource is Attestry::Program
)
when
{
    principal.program == resource &&
    principal.roles.containsAny([
        Attestry::Role::"reviewer", Attestry::Role::"legal", Attestry::Role::"auditor"
    ])
};

@id("admin-invites")
@says("administrators may invite members to their program")
permit (
    principal is Attestry::Member,
    action == Attestry::Action::"invite",
    resource is Attestry::Program
)
when
{
    principal.program == resource && principal.roles.contains(Attestry::Role::"admin")
};

@id("operations-opens-programs")
@says("administrators of the operations program may create programs and invite members to any of them")
permit (
    principal is Attestry::Member,
    action in [Attestry::Action::"createProgram", Attestry::Action::"invite"],
    resource
)
when
{
    principal.program == Attestry::Program::"operations" &&
    principal.roles.contains(Attestry::Role::"admin")
};

@id("officer-reads-members")
@says("administrators and legal officers may list the members of their program")
permit (
    principal is Attestry::Member,
    action == Attestry::Action::"readMembers",
    resource is Attestry::Program
)
when
{
    principal.program == resource &&
    principal.roles.containsAny([Attestry::Role::"admin", Attestry::Role::"legal"])
};

@id("oversight-reads-records")
@says("legal officers and auditors may see who accessed their program's encrypted content")
permit (
    principal is Attestry::Member,
    action == Attestry::Action::"readAccessRecord",
    resource is Attestry::Program
)
when
{
    principal.program == resource &&
    principal.roles.containsAny([Attestry::Role::"legal", Attestry::Role::"auditor"])
};

@id("officer-explains")
@says("administrators, legal officers and auditors may request an explanation of an access decision")
permit (
    principal is Attestry::Member,
    action == Attestry::Action::"explainDecision",
    resource is Attestry::Program
)
when
{
    principal.program == resource &&
    principal.roles.containsAny([
        Attestry::Role::"admin", Attestry::Role::"legal", Attestry::Role::"auditor"
    ])
};

@id("legal-requires-signing")
@says("legal officers decide who must sign again after a clause of their program changes")
permit (
    principal is Attestry::Member,
    action == Attestry::Action::"requireSigning",
    resource is Attestry::Program
)
when
{
    principal.program == resource && principal.roles.contains(Attestry::Role::"legal")
};

@id("admin-sets-retention")
@says("administrators may set their program's retention period; those of the operations program may set any")
permit (
    principal is Attestry::Member,
    action == Attestry::Action::"setRetention",
    resource is Attestry::Program
)
when
{
    principal.roles.contains(Attestry::Role::"admin") &&
    (principal.program == resource || principal.program == Attestry::Program::"operations")
};

@id("oversight-reads-retention")
@says("legal officers and auditors may see which of their program's submissions are due for disposal")
permit (
    principal is Attestry::Member,
    action == Attestry::Action::"readRetention",
    resource is Attestry::Program
)
when
{
    principal.program == resource &&
    principal.roles.containsAny([Attestry::Role::"legal", Attestry::Role::"auditor"])
};

@id("legal-holds-and-cases")
@says("legal officers may place legal holds and handle takedown cases in their program")
permit (
    principal is Attestry::Member,
    action in
        [Attestry::Action::"placeHold",
         Attestry::Action::"handleCases",
         Attestry::Action::"approveDestruction"],
    resource is Attestry::Program
)
when
{
    principal.program == resource && principal.roles.contains(Attestry::Role::"legal")
};

@id("custodian-answers")
@says("custodians may view and acknowledge the legal holds that name them")
permit (
    principal is Attestry::Member,
    action == Attestry::Action::"answerHold",
    resource is Attestry::Member
)
when { principal == resource };

@id("recipient-answers")
@says("recipients of a release may view their deletion requests and confirm deletion")
permit (
    principal is Attestry::Member,
    action == Attestry::Action::"answerRemoval",
    resource is Attestry::Member
)
when { principal == resource };

@id("admin-creates-releases")
@says("administrators may create releases in their program and set its data use agreement")
permit (
    principal is Attestry::Member,
    action in [Attestry::Action::"createRelease", Attestry::Action::"setAgreement"],
    resource is Attestry::Program
)
when
{
    principal.program == resource && principal.roles.contains(Attestry::Role::"admin")
};

@id("releases-of-own-program")
@says("consumers, administrators, legal officers and auditors may view their program's releases, recalls and suspensions")
permit (
    principal is Attestry::Member,
    action in
        [Attestry::Action::"readReleases", Attestry::Action::"readWithdrawals"],
    resource is Attestry::Program
)
when
{
    principal.program == resource &&
    principal.roles.containsAny([
        Attestry::Role::"consumer", Attestry::Role::"admin",
        Attestry::Role::"legal", Attestry::Role::"auditor"
    ])
};

@id("consumer-downloads")
@says("consumers, legal officers and auditors may download the releases of their program")
permit (
    principal is Attestry::Member,
    action == Attestry::Action::"downloadRelease",
    resource is Attestry::Program
)
when
{
    principal.program == resource &&
    principal.roles.containsAny([
        Attestry::Role::"consumer", Attestry::Role::"legal", Attestry::Role::"auditor"
    ])
};

@id("consumer-webhook")
@says("consumers may register a webhook for the releases of their program")
permit (
    principal is Attestry::Member,
    action == Attestry::Action::"keepWebhook",
    resource is Attestry::Program
)
when
{
    principal.program == resource &&
    principal.roles.contains(Attestry::Role::"consumer")
};

@id("consumer-states-use")
@says("consumers may accept agreements, record their use of their program's releases, and view their own records")
permit (
    principal is Attestry::Member,
    action in [Attestry::Action::"stateUse", Attestry::Action::"listOwnUses"],
    resource is Attestry::Program
)
when
{
    principal.program == resource && principal.roles.contains(Attestry::Role::"consumer")
};

@id("oversight-reads-uses")
@says("legal officers, administrators and auditors may see which runs used releases of their program")
permit (
    principal is Attestry::Member,
    action == Attestry::Action::"readUses",
    resource is Attestry::Program
)
when
{
    principal.program == resource &&
    principal.roles.containsAny([
        Attestry::Role::"legal", Attestry::Role::"admin", Attestry::Role::"auditor"
    ])
};

@id("own-key")
@says("members may rotate and revoke their own key and end their own sessions")
permit (
    principal is Attestry::Member,
    action in
        [Attestry::Action::"revokeKey",
         Attestry::Action::"rotateKey",
         Attestry::Action::"endSession"],
    resource is Attestry::Member
)
when { principal == resource };

@id("admin-ends-keys")
@says("administrators may revoke keys and end sessions in their program; those of the operations program may do so in any")
permit (
    principal is Attestry::Member,
    action in [Attestry::Action::"revokeKey", Attestry::Action::"endSession"],
    resource is Attestry::Member
)
when
{
    principal.roles.contains(Attestry::Role::"admin") &&
    (principal.program == resource.program ||
     principal.program == Attestry::Program::"operations")
};

@id("officer-forgets-person")
@says("administrators and legal officers may erase the identity of a key's holder in their program")
permit (
    principal is Attestry::Member,
    action == Attestry::Action::"forgetPerson",
    resource is Attestry::Member
)
when
{
    principal.program == resource.program &&
    principal.roles.containsAny([Attestry::Role::"admin", Attestry::Role::"legal"])
};

@id("operations-forgets-person")
@says("administrators of the operations program may erase the identity of any key's holder")
permit (
    principal is Attestry::Member,
    action == Attestry::Action::"forgetPerson",
    resource is Attestry::Member
)
when
{
    principal.program == Attestry::Program::"operations" &&
    principal.roles.contains(Attestry::Role::"admin")
};

@id("officer-approves-key")
@says("administrators and legal officers may approve the replacement of a lost key in their program")
permit (
    principal is Attestry::Member,
    action == Attestry::Action::"approveKey",
    resource is Attestry::Member
)
when
{
    principal.program == resource.program &&
    principal.roles.containsAny([Attestry::Role::"admin", Attestry::Role::"legal"]) &&
    principal has person &&
    resource has person &&
    principal.person != resource.person
};

@id("two-officers-replace-key")
@says("two different administrators or legal officers of a program may replace a lost key")
permit (
    principal is Attestry::Member,
    action == Attestry::Action::"replaceKey",
    resource is Attestry::Member
)
when
{
    principal.program == resource.program &&
    principal.roles.containsAny([Attestry::Role::"admin", Attestry::Role::"legal"]) &&
    context has secondOfficer &&
    context.secondOfficer.program == resource.program &&
    context.secondOfficer.roles.containsAny([
        Attestry::Role::"admin", Attestry::Role::"legal"
    ]) &&
    !context.secondOfficer.revoked &&
    principal has person &&
    context.secondOfficer has person &&
    principal.person != context.secondOfficer.person
};

// The service asks without a second officer only if the holder proved their e-mail address.
@id("one-officer-recovers-contractor")
@says("one administrator or legal officer may replace the lost key of a contractor who proved their e-mail address")
permit (
    principal is Attestry::Member,
    action == Attestry::Action::"replaceKey",
    resource is Attestry::Member
)
when
{
    principal.program == resource.program &&
    principal.roles.containsAny([Attestry::Role::"admin", Attestry::Role::"legal"]) &&
    resource.roles == [Attestry::Role::"contractor"] &&
    principal has person &&
    resource has person
}
unless { context has secondOfficer };

@id("admin-key-takes-an-admin")
@says("replacing an administrator's lost key requires the approval of another administrator")
forbid (
    principal is Attestry::Member,
    action == Attestry::Action::"replaceKey",
    resource is Attestry::Member
)
when { resource.roles.contains(Attestry::Role::"admin") }
unless
{
    principal.roles.contains(Attestry::Role::"admin") ||
    (context has secondOfficer && context.secondOfficer.roles.contains(Attestry::Role::"admin"))
};

@id("not-ones-own-lost-key")
@says("officers may not approve the replacement of their own key")
forbid (
    principal is Attestry::Member,
    action == Attestry::Action::"replaceKey",
    resource is Attestry::Member
)
when
{
    resource has person &&
    ((principal has person && principal.person == resource.person) ||
     (context has secondOfficer &&
      context.secondOfficer has person &&
      context.secondOfficer.person == resource.person))
};

// ---- submissions: contractors --------------------------------------------------------------

@id("contractor-submits")
@says("contractors may upload files for, and attest to, their own submissions")
permit (
    principal is Attestry::Member,
    action in
        [Attestry::Action::"attest",
         Attestry::Action::"upload",
         Attestry::Action::"stagePayload",
         Attestry::Action::"recordManifest"],
    resource is Attestry::Submission
)
when
{
    principal == resource.owner &&
    principal.program == resource.program &&
    principal.roles.contains(Attestry::Role::"contractor")
};

@id("owner-withdraws")
@says("owners may withdraw their submissions at any time, regardless of their current roles")
permit (
    principal is Attestry::Member,
    action in
        [Attestry::Action::"withdraw", Attestry::Action::"stagePayload"],
    resource is Attestry::Submission
)
when { principal == resource.owner && principal.program == resource.program };

@id("owner-answers-cases")
@says("owners may view takedown cases about their submissions and file a counter-notice")
permit (
    principal is Attestry::Member,
    action in [Attestry::Action::"followCases", Attestry::Action::"counter"],
    resource is Attestry::Submission
)
when { principal == resource.owner && principal.program == resource.program };

@id("replacement-follows-cases")
@says("a replacement key may view takedown cases about the lost key's submissions")
permit (
    principal is Attestry::Member,
    action == Attestry::Action::"followCases",
    resource is Attestry::Submission
)
when
{
    principal has replaces &&
    principal.replaces == resource.owner &&
    principal.program == resource.program
};

@id("replacement-withdraws")
@says("a replacement key may withdraw the lost key's submissions, but not change them")
permit (
    principal is Attestry::Member,
    action in
        [Attestry::Action::"withdraw",
         Attestry::Action::"stagePayload",
         Attestry::Action::"readSubmission"],
    resource is Attestry::Submission
)
when
{
    principal has replaces &&
    principal.replaces == resource.owner &&
    principal.program == resource.program
};

@id("owner-reads")
@says("owners may read their submissions")
permit (
    principal is Attestry::Member,
    action in
        [Attestry::Action::"readSubmission", Attestry::Action::"readContent"],
    resource is Attestry::Submission
)
when
{
    principal == resource.owner &&
    principal.program == resource.program &&
    !principal.roles.isEmpty()
};

@id("withdrawn-submission")
@says("a withdrawn submission cannot be amended or reviewed")
forbid (
    principal,
    action in
        [Attestry::Action::"attest",
         Attestry::Action::"upload",
         Attestry::Action::"recordManifest",
         Attestry::Action::"review",
         Attestry::Action::"sendBack",
         Attestry::Action::"clear"],
    resource is Attestry::Submission
)
when { resource.withdrawn };

@id("erased-submission")
@says("only the record of an erased submission remains")
forbid (principal, action, resource is Attestry::Submission)
when { resource.state == Attestry::State::"erased" }
unless
{
    action == Attestry::Action::"readSubmission" ||
    action == Attestry::Action::"exportContent" ||
    action == Attestry::Action::"followCases"
};

@id("held-content")
@says("only legal officers may access content that is on legal hold or quarantined")
forbid (
    principal is Attestry::Member,
    action in
        [Attestry::Action::"readContent", Attestry::Action::"exportContent"],
    resource is Attestry::Submission
)
when { resource.held || resource.state == Attestry::State::"quarantined" }
unless { principal.roles.contains(Attestry::Role::"legal") };

// ---- submissions: staff --------------------------------------------------------------------

@id("staff-reads")
@says("reviewers, legal officers and auditors may read submissions of their program")
permit (
    principal is Attestry::Member,
    action in
        [Attestry::Action::"readSubmission", Attestry::Action::"readContent"],
    resource is Attestry::Submission
)
when
{
    principal.program == resource.program &&
    principal.roles.containsAny([
        Attestry::Role::"reviewer", Attestry::Role::"legal", Attestry::Role::"auditor"
    ])
};

@id("legal-exports")
@says("legal officers may export submissions of their program, but not their own")
permit (
    principal is Attestry::Member,
    action == Attestry::Action::"exportContent",
    resource is Attestry::Submission
)
when
{
    principal.program == resource.program &&
    principal != resource.owner &&
    principal.roles.contains(Attestry::Role::"legal")
};

@id("reviewer-reviews")
@says("reviewers may accept, send back and request clearance for submissions in their program")
permit (
    principal is Attestry::Member,
    action in
        [Attestry::Action::"review",
         Attestry::Action::"sendBack",
         Attestry::Action::"clear"],
    resource is Attestry::Submission
)
when
{
    principal.program == resource.program &&
    principal.roles.contains(Attestry::Role::"reviewer")
};

@id("no-review-of-own-work")
@says("reviewers may not review their own submissions")
forbid (
    principal,
    action in
        [Attestry::Action::"review",
         Attestry::Action::"sendBack",
         Attestry::Action::"clear"],
    resource is Attestry::Submission
)
when { principal == resource.owner };

@id("review-by-another-person")
@says("the reviewer must be on record as a different person from the owner")
forbid (
    principal is Attestry::Member,
    action in
        [Attestry::Action::"review",
         Attestry::Action::"sendBack",
         Attestry::Action::"clear"],
    resource is Attestry::Submission
)
unless
{
    principal has person &&
    resource has ownerPerson &&
    principal.person != resource.ownerPerson
};
