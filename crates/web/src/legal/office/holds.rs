//! Holds: what must be kept, for the officers who say so and for whoever they name.

use std::collections::BTreeMap;

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState, purpose::session_method, session::acts};
use attestry_platform::entropy::{OsEntropy, random_bytes};
use attestry_proof::{
    key::Thumbprint,
    payload::{
        OfficialBody as _, Payload,
        access::AccessPurpose,
        fields::{Digest, KeyId, SubmissionId},
        flags::PRESERVATION_CLAUSES,
        hold::{Hold, HoldAcknowledged, HoldRelease, HoldScope},
    },
    size::LeafIndex,
};
use attestry_service::{
    identity::members::PersonProfile,
    kernel::{
        access::Stated,
        authorize::{Action, Thing},
        own_ids::own_id,
    },
    legal::{
        custodians::CustodianTold,
        holds::{HoldTold, Holds, keywords_of, programs_of, what_somebody_has},
        inventory::{ItemKind, Within},
        search::{LookedFor, ReaderFailure},
    },
};
use attestry_store::ledger::{KeyRecord, Role};
use axum::{
    Form,
    extract::{Path, Query, State},
    http::HeaderMap,
    response::Response,
};
use uuid::Uuid;

use super::{drafted_under, matter_id, official, read, results::selection, search::whose};
use crate::{
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    registration::sign,
    titles::SubmissionNames,
    transparency::log::Before,
    typed::Typed,
    words::Time,
};

/// Most members that a form offers; of more, people type the names.
const MEMBERS: u32 = 100;
/// Most submissions of a new hold that are still selected back on the page of its case.
const SELECTED_MAX: usize = 100;

#[derive(Template)]
#[template(path = "holds.html")]
struct HoldsPage<'a> {
    f: &'a Frame,
    may_place: bool,
    holds: Vec<HoldTold>,
    older: Option<u64>,
}

/// `GET /holds`: those of the program for its officers, for others those that name them.
pub(crate) async fn list(
    State(app): App,
    f: Frame,
    Query(page): Query<Before>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    let before = LeafIndex(page.before.unwrap_or(u64::MAX));
    // The page's banner explains a restriction, and a restricted officer may still be a custodian.
    let which = if app.service.key_restriction(key).is_some() {
        Holds::NamingCaller
    } else {
        Holds::Visible
    };
    let holds = app.service.legal.holds(key, which, before).await?;
    let older = match holds.last().map(|last| last.record.placed) {
        Some(last) if !app.service.legal.holds(key, which, last).await?.is_empty() => Some(last.0),
        _ => None,
    };
    Ok(f.show(&HoldsPage { f: &f, may_place: may_place(&app, key), holds, older }))
}

fn may_place(app: &AppState, key: &KeyRecord) -> bool {
    app.service.authorize(Some(key), Action::PlaceHold, Thing::Program(&key.program)).is_ok()
}

/// Whoever has a key of a program or had one: what they handed in is there all the same.
struct Members {
    /// Those whose key ended come last.
    known: Vec<Holder>,
    /// Whether there are others besides.
    has_more: bool,
}

/// The holder of a key.
struct Holder {
    key: Thumbprint,
    name: String,
    has_ended: bool,
    is_contractor: bool,
}

async fn members(app: &AppState, key: &KeyRecord) -> Result<Members, Problem> {
    let mut found =
        app.service.identity.members(key, &key.program, LeafIndex(0), MEMBERS + 1).await?;
    let has_more = found.len() > MEMBERS as usize;
    found.truncate(MEMBERS as usize);
    let holder = |(record, person): (KeyRecord, Option<PersonProfile>)| {
        let key = record.key.thumbprint();
        let name = person.map_or_else(|| key.to_string(), |person| person.name);
        Holder {
            key,
            name,
            has_ended: record.revoked.is_some(),
            is_contractor: record.roles.contains(Role::Contractor),
        }
    };
    let mut known: Vec<Holder> = found.into_iter().map(holder).collect();
    known.sort_by_key(|holder| holder.has_ended);
    Ok(Members { known, has_more })
}

#[derive(Template)]
#[template(path = "hold-new.html")]
struct PlacePage<'a> {
    f: &'a Frame,
    typed: &'a Typed,
    members: Members,
    trouble: Option<Problem>,
}

