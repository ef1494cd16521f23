//! Invitations in bulk, the dashboard and the member search.

use serde_json::{Value, json};

use super::{batch, next_mail, page, rows, submit, with_mail};
use crate::api::{
    clock,
    sessions::sign_in,
    support::{Answer, Member, Server, Work, fsck, review},
};

const DAY: i64 = 24 * 3600;

fn statuses(answer: &Value) -> Vec<&str> {
    let results = answer["results"].as_array().unwrap().iter();
    results.map(|result| result["status"].as_str().unwrap()).collect()
}

fn code(answer: &Value, row: usize) -> &str {
    answer["results"][row]["invitation"]["code"].as_str().unwrap()
}

fn text(answer: Answer) -> String {
    String::from_utf8(answer.status(200).body).unwrap()
}

fn crowd(numbers: std::ops::Range<u32>) -> Value {
    let person = |n| json!({ "name": format!("Person {n:04}"), "email": format!("p{n}@example.org"), "external_id": format!("W-{n}") });
    numbers.map(person).collect()
}

#[tokio::test]
async fn a_list_invites_no_one_twice() {
    let server = clock::start().await;
    let admin = &server.admin;
    server.person(&["contractor"], "member@example.org").await;
    let former = server.person(&["contractor"], "former@example.org").await;
    server.revoke(admin, &former, "misuse").await;
    server.invite_person("pilot", &["contractor"], "invited@example.org").await;
    let people = json!([
        { "name": "Ana", "email": "ana@example.org", "external_id": "7" },
        { "name": "ana", "email": " ANA@example.org" },
        { "name": "Ben", "email": "ben@example.org" },
        { "name": "M", "email": "Member@example.org" },
        { "name": "F", "email": "former@example.org" },
        { "name": "I", "email": "invited@example.org" },
        { "name": "Cy", "email": "cy@example" },
        { "name": "Di", "email": "di@example.org", "external_id": "7" },
    ]);
    let expected = |new| {
        let known = ["already-member", "former-member", "already-invited"];
        [&[new, "duplicate", new][..], &known, &["error", "error"]].concat()
    };
    for _ in 0..2 {
        let preview = batch(&server, admin, "preview", &people).await.status(200).json();
        assert_eq!(statuses(&preview), expected("new"));
    }
    let first = batch(&server, admin, "invite", &people).await.status(200).json();
    assert_eq!(statuses(&first), expected("invited"));
    assert_eq!(first["results"][0]["invitation"]["emailed"], false);
    let again = batch(&server, admin, "invite", &people).await.status(200).json();
    assert_eq!(statuses(&again), expected("already-invited"));
    let moved = json!([{ "name": "Ana", "email": "ana@example.com", "external_id": "7" }]);
    let moved = batch(&server, admin, "invite", &moved).await.status(200).json();
    assert!(moved["results"][0]["problem"].as_str().unwrap().contains("external ID"), "{moved}");

    // A resent invitation replaces the earlier one.
    let some = json!([{ "email": "ana@example.org" }, { "email": "stranger@example.org" }]);
    let resent = batch(&server, admin, "resend", &some).await.status(200).json();
    assert_eq!(statuses(&resent), ["invited", "error"]);
    server.try_enroll(&Member::new(), code(&first, 0)).await.status(403);
    server.enroll(&Member::new(), code(&resent, 0)).await;

    clock::wait(&server, 8 * DAY);
    let later = batch(&server, admin, "invite", &people).await.status(200).json();
    assert_eq!(statuses(&later)[..3], ["already-member", "duplicate", "invited"]);
    server.enroll(&Member::new(), code(&later, 2)).await;
    batch(&server, admin, "invite", &crowd(0..1001)).await.status(400);
    fsck(server).await;
}

#[tokio::test]
async fn concurrent_lists_give_each_person_one_invitation() {
    let server = Server::start().await;
    let people = crowd(0..20);
    let send = || batch(&server, &server.admin, "invite", &people);
    let (first, second) = tokio::join!(send(), send());
    let answers = [first.status(200).json(), second.status(200).json()];
    let invited = answers.iter().flat_map(statuses).filter(|status| *status == "invited");
    assert_eq!(invited.count(), 20);
    let open = server.get("/api/v1/invitations").by(&server.admin).send().await.status(200).json();
    assert_eq!(open.as_array().unwrap().len(), 20);
}

