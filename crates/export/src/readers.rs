//! Which payloads which reader of a pack is shown. What is left out stays proven by its digest.

use attestry_proof::{
    pack::Reader,
    payload::{Payload, StatementKind},
};

/// Whether a pack for this reader has the payloads of statements of this kind.
#[must_use]
pub const fn shows(reader: Reader, kind: StatementKind) -> bool {
    use StatementKind as Kind;
    if !kind.is_sealed() {
        return true;
    }
    match reader {
        Reader::Legal | Reader::Auditor => true,
        // Who looked, what somebody else claims, and decisions, whose facts tell of holds and cases,
        // are not for whoever they are about.
        Reader::Reviewer => kind.is_contractor() || matches!(kind, Kind::Review | Kind::Scan),
        // A counter-notice is the contractor's own statement.
        Reader::Contractor => shows(Reader::Reviewer, kind) || matches!(kind, Kind::CounterNotice),
        // Every other attestation has names or free text; its facts come with releases.
        Reader::Consumer => matches!(kind, Kind::Manifest),
        Reader::Public => false,
    }
}

/// Whether a pack for this reader has this payload. Consumers get none in which a clause has a written answer.
#[doc(hidden)]
pub fn shows_payload(reader: Reader, payload: &Payload) -> bool {
    let has_text =
        payload.clauses().is_some_and(|(_, answers)| answers.iter().any(|it| it.text.is_some()));
    shows(reader, payload.kind()) && !(reader == Reader::Consumer && has_text)
}

/// Whether a pack for this reader has the lists of files.
#[must_use]
pub const fn shows_file_lists(reader: Reader) -> bool {
    !matches!(reader, Reader::Public)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nobody_but_officers_and_auditors_sees_cases_decisions_and_accesses() {
        for kind in [
            StatementKind::Access,
            StatementKind::Hold,
            StatementKind::CaseStep,
            StatementKind::Clearance,
            StatementKind::Erased,
        ] {
            let seen: Vec<&str> = Reader::ALL
                .iter()
                .filter(|reader| shows(**reader, kind))
                .map(|reader| reader.as_str())
                .collect();
            assert_eq!(seen, ["legal", "auditor"], "{kind}");
        }
    }

    #[test]
    fn what_is_public_is_shown_to_everybody_and_nothing_else_to_anybody() {
        for kind in StatementKind::ALL {
            assert_eq!(shows(Reader::Public, *kind), !kind.is_sealed(), "{kind}");
            assert!(shows(Reader::Legal, *kind));
        }
        assert!(!shows(Reader::Consumer, StatementKind::NdaCheck));
        assert!(shows(Reader::Reviewer, StatementKind::NdaCheck));
        assert!(shows(Reader::Contractor, StatementKind::Review));
    }
}
