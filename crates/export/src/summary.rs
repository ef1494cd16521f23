//! The draft of a training-data summary, for a lab's counsel. Each item names its source, or is left for the lab to fill in.
//!
//! The items follow California Civil Code section 3111(a), which AB 2013 added, and the European Commission's template under
//! Article 53(1)(d) of the AI Act.

use std::fmt::Write as _;

use attestry_proof::{
    payload::fields::Timestamp,
    totals::{Dataset, Totals, topic},
};
use serde_json::{Value, json};

use crate::card::{KINDS, cell};

/// The draft in Markdown.
pub const MARKDOWN: &str = "summary.md";
/// The draft in JSON.
pub const JSON: &str = "summary.json";
/// The signed totals.
pub const PROOF: &str = "totals.cose";

/// What a reader has to know about the whole draft.
pub const NOTES: [&str; 4] = [
    "This is a draft for counsel, and not legal advice. It covers only data from this program, and for a model only the uses that you recorded.",
    "Declarations are what contractors signed. Nobody has proven that they are true.",
    "A range stands where an exact number could reveal one contractor's answers, or where only part of a group of submissions was used. The true number is within the range. A submission is counted once, as it is in the newest release that was used. If it was amended after its first release, its answers count as unknown.",
    "The service signed the totals, in totals.cose, but not this text.",
];

const CONTRACTORS: &str = "contractors' signed declarations";
const SERVICE: &str = "the service's records";
const LAB: &str = "your signed usage records";

/// One sentence, and where it comes from.
#[derive(Clone, Debug)]
pub struct Fact {
    pub text: String,
    pub source: &'static str,
}

/// One item of a summary.
#[derive(Clone, Debug)]
pub struct Item {
    /// Stable.
    pub id: &'static str,
    pub title: &'static str,
    /// Its paragraph of section 3111(a).
    pub california: Option<u8>,
    /// Its sections in the Commission's template.
    pub eu: Option<&'static str>,
    pub facts: Vec<Fact>,
    /// What only the lab can say.
    pub to_fill_in: Option<&'static str>,
}

impl Item {
    fn new(
        id: &'static str,
        title: &'static str,
        california: Option<u8>,
        eu: Option<&'static str>,
    ) -> Self {
        Self { id, title, california, eu, facts: Vec::new(), to_fill_in: None }
    }

    fn fact(mut self, source: &'static str, text: impl Into<String>) -> Self {
        self.facts.push(Fact { text: text.into(), source });
        self
    }

    /// Adds how many submissions a topic applies to.
    fn count(self, source: &'static str, dataset: &Dataset, topic: &str, label: &str) -> Self {
        let count =
            dataset.counts.get(topic).map_or_else(|| "unknown".to_owned(), ToString::to_string);
        self.fact(source, format!("{label}: {count} of {} submissions.", dataset.submissions))
    }

    const fn ask(mut self, question: &'static str) -> Self {
        self.to_fill_in = Some(question);
        self
    }

    /// The provisions that it answers.
    #[must_use]
    pub fn references(&self) -> String {
        let california = self.california.map(|it| format!("California § 3111(a)({it})"));
        let eu = self.eu.map(|it| format!("EU template {it}"));
        Vec::from_iter(california.into_iter().chain(eu)).join("; ")
    }
}

fn day(time: Timestamp) -> String {
    time.to_string().chars().take("YYYY-MM-DD".len()).collect()
}

