//! WebAuthn assertions. Any subdomain can make a passkey yield its secrets, so the service releases a wrapped key only
//! for a signature over its own challenge and origin.

use std::num::NonZeroUsize;

use attestry_proof::hash::Hash;
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use p256::ecdsa::{RecoveryId, Signature, SigningKey, VerifyingKey, signature::Signer as _};
use serde::{Deserialize, Serialize};
use webauthn_rp::{
    AuthenticatedCredential, DiscoverableAuthenticationServerState,
    DiscoverableCredentialRequestOptions,
    bin::{Decode as _, Encode as _},
    request::{
        AsciiDomain, BackupReq, RpId, auth::AuthenticationVerificationOptions, register::UserHandle,
    },
    response::{
        AuthenticatorAttachment, Backup, CredentialId,
        auth::{DiscoverableAuthentication, DiscoverableAuthenticatorAssertion},
        register::{
            AuthenticatorExtensionOutputStaticState, CompressedP256PubKey, CompressedPubKey,
            CredentialProtectionPolicy, DynamicState, Ed25519PubKey, RsaPubKey, StaticState,
        },
    },
};

use super::{IdentityService, tickets::Tickets};
use crate::{Service, ServiceError};

/// As long as a browser waits for the member.
const CHALLENGE_SECONDS: i64 = 300;
/// Most challenges that wait at once; a further one takes the place of the oldest.
const CHALLENGES_MAX: NonZeroUsize = NonZeroUsize::new(65_536).unwrap(); // Checked when compiling.
/// The secret identifies the passkey, so these are not stored, and the library gets the same values on both sides.
const CREDENTIAL_ID: [u8; 16] = [0; 16];
const USER_HANDLE: [u8; 16] = [0; 16];

type PublicKey<'a> = CompressedPubKey<&'a [u8], &'a [u8], &'a [u8], &'a [u8]>;

/// Ceremonies under way, by challenge.
pub(super) fn challenges() -> Tickets<Vec<u8>> {
    Tickets::new(CHALLENGES_MAX, CHALLENGE_SECONDS)
}

/// Where members use their passkeys.
#[derive(Clone, Debug)]
pub struct RelyingParty {
    /// Scheme, host and port of the pages.
    pub origin: String,
    /// The host.
    pub id: String,
}

impl RelyingParty {
    fn rp_id(&self) -> Result<RpId, ServiceError> {
        AsciiDomain::try_from(self.id.clone())
            .map(RpId::Domain)
            .map_err(|_| refused("this service's address has no host name"))
    }
}

/// A passkey's public key, as a JSON Web Key. Values are in unpadded base64url.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "kty")]
pub enum PasskeyPublicKey {
    /// ES256.
    #[serde(rename = "EC")]
    P256 {
        /// The x-coordinate.
        x: String,
        /// The y-coordinate.
        y: String,
    },
    /// EdDSA.
    #[serde(rename = "OKP")]
    Ed25519 {
        /// The key.
        x: String,
    },
    /// RS256.
    #[serde(rename = "RSA")]
    Rsa {
        /// The modulus.
        n: String,
        /// The exponent.
        e: String,
    },
}

