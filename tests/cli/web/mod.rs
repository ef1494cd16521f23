//! The pages in a real browser: each journey from the first click to its result.

mod admin;
mod approvals;
mod archive;
mod crowd;
pub(super) mod demo;
mod detours;
mod device;
mod engines;
mod first_run;
mod flags;
mod journey;
mod keyboard;
mod letter;
mod matter;
mod members;
mod mishaps;
mod notice;
mod office;
mod onboarding;
mod organizations;
mod own;
mod parties;
mod passkeys;
mod pictures;
mod proofs;
mod readme;
mod releases;
mod review;
mod second_reader;
mod single_sign_on;
mod submit;
mod task;
mod view;
mod visits;

use std::{
    cell::{RefCell, RefMut},
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
    thread,
    time::{Duration, Instant},
};

use attestry_policy::{access::Action, takedown};
use attestry_proof::payload::{StatementKind, flags::Flag};
use serde_json::json;

use crate::cli::{browser::Browser, scene::Scene};
use keyboard::ENTER;

use crate::support::TIMEOUT;

/// Finds what keeps people out; installed by tests/run.
const AXE: &str =
    concat!(env!("CARGO_MANIFEST_DIR"), "/tests/axe/node_modules/axe-core/axe.min.js");
/// Only serious and critical violations fail a test, so the rules with a lower impact need not run.
const SKIP_MINOR_RULES: &str = "
    const minor = axe._audit.rules.filter(it => ['minor', 'moderate'].includes(it.impact));
    axe.configure({ rules: minor.map(({ id }) => ({ id, enabled: false })) })";
const NARROW: u32 = 360;
/// Most bytes that a page takes on its way: its text, styles and scripts, compressed.
const PAGE_BYTES_MAX: u64 = 60 << 10;
/// Weighs the open page as it came, or without what it shows of files, and everything that it loaded but the document view.
const WEIGH: &str = "
    const page = document.documentElement.cloneNode(true);
    page.querySelectorAll('.shown').forEach(it => it.remove());
    const packed = new Blob([page.outerHTML]).stream().pipeThrough(new CompressionStream('gzip'));
    const loaded = performance.getEntriesByType('resource').filter(it => /\\.(css|js)$/.test(it.name) && !/assets.(view|anonymizer)-/.test(it.name));
    // Two workers have one script.
    const sizes = new Map(loaded.map(it => [it.name, it.encodedBodySize]));
    const files = [...sizes.values()].reduce((sum, size) => sum + size, 0);
    const [came] = performance.getEntriesByType('navigation');
    if (document.querySelector('.shown') === null) return [came.encodedBodySize, files];
    return new Response(packed).blob().then(it => [it.size, files])";
/// The visible text of the open page, without code, exact texts, files, and what the verifier quotes from a pack.
const PROSE: &str = "
    const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    const texts = [];
    while (walker.nextNode()) {
        const { parentElement: parent, data } = walker.currentNode;
        const isQuoted = parent.closest('code, pre, textarea, .clause, .shown, .view-pane, #result') !== null;
        if (!isQuoted && parent.checkVisibility()) texts.push(data);
    }
    return texts.join(' ')";

/// Title of the first page.
const START: &str = "Verifiable provenance for AI work samples";

/// The identifiers of the default policies and the wire format that are not also English words.
fn identifiers() -> BTreeSet<String> {
    let mut all = BTreeSet::from(["default-deny".to_owned()]);
    let starts = ["@id(\"", "@missing(\"", "id = \"", "code = \"", "name = \""];
    for file in ["access.cedar", "clearance.cedar", "takedown.toml"] {
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("policies").join(file);
        for line in fs::read_to_string(path).unwrap().lines() {
            let rest = starts.iter().find_map(|start| line.trim_start().strip_prefix(*start));
            all.extend(rest.and_then(|rest| rest.split('"').next()).map(str::to_owned));
        }
    }
    all.extend(Action::ALL.iter().map(|it| it.as_str().to_owned()));
    all.extend(takedown::State::ALL.iter().map(|it| it.as_str().to_owned()));
    all.extend(takedown::Need::ALL.iter().map(|it| it.as_str().to_owned()));
    all.extend(StatementKind::ALL.iter().map(|it| it.as_str().to_owned()));
    all.extend(Flag::ALL.iter().map(|it| it.as_str().to_owned()));
    let english = ["counter-notice", "own-work", "good-faith"];
    all.retain(|it| it.contains(|it: char| it == '-' || it.is_uppercase()));
    all.retain(|it| !english.contains(&it.as_str()));
    all
}

