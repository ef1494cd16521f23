//! The service's API as the commands use it: every request is signed by the caller's key.

#![forbid(unsafe_code)]

mod approvals;
mod attestations;
mod audit;
mod clearance;
mod decisions;
mod evidence;
pub mod failure;
mod files;
mod identity;
mod legal;
mod matters;
mod organizations;
pub mod pin;
mod policies;
mod portal;
mod refusal;
#[doc(hidden)]
pub mod releases;
mod transfer;
mod transparency;
mod witnessed;

use std::{
    fs::File,
    io::{self, Write as _},
    path::Path,
    sync::atomic::{AtomicI64, AtomicU32, Ordering},
    time::Duration,
};

use attestry_api::{
    clearance::{ClearAnswer, ClearRequest},
    identity::{
        key_changes::RevokeRequest,
        keys::{EnrollAnswer, EnrollRequest, InviteAnswer, InviteRequest, KeyInfo, PersonRequest},
    },
    intake::submissions::{CustodyInfo, SubmissionInfo},
    policies::{ExplainRequest, explained::ExplainAnswer},
    registration::statements::Registered,
    token::{Claims, TOKEN_LIFETIME_S_MAX, TOKEN_TYPE, content_digest},
    transparency::log::{About, Consistency},
};
use attestry_platform::opaque::Opaque;
use attestry_platform::{
    clock::{Clock as _, SystemClock},
    entropy::{Entropy as _, OsEntropy},
    keys::{LocalSigner, Signer as _, file::create_private_directory},
    limits::{CUSTODY_EVENTS_MAX, ISSUED_AT_AHEAD_MAX_S},
};
use attestry_proof::{
    format::FormatVersion,
    hash::Hash,
    key::Thumbprint,
    size::{LeafIndex, TreeSize},
};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use jsonwebtoken::{Algorithm, EncodingKey, Header};
use reqwest::{Method, RequestBuilder, Response, header::DATE};
use serde::{Serialize, de::DeserializeOwned};
use uuid::Uuid;

use crate::{failure::Failure, pin::Pin};

pub use files::Part;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// How long an idle connection is reused. The service closes it after 30 seconds, and under overload it may not read
/// a request for several.
const REUSE_MAX: Duration = Duration::from_secs(15);
/// Longest time in which no byte of a request or its answer moves.
const SILENCE_MAX: Duration = Duration::from_secs(60);
/// Largest difference between the clocks that request tokens make up for.
const CLOCK_CORRECTION_S_MAX: i64 = 15 * 60;

/// A connection to a service, with or without a key.
pub struct Client {
    http: Opaque<reqwest::Client>,
    base: String,
    identity: Option<Identity>,
    /// The token of a service account, which takes the place of a key.
    account_token: Option<String>,
    origin: String,
    pin: Option<Pin>,
    /// Why sealed content is opened, if it is not one's own.
    purpose: Option<String>,
    /// Seconds by which this machine's clock is ahead of the `Date` of the latest answer.
    clock_ahead_s: AtomicI64,
    /// The format version that the service last reported; 0 if it has reported none.
    format_version: AtomicU32,
    witness_listener: Option<fn()>,
}

struct Identity {
    signer: LocalSigner,
    encoding: EncodingKey,
}

impl Client {
    /// A client that only reads what is public.
    ///
    /// # Errors
    /// A [`Failure`] if the address is not one.
    pub fn new(url: &str) -> Result<Self, Failure> {
        let base = url.trim_end_matches('/').to_owned();
        if !base.starts_with("http://") && !base.starts_with("https://") {
            return Err(Failure::usage(format!(
                "{url:?} is not a valid URL; use one like https://log.example.com"
            )));
        }
        // The default provider may be installed by somebody else already, which serves as well.
        let _installed = rustls::crypto::aws_lc_rs::default_provider().install_default();
        let http = reqwest::Client::builder()
            .user_agent(concat!("attestry/", env!("CARGO_PKG_VERSION")))
            .connect_timeout(CONNECT_TIMEOUT)
            .pool_idle_timeout(REUSE_MAX)
            .redirect(reqwest::redirect::Policy::none())
            .build()
            .map_err(|error| Failure::service(format!("cannot create an HTTP client: {error}")))?;
        Ok(Self {
            http: Opaque::new(http),
            base,
            identity: None,
            account_token: None,
            origin: String::new(),
            pin: None,
            purpose: None,
            clock_ahead_s: AtomicI64::new(0),
            format_version: AtomicU32::new(0),
            witness_listener: None,
        })
    }

