//! One request for a release's archive, with a key or through a link.

use std::{
    collections::BTreeSet,
    io,
    sync::{Arc, atomic::AtomicU64},
};

use attestry_api::releases::{AGAIN_MAX, ReleaseInfo, links::DOWNLOADS};
use attestry_client::{
    Client,
    failure::Failure,
    releases::{broke_off, path},
};
use attestry_proof::release::Member;
use attestry_verify::release::MEMBERS;
use bytes::{Buf as _, Bytes};
use reqwest::Response;
use tokio::runtime::Handle;
use uuid::Uuid;

use super::{
    fresh::Fresh,
    resume::{PartialMember, partial_member},
    unpack::{Unpacker, Wanted},
};
use crate::{
    Error, Meter, Progress, Stage,
    directory::{
        WORK, Writer,
        identity::{
            OTHER_RELEASE, PARTIAL_MEMBERS, fetch_members, install_members, read_members,
            release_statements,
        },
        lists::{Lists, join_unpacked},
        remove_all,
    },
};

/// The kind of error with which the connection ends early.
const CUT: io::ErrorKind = io::ErrorKind::ConnectionAborted;

/// How a release is asked for.
pub(super) enum Access<'a> {
    Key(&'a ReleaseInfo),
    /// The secret of a link.
    Link(&'a str),
}

pub(super) struct Transfer<'a> {
    pub(super) client: &'a Client,
    pub(super) access: Access<'a>,
    pub(super) progress: &'a Progress,
    pub(super) files_received: Arc<AtomicU64>,
}

impl Transfer<'_> {
    /// Downloads the statuses, and the members after the last complete one. Returns the reinstated members that are absent.
    pub(super) async fn update(
        &self,
        writer: &Arc<Writer>,
        fresh: Option<&Fresh>,
    ) -> Result<BTreeSet<Uuid>, Error> {
        let unusable = |error: io::Error| writer.unusable(&error);
        let requested = self.progress.cancellable(async {
            let members = self.members(writer).await?;
            let wanted = match fresh {
                Some(fresh) => Wanted { after: Some(fresh.last_member), ..Wanted::default() },
                None => salvage(writer, members.as_deref()).map_err(unusable)?,
            };
            Ok((self.request(&wanted).await?, wanted))
        });
        // A refusal leaves no mark on an intact release.
        let (response, wanted) = requested.await.inspect_err(|_| drop(writer.leave_as_found()))?;
        let mut received = self.unpack(response, writer, wanted).await?;
        // The service cuts the transfer at a damaged file, and leaves that member out of the next.
        let mut last_cut = None;
        while received.as_ref().is_err_and(|error| error.kind() == CUT) && fresh.is_none() {
            let members = read_members(&writer.directory().join(MEMBERS)).map(|(it, _)| it);
            let wanted = salvage(writer, members.as_deref()).map_err(unusable)?;
            if last_cut.replace(wanted.after) == Some(wanted.after) {
                break;
            }
            let Ok(response) = self.progress.cancellable(self.request(&wanted)).await else {
                break;
            };
            received = self.unpack(response, writer, wanted).await?;
        }
        self.progress.check()?;
        let absent = outcome(received, writer)?;
        remove_all(&writer.directory().join(PARTIAL_MEMBERS)).map_err(unusable)?;
        Ok(absent)
    }

    /// Downloads these members again, as far as they may still be used. Returns the same as [`Self::update`].
    pub(super) async fn fetch_again(
        &self,
        writer: &Arc<Writer>,
        members: &BTreeSet<Uuid>,
    ) -> Result<BTreeSet<Uuid>, Error> {
        let mut absent = BTreeSet::new();
        for again in Vec::from_iter(members.iter().copied()).chunks(AGAIN_MAX) {
            let wanted =
                Wanted { after: Some(Uuid::max()), again: again.to_vec(), ..Wanted::default() };
            let response = self.progress.cancellable(self.request(&wanted)).await?;
            absent = self.receive(response, writer, wanted).await?;
        }
        let merge = || {
            let directory = writer.directory();
            let members = read_members(&directory.join(MEMBERS)).map(|(members, _)| members);
            let newer = Lists::read(&directory.join(WORK), members.as_deref())?;
            Lists::read(directory, members.as_deref())?.write(writer, Some(&newer))
        };
        merge().map_err(|error| writer.unusable(&error))?;
        Ok(absent)
    }

    /// The members of the release, whose list is downloaded unless it is intact. `None` for a link into an empty
    /// directory, whose archive brings the list.
    async fn members(&self, writer: &Arc<Writer>) -> Result<Option<Vec<Member>>, Error> {
        let list = writer.directory().join(MEMBERS);
        let (stated, listed) = (release_statements(writer.directory()), read_members(&list));
        match &self.access {
            Access::Key(release) => {
                let is_same = stated.iter().any(|it| it.release.release.0 == release.id);
                if !is_same && !stated.is_empty() {
                    return Err(writer.unusable(&OTHER_RELEASE).into());
                }
                if let Some((members, _)) =
                    listed.filter(|(_, found)| found.to_hex() == release.commitment)
                {
                    return Ok(Some(members));
                }
                fetch_members(self.client, release, writer).await?;
                Ok(Some(install_members(writer, is_same).map_err(|error| writer.unusable(&error))?))
            }
            Access::Link(_) => {
                let is_stated = |found| stated.iter().any(|it| it.release.commitment.0 == found);
                if let Some((members, _)) = listed.filter(|(_, found)| is_stated(*found)) {
                    return Ok(Some(members));
                }
                if !crate::directory::identity::is_release(writer.directory()) {
                    return Ok(None);
                }
                let wanted = Wanted { is_head_only: true, ..Wanted::default() };
                self.receive(self.request(&wanted).await?, writer, wanted).await?;
                Ok(read_members(&list).map(|(members, _)| members))
            }
        }
    }

    async fn request(&self, wanted: &Wanted) -> Result<Response, Error> {
        let mut query = query(wanted);
        if wanted.after.is_some() && wanted.again.is_empty() {
            query.push_str("&restated=true");
        }
        Ok(match &self.access {
            Access::Key(release) => {
                let content =
                    format!("{}/content{query}", path(&release.program, &release.version));
                self.client.get_signed_answer(&content).await?
            }
            Access::Link(secret) => {
                self.client.get_answer(&format!("{DOWNLOADS}{secret}{query}")).await?
            }
        })
    }

    async fn receive(
        &self,
        response: Response,
        writer: &Arc<Writer>,
        wanted: Wanted,
    ) -> Result<BTreeSet<Uuid>, Error> {
        outcome(self.unpack(response, writer, wanted).await?, writer)
    }

    /// Unpacks the archive as it arrives. It waits for the unpacking thread even when cancelled, so that nothing is written
    /// after it returns.
    async fn unpack(
        &self,
        response: Response,
        writer: &Arc<Writer>,
        wanted: Wanted,
    ) -> Result<io::Result<BTreeSet<Uuid>>, Error> {
        let body = BlockingBody {
            response,
            chunk: Bytes::new(),
            runtime: Handle::current(),
            progress: self.progress.clone(),
            meter: self.progress.start(Stage::Downloading, None),
            writer: Arc::clone(writer),
        };
        let unpacker = Unpacker::new(Arc::clone(writer), wanted, Arc::clone(&self.files_received));
        let unpacked = tokio::task::spawn_blocking(move || unpacker.unpack(body)).await;
        self.progress.check()?;
        Ok(unpacked.map_err(|error| broke_off(&error))?)
    }
}

