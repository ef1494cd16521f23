
# Signing

sign-title = Read, then sign
sign-lead = These are the exact statements that your key will sign. They are in the log for good once you sign.
sign-change = Change something
sign-text = The text it names:
sign-bytes = The exact bytes
sign-consumers = What consumers receive
sign-consumers-get = If this work is cleared and released, consumers receive both sets of files with their names, your public key with the times at which you signed, what the work is cleared for, and these facts. You sign the facts too.
sign-consumers-never = Consumers do not receive your name, your e-mail address or any other answer, including everything that you typed.
sign-go = Sign
sign-busy = Signing, and checking the receipts …
sign-other-key = This is another key than the one that you signed in with. Choose that one.
sign-changed = This page was changed after it was loaded. Load it again.
sign-done = Signed
sign-over = You are not signed in any more. Choose your key file to sign.
sign-done-hint = Your browser followed each receipt to the root that the log signed.

# Taking consent back

withdraw = Take consent back
withdraw-lead = Nobody may use your work for what you take back, from the moment you sign. This cannot be undone.
withdraw-scope = What do you take back?
withdraw-everything = All of it
withdraw-only = Only the use for:
withdraw-why = Why?
withdraw-note = More about it
withdraw-erase = Also ask for the files to be erased
withdraw-erase-hint = An officer decides, and two have to agree. Only the record that something was here stays.
reason-changed-mind = I changed my mind
reason-third-party-claim = Somebody else claims it
reason-confidential-content = It holds something confidential
reason-personal-data = It says something about a person
reason-wrong-statement = Something that I signed is wrong
reason-other = Something else
