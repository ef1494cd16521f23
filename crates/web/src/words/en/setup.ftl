# The first administrator's set-up
first-title = Set up Attestry
first-lead = Name your first program, invite your team and create your sign-in. Nothing is saved until the last step.
first-invalid = This setup link is incomplete, used or out of date. The service prints a new one each time it starts: open the newest in this browser, which keeps what you have typed. If the setup is finished, sign in.
first-you = You
first-name = Your name
first-email = Your e-mail address
first-roles = You will be the administrator, who cannot read submissions. Add any other role that you need:
first-program = Organization and first program
first-program-hint = A program is one collection of work with its own members, such as “Finance tasks 2027”. Invitees see both names, and you can change them later.
organization = Organization
program-title = Program title
program-rename = Rename
first-mail = E-mail and dual control
first-mail-send = Send me a test e-mail
first-mail-sending = Sending …
first-mail-sent = Sent. Check your inbox and your spam folder.
first-mail-none = No mail server is configured, so you will get invitation links to send yourself. To send e-mail, restart the service with --mail FILE and open the new link that it prints. This browser keeps what you have typed.
first-mail-unreachable = The service could not connect or log in to the mail server. Check the server, port, security and login in the --mail file, restart the service, and open the new link that it prints. This browser keeps what you have typed.
first-mail-refused = The mail server refused the message. Check your address above and the sender in the --mail file, and try again.
first-mail-failed = The test e-mail failed; see above. To finish without e-mail, continue below. You will get the invitation links to send yourself.
first-dual-control = Use dual control
first-dual-control-hint = Two officers approve each new staff member and each erasure of an identity. It takes effect when your colleagues have joined and two administrators or legal officers have signed. After that, it cannot be turned off.
first-dual-control-needs = It needs working e-mail.
first-team = Invite your team
first-team-hint = Clearing work takes a reviewer, and erasing it takes two legal officers. Empty rows are skipped.
first-team-add = Add a person
first-same-address = This mailbox is already listed. Each person needs their own; a +tag does not count.
first-finish = Create your sign-in and finish
first-files-saved = Your browser is saving two files: one for the program, and one for administering the service. Keep both in a safe place, and choose both when you sign in. If one is not in your downloads, save it again:
setup-dual-control = Dual control
setup-dual-control-how = Not in effect yet. Two officers are asked to sign once the invited staff have joined.
join-hint = This program has no administrator yet. You can take that role with your present passkey or passphrase, or invite someone below.
join-go = Join as administrator
dual-control-at-setup = The first administrator, during setup
dual-control-ends = { $count ->
    [one] Turning on dual control ends { $count } open staff invitation. Wait until that person has joined, or resend it afterwards from the dashboard.
   *[other] Turning on dual control ends { $count } open staff invitations. Wait until those people have joined, or resend them afterwards from the dashboard.
}
setup-mail-broken = The mail server cannot be reached, so e-mails wait for up to five days. Ask the operator to check the --mail file.
