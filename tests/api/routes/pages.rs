//! Requests for pages, as browsers make them: whoever has a key is signed in with it.

use attestry_proof::{
    hash::Hash,
    manifest::{FileRecord, Manifest, Role},
};
use attestry_scrub::{File, Scanner};
use serde_json::{Value, json};
use uuid::Uuid;

use super::{
    matters::link,
    office, programs,
    world::{Caller, World},
};
use crate::api::{
    sessions::sign_in,
    support::{Answer, Call, Server, new_id, random},
    takedown::notice,
};

const FORM: &str = "application/x-www-form-urlencoded";
const FORM_WITH_FILE: &str = "multipart/form-data; boundary=end";
const FILE: &str = "--end\r\ncontent-disposition: form-data; name=\"file\"; filename=\"a.txt\"\r\n\r\n\
                    A file.\r\n--end--\r\n";

pub async fn request(world: &World, route: &str, target: &str, caller: &Caller) -> Option<Answer> {
    let server = &world.server;
    let (about, key) = programs::key(world, route, target, caller).await?;
    let by_session = match &key {
        Some(key) if target != "by token" => Some(sign_in(server, key).await),
        _ => None,
    };
    let (method, path) = route.split_once(' ').unwrap();
    let page_of_case = || async { link(server).await.replace("/api/v1", "") };
    let path = match path {
        path if programs::has(path) => programs::path(world, path, target, about).await,
        "/assets/{name}" => style(world).await,
        "/log/{index}" if target == "sealed" => {
            format!("/log/{}", world.position(caller, "another's")?)
        }
        "/log/{index}" => "/log/2".to_owned(),
        "/log/tiles/{level}/{index}" => "/log/tiles/0/0".to_owned(),
        "/notices/new/{ground}" => "/notices/new/dsa-notice".to_owned(),
        "/notices/{secret}" => page_of_case().await,
        "/notices/{secret}/files" => format!("{}/files", page_of_case().await),
        "/notices/{secret}/received" => format!("{}/received", page_of_case().await),
        "/notices/{secret}/erasure.pdf" => format!("{}/erasure.pdf", page_of_case().await),
        "/notices/{secret}/status/{id}" => {
            format!("{}/status/{}", page_of_case().await, world.works_in("pilot"))
        }
        "/cases/new/{ground}" => "/cases/new/dsa-notice".to_owned(),
        "/cases/{id}" => format!("/cases/{}", world.matter(target).case),
        path if office::has(path) => office::path(world, path, target, caller).await?,
        path if path.starts_with("/submissions/{id}") => {
            path.replace("{id}", &world.work(caller, target)?.1.id.to_string())
        }
        path => path.to_owned(),
    };
    let csrf = by_session.as_ref().map_or("", |browser| browser.csrf.as_str());
    let form = match route {
        "POST /program/import" => format!(
            "--end\r\ncontent-disposition: form-data; name=\"csrf_token\"\r\n\r\n{csrf}\r\n{}",
            FILE.replace("A file.", "Ann,ann@example.org")
        ),
        "POST /organizations/import" => format!(
            "--end\r\ncontent-disposition: form-data; name=\"csrf_token\"\r\n\r\n{csrf}\r\n{}",
            FILE.replace("A file.", "Company\nTarnolith")
        ),
        "POST /cases/{id}/exclusion" => format!("csrf_token={csrf}&name=Brinewell"),
        "POST /cases/letter" | "POST /cases/{id}/files" => {
            let once = uuid::Uuid::new_v4().to_string();
            let fields = [
                ("csrf_token", csrf),
                ("once", &once),
                ("claimant", &once),
                ("ground", "trade-secret"),
            ];
            let fields = fields.map(|(name, value)| {
                format!(
                    "--end\r\ncontent-disposition: form-data; name=\"{name}\"\r\n\r\n{value}\r\n"
                )
            });
            fields.concat() + &FILE.replace(" name=\"file\"", " name=\"letter\"")
        }
        "POST /organizations" => format!("csrf_token={csrf}&name=Tarnolith&to=add"),
        route if programs::has(route) => programs::form(route, caller.name, by_session.as_ref()),
        "POST /language" => "language=de&back=/log".to_owned(),
        "POST /setup" | "POST /setup/mail" => {
            format!("people=[]&email=ann@example.org&code={}", world.invitation("pilot").await.0)
        }
        "POST /replace" => "code=unknown".to_owned(),
        "POST /enroll" if target == "unknown" => "code=unknown".to_owned(),
        "POST /enroll" => format!("code={}", world.invitation("pilot").await.0),
        "POST /notices/{secret}" => "says=objection-withdrawn".to_owned(),
        "POST /notices/{secret}/files" => FILE.to_owned(),
        "POST /submissions/{id}/certificate" | "POST /submissions/{id}/reread" => {
            format!("csrf_token={csrf}")
        }
        "POST /sign-out" => {
            format!("csrf_token={}", by_session.as_ref().map_or("", |browser| &browser.csrf))
        }
        "POST /notices/new/{ground}" => {
            let wish = if target == "sent" { "send" } else { "check" };
            format!("do={wish}&{}", filled(&notice(server, "dsa-notice")))
        }
        "POST /submissions/{id}/withdraw" | "POST /submissions/withdraw" => {
            "scope=everything&reason=changed-mind".to_owned()
        }
        "POST /submissions/new/copies"
        | "POST /submissions/new/view"
        | "POST /submissions/new/read"
        | "POST /submissions/new/check" => {
            let file = json!({ "part": "prompt", "name": "a.txt", "size": 2, "mayStay": false });
            let head = json!({
                "files": [file], "title": "Memo", "names": "", "party": "", "plan": { "rows": [] },
                "findsNames": false,
            });
            format!("{head}\nHi")
        }
        "POST /submissions/new/statements" => {
            let id = match target {
                "new" => new_id(),
                _ => world.work(caller, target)?.1.id,
            };
            handed_in(server, id).to_string()
        }
        route => office::form(world, route, target, (caller, csrf)).await,
    };
    let query = if route.ends_with("/new/read") {
        format!("?submission={}&provider=None", new_id())
    } else {
        String::new()
    };
    let mut call = Call::new(server, method.parse().unwrap(), format!("{path}{query}"));
    if method == "POST" {
        let has_file = [
            "POST /notices/{secret}/files",
            "POST /cases/letter",
            "POST /cases/{id}/files",
            "POST /program/import",
            "POST /organizations/import",
        ]
        .contains(&route);
        let content_type = if has_file { FORM_WITH_FILE } else { FORM };
        call = call.header("content-type", content_type).body(form);
    }
    if let Some(browser) = by_session {
        call = call.header("cookie", browser.cookie()).header("x-csrf-token", &browser.csrf);
    }
    Some(call.send().await)
}

