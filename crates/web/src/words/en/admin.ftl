# Looking after a program

nav-program = Members
program-client = Client
program-clearance = Clearance policy
program-risk = Maximum residual risk
program-members = Current and former members
program-unnamed = Only administrators and legal officers can see members’ names.
program-who = Name
program-does = Roles
program-key = Key ID
program-nobody = Name unknown
program-ended = Revoked
program-more = More members
program-more-invited = More invitations
program-invited = Pending invitations
program-invited-none = There are no pending invitations.
program-until = Expires on
program-cancel = Revoke invitation
member-contractor = Contractor
member-reviewer = Reviewer
member-legal = Legal officer
member-consumer = Dataset consumer
member-admin = Administrator
member-auditor = Auditor
member-may-contractor = submits work
member-may-reviewer = reviews submissions and accepts them or sends them back
member-may-legal = decides takedown cases and manages legal holds
member-may-consumer = downloads releases
member-may-admin = invites members and creates releases
member-may-auditor = has read-only access to all records
member-joined = Enrolled
member-end = Revoke this key
member-end-hint = A revoked key can no longer sign. Its earlier signatures remain valid. You cannot undo this. A contractor needs the key to withdraw their work, and regains that right only through a replacement key, not through a new invitation.
member-end-own = This is your own key. You will be signed out.
member-end-go = Revoke key
key-end-compromised = Compromised
key-end-lost = Lost
key-end-left-program = Left the program
key-end-misuse = Misuse
key-end-enrolled-in-error = Enrolled in error

# Forgetting who somebody is

forget-title = Erase personal details
forget-hint = For a former member who asks to be forgotten. Their signed statements remain.
forget-lead = Erasure is permanent. Not even this service can recover the name.
forget-own = These are your own details.
forget-goes = What is erased
forget-goes-name = The member’s name, e-mail address and pending invitations
forget-goes-keys = The link between their keys in this program
forget-goes-seen = Identity evidence that officers recorded when replacing a lost key
forget-goes-programs = The same details in every other program that has a member with this e-mail address
forget-stays = What is retained
forget-stays-programs = Any details that other programs have of this person. An administrator of operations can erase them everywhere.
forget-stays-log = The log, including every statement that they signed
forget-stays-work = Their submissions. Removing those requires a consent withdrawal or a legal officer’s decision.
forget-stays-key = This key, which can sign until you revoke it. If single sign-on manages its roles, it is suspended permanently.
forget-stays-backups = The name in backups, until the backups are deleted
forget-first = Before you continue
forget-first-review = Their submissions that are awaiting review can no longer be accepted. Wait until those reviews are complete.
forget-first-hold = The name cannot be erased while the member or their work is part of a legal hold or an open case. A contractor whose work remains keeps their passkeys, so that they can still withdraw consent.
forget-alone = No second approval is required.
forget-sure = I confirm that these details should be erased permanently
forget-go = Erase details

# Inviting

invite-title = Invite a member
invite-lead = The invitee uses a link to create a key and enroll.
invite-name = Name
invite-email = E-mail address
invite-email-hint = The address identifies the person, which prevents members from reviewing their own work under another name.
invite-go = Create invitation
invited-title = Invitation created
invited-lead = Send this link to
invited-hint = The link is shown only once and can be used only once. Anyone who has it can enroll, so do not share it with others. It expires on
programs-all = All programs
programs-since = Created
programs-more = More programs
open-program = Create a program
open-lead = A program is a collection of submissions with its own members and terms.
open-name = Short name
open-name-hint = Use lower-case letters, digits, dots and hyphens. The name is public in the log, so do not include confidential information.
open-title = Title
clearance-standard = Standard: the service scans every file, and a reviewer accepts the submission
clearance-reviewed = Manual review: reviewers read every file, and no scan is required
clearance-commissioned = Commissioned work: as standard, but work that was made for this program is accepted too
risk-none-known = None known
risk-low = Low
risk-medium = Medium
risk-high = High

# Terms