#[tokio::test]
async fn invitations_are_emailed_and_a_refused_address_is_shown() {
    let server = Server::start().await;
    let eve = server.person(&["admin"], "eve@example.org").await;
    let mut post = with_mail(&server).await;
    let code = server.invite_person("pilot", &["reviewer"], "rosa@example.org").await;
    let [to, _, body] = next_mail(&mut post).await;
    assert_eq!(to, "rosa@example.org");
    assert!(body.contains(&format!("{}/enroll#{code}", server.url)), "{body}");
    assert!(body.contains("as a reviewer"), "{body}");

    // More than one round of the mail job takes.
    let mut people = crowd(0..45);
    people[0]["email"] = json!("never@example.org");
    let sent = batch(&server, &eve, "invite", &people).await.status(200).json();
    for _ in 1..45 {
        let [to, _, body] = next_mail(&mut post).await;
        let row: usize = to[1..].split('@').next().unwrap().parse().unwrap();
        assert!(
            body.contains(sent["results"][row]["invitation"]["link"].as_str().unwrap()),
            "{body}"
        );
    }
    let browser = sign_in(&server, &eve).await;
    let listed = async || {
        let shown = page(&server, &browser, "/program/people?show=undelivered").await;
        Some(rows(&shown, "people")).filter(|rows| !rows.is_empty())
    };
    let undelivered = server.until("an undelivered invitation", listed).await;
    assert_eq!(undelivered.len(), 1);
    assert!(undelivered[0].starts_with("Person 0000 never@example.org W-0"), "{undelivered:?}");
}

#[tokio::test]
async fn members_are_found_whatever_the_case_and_accents() {
    let server = Server::start().await;
    let eve = server.person(&["admin"], "eve@example.org").await;
    let people = json!([
        { "name": "María José Núñez", "email": "mj@example.org", "external_id": "AB-1001" },
        { "name": "Jörg O’Müller", "email": "jo@example.com" },
    ]);
    let invited = batch(&server, &eve, "invite", &people).await.status(200).json();
    let maria = Member::new();
    server.enroll(&maria, code(&invited, 0)).await;
    batch(&server, &eve, "invite", &crowd(0..60)).await.status(200);
    let browser = sign_in(&server, &eve).await;
    let find = async |fields: &str| {
        rows(&text(submit(&server, &browser, "/program/people", fields).await), "people")
    };
    let key = maria.thumbprint().to_string();
    for query in ["Núñez", "nunez", "JOSE+nunez", "Nunez,+Maria", "MJ@example", "ab-1001", &key] {
        let found = find(&format!("query={query}")).await;
        assert_eq!(
            found,
            ["María José Núñez mj@example.org AB-1001 Contractor Enrolled"],
            "{query}"
        );
    }
    for query in ["jorg", "joerg+mueller", "o'muller"] {
        assert_eq!(find(&format!("query={query}")).await.len(), 1, "{query}");
    }
    assert_eq!(find("query=jose+muller").await.len() + find("query=%25").await.len(), 0);
    assert_eq!(find("query=person").await.len(), 50);
    let rest = find("query=person&from=50").await;
    assert!(rest.len() == 10 && rest[0].starts_with("Person 0050"), "{rest:?}");

    // A hold takes the same spellings, but never guesses.
    let officer = sign_in(&server, &server.person(&["legal"], "lena@example.org").await).await;
    let hold = "matter=A+v.+B&authority=A+letter.&covers=contractor&contractor=";
    let exact = submit(&server, &officer, "/holds/new", &format!("{hold}maria+jose+nunez")).await;
    assert!(text(exact).contains(&key));
    let partial =
        submit(&server, &officer, "/holds/new", &format!("{hold}nunez")).await.status(400);
    assert!(String::from_utf8(partial.body).unwrap().contains("mj@example.org"));

    // The external ID is erased with the person.
    submit(&server, &browser, &format!("/program/members/{key}/forget"), "sure=yes")
        .await
        .status(303);
    assert_eq!(find("query=ab-1001").await.len(), 0);
}

