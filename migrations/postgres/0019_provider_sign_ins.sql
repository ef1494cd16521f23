-- Each person's last sign-in through the identity provider, and the roles that it granted in each program.
CREATE TABLE provider_sign_ins (
    person       BYTEA  NOT NULL CHECK (length(person) = 16),
    program      TEXT COLLATE "C" NOT NULL,
    roles        TEXT COLLATE "C" NOT NULL,
    signed_in_at BIGINT NOT NULL, -- Unix seconds
    PRIMARY KEY (person, program)
);

CREATE FUNCTION sign_ins_end_with_their_identity() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    DELETE FROM provider_sign_ins WHERE person = OLD.person;
    RETURN NULL;
END $$;
CREATE TRIGGER sign_ins_end_with_their_identity AFTER DELETE ON identities FOR EACH ROW
    EXECUTE FUNCTION sign_ins_end_with_their_identity();
