
# Looking after a program

nav-program = Members
program-client = For whom the work is collected
program-clearance = How it is decided what may be used
program-risk = Most risk that may be left in files
program-members = Who is here
program-unnamed = Whose keys they are is for administrators and legal officers to know.
program-who = Name
program-does = What they do
program-key = Key
program-nobody = Name not known
program-ended = Ended
program-more = More members
program-more-invited = More invitations
program-invited = Open invitations
program-invited-none = Nobody is invited at the moment.
program-until = Good until
program-cancel = Take it back
member-contractor = Contractor
member-reviewer = Reviewer
member-legal = Legal officer
member-consumer = User of releases
member-admin = Administrator
member-auditor = Auditor
member-may-contractor = hands in work
member-may-reviewer = looks at what others hand in, and agrees or sends it back
member-may-legal = decides about objections, and what must be kept
member-may-consumer = takes releases along
member-may-admin = invites people, and releases what may be used
member-may-auditor = reads everything, changes nothing
member-joined = Joined
member-end = End this key
member-end-hint = It signs nothing more from now on. What it signed before stays valid. This cannot be undone: whoever comes back needs an invitation.
member-end-own = This is your own key. You are signed out.
member-end-go = End the key
key-end-compromised = Somebody else has it
key-end-lost = It is lost
key-end-left-program = The person has left
key-end-misuse = It was misused
key-end-enrolled-in-error = It joined by mistake

# Forgetting who somebody is

forget-title = Erase their name
forget-hint = For somebody who left and wants to be forgotten. What they signed stays.
forget-lead = Nobody can bring the name back afterwards, not even this service.
forget-own = This is you.
forget-goes = What goes
forget-goes-name = Name and e-mail address, and open invitations for them
forget-goes-keys = That all their keys in this program belong to one person
forget-goes-seen = What officers noted about their identity when a lost key was replaced
forget-stays = What stays
forget-stays-log = The log, with everything that they signed
forget-stays-work = The work that they handed in. If it has to go, they take it back, or an officer decides.
forget-stays-key = This key. It goes on signing until you end it.
forget-stays-backups = The name in backups, until those are deleted
forget-first = Think of this first
forget-first-review = Work of theirs that waits for a review can no longer be accepted. Wait until that is decided.
forget-first-hold = While a hold is on their work, the name stays. Open cases do not stop this, but nobody can write to them about these any more. Ask a legal officer whether the name is still needed.
forget-alone = Nobody else has to agree.
forget-sure = I am sure that the name has to go for good
forget-go = Erase the name

# Inviting

invite-title = Invite somebody
invite-lead = They get a link, make a key with it, and join.
invite-name = Name
invite-email = E-mail address
invite-email-hint = One address is one person. Nobody can review their own work under another name.
invite-go = Make the invitation
invited-title = The invitation is ready
invited-lead = Send this link to
invited-hint = It is shown only now, and works once. Whoever has it can join, so send it to nobody else. It is good until
programs-all = All programs
programs-since = Opened
programs-more = More programs
open-program = Open a program
open-lead = A program is a collection of work with its own members and its own terms.
open-name = Short name
open-name-hint = Small letters, digits, dots and hyphens. Everybody can read it in the log: choose one that gives nothing away.
open-title = Title
clearance-standard = The service searches every file, and a reviewer agrees
clearance-reviewed = People read every file; nothing is searched by itself
risk-none-known = none that is known
risk-low = little
risk-medium = some
risk-high = much

# Terms

retention-title = How long content is kept
retention-set = Content is kept for
retention-none = No time is set.
retention-hint = When the time is over, officers are asked whether it can go. Nothing is deleted by itself.
retention-days = Days (empty for no time)
retention-go = Set the time
due-title = What need not be kept much longer
due-lead = When the time for something is over, a case is opened about it. Nothing goes before two legal officers agree.
due-nothing = Nothing comes due until
due-work = Submission
due-at = Time ends
due-next = What happens
due-case = It is decided in a case
due-held = A hold is on it: it waits until that ends
due-asked = A case is opened then
due-more = More of them
set-agreement = Agreement for users
set-agreement-lead = Whoever takes a release along reads this text first and accepts it with their signature. To give one user other terms, open their page under “Members”.
set-agreement-now = Version { $version } is in force.
set-agreement-none = Nothing has to be accepted at the moment.
set-agreement-text = The exact text
set-agreement-hint = Another text is a new version, which everybody has to accept again. Without a text, nothing has to be accepted.
set-agreement-go = Put it in force
own-agreement = Agreement for one user
own-agreement-lead = This user can have terms of their own, in the place of the agreement for everybody. Other users do not see them.
own-agreement-theirs = It is for this user alone.
own-agreement-common = It is the agreement for everybody.
own-agreement-accepted = They accepted it.
own-agreement-due = They have not accepted it yet.
own-agreement-hint = They accept this text before their next download. Without a text, the agreement for everybody counts again.
make-release = Make a release
make-release-lead = Everything that may be used for a purpose goes to users together, under one signed list. It cannot be changed afterwards.
make-version-hint = Such as 1.0: small letters, digits, dots and hyphens. Each version is used once.
make-purpose = What may it be used for?
make-name-hint = Everybody can read it in the log.
make-some = Only some of it
make-some-hint = Whatever you fill in here has to hold. The conditions stand in the name of the release.
make-occupation = Occupations
make-occupation-hint = Codes, or what they begin with, with commas between: 13-20, 2411
make-files = With such a file
make-hours-from = At least so many hours of work
make-hours-until = At most so many hours of work
make-attested-from = Last signed on this day or later
make-attested-until = Last signed on this day or earlier
file-kind-pdf = PDF
file-kind-document = document
file-kind-spreadsheet = spreadsheet
file-kind-presentation = presentation
file-kind-archive = archive
file-kind-text = text or code
file-kind-picture = picture
file-kind-sound = sound or film
file-kind-other = something else

