use super::*;

const NOTICES: [&str; 7] = ["", "-git", "-legacy", "-message", "-ooxml", "-pdf", "-picture"];

fn rules() -> RuleSet {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../policies/scrub");
    let names = NOTICES.map(|name| format!("notices{name}.toml"));
    let files = names.each_ref().map(|name| std::fs::read(format!("{folder}/{name}")).unwrap());
    let named: Vec<(&str, &[u8])> =
        names.iter().zip(&files).map(|(name, bytes)| (name.as_str(), bytes.as_slice())).collect();
    RuleSet::load(&named).unwrap()
}

fn people(bytes: &[u8]) -> Vec<String> {
    let line = |row: &Row| {
        assert_eq!(row.problem, None, "{row:?}");
        let Invitee { name, email, external_id } = &row.invitee;
        format!("{name}|{email}|{}", external_id.as_deref().unwrap_or_default())
    };
    read(rules(), bytes, None).unwrap().rows.iter().map(line).collect()
}

#[test]
fn a_list_reads_the_same_however_it_was_saved() {
    let clean = "name,email,external_id\nMaría José Núñez,mj@example.com,1001\nJörg Müller,jm@example.com,\n";
    let expected = ["María José Núñez|mj@example.com|1001", "Jörg Müller|jm@example.com|"];
    let texts = [
        clean.to_owned(),
        format!("\u{feff}{}", clean.replace('\n', "\r\n")),
        clean.replace('\n', "\r"),
        clean.replace(',', "\t"),
        clean.replace(',', " ; "),
        clean.nfd().collect(),
        format!("sep=|\n{}", clean.replace(',', "|")),
        format!("E-mail list, spring\nExported by hr@example.com\n\n{}", clean.replace('\n', "\n,,\n")),
        format!("{clean}name,email,external_id\n"),
        "Employee ID;Surname;First Name;Notes;E-Mail Address *;Manager email\n\
         1001,0;Núñez;María José;\"two\nlines\";mailto:mj@example.com?subject=Hi;boss@example.com\n\
         ;Müller;Jörg;;\u{a0}jm@example.com\u{200b};boss@example.com"
            .to_owned(),
        "Vorname;Name;Dienstadresse;Personalnummer\nMaría José;Núñez;mj@example.com;=\"1001\"\nJörg;Müller;jm@example.com;"
            .to_owned(),
        "Email,ID (optional)\n\"\"\"María José Núñez\"\" <mj@example.com>\",'1001\nJörg Müller <jm@example.com>;,"
            .to_owned(),
    ];
    for text in texts {
        assert_eq!(people(text.as_bytes()), expected, "{text}");
    }
    let utf16: Vec<u8> =
        format!("\u{feff}{clean}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    assert_eq!(people(&utf16), expected);
    let windows_1252: Vec<u8> = clean.chars().map(|c| u8::try_from(c).unwrap()).collect();
    assert_eq!(people(&windows_1252), expected);
    assert_eq!(people(b"Berg, Anna;ab@example.com\n"), ["Berg, Anna|ab@example.com|"]);
}

#[test]
fn each_problem_names_its_row() {
    let long = "n".repeat(255);
    let text = format!(
        "Name,Email,ID\nAnna,a@example.com,1\n\n\"Two\nLines\",,2\nBen,ben@example,3\n,c@example.com,4\n\
         ANNA,A@Example.com,1\nDora,a@example.com,5\nEve,e@example.com,1\nFay,f@example.com,1.23457E+11\n\
         {long},g@example.com,\nHal,h@example.com; i@example.com,\n\"Ida,i@example.com,\nJo,j@example.com,\n"
    );
    let rows = read(rules(), text.as_bytes(), None).unwrap().rows;
    let found: Vec<_> = rows.iter().map(|row| (row.number, row.problem)).collect();
    let expected = [
        (2, None),
        (4, Some(RowProblem::NoAddress)),
        (5, Some(RowProblem::BadAddress)),
        (6, Some(RowProblem::NoName)),
        (7, Some(RowProblem::Duplicate)),
        (8, Some(RowProblem::SharedAddress)),
        (9, Some(RowProblem::ExternalIdTaken)),
        (10, Some(RowProblem::RoundedId)),
        (11, Some(RowProblem::TooLong)),
        (12, Some(RowProblem::BadAddress)),
        (13, None),
        (14, None),
    ];
    assert_eq!(found, expected);
}

#[test]
fn an_unusable_file_is_refused_with_its_cause() {
    let refusal = |bytes: &[u8]| read(rules(), bytes, None).unwrap_err();
    assert_eq!(refusal(b""), RosterError::NoList);
    assert_eq!(refusal(b"Name,Email\n"), RosterError::NoList);
    assert_eq!(refusal(b"Anna,Berg,a@example.com\n"), RosterError::NoList);
    assert_eq!(refusal(b"%PDF-1.7\n\0\0"), RosterError::NotATable);
    assert_eq!(refusal(b"PK\x03\x04cut off"), RosterError::Unreadable);
    let two = b"Name,Work email,Home email\nAnna,a@example.com,b@example.com\n";
    assert_eq!(refusal(two), RosterError::SeveralAddressColumns("Work email, Home email".into()));
    let many = format!("Name,Email\n{}", "Anna,a@example.com\n".repeat(INVITEES_MAX + 1));
    assert_eq!(refusal(many.as_bytes()), RosterError::TooLarge);
    assert_eq!(refusal(&vec![b'a'; ROSTER_BYTES_MAX + 1]), RosterError::TooLarge);
}

#[test]
fn a_role_column_is_read_unless_it_has_job_titles() {
    let roles = |header: &str, cells: &[&str], reads_roles| {
        let row = |(at, cell)| format!("Person,p{}@example.com,\"{cell}\"\n", at % 6_usize);
        let text = format!("Name,Email,{header}\n")
            + &String::from_iter(cells.iter().enumerate().map(row));
        let roster = read_with_roles(rules(), text.as_bytes(), None, reads_roles).unwrap();
        let of = |row: &Row| match row.problem {
            Some(problem) => format!("{problem:?}"),
            None => roster.roles.get(&row.number).map(Roles::to_words).unwrap_or_default(),
        };
        (
            roster.role_column == RoleColumn::Ignored,
            Vec::from_iter(roster.rows.iter().map(of)).join("|"),
        )
    };
    let cells = [" REVIEWERS ", "Legal officer", "", "Prüferin", "reviewr", "Reviewer and legal"];
    let both = Roles::from_words("reviewer legal").unwrap().to_words();
    for header in ["Role", "Rolle", "Role(s) *"] {
        assert_eq!(
            roles(header, &cells, true),
            (false, format!("reviewer|legal||reviewer|BadRole|{both}"))
        );
    }
    assert_eq!(roles("Role", &cells, false), (true, "|||||".to_owned()));
    assert_eq!(roles("Role", &["Accountant", "Auditor", "Nurse"], true), (true, "||".to_owned()));
    // The seventh row repeats the first person.
    assert_eq!(
        roles("Role", &["admin", "", "", "", "", "", "legal"], true).1,
        "BadRole||||||BadRole"
    );
}
