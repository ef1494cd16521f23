# Unlocking a key
key-unlock = Unlock your key to sign
key-other-way = Sign in another way (opens a new tab)
key-other = This is not the key that you signed in with. Use another passkey, passphrase or key file.
key-offline = The service cannot be reached. Check your connection and try again.
key-unable = This browser cannot create or use a signing key here. Use an HTTPS address and Chrome or Edge 137, Firefox 129, Safari 17, or a later version.
key-file = If you have a key file, choose it
key-none = This is not a key file. Its name usually ends in .pem.
key-file-save = Download key file
key-file-saved = Your browser is saving the file. Keep a copy in a safe place, such as a password manager. If it is not in your downloads, save it again:
key-file-kept = I have saved the file and know where it is
first-key = Set up your signing key
first-key-hint = Single sign-on lets you read. To sign or change anything, you need a personal key, which you set up once.

# Passkeys
passkey = Passkey
passkey-hint = A passkey lets you sign in and sign with your fingerprint, face or screen lock, on every device that shares your passkeys.
passkey-create = Create a passkey
passkey-use = Use a passkey
passkey-cancelled = The passkey request was canceled or timed out. Try again, or use another method.
passkey-unsupported = This browser or passkey provider cannot protect a signing key. Use a passphrase, or another device.
passkey-unknown = This passkey does not belong to an active account. Choose another one, or recover your account on the sign-in page.

# Passphrases
passphrase = Passphrase
passphrase-use = Use your passphrase
passphrase-instead = Use a passphrase instead
passphrase-ask = Enter your passphrase
passphrase-ask-hint = It does not leave your device.
passphrase-show = Show passphrase
passphrase-open = Unlock key
passphrase-leave = Cancel
passphrase-wrong = The passphrase is incorrect. Try again. If you have forgotten it, recover your account on the sign-in page.
passphrase-unknown = Browsers do not support this key file’s encryption. Convert it with the command-line tool: attestry key protect FILE --out NEWFILE
passphrase-stored = The service stores your key encrypted with your passphrase. On a new device, you confirm who you are by an e-mail link or single sign-on, and then enter the passphrase.
passphrase-file = The service cannot send you a sign-in link, so your key is saved as a file. You need the file and its passphrase to sign in.
passphrase-choose = Choose a passphrase
passphrase-choose-hint = Use at least 12 characters, such as several unrelated words. The service cannot reset it. If you are in several programs, use the same one for all.
passphrase-again = Confirm passphrase
passphrase-set = Set passphrase
passphrase-short = The passphrase is too short. Use at least 12 characters.
passphrase-different = The passphrases do not match. Enter the same passphrase twice.

# Signing in
sign-in-busy = Signing in …
sign-in-provider = With your organization’s account
sign-in-provider-hint = Single sign-on lets you read. You unlock or set up your key when you sign.
sign-in-provider-go = Continue with single sign-on
sign-in-none = Cannot sign in?
sign-in-none-hint = Ask your program’s administrator for a recovery link, or for an invitation if you are new.
link-title = Sign in by e-mail, or recover your account
link-hint = We send you a link to sign in with your passphrase, or to set up a new key if you have lost access.
link-send = Send link
link-sent = If this address belongs to a member, we have sent a link. It works once, for 30 minutes. We send at most five an hour.
link-invalid = This link is invalid, has been used or has expired. Request a new one.

# Enrolling
enroll-title = Set up your account
enroll-script = This page requires JavaScript, which is disabled.
enroll-no-code = The address is incomplete. Open the complete link that you received.
enroll-not-valid = This invitation is invalid, has been used or has expired. If you have already set up your account, sign in. Otherwise, ask the sender for a new invitation.
enroll-invited-by = Invited by
enroll-by-program = An administrator of this program
enroll-by-service = An administrator of this service
enroll-by-operator = The operator of this service
enroll-by-sign-in = You signed in with your organization’s account
enroll-invited-as = Your role
enroll-tool = Use the command-line tool
enroll-tool-link = INVITATION LINK

# Sign-in methods
nav-account = Account
account-title = Your sign-in methods
account-program = Program
account-email = E-mail address
account-confirm = Confirm that it is you to add or remove a passkey, set a passphrase or download a key file.
account-no-methods = You sign in only with your key file.
account-no-passkeys = Passkeys are not available here. They need a current browser and an address with a host name, not an IP address.
account-add-passkey = Add a passkey
account-added = Added
account-used = Used just now
account-remove = Remove
account-only = To remove this, add another method first, or reload the page and confirm with another one.
account-removed = The sign-in method was removed.
account-passkey-added = The passkey was added.
account-passphrase-set = Your passphrase was set.
account-passphrase = Passphrase and key file
account-file = Key file
account-file-hint = The command-line tool needs a key file. Choose a passphrase for it, download it, and run:

# Recovering an account
replace-title = Recover your account
replace-lead = Set up a new key. Once it is approved, it replaces the lost one and gives you access to your earlier work.
replace-requested = Your request is waiting for approval
replace-requested-mail = We have told those in your program who can approve it, and will e-mail you when you can sign in. If you hear nothing, contact the person who invited you.
replace-requested-no-mail = Tell the officer who gave you the link. You can sign in once two officers have approved.
replace-number = An officer may ask you for your new key ID, so keep a copy:
replace-waiting = Your new key is still waiting for approval. Try again later, or ask your program’s administrator.
member-again = Invite again
member-again-hint = The member enrolls a new key, which has no access to their earlier submissions. If the old key was only lost, replace it instead.
member-lost = Replace a lost key
member-lost-hint = A new key takes over this one’s roles and submissions, once it is approved.
lost-lead = This member has no open request for a new key. If someone else may have the lost key, revoke it first.
lost-replaced = This key has been replaced. The member can sign in with the new one.
lost-by-email = A new key was requested with a link that was sent to this member’s e-mail address.
lost-by-link = A new key was requested with a link that an officer created for this member.
lost-member = Member
lost-requested = Requested
lost-approvals = Approvals
lost-link = Help the member set up a new key
lost-self-service = Members can request a recovery link themselves on the sign-in page. A contractor who does so needs only one approval.
lost-link-hint = If e-mail does not reach the member, give them a recovery link. It works once, for seven days, and the new key needs two approvals.
lost-link-create = Create recovery link
lost-agree = Approve the replacement
lost-check-email = Your approval revokes the lost key and gives the new one the member’s work. Anyone who can read their e-mail could have made this request, so contact them another way if you are in doubt.
lost-check-personally = Two officers must approve. Verify the member’s identity personally, and have them tell you the new key ID. Do not accept an ID sent by e-mail or post.
lost-number = New key ID
lost-number-hint = 43 characters: letters, digits, hyphens and underscores.
lost-identity = How did you verify their identity?
lost-seen = Evidence of identity
lost-seen-hint = For example, a passport or a phone call. Enter one item per line, without names or document numbers.
lost-approve = Review and approve
lost-decline = Decline request
identity-in-person = In person
identity-video = By video call
identity-notary = By a notary’s certificate that I inspected
identity-organisation = Confirmed by their organization

# Several programs
passkey-existing = Use my passkey from another program
passkey-full = This passkey already opens 32 programs. Create a new one.
account-passkey-known = This passkey already opens this program. Choose the one that you use for another program.
account-scope = Changes apply to your key for
enroll-ready = Have ready
enroll-ready-contractor = A task request that you received, the files that you delivered, and any NDA or employment agreement that covers them. You anonymize the files before you sign.
