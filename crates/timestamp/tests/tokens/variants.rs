//! Encodings that the standards allow and public authorities use, beyond the defaults of OpenSSL.

use attestry_timestamp::{Certificate, Fault, ObjectIdentifier, Part, verify};

use super::authority::{IMPRINT, ISSUES, Key, NONCE, STAMPS, Wanted, Workshop};

const SEQUENCE: u8 = 0x30;
const NULL: &[u8] = &[0x05, 0x00];
/// The last numbers of two SHA-2 object identifiers.
const SHA_256: u8 = 1;
const SHA_384: u8 = 2;
const MALFORMED: Result<(), Fault> = Err(Fault::Structure { part: Part::Token });

/// One DER item of less than 64 KiB.
fn item(tag: u8, parts: &[&[u8]]) -> Vec<u8> {
    let content = parts.concat();
    let head = match u16::try_from(content.len()).expect("a short item").to_be_bytes() {
        [0, low @ 0..=0x7f] => vec![tag, low],
        [0, low] => vec![tag, 0x81, low],
        [high, low] => vec![tag, 0x82, high, low],
    };
    [head, content].concat()
}

/// The lengths of the head and of the content of the first item.
fn lengths(bytes: &[u8]) -> (usize, usize) {
    match bytes[1] {
        0x81 => (3, usize::from(bytes[2])),
        0x82 => (4, usize::from(u16::from_be_bytes([bytes[2], bytes[3]]))),
        short => (2, usize::from(short)),
    }
}

/// An item in which `change` has edited the children of the descendant at `path`.
fn edited(bytes: &[u8], path: &[usize], change: &dyn Fn(&mut Vec<Vec<u8>>)) -> Vec<u8> {
    let (mut rest, mut children) = (&bytes[lengths(bytes).0..], Vec::new());
    while !rest.is_empty() {
        let (head, content) = lengths(rest);
        let (child, after) = rest.split_at(head + content);
        children.push(child.to_vec());
        rest = after;
    }
    match path {
        [] => change(&mut children),
        [at, below @ ..] => children[*at] = edited(&children[*at], below, change),
    }
    item(bytes[0], &[&children.concat()])
}

fn sha_2(number: u8, parameters: &[u8]) -> Vec<u8> {
    let identifier = [0x06, 0x09, 0x60, 0x86, 0x48, 0x01, 0x65, 0x03, 0x04, 0x02, number];
    item(SEQUENCE, &[&identifier, parameters])
}

fn judged(workshop: &Workshop, token: &[u8]) -> Result<(), Fault> {
    verify(token, &IMPRINT, Some(&NONCE), &[workshop.certificate("root")]).map(|_| ())
}

#[test]
fn a_digest_is_the_same_with_null_parameters_and_without() {
    let workshop = Workshop::new();
    let token = workshop.stamp("stamper", &[]);
    for of_signer in [NULL, &[]] {
        let token = edited(&token, &[1, 0, 4, 0], &|signer| signer[2] = sha_2(SHA_384, of_signer));
        for (listed, verdict) in [
            (sha_2(SHA_384, NULL), Ok(())),
            (sha_2(SHA_384, &[]), Ok(())),
            (sha_2(SHA_384, &[0x02, 0x01, 0x00]), MALFORMED),
            (sha_2(SHA_256, NULL), MALFORMED),
        ] {
            let token = edited(&token, &[1, 0, 1], &|list| list[0] = listed.clone());
            assert_eq!(judged(&workshop, &token), verdict, "{of_signer:x?} {listed:x?}");
        }
    }
}

