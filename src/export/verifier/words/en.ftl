### What the verifier says in a browser. Of Fluent, words.js reads blanks and a choice by $count.

## Verdicts

verified = Verified
unconfirmed = Consistent, log not confirmed
incomplete = Not complete
failed = Not verified
unchecked = Not checked
running = Checking
running-here = Nothing leaves this machine.
witnessed = The witnesses that you demand saw the log at this size.
unwitnessed = You asked for no witnesses: that the log shows everybody the same is its own word.
pack-unconfirmed = Everything was checked but who the log is.
pack-trust = Give a trust file or the log’s key above, from somewhere else than this pack.
choose-next = Nothing is wrong so far. Choose next:
first-fault = The first thing that fails:
do-not-rely = Do not rely on it.
statement-unconfirmed = Signature and path hold. Who signed the log was not checked.
statement-trust = Give a trust file or the log’s key, from somewhere else than this proof.
file-trust = Who signed the log was not checked: give a trust file or the log’s key, from somewhere else than this opening.
file-trusted = You trust this log.
trust-unusable = What you gave to say whom you trust cannot be used. Correct it above, or remove it.
unable = This browser cannot do it
unable-here = Open this page from a file or over HTTPS: elsewhere browsers do not let it compute digests.
unable-old = This browser cannot check Ed25519 signatures. Use a newer one: Chrome or Edge 137, Firefox 129, Safari 17, or later.
pack-verified = Everything holds for the log that you trust, at { $size } entries.
statement-verified = This statement is entry { $index } of the log that you trust.
file-verified = { $name } is, byte for byte, what entry { $index } of the log commits to.
one-at-a-time = { $one } and { $other } cannot be checked together. Give one at a time.

## What is still needed

need-statement = the statement that this belongs to, a file whose name ends in .cose
need-proof = the proof that the statement is in the log, its .tlog-proof file
need-checkpoint = the file checkpoint, which came along with the statement
need-opening = the opening of the file, a list like openings/deliverable.json, or openings.jsonl of a release
need-file = the file itself
need-manifest = the statement that commits to the opening, like …-manifest.cose, or attestations.cose of a release
need-genesis = the first entry of the log, statements/00000000-genesis.cose of the release
need-payload = what the statement says, the file payloads/{ $digest }.json

## What was checked

checked = What was checked
checked-before = What was found in order before that
passed-opening = The opening has a file of exactly these bytes: { $places }
passed-commitment = The statement ({ $kind }) commits to the opening, so to these bytes and no others
passed-facts-signed = The contractor signed that the statement commits to this opening
passed-facts-vouched = The service vouches that the statement commits to this opening
passed-signature = The statement was signed by the key that it names, and is as it was signed
passed-path = Its path leads to the root of { $size } entries, as entry { $index }
passed-root = That root is signed by the log that you trust
passed-checkpoint = The checkpoint of { $size } entries is signed by the log, and continues the one of { $first } entries
passed-root-witnessed = That root is signed by the log that you trust and was seen by the witnesses that you demand
passed-checkpoint-witnessed = The checkpoint of { $size } entries is signed by the log and was seen by the witnesses that you demand, and continues the one of { $first } entries
passed-keys = No key had ended where it signed, and each had the role for what can be read
passed-keys-unknown = No key had ended where it signed, and each had the role for what can be read; of { $unknown } statements the enrolment of the key is not in the pack
passed-files = Each of { $count } files has the size and SHA-256 that the index names
passed-files-natives = Each of { $count } files has the size and SHA-256 that the index names, { $natives } files of the submission among them
passed-statements = Each of { $count } statements was signed by the key that it names, and is in the log at its position
passed-index = The index is signed by the log's service
passed-custody = The chain of custody has no gap: each event names the one before it and leaves no statement out
passed-lists = The lists of files are those that the statements commit to
passed-rules = The rules and clause texts are those that were in force and shown

## What was not

