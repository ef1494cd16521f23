//! Style sheets, scripts and pictures, built in. Their names hold a digest of what they are, so that
//! browsers keep them for good.

use std::sync::{LazyLock, OnceLock};

use attestry_api::problem::Problem;
use attestry_export::verifier;
use attestry_http::App;
use attestry_proof::{hash::Hash, payload::codes::ListedOccupation};
use axum::{
    body::Bytes,
    extract::{Path, State},
    http::{HeaderMap, HeaderValue, header},
    response::{IntoResponse as _, Response},
};
use flate2::Compression;

use super::{intake::submit::module, packed, view, words::Language};

/// Letters of a digest in a name.
const DIGEST_LETTERS: usize = 12;

const STYLE: &str = "text/css; charset=utf-8";

/// What the browser keeps for a member.
const MEMBER: &str = include_str!("assets/member.js");

/// What shows a form one question at a time.
const QUESTIONS: &str = include_str!("assets/questions.js");

/// What signs statements and checks receipts.
fn signing() -> String {
    let parts = [
        MEMBER,
        include_str!("assets/statement.js"),
        include_str!("assets/clause.js"),
        include_str!("assets/sign.js"),
    ];
    verifier::statement_library() + &parts.concat()
}

/// The modules of the submit page, and those of the document view, which load on demand. The first has what signs and uploads.
fn submit_modules(kind: &'static str) -> Vec<Asset> {
    let parts = [
        QUESTIONS,
        include_str!("intake/submit/send.js"),
        include_str!("intake/submit/service.js"),
    ];
    let library = signing() + &parts.concat();
    let [english, german] = [Language::English, Language::German].map(view::messages);
    let sources = [
        ("service.js", library.as_str()),
        ("dom.js", include_str!("intake/submit/dom.js")),
        ("draft.js", include_str!("intake/submit/draft.js")),
        ("hash.js", include_str!("intake/submit/hash.js")),
        ("choose.js", include_str!("intake/submit/choose.js")),
        ("answers.js", include_str!("intake/submit/answers.js")),
        ("findings.js", include_str!("intake/submit/findings.js")),
        ("removals.js", include_str!("intake/submit/removals.js")),
        ("state.js", include_str!("intake/submit/state.js")),
        ("report.js", include_str!("intake/submit/report.js")),
        ("view-names.js", include_str!("intake/submit/names.js")),
        ("view-exclusions.js", include_str!("intake/submit/exclusions.js")),
        ("view-en.js", &english),
        ("view-de.js", &german),
        ("view-style.css", include_str!("view/style.css")),
        ("view-ui.js", include_str!("view/ui.js")),
        ("view-model.js", include_str!("view/model.js")),
        ("view-items.js", include_str!("view/items.js")),
        ("view-pixels.js", include_str!("view/pixels.js")),
        ("view-selection.js", include_str!("view/selection.js")),
        ("view-pane.js", include_str!("view/pane.js")),
        ("view-viewer.js", include_str!("view/viewer.js")),
        ("view-stored.js", include_str!("view/stored.js")),
        ("view-review.js", include_str!("clearance/review/review.js")),
        ("view-engine.js", include_str!("intake/submit/engine.js")),
        ("view-plan.js", include_str!("intake/submit/plan.js")),
        ("view-prepare.js", include_str!("intake/submit/prepare.js")),
        ("view-reader.js", include_str!("intake/submit/reader.js")),
        ("view-decisions.js", include_str!("intake/submit/decisions.js")),
        ("view-boxes.js", include_str!("intake/submit/boxes.js")),
        ("view-panel.js", include_str!("intake/submit/panel.js")),
        ("view-task.js", include_str!("intake/submit/task.js")),
        ("view-editor.js", include_str!("intake/submit/editor.js")),
        ("anonymize.js", include_str!("intake/submit/anonymize.js")),
        ("check.js", include_str!("intake/submit/check.js")),
        ("submit.js", include_str!("intake/submit/page.js")),
    ];
    linked(kind, &sources)
}

/// The titles of the occupations that contractors choose from.
fn occupations() -> String {
    let titles: Vec<&str> = ListedOccupation::offered().map(|it| it.title).collect();
    format!("export default {};", serde_json::json!(titles))
}

/// What sorts out the chosen files, with the names of desktop litter.
fn selecting() -> String {
    let litter = serde_json::json!(attestry_platform::litter::NAMES);
    format!("const LITTER = {litter};\n{}", include_str!("intake/submit/select.js"))
}

/// What lists files beside a page, which stays awake meanwhile.
fn listing() -> String {
    verifier::list_library() + include_str!("intake/submit/listing.js")
}

/// A file that pages refer to.
struct Asset {
    /// As templates call it.
    name: &'static str,
    /// As browsers call it.
    path: String,
    kind: &'static str,
    plain: Bytes,
    gzip: Bytes,
    brotli: OnceLock<Bytes>,
}

