//! JSON loaders infer each column's type from the start of a file, and fail on a value in a column that has only nulls or
//! empty lists there. So the shortest row that has such a value moves to the top of `tasks.jsonl`.

use attestry_proof::format::{Feature, FormatVersion};

use super::evaluation::TaskRow;
use super::tasks::{EARLY_LINE_BYTES_MAX, SAMPLE_BYTES};

/// Finds the rows that move.
#[derive(Debug, Default)]
pub struct TaskOrder {
    /// Whether the format version lets no row move.
    is_fixed: bool,
    written: u64,
    /// Whether a column's first value is beyond the sample.
    is_late: bool,
    /// For each column, the shortest line with a value, and its offset.
    examples: [Option<(u64, Vec<u8>)>; u8::BITS as usize],
}

impl TaskOrder {
    /// The order for the verifiers of a format version.
    #[must_use]
    pub fn for_format(format: FormatVersion) -> Self {
        Self { is_fixed: !format.supports(Feature::TaskOrder), ..Self::default() }
    }

    /// Notes the next line of the file.
    pub fn add(&mut self, row: &TaskRow, line: &[u8]) {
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

    /// The lines that move to the top, in their new order, each with its old offset.
    #[must_use]
    pub fn early_lines(self) -> Vec<(u64, Vec<u8>)> {
        if self.is_fixed || !self.is_late {
            return Vec::new();
        }
        let mut examples = Vec::from_iter(self.examples.into_iter().flatten());
        examples.sort_unstable_by_key(|(offset, line)| (line.len(), *offset));
        examples.dedup();
        examples
    }
}
