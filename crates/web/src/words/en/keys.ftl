
# Passphrases of key files

passphrase = Passphrase
passphrase-ask = Enter the passphrase for this key
passphrase-ask-hint = You chose it when you created the key. It does not leave your device.
passphrase-show = Show passphrase
passphrase-open = Unlock key
passphrase-leave = Cancel
passphrase-wrong = The passphrase is incorrect. Try again. If you have forgotten it, ask your program’s administrator to replace your key.
passphrase-unknown = Browsers do not support this key file’s encryption. Convert it with the command-line tool: attestry key protect FILE --out NEWFILE
passphrase-choose = Choose a passphrase
passphrase-choose-hint = The passphrase protects your key if someone else obtains the file. Use at least 12 characters. A phrase of several words is easy to remember.
passphrase-again = Confirm passphrase
passphrase-lost = A forgotten passphrase cannot be recovered, not even by this service.
passphrase-short = The passphrase is too short. Use at least 12 characters.
passphrase-different = The passphrases do not match. Enter the same passphrase twice.

# A new key for somebody who lost theirs

replace-title = Replace your lost key
replace-lead = With a replacement key, you can submit work again and withdraw consent for your earlier submissions.
replace-no-key = The address is incomplete. Open the complete link that you received.
replace-again = I have already created the new key
replace-file = Choose the new key file
replace-officers = Verify your identity with two officers
replace-officers-hint = Two officers must approve the replacement. Speak to each of them personally and give them your new key ID:
replace-number = The ID appears here after you create the key.
replace-copy = Copy key ID
replace-take = Activate the new key
replace-take-hint = You can activate the key after both officers have approved. You can close this page in the meantime: return with the same link and choose the key file that you saved.
replace-waiting = Two officers must approve the replacement first. Return with the same link when both have approved.
replace-go = Activate key
replace-tool-lost = LOST-KEY-ID
member-again = Invite again
member-again-hint = The member enrolls a new key, which cannot withdraw their earlier submissions. If the old key was only lost, replace it instead.
member-lost = Replace a lost key
member-lost-hint = A new key takes the place of this one. Two officers must approve.
lost-lead = A replacement key stays linked to the member’s existing work. If someone else may have the lost key, revoke it first.
lost-link = Send the member this link
lost-link-hint = The member uses it to create a new key. The link alone grants no access.
lost-meet = Verify their identity personally
lost-meet-hint = Check their identity and have them tell you the new key ID. Do not accept an ID sent by e-mail or post, because the sender could be an impostor.
lost-agree = Approve the replacement
lost-number = New key ID
lost-number-hint = 43 characters: letters, digits, hyphens and underscores.
lost-identity = How did you verify their identity?
lost-seen = Evidence of identity
lost-seen-hint = For example, a passport. Enter one item per line, without names or document numbers.
lost-second = Ask a second officer to approve
lost-second-hint = Send them the address of this page. They must also verify the member’s identity personally.
identity-in-person = In person
identity-video = By video call
identity-notary = By a notary’s certificate that I inspected
identity-organisation = Confirmed by their organization
