//! From answers to statements and back.

use std::collections::BTreeSet;

use attestry_policy::questions::Further;
use attestry_proof::{
    hash::Hash,
    manifest::{FileRecord, Manifest},
    payload::flags::Flag,
};

use super::{
    declare::ScanFacts,
    questions::{Interview, Section},
    recall::replies_of,
    replies::{Fault, Problem, Replies, hours, minutes},
    tests::{attested, catalogue, commitments, samples},
    *,
};

const PLAIN: &str = "title=Budget memo|hours=6|party=client|party-name=Quillmere|country=DE|\
    occupation=Accountants and Auditors|seniority=senior|report-errors=agreed|agreements=none|\
    permission=not-needed|owner=signer|hire=no|request-right=author|circumstances=none|\
    consent-evaluation=granted|consent-training=refused|consent-redistribution=refused";
const PERMISSION: &str = "permission=obtained|permission-by=Dana Roe|permission-position=Partner|\
    permission-date=2026-01-05|permission-document=held-undisclosed";
const FURTHER: &str = "capacity=employee|governing-law=IE|knowledge=personal-knowledge|\
    moral-rights=waived|role=Analyst|sectors=banking,legal|counsel=consulted|counsel-date=2026-01-06|\
    work-start=2025-03-01|work-end=2025-03-04|requester=manager|requester-role=CFO|channel=email|\
    wording=verbatim";

/// The plain answers with changes, written `id=value,value|…`.
fn replies(changes: &str) -> Replies {
    let mut replies = Replies::default();
    for (id, values) in
        PLAIN.split('|').chain(changes.split('|')).filter_map(|it| it.split_once('='))
    {
        replies.set(id, values.split(',').filter(|value| !value.is_empty()));
    }
    replies
}

fn interview(further: &[Further]) -> Interview {
    Interview::new(&catalogue(), "en", &further.iter().copied().collect()).unwrap()
}

fn declared(interview: &Interview, replies: &Replies) -> Vec<Payload> {
    let side = |role, salt| {
        let (path, media_type) = ("a.txt".to_owned(), "text/plain".to_owned());
        let file = FileRecord { path, size: 1, media_type, sha256: Hash::of(b"a"), salt };
        Manifest::new(role, vec![file]).unwrap()
    };
    let sides = [&side(Role::Request, [1; 32]), &side(Role::Deliverable, [2; 32])];
    let context = Context {
        subject: Uuid::from_u128(7),
        manifests: &sides.map(ManifestCommitment::of),
        catalogue: &catalogue(),
        scan: &Scan::Manual("Read from end to end.".parse().unwrap()),
        accepted: &[],
        now: Timestamp::from_unix_seconds(1_772_366_400).unwrap(),
        tool: &envelopes::tool("attestry").unwrap(),
        earlier: &|_, _| None,
    };
    let checked = interview.check(replies).unwrap();
    let payloads = interview
        .statements((&checked, &ScanFacts::default()), &context, &sides, || [3; 32])
        .unwrap();
    let recalled = interview.check(&replies_of(&payloads)).unwrap();
    assert_eq!(recalled.replies(), checked.replies());
    payloads
}

fn flags(changes: &str) -> BTreeSet<Flag> {
    declared(&interview(&[]), &replies(changes)).iter().flat_map(Payload::flags).collect()
}

fn faults(changes: &str) -> Vec<(String, Problem)> {
    let faults = interview(&Further::ALL).check(&replies(&format!("{FURTHER}|{changes}")));
    let faults = faults.err().unwrap_or_default().into_iter();
    faults.map(|Fault { question, problem }| (question, problem)).collect()
}

#[test]
fn nothing_is_recorded_that_was_not_asked() {
    let payloads = declared(&interview(&[]), &replies(FURTHER));
    assert_eq!(payloads.len(), 7);
    let unasked = "capacity governing_law work_period knowledge moral_rights regulated_sectors \
                   counsel requester requester_role wording period evidence";
    for payload in &payloads {
        let text = String::from_utf8(payload.to_bytes()).unwrap();
        for member in unasked.split_whitespace() {
            assert!(!text.contains(&format!("\"{member}\"")), "{member} in {text}");
        }
        assert_eq!(payload.clause_set(), "declaration");
        assert!(payload.flags().is_empty());
        assert_eq!(payload.require_known_codes(), Ok(()));
    }
    assert_eq!(payloads.iter().find_map(Payload::title), Some("Budget memo"));
}

