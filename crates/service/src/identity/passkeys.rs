//! WebAuthn assertions. Any subdomain can make a passkey yield its secrets, so the service releases a wrapped key only
//! for a signature over its own challenge and origin.

use std::{num::NonZeroUsize, ops::RangeInclusive};

use attestry_proof::{hash::Hash, key::PublicKey};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use coset::{CborSerializable as _, CoseKey, CoseKeyBuilder, KeyType, Label, cbor::Value, iana};
use p256::ecdsa::{RecoveryId, Signature, VerifyingKey};
use passki::{
    AuthenticationCredential, AuthenticationOptions, AuthenticationState, ClientData, Passki,
    StoredPasskey, UserVerificationRequirement,
};
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::{IdentityService, tickets::Tickets};
use crate::{ServiceError, boxed};

/// As long as a browser waits for the member.
const CHALLENGE_SECONDS: i64 = 300;
/// Most challenges that wait at once; a further one takes the place of the oldest.
const CHALLENGES_MAX: NonZeroUsize = NonZeroUsize::new(65_536).unwrap(); // Checked when compiling.
/// The sizes of an RSA modulus that can be verified: 2,048 to 8,192 bits.
const RSA_MODULUS_BYTES: RangeInclusive<usize> = 256..=1024;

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
    fn verifier(&self) -> Passki {
        Passki::new(&self.id, &[&self.origin], &self.id)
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
    /// The key in COSE form, with its algorithm; `None` if it is malformed.
    fn to_cose(&self) -> Option<(CoseKey, iana::Algorithm)> {
        let decode = |text: &str| URL_SAFE_NO_PAD.decode(text).ok();
        Some(match self {
            Self::P256 { x, y } => {
                // Stored keys are defined by x and the parity of y.
                let compressed = [vec![2 | (decode(y)?.last()? & 1)], decode(x)?].concat();
                let point = VerifyingKey::from_sec1_bytes(&compressed).ok()?.to_sec1_point(false);
                let (x, y) = (point.x()?.to_vec(), point.y()?.to_vec());
                let key = CoseKeyBuilder::new_ec2_pub_key(iana::EllipticCurve::P_256, x, y);
                (key.build(), iana::Algorithm::ES256)
            }
            Self::Ed25519 { x } => {
                let x = PublicKey::from_bytes(&decode(x)?).ok()?.as_bytes().to_vec();
                let curve = Value::from(iana::EllipticCurve::Ed25519 as i64);
                let key = CoseKeyBuilder::new_okp_key()
                    .param(iana::OkpKeyParameter::Crv as i64, curve)
                    .param(iana::OkpKeyParameter::X as i64, Value::Bytes(x));
                (key.build(), iana::Algorithm::EdDSA)
            }
            Self::Rsa { n, e } => {
                let integer = |text| -> Option<Vec<u8>> {
                    Some(decode(text)?.into_iter().skip_while(|byte| *byte == 0).collect())
                };
                let modulus = integer(n).filter(|it| RSA_MODULUS_BYTES.contains(&it.len()))?;
                let exponent = integer(e)
                    .filter(|it| matches!(it[..], [3..=u8::MAX] | [_, _, ..]) && it.len() <= 4)?;
                let params = vec![
                    (Label::Int(iana::RsaKeyParameter::N as i64), Value::Bytes(modulus)),
                    (Label::Int(iana::RsaKeyParameter::E as i64), Value::Bytes(exponent)),
                ];
                let kty = KeyType::Assigned(iana::KeyType::RSA);
                (CoseKey { kty, params, ..CoseKey::default() }, iana::Algorithm::RS256)
            }
        })
    }

    /// The key as the library stores it. The signature counter stays at zero: synced passkeys have none, and a
    /// challenge is used once.
    fn to_stored(&self) -> Option<StoredPasskey> {
        let (key, algorithm) = self.to_cose()?;
        let mut stored = StoredPasskey::default();
        stored.public_key = key.to_vec().ok()?;
        stored.algorithm = algorithm as i32;
        Some(stored)
    }

    pub(super) fn is_well_formed(&self) -> bool {
        self.to_cose().is_some()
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
    /// The assertion as a browser would send it. The secret identifies the passkey, so there is no credential ID.
    fn credential(&self) -> Result<AuthenticationCredential, serde_json::Error> {
        let response = json!({
            "clientDataJSON": URL_SAFE_NO_PAD.encode(&self.client_data_json),
            "authenticatorData": URL_SAFE_NO_PAD.encode(&self.authenticator_data),
            "signature": URL_SAFE_NO_PAD.encode(&self.signature),
        });
        serde_json::from_value(json!({ "rawId": "", "response": response }))
    }

    fn message(&self) -> Vec<u8> {
        [&self.authenticator_data[..], Hash::of(&self.client_data_json).as_bytes()].concat()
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

impl IdentityService {
    /// Begins a ceremony, and returns its challenge in base64url. Any node can finish it.
    #[boxed]
    pub async fn passkey_challenge(&self, party: &RelyingParty) -> Result<String, ServiceError> {
        let mut options = AuthenticationOptions::default();
        options.user_verification = UserVerificationRequirement::Required;
        let (request, state) =
            party.verifier().start_passkey_authentication(&[], options).map_err(refused)?;
        let challenge = request.challenge;
        let ceremony = serde_json::to_vec(&state).map_err(refused)?;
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
        let credential = assertion.credential().map_err(refused)?;
        let challenge =
            ClientData::from_bytes(&assertion.client_data_json).map_err(refused)?.challenge;
        let ceremony = match self.kernel.ledger.nodes() {
            Some(nodes) => nodes.redeem(ticket_name(&challenge)).await?,
            None => self.ceremonies.redeem(&challenge, self.kernel.now(), |_| true),
        };
        // During an upgrade, another node may have stored the ceremony in another form.
        let state: AuthenticationState = ceremony
            .and_then(|stored| serde_json::from_slice(&stored).ok())
            .ok_or_else(|| refused("its challenge was used or has expired; try again"))?;
        let learned = if known.is_empty() { assertion.possible_keys() } else { Vec::new() };
        let verifier = party.verifier();
        let verify = |key: &PasskeyPublicKey| {
            let key = key.to_stored().ok_or_else(|| refused("its public key is malformed"))?;
            verifier.finish_passkey_authentication(&credential, &state, &key).map_err(refused)
        };
        let mut outcome = Ok(());
        for key in known.iter().chain(&learned) {
            outcome = verify(key).map(drop);
            if outcome.is_ok() {
                break;
            }
        }
        outcome.map(|()| learned)
    }
}
