//! The copy of an Outlook message is an e-mail.

use std::io::{Cursor, Write as _};

use attestry_scrub::{Copier, File};
use mail_parser::{MessageParser, MimeHeaders as _};

use super::{anonymize, listing, unzipped};

fn file(name: &str) -> Vec<u8> {
    std::fs::read(format!("{}/tests/files/msg/{name}", env!("CARGO_MANIFEST_DIR")))
        .expect("a test file")
}

/// A request with a sender, a recipient, a blind copy, a date and an attachment.
fn request() -> Vec<u8> {
    let mut message = cfb::CompoundFile::create(Cursor::new(Vec::new())).expect("a valid case");
    let mut add = |storage: &str, fixed: (usize, u32, u64), texts: &[(&str, &str)]| {
        message.create_storage_all(storage).expect("a valid case");
        let (header, tag, value) = fixed;
        let properties =
            [&vec![0; header][..], &tag.to_le_bytes(), &[0; 4], &value.to_le_bytes()].concat();
        let mut write = |name: &str, bytes: &[u8]| {
            message
                .create_stream(format!("{storage}/{name}"))
                .expect("a valid case")
                .write_all(bytes)
                .expect("a valid case")
        };
        write("__properties_version1.0", &properties);
        for (tag, text) in texts {
            let wide = Vec::from_iter(text.encode_utf16().flat_map(u16::to_le_bytes));
            write(
                &format!("__substg1.0_{tag}"),
                if tag.ends_with("001F") { &wide } else { text.as_bytes() },
            );
        }
    };
    // 9 March 2026, 12:00 UTC.
    let sent = (1_773_057_600 + 11_644_473_600) * 10_000_000;
    let texts = [
        ("0037001F", "Preise für Brinewell"),
        ("1000001F", "Please check the Brinewell prices."),
        ("0C1A001F", "Odalys Brennecke"),
        ("5D01001F", "odalys.brennecke@brinewell.com"),
    ];
    add("", (32, 0x0039_0040, sent), &texts);
    add(
        "/__recip_version1.0_#00000000",
        (8, 0x0c15_0003, 1),
        &[("39FE001F", "tavish@quillfen.com")],
    );
    add(
        "/__recip_version1.0_#00000001",
        (8, 0x0c15_0003, 3),
        &[("39FE001F", "blind@quillfen.com")],
    );
    let attached =
        [("3707001F", "Brinewell.csv"), ("37010102", "item,price\nBrinewell pallet,12\n")];
    add("/__attach_version1.0_#00000000", (8, 0x3705_0003, 1), &attached);
    message.into_inner().into_inner()
}

#[test]
fn headers_body_and_attachments_are_anonymized() {
    let (plan, copied) = anonymize(&listing("Brinewell"), "Brinewell request.MSG", &request());
    let stand_in = super::stand_in(&plan, "Brinewell");
    assert_eq!(copied.name, format!("{stand_in} request.eml"));
    let message = MessageParser::default().parse(copied.bytes.as_deref().unwrap()).unwrap();
    assert_eq!(message.subject().unwrap(), format!("Preise für {stand_in}"));
    assert_eq!(message.body_text(0).unwrap(), format!("Please check the {stand_in} prices."));
    assert_eq!(message.date().unwrap().to_rfc3339(), "2026-03-09T12:00:00Z");
    let sender = message.from().unwrap().first().unwrap();
    assert_eq!(sender.name(), Some(super::stand_in(&plan, "Odalys Brennecke")));
    assert!(
        message.to().unwrap().iter().count() == 1
            && message.bcc().is_none()
            && message.cc().is_none()
    );
    let attachment = message.attachment(0).unwrap();
    assert_eq!(attachment.attachment_name().unwrap(), format!("{stand_in}.csv"));
    assert_eq!(attachment.contents(), format!("item,price\n{stand_in} pallet,12\n").as_bytes());
    assert!(copied.notes.iter().any(|note| note.code == "converted"));
}

#[test]
fn a_message_in_a_code_page_or_an_archive_is_converted_too() {
    let archive = crate::support::zipped(&[("mail/older.msg", &file("older.msg"))]);
    let (_, copied) = anonymize(&listing("Brinewell"), "mail.zip", &archive);
    let (name, bytes) = unzipped(copied.bytes.as_deref().unwrap()).remove(0);
    let message = MessageParser::default().parse(&bytes).unwrap();
    assert_eq!((name.as_str(), message.subject()), ("mail/older.eml", Some("Grüße")));
    assert!(!message.body_text(0).unwrap().contains("uwe@corp.com"));
}

#[test]
fn a_damaged_or_encrypted_message_has_no_copy() {
    let (scanner, whole) = (listing("Brinewell"), file("plain.msg"));
    for (bytes, cause) in [(&whole[..whole.len() / 2], "damaged"), (&file("full.msg"), "password")]
    {
        let plan = scanner.plan(vec![File::of("a.msg", bytes)]);
        let copied = Copier::new(&scanner).with_plan(&plan).unwrap().copy("a.msg", bytes);
        assert!(
            copied.bytes.is_none() && copied.notes[0].message.contains(cause),
            "{:?}",
            copied.notes
        );
    }
}

