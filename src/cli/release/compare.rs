//! What differs between two versions of a release.

use std::{collections::BTreeMap, process::ExitCode};

use attestry_proof::release::Member;
use uuid::Uuid;

use super::{
    super::{
        block_on,
        output::{Failure, Output},
        pin::Caller,
    },
    members,
};

/// Lines shown of each list.
const SHOWN_MAX: usize = 20;

/// Which versions.
#[derive(clap::Args)]
pub struct Arguments {
    /// Program name.
    program: String,
    /// The earlier version.
    from: String,
    /// The later version.
    to: String,
    #[command(flatten)]
    caller: Caller,
}

/// What a comparison comes to.
#[derive(Debug, Default, PartialEq, Eq)]
struct Differences {
    came: Vec<Uuid>,
    went: Vec<Uuid>,
    /// There in both, with other files.
    changed: Vec<Uuid>,
    same: u64,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let Arguments { program, from, to, caller } = arguments;
    let differences = block_on(async {
        let client = caller.connect().await?;
        let earlier = client.release(program, from).await?;
        let mut before = BTreeMap::new();
        client
            .release_members(&earlier, |line| {
                let member = read(line)?;
                before.insert(member.submission, (member.request, member.deliverable));
                Ok(())
            })
            .await?;
        let later = client.release(program, to).await?;
        let mut differences = Differences::default();
        client
            .release_members(&later, |line| {
                differences.add(read(line)?, &mut before);
                Ok(())
            })
            .await?;
        differences.went = before.into_keys().collect();
        Ok(differences)
    })?;
    let Differences { came, went, changed, same } = &differences;
    output.line(format_args!("{program} {from} to {to}: {} unchanged", members(*same)));
    for (what, ids) in [("came", came), ("went", went), ("changed", changed)] {
        output.line(format_args!("{what:<8} {}", ids.len()));
        ids.iter().take(SHOWN_MAX).for_each(|id| output.line(format_args!("  {id}")));
        if ids.len() > SHOWN_MAX {
            output.line(format_args!("  … {} more; --json lists them", ids.len() - SHOWN_MAX));
        }
    }
    output.json(&serde_json::json!({
        "program": program, "from": from, "to": to,
        "came": came, "went": went, "changed": changed, "same": same,
    }));
    Ok(ExitCode::SUCCESS)
}

fn read(line: &[u8]) -> Result<Member, Failure> {
    Member::parse_line(line).map_err(Failure::service)
}

type Files = (attestry_proof::hash::Hash, attestry_proof::hash::Hash);

impl Differences {
    /// Takes a later member away from the earlier ones.
    fn add(&mut self, member: Member, before: &mut BTreeMap<Uuid, Files>) {
        match before.remove(&member.submission) {
            None => self.came.push(member.submission),
            Some(files) if files != (member.request, member.deliverable) => {
                self.changed.push(member.submission);
            }
            Some(_) => self.same += 1,
        }
    }
}

#[cfg(test)]
mod tests {
    use attestry_proof::hash::Hash;

    use super::*;

    #[test]
    fn members_come_go_change_and_stay() {
        let member = |id, files: &str| Member {
            submission: Uuid::from_u128(id),
            request: Hash::of(b"request"),
            deliverable: Hash::of(files.as_bytes()),
            clearance: Hash::of(&id.to_be_bytes()),
        };
        let earlier = [member(1, "a"), member(2, "a"), member(3, "a")];
        let mut before: BTreeMap<Uuid, Files> =
            earlier.iter().map(|it| (it.submission, (it.request, it.deliverable))).collect();
        let mut found = Differences::default();
        let again = Member { clearance: Hash::of(b"decided again"), ..member(2, "a") };
        for later in [again, member(3, "b"), member(4, "a")] {
            found.add(later, &mut before);
        }
        let id = Uuid::from_u128;
        assert_eq!((found.came, found.changed, found.same), (vec![id(4)], vec![id(3)], 1));
        assert_eq!(before.into_keys().collect::<Vec<_>>(), [id(1)]);
    }
}
