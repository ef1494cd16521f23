//! The file that an officer uploads to find its copies.

use attestry_api::problem::Problem;
use attestry_http::AppState;
use attestry_proof::hash::Hash;
use axum::{
    extract::{DefaultBodyLimit, FromRequest as _, Multipart, Request, multipart::MultipartError},
    http::StatusCode,
};

use crate::typed::mend;

/// The form with an example: 32 MiB, and room for its other fields.
const EXAMPLE_FORM_BYTES_MAX: usize = 33 << 20;

/// The name and content of the file in the field `wanted`, which must be the last of its form. `too_large` is a message.
pub(super) async fn receive(
    mut request: Request,
    wanted: &str,
    too_large: &'static str,
    pairs: &mut Vec<(String, String)>,
) -> Result<(String, Vec<u8>), Problem> {
    let broken = |error: MultipartError| match error.status() {
        StatusCode::PAYLOAD_TOO_LARGE => mend(wanted, too_large),
        _ => mend(wanted, "mend-file-cut"),
    };
    DefaultBodyLimit::max(EXAMPLE_FORM_BYTES_MAX).apply(&mut request);
    let form = Multipart::from_request(request, &()).await;
    let mut form = form.map_err(|_| mend(wanted, "mend-file-cut"))?;
    while let Some(field) = form.next_field().await.map_err(broken)? {
        let name = field.name().unwrap_or_default().to_owned();
        let file_name = field.file_name().unwrap_or_default().to_owned();
        if name != wanted {
            pairs.push((name, field.text().await.map_err(broken)?));
        } else if !file_name.is_empty() {
            return Ok((file_name, field.bytes().await.map_err(broken)?.into()));
        }
    }
    Err(mend(wanted, "mend-file"))
}

/// The fields that stand for an example, on further pages too: the file itself is not kept.
pub(super) async fn example_fields(
    app: &AppState,
    name: String,
    bytes: Vec<u8>,
) -> Result<[(String, String); 3], Problem> {
    let file = Hash::of(&bytes).to_hex();
    let sketch = app.service.intake.sketch_of(name.clone(), bytes).await?;
    let marks: Vec<String> = sketch.marks().iter().map(u64::to_string).collect();
    Ok([("example_name".into(), name), ("file".into(), file), ("example".into(), marks.join(" "))])
}
