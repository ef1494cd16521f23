//! Navigation by role: the menu, the page that each role lands on, and what waits for the reader there.

use attestry_http::AppState;
use attestry_proof::size::LeafIndex;
use attestry_service::{ServiceError, identity::enroll::OPERATIONS, legal::holds::Holds};
use attestry_store::ledger::KeyRecord;

use crate::{frame::Frame, words::Language};

/// An item of the menu.
pub(crate) struct Tab {
    pub link: &'static str,
    /// A message ID.
    pub label: &'static str,
    /// The roles that have it, separated by spaces.
    roles: &'static str,
}

const fn tab(link: &'static str, label: &'static str, roles: &'static str) -> Tab {
    Tab { link, label, roles }
}

/// A member lands on their first item. Of several items for one page, they get the first.
const MEMBERS: [Tab; 11] = [
    tab("/submissions", "nav-submissions", "contractor"),
    tab("/dashboard", "nav-dashboard", "admin"),
    tab("/review", "nav-review", "reviewer"),
    tab("/cases", "nav-cases", "legal"),
    tab("/search", "nav-search", "legal"),
    tab("/holds", "nav-holds", "legal"),
    tab("/review?show=all", "nav-all-submissions", "legal auditor"),
    tab("/releases", "nav-releases", "consumer admin legal auditor"),
    tab("/removals", "nav-removals", "consumer"),
    tab("/program", "nav-program", "admin legal auditor"),
    tab("/verify", "nav-verify", "consumer auditor"),
];
const VISITORS: [Tab; 2] =
    [tab("/verify", "nav-verify", ""), tab("/notices/new", "footer-object", "")];

/// Pages that members land on.
const LANDINGS: [&str; 5] = ["/submissions", "/dashboard", "/review", "/cases", "/releases"];

/// Messages that count on legal officers, how many they need, and what to say while there are fewer.
const PROMISES: [(&str, usize, &str); 11] = [
    ("grounds-lead", 1, "unstaffed-grounds"),
    ("received-next-1", 1, "unstaffed-notice"),
    ("case-means-acknowledged", 1, "unstaffed-acknowledged"),
    ("next-blocked", 1, "unstaffed-next-blocked"),
    ("flags-blocked", 1, "unstaffed-blocked"),
    ("flags-blocked-own", 1, "unstaffed-blocked-own"),
    ("flags-warning-hint", 1, "unstaffed-warning"),
    ("ban-refused", 1, "unstaffed-ban"),
    ("stuck-uncleared-next", 1, "unstaffed-invite"),
    ("stuck-quarantined-next", 1, "unstaffed-invite"),
    ("withdraw-erase-hint", 2, "unstaffed-erase"),
];

impl Tab {
    fn path(&self) -> &'static str {
        self.link.split_once('?').map_or(self.link, |(path, _)| path)
    }
}

/// Something that waits for the reader on another page.
pub(crate) struct Reminder {
    pub link: String,
    pub text: String,
}

/// What the layout shows about the reader. Error pages have a layout too, so what cannot be loaded is left out.
#[derive(Default)]
pub(crate) struct Context {
    program_title: String,
    name: Option<String>,
    reminders: Vec<Reminder>,
    /// How many legal officers can act, on pages that have one of the [`PROMISES`].
    officers: Option<usize>,
}

impl Context {
    pub(crate) async fn load(
        app: &AppState,
        language: Language,
        path: &str,
        reader: Option<&KeyRecord>,
    ) -> Self {
        let mut context = Self::default();
        if path.starts_with("/notices/") {
            context.officers = app.service.legal.officer_count(None).await.ok();
        }
        let Some(key) = reader else { return context };
        context.program_title = title_of(app, language, &key.program).await;
        context.name = app.service.identity.own_profile(key).await.ok().flatten().map(|it| it.name);
        let has_promises = ["/submissions", "/drafts/", "/review/", "/dashboard"]
            .iter()
            .any(|it| path.starts_with(it));
        if has_promises && key.program != OPERATIONS {
            context.officers = app.service.legal.officer_count(Some(&key.program)).await.ok();
        }
        if let Some(restriction) = app.service.key_restriction(key) {
            context.reminders.push(Reminder {
                link: format!("/api/v1/oidc/login?program={}", key.program),
                text: language.say(&format!("problem-{}", restriction.rule())),
            });
        }
        if LANDINGS.contains(&path) {
            let waiting = [
                ("/holds", "remind-holds", unacknowledged_holds(app, key).await),
                ("/program/approvals", "remind-approvals", unsigned_requests(app, key).await),
            ];
            for (link, message, count) in waiting {
                if let Ok(count @ 1..) = count {
                    context.reminders.push(Reminder {
                        link: link.to_owned(),
                        text: language.say_with(message, "count", count),
                    });
                }
            }
        }
        context
    }

