//! Requests about audit packs.

use std::{fs::File, io::Write as _};

use attestry_api::legal::packs::{CombinedPackRequest, SUBMISSIONS_HEADER};
use attestry_proof::{format::FormatVersion, hash::Hash};
use reqwest::{Method, Response};

use crate::{Client, failure::Failure};

impl Client {
    /// Writes a pack into a file as it comes; answers with its length.
    ///
    /// # Errors
    /// A [`Failure`] if this key may not have it, or the answer breaks off.
    pub async fn pack(&self, path: &str, file: &File) -> Result<u64, Failure> {
        let path = format!("{path}{}", self.stated_purpose('&'));
        save(self.get_signed_answer(&path).await?, file, |_| {}).await
    }

    /// Writes a combined pack into a file and returns its length. `progress` gets the number of submissions that have
    /// arrived, and their total.
    ///
    /// # Errors
    /// As [`Self::pack`].
    pub async fn combined_pack(
        &self,
        request: &CombinedPackRequest,
        file: &File,
        progress: impl FnMut(u64, u64),
    ) -> Result<u64, Failure> {
        self.combined_pack_in(self.format_version(), request, file, progress).await
    }

    /// As [`Self::combined_pack`], in this format version instead of the log's.
    ///
    /// # Errors
    /// As [`Self::pack`].
    pub async fn combined_pack_in(
        &self,
        format: FormatVersion,
        request: &CombinedPackRequest,
        file: &File,
        progress: impl FnMut(u64, u64),
    ) -> Result<u64, Failure> {
        self.combined_pack_with((request.at.is_none(), false), format, request, file, progress)
            .await
    }

    /// The same, and says whether the pack of a case is to have the whole matter, and whether it is to be compact.
    ///
    /// # Errors
    /// As [`Self::pack`].
    #[doc(hidden)]
    pub async fn combined_pack_with(
        &self,
        (matter, is_compact): (bool, bool),
        format: FormatVersion,
        request: &CombinedPackRequest,
        file: &File,
        mut progress: impl FnMut(u64, u64),
    ) -> Result<u64, Failure> {
        // What each member has once, or first.
        let (mark, compact): (&[u8], _) = match is_compact {
            true => (b"\0submissions/", "&compact=true"),
            false => (b"\"attestry/pack/v1\",\n", ""),
        };
        let path = format!(
            "/api/v1/packs?format_version={format}&matter={matter}{compact}{}",
            self.stated_purpose('&')
        );
        let body = serde_json::to_vec(request).map_err(Failure::usage)?;
        let signed = self.signed(Method::POST, &path, Some(Hash::of(&body)))?;
        let answer =
            self.send(signed.header("content-type", "application/json").body(body)).await?;
        let total = answer.headers().get(SUBMISSIONS_HEADER).and_then(|it| it.to_str().ok());
        let total: u64 = total.and_then(|it| it.parse().ok()).unwrap_or_default();
        let (mut arrived, mut window) = (0, Vec::new());
        let count = |piece: &[u8]| {
            window.drain(..window.len().saturating_sub(mark.len() - 1));
            window.extend_from_slice(piece);
            arrived += memchr::memmem::find_iter(&window, mark).count() as u64;
            progress(arrived.min(total), total);
        };
        save(answer, file, count).await
    }
}

async fn save(
    mut answer: Response,
    mut file: &File,
    mut saved: impl FnMut(&[u8]),
) -> Result<u64, Failure> {
    let interrupted = |error| {
        Failure::service(format!("the download of the audit pack was interrupted: {error}"))
    };
    let mut length = 0;
    while let Some(piece) = answer.chunk().await.map_err(interrupted)? {
        file.write_all(&piece).map_err(Failure::usage)?;
        length += piece.len() as u64;
        saved(&piece);
    }
    Ok(length)
}
