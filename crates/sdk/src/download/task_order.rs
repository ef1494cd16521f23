//! Applies a [`TaskOrder`] to `tasks.jsonl`.

use std::{
    fs::File,
    io::{self, Read as _, Seek as _, Write as _},
    path::Path,
};

use attestry_verify::release::TaskOrder;

/// Rewrites the file, if any line has to move.
pub(super) fn apply(order: TaskOrder, path: &Path) -> io::Result<()> {
    let examples = order.early_lines();
    if examples.is_empty() {
        return Ok(());
    }
    let mut by_offset = Vec::from_iter(&examples);
    by_offset.sort_unstable();
    let mut file = File::options().read(true).write(true).open(path)?;
    let mut passed = tempfile::tempfile_in(path.parent().unwrap_or(path))?;
    for (offset, line) in by_offset {
        let gap = offset - file.stream_position()?;
        io::copy(&mut (&file).take(gap), &mut passed)?;
        file.seek_relative(line.len() as i64)?;
    }
    file.rewind()?;
    passed.rewind()?;
    examples.iter().try_for_each(|(_, line)| file.write_all(line))?;
    io::copy(&mut passed, &mut file).map(drop)
}
