//! Generates a release's data card, metadata and checksums.

use std::{
    collections::{HashMap, HashSet},
    fs::{self, File},
    io::{self, BufWriter, Write as _},
    path::Path,
};

use attestry_export::{
    card::Card,
    croissant::{Listing, croissant, file_row, with_tasks},
    provenance::provenance,
};
use attestry_proof::{
    cose::statement::MAX_STATEMENT_BYTES,
    format::{Feature, FormatVersion},
    hash::Hash,
    manifest::Manifest,
    release::MemberOpenings,
};
use attestry_verify::release::{
    ATTESTATIONS, CHECKPOINT, EvaluationSet, FILE_LIST, GIT_ATTRIBUTES, GIT_ATTRIBUTES_TEXT,
    MEMBERS, OPENINGS, OpeningsLines, STATEMENTS, StatedFacts, Statements, TASKS, TaskOrder,
    front_matter, is_litter, place_in, read_whole,
};
use uuid::Uuid;

use super::{publish::checksums_of, task_order};
use crate::{directory::remove_all, scan::files::sha256_of};

const README: &str = "README.md";
const CROISSANT: &str = "croissant.json";
const PROVENANCE: &str = "provenance.json";
pub(super) const SUMS: &str = "SHA256SUMS";

/// The documents that [`SUMS`] lists.
pub(super) const LISTED: [&str; 5] = [TASKS, FILE_LIST, README, CROISSANT, PROVENANCE];

/// Writes the documents into a directory that no other process uses. The files on disk must match the manifests.
pub fn write(directory: &Path) -> io::Result<Card> {
    generate(FormatVersion::LATEST, directory, directory, &[])
}

/// `None` unless it is a regular file that can be read.
pub(super) fn hash_of(path: &Path) -> Option<Hash> {
    path.is_file().then(|| sha256_of(path).ok()).flatten()
}

/// Writes the documents of `directory` into `out`, without the checksums of `purged` members.
pub(super) fn generate(
    format: FormatVersion,
    directory: &Path,
    out: &Path,
    purged: &[Uuid],
) -> io::Result<Card> {
    let has = |name: &str| directory.join(name).symlink_metadata().is_ok();
    // A directory that earlier tools wrote stays readable for them.
    let is_plain = !format.supports(Feature::LoaderFiles) && has(README) && !has(FILE_LIST);
    let mut statements = names(&directory.join(STATEMENTS))?;
    statements.sort_unstable();
    let (card, stated, set) = std::thread::scope(|scope| {
        let read = || card_of(directory, &statements);
        let card = std::thread::Builder::new().spawn_scoped(scope, read);
        let (stated, set) = (facts_in(directory), EvaluationSet::open(directory));
        let card = match card {
            Ok(thread) => thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)),
            Err(_) => read(),
        };
        (card, stated, set)
    });
    let (mut card, mut stated) = (card?, stated?);
    let purpose = card.release.as_ref().map(|release| release.purpose);
    card.unavailable = purpose.map(|purpose| set.unavailable(purpose)).unwrap_or_default();
    let partial_sums = out.join(format!("{SUMS}.part"));
    let mut sums = BufWriter::new(recreate(&partial_sums)?);
    let mut openings = OpeningsLines::open(&directory.join(OPENINGS))?;
    let mut tasks = BufWriter::new(recreate(&out.join(TASKS))?);
    let files = (!is_plain).then(|| recreate(&out.join(FILE_LIST)));
    let mut files = files.transpose()?.map(BufWriter::new);
    let (mut line, mut order) = (Vec::new(), TaskOrder::for_format(format));
    let mut listed = HashSet::<Uuid>::new();
    while openings.read(&mut line)? {
        let member = MemberOpenings::parse_line(&line).map_err(io::Error::other)?;
        card.add_files(&member);
        listed.insert(member.submission);
        for manifest in [&member.request, &member.deliverable] {
            for (file, path) in
                manifest.files().iter().zip(paths(directory, member.submission, manifest))
            {
                writeln!(sums, "{}  {path}", file.sha256)?;
            }
        }
        if card.unavailable.binary_search_by_key(&member.submission, |(id, _)| *id).is_ok() {
            continue;
        }
        let row = set.row(&member, &stated.remove(&member.submission).unwrap_or_default());
        // Loaders would take it for a task without a prompt.
        if row.is_damaged() {
            continue;
        }
        for purpose in row.permitted_purposes() {
            *card.permitted.entry(*purpose).or_default() += 1;
        }
        let task = if is_plain { row.to_short_line() } else { row.to_line() };
        order.add(&row, &task);
        tasks.write_all(&task)?;
        files.iter_mut().try_for_each(|files| list_files(directory, &member, files))?;
    }
    // For a suspended or recalled member whose list is lost, these lines are the only record of its files.
    listed.extend(purged);
    for (hash, path) in checksums_of(directory, |id| !listed.contains(&id)).into_values().flatten()
    {
        writeln!(sums, "{hash}  {path}")?;
    }
    tasks.flush()?;
    task_order::apply(order, &out.join(TASKS))?;
    files.iter_mut().try_for_each(BufWriter::flush)?;
    let readme = format!("{}\n{}", front_matter(sha256_of(&out.join(TASKS))?), card.to_markdown());
    recreate(&out.join(README))?.write_all(readme.as_bytes())?;
    recreate(&out.join(PROVENANCE))?.write_all(&provenance(&card).unwrap_or_default())?;
    let place =
        |name: &str| if LISTED.contains(&name) { out.join(name) } else { directory.join(name) };
    let listing = |name: &'static str| {
        let path = place(name);
        io::Result::Ok(Listing {
            name,
            size: fs::metadata(&path)?.len(),
            sha256: sha256_of(&path)?,
        })
    };
    let (members, tasks) = (listing(MEMBERS)?, listing(TASKS)?);
    let (metadata, listings) = if is_plain {
        (croissant(&card, &members), vec![members, tasks])
    } else {
        let listings = [members, tasks, listing(FILE_LIST)?];
        (with_tasks(&card, &listings), listings.into())
    };
    recreate(&out.join(CROISSANT))?.write_all(&metadata.unwrap_or_default())?;
    for Listing { name, sha256, .. } in listings {
        writeln!(sums, "{sha256}  {name}")?;
    }
    let others =
        [ATTESTATIONS, CHECKPOINT, CROISSANT, OPENINGS, PROVENANCE, README].map(String::from);
    for name in
        others.into_iter().chain(statements.iter().map(|name| format!("{STATEMENTS}/{name}")))
    {
        if let Some(hash) = hash_of(&place(&name)) {
            writeln!(sums, "{hash}  {name}")?;
        }
    }
    sums.flush()?;
    fs::rename(partial_sums, out.join(SUMS))?;
    // The consumer may have added rules of their own, such as for Git LFS.
    if !is_plain && !has(GIT_ATTRIBUTES) {
        fs::write(directory.join(GIT_ATTRIBUTES), GIT_ATTRIBUTES_TEXT)?;
    }
    Ok(card)
}

