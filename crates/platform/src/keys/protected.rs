//! Keys under a passphrase: `EncryptedPrivateKeyInfo` (RFC 5958 §3) with PBES2 (RFC 8018 §6.2).
//!
//! Written is the form that this program, browsers and OpenSSL all open: PBKDF2 with HMAC-SHA-256,
//! then AES-256-CBC. More is read, within bounds: a file says how much work it is to open it.

use pkcs8::{
    EncryptedPrivateKeyInfoRef, SecretDocument,
    der::asn1::OctetStringRef,
    pkcs5::{
        self, EncryptionScheme,
        pbes2::{Kdf, Parameters},
    },
};

use super::passphrase::Passphrase;
use crate::entropy::{Entropy, random_bytes};

/// Rounds of PBKDF2 that a new file takes.
const ROUNDS: u32 = 600_000;
/// Most that are done for a file: some seconds.
const ROUNDS_MAX: u32 = 10_000_000;
/// Most memory that scrypt works through for a file.
const SCRYPT_BYTES_MAX: u64 = 256 << 20;
const SALT_BYTES: usize = 16;

/// Why a protected key cannot be opened.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ProtectionError {
    /// It has another passphrase, or was damaged.
    #[error("wrong passphrase")]
    WrongPassphrase,
    /// It asks for too much time.
    #[error(
        "decrypting it takes {found} rounds, above the limit of {most}; it was not created by \
         attestry"
    )]
    TooManyRounds {
        /// What the file asks for.
        found: u32,
        /// What is done.
        most: u32,
    },
    /// It asks for too much memory.
    #[error(
        "decrypting it takes {found} bytes of memory, above the limit of {most}; it was not \
         created by attestry"
    )]
    TooMuchMemory {
        /// What the file asks for.
        found: u64,
        /// What is used.
        most: u64,
    },
    /// It is protected by other means.
    #[error(
        "its encryption scheme is not supported; convert it with: openssl pkcs8 -topk8 -iter \
         600000 -in FILE -out NEWFILE"
    )]
    Unknown,
}

/// Protects a key with fresh salt.
///
/// # Errors
/// If it cannot be encoded.
pub(super) fn protect(
    key: &SecretDocument,
    passphrase: &Passphrase,
    entropy: &dyn Entropy,
) -> pkcs8::Result<SecretDocument> {
    let salt: [u8; SALT_BYTES] = random_bytes(entropy);
    let parameters =
        Parameters::generate_pbkdf2_sha256_aes256cbc(ROUNDS, &salt, random_bytes(entropy))?;
    let sealed = parameters.encrypt(passphrase.as_bytes(), key.as_bytes())?;
    SecretDocument::try_from(EncryptedPrivateKeyInfoRef {
        encryption_algorithm: parameters.into(),
        encrypted_data: OctetStringRef::new(&sealed)?,
    })
}

/// Opens what a passphrase protects.
///
/// # Errors
/// See [`ProtectionError`].
pub(super) fn open(
    protected: &[u8],
    passphrase: &Passphrase,
) -> Result<SecretDocument, ProtectionError> {
    let info = EncryptedPrivateKeyInfoRef::try_from(protected);
    let info = info.map_err(|_| ProtectionError::Unknown)?;
    let EncryptionScheme::Pbes2(parameters) = &info.encryption_algorithm else {
        return Err(ProtectionError::Unknown);
    };
    require_bounds(&parameters.kdf)?;
    info.decrypt(passphrase.as_bytes()).map_err(|error| match error {
        pkcs8::Error::EncryptedPrivateKey(
            pkcs5::Error::AlgorithmParametersInvalid { .. }
            | pkcs5::Error::UnsupportedAlgorithm { .. },
        ) => ProtectionError::Unknown,
        _ => ProtectionError::WrongPassphrase,
    })
}

