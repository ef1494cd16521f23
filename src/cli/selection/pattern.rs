//! One pattern of gitignore(5). Like git, it matches bytes.

/// A pattern, parsed.
#[derive(Debug)]
pub(super) struct Pattern {
    /// Whether it began with `!`.
    pub(super) is_negative: bool,
    is_for_folders: bool,
    pieces: Vec<Piece>,
}

#[derive(Debug)]
enum Piece {
    /// One byte that is within these ranges, or is not.
    Byte { ranges: Vec<(u8, u8)>, is_negated: bool },
    /// `*`: any text within one name.
    Name,
    /// `**/`: any number of folders.
    Folders,
    /// `**` at the end: any text.
    Rest,
}

impl Pattern {
    /// `None` for a malformed pattern, which matches nothing.
    pub(super) fn parse(text: &str) -> Option<Self> {
        let (is_negative, text) = text.strip_prefix('!').map_or((false, text), |rest| (true, rest));
        let (is_for_folders, text) =
            text.strip_suffix('/').map_or((false, text), |rest| (true, rest));
        let mut pieces = Vec::from_iter((!text.contains('/')).then_some(Piece::Folders));
        let (mut rest, mut begins_name) = (text.strip_prefix('/').unwrap_or(text).as_bytes(), true);
        while !rest.is_empty() {
            let (piece, after) = match rest {
                [b'*', b'*', b'/', after @ ..] if begins_name => (Piece::Folders, after),
                [b'*', b'*'] if begins_name => (Piece::Rest, &[][..]),
                [b'*', after @ ..] => (Piece::Name, after),
                [b'?', after @ ..] => (Piece::Byte { ranges: Vec::new(), is_negated: true }, after),
                [b'[', after @ ..] => class(after)?,
                _ => {
                    let (byte, after) = literal(rest)?;
                    (Piece::Byte { ranges: vec![(byte, byte)], is_negated: false }, after)
                }
            };
            begins_name = rest[rest.len() - after.len() - 1] == b'/';
            pieces.push(piece);
            rest = after;
        }
        (!text.is_empty()).then_some(Self { is_negative, is_for_folders, pieces })
    }

    /// Whether it matches a relative path with `/` between its names.
    pub(super) fn matches(&self, path: &str, is_folder: bool, ignores_case: bool) -> bool {
        let path = path.as_bytes();
        // The lengths of the beginnings of the path that the pieces so far match, in ascending order.
        let mut ends = vec![0];
        for piece in &self.pieces {
            let Some(&first) = ends.first() else { return false };
            let was_end = |end: usize| ends.binary_search(&end).is_ok();
            let mut is_in_name = false;
            let is_end = |&end: &usize| match piece {
                Piece::Byte { ranges, is_negated } => {
                    let Some(at) = end.checked_sub(1).filter(|at| was_end(*at)) else {
                        return false;
                    };
                    let byte = path[at];
                    let cases = [byte, byte.to_ascii_lowercase(), byte.to_ascii_uppercase()];
                    let mut cases = cases.iter().take(if ignores_case { 3 } else { 1 });
                    let is_within =
                        cases.any(|it| ranges.iter().any(|(low, high)| (low..=high).contains(&it)));
                    is_within != *is_negated && (byte != b'/' || ranges[..] == [(b'/', b'/')])
                }
                Piece::Name => {
                    is_in_name = was_end(end) || is_in_name && path[end - 1] != b'/';
                    is_in_name
                }
                Piece::Folders => was_end(end) || path[end - 1] == b'/',
                Piece::Rest => true,
            };
            ends = (first..=path.len()).filter(is_end).collect();
        }
        ends.last() == Some(&path.len()) && (is_folder || !self.is_for_folders)
    }
}

/// One byte, which a backslash may escape, and what follows it.
fn literal(text: &[u8]) -> Option<(u8, &[u8])> {
    let (byte, rest) = text.strip_prefix(b"\\").unwrap_or(text).split_first()?;
    Some((*byte, rest))
}

/// What stands between `[` and `]`, and what follows it.
fn class(text: &[u8]) -> Option<(Piece, &[u8])> {
    let is_negated = matches!(text.first(), Some(b'!' | b'^'));
    let (mut ranges, mut rest) = (Vec::new(), &text[usize::from(is_negated)..]);
    while ranges.is_empty() || !rest.starts_with(b"]") {
        let (low, after) = literal(rest)?;
        let (high, after) = match after {
            [b'-', next, ..] if *next != b']' => literal(&after[1..])?,
            _ => (low, after),
        };
        ranges.push((low, high));
        rest = after;
    }
    Some((Piece::Byte { ranges, is_negated }, &rest[1..]))
}
