//! A listed name goes in every form, and a plain search of the copy checks that.

use attestry_scrub::anonymize::{Action, EntityKind, Group};
use attestry_scrub::{Category, Copier, DenyList, File, Plan, Scanner};
use attestry_vocabulary::legal_forms::{SUFFIX, used_for};

use super::{anonymize, listing, text};

/// The copy, and what the check adds to its plan.
fn checked(scanner: &Scanner, plan: &mut Plan, content: &str) -> (String, Vec<String>) {
    let copied = Copier::new(scanner)
        .with_plan(plan)
        .expect("a valid case")
        .copy("memo.txt", content.as_bytes());
    let mut check = scanner.name_check(plan);
    check.add(
        &copied.name,
        &scanner.text_of_copy(&copied.name, copied.bytes.as_deref().expect("a valid case")),
    );
    check.finish(plan);
    let named = plan.rows.iter().filter(|row| row.group() == Some(Group::Named));
    (text(&copied).to_owned(), named.map(|row| row.value.clone()).collect())
}

#[test]
fn every_form_of_a_famous_name_goes() {
    for (listed, word) in [
        ("Oracle Corporation", "Oracle"),
        ("Apple Inc.", "Apple"),
        ("Microsoft Corporation", "Microsoft"),
        ("Shell plc", "Shell"),
        ("SAP SE", "SAP"),
        ("Slack Technologies, LLC", "Slack"),
        ("Salesforce, Inc.", "Salesforce"),
        ("Oracle America, Inc.", "Oracle"),
    ] {
        let (upper, lower) = (word.to_uppercase(), word.to_lowercase());
        let memo = format!(
            "{word} agreed. The board of {word} met, as {word}'s chair said. A bid by {word}-owned firms.\n{upper}\n\
             See https://www.{lower}.com/about and https://github.com/{lower}/tools."
        );
        let (_, copied) = anonymize(&listing(listed), &format!("{word} memo.txt"), memo.as_bytes());
        let copy = format!("{} {}", copied.name, text(&copied)).to_lowercase();
        assert!(!copy.contains(&lower), "{listed}: {copy}");
    }
}

#[test]
fn a_name_goes_also_where_a_word_of_it_is_in_lower_case() {
    for (listed, written) in
        [("Q Consortium, Inc.", "Q consortium"), ("Sedge Network Inc.", "sedge network")]
    {
        let memo = format!("We thank the {written} for its help.");
        let (_, copied) = anonymize(&listing(listed), "memo.txt", memo.as_bytes());
        assert!(!text(&copied).contains(written), "{}", text(&copied));
    }
}

#[test]
fn the_kind_of_document_before_a_name_stays() {
    for (heading, kept) in [
        (
            "Beitragsordnung Quillfen e.V.\nDiese Beitragsordnung gilt für alle Mitglieder.",
            "Beitragsordnung",
        ),
        (
            "ESTATUTO SOCIAL DA ASSOCIAÇÃO\nEste Estatuto vale para todos os associados da Quillfen.",
            "Estatuto",
        ),
    ] {
        let (_, copied) = anonymize(&listing("Quillfen e.V."), "text.txt", heading.as_bytes());
        let copy = text(&copied).to_lowercase();
        assert_eq!(copy.matches(&kept.to_lowercase()).count(), 2, "{copy}");
        assert!(!copy.contains("quillfen"), "{copy}");
    }
}

#[test]
fn a_name_goes_in_its_short_form() {
    for (listed, memo, gone) in [
        (
            "Hypha Worker Co-operative Inc.",
            "Hypha will pay, as the board of Hypha resolved.",
            "Hypha",
        ),
        ("株式会社クイルフェン", "クイルフェンの工場", "クイルフェン"),
    ] {
        let (_, copied) = anonymize(&listing(listed), "memo.txt", memo.as_bytes());
        assert!(!text(&copied).contains(gone), "{}", text(&copied));
    }
}

#[test]
fn a_listed_name_is_found_without_any_of_its_legal_forms() {
    let memo = "We met Acme on Monday, and the board of Acme agreed.";
    for form in used_for(SUFFIX).chain(["N.V.", "S. A.", "GMBH"]) {
        let scanner = listing(&format!("Acme {form}"));
        let (_, open) = checked(&scanner, &mut Plan::default(), memo);
        assert!(open.iter().any(|name| name == "Acme"), "{form}: {open:?}");
        let (_, copied) = anonymize(&scanner, "memo.txt", memo.as_bytes());
        assert!(!text(&copied).contains("Acme"), "{form}: {}", text(&copied));
    }
}

