//! Parsers of signed records and state files. Whatever the bytes, none panics, and what was parsed can be written back.

use attestry_proof::cose::key::{encode_key, encode_key_set, parse_key, parse_key_set};
use attestry_proof::cose::statement::split_statements;
use attestry_proof::cose::{
    Receipt, SignedStatement, TransparentStatement, UnsignedStatement, cbor,
};
use attestry_proof::hash::Hash;
use attestry_proof::key::PublicKey;
use attestry_proof::manifest::Manifest;
use attestry_proof::pack::{PackFault, PackIndex, check_files};
use attestry_proof::release::{LINE_BYTES, MemberList, MembershipProof};
use attestry_proof::size::TreeSize;
use attestry_verify::follow::Follower;
use attestry_verify::release::Cache;

const STATEMENTS_MAX: usize = 16;

/// The public key of RFC 8032 §7.1, test 1: any key will do, since nothing here must verify.
fn somebody() -> PublicKey {
    let bytes = [
        0xd7, 0x5a, 0x98, 0x01, 0x82, 0xb1, 0x0a, 0xb7, 0xd5, 0x4b, 0xfe, 0xd3, 0xc9, 0x64, 0x07,
        0x3a, 0x0e, 0xe1, 0x72, 0xf3, 0xda, 0xa6, 0x23, 0x25, 0xaf, 0x02, 0x1a, 0x68, 0xf7, 0x07,
        0x51, 0x1a,
    ];
    PublicKey::from_bytes(&bytes).expect("a point of the curve")
}

pub fn fuzz_cbor(data: &[u8]) {
    let accepted = cbor::check(data).is_ok();
    assert_eq!(cbor::decode(data).is_ok(), accepted, "the check and the decoder disagree");
    if let Ok(length) = cbor::item_length(data) {
        assert!(length <= data.len(), "an item longer than its bytes");
        assert!(cbor::check(&data[..length]).is_ok(), "the item alone is no item");
    }
}

pub fn fuzz_entry(data: &[u8]) {
    let Ok(statement) = SignedStatement::parse_entry(data) else { return };
    assert_eq!(statement.entry_bytes(), data, "an entry has one encoding");
    let unsigned = UnsignedStatement::new(statement.header().clone(), statement.payload_digest());
    let rebuilt = unsigned.expect("a header that was read").attach(*statement.signature());
    assert_eq!(rebuilt.entry_bytes(), data, "the header does not say everything");
    let _ = statement.verify(&somebody());
}

pub fn fuzz_statement(data: &[u8]) {
    let Ok((statement, attachments)) = SignedStatement::parse(data) else { return };
    let entry = statement.entry_bytes();
    let again = SignedStatement::parse_entry(&entry).expect("an entry without attachments");
    assert_eq!(again.leaf_hash(), statement.leaf_hash());
    let encoded = attachments.encode(&statement).expect("attachments that were read");
    let (_, read) = SignedStatement::parse(&encoded).expect("what was written");
    assert_eq!(read, attachments);
}

pub fn fuzz_statement_sequence(data: &[u8]) {
    let Ok(items) = split_statements(data, STATEMENTS_MAX) else { return };
    assert!(items.len() <= STATEMENTS_MAX);
    assert_eq!(items.concat(), data, "bytes between the items");
}

pub fn fuzz_receipt(data: &[u8]) {
    let Ok(receipt) = Receipt::parse(data) else { return };
    let (leaf, key) = (Hash::of(b"leaf"), somebody());
    let origin = receipt.origin().to_owned();
    assert!(receipt.verify_inclusion(&leaf, &key, &origin).is_err(), "nobody signed this");
    let _ = receipt.verify_consistency(TreeSize(6), &leaf, &key, &origin);
}

pub fn fuzz_transparent_statement(data: &[u8]) {
    let Ok(statement) = TransparentStatement::parse(data) else { return };
    let encoded = statement.encode().expect("what was read is within limits");
    assert_eq!(TransparentStatement::parse(&encoded).expect("what was written"), statement);
}

pub fn fuzz_cose_key(data: &[u8]) {
    if let Ok(key) = parse_key(data) {
        assert_eq!(parse_key(&encode_key(&key)), Ok(key));
    }
}

pub fn fuzz_cose_key_set(data: &[u8]) {
    if let Ok(keys) = parse_key_set(data) {
        assert_eq!(parse_key_set(&encode_key_set(&keys)), Ok(keys));
    }
}

/// Lines as `members.jsonl` has them.
pub fn fuzz_release_members(data: &[u8]) {
    let mut members = MemberList::default();
    for line in data.chunks(LINE_BYTES) {
        let Ok(member) = members.push_line(line) else { return };
        assert_eq!(member.to_line().as_bytes(), line, "a member has one spelling");
    }
    let Ok(commitment) = members.commitment() else { return };
    let proof = members.prove(&[0]).expect("the first member");
    let first =
        attestry_proof::release::Member::parse_line(&data[..LINE_BYTES]).expect("read above");
    assert_eq!(proof.verify(&commitment, members.count(), &[first]), Ok(()));
}

pub fn fuzz_membership_proof(data: &[u8]) {
    let Ok(proof) = MembershipProof::parse(data) else { return };
    assert_eq!(proof.to_bytes().as_deref(), Ok(data));
    assert!(proof.verify(&Hash::of(b"commitment"), 2).is_err(), "it is of another release");
}

pub fn fuzz_manifest_openings(data: &[u8]) {
    let Ok(manifest) = Manifest::parse_openings(data) else { return };
    let again = Manifest::parse_openings(&manifest.to_openings()).expect("what was written");
    assert_eq!(again.commitment(), manifest.commitment());
}

pub fn fuzz_pack_index(data: &[u8]) {
    let Ok(index) = PackIndex::parse(data) else { return };
    let bytes = index.to_json();
    assert!(PackIndex::is_one(&bytes), "an index that is not taken for one");
    assert_eq!(PackIndex::parse(&bytes).expect("what was written"), index);
    check_files(&index, &index.files).expect("the files it names");
    if let Some((last, rest)) = index.files.split_last() {
        let missing = PackFault::Missing { path: last.path.clone() };
        assert_eq!(check_files(&index, rest), Err(missing));
    }
}

pub fn fuzz_log_follower(data: &[u8]) {
    let Ok(follower) = Follower::read(data) else { return };
    let mut kept = Vec::new();
    assert!(follower.write(&mut kept).is_ok());
    assert_eq!(Follower::read(kept.as_slice()).as_ref(), Ok(&follower));
}

/// As it is, and with a checksum that fits, so that what is in it is looked at too.
pub fn fuzz_verified_cache(data: &[u8]) {
    let sealed = [data, &Hash::of(data).0].concat();
    for bytes in [data, &sealed] {
        if let Ok(cache) = Cache::parse(bytes) {
            assert_eq!(cache.to_bytes(), bytes, "a cache has one form");
        }
    }
}
