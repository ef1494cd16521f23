//! Fetches many statements, payloads or clause texts in one request. A service of an earlier release gets one request for each.

use attestry_api::transparency::log::ClauseSetInfo;
use attestry_platform::limits::STATEMENTS_ASKED_MAX;
use attestry_proof::{
    cose::statement::split_statements,
    hash::Hash,
    size::{LeafIndex, TreeSize},
};

use crate::{Client, decisions::is_unknown_route, failure::Failure};

#[doc(hidden)]
impl Client {
    /// As [`Client::transparent_statement`] for each position. A published payload may be attached.
    pub async fn transparent_statements(
        &self,
        indices: &[LeafIndex],
    ) -> Result<Vec<Vec<u8>>, Failure> {
        let size = indices.iter().map(|index| index.0.saturating_add(1)).max();
        let Some(size) = size else { return Ok(Vec::new()) };
        self.witnessed(TreeSize(size)).await?;
        let mut statements = Vec::with_capacity(indices.len());
        for some in indices.chunks(STATEMENTS_ASKED_MAX) {
            let entries = Vec::from_iter(some.iter().map(LeafIndex::to_string)).join(",");
            let path = format!("/api/v1/transparent-statements?entries={entries}&wait=true");
            let answer = match self.identity {
                Some(_) => self.get_signed_bytes(&path).await,
                None => self.get_bytes(&path).await,
            };
            match answer {
                Ok(sequence) => {
                    let items = split_statements(&sequence, some.len()).ok();
                    let items = items.filter(|items| items.len() == some.len());
                    let malformed =
                        || Failure::service("the service returned malformed statements");
                    statements.extend(items.ok_or_else(malformed)?.into_iter().map(Vec::from));
                }
                Err(failure) if is_unknown_route(&failure) => {
                    for index in some {
                        statements.push(self.transparent_statement(*index).await?);
                    }
                }
                Err(failure) => return Err(failure),
            }
        }
        Ok(statements)
    }

    /// As [`Client::public_payload`] for each hash.
    pub async fn public_payloads(&self, digests: &[Hash]) -> Result<Vec<Vec<u8>>, Failure> {
        let mut payloads = Vec::with_capacity(digests.len());
        for some in digests.chunks(STATEMENTS_ASKED_MAX) {
            let hashes = Vec::from_iter(some.iter().map(|it| it.to_hex())).join(",");
            match self.get::<Vec<String>>(&format!("/api/v1/payloads?sha256={hashes}")).await {
                Ok(texts) if texts.len() == some.len() => {
                    payloads.extend(texts.into_iter().map(String::into_bytes))
                }
                Ok(_) => return Err(Failure::service("the service returned malformed payloads")),
                Err(failure) if is_unknown_route(&failure) => {
                    for digest in some {
                        payloads.push(self.public_payload(*digest).await?);
                    }
                }
                Err(failure) => return Err(failure),
            }
        }
        Ok(payloads)
    }

    /// The texts of these clause sets, in their order. Those in `known` are not fetched. The caller checks their hashes.
    pub async fn clause_texts(
        &self,
        sets: &[ClauseSetInfo],
        known: impl IntoIterator<Item = Vec<u8>>,
    ) -> Result<Vec<Vec<u8>>, Failure> {
        let by_hash = |text: Vec<u8>| (Hash::of(&text).to_hex(), text);
        let mut known: std::collections::HashMap<_, _> = known.into_iter().map(by_hash).collect();
        if sets.iter().filter(|it| !known.contains_key(&it.sha256)).count() > 1 {
            match self.get::<Vec<String>>("/api/v1/clause-texts").await {
                Ok(all) => known.extend(all.into_iter().map(String::into_bytes).map(by_hash)),
                Err(failure) if is_unknown_route(&failure) => {}
                Err(failure) => return Err(failure),
            }
        }
        let mut texts = Vec::with_capacity(sets.len());
        for it in sets {
            texts.push(match known.remove(&it.sha256) {
                Some(text) => text,
                None => self.clause_text(&it.set, &it.version, &it.locale).await?,
            });
        }
        Ok(texts)
    }
}