#[test]
fn the_scan_and_the_anonymizer_follow_the_shared_table_of_pairs() {
    for line in include_str!("../../../vocabulary/src/legal_forms.tsv").lines() {
        let [one, other, expected] = line.split('\t').collect::<Vec<_>>()[..] else {
            panic!("{line}")
        };
        for (listed, written) in [(one, other), (other, one)] {
            let scanner = listing(listed);
            let is_found = |content: &str| {
                let report = scanner.scan("memo.txt", content.as_bytes());
                report.findings.iter().any(|it| it.category == Category::DenyList)
            };
            let memo = format!("We met {written} on Monday.");
            assert_eq!(is_found(&memo), expected == "same", "{listed} in {memo}");
            let (_, copied) = anonymize(&scanner, "memo.txt", memo.as_bytes());
            assert!(!is_found(text(&copied)), "{listed} in {}", text(&copied));
        }
    }
}

#[test]
fn a_legal_form_before_a_name_stays() {
    let listed = "PT. Sinarkaya Tbk";
    let (_, copied) = anonymize(&listing(listed), "memo.txt", listed.as_bytes());
    let copy = text(&copied);
    assert!(copy.starts_with("PT. ") && !copy.contains("Sinarkaya"), "{copy}");
}

#[test]
fn a_legal_form_that_begins_a_name_goes_with_it() {
    let (_, copied) = anonymize(&listing("SNC Quillfen"), "memo.txt", b"We met SNC Quillfen.");
    assert!(!text(&copied).contains("SNC"), "{}", text(&copied));
}

#[test]
fn a_dependency_does_not_keep_a_name_elsewhere() {
    let code = "import quillfen\nimport quillfen_sdk\n# Quillfen hired us for the Quillfen SDK.\n";
    let (plan, copied) = anonymize(&listing("Quillfen Freight Ltd"), "app.py", code.as_bytes());
    assert_eq!(text(&copied).replace("quillfen_sdk", "").to_lowercase().find("quillfen"), None);
    assert!(plan.rows.iter().any(|row| row.value == "quillfen_sdk" && row.is_open()));
}

#[test]
fn identifiers_with_a_name_inside_stay_distinct() {
    let code = "MYQUILLFENKEY=1; oldquillfenkey=2; newquillfenkey=3 # Quillfen\n";
    let (_, copied) = anonymize(&listing("Quillfen Freight Ltd"), "app.py", code.as_bytes());
    let name = text(&copied).rsplit(' ').next().unwrap().trim();
    let (upper, lower) = (name.to_uppercase(), name.to_lowercase());
    assert_ne!(lower, "quillfen");
    assert_eq!(
        text(&copied),
        format!("MY{upper}KEY=1; old{lower}key=2; new{lower}key=3 # {name}\n")
    );
}

#[test]
fn a_name_that_is_listed_after_it_was_kept_goes() {
    let memo = b"We moved the Zentrovia servers last week, and Zentrovia paid Zorblat.";
    let (mut plan, _) = anonymize(&listing("Quillfen"), "memo.txt", memo);
    assert_eq!(plan.suggestions().len(), 2);
    plan.rows.iter_mut().for_each(|row| row.is_suggestion = false);
    let scanner = listing("Zentrovia Ltd");
    let plan = scanner.extend_plan(plan, || vec![File::of("memo.txt", &memo[..])]).unwrap();
    let copied = Copier::new(&scanner).with_plan(&plan).unwrap().copy("memo.txt", memo);
    assert!(
        !text(&copied).contains("Zentrovia") && text(&copied).contains("Zorblat"),
        "{}",
        text(&copied)
    );
    assert!(plan.suggestions().is_empty());
}

#[test]
fn a_name_inside_a_longer_word_goes() {
    let memo = "The quillfenbackup job and myQuillfen app belong to the Quillfeners.";
    let (_, copied) = anonymize(&listing("Quillfen Freight Ltd"), "memo.txt", memo.as_bytes());
    assert!(!text(&copied).to_lowercase().contains("quillfen"), "{}", text(&copied));
}

#[test]
fn a_name_that_is_an_unusual_word_goes_from_code_too() {
    let code = "$pippin = new PippinApiClient();\n$pippin->setPippinUrl('pippin-api');\n";
    let (_, copied) =
        anonymize(&listing("Pippin B.V."), "oauth-pippin/client.php", code.as_bytes());
    let name = copied.name.trim_start_matches("oauth-").trim_end_matches("/client.php");
    let capitalized = name[..1].to_uppercase() + &name[1..];
    assert_ne!(name, "pippin");
    assert_eq!(text(&copied), code.replace("pippin", name).replace("Pippin", &capitalized));
}

