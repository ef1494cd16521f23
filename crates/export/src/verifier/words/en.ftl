### What the verifier says in a browser. Of Fluent, words.js reads blanks and a choice by $count.

## Verdicts

verified = Verified
limit-unreadable = the pack is INCOMPLETE, and its unreadable.txt names the submissions that it lacks
limit-completeness = completeness was not checked
limit-pages = the attached statements were checked, not the pages
unconfirmed = Consistent, log not confirmed
incomplete = Incomplete
failed = Not verified
unchecked = Not checked
running = Verifying
running-here = Nothing leaves this device.
witnessed = Your required witnesses cosigned the log at this size.
unwitnessed = You required no witnesses, so a split view of the log would not be detected.
pack-unconfirmed = All checks passed, but the identity of the log was not verified.
pack-trust = Provide a trust file or the log’s key above, from a source other than this pack.
choose-next = No errors so far. Choose this file next:
first-fault = First failure:
do-not-rely = Do not rely on it.
statement-unconfirmed = The signature and inclusion proof are valid. The identity of the log was not verified.
statement-trust = Provide a trust file or the log’s key from a source other than this proof.
file-trust = The identity of the log was not verified. Provide a trust file or the log’s key from a source other than this opening.
file-trusted = You trust this log.
trust-unusable = The trust file or key is not valid. Correct or remove it above.
unable = This browser is not supported
unable-here = Open this page from a file or over HTTPS. Browsers do not allow it to compute hashes otherwise.
unable-old = This browser cannot verify Ed25519 signatures. Use Chrome or Edge 137, Firefox 129, Safari 17, or a later version.
pack-verified = All checks passed against your trusted log at { $size } entries.
statement-verified = This statement is entry { $index } of your trusted log.
file-verified = { $name } is, byte for byte, what entry { $index } of the log commits to.
one-at-a-time = { $one } and { $other } cannot be verified together. Choose one at a time.

## What is still needed

need-statement = the statement that this belongs to (a .cose file)
need-proof = the statement’s inclusion proof (a .tlog-proof file)
need-checkpoint = the checkpoint file that came with the statement
need-opening = the opening (the list of files), such as openings/deliverable.json, or a release’s openings.jsonl
need-file = the file itself
need-manifest = the statement that commits to the opening, such as …-manifest.cose, or a release’s attestations.cose
need-genesis = the log’s first entry, statements/00000000-genesis.cose in the release
need-payload = the statement’s payload, payloads/{ $digest }.json

## What was checked

checked = Checks passed
checked-before = Checks passed before the failure
passed-opening = The opening lists a file with exactly these bytes: { $places }
passed-commitment = The statement ({ $kind }) commits to the opening, and therefore to exactly these bytes
passed-facts-signed = The contractor attested that the statement commits to this opening
passed-facts-vouched = The service vouches that the statement commits to this opening
passed-signature = The statement was signed by the key that it names and has not been altered
passed-path = Its inclusion proof leads from entry { $index } to the root of { $size } entries
passed-root = That root is signed by your trusted log
passed-checkpoint = The checkpoint of { $size } entries is signed by the log and is consistent with the checkpoint of { $first } entries
passed-root-witnessed = That root is signed by your trusted log and cosigned by your required witnesses
passed-checkpoint-witnessed = The checkpoint of { $size } entries is signed by the log, cosigned by your required witnesses and consistent with the checkpoint of { $first } entries
passed-keys = Every key was active when it signed, and had the required role for each readable statement
passed-keys-unknown = Every key was active when it signed, and had the required role for each readable statement; for { $unknown } statements, the key’s enrollment is not in the pack
passed-files = All { $count } files match the size and SHA-256 hash in the index
passed-files-natives = All { $count } files match the size and SHA-256 hash in the index, including { $natives } native files of the submission
passed-statements = All { $count } statements were signed by the keys that they name and are in the log at their stated positions
passed-index = The index is signed by the log’s service
passed-custody = The chain of custody is unbroken: each event references the previous one. Whether the pack omits entries of the log was not checked
passed-lists = The manifests match the commitments in the statements
passed-rules = The policies and clause texts are the versions that were in force and shown to the signers
passed-members = { $count ->
    [one] The pack of the one submission passes every check for a single pack, and matches the load file
   *[other] The packs of all { $count } submissions pass every check for a single pack, and match the load file
}

## What was not

