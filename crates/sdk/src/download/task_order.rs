//! JSON loaders infer each column's type from the start of a file, and fail on a value in a column that has only nulls or
//! empty lists there. So the shortest row that has such a value moves to the top of `tasks.jsonl`.

use std::{
    fs::File,
    io::{self, Read as _, Seek as _, Write as _},
    path::Path,
};

use attestry_verify::release::{EARLY_LINE_BYTES_MAX, SAMPLE_BYTES, TaskRow};

#[derive(Default)]
pub(super) struct TaskOrder {
    written: u64,
    /// Whether a column's first value is beyond the sample.
    is_late: bool,
    /// For each column, the shortest line with a value, and its offset.
    examples: [Option<(u64, Vec<u8>)>; u8::BITS as usize],
}

impl TaskOrder {
    /// Notes the next line of the file.
    pub(super) fn add(&mut self, row: &TaskRow, line: &[u8]) {
        let typed = row.typed_columns();
        for (column, example) in self.examples.iter_mut().enumerate() {
            let shortest = example.as_ref().map_or(EARLY_LINE_BYTES_MAX, |it| it.1.len());
            if (typed >> column) & 1 == 1 && line.len() < shortest {
                self.is_late |= example.is_none() && self.written >= SAMPLE_BYTES;
                *example = Some((self.written, line.to_vec()));
            }
        }
        self.written += line.len() as u64;
    }

    /// Rewrites the file, if an example comes too late.
    pub(super) fn apply(self, path: &Path) -> io::Result<()> {
        if !self.is_late {
            return Ok(());
        }
        let mut examples = Vec::from_iter(self.examples.into_iter().flatten());
        examples.sort_unstable();
        examples.dedup();
        let mut file = File::options().read(true).write(true).open(path)?;
        let mut passed = tempfile::tempfile_in(path.parent().unwrap_or(path))?;
        for (offset, line) in &examples {
            let gap = offset - file.stream_position()?;
            io::copy(&mut (&file).take(gap), &mut passed)?;
            file.seek_relative(line.len() as i64)?;
        }
        file.rewind()?;
        passed.rewind()?;
        examples.sort_by_key(|(_, line)| line.len());
        examples.iter().try_for_each(|(_, line)| file.write_all(line))?;
        io::copy(&mut passed, &mut file).map(drop)
    }
}
