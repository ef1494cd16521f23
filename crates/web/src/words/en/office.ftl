# Steps of legal officers

nav-search = Search
nav-holds = Legal holds
office-which = Filter cases
office-open = Open, by deadline
office-all = All, newest first
office-none-open = There are no open cases. New takedown notices and erasure requests appear here.
office-next-step = Next step
office-look = Search for the content
office-look-hint = Find the submissions that the notice concerns. Then add them to the case, quarantine them or place a legal hold.
office-not-found = No content has been identified yet.
office-no-holds = This case has no active legal hold.
office-hold-affected = Place a legal hold on the affected content
office-longer = Deadline extended
clock-started = Runs from
longer-title = Extend deadline
longer-hint = The law allows one extension, and only where it is necessary.
longer-told = The claimant receives your reason by e-mail.
longer-tell = The claimant gave no e-mail address. Notify them of your reason yourself before the original deadline, or the extension is not valid.
longer-until = The new deadline is
longer-why = Reason for the extension
step-refused = This cannot be signed yet
step-unsigned = Your unsigned text:
step-conditions = This step requires that:
step-second-officer = a second legal officer has approved it
step-no-hold = none of the content is under legal hold
step-waiting-time = the waiting period has ended
step-includes = One confirmation also signs these earlier steps:
step-earliest = The waiting period ends on
step-recipients = every recipient has confirmed deletion or been escalated
step-reason = Reason
step-question = Question for the claimant
step-answer = Response received
step-counter-notice = Text of the counter-notice
step-arrived-hint = The deadlines of this counter-notice run from this date.
step-reasons = Statement of reasons
step-note = Note to the parties
step-text-hint = Everyone who is notified of this step can read this text.
office-other-versions = These are sources or other versions of the affected files, and this case does not erase them. To erase them, list them as affected content, in this case or a new one.
step-concerned = Affected content
step-concerned-hint = Enter one submission ID per line. To specify a single file, add its SHA-256 hash after the ID. The file’s source, extracted text and other versions are added to the list. To leave one out, enter its line with a minus sign in front.
step-evidence = Supporting documents
step-evidence-hint = Enter the SHA-256 hash of each document, one per line. The documents are not uploaded.
approve-title = Your approval is needed for erasure
approve-hint = Another legal officer upheld this case. Review the reasons and the affected content below. Nothing is erased without the approval of two legal officers.
approve-note = Note
approve-go = Approve erasure
approve-done = You have approved erasure.

# Objecting to a case

object-title = File a counter-notice
object-lead = A legal officer reviews your counter-notice and considers both sides. The claimant may receive a copy.
object-go = File a counter-notice

# Objections that came another way

enter-title = Record a notice received by other means
enter-lead = Use this form for a notice received by post, e-mail, telephone or in person. The case page then shows a link for you to give to the claimant.
enter-refused = The notice could not be recorded
enter-as-said = Record the notice in the claimant’s own words where possible.
enter-means = How the notice was received
enter-arrived = Date received
enter-arrived-hint = The deadlines of the case run from this date.
enter-said = Contents of the notice
enter-said-hint = In these questions, “you” means the claimant. Leave a field empty if they did not provide it; you can request it later. Select a declaration only if they made it.
enter-recorded = The record will show that you entered this notice, and when.
enter-go = Open case
came-by = Received
came-on = Date
came-entered = Recorded by
came-letter = By post
came-e-mail = By e-mail
came-telephone = By telephone
came-in-person = In person
came-other = By other means
came-link = Give this link to the claimant
came-link-hint = The claimant uses it to follow the case, answer questions or withdraw the notice. It is shown only to you, until the case is closed.
office-missing = The claimant has not yet provided this required information:

# Those who have a copy

