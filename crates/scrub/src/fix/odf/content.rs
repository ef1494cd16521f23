//! Content, styles, metadata and settings of an OpenDocument: changes are accepted; comments, notes, hidden text and
//! slides, scripts and links to other files are removed, and so are the hidden cells that nothing needs.

use std::collections::BTreeSet;

use super::Plan;
use super::book::Book;
use super::vocabulary::source;
use crate::finding::Channel;
use crate::fix::Hidden;
use crate::fix::office::formula::{Dialect, quoted_sheet};
use crate::fix::office::tally::{Loss, Tally};
use crate::fix::office::workbook::{Cause, Origin, Workbook};
use crate::fix::ooxml::edit::{Edits, Step, apply, escaped_attribute, steps};
use crate::read::odf::canvas::{Concealed, Veil};
use crate::read::odf::grid::{Grid, Part};
use crate::read::odf::story::leads_outside;
use crate::read::odf::styles::Styles;
use crate::read::xml::Element;
use crate::report::Reason;

/// Elements that go with all they hold, and what they are.
const DROPPED: [(&str, Channel); 19] = [
    ("tracked-changes", Channel::TrackedDeletion),
    ("change", Channel::TrackedChange),
    ("change-start", Channel::TrackedChange),
    ("change-end", Channel::TrackedChange),
    ("annotation", Channel::Comment),
    ("annotation-end", Channel::Comment),
    ("notes", Channel::Notes),
    ("hidden-text", Channel::HiddenText),
    ("scripts", Channel::Macro),
    ("event-listeners", Channel::Macro),
    ("event-listener", Channel::Macro),
    ("scenario", Channel::Cache),
    ("table-source", Channel::ExternalLink),
    ("section-source", Channel::ExternalLink),
    ("dde-source", Channel::ExternalLink),
    ("dde-links", Channel::ExternalLink),
    ("object-ole", Channel::Embedded),
    ("plugin", Channel::Embedded),
    ("applet", Channel::Embedded),
];

/// Settings that change how a document looks are kept but for these.
const SETTINGS: [&str; 8] = [
    "PrinterName",
    "PrinterSetup",
    "PrinterPaperFromSetup",
    "Rsid",
    "RsidRoot",
    "CurrentDatabaseDataSource",
    "CurrentDatabaseCommand",
    "TrackedChangesViewSettings",
];

/// Attributes with a cell's formula, and with its value.
const FORMULA: [&str; 3] =
    ["formula", "number-matrix-rows-spanned", "number-matrix-columns-spanned"];
const VALUES: [&str; 8] = [
    "value",
    "value-type",
    "string-value",
    "date-value",
    "time-value",
    "boolean-value",
    "currency",
    "content-validation-name",
];

/// What has to be known of a part before anything is cut out of it.
pub(super) struct Known<'k> {
    pub(super) plan: &'k Plan,
    pub(super) styles: &'k Styles,
    pub(super) concealed: &'k Concealed,
    pub(super) book: &'k Book,
    /// The spreadsheet that the part refers to: its own, or for a chart the one around it.
    pub(super) model: &'k Workbook,
    pub(super) policy: Hidden,
}

/// One part without what is hidden in it.
pub(super) fn fix(text: &str, known: &Known<'_>, tally: &mut Tally) -> Result<String, Reason> {
    let survey = Survey::of(text, known.styles)?;
    let mut edits = Edits::default();
    let mut story = Story {
        known,
        survey: &survey,
        edits: &mut edits,
        tally,
        open: Vec::new(),
        grid: Grid::default(),
        has_chart: false,
    };
    steps(text, |step| match step {
        Step::Open(element, at) => story.open(element, at),
        Step::Close(name, _) => story.close(name),
        Step::Text(_) => {}
    })?;
    let (text, comments) = apply(text, &edits)?;
    tally.add(Channel::OtherPart, comments);
    Ok(text)
}

#[derive(Default)]
struct Survey {
    has_visible_slide: bool,
    /// Paragraphs that a field hides.
    hidden_paragraphs: BTreeSet<usize>,
    /// Notes pages with text.
    written_notes: BTreeSet<usize>,
}

