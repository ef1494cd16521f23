# Reviewing

nav-review = Review queue
review-title = Review
review-filter = Filter submissions
review-show-waiting = Awaiting review
review-show-sent-back = Sent back
review-show-cleared = Cleared
review-show-second-review = Second review
review-show-all = All
review-second = These submissions were accepted with a key that has since been revoked. They remain cleared. Each leaves this list when it is reviewed again.
review-empty = No submissions match this filter.
review-logged = This content is confidential. Your access and its purpose are logged in the chain of custody.
review-more-files = { $count ->
    [one] And { $count } more file.
   *[other] And { $count } more files.
}
review-rest = Show more
review-part = You are viewing a later page of the lists.
review-begin = Go to the first page
review-anew = The files were resubmitted after the last review.
review-says = Contractor’s attestations
review-findings = Scan findings
review-no-scan = These files have not been scanned.
review-scan-old = This scan is out of date. A new scan will follow.
review-found-nothing = The scan found nothing.
review-no-report = The scan report cannot be displayed: it is missing or too large, or the service is busy. The totals are shown above.
review-excuse = Contractor’s justification:
review-more-findings = { $count ->
    [one] And { $count } more finding.
   *[other] And { $count } more findings.
}
severity-critical = Critical
severity-high = High
severity-medium = Medium
severity-low = Low
severity-not-read = Not scanned
review-accept-hint = You countersign the redaction check. The clearance policy then decides which purposes the submission is cleared for.
review-accept-go = Accept
review-accept-there = Accept the submission from the first page, which lists the findings that need a reason.
review-back = Send back for changes
review-back-hint = The contractor will see your comments.
review-back-go = Send back
review-change = Requested change { $number }
review-about = Item
review-code = Problem
review-text = Tell the contractor what to change
topic-files = Files
topic-manifest = Manifest
topic-own-work = Own-work attestation
topic-nda-check = NDA check
topic-redaction-check = Redaction check
topic-task-authority = Task authority attestation
topic-effort = Effort attestation
send-back-missing = Missing information
send-back-unclear = Unclear
send-back-contradiction = Inconsistent
send-back-not-redacted = Confidential information not redacted
send-back-wrong-files = Wrong files
send-back-other = Other
review-reading-only = You have read-only access to this submission.

# Looking at a file

file-earlier = Earlier version
file-take = Download file
file-picture = Image preview without metadata
file-nothing = No preview is available. Download the file and open it with caution.
file-busy = The service is busy processing other files. Reload this page in a minute.
file-cut = The preview shows only the beginning of the file.
file-pages = Pages
file-page = Page { $number }
file-unshown = This page cannot be displayed. Read its text below, or download the file.
file-no-pages = Page previews are currently unavailable for this file.
file-make-pages = Show page previews
file-made-pages = The pages may look slightly different in the original application.
file-no-made-pages = Page previews are not available yet, or cannot be generated. Read the text below, or reload this page in a minute.
file-more-pages = { $count ->
    [one] The file has { $count } more page. Download the file to see it.
   *[other] The file has { $count } more pages. Download the file to see them.
}
file-text = Extracted text
file-no-text = No text could be extracted from this file.
file-slide = Slide { $number }
file-sheet = Sheet
file-cells = Numbers and dates are shown as raw values. A spreadsheet application may format them differently.
file-overlooked = Hidden content
file-overlooked-hint = The file also contains these comments, notes, or deleted, hidden or covered text.

# Two files

both-title = Side by side
both-go = Compare
both-changes = Differences
both-changes-hint = Lines marked − appear only in the first file, and lines marked + only in the second.
both-same = The files have the same text.

# Which files changed