#[test]
fn ocsp_responses_and_attribute_certificates_raise_the_version() {
    let workshop = Workshop::new();
    let token = workshop.stamp("stamper", &[]);
    // id-ri-ocsp-response (RFC 5940), with the status tryLater.
    let format = [0x06, 0x08, 0x2b, 0x06, 0x01, 0x05, 0x05, 0x07, 0x10, 0x02];
    let response = item(0xa1, &[&format, &item(SEQUENCE, &[&[0x0a, 0x01, 0x03]])]);
    let with_ocsp = edited(&token, &[1, 0], &|data| data.insert(4, item(0xa1, &[&response])));
    let with_choice = |tag: u8| edited(&token, &[1, 0, 3], &|all| all.push(item(tag, &[NULL])));
    for (token, version, verdict) in [
        (with_choice(0xa1), 3, Ok(())),
        (with_choice(0xa2), 4, Ok(())),
        (with_choice(0xa3), 5, Ok(())),
        (with_ocsp.clone(), 5, Ok(())),
        (with_ocsp, 6, MALFORMED),
        (with_choice(0xa4), 5, MALFORMED),
        (token.clone(), 2, MALFORMED),
    ] {
        let token = edited(&token, &[1, 0], &|data| data[0] = vec![0x02, 0x01, version]);
        assert_eq!(judged(&workshop, &token), verdict, "version {version}");
    }
}

/// id-RSASSA-PSS, with a digest and a length of the salt if they are given (RFC 4055 §3.1).
fn pss(limits: Option<(u8, u8)>) -> Vec<u8> {
    let pkcs_1 = |last: u8| [0x06, 0x09, 0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x01, last];
    let parameters = limits.map(|(digest, salt)| {
        let digest = sha_2(digest, &[]);
        let mask = item(0xa1, &[&item(SEQUENCE, &[&pkcs_1(8), &digest])]);
        item(SEQUENCE, &[&item(0xa0, &[&digest]), &mask, &item(0xa2, &[&[0x02, 0x01, salt]])])
    });
    item(SEQUENCE, &[&pkcs_1(10), &parameters.unwrap_or_default()])
}

#[test]
fn a_key_for_pss_alone_signs_within_its_parameters() {
    let workshop = Workshop::with_keys(Key::Rsa(2048), Key::P256);
    let arguments = &["-sigopt", "rsa_padding_mode:pss", "-sigopt", "rsa_pss_saltlen:32"];
    workshop.issue(Wanted { arguments, ..Wanted::new("by-pss", "root", STAMPS) });
    let (by_pss, by_pkcs_1) = (workshop.stamp("by-pss", &[]), workshop.stamp("stamper", &[]));
    let root = workshop.certificate("root");
    for (token, limits, verdict) in [
        (&by_pss, None, Ok(())),
        (&by_pss, Some((SHA_256, 32)), Ok(())),
        (&by_pss, Some((SHA_256, 24)), Ok(())),
        (&by_pss, Some((SHA_256, 33)), Err(Fault::Key)),
        (&by_pss, Some((SHA_384, 32)), Err(Fault::Key)),
        (&by_pkcs_1, None, Err(Fault::Key)),
    ] {
        // The signature on a pin is not checked, so its key can be relabeled.
        let pin = edited(root.der(), &[0, 6], &|key| key[0] = pss(limits));
        let pins = [Certificate::parse_der(&pin).expect("a certificate")];
        assert_eq!(verify(token, &IMPRINT, None, &pins).map(|_| ()), verdict, "{limits:?}");
    }
}

#[test]
fn policies_may_be_critical_and_their_constraints_may_not() {
    let workshop = Workshop::new();
    let policies = "certificatePolicies=critical,1.3.6.1.4.1.99999.2\n";
    let constraints = "policyConstraints=critical,requireExplicitPolicy:0\n";
    let found = ObjectIdentifier::new_unwrap("2.5.29.36");
    for (more, verdict) in [("", Ok(())), (constraints, Err(Fault::CriticalExtension { found }))] {
        workshop.issue(Wanted::new("middle", "root", &format!("{ISSUES}{policies}{more}")));
        workshop.issue(Wanted::new("below", "middle", &format!("{STAMPS}{policies}")));
        let token = workshop.stamp("below", &["-chain", "middle.pem"]);
        assert_eq!(judged(&workshop, &token), verdict, "{more}");
    }
}
