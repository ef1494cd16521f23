# What the pages say, in English. Every other catalogue has the same messages (`words.rs` checks that).

# Around every page

skip = Skip to content
nav = Main navigation
nav-verify = Verify a proof
nav-log = Log
nav-register = Takedown register
nav-submissions = My submissions
sign-in = Sign in
sign-out = Sign out
footer-log = Log
footer-api = API reference
footer-object = Request a takedown
back = Back
continue = Continue
change = Change
optional = (optional)
pages = Pagination
newest = Newest
older = Older
copied = Copied
copy-link = Copy link

# Times and counts

moment = { $day } { $month } { $year }, { $time } UTC
month-1 = January
month-2 = February
month-3 = March
month-4 = April
month-5 = May
month-6 = June
month-7 = July
month-8 = August
month-9 = September
month-10 = October
month-11 = November
month-12 = December
minutes = { $count ->
    [one] { $count } minute
   *[other] { $count } minutes
}
hours = { $count ->
    [one] { $count } hour
   *[other] { $count } hours
}
days = { $count ->
    [one] { $count } day
   *[other] { $count } days
}
files = { $count ->
    [one] { $count } file
   *[other] { $count } files
}

# Start page

start-title = Verifiable provenance for AI work samples
start-lead = Contractors submit real work samples for training and evaluating AI models. Their attestations are signed and recorded in a public, tamper-evident log.
start-tasks = What do you want to do?
start-object = Request a takedown or erasure
start-object-hint = Report content that infringes your rights, is confidential or contains your personal data. No account is needed.
start-verify = Verify a proof
start-verify-hint = Verify an audit pack or a signed statement in your browser. The file is not uploaded.
start-submissions = View your submissions
start-submissions-hint = See their status, outstanding items and receipts.
start-log = Browse the log
start-log-hint = Every entry in order, with its inclusion proof.
start-log-size = { $count ->
    [one] The log has { $count } entry.
   *[other] The log has { $count } entries.
}
start-proves = What the log proves
start-proves-who = Which key signed a statement.
start-proves-what = The exact contents of the statement.
start-proves-order = Its permanent position among all statements.
start-not = What it does not prove
start-not-true = That a statement is true.
start-not-all = That no other statement was made elsewhere.
start-how = How it works
start-how-1 = A contractor redacts confidential information, answers questions about the work and signs the attestations.
start-how-2 = An independent reviewer checks the submission. A written policy decides which purposes it is cleared for.
start-how-3 = Every step is logged. Names and files are not in the log: they are stored encrypted and can be erased.
start-how-4 = Anyone can request a takedown. Erasure requires the approval of two legal officers.

# Refusals

fault-title-missing = Page not found
fault-means-missing = Check the address. The item may also have been removed.
fault-title-unknown = Please sign in
fault-means-unknown = This page is for members. Your session may have expired.
fault-title-key = Your key is required
fault-means-key = Single sign-on gives read-only access. To continue, unlock or set up your key.
fault-title-forbidden = You do not have access
fault-means-forbidden = The access policy does not permit this. Contact your program’s administrator if you need access.
fault-title-many = Too many requests
fault-means-many = Wait a moment, then try again.
fault-title-busy = Service unavailable
fault-means-busy = Nothing has been lost. Try again in a few minutes.
fault-title-failed = Something went wrong
fault-means-failed = An internal error occurred. Try again, or report it to the operator of this service.
fault-title-refused = The request could not be completed
fault-means-refused = Go back, correct the problem described below and try again.
left-here = This browser still has drafts or anonymization plans from an earlier session.
left-here-remove = Remove them
typed-sign-in = Your entries have been saved. The form will be restored after you sign in.
typed-back = Return to the form
mend-answer = Check this answer.
mend-sure = Nothing was erased. Select the checkbox to confirm.
mend-reason = Select a reason.
mend-identity = Select how you verified their identity.
mend-key = Enter the 43-character key ID. Ask them to copy it exactly.
mend-lost-key = This is the ID of the lost key. Enter the ID of the new key.
mend-risk = Select the maximum residual risk.
mend-hours = Enter a number of hours.
mend-days = Enter a number of days.
mend-file = Choose a file to upload.
mend-file-cut = The upload was incomplete. Upload the file again.
mend-means = Select how the notice was received.
mend-longer = This deadline cannot be extended, or can no longer be extended.
mend-unnamed = The affected content has not been identified yet. Add it to the case first.
mend-agreement = The agreement has changed since you opened it. Read the new version.
mend-about = Select the item and the type of problem.
mend-scope-both = Select either all purposes or individual purposes, not both.
mend-purpose = Select at least one purpose to withdraw consent for.
mend-scope = Select the scope of the withdrawal.
mend-nobody = No member of this program has this name or e-mail address.
fault-said = Technical details
fault-start = Go to the home page
fault-number = If you report this problem, quote this request ID:

