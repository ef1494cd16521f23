//! Pages by the keyboard alone: Tab, Enter, Space, arrows, and what is typed.

use std::iter;

use serde_json::json;

use super::Site;
use crate::cli::browser::Browser;

/// Goes to what comes next.
const TAB: &str = "\u{e004}";
/// Presses what the reader is at.
pub const ENTER: &str = "\u{e007}";
/// Ticks it.
const SPACE: &str = "\u{e00d}";
/// Goes to the next part of a day.
const RIGHT: &str = "\u{e014}";
/// Chooses the next of some words.
const DOWN: &str = "\u{e015}";
/// Things on a page at which the reader can be.
const STOPS_MAX: usize = 200;
/// Words of which one is chosen.
const WORDS_MAX: usize = 30;

impl Site {
    #[track_caller]
    fn reach(&self, selector: &str) {
        let is_there = format!("return document.activeElement.matches({})", json!(selector));
        for _ in 0..STOPS_MAX {
            if self.browser.run(&is_there) == json!(true) {
                return;
            }
            self.browser.press(TAB);
        }
        panic!("the keyboard does not lead to {selector}");
    }

    /// Goes on to something, and types there.
    #[track_caller]
    pub fn keys(&self, selector: &str, keys: &str) {
        self.reach(selector);
        self.browser.press(keys);
    }

    /// Goes on to something that leads to another page or question, and waits for its title.
    #[track_caller]
    pub fn enter(&self, selector: &str, title: &str) {
        self.keys(selector, ENTER);
        self.shows(title);
    }

    /// Goes on to the field with this name, and types or chooses the answer.
    #[track_caller]
    pub fn fill_in(&self, name: &str, value: &str) {
        let browser = &self.browser;
        self.reach(&format!("[name='{name}']"));
        match browser.text("return document.activeElement.type").as_str() {
            "radio" | "checkbox" => return self.choose(value),
            "date" => browser.press(&day(browser, value)),
            _ => browser.press(value),
        }
        assert_eq!(browser.text("return document.activeElement.value"), value, "{name}");
    }

    #[track_caller]
    fn choose(&self, word: &str) {
        let is_chosen = format!(
            "const {{ checked, value }} = document.activeElement; return checked && value === {}",
            json!(word)
        );
        for key in iter::once(SPACE).chain(iter::repeat_n(DOWN, WORDS_MAX)) {
            self.browser.press(key);
            if self.browser.run(&is_chosen) == json!(true) {
                return;
            }
        }
        panic!("no key chooses {word}");
    }
}

/// What is typed for a day, whose parts stand in the order of the browser's language.
fn day(browser: &Browser, value: &str) -> String {
    let order =
        "return new Intl.DateTimeFormat().formatToParts().map(({ type }) => type).join(' ')";
    let parts: Vec<&str> = value.split('-').collect();
    let typed = |part: &str| match part {
        // There are longer ones, so the browser waits for more.
        "year" => format!("{}{RIGHT}", parts[0]),
        "month" => parts[1].to_owned(),
        "day" => parts[2].to_owned(),
        _ => String::new(),
    };
    browser.text(order).split(' ').map(typed).collect()
}