# Rules

nav-rules = Rules
rules-title = Rules and texts
rules-lead = These decide who may do what, and what work may be used for. The log says when each version came into force, so no rule is changed unnoticed.
rules-versions = What was in force, and when
rules-version = Version { $version }
rules-changed = { $count ->
    [one] { $count } file changed
   *[other] { $count } files changed
}
rules-first = The first version
rules-texts = What people sign
rules-texts-hint = The texts that are shown before somebody signs, in their newest version.
rules-text = Text
rules-text-first = This text has no earlier version.
rules-text-after = What changed after version
rules-files = { $count ->
    [one] The file in force
   *[other] All { $count } files in force
}
rules-changes-lead = Lines with − went, lines with + came.
rules-cut = There is more. The file has all of it.
rules-file = The whole file
rules-gone = This file is not there any more.
explain-title = Why is something allowed, or not?
explain-who = Key of the person
explain-who-hint = You find it on the page of the member. Leave it empty for somebody who is not signed in.
explain-action = What they want to do
explain-what = Which submission or key is it about?
explain-what-hint = Its number, if it is about one.
explain-go = Ask the rules
explain-allowed = Allowed
explain-denied = Not allowed
explain-no-rule = No rule allows it.
explain-near = These rules allow it in other situations:
explain-rules = { $count ->
    [one] The rule about it
   *[other] All { $count } rules about it
}
explain-outcome-applies = applies
explain-outcome-does-not-apply = does not apply
explain-outcome-failed = failed
explain-outcome-not-asked = not asked

# How the log is

health-title = How the log is
health-goes-on = Running
health-goes-on-means = The log takes new statements.
health-stopped = Stopped
health-stopped-means = Nothing new is accepted. What is in the log can still be read and checked.
health-needs = This needs a hand
health-needs-repair = { $count ->
    [one] The last check found that { $count } thing is wrong. Keep a copy of everything as it is, then restore it from a backup.
   *[other] The last check found that { $count } things are wrong. Keep a copy of everything as it is, then restore it from a backup.
}
health-needs-room = The disk is nearly full. Once it is full, nothing new is accepted: make room, or move to a larger one.
health-storage = Storage
health-storage-unknown = How much room there is could not be found out. The log of the program says why.
health-databases = Databases
health-files = Files
health-free = Left on the disk
health-checked = Last check of everything
health-findings = { $count ->
    [0] nothing is wrong
    [one] { $count } thing is wrong
   *[other] { $count } things are wrong
}
health-never-checked = Never. Stop the service now and then and run “attestry fsck”.
health-witnesses = Witnesses
health-witnesses-none = Nobody outside signs the states of this log yet. Keep some of its signed states yourself: two that contradict each other would prove that it was rewritten.
health-witnesses-hint = They are run by others and sign a state of this log only if it continues the last one they saw. Whoever trusts one of them knows that nothing was rewritten.
health-witness-late = Late
health-contradicted = A witness saw something that is not in this log.
health-witness-conflict = Contradicts this log
health-witness-conflict-means = It saw or signed something that is not in this log. Entries may have been lost here, or others may be shown another log. Ask whoever runs the service to explain it. This stays here until the witness signs a state of this log again.
health-witness-conflict-since = Known since
health-witness-in-time = In time
health-witness-last = Last signed:
health-witness-never = Has not signed anything yet.
health-growth = New entries
health-day = Day (UTC)
health-entries = Entries
health-stamps = Proof of time
health-stamps-hint = An outside authority signs from time to time that a state of the log existed. What it holds cannot be younger than that.
health-stamps-none = No authority has signed a state of this log yet.
health-by = existed by
health-token = Time stamp (.tst)
