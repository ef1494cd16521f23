
# Steps of legal officers

nav-search = Search
nav-holds = Holds
office-which = Which cases
office-open = Open, due first
office-all = All, newest first
office-none-open = No case is open. When somebody objects, it is here.
office-look = Search for the content
office-not-found = Nothing is named yet.
office-attached = A file was sent
office-attached-hint = Nobody has checked this file. Open it only where it can do no harm.
office-attached-save = Save the file
office-officer = An officer
office-longer = More time taken
longer-title = Take more time
longer-hint = The law allows this once, and only if it is necessary.
longer-told = Whoever objected is sent your reason by e-mail.
longer-tell = There is no e-mail address for whoever objected. Tell them your reason yourself before the first date: only then does the law allow more time.
longer-until = The new date is
longer-why = Why do you need more time?
step-refused = This cannot be signed like this
step-unsigned = You wrote:
step-conditions = This only works if:
step-second-officer = another officer has agreed
step-no-hold = nothing of it is on hold
step-waiting-time = the time that has to pass is over
step-recipients = everybody with a copy has confirmed, or somebody was asked to deal with them
step-reason = What is the reason?
step-question = What do you need to know?
step-answer = What was answered?
step-reasons = Your reasons
step-note = A word to those who are told
step-text-hint = Whoever is told about this step can read it.
step-concerned = What is it about?
step-concerned-hint = The number of a submission on each line. For a single file, its fingerprint after the number.
step-evidence = Documents that it rests on
step-evidence-hint = The fingerprint (SHA-256) of each, on a line of its own. The documents stay with you.
approve-title = Do you agree that this is destroyed?
approve-hint = Another officer decided it. Read the reasons and what it concerns below. Nothing is destroyed before two people agree.
approve-note = A note
approve-go = I agree
approve-done = You have agreed.

# Objecting to a case

object-title = Say why this objection is wrong
object-lead = An officer reads your answer and weighs both sides. Whoever objected may get a copy of it.
object-go = Say why this is wrong

# Objections that came another way

enter-title = Enter an objection that came another way
enter-lead = Somebody wrote or called instead of using the form. Enter what they said. The page of the case then has a link that you pass on to them.
enter-refused = This cannot be entered like this
enter-as-said = Write down what they said, in their own words where you can.
enter-means = How did it come?
enter-arrived = On which day did it come?
enter-arrived-hint = The times for the case run from this day.
enter-said = What did they say?
enter-said-hint = “You” in these questions is whoever objects. Leave out what they did not say: you can ask for it later. Tick a promise only if they made it.
enter-recorded = The record will say that you entered this, and when.
enter-go = Open the case
came-by = It came
came-on = On
came-entered = Entered by
came-letter = By letter
came-e-mail = By e-mail
came-telephone = By telephone
came-in-person = In person
came-other = In another way
came-link = Pass this link on
came-link-hint = Whoever objects can follow the case with it, answer questions, and take the objection back. Only you see it here, until the case is closed.
office-missing = The form also asks for this, and nobody has said it yet:

# Those who have a copy

copies-title = Who has a copy
copies-lead = They took a release along before the content was locked. Each is asked to remove it, and to confirm that.
copies-who = Who
copies-release = Release
copies-state = How far they are
copies-late = Not confirmed in time
copies-remains = They say that this is left:
copies-more = { $count ->
    [one] { $count } more is not shown.
   *[other] { $count } more are not shown.
}
copies-wrote-to = wrote to
copies-refused = This cannot be noted like this
copies-note = Note what you did about somebody
copies-note-hint = Write to those who do not confirm, and note it here. Once everybody has confirmed or is with an officer, you can close the case.
copies-note-who = Who has not confirmed?
copies-note-to = Whom did you write to?
copies-note-on = On which day?
copies-note-what = What did you write or agree on?
copies-note-go = Keep this in the case
copy-due = About to be told
copy-sent = Told
copy-acknowledged = Has read it
copy-purge-confirmed = No copy left
copy-failed = Could not be told
copy-escalated = With an officer

# Notices and contractors that cannot be reached

notices-unhandled = { $count ->
    [one] No legal officer can act on { $count } takedown notice, and its deadlines are running.
   *[other] No legal officer can act on { $count } takedown notices, and their deadlines are running.
}
notices-invite = Invite a legal officer, with name and e-mail address
notices-no-officer = The program “operations” has no legal officer. A takedown notice that cannot be assigned to a single program will reach no one until you invite one.
contractor-erased-with-case = This is the contractor’s own request. Carrying it out also erases their name and e-mail address. If it is someone else’s, choose that reason when you uphold it.
contractor-still-needed = This is the contractor’s own request, but they have other work here or belong to another program. Their name and e-mail address stay, and the case does not close by itself. Erase them on the member’s page, or close the case and say why they stay.
contractor-kept = The contractor’s name and e-mail address stay. If this is the contractor’s own request, choose that reason when you uphold it, or erase them on the member’s page.
office-without-address = No e-mail address is known for the contractors of these submissions, so no notification is sent. Inform them by other means.

# Records of others

