//! The record of one transaction, and its encryption with HPKE (RFC 9180).

use rustls::crypto::{
    aws_lc_rs::hpke::DH_KEM_X25519_HKDF_SHA256_CHACHA20_POLY1305 as SUITE,
    hpke::{EncapsulatedSecret, Hpke as _, HpkePublicKey},
};
use uuid::Uuid;
use zeroize::Zeroizing;

use super::{Database, Queued};
use crate::db::Value;

const KEY_BYTES: usize = 32;
const LABEL: &[u8] = b"attestry/replica-record/v1";

/// A backup's X25519 keys. The service gets only the public key, so it cannot read what it has shipped.
#[derive(Clone)]
pub struct KeyPair(Zeroizing<Vec<u8>>);

impl KeyPair {
    /// # Errors
    /// The system has no randomness.
    pub fn generate() -> Result<Self, sqlx::Error> {
        let (public, secret) = SUITE.generate_key_pair().map_err(failed)?;
        Ok(Self(Zeroizing::new([secret.secret_bytes(), &public.0].concat())))
    }

    /// Reads what [`Self::as_bytes`] returns: the secret key, and then the public key.
    #[must_use]
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        (bytes.len() == 2 * KEY_BYTES).then(|| Self(Zeroizing::new(bytes.to_vec())))
    }

    #[must_use]
    pub fn as_bytes(&self) -> &[u8] {
        &self.0
    }

    pub(super) fn public(&self) -> &[u8] {
        &self.0[KEY_BYTES..]
    }
}

fn failed(error: rustls::Error) -> sqlx::Error {
    sqlx::Error::Encode(error.into())
}

/// One item of a record.
pub(super) enum Change {
    /// `rows` is the number of changed rows, if SQLite reported it.
    Statement { sql: String, values: Vec<Value>, rows: Option<u64> },
    /// A key and its wrapped form. The key-encryption key that wrapped it does not survive the machine.
    Key { wrapped: Vec<u8>, key: Zeroizing<Vec<u8>> },
    /// Later records are encrypted for these keys. So each backup can read the whole chain after it, and none of it before.
    Successor(KeyPair),
}

const STATEMENT: u8 = 1;
const KEY: u8 = 2;
const SUCCESSOR: u8 = 3;

/// A record that is being written. Numbers are LEB128, and byte strings follow their length.
pub(super) struct Writer(Zeroizing<Vec<u8>>);

impl Writer {
    /// `schema` is the last migration of the database.
    pub fn new(schema: i64) -> Self {
        let mut writer = Self(Zeroizing::default());
        writer.number(schema.cast_unsigned());
        writer
    }

    pub fn length(&self) -> usize {
        self.0.len()
    }

    pub fn truncate(&mut self, length: usize) {
        self.0.truncate(length);
    }

    fn number(&mut self, mut number: u64) {
        while number >= 0x80 {
            self.0.push(number as u8 | 0x80);
            number >>= 7;
        }
        self.0.push(number as u8);
    }

    fn bytes(&mut self, bytes: &[u8]) {
        self.number(bytes.len() as u64);
        self.0.extend_from_slice(bytes);
    }

    /// Begins a statement, which [`Self::end_statement`] completes.
    pub fn begin_statement(&mut self, sql: &str, values: &[Value]) {
        self.0.push(STATEMENT);
        self.bytes(sql.as_bytes());
        self.number(values.len() as u64);
        for value in values {
            match value {
                Value::Integer(None) | Value::Text(None) | Value::Bytes(None) => self.0.push(0),
                Value::Integer(Some(integer)) => {
                    self.0.push(1);
                    self.number(integer.cast_unsigned());
                }
                Value::Text(Some(text)) => {
                    self.0.push(2);
                    self.bytes(text.as_bytes());
                }
                Value::Bytes(Some(bytes)) => {
                    self.0.push(3);
                    self.bytes(bytes);
                }
            }
        }
    }

