//! `verify.html` in a browser, opened from disk: what it finds in packs that are whole, changed or
//! hostile.

use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
};

use attestry::export::verifier;
use attestry_proof::cose::{SignedStatement, TransparentStatement};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::cli::{
    browser::Browser,
    export::{export, exported, files, pack},
    support::DONE,
};

pub type Files = BTreeMap<String, Vec<u8>>;

/// The page in a browser, on disk beside the packs that it is given.
pub struct Page {
    pub browser: Browser,
    directory: TempDir,
    given: usize,
}

/// What it says.
#[derive(Debug)]
pub struct Said {
    pub verdict: String,
    pub words: String,
    pub shown: String,
}

impl Page {
    pub fn open() -> Self {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("verify.html");
        fs::write(&path, verifier::page()).unwrap();
        let browser = Browser::start();
        let page = Self { browser, directory, given: 0 };
        page.load();
        page
    }

    fn load(&self) {
        self.browser.open(&self.address());
        self.browser.wait("return document.documentElement.dataset.ready === 'yes'");
    }

    fn address(&self) -> String {
        format!("file://{}", self.directory.path().join("verify.html").display())
    }

    pub fn trust(&self, file: &str) {
        let script = "return document.getElementById('trust-text').value";
        let before = self.browser.text(script);
        self.browser.choose("#trust-file", Path::new(file));
        self.browser.wait(&format!("{script} !== {}", json!(before)));
    }

    /// Trusts what is pasted.
    fn paste(&self, text: &str) {
        let script = format!(
            "const field = document.getElementById('trust-text'); field.value = {};\
             field.dispatchEvent(new Event('change')); return true",
            json!(text)
        );
        self.browser.run(&script);
    }

    /// Gives it these bytes; answers with what it says at the end.
    pub fn judge(&mut self, bytes: &[u8]) -> Said {
        self.given += 1;
        let name = format!("{}.zip", self.given);
        let path = self.directory.path().join(&name);
        fs::write(&path, bytes).unwrap();
        self.browser.choose("#pack-file", &path);
        self.said(&name)
    }

    /// Gives it a file of this name beside those that it has; answers with what it says then.
    fn given(&self, name: &str, bytes: &[u8]) -> Said {
        let path = self.directory.path().join(name);
        fs::write(&path, bytes).unwrap();
        self.browser.run("return delete document.getElementById('verdict').dataset.verdict");
        self.browser.choose("#pack-file", &path);
        self.said(name)
    }

    /// Drops these files on it together; answers with what it says about the first.
    pub fn judge_together(&mut self, files: &[&[u8]]) -> Said {
        self.given += 1;
        let name = |at: usize| format!("{}-{at}", self.given);
        let named = Vec::from_iter(
            files.iter().enumerate().map(|(at, bytes)| (name(at), hex::encode(bytes))),
        );
        self.browser.run(&format!(
            "const dataTransfer = new DataTransfer();
             for (const [name, hex] of {}) dataTransfer.items.add(new File([Uint8Array.from(hex.match(/../g), it => parseInt(it, 16))], name));
             return document.dispatchEvent(new DragEvent('drop', {{ dataTransfer }}))",
            json!(named)
        ));
        self.said(&name(0))
    }

    fn said(&self, name: &str) -> Said {
        let kind = "document.getElementById('verdict').dataset.verdict";
        self.browser.wait(&format!(
            "return document.getElementById('pack-name').textContent.split(', ').includes('{name}')\
             && document.getElementById('progress').hidden\
             && {kind} !== undefined && {kind} !== 'running'"
        ));
        let text = |id: &str| {
            self.browser.text(&format!("return document.getElementById('{id}').textContent"))
        };
        let verdict = self.browser.text(&format!("return {kind}"));
        Said { verdict, words: text("verdict"), shown: text("found") }
    }

    pub fn judge_files(&mut self, files: &Files) -> Said {
        let path = self.directory.path().join("given");
        pack(&path, files);
        self.judge(&fs::read(&path).unwrap())
    }

    /// Nothing but the page itself was asked for, and the browser has nothing to complain of.
    pub fn was_quiet(&self) {
        let address = self.address();
        let elsewhere: Vec<String> = self
            .browser
            .requests()
            .into_iter()
            .filter(|url| *url != address && !url.starts_with("data:"))
            .collect();
        assert!(elsewhere.is_empty(), "{elsewhere:?}");
        let loaded = "return performance.getEntriesByType('resource').map(it => it.name)";
        assert_eq!(self.browser.run(loaded), json!([]));
        assert_eq!(self.browser.log("browser"), Vec::<Value>::new());
    }

    /// Nothing is wider than a narrow screen.
    fn fits_a_phone(&self) {
        self.browser.show(360, false);
        let wide = "return document.documentElement.scrollWidth";
        assert_eq!(self.browser.run(wide), json!(360));
    }

