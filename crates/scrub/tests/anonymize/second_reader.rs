//! What is kept of a language model's answers.

use attestry_scrub::anonymize::{Action, Group};
use attestry_scrub::second_reader::{Answer, Unread, answer, parts};
use attestry_scrub::{Copier, File};
use serde_json::{Value, json};

use super::{anonymize, listing, text};

fn read(said: &Value, text: &str) -> Result<Answer, Unread> {
    let response = json!({ "choices": [{ "finish_reason": "stop", "message": { "content": said.to_string() } }] });
    answer(response.to_string().as_bytes(), text)
}

fn quoting(quote: &str, reason: &str, wording: &str) -> Value {
    json!({ "quote": quote, "kind": "identifies-client", "reason": reason, "wording": wording })
}

#[test]
fn only_quotes_that_occur_are_kept_as_the_text_has_them() {
    let text = "It is the “third-largest”\nyogurt maker. The catalog is late.";
    let passages = ["THE \"third largest\" yogurt maker", "a dairy in Carlisle", "cat"]
        .map(|it| quoting(it, "", ""));
    let kept = read(&json!({ "client": "", "passages": passages }), text).unwrap().passages;
    assert_eq!(
        Vec::from_iter(kept.iter().map(|it| &it.quote)),
        ["the “third-largest” yogurt maker"]
    );
    assert_eq!(
        read(&json!({ "client": "", "passages": passages[1..] }), text),
        Err(Unread::InvalidAnswer)
    );
}

#[test]
fn the_guess_at_the_client_is_in_nothing_that_is_stored() {
    let passages = [quoting("yogurt maker", "Only Yeovale is that large.", "a firm like YEOVALE")];
    let answer =
        read(&json!({ "client": "Yeovale Dairies", "passages": passages }), "A yogurt maker.")
            .unwrap();
    assert_eq!(
        (
            answer.client.as_str(),
            answer.passages[0].reason.as_str(),
            answer.passages[0].wording.as_str()
        ),
        ("Yeovale Dairies", "", "")
    );
}

#[test]
fn a_long_text_is_read_in_full_in_overlapping_parts() {
    let text: String = (0..5_000).map(|number| format!("Zeile {number} über alles.\n")).collect();
    let parts = parts(&text, 12 << 10);
    assert!(parts.len() > 5 && parts.iter().all(|part| part.len() <= 12 << 10));
    for lines in Vec::from_iter(text.lines()).chunks(2) {
        assert!(parts.iter().any(|part| part.contains(&lines.join("\n"))), "{lines:?}");
    }
}

#[test]
fn each_part_of_a_table_has_its_headings() {
    let rows: String = (0..2_000).map(|it| format!("Depot {it}\t{it}.5\topen\n")).collect();
    let text = format!("⟦Stock⟧\nSite\tTons\tState\n{rows}");
    let parts = parts(&text, 12 << 10);
    assert!(parts.len() > 2 && parts.iter().all(|it| it.contains("Site\tTons\tState\n")));
}

#[test]
fn an_answer_counts_only_if_the_response_shows_that_the_text_was_read_whole() {
    let text: String = (0..900).map(|it| format!("{it}\t{}\tbolt\n", it * 7919)).collect();
    let request: Value =
        serde_json::from_slice(&attestry_scrub::second_reader::request("m", &text, 9)).unwrap();
    assert!(!request.to_string().contains("maxItems"));
    let code =
        &request["messages"][0]["content"].as_str().unwrap()["The check code is ".len()..][..6];
    for (tokens, check, expected) in [
        (Some(6_311), code, None),
        (Some(6_311), "", None),
        (None, code, None),
        (Some(4_096), "", Some(Unread::Truncated)),
        (Some(2_051), "abc123", Some(Unread::Truncated)),
        (Some(900), code, Some(Unread::Truncated)),
        (None, "abc123", Some(Unread::Truncated)),
        (None, "", Some(Unread::Unconfirmed)),
    ] {
        let said = json!({ "check": check, "client": "", "passages": [] }).to_string();
        let choice = json!({ "finish_reason": "stop", "message": { "content": said } });
        let response = json!({ "choices": [choice], "usage": { "prompt_tokens": tokens } });
        assert_eq!(
            answer(response.to_string().as_bytes(), &text).err(),
            expected,
            "{tokens:?} {check}"
        );
    }
    // A short text is no excuse for a wrong code or a count that is too low.
    for (tokens, check) in [(None, "abc123"), (Some(20), "")] {
        let said = json!({ "check": check, "client": "", "passages": [] }).to_string();
        let response = json!({ "choices": [{ "message": { "content": said } }], "usage": { "prompt_tokens": tokens } });
        assert_eq!(answer(response.to_string().as_bytes(), &text[..900]), Err(Unread::Truncated));
    }
}

#[test]
fn an_accepted_wording_replaces_its_passage_and_a_kept_one_protects_no_name() {
    let (scanner, memo) = (
        listing("Brinewell"),
        "Brinewell is the third-largest yogurt maker. Brinewell will close the Carlisle plant.",
    );
    let (mut plan, copied) = anonymize(&scanner, "memo.txt", memo.as_bytes());
    let with_stand_in =
        format!("{} will close the Carlisle plant", super::stand_in(&plan, "Brinewell"));
    let passages = [
        quoting("the third-largest yogurt maker", "A rank.", "a food company"),
        quoting(&with_stand_in, "An event.", "x"),
    ];
    for passage in
        read(&json!({ "client": "", "passages": passages }), text(&copied)).unwrap().passages
    {
        passage.suggest_in(&mut plan);
    }
    let quoted = plan.rows.iter_mut().filter(|row| row.group() == Some(Group::Passage));
    let mut values = Vec::new();
    for (row, action) in quoted.zip([Action::Replace, Action::Keep]) {
        (row.action, row.is_suggestion) = (action, false);
        values.push(row.value.clone());
    }
    assert_eq!(values, ["the third-largest yogurt maker", &with_stand_in]);
    let plan = scanner.extend_plan(plan, || vec![File::of("memo.txt", memo.as_bytes())]).unwrap();
    let again = Copier::new(&scanner).with_plan(&plan).unwrap().copy("memo.txt", memo.as_bytes());
    assert_eq!(
        text(&again),
        text(&copied).replace("the third-largest yogurt maker", "a food company")
    );
}