#[test]
fn an_ordinary_use_of_the_name_is_put_to_the_contractor_until_it_is_decided() {
    let (scanner, memo) =
        (listing("Target Corporation"), "Target missed its target. It was targeted.");
    let mut plan = scanner.plan(vec![File::of("memo.txt", memo.as_bytes())]);
    let (copy, open) = checked(&scanner, &mut plan, memo);
    assert!(
        copy.ends_with("missed its target. It was targeted.") && !copy.starts_with("Target"),
        "{copy}"
    );
    assert_eq!(open, ["target"]);
    for (action, remains) in [(Action::Keep, true), (Action::Redact, false)] {
        let mut plan = plan.clone();
        let row = plan.rows.iter_mut().find(|row| row.value == "target").unwrap();
        (row.action, row.is_suggestion, row.reason) = (action, false, "A goal".to_owned());
        let mut plan =
            scanner.extend_plan(plan, || vec![File::of("memo.txt", memo.as_bytes())]).unwrap();
        let (copy, open) = checked(&scanner, &mut plan, memo);
        assert_eq!((copy.contains("its target"), open.len()), (remains, 0), "{copy}");
        assert!(!copy.starts_with("Target"), "{copy}");
    }
}

#[test]
fn the_check_finds_what_a_plan_misses() {
    let memo = "For Quillfen Freight, see https://example.org/?q=M%C3%BCller and Quill-\nfen.";
    let (_, open) =
        checked(&listing("Quillfen Freight Ltd\nMüller GmbH"), &mut Plan::default(), memo);
    assert_eq!(open, ["Müller", "Quill- fen", "Quillfen Freight"]);
}

#[test]
fn headings_say_what_the_names_are() {
    let list = "[Client]\r\nQuillfen Ltd\r\n[people]\r\nSky Walker\r\n[products]\r\nAnna Berg\r\n\
                [ticker and domains]\r\nNASDAQ: QLFN\r\nhttps://www.qf-group.com/about\r\n";
    let terms = DenyList::parse(list.as_bytes()).unwrap();
    assert_eq!(
        Vec::from_iter(terms.terms()),
        ["Anna Berg", "qf-group.com", "QLFN", "Quillfen Ltd", "Sky Walker"]
    );
    let memo = "Quillfen Ltd (QLFN, qf-group.com) pays Sky Walker for Anna Berg.";
    let plan = listing(list).plan(vec![File::of("memo.txt", memo.as_bytes())]);
    let row = |value: &str| plan.rows.iter().find(|row| row.value == value).expect(value);
    assert_eq!(
        [row("Sky Walker").kind, row("Anna Berg").kind],
        [EntityKind::Person, EntityKind::Organization]
    );
    assert_eq!([&row("QLFN").party, &row("qf-group.com").party], ["Quillfen Ltd"; 2]);
}

#[test]
fn a_listed_name_leaves_amounts_cells_and_emphasis_as_they_are() {
    let scanner = listing("3M Company\nOpen Harbor Freight");
    let (_, copied) =
        anonymize(&scanner, "memo.md", b"3M pays $3M, then EUR 1.3M, to **Open Harbor** Freight.");
    let copy = text(&copied);
    assert!(
        copy.contains(" pays $3M, then EUR 1.3M, to **") && copy.matches("**").count() == 2,
        "{copy}"
    );
    assert!(!copy.starts_with("3M") && !copy.contains("Open Harbor"), "{copy}");

    let table = "state,place,kind\nopen,harbor,freight\n";
    let mut plan = scanner.plan(vec![File::of("memo.txt", table.as_bytes())]);
    let (copy, named) = checked(&scanner, &mut plan, table);
    assert_eq!((copy.as_str(), named.len()), (table, 1), "{named:?}");
}

#[test]
fn names_may_follow_their_heading_on_its_line() {
    for list in [
        "[client] Brinewell Ltd\n[people]: Sunniva Halvorn",
        "\"[client]\",Brinewell Ltd\n[people],Sunniva Halvorn",
    ] {
        let list = DenyList::parse(list.as_bytes()).expect("a deny list");
        assert_eq!(Vec::from_iter(list.terms()), ["Brinewell Ltd", "Sunniva Halvorn"]);
    }
}

#[test]
fn initials_last_words_and_base64_of_a_listed_name_are_put_to_the_contractor() {
    for (listed, memo, form) in [
        ("Quarrow Software Foundation", "The charter is in the qsf-groups folder.", "qsf"),
        (
            "United Harbor Digital Service",
            "It was written by the U.H. Digital Service.",
            "Digital Service",
        ),
        (
            "Brinewell Ltd",
            "It expects aHR0cHM6Ly9icmluZXdlbGwuY29t today.",
            "aHR0cHM6Ly9icmluZXdlbGwuY29t",
        ),
    ] {
        let scanner = listing(listed);
        let mut plan = scanner.plan(vec![File::of("memo.txt", memo.as_bytes())]);
        let (copy, named) = checked(&scanner, &mut plan, memo);
        assert_eq!(named, [form], "{copy}");
        plan.rows
            .iter_mut()
            .filter(|row| row.value == form)
            .for_each(|row| row.action = Action::Redact);
        assert!(!checked(&scanner, &mut plan, memo).0.contains(form));
    }
}

