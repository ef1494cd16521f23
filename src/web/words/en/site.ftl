# What the pages say, in English. Every other catalogue has the same messages (src/web/words.rs).

# Around every page

skip = Skip to the content
nav = Pages
nav-verify = Check a proof
nav-log = The log
nav-register = Objections
nav-submissions = My submissions
sign-in = Sign in
sign-out = Sign out
footer-log = The log
footer-api = For programs: the API
footer-object = Object to something
back = Back
continue = Continue
change = Change
optional = (optional)
pages = More of the list
newest = Newest
older = Older
copied = Copied
copy-link = Copy the link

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
days = { $count ->
    [one] { $count } day
   *[other] { $count } days
}
files = { $count ->
    [one] { $count } file
   *[other] { $count } files
}

# Start page

start-title = A record of who said what about their work
start-lead = People hand in work they really did, so that software can learn from it. What they promise about it is signed and kept in a public log that nobody can rewrite unnoticed.
start-tasks = What do you want to do?
start-object = Object to something that was handed in
start-object-hint = It is yours, it is confidential, or it is about you. You need no account.
start-verify = Check a proof
start-verify-hint = A pack, or a signed statement that somebody gave you. Your browser checks it; the file stays on your device.
start-submissions = See what you handed in
start-submissions-hint = Where it stands, what is missing, and your receipts.
start-log = Look into the log
start-log-hint = Every entry in its order, with its proof.
start-log-size = { $count ->
    [one] So far there is { $count }.
   *[other] So far there are { $count }.
}
start-proves = What the log proves
start-proves-who = Whose key signed a statement.
start-proves-what = Its exact words, down to the last character.
start-proves-order = Its place in the order of all statements, which stays as it is.
start-not = What it does not prove
start-not-true = That a statement is true.
start-not-all = That nothing else was said elsewhere.
start-how = How it works
start-how-1 = A contractor removes what is confidential, answers questions about the work, and signs the answers.
start-how-2 = Somebody else reviews it. Written rules decide what the work may be used for.
start-how-3 = Each step is an entry in the log. Names and files are not: they are kept locked away, and can be erased.
start-how-4 = Anybody can object. Two officers have to agree before anything is destroyed.

# Refusals

fault-title-missing = There is nothing here
fault-means-missing = The address may be mistyped, or what was here is gone.
fault-title-unknown = Please sign in
fault-means-unknown = This is for people whom the service knows. Your session may be over.
fault-title-key = This needs your key
fault-means-key = You signed in through your organisation, which is enough to read. To do this, sign in with your key file.
fault-title-forbidden = This is not for you
fault-means-forbidden = The rules do not let you see or do this.
fault-title-many = Too much at once
fault-means-many = Wait a moment, then try again.
fault-title-busy = The service cannot do this now
fault-means-busy = Nothing is lost. Try again in a few minutes.
fault-title-failed = Something went wrong here
fault-means-failed = It is not your fault. Whoever runs the service can see what happened.
fault-title-refused = This did not work
fault-means-refused = Go back, change what is named below, and try again.
typed-sign-in = What you typed is not lost. It is in the form again once you are signed in.
typed-back = Back to what you typed
mend-answer = Check this answer.
mend-sure = Nothing was erased. Tick the box if you are sure.
mend-reason = Choose a reason.
mend-identity = Choose how they showed you who they are.
mend-key = This is no number of a key. It has 43 characters, so let them copy it.
mend-lost-key = This is the number of the lost key. Ask for that of the new one.
mend-risk = Choose how much risk may be left.
mend-days = Write a number of days.
mend-file = Choose a file first.
mend-file-cut = The file did not arrive as a whole. Send it again.
mend-means = Choose how it came.
mend-longer = This time cannot be made longer, or not any more.
mend-unnamed = Nobody has named yet what the case concerns.
mend-agreement = The agreement was changed meanwhile. Read it again.
mend-about = Choose what it is about, and what is wrong with it.
mend-scope-both = You chose all of it, and single uses too. Choose one of the two.
mend-purpose = Choose at least one use that you take back.
mend-scope = Choose what you take back.
mend-nobody = Nobody in this program has this name or e-mail address.
fault-said = The service says:
fault-start = Go to the start page
fault-number = If you report this, give this number:

