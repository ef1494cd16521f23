//! The statements attached to a PDF that the service wrote. It stores them uncompressed, so no PDF parser is needed.

use attestry_proof::cose::statement::split_statements;

/// How a PDF begins.
pub(super) const MAGIC: &[u8] = b"%PDF-";
/// Most bytes read.
pub(super) const BYTES_MAX: u64 = 64 << 20;
/// Most statements in an attachment.
const STATEMENTS_MAX: usize = 20_000;
/// The start of a stream, and the first two bytes of a tagged `COSE_Sign1` message.
const START: &[u8] = b"stream\n\xd2\x84";
const END: &[u8] = b"\nendstream";

/// The statements; `None` if there is no such attachment.
pub(super) fn attached_statements(pdf: &[u8]) -> Option<Vec<Vec<u8>>> {
    let find = |bytes: &[u8], what: &[u8]| bytes.windows(what.len()).position(|it| it == what);
    let stream = &pdf[find(pdf, START)? + START.len() - 2..];
    let stream = &stream[..find(stream, END)?];
    // A damaged sequence is judged as one statement, which fails.
    let statements = split_statements(stream, STATEMENTS_MAX).unwrap_or_else(|_| vec![stream]);
    Some(statements.into_iter().map(Vec::from).collect())
}
