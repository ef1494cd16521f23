//! Schema 2: optional members.

use super::*;
use crate::payload::redaction_check::Originals;

const ENVELOPE: [&str; 4] = [
    "envelope.signer.capacity",
    "envelope.signer.governing_law",
    "envelope.work_period",
    "envelope.knowledge",
];

fn whole(kind: StatementKind) -> Payload {
    parse(&example(kind).to_string()).unwrap()
}

fn without(kind: StatementKind, pointer: &str) -> Result<Payload, PayloadError> {
    let mut value = example(kind);
    value["schema"] = json!(2);
    let (parent, name) = pointer.rsplit_once('/').unwrap();
    value.pointer_mut(parent).unwrap().as_object_mut().unwrap().remove(name).unwrap();
    parse(&value.to_string())
}

#[test]
fn an_omitted_member_is_neither_written_nor_summarized() {
    let fields = [&ENVELOPE[..], &["body.role", "body.moral_rights"]].concat();
    let payload = whole(StatementKind::OwnWork).without_answers(&fields).unwrap();
    assert_eq!(payload.unanswered().collect::<Vec<_>>(), fields);
    assert!(!payload.is_answered("body.role") && payload.is_answered("body.consent"));
    let text = String::from_utf8(payload.to_bytes()).unwrap();
    for member in ["capacity", "governing_law", "work_period", "knowledge", "moral_rights"] {
        assert!(!text.contains(&format!("\"{member}\"")), "{member} in {text}");
    }
    assert_eq!(parse(&text), Ok(payload.clone()));
    let labels: Vec<&str> = payload.summary().into_iter().map(|(label, _)| label).collect();
    for label in ["Role", "Moral rights", "Knowledge", "Governing law", "Signer's capacity"] {
        assert!(!labels.contains(&label), "{label}");
    }
    assert!(labels.contains(&"Signer's jurisdiction"));
}

#[test]
fn details_of_an_agreement_are_omitted_for_all_agreements_or_none() {
    let mut value = example(StatementKind::NdaCheck);
    value["schema"] = json!(2);
    for agreement in value["body"]["agreements"].as_array_mut().unwrap() {
        agreement["finding"] = json!({ "reviewed": { "restricts": "yes" } });
    }
    let payload = parse(&value.to_string()).unwrap();
    assert!(payload.summary().contains(&("Agreement", "nda: reviewed, restricts: yes".into())));
    let answers = payload.answers_raising(flags::Flag::AgreementRestricts);
    assert_eq!(answers[0], "nda: reviewed, restricts: yes");

    value["body"]["agreements"][0]["finding"]["reviewed"]["survival"] = json!("indefinite");
    let field = "body.agreements.*.finding.reviewed.survival";
    assert_eq!(parse(&value.to_string()), Err(PayloadError::field(field, FieldProblem::Missing)));
}

#[test]
fn what_raises_a_flag_cannot_be_omitted() {
    use StatementKind::{NdaCheck, OwnWork, RedactionCheck, TaskAuthority};
    let required = [
        (OwnWork, "co_authors ownership work_for_hire licence_chain third_party_content consent"),
        (NdaCheck, "done_for agreements exclusions permission mnpi"),
        (RedactionCheck, "hidden_channels residual_risk substance"),
        (TaskAuthority, "right_to_share personal_data"),
    ];
    for (kind, members) in required {
        for member in members.split(' ') {
            assert!(without(kind, &format!("/body/{member}")).is_err(), "{member}");
        }
        assert!(without(kind, "/envelope/duty_to_update").is_err());
        assert!(without(kind, "/envelope/knowledge").is_ok());
    }
    let by_author = changed(TaskAuthority, &[("/body/right_to_share", json!("author"))]).unwrap();
    assert_eq!(
        by_author.without_answers(&["body.ownership"]),
        Err(PayloadError::field("body.ownership", FieldProblem::Missing))
    );
}

#[test]
fn schema_2_is_as_strict_as_schema_1() {
    let payload = whole(StatementKind::Effort).without_answers(&ENVELOPE).unwrap();
    let text = String::from_utf8(payload.to_bytes()).unwrap();
    for added in [r#""minutes":1,"#, r#""pay":1,"#] {
        let changed = text.replacen(r#""body":{"#, &format!(r#""body":{{{added}"#), 1);
        assert!(matches!(parse(&changed), Err(PayloadError::Json { .. })), "{added}");
    }
    assert!(parse(&text.replacen(r#""schema":2"#, r#""schema":1"#, 1)).is_err());
}

#[test]
fn only_a_task_authority_of_schema_2_has_a_title() {
    let titled = |kind, schema: u32| {
        let mut value = example(kind);
        (value["schema"], value["title"]) = (json!(schema), json!("Budget memo"));
        parse(&value.to_string())
    };
    let payload = titled(StatementKind::TaskAuthority, 2).unwrap();
    assert_eq!(payload.title(), Some("Budget memo"));
    assert!(payload.summary().contains(&("Title", "Budget memo".into())));
    let unexpected = Err(PayloadError::field("title", FieldProblem::Unexpected));
    assert_eq!(titled(StatementKind::TaskAuthority, 1), unexpected);
    assert_eq!(titled(StatementKind::Effort, 2), unexpected);
}

#[test]
fn only_a_redaction_check_of_schema_2_says_whether_originals_were_uploaded() {
    let stating = |kind, schema: u32, word: &str| {
        let mut value = example(kind);
        (value["schema"], value["originals"]) = (json!(schema), json!(word));
        parse(&value.to_string())
    };
    let kind = StatementKind::RedactionCheck;
    for (word, originals, shown) in [
        ("uploaded", Originals::Uploaded, "uploaded"),
        ("not-uploaded", Originals::NotUploaded, "not uploaded"),
    ] {
        let payload = stating(kind, 2, word).unwrap();
        assert_eq!(payload.originals(), Some(originals));
        assert!(payload.summary().contains(&("Original files", shown.into())));
        assert_eq!(whole(kind).with_originals(Some(originals)), Ok(payload));
    }
    let unexpected = Err(PayloadError::field("originals", FieldProblem::Unexpected));
    assert_eq!(stating(kind, 1, "uploaded"), unexpected);
    assert_eq!(stating(StatementKind::Effort, 2, "uploaded"), unexpected);
    assert!(stating(kind, 2, "maybe").is_err());

    assert_eq!(whole(kind).originals(), None);
    assert_eq!(whole(kind).with_originals(None), Ok(whole(kind)));
    let effort = whole(StatementKind::Effort);
    assert_eq!(effort.clone().with_originals(Some(Originals::Uploaded)), Ok(effort));
}