    /// A client that signs for the log of a pin, once the service has shown that it is this log.
    ///
    /// # Errors
    /// A [`Failure`] if the service cannot be reached or is another log.
    pub async fn pinned(url: &str, signer: LocalSigner, pin: Pin) -> Result<Self, Failure> {
        let client = Self::new(url)?;
        let pin = pin.followed(&client).await?;
        let mut client = client.signing(signer)?;
        client.origin = pin.origin().to_owned();
        client.pin = Some(pin);
        Ok(client)
    }

    /// A client that signs for whichever log the service says it is. For a service of one's own
    /// only: what it signs is meant for nobody in particular.
    ///
    /// # Errors
    /// A [`Failure`] if the service cannot be reached.
    pub async fn with_key(url: &str, signer: LocalSigner) -> Result<Self, Failure> {
        let client = Self::new(url)?;
        let origin = client.about().await?.origin;
        Ok(Self { origin, ..client.signing(signer)? })
    }

    fn signing(self, signer: LocalSigner) -> Result<Self, Failure> {
        let der = signer.to_pkcs8_der().map_err(Failure::usage)?;
        let encoding = EncodingKey::from_ed_der(der.as_bytes());
        Ok(Self { identity: Some(Identity { signer, encoding }), ..self })
    }

    /// The same client, which says for which purpose it opens what is sealed: `review`, `legal`,
    /// `audit`, `support` or `case`.
    #[must_use]
    pub fn for_purpose(self, purpose: &str) -> Self {
        Self { purpose: Some(purpose.to_owned()), ..self }
    }

    /// The purpose, to be added to a query that has other members already or not.
    #[doc(hidden)]
    pub fn stated_purpose(&self, sign: char) -> String {
        self.purpose.as_ref().map_or_else(String::new, |purpose| format!("{sign}purpose={purpose}"))
    }

    /// The log's origin: audience of what is signed.
    #[must_use]
    pub fn origin(&self) -> &str {
        &self.origin
    }

    /// The pin that the service was held against.
    ///
    /// # Errors
    /// A [`Failure`] if the client has none.
    pub fn pin(&self) -> Result<&Pin, Failure> {
        self.pin
            .as_ref()
            .ok_or_else(|| Failure::usage("this command requires a trust policy: --trust FILE"))
    }

    /// Address of the service.
    #[must_use]
    pub fn base(&self) -> &str {
        &self.base
    }

    /// The caller's key.
    ///
    /// # Errors
    /// A [`Failure`] if the client has none.
    pub fn signer(&self) -> Result<&LocalSigner, Failure> {
        Ok(&self.identity()?.signer)
    }

    fn identity(&self) -> Result<&Identity, Failure> {
        self.identity
            .as_ref()
            .ok_or_else(|| Failure::usage("this command requires a key: --key FILE"))
    }

    /// A request with a token for it; `body` is the digest that the token vouches for.
    fn signed(
        &self,
        method: Method,
        path: &str,
        body: Option<Hash>,
    ) -> Result<RequestBuilder, Failure> {
        self.signed_with(method, path, body, None)
    }

    /// The same, with the service's challenge if one is to be answered.
    fn signed_with(
        &self,
        method: Method,
        path: &str,
        body: Option<Hash>,
        nonce: Option<String>,
    ) -> Result<RequestBuilder, Failure> {
        let url = format!("{}{path}", self.base);
        if let Some(token) = &self.account_token {
            return Ok(self.http.request(method, url).bearer_auth(token));
        }
        let Identity { signer, encoding } = self.identity()?;
        let parsed =
            reqwest::Url::parse(&url).map_err(|error| Failure::usage(format!("{url}: {error}")))?;
        let mut without_query = parsed.clone();
        without_query.set_query(None);
        let correction = Some(self.clock_ahead_s()).filter(|s| s.abs() <= CLOCK_CORRECTION_S_MAX);
        let now = SystemClock.now().timestamp() - correction.unwrap_or(0);
        let mut token_id = [0_u8; 16];
        OsEntropy.fill(&mut token_id);
        let issuer = signer.public_key().thumbprint();
        let claims = Claims {
            iss: issuer.uri(),
            sub: issuer.uri(),
            aud: self.origin.clone(),
            iat: now,
            exp: now + TOKEN_LIFETIME_S_MAX,
            jti: URL_SAFE_NO_PAD.encode(token_id),
            htm: method.as_str().to_owned(),
            htu: without_query.to_string(),
            body: body.map(|digest| content_digest(&digest)),
            nonce,
        };
        let header = Header {
            typ: Some(TOKEN_TYPE.into()),
            kid: Some(issuer.to_string()),
            ..Header::new(Algorithm::EdDSA)
        };
        let token = jsonwebtoken::encode(&header, &claims, encoding)
            .map_err(|error| Failure::usage(format!("the request cannot be signed: {error}")))?;
        Ok(self.http.request(method, parsed).bearer_auth(token))
    }