# The log

log-title = Transparency log
log-lead = Every statement has a fixed position in this append-only log. Anyone who keeps a copy of the checkpoint below can detect a changed or removed entry.
log-checkpoint = Checkpoint
log-length = Size
log-size = { $count ->
    [one] { $count } entry
   *[other] { $count } entries
}
log-root = Root hash
log-key = Log public key
log-fingerprint = Key fingerprint
log-succeeds = Successor of
log-succeeds-hint = See what was restored from a backup and what was lost
log-fingerprint-hint = Compare it with the fingerprint from a source that you trust.
log-signed = Download checkpoint
log-how = Verify the log yourself
log-how-1 = The command-line tool saves the log’s key after you confirm its fingerprint, and then verifies proofs offline:
log-how-2 = You can also use your browser:
log-how-3 = The log implements C2SP tlog-tiles and IETF SCITT, so third-party tools can read it.
log-newest = Latest entries
log-older-title = Older entries
log-jump = Show entries before
log-go = Show
log-entry = Entry
log-kind = Type
log-at = Logged
log-leaf = Hash
log-sealed-time = members only
tile-walk = Browse the Merkle tree
tile-title = Merkle tree tile
tile-lead = The log is a Merkle tree stored in tiles of up to 256 hashes. Each hash covers one entry or a whole tile on the level below.
tile-above = Parent tile
tile-file = Download tile
tile-entries = Entries
tile-grows = This tile is partial and grows with the log.
tile-before = Previous tile
tile-after = Next tile
entry-title = Entry { $index }
entry-says = Contents
entry-sealed = The contents of this statement are encrypted. The log records their hash, so anyone who has the contents can prove that they match.
entry-proof = Inclusion proof
entry-without-script = Enable JavaScript to verify the proof in your browser, or download the files below.
entry-holds = Verified by your browser: this entry is in the log. The hashes below lead from the entry to the signed root.
entry-fails = The proof could not be verified. Download the files below and verify them with the command-line tool.
entry-busy = Your browser is verifying the proof.
entry-offline = The proof could not be loaded, so nothing was verified. Reload the page when the service is reachable.
entry-proof-file = Download inclusion proof (.tlog-proof)
entry-statement-file = Download signed statement and receipt (.cose)
entry-own-word = The service itself provides this page. For an independent check, verify the files with a tool from another source.
entry-details = Details
entry-issuer = Signing key
entry-issued = Signed (signer’s clock)
entry-subject = Subject
entry-payload = Payload hash
entry-before = Previous entry
entry-after = Next entry

# Kinds of statements

