//! Opening a case from a letter, and attaching documents to a case. Both lead to the case's page, with what the documents match.

use attestry_api::{
    legal::{
        case_file::CaseEdit,
        matters::{DOCUMENT_BYTES_MAX, DocumentRole, LetterRequest},
    },
    problem::Problem,
};
use attestry_http::{App, AppState, session::acts};
use attestry_platform::entropy::{OsEntropy, random_uuid};
use attestry_proof::payload::case::Means;
use attestry_service::legal::cases::{NoticeForm, check_document};
use attestry_store::ledger::KeyRecord;
use axum::{
    extract::{DefaultBodyLimit, FromRequest as _, Multipart, Path, Request, State},
    http::HeaderMap,
    response::Response,
};
use chrono::DateTime;
use uuid::Uuid;

use super::{
    Refused, Which, enter::require_officer, for_case, matter_id, read, results::SearchPanel,
    show_board, show_matter,
};
use crate::{
    frame::Frame,
    identity::session::to_sign_in,
    typed::{Typed, mend},
};

/// Most bytes of all files of one form, which are in memory together.
const FORM_BYTES_MAX: usize = 2 * DOCUMENT_BYTES_MAX;
/// A refused form is read to this length, because a browser shows no answer before it has sent everything.
const DRAINED_BYTES_MAX: usize = 512 << 20;
const FIELD_BYTES_MAX: usize = 16_000;
const FIELDS_MAX: usize = 128;

/// The form on the list of cases.
pub(super) struct LetterForm {
    pub grounds: Vec<NoticeForm>,
    pub means: &'static [Means],
    pub today: String,
    /// Sending the form twice opens one case.
    pub once: Uuid,
    pub typed: Typed,
    pub trouble: Option<Problem>,
}

impl LetterForm {
    pub fn new(app: &AppState, refused: Option<Refused>) -> Result<Self, Problem> {
        let (typed, trouble) = refused.map(|it| (it.typed, it.problem)).unzip();
        Ok(Self {
            grounds: app.service.notice_forms()?,
            means: Means::ALL,
            today: DateTime::from_timestamp(app.service.now(), 0)
                .unwrap_or_default()
                .date_naive()
                .to_string(),
            once: random_uuid(&OsEntropy),
            typed: typed.unwrap_or_default(),
            trouble,
        })
    }

    pub fn value<'a>(&'a self, name: &str, default: &'a str) -> &'a str {
        self.typed.filled(name).unwrap_or(default)
    }
}

struct Upload {
    role: DocumentRole,
    name: String,
    bytes: Vec<u8>,
}

/// Reads a form whose file fields are named after their roles. Its text is added to `pairs` even if a file is refused.
async fn receive(
    mut request: Request,
    pairs: &mut Vec<(String, String)>,
) -> Result<Vec<Upload>, Problem> {
    let cut_off = || mend("letter", "mend-file-cut");
    DefaultBodyLimit::max(DRAINED_BYTES_MAX).apply(&mut request);
    let mut form = Multipart::from_request(request, &()).await.map_err(|_| cut_off())?;
    let (mut uploads, mut room, mut refusal) = (Vec::new(), FORM_BYTES_MAX, None::<Problem>);
    while let Some(mut field) =
        form.next_field().await.map_err(|_| refusal.clone().unwrap_or_else(cut_off))?
    {
        let (field_name, name) = (
            field.name().unwrap_or_default().to_owned(),
            field.file_name().unwrap_or_default().to_owned(),
        );
        let role = DocumentRole::parse(&field_name);
        let limit = if role.is_some() { room.min(DOCUMENT_BYTES_MAX) } else { FIELD_BYTES_MAX };
        let (mut bytes, mut size) = (Vec::new(), 0);
        loop {
            match field.chunk().await {
                Ok(Some(chunk)) => {
                    size += chunk.len();
                    bytes.extend_from_slice(if size <= limit { &chunk } else { &[] });
                }
                Err(_) if size <= limit => return Err(refusal.unwrap_or_else(cut_off)),
                Ok(None) | Err(_) => break,
            }
        }
        match role {
            None if size > limit || pairs.len() >= FIELDS_MAX => {
                return Err(mend(&field_name, "mend-too-long"));
            }
            None => pairs.push((field_name, String::from_utf8_lossy(&bytes).into_owned())),
            Some(_) if name.is_empty() || refusal.is_some() => {}
            Some(role) => {
                let too_many = || {
                    Problem::malformed(format!(
                        "{name}: attach at most {} MiB and {FIELDS_MAX} files at a time",
                        FORM_BYTES_MAX >> 20
                    ))
                };
                refusal = check_document(&name, size as u64)
                    .err()
                    .map(Problem::from)
                    .or_else(|| (size > limit || uploads.len() >= FIELDS_MAX).then(too_many));
                refusal = refusal.map(|problem| problem.in_field(role.as_str(), None));
                room -= bytes.len();
                uploads.push(Upload { role, name, bytes });
            }
        }
    }
    refusal.map_or(Ok(uploads), Err)
}

