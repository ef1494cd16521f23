-- Each person's last sign-in through the identity provider, and the roles that it granted in each program.
CREATE TABLE provider_sign_ins (
    person       BLOB    NOT NULL CHECK (length(person) = 16),
    program      TEXT    NOT NULL,
    roles        TEXT    NOT NULL,
    signed_in_at INTEGER NOT NULL, -- Unix seconds
    PRIMARY KEY (person, program)
) STRICT, WITHOUT ROWID;

CREATE TRIGGER sign_ins_end_with_their_identity AFTER DELETE ON identities
BEGIN
    DELETE FROM provider_sign_ins WHERE person = OLD.person;
END;
