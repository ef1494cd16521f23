-- A person without a verified e-mail address is not known to differ from anyone else. Work that was cleared with such
-- a person as its owner or reviewer is decided again.
UPDATE submissions SET decision_due = 1 WHERE cleared <> 0 AND EXISTS (
    SELECT 1 FROM signing_keys JOIN persons ON persons.id = signing_keys.person
    WHERE thumbprint IN (owner, reviewer) AND profile IS NULL
);
