//! A valid request for each route and each thing that it can be about.

use attestry::store::ledger::Role;
use attestry_proof::hash::Hash;
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use reqwest::Method;
use serde_json::{Value, json};

use super::{
    matters, pages,
    statements::{STATEMENTS, statement},
    world::{AGREEMENT, Caller, World, key_path, send},
};
use crate::api::{
    sessions::{answer_challenge, sign_in},
    support::{Answer, Call, Member, ORIGIN, Server, approval, effort, new_id},
};

const LOG: &[&str] = &["log"];
const PROGRAMS: &[&str] = &["pilot", "another program"];
const KEYS: &[&str] = &["own", "another's", "of another program"];
const WORK: &[&str] = &["own", "another's", "of another program"];
const OPENED: &[&str] = &["own", "another's", "another's, no purpose", "of another program"];
const WRITTEN: &[&str] = &["new", "own", "another's", "of another program"];
const SESSIONS: &[&str] = &["by token", "by session"];

/// Every route, with what it can be about. Those above the line of dots are in the description.
pub const ROUTES: &[(&str, &[&str])] = &[
    ("GET /health", LOG),
    ("GET /health/live", LOG),
    ("GET /health/ready", LOG),
    ("GET /metrics", LOG),
    ("GET /api/v1/log", LOG),
    ("GET /api/v1/consistency", LOG),
    ("GET /api/v1/timestamps", LOG),
    ("GET /api/v1/timestamps/{size}/checkpoint", LOG),
    ("GET /api/v1/timestamps/{size}/token", LOG),
    ("GET /api/v1/cosignatures", LOG),
    ("GET /api/v1/cosignatures/{size}/checkpoint", LOG),
    ("GET /api/v1/payloads/{sha256}", LOG),
    ("GET /api/v1/payloads", LOG),
    ("GET /api/v1/clauses", LOG),
    ("GET /api/v1/clause-texts", LOG),
    ("GET /api/v1/clauses/{set}/{version}/{locale}", LOG),
    ("GET /api/v1/policies", LOG),
    ("GET /api/v1/policies/files/{sha256}", LOG),
    ("GET /api/v1/schemas/{type}", LOG),
    ("POST /api/v1/policy/explain", PROGRAMS),
    ("GET /.well-known/scitt-keys", LOG),
    ("GET /.well-known/scitt-keys/{kid}", LOG),
    ("GET /entries/{id}", LOG),
    ("POST /entries", STATEMENTS),
    ("POST /api/v1/attestations", &["effort, new", "effort, another's", "withdrawal, new"]),
    ("POST /api/v1/statements", STATEMENTS),
    ("GET /api/v1/entries/{index}", &["public", "sealed"]),
    ("GET /api/v1/entries/{index}/proof", LOG),
    ("GET /api/v1/entries/{index}/statement", &["public", "sealed"]),
    ("GET /api/v1/transparent-statements", &["public", "sealed"]),
    ("GET /api/v1/entries/{index}/payload", OPENED),
    ("POST /api/v1/programs", LOG),
    ("GET /api/v1/programs", LOG),
    ("GET /api/v1/programs/{name}/members", PROGRAMS),
    ("GET /api/v1/programs/{name}/submissions", PROGRAMS),
    ("GET /api/v1/programs/{name}/inventory", PROGRAMS),
    ("GET /api/v1/programs/{name}/retention", PROGRAMS),
    ("PUT /api/v1/programs/{name}/retention", PROGRAMS),
    ("GET /api/v1/programs/{name}/originals", PROGRAMS),
    ("PUT /api/v1/programs/{name}/originals", PROGRAMS),
    ("GET /api/v1/programs/{name}/sign-in", PROGRAMS),
    ("PUT /api/v1/programs/{name}/sign-in", PROGRAMS),
    ("GET /api/v1/programs/{name}/decisions", PROGRAMS),
    ("PUT /api/v1/programs/{name}/decisions", PROGRAMS),
    ("GET /api/v1/programs/{name}/approval", PROGRAMS),
    ("PUT /api/v1/programs/{name}/approval", PROGRAMS),
    ("GET /api/v1/programs/{name}/awaiting-approval", PROGRAMS),
    ("POST /api/v1/programs/{name}/releases", PROGRAMS),
    ("GET /api/v1/programs/{name}/releases", PROGRAMS),
    ("GET /api/v1/programs/{name}/releases/{version}", PROGRAMS),
    ("GET /api/v1/programs/{name}/releases/{version}/members", PROGRAMS),
    ("GET /api/v1/programs/{name}/releases/{version}/suspended", PROGRAMS),
    ("GET /api/v1/programs/{name}/releases/{version}/content", PROGRAMS),
    ("POST /api/v1/programs/{name}/releases/{version}/links", PROGRAMS),
    ("GET /api/v1/downloads/{secret}", LOG),
    ("GET /api/v1/programs/{name}/agreement", PROGRAMS),
    ("PUT /api/v1/programs/{name}/agreement", PROGRAMS),
    ("GET /api/v1/uses", LOG),
    ("POST /api/v1/uses", LOG),
    ("POST /api/v1/use-checks", LOG),
    ("POST /api/v1/training-totals", LOG),
    ("GET /api/v1/submissions/{id}/lineage", WORK),
    ("GET /api/v1/withdrawals", LOG),
    ("GET /api/v1/withdrawals/events", LOG),
    ("GET /api/v1/webhooks", LOG),
    ("POST /api/v1/webhooks", LOG),
    ("DELETE /api/v1/webhooks", LOG),
    ("GET /api/v1/programs/{name}/service-accounts", LOG),
    ("PUT /api/v1/programs/{name}/service-accounts/{account}", LOG),
    ("DELETE /api/v1/programs/{name}/service-accounts/{account}", LOG),
    ("POST /api/v1/contractors", LOG),
    ("POST /api/v1/drafts", LOG),
    ("GET /api/v1/drafts", LOG),
    ("GET /api/v1/drafts/{id}", LOG),
    ("DELETE /api/v1/drafts/{id}", LOG),
    ("GET /api/v1/drafts/{id}/custody", LOG),
    ("PUT /api/v1/drafts/{id}/files/{sha256}", LOG),
    ("GET /api/v1/drafts/{id}/files/{sha256}", LOG),
    ("GET /api/v1/draft-events", LOG),
    ("GET /api/v1/removals", LOG),
    ("POST /api/v1/removals/{case}/acknowledgement", PROGRAMS),
    ("POST /api/v1/notices", LOG),
    ("GET /api/v1/notices/{secret}", LOG),
    ("POST /api/v1/notices/{secret}/answers", LOG),
    ("POST /api/v1/notices/{secret}/files", LOG),
    ("GET /api/v1/notices/forms", LOG),
    ("GET /api/v1/register/years", LOG),
    ("GET /api/v1/register/years.csv", LOG),
    ("GET /api/v1/register/cases", LOG),
    ("GET /api/v1/register/cases.csv", LOG),
    ("GET /api/v1/cases", LOG),
    ("POST /api/v1/cases", LOG),
    ("GET /api/v1/cases/{id}", PROGRAMS),
    ("POST /api/v1/letters", LOG),
    ("POST /api/v1/cases/{id}/files", PROGRAMS),
    ("POST /api/v1/cases/{id}/matches", PROGRAMS),
    ("GET /api/v1/cases/{id}/exposure", PROGRAMS),
    ("POST /api/v1/cases/{id}/edits", PROGRAMS),
    ("GET /api/v1/cases/{id}/reply", PROGRAMS),
    ("GET /api/v1/cases/{id}/reply.pdf", PROGRAMS),
    ("GET /api/v1/referred-copies", LOG),
    ("GET /api/v1/cases/{id}/progress", PROGRAMS),
    ("GET /api/v1/cases/{id}/certificate", PROGRAMS),
    ("GET /api/v1/submissions/{id}/status-proof", WORK),
    ("GET /api/v1/cases/{id}/files/{sha256}", PROGRAMS),
    ("GET /api/v1/cases/{id}/messages", PROGRAMS),
    ("POST /api/v1/cases/{id}/messages/resend", PROGRAMS),
    ("POST /api/v1/cases/{id}/recipients/{key}/escalation", PROGRAMS),
    ("PUT /api/v1/cases/{id}/list", PROGRAMS),
    ("POST /api/v1/packs", PROGRAMS),
    ("POST /api/v1/searches", PROGRAMS),
    ("POST /api/v1/searches/content", PROGRAMS),
    ("GET /api/v1/holds", LOG),
    ("GET /api/v1/holds/{id}", PROGRAMS),
    ("POST /api/v1/invitations", PROGRAMS),
    ("POST /api/v1/invitations/batch", PROGRAMS),
    ("GET /api/v1/invitations", LOG),
    ("DELETE /api/v1/invitations/{id}", PROGRAMS),
    ("POST /api/v1/keys", &["new key", "enrolled key"]),
    ("GET /api/v1/keys", LOG),
    ("GET /api/v1/keys/{thumbprint}", LOG),
    ("POST /api/v1/keys/{thumbprint}/revocation", KEYS),
    ("POST /api/v1/keys/{thumbprint}/rotation", KEYS),
    ("POST /api/v1/keys/{thumbprint}/replacement", &["approved", "not approved"]),
    ("DELETE /api/v1/keys/{thumbprint}/person", KEYS),
    ("POST /api/v1/enrollments", LOG),
    ("POST /api/v1/setup", LOG),
    ("POST /api/v1/recoveries", LOG),
    ("GET /api/v1/wrapped-keys", SESSIONS),
    ("POST /api/v1/wrapped-keys", SESSIONS),
    ("DELETE /api/v1/wrapped-keys/{id}", SESSIONS),
    ("POST /api/v1/wrapped-key-lookups", LOG),
    ("POST /api/v1/passkey-challenges", LOG),
    ("GET /api/v1/dual-control", LOG),
    ("POST /api/v1/dual-control", LOG),
    ("GET /api/v1/approval-requests", LOG),
    ("POST /api/v1/approval-requests/{id}/signatures", LOG),
    ("DELETE /api/v1/approval-requests/{id}", LOG),
    ("POST /api/v1/account-links", LOG),
    ("POST /api/v1/sessions/current/key", LOG),
    ("POST /api/v1/sessions/challenges", LOG),
    ("POST /api/v1/sessions", LOG),
    ("GET /api/v1/sessions", KEYS),
    ("GET /api/v1/sessions/current", SESSIONS),
    ("DELETE /api/v1/sessions/current", SESSIONS),
    ("DELETE /api/v1/sessions/{id}", KEYS),
    ("GET /api/v1/oidc/login", LOG),
    ("GET /api/v1/oidc/callback", LOG),
    ("GET /api/v1/submissions", LOG),
    ("GET /api/v1/profile", LOG),
    ("GET /api/v1/submissions/{id}", WORK),
    ("GET /api/v1/submissions/{id}/custody", OPENED),
    ("GET /api/v1/submissions/{id}/records", OPENED),
    ("GET /api/v1/submissions/{id}/pack", OPENED),
    ("GET /api/v1/submissions/{id}/cases", WORK),
    ("POST /api/v1/rereads/{id}", WORK),
    ("POST /api/v1/submissions/{id}/clearance", WORK),
    ("PUT /api/v1/submissions/{id}/payloads/{sha256}", WRITTEN),
    ("PUT /api/v1/submissions/{id}/manifests/{commitment}", WRITTEN),
    ("POST /api/v1/submissions/{id}/files/missing", WRITTEN),
    ("POST /api/v1/submissions/{id}/files/banned", WRITTEN),
    ("GET /api/v1/submissions/{id}/flags", WORK),
    ("GET /api/v1/submissions/{id}/task-problems", WORK),
    ("GET /api/v1/submissions/{id}/decisions", WORK),
    ("POST /api/v1/submissions/{id}/decisions", WRITTEN),
    ("GET /api/v1/submissions/{id}/approval", WORK),
    ("POST /api/v1/submissions/{id}/approval", WORK),
    ("GET /api/v1/submissions/{id}/envelope", WORK),
    ("POST /api/v1/lifted-bans", LOG),
    ("GET /api/v1/organizations", LOG),
    ("GET /api/v1/organizations/questions", LOG),
    ("POST /api/v1/organizations", LOG),
    ("GET /api/v1/exclusions", LOG),
    ("PUT /api/v1/submissions/{id}/end-client", WRITTEN),
    // ....................................................................................
    ("GET /verify.html", LOG),
    ("GET /checkpoint", LOG),
    ("GET /tile/{*path}", LOG),
    ("GET /tile/entries/{*path}", LOG),
    ("GET /witnessed/checkpoint", LOG),
    ("GET /witnessed/tile/{*path}", LOG),
    ("GET /witnessed/tile/entries/{*path}", LOG),
    ("GET /api/v1/submissions/{id}/files/{sha256}", OPENED),
    ("HEAD /api/v1/submissions/{id}/files/{sha256}", WRITTEN),
    ("PUT /api/v1/submissions/{id}/files/{sha256}", WRITTEN),
    ("PATCH /api/v1/submissions/{id}/files/{sha256}", WRITTEN),
    ("POST /api/v1/submissions/{id}/files", WRITTEN),
    ("POST /api/v1/submissions/{id}/findings", WRITTEN),
    // Pages.
    ("GET /", LOG),
    ("GET /assets/{name}", LOG),
    ("GET /setup", LOG),
    ("POST /setup", LOG),
    ("POST /setup/mail", LOG),
    ("GET /programs", LOG),
    ("GET /enroll", LOG),
    ("POST /enroll", &["open", "unknown"]),
    ("POST /language", LOG),
    ("GET /log", LOG),
    ("GET /log/{index}", &["public", "sealed"]),
    ("GET /log/tiles/{level}/{index}", LOG),
    ("GET /notices/new", LOG),
    ("GET /notices/new/{ground}", LOG),
    ("POST /notices/new/{ground}", &["checked", "sent"]),
    ("GET /notices/{secret}", LOG),
    ("POST /notices/{secret}", LOG),
    ("POST /notices/{secret}/files", LOG),
    ("GET /notices/{secret}/received", LOG),
    ("GET /notices/{secret}/erasure.pdf", LOG),
    ("GET /cases/{id}/erasure.pdf", PROGRAMS),
    ("GET /submissions/{id}/cases/{case}/erasure.pdf", WORK),
    ("GET /register", LOG),
    ("GET /replace", LOG),
    ("POST /replace", LOG),
    ("GET /account", LOG),
    ("GET /sign-in", SESSIONS),
    ("POST /sign-out", SESSIONS),
    ("GET /styleguide", LOG),
    ("GET /cases", SESSIONS),
    ("GET /cases/new", LOG),
    ("GET /cases/new/{ground}", LOG),
    ("POST /cases/new/{ground}", LOG),
    ("GET /cases/{id}", PROGRAMS),
    ("POST /cases/letter", LOG),
    ("POST /cases/{id}/files", PROGRAMS),
    ("POST /cases/{id}/exclusion", PROGRAMS),
    ("GET /cases/{id}/exposure", PROGRAMS),
    ("POST /cases/{id}/edits", PROGRAMS),
    ("GET /cases/{id}/reply", PROGRAMS),
    ("GET /cases/{id}/reply.pdf", PROGRAMS),
    ("GET /notices/{secret}/status/{id}", LOG),
    ("GET /cases/{id}/files/{sha256}", PROGRAMS),
    ("POST /cases/{id}/approval", PROGRAMS),
    ("POST /cases/{id}/extension", PROGRAMS),
    ("POST /cases/{id}/recipients", PROGRAMS),
    ("GET /cases/{id}/steps/{to}", PROGRAMS),
    ("POST /cases/{id}/steps/{to}", PROGRAMS),
    ("GET /search", SESSIONS),
    ("POST /search", SESSIONS),
    ("POST /export", PROGRAMS),
    ("GET /export/progress", SESSIONS),
    ("GET /holds", SESSIONS),
    ("GET /holds/new", LOG),
    ("POST /holds/new", LOG),
    ("GET /holds/{id}", PROGRAMS),
    ("POST /holds/{id}", PROGRAMS),
    ("GET /review", SESSIONS),
    ("GET /bans", LOG),
    ("POST /bans", LOG),
    ("GET /organizations", LOG),
    ("POST /organizations", LOG),
    ("POST /organizations/import", LOG),
    ("GET /review/next", LOG),
    ("GET /review/{id}", WORK),
    ("POST /review/{id}", WORK),
    ("POST /review/{id}/approval", WORK),
    ("GET /review/{id}/both", WORK),
    ("GET /review/{id}/changes", WORK),
    ("GET /review/{id}/files/{sha256}", WORK),
    ("GET /review/{id}/files/{sha256}/view", WORK),
    ("GET /review/{id}/files/{sha256}/picture", WORK),
    ("GET /review/{id}/files/{sha256}/pages/{page}", WORK),
    ("GET /submissions/{id}/cases/{case}", WORK),
    ("POST /submissions/{id}/cases/{case}", WORK),
    ("GET /submissions", SESSIONS),
    ("GET /drafts/{id}", LOG),
    ("POST /drafts/{id}", LOG),
    ("GET /submissions/new", SESSIONS),
    ("POST /submissions/new/copies", &["by session"]),
    ("POST /submissions/new/view", &["by session"]),
    ("POST /submissions/new/check", &["by session"]),
    ("POST /submissions/new/read", &["by session"]),
    ("GET /submissions/new/rules", &["by session"]),
    ("POST /submissions/new/statements", WRITTEN),
    ("GET /submissions/{id}", WORK),
    ("GET /submissions/{id}/amend", WORK),
    ("GET /submissions/{id}/statements", WORK),
    ("GET /submissions/{id}/declaration.pdf", WORK),
    ("GET /submissions/withdraw", SESSIONS),
    ("POST /submissions/withdraw", SESSIONS),
    ("GET /submissions/{id}/certificate", WORK),
    ("POST /submissions/{id}/certificate", WORK),
    ("GET /submissions/{id}/withdraw", WORK),
    ("POST /submissions/{id}/withdraw", WORK),
    ("POST /submissions/{id}/reread", WORK),
    ("GET /verify", LOG),
    // Using releases.
    ("GET /releases", LOG),
    ("GET /releases/{version}", LOG),
    ("GET /releases/{version}/download", LOG),
    ("POST /releases/{version}/receipt", LOG),
    ("GET /releases/{version}/use", LOG),
    ("POST /releases/{version}/use", LOG),
    ("GET /agreement", LOG),
    ("POST /agreement", LOG),
    ("GET /removals", LOG),
    ("GET /removals/{case}/{version}", LOG),
    ("POST /removals/{case}/{version}", LOG),
    ("POST /removals/{case}", PROGRAMS),
    ("GET /withdrawals", LOG),
    ("GET /training-summary", LOG),
    ("POST /training-summary", LOG),
    ("GET /lineage", LOG),
    ("POST /lineage", LOG),
    ("GET /lineage/picture", LOG),
    // Looking after programs, rules and the log.
    ("GET /dashboard", LOG),
    ("GET /program", LOG),
    ("GET /program/people", LOG),
    ("POST /program/people", LOG),
    ("GET /program/new", LOG),
    ("POST /program/new", LOG),
    ("GET /program/retention", LOG),
    ("POST /program/retention", LOG),
    ("POST /program/originals", LOG),
    ("POST /program/decisions", LOG),
    ("POST /program/approval", LOG),
    ("POST /program/sign-in", LOG),
    ("POST /program/title", LOG),
    ("POST /program/join", LOG),
    ("GET /program/agreement", LOG),
    ("POST /program/agreement", LOG),
    ("GET /program/approvals", LOG),
    ("POST /program/approvals", LOG),
    ("POST /program/approvals/{id}", LOG),
    ("GET /program/release", LOG),
    ("POST /program/release", LOG),
    ("GET /program/invite", LOG),
    ("POST /program/invite", LOG),
    ("GET /program/import", LOG),
    ("POST /program/import", LOG),
    ("POST /program/import/send", LOG),
    ("POST /program/import/links", LOG),
    ("POST /program/resend", LOG),
    ("POST /program/invitations/{id}", PROGRAMS),
    ("POST /program/invitations/{id}/resend", PROGRAMS),
    ("GET /program/members/{key}", KEYS),
    ("POST /program/members/{key}", KEYS),
    ("GET /program/members/{key}/forget", KEYS),
    ("POST /program/members/{key}/forget", KEYS),
    ("GET /program/members/{key}/replacement", KEYS),
    ("POST /program/members/{key}/replacement", KEYS),
    ("POST /program/members/{key}/recovery", KEYS),
    ("GET /rules", LOG),
    ("GET /rules/changes/{version}", LOG),
    ("GET /rules/texts/{set}", LOG),
    ("GET /rules/explain", LOG),
    ("GET /log/health", LOG),
];

