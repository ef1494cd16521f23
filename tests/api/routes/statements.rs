//! Statements that are sent for the table of routes.

use attestry::store::ledger::Role;
use attestry_proof::payload::withdrawal::Scope;

use super::{
    matters,
    world::{Caller, World},
};
use crate::api::support::{
    Answer, Draft, Member, Server, accepts, approval, counter_notice, new_id, review, used,
    withdrawal,
};

/// What members state, and about what.
pub const STATEMENTS: &[&str] = &[
    "effort, new",
    "effort, own",
    "effort, another's",
    "withdrawal, new",
    "withdrawal, another's",
    "withdrawal, of another program",
    "review, another's",
    "review, of another program",
    "key approval, pilot",
    "key approval, another program",
    "hold, pilot",
    "hold, another program",
    "hold release, pilot",
    "hold release, another program",
    "hold answer, pilot",
    "hold answer, another program",
    "case step, pilot",
    "case step, another program",
    "case approval, pilot",
    "case approval, another program",
    "case extension, pilot",
    "case extension, another program",
    "counter notice, own",
    "counter notice, another's",
    "use, pilot",
    "acceptance, pilot",
];

/// The signature on a statement is who calls: nobody's key is not enrolled.
pub async fn statement(world: &World, path: &str, target: &str, caller: &Caller) -> Option<Answer> {
    let server = &world.server;
    let signer = caller.key();
    let (kind, about) = target.split_once(", ").unwrap();
    if kind.starts_with("hold") || kind.starts_with("case") {
        let draft = matters::statement(world, kind, about, &signer).await;
        return Some(server.post(path).cose(&draft.signed(&signer).encode()).send().await);
    }
    let policies = server.service.policies();
    let clauses = policies.clauses();
    let id = match about {
        "new" | "pilot" | "another program" => new_id(),
        _ => world.work(caller, about)?.1.id,
    };
    let draft = match kind {
        "effort" => server.draft_about(&signer, id),
        "withdrawal" => {
            let payload = withdrawal(clauses, id, Scope::Everything).to_bytes();
            Draft::new(&signer, id, payload, server.now())
        }
        "use" => {
            let admin = world.callers.iter().find(|caller| caller.name == "admin").unwrap().key();
            let release = server.get("/api/v1/programs/pilot/releases/1.0").by(&admin).send().await;
            let run = new_id().to_string();
            used(server, &signer, &release.status(200).json(), &run, &[])
        }
        "acceptance" => {
            let admin = world.callers.iter().find(|caller| caller.name == "admin").unwrap().key();
            let shown = server.get("/api/v1/programs/pilot/agreement").by(&admin).send().await;
            accepts(server, &signer, &shown.status(200).json())
        }
        // About no case that there is.
        "counter notice" => {
            counter_notice(server, &signer, (id, new_id()), ("objection", &[("claimant", "A.")]))
        }
        "review" => {
            let (owner, work) = world.work(caller, about)?;
            let leaves = work.leaves(server, owner).await;
            review(server, &signer, id, &leaves, false)
        }
        _ => {
            let lost = world.fresh(caller, about).await?;
            approve(server, caller, &signer, &lost, World::program(about))
        }
    };
    if path == "/api/v1/attestations" {
        return Some(server.attest(&[draft.signed(&signer).encode()]).await);
    }
    Some(server.post(path).cose(&draft.signed(&signer).encode()).send().await)
}

/// In the capacity that the caller has, if it is an officer's.
fn approve(
    server: &Server,
    caller: &Caller,
    signer: &Member,
    lost: &Member,
    program: &str,
) -> Draft {
    let capacity = if caller.name == "legal" { Role::Legal } else { Role::Admin };
    let draft = approval(server, (signer, capacity), lost, &Member::new());
    match program {
        "pilot" => draft,
        other => draft.edit("\"program\":\"pilot\"", &format!("\"program\":\"{other}\"")),
    }
}
