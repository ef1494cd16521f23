//! E-mails and archives, and files that cannot be anonymized.

use attestry_scrub::{DenyList, Effect};
use base64::Engine as _;
use mail_parser::{MessageParser, MimeHeaders as _};

use super::{anonymize, stand_in, text};
use crate::support::{anonymized, scanner, zipped};

#[test]
fn an_e_mail_is_anonymized_in_headers_bodies_and_attachments() {
    let attachment =
        base64::engine::general_purpose::STANDARD.encode(zipped(&[("a.txt", b"For Mueller.")]));
    let message = format!(
        "Received: from host.nordwind.de\r\nFrom: =?utf-8?Q?J=C3=BCrgen_M=C3=BCller?= <juergen.mueller@nordwind.de>\r\n\
         To: Fink, Eva <eva.fink@gmail.com>\r\nBcc: boss@nordwind.de\r\nSubject: =?utf-8?Q?M=C3=BCller:_eine_Frage?=\r\n\
         Date: Tue, 5 May 2026 10:00:00 +0200\r\nMIME-Version: 1.0\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n\
         --b\r\nContent-Type: text/plain; charset=iso-8859-1\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n\
         Dear Eva Fink, this is from Mr J=FCrgen M=FCl=\r\nler.\r\n\
         --b\r\nContent-Type: application/zip\r\nContent-Disposition: attachment; filename=\"Mueller.zip\"\r\n\
         Content-Transfer-Encoding: base64\r\n\r\n{attachment}\r\n--b--\r\n"
    );
    let (plan, copied) = anonymize(&scanner(), "a.eml", message.as_bytes());
    let name = stand_in(&plan, "Jürgen Müller");
    let surname = name.rsplit(' ').next().expect("a surname");
    let copy = MessageParser::default().parse(text(&copied)).expect("a message");
    assert_eq!(copy.from().and_then(|it| it.first()?.name()), Some(name));
    assert_eq!(copy.subject(), Some(format!("{surname}: eine Frage").as_str()));
    let body = format!("Dear {}, this is from Mr {name}.", stand_in(&plan, "Eva Fink"));
    assert_eq!(copy.body_text(0).as_deref(), Some(body.as_str()));
    assert_eq!(copy.to().map(|it| it.iter().count()), Some(1));
    let attached = copy.attachment(0).expect("an attachment");
    assert_eq!(attached.attachment_name(), Some(format!("{surname}.zip").as_str()));
    assert_eq!(entries(attached.contents()), [("a.txt".to_owned(), format!("For {surname}."))]);
    assert!(!text(&copied).contains("nordwind") && !text(&copied).contains("Bcc"));
}

fn entries(archive: &[u8]) -> Vec<(String, String)> {
    let text = |(name, bytes)| (name, String::from_utf8(bytes).expect("text"));
    super::unzipped(archive).into_iter().map(text).collect()
}

#[test]
fn names_that_become_equal_are_numbered() {
    let archive = zipped(&[("Quillmere.txt", b"one"), ("Zentrava.txt", b"two")]);
    let copied = anonymized("a.zip", &archive, &["Quillmere=", "Zentrava="]);
    let entries = entries(&copied.bytes.expect("a copy"));
    let entries: Vec<_> =
        entries.iter().map(|(name, content)| (name.as_str(), content.as_str())).collect();
    assert_eq!(entries, [("REDACTED.txt", "one"), ("REDACTED-2.txt", "two")]);
}

#[test]
fn a_file_that_cannot_be_anonymized_is_refused_with_the_reason() {
    let rtf = br"{\rtf1 For Quillmere.}".as_slice();
    for (name, bytes, reason) in [
        ("a.rtf", rtf, "Save it as .docx"),
        ("a.doc", include_bytes!("../files/legacy/plain.doc"), "Save it as .docx, .xlsx or .pptx"),
        ("a.pdf", include_bytes!("../files/pdf/password.pdf"), "password-protected"),
        ("a.pdf", b"%PDF-1.7\nnothing more", "damaged"),
        ("a.png", include_bytes!("../files/picture/screen-100.png"), "tesseract"),
    ] {
        let copied = anonymized(name, bytes, &["Quillmere=Larkfield"]);
        assert_eq!(
            (copied.bytes.is_none(), copied.notes[0].effect),
            (true, Effect::Refused),
            "{name}"
        );
        assert!(copied.notes[0].message.contains(reason), "{:?}", copied.notes);
    }
    let archive = zipped(&[("a.rtf", rtf), ("b.txt", b"Quillmere")]);
    let copied = anonymized("a.zip", &archive, &["Quillmere=Larkfield"]);
    assert!(copied.notes[0].is_missing_file() && copied.notes[0].path == ["a.zip", "a.rtf"]);
    assert_eq!(
        entries(&copied.bytes.expect("a copy")),
        [("b.txt".to_owned(), "Larkfield".to_owned())]
    );
}