impl Survey {
    fn of(text: &str, styles: &Styles) -> Result<Self, Reason> {
        let (mut survey, mut open, mut notes) =
            (Self::default(), Vec::<usize>::new(), None::<usize>);
        steps(text, |step| match step {
            Step::Open(element, at) => match element.name() {
                "page" => survey.has_visible_slide |= !styles.of(element).is_hidden,
                "notes" => notes = Some(at),
                "p" | "h" => open.push(at),
                "hidden-paragraph" if element.get("is-hidden").as_deref() == Some("true") => {
                    survey.hidden_paragraphs.extend(open.last().copied());
                }
                _ => {}
            },
            Step::Close("p" | "h", _) => drop(open.pop()),
            Step::Close("notes", _) => notes = None,
            Step::Text(text) if survey.has_visible_slide && !text.trim().is_empty() => {
                survey.written_notes.extend(notes);
            }
            Step::Close(..) | Step::Text(_) => {}
        })?;
        Ok(survey)
    }
}

/// An element that is open.
struct Frame {
    name: String,
    /// It goes, or what it holds does.
    is_gone: bool,
}

/// What is known while a part is gone through.
struct Story<'s> {
    known: &'s Known<'s>,
    survey: &'s Survey,
    edits: &'s mut Edits,
    tally: &'s mut Tally,
    open: Vec<Frame>,
    grid: Grid,
    /// Whether the open frame holds a chart as XML, which is followed by a preview.
    has_chart: bool,
}