fn outcome(unpacked: io::Result<BTreeSet<Uuid>>, writer: &Writer) -> Result<BTreeSet<Uuid>, Error> {
    match unpacked {
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {
            writer.leave_as_found().map_err(|error| writer.unusable(&error))?;
            Err(writer.unusable(&error).into())
        }
        unpacked => Ok(unpacked.map_err(|error| broke_off(&error))?),
    }
}

/// Puts the lists in order, and finds where the download continues.
fn salvage(writer: &Writer, members: Option<&[Member]>) -> io::Result<Wanted> {
    join_unpacked(writer)?;
    let lists = Lists::read(writer.directory(), members)?;
    let (after, begun) = (lists.last(), partial_member(writer.directory(), &lists)?);
    if members.is_some() {
        lists.write(writer, None)?;
    }
    Ok(Wanted { after, begun, ..Wanted::default() })
}

pub(super) fn query(Wanted { after, begun, again, .. }: &Wanted) -> String {
    let after = after.map(|after| format!("after={after}"));
    let within = begun.as_ref().map(|PartialMember { submission, whole, part, .. }| {
        let bytes = part.as_ref().map_or(0, |part| part.bytes);
        format!("within={submission}&files={whole}&bytes={bytes}")
    });
    let again = (!again.is_empty())
        .then(|| format!("again={}", Vec::from_iter(again.iter().map(Uuid::to_string)).join(",")));
    let asked: Vec<String> = after.into_iter().chain(within).chain(again).collect();
    if asked.is_empty() { String::new() } else { format!("?{}", asked.join("&")) }
}

/// A blocking reader over a response body.
struct BlockingBody {
    response: Response,
    chunk: Bytes,
    runtime: Handle,
    progress: Progress,
    meter: Meter,
    writer: Arc<Writer>,
}

impl io::Read for BlockingBody {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.chunk.is_empty() {
            let chunk = async { Ok(self.response.chunk().await.map_err(Failure::service)?) };
            match self
                .runtime
                .block_on(self.progress.cancellable(chunk))
                .map_err(|error| io::Error::new(CUT, error))?
            {
                None => return Ok(0),
                Some(chunk) => self.chunk = chunk,
            }
            self.writer.add_bytes(self.chunk.len() as u64);
        }
        let length = self.chunk.len().min(buffer.len());
        self.chunk.copy_to_slice(&mut buffer[..length]);
        self.meter.add(length as u64).map_err(io::Error::other)?;
        Ok(length)
    }
}