    #[doc(hidden)]
    pub async fn get<T: DeserializeOwned>(&self, path: &str) -> Result<T, Failure> {
        json(self.send(self.http.get(format!("{}{path}", self.base))).await?).await
    }

    #[doc(hidden)]
    pub async fn get_bytes(&self, path: &str) -> Result<Vec<u8>, Failure> {
        bytes(self.send(self.http.get(format!("{}{path}", self.base))).await?).await
    }

    #[doc(hidden)]
    pub async fn get_signed_bytes(&self, path: &str) -> Result<Vec<u8>, Failure> {
        bytes(self.send(self.signed(Method::GET, path, None)?).await?).await
    }

    /// The answer itself, without a key, for what is too large to be held.
    #[doc(hidden)]
    pub async fn get_answer(&self, path: &str) -> Result<Response, Failure> {
        self.send(self.http.get(format!("{}{path}", self.base))).await
    }

    /// The answer itself, for what is too large to be held.
    #[doc(hidden)]
    pub async fn get_signed_answer(&self, path: &str) -> Result<Response, Failure> {
        self.send(self.signed(Method::GET, path, None)?).await
    }

    #[doc(hidden)]
    pub async fn get_signed<T: DeserializeOwned>(&self, path: &str) -> Result<T, Failure> {
        json(self.send(self.signed(Method::GET, path, None)?).await?).await
    }

    /// A request without a body, of whose answer only the status counts.
    #[doc(hidden)]
    pub async fn send_signed(&self, method: Method, path: &str) -> Result<(), Failure> {
        self.send(self.signed(method, path, None)?).await.map(drop)
    }

    #[doc(hidden)]
    pub async fn send_json<T: DeserializeOwned>(
        &self,
        method: Method,
        path: &str,
        value: &impl Serialize,
    ) -> Result<T, Failure> {
        let body = serde_json::to_vec(value).map_err(Failure::usage)?;
        self.send_bytes(method, path, ("application/json", body)).await
    }

    #[doc(hidden)]
    pub async fn send_bytes<T: DeserializeOwned>(
        &self,
        method: Method,
        path: &str,
        (content_type, body): (&str, Vec<u8>),
    ) -> Result<T, Failure> {
        let request = self.signed(method, path, Some(Hash::of(&body)))?;
        json(self.send(request.header("content-type", content_type).body(body)).await?).await
    }

    #[doc(hidden)]
    pub async fn post_unsigned<T: DeserializeOwned>(
        &self,
        path: &str,
        value: &impl Serialize,
    ) -> Result<T, Failure> {
        let request = self.http.post(format!("{}{path}", self.base)).json(value);
        json(self.send(request).await?).await
    }

    #[doc(hidden)]
    pub async fn post_bytes_unsigned<T: DeserializeOwned>(
        &self,
        path: &str,
        body: Vec<u8>,
    ) -> Result<T, Failure> {
        let request = self.http.post(format!("{}{path}", self.base));
        json(
            self.send(request.header("content-type", "application/octet-stream").body(body))
                .await?,
        )
        .await
    }

    async fn send(&self, request: RequestBuilder) -> Result<Response, Failure> {
        let response = self.exchange(request).await?;
        if response.status().is_success() {
            return Ok(response);
        }
        Err(refusal::refusal(response, self.clock_ahead_s()).await)
    }

    /// The answer to a request, whatever its status.
    async fn exchange(&self, request: RequestBuilder) -> Result<Response, Failure> {
        let response = transfer::exchange(request, SILENCE_MAX).await.map_err(|error| {
            let cause = root_cause(&*error);
            let advice = attestry_platform::outbound::certificate_advice(&cause).unwrap_or(
                "is the service running there? If you use a proxy, check HTTPS_PROXY and NO_PROXY",
            );
            Failure::service(format!("{} cannot be reached: {cause}; {advice}", self.base))
        })?;
        let date = response.headers().get(DATE).and_then(|date| date.to_str().ok());
        if let Some(date) = date.and_then(|date| chrono::DateTime::parse_from_rfc2822(date).ok()) {
            let ahead_s = SystemClock.now().timestamp() - date.timestamp();
            self.clock_ahead_s.store(ahead_s, Ordering::Relaxed);
        }
        Ok(response)
    }

