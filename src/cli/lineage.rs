//! `attestry lineage`: where a piece of work went, or what a run used.

use std::{path::PathBuf, process::ExitCode};

use attestry_api::releases::uses::{
    LineageInfo, ReleaseLineage, ReleaseName, UseDetails, UseInfo, names_grader, run_of,
};
use attestry_client::{Client, write};
use attestry_export::lineage::{Lineage, Place, TITLES, lineage_file};
use attestry_terminal::{describe_release, describe_use, describe_use_notes, plain, print_lineage};
use uuid::Uuid;

use super::{
    block_on,
    output::{Failure, Output},
    pin::Caller,
};

/// Submissions shown of each release.
const SHOWN_MAX: usize = 20;

/// From which end.
#[derive(clap::Args)]
pub struct Arguments {
    /// Submission ID: show the releases that contain it and the runs that used it.
    #[arg(required_unless_present_any = ["run", "model"])]
    submission: Option<Uuid>,
    /// Run name, as the consumer recorded it: show the releases and submissions that it used.
    #[arg(long, value_name = "ID", conflicts_with = "submission")]
    run: Option<String>,
    /// Model name, in any capitals: show its runs, and the releases and submissions that they used.
    #[arg(long, value_name = "NAME", conflicts_with_all = ["submission", "run"])]
    model: Option<String>,
    /// Write the lineage as a diagram (SVG).
    #[arg(long, value_name = "FILE")]
    svg: Option<PathBuf>,
    #[command(flatten)]
    caller: Caller,
}

/// A use, and every submission that it touched.
#[derive(serde::Serialize)]
pub(super) struct Touched {
    #[serde(flatten)]
    used: UseDetails,
    submissions: Vec<Uuid>,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let drawn = match (arguments.run.as_ref().or(arguments.model.as_ref()), arguments.submission) {
        (Some(name), _) => {
            let kind = if arguments.model.is_some() { "model" } else { "run" };
            let found =
                block_on(async { used_by(&arguments.caller.connect().await?, kind, name).await })?;
            output.heading(format_args!("{kind} {}", plain(name)));
            tell_run(&found, output);
            output.json(&serde_json::json!({ kind: name, "uses": found }));
            Drawn::run(&found)
        }
        (None, Some(id)) => {
            let found =
                block_on(async { arguments.caller.connect().await?.lineage_details(id).await })?;
            print_lineage(&found, output);
            output.json(&found);
            Drawn::submission(&found.into())
        }
        // The parser asks for one of them.
        (None, None) => return Err(Failure::usage("specify a submission, or a run with --run")),
    };
    if let Some(file) = &arguments.svg {
        write(file, lineage_file(&drawn, TITLES).as_bytes())?;
    }
    Ok(ExitCode::SUCCESS)
}

fn tell_run(found: &[Touched], output: &Output) {
    for Touched { used: details @ UseDetails { info: used, .. }, submissions } in found {
        output.line(format_args!("  {}", describe_use(used)));
        for note in describe_use_notes(details) {
            output.line(format_args!("    {note}"));
        }
        let which = match (&used.only, details.included_recalled) {
            (Some(_), _) => "of its submissions",
            (None, true) => "submissions (the whole release)",
            (None, false) => {
                "submissions (the whole release; the lab says that it left out any that it knew to be recalled)"
            }
        };
        output.line(format_args!(
            "  ← {}: {} {which}",
            describe_release(&used.release),
            submissions.len()
        ));
        for submission in submissions.iter().take(SHOWN_MAX) {
            output.line(format_args!("      ← {submission}"));
        }
        if submissions.len() > SHOWN_MAX {
            let more = submissions.len() - SHOWN_MAX;
            output.line(format_args!("      … {more} more; --json lists them"));
        }
    }
}

/// What becomes of it as a drawing.
#[derive(Default)]
struct Drawn {
    lineage: Lineage,
    releases: Vec<Uuid>,
    runs: Vec<(String, String)>,
    work: std::collections::HashMap<Uuid, usize>,
}

