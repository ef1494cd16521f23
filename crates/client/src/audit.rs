//! Requests about audit packs.

use crate::{Client, failure::Failure};

impl Client {
    /// Writes a pack into a file as it comes; answers with its length.
    ///
    /// # Errors
    /// A [`Failure`] if this key may not have it, or the answer breaks off.
    pub async fn pack(&self, path: &str, file: &std::fs::File) -> Result<u64, Failure> {
        use std::io::Write as _;
        let path = format!("{path}{}", self.stated_purpose('&'));
        let mut answer = self.get_signed_answer(&path).await?;
        let (mut file, mut length) = (file, 0);
        loop {
            let piece = answer.chunk().await;
            let broke_off = |error| {
                Failure::service(format!("the download of the audit pack was interrupted: {error}"))
            };
            let Some(piece) = piece.map_err(broke_off)? else { return Ok(length) };
            file.write_all(&piece).map_err(Failure::usage)?;
            length += piece.len() as u64;
        }
    }
}
