//! Values that only their surroundings identify: whole addresses, labelled numbers, handles and links.

use std::ops::Range;
use std::sync::LazyLock;

use regex::Regex;

use super::mentions::pattern;
use super::{Reading, phrases};
use crate::anonymize::plan::EntityKind;
use crate::anonymize::stand_in;
use crate::anonymize::vocabulary::{is_public, registered};
use crate::finding::{Category, Severity};
use crate::read::escapes::unescaped;
use crate::read::office::words::is_schema;
use crate::search::What;

/// Sites on which the first segment of a path names a person or an organization.
const PROFILES: [&str; 9] = [
    "behance",
    "calendly",
    "facebook",
    "instagram",
    "linkedin",
    "opencollective",
    "orcid",
    "twitter",
    "x",
];
const CODE_HOSTS: [&str; 4] = ["bitbucket", "codeberg", "github", "gitlab"];
/// Sites whose links lead to one private document or meeting.
#[rustfmt::skip]
const SHARING: [&str; 13] = [
    "airtable", "box", "dropbox", "figma", "forms", "google", "microsoft", "miro", "notion", "sharepoint", "webex", "youtu", "zoom",
];

/// Services that give each customer a subdomain.
#[rustfmt::skip]
const HOSTED: [&str; 22] = [
    "atlassian", "bamboohr", "blogspot", "force", "freshdesk", "herokuapp", "myshopify", "netlify", "notion", "okta", "onmicrosoft",
    "salesforce", "service-now", "sharepoint", "slack", "statuspage", "substack", "vercel", "webex", "wordpress", "zendesk", "zoom",
];

/// How far apart the details of a letterhead may be, in bytes.
const BESIDE_BYTES: usize = 48;