    /// The message to show for this one: another, if it promises a legal officer who does not exist.
    pub(crate) fn truthful<'a>(&self, id: &'a str) -> &'a str {
        let Some(officers) = self.officers else { return id };
        let broken =
            PROMISES.iter().find(|(promise, needed, _)| *promise == id && officers < *needed);
        broken.map_or(id, |(.., instead)| instead)
    }
}

async fn unacknowledged_holds(app: &AppState, key: &KeyRecord) -> Result<usize, ServiceError> {
    let holds = app.service.legal.holds(key, Holds::NamingCaller, LeafIndex(u64::MAX)).await?;
    let active = holds.iter().filter(|hold| hold.record.released.is_none());
    Ok(active.filter(|hold| hold.custodians.iter().any(|it| it.acknowledged.is_none())).count())
}

async fn unsigned_requests(app: &AppState, key: &KeyRecord) -> Result<usize, ServiceError> {
    let requests = app.service.approval_requests(key).await?;
    let open = requests.iter().filter(|it| it.approvers.len() < it.required);
    Ok(open.filter(|it| it.approvers.iter().all(|(signer, _)| signer.key != key.key)).count())
}

/// What pages call a program, for its members and invitees.
pub(crate) async fn title_of(app: &AppState, language: Language, program: &str) -> String {
    if program == OPERATIONS {
        return language.say("program-operations");
    }
    app.service
        .identity
        .program_title(program)
        .await
        .ok()
        .flatten()
        .unwrap_or_else(|| program.to_owned())
}

impl Frame {
    pub(crate) fn tabs(&self) -> Vec<&'static Tab> {
        if self.member().is_none() {
            return VISITORS.iter().collect();
        }
        let mut tabs: Vec<&Tab> = Vec::new();
        for tab in MEMBERS.iter().filter(|tab| self.is_any_of(tab.roles)) {
            // `operations` collects no work.
            let is_empty = self.program() == OPERATIONS
                && ["/releases", "/review?show=all"].contains(&tab.link);
            if !is_empty && tabs.iter().all(|it| it.path() != tab.path()) {
                tabs.push(tab);
            }
        }
        tabs
    }

    pub(crate) fn is_current(&self, tab: &Tab) -> bool {
        if self.is_at("/program/retention") && self.is_any_of("legal") {
            return tab.link == "/holds";
        }
        let is_release =
            ["/program/release", "/agreement", "/lineage", "/training-summary", "/withdrawals"]
                .iter()
                .any(|it| self.is_at(it));
        if is_release { tab.link == "/releases" } else { self.is_at(tab.path()) }
    }

    /// The page that a member lands on.
    pub(crate) fn home(&self) -> Option<&'static str> {
        self.member().and(self.tabs().first().map(|tab| tab.link))
    }

    pub(crate) fn program_title(&self) -> &str {
        &self.context.program_title
    }

    pub(crate) fn reader_name(&self) -> Option<&str> {
        self.context.name.as_deref()
    }

    /// The reader's roles, in their language.
    pub(crate) fn roles(&self) -> String {
        let roles = self.member().map_or(&[][..], |it| it.caller.key.roles.as_slice());
        Vec::from_iter(roles.iter().map(|role| self.word("member", role.as_str()))).join(", ")
    }

    pub(crate) fn reminders(&self) -> &[Reminder] {
        &self.context.reminders
    }

    /// This page's address as the value of a query parameter.
    pub(crate) fn place_as_parameter(&self) -> String {
        // All else that an address can have means itself in a query.
        self.place().replace('%', "%25").replace('&', "%26").replace('+', "%2B")
    }
}
