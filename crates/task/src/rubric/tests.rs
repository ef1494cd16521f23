use super::*;

#[test]
fn lists_and_tables_give_the_same_criteria() {
    for text in [
        "[+2] Covers 28 days\n\n[-1.5] Names a patient",
        "Grading\n1. Covers 28\ndays (2 points)\nFaults:\n2) Names a patient (−1,5 pts).\nTotal: 2 points",
        "- 2 points: Covers 28 days\n- Names a patient - -1.5 marks",
        "Rubric | | |\n# | Criterion | Score | Max points\n1 | Covers 28 days | | 2\n2 | Names a patient | 0 | -1.5\n | Total | | 2",
        "| Points | Check |\n| --- | --- |\n| 2 | Covers 28 days |\n| -1.5 | Names a patient |",
        "Covers 28 days\t2\r\nNames a patient\t-1,5\r\n",
        "# Scope (2 points)\rCovers 28 days (2 points)\rNames a patient (-1.5 points)",
        "Criterion | Weight\nCovers 28 days | 2\nNames a patient | -1.5\nTotal | SUM(B2:B3)",
        "Criterion Points\nCovers 28 days 2\nNames a patient -1.5",
    ] {
        let expected = json!([
            { "rubric_item_id": "1", "score": 2, "criterion": "Covers 28 days" },
            { "rubric_item_id": "2", "score": -1.5, "criterion": "Names a patient" },
        ]);
        assert_eq!(
            to_json(&criteria(text)).parse::<serde_json::Value>().unwrap(),
            expected,
            "{text}"
        );
    }
}

#[test]
fn free_text_and_partial_lists_have_no_criteria() {
    for text in [
        "Is it short?",
        "Follows the code (2018)",
        "(1) Short\n(2) Right",
        "Short | inf",
        "Criterion | Points\nShort | n/a\nRight | 2",
        "Criterion Points\nThe sums of all 5\ncolumns are right\nShort 3",
    ] {
        assert_eq!(criteria(text), [], "{text}");
    }
}

fn scores(rubric: &Rubric) -> String {
    Vec::from_iter(rubric.criteria.iter().map(|it| it.score.to_string())).join(" ")
}

#[test]
fn a_penalty_is_negative_however_it_is_written() {
    for penalty in [
        "- Names a patient (-5 points)",
        "- Names a patient (5- points)",
        "- Names a patient: (5)",
        "- Names a patient -5 points",
        "- Names a patient (minus 5)",
        "- Names a patient (5 point penalty)",
        "- Names a patient (deduct 5 points)",
        "- **Names a patient** (−5)",
        "[(5)] Names a patient",
        "[5-] Names a patient",
        "# Deductions\n## Privacy\n- Names a patient (5 points)",
        "Deductions:\nApply each only once:\n- Names a patient (5 points)",
        "Take off points for each of these:\n- Invents data (5 points)",
        "# Red flags\n- Names a patient (5 points)",
        "Deduct 5 points if it names a patient",
        "- Penalty: names a patient (5 points)",
        "Deductions:\n- Names a patient (5 points)",
        "Penalties\na) Names a patient (5 points)",
        "## Deductions (up to 5 points)\nEach counts once.\n- Names a patient (5 points)",
        "Deduct points for each of the following.\n- Names a patient (5 points)",
    ] {
        assert_eq!(
            scores(&read(&format!(
                "Use these checks for the rota.\n- Covers 28 days (2 points)\n{penalty}"
            ))),
            "2 -5",
            "{penalty}"
        );
    }
    for rows in [
        "Names a patient | (5)",
        "Names a patient | 5-",
        "Deductions |\nNames a patient | 5",
        "Names a patient | 5 | Penalty",
        "Deductions | Points\nNames a patient | 5",
        "- Names a patient (-5 points)",
    ] {
        assert_eq!(
            scores(&read(&format!("Criterion | Points\nCovers 28 days | 2\n{rows}"))),
            "2 -5",
            "{rows}"
        );
    }
    assert_eq!(
        scores(&read(
            "Criterion | Points | Deduction\nCovers 28 days | 2 |\nNames a patient | | 5"
        )),
        "2 -5"
    );
}