record-title = Record of a submission
record-contractor = Contractor
record-elsewhere = To open a submission of another program, search for it from a case.
record-files = Look at the files
side-request = What was asked for
side-deliverable = What was handed in
pack-title = For somebody else
pack-hint = An audit pack holds this record with all its proofs. Anybody can check it without trusting this service.
pack-go = Download the audit pack
pack-natives = Download it with the files
access-title = Why do you open this record?
access-lead = What you open here is sealed. Your answer is kept in the record, and so is when you looked.
access-why = Purpose
access-legal = Legal work
access-case = An objection
access-audit = Checking the program
access-review = Reviewing
access-support = Helping the contractor
access-note = More about it
access-go = Open the record
work-received = Not complete
work-attested = Waiting for review
work-reviewed = Reviewed, not cleared
work-sent-back = Sent back
work-cleared = May be used
work-uncleared = May not be used
work-withdrawn = Taken back
work-quarantined = Locked
work-erased = Erased

# Searching

search-title = Search
search-logged = Everything that you find keeps a record that you looked for it.
search-refused = This cannot be searched for
search-found = { $count ->
    [0] Nothing found
    [one] { $count } submission found
   *[other] { $count } submissions found
}
search-found-so-far = { $count ->
    [0] Nothing found so far
    [one] { $count } submission found so far
   *[other] { $count } submissions found so far
}
search-not = What was not searched
search-rest = Only a part was searched so far. Press “Search on” for the rest.
search-elsewhere = Other programs than { $program }.
search-erased = What is erased, or is about to be.
search-unread = { $count ->
    [one] The files of { $count } submission could not be read. It may have it all the same.
   *[other] The files of { $count } submissions could not be read. They may have it all the same.
}
search-unsearched = { $count ->
    [one] { $count } new entry is not searched yet. Try again in a moment.
   *[other] { $count } new entries are not searched yet. Try again in a moment.
}
search-submission = Submission
search-program = Program
search-program-hint = Leave this empty to look into every program. To look for words inside files, or only by date or state, name one.
search-take = Choose what the objection is about, then the next step:
search-more = Search on
search-again = Search again
search-words = Words
search-words-hint = They stand in what was said about a submission or in the names of its files. You can also enter the number of a submission.
search-file = Fingerprint of a file
search-file-hint = Its SHA-256: 64 digits and letters. It finds exact copies.
search-excerpt = Words inside a file
search-excerpt-hint = A few words that follow each other. This takes longer.
search-who = Who handed it in, or took it along with a release
search-who-hint = Their name, their e-mail address, or the number of their key. Leave the words and the fingerprint above empty then.
search-any = Anywhere
search-from = Handed in on or after
search-until = Handed in on or before
search-go = Search

# Holds

holds-title = Holds
holds-lead = What is on hold is not destroyed, whatever else is decided.
holds-empty = There is no hold.
holds-none-for-you = No hold names you.
hold-place = Place a hold
hold-title = Hold
hold-in-place = In place
hold-released = Ended
hold-means = Nobody may destroy what it covers until an officer ends it. Until then only legal officers can read it, and it may not be used.
hold-matter = Matter
hold-matter-hint = The dispute or request, in one line.
hold-authority = Authority
hold-authority-hint = Who asks for it, and where this is written.
hold-covers = What does it cover?
hold-covers-submissions = Single submissions
hold-covers-contractor = All work of one person, now and later
hold-covers-release = Everything in one release
hold-covers-found = Everything that a search finds now
hold-words = Words to look for
hold-words-hint = All of them have to be in what was stated, or in names of files. What comes later is not covered. That you looked is recorded.
hold-covers-kept = Everything that one person has now
hold-keeper = Who has it
hold-keeper-hint = What they handed in, and what they took along with releases. What comes later is not covered. Tick their name below too, so that they are told.
hold-covers-program = The whole program, now and later
hold-covers-erased = The words of this hold were erased.
hold-numbers = Their numbers
hold-whose = Whose work
hold-key-ended = key ended
hold-more-members = Their name, e-mail address or the number of their key.
hold-more-custodians = Names, e-mail addresses or numbers of keys, one on each line
hold-version = Name of the release
hold-placed = Placed
hold-custodians = Who has to keep their copies
hold-custodians-hint = Each of them gets a letter and is asked to confirm.
hold-acknowledge = Please confirm that you keep what you have
hold-acknowledge-hint = Do not delete or change anything that it covers. Confirming takes a minute.
hold-note = What do you have, and who else may have some?
hold-release = End this hold
hold-reason = Why need nothing be kept any longer?
reached-no-address = Not told: no address is known.
reached-no-letter = Not told: there is no letter for it.
reached-waiting = Not told yet: a letter is waiting.
reached-not-delivered = Not told: no letter could be delivered.
reached-told = Told, and not confirmed yet.
reached-unanswered = Told several times, never confirmed.
reached-acknowledged = Confirmed

# A certificate for a court

certificate-title = Certificate for a court
certificate-lead = The record fills in most of this certificate. Add what only you can say, and leave out what you do not know. Then print it, read it, and sign it by hand.
certificate-counsel = It follows rules of the United States (Federal Rules of Evidence 902). Counsel has to say whether it fits your case.
certificate-take = Take both along
certificate-take-hint = The certificate and the audit pack are about the same state of the log, with { $size } entries. Keep them together.
certificate-go = Make the certificate (PDF)
