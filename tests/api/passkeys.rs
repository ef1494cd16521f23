//! A wrapped key is released only for an assertion with the service's challenge and origin.

use attestry_proof::hash::Hash;
use base64::{
    Engine as _,
    engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD},
};
use p256::ecdsa::{Signature, SigningKey, signature::Signer as _};
use serde_json::{Value, json};

use crate::api::support::{Answer, Server, random};

/// User present and verified.
const VERIFIED: u8 = 0x05;
/// With the output of a security key that uses the first PIN protocol.
const EXTENDED: u8 = 0x80;

/// A software authenticator with one passkey.
struct Passkey {
    key: SigningKey,
    secret: String,
}

impl Passkey {
    fn new() -> Self {
        Self {
            key: SigningKey::from_slice(&random::<32>()).unwrap(),
            secret: Hash(random()).to_hex(),
        }
    }

    fn jwk(&self) -> Value {
        let point = self.key.verifying_key().to_sec1_point(false);
        let [x, y] = [point.x(), point.y()].map(|it| URL_SAFE_NO_PAD.encode(it.unwrap()));
        json!({ "kty": "EC", "crv": "P-256", "x": x, "y": y, "ext": true })
    }

    fn assertion(&self, challenge: &str, origin: &str, flags: u8) -> Value {
        let client = json!({ "type": "webauthn.get", "challenge": challenge, "origin": origin, "crossOrigin": false });
        self.sign(&client, "localhost", flags)
    }

    fn sign(&self, client: &Value, host: &str, flags: u8) -> Value {
        let client = client.to_string();
        let mut data =
            [Hash::of(host.as_bytes()).as_bytes().as_slice(), &[flags, 0, 0, 0, 7]].concat();
        if flags & EXTENDED != 0 {
            data.extend([b"\xa1\x6bhmac-secret\x58\x20".as_slice(), &[9; 32]].concat());
        }
        let signature: Signature =
            self.key.sign(&[&data[..], Hash::of(client.as_bytes()).as_bytes()].concat());
        json!({
            "client_data_json": STANDARD.encode(client), "authenticator_data": STANDARD.encode(data),
            "signature": STANDARD.encode(signature.to_der()),
        })
    }
}

async fn challenge(server: &Server) -> String {
    server.post("/api/v1/passkey-challenges").send().await.status(201).json()["challenge"]
        .as_str()
        .unwrap()
        .to_owned()
}

async fn look_up(server: &Server, passkey: &Passkey, assertion: Value) -> Answer {
    let body = json!({ "passkey_secret": passkey.secret, "assertion": assertion });
    server.post("/api/v1/wrapped-key-lookups").json(&body).send().await
}

#[tokio::test]
async fn a_subdomain_that_has_a_passkeys_secret_gets_no_key() {
    let server = Server::start().await;
    let member = server.contractor().await;
    let origin = server.url.replace("127.0.0.1", "localhost");
    let subdomain = origin.replace("localhost", "blog.localhost");
    for is_from_earlier_release in [false, true] {
        let passkey = Passkey::new();
        let public_key = if is_from_earlier_release { Value::Null } else { passkey.jwk() };
        let wrapped = json!({ "ciphertext": "YQ==", "passkey_secret": passkey.secret, "passkey_public_key": public_key });
        server.post("/api/v1/wrapped-keys").json(&wrapped).by(&member).send().await.status(201);
        look_up(&server, &passkey, Value::Null).await.status(if is_from_earlier_release {
            200
        } else {
            401
        });
        look_up(
            &server,
            &passkey,
            passkey.assertion(&challenge(&server).await, &subdomain, VERIFIED),
        )
        .await
        .status(401);

        let genuine = passkey.assertion(&challenge(&server).await, &origin, VERIFIED);
        let found = look_up(&server, &passkey, genuine.clone()).await.status(200).json();
        assert_eq!(
            (&found["wrapped_key"]["ciphertext"], &found["wrapped_key"]["is_verified"]),
            (&json!("YQ=="), &json!(true))
        );
        let older = passkey.assertion(&challenge(&server).await, &origin, VERIFIED | EXTENDED);
        look_up(&server, &passkey, older.clone()).await.status(200);
        let refused = [
            older,
            passkey.assertion(&challenge(&server).await, &subdomain, VERIFIED | EXTENDED),
            passkey.assertion(&challenge(&server).await, &origin, 0x01 | EXTENDED),
            Passkey::new().assertion(&challenge(&server).await, &origin, VERIFIED | EXTENDED),
            Value::Null,
            genuine,
            passkey.assertion(&URL_SAFE_NO_PAD.encode([1; 16]), &origin, VERIFIED),
            passkey.assertion(&challenge(&server).await, &subdomain, VERIFIED),
            passkey.assertion(&challenge(&server).await, &origin, 0x01),
            Passkey::new().assertion(&challenge(&server).await, &origin, VERIFIED),
        ];
        for assertion in refused {
            look_up(&server, &passkey, assertion).await.status(401);
        }
        look_up(&server, &passkey, passkey.assertion(&challenge(&server).await, &origin, VERIFIED))
            .await
            .status(200);
    }
}