/// Makes the request; `None` where the caller has no such thing.
pub async fn request(world: &World, route: &str, target: &str, caller: &Caller) -> Option<Answer> {
    let (_, path) = route.split_once(' ').unwrap();
    if super::portal::has(path) {
        return super::portal::request(world, route, caller).await;
    }
    let pages = ROUTES.iter().skip_while(|(route, _)| *route != "GET /");
    if pages.into_iter().any(|(page, _)| *page == route) {
        return pages::request(world, route, target, caller).await;
    }
    match path {
        _ if super::accounts::has(path) => {
            super::accounts::request(world, route, target, caller).await
        }
        "/entries" | "/api/v1/statements" | "/api/v1/attestations" => {
            statement(world, path, target, caller).await
        }
        _ if path.starts_with("/api/v1/keys") || path.starts_with("/api/v1/invitations") => {
            about_keys(world, route, target, caller).await
        }
        "/api/v1/submissions/{id}/status-proof" => {
            let id = world.work(caller, target)?.1.id.to_string();
            send(world.server.get(path.replace("{id}", &id)), caller.key.as_ref()).await
        }
        _ if path.starts_with("/api/v1/sessions") => session(world, route, target, caller).await,
        _ if path.starts_with("/api/v1/submissions/{id}") || path == "/api/v1/rereads/{id}" => {
            submission(world, route, target, caller).await
        }
        _ if path.starts_with("/api/v1/entries/") || path == "/api/v1/transparent-statements" => {
            entry(world, route, target, caller).await
        }
        _ if [
            "letters", "notices", "register", "cases", "holds", "packs", "searches", "removals",
            "webhooks",
        ]
        .contains(&path.split('/').nth(3).unwrap_or("")) =>
        {
            matters::request(world, route, target, caller).await
        }
        _ if path.starts_with("/api/v1/program") => program(world, route, target, caller).await,
        _ => log(world, route, target, caller).await,
    }
}