kind-sealed = Encrypted statement
kind-unreadable = Unreadable statement
kind-manifest = Manifest
kind-request-manifest = Task request manifest
kind-deliverable-manifest = Deliverable manifest
kind-agreement = Data use agreement
kind-agreement-accepted = Agreement acceptance
kind-own-work = Own-work attestation
kind-nda-check = NDA check
kind-redaction-check = Redaction check
kind-task-authority = Task authority attestation
kind-effort = Effort attestation
kind-withdrawal = Consent withdrawal
kind-review = Review
kind-key-approval = Key replacement approval
kind-hold = Legal hold
kind-hold-release = Legal hold release
kind-hold-acknowledged = Legal hold acknowledgment
kind-case-step = Case step
kind-case-approval = Erasure approval
kind-case-extension = Deadline extension
kind-counter-notice = Counter-notice
kind-release-received = Release receipt
kind-purge-confirmed = Deletion confirmation
kind-use = Usage record
kind-scan = Scan
kind-clearance = Clearance decision
kind-access = Access record
kind-case-opened = Case opened
kind-case-moved = Case status change
kind-case-answer = Claimant response
kind-case-searched = Case search
kind-erasure-ordered = Erasure order
kind-erased = Erasure
kind-retention = Retention period
kind-genesis = Genesis entry
kind-policy = Policy version
kind-key-enrolled = Key enrollment
kind-key-rotated = Key rotation
kind-key-revoked = Key revocation
kind-status = Submission status
kind-release = Release

# Checking proofs

verify-title = Verify a proof
verify-lead = Choose the file that you received. Verification runs in your browser, and the file is not uploaded.
verify-script = Verification requires JavaScript, which is disabled. You can use the command-line tool instead.
verify-file = Proof
verify-file-hint = A release or an audit pack (.zip), a certificate of erasure (.pdf) or a signed statement (.cose). If a statement has a separate inclusion proof (.tlog-proof), choose that file next.
verify-choose = Choose a file
verify-drop = or drop it anywhere on this page
verify-same = Verify a single file against the log
verify-progress = Verification progress
verify-same-hint = Choose the file and its supporting files, together or one at a time. This page lists any that are still missing.
verify-same-handed-in = If you submitted it:
verify-same-release = If it is from a release:
verify-trust = Trusted log key
verify-trust-hint = Without a key, everything is verified except the identity of the log. Obtain the key from a source that you trust, separately from the proof.
verify-key = Log public key or contents of a trust file
verify-trust-file = Choose a trust file
verify-own-key = Use this log’s key
verify-own-key-hint = The service itself supplies this key. First compare its fingerprint on the log page.
verify-offline = Offline verifier
verify-offline-hint = The same verifier is available as a single file that works offline, including for proofs from other logs.
verify-offline-file = Download the verifier (verify.html)

# Register of objections

register-title = Takedown register
register-lead = The outcome of every takedown notice and erasure request is public. Claimants’ identities and the contents of their notices are not.
register-object = Request a takedown
register-years = By year
register-year = Year
register-class = Category
register-received = Received
register-upheld = Upheld
register-rejected = Rejected
register-undecided = Open
register-median = Median time to decision
register-cases = All cases
register-empty = No notices have been received.
register-since = Since
register-erased = { $count ->
    [one] { $count } submission erased
   *[other] { $count } submissions erased
}
register-releases = Affected releases:
register-tables = Download as CSV:

class-copyright = Copyright
class-illegal-content = Illegal content
class-personal-data = Personal data
class-confidentiality = Confidentiality
class-withdrawal = Consent withdrawal
class-order = Court or government order
class-retention = Retention period expired
class-other = Other