# The log

log-title = The log
log-lead = Every statement has one place in this log. Nothing is ever changed or taken out: whoever keeps a copy of the signed state below would notice.
log-checkpoint = Signed state
log-length = Length
log-size = { $count ->
    [one] { $count } entry
   *[other] { $count } entries
}
log-root = Root of all entries
log-key = Key of the log
log-fingerprint = Fingerprint of the key
log-fingerprint-hint = Compare it with the one that you were told by somebody you trust.
log-signed = The signed state as a file
log-how = How to check the log yourself
log-how-1 = The program “attestry” takes the key, after you compared its fingerprint, and checks everything without a network:
log-how-2 = A browser can do the same:
log-how-3 = The log speaks C2SP tlog-tiles and IETF SCITT, so tools of others read it too.
log-newest = Newest entries
log-older-title = Older entries
log-jump = Show those before number
log-go = Show
log-entry = Entry
log-kind = What it is
log-at = Logged
log-leaf = Digest
log-sealed-time = for members
tile-walk = Walk through the tree
tile-title = A part of the tree
tile-lead = The log is a tree of digests, kept in tiles of up to 256. Each digest stands for an entry, or for a whole tile below it.
tile-above = The tile above
tile-file = This tile as a file
tile-entries = Entries
tile-grows = This tile grows with the log.
tile-before = Tile before
tile-after = Tile after
entry-title = Entry { $index }
entry-says = What it says
entry-sealed = The words of this statement are sealed. The log holds their digest, so whoever has the words can prove that they are the ones.
entry-proof = Its proof
entry-without-script = With scripts switched on, your browser checks the proof here. You can also take the files below.
entry-holds = Checked by your browser: this entry is in the log. Each digest below leads to the next, up to the root that the log signed.
entry-fails = The proof could not be confirmed. Take the files below and check them with the program.
entry-busy = Your browser is checking the proof.
entry-offline = The proof did not arrive, so nothing was checked. Load the page again when the service can be reached.
entry-proof-file = Proof of its place (.tlog-proof)
entry-statement-file = The signed statement with its receipt (.cose)
entry-own-word = This page comes from the service itself. If you do not want to rely on it, check the files with a program that you got elsewhere.
entry-details = Details
entry-issuer = Signed by the key
entry-issued = Signed, by the signer’s clock
entry-subject = About
entry-payload = Digest of its words
entry-before = Entry before
entry-after = Entry after

# Kinds of statements

kind-sealed = Sealed statement
kind-unreadable = Statement that cannot be read any more
kind-manifest = List of files
kind-request-manifest = List of the files that were asked for
kind-deliverable-manifest = List of the files of your work
kind-agreement = Agreement for users
kind-agreement-accepted = Agreement accepted
kind-own-work = Whose work it is
kind-nda-check = Agreements looked at
kind-redaction-check = Confidential things removed
kind-task-authority = Who asked for the work
kind-effort = Time and occupation
kind-withdrawal = Consent taken back
kind-review = Review
kind-key-approval = Agreement to replace a lost key
kind-hold = Hold: must be kept
kind-hold-release = Hold ended
kind-hold-acknowledged = Hold acknowledged
kind-case-step = Step in an objection
kind-case-approval = Second officer agreed
kind-case-extension = More time for an objection
kind-counter-notice = Reply to an objection
kind-release-received = Release received
kind-purge-confirmed = Copies deleted
kind-use = Used for a model
kind-scan = Search for confidential things
kind-clearance = Decision about use
kind-access = Somebody looked at it
kind-case-opened = Objection received
kind-case-moved = Objection went on
kind-case-answer = Answer to an officer
kind-case-searched = Search in an objection
kind-erasure-ordered = Erasure ordered
kind-erased = Erased
kind-retention = How long content is kept
kind-genesis = Beginning of the log
kind-policy = Rules in force
kind-key-enrolled = Key joined
kind-key-rotated = Key replaced
kind-key-revoked = Key ended
kind-status = Public word on a submission
kind-release = Release to users

# Checking proofs

