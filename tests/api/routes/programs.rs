//! Requests for pages about programs, their releases, rules and the log.

use attestry_proof::hash::Hash;
use serde_json::json;

use super::world::{AGREEMENT, Caller, World};
use crate::api::{sessions::Browser, support::Member};

/// First words of the paths of these pages.
const ROOMS: [&str; 8] = [
    "/training-summary",
    "/releases",
    "/agreement",
    "/removals",
    "/lineage",
    "/program",
    "/rules",
    "/log/health",
];
const MEMBER: &str = "/program/members/{key}";

/// Whether a route, or its path, is one of these pages.
pub fn has(route: &str) -> bool {
    let path = route.rsplit(' ').next().unwrap();
    ROOMS.iter().any(|room| path.starts_with(room))
}

/// The key that a page is about, and that of whoever asks for it; `None` where the caller has none.
pub async fn key(
    world: &World,
    route: &str,
    target: &str,
    caller: &Caller,
) -> Option<(Option<Member>, Option<Member>)> {
    if !route.contains(MEMBER) {
        return Some((None, caller.key.clone()));
    }
    let (about, by) = world.about_key(caller, target).await?;
    Some((Some(about), by))
}

/// The path with everything that there is.
pub async fn path(world: &World, path: &str, target: &str, about: Option<Member>) -> String {
    match path {
        "/removals/{case}/{version}" => format!("/removals/{}/1.0", world.matter("pilot").case),
        "/removals/{case}" => format!("/removals/{}", world.matter(target).case),
        "/program/invitations/{id}" => {
            format!("/program/invitations/{}", world.invitation(target).await.1)
        }
        "/program/invitations/{id}/resend" => {
            let person = json!({ "name": "Ida", "email": "ida@example.org" });
            let program = World::program(target);
            let body = json!({ "roles": ["contractor"], "program": program, "person": person });
            let call = world.server.post("/api/v1/invitations").json(&body).by(&world.server.admin);
            path.replace("{id}", call.send().await.status(201).json()["id"].as_str().unwrap())
        }
        path if path.starts_with(MEMBER) => {
            path.replace("{key}", &about.unwrap().thumbprint().to_string())
        }
        "/program/approvals/{id}" => path.replace("{id}", &"0".repeat(64)),
        "/rules/changes/{version}" => "/rules/changes/1".to_owned(),
        "/rules/texts/{set}" => "/rules/texts/use".to_owned(),
        path => path.replace("{version}", "1.0"),
    }
}

/// What a form of these pages sends.
pub fn form(route: &str, caller: &str, browser: Option<&Browser>) -> String {
    let fields = match route {
        "POST /releases/{version}/use" => {
            format!(
                "run=page-7&kind=evaluation&model=finch&day={}",
                chrono::Utc::now().date_naive()
            )
        }
        "POST /training-summary" => "release=1.0".to_owned(),
        "POST /lineage" => "of=eval-7".to_owned(),
        "POST /agreement" => format!("shown={}", Hash::of(AGREEMENT.as_bytes())),
        "POST /program/new" => format!("name=page-{caller}&clearance=standard&risk=low"),
        "POST /program/retention" => "days=36500".to_owned(),
        "POST /program/title" => "title=Pilot".to_owned(),
        "POST /program/join" => "program=pilot".to_owned(),
        "POST /program/sign-in" => "hours=".to_owned(),
        "POST /program/decisions" | "POST /program/approval" => "required=false".to_owned(),
        "POST /program/originals" => "allowed=true".to_owned(),
        "POST /program/agreement" => format!("text={}", AGREEMENT.replace(' ', "+")),
        "POST /program/release" => format!("version=page-{caller}&purpose=evaluation"),
        "POST /program/invite" => "name=Ann&email=ann%40example.org&role=contractor".to_owned(),
        "POST /program/people" => "query=ann".to_owned(),
        "POST /program/import/send" => "people=[]".to_owned(),
        "POST /program/import/links" => "links=[]".to_owned(),
        "POST /program/members/{key}" => "reason=left-program".to_owned(),
        "POST /program/members/{key}/forget" => "sure=yes".to_owned(),
        "POST /program/members/{key}/replacement" => {
            format!("identity=video&replacement={}", Member::new().thumbprint())
        }
        _ => String::new(),
    };
    format!("csrf_token={}&{fields}", browser.map_or("", |browser| browser.csrf.as_str()))
}
