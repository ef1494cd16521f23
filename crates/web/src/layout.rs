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

impl Frame {
    pub(crate) fn site_header(&self) -> askama::Result<String> {
        SiteHeader { f: self }.render()
    }

    pub(crate) fn language_switch(&self) -> askama::Result<String> {
        LanguageSwitch { f: self }.render()
    }
}