changes-title = Changes by file
changes-hint = Open a file to see its changes. Line counts are shown only for short text files.
changes-since = Since the last review
changes-sides = From task request to deliverable
changes-apart = The two sets have no files in common, so there is nothing to compare.
changes-none = No files changed.
changes-file = File
changes-what = Change
changes-lines = Lines
changes-was = Previously
changes-same = { $count ->
    [one] { $count } file is unchanged.
   *[other] { $count } files are unchanged.
}
changes-history = The “.git” folder, which holds the repository’s history, is not compared.
change-changed = Changed
change-moved = Renamed
change-added = Added
change-removed = Removed
review-erased-files = Some files were erased. This work cannot be cleared until its contractor amends it.
review-names = More names, found by the name model
review-names-find = Find more names with the name model (takes up to 20 seconds)
review-names-none = The name model found no more names.
review-decided = What remains in the copies
review-passages = Passages that the second reader quoted: { $count }
review-undecided = Items that the contractor left undecided: { $count }
review-kept = Items that the contractor chose to keep: { $count }
review-all-decided = The contractor’s anonymizer reports no undecided item.
review-no-decisions = These files came without the anonymizer’s list, so it is not known what the contractor checked.
review-without-decisions = Files that came without the anonymizer’s list: { $count }
review-more-items = Not listed here: { $count }
review-not-judged = No second reader has judged the substance of these files. Facts and figures alone can identify a client.
review-not-read = Files that the second reader has not read in full: { $count }
review-read-all = The second reader read every file, named no client and quoted no passage. A model can miss things.
review-recognized = The second reader could still name a client.
review-recognized-hint = It gave a guess for these files. The guess may be wrong, and was not kept.
approval-title = Waiting for approval
approval-waits = The second reader could still name a client, or did not read every file in full. This program clears such work only after a legal officer has approved it.
approval-hint = Read the files first. Your approval is recorded in the log, and covers this version only.
approval-go = Approve for clearance
approval-given = A legal officer has approved this version.
approval-list = The second reader could still name the client of this accepted work, or did not read all of it.
review-read-nothing = not read
review-read-part = read only in part (images are never read)
review-read-earlier-copy = changed since it was read
review-decisions-required = This program requires a decision about every listed item, so this work cannot be accepted. Send it back.

# The queue and the decision
review-next = Review next submission
review-skip = Skip
review-signed = Your review was signed and logged.
review-exhausted = No other submission is waiting for you.
review-claimed = Another reviewer is working on this submission. It is reserved until
review-claimed-tag = In review
review-flag-blocks = Blocking flag
review-named-party = Unless they agreed to be named, send the work back.
review-flag-weigh = Flag
review-claim-lost = Another reviewer has taken over this submission. Go to the next one, or take it over.
review-take = Take over
review-risk = Residual risk:
review-group-count = { $count ->
    [one] { $count } finding
   *[other] { $count } findings
}
review-group-open = { $count } without a justification
review-may-stay = { $count ->
    [one] Reason for accepting this finding:
   *[other] Reason for accepting these findings:
}
review-originals-uploaded = The originals were uploaded to this service.
review-originals-not-uploaded = The originals stayed on the contractor’s device.
review-originals-not-stated = The submission does not say whether the originals were uploaded.
review-shared = In every attestation
review-decision = Decision
review-accept-next = Accept and next
review-accept-blocked = A flag blocks clearance, so accepting will not clear this submission.
review-back-next = Send back and next
untitled-submission = Submission of { $date }
case-and-others = and others
review-task = Task
review-task-gaps = The task may not be self-contained
review-task-whole = No missing attachment or leaked deliverable was found.
review-task-no-rubric = There is no rubric.
review-task-free-rubric = The rubric is free text.
review-task-criteria = Criteria in the rubric: { $count }.
review-task-prompt = Prompt:
task-gap-no-prompt = It has no prompt, so an agent would get only files.
task-gap-no-attachment = The prompt mentions an attachment, but there is none.
task-gap-missing-file = The prompt mentions a file that is missing:
task-gap-has-deliverable = An agent would get a file that contains the deliverable, or part of it:
task-gap-rubric-visible = An agent would get a file that is named like a rubric:
task-gap-rubric-unclear = The rubric cannot be scored, because its points are unclear.
task-gap-rubric-in-prompt = The prompt seems to contain a rubric.
review-accept-sign = Accept and sign
review-accept-details = See the full record first
review-already = This version has already been reviewed. A new decision replaces that one.