    /// Keeps pictures of it where somebody wants to look at them.
    pub fn pictures(&self, name: &str) {
        let Some(folder) = std::env::var_os("ATTESTRY_PICTURES").map(PathBuf::from) else { return };
        for width in [360, 768, 1440] {
            for (scheme, dark) in [("light", false), ("dark", true)] {
                let picture = self.browser.picture(width, dark);
                fs::write(folder.join(format!("{name}-{width}-{scheme}.png")), picture).unwrap();
            }
        }
    }
}

impl Said {
    #[track_caller]
    pub fn verified(self) -> Self {
        assert_eq!(self.verdict, "verified", "{self:?}");
        self
    }

    #[track_caller]
    pub fn refused(&self, why: &str) {
        assert_eq!(self.verdict, "failed", "{why}: {self:?}");
        assert!(self.words.contains(why), "{why}: {self:?}");
    }

    /// Nothing is wrong, but this has to be there, too.
    #[track_caller]
    fn lacks(&self, what: &str) {
        assert_eq!(self.verdict, "unconfirmed", "{what}: {self:?}");
        assert!(self.words.starts_with("Incomplete") && self.words.contains(what), "{self:?}");
    }

    #[track_caller]
    pub fn shows(&self, words: &str) {
        assert!(self.shown.contains(words), "{words}: {self:?}");
    }
}

/// The page's verdict on a file that need not verify.
pub fn verdict_on(file: &str, trust: &str) -> Said {
    let mut page = Page::open();
    page.trust(trust);
    page.judge(&fs::read(file).unwrap())
}

/// The page's verdict on a pack, under a trust file.
pub fn judged(pack: &str, trust: &str) -> Said {
    let mut page = Page::open();
    page.trust(trust);
    let said = page.judge(&fs::read(pack).unwrap()).verified();
    page.pictures("erased");
    page.was_quiet();
    said
}

#[test]
fn packs_are_verified_from_disk_without_a_network() {
    let (scene, id) = exported();
    let trust = scene.at("trust.policy");
    let whole = fs::read(scene.path("whole.zip")).unwrap();
    let inside = files(&scene.at("whole.zip"));
    assert_eq!(inside["verify.html"], verifier::page().as_bytes());
    let of = |path: &str| serde_json::from_slice::<Value>(&inside[path]).unwrap();
    let mut page = Page::open();

    let said = page.judge(&whole);
    assert_eq!(said.verdict, "unconfirmed", "{said:?}");
    page.trust(&trust);
    page.said("1.zip").verified();
    let said = page.judge(&whole).verified();
    said.shows("The files are in the pack and match the manifest.");
    said.shows("No payload was withheld or erased.");
    said.shows("Clearance decisions were not replayed");
    assert!(said.words.starts_with("Verified: completeness was not checked"), "{said:?}");
    for words in ["task request: ", "Exported fora legal officer", "exported an audit pack for"] {
        said.shows(words);
    }
    assert!(!said.shown.contains("none-known") && !said.shown.contains("Ground"), "{said:?}");
    let drawn = "return document.querySelectorAll('#found svg.custody .mark').length";
    let events = of("custody.json")["events"].as_array().unwrap().len();
    assert_eq!(page.browser.run(drawn), json!(events));
    page.browser.run("document.querySelectorAll('#found details').forEach(it => it.open = true)");
    let statements = inside.keys().filter(|path| path.starts_with("statements/")).count();
    let paths =
        format!("return document.querySelectorAll('#found svg.path').length === {statements}");
    page.browser.wait(&paths);
    let root = of("pack.json")["root"].as_str().unwrap().to_owned();
    let tops = "return [...document.querySelectorAll('#found svg.path .root title')]\
                .map(it => it.textContent).filter((it, at, all) => all.indexOf(it) === at)";
    assert_eq!(page.browser.run(tops), json!([root]));
    page.browser.run(
        "delete document.getElementById('verdict').dataset.verdict;\
         const dropped = new DataTransfer();\
         dropped.items.add(document.getElementById('trust-file').files[0]);\
         dropped.items.add(document.getElementById('pack-file').files[0]);\
         document.dispatchEvent(new DragEvent('drop', { dataTransfer: dropped }));",
    );
    page.said("2.zip").verified();
    page.fits_a_phone();
    page.pictures("whole");

    page.judge(&fs::read(scene.path("old.zip")).unwrap())
        .verified()
        .shows("The files themselves are not in the pack.");
    let redacted = export(&scene, &id, "public.zip", &["--redact-for", "public"]);
    let redacted = page.judge(&fs::read(redacted).unwrap()).verified();
    redacted.shows("withheld because the pack was exported for the public");
    page.pictures("redacted");
    let combined = scene.at("person.zip");
    let export = ["export", "--person", "cara@example.org", "--natives", "--out", &combined];
    scene.run("lena", &export).exits(DONE);
    let said = page.judge(&fs::read(&combined).unwrap()).verified();
    said.shows(&id);
    said.shows("Which submissions belong in this pack");
    page.fits_a_phone();
    page.pictures("combined");
    let mut changed = files(&combined);
    let member = format!("submissions/{id}.zip");
    changed.insert(member.clone(), whole.clone());
    page.judge_files(&changed).refused(&format!("{member} does not match the index"));
    let key = fs::read_to_string(&trust).unwrap();
    let key = key.split_whitespace().nth(1).unwrap();
    page.paste(key);
    page.judge(&whole).verified();
    page.paste("log nonsense");
    page.judge(&whole).refused("trust file or key is not valid");
    page.was_quiet();
}

