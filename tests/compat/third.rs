//! Uses the items of `semver-reviewed.txt` as a program that was written against 3922034 does.

use attestry_api::policies::{ExplainRequest, explained::ExplainAnswer};
use attestry_policy::{
    clearance::AttestationKind,
    explain::Explanation,
    words::{Purpose, ResidualRisk, Role, RoleSet, State, Verdict},
};
use attestry_proof::hash::Hash;
use attestry_service::kernel::explain::Situation;

#[test]
fn the_policy_vocabulary_keeps_its_paths() {
    let roles: RoleSet = [Role::Legal].into_iter().collect();
    assert!(roles.contains(Role::Legal));
    let words = [
        Purpose::Training.as_str(),
        ResidualRisk::Low.as_str(),
        State::Received.as_str(),
        Verdict::Accepted.as_str(),
        AttestationKind::OwnWork.as_str(),
    ];
    assert_eq!(words, ["training", "low", "received", "accepted", "own-work"]);
}

#[test]
fn explanations_need_no_type_parameters() {
    let _: fn(Hash, &Explanation, Situation) -> ExplainAnswer =
        |policy, explanation, situation| ExplainAnswer::new(policy, explanation, situation);
    let request: ExplainRequest =
        serde_json::from_str(r#"{"who":"visitor","action":"readLog","what":"log"}"#).unwrap();
    let question = request.question().unwrap();
    assert_eq!(question.who, None);
}

#[test]
fn a_database_can_cross_catch_unwind() {
    use attestry_store::postgres::{Address, Database};
    fn is_unwind_safe<T: std::panic::UnwindSafe + std::panic::RefUnwindSafe>() {}
    is_unwind_safe::<(Address, Database, attestry_app::restore::Request<'_>)>();
    let address = Address::parse("postgres://a@db/ledger", None).unwrap();
    assert!(std::panic::catch_unwind(|| address.to_string()).unwrap().contains("ledger"));
}

#[test]
fn the_scanners_vocabulary_keeps_its_paths() {
    use attestry_scrub::{
        finding::{ByteRange, Category, Channel, Finding, Location, Severity},
        input::Source,
        kind::Kind,
        limits::Limits,
        ocr::{self, Gray, Line, LineWithWords, Ocr, OcrError},
        recognize::{Label, Name, Recognizer, RecognizerError},
        report::{Encoding, Reason},
    };
    type Engine = std::sync::Arc<dyn Ocr>;
    let _: fn(Engine) -> Engine = ocr::cached;
    let _: fn(Engine, usize) -> Engine = ocr::cached_within;
    let _: Option<(ByteRange, Category, Channel, Finding, Location, Severity, Limits)> = None;
    let _: Option<(Gray, Line, LineWithWords, OcrError, Label, Name, RecognizerError)> = None;
    let _: Option<(&dyn Recognizer, &dyn Source, attestry_scrub::Finding)> = None;
    assert_eq!(Kind::of(b"%PDF-1.7\n"), attestry_scrub::Kind::Pdf);
    assert!(Reason::Broken.hides_something() && Encoding::Utf8.name() == "utf8");
    let _ = attestry_scrub::tracked;
}