static ASSETS: LazyLock<Vec<Asset>> = LazyLock::new(|| {
    let script = "text/javascript; charset=utf-8";
    let style = STYLE;
    let style_of = |parts: &[&str]| parts.concat();
    let mut assets = vec![
        Asset::new("mark.svg", "image/svg+xml", include_str!("assets/mark.svg").into()),
        Asset::new(
            "site.css",
            style,
            style_of(&[
                include_str!("assets/tokens.css"),
                include_str!("assets/base.css"),
                include_str!("assets/parts.css"),
                include_str!("assets/print.css"),
            ]),
        ),
        Asset::new("workspace.css", style, include_str!("assets/workspace.css").into()),
        Asset::new("proof.css", style, include_str!("assets/proof.css").into()),
        Asset::new("demo.css", style, include_str!("assets/demo.css").into()),
        Asset::new("releases.css", style, include_str!("releases/releases.css").into()),
        Asset::new("office.css", style, include_str!("assets/office.css").into()),
        Asset::new("admin.css", style, include_str!("assets/admin.css").into()),
        #[cfg(debug_assertions)]
        Asset::new("guide.css", style, include_str!("assets/guide.css").into()),
        Asset::new(
            "site.js",
            script,
            concat!(
                include_str!("assets/times.js"),
                include_str!("assets/site.js"),
                include_str!("assets/typed.js"),
                include_str!("assets/begun.js"),
            )
            .into(),
        ),
        Asset::new(
            "withdrawals.js",
            script,
            concat!(include_str!("assets/times.js"), include_str!("assets/withdrawals.js")).into(),
        ),
        Asset::new("notice.js", script, QUESTIONS.to_owned() + include_str!("assets/notice.js")),
        Asset::new("verify.js", script, verifier::code() + include_str!("assets/verify.js")),
        Asset::new("verify-en.js", script, verifier::tables_in("en")),
        Asset::new("verify-de.js", script, verifier::tables_in("de")),
        Asset::new("entry.js", script, verifier::library() + include_str!("assets/entry.js")),
        Asset::new("sign.js", script, signing()),
        Asset::new("progress.js", script, include_str!("assets/progress.js").into()),
        Asset::new("matter.js", script, include_str!("assets/matter.js").into()),
        Asset::new("drafts.js", script, MEMBER.to_owned() + include_str!("assets/drafts.js")),
        Asset::new("lists.js", script, include_str!("releases/lists.js").into()),
        Asset::new("submit.css", style, include_str!("intake/submit/submit.css").into()),
        Asset::new("occupations.js", script, occupations()),
        Asset::new("select.js", script, selecting()),
        Asset::new("ignore.js", script, include_str!("intake/submit/ignore.js").into()),
        Asset::new("listing.js", script, listing()),
    ];
    assets.extend(key_modules(script));
    assets.extend(submit_modules(script));
    assets
});

/// The modules that set up and unlock keys.
fn key_modules(kind: &'static str) -> Vec<Asset> {
    let library = [
        verifier::key_library().as_str(),
        include_str!("assets/der.js"),
        include_str!("assets/protected.js"),
        include_str!("assets/passphrase.js"),
        MEMBER,
        include_str!("assets/key.js"),
    ]
    .concat();
    let sources = [
        ("key.js", library.as_str()),
        ("elements.js", include_str!("assets/elements.js")),
        ("passkey.js", include_str!("assets/passkey.js")),
        ("setup.js", include_str!("assets/setup.js")),
        ("unlock.js", include_str!("assets/unlock.js")),
        ("sign-in.js", include_str!("assets/sign-in.js")),
        ("enroll.js", include_str!("assets/enroll.js")),
        ("first-run.js", include_str!("assets/first-run.js")),
        ("programs.js", include_str!("assets/programs.js")),
        ("account.js", include_str!("assets/account.js")),
        ("approvals.js", include_str!("assets/approvals.js")),
    ];
    linked(kind, &sources)
}

/// Modules by name. Each imports earlier ones as `./NAME`, which becomes their hashed path.
fn linked(kind: &'static str, sources: &[(&'static str, &str)]) -> Vec<Asset> {
    let mut modules: Vec<Asset> = Vec::new();
    for &(name, source) in sources {
        let linked =
            modules.iter().fold(source.replace("\"../../view/", "\"./"), |text, module| {
                let file = module.name.trim_start_matches("view-");
                text.replace(&format!("\"./{file}\""), &format!("\"{}\"", module.path))
            });
        modules.push(Asset::new(name, if name.ends_with(".css") { STYLE } else { kind }, linked));
    }
    modules
}

impl Asset {
    fn new(name: &'static str, kind: &'static str, text: String) -> Self {
        let text = if name.ends_with(".svg") { text } else { for_browsers(&text) };
        let digest = Hash::of(text.as_bytes()).to_hex();
        let (stem, end) = name.split_once('.').unwrap_or((name, ""));
        let path = format!("/assets/{stem}-{}.{end}", &digest[..DIGEST_LETTERS]);
        let gzip = packed::gzip(&text, Compression::best()).into();
        Self { name, path, kind, plain: text.into(), gzip, brotli: OnceLock::new() }
    }

    fn brotli(&self) -> &Bytes {
        self.brotli.get_or_init(|| packed::brotli(&self.plain).into())
    }
}