/// What statements about work are made of, as the page for it sends that.
pub fn handed_in(server: &Server, submission: Uuid) -> Value {
    let content = b"The work.\n";
    let openings = [Role::Request, Role::Deliverable].map(|role| {
        let file = FileRecord {
            path: "work.txt".to_owned(),
            size: content.len() as u64,
            media_type: "text/plain".to_owned(),
            sha256: Hash::of(content),
            salt: random(),
        };
        let openings = Manifest::new(role, vec![file]).unwrap().to_openings();
        String::from_utf8(openings).unwrap()
    });
    let scanner = Scanner::new(server.service.policies().scan_rules().unwrap().clone());
    let report = scanner.scan_files(vec![File::of("work.txt", &content[..])]);
    let answers = "title=Memo|hours=1|party=self|country=DE|occupation=Lawyers|seniority=senior|\
        report-errors=agreed|agreements=none|permission=not-needed|owner=signer|hire=no|\
        request-right=author|circumstances=none|consent-evaluation=granted|\
        consent-training=refused|consent-redistribution=refused";
    let answers = answers.split('|').filter_map(|answer| answer.split_once('='));
    let replies: Value = answers.map(|(id, value)| (id, json!([value]))).collect();
    json!({
        "submission": submission,
        "openings": openings,
        "report": String::from_utf8(report.to_canonical_json()).unwrap(),
        "reasons": {},
        "removals": { "removed": [] },
        "replies": replies,
    })
}

/// A notice as its form sends it.
fn filled(notice: &serde_json::Value) -> String {
    let fields = notice["fields"].as_object().unwrap();
    let pairs = fields.iter().map(|(name, text)| {
        let text =
            text.as_str().unwrap().replace('%', "%25").replace('&', "%26").replace('+', "%2B");
        format!("{name}={}", text.replace(' ', "+"))
    });
    pairs.collect::<Vec<_>>().join("&")
}

async fn style(world: &World) -> String {
    let page = world.server.get("/").send().await.status(200);
    let page = String::from_utf8(page.body).unwrap();
    let at = page.find("/assets/site").unwrap();
    page[at..].split('"').next().unwrap().to_owned()
}