impl Story<'_> {
    fn open(&mut self, element: &Element<'_>, at: usize) {
        let part = self.grid.open(element);
        let is_inside = self.open.last().is_some_and(|parent| parent.is_gone);
        if is_inside {
            self.edits.drop(at);
        }
        let is_gone = is_inside || self.decide(element, at, part);
        self.open.push(Frame { name: element.name().to_owned(), is_gone });
    }

    fn close(&mut self, name: &str) {
        self.grid.close(name);
        self.open.pop();
        self.has_chart = name == "chart" || (self.has_chart && name != "frame");
    }

    fn note(&mut self, channel: Channel) {
        self.tally.add(channel, 1);
    }

    fn drop(&mut self, at: usize, channel: Channel) -> bool {
        self.edits.drop(at);
        self.note(channel);
        let loss = match channel {
            Channel::Embedded => Loss::Objects,
            Channel::ExternalLink => Loss::Links,
            Channel::HiddenSlide => Loss::Slides,
            Channel::Notes if self.survey.written_notes.contains(&at) => Loss::SpeakerNotes,
            _ => return true,
        };
        self.tally.lose(loss, 1);
        true
    }

    /// Decides about an element; `true` if nothing of what it holds stays.
    fn decide(&mut self, element: &Element<'_>, at: usize, part: Option<Part>) -> bool {
        let (name, survey, known) = (element.name(), self.survey, self.known);
        let listed = DROPPED.iter().find(|(dropped, _)| *dropped == name).map(|it| it.1);
        if let Some(channel) = listed.or(known.book.dropped.get(&at).copied()) {
            return self.drop(at, channel);
        }
        if self.open.last().is_some_and(|parent| parent.name == "meta") {
            return self.drop(at, Channel::Property);
        }
        self.sessions(element, at);
        self.rebase(element, at);
        if let Some(part) = part {
            return self.of_sheet(element, at, part);
        }
        let is_hidden = || known.styles.of(element).is_hidden;
        let unhides = known.policy == Hidden::Unhide;
        // A field or link holds its text a second time.
        let is_redacted = known.concealed.texts.get(&at).is_some_and(|it| *it != Veil::Background);
        match name {
            "config-item" | "config-item-set" | "config-item-map-indexed" => {
                return self.setting(element, at);
            }
            "p" | "h" | "span" if is_hidden() || survey.hidden_paragraphs.contains(&at) => {
                return self.drop(at, Channel::HiddenText);
            }
            "section" if element.get("display").as_deref() == Some("none") => {
                return self.drop(at, Channel::HiddenText);
            }
            "page" if is_hidden() && survey.has_visible_slide => {
                return self.drop(at, Channel::HiddenSlide);
            }
            "p" | "h" | "span" => {}
            _ if is_redacted || known.concealed.links.contains(&at) => self.edits.unwrap(at),
            "table-properties" | "table-row-group" | "table-column-group" if unhides => {
                self.remove(element, at, &["display"]);
            }
            "filter"
                if unhides && self.open.last().is_some_and(|it| it.name == "database-range") =>
            {
                self.edits.drop(at);
            }
            _ => return self.references(element, at) || self.link(element, at),
        }
        false
    }

    /// Removes attributes by their names without prefix.
    fn remove(&mut self, element: &Element<'_>, at: usize, names: &[&str]) {
        for (attribute, _) in element.raw_attributes() {
            if names.contains(&attribute.rsplit(':').next().unwrap_or(attribute)) {
                self.edits.attribute(at, attribute, None);
            }
        }
    }

    /// Ids of editing sessions.
    fn sessions(&mut self, element: &Element<'_>, at: usize) {
        for (attribute, _) in element.raw_attributes() {
            if attribute.ends_with(":rsid") || attribute.ends_with("-rsid") {
                self.edits.attribute(at, attribute, None);
                self.note(Channel::RevisionId);
            }
        }
    }

    fn setting(&mut self, element: &Element<'_>, at: usize) -> bool {
        let name = element.get("name").unwrap_or_default();
        let is_view = name.ends_with("view-settings");
        (is_view || SETTINGS.contains(&name.as_str())) && self.drop(at, Channel::Metadata)
    }

    /// A sheet, or its lines or cells.
    fn of_sheet(&mut self, element: &Element<'_>, at: usize, part: Part) -> bool {
        let (known, area) = (self.known, self.grid.area);
        let Some(sheet) = self.grid.sheet.and_then(|at| known.model.sheets.get(at)) else {
            return false;
        };
        let is_kept = match part {
            Part::Sheet => return sheet.is_removed() && self.drop(at, Channel::HiddenSheet),
            Part::Rows => sheet.kept_rows.meets(area.rows) || sheet.filtered.meets(area.rows),
            Part::Columns => sheet.kept_columns.meets(area.columns),
            Part::Cells => return self.cell(element, at, sheet.removes(area)),
        };
        if is_kept && known.policy == Hidden::Unhide {
            self.remove(element, at, &["visibility"]);
        }
        false
    }

    /// A cell is emptied if it is hidden or blacked out, and loses its formula if that loses its source.
    fn cell(&mut self, element: &Element<'_>, at: usize, is_hidden: bool) -> bool {
        let origin = Origin::on(self.grid.sheet);
        let cause = |formula: String| self.known.model.cause_of(&formula, Dialect::Open, origin);
        if is_hidden || self.known.concealed.cells.contains(&at) {
            self.remove(element, at, &VALUES);
        } else if let Some(cause) = element.get("formula").and_then(cause) {
            self.tally
                .lose_formula(cause, element.attributes().any(|(name, _)| name.contains("value")));
        } else {
            return false;
        }
        self.remove(element, at, &FORMULA);
        is_hidden
    }

    /// Rules, charts and controls that refer to removed cells.
    fn references(&mut self, element: &Element<'_>, at: usize) -> bool {
        let (model, origin, name) = (self.known.model, Origin::on(self.grid.sheet), element.name());
        if model.sheets.is_empty() || name.starts_with("named-") {
            return false;
        }
        for (attribute, value) in element.attributes() {
            let cause =
                source(name, attribute).and_then(|dialect| model.cause_of(&value, dialect, origin));
            match (name, cause) {
                (_, None) | ("condition" | "map" | "content-validation", Some(Cause::Redacted)) => {
                }
                ("condition" | "map", _) => {
                    self.edits.drop(at);
                    self.tally.lose(Loss::Rules, u64::from(name == "condition"));
                    return true;
                }
                _ => {
                    self.remove(element, at, &[attribute]);
                    self.tally.lose(Loss::Rules, u64::from(name == "content-validation"));
                    self.tally.lose(
                        Loss::ChartRanges,
                        u64::from(matches!(name, "series" | "categories")),
                    );
                }
            }
        }
        false
    }

    /// Relative references count from a base cell, which may be on any sheet.
    fn rebase(&mut self, element: &Element<'_>, at: usize) -> Option<()> {
        let (attribute, _) =
            element.raw_attributes().find(|it| it.0.ends_with(":base-cell-address"))?;
        let (address, model) = (element.get("base-cell-address")?, self.known.model);
        let (sheet, cell) = address.rsplit_once('.')?;
        let sheet = sheet.trim_start_matches('$').trim_matches('\'').replace("''", "'");
        if model.sheets[model.sheet(&sheet)?].is_removed() {
            let first = model.sheets.iter().find(|sheet| !sheet.is_removed())?;
            let address = format!("${}.{cell}", quoted_sheet(&first.name));
            self.edits.attribute(at, attribute, Some(&escaped_attribute(&address)));
        }
        Some(())
    }

    /// What leads to other files or to objects that go.
    fn link(&mut self, element: &Element<'_>, at: usize) -> bool {
        let target = element.get("href").unwrap_or_default();
        let inside = target.trim_start_matches("./");
        let (plan, model) = (self.known.plan, self.known.model);
        let is_dead = |place: &str| {
            model.cause_of(place, Dialect::Addresses, Origin::default()) == Some(Cause::Hidden)
        };
        match element.name() {
            "object" if plan.objects_gone.contains(inside.trim_end_matches('/')) => {
                self.drop(at, Channel::Embedded)
            }
            // An object that stays is drawn again.
            "image" if self.has_chart || plan.previews_gone.contains(inside) => {
                self.drop(at, Channel::Cache)
            }
            "a" if leads_outside(&target) || target.strip_prefix('#').is_some_and(is_dead) => {
                self.edits.unwrap(at);
                self.note(Channel::ExternalLink);
                self.tally.lose(Loss::Links, 1);
                false
            }
            "hidden-paragraph" => self.drop(at, Channel::HiddenText),
            // What it says now stays, and what it would say otherwise goes.
            "conditional-text" => {
                self.edits.unwrap(at);
                self.note(Channel::HiddenText);
                false
            }
            "template" => self.drop(at, Channel::Template),
            _ => leads_outside(&target) && self.drop(at, Channel::ExternalLink),
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::fix::Job;
    use crate::limits::{Budget, Limits};

    fn fixed(text: &str) -> String {
        let text = format!("<office:body>{text}</office:body>");
        let mut job = Job::new(Budget::new(Limits::default()));
        let fixed = crate::fix::odf::fix_flat(&mut job, &[], text.as_bytes()).expect("sound");
        let fixed = String::from_utf8(fixed).expect("UTF-8");
        fixed.replace("<office:body>", "").replace("</office:body>", "")
    }

    #[test]
    fn hidden_text_goes_and_other_text_stays() {
        for (before, after) in [
            ("<text:section text:display=\"none\"><text:p>a</text:p></text:section>", ""),
            ("<text:p>a<office:annotation>b</office:annotation></text:p>", "<text:p>a</text:p>"),
            ("<text:p><text:hidden-paragraph text:is-hidden=\"true\"/>a</text:p>", ""),
            (
                "<text:p><text:hidden-paragraph text:is-hidden=\"false\"/>a</text:p>",
                "<text:p>a</text:p>",
            ),
            ("<text:a xlink:href=\"file:///a\">b</text:a>", "b"),
            (
                "<text:p>a <text:conditional-text text:condition=\"ooow:x\" \
                text:string-value-if-true=\"b\" text:string-value-if-false=\"c\">b\
                </text:conditional-text></text:p>",
                "<text:p>a b</text:p>",
            ),
            (
                "<office:meta><meta:generator>Writer of eva</meta:generator></office:meta>",
                "<office:meta></office:meta>",
            ),
        ] {
            assert_eq!(fixed(before), after, "{before}");
        }
        for same in [
            "<text:section><text:p>a</text:p></text:section>",
            "<text:a xlink:href=\"http://a\">b</text:a>",
            "<chart:chart xlink:href=\"..\"><chart:series/></chart:chart>",
        ] {
            assert_eq!(fixed(same), same);
        }
    }

    #[test]
    fn hidden_cells_are_emptied() {
        let book = |row: &str| {
            format!(
                "<office:spreadsheet><table:table><table:table-column/><table:table-row{row}><table:table-cell \
                table:formula=\"of:=1\" office:value=\"1\"><text:p>1</text:p></table:table-cell></table:table-row>\
                </table:table></office:spreadsheet>"
            )
        };
        let hidden = fixed(&book(" table:visibility=\"collapse\""));
        assert!(hidden.contains("<table:table-cell></table:table-cell>"), "{hidden}");
        assert_eq!(fixed(&book("")), book(""));
        let column = book("").replace("-column/", "-column table:visibility=\"collapse\"/>");
        let column = column.replace("/>>", "/>");
        assert!(fixed(&column).contains("<table:table-cell></table:table-cell>"));
        let hidden = "<table:table-column table:visibility=\"collapse\"/>";
        let two = book("").replace("<table:table-column/>", &hidden.repeat(2));
        let two = two.replace(
            "<table:table-cell ",
            "<table:table-cell table:number-columns-repeated=\"2\" ",
        );
        assert!(!fixed(&two).contains("<text:p>"), "{}", fixed(&two));
        let apart = two.replace("repeated=\"2\"", "repeated=\"3\"");
        assert!(fixed(&apart).contains("<text:p>1</text:p>"));
    }
}