case-received = Received
case-means-received = The case has been received and will be acknowledged shortly.
case-acknowledged = Acknowledged
case-means-acknowledged = Receipt has been acknowledged. A legal officer will assess the case next.
case-needs-info = Information requested
case-means-needs-info = A legal officer needs more information from the claimant.
case-triaged = Triage
case-means-triaged = A legal officer is identifying the affected content and the next steps.
case-quarantined = Quarantined
case-means-quarantined = Access to the content is restricted, and it cannot be used while the case is investigated.
case-reviewing = Under review
case-means-reviewing = A legal officer is considering the arguments of both parties.
case-upheld = Upheld
case-means-upheld = The claim has been upheld. The remedy is being prepared.
case-partly-upheld = Partly upheld
case-means-partly-upheld = The claim has been upheld for part of the content.
case-rejected = Rejected
case-means-rejected = The content will not be removed. The claimant has been given the reasons.
case-remediating = Erasing
case-means-remediating = The affected content is being erased.
case-propagating = Notifying recipients
case-means-propagating = Recipients of the content are being asked to delete their copies.
case-closed = Closed
case-means-closed = The case has been closed.
case-countered = Counter-notice filed
case-means-countered = The contractor who submitted the content disputes the claim.
case-restored = Restored
case-means-restored = Access to the content has been restored.
case-reopened = Reopened
case-means-reopened = The case has been reopened for another review.

# Objecting

ground-dmca-notice = Copyright: notice under the DMCA
ground-dsa-notice = Illegal content: notice under the Digital Services Act
ground-gdpr-erasure = Personal data: erasure under the GDPR
ground-ccpa-deletion = Personal information: deletion under California law
ground-trade-secret = Trade secret or breach of confidence
ground-withdrawal = Consent withdrawal by the contractor
ground-court-order = Court or government order
ground-retention = Retention period expired
ground-restore = Check after a restore from a backup
ground-misuse = Misuse of a contractor's account
grounds-title = Request a takedown or erasure
grounds-lead = Tell us which content should be removed and why. A legal officer reviews your notice and gives reasons for the decision.
grounds-1 = The form takes about ten minutes. You do not need an account or a submission ID.
grounds-2 = Describe the content as precisely as you can, and we will search for it.
grounds-3 = Nothing is stored until you have checked your answers and selected “Submit notice”.
grounds-choose = Select the legal ground
grounds-choose-hint = If several grounds apply, select the one that matters most to you.
grounds-link = Already submitted a notice? Open the link that you received to see its status.

question-number = Question { $number }
question-of = of { $count }
question-what = Which content is affected?
question-secret = What is confidential about it?
question-order = Details of the order
question-why = Why should it be removed?
question-find = Help us find the content
question-find-hint = These details are optional, but they speed up the search.
question-who = Your details
question-contact = How can we contact you?
question-contact-hint = One contact method is enough. If you give an e-mail address, we notify you of every update.
question-more = Additional information
question-sign = Declarations
files-title = File hashes
files-hint = If you have a copy of a file, its SHA-256 hash identifies exact matches. Only the hash is sent now. You can upload the file later.
files-choose = Choose files to compute their hashes
files-busy = Computing hashes …
check-answers = Check your answers
check-again = Check again
check-title = Check your answers
send-title = Submit your notice
send-hint = By submitting, you confirm that your answers are accurate to the best of your knowledge.
send-kept = Your answers are encrypted and available to legal officers. The public register shows the category of your notice, but not your identity or your answers.
send = Submit notice
not-sent = This could not be submitted
answer-agreed = Yes

fault-prefix = Error:
fault-summary = Some answers need your attention
fault-missing = Complete this field: { $field }
fault-agree = Select the checkbox to confirm: { $field }
fault-choose = Select an answer: { $field }
fault-email = Enter an e-mail address such as name@example.org
fault-date = Select a date, or enter one such as 2026-03-01
fault-line = Enter this on a single line: { $field }
fault-long = Shorten this answer: { $field }
fault-files = Enter one SHA-256 hash per line (64 hexadecimal characters)

received-title = Your notice has been received
received-case = Your case ID is
received-keep = Save this link
received-keep-hint = Use it to see the status of your case and to answer questions. It cannot be recovered. Keep it private: anyone who has it can read our messages to you.
received-next = What happens next
received-next-1 = A legal officer reads your notice and searches for the content.
received-next-2 = Any questions appear on your case page. We also e-mail them to you if you gave an address.
received-next-3 = You receive the decision and the reasons for it.
received-files = You can upload supporting documents on your case page.
received-follow = View case status

