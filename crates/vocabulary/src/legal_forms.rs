//! The legal forms of companies, such as `Ltd` and `GmbH`, and where each one is recognized.
//!
//! Scan reports depend on the forms, and so does the search index. If you change them, raise the scanner's version and add
//! a migration that indexes statements again.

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
/// The form can stand on either side of a name, but may instead be part of it, as in `NV Energy`. The anonymizer replaces it.
pub const AMBIGUOUS: u8 = 1 << 7;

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
    // These usually precede a name.
    (PREFIX, &[
        "ASBL", "BVBA", "EURL", "Limited Liability Company", "LLC", "Oy", "Perseroan Terbatas", "PT", "SARL", "SASU",
        "SPRL", "VOF",
        "Công ty Cổ phần", "Công ty CP", "Công ty TNHH", "Công ty TNHH MTV", "شركة", "บริษัท",
    ]),
    // These stand on either side: in the former Soviet Union and the Balkans, in East Asia, and in Western Europe.
    (DENY_LIST | SUFFIX | PREFIX, &[
        "АО", "ЗАО", "НАО", "ОАО", "ОДО", "ООО", "ПАО", "ТОО", "ФГУП", "ЧУП", "Акционерное общество",
        "Закрытое акционерное общество", "Непубличное акционерное общество", "Общество с ограниченной ответственностью",
        "Открытое акционерное общество", "Публичное акционерное общество", "Товарищество с ограниченной ответственностью",
        "Индивидуальный предприниматель",
        "ВАТ", "ЗАТ", "ПАТ", "ПрАТ", "ТзОВ", "ТОВ", "ФОП", "Акціонерне товариство", "Приватне акціонерне товариство",
        "Приватне підприємство", "Публічне акціонерне товариство", "Товариство з обмеженою відповідальністю",
        "ДОО", "ЕАД", "ЕООД", "ЖШС", "ООД", "ТАА", "შპს", "ՍՊԸ", "EOOD", "MChJ", "OAO", "OOO", "Osaühing", "Aktsiaselts",
        "Uždaroji akcinė bendrovė",
        "CJSC", "JSC", "OJSC", "PJSC", "PrJSC", "Joint Stock Company", "Closed Joint Stock Company",
        "Open Joint Stock Company", "Private Joint Stock Company", "Public Joint Stock Company",
        "Godo Kaisha", "Kabushiki Gaisha", "Kabushiki Kaisha", "Yugen Kaisha", "Chusik Hoesa", "Jusik Hoesa", "株", "有",
        "주", "유",
        "Aktiebolag", "Aktiebolaget", "Aksjeselskap", "Aktieselskab", "Osakeyhtiö", "Besloten Vennootschap",
        "Naamloze Vennootschap", "SELARL", "Société anonyme", "Société à responsabilité limitée",
        "Société par actions simplifiée",
    ]),
    // These follow a name: in Europe, in Turkey, in Latin America, in the Middle East, and in Asia.
    (DENY_LIST | SUFFIX, &[
        "Gesellschaft mit beschränkter Haftung", "Ges.m.b.H", "haftungsbeschraenkt", "haftungsbeschränkt",
        "Kommanditgesellschaft", "PartG", "PartGmbB", "Unternehmergesellschaft", "eingetragener Verein", "Sagl", "CommV",
        "CVBA", "S.r.l.s", "Società per azioni", "Società a responsabilità limitata", "S.L.U", "S.Coop", "SGPS",
        "Unipessoal", "Anpartsselskab", "Handelsbolag", "Kommanditbolag", "publ", "ehf", "Teoranta", "Α.Ε", "Ε.Π.Ε",
        "Ι.Κ.Ε", "Ανώνυμη Εταιρεία",
        "Sp. j", "Sp. k", "Spółka akcyjna", "Spółka jawna", "Spółka komandytowa", "Spółka z o.o",
        "Spółka z ograniczoną odpowiedzialnością", "spol. s r.o", "akciová společnost", "akciová spoločnosť",
        "společnost s ručením omezeným", "Nyrt", "Korlátolt Felelősségű Társaság",
        "Anonim Şirketi", "Limited Şirketi", "Ltd. Şti", "San. Tic", "San. ve Tic", "Sanayi ve Ticaret", "Tic. ve San",
        "Ticaret ve Sanayi",
        "EIRELI", "E.I.R.L", "Limitada", "Ltda. EPP", "Ltda. ME", "S. de R.L", "S. de R.L. de C.V", "S.A.B. de C.V",
        "S.A.P.I. de C.V", "S.A.S. de C.V", "S.A.C.I", "S.A.I.C", "Sociedad Anónima", "Sociedad Anónima Cerrada",
        "Sociedad Anónima de Capital Variable", "Sociedad de Responsabilidad Limitada", "Sociedad Limitada",
        "Sociedad por Acciones", "Sociedad por Acciones Simplificada", "Sociedade Anônima", "Sociedade Limitada",
        "DMCC", "DWC-LLC", "FZ-LLC", "FZC", "FZCO", "FZE", "K.S.C.P", "Q.P.S.C", "S.A.O.C", "S.A.O.G", "W.L.L", "ذ.م.م",
        "ش.ذ.م.م", "ش.م.ب", "ش.م.ع", "ش.م.ك", "ش.م.ل", "ش.م.م", "م.م.ح", "المحدودة", "בע״מ",
        "Berhad", "Sendirian Berhad", "Persero", "Proprietary Limited", "Youxian Gongsi", "Gufen Youxian Gongsi", "จำกัด",
        "มหาชน", "LLLP",
    ]),
    // These are also words, initials or the beginnings of names.
    (AMBIGUOUS, &[
        "AB", "AD", "AG", "ANS", "AO", "AS", "B.S.C", "Bt", "BV", "C.A", "Cía", "Company", "CV", "d.d", "DAC", "e.K",
        "e.U", "EAD", "Est", "G.K", "GIE", "hf", "I/S", "K/S", "K.K", "K.S.C", "Ky", "MMC", "N.A", "NV", "OOD", "OÜ",
        "P.C", "P/S", "P.S.C", "PAO", "PCL", "PT", "Q.S.C", "S.A.A", "S.A.B", "S.A.C", "S.A.E", "S.A.L", "S.A.P.I",
        "S.A.U", "S.C", "S.C.A", "S.C.S", "S.P.C", "SA", "SAS", "SCI", "SIA", "SNC", "SpA", "Srl", "TOO", "TOV", "UAB",
        "ULC", "v.o.s", "VZW", "ZAO", "АД", "АНО", "АТ", "ГУП", "ДП", "ИП", "МУП", "ПП", "УП", "ЧП",
    ]),
];

/// The forms that are joined to a name without a space, separated by spaces. Keys leave them out, as with [`KEY`].
pub const UNSPACED_FORMS: &str =
    "株式会社 有限会社 合同会社 股份有限公司 有限责任公司 有限公司 주식회사";
/// More forms of that kind, which keys keep.
pub const KEPT_UNSPACED_FORMS: &str = "合資会社 合名会社 一般社団法人 一般財団法人 公益社団法人 公益財団法人 特定非営利活動法人 ㈱ ㈲ \
    有限責任公司 股份公司 有限合伙 公司 유한책임회사 유한회사 합자회사 합명회사 사단법인 재단법인 ㈜";

/// The spellings of the forms that have any of these uses.
pub fn used_for(uses: u8) -> impl Iterator<Item = &'static str> {
    FORMS.iter().filter(move |row| row.0 & uses != 0).flat_map(|row| row.1.iter().copied())
}
