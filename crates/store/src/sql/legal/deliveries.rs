//! What each download of a release was sent.

use std::collections::BTreeMap;

use attestry_proof::size::LeafIndex;
use uuid::Uuid;

use super::{recipients::effects as requests, submission_of};
use crate::{
    db,
    ledger::StoreError,
    legal::scope::{Delivery, DeliveryPage},
    sql::{
        ledger::SqlLedger,
        read::{index_of, number},
    },
};

const BEGIN: &str =
    "INSERT INTO deliveries (release, download, is_complete, ended_at) VALUES (?, ?, ?, ?)
    ON CONFLICT (release, download) DO UPDATE SET is_complete = excluded.is_complete, ended_at = excluded.ended_at";
const REMOVE: &str = "DELETE FROM delivered_members
    WHERE release = ? AND download = ? AND first_member = ? AND last_member = ?";
const ADD: &str = "INSERT INTO delivered_members (release, download, first_member, last_member)
    VALUES (?, ?, ?, ?) ON CONFLICT DO NOTHING";
const ALL: &str =
    "SELECT deliveries.download, is_complete, ended_at, first_member, last_member FROM deliveries
    LEFT JOIN delivered_members AS members
        ON members.release = deliveries.release AND members.download = deliveries.download
    WHERE deliveries.release = ? ORDER BY deliveries.download, last_member";

/// SQL for whether `download`, a row of `release_downloads`, may have had `member`. One without a record may have had any.
pub(in crate::sql) fn may_have_sent(download: &str, member: &str) -> String {
    format!(
        "(NOT EXISTS (SELECT 1 FROM deliveries
             WHERE deliveries.release = {download}.release AND deliveries.download = {download}.leaf_index)
         OR {member} >= (SELECT first_member FROM delivered_members AS ranges
             WHERE ranges.release = {download}.release AND ranges.download = {download}.leaf_index
                 AND last_member >= {member} ORDER BY last_member LIMIT 1))"
    )
}

/// SQL for whether any of a recipient's downloads of a release may have had `member`.
pub(in crate::sql) fn may_have_received(release: &str, recipient: &str, member: &str) -> String {
    format!(
        "EXISTS (SELECT 1 FROM release_downloads AS own
             WHERE own.release = {release} AND own.recipient = {recipient} AND {})",
        may_have_sent("own", member)
    )
}

pub(super) async fn record(ledger: &SqlLedger, page: &DeliveryPage) -> Result<(), StoreError> {
    let (release, download) = (&page.release.as_bytes()[..], number(page.download.0));
    let mut transaction = ledger.writer.begin().await?;
    let begin = db::query(BEGIN).bind(release).bind(download).bind(i64::from(page.is_last));
    begin.bind(page.is_last.then_some(page.at)).execute(&mut *transaction).await?;
    for (statement, ranges) in [(REMOVE, &page.withdrawn), (ADD, &page.added)] {
        for (first, last) in ranges {
            let query = db::query(statement).bind(release).bind(download);
            let query = query.bind(&first.as_bytes()[..]).bind(&last.as_bytes()[..]);
            query.execute(&mut *transaction).await?;
        }
    }
    requests::follow_download(&mut transaction, page.release, download, page.at).await?;
    Ok(transaction.commit().await?)
}

pub(super) async fn forget_incomplete(ledger: &SqlLedger, at: i64) -> Result<(), StoreError> {
    const MEMBERS: &str = "DELETE FROM delivered_members
        WHERE (release, download) IN (SELECT release, download FROM deliveries WHERE is_complete = 0)";
    const RELEASES: &str =
        "SELECT DISTINCT release FROM deliveries WHERE is_complete = 0 ORDER BY release";
    let mut transaction = ledger.writer.begin().await?;
    let releases: Vec<Vec<u8>> = db::query_scalar(RELEASES).fetch_all(&mut *transaction).await?;
    for statement in [MEMBERS, "DELETE FROM deliveries WHERE is_complete = 0"] {
        db::query(statement).execute(&mut *transaction).await?;
    }
    for release in releases {
        requests::ask_in_all_cases(&mut transaction, submission_of(&release)?, at).await?;
    }
    Ok(transaction.commit().await?)
}

pub(super) async fn of_release(
    ledger: &SqlLedger,
    release: Uuid,
) -> Result<BTreeMap<LeafIndex, Delivery>, StoreError> {
    type Row = (i64, i64, Option<i64>, Option<Vec<u8>>, Option<Vec<u8>>);
    let rows: Vec<Row> =
        db::query_as(ALL).bind(&release.as_bytes()[..]).fetch_all(&ledger.readers).await?;
    let mut deliveries: BTreeMap<LeafIndex, Delivery> = BTreeMap::new();
    for (download, is_complete, ended_at, first, last) in rows {
        let delivery = deliveries.entry(index_of(download)?).or_default();
        delivery.is_complete = is_complete != 0;
        delivery.ended_at = ended_at;
        if let Some((first, last)) = first.zip(last) {
            delivery.ranges.push((submission_of(&first)?, submission_of(&last)?));
        }
    }
    Ok(deliveries)
}