static NUMBER: LazyLock<Regex> = LazyLock::new(|| {
    pattern(concat!(
        r"\b(?:(?P<phone>(?i-u:tel(?:ephone|efon|efoon)?|phone|mobile?|cell|fax|whatsapp))|(?i-u:",
        r"(?:company|registration|registered|reg\.?|enterprise|business|charity|tax|account|acct\.?|a/c|matter|file|case|client|customer|contract|policy|member|supplier|vendor|routing)",
        r"[ -](?:registration )?(?:no|number|nr|id|code|#)|(?:our|your) ref(?:erence)?|sort code|ust-?id(?:nr)?|steuer-?(?:nummer|nr)|kto|konto(?:nummer)?",
        r"|blz|bankleitzahl|kunden-?(?:nummer|nr)|kvk(?:-?nummer)?|siret|siren|partita iva|p\.iva|orcid)",
        r"|VAT|HR[AB]|VR|BTW|TVA|RCS|EIN|TIN|ABN|ACN|GSTIN|GST|NIF|CIF|CNPJ|DUNS|UEI|CVR|UID)",
        r"(?i-u:[ .:#-]|reg(?:istration)?|no|nr|number|id)*\s{0,2}",
        r"(?P<value>(?:[A-Z]{1,4}[ -]?|\+ ?|\()?[0-9][0-9A-Z]*(?:(?:[ ./-]|\) ?| ?\()[0-9][0-9A-Z]*)*)",
    ))
});
static SWIFT: LazyLock<Regex> = LazyLock::new(|| {
    pattern(
        r"\b(?:BIC|SWIFT|Swift)(?i-u:[ .:/]|code|bic)*\s?(?P<value>[A-Z]{6}[A-Z0-9]{2}(?:[A-Z0-9]{3})?)\b",
    )
});
/// A postal code with its town, in the British, American and continental orders.
const LOCALITY: &str = concat!(
    r"(?:(?:\p{Lu}[\p{L}.'-]+[,.]? ){0,4}[A-Z]{1,2}[0-9][A-Z0-9]? [0-9][A-Z]{2}",
    r"|(?:\p{Lu}[\p{L}.'-]+ ){0,2}\p{Lu}[\p{L}.'-]+,? (?:[A-Z]{2,3}|\p{Lu}\p{Ll}+),? {1,2}(?:[0-9]{5}(?:-[0-9]{4})?|[A-Z][0-9][A-Z] ?[0-9][A-Z][0-9])",
    r"|(?:[A-Z]{1,2}-)?(?:[0-9]{4,6}|[0-9]{3} [0-9]{2})(?: ?[A-Z]{2})?,? \p{Lu}[\p{L}-]+(?: (?:am|im|sur|en) \p{Lu}[\p{L}-]+)?)",
);
static AFTER_STREET: LazyLock<Regex> = LazyLock::new(|| {
    pattern(&format!(
        r"^(?P<unit> ?/ ?[0-9]{{1,4}}|[-–][0-9]{{1,3}}\b|,? (?:Suite|Ste\.?|Unit|Floor|Apt\.?|#) ?[0-9A-Z-]{{1,6}})?[ ,.|·•■▪●◆–-]*(?:\n[ \t]{{0,40}}|\s{{0,3}})(?P<town>{LOCALITY})\b"
    ))
});
static POSTCODE_END: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"^[0-9][A-Z0-9]?(?: [0-9][A-Z]{2})?\b"));
/// On the continent, the town follows its postal code.
static TOWN_NAME: LazyLock<Regex> = LazyLock::new(|| pattern(r"^ \p{Lu}[\p{L}-]{2,30}"));
/// The rest of a document's ID, where a link is wrapped.
static WRAPPED: LazyLock<Regex> = LazyLock::new(|| {
    pattern(
        r"^ ?\r?\n(?P<rest>[A-Za-z_-]*[0-9][A-Za-z0-9_-]*|[A-Za-z_-]+[a-z][A-Z][A-Za-z_-]*)(?:[/?#]|\s*\n|\s*$)",
    )
});
static POST_BOX: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"\b(?:P\.? ?O\.? ?Box|Postbus|Postfach|Apartado):? [0-9]{1,7}\b"));
/// What the rules miss: a numbered American street, and a letterhead whose last line is a town and then its postal code.
static NUMBERED_STREET: LazyLock<Regex> = LazyLock::new(|| {
    pattern(
        r"\b[0-9]{1,5} (?:(?:[NS][EW]?|[EW]|North|South|East|West)\.? )?[0-9]{1,3} ?(?:st|nd|rd|th) (?:Street|St|Avenue|Ave|Road|Place)\b",
    )
});
static TOWN_THEN_CODE: LazyLock<Regex> = LazyLock::new(|| {
    pattern(
        r"(?m)^(?P<street>[^\n\t:]{0,30}[0-9][^\n\t:]{0,30}\n(?:[^\n\t:]{4,40}\n)?)(?P<town>(?:\p{Lu}\p{Ll}+ ?){1,2})(?:,| -)? [0-9]{5,6} *$",
    )
});
/// An American or British town with its postal code, which needs no street to be an address.
static TOWN_ALONE: LazyLock<Regex> = LazyLock::new(|| {
    pattern(
        r"\b(?:[A-Z][a-z]+ )?(?P<town>[A-Z][a-z]+)(?:, [A-Z]{2} {1,2}[0-9]{5}(?:-[0-9]{4})?|,? [A-Z]{1,2}[0-9][A-Z0-9]? [0-9][A-Z]{2})\b",
    )
});
/// One line of parts that ends in a postal code of six digits, as in India.
static PARTS_THEN_CODE: LazyLock<Regex> = LazyLock::new(|| {
    pattern(
        r"\b(?:[A-Z0-9][A-Za-z0-9 ./#&'-]{1,32}, ?){2,7}[A-Z][A-Za-z .]{2,24}[ -]{1,3}[1-9][0-9]{2} ?[0-9]{3}\b",
    )
});
static STREET_WORD: LazyLock<Regex> = LazyLock::new(|| {
    pattern(
        r"(?i-u)\b(?:road|street|floor|nagar|marg|sector|village|colony|plot|phase|block|layout|lane)\b",
    )
});
static DOCUMENT_ID: LazyLock<Regex> = LazyLock::new(|| {
    pattern(
        r"\b(?i-u:(?:doc(?:ument)?|envelope|transaction) id):? ?(?P<value>[0-9A-Fa-f][0-9A-Fa-f-]{15,63})\b",
    )
});
static HANDLE: LazyLock<Regex> = LazyLock::new(|| {
    pattern(
        r"\b(?i-u:user ?name|handle|github|skype|telegram|discord)(?::? @?(?P<value>[a-z][a-z0-9_-]{4,38})\b(?:[^./]|\.\s|$)|: @?(?P<cased>[A-Z][A-Za-z0-9_-]{4,38}) *(?:[\n|,;]|$))",
    )
});
static TOWN_LINE: LazyLock<Regex> = LazyLock::new(|| {
    pattern(&format!(r"(?m)^(?P<street>[^\n\t:]{{5,50}}?),? *\r?\n *(?P<town>{LOCALITY})\.? *\r?$"))
});
static ADDRESS: LazyLock<Regex> = LazyLock::new(|| {
    pattern(
        r"\b(?:Address|Adresse|Adres|Anschrift|(?:Registered|Head|Corporate) [Oo]ffice|Branch):\s*(?P<value>[^\n\t:]{8,120}(?:, *\n[^\n\t:]{4,120})?)",
    )
});
static LINK: LazyLock<Regex> = LazyLock::new(|| {
    // Latin, Greek and Cyrillic letters. In scripts without spaces, a host's start cannot be told.
    let other = "À-ÖØ-öø-ɏΆΈ-ӿḀ-ỿ";
    let inner = format!("[A-Za-z0-9{other}-]");
    let labels = format!(r"(?:\b[A-Za-z0-9-]|[{other}]){inner}*\.(?:{inner}+\.)*");
    let top = r"(?:xn--[a-z0-9]+|[a-z]{2,12}|[A-Z]{2,12})\b|[α-ωа-я]{2,6}";
    pattern(&format!(
        r"(?P<scheme>https?://)?(?P<host>{labels}(?:{top}))(?P<path>/[A-Za-z0-9_./%~@=?&#+-]*)?"
    ))
});