program-originals = Original files
program-originals-allowed = Contractors and portals may upload files that are not anonymized yet.
program-originals-forbidden = Uploading originals is forbidden. Contractors anonymize on their own device, and portals cannot prepare drafts.
program-originals-no-module = This service cannot anonymize in the browser, so contractors need the command line. Ask the operator to install the browser module.
program-originals-allow = Allow uploading originals
program-originals-forbid = Forbid uploading originals
key-is-suspended = Suspended
key-is-overdue = Sign-in overdue
recent-sign-in = Recent sign-in
recent-sign-in-optional = Staff can act with their key alone. Someone who leaves the company and never uses single sign-on again keeps their access until you revoke their key.
recent-sign-in-required = { $count ->
    [one] Staff can act only within one hour of using single sign-on.
   *[other] Staff can act only within { $count } hours of using single sign-on.
}
recent-sign-in-unenforced = The requirement is not enforced, because single sign-on grants no staff role in this program.
recent-sign-in-exempt = Exempt, because no group grants the role:
recent-sign-in-hours = Hours (empty for no limit)
recent-sign-in-save = Save limit
program-decisions = Undecided items
program-decisions-optional = The anonymizer lists words that may identify a client. Contractors may leave them undecided, and the reviewer sees those.
program-decisions-required = Contractors must replace, redact or keep every item that the anonymizer lists. Other work can be neither submitted nor accepted.
program-decisions-require = Require decisions
program-decisions-relax = Make decisions optional
program-approval = Recognized or unread work
program-approval-optional = The reviewer sees whether the second reader could still name the client. The work is cleared either way.
program-approval-required = Work waits for a legal officer’s approval if the second reader could still name its client, or did not read every file in full. Without a second reader, all work waits.
program-approval-require = Require approval
program-approval-relax = Clear without approval
retention-title = Retention period
retention-set = Content is retained for
retention-none = No retention period is set.
retention-hint = When the period expires, legal officers decide whether to erase the content. Nothing is erased automatically.
retention-days = Days (leave empty for no limit)
retention-go = Set retention period
due-title = Content due for disposal
due-lead = A case is opened when a submission’s retention period expires. Erasure requires the approval of two legal officers.
due-nothing = Nothing is due for disposal before
due-work = Submission
due-at = Retention expires
due-next = Next step
due-case = A case is open
due-held = Deferred until the legal hold is released
due-asked = A case will be opened on expiry
due-more = Show more
set-agreement = Data use agreement
set-agreement-lead = Dataset consumers must read and sign this agreement before they download a release. To set individual terms for a consumer, open their page under “Members”.
set-agreement-now = Version { $version } is in force.
set-agreement-none = No agreement is currently required.
set-agreement-text = Agreement text
set-agreement-hint = Changing the text creates a new version, which every consumer must accept. Leave it empty to require no agreement.
set-agreement-go = Publish agreement
own-agreement = Individual data use agreement
own-agreement-lead = You can set individual terms for this consumer in place of the standard agreement. Other consumers cannot see them.
own-agreement-theirs = It applies only to this consumer.
own-agreement-common = It is the standard agreement.
own-agreement-accepted = The consumer has accepted it.
own-agreement-due = The consumer has not accepted it yet.
own-agreement-hint = The consumer must accept this text before their next download. Leave it empty to return to the standard agreement.
make-release = Create a release
make-release-lead = A release bundles the submissions cleared for one purpose under a signed manifest. It cannot be changed later.
make-version-hint = For example, 1.0. Use lower-case letters, digits, dots and hyphens. A version cannot be reused.
make-purpose = Purpose
make-name-hint = The name is public in the log.
make-some = Filter submissions
make-some-hint = Submissions must match every filter that you set. The filters are added to the release name.
make-occupation = Occupations
make-occupation-hint = Occupation codes or prefixes, separated by commas: 13-20, 2411
make-files = File types
make-hours-from = Minimum hours of work
make-hours-until = Maximum hours of work
make-attested-from = Last attested on or after
make-attested-until = Last attested on or before
file-kind-pdf = PDF
file-kind-document = Document
file-kind-spreadsheet = Spreadsheet
file-kind-presentation = Presentation
file-kind-archive = Archive
file-kind-text = Text or code
file-kind-picture = Image
file-kind-sound = Audio or video
file-kind-other = Other

# Rules

