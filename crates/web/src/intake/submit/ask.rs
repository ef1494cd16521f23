//! A question of the interview as it stands on the page.
//!
//! The name of a field is the path of its answer, `answers/own-work/role`. A word that asks for more
//! once it is chosen has that below it: `answers/nda-check/mnpi` is "present", and
//! `answers/nda-check/mnpi/present` says what (`answers.js`).

use askama::Template;
use serde_json::Value;

use crate::words::Language;

/// Before the path of every answer.
const ROOT: &str = "answers/";

/// A question, with everything that belongs to it.
#[derive(Template)]
#[template(path = "submit/ask.html")]
pub(super) struct Asked {
    language: Language,
    /// `fixed`, `tick`, `one`, `any`, `list`, `some`, `line`, `passage`, `words`, `place`, `date`,
    /// `percent`, `count` or `hours`: a builder of [`Asking`] each.
    kind: &'static str,
    name: String,
    id: String,
    title: String,
    hints: Vec<String>,
    /// Whether it is in the words of a clause, which are in English.
    is_clause: bool,
    is_optional: bool,
    /// Whether it is asked anew, whatever was said before.
    is_anew: bool,
    /// What a field says that nobody writes in.
    value: &'static str,
    offers: Vec<Offer>,
    /// What is asked of each thing in a list.
    items: Vec<Self>,
    /// Where in files a search may have found the answer, in the words of its report.
    channels: String,
    /// What a line has to look like, as browsers read it.
    pattern: &'static str,
}

// Everything in it is escaped when it is written.
impl askama::filters::HtmlSafe for Asked {}

/// A word that can be chosen, and what is asked once it is.
struct Offer {
    word: &'static str,
    title: String,
    more: Vec<Asked>,
}

impl Asked {
    /// Says more about the question.
    pub fn hint(mut self, text: String) -> Self {
        self.hints.push(text);
        self
    }

    /// It may be left out.
    pub fn optional(mut self) -> Self {
        self.is_optional = true;
        self
    }

    /// It is decided each time: nobody agrees by what they said before.
    pub fn anew(mut self) -> Self {
        self.is_anew = true;
        self
    }

    /// The answer follows from a search of the files in these places.
    pub fn found_in(mut self, channels: String) -> Self {
        self.channels = channels;
        self
    }

    /// It is written like this, a regular expression.
    pub fn shaped(mut self, pattern: &'static str) -> Self {
        self.pattern = pattern;
        self
    }

    /// What is asked besides, once a word is chosen.
    pub fn more(mut self, word: &str, mut more: Vec<Self>) -> Self {
        // Several words may ask for the same.
        more.iter_mut().for_each(|asked| asked.id = format!("{}-{word}", asked.id));
        if let Some(offer) = self.offers.iter_mut().find(|offer| offer.word == word) {
            offer.more = more;
        }
        self
    }

    /// The fields that earlier answers fill in, by name, with what stands in them then.
    pub fn filled(&self, answers: &Value) -> Vec<(String, String)> {
        let mut fields = Vec::new();
        self.fill(answers, "", &mut fields);
        fields
    }

    /// `number` is that of the thing in a list that is asked about.
    fn fill(&self, answers: &Value, number: &str, fields: &mut Vec<(String, String)>) {
        let name = self.name.replace('@', number);
        let path = name.strip_prefix(ROOT).unwrap_or_default();
        let Some(said) = answers.pointer(&format!("/{path}")).filter(|_| !self.is_anew) else {
            return;
        };
        let text = match self.kind {
            "fixed" | "tick" => None,
            "one" => {
                let offer = self.offers.iter().find(|offer| word_of(said) == Some(offer.word));
                let more = offer.map_or(&[][..], |offer| &offer.more);
                more.iter().for_each(|asked| asked.fill(answers, number, fields));
                offer.map(|offer| offer.word.to_owned())
            }
            "any" => {
                let offers = self.offers.iter().enumerate();
                let chosen = offers.filter(|(_, offer)| texts(said).any(|it| it == offer.word));
                fields.extend(chosen.map(|(at, it)| (format!("{name}/{at}"), it.word.to_owned())));
                None
            }
            "list" | "some" => {
                for at in 0..said.as_array().map_or(0, Vec::len) {
                    let items = self.items.iter();
                    items.for_each(|asked| asked.fill(answers, &at.to_string(), fields));
                }
                None
            }
            "words" => Some(texts(said).collect::<Vec<_>>().join(", ")),
            "hours" => hours(said),
            _ => said.as_str().map(str::to_owned).or_else(|| Some(said.as_u64()?.to_string())),
        };
        fields.extend(text.map(|text| (name, text)));
    }

    fn if_missing(&self) -> String {
        let id = match self.kind {
            "tick" => "fault-agree",
            "one" => "fault-choose",
            _ => "fault-missing",
        };
        self.language.say_with(id, "field", &self.title)
    }

    fn if_unfit(&self) -> String {
        match self.kind {
            _ if !self.pattern.is_empty() => self.language.say("submit-fault-code"),
            "date" => self.language.say("fault-date"),
            "place" => self.language.say("submit-fault-place"),
            "percent" | "count" | "hours" => self.language.say("submit-fault-number"),
            _ => self.language.say_with("fault-line", "field", &self.title),
        }
    }
}