fn require_bounds(derivation: &Kdf) -> Result<(), ProtectionError> {
    match derivation {
        Kdf::Pbkdf2(asked) if asked.iteration_count > ROUNDS_MAX => {
            let (found, most) = (asked.iteration_count, ROUNDS_MAX);
            Err(ProtectionError::TooManyRounds { found, most })
        }
        Kdf::Pbkdf2(_) => Ok(()),
        Kdf::Scrypt(asked) if asked.cost_parameter.is_power_of_two() => {
            let sizes: [u64; 3] = [128, asked.block_size.into(), asked.parallelization.into()];
            let found = sizes.into_iter().fold(asked.cost_parameter, u64::saturating_mul);
            let most = SCRYPT_BYTES_MAX;
            if found <= most { Ok(()) } else { Err(ProtectionError::TooMuchMemory { found, most }) }
        }
        _ => Err(ProtectionError::Unknown),
    }
}

#[cfg(test)]
mod tests {
    use pkcs8::pkcs5::pbes2::{EncryptionScheme as Cipher, Pbkdf2Params, ScryptParams};

    use super::*;
    use crate::entropy::OsEntropy;

    const KEY: &[u8] = &[0x30, 3, 2, 1, 0];

    /// A file that asks for this to be opened, and has nothing in it.
    fn asking_for(kdf: Kdf) -> SecretDocument {
        let parameters = Parameters { kdf, encryption: Cipher::Aes256Cbc { iv: [0; 16] } };
        SecretDocument::try_from(EncryptedPrivateKeyInfoRef {
            encryption_algorithm: parameters.into(),
            encrypted_data: OctetStringRef::new(&[0; 16]).unwrap(),
        })
        .unwrap()
    }

    fn refusal(protected: &[u8], passphrase: &str) -> ProtectionError {
        open(protected, &Passphrase::new(passphrase)).err().unwrap()
    }

    fn scrypt(cost_parameter: u64, block_size: u16, parallelization: u16) -> Kdf {
        let salt = b"salt".as_slice().try_into().unwrap();
        ScryptParams { salt, cost_parameter, block_size, parallelization, key_length: None }.into()
    }

    #[test]
    fn a_key_is_opened_by_its_passphrase_alone() {
        let key = SecretDocument::try_from(KEY).unwrap();
        let passphrase = Passphrase::new("four words in it");
        let entropy = OsEntropy;
        let protected = protect(&key, &passphrase, &entropy).unwrap();
        assert_eq!(open(protected.as_bytes(), &passphrase).unwrap().as_bytes(), KEY);
        let wrong = refusal(protected.as_bytes(), "four words in That");
        assert_eq!(wrong, ProtectionError::WrongPassphrase);
        let again = protect(&key, &passphrase, &entropy).unwrap();
        assert_ne!(again.as_bytes(), protected.as_bytes());
    }

    #[test]
    fn no_file_asks_for_more_than_is_given() {
        let rounds = |count| Kdf::from(Pbkdf2Params::hmac_sha256(count, b"salt").unwrap());
        let few = asking_for(rounds(1));
        assert_eq!(refusal(few.as_bytes(), "x"), ProtectionError::WrongPassphrase);
        let many = asking_for(rounds(ROUNDS_MAX + 1));
        let (found, most) = (ROUNDS_MAX + 1, ROUNDS_MAX);
        assert_eq!(refusal(many.as_bytes(), "x"), ProtectionError::TooManyRounds { found, most });
        let some = asking_for(scrypt(16, 8, 1));
        assert_eq!(refusal(some.as_bytes(), "x"), ProtectionError::WrongPassphrase);
        for kdf in [scrypt(1 << 40, 8, 1), scrypt(1 << 14, 8, u16::MAX), scrypt(1 << 63, 8, 8)] {
            let refused = refusal(asking_for(kdf).as_bytes(), "x");
            assert!(matches!(refused, ProtectionError::TooMuchMemory { .. }), "{refused}");
        }
    }

    #[test]
    fn what_makes_no_sense_is_refused_without_trying() {
        for kdf in [scrypt(0, 8, 1), scrypt(3, 8, 1), scrypt(16, 0, 1), scrypt(16, 8, 0)] {
            let refused = refusal(asking_for(kdf).as_bytes(), "x");
            assert_eq!(refused, ProtectionError::Unknown);
        }
        for bytes in [&[][..], KEY, &[0x30, 0]] {
            assert_eq!(refusal(bytes, "x"), ProtectionError::Unknown);
        }
    }
}