copies-title = Recipients
copies-lead = These recipients downloaded a release before the content was quarantined. Each is asked to delete the content and confirm the deletion.
copies-who = Recipient
copies-release = Release
copies-state = Status
copies-late = Confirmation overdue
copies-remains = Remaining copies reported by the recipient:
copies-more = { $count ->
    [one] { $count } more recipient is not shown.
   *[other] { $count } more recipients are not shown.
}
copies-wrote-to = contacted
copies-refused = The escalation could not be recorded
copies-note = Escalate a recipient
copies-note-hint = Contact any recipient who has not confirmed, and record it here. You can close the case when every recipient has confirmed deletion or been escalated.
copies-note-who = Recipient
copies-note-to = Person contacted
copies-note-on = Date of contact
copies-note-what = Summary of the message or agreement
copies-note-go = Record escalation
copy-due = Notification pending
copy-sent = Notified
copy-acknowledged = Acknowledged
copy-purge-confirmed = Deletion confirmed
copy-failed = Notification failed
copy-escalated = Escalated

# Notices and contractors that cannot be reached

notices-unhandled = { $count ->
    [one] No legal officer can act on { $count } takedown notice, and its deadlines are running.
   *[other] No legal officer can act on { $count } takedown notices, and their deadlines are running.
}
notices-invite = Invite a legal officer, with name and e-mail address
notices-no-officer = The program “operations” has no legal officer. A takedown notice that cannot be assigned to a single program will reach no one until you invite one.
contractor-erased-with-case = The case was upheld as the contractor’s own request. Erasure also removes their name and e-mail address.
contractor-still-needed = This is the contractor’s own request, but they have other submissions, another open case or another program. Their name and e-mail address are retained, and the case does not close automatically. Close it and explain why they are retained; you can erase them on the member’s page afterwards.
contractor-kept = The contractor’s name and e-mail address are retained. If this is the contractor’s own request, select that reason when you uphold it.
office-without-address = No e-mail address is known for the contractors of these submissions, so no notification is sent. Inform them by other means.

# Records of others

record-title = Submission record
record-contractor = Contractor
record-elsewhere = To open a submission of another program, search for it from a case.
event-hold-matched = Placed on legal hold
record-files = View files
side-request = Task request
side-deliverable = Deliverable
pack-title = Export
pack-hint = An audit pack contains this record and all its proofs. Anyone can verify it without trusting this service.
pack-case = One audit pack with all submissions of this case.
pack-hold = One audit pack with all submissions under this legal hold.
pack-person = One audit pack with this person’s details and all their submissions.
pack-release = One audit pack with all submissions in this release.
pack-logged = The export is logged, and a large pack can take a few minutes.
pack-for-person = This person, in answer to an access request (GDPR Art. 15)
pack-for-missing = Select who the audit pack is for.
progress-exported = Submissions exported:
progress-omitted = The pack is incomplete. Tell the operator that these submissions cannot be read:
progress-aborted = The export stopped before its end. Discard the file and try again.
progress-erasure = Progress of the erasure
progress-ordered = Ordered:
progress-searched = Searched for copies:
progress-erased = Erased:
progress-held = Waiting for the release of a legal hold:
progress-failed = Not erased. Tell the operator that these submissions cannot be read or deleted:
progress-ended = Show the result
pack-with-natives = Include the native files
pack-fuller = Also include earlier versions of the work, and text for review platforms. The recipient then needs tools of format version { $version }.
pack-go = Export audit pack
pack-natives = Export with native files
access-title = State your purpose of access
access-lead = This record is confidential. Your purpose and the time of access are logged in its chain of custody.
access-why = Purpose
access-legal = Legal matter
access-case = Takedown case
access-audit = Audit
access-review = Review
access-support = Contractor support
access-note = Details
access-go = Open record
work-received = Received
work-attested = Attested
work-reviewed = Reviewed
work-sent-back = Sent back
work-cleared = Cleared
work-uncleared = Not cleared
work-withdrawn = Withdrawn
work-quarantined = Quarantined
work-erased = Erased