/// The items about one dataset.
#[must_use]
pub fn items(totals: &Totals, dataset: &Dataset) -> Vec<Item> {
    let declared = |item: Item, topic, label| item.count(CONTRACTORS, dataset, topic, label);
    let source = format!(
        "Releases of the program {}, in the log {}: {}. Contractors submitted the work.",
        totals.program,
        totals.origin,
        dataset.releases.join(", ")
    );
    let sources = Item::new("sources", "Sources and owners", Some(1), Some("2.2 or 2.6"))
        .fact(SERVICE, source);
    let sources = declared(sources, topic::ON_THE_JOB, "Done on the job");
    let rights = Item::new("rights", "Copyright, trademarks and patents", Some(5), Some("3.1"));
    let personal = Item::new("personal-information", "Personal information", Some(7), None);
    let personal = declared(
        personal,
        topic::PERSONAL_DATA_KEPT,
        "Declared to contain personal data, or to keep what a scan took for it",
    );
    let cleaning = Item::new("cleaning", "Cleaning and processing", Some(9), Some("3.2, 3.3"));
    let cleaning = declared(cleaning, topic::SCANNED, "Scanned by a program before submission");
    let cleaning = declared(cleaning, topic::PERSONAL_DATA_REMOVED, "Personal data removed");
    let cleaning =
        declared(cleaning, topic::CONFIDENTIAL_REMOVED, "Other confidential information removed");
    let synthetic = Item::new("synthetic-data", "Synthetic data", Some(12), Some("2.5"));
    let synthetic =
        declared(synthetic, topic::AI_ASSISTANCE, "Made with the help of a generative model");
    vec![
        Item::new("model", "Provider and model", None, Some("1.1, 1.2"))
            .ask("Your name and contact details, the model's versions, and when it was placed on the market."),
        declared(sources, topic::OWNED_BY_OTHERS, "Owned wholly or partly by someone other than the contractor")
            .ask("The legal name of the program's operator, and whether it collected the work on your behalf."),
        purpose(totals, dataset),
        size(dataset),
        types(dataset),
        declared(rights, topic::THIRD_PARTY_CONTENT, "Declared to contain third-party content")
            .ask("Whether the data is protected or in the public domain, and how you respect reservations of rights."),
        Item::new("licence", "Purchase or license", Some(6), Some("2.2.1"))
            .ask("Whether you bought or licensed the data. Attestry does not record commercial terms."),
        personal.ask("Whether this, or anything that contractors overlooked, is personal information under section 1798.140."),
        Item::new("aggregate-information", "Aggregate consumer information", Some(8), None)
            .ask("Whether the data has any. Contractors are not asked."),
        cleaning
            .count("reviewers' signed reviews", dataset, topic::REVIEWED, "Accepted by a reviewer")
            .ask("What you did to the data, and why, including measures against illegal content."),
        collection(dataset),
        first_use(dataset),
        declared(synthetic, topic::INVENTED_VALUES, "With invented values in place of real ones")
            .ask("Whether you generated synthetic data yourself, or continue to."),
        removals(totals, dataset),
    ]
}

fn purpose(totals: &Totals, dataset: &Dataset) -> Item {
    let Dataset { purpose, usage_records, records_against_purpose, records_with_recalled, .. } =
        dataset;
    let item = Item::new("purpose", "Purpose", Some(2), None);
    let mut item = if totals.model.is_some() {
        item.fact(LAB, format!("The data was used for {purpose}."))
    } else {
        item.fact(SERVICE, format!("The release is for {purpose}."))
    };
    for (count, what) in [
        (
            records_against_purpose,
            "used a release for a purpose that it does not permit, and that its contractors may have refused",
        ),
        (records_with_recalled, "included work that was already suspended, recalled or superseded"),
    ] {
        if *count > 0 {
            item = item.fact(
                LAB,
                format!("Exception: in {count} of {usage_records} usage records, the run {what}."),
            );
        }
    }
    item.ask("How the data serves the intended purpose of your system.")
}

/// The sentence that qualifies a figure which leaves out the uncounted submissions; `None` if it leaves out all of them.
fn counted_scope(&Dataset { submissions, uncounted, .. }: &Dataset) -> Option<String> {
    match submissions.saturating_sub(uncounted) {
        _ if uncounted == 0 => Some(String::new()),
        0 => None,
        counted => Some(format!(" This covers only {counted} of the {submissions} submissions.")),
    }
}

fn size(dataset: &Dataset) -> Item {
    let Dataset { submissions, files, bytes, uncounted, removed_before_use, .. } = dataset;
    let mut item = Item::new("size", "Number of data points", Some(3), Some("1.3")).fact(
        SERVICE,
        format!("Submissions, each a task request with a deliverable: {submissions}."),
    );
    if let Some(scope) = counted_scope(dataset) {
        item = item.fact(SERVICE, format!("Files: {files}. Bytes: {bytes}.{scope}"));
    }
    if *uncounted > 0 {
        let text = format!(
            "Submissions whose files, dates and answers are unknown, because they were amended, erased or unreadable: {uncounted}."
        );
        item = item.fact(SERVICE, text).ask("The number of files and bytes that you used.");
    }
    if *removed_before_use > 0 {
        let text = format!(
            "Further submissions that you did not have at the time of use, or left out because they were suspended or recalled: {removed_before_use}."
        );
        item = item.fact(LAB, text);
    }
    item.ask("The size in tokens, after your own processing.")
}

