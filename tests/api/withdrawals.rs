//! The feed of what is taken back: complete, in order, for those who may see the releases.

use attestry_proof::size::LeafIndex;
use serde_json::{Value, json};

use crate::api::{
    recipients::Taken,
    support::{Answer, Member, Refusal, Server},
};

const FORBIDDEN: Refusal = (403, "forbidden", "Not allowed");
const MALFORMED: Refusal = (400, "malformed-request", "Malformed request");
const FEED: &str = "/api/v1/withdrawals";

async fn feed(server: &Server, by: &Member, from: u64) -> Value {
    server.get(format!("{FEED}?from={from}")).by(by).send().await.status(200).json()
}

/// Events as a browser takes them: id and data, and the id at the end.
fn events(answer: &Answer) -> (Vec<(String, Value)>, String) {
    assert_eq!(answer.header("content-type"), "text/event-stream");
    let text = String::from_utf8(answer.body.clone()).unwrap();
    let (mut events, mut last) = (Vec::new(), String::new());
    for block in text.split("\n\n").filter(|block| !block.is_empty()) {
        let field = |name: &str| {
            let lines = block.lines().filter_map(|line| line.split_once(": "));
            lines.filter(|(found, _)| *found == name).map(|(_, value)| value.to_owned()).next_back()
        };
        last = field("id").unwrap_or(last);
        if let Some(data) = field("data") {
            assert_eq!(field("event").as_deref(), Some("withdrawal"), "{block}");
            events.push((last.clone(), serde_json::from_str(&data).unwrap()));
        }
    }
    (events, last)
}

#[tokio::test]
async fn what_is_taken_back_is_told_once_and_in_order() {
    let taken = Taken::new().await;
    let Taken { officers, lab, works, .. } = &taken;
    let server = taken.server();
    let before = feed(server, lab, 0).await;
    assert_eq!(before["withdrawals"], json!([]), "{before}");
    let from = before["next"].as_u64().unwrap();
    officers.withdraw(works[1].id).await;
    let told = officers
        .until("told", async || {
            let page = feed(server, lab, from).await;
            (page["withdrawals"] != json!([])).then_some(page)
        })
        .await;
    let first = &told["withdrawals"][0];
    assert_eq!(
        (&first["submission"], &first["status"]),
        (&json!(works[1].id), &json!("withdrawn"))
    );
    assert_eq!(first["releases"][0]["version"], "1.0", "{first}");

    // The same by events, from where one left off.
    let get = |query: &str| server.get(format!("{FEED}/events?{query}")).by(lab);
    let (found, last) = events(&get(&format!("wait=0&from={from}")).send().await.status(200));
    assert_eq!((&found[0].0, &found[0].1), (&first["index"].to_string(), first));
    let again = get("wait=0").header("last-event-id", &found[0].0).send().await.status(200);
    assert!(events(&again).0.iter().all(|(_, event)| event != first), "nothing comes twice");
    get("wait=0").header("last-event-id", "yesterday").send().await.refused(MALFORMED);

    // Whoever waits is told as it happens.
    let waiting = get("wait=6").header("last-event-id", &last).send();
    let (waiting, ()) = tokio::join!(waiting, officers.withdraw(works[0].id));
    let (found, _) = events(&waiting.status(200));
    assert_eq!(found[0].1["submission"], json!(works[0].id), "{found:?}");

    // People are shown the newest first.
    let key = server.service.key(lab.thumbprint()).await.unwrap();
    let newest = async |before| server.service.newest_withdrawals(&key, before).await.unwrap();
    let (all, further) = newest(LeafIndex(u64::MAX)).await;
    let told: Vec<LeafIndex> = all.iter().map(|it| it.index).collect();
    assert!(told.len() >= 2 && told.is_sorted_by(|one, next| one > next), "{told:?}");
    assert_eq!((all.last().unwrap().said.subject.0, further), (works[1].id, None));
    let (older, _) = newest(told[0]).await;
    assert_eq!(older.iter().map(|it| it.index).collect::<Vec<_>>(), told[1..]);
}

#[tokio::test]
async fn a_feed_is_of_ones_own_program() {
    let taken = Taken::new().await;
    let server = taken.server();
    taken.officers.withdraw(taken.works[1].id).await;
    server.open_program("other").await;
    let stranger = server.member_of("other", &["consumer"]).await;
    assert_eq!(feed(server, &stranger, 0).await["withdrawals"], json!([]));
    for path in [FEED.to_owned(), format!("{FEED}/events?wait=0")] {
        server.get(path).by(&taken.officers.owner).send().await.refused(FORBIDDEN);
    }
}
