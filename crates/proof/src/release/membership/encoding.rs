//! A proof of membership in deterministic CBOR (RFC 8949 §4.2.1). It is mostly hashes, which JSON would double.

use uuid::Uuid;

use super::{MAX_MEMBERSHIP_BYTES, MembershipError, MembershipProof, ShownList, ShownMember};
use crate::{
    cose::{
        cbor::{put_array, put_bytes, put_null, put_text, put_uint},
        item::Item::{self, Array, Bytes, Null, Text},
    },
    hash::{HASH_BYTES, Hash},
    manifest::FileRecord,
    release::Member,
};

const SCHEMA: &str = "attestry/membership/v1";

impl MembershipProof {
    /// Its one encoding.
    ///
    /// # Errors
    /// [`MembershipError::TooLarge`].
    pub fn to_bytes(&self) -> Result<Vec<u8>, MembershipError> {
        let mut out = Vec::new();
        put_array(&mut out, 3);
        put_text(&mut out, SCHEMA);
        put_lemmas(&mut out, &self.lemmas);
        put_array(&mut out, self.members.len());
        self.members.iter().for_each(|shown| put_member(&mut out, shown));
        if out.len() > MAX_MEMBERSHIP_BYTES { Err(MembershipError::TooLarge) } else { Ok(out) }
    }

    /// Reads what [`MembershipProof::to_bytes`] writes.
    ///
    /// # Errors
    /// [`MembershipError::TooLarge`], [`MembershipError::Cbor`], [`MembershipError::Shape`].
    pub fn parse(bytes: &[u8]) -> Result<Self, MembershipError> {
        if bytes.len() > MAX_MEMBERSHIP_BYTES {
            return Err(MembershipError::TooLarge);
        }
        proof(&Item::read(bytes)?).ok_or(MembershipError::Shape)
    }
}

fn put_member(
    out: &mut Vec<u8>,
    ShownMember { index, member, request, deliverable }: &ShownMember,
) {
    put_array(out, 7);
    put_uint(out, *index as u64);
    put_bytes(out, member.submission.as_bytes());
    for digest in [member.request, member.deliverable, member.clearance] {
        put_bytes(out, digest.as_bytes());
    }
    put_list(out, request.as_ref());
    put_list(out, deliverable.as_ref());
}

fn put_list(out: &mut Vec<u8>, list: Option<&ShownList>) {
    let Some(ShownList { count, files, lemmas }) = list else { return put_null(out) };
    put_array(out, 3);
    put_uint(out, *count);
    put_lemmas(out, lemmas);
    put_array(out, files.len());
    for (index, file) in files {
        put_array(out, 6);
        put_uint(out, *index as u64);
        put_text(out, &file.path);
        put_uint(out, file.size);
        put_text(out, &file.media_type);
        put_bytes(out, file.sha256.as_bytes());
        put_bytes(out, &file.salt);
    }
}

fn put_lemmas(out: &mut Vec<u8>, lemmas: &[Hash]) {
    put_bytes(out, &lemmas.iter().flat_map(|lemma| lemma.0).collect::<Vec<u8>>());
}

fn proof(item: &Item<'_>) -> Option<MembershipProof> {
    let [Text(SCHEMA), Bytes(hashes), Array(members)] = array(item)? else { return None };
    let members: Vec<_> = members.iter().map(member).collect::<Option<_>>()?;
    let rises = members.is_sorted_by(|one, next| one.index < next.index);
    rises.then_some(MembershipProof { members, lemmas: lemmas(hashes)? })
}

fn member(item: &Item<'_>) -> Option<ShownMember> {
    let [index, Bytes(id), request, deliverable, clearance, asked, delivered] = array(item)? else {
        return None;
    };
    let member = Member {
        submission: Uuid::from_slice(id).ok()?,
        request: hash(request)?,
        deliverable: hash(deliverable)?,
        clearance: hash(clearance)?,
    };
    let side = |item: &Item<'_>| if *item == Null { Some(None) } else { list(item).map(Some) };
    let (request, deliverable) = (side(asked)?, side(delivered)?);
    Some(ShownMember { index: position(index)?, member, request, deliverable })
}

fn list(item: &Item<'_>) -> Option<ShownList> {
    let [count, Bytes(hashes), Array(files)] = array(item)? else { return None };
    let files: Vec<_> = files.iter().map(file).collect::<Option<_>>()?;
    let rises = files.is_sorted_by(|one, next| one.0 < next.0);
    rises.then_some(ShownList { count: count.unsigned()?, files, lemmas: lemmas(hashes)? })
}

fn file(item: &Item<'_>) -> Option<(usize, FileRecord)> {
    let [index, Text(path), size, Text(media_type), sha256, Bytes(salt)] = array(item)? else {
        return None;
    };
    let record = FileRecord {
        path: (*path).to_owned(),
        size: size.unsigned()?,
        media_type: (*media_type).to_owned(),
        sha256: hash(sha256)?,
        salt: (*salt).try_into().ok()?,
    };
    Some((position(index)?, record))
}

fn lemmas(hashes: &[u8]) -> Option<Vec<Hash>> {
    hashes.chunks(HASH_BYTES).map(Hash::from_slice).collect()
}

fn array<'i, 'b>(item: &'i Item<'b>) -> Option<&'i [Item<'b>]> {
    if let Array(items) = item { Some(items) } else { None }
}

fn hash(item: &Item<'_>) -> Option<Hash> {
    if let Bytes(bytes) = item { Hash::from_slice(bytes) } else { None }
}

fn position(item: &Item<'_>) -> Option<usize> {
    item.unsigned()?.try_into().ok()
}