/// The word that was chosen: alone, as the name of what it asks for, or as the answer to a clause.
fn word_of(said: &Value) -> Option<&str> {
    let named = || said.as_object()?.keys().next().map(String::as_str);
    said.as_str().or_else(|| said.get("answer")?.as_str()).or_else(named)
}

fn texts(said: &Value) -> impl Iterator<Item = &str> {
    said.as_array().into_iter().flatten().filter_map(Value::as_str)
}

/// Minutes as the form has them; it knows quarters of an hour.
fn hours(minutes: &Value) -> Option<String> {
    let minutes = u32::try_from(minutes.as_u64()?).ok()?;
    (minutes % 15 == 0).then(|| (f64::from(minutes) / 60.0).to_string())
}

/// Puts questions into words. What a question is called is the message `ask-…`, and what a word is
/// called `say-…`.
pub(super) struct Asking<'a> {
    pub language: Language,
    pub say: &'a dyn Fn(&str) -> String,
}

impl Asking<'_> {
    fn titled(&self, kind: &'static str, name: &str, title: String) -> Asked {
        let name = format!("{ROOT}{name}");
        Asked {
            language: self.language,
            kind,
            id: name.clone(),
            name,
            title,
            hints: Vec::new(),
            is_clause: false,
            is_optional: false,
            is_anew: false,
            value: "",
            offers: Vec::new(),
            items: Vec::new(),
            channels: String::new(),
            pattern: "",
        }
    }

    fn asked(&self, kind: &'static str, name: &str, says: &str) -> Asked {
        self.titled(kind, name, self.say(&format!("ask-{says}")))
    }

    /// A message.
    pub fn say(&self, id: &str) -> String {
        (self.say)(id)
    }

    /// Something that is so for everybody who uses the page.
    pub fn fixed(&self, name: &str, value: &'static str) -> Asked {
        Asked { value, ..self.titled("fixed", name, String::new()) }
    }

    /// A sentence to agree to.
    pub fn tick(&self, name: &str, says: &str, value: &'static str) -> Asked {
        Asked { value, ..self.asked("tick", name, says) }
    }

    /// One of some words; `group` says what they are called.
    pub fn one(&self, name: &str, (says, group): (&str, &str), words: &[&'static str]) -> Asked {
        Asked { offers: self.offers(group, words), ..self.asked("one", name, says) }
    }

    /// Any of some words.
    pub fn any(&self, name: &str, (says, group): (&str, &str), words: &[&'static str]) -> Asked {
        Asked { offers: self.offers(group, words), ..self.asked("any", name, says) }.optional()
    }

    /// Whether a clause is so, in its own words.
    pub fn clause(&self, name: &str, title: String, hints: Vec<String>) -> Asked {
        let differs = vec![
            self.fixed(&format!("{name}/answer"), "exception"),
            self.passage(&format!("{name}/text"), "differs"),
        ];
        let offers = self.offers("clause", &["yes", "no", "exception"]);
        let clause = self.titled("one", name, title);
        Asked { hints, is_clause: true, offers, ..clause }.more("exception", differs)
    }

    fn offers(&self, group: &str, words: &[&'static str]) -> Vec<Offer> {
        let title = |word: &str| self.say(&format!("say-{group}-{word}"));
        words.iter().map(|&word| Offer { word, title: title(word), more: Vec::new() }).collect()
    }

    /// Things of one kind, none to begin with. Names of `items` have an `@` for their number.
    pub fn list(&self, name: &str, says: &str, items: Vec<Asked>) -> Asked {
        Asked { items, ..self.asked("list", name, says) }
    }

    /// The same, at least one.
    pub fn some(&self, name: &str, says: &str, items: Vec<Asked>) -> Asked {
        Asked { items, ..self.asked("some", name, says) }
    }

    /// One line.
    pub fn line(&self, name: &str, says: &str) -> Asked {
        self.asked("line", name, says)
    }

    /// As much as somebody has to say.
    pub fn passage(&self, name: &str, says: &str) -> Asked {
        self.asked("passage", name, says)
    }

    /// Names with commas between them.
    pub fn words(&self, name: &str, says: &str) -> Asked {
        self.asked("words", name, says)
    }

    /// A country, or a part of one.
    pub fn place(&self, name: &str, says: &str) -> Asked {
        self.asked("place", name, says)
    }

    /// A day.
    pub fn date(&self, name: &str, says: &str) -> Asked {
        self.asked("date", name, says)
    }

    /// A part of a whole, 1 to 100.
    pub fn percent(&self, name: &str, says: &str) -> Asked {
        self.asked("percent", name, says)
    }

    /// How many, at least 1.
    pub fn count(&self, name: &str, says: &str) -> Asked {
        self.asked("count", name, says)
    }

    /// Hours, which the answers have in minutes.
    pub fn hours(&self, name: &str, says: &str) -> Asked {
        self.asked("hours", name, says)
    }
}
