//! The legal forms of companies, such as `Ltd` and `GmbH`, and where each one is recognized.
//!
//! Scan reports depend on [`DENY_LIST`], [`SUFFIX`] and [`CERTAIN`]. If you change their forms, raise the scanner's version.

/// An organization's key leaves the form out. This set must never change: the search index stores hashes of keys, and
/// released clients compute keys to compare with a program's exclusions.
pub const KEY: u8 = 1;
/// A deny list reads the form as part of the company's name before it, and never as a term or a surname.
pub const DENY_LIST: u8 = 1 << 1;
/// The form can end a name that is already known to be a company's.
pub const SUFFIX: u8 = 1 << 2;
/// The anonymizer takes the form as evidence of a company, and keeps it wherever it is in a name.
pub const EVIDENCE: u8 = 1 << 3;
/// If the form is a single word, it is in the class `legal` of `policies/scrub/names.toml`. A test compares the two.
pub const WORD_LIST: u8 = 1 << 4;
/// The scanner reports a company even if only ordinary words precede the form.
pub const CERTAIN: u8 = 1 << 5;
/// The form can also precede a name, as in `SARL Dupont` and `PT Astra`.
pub const PREFIX: u8 = 1 << 6;

const USUAL: u8 = KEY | DENY_LIST | SUFFIX | EVIDENCE | WORD_LIST;

/// Each row has the uses of some forms, and their spellings without a final period.
#[rustfmt::skip]
const FORMS: &[(u8, &[&str])] = &[
    (USUAL | CERTAIN, &["AG", "BV", "GmbH", "Inc", "LLC", "LLP", "Ltd", "NV", "Oy", "PLC", "Plc"]),
    (USUAL, &[
        "AISBL", "Aktiengesellschaft", "ASBL", "B.V", "Bhd", "Co", "Corp", "Corporation", "GbR", "gGmbH", "Kft", "KG",
        "KGaA", "L.L.C", "L.L.P", "L.P", "Lda", "Limited", "LP", "Ltda", "mbH", "N.V", "OHG", "Oyj", "PBC", "plc", "PLLC",
        "Pte", "Pty", "Pvt", "S.A", "S.A. de C.V", "S.A.R.L", "S.L", "S.r.l", "s.r.l", "s.r.o", "SA", "SARL", "Sdn", "SL",
        "Sp. z o.o", "Srl",
    ]),
    // Keys of earlier releases keep these as part of the name.
    (USUAL & !KEY, &["Ltée", "VOF", "Zrt"]),
    (DENY_LIST | SUFFIX, &["BVBA", "d.o.o", "EURL", "SASU", "SPRL", "Tbk"]),
    // Without punctuation these are also names or initials, so `Acme, SAS` in a deny list is two terms.
    ((USUAL & !DENY_LIST) | CERTAIN, &["AB"]),
    (USUAL & !DENY_LIST, &["A/S", "a.s", "ApS", "AS", "ASA", "CIC", "e.V", "eG", "S.A.S", "S.p.A", "SAS", "SE", "SpA", "UG"]),
    // These also begin names, as in `SNC-Lavalin`, where the anonymizer must replace them.
    (KEY | SUFFIX | WORD_LIST, &["Cie", "KK"]),
    (SUFFIX | WORD_LIST, &["HB", "SNC"]),
    // These also describe a company without naming it, as in `a Delaware Limited Partnership`.
    (KEY | DENY_LIST | SUFFIX, &[
        "Limited Liability Company", "Limited Liability Partnership", "Limited Partnership", "Private Limited",
        "Public Limited Company",
    ]),
    // These are more often ordinary words or given names.
    (USUAL & !WORD_LIST, &["Incorporated"]),
    (KEY | WORD_LIST, &["Company"]),
    (WORD_LIST, &["EI"]),
    (DENY_LIST, &["N.A", "P.C"]),
    (PREFIX, &[
        "AB", "AO", "AS", "ASBL", "BV", "BVBA", "CV", "EURL", "NV", "OAO", "OOO", "Oy", "PAO", "PT", "SA", "SARL", "SAS", "SASU",
        "SCI", "SIA", "SNC", "SPRL", "UAB", "VOF", "ZAO",
    ]),
];

/// The forms that are joined to a name without a space, separated by spaces. Keys leave them out, as with [`KEY`].
pub const UNSPACED_FORMS: &str =
    "株式会社 有限会社 合同会社 股份有限公司 有限责任公司 有限公司 주식회사";

/// The spellings of the forms that have any of these uses.
pub fn used_for(uses: u8) -> impl Iterator<Item = &'static str> {
    FORMS.iter().filter(move |row| row.0 & uses != 0).flat_map(|row| row.1.iter().copied())
}