#[tokio::test]
async fn one_passkey_opens_several_programs_and_each_key_ends_alone() {
    let server = Server::start().await;
    let origin = server.url.replace("127.0.0.1", "localhost");
    let first = server.person_in("pilot", &["contractor"], "ada@example.org").await;
    let second = server.person_in("main", &["reviewer"], "ada@example.org").await;
    let (passkey, intruder) = (Passkey::new(), server.contractor().await);
    let forged = Passkey { secret: passkey.secret.clone(), ..Passkey::new() };
    let sign_in = async |passkey: &Passkey| {
        look_up(&server, passkey, passkey.assertion(&challenge(&server).await, &origin, VERIFIED))
            .await
    };
    let released = async || {
        let found = sign_in(&passkey).await.status(200).json();
        let all = [&found["wrapped_key"]].into_iter().chain(found["others"].as_array().unwrap());
        Value::from_iter(all.map(|it| it["ciphertext"].clone()))
    };
    let store = async |member, mut slot: Value, ciphertext: &str| {
        slot["ciphertext"] = ciphertext.into();
        server.post("/api/v1/wrapped-keys").json(&slot).by(member).send().await
    };
    let slot_of =
        |it: &Passkey| json!({ "passkey_secret": it.secret, "passkey_public_key": it.jwk() });
    store(&first, slot_of(&passkey), "YQ==").await.status(201);
    store(&intruder, slot_of(&forged), "eA==").await.status(400);
    store(&second, sign_in(&passkey).await.json()["free_slot"].clone(), "Yg==").await.status(201);
    assert_eq!(released().await, json!(["YQ==", "Yg=="]));

    server.revoke(&server.admin, &first, "left-program").await.status(201);
    assert_eq!(released().await, json!(["Yg=="]));
    store(&intruder, slot_of(&forged), "eA==").await.status(400);
    sign_in(&forged).await.status(401);
    look_up(&server, &passkey, Value::Null).await.status(401);
}

