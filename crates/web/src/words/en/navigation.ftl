# Menu and counts
nav-all-submissions = Submissions
nav-removals = Deletion requests
remind-holds = { $count ->
    [one] A legal hold is waiting for your acknowledgment
   *[other] { $count } legal holds are waiting for your acknowledgment
}
remind-approvals = { $count ->
    [one] A request is waiting for your approval
   *[other] { $count } requests are waiting for your approval
}
count-your-turn = Waiting for you
count-open-cases = Open cases
count-due-soon = Due within 7 days
count-overdue = Overdue
review-oldest = Oldest submission awaiting review:
intake-title = Intake
intake-total = { $count ->
    [one] { $count } submission in the last 30 days, complete or not, by day (UTC)
   *[other] { $count } submissions in the last 30 days, complete or not, by day (UTC)
}
intake-day = { $day }

# The program switcher
program-operations = Service administration
programs-title = Your programs
programs-switch = Switch program
programs-lead = Each program has its own members, work and signing key. Switching applies to all your open tabs.
programs-current = Current
programs-missing = Is a program missing?
programs-missing-hint = This list has the programs that your passkey, passphrase or key files opened when you signed in. If another program has its own passkey or passphrase, sign in with that once, and add your usual one to its sign-in methods.
programs-sign-in = Sign in again
fault-other-program = The link may be for another of your programs.

# In place of messages that count on legal officers, while there are too few
unstaffed-grounds = Tell us which content should be removed and why. No legal officer is appointed for general notices yet. Your notice is recorded, and the administrators are alerted if no one can act on it.
unstaffed-notice = No legal officer is appointed for general notices yet. If no one can act on yours, the administrators are asked to appoint one.
unstaffed-acknowledged = Receipt has been acknowledged. The case has not been assessed yet.
unstaffed-next-blocked = An answer or a file blocks clearance. Correct it, or withdraw the submission.
unstaffed-blocked = This work cannot be cleared until the contractor corrects the answer. Accepting it does not clear it, and the program has no legal officer to waive the flag.
unstaffed-blocked-own = Your work cannot be cleared as it is. If an answer is wrong, correct it. Otherwise, withdraw the submission or contact the administrator: the program has no legal officer to grant an exception.
unstaffed-warning = Because of these answers your work will not be cleared unless you correct a mistaken answer. If the answers are true, submitting may breach your obligations. Your files are not stored until you sign.
unstaffed-ban = This file is banned by a takedown and cannot be submitted again. Remove it:
unstaffed-invite = Invite a legal officer to decide.
unstaffed-erase = Erasure requires two legal officers, and this program does not have two yet. Your request is recorded and waits until the administrator has appointed them.

# References and the timeline
reference-submission = Submission
reference-hold = Legal hold
reference-draft = Draft
reference-copy = Copy ID
timeline-attested = Submitted and attested
timeline-statements = { $count } signed statements
timeline-erased = Erased statement

# Several tabs, and links from elsewhere
programs-switched = Not sent: you switched program or account in another tab. Switch back, then send this form again.
fault-title-outdated = This form is out of date
fault-means-outdated = Nothing was changed. You may have signed in again or switched program since you opened the form. Open it again and resend it.
sign-in-already = You are already signed in.
programs-absent = This link is for a program that your sign-in has not opened. If you are still a member, see below. If your access has ended, contact the sender.