impl PlacePage<'_> {
    /// Single submissions, unless something else was chosen.
    fn covers_named(&self) -> bool {
        ["", "submissions"].contains(&self.typed.get("covers"))
    }

    fn spans_programs(&self) -> bool {
        self.f.member().is_some_and(|it| programs_of(&it.caller.key.program).is_none())
    }

    fn is_named(&self, key: &Thumbprint) -> bool {
        self.typed.all("custodian").any(|named| named == key.to_string())
    }
}

/// `GET /holds/new`.
pub(crate) async fn blank(
    State(app): App,
    f: Frame,
    Query(pairs): Query<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    app.service.authorize(Some(key), Action::PlaceHold, Thing::Program(&key.program))?;
    let (typed, members) = (Typed::new(pairs), members(&app, key).await?);
    Ok(f.show(&PlacePage { f: &f, typed: &typed, members, trouble: None }))
}

/// `POST /holds/new`: the hold that comes of the answers, to be signed.
pub(crate) async fn place(
    State(app): App,
    f: Frame,
    headers: HeaderMap,
    Form(pairs): Form<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let typed = Typed::new(pairs);
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    app.service.authorize(Some(key), Action::PlaceHold, Thing::Program(&key.program))?;
    // Never taken for a submission, whose ids are of another version.
    let id = own_id(random_bytes(&OsEntropy));
    let case = typed.filled("case").map(matter_id).transpose()?;
    match hold(&app, &headers, (key, id, case), &typed).await {
        Ok((payload, scope)) => {
            let held: Vec<Uuid> = scope.submissions().iter().map(|id| id.0).collect();
            let place = match case {
                None => format!("/holds/{id}"),
                Some(case) if held.is_empty() || held.len() > SELECTED_MAX => {
                    format!("/cases/{case}")
                }
                // Without a fragment: the signing page takes this URL, and a link to a fragment of it would load nothing.
                Some(case) => format!("/cases/{case}?{}", selection(&held)),
            };
            let warning = warning(&app, &f, key, &scope).await?;
            sign::ask_with_warning(&app, &f, &[payload], (&place, f.path()), warning).await
        }
        Err(problem) if problem.status().is_client_error() => {
            let (members, trouble) = (members(&app, key).await?, Some(problem.clone()));
            let page = PlacePage { f: &f, typed: &typed, members, trouble };
            Ok(f.show_as(problem.status(), Kept::No, &page))
        }
        Err(problem) => Err(problem),
    }
}

/// What the officer should know before signing: that nothing is in the scope yet, and what cannot be searched.
async fn warning(
    app: &AppState,
    f: &Frame,
    key: &KeyRecord,
    scope: &HoldScope,
) -> Result<Option<String>, Problem> {
    let listed = |within| app.service.legal.list_inventory(key, &key.program, within);
    let is_empty = match scope {
        HoldScope::Program => listed(Within::Program).await?.is_empty(),
        HoldScope::Contractor(owner) => listed(Within::Person(owner.0)).await?.is_empty(),
        HoldScope::Query(found) => found.submissions.is_empty(),
        HoldScope::Submissions(_) | HoldScope::Release(_) => false,
    };
    let has_keywords = keywords_of(scope).is_some();
    let empty = match scope {
        HoldScope::Query(_) if !has_keywords => "hold-empty-kept",
        _ => "hold-empty",
    };
    let mut lines = Vec::from_iter(is_empty.then(|| f.say(empty)));
    if has_keywords {
        let (count, _) = app.service.legal.unreadable_for_holds(key, &key.program).await?;
        lines.extend((count > 0).then(|| f.with("hold-unreadable", "count", count)));
    }
    Ok((!lines.is_empty()).then(|| lines.join(" ")))
}

