//! Wraps a private key for Transit's import, so that only the key service can read it.

use attestry_platform::keys::LocalSigner;
use aws_lc_rs::{
    key_wrap::{AES_256, AesKek, KeyWrapPadded as _},
    rsa::{OAEP_SHA256_MGF1SHA256, OaepPublicEncryptingKey, PublicEncryptingKey},
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use zeroize::Zeroizing;

/// What precedes the seed in an Ed25519 key in PKCS #8, version 1 (RFC 8410, section 7).
const PKCS8_PREFIX: [u8; 16] =
    [0x30, 0x2e, 2, 1, 0, 0x30, 5, 6, 3, 0x2b, 0x65, 0x70, 4, 0x22, 4, 0x20];

/// A new AES key under the mount's RSA key (OAEP), followed by the private key under that AES key (RFC 5649), in base64.
/// `None` if `wrapping_key` is no RSA public key in PEM.
pub(super) fn wrap(key: &LocalSigner, wrapping_key: &str) -> Option<String> {
    let body = wrapping_key.lines().filter(|line| !line.starts_with("-----"));
    let der = STANDARD.decode(String::from_iter(body)).ok()?;
    let rsa = OaepPublicEncryptingKey::new(PublicEncryptingKey::from_der(&der).ok()?).ok()?;
    let mut aes = Zeroizing::new([0; 32]);
    aws_lc_rs::rand::fill(aes.as_mut_slice()).ok()?;
    let mut buffer = vec![0; rsa.ciphertext_size()];
    let mut wrapped = rsa.encrypt(&OAEP_SHA256_MGF1SHA256, &*aes, &mut buffer, None).ok()?.to_vec();
    let private = Zeroizing::new([&PKCS8_PREFIX[..], key.secret().as_bytes()].concat());
    let aes = AesKek::new(&AES_256, &*aes).ok()?;
    wrapped.extend_from_slice(aes.wrap_with_padding(&private, &mut buffer).ok()?);
    Some(STANDARD.encode(wrapped))
}