verify-title = Check a proof
verify-lead = Choose what you were given. Your browser checks it, and the file does not leave your device.
verify-script = Checking needs scripts, which are switched off here. The program “attestry” does the same without a browser.
verify-file = The proof
verify-file-hint = An audit pack (.zip), or a signed statement (.cose). If its proof is in a file of its own (.tlog-proof), choose that one next.
verify-choose = Choose a file
verify-drop = or drop it anywhere on this page
verify-same = Is this file the one that the log has?
verify-progress = Progress of the check
verify-same-hint = Choose the file, and then, one after the other or all at once, what came with it. The page says what is still missing.
verify-same-handed-in = If you handed it in:
verify-same-release = If it is from a release:
verify-trust = Whom you trust
verify-trust-hint = Without this, everything is checked but who signed the log. The key should come from somebody you trust, and not together with the proof.
verify-key = Key of the log, or a whole trust file
verify-trust-file = Choose a trust file
verify-own-key = Use the key of this log
verify-own-key-hint = It is this service’s own word. Compare the fingerprint on the page of the log first.
verify-offline = Without this page
verify-offline-hint = The same check is one file that works without a network, and also for proofs of other logs.
verify-offline-file = Take the file (verify.html)

# Register of objections

register-title = Objections
register-lead = Everybody can see what became of objections. Nobody can see here who objects, or what they wrote.
register-object = Object to something
register-years = By year
register-year = Year
register-class = About
register-received = Received
register-upheld = Agreed
register-rejected = Rejected
register-undecided = Open
register-median = Half decided within
register-cases = Each objection
register-empty = Nobody has objected yet.
register-since = Since
register-erased = { $count ->
    [one] { $count } submission erased
   *[other] { $count } submissions erased
}
register-releases = Affected releases:
register-tables = As tables (CSV):

class-copyright = Copyright
class-illegal-content = Illegal content
class-personal-data = Personal data
class-confidentiality = Confidentiality
class-withdrawal = Consent taken back
class-order = Order of a court or authority
class-retention = End of the time for which content is kept
class-other = Something else

case-received = Received
case-means-received = It came in, and the service is about to confirm it.
case-acknowledged = Confirmed
case-means-acknowledged = An officer reads it next.
case-needs-info = Question asked
case-means-needs-info = An officer needs to know more from whoever objects.
case-triaged = Being looked at
case-means-triaged = An officer looks for the content and decides how to go on.
case-quarantined = Content locked
case-means-quarantined = Nobody can use the content while it is looked into.
case-reviewing = Being decided
case-means-reviewing = An officer weighs the reasons of both sides.
case-upheld = Agreed
case-means-upheld = The objection is right. What follows is being prepared.
case-partly-upheld = Agreed in part
case-means-partly-upheld = The objection is right for a part of the content.
case-rejected = Rejected
case-means-rejected = The content stays. The reasons were sent to whoever objected.
case-remediating = Being carried out
case-means-remediating = What was decided is being done, for example by erasing the content.
case-propagating = Telling others
case-means-propagating = Those who had received the content are told to remove it.
case-closed = Closed
case-means-closed = Everything that had to happen has happened.
case-countered = Other side replied
case-means-countered = Whoever handed in the content says that the objection is wrong.
case-restored = Content restored
case-means-restored = The content may be used again.
case-reopened = Open again
case-means-reopened = There was a reason to look at it once more.

# Objecting

grounds-title = Object to something that was handed in
grounds-lead = Say what should not be here, and why. An officer reads it, decides, and gives reasons.
grounds-1 = It takes about ten minutes. You need no account and no number.
grounds-2 = Describe the content as well as you can. We look for it.
grounds-3 = Nothing is kept before you have seen all your answers and pressed “Send”.
grounds-choose = What is it about?
grounds-choose-hint = Choose what fits best. If several do, choose the one that matters most to you.
grounds-link = You have objected before? Open the link that you were given: it shows where your objection stands.