not-checked = Not checked
believed = Believed on the service’s word
not-other-files = The other files that you chose: { $names }. To compare with a state file or a log export, run attestry verify with --status
totals = Totals for a training-data summary
limit-totals = the service signed these totals; the text of a summary is not signed
not-decisions = Clearance decisions were not replayed against the policies in the pack. To replay them, run: attestry verify pack.zip --trust FILE.
not-md5 = The MD5 hashes in the load file were not recomputed. The SHA-256 hashes of the same files were.
not-notes = Notes, purposes and logging times in the chain of custody are asserted by the service and signed with the index.
not-stamps = Trusted timestamps were not validated. To validate them against certificates that you trust, run: attestry verify pack.zip --trust FILE --timestamp-trust CERTIFICATES.
not-others = Completeness: whether the pack omits statements, such as a withdrawal. To check it against an export of the log’s entries, run: attestry verify pack.zip --trust FILE --status EXPORT. Events after this checkpoint are not in the pack.
not-words = The statement’s contents: the file contains only their hash.
not-role = Whether the key had the required role or had been revoked. An audit pack shows this.
not-receipts = Attached receipts: the inclusion proof establishes the same facts.
not-truth = Whether the contractor’s attestations about the file are true.
not-withdrawn = Whether the file has since been withdrawn.
not-members = Which submissions belong in this pack: only the service asserts that.
not-pages = The text of the PDF: compare it with what this page shows. People’s names, and what officers and recipients wrote, are not in the attachment.

## Packs

pack = Pack summary
submission = Submission
log = Log
succession = Restored from a backup
succession-known = Continues { $old } from entry { $size }. Its later entries are lost; { $origin } had { $last } entries.
succession-unknown = Continues { $old } from entry { $size }. Any later entries are lost; their number is unknown.
log-key = Log public key
log-key-trusted = trusted
log-key-unconfirmed = not confirmed: compare it with a key from an independent source
position = Checkpoint
root = Root hash
witnesses = Witnesses
witnesses-none = none required
stamps = Timestamps
stamps-none = none in the pack
stamps-unjudged = not validated here
reader = Exported for
reader-legal = a legal officer
reader-auditor = an auditor
reader-contractor = the contractor
reader-reviewer = a reviewer
reader-consumer = a dataset consumer
reader-public = the public
scope = Scope
scope-case = Case
scope-hold = Legal hold
scope-person = Person
scope-release = Release
scope-selection = Selected submissions
status = Status
members = { $count ->
    [one] { $count } submission
   *[other] { $count } submissions
}
more-members = { $count ->
    [one] { $count } more submission is in submissions.csv.
   *[other] { $count } more submissions are in submissions.csv.
}
events = Events
left = Omissions
left-nothing = No payload was withheld or erased.
events-counted = { $readable } readable, { $withheld } withheld, { $erased } erased
entries = { $count ->
    [one] { $count } entry
   *[other] { $count } entries
}
left-withheld = { $count ->
    [one] { $count } payload was withheld because the pack was exported for { $reader }.
   *[other] { $count } payloads were withheld because the pack was exported for { $reader }.
}
left-withheld-proven = The hash still proves what was signed.
left-erased = { $count ->
    [one] { $count } payload was erased and can no longer be read.
   *[other] { $count } payloads were erased and can no longer be read.
}
left-erased-proven = The signature and the position in the log are still proven.

## Certificates of erasure

erasures = Erasures that the service signed
erased-what = Destroyed
erased-all = The whole submission
erased-at = Erased on
erased-backups = Backups expire

## Chain of custody

custody = Chain of custody
key-unknown = a key whose enrollment is not in the pack
event-withheld = withheld from this reader
event-erased = erased: no longer readable
event-unreadable = Unreadable statement
event-first = first event in the chain
key-of = { $who }, key
event-entry = Entry { $index }
event-purpose = Purpose: { $purpose }
event-ground = Ground: { $ground }
event-matter = Matter: { $matter }
event-hold-match = Placed on legal hold
role-contractor = contractor
role-reviewer = reviewer
role-legal = legal officer
role-consumer = dataset consumer
role-admin = administrator
role-auditor = auditor
role-service = the service
event-follows = follows { $leaf }
more-events = { $count ->
    [one] { $count } more event is in custody.json.
   *[other] { $count } more events are in custody.json.
}
custody-picture = Chain of custody: { $count } events
custody-listed = The same events are listed below.
lane-contractor = contractor
lane-reviewer = reviewer
lane-officer = legal officer
lane-service = service
lane-other = other

## Statements and their paths