case-title = Your case
case-same = This case duplicates another case, which continues:
case-question = We need more information
case-answer = Your answer
case-correct = Correct your earlier answers
case-correct-hint = Complete only the fields that have changed.
case-send-answer = Send answer
case-said = Your activity
said-answer = You answered
said-objection-withdrawn = You withdrew your notice
said-file-sent = You uploaded a file
said-action-filed = You reported a court action
erasure-done = Content has been erased. The certificate says what was destroyed and what remains.
erasure-certificate = Download certificate of erasure (PDF)
case-decisions = Decisions
case-counters = Counter-notices
case-clocks = Deadlines
case-longer = Deadline extended
case-earliest = not before
case-due = due by
case-history = Case history
case-attach = Upload a file
case-attach-hint = For example, correspondence, a contract or the disputed file, up to 10 MB. Only legal officers can open it.
case-attach-which = File
case-attach-send = Upload
case-file = Report a court action
case-file-hint = If you have filed for a court order and tell us before the deadline, the content stays quarantined while the court decides.
case-file-which = Court and case number
case-file-send = Report court action
case-withdraw = Withdraw your notice
case-withdraw-hint = The legal officers are notified of your withdrawal. You cannot undo it, but you can submit a new notice.
case-withdraw-send = Withdraw notice
case-link = Anyone who has the link can open this page. Save the link and keep it private.

# Joining and signing in

sign-in-script = Signing in with a key requires JavaScript, which is disabled.

# Submissions

submissions-program = Program
submissions-empty = You have no submissions yet. Work that you submit appears here with its status.
withdraw-all = Withdraw consent for all my submissions
keep-declaration = What you signed, with the receipt (PDF)
next-blocked = An answer or a file blocks clearance. Correct it, or wait for a legal officer to waive it.
next-see-why = See why
next-lost = To take part with this work, start a new submission.
next-finish = Signing was not completed.
next-finish-go = Finish submitting
next-review = A reviewer checks it next. You do not need to do anything.
next-correct = The reviewer asked for changes.
next-correct-go = Read the comments and resubmit
next-refused = It was reviewed, but is not cleared for any purpose.
next-case = A takedown case restricts it. You may be able to respond.
next-case-go = View the case
next-preserve = Keep your own copies of this work.
next-nothing = You do not need to do anything.
submission-title = Your submission
submission-of = Submitted
submission-missing = Still missing:
submission-cleared = Cleared for:
pack-for = Who is it for?
pack-for-legal = Your counsel or an auditor: everything, including legal holds and cases
pack-for-contractor = The contractor: their answers, scans and reviews
pack-for-consumer = A recipient: file lists and statuses
pack-for-public = Anyone else, such as a claimant: hashes, signatures and statuses, without files
pack-unredacted = This audit pack discloses legal holds and cases. To withhold them, export from the submission’s page.
submission-cases = Takedown cases
submission-locked = quarantined
submission-again = Next steps
submission-again-hint = Read the reviewer’s comments below, correct your files or answers, and resubmit. Passages that the reviewer marked are shown when you amend.
submission-files = Files
keep-title = Download your receipts
keep-hint = Store these with your files. They prove what you signed about which files, independently of this service.
keep-statements = Your signed attestations and receipts
keep-list = Manifest:
verify-same-browser = If you submitted it in a browser: the files under “Download your receipts” on your submission’s page.
submission-no-files = No files are stored for this submission.
submission-file-erased = erased
submission-files-erased = Your files were erased.
submission-files-locked = Your files are restricted because of a takedown case or legal hold. Until it ends, only legal officers can open them.
submission-files-lost-key = Only the key that submitted these files can open them. Your replacement key cannot.
submission-events = Chain of custody
submission-events-hint = Newest first. Each event is a signed statement in the log with its own inclusion proof.
submission-reading = With the contractor’s consent, the text of anonymized copies was given to { $provider } for a second reading.
submission-more = There are earlier events.
event-says = Contents
event-proof = Proof of entry { $index }
event-receipt = Receipt
role-request = Task request
role-deliverable = Deliverable
actor-contractor = You
actor-reviewer = Reviewer
actor-legal = Legal officer
actor-consumer = Dataset consumer
actor-service = Service
payload-withheld = contents withheld
payload-erased = contents erased