/// What the statements and the attestations tell the data card.
fn card_of(directory: &Path, statements: &[String]) -> io::Result<Card> {
    let mut card = Card::default();
    for name in statements {
        let path = directory.join(STATEMENTS).join(name);
        card.add_statement(&read_whole(&path, MAX_STATEMENT_BYTES).unwrap_or_default());
    }
    for statement in Statements::open(&directory.join(ATTESTATIONS))? {
        card.add_statement(&statement?);
    }
    Ok(card)
}

/// The facts in each member's attestations.
fn facts_in(directory: &Path) -> io::Result<HashMap<Uuid, StatedFacts>> {
    let mut stated: HashMap<Uuid, StatedFacts> = HashMap::new();
    for statement in Statements::open(&directory.join(ATTESTATIONS))? {
        if let Some((submission, facts)) = StatedFacts::facts_in(&statement?) {
            stated.entry(submission).or_default().add(&facts);
        }
    }
    Ok(stated)
}

/// The lines of `files.jsonl` for one member.
fn list_files(
    directory: &Path,
    member: &MemberOpenings,
    list: &mut impl io::Write,
) -> io::Result<()> {
    for side in [&member.request, &member.deliverable] {
        for (file, path) in side.files().iter().zip(paths(directory, member.submission, side)) {
            let row = file_row(&path, member.submission, side.role(), file);
            writeln!(list, "{row}")?;
        }
    }
    Ok(())
}

/// Removes and recreates a file, to avoid writing through a link.
fn recreate(path: &Path) -> io::Result<File> {
    remove_all(path)?;
    File::create_new(path)
}

/// Relative paths of a side's files.
fn paths(directory: &Path, submission: Uuid, side: &Manifest) -> impl Iterator<Item = String> {
    side.files().iter().map(move |file| place_in(directory, submission, side.role(), &file.path))
}

/// Names in a directory, without litter.
pub(super) fn names(directory: &Path) -> io::Result<Vec<String>> {
    let entries = fs::read_dir(directory)?.collect::<io::Result<Vec<_>>>()?;
    let names = entries.iter().map(fs::DirEntry::file_name).filter(|name| !is_litter(name));
    Ok(names.map(|name| name.to_string_lossy().into_owned()).collect())
}