impl PasskeyPublicKey {
    /// Calls `using` with the key in the library's form; `None` if it is malformed.
    fn with<T>(&self, using: impl FnOnce(PublicKey<'_>) -> T) -> Option<T> {
        let decode = |text: &str| URL_SAFE_NO_PAD.decode(text).ok();
        Some(match self {
            Self::P256 { x, y } => {
                let (x, is_odd) = (decode(x)?, decode(y)?.last()? % 2 == 1);
                using(PublicKey::P256(CompressedP256PubKey::try_from((x.as_slice(), is_odd)).ok()?))
            }
            Self::Ed25519 { x } => {
                using(PublicKey::Ed25519(Ed25519PubKey::try_from(decode(x)?.as_slice()).ok()?))
            }
            Self::Rsa { n, e } => {
                let shift =
                    |exponent: u32, byte: &u8| Some(exponent.checked_mul(256)? | u32::from(*byte));
                let exponent = decode(e)?.iter().try_fold(0, shift)?;
                using(PublicKey::Rsa(RsaPubKey::try_from((decode(n)?.as_slice(), exponent)).ok()?))
            }
        })
    }

    pub(super) fn is_well_formed(&self) -> bool {
        self.with(|_| ()).is_some()
    }
}

/// What an authenticator signed.
#[derive(Clone, Debug)]
pub struct Assertion {
    /// The browser's account of challenge and origin.
    pub client_data_json: Vec<u8>,
    /// The authenticator's account of the host and of user verification.
    pub authenticator_data: Vec<u8>,
    /// Over both.
    pub signature: Vec<u8>,
}

impl Assertion {
    fn response(&self) -> Option<DiscoverableAuthentication<16>> {
        let Self { client_data_json, authenticator_data, signature } = self.clone();
        let user = UserHandle::from(USER_HANDLE);
        Some(DiscoverableAuthentication::new(
            CredentialId::try_from(CREDENTIAL_ID.to_vec()).ok()?,
            DiscoverableAuthenticatorAssertion::new(
                client_data_json,
                authenticator_data,
                signature,
                user,
            ),
            AuthenticatorAttachment::None,
        ))
    }

    fn message(&self) -> Vec<u8> {
        [&self.authenticator_data[..], Hash::of(&self.client_data_json).as_bytes()].concat()
    }

    /// The library cannot parse the `hmac-secret` output of security keys that use CTAP's first PIN protocol, and no
    /// extension output matters here. If `key` signed an assertion that has any, this is the same assertion without
    /// them, under a stand-in key, so that the library can make every other check.
    fn without_extensions(&self, key: &PasskeyPublicKey) -> Option<(Self, PasskeyPublicKey)> {
        const FLAGS: usize = 32;
        const FIXED_BYTES: usize = 37;
        const HAS_EXTENSIONS: u8 = 0x80;
        let mut data = self.authenticator_data.get(..FIXED_BYTES)?.to_vec();
        if data[FLAGS] & HAS_EXTENSIONS == 0 || !self.possible_keys().contains(key) {
            return None;
        }
        data[FLAGS] &= !HAS_EXTENSIONS;
        let mut plain = Self { authenticator_data: data, ..self.clone() };
        let signature: Signature = SigningKey::from_slice(&[1; 32]).ok()?.sign(&plain.message());
        plain.signature = signature.to_der().as_bytes().to_vec();
        let stand_in = plain.possible_keys().pop()?;
        Some((plain, stand_in))
    }

