# Using releases

nav-releases = Releases
release = Release
releases-all = All releases
releases-empty = There are no releases yet. Releases that an administrator creates appear here.
release-for = { $count ->
    [one] { $count } submission, for
   *[other] { $count } submissions, for
}
release-name = Name
release-files = Files, without erased submissions
release-made = Created
release-judged = Log size at clearance check
release-commitment = Manifest commitment
release-take = Download
release-take-hint = One file has the tasks, the dataset card and the proofs. Recalled and suspended submissions are left out. We record every download.
release-take-go = Download ZIP file
release-take-tool = The command-line tool downloads the same files, resumes after an interruption and verifies the result:
release-check = Verify download
release-check-trust = First, save the log’s key and compare its fingerprint with one from a source that you trust. You need to do this only once.
release-check-offline = Verify a folder or the ZIP file offline:
release-check-state = To check for later recalls and suspensions, sync the log first:
release-back = Recalls and suspensions
release-lost = This release was lost when the service was restored from a backup, and none of it may be used. Delete your copies, except those of suspended submissions. Ask the program for a new release.
release-back-warning = Submissions in this release are suspended, recalled or superseded. See which, and what to do.
release-back-none = There are no recalls or suspensions.
release-back-part = Only part of the log was checked. The rest may contain recalls or suspensions.
release-back-newest = View the latest recalls and suspensions
release-back-hint = These submissions may no longer be used as released. A new download leaves them out.
release-back-further = Check more of the log
release-runs = Recorded uses
release-runs-none = There are no recorded uses that you can view.
run-training = training of
run-evaluation = evaluation of
run-recipient = shared for grading with
run-all = recorded for the whole release
run-all-current = all submissions, except those that the lab knew to be recalled
run-possible = Only possible: it is not certain that the lab received this submission.
run-left-out = Left out, according to the lab: this submission was already suspended, recalled or superseded.
run-ruled-out = Not included: the lab had not received this submission, or had confirmed its deletion.
run-exception = Exception: { $text }
run-only = { $count ->
    [one] { $count } submission
   *[other] { $count } submissions
}
run-which = Show submissions
run-by = recorded by key

# The agreement for users

agreement = Data use agreement
agreement-due = You must accept the data use agreement before you download a release.
agreement-read = Read the agreement
agreement-accepted = You accepted version { $version }.
agreement-of-users = Dataset consumers in this program must accept this agreement. Your role does not require it.
agreement-lead = This is the full text. Your signed acceptance includes its hash, so the text cannot be substituted later.
agreement-program = Program
agreement-version = Version
agreement-accept = Accept agreement
agreement-accept-hint = Next, you review the exact statement and sign it with your key.

# Stating a use

use-title = Record a use
use-lead = If part of the release is recalled later, this record shows which of your models were affected. Within the program, only legal officers, administrators and auditors can read it.
use-run = Run name
use-run-hint = For example, the run’s ID in your experiment tracker. You can look up the run by this name.
use-kind = Type of use
use-kind-training = Model training
use-kind-evaluation = Model evaluation
use-model = Model
use-day = Date of use
use-results = Hash of the results file
use-results-hint = A SHA-256 hash (64 hexadecimal characters). The file is not uploaded.
use-only = Submissions used
use-only-hint = Enter one submission ID per line, or leave this empty if you used the whole release.
use-other-purpose = This release does not permit this type of use.
use-restricted = The run included submissions that were suspended, recalled or superseded at the time of use.
use-exception = If that is what happened, sign: the record notes the exception for the program’s legal officers. Otherwise, correct your answers.
use-partly-restricted = Some submissions in this release may no longer be used. If the run used them after they were restricted, go back and say so.
use-line = Enter a name on a single line
use-choose = Select the type of use
use-day-unclear = Select a date that is not in the future
use-day-early = Select a date on or after the day on which the release was created
use-included-recalled = The run included submissions that were already suspended, recalled or superseded
use-results-unclear = Enter one SHA-256 hash (64 hexadecimal characters)
use-only-unclear = Enter one submission ID per line, up to 1,000
use-only-not-in = Some of these submissions are not in this release
use-stated-before = You have already recorded this run, for this release or with different details. Correct the details or use another run name.

# What has to be removed