async fn log(world: &World, route: &str, target: &str, caller: &Caller) -> Option<Answer> {
    let server = &world.server;
    let policies = server.service.policies();
    let text = &policies.clauses().texts()[0];
    let by = caller.key.as_ref();
    if route == "POST /api/v1/policy/explain" {
        let what = format!("program:{}", World::program(target));
        let question = json!({ "who": "visitor", "action": "readProgram", "what": what });
        return send(server.post("/api/v1/policy/explain").json(&question), by).await;
    }
    if route == "POST /api/v1/lifted-bans" {
        let body = json!({ "sha256": "ab".repeat(32), "reason": "A template." });
        return send(server.post("/api/v1/lifted-bans").json(&body), by).await;
    }
    if route == "POST /api/v1/organizations" {
        let body = json!({ "changes": [{ "name": "Tarnolith" }] });
        return send(server.post("/api/v1/organizations").json(&body), by).await;
    }
    if route == "POST /api/v1/use-checks" {
        let body = json!({ "program": "pilot", "version": "1.0", "run": "1", "used_at": "2027-01-01T00:00:00Z", "only": [] });
        return send(server.post("/api/v1/use-checks").json(&body), by).await;
    }
    if route == "POST /api/v1/training-totals" {
        return send(server.post("/api/v1/training-totals").json(&json!({ "release": "1.0" })), by)
            .await;
    }
    if route == "POST /api/v1/uses" {
        return send(server.post("/api/v1/uses").json(&json!({ "run": "1" })), by).await;
    }
    let path = match route.split_once(' ').unwrap().1 {
        "/api/v1/consistency" => "/api/v1/consistency?from=1&to=2".to_owned(),
        "/api/v1/timestamps/{size}/checkpoint" => "/api/v1/timestamps/2/checkpoint".to_owned(),
        "/api/v1/timestamps/{size}/token" => "/api/v1/timestamps/2/token".to_owned(),
        "/api/v1/cosignatures/{size}/checkpoint" => {
            let listed = server.get("/api/v1/cosignatures").send().await.status(200).json();
            format!("/api/v1/cosignatures/{}/checkpoint", listed[0]["size"])
        }
        "/api/v1/payloads/{sha256}" => {
            let genesis = server.get("/api/v1/entries/0").send().await.status(200).json();
            format!("/api/v1/payloads/{}", genesis["payload_sha256"].as_str().unwrap())
        }
        "/api/v1/payloads" => {
            let genesis = server.get("/api/v1/entries/0").send().await.status(200).json();
            format!("/api/v1/payloads?sha256={}", genesis["payload_sha256"].as_str().unwrap())
        }
        "/api/v1/clauses/{set}/{version}/{locale}" => {
            format!("/api/v1/clauses/{}/{}/{}", text.set(), text.version(), text.locale())
        }
        "/api/v1/policies/files/{sha256}" => {
            format!("/api/v1/policies/files/{}", Hash(*text.sha256()))
        }
        "/api/v1/schemas/{type}" => "/api/v1/schemas/own-work".to_owned(),
        "/.well-known/scitt-keys/{kid}" => {
            let key = server.service.log().signers().receipt.public_key();
            format!("/.well-known/scitt-keys/{}", key.thumbprint())
        }
        "/api/v1/withdrawals/events" => "/api/v1/withdrawals/events?wait=0".to_owned(),
        "/entries/{id}" => "/entries/3".to_owned(),
        "/tile/{*path}" => "/tile/0/000.p/3".to_owned(),
        "/tile/entries/{*path}" => "/tile/entries/000.p/3".to_owned(),
        "/witnessed/tile/{*path}" => "/witnessed/tile/0/000.p/3".to_owned(),
        "/witnessed/tile/entries/{*path}" => "/witnessed/tile/entries/000.p/3".to_owned(),
        "/api/v1/downloads/{secret}" => {
            let consumer = world.callers.iter().find(|caller| caller.name == "consumer");
            release_link(server, &consumer.unwrap().key()).await
        }
        "/api/v1/oidc/callback" => "/api/v1/oidc/callback?code=c&state=s".to_owned(),
        path => path.to_owned(),
    };
    send(server.get(path), by).await
}