# Searching

search-title = Search
search-logged = Your search is logged in the chain of custody of every submission that it finds.
search-refused = The search could not be run
search-found = { $count ->
    [0] No submissions found
    [one] { $count } submission found
   *[other] { $count } submissions found
}
search-found-so-far = { $count ->
    [0] No submissions found so far
    [one] { $count } submission found so far
   *[other] { $count } submissions found so far
}
search-not = Not searched
search-rest = The search is not complete. Select “Continue search” to search the rest.
search-elsewhere = Programs other than { $program }.
search-erased = Content that has been erased or is being erased.
search-unread = { $count ->
    [one] { $count } submission has files that could not be read in full. It may still contain a match.
   *[other] { $count } submissions have files that could not be read in full. They may still contain a match.
}
search-unsearched = { $count ->
    [one] { $count } new entry has not been indexed yet. Try again in a moment.
   *[other] { $count } new entries have not been indexed yet. Try again in a moment.
}
search-submission = Submission
search-program = Program
search-program-hint = Leave this empty to search all programs. A program is required to search only by phrase, date or status.
search-take-all = Select all of these
search-take = With the selected submissions:
search-take-steps = With the selected submissions (each case step also adds them to the case):
search-take-none = Content cannot be added to the case at this stage. You can hold or export the selected submissions:
search-add = Add to case
search-add-review = Add to case and start review
search-hold-all = Hold all current and future matches
search-export = Export the selection
search-selected = Selected submissions
search-none-selected = Select at least one submission first.
search-in-case = In this case
search-filters = More criteria
search-more = Continue search
search-again = New search
search-words = Keywords
search-words-hint = Searches attestation answers, contractors’ names, file names and file contents for whole words, in portal drafts and notice attachments too. All must appear. Put quotation marks around a phrase, and OR between alternatives. A company is found with or without its legal form. You can also enter a submission ID.
search-like = Find by example
search-like-file = The original file
search-like-hint = Finds copies even if they were anonymized, edited or converted to another format. The file is not stored.
search-like-go = Find copies
search-like-large = Choose a file of at most 32 MB, or use “attestry search --like”.
search-like-short = Edited copies. The file has too little readable text, so only exact copies were searched for.
search-unread-list = Show the most recent
search-unread-files = { $count ->
    [one] { $count } file
   *[other] { $count } files
}
reader-failures = The service could not read these files:
reader-in-submission = Open the submission
reader-in-case = Open the case
reader-in-draft = In draft
reader-title = Files that could not be read
reader-scan-failed = The last scan could not read every file.
reader-hint = Searches can miss the text of these files. A file that was not scanned makes the residual risk of its version high, which blocks clearance unless the program allows that risk. The contractor can replace the files with smaller or simpler ones. Another attempt can take a few minutes; files that fail again return to this list.
reader-again = Try again
reader-crashed = Reading it failed.
reader-out-of-memory = It needs too much memory.
reader-out-of-time = It takes too long to read.
reader-answer-too-large = It has too much content.
reader-invalid-answer = Reading it gave an invalid result.
search-file = File hash
search-file-hint = A SHA-256 hash (64 hexadecimal characters). Finds exact copies.
search-excerpt = Text in a file
search-excerpt-hint = Searches file contents for a phrase. This takes longer.
search-who = Contractor or recipient
search-who-hint = Enter a name, e-mail address or key ID, and leave the keywords and file hash empty.
search-any = Any status
search-from = Submitted on or after
search-until = Submitted on or before
search-go = Search

# Holds

