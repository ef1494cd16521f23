//! Security events: who signed in, who was refused, and what changed or was exported.
//!
//! The stream cannot be erased, so an [`Event`] has no field that could hold content, a secret or a person's name.

mod ocsf;
mod stream;

use std::{cell::Cell, io, path::PathBuf};

use attestry_api::problem::Cause;
use attestry_proof::{
    key::Thumbprint,
    payload::{
        Payload,
        access::{AccessAct, AccessObject},
    },
    size::LeafIndex,
};
use attestry_store::ledger::Effect;
use uuid::Uuid;

pub(super) use self::stream::Stream;
use super::Kernel;
use crate::Service;

/// What happened.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Event {
    SignIn {
        key: Thumbprint,
        method: &'static str,
    },
    SignOut {
        key: Thumbprint,
    },
    /// A response with status 401 or 403. The route is a pattern, never a request's path.
    Refusal {
        status: u16,
        method: &'static str,
        route: String,
        /// Whether dual control refused it, which is how many requests for approval begin.
        is_dual_control: bool,
    },
    Key {
        key: Thumbprint,
        change: KeyChange,
    },
    /// A setting of a program, or of the log. Values are booleans, numbers and hashes.
    Setting {
        program: Option<String>,
        name: &'static str,
        value: serde_json::Value,
    },
    Export {
        key: Thumbprint,
        what: &'static str,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum KeyChange {
    Enrolled { program: String, roles: String, replaces: Option<Thumbprint> },
    Revoked,
    Suspended,
    Reinstated,
    IdentityErasureApproved,
    IdentityErased,
}

impl Event {
    pub(crate) fn setting(
        program: &str,
        name: &'static str,
        value: impl Into<serde_json::Value>,
    ) -> Self {
        Self::Setting { program: Some(program.to_owned()), name, value: value.into() }
    }

    /// The events of one entry.
    pub(super) fn of_effects(effects: &[Effect]) -> Vec<Self> {
        let outgoing = effects.iter().find_map(|effect| match effect {
            Effect::HandOver { from, .. } => Some(*from),
            _ => None,
        });
        let mut events = Vec::new();
        for effect in effects {
            match effect {
                Effect::EnrolKey { key, roles, program, replaces, .. } => {
                    let change = KeyChange::Enrolled {
                        program: program.clone(),
                        roles: roles.to_words(),
                        replaces: outgoing.or(*replaces),
                    };
                    events.push(Self::Key { key: key.thumbprint(), change });
                    // A rotation ends the outgoing key. A lost key has a revocation of its own.
                    let rotated = outgoing.filter(|key| Some(*key) != *replaces);
                    events.extend(rotated.map(|key| Self::Key { key, change: KeyChange::Revoked }));
                }
                Effect::RevokeKey(key) => {
                    events.push(Self::Key { key: *key, change: KeyChange::Revoked });
                }
                Effect::SetRetention { program, days, .. } => {
                    events.push(Self::setting(program, "retention-days", *days));
                }
                _ => {}
            }
        }
        events
    }

    /// The event of an access record, unless that is only of a view.
    pub(super) fn of_access(payload: &Payload) -> Option<Self> {
        let Payload::Access(access) = payload else { return None };
        let what = match (access.body().act, access.body().object) {
            (AccessAct::View, _) => return None,
            (AccessAct::Export, _) => "audit-pack",
            (AccessAct::Download, AccessObject::Release(_)) => "release",
            (AccessAct::Download, _) => "file",
        };
        Some(Self::Export { key: access.body().by.0, what })
    }

    /// Whether a caller can cause it again and again, so that repetitions are summarized.
    const fn can_flood(&self) -> bool {
        !matches!(self, Self::Key { .. } | Self::Setting { .. })
    }
}

/// An event with its circumstances.
#[derive(Clone, Debug)]
struct Occurrence {
    event: Event,
    at_ms: i64,
    request: Request,
    /// The log entry that records it.
    entry: Option<LeafIndex>,
}

/// What is known of the request that is being served.
#[derive(Clone, Copy, Debug, Default)]
struct Request {
    id: Option<Uuid>,
    actor: Option<Thumbprint>,
}

tokio::task_local! {
    static REQUEST: Cell<Request>;
}

/// Attributes the events of `serving` to one request.
pub fn in_request<F: Future>(id: Option<Uuid>, serving: F) -> impl Future<Output = F::Output> {
    REQUEST.scope(Cell::new(Request { id, actor: None }), serving)
}

/// Names the key that authenticated the current request.
pub fn note_actor(key: Thumbprint) {
    let _outside_a_request =
        REQUEST.try_with(|it| it.set(Request { actor: Some(key), ..it.get() }));
}

impl Kernel {
    pub(crate) fn report(&self, event: Event, entry: Option<LeafIndex>) {
        if let Some(stream) = self.security.get() {
            let request = REQUEST.try_with(Cell::get).unwrap_or_default();
            let at_ms = self.clock.now().timestamp_millis();
            stream.send(Occurrence { event, at_ms, request, entry });
        }
    }
}

impl Service {
    /// Starts writing security events to a file, or else to standard error.
    ///
    /// # Errors
    /// The file cannot be opened for appending.
    #[doc(hidden)]
    pub fn write_security_events(&self, file: Option<PathBuf>) -> io::Result<()> {
        let stream = Stream::start(file, self.kernel.log.origin().to_owned())?;
        self.kernel.security.set(stream).or(Err(io::ErrorKind::AlreadyExists.into()))
    }

    /// Reports that the current request got the status 401 or 403.
    #[doc(hidden)]
    pub fn report_refusal(
        &self,
        status: u16,
        (method, route_pattern): (&'static str, &str),
        cause: Option<&Cause>,
    ) {
        let is_dual_control = matches!(cause, Some(Cause::Denied { rules, .. }) if rules == &[super::refusal::DUAL_CONTROL_RULE]);
        let route = route_pattern.to_owned();
        self.kernel.report(Event::Refusal { status, method, route, is_dual_control }, None);
    }

    /// Waits briefly until the events so far, and their summaries, are written.
    #[doc(hidden)]
    pub fn flush_security_events(&self) {
        self.kernel.security.get().into_iter().for_each(Stream::flush);
    }
}