statements = Statements and inclusion proofs
statements-hint = Each statement is a leaf of the log’s Merkle tree. The proof supplies the sibling hashes; the others are computed up to the signed root.
statement = Statement
sealed = encrypted statement
subject = Subject
signer = Signed by
signed-at = Signer’s clock
receipts = Valid receipts
digest = Payload hash
leaf = Leaf
path = Inclusion proof
path-of-statement = The statement’s inclusion proof
entry = entry { $index }
root-of = Root of { $size }
path-root = root of { $size }
path-given = supplied
path-computed = computed
path-picture = Path of entry { $index } through { $steps } hashes to the root of { $size } entries
path-left = With { $sibling } on the left: { $parent }.
path-right = With { $sibling } on the right: { $parent }.
path-end = This is the root { $root } that the log signed.

## Files

files-title = Submission files
side-request = Task request
side-deliverable = Deliverable
earlier-version = { $side }, earlier version { $version }
files-unlisted = The pack contains no manifest: it was withheld from this reader or erased.
files-elsewhere = The files themselves are not in the pack.
files-erased = All files in this manifest were erased.
list-committed = A statement commits to this manifest.
list-uncommitted = No readable statement commits to this manifest.
file-name = File
file-bytes = Bytes
file-title = File
file-committed = Committed to as
compare = Compare your own file
compare-choose = Choose a file
compare-busy = Reading the file.
compare-unable = This browser cannot read the whole file. Compare its SHA-256 hash with the manifests.
compare-same = { $name } is identical to { $places }.
compare-other = { $name } does not match any of these files. It may have been modified.
files-there = The files are in the pack and match the manifest.
files = { $count ->
    [one] { $count } file
   *[other] { $count } files
}
more-files = { $count ->
    [one] { $count } more file is in { $path }.
   *[other] { $count } more files are in { $path }.
}
files-some-erased = { $count ->
    [one] { $count } file was erased. All others are in the pack and match the manifest.
   *[other] { $count } files were erased. All others are in the pack and match the manifest.
}

## Statement types, named as on the pages. The PDFs and the custody page use the English names.

kind-manifest = Manifest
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
rotations-unsigned = Key rotations that rest on the service’s word, because the keys did not sign them: { $unsigned }.

## Releases

limit-recalls = later recalls were not checked
release-trust = Provide a trust file or the log’s key above, from a source other than this release.
release-name = Name
release-purpose = Purpose
release-training = Model training
release-evaluation = Model evaluation
release-redistribution = Redistribution
release-contents = In this copy
release-absent = Left out as recalled or suspended
passed-release = The service signed this release, and it is entry { $index } of the log
passed-release-members = Every submission of the release is present, unless it is proven to be recalled or suspended
passed-release-attestations = Each contractor’s attestations are signed and logged, cover these files and consent to the purpose
passed-release-files = All { $count } submitted files match the release, byte for byte
passed-release-tasks = tasks.jsonl matches the files and attestations, except as noted below
passed-release-nothing-added = No content was added
not-recalls = Recalls and suspensions since the download. The release’s page lists them
not-attested-truth = Whether the attestations are true
not-documents = README.md with its loader settings, croissant.json and provenance.json, apart from the purpose that they state; files.jsonl, SHA256SUMS, .gitattributes, and the occupation’s title, sector and scheme in tasks.jsonl
not-task-texts = Prompts, rubrics and reference lists in tasks.jsonl where the source is an e-mail or is not UTF-8 (tasks: { $count }). attestry verify checks them
not-vouched = Consent, occupation and effort, where only the service vouches for them (submissions: { $count })
not-ignored = Ignored desktop and git files ({ $count }), such as { $paths }

## What to do next

no-proof = { $name } is not a proof that this page can verify by itself.
next-other-file = Choose the ZIP file of a release or an audit pack, as you downloaded it. If the download was interrupted, download it again. If your browser extracted it, zip the release’s folder.
next-zip = This page reads only ZIP archives. Download the ZIP file from the release’s page, and choose that.
next-single-file = To verify it as a single submitted file instead, choose next:
next-download = Check the log’s key, or download the release again and choose the new ZIP file. If it still fails, tell the program’s administrator.
trust-kept = { $name } is not a trust file, so the key above was kept. Choose a file such as log.policy.
status-proof = Status proof
status-never = Never cleared or released. The log does not publish whether such work is in quarantine.
passed-statuses = Each status is signed by the log’s service, and is in the log
status-none = no public status
not-later-status = Whether a submission has a later status. The command attestry verify checks that with --status.
not-matter = What the documents in matter/ say: the service signed their hashes. Choose a certificate by itself to verify its statements.
status-as-of = As of
limit-age = the service signed this status { $age }
not-omitted = That no entry was omitted: the service signed that, and any member’s monitor can prove a false claim false.