question-number = Question { $number }
question-of = of { $count }
question-what = What do you object to?
question-secret = What is secret about it?
question-order = Which order is it?
question-why = Why should it not be here?
question-find = What helps to find it?
question-find-hint = All of this is optional. The more we know, the sooner it is found.
question-who = Who are you?
question-contact = How can we reach you?
question-contact-hint = One of these is enough. With an e-mail address you are told at once when something happens.
question-more = Anything else
question-sign = Please confirm
files-title = Copies that you have
files-hint = If you have a copy of a file, its fingerprint finds it exactly. Only the fingerprint is sent here. You can send the file itself afterwards.
files-choose = Choose files to take their fingerprints
files-busy = Working …
check-answers = Check your answers
check-again = Check again
check-title = Check your answers
send-title = Now send your objection
send-hint = By sending it you say that, as far as you know, your answers are right.
send-kept = Your answers are locked away for the officers. Everybody can see that somebody objected and what kind of objection it is, not who or what they wrote.
send = Send
not-sent = This was not sent
answer-agreed = Yes

fault-prefix = Problem:
fault-summary = Some answers need your attention
fault-missing = Fill in: { $field }
fault-agree = Tick the box if you agree: { $field }
fault-choose = Choose an answer: { $field }
fault-email = Write an e-mail address such as name@example.org
fault-date = Choose a day, or write it such as 2026-03-01
fault-line = Write this in one line: { $field }
fault-long = Shorten this: { $field }
fault-files = Write one fingerprint on each line: 64 digits and letters from a to f

received-title = We have your objection
received-case = Its number is
received-keep = Keep this link
received-keep-hint = It shows where your objection stands, and lets you answer questions. Nobody can tell it to you again. Whoever has it can read what you are told, so keep it to yourself.
received-next = What happens next
received-next-1 = An officer reads your objection and looks for the content.
received-next-2 = If something is unclear, you are asked: by e-mail if you gave an address, and always on the page behind the link.
received-next-3 = You are told the decision, with reasons.
received-files = Do you have a file that shows what you say? You can send it on the page behind the link.
received-follow = See where it stands

case-title = Your objection
case-same = It is about the same as another objection, which goes on:
case-question = You are asked something
case-answer = Your answer
case-correct = Correct what you wrote before
case-correct-hint = Fill in only what has changed.
case-send-answer = Send the answer
case-said = What you said here
said-answer = You answered
said-objection-withdrawn = You took your objection back
said-file-sent = You sent a file
said-action-filed = You went to court
case-decisions = Decisions
case-counters = What the other side says
case-clocks = Times that run
case-longer = This takes longer
case-earliest = not before
case-due = by
case-history = What happened so far
case-attach = Send a file
case-attach-hint = A letter, a contract, or the file that you object to. It may have up to 10 MB. Only the officers can open it.
case-attach-which = Which file?
case-attach-send = Send it
case-file = I have asked a court for an order
case-file-hint = If you say so in time, the content stays locked while the court decides.
case-file-which = Which court, and under which number?
case-file-send = Tell the officers
case-withdraw = Take the objection back
case-withdraw-hint = The officers are told that you no longer object. This cannot be undone, but you can object again.
case-withdraw-send = Take it back
case-link = This page is for whoever has its link. Keep the link, and keep it to yourself.

# Joining and signing in

sign-in-lead = For people who hand in work, review it, or look after it.
sign-in-script = Signing in with a key needs scripts, which are switched off here.
sign-in-key = With your key
sign-in-file = Choose your key file
sign-in-file-hint = Its name usually ends in .pem. Your browser keeps the key until you sign out, in a form that nobody can copy. The file is not sent.
sign-in-busy = Signing in …
sign-in-provider = With your organisation’s account
sign-in-provider-hint = You can read everything that is for you. To sign statements you need your key.
sign-in-provider-go = Go to your organisation
sign-in-none = You have no key?
sign-in-none-hint = You get one with an invitation. Ask whoever asked you for your work. They also help if you lost the file or forgot its passphrase.
key-none = This is not a key file. Choose the one that you saved when you joined; its name usually ends in .pem.
key-unable = This browser cannot use such keys. Use a newer one: Chrome or Edge 137, Firefox 129, Safari 17, or later.
enroll-title = Join with your own key
enroll-lead = You were invited. A key signs what you say here, so that nobody can say it in your name, not even this service.
enroll-make = Make a key
enroll-make-hint = It is made on your device and saved as a file. The service never sees it.
enroll-make-go = Make a key and save it
enroll-made = Your browser saves the file now. If you do not find it among your downloads, save it again:
enroll-keep = Keep the file safe
enroll-keep-hint = You need the file and its passphrase whenever you sign in. Put a copy where nobody else gets it, such as a password manager. If one of the two is lost, you cannot sign any more.
enroll-kept = I have saved the file and know where it is
enroll-join = Join
enroll-join-hint = Your invitation works once.
enroll-join-go = Join with this key
enroll-no-code = The invitation is missing from the address. Open the whole link that you were sent.
enroll-not-valid = This invitation is unknown, was used, or has expired. If you joined with it, sign in with your key. Otherwise ask whoever sent it for a new one.
enroll-invited-by = Who invites you
enroll-by-program = An administrator of this program
enroll-by-service = An administrator of this service
enroll-by-operator = Whoever runs this service
enroll-by-sign-in = You signed in with your organisation’s account
enroll-invited-as = Your role
enroll-tool = With the program “attestry”
enroll-tool-hint = If you have the program, it does the same:
enroll-tool-link = THE WHOLE LINK