state-received = Received
state-means-received = The submission is incomplete: some required attestations are missing.
state-attested = Attested
state-means-attested = You have signed all required attestations. The submission is awaiting review.
state-reviewed = Reviewed
state-means-reviewed = A reviewer accepted the submission, but it is not cleared for any purpose.
state-sent-back = Sent back
state-means-sent-back = A reviewer has requested changes. Read the comments on the submission’s page.
state-cleared = Cleared
state-means-cleared = The submission may be used only for purposes that you consented to.
state-uncleared = Not cleared
state-means-uncleared = The submission is not currently cleared for any purpose.
state-withdrawn = Withdrawn
state-means-withdrawn = You withdrew your consent. The submission may no longer be used.
state-quarantined = Quarantined
state-means-quarantined = The submission cannot be used while a takedown case restricts it.
state-erased = Erased
state-means-erased = The content has been permanently erased. Only its log entries remain.
purpose-training = model training
purpose-evaluation = model evaluation
purpose-redistribution = redistribution

# For legal officers

nav-cases = Cases
office-empty = There are no cases. Takedown notices and erasure requests appear here.
office-case = Case
office-state = Status
office-next = Next deadline
clock-paused = Paused by a legal hold. It starts again when the hold ends.
office-overdue = Overdue:
office-approvals = { $count ->
    [one] { $count } other legal officer has approved erasure.
   *[other] { $count } other legal officers have approved erasure.
}
office-steps = Other actions
office-notice = Notice
office-answer = Claimant response
office-withdrawn = Notice withdrawn
office-filed = Court action filed
office-counter = Counter-notice
office-files = SHA-256 hashes of files:
office-concerned = Affected content
office-alike = Possible duplicate cases

# Errors of the service, by problem type

