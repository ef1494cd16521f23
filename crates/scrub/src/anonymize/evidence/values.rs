//! Values that the rules identify by their form: secrets, e-mail addresses, and numbers with a checksum or a label.

use std::net::IpAddr;

use super::{Mention, Seen, sign};
use crate::anonymize::forms::split;
use crate::anonymize::plan::EntityKind;
use crate::anonymize::vocabulary::{self, Vocabulary, capitalized};
use crate::anonymize::{code, stand_in};
use crate::finding::{Category, Channel, Finding, Severity};
use crate::kind::Kind;
use crate::read::escapes;
use crate::recognize::Label;
use crate::rules::Notice;

/// Rules whose findings identify nobody, or are judged in their context.
#[rustfmt::skip]
const SKIPPED: [&str; 11] = [
    "age", "date", "email-code-host", "name", "nationality", "organisation", "person", "place", "post-code", "swift", "user-name",
];

/// The accounts that the images of cloud servers come with.
const LOGINS: [&str; 8] =
    ["azureuser", "bitnami", "centos", "cloud-user", "debian", "ec2-user", "fedora", "ubuntu"];

impl Seen {
    pub(in crate::anonymize) fn finding(
        &mut self,
        vocabulary: Vocabulary<'_>,
        finding: &Finding,
        value: &str,
    ) {
        let (value, rule) =
            (value.trim(), finding.rule.split_once('.').map_or("", |(_, name)| name));
        let is_blocking = finding.severity >= Severity::High;
        let names = || finding.location.path.iter().chain(&finding.location.part);
        let is_in_font = names().any(|name| {
            [".ttf", ".odttf", ".otf", ".fntdata"].iter().any(|end| name.ends_with(end))
        });
        let kind = match finding.category {
            // Its tables look like addresses by chance, and it cannot be edited.
            _ if is_in_font => return,
            _ if finding.rule == Notice::GitIdentity.id() => return self.author(vocabulary, value),
            _ if ["stand-in", "email-reserved"].contains(&rule) => {
                return self
                    .taken
                    .extend(split(value).into_iter().chain([value]).map(str::to_owned));
            }
            Category::Secret => EntityKind::Secret,
            Category::PersonalData
                if SKIPPED
                    .iter()
                    .any(|it| rule == *it || rule.strip_suffix("-form") == Some(it)) =>
            {
                return;
            }
            Category::PersonalData if rule.contains("email") => {
                // In a link, the match may include other parameters before an encoded separator.
                let decoded = escapes::address_view(value).map(|view| view.text);
                let decoded = escapes::unescaped(decoded.as_deref().unwrap_or(value));
                let mut own =
                    decoded.rsplit(|c: char| "|,;:<\"?&#/= ".contains(c) && value.contains('%'));
                let address = own.find(|it| it.contains('@'));
                return self.email(vocabulary, address.unwrap_or(&decoded));
            }
            Category::PersonalData
                if rule == "wallet" || value.parse().is_ok_and(is_own_address) =>
            {
                EntityKind::Identifier
            }
            Category::PersonalData if finding.severity == Severity::Low => return,
            Category::PersonalData if rule.contains("phone") => EntityKind::Phone,
            Category::PersonalData if rule.contains("address") && !rule.contains("mac") => {
                // Any other is taken in its context, with its town.
                if finding.location.channel != Channel::OtherPart {
                    return;
                }
                EntityKind::Address
            }
            Category::PersonalData if rule.ends_with("birth-date") => EntityKind::BirthDate,
            Category::PersonalData => EntityKind::Identifier,
            _ => return,
        };
        if stand_in::is_value(vocabulary, value) {
            return;
        }
        let is_in_code = finding.location.path.last().is_some_and(|name| code::is_source(name));
        let is_example = is_in_code || rule == "coordinates";
        self.value(kind, value, is_blocking || kind == EntityKind::Secret || !is_example);
    }