removals = Deletion requests
removals-lead = Parts of these releases that you downloaded may no longer be used, because of a takedown decision or a consent withdrawal.
removals-empty = You have no deletion requests.
removal-case = Case
removal-what = { $count ->
    [one] { $count } submission to delete
   *[other] { $count } submissions to delete
}
removal-how = How to delete the content
removal-how-hint = This command deletes recalled submissions from an extracted copy, keeps suspended ones and verifies the rest. Delete the ZIP file yourself, then confirm on this page.
removal-read = Acknowledge request
removal-read-hint = If you need more time, acknowledge the request. This does not extend the deadline, and you must still confirm the deletion.
copies-paused = Paused by a legal hold
copies-paused-lead = A legal hold has paused deletion requests in this case. Do not ask recipients to delete held content. The requests reopen when the hold is released.
copies-revoked = This recipient’s key is revoked, so they cannot sign a confirmation. Contact them directly and record the outcome below.
member-owes-deletion = This member has an unconfirmed deletion request. A revoked key cannot confirm it, so a legal officer would have to follow up directly.
removal-due = Notification pending
removal-means-due = Delete the content and confirm the deletion.
removal-sent = Notified
removal-means-sent = Delete the content and confirm the deletion.
removal-acknowledged = Acknowledged
removal-means-acknowledged = You have acknowledged this request. Delete the content and confirm the deletion.
removal-purge-confirmed = Deletion confirmed
removal-means-purge-confirmed = You confirmed that no copies remain.
removal-failed = Notification failed
removal-means-failed = We could not reach you by e-mail. You must still delete the content and confirm the deletion.
removal-escalated = Escalated
removal-means-escalated = A legal officer is following up because you missed the deadline or reported remaining copies. You can still confirm the deletion.

# Withdrawals

withdrawals = Recalls and suspensions
withdrawals-lead = These submissions may no longer be used as released. The newest entry is first and supersedes earlier entries for the same submission.
disposition-suspended = Suspended
disposition-means-suspended = Stop using it and preserve your copies. Do not delete them.
disposition-recalled = Recalled
disposition-means-recalled = Delete your copies.
disposition-superseded = Superseded
disposition-means-superseded = It was amended. Delete your copies of this version, unless a legal hold notice tells you to keep them. Only a later release can have the amended files.
withdrawals-heard = This list updates automatically.
withdrawals-over = Automatic updates have stopped. Reload the page to see new entries.
withdrawals-still = Still cleared for:
withdrawals-without = Automate this check
withdrawals-sync = The command-line tool reads the same information directly from the log, where omissions are detectable:
withdrawals-feed = Your own software can read this list as a feed. The feed is a notification, not a proof:
withdrawals-json = JSON feed

# Where work went

lineage = Lineage
lineage-of = Submission ID, run or model
lineage-submission = Submission
lineage-no-release = This submission is not in any release that you can view.
lineage-no-run = There is no run or model with this name that you can view.
lineage-runs = Runs
lineage-arrived = Received and verified:
lineage-drawn = Lineage diagram
lineage-drawn-hint = The diagram leads from the submission on the left through releases to runs on the right. The list below gives the same information.

# Overview and contents

releases-todo = To do
releases-todo-none = Nothing needs your attention.
releases-todo-suspended = stop using suspended submissions and preserve them
releases-records = Records
release-submissions = Submissions
release-status = Status
release-not-downloaded = Not downloaded
release-details = Details
release-contents = Contents
release-contents-next = Next page
release-occupation = Occupation
release-hours = Hours
release-size = Size
release-check-hint = Verify the ZIP file in your browser. It is not uploaded.
release-too-large = This release has too many files for a browser download. Use the command-line tool.
release-commands = Use the command line instead
release-key-file = is your key file.
release-key-file-go = Download it from your account page.

# Dataset card

card-title = Dataset card
card-lead = { $count ->
    [one] The figures cover the { $count } submission that may be used now.
   *[other] The figures cover the { $count } submissions that may be used now.
}
card-effort = Effort in hours
card-type = File type
card-consent = Consent given for
card-show = Show figures
card-in-download = The figures for a release of this size are in README.md in the download.
card-before = Before you use it
card-purpose = This release has one permitted purpose:
card-sharing = Share or publish a task only if its contractor consented to redistribution.
card-recalls = Check this page before each use. Stop using suspended submissions and preserve them. Delete recalled ones.
card-limits = Contractors attested to the occupation and the effort. An attestation proves what was signed, not that it is true.
card-layout = In the download, tasks.jsonl has each task’s prompt, rubric, files and permitted purposes, and README.md has the dataset card.

# Receipts