/// Signs with OpenSSL, so that no part of the verifying library makes the signature.
#[tokio::test]
async fn ed25519_and_rsa_passkeys_sign_in_and_no_other_key_does() {
    let server = Server::start().await;
    let member = server.contractor().await;
    let origin = server.url.replace("127.0.0.1", "localhost");
    let workshop = attestry_testing::authority::Workshop::new();
    for algorithm in ["ED25519", "RSA"] {
        for key in ["own.key", "other.key"] {
            workshop.openssl(&["genpkey", "-algorithm", algorithm, "-out", key]);
        }
        let jwk = if algorithm == "RSA" {
            let printed = workshop.openssl(&["rsa", "-in", "own.key", "-noout", "-modulus"]);
            let modulus = hex::decode(printed.trim().strip_prefix("Modulus=").unwrap()).unwrap();
            json!({ "kty": "RSA", "n": URL_SAFE_NO_PAD.encode(modulus), "e": "AQAB" })
        } else {
            workshop.openssl(&[
                "pkey", "-in", "own.key", "-pubout", "-outform", "DER", "-out", "public",
            ]);
            json!({ "kty": "OKP", "x": URL_SAFE_NO_PAD.encode(workshop.read("public").last_chunk::<32>().unwrap()) })
        };
        let passkey = Passkey::new();
        let wrapped = json!({ "ciphertext": "YQ==", "passkey_secret": passkey.secret, "passkey_public_key": jwk });
        server.post("/api/v1/wrapped-keys").json(&wrapped).by(&member).send().await.status(201);
        for (key, flags, status) in [
            ("other.key", VERIFIED, 401),
            ("own.key", VERIFIED, 200),
            ("other.key", VERIFIED | EXTENDED, 401),
            ("own.key", VERIFIED | EXTENDED, 200),
        ] {
            let mut assertion = passkey.assertion(&challenge(&server).await, &origin, flags);
            let field = |name: &str| STANDARD.decode(assertion[name].as_str().unwrap()).unwrap();
            let client = Hash::of(&field("client_data_json"));
            workshop
                .write("message", [&field("authenticator_data")[..], client.as_bytes()].concat());
            workshop.openssl(&[
                "pkeyutl",
                "-sign",
                "-rawin",
                "-inkey",
                key,
                "-in",
                "message",
                "-out",
                "signature",
            ]);
            assertion["signature"] = STANDARD.encode(workshop.read("signature")).into();
            look_up(&server, &passkey, assertion).await.status(status);
        }
    }
}

#[tokio::test]
async fn a_public_key_that_cannot_verify_anything_is_not_stored() {
    let server = Server::start().await;
    let member = server.contractor().await;
    let encoded = |bytes: &[u8]| URL_SAFE_NO_PAD.encode(bytes);
    let small_order = [[1].as_slice(), &[0; 31]].concat();
    for jwk in [
        json!({ "kty": "EC", "x": encoded(&[0xff; 32]), "y": encoded(&[1; 32]) }),
        json!({ "kty": "OKP", "x": encoded(&small_order) }),
        json!({ "kty": "RSA", "n": encoded(&[0xff; 128]), "e": "AQAB" }),
        json!({ "kty": "RSA", "n": encoded(&[0xff; 256]), "e": encoded(&[1]) }),
    ] {
        let wrapped = json!({ "ciphertext": "YQ==", "passkey_secret": Passkey::new().secret, "passkey_public_key": jwk });
        server.post("/api/v1/wrapped-keys").json(&wrapped).by(&member).send().await.status(400);
    }
}

#[tokio::test]
async fn an_assertion_for_another_purpose_host_or_frame_is_refused() {
    let server = Server::start().await;
    let (member, passkey) = (server.contractor().await, Passkey::new());
    let origin = server.url.replace("127.0.0.1", "localhost");
    let wrapped = json!({ "ciphertext": "YQ==", "passkey_secret": passkey.secret, "passkey_public_key": passkey.jwk() });
    server.post("/api/v1/wrapped-keys").json(&wrapped).by(&member).send().await.status(201);
    for (kind, host, is_framed, flags, status) in [
        ("webauthn.get", "localhost", false, VERIFIED, 200),
        ("webauthn.create", "localhost", false, VERIFIED, 401),
        ("webauthn.get", "example.org", false, VERIFIED, 401),
        ("webauthn.get", "localhost", true, VERIFIED, 401),
        ("webauthn.get", "localhost", false, 0x04, 401),
    ] {
        let challenge = challenge(&server).await;
        let client = json!({ "type": kind, "challenge": challenge, "origin": origin, "crossOrigin": is_framed });
        look_up(&server, &passkey, passkey.sign(&client, host, flags)).await.status(status);
    }
}
