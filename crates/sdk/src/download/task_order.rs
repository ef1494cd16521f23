//! JSON loaders infer each column's type from the start of a file, and fail on a value in a column that has only nulls or
//! empty lists there. So the first row that has such a value moves to the top of `tasks.jsonl`.

use std::{
    fs::File,
    io::{self, Read as _, Seek as _, Write as _},
    path::Path,
};

use attestry_verify::release::{EARLY_LINE_BYTES_MAX, TaskRow};

/// Loaders read at least this much before they infer types.
const SAMPLE_BYTES: u64 = 32 << 10;

#[derive(Default)]
pub(super) struct TaskOrder {
    written: u64,
    typed_columns: u8,
    /// The first line with a value in each column, and its offset.
    examples: Vec<(u64, Vec<u8>)>,
}

impl TaskOrder {
    /// Notes the next line of the file.
    pub(super) fn add(&mut self, row: &TaskRow, line: &[u8]) {
        if row.typed_columns() & !self.typed_columns != 0 && line.len() <= EARLY_LINE_BYTES_MAX {
            self.typed_columns |= row.typed_columns();
            self.examples.push((self.written, line.to_vec()));
        }
        self.written += line.len() as u64;
    }

    /// Rewrites the file, if an example comes too late.
    pub(super) fn apply(self, path: &Path) -> io::Result<()> {
        if self.examples.last().is_none_or(|(offset, _)| *offset < SAMPLE_BYTES) {
            return Ok(());
        }
        let mut file = File::options().read(true).write(true).open(path)?;
        let mut passed = tempfile::tempfile_in(path.parent().unwrap_or(path))?;
        for (offset, line) in &self.examples {
            let gap = offset - file.stream_position()?;
            io::copy(&mut (&file).take(gap), &mut passed)?;
            file.seek_relative(line.len() as i64)?;
        }
        file.rewind()?;
        passed.rewind()?;
        self.examples.iter().try_for_each(|(_, line)| file.write_all(line))?;
        io::copy(&mut passed, &mut file).map(drop)
    }
}