async fn hold(
    app: &AppState,
    headers: &HeaderMap,
    (key, id, case): (&KeyRecord, Uuid, Option<Uuid>),
    typed: &Typed,
) -> Result<(Payload, HoldScope), Problem> {
    let scope = match typed.get("covers") {
        "program" => HoldScope::Program,
        "contractor" => HoldScope::Contractor(KeyId(
            whose(app, key, ("contractor", typed.get("contractor"))).await?,
        )),
        "release" => HoldScope::Release(read("release", typed.get("release").trim())?),
        "found" => {
            let words = typed.get("words").trim().to_owned();
            let looked_for = LookedFor { words: Some(words.clone()), ..LookedFor::default() };
            found(app, headers, typed, (&words, looked_for)).await?
        }
        "kept" => {
            let keeper = whose(app, key, ("keeper", typed.get("keeper"))).await?;
            let looked_for = LookedFor { kept_by: Some(keeper), ..LookedFor::default() };
            found(app, headers, typed, (&what_somebody_has(keeper), looked_for)).await?
        }
        _ => {
            let named = typed.get("submissions").split_whitespace();
            let named = named.map(|id| read::<SubmissionId>("submissions", id));
            HoldScope::Submissions(named.collect::<Result<_, _>>()?)
        }
    };
    let named: Vec<&str> =
        typed.all("custodian").flat_map(str::lines).filter(|who| !who.trim().is_empty()).collect();
    let mut custodians = Vec::new();
    for who in named {
        custodians.push(KeyId(whose(app, key, ("custodian", who)).await?));
    }
    // The page of a case lists the holds that cite it.
    let authority = match case.zip(typed.filled("authority")) {
        Some((case, authority)) => format!("{authority} (case {case})"),
        None => typed.get("authority").trim().to_owned(),
    };
    let body = Hold {
        hold: SubmissionId(id),
        program: read("program", &key.program)?,
        scope: scope.clone(),
        matter: read("matter", typed.get("matter").trim())?,
        authority: read("authority", &authority)?,
        custodians,
    };
    let set =
        if typed.is("effect", "preserve") { PRESERVATION_CLAUSES } else { Hold::KIND.as_str() };
    let payload = drafted_under(app, key, body, set, &[])?;
    app.service.registration.would_take(key, &payload).await?;
    Ok((payload, scope))
}

/// What is found now. That it was is logged in the officer's name, so it takes more than an address.
async fn found(
    app: &AppState,
    headers: &HeaderMap,
    typed: &Typed,
    (query, looked_for): (&str, LookedFor),
) -> Result<HoldScope, Problem> {
    let caller = acts(app, headers, typed.get("csrf_token")).await?;
    let caller = caller.ok_or_else(|| Problem::malformed("you are signed out: sign in again"))?;
    let looked_for =
        LookedFor { program: programs_of(&caller.key.program).map(str::to_owned), ..looked_for };
    let session = session_method(caller.session.as_ref());
    let stated = Stated { purpose: Some(AccessPurpose::Legal), note: None, session };
    let query = read("words", query)?;
    Ok(app.service.legal.found_to_hold(&caller.key, query, looked_for, &stated).await?)
}

#[derive(Template)]
#[template(path = "hold.html")]
struct HoldPage<'a> {
    f: &'a Frame,
    hold: &'a HoldTold,
    covers: Covers,
    placed_at: Time,
    /// Shown only if it was released.
    released_at: Time,
    /// For its officers.
    placed_by: Option<String>,
    /// For its officers, with the reason.
    released_by: Option<(String, String)>,
    custodians: Vec<Custodian>,
    /// What its keywords could not be searched in, for its officers while it is active.
    unreadable: Option<Unreadable>,
    preserves_only: bool,
    may_export: bool,
    may_release: bool,
    may_acknowledge: bool,
}

/// What a hold is on.
struct Covers {
    /// Message that says it.
    what: &'static str,
    which: String,
    /// With their names.
    submissions: Vec<(Uuid, String)>,
    /// Those that matched its keywords after it was placed.
    later: Vec<(Uuid, String)>,
    /// Portal drafts that it names or that matched.
    drafts: Vec<Uuid>,
}

/// Submissions with files that could not be read in full.
struct Unreadable {
    count: u64,
    /// Submissions that are still being read.
    unindexed: u64,
    /// The newest of them that the hold does not cover, with their names.
    uncovered: Vec<(Uuid, String)>,
    failures: Vec<ReaderFailure>,
}

