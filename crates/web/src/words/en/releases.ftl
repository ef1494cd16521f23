
# Using releases

nav-releases = Releases
release = Release
releases-all = All releases
releases-empty = There are no releases yet. Releases that an administrator creates appear here.
releases-waiting = { $count ->
    [one] { $count } deletion request needs your response
   *[other] { $count } deletion requests need your response
}
releases-waiting-hint = Part of a release that you downloaded has been recalled. Delete it and confirm the deletion.
releases-waiting-go = View deletion requests
release-for = { $count ->
    [one] { $count } submission, for
   *[other] { $count } submissions, for
}
release-name = Name
release-made = Created
release-judged = Log size at clearance check
release-commitment = Manifest commitment
release-take = Download
release-take-hint = We record every download. Submissions that have been recalled or suspended are excluded.
release-take-go = Download archive (.tar)
release-take-tool = For a large release, use the command-line tool. It resumes interrupted downloads, verifies the release and adds a data card:
release-check = Verify independently
release-check-trust = First, save the log’s key and compare its fingerprint with one from a source that you trust. You need to do this only once.
release-check-unpack = Extract the archive:
release-check-offline = Verification works offline. It checks every file against the manifest, and the manifest against the log:
release-check-state = The log currently has { $size } entries. To check for later recalls and suspensions, sync the log first:
release-back = Recalls and suspensions
release-back-warning = Submissions in this release are suspended or recalled. See which, and what to do.
release-back-none = There are no recalls or suspensions.
release-back-part = Only part of the log was checked. The rest may contain recalls or suspensions.
release-back-newest = View the latest recalls and suspensions
release-back-hint = These submissions may no longer be used as released. The command attestry purge deletes recalled submissions from your copy and keeps suspended ones.
release-back-further = Check more of the log
release-runs = Recorded uses
release-runs-none = There are no recorded uses that you can view.
run-training = training of
run-evaluation = evaluation of
run-all = all submissions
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
use-line = Enter a name on a single line
use-choose = Select the type of use
use-day-unclear = Select a date that is not in the future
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
removal-how-hint = The command-line tool reads the recalls from the log, deletes the affected content from your copy and verifies the rest. Specify the folder that contains the release:
removal-left = Then check for content elsewhere and run the command again with three options: --copies for other copies, --backups for backups and --derived for derived data. For each, enter none if it never existed, gone if you deleted it, or what remains and why, such as 'a tape until 2027-01-31: it is overwritten then'. The tool then shows a deletion confirmation for you to sign.
removal-read = Acknowledge request
removal-read-hint = This tells the legal officers that you are working on it. You must still sign a deletion confirmation.
removal-due = Notification pending
removal-means-due = You will be notified shortly.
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
withdrawals-heard = This list updates automatically.
withdrawals-over = Automatic updates have stopped. Reload the page to see new entries.
withdrawals-still = Still cleared for:
withdrawals-without = Automate this check
withdrawals-sync = The command-line tool reads the same information directly from the log, where omissions are detectable:
withdrawals-feed = Your own software can read this list as a feed. The feed is a notification, not a proof:
withdrawals-json = JSON feed

# Where work went

lineage = Lineage
lineage-of = Submission ID or run name
lineage-submission = Submission
lineage-no-release = This submission is not in any release that you can view.
lineage-no-run = There is no run with this name that you can view.
lineage-runs = Runs
lineage-arrived = Received and verified:
lineage-drawn = Lineage diagram
lineage-drawn-hint = The diagram leads from the submission on the left through releases to runs on the right. The list below gives the same information.
