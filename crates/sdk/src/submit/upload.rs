//! Uploads small files in batches and large ones in resumable parts, skipping those already stored. The request size
//! adapts to the connection's speed and any proxy limit.

use std::{
    collections::HashMap,
    path::PathBuf,
    time::{Duration, Instant},
};

use attestry_client::{
    Client, Part,
    failure::{Failure, SERVICE},
};
use attestry_platform::limits::{
    PACK_BYTES_MAX, PACKED_FILE_BYTES_MAX, PACKED_FILES_MAX, PART_BYTES_MAX, PARTS_MAX,
};
use attestry_proof::hash::Hash;
use coset::cbor::Value;
use reqwest::{Body, StatusCode};
use tokio::io::{AsyncReadExt as _, AsyncSeekExt as _};
use tokio_util::io::ReaderStream;
use uuid::Uuid;

use crate::{Meter, Progress, Stage};

/// Digests per missing-files query, and the encoded size of each.
const DIGESTS_PER_QUERY: usize = 10_000;
const DIGEST_BYTES: u64 = 68;
/// Framing bytes per packed file.
const FRAME_BYTES: u64 = 40;
/// Failures in a row, without any progress, before giving up.
const ATTEMPTS: u32 = 5;
const INITIAL_BACKOFF: Duration = Duration::from_millis(250);
/// Size of the first request: below the 1 MiB that nginx allows by default.
const INITIAL_REQUEST_BYTES: u64 = 512 << 10;
/// Size below which requests do not shrink.
const REQUEST_BYTES_MIN: u64 = 16 << 10;
/// A request that is quicker than this doubles the next one; one that is slower than `SLOW` halves it.
const QUICK: Duration = Duration::from_secs(4);
const SLOW: Duration = Duration::from_secs(16);
/// Buffer between file and connection.
const READ_BYTES: usize = 256 << 10;

/// A file to send: its SHA-256, where it is, and its size.
pub type Source = (Hash, PathBuf, u64);

/// Sends what the service does not have yet.
pub async fn send(
    client: &Client,
    id: Uuid,
    sources: &[Source],
    progress: &Progress,
) -> Result<(), Failure> {
    let by_digest: HashMap<Hash, &Source> =
        sources.iter().map(|source| (source.0, source)).collect();
    let mut digests: Vec<Hash> = by_digest.keys().copied().collect();
    digests.sort_unstable();
    let total: u64 = by_digest.values().map(|source| source.2).sum();
    let progress = &progress.start(Stage::Uploading, Some(total));
    let mut upload = Upload { client, id, progress, pace: Pace::default() };
    let missing = upload.missing(&digests).await?;
    let missing = missing.iter().filter_map(|digest| by_digest.get(digest).copied());
    let (small, large): (Vec<&Source>, Vec<&Source>) =
        missing.partition(|source| source.2 <= PACKED_FILE_BYTES_MAX as u64);
    progress.add(total.saturating_sub(small.iter().chain(&large).map(|source| source.2).sum()))?;
    upload.small(&small).await?;
    for source in large {
        upload.large(source).await?;
    }
    Ok(())
}

struct Upload<'a> {
    client: &'a Client,
    id: Uuid,
    progress: &'a Meter,
    pace: Pace,
}