holds-title = Legal holds
holds-lead = Content under legal hold cannot be erased, regardless of any other decision.
holds-empty = There are no legal holds.
holds-none-for-you = You are not a custodian of any legal hold.
hold-place = Place a legal hold
hold-title = Legal hold
hold-in-place = Active
hold-released = Released
hold-means = Content in scope must be preserved until a legal officer releases the hold. Until then, only legal officers can read it, and it may not be used.
step-person-go = Add their submissions
step-person = Add everything from one contractor
search-anonymized = Anonymized work no longer contains the client’s name in its files. These keywords were also looked for in the contractors’ answers about their employer, client and end client. If you have one of the client’s documents, use “Find by example”.
search-items-unread = Drafts and attachments that could not be read in full, or not yet: { $count }.
search-items-total = Drafts and attachments that match in all: { $count }. The most recent are shown.
search-drafts-hint = Drafts hold original files that have not been anonymized. To read them, export the audit pack of a legal hold or of the person.
search-attachments = Notice attachments
hold-empty-kept = This custodian has no submission and has downloaded no release. This legal hold covers only any drafts that they have now.
hold-empty = No submission is in the scope of this legal hold now. It will cover matching drafts, and what matches later.
hold-drafts = Portal drafts
hold-covers-programs = All current and future submissions in every program
hold-preserve-hint = Nothing in scope can be erased, but the work stays in use.
hold-preserve = Preserve only
hold-preserves = Preservation-only legal hold
hold-means-preserved = Content in scope must be preserved until a legal officer releases the hold. It can still be read, cleared and released.
hold-matter = Matter
hold-matter-hint = A one-line name for the dispute or request.
hold-authority = Authority
hold-authority-hint = Who requires preservation, and the document that requires it.
hold-covers = Scope
hold-covers-submissions = Specific submissions
hold-covers-contractor = All current and future submissions of one contractor
hold-covers-release = All submissions in one release
hold-covers-found = All current and future results of a search
hold-words = Keywords
hold-words-hint = Every keyword must appear in the answers, the contractor’s name, the file names or the file contents. Put OR between alternatives: Acme OR "Project Blue". The search is logged.
hold-covers-kept = Everything that one custodian currently holds
hold-keeper = Custodian
hold-keeper-hint = Covers their submissions, their drafts and the releases that they downloaded, but nothing added later. To notify them, also select them as a custodian below.
hold-covers-program = All current and future submissions in the program
hold-covers-erased = The details of this legal hold were erased.
hold-numbers = Submission IDs
hold-whose = Contractor
hold-key-ended = key revoked or rotated
hold-more-members = Enter a name, e-mail address, external ID or key ID.
hold-more-custodians = Names, e-mail addresses or key IDs, one per line
hold-version = Release name
hold-later = Matched later
hold-unindexed = { $count ->
    [one] One submission is still being read. If it matches, this legal hold will cover it, and it cannot be erased before that is known.
   *[other] { $count } submissions are still being read. This legal hold will cover those that match, and none can be erased before that is known.
}
hold-unreadable = { $count ->
    [one] { $count } submission has files that could not be read in full. This legal hold misses a match in such a file, so consider holding that submission too.
   *[other] { $count } submissions have files that could not be read in full. This legal hold misses matches in such files, so consider holding those submissions too.
}
hold-uncovered = The most recent that this legal hold does not cover:
hold-uncovered-go = Place a legal hold on these
hold-placed = Placed
hold-custodians = Custodians
hold-custodians-hint = Each custodian receives a legal hold notice by e-mail and is asked to acknowledge it.
hold-acknowledge = Acknowledge this legal hold
hold-acknowledge-hint = Do not delete or alter anything in its scope. Acknowledging takes about a minute.
hold-note = What relevant material do you hold, and who else may hold any?
hold-release = Release this legal hold
hold-reason = Reason for releasing this legal hold
reached-no-address = Not notified: no e-mail address is known.
reached-no-letter = Not notified: no e-mail template is configured.
reached-waiting = Notification pending.
reached-not-delivered = Not notified: the e-mail could not be delivered.
reached-told = Notified, not yet acknowledged.
reached-unanswered = No response despite reminders.
reached-acknowledged = Acknowledged

# A certificate for a court