/// The path of a new link to what is released in "pilot".
async fn release_link(server: &Server, consumer: &Member) -> String {
    let call = server.post("/api/v1/programs/pilot/releases/1.0/links").json(&json!({}));
    let made = call.by(consumer).send().await.status(201).json();
    made["link"].as_str().unwrap().strip_prefix(&server.url).unwrap().to_owned()
}

async fn entry(world: &World, route: &str, target: &str, caller: &Caller) -> Option<Answer> {
    let index = match target {
        "log" | "public" => 2,
        "sealed" => world.position(caller, "another's")?,
        _ => world.position(caller, target)?,
    };
    if route.ends_with("/transparent-statements") {
        let call =
            world.server.get(format!("/api/v1/transparent-statements?entries=0,{index}&wait=true"));
        return send(call, caller.key.as_ref()).await;
    }
    let rest = match route.rsplit('/').next().unwrap() {
        "payload" if target.ends_with("no purpose") => "/payload",
        "payload" => "/payload?purpose=audit",
        "proof" => "/proof?wait=true",
        "statement" => "/statement?wait=true",
        _ => "",
    };
    let call = world.server.get(format!("/api/v1/entries/{index}{rest}"));
    send(call, caller.key.as_ref()).await
}

async fn program(world: &World, route: &str, target: &str, caller: &Caller) -> Option<Answer> {
    let server = &world.server;
    let call = match route {
        "POST /api/v1/programs" => {
            let body = json!({ "name": format!("by-{}", caller.name) });
            server.post("/api/v1/programs").json(&body)
        }
        "GET /api/v1/programs" => server.get("/api/v1/programs"),
        "GET /api/v1/programs/{name}/members" => {
            server.get(format!("/api/v1/programs/{}/members", World::program(target)))
        }
        "GET /api/v1/programs/{name}/submissions" => {
            server.get(format!("/api/v1/programs/{}/submissions", World::program(target)))
        }
        "GET /api/v1/programs/{name}/inventory" => {
            server.get(format!("/api/v1/programs/{}/inventory", World::program(target)))
        }
        "GET /api/v1/programs/{name}/retention" => {
            server.get(format!("/api/v1/programs/{}/retention", World::program(target)))
        }
        "PUT /api/v1/programs/{name}/retention" => {
            let path = format!("/api/v1/programs/{}/retention", World::program(target));
            server.put(path).json(&json!({ "days": 36_500 }))
        }
        "GET /api/v1/programs/{name}/originals" => {
            server.get(format!("/api/v1/programs/{}/originals", World::program(target)))
        }
        "GET /api/v1/programs/{name}/sign-in" => {
            server.get(format!("/api/v1/programs/{}/sign-in", World::program(target)))
        }
        "PUT /api/v1/programs/{name}/sign-in" => {
            let path = format!("/api/v1/programs/{}/sign-in", World::program(target));
            server.put(path).json(&json!({ "within_hours": null }))
        }
        "GET /api/v1/programs/{name}/decisions" => {
            server.get(format!("/api/v1/programs/{}/decisions", World::program(target)))
        }
        "PUT /api/v1/programs/{name}/decisions" => {
            let path = format!("/api/v1/programs/{}/decisions", World::program(target));
            server.put(path).json(&json!({ "required": false }))
        }
        "GET /api/v1/programs/{name}/approval"
        | "GET /api/v1/programs/{name}/awaiting-approval" => {
            server.get(route["GET ".len()..].replace("{name}", World::program(target)))
        }
        "PUT /api/v1/programs/{name}/approval" => {
            let path = format!("/api/v1/programs/{}/approval", World::program(target));
            server.put(path).json(&json!({ "required": false }))
        }
        "PUT /api/v1/programs/{name}/originals" => {
            let path = format!("/api/v1/programs/{}/originals", World::program(target));
            server.put(path).json(&json!({ "allowed": true }))
        }
        "POST /api/v1/programs/{name}/releases/{version}/links" => {
            let program = World::program(target);
            server.post(format!("/api/v1/programs/{program}/releases/1.0/links")).json(&json!({}))
        }
        "PUT /api/v1/programs/{name}/agreement" => {
            let path = format!("/api/v1/programs/{}/agreement", World::program(target));
            server.put(path).json(&json!({ "text": AGREEMENT }))
        }
        "POST /api/v1/programs/{name}/releases" => {
            let version = format!("by-{}", caller.name);
            let body = json!({ "version": version, "purpose": "evaluation" });
            let program = World::program(target);
            server.post(format!("/api/v1/programs/{program}/releases")).json(&body)
        }
        other => {
            let (_, path) = other.split_once(' ').unwrap();
            let path = path.replace("{name}", World::program(target)).replace("{version}", "1.0");
            server.get(path)
        }
    };
    send(call, caller.key.as_ref()).await
}

