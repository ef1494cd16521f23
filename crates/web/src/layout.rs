//! The large parts of the page layout. Askama copies a base template into every page that extends it; these are compiled
//! once and inserted as finished HTML.

use askama::Template;

use crate::frame::Frame;

#[derive(Template)]
#[template(path = "site_header.html")]
struct SiteHeader<'a> {
    f: &'a Frame,
}

#[derive(Template)]
#[template(path = "language_switch.html")]
struct LanguageSwitch<'a> {
    f: &'a Frame,
}

#[derive(Template)]
#[template(path = "site_links.html")]
struct SiteLinks<'a> {
    f: &'a Frame,
}

#[derive(Template)]
#[template(path = "reminders.html")]
struct Reminders<'a> {
    f: &'a Frame,
}

#[derive(Template)]
#[template(path = "reference.html")]
struct Reference<'a> {
    f: &'a Frame,
    label: &'a str,
    id: String,
}

impl Frame {
    /// The line below a title: what the thing is, the start of its ID, and a button that copies all of it.
    pub(crate) fn reference(
        &self,
        label: &str,
        id: impl std::fmt::Display,
    ) -> askama::Result<String> {
        Reference { f: self, label, id: id.to_string() }.render()
    }

    pub(crate) fn site_links(&self) -> askama::Result<String> {
        SiteLinks { f: self }.render()
    }

    pub(crate) fn reminder_banners(&self) -> askama::Result<String> {
        Reminders { f: self }.render()
    }

    pub(crate) fn site_header(&self) -> askama::Result<String> {
        SiteHeader { f: self }.render()
    }

    pub(crate) fn language_switch(&self) -> askama::Result<String> {
        LanguageSwitch { f: self }.render()
    }
}