    fn clock_ahead_s(&self) -> i64 {
        self.clock_ahead_s.load(Ordering::Relaxed)
    }

    /// Refuses a clock by which nothing that is signed now would get into the log.
    #[doc(hidden)]
    pub fn require_clock(&self) -> Result<(), Failure> {
        match self.clock_ahead_s() {
            ahead_s if (-CLOCK_CORRECTION_S_MAX..ISSUED_AT_AHEAD_MAX_S).contains(&ahead_s) => {
                Ok(())
            }
            ahead_s => {
                Err(Failure::refused(refusal::wrong_clock(ahead_s) + ". Nothing was signed"))
            }
        }
    }

    /// Name, keys and size of the log.
    ///
    /// # Errors
    /// A [`Failure`] if the service cannot be reached.
    pub async fn about(&self) -> Result<About, Failure> {
        Ok(self.about_with_successions().await?.0)
    }

    /// The log's format version, as of the connection or the last call of [`Client::about`].
    #[must_use]
    pub fn format_version(&self) -> FormatVersion {
        // No release before format versions were reported wrote a later one.
        self.reported_format_version().unwrap_or(FormatVersion(3))
    }

    /// `None` if the service reports no format version.
    #[doc(hidden)]
    #[must_use]
    pub fn reported_format_version(&self) -> Option<FormatVersion> {
        Some(FormatVersion(self.format_version.load(Ordering::Relaxed))).filter(|it| it.0 > 0)
    }

    /// The newest checkpoint.
    ///
    /// # Errors
    /// As [`Client::about`].
    pub async fn checkpoint(&self) -> Result<Vec<u8>, Failure> {
        self.get_bytes("/checkpoint").await
    }

    /// The exact text of a clause set.
    ///
    /// # Errors
    /// As [`Client::about`].
    pub async fn clause_text(
        &self,
        set: &str,
        version: &str,
        locale: &str,
    ) -> Result<Vec<u8>, Failure> {
        self.get_bytes(&format!("/api/v1/clauses/{set}/{version}/{locale}")).await
    }

    /// A proof that the log of size `to` continues the log of size `from`.
    ///
    /// # Errors
    /// As [`Client::about`].
    pub async fn consistency(&self, from: u64, to: u64) -> Result<Vec<Hash>, Failure> {
        let answer: Consistency =
            self.get(&format!("/api/v1/consistency?from={from}&to={to}")).await?;
        let path: Option<Vec<Hash>> = answer.path.iter().map(|hex| Hash::from_hex(hex)).collect();
        path.ok_or_else(|| Failure::service("the service returned a malformed proof"))
    }

    /// Enrols this client's key.
    ///
    /// # Errors
    /// A [`Failure`] if the invitation is not good.
    pub async fn enroll(&self, code: &str) -> Result<EnrollAnswer, Failure> {
        let public_key = URL_SAFE_NO_PAD.encode(self.signer()?.public_key().as_bytes());
        self.send_json(
            Method::POST,
            "/api/v1/keys",
            &EnrollRequest { code: code.to_owned(), public_key },
        )
        .await
    }

    /// Makes an invitation.
    ///
    /// # Errors
    /// A [`Failure`] if this key is no administrator's.
    pub async fn invite(
        &self,
        roles: &[String],
        program: &str,
        person: Option<PersonRequest>,
    ) -> Result<InviteAnswer, Failure> {
        let (roles, program) = (roles.to_vec(), program.to_owned());
        let request = InviteRequest { roles, program, person };
        self.send_json(Method::POST, "/api/v1/invitations", &request).await
    }

    /// Revokes a key.
    ///
    /// # Errors
    /// A [`Failure`] if this key may not.
    pub async fn revoke(
        &self,
        thumbprint: Thumbprint,
        reason: &str,
        effective_at: Option<chrono::DateTime<chrono::Utc>>,
    ) -> Result<Registered, Failure> {
        let request = RevokeRequest { reason: reason.to_owned(), effective_at };
        self.send_json(Method::POST, &format!("/api/v1/keys/{thumbprint}/revocation"), &request)
            .await
    }

