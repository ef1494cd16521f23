//! Downloads after a power cut at the consumer, and with damage at the service.

use std::fs;

use serde_json::json;

use super::Released;
use crate::cli::{
    purge::published,
    support::{DONE, REFUSED, names},
};

#[test]
fn the_next_export_completes_what_a_power_cut_left() {
    let released = Released::taken_along();
    let directory = released.scene.path("release");
    let read = |name: &str| fs::read(directory.join(name)).unwrap();
    let mut files = names(&directory);
    files.retain(|it| it.starts_with("submissions/") || it == "tasks.jsonl");
    let intact = Vec::from_iter(files.iter().map(|it| read(it)));
    // Without a sync, a file can be empty, have its length but not its content, or lack its end.
    let losses: [fn(Vec<u8>) -> Vec<u8>; 3] =
        [|_| Vec::new(), |it| vec![0; it.len()], |it| it[..it.len() * 2 / 3].to_vec()];
    for (number, loss) in losses.into_iter().enumerate() {
        let lists = ["openings.jsonl", "attestations.cose"].map(str::to_owned);
        // The lists can reach the disk before the files.
        let lists = &lists[..number];
        for name in files.iter().filter(|it| it.starts_with("submissions/")).chain(lists) {
            fs::write(directory.join(name), loss(read(name))).unwrap();
        }
        let (code, exported) = released.export("1.0", "release");
        assert_eq!((code, &exported["submissions"]), (DONE, &json!(2)), "{number}: {exported}");
        assert!(files.iter().map(|it| read(it)).eq(intact.iter().cloned()), "{number}");
    }
}

#[test]
fn a_damaged_member_is_named_and_the_others_arrive() {
    let released = Released::taken_along();
    let home = released.scene.path("");
    // An earlier suspension must not pass for the reason why a member is missing.
    let hold = crate::cli::purge::hold(&released.scene, &["--submission", &released.ids[0]]);
    published(&released.scene, 1);
    assert_eq!(released.export("1.0", "meanwhile").1["submissions"], 1);
    crate::cli::purge::end_hold(&released.scene, &hold);
    published(&released.scene, 0);
    let objects = names(&home).into_iter().filter(|it| it.contains("vault/objects/"));
    let objects = objects.map(|it| home.join(it));
    let large = Vec::from_iter(objects.filter(|it| fs::metadata(it).unwrap().len() > 200_000));
    let mut named = Vec::new();
    for (number, object) in large.iter().enumerate() {
        let (intact, folder) = (fs::read(object).unwrap(), format!("copy-{number}"));
        let mut damaged = intact.clone();
        *damaged.last_mut().unwrap() ^= 1;
        fs::write(object, damaged).unwrap();
        let (code, exported) = released.export("1.0", &folder);
        assert_eq!((code, &exported["submissions"]), (REFUSED, &json!(1)), "{exported}");
        let lost = exported["not_sent"][0].as_str().unwrap().to_owned();
        let other = released.ids.iter().find(|id| **id != lost).unwrap();
        // What arrived of the damaged member stays on disk, but is no task.
        let tasks = fs::read_to_string(home.join(&folder).join("tasks.jsonl")).unwrap();
        assert!(tasks.contains(other) && !tasks.contains(&lost), "{tasks}");
        if lost == released.ids[0] {
            let (code, exported) = released.export("1.0", "meanwhile");
            assert_eq!((code, &exported["not_sent"]), (REFUSED, &json!([lost])), "{exported}");
            assert_eq!(exported["verified"], false);
        }
        named.push(lost);

        fs::write(object, intact).unwrap();
        let (code, exported) = released.export("1.0", &folder);
        assert_eq!((code, &exported["not_sent"]), (DONE, &json!([])), "{exported}");
    }
    named.sort();
    assert_eq!(named, released.ids);
}