problem-malformed-request = Some of the information is not valid. Correct it and try again.
problem-payload-schema = Some of the information is missing or inconsistent. Check your answers and try again.
problem-too-large = The request is too large. Shorten the text or choose a smaller file.
problem-forbidden = You do not have permission to do this. Contact your program’s administrator.
problem-no-role = Your key does not have the role that is required to sign this.
problem-not-yours = This submission belongs to another key.
problem-unknown-key = This key is not enrolled. Choose another key file, or ask for an invitation.
problem-key-suspended = Your key is suspended, because single sign-on no longer grants its roles, or because your identity was erased. In the first case, use single sign-on again once your access is restored. You can still withdraw any work of your own.
problem-sign-in-required = This program requires a recent sign-in. Use single sign-on to continue.
problem-revoked-key = This key has been revoked. Use its replacement, or ask your administrator for one. A key from a new invitation cannot withdraw your earlier work.
problem-has-key = This person already has an active key in the program. Replace that key instead.
problem-last-admin = This is the only administrator key. Enroll another administrator before you revoke it.
problem-withdrawn = This submission has been withdrawn. Start a new submission.
problem-locked = This submission is quarantined and cannot be changed.
problem-erased = This content has been erased or is being erased.
problem-on-hold = The work is on legal hold. A legal officer must release the hold first.
problem-case-step = This is not possible at this stage of the case.
problem-case-moved-on = The status of the case has changed. Reload the case and choose the next step.
problem-concerned-list = The list of affected content is not valid. Correct it and try again.
problem-notice-repeated = We have already received an identical notice. Use the link that you were given, or add new information.
problem-too-many-answers = This case cannot accept more responses. Contact the legal officers directly.
problem-review-outdated = The submission has changed since you opened it. Reload it and review it again.
problem-text-superseded = The clause text has been updated. Reload the page and read the new version.
problem-purpose-missing = State the purpose of your access before you open this record.
problem-version-taken = A different release already has this version. Choose another version.
problem-nothing-to-release = No matching submission is cleared for this purpose and free of legal holds and open cases.
problem-agreement-not-accepted = Accept the data use agreement before you download a release.
problem-link-expired = This link has expired. Ask its sender for a new one.
problem-stale = Another change was made at the same time. Reload the page and try again.
problem-busy = The service is busy. Try again in a moment.
denied = You do not have permission for this action: { $action }.
mend-required = Complete this field.
mend-too-long = This text is too long. Shorten it.
mend-characters = Remove invisible characters, and any spaces at the start or end.
mend-submissions = Enter one valid submission ID per line.
mend-excerpt = Enter at least 12 letters or digits to search file contents.
mend-search-empty = Enter a keyword of at least two letters, a file hash, a phrase, a date or a status.
mend-search-operator = NOT, a leading minus sign, wildcards and nested alternatives are not supported. Enter whole words that must all appear, with OR between complete alternatives.
mend-search-dates = The start date must not be after the end date.
mend-search-program = Enter a program. A search without keywords or a file hash covers one program.
mend-no-work = This person has no submissions in the program.
mend-hold-many = Too many submissions match for one legal hold. Narrow the search, or choose a contractor, a release or the whole program.
mend-received = Check the date received. It is in the future or too far in the past.
mend-party = You are a party to this case, so another legal officer must act on it.

# Why a submission is not cleared

uncleared-request-manifest = A current task request manifest is required.
uncleared-deliverable-manifest = A current deliverable manifest is required.
uncleared-own-work = A current own-work attestation is required.
uncleared-nda-check = A current NDA check is required.
uncleared-redaction-check = A current redaction check is required.
uncleared-task-authority = A current task authority attestation is required.
uncleared-effort = A current effort attestation is required.
uncleared-consent = The contractor has not consented to this purpose.
uncleared-withdrawn = The contractor has withdrawn consent.
uncleared-refused-clause = A clause was answered “No”. The answer must be corrected.
uncleared-declared-risk = The declared residual risk exceeds the program’s maximum. Redact the files and resubmit.
uncleared-scan = The files have not been scanned yet.
uncleared-risk = The scan found sensitive information that exceeds the program’s maximum residual risk. Redact the files and resubmit.
uncleared-review = The current attestations have not been reviewed yet.
uncleared-independent-review = The reviewer must be a different person from the contractor.
uncleared-acceptance = No reviewer has accepted the submission.
uncleared-hold = The submission is on legal hold.
uncleared-open-case = A takedown case about the submission is open.
uncleared-flag = A flag must be corrected by the contractor or waived by a legal officer.
uncleared-clearance-policy = No rule of the program’s clearance policy permits this use.
uncleared-evaluation = A rule of the clearance policy could not be evaluated. Contact the operator.
uncleared-other = Another requirement of the clearance policy is not met.

# Events in a chain of custody

event-countered = Filed
event-erase-all = Entire submission
event-originals-uploaded = original files uploaded
event-originals-not-uploaded = original files not uploaded
summary-originals = Originals
summary-originals-uploaded = Uploaded
summary-originals-not-uploaded = Not uploaded
event-risk = residual risk: { $risk }
decided-training = Training
decided-evaluation = Evaluation
decided-redistribution = Redistribution
verdict-accepted = Accepted
verdict-sent-back = Sent back
act-view = Viewed
act-download = Downloaded
act-export = Exported
next-countered = A takedown case restricts it. You have responded.
submission-earlier = Earlier version