nav-rules = Policies
rules-title = Policies and clauses
rules-lead = These policies govern access and clearance. The log records when each version took effect, so every change can be audited.
rules-versions = Version history
rules-version = Version { $version }
rules-changed = { $count ->
    [one] { $count } file changed
   *[other] { $count } files changed
}
rules-first = Initial version
rules-texts = Clause texts
rules-texts-hint = The current versions of the texts that members see before they sign.
rules-text = Text
rules-text-first = This text has no earlier version.
rules-text-after = Changes since version
rules-files = { $count ->
    [one] Policy file in force
   *[other] All { $count } policy files in force
}
rules-changes-lead = Lines marked − were removed, and lines marked + were added.
rules-cut = The comparison is truncated. Download the file to see all of it.
rules-file = Download file
rules-gone = This file was removed.
explain-title = Explain an access decision
explain-who = Member’s key ID
explain-who-hint = The ID is on the member’s page. Leave this empty for a visitor who is not signed in.
explain-action = Action
explain-what = Submission or key
explain-what-hint = Enter its ID if the action applies to one.
explain-go = Evaluate
explain-allowed = Allowed
explain-denied = Denied
explain-no-rule = No rule permits this action.
explain-near = These rules permit it in other circumstances:
explain-rules = { $count ->
    [one] Relevant rule
   *[other] All { $count } relevant rules
}
explain-outcome-applies = applies
explain-outcome-does-not-apply = does not apply
explain-outcome-failed = failed
explain-outcome-not-asked = not evaluated

# How the log is

health-title = Log health
health-goes-on = Running
health-goes-on-means = The log is accepting new statements.
health-stopped = Stopped
health-stopped-means = New statements or files may be refused. Existing entries can still be read and verified.
health-needs = Action required
health-needs-repair = { $count ->
    [one] The last integrity check found { $count } problem. Preserve a copy of the current data, then restore from a backup.
   *[other] The last integrity check found { $count } problems. Preserve a copy of the current data, then restore from a backup.
}
health-needs-room = The disk is almost full, and the log will stop accepting statements when it fills up. Free up space or move to a larger disk.
health-storage = Storage
health-storage-unknown = Storage usage could not be determined. See the server log for the cause.
health-databases = Databases
health-files = Files
health-free = Free disk space
health-checked = Last integrity check
health-findings = { $count ->
    [0] no problems
    [one] { $count } problem
   *[other] { $count } problems
}
health-never-checked = Never. Stop the service periodically and run “attestry fsck”.
health-witnesses = Witnesses
health-witnesses-none = No external witness cosigns this log’s checkpoints yet. Save checkpoints yourself: two inconsistent checkpoints would prove that the log was rewritten.
health-witnesses-hint = Independent witnesses cosign a checkpoint only if it is consistent with the last one that they saw. If you trust a witness, its cosignature shows that the log has not been rewritten.
health-witness-late = Overdue
health-contradicted = A witness has seen a checkpoint that is inconsistent with this log.
health-witness-conflict = Inconsistent with this log
health-witness-conflict-means = This witness saw or cosigned a checkpoint that is inconsistent with this log. Entries may have been lost, or others may be seeing a different log. Ask the operator for an explanation. This warning remains until the witness cosigns a checkpoint of this log again.
health-witness-conflict-since = First detected
health-witness-in-time = Up to date
health-witness-last = Last cosigned:
health-witness-never = Has not cosigned a checkpoint yet.
health-growth = New entries
health-day = Day (UTC)
health-entries = Entries
health-stamps = Trusted timestamps
health-stamps-hint = An external timestamp authority periodically certifies that a checkpoint existed. Every entry that the checkpoint covers existed by that time.
health-stamps-none = No checkpoint has been timestamped yet.
health-by = existed by
health-token = Download timestamp (.tst)

# Actions that the access policy decides

explain-effect-permit = Permits
explain-effect-forbid = Forbids
action-readLog = Read the log
action-readKeys = Read the log’s keys
action-probe = Check service health
action-enroll = Enroll a key
action-signIn = Sign in
action-readEntries = Read log entries
action-createProgram = Create a program
action-readProgram = View the program
action-invite = Invite a member
action-listOwnSubmissions = List own submissions
action-listSubmissions = List all submissions
action-readMembers = View members
action-readAccessRecord = View access records
action-requireSigning = Require re-signing
action-explainDecision = Explain an access decision
action-placeHold = Manage legal holds
action-handleCases = Handle takedown cases
action-approveDestruction = Approve erasure
action-setRetention = Set the retention period
action-readRetention = View content due for disposal
action-createRelease = Create a release
action-setAgreement = Set the data use agreement
action-readReleases = View releases
action-downloadRelease = Download a release
action-readWithdrawals = View recalls and suspensions
action-keepWebhook = Manage a webhook
action-stateUse = Record a use
action-readUses = View all recorded uses
action-listOwnUses = List own recorded uses
action-fileNotice = Submit a takedown notice
action-revokeKey = Revoke a key
action-rotateKey = Rotate a key
action-endSession = End a session
action-approveKey = Approve a key replacement
action-replaceKey = Replace a lost key
action-forgetPerson = Erase personal details
action-answerHold = Acknowledge a legal hold
action-answerRemoval = Respond to a deletion request
action-attest = Sign attestations
action-withdraw = Withdraw consent
action-upload = Upload files
action-stagePayload = Upload a statement’s payload
action-recordManifest = Record a manifest
action-readSubmission = View a submission record
action-readContent = Read a submission’s content
action-exportContent = Export an audit pack
action-review = Accept a submission
action-sendBack = Send a submission back
action-clear = Request clearance
action-followCases = View cases about a submission
action-counter = File a counter-notice

