
# Using releases

nav-releases = Releases
release = Release
releases-all = All releases
releases-empty = Nothing was released yet. When an administrator releases something, it is here.
releases-waiting = { $count ->
    [one] Something has to be removed again
   *[other] { $count } requests to remove something
}
releases-waiting-hint = You took a release along, and somebody objected to a part of it. Your answer is awaited.
releases-waiting-go = See what to remove
release-for = { $count ->
    [one] { $count } submission, for
   *[other] { $count } submissions, for
}
release-name = What it is called
release-made = Made
release-judged = Length of the log when it was judged
release-commitment = Commitment to the whole list
release-take = Take it along
release-take-hint = That you take it along is logged first. What was withdrawn or locked meanwhile is left out.
release-take-go = Take the archive (.tar)
release-take-tool = For a large release, use the program. It goes on where a connection broke, checks everything, and adds a summary:
release-check = Check it without us
release-check-trust = Once: get the key of the log, and compare its fingerprint with the one that you were told.
release-check-unpack = Unpack the archive:
release-check-offline = From here on you need no network. Every file is held against the list, the list against the log:
release-check-state = The log has { $size } entries now. To check against what it says later, bring its state along first:
release-back = Taken back since
release-back-warning = Submissions in this release are suspended or recalled. See which, and what to do.
release-back-none = Nothing that is known so far.
release-back-part = Only a part of the log was looked at. Something may have been taken back elsewhere in it.
release-back-newest = See what was taken back last
release-back-hint = These may not be used any more as they were released. The command attestry purge deletes recalled submissions from your copy and keeps suspended ones.
release-back-further = Look further in the log
release-runs = What it was used for
release-runs-none = Nobody has stated a use that you can see.
run-training = training of
run-evaluation = evaluation of
run-all = all of its submissions
run-only = { $count ->
    [one] { $count } of its submissions
   *[other] { $count } of its submissions
}
run-which = Which ones
run-by = by the key

# The agreement for users

agreement = Agreement
agreement-due = Before you take a release along, read the agreement and accept it.
agreement-read = Read the agreement
agreement-accepted = You accepted version { $version }.
agreement-of-users = Whoever uses releases of this program accepts it first. You need not.
agreement-lead = This is the whole text. What you sign names it by its digest, so nobody can put another one in its place.
agreement-program = Program
agreement-version = Version
agreement-accept = Accept it
agreement-accept-hint = You see the exact statement next, and sign it with your key.

# Stating a use

use-title = State what you used it for
use-lead = If somebody objects to a part of the release later, this says which of your models saw it. Only officers, administrators and auditors of the program can read it.
use-run = What do you call the run?
use-run-hint = Such as its number in your tracker. You find it again by this.
use-kind = What was done?
use-kind-training = A model was trained
use-kind-evaluation = A model was evaluated
use-model = Which model?
use-day = On which day?
use-results = Fingerprint of the file with the results
use-results-hint = Its SHA-256: 64 digits and letters. The file stays with you.
use-only = Were only some submissions used?
use-only-hint = Write their numbers, one on each line. If you leave this empty, all count as used.
use-line = Write a name in one line
use-choose = Choose what was done
use-day-unclear = Choose a day that is not in the future
use-results-unclear = Write one fingerprint: 64 digits and letters from a to f
use-only-unclear = Write one number of a submission on each line, at most 1,000
use-only-not-in = Some of these submissions are not in this release
use-stated-before = You stated this run before: for this release, or with other answers. Correct the answers, or give the run another name.

# What has to be removed

removals = What you have to remove
removals-lead = You took these releases along. A part of them must not be used any more, by decision of an officer or by the wish of whoever made it.
removals-empty = Nobody asks you to remove anything.
removal-case = Case
removal-what = { $count ->
    [one] { $count } submission to remove
   *[other] { $count } submissions to remove
}
removal-how = How to remove it
removal-how-hint = The program reads in the log what has to go, deletes it from your copy, and checks what stays. Name the folder that the release is in:
removal-left = Then find out what is left elsewhere, and use the same command again with three answers: --copies for other copies, --backups for backups, --derived for what was made from it. After each write none if there never was any, gone if it is deleted, or what remains and why: 'a tape until 2027-01-31: it is overwritten then'. The program shows you a statement that says so, and you sign it.
removal-read = I have read this
removal-read-hint = The officers then know that you are on it. It does not replace the statement.
removal-due = New
removal-means-due = You are about to be told.
removal-sent = Waits for you
removal-means-sent = You were told. Remove it, and confirm.
removal-acknowledged = You are on it
removal-means-acknowledged = You said that you have read it. Remove it, and confirm.
removal-purge-confirmed = Done
removal-means-purge-confirmed = You confirmed that no copy is left.
removal-failed = Waits for you
removal-means-failed = No letter reached you. Remove it all the same, and confirm.
removal-escalated = With an officer
removal-means-escalated = An officer looks after it, since you did not confirm in time or something remains. You can still confirm.

# What was taken back

withdrawals = Taken back from releases
withdrawals-lead = These may not be used any more as they were released. The newest comes first and replaces earlier entries for the same submission.
disposition-suspended = Suspended
disposition-means-suspended = Stop using it and preserve your copies. Do not delete them.
disposition-recalled = Recalled
disposition-means-recalled = Delete your copies.
withdrawals-heard = Whatever is new appears here by itself.
withdrawals-over = Nothing new appears here by itself any more. Load the page again to see it.
withdrawals-still = It may still be used for:
withdrawals-without = Without this page
withdrawals-sync = The program “attestry” reads the same in the log itself, where nobody can leave anything out unnoticed:
withdrawals-feed = For software of your own there is the list above, which is a notice and no proof:
withdrawals-json = The list as JSON

# Where work went

lineage = Where work went
lineage-of = Number of a submission, or name of a run
lineage-submission = Submission
lineage-no-release = It is in no release, or it is not for you.
lineage-no-run = Nobody has stated a run of this name that you can see.
lineage-runs = Runs
lineage-arrived = Arrived and was checked:
lineage-drawn = As a drawing
lineage-drawn-hint = From the submission on the left, through releases, to runs on the right. The list below says the same.
