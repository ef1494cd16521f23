//! Gets from the service what a purge needs to know of a release whose own statement or list of members is damaged.

use std::{
    fs::{self, File},
    io::{self, BufRead as _, BufReader, Read as _},
    path::Path,
};

use attestry_client::{Client, failure::Failure};
use attestry_platform::keys::file::create_private_directory;
use attestry_proof::{
    cose::SignedStatement, payload::release::Release, release::Member, size::LeafIndex,
};
use attestry_verify::release::STATEMENTS;

use crate::{
    directory::{
        Writer,
        identity::{RELEASE_SUFFIX, Stated, fetch_members, install_members},
    },
    download::evidence::write_statement,
};

/// The most bytes of `SHA256SUMS` in which the statement's name is looked for.
const SUMS_BYTES_MAX: u64 = 1 << 30;

/// A logged statement with its public payload and its receipt.
async fn public_statement(client: &Client, index: LeafIndex) -> Result<Vec<u8>, Failure> {
    Ok(public_statements(client, &[index]).await?.concat())
}

/// The same for many positions, in few requests.
pub(crate) async fn public_statements(
    client: &Client,
    indices: &[LeafIndex],
) -> Result<Vec<Vec<u8>>, Failure> {
    let mut statements = client.transparent_statements(indices).await?;
    for (index, bytes) in indices.iter().zip(&mut statements) {
        let malformed = || {
            Failure::refused(format!("the service sent a malformed statement for entry {index}"))
        };
        let (statement, mut attachments) =
            SignedStatement::parse(bytes).map_err(|_| malformed())?;
        if attachments.payload.is_none() {
            attachments.payload = Some(client.public_payload(statement.payload_digest()).await?);
            *bytes = attachments.encode(&statement).map_err(|_| malformed())?;
        }
    }
    Ok(statements)
}

/// A release statement that the service sent, because the directory's own is missing or damaged.
pub(super) struct Recovered {
    index: LeafIndex,
    bytes: Vec<u8>,
}

impl Recovered {
    pub(super) fn stated(&self) -> Option<Stated> {
        Stated::parse(&self.bytes)
    }

    /// Puts it in place. The documents need the release's purpose to leave out the members that must not be used.
    pub(super) fn write(&self, writer: &Writer) -> io::Result<()> {
        writer.begin()?;
        create_private_directory(&writer.directory().join(STATEMENTS))?;
        write_statement(writer, &format!("{:08}{RELEASE_SUFFIX}", self.index.0), &self.bytes)
    }
}

/// The release statement at the log index that is in its file's name.
pub(super) async fn release_statement(client: &Client, directory: &Path) -> Option<Recovered> {
    let index_in =
        |name: &str| name.strip_suffix(RELEASE_SUFFIX)?.rsplit('/').next()?.parse::<u64>().ok();
    let entries = fs::read_dir(directory.join(STATEMENTS)).into_iter().flatten().flatten();
    let named =
        entries.filter_map(|it| it.file_name().into_string().ok()).find_map(|it| index_in(&it));
    let summed = || {
        let sums = Some(directory.join("SHA256SUMS")).filter(|it| it.is_file())?;
        let sums = BufReader::new(File::open(sums).ok()?.take(SUMS_BYTES_MAX));
        let mut lines = sums.lines().map_while(Result::ok);
        lines.find_map(|line| index_in(line.split_once("  statements/")?.1))
    };
    let index = LeafIndex(named.or_else(summed)?);
    Some(Recovered { index, bytes: public_statement(client, index).await.ok()? })
}

/// Replaces the list of members with the service's, if the service still gives it.
pub(super) async fn members(
    client: &Client,
    release: &Release,
    writer: &Writer,
) -> Option<Vec<Member>> {
    let info = client.release(release.program.as_str(), release.version.as_str()).await.ok()?;
    if info.commitment != release.commitment.0.to_hex() {
        return None;
    }
    writer.begin().ok()?;
    fetch_members(client, &info, writer).await.ok()?;
    install_members(writer, true).ok()
}