async fn about_keys(world: &World, route: &str, target: &str, caller: &Caller) -> Option<Answer> {
    let server = &world.server;
    let by = caller.key.as_ref();
    match route {
        "POST /api/v1/invitations" => {
            let body = json!({ "roles": ["contractor"], "program": World::program(target) });
            send(server.post("/api/v1/invitations").json(&body), by).await
        }
        "POST /api/v1/invitations/batch" => {
            let program = World::program(target);
            let body = json!({ "roles": ["contractor"], "program": program, "people": [] });
            send(server.post("/api/v1/invitations/batch").json(&body), by).await
        }
        "GET /api/v1/invitations" => send(server.get("/api/v1/invitations"), by).await,
        "DELETE /api/v1/invitations/{id}" => {
            let (_, id) = world.invitation(target).await;
            send(server.delete(format!("/api/v1/invitations/{id}")), by).await
        }
        "POST /api/v1/keys" => {
            let (code, _) = world.invitation("pilot").await;
            let key = if target == "new key" { Member::new() } else { caller.key.clone()? };
            Some(server.try_enroll(&key, &code).await)
        }
        "GET /api/v1/keys" => send(server.get("/api/v1/keys"), by).await,
        "GET /api/v1/keys/{thumbprint}" => {
            send(server.get(key_path(server.admin.thumbprint(), "")), by).await
        }
        "POST /api/v1/keys/{thumbprint}/revocation" => {
            let (key, by) = world.about_key(caller, target).await?;
            let call = server.post(key_path(key.thumbprint(), "/revocation"));
            send(call.json(&json!({ "reason": "left-program" })), by.as_ref()).await
        }
        "POST /api/v1/keys/{thumbprint}/rotation" => {
            let (key, by) = world.about_key(caller, target).await?;
            let call = server.post(key_path(key.thumbprint(), "/rotation"));
            send(call.json(&rotation(&key, &Member::new())), by.as_ref()).await
        }
        "POST /api/v1/keys/{thumbprint}/replacement" => replacement(world, target, caller).await,
        "DELETE /api/v1/keys/{thumbprint}/person" => {
            let (key, by) = world.about_key(caller, target).await?;
            send(server.delete(key_path(key.thumbprint(), "/person")), by.as_ref()).await
        }
        other => unreachable!("{other}"),
    }
}