impl Upload<'_> {
    async fn missing(&mut self, mut digests: &[Hash]) -> Result<Vec<Hash>, Failure> {
        let mut missing = Vec::new();
        while !digests.is_empty() {
            let room = DIGESTS_PER_QUERY.min((self.pace.bytes / DIGEST_BYTES) as usize);
            let (question, rest) = digests.split_at(room.min(digests.len()));
            match self.client.missing_files(self.id, question).await {
                Ok(answer) => {
                    self.pace.failures = 0;
                    missing.extend(answer);
                    digests = rest;
                }
                Err(failure) => {
                    self.pace.failed(failure, question.len() as u64 * DIGEST_BYTES).await?
                }
            }
        }
        Ok(missing)
    }

    async fn small(&mut self, mut sources: &[&Source]) -> Result<(), Failure> {
        while let Some((first, others)) = sources.split_first() {
            let (room, mut bytes) = (self.pace.bytes.min(PACK_BYTES_MAX as u64), 0);
            let fitting = sources.iter().take(PACKED_FILES_MAX).take_while(|source| {
                bytes += source.2 + FRAME_BYTES;
                bytes <= room
            });
            let (packed, rest) = sources.split_at(fitting.count());
            if packed.is_empty() {
                self.large(first).await?;
                sources = others;
                continue;
            }
            let body = pack(packed).await?;
            let (length, started) = (body.len() as u64, Instant::now());
            match self.client.send_files(self.id, body).await {
                Ok(()) => {
                    self.pace.succeeded(length, started.elapsed());
                    self.progress.add(packed.iter().map(|source| source.2).sum())?;
                    sources = rest;
                }
                Err(failure) => self.pace.failed(failure, length).await?,
            }
        }
        Ok(())
    }

    async fn large(&mut self, (digest, path, size): &Source) -> Result<(), Failure> {
        // Reserve half of a file's part limit for interrupted requests.
        let least = size.div_ceil(u64::from(PARTS_MAX / 2));
        let (mut reached, mut conflict) = (0, None);
        loop {
            let offset = match self.client.upload_offset(self.id, *digest).await {
                Ok(offset) => offset,
                Err(failure) => {
                    self.pace.failed(failure, 0).await?;
                    continue;
                }
            };
            let arrived = offset.unwrap_or(*size).min(*size);
            if arrived > reached {
                self.progress.add(arrived - reached)?;
                (reached, conflict, self.pace.failures) = (arrived, None, 0);
            }
            let Some(offset) = offset else { return Ok(()) };
            // A conflict is final unless it came from an earlier request that was still arriving.
            conflict.take().map_or(Ok(()), Err)?;
            let length = self.pace.bytes.max(least).min(size - arrived);
            let body = part(path, offset, length).await?;
            let last = offset + length == *size;
            let part = Part { offset, size: *size, last, body };
            let started = Instant::now();
            match self.client.send_part(self.id, *digest, part).await {
                // The service has checked the whole file against its hash.
                Ok(()) if last => {
                    self.pace.succeeded(length, started.elapsed());
                    return Ok(self.progress.add(*size - reached)?);
                }
                Ok(()) => self.pace.succeeded(length, started.elapsed()),
                Err(failure) if failure.status() == Some(StatusCode::CONFLICT) => {
                    conflict = Some(failure)
                }
                Err(failure) if is_too_large(&failure) && length <= least => return Err(failure),
                Err(failure) => self.pace.failed(failure, length).await?,
            }
        }
    }
}

/// How large the next request is, and how often requests have failed since bytes last arrived.
struct Pace {
    bytes: u64,
    /// Upper bound, lowered after each HTTP 413.
    bytes_max: u64,
    failures: u32,
}

impl Default for Pace {
    fn default() -> Self {
        Self { bytes: INITIAL_REQUEST_BYTES, bytes_max: PART_BYTES_MAX, failures: 0 }
    }
}

impl Pace {
    fn succeeded(&mut self, length: u64, took: Duration) {
        self.failures = 0;
        if took < QUICK {
            self.bytes = self.bytes.max(length * 2).min(self.bytes_max);
        } else if took > SLOW {
            self.bytes = (self.bytes / 2).max(REQUEST_BYTES_MIN);
        }
    }

    /// Backs off after a failed request of `length` bytes, or returns the failure if it is final.
    async fn failed(&mut self, failure: Failure, length: u64) -> Result<(), Failure> {
        if length > REQUEST_BYTES_MIN {
            self.bytes = (length / 2).clamp(REQUEST_BYTES_MIN, self.bytes);
            if is_too_large(&failure) {
                self.bytes_max = self.bytes;
                return Ok(());
            }
        }
        let later = [StatusCode::REQUEST_TIMEOUT, StatusCode::TOO_MANY_REQUESTS];
        let is_transient = failure.code() == SERVICE
            || failure.status().is_some_and(|status| later.contains(&status));
        self.failures += 1;
        if !is_transient || self.failures == ATTEMPTS {
            return Err(failure);
        }
        tracing::warn!(%failure, "retrying");
        tokio::time::sleep(INITIAL_BACKOFF * 2_u32.pow(self.failures - 1)).await;
        Ok(())
    }
}

fn is_too_large(failure: &Failure) -> bool {
    failure.status() == Some(StatusCode::PAYLOAD_TOO_LARGE)
}

/// Small files as a CBOR sequence of byte strings.
async fn pack(sources: &[&Source]) -> Result<Vec<u8>, Failure> {
    let mut body = Vec::new();
    for (digest, path, _) in sources {
        let unreadable =
            |error: &dyn std::fmt::Display| Failure::usage(format!("{}: {error}", path.display()));
        let content = tokio::fs::read(path).await.map_err(|error| unreadable(&error))?;
        if Hash::of(&content) != *digest {
            return Err(unreadable(&"it changed after it was signed"));
        }
        for item in [digest.as_bytes().to_vec(), content] {
            coset::cbor::ser::into_writer(&Value::Bytes(item), &mut body)
                .map_err(|error| unreadable(&error))?;
        }
    }
    Ok(body)
}

async fn part(path: &PathBuf, offset: u64, length: u64) -> Result<Body, Failure> {
    let unreadable = |error: std::io::Error| Failure::usage(format!("{}: {error}", path.display()));
    let mut file = tokio::fs::File::open(path).await.map_err(unreadable)?;
    file.seek(std::io::SeekFrom::Start(offset)).await.map_err(unreadable)?;
    Ok(Body::wrap_stream(ReaderStream::with_capacity(file.take(length), READ_BYTES)))
}