/// A browser at a service.
pub struct Site {
    pub browser: Browser,
    url: String,
    axe: String,
    /// What the browser complained of and nobody expected so far.
    complaints: RefCell<Vec<String>>,
}

impl Site {
    pub fn of(scene: &Scene) -> Self {
        Self::at(scene.url())
    }

    pub fn at(url: String) -> Self {
        Self::in_browser(Browser::start(), url)
    }

    pub fn in_browser(browser: Browser, url: String) -> Self {
        let axe = fs::read_to_string(AXE).expect("axe-core is missing; run tests/run once");
        Self { browser, url, axe, complaints: RefCell::default() }
    }

    pub fn go(&self, path: &str) {
        self.browser.open(&format!("{}{path}", self.url));
    }

    /// Presses something that leads to another page, and waits for its title.
    pub fn press(&self, selector: &str, title: &str) {
        self.browser.click(selector);
        self.shows(title);
    }

    /// Follows a link to an entry of the log, whose path the browser follows to the signed root.
    pub fn proves(&self, link: &str) {
        self.browser.click(link);
        self.browser.wait("return document.querySelector('.status')?.dataset.holds === 'yes'");
    }

    /// Waits until a page or question has this title, and a review page has its document view.
    pub fn shows(&self, title: &str) {
        let script = format!(
            "const shown = [...(document.querySelector('#action[open]') ?? document).querySelectorAll('h1')].filter(it => it.offsetParent !== null);\
             const isLoading = document.querySelector('main[aria-busy], #view[data-files]:not(:has([aria-busy=false]))') !== null;\
             return document.readyState === 'complete' && !isLoading && shown.length === 1 && shown[0].textContent === {}",
            json!(title)
        );
        self.browser.wait(&script);
    }

    /// Signs in with a key file on the way to a page.
    pub fn sign_in(&self, path: &str, key: &str) {
        self.go(path);
        self.shows("Sign in");
        self.browser.wait("return document.getElementById('sign-in').dataset.ready === 'yes'");
        self.browser.choose("#key-file", Path::new(key));
    }

    /// Signs out in another tab.
    pub fn sign_out_beside(&self) {
        self.browser.beside(|| {
            self.go("/holds");
            self.shows("Legal holds");
            self.press(".top form[action='/sign-out'] button", START);
        });
    }

    /// Ends the session behind the back of the page that is open.
    pub fn end_session(&self) {
        let ended = self.browser.run(
            "const current = '/api/v1/sessions/current';\
             const end = ({ csrf_token: token }) =>\
                 fetch(current, { method: 'DELETE', headers: { 'x-csrf-token': token } });\
             return fetch(current).then(it => it.json()).then(end).then(it => it.status)",
        );
        assert_eq!(ended, json!(204));
    }

    /// The service refused what a page asked for, with this status at this path. Whatever else it refuses is
    /// a fault.
    #[track_caller]
    pub fn refused(&self, status: u16, path: &str) {
        let told = format!("responded with a status of {status} ");
        let is_it = |complaint: &String| {
            let place =
                complaint.strip_prefix(&self.url).and_then(|it| it.split([' ', '#']).next());
            place == Some(path) && complaint.contains(&told)
        };
        let end = Instant::now() + TIMEOUT;
        loop {
            let mut complaints = self.complaints();
            if let Some(at) = complaints.iter().position(is_it) {
                complaints.remove(at);
                return;
            }
            assert!(Instant::now() < end, "no {status} at {path}, but {complaints:?}");
            drop(complaints);
            thread::sleep(Duration::from_millis(40));
        }
    }

    /// Goes to a page that the reader is kept from, and that says so.
    #[track_caller]
    pub fn keeps_out(&self, status: u16, path: &str) {
        self.go(path);
        self.shows(if status == 404 { "Page not found" } else { "You do not have access" });
        self.refused(status, path);
    }