#[tokio::test]
async fn the_dashboard_follows_contractors_from_invitation_to_release() {
    let server = clock::start().await;
    let eve = server.person(&["admin"], "eve@example.org").await;
    let rosa = server.person(&["reviewer"], "rosa@example.org").await;
    server.person(&["legal"], "lena@example.org").await;
    let invited = batch(&server, &eve, "invite", &crowd(0..5)).await.status(200).json();
    let members = [(); 3].map(|()| Member::new());
    for (row, member) in members.iter().enumerate() {
        server.enroll(member, code(&invited, row)).await;
    }
    for (owner, accepts) in [(&members[0], true), (&members[0], false)] {
        let work = Work::attested(&server, owner).await;
        let draft = review(&server, &rosa, work.id, &work.leaves(&server, owner).await, accepts);
        server.send(&draft, &rosa).await.status(201);
    }
    server.service.catch_up().await.unwrap();
    let release = json!({ "version": "1.0", "purpose": "evaluation" });
    server.post("/api/v1/programs/pilot/releases").json(&release).by(&eve).send().await.status(201);
    clock::wait(&server, 8 * DAY);
    Work::attested(&server, &members[1]).await;
    server.service.ledger().drop_expired(server.now()).await.unwrap();

    let browser = sign_in(&server, &eve).await;
    let dashboard = page(&server, &browser, "/dashboard").await;
    let funnel =
        ["Invited 5", "Enrolled 3", "Submitted 2 3", "Reviewed 1 2", "Cleared 1 1", "Released 1 1"];
    assert_eq!(rows(&dashboard, "funnel"), funnel);
    let stuck = [
        "Expired invitations 2 Resend or revoke them",
        "Contractors without a submission 1 1 See whom to remind",
        "Awaiting review 1 0 Invite more reviewers",
        "Sent back 1 1 The contractor makes the requested changes.",
    ];
    assert_eq!(rows(&dashboard, "stuck"), stuck);
    let is_done = |check: &str| {
        let item = dashboard.split(&format!("id=\"setup-{check}\"")).nth(1).unwrap();
        item.split("</li>").next().unwrap().contains(">Done<")
    };
    let done = ["mail", "admin", "officers", "reviewer", "backup"].map(is_done);
    assert_eq!(done, [false, true, false, true, false]);

    let resent = text(submit(&server, &browser, "/program/resend", "").await);
    assert!(resent.contains("2 invitations created") && resent.contains("/enroll#"), "{resent}");
    assert_eq!(rows(&page(&server, &browser, "/dashboard").await, "stuck"), stuck[1..]);
}

#[tokio::test]
async fn downloaded_links_cannot_run_formulas() {
    let server = Server::start().await;
    let browser = sign_in(&server, &server.admin).await;
    let links = r#"links=[["=SUM(A1),\"x\"","@a@example.org","-1","https://l/enroll%23c"]]"#;
    let csv = text(submit(&server, &browser, "/program/import/links", links).await);
    let row = r#""'=SUM(A1),""x""","'@a@example.org","'-1","https://l/enroll#c""#;
    assert_eq!(csv, format!("\u{feff}Name,Email,External ID,Link\r\n{row}\r\n"));
}

#[tokio::test]
#[ignore = "sends 5,000 e-mails"]
async fn five_thousand_invitations_are_all_delivered() {
    let server = Server::start().await;
    let mut post = with_mail(&server).await;
    for first in (0..5_000).step_by(1_000) {
        let sent = batch(&server, &server.admin, "invite", &crowd(first..first + 1_000)).await;
        assert_eq!(statuses(&sent.status(200).json()), ["invited"; 1_000]);
    }
    let mut recipients = std::collections::BTreeSet::new();
    for _ in 0..5_000 {
        let [to, ..] = next_mail(&mut post).await;
        assert!(recipients.insert(to));
    }
}