    pub fn end_statement(&mut self, rows: Option<u64>) {
        self.number(rows.map_or(0, |rows| rows + 1));
    }

    pub fn key(&mut self, wrapped: &[u8], key: &[u8]) {
        self.0.push(KEY);
        self.bytes(wrapped);
        self.bytes(key);
    }

    pub fn successor(&mut self, keys: &KeyPair) {
        self.0.push(SUCCESSOR);
        self.bytes(keys.as_bytes());
    }

    /// Encrypts the record for this place in a chain.
    pub fn seal(
        &self,
        chain: &[u8],
        database: Database,
        sequence: u64,
        recipient: Vec<u8>,
    ) -> Result<Vec<u8>, sqlx::Error> {
        let place = place(chain, database, sequence);
        let sealed = SUITE.seal(LABEL, &place, &self.0, &HpkePublicKey(recipient));
        sealed.map(|(secret, ciphertext)| [secret.0, ciphertext].concat()).map_err(failed)
    }
}

fn place(chain: &[u8], database: Database, sequence: u64) -> Vec<u8> {
    [chain, &[database as u8], &sequence.to_be_bytes()].concat()
}

/// A decrypted record.
pub(super) struct Record {
    pub schema: i64,
    pub changes: Vec<Change>,
}

impl Record {
    /// Returns `None` if the record is for other keys or another place, or is malformed.
    pub fn open(chain: Uuid, queued: &Queued, keys: &KeyPair) -> Option<Self> {
        let (encapsulated, ciphertext) = queued.record.split_at_checked(KEY_BYTES)?;
        let encapsulated = EncapsulatedSecret(encapsulated.to_vec());
        let place = place(chain.as_bytes(), queued.database, queued.sequence);
        let secret = keys.0[..KEY_BYTES].to_vec().into();
        let plain = SUITE.open(&encapsulated, LABEL, &place, ciphertext, &secret).ok()?;
        let plain = Zeroizing::new(plain);
        let mut reader = Reader(&plain);
        let mut record = Self { schema: reader.number()?.cast_signed(), changes: Vec::new() };
        while let Some(kind) = reader.byte() {
            record.changes.push(reader.change(kind)?);
        }
        Some(record)
    }
}

struct Reader<'a>(&'a [u8]);

impl<'a> Reader<'a> {
    fn byte(&mut self) -> Option<u8> {
        self.0.split_off_first().copied()
    }

    fn number(&mut self) -> Option<u64> {
        let mut number = 0;
        for shift in (0..u64::BITS).step_by(7) {
            let byte = self.byte()?;
            number |= u64::from(byte & 0x7f) << shift;
            if byte < 0x80 {
                return Some(number);
            }
        }
        None
    }

    fn bytes(&mut self) -> Option<&'a [u8]> {
        let length = usize::try_from(self.number()?).ok()?;
        self.0.split_off(..length)
    }

    fn text(&mut self) -> Option<String> {
        String::from_utf8(self.bytes()?.to_vec()).ok()
    }

    fn value(&mut self) -> Option<Value> {
        Some(match self.byte()? {
            0 => Value::Integer(None),
            1 => Value::Integer(Some(self.number()?.cast_signed())),
            2 => Value::Text(Some(self.text()?)),
            3 => Value::Bytes(Some(self.bytes()?.to_vec())),
            _ => return None,
        })
    }

    fn change(&mut self, kind: u8) -> Option<Change> {
        Some(match kind {
            STATEMENT => Change::Statement {
                sql: self.text()?,
                values: (0..self.number()?).map(|_| self.value()).collect::<Option<_>>()?,
                rows: self.number()?.checked_sub(1),
            },
            KEY => Change::Key {
                wrapped: self.bytes()?.to_vec(),
                key: Zeroizing::new(self.bytes()?.to_vec()),
            },
            SUCCESSOR => Change::Successor(KeyPair::from_bytes(self.bytes()?)?),
            _ => return None,
        })
    }
}