    /// Asks why something is allowed or not.
    ///
    /// # Errors
    /// A [`Failure`] if this key may not ask, or about something that is not there.
    pub async fn explain(&self, question: &ExplainRequest) -> Result<ExplainAnswer, Failure> {
        self.send_json(Method::POST, "/api/v1/policy/explain", question).await
    }

    /// Every key the log knows.
    ///
    /// # Errors
    /// As [`Client::about`].
    pub async fn keys(&self) -> Result<Vec<KeyInfo>, Failure> {
        let mut keys: Vec<KeyInfo> = Vec::new();
        loop {
            let from = keys.last().map_or(0, |key| key.enrolled_index + 1);
            let page: Vec<KeyInfo> = self.get(&format!("/api/v1/keys?from={from}")).await?;
            if page.is_empty() {
                return Ok(keys);
            }
            keys.extend(page);
        }
    }

    /// Registers a statement with its payload attached; answers with the receipt.
    ///
    /// # Errors
    /// A [`Failure`] that says what is wrong with it.
    pub async fn register(&self, statement: Vec<u8>) -> Result<Registered, Failure> {
        let request = self.http.post(format!("{}/api/v1/statements", self.base));
        let request = request.header("content-type", "application/cose").body(statement);
        json(self.send(request).await?).await
    }

    /// The transparent statement at a position, once a checkpoint covers it that has the witnesses which the pin demands.
    ///
    /// # Errors
    /// As [`Client::witnessed`].
    pub async fn transparent_statement(&self, index: LeafIndex) -> Result<Vec<u8>, Failure> {
        self.witnessed(TreeSize(index.0.saturating_add(1))).await?;
        let path = format!("/api/v1/entries/{index}/statement?wait=true");
        match self.identity {
            Some(_) => bytes(self.send(self.signed(Method::GET, &path, None)?).await?).await,
            None => self.get_bytes(&path).await,
        }
    }

    /// The payload of an entry about a submission that this key may read.
    ///
    /// # Errors
    /// A [`Failure`] if it may not, or the payload was erased.
    pub async fn payload(&self, index: LeafIndex) -> Result<Vec<u8>, Failure> {
        let path = format!("/api/v1/entries/{index}/payload{}", self.stated_purpose('?'));
        self.get_signed_bytes(&path).await
    }

    /// A published payload.
    ///
    /// # Errors
    /// As [`Client::about`].
    pub async fn public_payload(&self, digest: Hash) -> Result<Vec<u8>, Failure> {
        self.get_bytes(&format!("/api/v1/payloads/{digest}")).await
    }

    /// A submission of one's own, or any for those who may.
    ///
    /// # Errors
    /// A [`Failure`] if there is none for this key.
    pub async fn submission(&self, id: Uuid) -> Result<SubmissionInfo, Failure> {
        self.get_signed(&format!("/api/v1/submissions/{id}")).await
    }

    /// Every statement about a submission, case or hold.
    ///
    /// # Errors
    /// As [`Client::submission`].
    pub async fn custody(&self, id: Uuid) -> Result<Vec<CustodyInfo>, Failure> {
        self.custody_at(&format!("/api/v1/submissions/{id}/custody")).await
    }

    /// Every statement about the original files of a portal draft, for a legal officer.
    #[doc(hidden)]
    pub async fn originals_custody(&self, draft: Uuid) -> Result<Vec<CustodyInfo>, Failure> {
        self.custody_at(&format!("/api/v1/drafts/{draft}/custody")).await
    }

    /// The typed records about a submission that this key may read.
    #[doc(hidden)]
    pub async fn typed_records(
        &self,
        id: Uuid,
    ) -> Result<Vec<attestry_api::intake::submissions::RecordInfo>, Failure> {
        // A service that names no format version has neither the route nor any records.
        if self.reported_format_version().is_none() {
            return Ok(Vec::new());
        }
        self.get_signed(&format!("/api/v1/submissions/{id}/records{}", self.stated_purpose('?')))
            .await
    }

    async fn custody_at(&self, route: &str) -> Result<Vec<CustodyInfo>, Failure> {
        let mut events: Vec<CustodyInfo> = Vec::new();
        loop {
            let from = events.last().map_or(0, |event| event.index + 1);
            let purpose = self.stated_purpose('&');
            let path = format!("{route}?from={from}{purpose}");
            let page: Vec<CustodyInfo> = self.get_signed(&path).await?;
            // To look is logged, so there would be one more to read each time.
            let last = page.len() < CUSTODY_EVENTS_MAX as usize;
            events.extend(page);
            if last {
                return Ok(events);
            }
        }
    }