#[test]
fn a_term_that_occurs_only_in_a_master_slide_is_replaced() {
    let scanner = scanner().with_deny_list(DenyList::new(["Second"]).expect("a list"));
    let (plan, copied) = anonymize(&scanner, "a.pptx", include_bytes!("../files/ooxml/plain.pptx"));
    let row = plan.rows.iter().position(|row| row.value == "Second").expect("a row");
    assert!(copied.replaced[&row] > 0);
}

#[test]
fn a_listed_name_goes_from_domains_in_punycode() {
    for (term, host) in [
        ("müller.de", "xn--mller-kva.de"),
        ("Größwang", "www.xn--grwang-cta7p.de"),
        ("Größwang", "XN--GRWANG-CTA7P.DE"),
        ("Größwang", "xn--grwang-bau-63a9y.de"),
    ] {
        let scanner = scanner().with_deny_list(DenyList::new([term]).expect("a list"));
        for (name, text_of_file) in [
            ("a.txt", format!("See https://{host}/b or write to info@{host}.")),
            ("a.html", format!("<p>See <a href=\"https://{host}/b\">our site</a>.</p>")),
        ] {
            let (_, copied) = anonymize(&scanner, name, text_of_file.as_bytes());
            let copy = text(&copied).to_lowercase();
            assert!(!["xn--", "mller", "grwang"].iter().any(|it| copy.contains(it)), "{copy}");
        }
    }
}

#[test]
fn the_site_of_a_listed_party_gets_a_reserved_domain_however_it_is_written() {
    for (term, site) in [
        ("Grosswang", "www.grosswang.de"),
        ("Grosswang", "WWW.GROSSWANG.DE"),
        ("Größwang", "www.größwang.de"),
        ("Größwang", "größwang.de"),
        ("Größwang", "https://www.xn--grwang-cta7p.de/b"),
        ("Örnquell", "örnquell.de"),
        ("Ромашкино", "https://ромашкино.рф"),
        ("Müller & Söhne", "kontakt@müller-söhne.de"),
        ("Müller Bäckerei GmbH", "INFO@MÜLLER-BÄCKEREI.DE"),
        ("Müller Bäckerei GmbH", "MÜLLERBÄCKEREIGMBH.DE"),
        ("Łódź Żegluga", "Biuro@Łódź-Żegluga.pl"),
        ("Großmann Söhne AG", "GROSSMANN-SÖHNE.DE"),
        ("Grosswang & Sons", "info@grosswang-sons.de"),
    ] {
        let file = format!("A report for {term}. Reach them at {site} today.");
        let (_, copied) = anonymize(&super::listing(term), "a.txt", file.as_bytes());
        let copy = text(&copied).to_lowercase();
        let site = copy.split(" at ").nth(1).expect("the second sentence");
        assert!(site.contains(".example") && site.is_ascii() && !site.contains("sons"), "{copy}");
    }
}

#[test]
fn a_chosen_international_stand_in_does_not_block_its_copy() {
    let row = "info@grosswang.de=büro@söhne.example";
    let copied = anonymized("a.txt", b"Write to info@grosswang.de today.", &[row]);
    assert_eq!(text(&copied), "Write to büro@söhne.example today.");
    let report = scanner().scan("a.txt", text(&copied).as_bytes());
    assert!(report.is_clean(attestry_scrub::Severity::High), "{:#?}", report.findings);
}