#[test]
fn each_further_question_fills_its_members() {
    let shared = "circumstances=co-authors|co-author-names=Ana|co-author-part=Charts|\
                  co-author-agreed=granted|authorship-share=70";
    for asked in Further::ALL {
        let payloads = declared(&interview(&[asked]), &replies(&format!("{FURTHER}|{shared}")));
        for further in Further::ALL {
            let is_answered = |field: &&str| payloads.iter().all(|it| it.is_answered(field));
            assert_eq!(further.fields().iter().all(is_answered), further == asked, "{further:?}");
        }
    }
}

#[test]
fn every_adverse_answer_can_be_given_and_raises_its_flag() {
    let cases = [
        ("disputed=rights|clause:rights=no", Flag::ClauseRefused),
        ("agreements=nda|agreement-nda=yes", Flag::AgreementRestricts),
        ("permission=not-obtained", Flag::PermissionNotObtained),
        (
            "agreements=protective-order|agreement-protective-order=covered|exclusion=public|\
             exclusion-reason=Filed",
            Flag::CourtOrGovernment,
        ),
        ("circumstances=mnpi|mnpi-what=A merger", Flag::InsideInformation),
        ("circumstances=secret|secret-kind=unsure|secret-what=A method", Flag::SecretSubstance),
        ("agreements=employment|agreement-employment=not-reviewed", Flag::AgreementNotRead),
        ("owner=party|license=none", Flag::NoLicense),
        ("hire=unsure|license=none", Flag::NoLicense),
        (
            "circumstances=co-authors|co-author-names=Ana|co-author-part=Charts|\
             co-author-agreed=not-asked",
            Flag::CoAuthorConsent,
        ),
        (
            "circumstances=third-party|third-party-what=A map|third-party-source=An atlas|\
             third-party-license=none",
            Flag::ThirdPartyContent,
        ),
        ("request-right=none-known", Flag::NoRightToRequest),
        ("request-right=author-not-owner", Flag::NoRightToRequest),
        ("report-errors=refused", Flag::NoDutyToUpdate),
        (
            "disputed=no-breach|clause:no-breach=exception|exception:no-breach=One may",
            Flag::ClauseException,
        ),
        (
            "circumstances=personal-data|personal-what=A name|personal-basis=Consent",
            Flag::PersonalData,
        ),
    ];
    for (changes, flag) in cases {
        assert_eq!(flags(changes), [flag].into(), "{changes}");
    }
    let risky = declared(
        &interview(&[]),
        &replies("circumstances=residual|residual-risk=high|residual-note=Prices"),
    );
    assert!(risky.iter().any(|it| it.summary().contains(&("Residual risk", "high".into()))));
}

#[test]
fn an_employee_with_permission_raises_no_flag() {
    let changes = "party=employer|agreements=nda,employment|agreement-nda=covered|\
        agreement-employment=no|exclusion=permission|owner=party|hire=yes|license=permission|\
        request-right=permission|circumstances=ai|ai-tools=A chatbot|ai-extent=Wording";
    assert_eq!(flags(&format!("{PERMISSION}|{changes}")), BTreeSet::new());
    let invented = changes.replace("=ai|", "=ai,not-on-job|");
    assert_eq!(flags(&format!("{PERMISSION}|{invented}")), BTreeSet::from([Flag::NotOnTheJob]));
    let licensed = "party=self|owner=other|owner-name=Acme|license=granted|license-from=Acme|\
        license-terms=CC BY|request-right=license|request-license=CC BY";
    assert_eq!(flags(licensed), BTreeSet::new());
}

