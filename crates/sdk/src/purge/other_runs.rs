//! Looks for recalled work in the evaluation runs that a purge was not pointed to, before the consumer signs that none is left.

use std::{
    collections::BTreeSet,
    env, fs,
    path::{Path, PathBuf},
};

use attestry_api::releases::uses::{names_grader, run_of};
use attestry_client::{Client, failure::Failure, write};
use attestry_platform::keys::Signer as _;
use attestry_proof::hash::Hash;
use walkdir::WalkDir;

use super::runs::{self, RUN, Recalls, setting_of_run};
use crate::{Progress, Warning, login::login_file};

/// The folder that has a file for each remembered path.
fn register() -> Option<PathBuf> {
    Some(login_file()?.with_file_name("runs"))
}

/// Notes the absolute path of a run's folder or log, so that a purge on this machine looks there.
///
/// # Errors
/// The note cannot be written.
pub fn remember_run(path: &Path) -> Result<(), Failure> {
    let text = path.to_string_lossy();
    register().map_or(Ok(()), |folder| {
        write(&folder.join(Hash::of(text.as_bytes()).to_hex()), text.as_bytes())
    })
}

fn entries(folder: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path())
}

/// The remembered paths, and the runs and logs beside them or in Inspect's default folder.
fn known_places() -> BTreeSet<PathBuf> {
    let notes = register().into_iter().flat_map(|folder| entries(&folder));
    let remembered =
        Vec::from_iter(notes.filter_map(|note| fs::read_to_string(note).ok().map(PathBuf::from)));
    let mut folders =
        BTreeSet::from_iter(remembered.iter().filter_map(|it| it.parent().map(Path::to_owned)));
    folders.insert(env::var_os("INSPECT_LOG_DIR").map_or_else(|| "logs".into(), PathBuf::from));
    let beside = folders
        .iter()
        .flat_map(|it| entries(it))
        .filter(|it| it.join(RUN).is_file() || it.extension().is_some_and(|it| it == "eval"));
    beside.chain(remembered).filter_map(|it| fs::canonicalize(it).ok()).collect()
}

/// The folders in which Inspect keeps requests, tool calls and unfinished samples, as far as they have any.
fn inspect_caches() -> Vec<PathBuf> {
    let named = ["XDG_DATA_HOME", "XDG_CACHE_HOME", "LOCALAPPDATA"]
        .into_iter()
        .filter_map(env::var_os)
        .map(PathBuf::from);
    let usual = env::home_dir().into_iter().flat_map(|home| {
        [".local/share", ".cache", "Library/Application Support", "Library/Caches"]
            .map(|it| home.join(it))
    });
    let roots = named.chain(usual).flat_map(|it| {
        ["inspect_ai", "inspect_ai/inspect_ai", "inspect_ai/inspect_ai/Cache"]
            .map(|own| it.join(own))
    });
    let folders =
        roots.chain(env::var_os("INSPECT_CACHE_DIR").map(PathBuf::from)).flat_map(|root| {
            ["samplebuffer", "traces", "generate", "checkpoints", "checkpoint-transcript-store"]
                .map(|it| root.join(it))
        });
    let has_files = |folder: &PathBuf| {
        WalkDir::new(folder).into_iter().flatten().any(|it| it.file_type().is_file())
    };
    BTreeSet::from_iter(folders).into_iter().filter(has_files).collect()
}

fn release_folder(run: &Path) -> Option<PathBuf> {
    let manifest: serde_json::Value =
        serde_json::from_slice(&fs::read(run.join(RUN)).ok()?).ok()?;
    manifest["release_path"].as_str().map(PathBuf::from)
}

