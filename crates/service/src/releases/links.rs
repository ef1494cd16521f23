//! Links by which a release is taken along without further credentials, for a short time.
//!
//! Nothing is kept of a link: it says who made it, for which release and until when, under a keyed
//! fingerprint. So it is good for what its maker may do at the moment it is used, and no more.

use std::sync::Arc;

use attestry_proof::{hash::Hash, key::Thumbprint, payload::access::SessionMethod};
use attestry_store::{ledger::KeyRecord, releases::ReleaseRecord};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use uuid::Uuid;

use super::{Download, ReleasesService};
use crate::{
    ServiceError, boxed,
    kernel::{
        authorize::{Action, Thing},
        own_ids::own_id,
    },
};

/// Time for which a link is good if nobody says, in seconds.
pub const LINK_SECONDS: u32 = 3_600;
/// Longest time for which one is good.
pub const LINK_SECONDS_MAX: u32 = 24 * 3_600;
/// Shortest time.
const LINK_SECONDS_MIN: u32 = 60;
/// Whose key links are fingerprinted with: that of an id nobody has.
const LINKS: Uuid = own_id(*b"attestry-release");
/// Release, thumbprint, Unix seconds, fingerprint.
const SECRET_BYTES: usize = 16 + 32 + 8 + 32;

/// A link, but for the address before it.
#[derive(Clone, Debug)]
pub struct ReleaseLink {
    /// What nobody can guess.
    pub secret: String,
    /// Unix second from which on it is worth nothing.
    pub expires_at: i64,
}

/// A link that this service made, and that is not over.
#[derive(Clone, Copy, Debug)]
pub struct OpenedLink {
    /// The key of whoever made it.
    pub holder: Thumbprint,
    release: Uuid,
}

impl ReleasesService {
    /// Makes a link to a release that the caller may take along now.
    ///
    /// # Errors
    /// Those of [`crate::Service::download_release`], and [`ServiceError::Malformed`] for a time that is too
    /// short or too long.
    #[boxed]
    pub async fn link_release(
        &self,
        caller: &KeyRecord,
        (program, version): (&str, &str),
        seconds: u32,
    ) -> Result<ReleaseLink, ServiceError> {
        if !(LINK_SECONDS_MIN..=LINK_SECONDS_MAX).contains(&seconds) {
            let reason = format!(
                "a link must be valid for {LINK_SECONDS_MIN} to {LINK_SECONDS_MAX} seconds"
            );
            return Err(ServiceError::Malformed { what: "time", reason });
        }
        let release = self.release(caller, program, version).await?;
        self.kernel.authorize(Some(caller), Action::DownloadRelease, Thing::Program(program))?;
        self.require_logged(&release.record).await?;
        self.require_acceptance(caller, program).await?;
        let (release, holder) = (release.record.id, caller.key.thumbprint());
        let expires_at = self.kernel.now() + i64::from(seconds);
        let fingerprint = self.link_fingerprint(release, holder, expires_at).await?;
        let parts: [&[u8]; 4] = [
            release.as_bytes(),
            holder.0.as_bytes(),
            &expires_at.to_be_bytes(),
            fingerprint.as_bytes(),
        ];
        Ok(ReleaseLink { secret: URL_SAFE_NO_PAD.encode(parts.concat()), expires_at })
    }

    /// Reads a link.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`] for one that this service did not make, [`ServiceError::LinkExpired`],
    /// or a failing vault.
    #[boxed]
    pub async fn open_link(&self, secret: &str) -> Result<OpenedLink, ServiceError> {
        // The secret is not repeated.
        let unknown = || ServiceError::NotFound { what: "release", id: "with this link".into() };
        let Link { release, holder, expires_at, fingerprint } =
            Link::parse(secret).ok_or_else(unknown)?;
        let required = self.link_fingerprint(release, holder, expires_at).await?;
        // Digests are compared: how long that takes says nothing about the fingerprint.
        if Hash::of(fingerprint.as_bytes()) != Hash::of(required.as_bytes()) {
            return Err(unknown());
        }
        match self.kernel.now() < expires_at {
            true => Ok(OpenedLink { holder, release }),
            false => Err(ServiceError::LinkExpired),
        }
    }

    /// Lets whoever has a link take the release along, as its maker may now; that is logged first.
    ///
    /// # Errors
    /// [`ServiceError::RevokedKey`], and those of [`crate::Service::download_release`].
    #[boxed]
    pub async fn download_by_link(
        &self,
        link: OpenedLink,
        after: Option<Uuid>,
    ) -> Result<Download, ServiceError> {
        let (key, record) = self.resolve_link(link).await?;
        let which = (record.program.as_str(), record.version.as_str());
        let download = self.download_release(&key, which, after, SessionMethod::Link).await?;
        Ok(Download { is_by_link: true, ..download.for_plain_tools() })
    }

    /// Checks that a link would deliver its release now, and logs nothing.
    ///
    /// # Errors
    /// As [`Self::download_by_link`].
    #[boxed]
    pub async fn check_link(&self, link: OpenedLink) -> Result<(), ServiceError> {
        let (key, record) = self.resolve_link(link).await?;
        self.downloadable(&key, &record.program, &record.version).await.map(drop)
    }

    async fn resolve_link(
        &self,
        OpenedLink { holder, release }: OpenedLink,
    ) -> Result<(Arc<KeyRecord>, ReleaseRecord), ServiceError> {
        let key = self.kernel.valid_key(holder).await?;
        let record = self.kernel.ledger.uses().release_with(release).await?;
        let record = record
            .ok_or_else(|| ServiceError::NotFound { what: "release", id: release.to_string() })?;
        Ok((key, record))
    }

    async fn link_fingerprint(
        &self,
        release: Uuid,
        holder: Thumbprint,
        expires_at: i64,
    ) -> Result<Hash, ServiceError> {
        let key = self.kernel.vault.submission_key(LINKS).await?;
        let text = format!("{release}\n{holder}\n{expires_at}");
        Ok(key.fingerprint("attestry/release-link/v1", &text))
    }
}

/// What a link says.
struct Link {
    release: Uuid,
    holder: Thumbprint,
    expires_at: i64,
    fingerprint: Hash,
}

impl Link {
    fn parse(secret: &str) -> Option<Self> {
        let bytes = URL_SAFE_NO_PAD.decode(secret).ok()?;
        let bytes = <[u8; SECRET_BYTES]>::try_from(bytes).ok()?;
        let (release, rest) = bytes.split_first_chunk::<16>()?;
        let (holder, rest) = rest.split_first_chunk::<32>()?;
        let (expires_at, fingerprint) = rest.split_first_chunk::<8>()?;
        Some(Self {
            release: Uuid::from_bytes(*release),
            holder: Thumbprint(Hash(*holder)),
            expires_at: i64::from_be_bytes(*expires_at),
            fingerprint: Hash::from_slice(fingerprint)?,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_has_one_length_and_says_what_it_is_for() {
        let bytes: Vec<u8> = (0..88).collect();
        let link = Link::parse(&URL_SAFE_NO_PAD.encode(&bytes)).unwrap();
        assert_eq!(link.release.as_bytes()[..], bytes[..16]);
        assert_eq!(link.holder.0.0[..], bytes[16..48]);
        assert_eq!(link.expires_at.to_be_bytes()[..], bytes[48..56]);
        assert_eq!(link.fingerprint.0[..], bytes[56..]);
        for other in [&bytes[1..], &[&bytes[..], &[0]].concat(), &[]] {
            assert!(Link::parse(&URL_SAFE_NO_PAD.encode(other)).is_none());
        }
        assert!(Link::parse("ä").is_none());
    }
}