impl Unreadable {
    async fn of(
        app: &AppState,
        f: &Frame,
        (officer, covers): (&KeyRecord, &Covers),
    ) -> Result<Option<Self>, Problem> {
        let (count, mut ids) =
            app.service.legal.unreadable_for_holds(officer, &officer.program).await?;
        ids.retain(|id| {
            !covers.submissions.iter().chain(&covers.later).any(|(held, _)| held == id)
        });
        let names = SubmissionNames::load(app, f, &ids).await?;
        let uncovered = ids.into_iter().map(|id| (id, names.of(id))).collect();
        let session = session_method(f.member().and_then(|it| it.caller.session.as_ref()));
        let stated = Stated { purpose: Some(AccessPurpose::Legal), note: None, session };
        let program = programs_of(&officer.program);
        let mut failures = app.service.legal.reader_failures(officer, program, &stated).await?;
        // A hold by keywords does not cover attachments.
        failures.retain(|it| it.item != Some(ItemKind::Attachments));
        let unindexed = app.service.intake.count_unindexed().await?;
        Ok((count + unindexed > 0).then_some(Self { count, unindexed, uncovered, failures }))
    }

    /// The form of a hold on those that are not covered.
    fn hold_form(&self) -> String {
        let ids: Vec<String> = self.uncovered.iter().map(|(id, _)| id.to_string()).collect();
        format!("/holds/new?submissions={}", ids.join("%0A"))
    }
}

/// Somebody whom a hold names.
struct Custodian {
    name: String,
    reached: &'static str,
    /// Whether their acknowledgment is awaited, and their key can no longer sign it.
    is_revoked: bool,
    acknowledged: Option<(LeafIndex, Time)>,
}

/// Names by key, as far as the reader may know them.
type Names = BTreeMap<Thumbprint, String>;

/// Of the officer's program, those whom a hold is on or names, and who placed and released it.
async fn names_in(
    app: &AppState,
    officer: &KeyRecord,
    hold: &HoldTold,
    releaser: Option<Thumbprint>,
) -> Result<Names, Problem> {
    let contractor = match hold.said.as_ref().map(|said| &said.scope) {
        Some(HoldScope::Contractor(key)) => Some(key.0),
        _ => None,
    };
    let keys = hold.custodians.iter().map(|custodian| custodian.key).chain(contractor);
    Ok(app
        .service
        .identity
        .names_of(officer, keys.chain([hold.officer]).chain(releaser).collect())
        .await?)
}

fn name_of(names: &Names, key: Thumbprint) -> String {
    names.get(&key).cloned().unwrap_or_else(|| key.to_string())
}

async fn covers(
    app: &AppState,
    f: &Frame,
    hold: &HoldTold,
    names: &Names,
    custodian: Option<&KeyRecord>,
) -> Result<Covers, Problem> {
    let (what, which) = match hold.said.as_ref().map(|said| &said.scope) {
        None => ("hold-covers-erased", String::new()),
        Some(HoldScope::Submissions(_)) => ("hold-covers-submissions", String::new()),
        Some(scope @ HoldScope::Query(found)) if keywords_of(scope).is_some() => {
            ("hold-covers-found", found.query.to_string())
        }
        Some(HoldScope::Query(found)) => ("hold-covers-submissions", found.query.to_string()),
        Some(HoldScope::Contractor(key)) => {
            let spans = programs_of(&hold.record.program).is_none();
            let what =
                if spans { "hold-covers-contractor-everywhere" } else { "hold-covers-contractor" };
            match custodian.zip(hold.said.as_ref()) {
                Some((reader, said)) if app.service.legal.is_hold_on(reader, said).await? => {
                    (what, f.say("hold-you"))
                }
                _ => (what, name_of(names, key.0)),
            }
        }
        Some(HoldScope::Program) if programs_of(&hold.record.program).is_none() => {
            ("hold-covers-programs", String::new())
        }
        Some(HoldScope::Program) => ("hold-covers-program", hold.record.program.clone()),
        Some(HoldScope::Release(name)) => ("hold-covers-release", name.to_string()),
    };
    let submissions = hold.said.as_ref().map_or(&[][..], |said| said.scope.submissions());
    let mut ids: Vec<Uuid> = submissions.iter().map(|id| id.0).collect();
    let mut later = app.service.legal.later_matches(hold).await?;
    if let Some(Hold { scope: HoldScope::Contractor(_), .. }) = &hold.said {
        ids = app.service.legal.held_copies(custodian, hold).await?;
        // What remains are drafts. A custodian learns nothing of work that they never had.
        later.retain(|id| custodian.is_none() && ids.binary_search(id).is_err());
    }
    let mut drafts = [&ids[..], &later[..]].concat();
    for page in drafts.clone().chunks(SELECTED_MAX) {
        let signed = app.service.ledger().people().submissions_among(page).await;
        let signed = signed.map_err(attestry_service::ServiceError::from)?;
        drafts.retain(|id| signed.iter().all(|record| record.id != *id));
    }
    ids.retain(|id| !drafts.contains(id));
    later.retain(|id| !drafts.contains(id));
    let titles = SubmissionNames::load(app, f, &[&later[..], &ids[..]].concat()).await?;
    // Others have no link, and get the ID beside the name.
    let name = |id| if f.is_officer() { titles.of(id) } else { titles.without_id(id) };
    let named = |ids: Vec<Uuid>| ids.into_iter().map(|id| (id, name(id))).collect();
    Ok(Covers { what, which, submissions: named(ids), later: named(later), drafts })
}