# Dashboard
nav-dashboard = Dashboard
start-dashboard = Open the dashboard
dashboard-unnamed = Only this program’s own administrators and legal officers can see names.
plain-number = { $number }
setup-title = Setup
setup-complete = Setup is complete: e-mail, an administrator, two legal officers, a reviewer and a recent backup.
setup-done = Done
setup-open = To do
setup-invite = Invite
setup-mail = E-mail
setup-mail-how = Without a mail server, invitations and notifications are not sent. Ask the operator to start the service with --mail.
setup-admin = An administrator of this program
setup-admin-how = They see members’ names and create releases. You can invite yourself.
setup-officers = Two legal officers
setup-officers-how = Erasing content takes two different people. They count once they have enrolled.
setup-reviewer = A reviewer
setup-reviewer-how = No submission is cleared without a review.
setup-module = Anonymizing on contractors’ devices
setup-module-how = The browser module is missing, so contractors have to upload their originals or use the command line. Ask the operator to run “attestry doctor”.
setup-model = Finding names
setup-model-how = The name model is missing, so the service’s scans may miss the names of people and companies. Ask the operator to run “attestry doctor”.
setup-tesseract = Reading text in images
setup-tesseract-how = The program tesseract is missing, so the service cannot check images and scanned pages. Ask the operator to run “attestry doctor”.
setup-workers = Isolating uploaded documents
setup-workers-how = The processes that read documents are not fully confined on this system. Ask the operator to run “attestry doctor”.
setup-backup = A backup in the last seven days
setup-backup-how = Ask the operator to run “attestry backup” every day.
setup-last-backup = Last backup:
funnel-title = Progress
funnel-stage = Stage
funnel-contractors = Contractors
funnel-submissions = Submissions
funnel-invited = Invited
funnel-enrolled = Enrolled
funnel-submitted = Submitted
funnel-reviewed = Reviewed
funnel-cleared = Cleared
funnel-released = Released
stuck-title = Needs attention
stuck-none = Nothing is stuck.
stuck-what = Waiting
stuck-count = Total
stuck-long = Over { $days } days
stuck-lost-key = Requests to replace a lost key
stuck-lost-key-next = Verify their identity and approve
stuck-undelivered = Undelivered invitations
stuck-undelivered-next = Check the addresses
stuck-expired = Expired invitations
stuck-expired-next = Resend or revoke them
stuck-no-submission = Contractors without a submission
stuck-no-submission-next = See whom to remind
stuck-incomplete = Incomplete submissions
stuck-incomplete-next = The contractor finishes them under “My submissions”.
stuck-unreviewed = Awaiting review
stuck-unreviewed-next = Invite more reviewers
stuck-sent-back = Sent back
stuck-sent-back-next = The contractor makes the requested changes.
stuck-uncleared = Accepted but not cleared
stuck-uncleared-next = Ask a legal officer to check their flags and legal holds.
stuck-quarantined = Quarantined
stuck-quarantined-next = A legal officer decides the case.
stuck-unreleased = Cleared but not released
stuck-unreleased-next = Create a release

