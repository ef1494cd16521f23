//! What is asked about a submission, a topic at a time. The answers are those of
//! `service::interview`, in the same places; each clause is asked beside the questions that it is about.

use attestry_policy::clauses::ClauseText;
use attestry_proof::payload::{
    StatementKind,
    effort::{EffortBasis, Seniority},
    envelope::{Capacity, Knowledge},
    nda_check::{AgreementKind, ExclusionGround, Restriction, Sector},
    own_work::{CoAuthorConsent, Hire, MoralRights},
    redaction_check::{ChannelResult, HiddenChannel, RedactionCategory, RedactionMethod},
    task_authority::{Channel, Requester, Wording},
};
use attestry_service::registration::interview::report::channels_of;

use super::{
    ask::{Asked, Asking},
    words,
};

/// What is asked at once.
pub(super) struct Topic {
    pub id: &'static str,
    pub title: String,
    pub hint: Option<String>,
    pub asked: Vec<Asked>,
    pub clauses: Vec<Asked>,
}

/// Topics in their order, with the clauses that belong to each. Clauses that are in none of them are
/// asked last.
const TOPICS: [(&str, StatementKind, &[&str]); 12] = [
    ("list", StatementKind::Manifest, &[]),
    ("authors", StatementKind::OwnWork, &["authorship"]),
    ("owner", StatementKind::OwnWork, &["ownership"]),
    ("others", StatementKind::OwnWork, &["third-party", "ai-disclosure"]),
    ("use", StatementKind::OwnWork, &[]),
    ("agreements", StatementKind::NdaCheck, &["agreements-searched"]),
    ("duties", StatementKind::NdaCheck, &["no-breach", "permission-true"]),
    ("inside", StatementKind::NdaCheck, &[]),
    ("hidden", StatementKind::RedactionCheck, &["hidden-channels"]),
    ("removed", StatementKind::RedactionCheck, &[]),
    ("request", StatementKind::TaskAuthority, &[]),
    ("time", StatementKind::Effort, &[]),
];

/// All topics; `text_of` gives the clause text of a kind of statement that is in force.
pub(super) fn topics<'a>(
    ask: &Asking<'_>,
    text_of: impl Fn(StatementKind) -> Option<&'a ClauseText>,
) -> Vec<Topic> {
    let title = |id: &str| ask.say(&format!("topic-{id}"));
    let you = Topic {
        id: "you",
        title: title("you"),
        hint: Some(ask.say("topic-you-hint")),
        asked: you(ask),
        clauses: Vec::new(),
    };
    let topic = |(id, kind, named): (&'static str, StatementKind, &[&str])| {
        let text = text_of(kind);
        let known = text.map_or(&[][..], ClauseText::clauses).iter();
        let elsewhere = |clause: &str| {
            TOPICS.iter().any(|(_, other, named)| *other == kind && named.contains(&clause))
        };
        // A topic that names none has those that no other topic of the statement names.
        let belongs = |clause: &&String| {
            named.contains(&clause.as_str()) || named.is_empty() && !elsewhere(clause)
        };
        let clauses = known.filter(belongs);
        Topic {
            id,
            title: title(id),
            hint: hint(ask, id),
            asked: questions(ask, id),
            clauses: clauses.filter_map(|clause| asked_clause(ask, kind, text?, clause)).collect(),
        }
    };
    [you].into_iter().chain(TOPICS.into_iter().map(topic)).collect()
}

fn hint(ask: &Asking<'_>, id: &str) -> Option<String> {
    let id = match id {
        "use" => "topic-use-hint",
        "agreements" => "topic-agreements-hint",
        "duties" => "topic-duties-hint",
        "hidden" => "topic-hidden-hint",
        _ => return None,
    };
    Some(ask.say(id))
}

fn questions(ask: &Asking<'_>, id: &str) -> Vec<Asked> {
    match id {
        "authors" => authors(ask),
        "owner" => owner(ask),
        "others" => others(ask),
        "use" => uses(ask),
        "agreements" => agreements(ask),
        "duties" => duties(ask),
        "inside" => inside(ask),
        "hidden" => hidden(ask),
        "removed" => removed(ask),
        "request" => request(ask),
        "time" => time(ask),
        _ => Vec::new(),
    }
}