impl Drawn {
    fn submission(found: &LineageInfo) -> Lineage {
        let mut drawn = Self::default();
        let work = drawn.work(found.submission);
        for ReleaseLineage { release, arrivals } in &found.releases {
            let at = drawn.release(release);
            drawn.lineage.released.insert((work, at));
            if !arrivals.is_empty() {
                let detail = &mut drawn.lineage.releases[at].detail;
                *detail = format!("{detail} · received by {}", arrivals.len());
            }
        }
        for used in &found.uses {
            drawn.used(used);
        }
        drawn.lineage
    }

    fn run(found: &[Touched]) -> Lineage {
        let mut drawn = Self::default();
        for Touched { used, submissions } in found {
            let release = drawn.used(&used.info);
            for submission in submissions {
                let work = drawn.work(*submission);
                drawn.lineage.released.insert((work, release));
            }
        }
        drawn.lineage
    }

    fn used(&mut self, used: &UseInfo) -> usize {
        let release = self.release(&used.release);
        let name = (used.key.clone(), used.run.clone());
        let run = self.runs.iter().position(|known| *known == name).unwrap_or_else(|| {
            let detail = if names_grader(&used.kind, &used.run, &used.model) {
                used.model.clone()
            } else {
                format!("{} of {}", used.kind, used.model)
            };
            self.lineage.runs.push(Place { label: used.run.clone(), detail });
            self.runs.push(name);
            self.runs.len() - 1
        });
        self.lineage.used.insert((release, run));
        release
    }

    fn release(&mut self, release: &ReleaseName) -> usize {
        let known = self.releases.iter().position(|known| *known == release.id);
        known.unwrap_or_else(|| {
            let label = format!("{} {}", release.program, release.version);
            let detail = format!("for {}", release.purpose);
            self.lineage.releases.push(Place { label, detail });
            self.releases.push(release.id);
            self.releases.len() - 1
        })
    }

    fn work(&mut self, id: Uuid) -> usize {
        let places = &mut self.lineage.work;
        *self.work.entry(id).or_insert_with(|| {
            places.push(Place { label: id.to_string(), detail: "submission".into() });
            places.len() - 1
        })
    }
}

/// What a `run` or a `model` used.
///
/// # Errors
/// A [`Failure`] if nobody stated such a run, or it is not for this key.
async fn used_by(client: &Client, kind: &str, name: &str) -> Result<Vec<Touched>, Failure> {
    let mut touched = Vec::new();
    let mut uses = client.use_details(None).await?;
    let is_sought = |used: &UseInfo| {
        if kind == "run" {
            used.run == name
        } else {
            used.model.to_lowercase() == name.trim().to_lowercase()
        }
    };
    let runs = Vec::from_iter(
        uses.iter()
            .map(|it| &it.info)
            .filter(|it| is_sought(it) || kind == "run" && run_of(&it.run) == name)
            .map(|it| (it.key.clone(), run_of(&it.run).to_owned())),
    );
    uses.retain(|UseDetails { info: it, .. }| {
        is_sought(it)
            || names_grader(&it.kind, &it.run, &it.model)
                && runs.contains(&(it.key.clone(), run_of(&it.run).to_owned()))
    });
    for used in uses {
        let mut submissions = used.info.only.clone().unwrap_or_default();
        if used.info.only.is_none() {
            let ReleaseName { program, version, .. } = &used.info.release;
            let release = client.release(program, version).await?;
            let listed = client.release_members(&release, |line| {
                let member = attestry_proof::release::Member::parse_line(line);
                submissions.push(member.map_err(Failure::service)?.submission);
                Ok(())
            });
            listed.await?;
        }
        touched.push(Touched { used, submissions });
    }
    match touched.is_empty() {
        true => Err(Failure::refused(format!(
            "the {kind} {name:?} is not recorded, or you do not have access to it"
        ))),
        false => Ok(touched),
    }
}