/// The experts for whom a run exported recalled work while it was offline.
fn unlogged_experts(run: &Path, recalls: &Recalls) -> Vec<String> {
    let listed: serde_json::Value = fs::read(run.join("unsigned.json"))
        .ok()
        .and_then(|it| serde_json::from_slice(&it).ok())
        .unwrap_or_default();
    let experts = listed["experts"].as_object().into_iter().flatten();
    experts
        .filter(|(_, tasks)| recalls.from_release.occurs_in(tasks.to_string().as_bytes()))
        .map(|(name, _)| format!("expert: {name}"))
        .collect()
}

/// Warns of runs, graders and caches that may have the recalled work, and returns the places that certainly do.
pub(super) async fn find(
    client: &Client,
    purged: &[PathBuf],
    recalls: Recalls,
    progress: &Progress,
) -> Result<Vec<PathBuf>, Failure> {
    let (recalls, own) = (
        Recalls { is_dry_run: true, ..recalls },
        client.signer()?.public_key().thumbprint().to_string(),
    );
    // A policy may keep consumers from listing their runs, and that must not keep them from confirming.
    let mut uses = client.all_uses().await.unwrap_or_default();
    uses.retain(|it| {
        let recalled = &recalls.for_run(Some(it.release.id)).0;
        it.key == own
            && it.kind == "evaluation"
            && it.only.as_ref().map_or(it.release.id == recalls.release, |only| {
                only.iter().any(|id| recalled.contains(id))
            })
    });
    let manifests =
        purged.iter().flat_map(WalkDir::new).flatten().filter(|it| it.file_name() == RUN);
    let (folders, places) = (
        Vec::from_iter(manifests.filter_map(|it| it.path().parent().map(Path::to_owned))),
        known_places(),
    );
    let seen = BTreeSet::from_iter(folders.iter().filter_map(|it| setting_of_run(it, "run")));
    let (graders, evaluations): (Vec<_>, Vec<_>) =
        uses.iter().partition(|it| names_grader(&it.kind, &it.run, &it.model));
    let unseen = BTreeSet::from_iter(
        evaluations.iter().map(|it| run_of(&it.run).to_owned()).filter(|it| !seen.contains(it)),
    );
    let unlogged = folders.iter().chain(&places).flat_map(|it| unlogged_experts(it, &recalls));
    let graders = BTreeSet::from_iter(graders.iter().map(|it| it.model.clone()).chain(unlogged));
    let caches = if uses.is_empty() { Vec::new() } else { inspect_caches() };
    let mut copies: Vec<PathBuf> = Vec::new();
    // A task that was withdrawn or erased is also recalled from the other releases that these runs used.
    for release in
        BTreeSet::from_iter(folders.iter().chain(&places).filter_map(|it| release_folder(it)))
    {
        let has_task = recalls.from_all.0.iter().any(|id| {
            release.join(attestry_verify::release::SUBMISSIONS).join(id.to_string()).exists()
        });
        copies.extend(has_task.then_some(release));
    }
    for place in places {
        let has_any = |it: &PathBuf| {
            runs::purge(std::slice::from_ref(it), &recalls, &Progress::default())
                .is_ok_and(|found| !found.is_empty())
        };
        // A run's tasks count even if a damaged log lies beside them.
        let release = setting_of_run(&place, "release").and_then(|it| it.parse().ok());
        let has_task = entries(&place.join("tasks"))
            .any(|it| recalls.for_run(release).occurs_in(it.as_os_str().as_encoded_bytes()));
        if !copies.iter().any(|it| place.starts_with(it)) && (has_task || has_any(&place)) {
            copies.push(place);
        }
    }
    let warnings = [
        (!unseen.is_empty()).then(|| Warning::RunsNotPurged(Vec::from_iter(unseen))),
        (!graders.is_empty()).then(|| Warning::SentToGraders(Vec::from_iter(graders))),
        (!caches.is_empty()).then_some(Warning::InspectCaches(caches)),
        (!copies.is_empty()).then(|| Warning::CopiesInRuns(copies.clone())),
    ];
    warnings.iter().flatten().for_each(|it| progress.warn(it));
    Ok(copies)
}