    fn complaints(&self) -> RefMut<'_, Vec<String>> {
        let new = self.browser.log("browser").into_iter();
        let new = new.map(|entry| entry["message"].as_str().unwrap().to_owned());
        let mut complaints = self.complaints.borrow_mut();
        complaints.extend(new);
        complaints
    }

    /// Words that are on the page.
    pub fn words(&self) -> String {
        self.browser.text("return document.body.innerText")
    }

    pub fn path(&self) -> String {
        self.browser.text("return location.pathname + location.hash")
    }

    /// Nothing on the page keeps anybody out, in any colours; it fits a phone; the browser has nothing
    /// to complain of and asked nobody else; and it has the content that the guides show. Pictures are kept where
    /// somebody wants to look at them.
    #[track_caller]
    pub fn is_sound(&self, name: &str) {
        self.browser.show(NARROW, false);
        let wide = "return document.documentElement.scrollWidth";
        assert_eq!(self.browser.run(wide), json!(NARROW), "{name} is wider than a phone");
        self.is_open_to_all(name, "{ resultTypes: ['violations'] }");
        // Other colours are all that changes in the dark.
        self.browser.show(NARROW, true);
        self.is_open_to_all(name, "{ runOnly: ['color-contrast'], resultTypes: ['violations'] }");
        self.pictures(name);
        pictures::check(&self.browser, name);
        self.browser.show(1024, false);
        self.shows_no_identifiers(name);
        self.is_quiet(name);
    }

    /// Rule IDs, actions and other wire values appear only as code.
    #[track_caller]
    fn shows_no_identifiers(&self, name: &str) {
        let (prose, known) = (self.browser.text(PROSE), identifiers());
        let words = prose.split(|it: char| !it.is_alphanumeric() && it != '-');
        let shown: BTreeSet<&str> = words.filter(|word| known.contains(*word)).collect();
        assert!(shown.is_empty(), "{name} shows {shown:?} as prose: {prose}");
    }

    #[track_caller]
    fn is_open_to_all(&self, name: &str, options: &str) {
        if self.browser.run("return window.axe === undefined") == json!(true) {
            self.is_light(name);
            self.browser.load(&self.axe);
            self.browser.run(SKIP_MINOR_RULES);
        }
        let found = self.browser.run(&format!(
            "return axe.run({options}).then(it => it.violations.filter(it => ['serious', 'critical'].includes(it.impact))\
             .map(it => it.id + ': ' + it.nodes.map(node => node.html + ' ' + node.failureSummary).join(' | ')))",
        ));
        assert_eq!(found, json!([]), "{name}");
    }

    /// What it takes to open the page, which is weighed before much was done in it.
    #[track_caller]
    fn is_light(&self, name: &str) {
        let weighed = self.browser.run(WEIGH);
        let [page, files] = [0_usize, 1].map(|at| weighed[at].as_u64().unwrap());
        assert!(page > 0 && files > 0, "{name}: nothing was weighed");
        let weight = page + files;
        assert!(weight <= PAGE_BYTES_MAX, "{name}: {page} + {files} = {weight} bytes");
    }

    #[track_caller]
    pub fn is_quiet(&self, name: &str) {
        assert_eq!(std::mem::take(&mut *self.complaints()), Vec::<String>::new(), "{name}");
        // Pictures of the browser's own controls are in its requests, too.
        let own = [self.url.as_str(), "blob:", "data:image/svg+xml;base64,"];
        let is_own = |url: &String| own.iter().any(|start| url.starts_with(start));
        let elsewhere: BTreeSet<String> =
            self.browser.requests().into_iter().filter(|url| !is_own(url)).collect();
        assert_eq!(elsewhere, BTreeSet::new(), "{name}");
    }

    fn pictures(&self, name: &str) {
        let Some(folder) = std::env::var_os("ATTESTRY_PICTURES").map(PathBuf::from) else { return };
        for width in [360, 768, 1440] {
            for (scheme, dark) in [("light", false), ("dark", true)] {
                let picture = self.browser.picture(width, dark);
                fs::write(folder.join(format!("{name}-{width}-{scheme}.png")), picture).unwrap();
            }
        }
    }
}

impl Drop for Site {
    /// Nothing happened since the last page was judged that the journey did not mean to happen.
    fn drop(&mut self) {
        if !thread::panicking() {
            self.is_quiet("the end");
        }
    }
}