/// `POST /cases/letter`.
pub(crate) async fn open(
    State(app): App,
    f: Frame,
    headers: HeaderMap,
    request: Request,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    require_officer(&app, &member.caller.key)?;
    let mut pairs = Vec::new();
    let uploads = receive(request, &mut pairs).await;
    let typed = Typed::new(pairs);
    let Some(caller) = acts(&app, &headers, typed.get("csrf_token")).await? else {
        return Ok(to_sign_in(&f));
    };
    let opened = async {
        let uploads = uploads?;
        let letter = uploads
            .iter()
            .find(|it| it.role == DocumentRole::Letter)
            .ok_or_else(|| mend("letter", "letter-missing"))?;
        let request = LetterRequest {
            ground: typed.get("ground").to_owned(),
            claimant: typed
                .filled("claimant")
                .ok_or_else(|| mend("claimant", "letter-no-claimant"))?
                .to_owned(),
            organization: typed.filled("organization").map(str::to_owned),
            letter: attestry_proof::hash::Hash::of(&letter.bytes).to_hex(),
            means: typed.filled("means").map(str::to_owned),
            arrived_on: typed.filled("arrived").map(str::to_owned),
            request_id: read("the form", typed.get("once"))?,
        };
        let case = app
            .service
            .legal
            .open_for_letter(&caller.key, &request, &format!("{}/notices/", app.base_url))
            .await?;
        Ok::<_, Problem>((case, uploads))
    };
    match opened.await {
        Ok((case, uploads)) => {
            let text = |field| typed.filled(field).map(str::to_owned);
            let edit = CaseEdit {
                address: text("address"),
                deadline: text("deadline"),
                ..CaseEdit::default()
            };
            attach_and_show(&app, &f, &caller.key, case, Ok(uploads), Some(edit)).await
        }
        Err(problem) if problem.status().is_client_error() => {
            show_board(&app, &f, &caller.key, Which::default(), Some(Refused { typed, problem }))
                .await
        }
        Err(problem) => Err(problem),
    }
}

/// `POST /cases/{id}/files`. Without a file, it only searches.
pub(crate) async fn attach(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
    headers: HeaderMap,
    request: Request,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let case = matter_id(&id)?;
    app.service.legal.case_documents(&member.caller.key, case).await?;
    let mut pairs = Vec::new();
    let uploads = receive(request, &mut pairs).await;
    let Some(caller) = acts(&app, &headers, Typed::new(pairs).get("csrf_token")).await? else {
        return Ok(to_sign_in(&f));
    };
    attach_and_show(&app, &f, &caller.key, case, uploads, None).await
}

async fn attach_and_show(
    app: &AppState,
    f: &Frame,
    key: &KeyRecord,
    case: Uuid,
    uploads: Result<Vec<Upload>, Problem>,
    edit: Option<CaseEdit>,
) -> Result<Response, Problem> {
    let attached = async {
        for Upload { role, name, bytes } in uploads? {
            app.service.legal.attach_document(key, case, role, &name, bytes).await?;
        }
        Ok::<_, Problem>(())
    };
    // The case exists, so every failure is shown on its page.
    let mut refused = attached.await.err().map(|problem| Refused {
        typed: Typed::new(vec![("documents".to_owned(), "yes".to_owned())]),
        problem,
    });
    let mut search = SearchPanel::new(f, Typed::default(), Some(case));
    if refused.is_none() {
        match app.service.legal.follow_leads(key, case, &for_case(f)).await {
            Ok(leads) => search.take_leads(leads),
            Err(rejection) => search.trouble = Some(rejection.into()),
        }
    }
    for edit in edit.into_iter().flat_map(|it| {
        [CaseEdit { deadline: None, ..it.clone() }, CaseEdit { address: None, ..it }]
    }) {
        // Apart, so that a mistyped deadline does not cost the address.
        if (edit.address.is_some() || edit.deadline.is_some())
            && let Err(error) = app.service.legal.edit_case(key, case, &edit).await
        {
            refused.get_or_insert(Refused {
                typed: Typed::new(vec![("edit".to_owned(), "yes".to_owned())]),
                problem: error.into(),
            });
        }
    }
    Box::pin(show_matter(app, f, key, (case, refused), search)).await
}