fn types(dataset: &Dataset) -> Item {
    let mut item = Item::new("types", "Types of data", Some(4), Some("1.3"));
    for (kind, name) in KINDS {
        let topic = format!("{}{kind}", topic::FILE);
        if dataset.counts.contains_key(&topic) {
            item = item.count(
                "contractors' signed file lists",
                dataset,
                &topic,
                &format!("With a file of the type {name}"),
            );
        }
    }
    item.ask("The modalities that you used, the languages, and any labels that you added.")
}

fn collection(dataset: &Dataset) -> Item {
    let text = dataset.collected.zip(counted_scope(dataset)).map_or_else(
        || "When the work was submitted is unknown.".to_owned(),
        |((first, last), scope)| {
            format!(
                "The work was submitted no earlier than {} and no later than {}.{scope}",
                day(first),
                day(last)
            )
        },
    );
    Item::new("collection-period", "Period of collection", Some(10), Some("1.3"))
        .fact(CONTRACTORS, text)
        .ask("Whether collection for your system continues.")
}

fn first_use(dataset: &Dataset) -> Item {
    let item = Item::new("first-use", "First use", Some(11), None);
    match dataset.first_used.zip(dataset.last_used) {
        Some((first, last)) => item.fact(
            LAB,
            format!(
                "The first recorded use was on {}, and the latest on {}.",
                day(first),
                day(last)
            ),
        ),
        None => item
            .ask("When you first used the data. None of your usage records gives a possible date."),
    }
}

fn removals(totals: &Totals, dataset: &Dataset) -> Item {
    let count = |restriction: &str| dataset.restricted.get(restriction).copied().unwrap_or(0);
    let text = format!(
        "Of the submissions above, as of {}: {} recalled, {} suspended, and {} superseded by an amendment.",
        day(totals.as_of),
        count("recalled"),
        count("suspended"),
        count("superseded")
    );
    let item = Item::new("removals", "Later removals", None, None).fact(SERVICE, text);
    if dataset.restricted.is_empty() {
        item
    } else {
        item.ask("What you did about them, also in models that were already trained.")
    }
}

/// The draft in Markdown.
#[must_use]
pub fn to_markdown(totals: &Totals) -> String {
    let mut page = format!(
        "# Draft training-data summary for {}\n\nAs of {}.\n\n",
        cell(&totals.title()),
        totals.as_of
    );
    for note in NOTES {
        let _ = writeln!(page, "- {note}");
    }
    for dataset in &totals.datasets {
        let _ = writeln!(page, "\n## Data for {}", dataset.purpose);
        for item in items(totals, dataset) {
            let _ = writeln!(page, "\n### {}\n", item.title);
            if item.california.is_some() || item.eu.is_some() {
                let _ = writeln!(page, "*{}*\n", item.references());
            }
            for Fact { text, source } in &item.facts {
                let _ = writeln!(page, "- {} (Source: {source}.)", cell(text));
            }
            if let Some(question) = item.to_fill_in {
                let _ = writeln!(page, "- **To fill in:** {question}");
            }
        }
    }
    page
}

/// The draft in JSON, with the totals that it was made from.
#[must_use]
pub fn to_json(totals: &Totals) -> Value {
    let item = |it: Item| {
        let facts = Vec::from_iter(
            it.facts.iter().map(|it| json!({ "text": it.text, "source": it.source })),
        );
        json!({
            "id": it.id, "title": it.title, "california": it.california, "eu": it.eu, "facts": facts, "to_fill_in": it.to_fill_in,
        })
    };
    let dataset = |it: &Dataset| json!({ "purpose": it.purpose, "items": Vec::from_iter(items(totals, it).into_iter().map(item)) });
    json!({
        "schema": "attestry/training-summary/v1",
        "notes": NOTES,
        "datasets": Vec::from_iter(totals.datasets.iter().map(dataset)),
        "totals": totals,
    })
}