    /// The author of a commit or a document: `Name <address>`, or either of them.
    pub(super) fn author(&mut self, vocabulary: Vocabulary<'_>, identity: &str) {
        let (name, address) = identity.split_once('<').unwrap_or((identity, ""));
        for part in [name.trim(), address.trim_end_matches('>')] {
            let is_name = |word: &str| vocabulary.may_be_name(word) && !vocabulary::is_role(word);
            if part.contains('@') {
                self.email(vocabulary, part);
            } else if !part.ends_with("[bot]") && split(part).into_iter().any(is_name) {
                let label =
                    if vocabulary::has_form(part) { Label::Organization } else { Label::Person };
                self.name(part, Mention::of(label, sign::DECLARED));
            }
        }
    }

    /// A server's standard account identifies nobody, and neither does its provider's domain or a placeholder.
    fn login(&mut self, account: &str, host: &str) {
        let (domain, label) = vocabulary::registered(host);
        let machine = host.split('.').next().unwrap_or(host);
        let is_placeholder = label.bytes().all(|it| it == b'x');
        if !is_placeholder && !vocabulary::is_public(label) {
            return self.value(EntityKind::Domain, domain, !stand_in::is_reserved_host(host));
        }
        self.logins.insert(format!("{account}@"));
        if !is_placeholder && host != domain {
            self.value(EntityKind::Identifier, machine, true);
        }
    }

    /// An address also names its domain, and often a person.
    fn email(&mut self, vocabulary: Vocabulary<'_>, address: &str) {
        let Some((mailbox, host)) = address.rsplit_once('@') else {
            // It was found inside base64 or hexadecimal text.
            return self.value(EntityKind::Secret, address, true);
        };

        let host = host.to_lowercase();
        if LOGINS.contains(&mailbox) {
            return self.login(mailbox, &host);
        } else if is_file_name(&host) {
            return self.value(EntityKind::Email, &address.to_lowercase(), false);
        }
        self.value(EntityKind::Email, &address.to_lowercase(), true);
        let is_name = |word: &&str| {
            word.len() > 2
                && word.chars().all(char::is_alphabetic)
                && !vocabulary::is_role(word)
                && vocabulary.may_be_name(word)
        };
        let parts = split(mailbox.trim_end_matches(char::is_numeric));
        let names: Vec<String> = parts.iter().copied().filter(is_name).map(capitalized).collect();
        let is_listed =
            |name: &String| vocabulary.is_given_name(name) || vocabulary.is_surname(name);
        let has_initial = parts.iter().any(|part| part.len() == 1);
        if !names.is_empty()
            && ((2..=3).contains(&parts.len()) || vocabulary.is_given_name(mailbox))
        {
            // Two unusual words may as well name a team and a product.
            if has_initial || names.iter().any(is_listed) {
                self.name(&names.join(" "), Mention::of(Label::Person, sign::MAILBOX));
            } else if let [first, .., last] = names.as_slice() {
                self.mailbox_pairs.insert((first.clone(), last.clone()));
            }
        }
        if vocabulary::is_host(&host)
            && !vocabulary::is_mail_provider(&host)
            && !stand_in::is_reserved_host(&host)
        {
            let (domain, label) = vocabulary::registered(&host);
            self.value(EntityKind::Domain, domain, true);
            if let Some(word) =
                split(label).first().filter(|it| it.len() > 3 && vocabulary.is_rare(it))
            {
                self.name(&capitalized(word), Mention::of(Label::Organization, sign::MAILBOX));
            }
        }
    }
}

/// Whether what follows an `@` ends like a file, as in `logo@2x.png`. Two letters are a country's domain, and `zip` is one too.
fn is_file_name(host: &str) -> bool {
    let is_domain = |ending: &str| ending.len() == 2 || ending == "zip";
    Kind::promised_by(host).is_some() && !host.rsplit('.').next().is_some_and(is_domain)
}

/// Whether a network address is someone's. Small numbers are more often a version or a section.
fn is_own_address(address: IpAddr) -> bool {
    match address {
        IpAddr::V4(it) => {
            let is_shared = it.is_private()
                || it.is_documentation()
                || it.is_loopback()
                || it.is_link_local()
                || it.octets()[0] >= 224;
            !is_shared && it.octets().iter().filter(|octet| **octet > 31).count() >= 2
        }
        IpAddr::V6(it) => it.segments()[0] >> 13 == 1 && it.segments()[..2] != [0x2001, 0xdb8],
    }
}
