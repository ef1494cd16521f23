//! The log's format version: reading it, raising it, and the client versions that the operator sees before that.

use std::{
    collections::HashMap,
    sync::atomic::{AtomicU32, Ordering},
    time::Duration,
};

use attestry_proof::{
    format::{Feature, FormatVersion, Unsupported},
    record::Content,
    size::LeafIndex,
};
use futures_util::future::BoxFuture;

use super::{Kernel, sync::Mutex};
use crate::{Service, ServiceError};

/// How long a client version is remembered.
const CLIENTS_KEPT_S: i64 = 90 * 24 * 3600;
/// A client version is written at most once in this time.
const NOTE_INTERVAL_S: i64 = 3600;
/// Longest delay that writing it causes a request.
const NOTE_WAIT_MAX: Duration = Duration::from_secs(1);
/// Client versions that one process tells apart. Further ones count as unnamed.
const CLIENTS_MAX: usize = 64;
/// Releases up to 3922034 send no `User-Agent`.
const UNNAMED: &str = "attestry 0.1.0, or a program that names no version";

pub(super) struct State {
    /// 0 until it is read. It is raised only while no other process uses the ledger.
    version: AtomicU32,
    /// When each client version was last written.
    noted: Mutex<HashMap<String, i64>>,
}

impl State {
    pub(super) fn new() -> Self {
        Self { version: AtomicU32::new(0), noted: Mutex::new(HashMap::new()) }
    }
}

impl From<Unsupported> for ServiceError {
    fn from(error: Unsupported) -> Self {
        Self::Malformed { what: "the request", reason: error.to_string() }
    }
}

/// The name under which a `User-Agent` is listed. Only a version number is taken from it.
fn client_name(user_agent: Option<&str>) -> String {
    let is_version = |text: &&str| {
        let is_number = |part: &str| part.parse::<u16>().is_ok_and(|it| it.to_string() == part);
        text.split('.').count() == 3 && text.split('.').all(is_number)
    };
    let version = user_agent.and_then(|it| it.strip_prefix("attestry/")).filter(is_version);
    version.map_or_else(|| UNNAMED.to_owned(), |version| format!("attestry {version}"))
}

impl Kernel {
    pub(crate) async fn format(&self) -> Result<FormatVersion, ServiceError> {
        if let known @ 1.. = self.format.version.load(Ordering::Acquire) {
            return Ok(FormatVersion(known));
        }
        let version = self.ledger.formats().format_version().await?;
        self.format.version.fetch_max(version.0, Ordering::AcqRel);
        Ok(version)
    }

    /// As [`Self::format`], for callers that cannot wait. It is read before the first request is served.
    pub(crate) fn known_format(&self) -> FormatVersion {
        let known = Some(self.format.version.load(Ordering::Acquire)).filter(|it| *it > 0);
        known.map_or(FormatVersion::LATEST, FormatVersion)
    }

    /// Refuses a feature that the log's format version lacks.
    pub(crate) async fn require_format(&self, feature: Feature) -> Result<(), ServiceError> {
        Ok(self.format().await?.require(feature)?)
    }

    /// Logs and stores a higher version. Returns the record's position, or `None` if the log has that version already.
    ///
    /// After a crash between the two steps, the log keeps its version, and the operator's next attempt logs it again.
    pub(crate) async fn raise_format(
        &self,
        to: FormatVersion,
    ) -> Result<Option<LeafIndex>, ServiceError> {
        let from = self.format().await?;
        if from >= to {
            return Ok(None);
        }
        if to > FormatVersion::LATEST {
            let reason = format!("this release knows none after {}", FormatVersion::LATEST);
            return Err(ServiceError::Malformed { what: "the format version", reason });
        }
        let record =
            self.typed_record(None, Content::FormatRaised { from, to }, (vec![], vec![])).await?;
        let logged = self.append(record).await?;
        self.ledger.formats().set_format_version(to).await?;
        self.format.version.store(to.0, Ordering::Release);
        Ok(Some(logged.index))
    }

    async fn note_client(&self, user_agent: Option<&str>) -> Result<(), ServiceError> {
        let (mut client, now) = (client_name(user_agent), self.now());
        {
            let mut noted = self.format.noted.lock();
            if noted.len() >= CLIENTS_MAX && !noted.contains_key(&client) {
                UNNAMED.clone_into(&mut client);
            }
            if noted.get(&client).is_some_and(|at| now - at < NOTE_INTERVAL_S) {
                return Ok(());
            }
            noted.insert(client.clone(), now);
        }
        let write = self.ledger.formats().note_client(&client, now, now - CLIENTS_KEPT_S);
        if !matches!(tokio::time::timeout(NOTE_WAIT_MAX, write).await, Ok(Ok(()))) {
            // The client's next request tries again.
            self.format.noted.lock().remove(&client);
        }
        Ok(())
    }
}

impl Service {
    /// The log's format version.
    pub fn format_version(&self) -> BoxFuture<'_, Result<FormatVersion, ServiceError>> {
        Box::pin(self.kernel.format())
    }

    /// Raises the format version, for the operator. No other process may use the ledger.
    #[doc(hidden)]
    pub fn raise_format(
        &self,
        to: FormatVersion,
    ) -> BoxFuture<'_, Result<Option<LeafIndex>, ServiceError>> {
        Box::pin(self.kernel.raise_format(to))
    }

    /// Remembers the version of a member's client, while the format version can still be raised.
    #[doc(hidden)]
    pub async fn note_client(&self, user_agent: Option<&str>) -> Result<(), ServiceError> {
        if self.kernel.format().await? < FormatVersion::LATEST {
            Box::pin(self.kernel.note_client(user_agent)).await?;
        }
        Ok(())
    }

    /// The client versions of the last 90 days, each with the Unix time at which it was last seen.
    #[doc(hidden)]
    pub async fn recent_clients(&self) -> Result<Vec<(String, i64)>, ServiceError> {
        Ok(self.kernel.ledger.formats().clients_since(self.kernel.now() - CLIENTS_KEPT_S).await?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_version_number_is_kept_of_a_user_agent() {
        assert_eq!(client_name(Some("attestry/0.1.3")), "attestry 0.1.3");
        for other in
            ["curl/8.1.0", "attestry/0.1", "attestry/0.1.3 \u{1b}[2J", "attestry/+0.1.3", ""]
        {
            assert_eq!(client_name(Some(other)), UNNAMED, "{other}");
        }
        assert_eq!(client_name(None), UNNAMED);
    }
}
