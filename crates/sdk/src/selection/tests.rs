use std::{fs, process::Command};

use super::*;

fn write(root: &Path, files: &[(&str, &str)]) {
    for (name, content) in files {
        let path = root.join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, content).unwrap();
    }
}

fn git(folder: &Path, arguments: &[&str]) -> String {
    let mut command = Command::new("git");
    let settings =
        ["-c", "core.excludesFile=", "-c", "user.name=A", "-c", "user.email=a@example.com"];
    let done = command.current_dir(folder).args(settings).args(arguments).output().unwrap();
    assert!(done.status.success(), "{done:?}");
    String::from_utf8(done.stdout).unwrap()
}

/// Names from inside the folder, without git's own files.
fn selected(selection: &Selection, folder: &Path) -> (BTreeSet<String>, LeftOut) {
    let mut left_out = LeftOut::default();
    let found = selection.walk(&[folder.to_owned()], None, &mut left_out).unwrap();
    let top = folder.canonicalize().unwrap();
    let names = found.iter().map(|entry| name_of(&top, &entry.path));
    (names.filter(|name| !name.split('/').any(|part| part == ".git")).collect(), left_out)
}

fn listed_by_git(folder: &Path) -> BTreeSet<String> {
    let listed = git(folder, &["ls-files", "-z", "--cached", "--others", "--exclude-standard"]);
    listed.split_terminator('\0').map(str::to_owned).collect()
}

fn repository(root: &Path) -> PathBuf {
    let folder = root.join("repo");
    let rules = "\u{feff}node_modules/\r\n# notes\r\n*.log  \r\n!keep.log\r\n/build\r\ndoc/**/*.tmp\r\n\
        !build/back.txt\r\n\\#hash\r\nspace\\ \r\n[ab].o\r\n";
    write(&folder, &[(".gitignore", rules), ("src/.gitignore", "!debug.log\n/made.rs\n")]);
    let names = "node_modules/a/index.js src/node_modules run.log keep.log src/debug.log src/other.log src/made.rs \
        src/deep/made.rs build/out.bin build/back.txt build/tracked.txt src/build/kept.rs doc/a/b/c.tmp c.tmp \
        tracked.log private.txt #hash a.o c.o notes";
    for name in names.split(' ').chain(["space "]) {
        write(&folder, &[(name, "text\n")]);
    }
    git(&folder, &["init", "--quiet"]);
    write(&folder, &[(".git/info/exclude", "private.txt\n")]);
    git(&folder, &["add", "--force", "tracked.log", "build/tracked.txt"]);
    folder
}

#[test]
fn a_repository_gives_the_files_that_git_lists() {
    let root = tempfile::tempdir().unwrap();
    let folder = repository(root.path());
    let (names, left_out) = selected(&Selection::default(), &folder);
    assert_eq!(names, listed_by_git(&folder));
    assert!(names.contains("build/tracked.txt") && !names.contains("private.txt"), "{names:?}");
    assert!(left_out.names[&Reason::Ignored].contains("repo/node_modules/"), "{left_out:?}");
    let inner = folder.join("src");
    assert_eq!(selected(&Selection::default(), &inner).0, listed_by_git(&inner));
    for form in [["update-index", "--index-version=4"], ["update-index", "--split-index"]] {
        git(&folder, &form);
        assert_eq!(selected(&Selection::default(), &folder).0, names, "{form:?}");
    }
    git(&folder, &["commit", "--quiet", "--message", "first"]);
    git(&folder, &["worktree", "add", "--quiet", "../linked"]);
    let linked = root.path().join("linked");
    write(&linked, &[("private.txt", ""), (".gitignore", "*.log\n"), ("new.log", "")]);
    assert_eq!(selected(&Selection::default(), &linked).0, listed_by_git(&linked));
}

#[test]
fn ignored_files_are_included_on_request() {
    let root = tempfile::tempdir().unwrap();
    let folder = repository(root.path());
    assert!(selected(&Selection::with_ignored(), &folder).0.contains("node_modules/a/index.js"));
    assert!(selected(&Selection::default(), &folder.join("build")).0.contains("out.bin"));
    assert_eq!(selected(&Selection::default(), &folder.join("run.log")).0.len(), 1);
    // Without a repository a `.gitignore` is a file like any other.
    fs::remove_dir_all(folder.join(".git")).unwrap();
    assert!(selected(&Selection::default(), &folder).0.contains("run.log"));
}

#[test]
fn exclude_takes_patterns_and_paths() {
    let root = tempfile::tempdir().unwrap();
    let folder = root.path().join("work");
    write(&folder, &[("a.txt", ""), ("data/b.csv", ""), ("data/c.txt", "")]);
    let absolute = folder.join("data/b.csv");
    for given in [
        "*.csv",
        "b.csv",
        "data/b.csv",
        "work/data/b.csv",
        "./data/b.*",
        absolute.to_str().unwrap(),
    ] {
        let selection = Selection { exclude: vec![given.to_owned()], include_ignored: false };
        let (names, left_out) = selected(&selection, &folder);
        assert_eq!(Vec::from_iter(names), ["a.txt", "data/c.txt"], "{given}");
        assert!(left_out.used.contains(given));
    }
    let all = Selection { exclude: vec!["data/".into(), "*.txt".into()], include_ignored: false };
    let refused = all.walk(&[folder], None, &mut LeftOut::default()).unwrap_err().to_string();
    assert!(
        refused.contains("no files") && refused.contains("work/a.txt, work/data/"),
        "{refused}"
    );
}

#[test]
fn patterns_match_as_in_git() {
    for (pattern, matching, other) in [
        ("*.py[cod]", "a/b.pyc", "b.pyx"),
        ("[!a-c]?.o", "d1.o", "b1.o"),
        ("a/*", "a/b", "a/b/c"),
        ("a/**", "a/b/c", "a"),
        ("a/**/b", "a/b", "a/xb"),
        ("**/b/c", "x/y/b/c", "xb/c"),
        ("/a", "a", "b/a"),
        ("a*b*c", "x/abbc", "ab/c"),
        ("\\*", "*", "a"),
    ] {
        let parsed = Pattern::parse(pattern).unwrap();
        assert!(parsed.matches(matching, false, false), "{pattern}");
        assert!(!parsed.matches(other, false, false), "{pattern}");
    }
    let upper = Pattern::parse("*.LOG").unwrap();
    assert!(upper.matches("a.log", false, true) && !upper.matches("a.log", false, false));
    for malformed in ["[a", "a\\", "", "!"] {
        let parsed = Pattern::parse(malformed);
        assert!(!parsed.is_some_and(|it| it.matches("a", false, false)), "{malformed}");
    }
}
