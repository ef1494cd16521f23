-- Ledger step 38 in ../sqlite, where the changes are explained.
ALTER TABLE holds ADD COLUMN stops_use BIGINT NOT NULL DEFAULT 1 CHECK (stops_use IN (0, 1));

CREATE TABLE preservation_intents (
    leaf_hash BYTEA PRIMARY KEY CHECK (length(leaf_hash) = 32)
);

ALTER TABLE signing_keys ADD COLUMN revocation BIGINT CHECK (revocation IN (1, 2));
UPDATE signing_keys SET revocation = 1 WHERE EXISTS (SELECT 1 FROM entries
    WHERE leaf_index = revoked_index AND content_type = 'application/vnd.attestry.key-revoked+json');
CREATE INDEX signing_keys_revocation_due ON signing_keys (revoked_index) WHERE revocation = 1;

CREATE INDEX portal_drafts_stored ON portal_drafts (id) WHERE content IS NOT NULL;
CREATE INDEX case_answers_with_files ON case_answers (case_id) WHERE says = 'file-sent';

UPDATE submissions SET decision_due = 1 WHERE cleared <> 0 AND (
    EXISTS (SELECT 1 FROM holds WHERE released_index IS NULL AND holds.program = 'operations' AND scope = 'program')
    OR owner IN (SELECT other.thumbprint FROM holds JOIN signing_keys AS named ON named.thumbprint = contractor
        JOIN signing_keys AS other ON other.person = named.person WHERE released_index IS NULL));
INSERT INTO status_checks (submission) SELECT DISTINCT submission FROM uncleared_members
    WHERE EXISTS (SELECT 1 FROM holds WHERE released_index IS NULL AND scope <> 'submissions');

UPDATE submissions SET decision_due = 1 WHERE cleared <> 0 AND EXISTS (SELECT 1 FROM erasures
    WHERE erasures.submission = submissions.id AND erasures.ordered_index > submissions.attested_index);

UPDATE submissions SET case_due = 1 WHERE ordered_index IS NULL AND (attested <> 127 OR
    (SELECT count(*) FROM entries JOIN signing_keys ON thumbprint = issuer
     WHERE subject = submissions.id AND roles LIKE '%contractor%') > 7);
