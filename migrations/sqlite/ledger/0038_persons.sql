-- A preservation-only hold prevents erasure, but the work stays in use.
ALTER TABLE holds ADD COLUMN stops_use INTEGER NOT NULL DEFAULT 1 CHECK (stops_use IN (0, 1));

-- Leaf hashes of preservation-only holds that are about to be logged. The commit consumes the row.
CREATE TABLE preservation_intents (
    leaf_hash BLOB PRIMARY KEY CHECK (length(leaf_hash) = 32)
) STRICT, WITHOUT ROWID;

-- 1: the key was revoked, and the service has yet to act on the reason. 2: it has. NULL for a valid or rotated key.
ALTER TABLE signing_keys ADD COLUMN revocation INTEGER CHECK (revocation IN (1, 2));
UPDATE signing_keys SET revocation = 1 WHERE EXISTS (SELECT 1 FROM entries
    WHERE leaf_index = revoked_index AND content_type = 'application/vnd.attestry.key-revoked+json');
CREATE INDEX signing_keys_revocation_due ON signing_keys (revoked_index) WHERE revocation = 1;

CREATE INDEX portal_drafts_stored ON portal_drafts (id) WHERE content IS NOT NULL;
CREATE INDEX case_answers_with_files ON case_answers (case_id) WHERE says = 'file-sent';

-- Holds now follow the person, and those of `operations` span all programs.
UPDATE submissions SET decision_due = 1 WHERE cleared <> 0 AND (
    EXISTS (SELECT 1 FROM holds WHERE released_index IS NULL AND holds.program = 'operations' AND scope = 'program')
    OR owner IN (SELECT other.thumbprint FROM holds JOIN signing_keys AS named ON named.thumbprint = contractor
        JOIN signing_keys AS other ON other.person = named.person WHERE released_index IS NULL));
INSERT INTO status_checks (submission) SELECT DISTINCT submission FROM uncleared_members
    WHERE EXISTS (SELECT 1 FROM holds WHERE released_index IS NULL AND scope <> 'submissions');

-- Work that lost a file to an erasure is not cleared until it is amended.
UPDATE submissions SET decision_due = 1 WHERE cleared <> 0 AND EXISTS (SELECT 1 FROM erasures
    WHERE erasures.submission = submissions.id AND erasures.ordered_index > submissions.attested_index);

-- A withdrawal of single purposes may have requested erasure. Withdrawals are encrypted, so the service reads every
-- submission that has a contractor's statement besides the seven attestations.
UPDATE submissions SET case_due = 1 WHERE ordered_index IS NULL AND (attested <> 127 OR
    (SELECT count(*) FROM entries JOIN signing_keys ON thumbprint = issuer
     WHERE subject = submissions.id AND roles LIKE '%contractor%') > 7);
