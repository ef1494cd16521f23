//! The demo's entry page. `cli::demo` runs the demo once, and calls [`explore`].

use std::{cell::RefCell, fs, path::Path};

use serde_json::json;

use super::{AXE, Site};
use crate::cli::{browser::Browser, scene::Scene, support::attestry};

const TITLE: &str = "Explore Attestry";

/// Each role, a page of its own, and what it finds there.
const WORK: [(&str, &str, &str); 6] = [
    ("reviewer", "/review", "Fuel surcharge model"),
    ("legal", "/cases", "Trade secret"),
    ("admin", "/program", "Professional Work Benchmark"),
    ("consumer", "/removals", "1.1"),
    ("auditor", "/review?show=all", "Month-end close checklist"),
    ("contractor", "/submissions", "Warehouse slotting proposal"),
];

/// Status and body.
fn get(url: &str, header: Option<(&str, &str)>) -> (u16, Vec<u8>) {
    tokio::runtime::Runtime::new().unwrap().block_on(async {
        let request = reqwest::Client::builder().no_proxy().build().unwrap().get(url);
        let request = header.into_iter().fold(request, |it, (name, value)| it.header(name, value));
        let response = request.send().await.unwrap();
        (response.status().as_u16(), response.bytes().await.unwrap().to_vec())
    })
}

pub fn explore(url: &str, folder: &Path) {
    only_local_visitors_get_keys(url);
    the_sample_has_findings(url, folder);
    let axe = fs::read_to_string(AXE).unwrap();
    let site = Site {
        browser: Browser::start(),
        url: url.to_owned(),
        axe,
        complaints: RefCell::default(),
    };
    site.go("/demo");
    site.shows(TITLE);
    site.is_sound("demo");
    for (role, path, work) in WORK {
        site.browser.click(&format!("#enter-{role}"));
        site.browser.wait("return !['/demo', '/sign-in'].includes(location.pathname)");
        site.go(path);
        assert!(site.words().contains(work), "{role}: {}", site.words());
        site.press(".demo-banner a", TITLE);
    }
    the_contractor_can_sign(&site);
    site.press(".demo-banner a", TITLE);
    site.press(".languages button[value=de]", "Attestry ausprobieren");
    site.is_sound("demo-german");
}

fn the_contractor_can_sign(site: &Site) {
    let browser = &site.browser;
    site.go("/submissions");
    let path = browser.text(
        "return [...document.links].find(it => it.textContent.includes('Fuel surcharge')).pathname",
    );
    site.go(&format!("{path}/withdraw"));
    browser.click("#everything");
    browser.click("main form button");
    browser.wait("return document.getElementById('to-sign')?.dataset.ready === 'yes'");
    let words = site.words();
    assert!(
        words.contains("Version 2.0") && !words.contains("{#") && !words.contains("locale:"),
        "{words}"
    );
    site.is_sound("demo-signing");
    browser.click("#sign");
    browser.wait("return !document.getElementById('done').hidden");
    assert_eq!(browser.run("return document.getElementById('entries').children.length"), json!(1));
}

fn only_local_visitors_get_keys(url: &str) {
    for (name, value, status) in [
        ("host", "localhost:8080", 200),
        ("host", "[::1]:8080", 200),
        ("host", "localhost.example.org", 403),
        ("origin", "https://example.org", 403),
        ("sec-fetch-site", "cross-site", 403),
        ("sec-fetch-site", "same-site", 403),
        ("x-forwarded-for", "192.0.2.1", 403),
    ] {
        let (found, body) = get(&format!("{url}/demo"), Some((name, value)));
        let has_keys = String::from_utf8_lossy(&body).contains("#key=");
        assert_eq!((found, has_keys), (status, status == 200), "{name}: {value}");
    }
}

fn the_sample_has_findings(url: &str, folder: &Path) {
    assert_eq!(get(&format!("{url}/demo/sample/other.docx"), None).0, 404);
    let memo = folder.join("memo.docx");
    fs::write(&memo, get(&format!("{url}/demo/sample/haulage-memo.docx"), None).1).unwrap();
    let report = attestry(&["--json", "scrub", memo.to_str().unwrap()]).stdout;
    assert!(report.contains("iban") && report.contains("tracked"), "{report}");
}

#[test]
fn serve_has_no_entry_page_and_no_banner() {
    let scene = Scene::new();
    for path in ["/demo", "/demo/sample/request.txt"] {
        assert_eq!(get(&format!("{}{path}", scene.url()), None).0, 404);
    }
    let (status, home) = get(&scene.url(), None);
    assert_eq!((status, String::from_utf8_lossy(&home).contains("/demo")), (200, false));
}