release-downloaded = Downloaded
receipt-due = Receipt due
receipt-signed = Receipt signed
receipt-todo = sign the receipt
receipt-hint = Verify the ZIP file in your browser, then sign that it arrived intact.
receipt-verify = Verify and sign receipt
receipt-trust = To sign a receipt, provide the log’s key above.
receipt-ready = Confirm that this release arrived intact. The receipt states how many submissions and files your browser verified.
receipt-command = Sign the receipt:
receipt-sign = Sign receipt
receipt-unverified = The verified file is not this program’s release. Switch to its program, or download the release and verify it again.
receipt-outdated = Submissions in your copy have been suspended or recalled since you downloaded it. Check the release’s page before you use it.

# Confirming a deletion

deletion-title = Confirm deletion
deletion-go = Review and confirm
deletion-due = Deadline:
deletion-no-deadline = No deadline is running. Delete it as soon as you can.
deletion-overdue = Overdue
deletion-closed = That request is not open: it has been confirmed, paused or withdrawn. Delete only what an open request below lists.
deletion-preserve = Do not delete the whole release. Your copy may contain other submissions that you must preserve.
deletion-whole = Delete the ZIP file and every folder that you extracted from it. Empty the recycle bin.
deletion-extract = Extract the ZIP file if you have not yet done so, then delete the ZIP file.
deletion-folders = Delete the folders listed above. Keep everything else, and empty the recycle bin.
deletion-elsewhere = Delete the listed submissions from other copies, backups and derived data.
deletion-download = Download the release again.
deletion-download-hint = Save it in a new folder. It has only what you may still use.
deletion-report = What remains elsewhere?
deletion-copies = Other copies
deletion-copies-hint = On other computers, on shared drives or with colleagues.
deletion-backups = Backups
deletion-backups-hint = Including snapshots and version history.
deletion-derived = Derived data
deletion-derived-hint = Evaluation logs, indexes, embeddings and trained models.
deletion-none = There were none
deletion-gone = All deleted
deletion-remains = Some remain
deletion-what = What remains
deletion-why = Why it remains
deletion-until = To be deleted by
deletion-day = Date of deletion
deletion-choose = Select an answer
deletion-describe = Say what remains, on one line, and why
deletion-date = Enter a valid date, or leave it empty
deletion-too-early = Select a date on or after the day the release was created
deletion-was-used = You report that there was no derived data, but you have recorded a use of these submissions. Trained models and evaluation logs are derived data. Check your answer before you sign.
deletion-changed = The list of submissions has changed. Check it, then continue.
deletion-stays-open = You report that some content remains, so this request stays open. Confirm again once it is deleted.

# Previewing a release

preview-go = Preview release
preview-title = Release preview
preview-has = Tasks must have
preview-has-prompt = A prompt as text
preview-has-rubric = A rubric as text
preview-choose-purpose = Select a purpose.
preview-included = Included
preview-left-out = Left out
preview-notified = Consumers to notify
preview-final = Nothing has been created yet. A release cannot be changed afterward.
preview-no-mail = No e-mail will be sent, because the program has no dataset consumers or e-mail is not set up.
preview-empty = This release would be empty. Change the purpose or the filters, or wait until submissions are cleared.
preview-create = Create release
preview-edit = Edit
preview-changed = The release was not created
preview-changed-hint = The submissions have changed since your preview. Check the updated preview, then create the release.
preview-why = Why submissions are left out
preview-all = No submission is left out.
preview-reason = Reason
preview-by-occupation = By occupation
preview-unknown = Not available
preview-unknown-hint = Not stated, or the work is restricted, withdrawn or erased
preview-partial = Occupations are shown for the first { $count } submissions. The rest are counted under “Not available”.
excluded-filtered = Filtered out
excluded-filtered-hint = Cleared, but does not match your filters.
excluded-incomplete = Incomplete
excluded-incomplete-hint = The contractor has not signed every attestation.
excluded-pending = Not yet cleared
excluded-pending-hint = Awaits a review or clearance.
excluded-sent-back = Sent back
excluded-sent-back-hint = A reviewer asked the contractor for changes.
excluded-not-cleared = Not cleared
excluded-not-cleared-hint = Reviewed, but does not meet the clearance policy.
excluded-purpose = Other purposes only
excluded-purpose-hint = Lacks consent or clearance for this purpose.
excluded-restricted = Restricted
excluded-restricted-hint = Unavailable while a legal matter is open, or while its employer or client is excluded.
excluded-removed = Withdrawn or erased
excluded-removed-hint = Consent was withdrawn, or the content was erased.
training-summary = Training-data summary
training-summary-lead = Draft the summary of training data that California and the EU require, for your counsel to complete.
training-summary-hint = Enter the name under which you recorded the model’s runs. For the summary of a release, open that release’s page.
training-summary-unknown = You have recorded no use of a model with this name
training-summary-draft = Draft summary
training-summary-download = Download { $file }
