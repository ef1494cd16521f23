//! `attestry case about` and `attestry case object`: takedown cases for whoever submitted the content.

use std::process::ExitCode;

use attestry_api::legal::parties::OwnCaseInfo;
use attestry_proof::payload::{
    case::{CounterNotice, FormField},
    fields::{Digest, SubmissionId},
};
use uuid::Uuid;

use super::{
    super::{
        block_on,
        office::Signing,
        output::{Failure, Output},
        pin::Caller,
    },
    notice::{fields, tell_clocks, tell_fields, tell_reasons},
    read, state,
};

/// Which submission.
#[derive(clap::Args)]
pub struct AboutArguments {
    /// ID of your submission.
    submission: Uuid,
    #[command(flatten)]
    caller: Caller,
}

/// An objection.
#[derive(clap::Args)]
pub struct ObjectArguments {
    /// Case ID.
    case: Uuid,
    /// ID of your affected submission.
    #[arg(long, value_name = "ID")]
    submission: Uuid,
    /// A field of the form: NAME=TEXT; may be repeated. `attestry case about` lists them.
    #[arg(long = "field", value_name = "NAME=TEXT")]
    fields: Vec<String>,
    /// SHA-256 hash of evidence that is stored elsewhere; may be repeated.
    #[arg(long = "evidence", value_name = "SHA256")]
    evidence: Vec<String>,
    #[command(flatten)]
    caller: Caller,
    #[command(flatten)]
    signing: Signing,
}

pub fn about(arguments: &AboutArguments, output: &Output) -> Result<ExitCode, Failure> {
    let cases = block_on(async {
        arguments.caller.connect().await?.cases_about(arguments.submission).await
    })?;
    if cases.is_empty() {
        output.line("there are no cases about this submission");
    }
    for case in &cases {
        tell(case, output);
    }
    output.json(&serde_json::json!({ "cases": cases }));
    Ok(ExitCode::SUCCESS)
}

fn tell(case: &OwnCaseInfo, output: &Output) {
    output.heading(format_args!("case {}: {}", case.id, case.ground));
    output.line(format_args!("  {} ({})", super::names::case(&case.state), case.source));
    output.line(match (case.concerned, case.locked) {
        (false, _) => "  it no longer affects your submission",
        (true, true) => {
            "  your submission is quarantined: only legal officers can read what is not erased"
        }
        (true, false) => "  this case does not quarantine your submission",
    });
    for entry in &case.history {
        output.line(super::notice::history_line(entry));
    }
    tell_reasons(&case.reasons, output);
    tell_clocks(&case.clocks, output);
    for at in &case.objected {
        output.line(format_args!("  you filed a counter-notice {at}"));
    }
    if let Some(form) = &case.form {
        output.line(format_args!(
            "  you can file a counter-notice: {} ({})",
            form.title, form.source
        ));
        tell_fields(&form.fields, output);
        output.line("  attestry case object CASE --submission ID --field NAME=TEXT …");
    }
}

pub fn object(arguments: &ObjectArguments, output: &Output) -> Result<ExitCode, Failure> {
    let written = fields(&arguments.fields)?;
    let evidence: Vec<Digest> =
        arguments.evidence.iter().map(|hex| read("--evidence", hex)).collect::<Result<_, _>>()?;
    let field = |(name, text): (&String, &String)| {
        Ok(FormField { name: read("--field", name)?, text: read("--field", text)? })
    };
    let fields: Vec<FormField> = written.iter().map(field).collect::<Result<_, Failure>>()?;
    let (case, submission) = (arguments.case, arguments.submission);
    let object = block_on(async {
        let client = arguments.caller.connect().await?;
        let cases = client.cases_about(submission).await?;
        let shown = cases.iter().find(|shown| shown.id == case);
        let shown = shown
            .ok_or_else(|| Failure::refused(format!("case {case} is not about {submission}")))?;
        let form = shown.form.as_ref().ok_or_else(|| {
            Failure::refused(format!(
                "a counter-notice cannot be filed in case {case} now; its status is {}",
                super::names::case(&shown.state)
            ))
        })?;
        if fields.is_empty() {
            let required = form.fields.iter().filter(|field| field.required);
            let names: Vec<&str> = required.map(|field| field.name.as_str()).collect();
            return Err(Failure::refused(format!(
                "the form's fields are missing; give each as --field NAME=TEXT: {}",
                names.join(", ")
            )));
        }
        let body = CounterNotice {
            subject: SubmissionId(submission),
            case: SubmissionId(case),
            form: read("the form", &form.id)?,
            fields,
            evidence,
        };
        let object = state(&client, body, &arguments.signing, output).await?;
        let cases = client.cases_about(submission).await?;
        for shown in cases.iter().filter(|shown| shown.id == case) {
            output.line(format_args!("  case status: {}", super::names::case(&shown.state)));
            tell_clocks(&shown.clocks, output);
        }
        Ok(object)
    })?;
    output.json(&object);
    Ok(ExitCode::SUCCESS)
}