/// A clause in its own words: its heading and the paragraphs below.
fn asked_clause(
    ask: &Asking<'_>,
    kind: StatementKind,
    text: &ClauseText,
    clause: &str,
) -> Option<Asked> {
    let (before, rest) = text.content().split_once(&format!(" {{#{clause}}}\n"))?;
    let title = before.rsplit('\n').next()?.trim_start_matches("## ").to_owned();
    let words = rest.split("\n## ").next()?.trim();
    let paragraphs = words.split("\n\n").map(|it| it.replace('\n', " ")).collect();
    let asked = ask.clause(&format!("clauses/{kind}/{clause}"), title, paragraphs);
    Some(if clause.starts_with("consent-") { asked.anew() } else { asked })
}

/// The words of a closed set.
fn all<T: Copy>(words: &[T], as_str: fn(T) -> &'static str) -> Vec<&'static str> {
    words.iter().map(|word| as_str(*word)).collect()
}

fn you(ask: &Asking<'_>) -> Vec<Asked> {
    let capacities = all(Capacity::ALL, Capacity::as_str);
    let knowledge = all(Knowledge::ALL, Knowledge::as_str);
    vec![
        ask.fixed("locale", "en"),
        ask.fixed("electronic-signature/esign", "shown"),
        ask.fixed("electronic-signature/eidas_level", "simple"),
        ask.one("signer/capacity", ("capacity", "capacity"), &capacities),
        ask.place("signer/jurisdiction", "jurisdiction").hint(ask.say("ask-jurisdiction-hint")),
        ask.place("signer/governing_law", "law").hint(ask.say("ask-law-hint")),
        ask.date("work-period/start", "work-start"),
        ask.date("work-period/end", "work-end"),
        ask.one("knowledge", ("knowledge", "knowledge"), &knowledge),
        ask.one("duty-to-update", ("update", "update"), &["agreed", "refused"]),
        ask.tick("electronic-signature/ueta_intent", "intent", "agreed"),
    ]
}

fn authors(ask: &Asking<'_>) -> Vec<Asked> {
    let at = |rest: &str| format!("own-work/co_authors/@/{rest}");
    let agreed = all(CoAuthorConsent::ALL, CoAuthorConsent::as_str);
    let author = vec![
        ask.line(&at("name"), "author-name"),
        ask.line(&at("contribution"), "author-part"),
        ask.one(&at("agreed"), ("author-agreed", "agreed"), &agreed),
    ];
    vec![
        ask.line("own-work/role", "role").hint(ask.say("ask-role-hint")),
        ask.percent("own-work/authorship_percent", "percent").hint(ask.say("ask-percent-hint")),
        ask.list("own-work/co_authors", "authors", author),
    ]
}

/// Who owns something, and their name unless it is the signer.
fn ownership(ask: &Asking<'_>, place: &str, says: &str) -> Asked {
    let others = ["employer", "client", "joint", "other"];
    let words = [&["signer"][..], &others].concat();
    let asked = ask.one(&format!("{place}/ownership/owner"), (says, "owner"), &words);
    let name = || vec![ask.line(&format!("{place}/ownership/name"), "owner-name")];
    others.into_iter().fold(asked, |asked, other| asked.more(other, name()))
}

/// Whether somebody holds a document. That it is in the files only programs say, by its digest.
fn document(ask: &Asking<'_>, name: &str) -> Asked {
    ask.one(name, ("document", "document"), &["held-undisclosed", "not-held"])
}

/// A permission that somebody gave.
fn grant(ask: &Asking<'_>, place: &str) -> Vec<Asked> {
    vec![
        ask.line(&format!("{place}/by"), "grant-by"),
        ask.line(&format!("{place}/position"), "grant-position"),
        ask.date(&format!("{place}/date"), "grant-date"),
        document(ask, &format!("{place}/document")),
    ]
}

fn owner(ask: &Asking<'_>) -> Vec<Asked> {
    let at = |rest: &str| format!("own-work/licence_chain/@/{rest}");
    let licence = vec![
        ask.line(&at("from"), "licence-from"),
        ask.line(&at("to"), "licence-to"),
        ask.line(&at("instrument"), "licence-how").hint(ask.say("ask-licence-how-hint")),
        ask.date(&at("dated"), "dated").optional(),
        document(ask, &at("document")),
    ];
    let hire = all(Hire::ALL, Hire::as_str);
    vec![
        ownership(ask, "own-work", "owner"),
        ask.one("own-work/work_for_hire", ("hire", "hire"), &hire).hint(ask.say("ask-hire-hint")),
        ask.list("own-work/licence_chain", "licences", licence).hint(ask.say("ask-licences-hint")),
    ]
}

fn others(ask: &Asking<'_>) -> Vec<Asked> {
    let at = |rest: &str| format!("own-work/third_party_content/@/{rest}");
    let content = vec![
        ask.line(&at("description"), "content-what"),
        ask.line(&at("source"), "content-source"),
        ask.line(&at("licence"), "content-licence"),
    ];
    let used = vec![
        ask.words("own-work/ai_assistance/used/tools", "ai-tools"),
        ask.passage("own-work/ai_assistance/used/extent", "ai-extent"),
    ];
    vec![
        ask.list("own-work/third_party_content", "content", content)
            .hint(ask.say("ask-content-hint")),
        ask.one("own-work/ai_assistance", ("ai", "ai"), &["none", "used"]).more("used", used),
    ]
}

fn uses(ask: &Asking<'_>) -> Vec<Asked> {
    let consent = |purpose: &str| {
        let name = format!("own-work/consent/{purpose}");
        ask.one(&name, (&format!("use-{purpose}"), "consent"), &["granted", "refused"]).anew()
    };
    let rights = all(MoralRights::ALL, MoralRights::as_str);
    vec![
        consent("training"),
        consent("evaluation"),
        consent("redistribution"),
        ask.one("own-work/moral_rights", ("moral", "moral"), &rights)
            .hint(ask.say("ask-moral-hint")),
    ]
}

fn agreements(ask: &Asking<'_>) -> Vec<Asked> {
    let party = "nda-check/done_for/@";
    let name = |word: &str| vec![ask.line(&format!("{party}/{word}"), "party-name")];
    let parties = ["self-employed", "employer", "client"];
    let done_for = ask.one(party, ("party", "party"), &parties);
    let done_for = done_for.more("employer", name("employer")).more("client", name("client"));
    let mut asked = vec![ask.some("nda-check/done_for", "done-for", vec![done_for])];
    let restricts = all(Restriction::ALL, Restriction::as_str);
    for kind in AgreementKind::ALL {
        let place = format!("nda-check/agreements/{kind}");
        let at = |rest: &str| format!("{place}/reviewed/{rest}");
        let survival = ["not-stated", "until", "indefinite"];
        let until = vec![ask.date(&at("survival/until"), "until")];
        let reviewed = vec![
            ask.date(&at("dated"), "dated").optional(),
            document(ask, &at("document")),
            ask.one(&at("survival"), ("survival", "survival"), &survival).more("until", until),
            ask.one(&at("restricts"), ("restricts", "restricts"), &restricts),
        ];
        let says = format!("agreement-{kind}");
        let words = ["none", "reviewed", "not-reviewed"];
        asked.push(ask.one(&place, (&says, "agreement"), &words).more("reviewed", reviewed));
    }
    asked
}

fn duties(ask: &Asking<'_>) -> Vec<Asked> {
    let at = |rest: &str| format!("nda-check/exclusions/@/{rest}");
    let grounds = all(ExclusionGround::ALL, ExclusionGround::as_str);
    let exclusion = vec![
        ask.one(&at("ground"), ("ground", "ground"), &grounds),
        ask.passage(&at("reason"), "ground-reason"),
    ];
    let permissions = ["not-needed", "not-obtained", "obtained"];
    let obtained = grant(ask, "nda-check/permission/obtained");
    vec![
        ask.list("nda-check/exclusions", "exclusions", exclusion)
            .hint(ask.say("ask-exclusions-hint")),
        ask.one("nda-check/permission", ("permission", "permission"), &permissions)
            .more("obtained", obtained),
    ]
}

fn inside(ask: &Asking<'_>) -> Vec<Asked> {
    let what = vec![ask.passage("nda-check/mnpi/present", "mnpi-what")];
    let sectors = all(Sector::ALL, Sector::as_str);
    let when = vec![ask.date("nda-check/counsel/consulted", "counsel-date")];
    let counsel = ["not-consulted", "consulted"];
    vec![
        ask.fixed("nda-check/dtsa_notice", "shown"),
        ask.one("nda-check/mnpi", ("mnpi", "mnpi"), &["none", "present"])
            .hint(ask.say("ask-mnpi-hint"))
            .more("present", what),
        ask.any("nda-check/regulated_sectors", ("sectors", "sector"), &sectors),
        ask.one("nda-check/counsel", ("counsel", "counsel"), &counsel).more("consulted", when),
    ]
}

fn hidden(ask: &Asking<'_>) -> Vec<Asked> {
    let results = all(ChannelResult::ALL, ChannelResult::as_str);
    let asked = |place: &HiddenChannel| {
        let name = format!("redaction-check/hidden_channels/{place}");
        let asked = ask.one(&name, (&format!("hidden-{place}"), "hidden"), &results);
        asked.found_in(words(channels_of(*place)))
    };
    HiddenChannel::ALL.iter().map(asked).collect()
}

fn removed(ask: &Asking<'_>) -> Vec<Asked> {
    let at = |rest: &str| format!("redaction-check/removed/@/{rest}");
    let categories = all(RedactionCategory::ALL, RedactionCategory::as_str);
    let methods = all(RedactionMethod::ALL, RedactionMethod::as_str);
    let removal = vec![
        ask.one(&at("category"), ("category", "category"), &categories),
        ask.one(&at("method"), ("method", "method"), &methods),
        ask.count(&at("places"), "places"),
    ];
    let note = || vec![ask.passage("redaction-check/residual_risk_note", "risk-note")];
    let risks = ["none-known", "low", "medium", "high"];
    let risk = ask.one("redaction-check/residual_risk", ("risk", "risk"), &risks);
    let substance = |word: &str| {
        vec![ask.passage(&format!("redaction-check/substance/{word}"), "substance-what")]
    };
    vec![
        ask.list("redaction-check/removed", "removed", removal).hint(ask.say("ask-removed-hint")),
        ["low", "medium", "high"].into_iter().fold(risk, |risk, word| risk.more(word, note())),
        ask.one(
            "redaction-check/substance",
            ("substance", "substance"),
            &["not-secret", "unsure", "secret"],
        )
        .more("unsure", substance("unsure"))
        .more("secret", substance("secret")),
    ]
}

fn request(ask: &Asking<'_>) -> Vec<Asked> {
    let requesters = all(Requester::ALL, Requester::as_str);
    let channels = all(Channel::ALL, Channel::as_str);
    let wordings = all(Wording::ALL, Wording::as_str);
    let at = |rest: &str| format!("task-authority/{rest}");
    let rights = ["author", "permission", "licence", "other", "none-known"];
    let present = vec![
        ask.passage(&at("personal_data/present/what"), "data-what"),
        ask.passage(&at("personal_data/present/basis"), "data-basis"),
    ];
    vec![
        ask.one(&at("requester"), ("requester", "requester"), &requesters),
        ask.line(&at("requester_role"), "requester-role"),
        ask.one(&at("channel"), ("channel", "channel"), &channels),
        ask.one(&at("wording"), ("wording", "wording"), &wordings),
        ownership(ask, "task-authority", "request-owner"),
        ask.one(&at("right_to_share"), ("share", "share"), &rights)
            .more("permission", grant(ask, &at("right_to_share/permission")))
            .more("licence", vec![ask.line(&at("right_to_share/licence"), "share-licence")])
            .more("other", vec![ask.passage(&at("right_to_share/other"), "share-other")]),
        ask.one(&at("personal_data"), ("data", "data"), &["none", "removed", "present"])
            .more("present", present),
    ]
}

fn time(ask: &Asking<'_>) -> Vec<Asked> {
    let seniorities = all(Seniority::ALL, Seniority::as_str);
    let bases = all(EffortBasis::ALL, EffortBasis::as_str);
    let code = |hint: &str, pattern| {
        vec![ask.line("effort/occupation/code", "code").hint(ask.say(hint)).shaped(pattern)]
    };
    let evidence = vec![ask.line("effort/evidence/@/description", "evidence-what")];
    vec![
        ask.hours("effort/minutes", "hours").hint(ask.say("ask-hours-hint")),
        ask.one("effort/basis", ("basis", "basis"), &bases),
        ask.date("effort/period/start", "effort-start"),
        ask.date("effort/period/end", "effort-end"),
        ask.list("effort/evidence", "evidence", evidence).hint(ask.say("ask-evidence-hint")),
        ask.one("effort/on_the_job", ("job", "job"), &["yes", "no"]),
        ask.line("effort/occupation/title", "occupation"),
        ask.one("effort/occupation/scheme", ("scheme", "scheme"), &["onet-soc", "isco-08"])
            .more("onet-soc", code("ask-code-onet-hint", r"\d{2}-\d{4}\.\d{2}"))
            .more("isco-08", code("ask-code-isco-hint", r"\d{4}")),
        ask.one("effort/seniority", ("seniority", "seniority"), &seniorities),
    ]
}