    /// The two keys under which an ES256 signature is valid (SEC 1 §4.1.6). One is the passkey's, and no one knows
    /// the other's private key. Empty for another algorithm.
    fn possible_keys(&self) -> Vec<PasskeyPublicKey> {
        let Ok(signature) = Signature::from_der(&self.signature) else { return Vec::new() };
        let message = self.message();
        let recover = |is_y_odd| {
            let id = RecoveryId::new(is_y_odd, false);
            let point =
                VerifyingKey::recover_from_msg(&message, &signature, id).ok()?.to_sec1_point(false);
            let (x, y) = (URL_SAFE_NO_PAD.encode(point.x()?), URL_SAFE_NO_PAD.encode(point.y()?));
            Some(PasskeyPublicKey::P256 { x, y })
        };
        [false, true].into_iter().filter_map(recover).collect()
    }
}

fn refused(cause: impl std::fmt::Display) -> ServiceError {
    ServiceError::Unauthenticated { reason: format!("the passkey was not accepted: {cause}") }
}

fn ticket_name(challenge: &str) -> Hash {
    Hash::of_parts(&[b"attestry/passkey-challenge/v1", challenge.as_bytes()])
}

fn verify(
    ceremony: &[u8],
    party: &RelyingParty,
    response: &DiscoverableAuthentication<16>,
    key: PublicKey<'_>,
) -> Result<(), ServiceError> {
    let extensions = AuthenticatorExtensionOutputStaticState {
        cred_protect: CredentialProtectionPolicy::None,
        hmac_secret: Some(true),
    };
    // Synced passkeys have no signature counter, and a challenge serves once.
    let state = DynamicState {
        user_verified: true,
        backup: Backup::NotEligible,
        sign_count: 0,
        authenticator_attachment: AuthenticatorAttachment::None,
    };
    let (user, key) =
        (UserHandle::from(USER_HANDLE), StaticState { credential_public_key: key, extensions });
    let mut credential =
        AuthenticatedCredential::new(response.raw_id(), &user, key, state).map_err(refused)?;
    let options = AuthenticationVerificationOptions::<&str, &str> {
        allowed_origins: &[party.origin.as_str()],
        backup_requirement: Some(BackupReq::None),
        error_on_unsolicited_extensions: false,
        ..AuthenticationVerificationOptions::default()
    };
    let ceremony = DiscoverableAuthenticationServerState::decode(ceremony).map_err(refused)?;
    ceremony.verify(&party.rp_id()?, response, &mut credential, &options).map(drop).map_err(refused)
}

delegate! {
    to identity;
    #[doc(hidden)]
    async fn passkey_challenge(&'a self, party: &'a RelyingParty) -> Result<String, ServiceError>;
}

impl IdentityService {
    /// Begins a ceremony, and returns its challenge in base64url. Any node can finish it.
    async fn passkey_challenge(&self, party: &RelyingParty) -> Result<String, ServiceError> {
        let rp_id = party.rp_id()?;
        let options = DiscoverableCredentialRequestOptions::passkey(&rp_id);
        let challenge = URL_SAFE_NO_PAD.encode(options.0.challenge.as_data().to_le_bytes());
        let ceremony = options.start_ceremony().map_err(refused)?.0.encode().map_err(refused)?;
        match self.kernel.ledger.nodes() {
            Some(nodes) => nodes.put(ticket_name(&challenge), &ceremony, CHALLENGE_SECONDS).await?,
            None => drop(self.ceremonies.issue(challenge.clone(), ceremony, self.kernel.now())),
        }
        Ok(challenge)
    }

    /// Spends the assertion's challenge and verifies it under one of the `known` keys. For a passkey whose public key
    /// is not known yet, returns the keys to store.
    pub(super) async fn verify_assertion(
        &self,
        party: &RelyingParty,
        assertion: &Assertion,
        known: &[PasskeyPublicKey],
    ) -> Result<Vec<PasskeyPublicKey>, ServiceError> {
        let response = assertion.response().ok_or_else(|| refused("its answer is malformed"))?;
        let challenge = response.challenge_relaxed().map_err(refused)?;
        let challenge = URL_SAFE_NO_PAD.encode(challenge.0.to_le_bytes());
        let ceremony = match self.kernel.ledger.nodes() {
            Some(nodes) => nodes.redeem(ticket_name(&challenge)).await?,
            None => self.ceremonies.redeem(&challenge, self.kernel.now(), |_| true),
        };
        let ceremony =
            ceremony.ok_or_else(|| refused("its challenge was used or has expired; try again"))?;
        let learned = if known.is_empty() { assertion.possible_keys() } else { Vec::new() };
        let mut outcome = Ok(());
        for key in known.iter().chain(&learned) {
            let plain =
                assertion.without_extensions(key).and_then(|(it, key)| Some((it.response()?, key)));
            let (response, key) = plain.as_ref().map_or((&response, key), |(it, key)| (it, key));
            let verified = key.with(|key| verify(&ceremony, party, response, key));
            outcome = verified.unwrap_or_else(|| Err(refused("its public key is malformed")));
            if outcome.is_ok() {
                break;
            }
        }
        outcome.map(|()| learned)
    }
}
