//! What a reviewer decided, as a form sends it.

use attestry_api::problem::Problem;
use attestry_http::AppState;
use attestry_proof::payload::{
    Official, Payload,
    fields::SubmissionId,
    flags::WAIVER_CLAUSES,
    key_event::MemberRole,
    review::{Review, ReviewTopic, ReviewVerdict, ReviewedFinding, SendBackCode, SendBackReason},
};
use attestry_store::ledger::KeyRecord;
use uuid::Uuid;

use crate::{
    legal::office::{official, read},
    registration::sign,
    typed::{Typed, mend},
};

/// The review that comes of the answers: it rests on what stood on the page.
pub(super) async fn statement(
    app: &AppState,
    key: &KeyRecord,
    submission: Uuid,
    typed: &Typed,
) -> Result<Payload, Problem> {
    let waives = typed.is("do", "waive");
    let accepts = waives || typed.is("do", "accept") || typed.is("do", "accept-next");
    let rests_on = typed.all("read").map(|leaf| read("what was read", leaf));
    let body = Review {
        subject: SubmissionId(submission),
        verdict: if accepts { ReviewVerdict::Accepted } else { ReviewVerdict::SentBack },
        rests_on: rests_on.collect::<Result<_, _>>()?,
        redaction_countersigned: accepts && !waives,
        accepted_findings: if accepts { findings(typed)? } else { Vec::new() },
        reasons: if accepts { Vec::new() } else { reasons(typed)? },
    };
    if waives { waiver(app, key, body).await } else { official(app, key, body).await }
}

async fn waiver(app: &AppState, key: &KeyRecord, body: Review) -> Result<Payload, Problem> {
    if body.accepted_findings.is_empty() {
        return Err(mend("waive", "waiver-no-reason"));
    }
    let envelope = sign::office(app, WAIVER_CLAUSES, MemberRole::Legal, &[])?;
    let payload = Official::new(sign::salt(), envelope, body);
    let payload = payload.map_err(Problem::invalid_payload)?.into();
    app.service.registration.would_take(key, &payload).await?;
    Ok(payload)
}

/// Findings that may stay: those with a reason beside them.
fn findings(typed: &Typed) -> Result<Vec<ReviewedFinding>, Problem> {
    let pairs = typed.all("finding").zip(typed.all("because").map(str::trim));
    let explained = pairs.filter(|(_, reason)| !reason.is_empty());
    explained
        .map(|(finding, reason)| {
            Ok(ReviewedFinding {
                finding: read("finding", finding)?,
                reason: read("because", reason)?,
            })
        })
        .collect()
}

/// What has to change: every row in which something is written.
fn reasons(typed: &Typed) -> Result<Vec<SendBackReason>, Problem> {
    let rows = typed.all("about").zip(typed.all("code")).zip(typed.all("text").map(str::trim));
    let written = rows.filter(|(_, text)| !text.is_empty());
    let choose = || mend("about", "mend-about");
    written
        .map(|((about, code), text)| {
            Ok(SendBackReason {
                about: ReviewTopic::parse(about).ok_or_else(choose)?,
                code: SendBackCode::parse(code).ok_or_else(choose)?,
                text: read("text", text)?,
            })
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn typed(pairs: &[(&str, &str)]) -> Typed {
        Typed::new(pairs.iter().map(|(a, b)| ((*a).to_owned(), (*b).to_owned())).collect())
    }

    #[test]
    fn rows_are_read_together_and_empty_ones_say_nothing() {
        let rows = typed(&[
            ("about", "files"),
            ("code", "missing"),
            ("text", "   "),
            ("about", "effort"),
            ("code", "unclear"),
            ("text", " How many hours? "),
            ("finding", "1"),
            ("because", ""),
            ("finding", "2"),
            ("because", "A public register."),
        ]);
        let reasons = reasons(&rows).unwrap();
        assert_eq!(reasons.len(), 1);
        assert_eq!(reasons[0].to_string(), "effort, unclear: How many hours?");
        let findings = findings(&rows).unwrap();
        assert_eq!(findings.len(), 1);
        assert_eq!(findings[0].to_string(), "2: A public register.");
    }

    #[test]
    fn what_was_written_has_to_be_about_something() {
        for (about, code) in [("", "missing"), ("files", ""), ("weather", "other")] {
            let row = typed(&[("about", about), ("code", code), ("text", "It is not there.")]);
            assert!(reasons(&row).is_err(), "{about} {code}");
        }
    }
}