impl Reading<'_> {
    pub(super) fn contacts(&mut self) {
        let text = self.text;
        for hit in self.hits {
            let What::Rule(at) = hit.what else { continue };
            let (rule, range) = (&self.scanner.rules.rules[at], hit.start..hit.end);
            if rule.category != Category::PersonalData {
                continue;
            }
            let (value, before) = (&text[range.clone()], &text[..hit.start]);
            if rule.id.contains("address") && !rule.id.contains("mac") {
                self.address(range);
            } else if rule.id.contains("user-name") {
                // In code, an unquoted word is a variable or a call, and `@word` an annotation.
                let is_literal = before.ends_with(['"', '\'']) && !value.starts_with('@');
                if (is_literal || !self.is_source) && !crate::english::is_word(value) {
                    let is_marked = value.starts_with('@') || value.contains(char::is_numeric);
                    // In a configuration file, a bare `id` names a tool or a step.
                    let is_strong = !self.is_source
                        && before.split_whitespace().next_back() != Some("id:")
                        && (is_marked || self.is_english)
                        && !self.vocabulary.is_ordinary(value.trim_start_matches('@'));
                    self.contact(EntityKind::Identifier, range, is_strong);
                }
            } else if rule.id.contains("phone") && rule.severity == Severity::Low {
                let is_dialled = value.starts_with(['(', '+'])
                    || value.split(['-', '.']).map(str::len).eq([3, 3, 4]);
                let is_period =
                    value.split(['-', '–']).all(|it| it.trim().split(['.', '/']).count() == 3);
                if !self.is_source && (is_dialled || value.starts_with('0') && !is_period) {
                    self.contact(
                        EntityKind::Phone,
                        range,
                        is_dialled || value.contains(' ') && value.len() > 10,
                    );
                }
            } else if rule.severity >= Severity::Medium && !rule.id.ends_with(".name") {
                self.values.push(range);
            }
        }
        self.links();
        if !self.is_source {
            self.labelled();
        }
    }

    fn contact(&mut self, kind: EntityKind, range: Range<usize>, is_strong: bool) {
        if !stand_in::is_value(self.vocabulary, &self.text[range.clone()]) {
            self.seen.value(kind, &self.text[range.clone()], is_strong);
            self.values.push(range);
        }
    }

    /// A street, and the town that follows it.
    fn address(&mut self, mut street: Range<usize>) {
        // The rules take the letters of a British postcode for a state.
        street.end += POSTCODE_END.find(&self.text[street.end..]).map_or(0, |it| it.end());
        let last = self.text[street.clone()]
            .rsplit(|c: char| !c.is_ascii_digit())
            .next()
            .unwrap_or_default();
        let has_code = (4..=5).contains(&last.len()) && self.language.is_some();
        street.end +=
            TOWN_NAME.find(&self.text[street.end..]).filter(|_| has_code).map_or(0, |it| it.end());
        let rest = &self.text[street.end..self.text.floor_char_boundary(street.end + 160)];
        // In a cell, a count or a year before a few capitalized words looks like a house number.
        let runs_on = rest.strip_prefix(' ').is_some_and(|it| it.starts_with(char::is_uppercase));
        let mut is_strong = !self.is_part_of_cell(&street)
            || !runs_on && STREET_WORD.is_match(crate::fold::last_word(&self.text[street.clone()]));
        if let Some(found) = AFTER_STREET.captures(rest)
            && let Some(town) = found.name("town")
        {
            is_strong = true;
            self.contact(
                EntityKind::Address,
                street.end + town.start()..street.end + town.end(),
                true,
            );
            street.end += found.name("unit").map_or(0, |unit| unit.end());
        }
        // Each line is a value of its own, because a document's lines are separate paragraphs.
        let mut start = street.start;
        for line in self.text[street].split_inclusive(['\n', '\t']) {
            let range = phrases::trimmed(self.text, start..start + line.len());
            let is_place_alone =
                !line.contains(char::is_numeric) && line.split_whitespace().count() < 2;
            if !range.is_empty() && !is_place_alone {
                self.contact(EntityKind::Address, range, is_strong);
            }
            start += line.len();
        }
    }

    fn labelled(&mut self) {
        let text = self.text;
        for found in NUMBER.captures_iter(text) {
            let Some(value) = found.name("value") else { continue };
            let digits = value.as_str().bytes().filter(u8::is_ascii_digit).count();
            let rest = &text[value.end()..];
            let is_amount =
                rest.strip_prefix(',').is_some_and(|it| it.starts_with(char::is_numeric))
                    || rest.trim_start_matches(' ').starts_with(['%', '€'])
                    || value
                        .as_str()
                        .rsplit_once('.')
                        .is_some_and(|(whole, cents)| cents.len() <= 2 && !whole.contains('.'));
            // In a sheet, the next line is the next cell, and `VAT` or `Mobile` labels an amount.
            let is_apart = text[found.get_match().start()..value.start()].contains(['\n', '\t']);
            let fewest = if is_apart || found.name("phone").is_some() {
                8
            } else if found[0].starts_with(['H', 'V']) {
                4
            } else {
                5
            };
            if digits >= fewest && digits <= 24 && !is_amount {
                let kind = if found.name("phone").is_some() {
                    EntityKind::Phone
                } else {
                    EntityKind::Identifier
                };
                self.contact(kind, value.range(), true);
            }
        }
        for found in POST_BOX.find_iter(text).chain(NUMBERED_STREET.find_iter(text)) {
            self.address(found.range());
        }
        for found in PARTS_THEN_CODE.find_iter(text).filter(|it| STREET_WORD.is_match(it.as_str()))
        {
            self.address(found.range());
        }
        for found in TOWN_THEN_CODE.captures_iter(text) {
            let last = found["town"].split_whitespace().next_back().unwrap_or_default();
            if self.vocabulary.is_place(last) && !crate::english::is_word(last) {
                self.address(found.get_match().range());
            }
        }
        for found in TOWN_ALONE.captures_iter(text) {
            let range = found.get_match().range();
            let is_known =
                self.values.iter().rev().take(200).any(|it| it.contains(&(range.end - 1)));
            if !is_known && self.vocabulary.may_be_name(&found["town"]) {
                self.contact(EntityKind::Address, range, true);
            }
        }
        for value in
            HANDLE.captures_iter(text).filter_map(|it| it.name("value").or(it.name("cased")))
        {
            if (self.is_prose || self.is_english && value.as_str().len() > 7)
                && !value.as_str().split(['-', '_']).any(|word| self.vocabulary.is_ordinary(word))
            {
                self.contact(EntityKind::Identifier, value.range(), true);
            }
        }
        for value in SWIFT
            .captures_iter(text)
            .chain(DOCUMENT_ID.captures_iter(text))
            .filter_map(|it| it.name("value"))
        {
            self.contact(EntityKind::Identifier, value.range(), true);
        }
        for value in ADDRESS.captures_iter(text).filter_map(|it| it.name("value")) {
            let has_street =
                value.as_str().contains(char::is_numeric) || STREET_WORD.is_match(value.as_str());
            if has_street && value.as_str().contains(", ") {
                self.address(value.range());
            }
        }
        for found in TOWN_LINE.captures_iter(text) {
            let (Some(street), Some(town)) = (found.name("street"), found.name("town")) else {
                continue;
            };
            let words = || street.as_str().split_whitespace();
            let is_number =
                |word: &str| word.starts_with(|c: char| c.is_ascii_digit()) && word.len() <= 5;
            let has_number =
                words().next().is_some_and(is_number) != words().last().is_some_and(is_number);
            let is_known = town
                .as_str()
                .split([' ', ','])
                .any(|word| self.vocabulary.is_place(word) || self.vocabulary.is_rare(word));
            if has_number
                && is_known
                && words().count() <= 6
                && street.as_str().contains(char::is_uppercase)
            {
                self.address(street.range());
            }
        }
    }

    /// A customer's subdomain of a hosted service, and the segments of a path that may be an account.
    fn account_in(&mut self, host: Range<usize>, domain: &str, segments: &[Range<usize>]) {
        let (text, vocabulary) = (self.text, self.vocabulary);
        let is_unusual = |name: &str| {
            let is_word = |it: &str| {
                it.len() < 5
                    || vocabulary.is_ordinary(it)
                    || crate::frequency::is_common_abroad(&it.to_lowercase())
            };
            !is_public(name)
                && !name.contains('%')
                && !name.split(|c: char| !c.is_alphabetic()).all(is_word)
        };
        let tenant = text[host.clone()].split('.').next().unwrap_or_default();
        let is_hosted =
            HOSTED.contains(&registered(domain).1) || ["github.io", "gitlab.io"].contains(&domain);
        if is_hosted
            && tenant.len() + domain.len() < host.len()
            && tenant.len() > 3
            && !vocabulary.is_ordinary(tenant)
            && !is_public(tenant)
            && !tenant.starts_with("us0")
        {
            self.contact(
                EntityKind::Identifier,
                host.start..host.start + tenant.len(),
                !self.is_source,
            );
        }
        for segment in segments.iter().map(|it| text[it.clone()].trim_start_matches(['~', '@'])) {
            if !self.is_source && is_unusual(segment) && !segment.contains('.') {
                self.seen.paths.insert((domain.to_owned(), segment.to_owned()));
            }
        }
    }

    fn links(&mut self) {
        for link in LINK.captures_iter(self.text) {
            let (host, path) = (unescaped(&link["host"].to_lowercase()), link.name("path"));
            let is_common = ["com", "org", "net", "io", "edu", "de", "uk", "fr", "nl", "eu"]
                .contains(&host.rsplit('.').next().unwrap_or_default());
            let is_certain = link.name("scheme").is_some() || host.starts_with("www.");
            // Go imports a package by its address.
            let is_import = CODE_HOSTS.contains(&registered(&host).1) && path.is_some();
            let is_link = is_certain || is_common && (!self.is_source || is_import);
            if !is_link
                || is_schema(link.get_match().as_str())
                || stand_in::is_reserved_host(&host)
                || self.text[..link.get_match().start()].ends_with('@')
            {
                continue;
            }
            let (domain, site) = registered(&host);
            let mut at = path.map_or(0, |it| it.start());
            let mut segments: Vec<Range<usize>> = Vec::new();
            for segment in path.map_or("", |it| it.as_str()).split(['/', '?', '=', '&', '#']) {
                segments.extend(
                    Some(at..at + segment.trim_end_matches('.').len()).filter(|it| !it.is_empty()),
                );
                at += segment.len() + 1;
            }
            self.seen.sites.insert(domain.to_owned());
            // In a letterhead or a signature, a home page stands beside an e-mail address.
            let whole = link.get_match().range();
            let near =
                &self.text[self.text.floor_char_boundary(whole.start.saturating_sub(BESIDE_BYTES))
                    ..self.text.floor_char_boundary(whole.end + BESIDE_BYTES)];
            if host.starts_with("www.")
                && segments.is_empty()
                && near.contains('@')
                && !self.is_source
                && !is_public(site)
            {
                self.seen.value(EntityKind::Domain, domain, true);
            }
            let segment = |at: usize| segments.get(at).map_or("", |it| &self.text[it.clone()]);
            self.account_in(link.name("host").map_or(0..0, |it| it.range()), domain, &segments);
            if PROFILES.contains(&site) {
                let at = usize::from(["in", "company", "pub", "school"].contains(&segment(0)));
                if let Some(handle) =
                    segments.get(at).filter(|_| !self.vocabulary.is_ordinary(segment(at)))
                {
                    self.contact(EntityKind::Identifier, handle.clone(), true);
                }
            } else if CODE_HOSTS.contains(&site) && host == domain && !segments.is_empty() {
                if self.is_source {
                    self.seen.accounts_in_code.insert(segment(0).to_owned());
                }
                if ["pull", "issues", "commit", "merge_requests", "pull-requests"]
                    .iter()
                    .any(|it| [segment(2), segment(3)].contains(it))
                {
                    self.seen.accounts_with_work.insert(segment(0).to_owned());
                }
                self.seen.accounts.insert((
                    segment(0).to_owned(),
                    segment(1).trim_end_matches(".git").to_owned(),
                ));
            } else if SHARING.contains(&site) {
                // A search, or a redirect to a site that shares no documents, has no token.
                let rest = path.map_or("", |it| it.as_str());
                let is_onward = SHARING.iter().any(|it| rest.contains(&format!("{it}.")));
                if host.trim_start_matches("www.") == domain
                    && ["search", "url"].contains(&segment(0))
                    && !is_onward
                {
                    continue;
                }
                let is_token = |it: &str| {
                    it.len() >= 9
                        && !it.contains("%20")
                        && it.contains(char::is_numeric)
                        && it.matches(['-', '.']).count() * 8 <= it.len()
                };
                for token in segments.iter().filter(|it| is_token(&self.text[(*it).clone()])) {
                    self.contact(EntityKind::Identifier, token.clone(), !self.is_source);
                    let rest =
                        WRAPPED.captures(&self.text[token.end..]).and_then(|it| it.name("rest"));
                    if let Some(rest) = rest
                        .filter(|it| self.is_copied && it.as_str().contains(char::is_alphabetic))
                    {
                        self.contact(
                            EntityKind::Identifier,
                            token.end + rest.start()..token.end + rest.end(),
                            !self.is_source,
                        );
                    }
                }
            }
        }
    }
}