#[test]
fn a_quote_with_a_stand_in_can_be_replaced() {
    let scanner = listing("Brinewell Freight Alliance");
    let memo = "Brinewell is the biggest maker of pumps. We paid Brinewell Freight Alliance for two red barges.";
    let (mut plan, copied) = anonymize(&scanner, "memo.txt", memo.as_bytes());
    let whole = super::stand_in(&plan, "Brinewell Freight Alliance").to_owned();
    let short = whole.split(' ').next().unwrap();
    let passages = [
        quoting(
            &format!("{short} is the biggest maker of pumps"),
            "A rank.",
            &format!("{short} is a manufacturer"),
        ),
        quoting(&format!("{whole} for two red barges"), "A deal.", "a supplier"),
    ];
    for passage in
        read(&json!({ "client": "", "passages": passages }), text(&copied)).unwrap().passages
    {
        passage.suggest_in(&mut plan);
    }
    for row in plan.rows.iter_mut().filter(|row| row.group() == Some(Group::Passage)) {
        (row.action, row.is_suggestion) = (Action::Replace, false);
    }
    let plan = scanner.extend_plan(plan, || vec![File::of("memo.txt", memo.as_bytes())]).unwrap();
    let again = Copier::new(&scanner).with_plan(&plan).unwrap().copy("memo.txt", memo.as_bytes());
    assert_eq!(text(&again), format!("{short} is a manufacturer. We paid a supplier."));
}

#[test]
fn amounts_and_dates_are_replaced_as_a_whole() {
    let (scanner, memo) = (
        listing("Brinewell"),
        "We paid EUR 18,500 on 14 March 2025, or 37.5% of it.\nshare,0.375\n",
    );
    let (mut plan, _) = anonymize(&scanner, "memo.txt", memo.as_bytes());
    for row in plan.rows.iter_mut().filter(|row| row.group().is_some_and(Group::is_fact)) {
        row.action = Action::Replace;
        let chosen = [("EUR 18,500", "a modest sum"), ("37.5%", "40%")]
            .into_iter()
            .find(|it| it.0 == row.value);
        row.stand_in = chosen.map_or("", |it| it.1).to_owned();
    }
    let plan = scanner.extend_plan(plan, || vec![File::of("memo.txt", memo.as_bytes())]).unwrap();
    let again = Copier::new(&scanner).with_plan(&plan).unwrap().copy("memo.txt", memo.as_bytes());
    assert_eq!(text(&again), "We paid a modest sum on [date], or 40% of it.\nshare,0.4\n");
    let removals = attestry_scrub::browser::removals(&[again], &plan);
    assert_eq!(
        Vec::from_iter(removals.iter().map(|it| (it.category, it.places))),
        [("financial", 3), ("identifier", 1)]
    );
}

#[test]
fn a_reason_or_a_wording_cannot_name_the_client_by_another_name() {
    let passages = [quoting(
        "yogurt maker",
        "Skyrholm, known as Big Blue, is the largest in Norway.",
        "a firm like Skyrholm",
    )];
    let said = json!({ "client": "Yeovale Dairies", "passages": passages });
    let passage = read(&said, "A yogurt maker in Norway.").unwrap().passages.remove(0);
    assert_eq!(
        (passage.reason.as_str(), passage.wording.as_str()),
        ("…, known as … …, is the largest in Norway.", "")
    );
}

#[test]
fn removing_one_word_of_a_passage_leaves_the_rest_of_it_open() {
    use attestry_scrub::anonymize::{Action, EntityKind, Row};
    use attestry_scrub::second_reader::{Passage, remaining_all};
    let quote = "cure the seals at low heat for nine hours";
    let (scanner, memo) = (super::listing("Brinewell"), format!("We {quote}."));
    let files = || vec![attestry_scrub::File::of("memo.txt", memo.as_bytes())];
    let mut plan = scanner.plan(files());
    let passage: Passage =
        serde_json::from_value(serde_json::json!({ "quote": quote, "kind": "trade-secret" }))
            .unwrap();
    passage.suggest_in(&mut plan);
    let mut word = Row::new(EntityKind::Term, "seals");
    word.action = Action::Redact;
    plan.rows.push(word);
    let mut plan = scanner.extend_plan(plan, files).unwrap();
    super::passages::copy_and_check(&scanner, &mut plan, "memo.txt", memo.as_bytes());
    assert_eq!(
        Vec::from_iter(plan.suggestions().iter().map(|row| &row.value)),
        ["cure the [REDACTED] at low heat for nine hours"]
    );

    let rest = "… at low heat for nine hours …";
    for (quoted, text, expected) in [
        (quote, memo.as_str(), Some(quote)),
        (quote, "We cure the [REDACTED] at low heat for nine hours.", Some(rest)),
        (rest, memo.as_str(), Some(rest)),
        (quote, "We cure the seals in our own way.", None),
    ] {
        assert_eq!(
            remaining_all(&["no", quoted], text),
            [None, expected.map(str::to_owned)],
            "{text}"
        );
    }
}
