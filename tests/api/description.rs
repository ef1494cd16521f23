//! The API's own description, judged by an independent validator, and the page to browse it.

use std::{path::Path, process::Command};

use crate::api::support::Server;

#[tokio::test]
async fn the_description_is_openapi_3_1() {
    let server = Server::start().await;
    let answer = server.get("/openapi.json").send().await.status(200);
    let document = answer.json();
    assert!(document["openapi"].as_str().unwrap().starts_with("3.1."), "{}", document["openapi"]);
    for path in [
        "/entries",
        "/entries/{id}",
        "/.well-known/scitt-keys",
        "/api/v1/log",
        "/api/v1/statements",
        "/api/v1/submissions/{id}/custody",
        "/api/v1/keys/{thumbprint}/revocation",
        "/health",
    ] {
        assert!(document["paths"][path].is_object(), "{path}");
    }
    every_operation_says_what_it_answers(&document["paths"]);
    every_refusal_of_the_route_table_is_declared(&document["paths"]);
    let text = document.to_string();
    assert!(!text.contains(r#""items":false"#), "client generators reject tuples");
    let statement = &document["paths"]["/entries"]["post"]["requestBody"]["content"];
    assert_eq!(statement["application/cose"]["schema"]["format"], "binary");
    let schemas = &document["components"]["schemas"];
    let answers = document["paths"]["/api/v1/log"]["get"]["responses"].to_string();
    assert!(answers.contains("/schemas/Introduction"), "{answers}");
    assert!(schemas["Introduction"].to_string().contains("/schemas/Succession"));
    let described = schemas["Succession"]["properties"].as_object().unwrap();
    let members = "abandoned journal_complete last_head predecessor root signature size successor";
    assert!(members.split(' ').all(|member| described.contains_key(member)), "{described:?}");
    assert!(schemas["About"].is_object() && schemas["LastHead"].is_object());
    let scheme = &document["components"]["securitySchemes"]["request-token"];
    assert_eq!((&scheme["scheme"], &scheme["bearerFormat"]), (&"bearer".into(), &"JWT".into()));
    let file = server.directory.path().join("openapi.json");
    std::fs::write(&file, &answer.body).unwrap();
    validate(&file);
}

fn every_operation_says_what_it_answers(paths: &serde_json::Value) {
    for (path, operations) in paths.as_object().unwrap() {
        for (method, operation) in operations.as_object().unwrap() {
            let responses = operation["responses"].as_object().unwrap();
            assert!(!responses.is_empty(), "{method} {path}");
            for (status, response) in responses {
                let said = response["description"].as_str().is_some_and(|text| text.len() > 3);
                assert!(said, "{method} {path} {status}: {response}");
            }
            let signed = responses.contains_key("401") || operation.get("security").is_none();
            assert!(signed, "{method} {path} asks for a token and does not say 401");
        }
    }
}

fn every_refusal_of_the_route_table_is_declared(paths: &serde_json::Value) {
    let (mut route, mut responses, mut checked) = ("", &serde_json::Value::Null, 0);
    for line in include_str!("route-table.txt").lines() {
        if let Some((method, path)) = line.split_once(' ').filter(|it| it.1.starts_with('/')) {
            (route, responses) = (line, &paths[path][method.to_lowercase()]["responses"]);
        }
        let status = line.trim_start().get(..3).filter(|it| it.parse::<u16>().is_ok());
        if let Some(status) = status.filter(|_| !responses.is_null()) {
            assert!(responses[status].is_object(), "{route} answers {status}");
            let types = responses[status]["content"].as_object();
            let is_problem = types.is_some_and(|it| it.keys().all(|name| name.contains("problem")));
            assert!(status < "400" || is_problem, "{route} {status}: {types:?}");
            checked += 1;
        }
    }
    assert!(checked > 300, "{checked}");
}

#[tokio::test]
async fn each_payload_has_a_schema() {
    let server = Server::start().await;
    for kind in attestry_proof::payload::StatementKind::ALL {
        let answer = server.get(format!("/api/v1/schemas/{kind}")).send().await.status(200);
        assert_eq!(answer.header("content-type"), "application/schema+json");
        let schema = answer.json();
        let own = schema.pointer(&schema["$ref"].as_str().unwrap()[1..]).unwrap();
        assert_eq!(own["properties"]["type"]["const"], kind.as_str());
    }
    assert!(server.get("/api/v1/schemas/payload").send().await.json()["oneOf"].is_array());
    server.get("/api/v1/schemas/Line").send().await.status(404);
}

fn validate(file: &Path) {
    let python = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/.tools/venv/bin/python");
    let validator = Command::new(&python).args(["-m", "openapi_spec_validator"]).arg(file).output();
    let output = validator.unwrap_or_else(|error| {
        panic!("{}: {error}; run tests/run once, it makes the environment", python.display())
    });
    let text = [output.stdout, output.stderr].concat();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&text));
}

#[tokio::test]
async fn the_page_loads_nothing_from_elsewhere() {
    let server = Server::start().await;
    let page = server.get("/docs/").send().await.status(200);
    let html = String::from_utf8(page.body).unwrap();
    assert!(html.contains("swagger-ui"), "{html}");
    let mut loaded = 0;
    for attribute in ["src=\"", "href=\""] {
        for (at, _) in html.match_indices(attribute) {
            let value = html[at + attribute.len()..].split('"').next().unwrap();
            let local = value.starts_with("./") || value.starts_with("data:");
            assert!(local || !value.contains(':') && !value.starts_with("//"), "{value}");
            if !value.starts_with("data:") {
                let path = format!("/docs/{}", value.trim_start_matches("./"));
                server.get(path).send().await.status(200);
                loaded += 1;
            }
        }
    }
    assert!(loaded >= 3, "{loaded} parts in {html}");
    let start = server.get("/docs/swagger-initializer.js").send().await.status(200);
    let start = String::from_utf8(start.body).unwrap();
    assert!(start.contains("/openapi.json"), "{start}");
    // Without this the page sends the description to an online validator.
    assert!(start.contains(r#""validatorUrl": "none""#), "{start}");
    assert!(!start.contains("http"), "{start}");
}