fn rotation(from: &Member, to: &Member) -> Value {
    let (old, new) = (from.thumbprint(), to.thumbprint());
    let possession = to.sign(format!("attestry/rotation/v1\n{ORIGIN}\n{old}\n{new}\n").as_bytes());
    json!({
        "public_key": to.public_base64(), "possession": URL_SAFE_NO_PAD.encode(possession),
        "reason": "scheduled",
    })
}

/// Whoever has the key that was approved is who may: the caller's own counts for nothing.
async fn replacement(world: &World, target: &str, caller: &Caller) -> Option<Answer> {
    let server = &world.server;
    let lost = world.fresh(caller, "another's").await?;
    let new = if target == "approved" { Member::new() } else { caller.key() };
    if target == "approved" {
        for (name, capacity) in [("legal", Role::Legal), ("admin", Role::Admin)] {
            let officer = world.callers.iter().find(|caller| caller.name == name).unwrap().key();
            let word = approval(server, (&officer, capacity), &lost, &new);
            server.send(&word, &officer).await.status(201);
        }
    }
    let body = json!({ "public_key": new.public_base64() });
    let call = server.post(key_path(lost.thumbprint(), "/replacement")).json(&body);
    send(call, Some(&new)).await
}

async fn session(world: &World, route: &str, target: &str, caller: &Caller) -> Option<Answer> {
    let server = &world.server;
    let by = caller.key.as_ref();
    match route {
        "POST /api/v1/sessions/challenges" => {
            let body = json!({ "thumbprint": caller.key().thumbprint().to_string() });
            Some(server.post("/api/v1/sessions/challenges").json(&body).send().await)
        }
        "POST /api/v1/sessions" => Some(answer_challenge(server, &caller.key()).await),
        "GET /api/v1/sessions" => {
            let (key, by) = match target {
                "own" => (caller.key.clone()?, caller.key.clone()),
                _ => world.about_key(caller, target).await?,
            };
            let path = format!("/api/v1/sessions?key={}", key.thumbprint());
            send(server.get(path), by.as_ref()).await
        }
        "DELETE /api/v1/sessions/{id}" => {
            let (key, by) = world.about_key(caller, target).await?;
            let browser = sign_in(server, &key).await;
            let path = format!("/api/v1/sessions/{}", browser.id());
            send(server.delete(path), by.as_ref()).await
        }
        _ if target == "by token" => {
            let (method, path) = route.split_once(' ').unwrap();
            let method = Method::from_bytes(method.as_bytes()).unwrap();
            send(Call::new(server, method, path), by).await
        }
        _ => {
            let browser = sign_in(server, by?).await;
            let (method, path) = route.split_once(' ').unwrap();
            let method = Method::from_bytes(method.as_bytes()).unwrap();
            Some(browser.call(server, method, path).send().await)
        }
    }
}