not-checked = What was not
not-decisions = Clearance decisions were not made again from the rules in the pack. The program does that: attestry verify pack.zip --trust FILE.
not-md5 = MD5 in the load file was not computed. SHA-256 of the same files was.
not-notes = Notes, purposes and times of logging in the chain of custody are the service’s word, signed with the index.
not-stamps = Time stamps of authorities were not judged. The program does that under certificates that you trust: attestry verify pack.zip --trust FILE --timestamp-trust CERTIFICATES.
not-others = That there are no other statements about the submission is the service’s word. What was withdrawn or revoked after this position is not in the pack.
not-words = What the statement says: its words are not in the file, only their digest.
not-role = Whether the key had the role for it, and whether it had ended. A pack shows that.
not-receipts = Receipts attached to it: the proof shows the same.
not-truth = Whether what its contractor said of the file is true.
not-withdrawn = Whether the file was withdrawn since.

## Packs

pack = What this pack is
submission = Submission
log = Log
log-key = Key of the log
log-key-trusted = which you trust
log-key-unconfirmed = not confirmed: compare it with one that you got elsewhere
position = Position
root = Root
witnesses = Witnesses
witnesses-none = none that you asked for
stamps = Time stamps
stamps-none = none in the pack
stamps-unjudged = not judged here
reader = Made for
events = Events
left = Left out
left-nothing = No payload was withheld or erased.
events-counted = { $readable } readable, { $withheld } withheld, { $erased } erased
entries = { $count ->
    [one] { $count } entry
   *[other] { $count } entries
}
left-withheld = { $count ->
    [one] { $count } payload was withheld: the pack was made for { $reader }.
   *[other] { $count } payloads were withheld: the pack was made for { $reader }.
}
left-withheld-proven = What was signed is still proven, by its digest.
left-erased = { $count ->
    [one] { $count } payload was erased and can be read by nobody.
   *[other] { $count } payloads were erased and can be read by nobody.
}
left-erased-proven = That something was signed, and where it is in the log, is still proven.

## Chain of custody

custody = Chain of custody
key-unknown = a key whose enrolment is not in the pack
event-withheld = withheld from this reader
event-erased = erased: nobody can read it any more
event-unreadable = Statement that cannot be read here
event-first = first of its chain
key-of = { $who }, key
event-entry = Entry { $index }
event-purpose = Purpose: { $purpose }
event-ground = Ground: { $ground }
event-follows = follows { $leaf }
more-events = { $count ->
    [one] { $count } more event is in custody.json.
   *[other] { $count } more events are in custody.json.
}
custody-picture = Chain of custody: { $count } events
custody-listed = The same events follow as a list.
lane-contractor = contractor
lane-reviewer = reviewer
lane-officer = officer
lane-service = service
lane-other = other

## Statements and their paths

statements = Statements and their paths
statements-hint = Each statement is a leaf of the log’s tree. The hashes beside its path are given; the others are computed, up to the root that the log signed.
statement = The statement
sealed = sealed statement
subject = About
signer = Signed by
signed-at = Signer’s clock
receipts = Receipts that verify
digest = Digest of its words
leaf = Leaf
path = Its path to the root
path-of-statement = The statement’s path to the root
entry = entry { $index }
root-of = Root of { $size }
path-root = root of { $size }
path-given = given
path-computed = computed
path-picture = Path of entry { $index } through { $steps } hashes to the root of { $size } entries
path-left = With { $sibling } on the left: { $parent }.
path-right = With { $sibling } on the right: { $parent }.
path-end = That is the root { $root }, which the log signed.

## Files

files-title = Files of the submission
files-unlisted = The pack has no list of files: it was left out for this reader, or erased.
files-elsewhere = The files themselves are not in the pack.
files-erased = All files of this list were erased.
list-committed = A statement commits to this list.
list-uncommitted = No readable statement commits to this list.
file-name = File
file-bytes = Bytes
file-title = The file
file-committed = Committed to as
compare = Is a file of yours one of them?
compare-choose = Choose the file
compare-busy = Reading the file.
compare-unable = This browser cannot read the file as a whole. Compare its SHA-256 with the lists.
compare-same = { $name } is the same, byte for byte, as { $places }.
compare-other = { $name } is none of these files, or it was changed.
files-there = The files are in the pack and are those of the list.
files = { $count ->
    [one] { $count } file
   *[other] { $count } files
}
more-files = { $count ->
    [one] { $count } more file is in { $path }.
   *[other] { $count } more files are in { $path }.
}
files-some-erased = { $count ->
    [one] { $count } file was erased. All others are in the pack and are those of the list.
   *[other] { $count } files were erased. All others are in the pack and are those of the list.
}
