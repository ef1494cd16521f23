//! The answers that raise a flag, in the reader's language.

use attestry_proof::payload::flags::Flag;

use crate::words::Language;

/// What an answer adds to the name of its flag, if anything. The contractor's own text stays as it
/// is, and so does an answer of an unknown form.
pub(crate) fn detail(language: Language, flag: Flag, answer: &str) -> Option<String> {
    match flag {
        Flag::NoDutyToUpdate | Flag::PermissionNotObtained | Flag::CoveredText => None,
        Flag::NoRightToRequest if answer.ends_with("share: none-known") => None,
        _ => Some(translated(language, flag, answer).unwrap_or_else(|| answer.to_owned())),
    }
}

fn translated(language: Language, flag: Flag, answer: &str) -> Option<String> {
    match flag {
        Flag::ClauseRefused | Flag::ClauseException | Flag::DescriptiveException => {
            let (id, rest) = answer.split_once(": ")?;
            let clause = language.say_with("flags-clause", "id", id);
            Some(match rest.split_once(": ") {
                Some((_, text)) => format!("{clause}: {text}"),
                None => clause,
            })
        }
        Flag::AgreementRestricts | Flag::AgreementNotRead | Flag::CourtOrGovernment => {
            language.find("flags-agreement", answer.split_once(": ")?.0)
        }
        Flag::CoAuthorConsent => {
            let (who, consent) = answer.rsplit_once("; consent ")?;
            Some(format!("{who} ({})", language.find("flags-consent", consent)?))
        }
        Flag::NoLicense => {
            let (who, hire) = answer.strip_prefix("owner: ")?.rsplit_once("; work for hire: ")?;
            Some(format!("{}; {}", owner(language, who)?, language.find("flags-hire", hire)?))
        }
        Flag::NoRightToRequest => owner(language, answer.split_once("; owner: ")?.1),
        _ => None,
    }
}

/// The kind of owner, followed by a name if one is given.
fn owner(language: Language, ownership: &str) -> Option<String> {
    match ownership.split_once(": ") {
        Some((kind, name)) => Some(format!("{} ({name})", language.find("flags-owner", kind)?)),
        None => language.find("flags-owner", ownership),
    }
}

#[cfg(test)]
mod tests {
    use attestry_proof::payload::nda_check::{Agreement, AgreementFinding, AgreementKind};

    use super::*;

    #[test]
    fn answers_show_names_and_keep_the_contractor_s_text() {
        let finding = AgreementFinding::NotReviewed;
        let unread = Agreement { kind: AgreementKind::IpAssignment, finding }.to_string();
        for (flag, answer, shown) in [
            (Flag::AgreementNotRead, unread.as_str(), Some("IP assignment agreement")),
            (Flag::ClauseException, "rights: exception: a: b", Some("Clause rights: a: b")),
            (
                Flag::CoAuthorConsent,
                "Ann: tables; consent not-asked",
                Some("Ann: tables (not asked)"),
            ),
            (
                Flag::NoLicense,
                "owner: client: Acme; work for hire: unsure",
                Some("Owned by a client (Acme); may be a work made for hire"),
            ),
            (Flag::PermissionNotObtained, "permission: not-obtained", None),
            (Flag::InsideInformation, "nda: none", Some("nda: none")),
            (Flag::NoLicense, "unknown form", Some("unknown form")),
        ] {
            assert_eq!(detail(Language::English, flag, answer).as_deref(), shown);
        }
        let german = detail(Language::German, Flag::AgreementNotRead, "employment: not-reviewed");
        assert_eq!(german.as_deref(), Some("Arbeitsvertrag"));
    }
}