certificate-title = Certificate of records
certificate-lead = Most of the certificate is completed from the record. Add the facts within your personal knowledge and leave the rest blank. Then print it, review it and sign it by hand.
certificate-counsel = The certificate follows Rule 902 of the US Federal Rules of Evidence. Ask counsel whether it suits your matter.
certificate-take = Download both documents
certificate-take-hint = The certificate and the audit pack refer to the same checkpoint of { $size } entries. Keep them together.
certificate-go = Create certificate (PDF)

# Case steps: the button, and what the step does

step-to-received = Open case
step-does-received = Opens the case and starts its deadlines.
step-to-acknowledged = Acknowledge receipt
step-does-acknowledged = Records that the notice, or the requested information, has been received.
step-to-needs-info = Request information
step-does-needs-info = Asks the claimant for missing information.
step-to-triaged = Start triage
step-does-triaged = Identifies the affected content and the legal ground.
step-to-quarantined = Quarantine content
step-does-quarantined = Restricts access to the content while the case is investigated.
step-to-reviewing = Start review
step-does-reviewing = Starts the review of both parties’ arguments.
step-to-upheld = Uphold
step-does-upheld = Decides in favor of the claimant. This step does not erase anything.
step-to-partly-upheld = Uphold in part
step-does-partly-upheld = Decides in favor of the claimant for part of the content.
step-to-rejected = Reject
step-does-rejected = Rejects the claim. The claimant receives your reasons.
step-to-remediating = Erase content
step-does-remediating = Permanently erases the affected content. You cannot undo this.
step-to-propagating = Restrict and notify recipients
step-does-propagating = Keeps the content quarantined instead of erasing it, and notifies its recipients.
step-to-countered = Record counter-notice
step-does-countered = Records a counter-notice that the contractor sent by other means.
step-to-restored = Restore content
step-does-restored = Lifts this case’s quarantine of the content.
step-to-reopened = Reopen case
step-does-reopened = Reopens the case for another review and restarts its deadlines.
step-to-closed = Close case
step-does-closed = Records that all required actions are complete.

# Conditions of a step that are not met

unmet = You cannot take this step yet.
blocked-until-released = Blocked until this legal hold is released:
blocked-action-filed = The claimant has reported a court action. Keep the content restricted, or return the case to review.
blocked-not-all-countered = Not every contractor has filed a counter-notice. Wait for the others, or return the case to review and uphold it for their content.
unmet-reason-code = Select a reason.
unmet-ground = The case has no legal ground.
unmet-notice = The notice is incomplete. Request the missing information from the claimant.
unmet-acknowledgement = Add the hash of the acknowledgment as a supporting document.
unmet-question = Enter a question for the claimant.
unmet-answer = Enter the claimant’s response.
unmet-concerned = Identify the affected content.
unmet-locked = The affected content must be quarantined first.
unmet-evidence = Add the hash of at least one supporting document.
unmet-statement-of-reasons = Enter a statement of reasons.
unmet-second-officer = A second legal officer must approve the erasure.
unmet-no-hold = The content is under legal hold. The hold must be released first.
unmet-waiting-time-over = The waiting period has not ended.
unmet-erased = The erasure is not complete yet.
unmet-content-kept = The content has already been erased.
unmet-recipients-settled = Some recipients have not confirmed deletion. Wait for them, or escalate them on the case page. Do not follow up on a paused request.
unmet-counter-notice = Enter the counter-notice and add its hash as a supporting document.
office-named = The notice names the submissions below. They are not affected until you sign a step that lists them.
hold-you = You
hold-released-because = Reason for release
office-held-elsewhere = A legal hold placed outside this program covers content of this case. The audit pack names its matter and legal officer.
hold-covers-contractor-everywhere = All current and future submissions, in every program, of one contractor
hold-custodian-revoked = This key is revoked and cannot sign an acknowledgment. Contact the custodian directly, and keep proof.