#[test]
fn each_line_is_scored_or_named() {
    for (text, expected, unread) in [
        (
            "[+5] Covers it\n[-5] Names a patient\nPass mark is four points.",
            "5 -5",
            "Pass mark is four points.",
        ),
        ("[+5] Covers it\nPass mark: 4 points", "5", "Pass mark: 4 points"),
        (
            "Criterion | Points\nCoverage |\nCovers it | 5\nLayout |\nOne page | 1",
            "5 1",
            "Coverage/Layout",
        ),
        (
            "Criterion | Good (3) | Fair (1) | Poor (0)\nCoverage | All days | One gap | Many gaps",
            "1 2",
            "",
        ),
        (
            "Deductions:\n- Late (1 point)\nContent:\n- Lists the tax deductions (2 points)",
            "-1 2",
            "",
        ),
        ("Check:\n1. Short\n2. Right\nFaults:\n- Names a patient", "1 1 -1", ""),
        ("Is it short?", "1", ""),
        ("Take points away for:\n- Invents data (4 points)", "-4", ""),
        ("Weaknesses\n- Invents data (4 points)", "", "Weaknesses"),
        ("Criterion | Points | Polarity\nShort | 1 | +\nLate | 4 | -", "", "Late | 4 | -"),
        ("Criterion | Points | Expected answer\nLate? | 4 | No", "", "Late? | 4 | No"),
        (
            "Category | Criterion | Points\nContent | Cost | 3\nPenalties | Invents data | 4\n | Names a patient | 5\nStyle | Short | 1\n | Clear | 2",
            "3 -4 -5 1 2",
            "",
        ),
        (
            "Criterion | Points | Notes\nInvents data | 4 | Subtract if present\nShort | 1 |",
            "-4 1",
            "",
        ),
        (
            "Criterion | Points | Notes\nLate | 4 | This one is a deduction",
            "",
            "Late | 4 | This one is a deduction",
        ),
        (
            "1. Invents data (4 points)\nNote: item 1 is a deduction.",
            "",
            "Note: item 1 is a deduction.",
        ),
        (
            "- Short\n# Automatic fail\n- Invents data\n# Notes for graders\n- Read it twice",
            "1 -1",
            "Read it twice",
        ),
        ("The answer must not:\n- Name a patient", "", "The answer must not:"),
        (
            "1. Accuracy (10 points)\na. Sums (6 points)\nb. Dates (4 points)\n2. Penalties\na. Late (1 point)\n3. Style (2 points)",
            "6 4 -1 2",
            "",
        ),
        ("- Accuracy (10 points)\n  - Sums (6 points)", "", "Accuracy (10 points)"),
        ("- Deductions:\n- Late (1 point)\n- Long (2 points)", "-1 -2", ""),
        ("Deductions:\nPrivacy:\n- Names (1 point)\nStyle:\n- Long (2 points)", "", "Style:"),
        ("- Short (2 points)\n- Right", "", "Right"),
        ("- Short (2)\n- Right (3)", "", "Short (2)/Right (3)"),
        (
            "- Short\n- A patient's name costs 5 points each time",
            "",
            "Short/A patient's name costs 5 points each time",
        ),
        ("Tax deductions:\n- Lists them (2 points)", "", "Tax deductions:"),
    ] {
        let rubric = read(text);
        assert_eq!(
            (scores(&rubric).as_str(), rubric.unread.join("/").as_str()),
            (expected, unread),
            "{text}"
        );
    }
}

#[test]
fn the_text_corrects_a_derived_list_that_lost_a_sign() {
    let text = Some("Deductions:\n- Names a patient (5 points)");
    assert_eq!(
        scores(&of_task(Some(r#"[{"score":5,"criterion":"Names a patient"}]"#), text)),
        "-5"
    );
    assert_eq!(scores(&of_task(Some(r#"[{"points":"3","criterion":"Is short"}]"#), text)), "3");
}

#[test]
fn a_file_may_be_named_for_penalties_and_a_table_is_recognized() {
    let files = [
        ("rubric/penalties.txt", "- Late (4 points)".into()),
        ("rubric/rubric.txt", "- Short (1 point)".into()),
    ];
    assert_eq!(scores(&read(&joined(&files).unwrap())), "-4 1");
    assert!(crate::guess::contains_rubric("Criterion | Points\nCost | 3\nShort | 1"));
}
