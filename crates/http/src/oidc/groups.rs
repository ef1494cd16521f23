//! The groups that a provider lists for someone.

use std::collections::BTreeSet;

use serde_json::Value;

use super::MoreClaims;

/// Most groups that are looked at.
const GROUPS_MAX: usize = 4096;
/// Lists the claims that are kept elsewhere (OpenID Connect Core 1.0 §5.6.2).
const CLAIM_NAMES: &str = "_claim_names";

/// A list of strings, or a single one; any other value gives no group. `None` if the claim is absent.
pub(super) fn listed(claims: &MoreClaims, name: &str) -> Option<BTreeSet<String>> {
    match claims.0.get(name)? {
        Value::Null => None,
        Value::String(group) => Some(BTreeSet::from([group.clone()])),
        Value::Array(groups) => {
            let groups = groups.iter().take(GROUPS_MAX).filter_map(Value::as_str);
            Some(groups.map(str::to_owned).collect())
        }
        _ => Some(BTreeSet::new()),
    }
}

/// Whether the token only says where to find the claim.
pub(super) fn is_referenced(token: &MoreClaims, name: &str) -> bool {
    token.0.get(CLAIM_NAMES).is_some_and(|names| names.get(name).is_some())
}

/// What the operator can do about an ID token without the claim.
pub(super) fn advice(token: &MoreClaims, name: &str) -> &'static str {
    match is_referenced(token, name) {
        true => {
            "it sent a reference instead, as Microsoft Entra ID does beyond 200 groups; have it \
             send app roles, or only the groups assigned to this application"
        }
        false => {
            "if the user is in a group, check scopes, groups_claim and the provider's settings"
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_reference_to_groups_is_told_from_no_groups() {
        let claims = |value: Value| MoreClaims(value.as_object().unwrap().clone());
        let overage = claims(json!({ "_claim_names": { "groups": "src1" } }));
        assert_eq!(listed(&overage, "groups"), None);
        assert!(advice(&overage, "groups").contains("200 groups"));
        assert!(advice(&overage, "roles").contains("groups_claim"));
        assert_eq!(listed(&claims(json!({ "groups": [] })), "groups"), Some(BTreeSet::new()));
    }
}