/// `GET /holds/{id}`.
pub(crate) async fn show(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
) -> Result<Response, Problem> {
    let id = matter_id(&id)?;
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    let hold = app.service.legal.hold(key, id).await?;
    let own = key.key.thumbprint();
    let is_asked = |it: &CustodianTold| it.key == own && it.acknowledged.is_none();
    let is_in_place = hold.record.released.is_none();
    let is_officer = may_place(&app, key) && hold.record.program == key.program;
    let released_by =
        if is_officer { app.service.legal.hold_released_by(key, id).await? } else { None };
    let names = if is_officer {
        names_in(&app, key, &hold, released_by.as_ref().map(|(key, _)| *key)).await?
    } else {
        Names::from([(own, f.say("hold-you"))])
    };
    let entries = [hold.record.placed, hold.record.released.unwrap_or(hold.record.placed)];
    let times = app
        .service
        .ledger()
        .committed_at(&entries)
        .await
        .map_err(attestry_service::ServiceError::from)?;
    let time = |at: usize| f.time(times.get(at).copied().flatten().unwrap_or(0) / 1000);
    let covers = covers(&app, &f, &hold, &names, (!is_officer).then_some(&**key)).await?;
    let has_keywords = hold.said.as_ref().is_some_and(|said| keywords_of(&said.scope).is_some());
    let unreadable = match is_officer && is_in_place && has_keywords {
        true => Unreadable::of(&app, &f, (key, &covers)).await?,
        false => None,
    };
    let mut revoked = Vec::new();
    for it in hold.custodians.iter().filter(|it| is_in_place && it.acknowledged.is_none()) {
        revoked.extend(app.service.kernel.key(it.key).await?.revoked.is_some().then_some(it.key));
    }
    let custodian = |it: &CustodianTold| Custodian {
        is_revoked: revoked.contains(&it.key),
        name: name_of(&names, it.key),
        reached: it.reached.as_str(),
        acknowledged: it.acknowledged.map(|(index, at)| (index, f.time(at))),
    };
    Ok(f.show(&HoldPage {
        f: &f,
        covers,
        placed_at: time(0),
        released_at: time(1),
        placed_by: is_officer.then(|| name_of(&names, hold.officer)),
        released_by: released_by.map(|(key, reason)| (name_of(&names, key), reason)),
        custodians: hold.custodians.iter().map(custodian).collect(),
        unreadable,
        preserves_only: app.service.legal.preserves_only(&hold).await?,
        may_export: is_officer,
        may_release: is_officer && is_in_place,
        may_acknowledge: is_in_place && hold.custodians.iter().any(is_asked),
        hold: &hold,
    }))
}

/// `POST /holds/{id}`: its end, or the word of whoever it names, to be signed.
pub(crate) async fn answer(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
    Form(pairs): Form<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let (id, typed) = (matter_id(&id)?, Typed::new(pairs));
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    let told = app.service.legal.hold(key, id).await?;
    let hold = SubmissionId(id);
    let payload = match typed.get("do") {
        "release" => {
            let reason = read("reason", typed.get("reason").trim())?;
            official(&app, key, HoldRelease { hold, reason }).await?
        }
        _ => {
            let note = typed.filled("note").map(|text| read("note", text)).transpose()?;
            let placed = Digest(told.placed);
            // The record of a suspended caller lacks the role in which they answer.
            let enrolled = app.service.kernel.key(key.key.thumbprint()).await?;
            official(&app, &enrolled, HoldAcknowledged { hold, placed, note }).await?
        }
    };
    let place = format!("/holds/{id}");
    sign::ask(&app, &f, &[payload], (&place, &place)).await
}