/// A script or style sheet without what only its readers need: comments on lines of their own, indentation and most line breaks.
/// No text in a script goes over several lines, which a test looks after.
fn for_browsers(script: &str) -> String {
    let lines = script.lines().map(str::trim_start);
    let mut is_in_block = false;
    let lines = lines.filter(|line| {
        let is_block = is_in_block || line.starts_with("/*");
        is_in_block = is_block && !line.contains("*/");
        let is_comment = line.starts_with("//") || is_in_block || is_block && line.ends_with("*/");
        !line.is_empty() && !is_comment
    });
    let continues = |line: &str| line.ends_with(['{', ';', ',']) && !line.contains("//");
    lines.fold(String::new(), |mut all, line| {
        // A block needs no semicolon at its end.
        if line.starts_with('}') && all.ends_with(';') {
            all.pop();
        }
        all + &tightened(line) + if continues(line) { "" } else { "\n" }
    })
}

/// A line without the spaces beside punctuation. Strings stay, and so does everything from a template, a comment or a
/// regular expression on.
fn tightened(line: &str) -> String {
    const PUNCTUATION: &str = "=,{}();:?&|<>!*[]";
    let (mut tight, mut quote, mut is_escaped) = (String::new(), None, false);
    for (at, c) in line.char_indices() {
        let is_mark = |c: char| PUNCTUATION.contains(c);
        match (quote, c) {
            (Some(open), _) => quote = quote.filter(|_| c != open || is_escaped),
            (None, '"' | '\'') => quote = Some(c),
            (None, '`' | '/') => return tight + &line[at..],
            (None, ' ') if tight.ends_with(is_mark) || line[at + 1..].starts_with(is_mark) => {
                continue;
            }
            _ => {}
        }
        is_escaped = c == '\\' && !is_escaped;
        tight.push(c);
    }
    tight
}

/// Where browsers find an asset; nowhere for a name that is none, which a test rules out.
pub(super) fn path(name: &str) -> &'static str {
    ASSETS.iter().find(|asset| asset.name == name).map_or("", |asset| &asset.path)
}

/// `GET /assets/{name}`.
pub(super) async fn serve(
    State(app): App,
    Path(name): Path<String>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let asked = |asset: &&Asset| asset.path.strip_prefix("/assets/") == Some(&name);
    let Some(asset) = ASSETS.iter().find(asked) else {
        let file = module::serve(&app, &name, &headers);
        return file
            .ok_or_else(|| Problem::not_found("no such file; the pages name those there are"));
    };
    let coding = ["br", "gzip"].into_iter().find(|it| packed::is_accepted(&headers, it));
    let body = match coding {
        Some("br") => asset.brotli(),
        Some(_) => &asset.gzip,
        None => &asset.plain,
    };
    let mut response = body.clone().into_response();
    let mut set =
        |name, value| response.headers_mut().insert(name, HeaderValue::from_static(value));
    set(header::CONTENT_TYPE, asset.kind);
    set(header::CACHE_CONTROL, "public, max-age=31536000, immutable");
    set(header::VARY, "accept-encoding");
    if let Some(coding) = coding {
        set(header::CONTENT_ENCODING, coding);
    }
    Ok(response)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn templates_name_files_that_there_are() {
        let root = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("templates");
        let mut named = 0;
        for entry in walkdir::WalkDir::new(root).into_iter().map(Result::unwrap) {
            if entry.file_type().is_file() {
                let text = std::fs::read_to_string(entry.path()).unwrap();
                for rest in text.split("f.asset(\"").skip(1) {
                    let name = rest.split('"').next().unwrap();
                    assert_ne!(path(name), "", "{}: {name}", entry.path().display());
                    named += 1;
                }
            }
        }
        assert!(named >= 4, "{named}");
    }

    #[test]
    fn scripts_keep_every_line_that_does_something() {
        let script = "// Why.\n/**\n * What.\n */\nif (a) {\n  /** @type {T} */\n  // How.\n  b(`//`); // Here.\n}\n\n";
        assert_eq!(for_browsers(script), "if(a){b(`//`); // Here.\n}\n");
        assert_eq!(
            tightened(r#"f(a, "b, \" = c", x + +y, / = /)"#),
            r#"f(a,"b, \" = c",x + +y,/ = /)"#
        );
        for asset in ASSETS.iter().filter(|asset| asset.name.ends_with(".js")) {
            let text = std::str::from_utf8(&asset.plain).unwrap();
            let is_open = |line: &&str| line.matches('`').count() % 2 == 1;
            assert_eq!(text.lines().find(is_open), None, "{}", asset.name);
        }
    }

    #[test]
    fn what_a_page_loads_is_small() {
        for asset in ASSETS.iter() {
            let (size, mut read) = (asset.brotli().len(), Vec::new());
            assert!(size < 40 << 10, "{}: {size}", asset.name);
            brotli::BrotliDecompress(&mut &asset.brotli()[..], &mut read).unwrap();
            assert_eq!(read, asset.plain, "{}", asset.name);
        }
    }
}