#[test]
fn a_file_is_held_against_its_opening() {
    let (scene, _) = exported();
    let inside = files(&scene.at("whole.zip"));
    let is_list = |bytes: &[u8]| {
        let said: Value = serde_json::from_slice(bytes).unwrap();
        said["type"] == "manifest" && said["body"]["role"] == "request"
    };
    let mut payloads = inside.iter().filter(|(path, _)| path.starts_with("payloads/"));
    let (payload, words) = payloads.find(|(_, bytes)| is_list(bytes)).unwrap();
    let commits = |bytes: &[u8]| {
        let (stated, _) = SignedStatement::parse(bytes).unwrap();
        *payload == format!("payloads/{}.json", stated.payload_digest())
    };
    let mut statements = inside.iter().filter(|(path, _)| path.starts_with("statements/"));
    let (_, statement) = statements.find(|(_, bytes)| commits(bytes)).unwrap();
    let file = &inside["files/request/request/mail.txt"];

    let page = Page::open();
    page.trust(&scene.at("trust.policy"));
    page.given("mail.txt", file).lacks("the opening (the list of files)");
    page.given("request.json", &inside["openings/request.json"]).lacks("…-manifest.cose");
    page.given("list.cose", statement).lacks(payload);
    let said = page.given("words.json", words).verified();
    assert!(said.words.contains("mail.txt is, byte for byte, what entry"), "{said:?}");
    said.shows("request/request/mail.txt");
    page.fits_a_phone();
    page.pictures("opening");

    let mut changed = file.clone();
    changed[0] ^= 1;
    page.given("mail.txt", &changed).refused("lists this name with different contents");
    page.given("copy.txt", file).verified();
    // Another opening begins anew.
    page.given("deliverable.json", &inside["openings/deliverable.json"]).lacks("the file itself");
    page.given("mail.txt", file).refused("the opening lists no file with these contents");
    page.browser.run(
        "delete document.getElementById('verdict').dataset.verdict;\
         const dropped = new DataTransfer();\
         for (const name of ['one.txt', 'two.txt']) dropped.items.add(new File([name], name));\
         document.dispatchEvent(new DragEvent('drop', { dataTransfer: dropped }));",
    );
    page.said("two.txt").refused("one.txt and two.txt cannot be verified together");

    // As in releases, a receipt and the checkpoint beside it are a proof.
    page.load();
    page.trust(&scene.at("trust.policy"));
    let mut bare = TransparentStatement::parse(statement).unwrap();
    bare.log_proof = None;
    page.given("bare.cose", &bare.encode().unwrap()).lacks("the checkpoint file");
    page.given("first", &inside["first.checkpoint"])
        .refused("but the statement's receipt is for size");
    page.given("newest", &inside["checkpoint"]).verified();
    page.was_quiet();
}

#[test]
fn what_people_write_stays_text() {
    let scene = crate::cli::review::reviewed_program();
    scene.join("pilot", "legal", "lena");
    let file = "\"><img src=x onerror=\"document.title='owned'\">.txt";
    fs::write(scene.path("request").join(file), "Harmless.").unwrap();
    let id = scene.submission_of("cara");
    let matter = "<script>document.title='owned'</script>";
    let hold = ["hold", "place", "--program", "pilot", "--submission", &id, "--yes"];
    let because = ["--matter", matter, "--authority", "<svg onload=alert(1)>"];
    scene.run("lena", &[&hold[..], &because].concat()).exits(DONE);
    let made = export(&scene, &id, "hostile.zip", &["--natives"]);
    let mut page = Page::open();
    page.trust(&scene.trust());
    let title = page.browser.text("return document.title");
    let nothing_ran = |page: &Page| {
        assert_eq!(page.browser.text("return document.title"), title);
        let made = "return document.querySelectorAll('#result img, #result script').length";
        assert_eq!(page.browser.run(made), json!(0));
    };
    let said = page.judge(&fs::read(&made).unwrap()).verified();
    said.shows(file);
    said.shows(matter);
    nothing_ran(&page);
    let mut more = files(&made);
    more.insert(file.into(), b"more".to_vec());
    page.judge_files(&more).refused(&format!("{file} is not in the index"));
    nothing_ran(&page);
    page.was_quiet();
}

#[test]
fn the_published_digest_is_that_of_the_page() {
    const ROW: &str = "| `verify.html` of this version | `";
    let digest = attestry_proof::hash::Hash::of(verifier::page().as_bytes());
    attestry_testing::generated::require_current_with("docs/reference/verifier.md", |manual| {
        let (before, rest) = manual.split_once(ROW).expect("verifier.md has a row for the digest");
        format!("{before}{ROW}{digest}{}", &rest[rest.find('`').unwrap()..])
    });
}
