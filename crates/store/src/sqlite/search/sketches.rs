//! The similarity sketches of files.

use uuid::Uuid;

use super::{Number, SearchTerms, id_in, texts::array};
use crate::{
    db::{self, Connection, Row},
    ledger::StoreError,
    legal::search::{FileSketch, INDEXED_MARKS, POSITION_BITS},
    sql::append::upsert_rows,
};

/// The first files with each mark, read without walking past them.
const WITH_MARKS: &str = "SELECT id, file, body FROM sketches CROSS JOIN submissions USING (number)
    WHERE sketch IN (
        SELECT sketch FROM json_each(?1) AS sought CROSS JOIN marks ON mark = sought.value AND sketch <= coalesce(
            (SELECT sketch FROM marks WHERE mark = sought.value ORDER BY sketch LIMIT 1 OFFSET ?2 - 1),
            9223372036854775807
        )
    )";

fn marks_in(body: &[u8]) -> Vec<u64> {
    body.as_chunks().0.iter().copied().map(u64::from_be_bytes).collect()
}

fn indexed(marks: &[u64]) -> impl Iterator<Item = i64> {
    marks.iter().take(INDEXED_MARKS).map(|mark| (mark >> POSITION_BITS).cast_signed())
}

/// The sketch in the second and third column.
fn sketch_in(row: &Row) -> Result<FileSketch, StoreError> {
    let file = row.try_get::<i64, _>(1)?.cast_unsigned();
    Ok(FileSketch { file, marks: marks_in(row.try_get(2)?) })
}

/// Deletes the sketches of these submissions.
pub(super) async fn delete(
    connection: &mut Connection,
    numbers: &[Number],
) -> Result<(), StoreError> {
    const SKETCHES: &str = "DELETE FROM sketches WHERE number IN (SELECT value FROM json_each(?))
        RETURNING sketch, body";
    const MARKS: &str = "DELETE FROM marks WHERE (mark, sketch) IN (SELECT CAST(key AS INTEGER), value FROM json_each(?))";
    let mut marks = Vec::new();
    for some in numbers.chunks(256) {
        let query = db::query(SKETCHES).bind(array(some.iter().map(|number| number.0)));
        for row in query.fetch_all(&mut *connection).await? {
            let sketch: i64 = row.try_get(0)?;
            marks.extend(indexed(&marks_in(row.try_get(1)?)).map(|mark| (mark, sketch)));
        }
    }
    // In the order of the table, so that each of its pages is written once.
    marks.sort_unstable();
    for some in marks.chunks(2048) {
        let pairs =
            Vec::from_iter(some.iter().map(|(mark, sketch)| format!("\"{mark}\":{sketch}")));
        db::query(MARKS).bind(format!("{{{}}}", pairs.join(","))).execute(&mut *connection).await?;
    }
    Ok(())
}

/// Adds sketches of submissions that have none.
pub(super) async fn insert(
    connection: &mut Connection,
    sketches: &[(Number, &FileSketch)],
) -> Result<(), StoreError> {
    const SKETCH: &str =
        "INSERT INTO sketches (number, file, body) VALUES (?, ?, ?) RETURNING sketch";
    const MARKS: (&str, &str) =
        ("INSERT INTO marks (mark, sketch) VALUES ", " ON CONFLICT DO NOTHING");
    let mut rows: Vec<(i64, i64)> = Vec::new();
    for (number, FileSketch { file, marks }) in sketches {
        let body: Vec<u8> = marks.iter().flat_map(|mark| mark.to_be_bytes()).collect();
        let query = db::query(SKETCH).bind(number.0).bind(file.cast_signed()).bind(body);
        for row in query.fetch_all(&mut *connection).await? {
            let sketch: i64 = row.try_get(0)?;
            rows.extend(indexed(marks).map(|mark| (mark, sketch)));
        }
    }
    rows.sort_unstable();
    upsert_rows(connection, MARKS, 2, &rows, |query, row| query.bind(row.0).bind(row.1)).await
}

impl SearchTerms {
    pub(super) async fn read_sketches_of(
        &self,
        submission: Uuid,
        files: &[u64],
    ) -> Result<Vec<FileSketch>, StoreError> {
        const SQL: &str =
            "SELECT id, file, body FROM submissions CROSS JOIN sketches USING (number)
            WHERE id = ? AND file IN (SELECT value FROM json_each(?))";
        let files = array(files.iter().map(|file| file.cast_signed()));
        let query = db::query(SQL).bind(submission.as_bytes().as_slice()).bind(files);
        query.fetch_all(&self.readers).await?.iter().map(sketch_in).collect()
    }

    pub(super) async fn read_sketches_with(
        &self,
        hashes: &[u64],
        limit: u32,
    ) -> Result<Vec<(Uuid, FileSketch)>, StoreError> {
        let hashes = array(hashes.iter().map(|hash| hash.cast_signed()));
        let rows = db::query(WITH_MARKS).bind(hashes).bind(limit).fetch_all(&self.readers).await?;
        rows.iter().map(|row| Ok((id_in(row)?, sketch_in(row)?))).collect()
    }
}
