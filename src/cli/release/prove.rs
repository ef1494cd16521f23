//! `attestry release prove`: show that some files are in a release, and nothing else of it. Needs no service.

use std::{
    fs, io,
    path::{MAIN_SEPARATOR, Path, PathBuf},
    process::ExitCode,
};

use attestry_verify::{
    Arguments as Verification,
    release::{ProofFiles, STATEMENTS, prove},
};

use crate::cli::{
    output::{Failure, Output},
    verify,
};

/// Which files.
#[derive(clap::Args)]
pub struct Arguments {
    /// Directory that `attestry release export` wrote the release to.
    #[arg(value_name = "DIR")]
    directory: PathBuf,
    /// Files in the release, relative to the current directory or as listed in tasks.jsonl.
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// New directory for the proof, outside the release.
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
    /// Trust policy for verifying the proof after it is written.
    #[arg(long, value_name = "FILE")]
    trust: PathBuf,
}

pub fn run(arguments: Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let Arguments { directory, files, out, trust } = arguments;
    let root = directory.canonicalize().map_err(|error| unusable(&directory, &error))?;
    let paths: Vec<PathBuf> = files.iter().map(|file| within(&root, file)).collect();
    let listed = |path: &PathBuf| path.display().to_string().replace(MAIN_SEPARATOR, "/");
    let proof = prove(&root, paths.iter().map(listed).collect())
        .map_err(|fault| unusable(&directory, &fault))?;
    fs::create_dir(&out).map_err(|error| unusable(&out, &error))?;
    let released = paths.iter().map(|path| directory.join(path)).collect();
    let verification = Verification { released, ..Verification::of(vec![out.clone()], trust) };
    let written = write(&proof, &out, &root).map_err(|error| unusable(&out, &error));
    let outcome = written.and_then(|()| verify::report(&verification, false, None, output));
    // Nobody should hand on what does not hold.
    if !outcome.as_ref().is_ok_and(|code| *code == ExitCode::SUCCESS) {
        fs::remove_dir_all(&out).map_err(|error| unusable(&out, &error))?;
    }
    outcome
}

/// The path of a file within the release.
fn within(root: &Path, file: &Path) -> PathBuf {
    // The file itself may be a link that leads out of the release.
    let folder = std::path::absolute(file).ok().and_then(|it| it.parent()?.canonicalize().ok());
    let whole = folder.zip(file.file_name()).map(|(folder, name)| folder.join(name));
    let whole = whole.filter(|it| it.exists()).unwrap_or_default();
    whole.strip_prefix(root).unwrap_or(file).to_owned()
}

pub(in crate::cli) fn write(proof: &ProofFiles, out: &Path, root: &Path) -> io::Result<()> {
    if out.canonicalize()?.starts_with(root) {
        return Err(io::Error::other(
            "a proof inside the release would make the release fail verification",
        ));
    }
    fs::create_dir(out.join(STATEMENTS))?;
    proof.iter().try_for_each(|(name, bytes)| fs::write(out.join(name), bytes))
}

fn unusable(path: &Path, reason: &dyn std::fmt::Display) -> Failure {
    Failure::usage(format!("{}: {reason}", path.display()))
}
