//! What each download of a release was sent.

use std::collections::BTreeMap;

use attestry_proof::size::LeafIndex;
use uuid::Uuid;

use super::submission_of;
use crate::{
    db,
    ledger::StoreError,
    legal::scope::{Delivery, DeliveryPage},
    sql::{
        ledger::SqlLedger,
        read::{index_of, number},
    },
};

const BEGIN: &str = "INSERT INTO deliveries (release, download, is_complete) VALUES (?, ?, ?)
    ON CONFLICT (release, download) DO UPDATE SET is_complete = excluded.is_complete";
const REMOVE: &str = "DELETE FROM delivered_members
    WHERE release = ? AND download = ? AND first_member = ? AND last_member = ?";
const ADD: &str = "INSERT INTO delivered_members (release, download, first_member, last_member)
    VALUES (?, ?, ?, ?) ON CONFLICT DO NOTHING";
const ALL: &str =
    "SELECT deliveries.download, is_complete, first_member, last_member FROM deliveries
    LEFT JOIN delivered_members AS members
        ON members.release = deliveries.release AND members.download = deliveries.download
    WHERE deliveries.release = ? ORDER BY deliveries.download, last_member";

pub(super) async fn record(ledger: &SqlLedger, page: &DeliveryPage) -> Result<(), StoreError> {
    let (release, download) = (&page.release.as_bytes()[..], number(page.download.0));
    let mut transaction = ledger.writer.begin().await?;
    let begin = db::query(BEGIN).bind(release).bind(download).bind(i64::from(page.is_last));
    begin.execute(&mut *transaction).await?;
    for (statement, ranges) in [(REMOVE, &page.withdrawn), (ADD, &page.added)] {
        for (first, last) in ranges {
            let query = db::query(statement).bind(release).bind(download);
            let query = query.bind(&first.as_bytes()[..]).bind(&last.as_bytes()[..]);
            query.execute(&mut *transaction).await?;
        }
    }
    Ok(transaction.commit().await?)
}

pub(super) async fn of_release(
    ledger: &SqlLedger,
    release: Uuid,
) -> Result<BTreeMap<LeafIndex, Delivery>, StoreError> {
    type Row = (i64, i64, Option<Vec<u8>>, Option<Vec<u8>>);
    let rows: Vec<Row> =
        db::query_as(ALL).bind(&release.as_bytes()[..]).fetch_all(&ledger.readers).await?;
    let mut deliveries: BTreeMap<LeafIndex, Delivery> = BTreeMap::new();
    for (download, is_complete, first, last) in rows {
        let delivery = deliveries.entry(index_of(download)?).or_default();
        delivery.is_complete = is_complete != 0;
        if let Some((first, last)) = first.zip(last) {
            delivery.ranges.push((submission_of(&first)?, submission_of(&last)?));
        }
    }
    Ok(deliveries)
}
