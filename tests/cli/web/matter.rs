//! A legal officer's whole job: from a public notice to a verified certificate of erasure.

use std::{fs, process::Command};

use serde_json::json;

use super::{
    Site,
    office::{change_to, sign},
};
use crate::cli::{
    scene::Scene,
    support::{DONE, attestry},
    takedown::{office, reaches, until},
};

pub(super) const COMPANY: &str = "Quillfeather";
pub(super) const GROUND: &str = "Personal data: erasure under the GDPR";
/// Writes a workbook with one cell.
const WORKBOOK: &str = r#"
import sys, zipfile
path, text = sys.argv[1:]
base = 'http://schemas.openxmlformats.org'
main, office = f'{base}/spreadsheetml/2006/main', f'{base}/officeDocument/2006/relationships'
media = 'application/vnd.openxmlformats-officedocument.spreadsheetml'
def related(kind, target):
    return (f'<Relationships xmlns="{base}/package/2006/relationships">'
            f'<Relationship Id="rId1" Type="{office}/{kind}" Target="{target}"/></Relationships>')
with zipfile.ZipFile(path, 'w') as book:
    book.writestr('[Content_Types].xml', f'<Types xmlns="{base}/package/2006/content-types">'
        '<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>'
        f'<Override PartName="/xl/workbook.xml" ContentType="{media}.sheet.main+xml"/>'
        f'<Override PartName="/xl/worksheets/sheet1.xml" ContentType="{media}.worksheet+xml"/></Types>')
    book.writestr('_rels/.rels', related('officeDocument', 'xl/workbook.xml'))
    book.writestr('xl/_rels/workbook.xml.rels', related('worksheet', 'worksheets/sheet1.xml'))
    book.writestr('xl/workbook.xml', f'<workbook xmlns="{main}" xmlns:r="{office}">'
        '<sheets><sheet name="Costs" sheetId="1" r:id="rId1"/></sheets></workbook>')
    book.writestr('xl/worksheets/sheet1.xml', f'<worksheet xmlns="{main}"><sheetData><row r="1">'
        f'<c r="A1" t="inlineStr"><is><t>{text}</t></is></c></row></sheetData></worksheet>')
"#;

/// A submission that names the company only in a cell.
fn submission(scene: &Scene) -> String {
    let (path, cell) = (scene.at("work/costs.xlsx"), format!("costs of {COMPANY} by quarter"));
    let made = Command::new("python3").args(["-c", WORKBOOK, &path, &cell]).status();
    assert!(made.unwrap().success());
    scene.submission_of("cara")
}

/// Files a notice, and returns the case link and the case ID once it is acknowledged.
pub(super) fn notice(site: &Site) -> (String, String) {
    let browser = &site.browser;
    site.go("/notices/new/gdpr-erasure");
    let answers = json!({
        "claimant": "Ann Example",
        "relation": "It names my company.",
        "material": format!("Costs of {COMPANY}."),
        "erasure-ground": "d",
        "contact-email": "ann@example.org",
    });
    browser.run(&format!(
        "const check = document.querySelector('button[value=check]');\
         for (const [name, text] of Object.entries({answers})) check.form.elements[name].value = text;\
         check.click()"
    ));
    site.shows("Check your answers");
    site.press("button[value=send]", "Your notice has been received");
    let link = browser.text("return document.getElementById('link').href");
    until("an acknowledgment", || {
        browser.open(&link);
        site.shows("Your case");
        site.words().contains("Acknowledged").then_some(())
    });
    (link, browser.text("return document.querySelector('.caption code').textContent"))
}

/// Searches on the page of the case, and selects the submission.
pub(super) fn find(site: &Site, case: &str, id: &str) {
    until("a result", || {
        site.go(&format!("/cases/{case}"));
        site.shows(GROUND);
        site.browser.write("#words", COMPANY);
        site.browser.click("form[data-asks] > button");
        site.browser.wait("return document.getElementById('found') !== null");
        site.words().contains(id).then_some(())
    });
    site.browser.click(&format!("#take-{id}"));
}

