//! Tells from a path whether it is part of a repository.

/// The folder of the repository that a path belongs to: `a/.git` for `a/.git/HEAD`, `b.git` for the
/// bare `b.git/HEAD`. The path inside it is what follows, without the slash.
pub fn repository_of(path: &str) -> Option<&str> {
    let mut start = 0;
    for part in path.split('/') {
        let end = start + part.len();
        let inner = path.get(end + 1..)?;
        let is_bare = part.len() > 4 && part.ends_with(".git") && is_inside(inner);
        if part == ".git" || is_bare {
            return path.get(..end);
        }
        start = end + 1;
    }
    None
}

/// Whether a path below a folder is one that a bare repository has.
fn is_inside(path: &str) -> bool {
    let first = path.split('/').next().unwrap_or(path);
    matches!(
        first,
        "HEAD"
            | "ORIG_HEAD"
            | "FETCH_HEAD"
            | "config"
            | "description"
            | "hooks"
            | "info"
            | "index"
            | "logs"
            | "objects"
            | "packed-refs"
            | "refs"
            | "shallow"
            | "lfs"
            | "modules"
            | "worktrees"
    )
}
