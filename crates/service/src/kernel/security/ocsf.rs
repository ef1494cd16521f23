//! Security events in the Open Cybersecurity Schema Framework (OCSF).

use attestry_proof::key::Thumbprint;
use serde_json::{Value, json};

use super::{Event, KeyChange, Occurrence};

const VERSION: &str = "1.3.0";

const ACCOUNT_CHANGE: u32 = 3001;
const AUTHENTICATION: u32 = 3002;
const ENTITY_MANAGEMENT: u32 = 3004;
const API_ACTIVITY: u32 = 6003;
const OTHER: u32 = 99;

fn user(key: Thumbprint) -> Value {
    json!({ "uid": key.to_string() })
}

/// The attributes of the API Activity class. Callers' addresses are personal data, so they are left out.
fn api(operation: &str, key: Option<Thumbprint>) -> Value {
    let actor =
        key.map_or(json!({ "invoked_by": "anonymous" }), |key| json!({ "user": user(key) }));
    json!({ "api": { "operation": operation }, "actor": actor, "src_endpoint": { "name": "unknown" } })
}

/// An event's class, activity and code, and the attributes of its class.
fn classify(occurrence: &Occurrence, origin: &str) -> (u32, u32, &'static str, Value) {
    let service = json!({ "name": origin });
    match &occurrence.event {
        Event::SignIn { key, method } => {
            let more = json!({ "user": user(*key), "service": service, "auth_protocol_id": OTHER, "auth_protocol": method });
            (AUTHENTICATION, 1, "sign-in", more)
        }
        Event::SignOut { key } => {
            (AUTHENTICATION, 2, "sign-out", json!({ "user": user(*key), "service": service }))
        }
        Event::Refusal { status: 401, method, route, .. } => {
            let operation = json!({ "operation": format!("{method} {route}") });
            let user = occurrence.request.actor.map_or(json!({ "name": "unknown" }), user);
            let more = json!({ "user": user, "service": service, "unmapped": operation });
            (AUTHENTICATION, 1, "unauthenticated", more)
        }
        Event::Refusal { method, route, is_dual_control, .. } => {
            let activity = match *method {
                "POST" => 1,
                "GET" | "HEAD" => 2,
                "PUT" | "PATCH" => 3,
                "DELETE" => 4,
                _ => OTHER,
            };
            let more = api(&format!("{method} {route}"), occurrence.request.actor);
            (
                API_ACTIVITY,
                activity,
                if *is_dual_control { "refused-by-dual-control" } else { "forbidden" },
                more,
            )
        }
        Event::Key { key, change } => {
            let mut more = json!({ "user": user(*key) });
            let (activity, code) = match change {
                KeyChange::Enrolled { program, roles, replaces } => {
                    let groups = roles.split([' ', ',']).map(|role| json!({ "name": role }));
                    more["user"]["groups"] = groups.collect();
                    more["unmapped"] = json!({ "program": program, "replaces": replaces.map(|it| it.to_string()) });
                    (1, "key-enrolled")
                }
                KeyChange::Reinstated => (2, "key-reinstated"),
                KeyChange::Revoked => (5, "key-revoked"),
                KeyChange::IdentityErasureApproved => (6, "identity-erasure-approved"),
                KeyChange::IdentityErased => (6, "identity-erased"),
                KeyChange::Suspended => (9, "key-suspended"),
            };
            (ACCOUNT_CHANGE, activity, code, more)
        }
        Event::Setting { program, name, value } => {
            let data = json!({ "program": program, "value": value });
            let entity = json!({ "name": name, "type": "setting", "data": data });
            (ENTITY_MANAGEMENT, 3, "setting-changed", json!({ "entity": entity }))
        }
        Event::Export { key, what } => {
            (API_ACTIVITY, 2, "export", api(&format!("export {what}"), Some(*key)))
        }
    }
}

fn base(class: u32, activity: u32, code: &str, at_ms: i64, origin: &str) -> Value {
    let product = json!({ "name": "Attestry", "vendor_name": "Attestry", "version": env!("CARGO_PKG_VERSION") });
    json!({
        "time": at_ms,
        "category_uid": class / 1000,
        "class_uid": class,
        "activity_id": activity,
        "type_uid": class * 100 + activity,
        "severity_id": 1,
        "status_id": 1,
        "metadata": { "version": VERSION, "product": product, "log_name": origin, "event_code": code },
    })
}

pub(super) fn event(occurrence: &Occurrence, origin: &str) -> Value {
    let (class, activity, code, more) = classify(occurrence, origin);
    let mut event = base(class, activity, code, occurrence.at_ms, origin);
    if let Some(key) = occurrence.request.actor {
        event["actor"] = json!({ "user": user(key) });
    }
    for (name, value) in more.as_object().into_iter().flatten() {
        event[name] = value.clone();
    }
    if let Event::Refusal { status, .. } = occurrence.event {
        (event["status_id"], event["severity_id"]) = (json!(2), json!(2));
        event["status_code"] = json!(status.to_string());
    }
    if let Some(id) = occurrence.request.id {
        event["metadata"]["correlation_uid"] = json!(id);
    }
    if let Some(entry) = occurrence.entry {
        event["unmapped"]["log_entry"] = json!(entry.0);
    }
    event
}

/// One event in place of `count` repetitions, from `first_ms` up to `last`.
pub(super) fn summary(last: &Occurrence, count: u64, first_ms: i64, origin: &str) -> Value {
    let mut event = event(last, origin);
    event["count"] = json!(count);
    (event["start_time"], event["end_time"]) = (json!(first_ms), json!(last.at_ms));
    event
}

/// Says that `count` events are missing from the stream.
pub(super) fn loss(count: u64, at_ms: i64, origin: &str) -> Value {
    let mut event = base(0, OTHER, "events-lost", at_ms, origin);
    (event["status_id"], event["severity_id"], event["count"]) = (json!(2), json!(4), json!(count));
    event
}