/// A message that is not in Unicode, with numeric properties and streams.
fn legacy(numbers: &[(u32, u64)], streams: &[(&str, &[u8])]) -> Vec<u8> {
    let mut message = cfb::CompoundFile::create(Cursor::new(Vec::new())).expect("a valid case");
    let fixed = numbers
        .iter()
        .flat_map(|(tag, value)| [&tag.to_le_bytes()[..], &[0; 4], &value.to_le_bytes()].concat());
    let properties = Vec::from_iter([0; 32].into_iter().chain(fixed));
    let streams = streams.iter().map(|(tag, bytes)| (format!("/__substg1.0_{tag}"), *bytes));
    for (name, bytes) in streams.chain([("/__properties_version1.0".to_owned(), &properties[..])]) {
        message.create_stream(name).and_then(|mut it| it.write_all(bytes)).expect("a valid case");
    }
    message.into_inner().into_inner()
}

/// An RTF body that is stored without compression.
fn stored_rtf(rtf: &str) -> Vec<u8> {
    let length = u32::try_from(rtf.len()).expect("a short body");
    [&(length + 12).to_le_bytes()[..], &length.to_le_bytes(), b"MELA", &[0; 4], rtf.as_bytes()]
        .concat()
}

#[test]
fn the_code_page_comes_from_the_locale_or_the_rtf_and_an_unknown_one_is_refused() {
    // "山田商事の見積" in Shift JIS.
    const TEXT: &[u8] = b"\x8e\x52\x93\x63\x8f\xa4\x8e\x96\x82\xcc\x8c\xa9\x90\xcf";
    let (scanner, rtf) = (listing("山田商事"), stored_rtf(r"{\rtf1\ansi\ansicpg932 }"));
    let texts = [("0037001E", TEXT), ("1000001E", TEXT)];
    let with_rtf = [texts[0], texts[1], ("10090102", &rtf[..])];
    for bytes in [legacy(&[(0x3ff1_0003, 0x0411)], &texts), legacy(&[], &with_rtf)] {
        let (plan, copied) = anonymize(&scanner, "a.msg", &bytes);
        let message = MessageParser::default().parse(copied.bytes.as_deref().unwrap()).unwrap();
        assert_eq!(
            message.subject().unwrap(),
            format!("{}の見積", super::stand_in(&plan, "山田商事"))
        );
    }
    let unknown = legacy(&[], &texts);
    let plan = scanner.plan(vec![File::of("a.msg", &unknown[..])]);
    assert_eq!(Copier::new(&scanner).with_plan(&plan).unwrap().copy("a.msg", &unknown).bytes, None);
}

#[test]
fn html_inside_the_rtf_body_is_kept_and_only_its_text_is_listed() {
    let rtf = stored_rtf(concat!(
        r"{\rtf1\ansi\ansicpg1252\fromhtml1 {\fonttbl{\f0 Calibri;}}{\*\htmltag19 <html>}",
        r#"{\*\htmltag96 <table class="MsoZorvantaGrid"><tr><td>}\htmlrtf {\b \htmlrtf0 Brinewell\htmlrtf }\htmlrtf0 "#,
        r"{\*\htmltag96 </td><td>}Caf\'e9 in Qualtrough{\*\htmltag96 </td></tr></table></html>}}",
    ));
    let bytes =
        legacy(&[], &[("0037001E", b"Prices"), ("1000001E", b"Brinewell"), ("10090102", &rtf)]);
    let (plan, copied) = anonymize(&listing("Brinewell"), "a.msg", &bytes);
    let message = MessageParser::default().parse(copied.bytes.as_deref().unwrap()).unwrap();
    let cells =
        format!("<td>{}</td><td>Café in Qualtrough</td>", super::stand_in(&plan, "Brinewell"));
    assert!(message.body_html(0).unwrap().contains(&cells), "{}", super::text(&copied));
    assert_eq!(Vec::from_iter(plan.suggestions().iter().map(|row| &row.value)), ["Qualtrough"]);
}

#[test]
fn the_content_of_a_signed_message_is_anonymized_as_a_message() {
    // The attachment is "Brinewell pays." in base64.
    let signed = "Content-Type: multipart/signed; boundary=b\r\n\r\n--b\r\nContent-Type: text/plain\r\n\
        Content-Transfer-Encoding: base64\r\n\r\nQnJpbmV3ZWxsIHBheXMu\r\n--b\r\n\
        Content-Type: application/pkcs7-signature\r\n\r\nsigner\r\n--b--\r\n";
    let (plan, copied) = anonymize(&listing("Brinewell"), "attachment", signed.as_bytes());
    let copy = super::text(&copied);
    assert!(copy.contains(&format!("{} pays.", super::stand_in(&plan, "Brinewell"))), "{copy}");
    assert!(!copy.contains("signer"), "{copy}");
}

#[test]
fn the_loss_of_an_appointments_fields_is_noted() {
    let bytes = legacy(&[], &[("001A001E", b"IPM.Appointment"), ("0037001E", b"Review")]);
    let (_, copied) = anonymize(&listing("Brinewell"), "a.msg", &bytes);
    assert!(copied.notes.iter().any(|note| note.code == "fields-lost"), "{:?}", copied.notes);
}