# Inviting from a list
import-title = Invite from a spreadsheet
import-lead = You will see a preview before anything is sent. Members and people with a pending invitation are skipped, so you can upload the same list again.
import-role = Role
import-sheet-hint = Needed only if several sheets have a list.
import-file = CSV or Excel file
import-file-hint = It needs the columns Name (or First name and Last name) and Email. Role and External ID are optional. Up to 10,000 rows.
import-preview = Preview
import-not-a-table = This is not a CSV file or a spreadsheet. Save it as CSV or xlsx.
import-unreadable = The file is damaged or has a password. Open it and save it again as CSV or xlsx.
import-too-large = The file is too large. Split it into files of at most 8 MiB and 10,000 rows.
import-no-list = The file has no list of people. Add a header row with the columns Name and Email.
import-preview-title = Check the invitations
import-another = Choose another file
import-nothing-sent = Nothing has been sent yet.
import-columns = Columns used
import-links-next = You can download the links on the next page.
import-go = { $count ->
    [one] Invite { $count } person
   *[other] Invite { $count } people
}
import-update = Save external IDs
import-row = Row
import-result = Result
import-more = { $count ->
    [one] And { $count } more row.
   *[other] And { $count } more rows.
}
import-errors = Rows with errors
import-errors-hint = These rows are skipped. Correct them and upload the file again, now or later.
import-new = To be invited
import-invited = Already invited
import-member = Already a member
import-former = Former member, not invited again
import-duplicate = Repeats an earlier row
import-no-address = Enter an e-mail address.
import-bad-address = Enter one e-mail address, such as name@example.com.
import-no-name = Enter a name.
import-too-long = Shorten the name, address or external ID to 254 bytes.
import-bad-characters = The row has unreadable characters. Save the file as CSV UTF-8 or as xlsx.
import-shared-address = An earlier row has this address with another name or ID. Each person needs their own.
import-id-taken = This external ID belongs to another address. Correct it, or revoke that invitation first.
import-id-rounded = The spreadsheet rounded the external ID. Format that column as text.
import-hidden = The row is hidden or filtered out. Show it or delete it.
invited-emailed = The link is being e-mailed to
invited-no-mail = This service has no mail server, so it cannot send invitations.
invited-many = { $count ->
    [one] { $count } invitation created
   *[other] { $count } invitations created
}
invited-none = No one needed a new invitation.
invited-many-emailed = The e-mails are on their way. Each link is valid for seven days and replaces earlier ones. The dashboard shows any that cannot be delivered.
invited-many-links = Download the links now, because they are shown only once; “Members” can create new ones. Send each link only to its own person.
invited-download = Download links (CSV)
resend = Resend
resend-expired = { $count ->
    [one] Resend { $count } expired invitation
   *[other] Resend { $count } expired invitations
}

# Finding people
people-title = People
people-search = Find a person
people-query = Search by name, e-mail address or external ID
people-found = { $count ->
    [one] { $count } person
   *[other] { $count } people
}
people-previous = Previous page
people-next = Next page
people-undelivered = Not delivered
people-expired = Expired
member-external-id = External ID

approvals-title = Approvals
approvals-none = No request awaits approval.
dual-control-on = This program is under dual control.
dual-control-entry = See log entry { $entry }
dual-control-off = Dual control is off: one administrator can appoint staff and erase identities.
dual-control-hint = Under dual control, invitation links go only by e-mail or through single sign-on, and two officers sign each grant of a staff role and each erasure of an identity.
dual-control-needs = It needs a mail server and two officers (administrators or legal officers), who both sign the request. It cannot be turned off again.
dual-control-request = Request dual control
approval-dual-control = Turn on dual control
approval-grant = Grant a staff role
approval-erase-identity = Erase an identity
approval-check-dual-control = Sign only if you know each of these people, and they have confirmed their key ID to you. This is permanent.
approval-check-grant = Sign only if you know this person, and that this is their address.
approval-check-erase-identity = The last signature permanently erases the name and e-mail address.
approval-roles = Roles
approval-requested-by = Requested by
approval-by-operator = The operator, from the host, to recover from a lost or stolen key
approval-by-provider = Single sign-on
approval-staff = Staff
approval-blocked = Blocked
approval-signed = You have signed. Another officer must sign too.
approval-sign = Sign and approve
approval-decline = Decline
invited-emailed-only = Under dual control, the link is not shown. It is being e-mailed to
invited-awaits-approval = Once two officers of the program have approved, the link is e-mailed to
invited-many-await-approval = Each link is e-mailed once two officers of the program have approved it.
forget-two = This program is under dual control, so nothing is erased until two officers have signed the request.

# A list's Role column
import-default-role = Role for rows that name none
import-ignore-roles = Give everyone this role, and ignore the file’s Role column
import-roles-ignored = The file’s Role column was ignored, because you chose that or because too few of its cells name a role.
import-roles-need-format = The file’s Role column was ignored, because it needs format version 3. The operator can raise the log’s version with “attestry format --raise 3”.
import-bad-role = Give each person one row, with roles from: Contractor, Reviewer, Legal officer, Dataset consumer, Administrator, Auditor.