#[test]
fn a_kept_item_that_only_may_name_a_party_stays_decided() {
    let (scanner, memo) =
        (listing("Open Harbor Freight"), b"It was agreed with the Open Plains Initiative today.");
    let files = || vec![File::of("memo.txt", &memo[..])];
    let mut plan = scanner.plan(files());
    assert!(!plan.suggestions().is_empty());
    plan.rows.iter_mut().for_each(|row| row.is_suggestion = false);
    assert_eq!(scanner.extend_plan(plan, files).expect("a plan").suggestions().len(), 0);
}

#[test]
fn a_name_that_stayed_by_default_goes_once_it_is_listed() {
    let memo = "The plant in Britain is late.";
    let (plan, _) = anonymize(&listing("Quillfen"), "memo.txt", memo.as_bytes());
    assert!(plan.rows.iter().any(|row| row.value == "Britain" && !row.is_open()), "{plan:#?}");
    let scanner = listing("Britain");
    let mut plan = scanner
        .extend_plan(Plan::parse(&plan.to_csv()).unwrap(), || {
            vec![File::of("memo.txt", memo.as_bytes())]
        })
        .unwrap();
    assert!(!checked(&scanner, &mut plan, memo).0.contains("Britain"));
    assert!(scanner.name_check(&plan).kept_names(&plan).is_empty());
    (plan.rows[0].action, plan.rows[0].reason) = (Action::Keep, "They agreed.".to_owned());
    assert_eq!(scanner.name_check(&plan).kept_names(&plan), ["Britain"]);
}

#[test]
fn an_ordinary_surname_and_a_very_short_form_are_put_to_the_contractor() {
    for (listed, memo, form) in [
        ("Mark Brown", "Mark Brown joined. Brown was fired.", "Brown"),
        ("[people]\nOkwe Table", "Okwe Table joined.\nTABLE: yes", "TABLE"),
        ("Li Wu", "Li Wu joined.\nWu, however, left.", "Wu"),
        ("BP plc", "BP plc paid. See bp_report and https://example.com/bp/x.", "bp"),
        ("王伟\n华为技术有限公司", "我们和王伟在华为开会。", "华为"),
    ] {
        let scanner = listing(listed);
        let mut plan = scanner.plan(vec![File::of("memo.txt", memo.as_bytes())]);
        let (copy, named) = checked(&scanner, &mut plan, memo);
        assert_eq!(named, [form], "{copy}");
        plan.rows
            .iter_mut()
            .filter(|row| row.value == form)
            .for_each(|row| row.action = Action::Redact);
        assert!(!checked(&scanner, &mut plan, memo).0.contains(form), "{form}");
    }
}

#[test]
fn a_name_is_not_pieced_together_from_other_words() {
    let scanner = listing("Brinewell Pumps Ltd\nOracle");
    let memo = "Brinewells plan is Brinewell's. Brinewell sells it for a clear gain to O R A C L E and **Brine**well.";
    let (_, copied) = anonymize(&scanner, "memo.md", memo.as_bytes());
    let copy = text(&copied);
    assert!(
        copy.contains("'s. ")
            && copy.contains(" sells it for a clear gain to ")
            && copy.matches("**").count() == 2,
        "{copy}"
    );
    assert!(!copy.contains("Brine") && !copy.contains("O R A"), "{copy}");
    assert!(scanner.scan("memo.md", copy.as_bytes()).is_clean(attestry_scrub::Severity::High));
}

#[test]
fn a_shortened_or_misspelled_name_is_reported_as_the_listed_one() {
    for (listed, written) in [
        ("Welders, Artists, and Growers Laboratory Inc.", "WAG Lab"),
        ("Open Geography Foundation", "open-geo"),
        ("Murree Brewery Company Limited", "Muree"),
    ] {
        let (scanner, memo) = (listing(listed), format!("We paid for {written} in May."));
        let (mut plan, _) = anonymize(&scanner, "memo.txt", memo.as_bytes());
        assert_eq!(checked(&scanner, &mut plan, &memo).1, [written]);
    }
}

#[test]
fn a_stand_in_has_no_scrambled_particle_and_differs_by_more_than_a_letter() {
    let scanner = listing("Q Consortium\nBodegas de la Quillfen S.A.");
    let (_, copied) =
        anonymize(&scanner, "memo.txt", b"Q Consortium pays Bodegas de la Quillfen S.A.");
    let copy = text(&copied);
    assert!(
        copy.find(' ') > Some(3) && copy.contains(" de la ") && !copy.contains("Quillfen"),
        "{copy}"
    );
}