async fn submission(world: &World, route: &str, target: &str, caller: &Caller) -> Option<Answer> {
    let server = &world.server;
    let nothing = Hash::of(b"new");
    let (id, file, (commitment, openings)) = match target {
        "new" => (new_id(), nothing, (nothing, nothing)),
        _ => {
            let (_, work) = world.work(caller, target)?;
            (work.id, work.file(), work.deliverable())
        }
    };
    let purpose = if target.ends_with("no purpose") { "" } else { "?purpose=audit" };
    let content = format!("sent by {}", caller.name).into_bytes();
    let path = |rest: String| format!("/api/v1/submissions/{id}{rest}");
    let named = path(format!("/files/{}", Hash::of(&content)));
    let call = match route {
        "GET /api/v1/submissions/{id}" => server.get(path(String::new())),
        "GET /api/v1/submissions/{id}/records" => server.get(path(format!("/records{purpose}"))),
        "GET /api/v1/submissions/{id}/custody" => server.get(path(format!("/custody{purpose}"))),
        "GET /api/v1/submissions/{id}/pack" => server.get(path(format!("/pack{purpose}"))),
        "GET /api/v1/submissions/{id}/envelope" => server.get(path("/envelope".into())),
        "GET /api/v1/submissions/{id}/lineage" => server.get(path("/lineage".into())),
        "GET /api/v1/submissions/{id}/cases" => server.get(path("/cases".into())),
        "POST /api/v1/rereads/{id}" => {
            server.post(format!("/api/v1/rereads/{id}")).json(&json!({}))
        }
        "POST /api/v1/submissions/{id}/clearance" => {
            server.post(path("/clearance".into())).json(&json!({ "purposes": ["training"] }))
        }
        "PUT /api/v1/submissions/{id}/payloads/{sha256}" => {
            let payload = effort(server.service.policies().clauses(), id).to_bytes();
            server.put(path(format!("/payloads/{}", Hash::of(&payload)))).body(payload)
        }
        "PUT /api/v1/submissions/{id}/manifests/{commitment}" => {
            let body = json!({ "openings": openings.to_hex() });
            server.put(path(format!("/manifests/{commitment}"))).json(&body)
        }
        "GET /api/v1/submissions/{id}/task-problems" => {
            server.get(path(format!("/task-problems{purpose}")))
        }
        "GET /api/v1/submissions/{id}/decisions" => {
            server.get(path(format!("/decisions{purpose}")))
        }
        "GET /api/v1/submissions/{id}/approval" => server.get(path(format!("/approval{purpose}"))),
        "POST /api/v1/submissions/{id}/approval" => {
            server.post(path("/approval".into())).json(&json!({ "version": 0 }))
        }
        "PUT /api/v1/submissions/{id}/end-client" => {
            server.put(path("/end-client".into())).json(&json!({ "end_client": "none" }))
        }
        "POST /api/v1/submissions/{id}/decisions" => {
            server.post(path("/decisions".into())).json(&json!({ "files": [] }))
        }
        "GET /api/v1/submissions/{id}/flags" => server.get(path(format!("/flags{purpose}"))),
        "POST /api/v1/submissions/{id}/files/missing"
        | "POST /api/v1/submissions/{id}/files/banned" => {
            let question = json!({ "sha256": [file.to_hex()] });
            server.post(route["POST ".len()..].replace("{id}", &id.to_string())).json(&question)
        }
        "GET /api/v1/submissions/{id}/files/{sha256}" => {
            server.get(path(format!("/files/{file}{purpose}")))
        }
        "HEAD /api/v1/submissions/{id}/files/{sha256}" => {
            Call::new(server, Method::HEAD, path(format!("/files/{file}")))
        }
        "PUT /api/v1/submissions/{id}/files/{sha256}" => server.put(named).body(content),
        "PATCH /api/v1/submissions/{id}/files/{sha256}" => Call::new(server, Method::PATCH, named)
            .header("content-type", "application/partial-upload")
            .header("upload-offset", 0)
            .header("upload-complete", "?1")
            .body(content),
        "POST /api/v1/submissions/{id}/files" | "POST /api/v1/submissions/{id}/findings" => {
            let item = |bytes: &[u8]| crate::api::support::cbor(&bytes.to_vec().into());
            let (rest, first) = match route.ends_with("files") {
                true => ("/files", item(Hash::of(&content).as_bytes())),
                false => ("/findings", crate::api::support::cbor(&"a.txt".into())),
            };
            server
                .post(path(rest.into()))
                .header("content-type", "application/cbor-seq")
                .body([first, item(&content)].concat())
        }
        other => unreachable!("{other}"),
    };
    send(call, caller.key.as_ref()).await
}