#[test]
fn a_wrong_answer_is_named_with_its_problem() {
    let long = format!("title={}", "x".repeat(201));
    let cases = [
        ("consent-training=", "consent-training", Problem::Missing),
        ("title= \u{200b}", "title", Problem::Missing),
        ("agreements=nda", "agreement-nda", Problem::Missing),
        ("agreements= nda", "agreements", Problem::Invalid),
        ("country=ZZ", "country", Problem::Invalid),
        ("occupation=9999", "occupation", Problem::Invalid),
        ("hire=no,maybe", "hire", Problem::Invalid),
        (long.as_str(), "title", Problem::TooLong),
        ("circumstances=none,not-on-job", "circumstances", Problem::NoneWithOthers),
        ("request-right=permission", "request-right", Problem::NoPermission),
        ("party=self|request-right=author-not-owner", "request-right", Problem::NoParty),
        ("work-end=2025-02-28", "work-end", Problem::EndsBeforeStart),
    ];
    for (changes, question, problem) in cases {
        assert_eq!(faults(changes), [(question.to_owned(), problem)], "{changes}");
    }
}

#[test]
fn pasted_text_is_cleaned_and_answers_that_no_longer_apply_are_dropped() {
    let typed = replies("title=\u{feff} Budget\tmemo\u{202e}\r\n|country=germany|mnpi-what=Old");
    let checked = interview(&[]).check(&typed).unwrap();
    assert_eq!(checked.replies(), &replies(""));
}

#[test]
fn hours_are_read_as_people_write_them() {
    for (typed, expected) in [("6", 360), ("1.5", 90), ("1,5", 90), ("1:20", 80), (".25", 15)] {
        assert_eq!(minutes(typed), Some(expected), "{typed}");
        assert_eq!(minutes(&hours(expected)), Some(expected));
    }
    for typed in
        ["0", "-1", "+1", "1,500", "1:5", "1:60", "10001", "1e3", "1.", "two", "99999999999"]
    {
        assert_eq!(minutes(typed), None, "{typed}");
    }
}

#[test]
fn a_catalog_without_the_declaration_asks_everything_and_signs_its_own_texts() {
    let all = catalogue();
    let texts = all.texts().iter().filter(|text| text.set() != "declaration");
    let texts: Vec<Vec<u8>> = texts.map(|text| text.content().into()).collect();
    let earlier = ClauseCatalogue::from_texts(&texts).unwrap();
    let interview = Interview::new(&earlier, "en", &BTreeSet::new()).unwrap();
    assert!(interview.check(&replies("")).is_err());
    for payload in declared(&interview, &replies(FURTHER)) {
        let (named, _) = payload.clauses().unwrap();
        assert_eq!([named.set.as_str(), payload.clause_set()], [payload.kind().as_str(); 2]);
    }
}

#[test]
fn the_first_format_version_gets_schema_1_with_an_answer_for_every_member() {
    let first = attestry_proof::format::FormatVersion::EARLIEST;
    let interview = Interview::for_format(&catalogue(), "en", &BTreeSet::new(), first).unwrap();
    let agreement = "agreements=nda|agreement-nda=no|copy:nda=not-held";
    let license = "owner=party|license=granted|license-from=Quillmere|license-terms=Policy 4|\
                   copy:license=held-undisclosed";
    let request =
        "request-right=license|request-license=Policy 4|request-owner=other|request-owner-name=Ana";
    for changes in ["", agreement, license, request, "request-right=none-known|request-owner=party"]
    {
        for payload in declared(&interview, &replies(&format!("{FURTHER}|{changes}"))) {
            let fitted = first.fit(payload);
            assert_eq!(first.admit(&fitted), Ok(()), "{} with {changes}", fitted.kind());
        }
    }
    // A placeholder never becomes an answer.
    for payload in declared(&self::interview(&[]), &replies("")) {
        assert_eq!(first.fit(payload.clone()), payload);
    }
}

#[test]
fn statements_from_an_answers_file_give_the_profile() {
    let interview = interview(&[]);
    for (path, text) in samples() {
        let said = attested(&toml::from_str(&text).unwrap(), &commitments()).unwrap();
        let profile = interview.section_of(&replies_of(&said), Section::Profile);
        for id in ["country", "occupation", "seniority", "report-errors"] {
            assert!(!profile.get(id).is_empty(), "{id} of {path}");
        }
    }
}
