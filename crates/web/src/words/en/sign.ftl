# Signing

sign-title = Review and sign
sign-lead = Once you sign, this is recorded permanently in the log.
sign-change = Make changes
sign-text = Clause text:
sign-bytes = Exact bytes to be signed
sign-follows = When you sign, your browser replaces the zeros in “after” with the hash of the previous step.
sign-each = Each statement in full
sign-receipts = Receipts
sign-consumers = What consumers receive
sign-consumers-get = If this work is cleared and released, consumers receive these files under these names, including any stand-ins that you chose.
sign-consumers-typed = contains text that you typed or pasted
sign-consumers-facts = They also receive your public key, the times at which you signed, what the work is cleared for, and the following facts. You sign these facts too.
sign-consumers-totals = Consumers can get totals over at least five contractors, which do not reveal your answers: on ownership, personal data, third-party content, AI use, redaction and review.
sign-consumers-never = Consumers do not receive your name, your e-mail address, the title or your other answers, unless these appear in the files or their names.
sign-go = Sign
sign-busy = Signing and verifying receipts …
sign-changed = This page was modified after it loaded. Reload it.
sign-done = Signed
sign-over = Your session has ended. Unlock your key to sign.
sign-done-hint = Your browser verified each receipt against the log’s signed root.

# Taking consent back

withdraw = Withdraw consent
withdraw-lead = As soon as you sign, your work may no longer be used for the purposes that you select. Withdrawing the whole submission is permanent. Purposes that you select one by one can be granted again only by amending the submission.
withdraw-scope = Withdraw consent for
withdraw-everything = The whole submission
withdraw-only = Only these purposes:
withdraw-why = Reason
withdraw-note = Details
withdraw-erase = Also request erasure of the files
withdraw-erase-hint = Erasure requires the approval of two legal officers. Only the log entries remain afterward.
reason-changed-mind = I changed my mind
reason-third-party-claim = A third party claims rights to the work
reason-confidential-content = The work contains confidential information
reason-personal-data = The work contains personal data
reason-wrong-statement = An attestation that I signed is incorrect
reason-other = Other

# Clause texts that are not named after a statement

clauses-waiver = Waiver
clauses-e-sign = Electronic signature disclosure
clauses-dtsa-notice = Whistleblower immunity notice (DTSA)
erasure-wish-requested = Requested
erasure-wish-not-requested = Not requested
sign-recorded = Recorded in the log
