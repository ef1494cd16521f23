//! What people and other programs read beside the evidence: data card and checksums.

use std::{
    fs::{self, File},
    io::{self, BufRead as _, BufReader, BufWriter, Write as _},
    path::Path,
};

use attestry_export::{
    card::Card,
    croissant::{Listing, croissant},
    provenance::provenance,
};
use attestry_proof::{
    cose::statement::MAX_STATEMENT_BYTES, hash::Hash, manifest::Manifest, release::MemberOpenings,
};
use attestry_verify::{
    digest::ContentHasher,
    release::{
        ATTESTATIONS, CHECKPOINT, MEMBERS, OPENINGS, OpeningsLines, STATEMENTS, SUBMISSIONS,
        Statements, TASKS, Task, read_whole,
    },
};
use uuid::Uuid;

const README: &str = "README.md";
const CROISSANT: &str = "croissant.json";
const PROVENANCE: &str = "provenance.json";
const SUMS: &str = "SHA256SUMS";

/// Writes the documents of a directory whose files are those of its lists.
pub(in crate::cli) fn write(directory: &Path) -> io::Result<Card> {
    let mut card = Card::default();
    let mut statements = names(&directory.join(STATEMENTS))?;
    statements.sort_unstable();
    for name in &statements {
        card.add_statement(&read_whole(
            &directory.join(STATEMENTS).join(name),
            MAX_STATEMENT_BYTES,
        )?);
    }
    for statement in Statements::open(&directory.join(ATTESTATIONS))? {
        card.add_statement(&statement?);
    }
    let mut sums = BufWriter::new(fresh(&directory.join(SUMS))?);
    let mut openings = OpeningsLines::open(&directory.join(OPENINGS))?;
    let mut tasks = BufWriter::new(fresh(&directory.join(TASKS))?);
    let mut line = Vec::new();
    while openings.read(&mut line)? {
        let member = MemberOpenings::parse_line(&line).map_err(io::Error::other)?;
        card.add_files(&member);
        for manifest in [&member.request, &member.deliverable] {
            for (file, path) in manifest.files().iter().zip(paths(member.submission, manifest)) {
                writeln!(sums, "{}  {path}", file.sha256)?;
            }
        }
        tasks.write_all(&Task::new(&member, card.effort_of(member.submission)).to_line())?;
    }
    tasks.flush()?;
    fresh(&directory.join(README))?.write_all(card.to_markdown().as_bytes())?;
    fresh(&directory.join(PROVENANCE))?.write_all(&provenance(&card).unwrap_or_default())?;
    for name in [ATTESTATIONS, CHECKPOINT, MEMBERS, OPENINGS, PROVENANCE, README, TASKS] {
        let path = directory.join(name);
        let sha256 = sha256_of(&path)?;
        writeln!(sums, "{sha256}  {name}")?;
        if name == MEMBERS {
            let size = fs::metadata(&path)?.len();
            let metadata = croissant(&card, &Listing { name, size, sha256 }).unwrap_or_default();
            fresh(&directory.join(CROISSANT))?.write_all(&metadata)?;
            writeln!(sums, "{}  {CROISSANT}", Hash::of(&metadata))?;
        }
    }
    for name in statements {
        let path = directory.join(STATEMENTS).join(&name);
        writeln!(sums, "{}  {STATEMENTS}/{name}", sha256_of(&path)?)?;
    }
    sums.flush()?;
    Ok(card)
}

/// A new file in the place of the one before: a link there, which may lead anywhere, is not written through.
fn fresh(path: &Path) -> io::Result<File> {
    match fs::remove_file(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => File::create_new(path),
    }
}

/// Where files of a submission are.
fn paths(submission: Uuid, manifest: &Manifest) -> impl Iterator<Item = String> {
    let side = format!("{SUBMISSIONS}/{submission}/{}", manifest.role().as_str());
    manifest.files().iter().map(move |file| format!("{side}/{}", file.path))
}

fn names(directory: &Path) -> io::Result<Vec<String>> {
    let entries = fs::read_dir(directory)?;
    entries.map(|entry| Ok(entry?.file_name().to_string_lossy().into_owned())).collect()
}

/// SHA-256 of a file of any length.
pub(in crate::cli) fn sha256_of(path: &Path) -> io::Result<Hash> {
    let mut hasher = ContentHasher::default();
    let mut file = BufReader::with_capacity(1 << 20, File::open(path)?);
    loop {
        let bytes = file.fill_buf()?;
        if bytes.is_empty() {
            return Ok(hasher.finish());
        }
        hasher.update(bytes);
        let length = bytes.len();
        file.consume(length);
    }
}
