//! Requests about holds, cases and notices.

use attestry_proof::{hash::Hash, payload::key_event::MemberRole};
use uuid::Uuid;

use super::world::{Caller, Matter, World, send};
use crate::api::{
    support::{
        Answer, Draft, Member, Server, Step, acknowledges, case_approval, case_extension,
        case_step, hold, hold_on, hold_release, hold_telling,
    },
    takedown::{matter_id, notice},
};

pub async fn request(world: &World, route: &str, target: &str, caller: &Caller) -> Option<Answer> {
    let server = &world.server;
    let call = match route {
        "POST /api/v1/notices" => {
            server.post("/api/v1/notices").json(&notice(server, "dsa-notice"))
        }
        "GET /api/v1/notices/{secret}" => server.get(link(server).await),
        "POST /api/v1/notices/{secret}/answers" => {
            let says = serde_json::json!({ "says": "objection-withdrawn" });
            server.post(format!("{}/answers", link(server).await)).json(&says)
        }
        "POST /api/v1/cases" => {
            let received = serde_json::json!({ "ground": "gdpr-erasure", "received": "A letter." });
            server.post("/api/v1/cases").json(&received)
        }
        "POST /api/v1/letters" => {
            let id = uuid::Uuid::new_v4();
            server.post("/api/v1/letters").json(&serde_json::json!({ "ground": "trade-secret", "claimant": id, "letter": "a".repeat(64), "request_id": id }))
        }
        "POST /api/v1/cases/{id}/files"
        | "POST /api/v1/cases/{id}/matches"
        | "POST /api/v1/cases/{id}/edits" => server
            .post(route[5..].replace("{id}", &world.matter(target).case.to_string()))
            .body("{}"),
        "GET /api/v1/cases/{id}/exposure"
        | "GET /api/v1/cases/{id}/progress"
        | "GET /api/v1/cases/{id}/reply"
        | "GET /api/v1/cases/{id}/reply.pdf"
        | "GET /api/v1/cases/{id}/certificate" => {
            server.get(route[4..].replace("{id}", &world.matter(target).case.to_string()))
        }
        "POST /api/v1/packs" => {
            let of = serde_json::json!({ "case": world.matter(target).case });
            let request = serde_json::json!({ "of": of, "reader": "legal" });
            server.post("/api/v1/packs?purpose=case").json(&request)
        }
        "POST /api/v1/searches" => {
            let looked_for =
                serde_json::json!({ "case": world.matter(target).case, "words": "kestrel" });
            server.post("/api/v1/searches?purpose=case").json(&looked_for)
        }
        "POST /api/v1/searches/content" => {
            let search =
                serde_json::json!({ "case": world.matter(target).case, "words": "kestrel" });
            let request = serde_json::json!({ "search": search });
            server.post("/api/v1/searches/content?purpose=case").json(&request)
        }
        "GET /api/v1/cases/{id}" => {
            server.get(format!("/api/v1/cases/{}", world.matter(target).case))
        }
        "POST /api/v1/notices/{secret}/files" => {
            server.post(format!("{}/files?name=a.txt", link(server).await)).body("A file.")
        }
        // Nobody attached one.
        "GET /api/v1/cases/{id}/files/{sha256}" => {
            let case = world.matter(target).case;
            server.get(format!("/api/v1/cases/{case}/files/{}", "ab".repeat(32)))
        }
        "GET /api/v1/cases/{id}/messages" => {
            server.get(format!("/api/v1/cases/{}/messages", world.matter(target).case))
        }
        "POST /api/v1/cases/{id}/messages/resend" => {
            server.post(format!("/api/v1/cases/{}/messages/resend", world.matter(target).case))
        }
        "POST /api/v1/cases/{id}/recipients/{key}/escalation" => {
            let (case, key) = (world.matter(target).case, caller.key().thumbprint());
            let path = format!("/api/v1/cases/{case}/recipients/{key}/escalation");
            server.post(path).json(&serde_json::json!({ "reason": "They do not answer." }))
        }
        "POST /api/v1/webhooks" => {
            let url = "https://lab.example.org/hook";
            server.post("/api/v1/webhooks").json(&serde_json::json!({ "url": url }))
        }
        "DELETE /api/v1/webhooks" => server.delete("/api/v1/webhooks"),
        // Nothing in these cases was ever taken along.
        "POST /api/v1/removals/{case}/acknowledgement" => {
            let case = world.matter(target).case;
            server.post(format!("/api/v1/removals/{case}/acknowledgement"))
        }
        "PUT /api/v1/cases/{id}/list" => {
            let id = world.works_in(target);
            let call = server.put(format!("/api/v1/cases/{}/list", world.matter(target).case));
            call.header("content-type", "text/plain").body(format!("{id}\n"))
        }
        "GET /api/v1/holds/{id}" => {
            let id = placed(server, world.matter(target), World::program(target)).await;
            server.get(format!("/api/v1/holds/{id}"))
        }
        _ => server.get(route.split_once(' ').unwrap().1),
    };
    send(call, caller.key.as_ref()).await
}

