//! The signed totals of a training-data summary. Only the service can count them, so only its signature is checked.

use attestry_proof::cose::SignedStatement;
use attestry_proof::hash::Hash;
use attestry_proof::totals::Totals;
use serde::Serialize;

use crate::input::Item;
use crate::packs::check_signature;
use crate::status_proofs::may_be_claim;
use crate::verdict::Verdict;
use crate::verifier::Verifier;

/// Totals as they were given.
pub(crate) struct GivenTotals {
    file: String,
    totals: Totals,
    digest: Hash,
    signature: SignedStatement,
}

/// What was found about them.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct TotalsReport {
    pub(crate) file: String,
    /// Whether the trusted log's service signed them.
    pub(crate) verdict: Verdict,
    totals: Totals,
}

/// Removes the totals from the statements: they are in no log.
pub(crate) fn take_totals(statements: &mut Vec<Item>) -> Vec<GivenTotals> {
    let mut given = Vec::new();
    statements.retain(|item| {
        let found = may_be_claim(item).then(|| Totals::in_statement(&item.bytes)).flatten();
        let Some((totals, digest, signature)) = found else { return true };
        given.push(GivenTotals { file: item.name.clone(), totals, digest, signature });
        false
    });
    given
}

impl GivenTotals {
    pub(crate) fn judge(self, verifier: &Verifier) -> TotalsReport {
        let Self { file, totals, digest, signature } = self;
        let signed = (totals.origin.as_str(), totals.subject, digest);
        let checked = check_signature(Some(&signature.entry_bytes()), signed, verifier);
        TotalsReport {
            file,
            verdict: checked.map_or_else(|it| it.verdict(), |()| Verdict::Verified),
            totals,
        }
    }
}

impl TotalsReport {
    pub(crate) fn description(&self) -> String {
        let (title, as_of) = (self.totals.title(), self.totals.as_of);
        format!(
            "the service signed totals for {title} as of {as_of}, which --json lists; the text of a summary is not signed"
        )
    }
}