/// Sends a form as a press of one of its buttons would, and verifies the pack that comes of it.
fn export(site: &Site, scene: &Scene, button: &str) {
    let saved = site.browser.run(&format!(
        "const button = document.querySelector('{button}');\
         const body = new URLSearchParams(new FormData(button.form, button));\
         return fetch(button.form.getAttribute('action'), {{ method: 'POST', body }})\
         .then(it => it.arrayBuffer()).then(it => [...new Uint8Array(it)])"
    ));
    let pack = scene.at("pack.zip");
    fs::write(&pack, serde_json::from_value::<Vec<u8>>(saved).unwrap()).unwrap();
    attestry(&["verify", &pack, "--trust", &scene.trust()]).exits(DONE);
}

/// Holds what was found, and returns to the case with the same selection.
fn hold(site: &Site, id: &str) {
    site.press("button[value=hold]", "Place a legal hold");
    assert_eq!(site.browser.text("return document.getElementById('submissions').value"), id);
    site.browser.write("#matter", "Example v. Us");
    site.browser.write("#authority", "The notice.");
    site.browser.click("main form button");
    sign(site, GROUND);
    assert!(site.words().contains("Example v. Us"), "{}", site.words());
}

/// The hold blocks the erasure until it is released.
fn release_hold(site: &Site) {
    let blocked = "Blocked until this legal hold is released: Example v. Us";
    assert!(site.words().contains(blocked), "{}", site.words());
    site.is_sound("office-matter-blocked");
    site.press("#holds a", "Legal hold");
    site.browser.write("#reason", "The claimant wants it erased.");
    site.browser.click("button[value=release]");
    sign(site, "Legal hold");
}

#[test]
fn a_notice_leads_to_a_verified_certificate_in_three_confirmations() {
    let scene = office();
    let id = submission(&scene);
    let site = Site::of(&scene);
    let browser = &site.browser;
    let (link, case) = notice(&site);
    let page = format!("/cases/{case}");
    site.sign_in("/cases", &scene.key("lena"));
    site.shows("Cases");
    site.press(&format!("tbody a[href='{page}']"), GROUND);

    find(&site, &case, &id);
    browser.click("#export-selection summary");
    browser.click("#selection-public");
    site.is_sound("office-matter");
    export(&site, &scene, "button[value=export]");
    hold(&site, &id);
    site.press("button[value=upheld]", "Uphold");
    let earlier = "Start triage, Quarantine content, Start review";
    assert!(site.words().contains(earlier), "{}", site.words());
    browser.click("#why-erasure-due");
    browser.write("#text", "The workbook names the claimant.");
    site.press("main form[method=post] button", "Review and sign");
    assert_eq!(browser.run("return document.querySelectorAll('.statement').length"), json!(4));
    assert!(site.words().contains("The workbook names the claimant."), "{}", site.words());
    site.is_sound("office-sign-steps");
    sign(&site, GROUND);
    reaches(&scene, &case, "upheld");
    assert!(site.words().contains("A second legal officer must approve"), "{}", site.words());

    change_to(&site, &scene, "leo", &page);
    site.shows(GROUND);
    browser.click("form[action$='/approval'] button");
    sign(&site, GROUND);

    change_to(&site, &scene, "lena", &page);
    site.shows(GROUND);
    browser.click("#other-packs > summary");
    browser.click("#for-legal");
    export(&site, &scene, "#export button");
    release_hold(&site);
    site.go(&page);
    site.shows(GROUND);
    site.press("main a[href$='/steps/remediating']", "Erase content");
    browser.click("main form button");
    sign(&site, GROUND);
    reaches(&scene, &case, "closed");

    browser.open(&link);
    site.shows("Your case");
    let saved = browser.run(
        "return fetch(document.querySelector('a[href$=\"/erasure.pdf\"]').href)\
         .then(it => it.arrayBuffer()).then(it => [...new Uint8Array(it)])",
    );
    let certificate = scene.at("certificate.pdf");
    fs::write(&certificate, serde_json::from_value::<Vec<u8>>(saved).unwrap()).unwrap();
    attestry(&["verify", &certificate, "--trust", &scene.trust(), "--all"]).exits(DONE);
    let said = crate::cli::page::judged(&certificate, &scene.trust());
    said.shows("The whole submission");
    assert!(said.words.contains("not the pages"), "{said:?}");
}