# Submissions

submissions-program = Program
submissions-empty = You have handed in nothing yet. Once you have, you see here where it stands.
submissions-tool = If you have the program, it does the same. The first two lines are needed once:
submission-title = Your submission
submission-of = Handed in
submission-missing = Still missing:
submission-cleared = It may be used for:
submission-cases = Objections to it
submission-locked = locked meanwhile
submission-again = What to do now
submission-again-hint = The reviewer’s words are below, with the review. Correct your files or your answers, then hand them in again.
submission-files = Files
keep-title = Keep your own proof
keep-hint = Save these beside your files. With them you can show what you signed about which bytes, also without this service.
keep-statements = What you signed, with its receipts
keep-list = List of files:
verify-same-browser = If you did that in a browser: the files under “Keep your own proof” on the page of your submission.
submission-no-files = The files are not here, or no longer.
submission-file-erased = erased
submission-files-erased = Your files were erased.
submission-files-locked = Your files are locked because of a case or a hold. Until that is over, only officers can open them.
submission-files-lost-key = Only the key that handed them in can open your files. The new key cannot.
submission-events = What happened to it
submission-events-hint = Newest first. Each event is a signed statement in the log, with its own proof.
submission-more = More happened before that.
event-says = What it says
event-proof = Proof of entry { $index }
event-receipt = Statement with receipt
role-request = What was asked for
role-deliverable = Your work
actor-contractor = You
actor-reviewer = Reviewer
actor-legal = Officer
actor-consumer = User of the work
actor-service = The service
payload-withheld = not shown to you
payload-erased = its words were erased

state-received = Not complete
state-means-received = Something arrived, but not yet all that has to be said about it.
state-attested = Waiting for review
state-means-attested = You have said all that is needed. Somebody else looks at it next.
state-reviewed = Reviewed, not cleared
state-means-reviewed = A reviewer accepted it, but it is not cleared for any use.
state-sent-back = Sent back to you
state-means-sent-back = A reviewer asks you to change something. Their note is below.
state-cleared = May be used
state-means-cleared = It may be used, for what you agreed to and nothing else.
state-uncleared = May not be used
state-means-uncleared = It may not be used, or no longer.
state-withdrawn = Taken back
state-means-withdrawn = You took your consent back. Nobody may use it any more.
state-quarantined = Locked
state-means-quarantined = Nobody can use it while an objection is looked into.
state-erased = Erased
state-means-erased = The content is gone for good. Only the record that it was here is left.
purpose-training = training of models
purpose-evaluation = evaluation of models
purpose-redistribution = passing it on to others

# For legal officers

nav-cases = Cases
office-empty = There is no case. When somebody objects, it is here.
office-case = Case
office-state = Where it stands
office-next = What is due next
office-overdue = Overdue:
office-approvals = { $count ->
    [one] { $count } other officer has agreed.
   *[other] { $count } other officers have agreed.
}
office-steps = Where it can go next
office-said = What was written
office-nothing-said = Nobody has written anything in this case.
office-notice = The objection
office-answer = By the case link
office-withdrawn = The objection was taken back
office-filed = A court was asked for an order
office-counter = The other side
office-files = Fingerprints of files:
office-concerned = What it concerns
office-alike = Other cases that may be about the same
