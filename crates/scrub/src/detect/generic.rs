//! Capitalized terms of contracts and business documents that name a role or a thing, not a party.

use std::collections::HashSet;
use std::sync::LazyLock;

/// Lower case. A regular plural of a term is generic too.
const TERMS: &str = "
    accountant administrator adviser advisor affiliate agency agent applicant assignee assignor
    association attorney auditor authority bank beneficiary bidder board borrower broker buyer
    claimant client colleague commission committee company consultant contractor corporation council
    counsel counterparty court creditor customer debtor defendant department director distributor
    division employee employer executive folk founder fund gentlemen government grantee grantor group
    guarantor guys holder institute insurer investor issuer landlord lender lessee lessor licensee
    licensor madam manager manufacturer member merchant ministry mortgagee obligor officer operator
    owner parent participant partner partnership party payee payer plaintiff pledgee pledgor
    president provider purchaser recipient representative reseller retailer secretary seller
    shareholder sir sponsor state stockholder subcontractor subscriber subsidiary supplier team
    tenant treasurer trust trustee underwriter vendor

    account advance agreement amendment annex appendix article asset bonds building capital cash
    collateral contract covenant credit debt deliverable dollar equipment equity euro exhibit
    expense facility fee floor guarantee guaranty income indebtedness indenture interest investment
    invoice law lease liability lien loan margin note obligation payment premises price profit
    project property rate receivable renminbi revenue right room schedule section security share
    stock suite tax taxes term tranche

    default dispute document management mortgage related remedy severance transfer waiver

    chief federal financial general gross net operating permitted senior supplemental total
    five ten fifteen twenty fifty first second third fourth fifth hundred day week month year thousand million billion lorem ipsum

    ai api arr avp b2b b2c cagr capex ceo cfo chf cio ciso cmo cny cogs coo crm cto ebit ebitda eps
    erp esg eur evp faq fte gaap gbp gdp hr ifrs ipo irr it jpy kpi mrr nda npv okr opex pdf qa rfp
    rm rmb roi saas sku sla sow ste svp tbd usd vat vp ytd

    autor benannte bereiche schriftarten unbekannter verwendete

    and for in no of or the to
";

static SET: LazyLock<HashSet<&str>> = LazyLock::new(|| TERMS.split_whitespace().collect());

/// Whether a phrase consists of generic terms, apart from numbers and single letters.
pub(crate) fn is_generic(phrase: &str) -> bool {
    let is_word = |word: &&str| word.len() > 1 && !word.starts_with(|c: char| c.is_ascii_digit());
    let mut words = phrase.split(|c: char| !c.is_alphanumeric()).filter(is_word).peekable();
    words.peek().is_some() && words.all(is_term)
}

fn is_term(word: &str) -> bool {
    let word = word.to_ascii_lowercase();
    SET.contains(word.as_str())
        || word.strip_suffix('s').is_some_and(|stem| stem.len() > 2 && SET.contains(stem))
        || word.strip_suffix("ies").is_some_and(|stem| SET.contains(format!("{stem}y").as_str()))
}

#[cfg(test)]
mod tests {
    use super::is_generic;

    #[test]
    fn roles_are_generic_and_names_are_not() {
        for phrase in ["Borrower", "LENDERS", "Parent Company's Subsidiaries", "Tranche B", "CFO"] {
            assert!(is_generic(phrase), "{phrase}");
        }
        for phrase in ["Quillmere Group", "Bank of Ireland", "James Bond", "U.S.", "Nos", ""] {
            assert!(!is_generic(phrase), "{phrase}");
        }
    }
}
