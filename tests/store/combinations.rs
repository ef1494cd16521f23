//! A row of `submissions` for every combination of its flags, inserted without statements.

use std::collections::HashSet;

use attestry::store::ledger::{AttestationSet, PurposeSet, Review, SubmissionRecord};
use attestry_lifecycle::{ALL_PURPOSES, Lifecycle};
use attestry_proof::size::LeafIndex;
use uuid::Uuid;

use crate::store::{candidates::thumbprint, engine::Engine};

/// The seed of the key that owns every row.
pub const OWNER: u8 = 1;
/// The seed of the key that signed every review.
pub const REVIEWER: u8 = 2;

/// Log positions, relative to the last attestation.
pub const BEFORE: LeafIndex = LeafIndex(10);
const ATTESTED: LeafIndex = LeafIndex(20);
pub const AFTER: LeafIndex = LeafIndex(30);

const PRESERVING_HOLD: Uuid = Uuid::from_u128(1 << 64);
const SUSPENDING_HOLD: Uuid = Uuid::from_u128(2 << 64);

/// A submission, and the stored facts that its record lacks.
#[derive(Clone, Debug)]
pub struct Row {
    pub record: SubmissionRecord,
    /// Whether any legal hold covers it, including one that only preserves.
    pub is_held: bool,
    pub is_decision_due: bool,
}

impl Row {
    pub fn lifecycle(&self) -> Lifecycle {
        self.record.lifecycle()
    }
}

/// One copy of each row for each of the values.
pub fn vary<T: Copy>(rows: Vec<Row>, values: &[T], set: impl Fn(&mut Row, T)) -> Vec<Row> {
    let mut varied = Vec::new();
    for row in rows {
        for value in values {
            let mut copy = row.clone();
            set(&mut copy, *value);
            varied.push(copy);
        }
    }
    varied
}

/// Every combination of the flags that several filters read. A test adds the others that it needs with [`vary`].
pub fn all() -> Vec<Row> {
    let record = SubmissionRecord {
        id: Uuid::nil(),
        owner: thumbprint(OWNER),
        program: "main".into(),
        opened: LeafIndex(0),
        said: AFTER,
        last_attested: None,
        attested: AttestationSet::default(),
        review: None,
        scan: None,
        cleared: PurposeSet::default(),
        published: None,
        withdrawn: false,
        held: false,
        quarantined: false,
        ordered: false,
        erased: false,
    };
    let reviewer = thumbprint(REVIEWER);
    let review = |index, accepted| Some(Review { index, accepted, reviewer });
    let reviews = [
        None,
        review(BEFORE, false),
        review(BEFORE, true),
        review(AFTER, false),
        review(AFTER, true),
    ];

    let rows = vec![Row { record, is_held: false, is_decision_due: false }];
    let rows = vary(rows, &[false, true], |row, value| row.record.withdrawn = value);
    let rows = vary(rows, &[false, true], |row, value| row.record.quarantined = value);
    let rows = vary(rows, &[false, true], |row, value| row.record.ordered = value);
    let rows = vary(rows, &[false, true], |row, value| row.record.erased = value);
    let rows = vary(rows, &[None, Some(false), Some(true)], |row, suspends_use| {
        row.is_held = suspends_use.is_some();
        row.record.held = suspends_use == Some(true);
    });
    // No attestation, all but one, and all.
    let rows = vary(rows, &[0_u8, 126, 127], |row, bits| {
        row.record.attested = AttestationSet::from_bits(bits).unwrap();
        row.record.last_attested = (bits != 0).then_some(ATTESTED);
    });
    let rows = vary(rows, &reviews, |row, review| row.record.review = review);
    // No purpose, training alone, and all but training.
    vary(rows, &[0, 1, ALL_PURPOSES - 1], |row, bits| {
        row.record.cleared = PurposeSet::from_bits(bits).unwrap();
    })
}