/// The path of a new case link.
pub async fn link(server: &Server) -> String {
    let sent = server.post("/api/v1/notices").json(&notice(server, "dsa-notice"));
    let sent = sent.send().await.status(201).json();
    sent["link"].as_str().unwrap().strip_prefix(&server.url).unwrap().to_owned()
}

/// On something that no other row of the table is about.
fn hold_in(server: &Server, officer: &Member, held: Uuid, program: &str) -> (Uuid, Draft) {
    let id = matter_id();
    let draft = hold(server, officer, id, hold_on(&[held]));
    match program {
        "pilot" => (id, draft),
        other => {
            let to = format!("\"program\":\"{other}\"");
            (id, draft.edit("\"program\":\"pilot\"", &to))
        }
    }
}

/// A new hold by the program's officer.
pub async fn placed(server: &Server, matter: &Matter, program: &str) -> Uuid {
    let (id, draft) = hold_in(server, &matter.officer, matter.withdrawn, program);
    server.send(&draft, &matter.officer).await.status(201);
    id
}

pub async fn statement(world: &World, kind: &str, about: &str, signer: &Member) -> Draft {
    let server = &world.server;
    let matter = world.matter(about);
    let shown = server.case(&matter.officer, matter.case).await;
    match kind {
        "hold" => hold_in(server, signer, matter.withdrawn, World::program(about)).1,
        "hold release" => {
            let id = placed(server, matter, World::program(about)).await;
            hold_release(server, signer, id)
        }
        "hold answer" => {
            // Somebody of another program is not named, and neither is nobody.
            let caller = world.callers.iter().find(|caller| {
                caller.key.as_ref().is_some_and(|key| key.thumbprint() == signer.thumbprint())
            });
            let named = caller.filter(|_| about == "pilot");
            let (id, scope) = (matter_id(), hold_on(&[matter.withdrawn]));
            let custodian = if named.is_some() { signer } else { &matter.officer };
            let draft = hold_telling(server, &matter.officer, (id, scope), &[custodian]);
            let program = format!("\"program\":\"{}\"", World::program(about));
            let draft = draft.edit("\"program\":\"pilot\"", &program);
            server.send(&draft, &matter.officer).await.status(201);
            let shown = server.get(format!("/api/v1/holds/{id}")).by(&matter.officer).send().await;
            let placed = shown.status(200).json()["placed_leaf"].as_str().map(Hash::from_hex);
            let role = match caller.map(|caller| caller.name) {
                Some("operations") => MemberRole::Admin,
                Some(name) => MemberRole::parse(name).unwrap(),
                None => MemberRole::Contractor,
            };
            acknowledges(server, (signer, role), id, placed.flatten().unwrap())
        }
        "case step" => {
            let step = match shown["case"]["state"].as_str().unwrap() {
                "acknowledged" => Step::new("needs-info", "identity-unclear"),
                _ => Step::new("acknowledged", "information-received"),
            };
            case_step(server, signer, &shown, &step.because("Who are you?"))
        }
        "case approval" => case_approval(server, signer, &shown),
        // A withdrawal has no such time.
        "case extension" => {
            let longer = ("answer", Some("2036-01-01T00:00:00Z"));
            case_extension(server, signer, &shown, longer)
        }
        other => unreachable!("{other}"),
    }
}