    /// Asks what a submission may be used for; about everything that the contractor consents to if
    /// no purpose is named.
    ///
    /// # Errors
    /// A [`Failure`] if this key may not.
    pub async fn clear(&self, id: Uuid, purposes: &[String]) -> Result<Vec<ClearAnswer>, Failure> {
        let purposes = (!purposes.is_empty()).then(|| purposes.to_vec());
        let path = format!("/api/v1/submissions/{id}/clearance");
        self.send_json(Method::POST, &path, &ClearRequest { purposes }).await
    }

    /// Has the service read again the files of a submission, a draft or a case on which its reader failed.
    ///
    /// # Errors
    /// A [`Failure`] if this key may not read them.
    #[doc(hidden)]
    pub async fn reread(
        &self,
        id: Uuid,
    ) -> Result<attestry_api::intake::submissions::RereadInfo, Failure> {
        self.send_json(Method::POST, &format!("/api/v1/rereads/{id}"), &serde_json::json!({})).await
    }
}

fn root_cause(error: &(dyn std::error::Error + 'static)) -> String {
    let causes = std::iter::successors(Some(error), |error| error.source());
    causes.last().unwrap_or(error).to_string()
}

async fn json<T: DeserializeOwned>(response: Response) -> Result<T, Failure> {
    let body = bytes(response).await?;
    serde_json::from_slice(&body)
        .map_err(|error| Failure::service(format!("unexpected response from the service: {error}")))
}

async fn bytes(response: Response) -> Result<Vec<u8>, Failure> {
    let body = response.bytes().await;
    body.map(Into::into).map_err(|error| {
        Failure::service(format!("the response was cut short: {}", root_cause(&error)))
    })
}

/// Writes a file for its owner alone, in directories for their owner alone, saying which one when
/// it cannot: payloads hold what people said in confidence, and the salts that hide it.
#[doc(hidden)]
pub fn write(path: &Path, bytes: &[u8]) -> Result<(), Failure> {
    let parent = path.parent().filter(|parent| !parent.as_os_str().is_empty());
    parent
        .map_or(Ok(()), create_private_directory)
        .and_then(|()| write_private(path, bytes))
        .map_err(|error| Failure::usage(format!("{}: {error}", path.display())))
}

fn write_private(path: &Path, bytes: &[u8]) -> io::Result<()> {
    // A new file replaces the old one in one step, so that a process with the same output folder never reads half of it.
    // A link or a device is written through instead, and so is a file in a folder that is read-only.
    let folder = path.parent().filter(|it| !it.as_os_str().is_empty()).unwrap_or(Path::new("."));
    if !path.symlink_metadata().is_ok_and(|it| !it.is_file() || it.permissions().readonly())
        && let Ok(mut fresh) = tempfile::Builder::new().prefix(".#attestry-").tempfile_in(folder)
    {
        fresh.write_all(bytes)?;
        if fresh.persist(path).is_ok() {
            return Ok(());
        }
    }
    let mut options = File::options();
    options.write(true).create(true).truncate(true);
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    let mut file = options.open(path)?;
    // An existing file would keep its mode. A device such as /dev/stdout must keep it.
    #[cfg(unix)]
    if file.metadata()?.is_file() {
        file.set_permissions(std::os::unix::fs::PermissionsExt::from_mode(0o600))?;
    }
    file.write_all(bytes)
}

#[cfg(test)]
mod tests {
    use std::{fs, os::unix::fs::PermissionsExt as _};

    use super::*;

    #[test]
    fn what_is_written_is_its_owners_alone() {
        let directory = tempfile::tempdir().unwrap();
        let mode = |path: &Path| fs::metadata(path).unwrap().permissions().mode() & 0o777;
        let path = directory.path().join("out/payloads/one.json");
        write(&path, b"salt").unwrap();
        assert_eq!((mode(&path), mode(path.parent().unwrap())), (0o600, 0o700));
        assert_eq!(mode(&directory.path().join("out")), 0o700);
        fs::set_permissions(&path, fs::Permissions::from_mode(0o644)).unwrap();
        write(&path, b"pepper").unwrap();
        assert_eq!((mode(&path), fs::read(&path).unwrap()), (0o600, b"pepper".to_vec()));
        assert!(write(&path.join("below"), b"").unwrap_err().to_string().contains("below"));
    }
}