/// [`all`] without the two combinations that the schema allows but the conditions of the partial indexes ignore: an
/// erasure without its order, and a review of work that has no attestation, which can never be cleared.
pub fn consistent() -> Vec<Row> {
    let mut rows = all();
    rows.retain(|row| row.record.ordered || !row.record.erased);
    rows.retain(|row| row.record.last_attested.is_some() || row.record.review.is_none());
    rows
}

fn or_null(value: Option<impl ToString>) -> String {
    value.map_or_else(|| "NULL".to_owned(), |value| value.to_string())
}

fn values<E: Engine>(row: &Row) -> String {
    let record = &row.record;
    let values = [
        E::blob(record.id.as_bytes()),
        E::blob(&record.owner.0.0),
        record.opened.0.to_string(),
        record.said.0.to_string(),
        record.attested.bits().to_string(),
        or_null(record.last_attested.map(|index| index.0)),
        or_null(record.review.map(|review| review.index.0)),
        or_null(record.review.map(|review| u8::from(review.accepted))),
        or_null(record.review.map(|review| E::blob(&review.reviewer.0.0))),
        or_null(record.scan.map(|index| index.0)),
        record.cleared.bits().to_string(),
        or_null(record.published.map(|word| format!("'{}'", word.status.as_str()))),
        record.published.map_or(0, |word| word.purposes.bits()).to_string(),
        u8::from(record.withdrawn).to_string(),
        u8::from(record.quarantined).to_string(),
        or_null(record.ordered.then_some(AFTER.0 + 1)),
        or_null(record.erased.then_some(AFTER.0 + 2)),
        u8::from(row.is_decision_due).to_string(),
    ];
    format!("({})", values.join(", "))
}

/// Gives the rows ascending IDs and opening positions, and stores them. The ledger must be open, so that its tables exist.
pub async fn insert<E: Engine>(engine: &E, mut rows: Vec<Row>) -> Vec<Row> {
    let mut held = Vec::new();
    for (number, row) in (1_u64..).zip(&mut rows) {
        row.record.id = Uuid::from_u128(number.into());
        row.record.opened = LeafIndex(number);
        if row.is_held {
            let hold = if row.record.held { SUSPENDING_HOLD } else { PRESERVING_HOLD };
            held.push(format!(
                "({}, {})",
                E::blob(row.record.id.as_bytes()),
                E::blob(hold.as_bytes())
            ));
        }
    }
    let mut sql = format!(
        "INSERT INTO submissions (id, owner, opened_index, said_index, attested, attested_index, review_index,
             review_accepted, reviewer, scan_index, cleared, published, published_purposes, withdrawn, quarantined,
             ordered_index, erased_index, decision_due) VALUES {};
         INSERT INTO holds (id, program, scope, placed_index, stops_use)
             VALUES ({}, 'main', 'submissions', 1, 0), ({}, 'main', 'submissions', 2, 1);",
        Vec::from_iter(rows.iter().map(values::<E>)).join(", "),
        E::blob(PRESERVING_HOLD.as_bytes()),
        E::blob(SUSPENDING_HOLD.as_bytes()),
    );
    if !held.is_empty() {
        sql.push_str("INSERT INTO held_submissions (submission, hold) VALUES ");
        sql.push_str(&held.join(", "));
    }
    engine.execute(sql).await;
    rows
}

/// Asserts that a filter selected exactly the rows that meet a rule, and that the rule both accepts and refuses some.
#[track_caller]
pub fn assert_selects(
    rows: &[Row],
    selected: impl IntoIterator<Item = Uuid>,
    rule: impl Fn(&Row) -> bool,
) {
    let selected: HashSet<Uuid> = selected.into_iter().collect();
    for row in rows {
        assert_eq!(selected.contains(&row.record.id), rule(row), "left is the store: {row:#?}");
    }
    assert!((1..rows.len()).contains(&selected.len()), "the rule tells no rows apart");
}
