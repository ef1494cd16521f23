//! Requests for pages of reviewers and legal officers, and for forms that end in their signature.

use super::{
    matters::placed,
    world::{Caller, World},
};

/// First words of the paths of these pages.
const ROOMS: [&str; 3] = ["/review/", "/holds/", "/cases/{id}/"];

pub fn has(path: &str) -> bool {
    (ROOMS.iter().any(|room| path.starts_with(room)) && path != "/review/next")
        || path.starts_with("/submissions/{id}/cases/{case}")
}

/// The path with everything that there is; `None` where the caller has no such thing.
pub async fn path(world: &World, path: &str, target: &str, caller: &Caller) -> Option<String> {
    let server = &world.server;
    if path.starts_with("/review/") {
        let work = &world.work(caller, target)?.1;
        let path = path.replace("{id}", &work.id.to_string());
        let file = work.file().to_string();
        let path = path.replace("{sha256}", &file);
        let path = path.replace("/both", &format!("/both?request={file}&deliverable={file}"));
        return Some(path.replace("{page}", "1.png"));
    }
    Some(match path {
        path if path.starts_with("/submissions/{id}/cases/{case}") => {
            let (id, case) = (world.work(caller, target)?.1.id, world.matters[0].case);
            path.replace("{id}", &id.to_string()).replace("{case}", &case.to_string())
        }
        "/holds/{id}" => {
            let id = placed(server, world.matter(target), World::program(target)).await;
            format!("/holds/{id}")
        }
        "/holds/new" => path.to_owned(),
        "/cases/{id}/files/{sha256}" => {
            format!("/cases/{}/files/{}", world.matter(target).case, "ab".repeat(32))
        }
        // Wherever the case is by now, it can be rejected.
        path => {
            path.replace("{id}", &world.matter(target).case.to_string()).replace("{to}", "rejected")
        }
    })
}

/// What a form of these pages sends.
pub async fn form(
    world: &World,
    route: &str,
    target: &str,
    (caller, csrf): (&Caller, &str),
) -> String {
    let server = &world.server;
    match route {
        "POST /cases/{id}/steps/{to}" => {
            let matter = world.matter(target);
            let shown = server.case(&matter.officer, matter.case).await;
            let after = shown["case"]["after"].as_str().unwrap();
            format!("csrf_token={csrf}&after={after}&reason=not-shown&text=Nothing+shows+it.")
        }
        "POST /cases/{id}/edits" => format!("csrf_token={csrf}&edit=yes"),
        "POST /cases/{id}/approval" => format!("approves={}", "ab".repeat(32)),
        // A withdrawal has no such time.
        "POST /cases/{id}/extension" => {
            format!("deadline=answer&after={}&longer=There+is+much.", "ab".repeat(32))
        }
        "POST /cases/new/{ground}" => {
            let once = uuid::Uuid::new_v4();
            format!(
                "csrf_token={csrf}&once={once}&means=letter&arrived=2026-01-02&material=A+report."
            )
        }
        "POST /cases/{id}/recipients" => {
            // A key of nobody, of whom nothing is asked.
            format!("csrf_token={csrf}&recipient={}&reason=They+were+called.", "A".repeat(43))
        }
        "POST /bans" => format!("csrf_token={csrf}&sha256={}&reason=A+template.", "ab".repeat(32)),
        "POST /export" => {
            let id = placed(server, world.matter(target), World::program(target)).await;
            format!("csrf_token={csrf}&scope=hold&id={id}&redact_for=public")
        }
        "POST /search" => format!("csrf_token={csrf}&words=kestrel"),
        "POST /holds/new" => "covers=program&matter=A+v.+B&authority=A+letter.".to_owned(),
        "POST /holds/{id}" => "do=release&reason=It+is+settled.".to_owned(),
        "POST /review/{id}/approval" => format!("csrf_token={csrf}&version=0"),
        "POST /review/{id}" => {
            let Some((owner, work)) = world.work(caller, target) else { return String::new() };
            let leaves = work.leaves(server, owner).await;
            let read: String = leaves.iter().map(|leaf| format!("&read={leaf}")).collect();
            format!("do=send-back&about=files&code=missing&text=Where+is+it%3F{read}")
        }
        _ => String::new(),
    }
}