#[test]
fn an_encoded_name_is_found_and_replaced_in_file_names_headers_and_office_files() {
    let scanner = super::listing("Müller Bäckerei");
    let document = |body: &str, target: &str| {
        let mut parts = super::parts(&super::case("qr.docx"));
        let mut insert = |part: &str, before: &str, new: String| {
            let old = String::from_utf8(parts[part].clone()).expect("UTF-8");
            assert!(old.contains(before));
            parts.insert(part.into(), old.replacen(before, &(new + before), 1).into_bytes());
        };
        let link = "http://schemas.openxmlformats.org/officeDocument/2006/relationships/hyperlink";
        let relation = format!(
            r#"<Relationship Id="rId99" Type="{link}" Target="{target}" TargetMode="External"/>"#
        );
        insert("word/_rels/document.xml.rels", "</Relationships>", relation);
        insert(
            "word/document.xml",
            "</w:body>",
            format!("<w:p><w:r><w:t>{body}</w:t></w:r></w:p>"),
        );
        super::package(&parts)
    };
    let (host, path) = ("xn--mller-bckerei-hfb76a.de", "M%C3%BCller%20B%C3%A4ckerei");
    let mut files =
        vec![("a.eml".to_owned(), format!("From: info@{host}\nSubject: Hi\n\nHi.\n").into_bytes())];
    for (name, url) in [(host, format!("https://{host}/")), (path, format!("https://a.com/{path}"))]
    {
        files.push((format!("{name}.txt"), b"An export.".to_vec()));
        files.push(("a.docx".to_owned(), document("See our site.", &url)));
        files.push(("a.docx".to_owned(), document(&url, "https://example.com/")));
    }
    for (at, (name, bytes)) in files.iter().enumerate() {
        let findings = scanner.scan(name, bytes).findings;
        assert!(findings.iter().any(|it| it.rule == "deny-list.term"), "{at}: {findings:#?}");
        let (_, copied) = anonymize(&scanner, name, bytes);
        let copy = copied.bytes.expect("a copy");
        let parts = if name.ends_with(".docx") {
            super::parts(&copy).into_values().collect()
        } else {
            vec![copy]
        };
        let all = copied.name + &String::from_utf8_lossy(&parts.concat());
        assert!(!all.contains("ckerei") && !all.contains("BCller"), "{at}: {all}");
    }
}

#[test]
fn a_link_loses_the_encoded_client_and_keeps_its_form() {
    let scanner = super::listing("Müllerbräu\nKestrel Harbor\nkestrelharbor.com");
    for (before, name, after) in [
        ("get?f=", "M%FCllerbr%E4u", ".pdf"),
        ("get?f=", "Kestrel%A0Harbor", "&a=1"),
        ("get?f=a%0A", "Kestrel%20Harbor", "%0Ab"),
        ("sites/Shared%2520Documents%252F", "Kestrel%2520Harbor", "%252FQ3"),
        ("?data=05%7C01%7C", "bob%40kestrelharbor.com", "%7C&b=2"),
        ("?to=https%3A%2F%2F", "kestrelharbor.com", "%2F"),
    ] {
        let start = format!("https://portal.example.org/{before}");
        let (_, copied) = anonymize(&scanner, "a.txt", format!("{start}{name}{after}").as_bytes());
        let with = text(&copied).strip_prefix(&start).and_then(|it| it.strip_suffix(after));
        let with = with.unwrap_or_else(|| panic!("{}", text(&copied))).to_lowercase();
        assert!(![" ", "kestrel", "harbor", "ller"].iter().any(|it| with.contains(it)), "{with}");
        assert_eq!(with.ends_with(".example"), name.ends_with(".com"), "{with}");
    }
}

#[test]
fn a_search_link_stays_but_a_redirect_to_a_shared_document_does_not() {
    let copy = |link: &str| text(&anonymize(&scanner(), "a.txt", link.as_bytes()).1).to_owned();
    for link in [
        "https://www.google.com/search?q=lease+law+2024",
        "https://www.google.com/url?q=https%3A%2F%2Fen.wikipedia.org%2Fwiki%2FLease&sa=D",
    ] {
        assert_eq!(copy(link), link);
    }
    let shared = "https://www.google.com/url?q=https%3A%2F%2Fdocs.google.com%2Fd%2F1aB9kq72LmZ0";
    assert!(!copy(shared).contains("1aB9kq72LmZ0"));
}
