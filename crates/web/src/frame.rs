//! What every page has: its language, where it is and who looks at it; and the headers that keep a
//! browser from doing anything with it that was not meant.

use std::fmt::Display;

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{AppState, auth::Caller, session};
use attestry_proof::format::{Feature, FormatVersion};
use attestry_service::clearance::flags::Raised;
use attestry_store::ledger::Role;
use axum::{
    extract::FromRequestParts,
    http::{HeaderMap, HeaderValue, StatusCode, header, request::Parts},
    response::{IntoResponse as _, Response},
};
use flate2::Compression;

use super::{
    asset,
    clearance::flags,
    fault::{self, Explanation},
    navigation::Context,
    packed,
    words::{Language, Marked, Time},
};

/// Scripts and styles come from files of the service, nothing is fetched from elsewhere, nothing is
/// framed, and no text ever becomes markup or code, but for what is named here.
macro_rules! content_policy {
    ($trusted:literal) => {
        concat!(
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; ",
            "connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'; ",
            "require-trusted-types-for 'script'; trusted-types ",
            $trusted
        )
    };
}

const CONTENT_POLICY: &str = content_policy!("'none'");
/// Lets a page start a script of ours beside it, by a policy of this name.
const WORKER_POLICY: &str = content_policy!("worker");
/// Nothing of the machine is asked for.
const PERMISSIONS: &str = "camera=(), geolocation=(), microphone=(), payment=(), usb=()";
/// Two years, once it was reached by HTTPS.
const ONLY_HTTPS: &str = "max-age=63072000";

/// How long a browser may keep a page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kept {
    /// Until somebody asks for it again; going back shows it as it was, with what was typed.
    ForGoingBack,
    /// Not at all: what it shows is for whoever asked.
    No,
}

/// What a page needs besides its own content.
pub struct Frame {
    language: Language,
    path: String,
    /// With the query.
    place: String,
    member: Option<Member>,
    origin: String,
    pub(crate) operator: Option<String>,
    url: String,
    is_https: bool,
    is_packed: bool,
    unhandled_notices: u32,
    format: FormatVersion,
    pub(crate) context: Context,
}

/// Somebody who is signed in.
pub struct Member {
    /// As the service knows them now.
    pub caller: Caller,
    csrf_token: String,
}

impl FromRequestParts<AppState> for Frame {
    type Rejection = attestry_api::problem::Problem;

    async fn from_request_parts(
        parts: &mut Parts,
        app: &AppState,
    ) -> Result<Self, Self::Rejection> {
        let frame = Self::of(app, parts).await;
        if let Some(member) = &frame.member {
            attestry_http::quota::admit_member(app, parts, &member.caller.key).await?;
        }
        Ok(frame)
    }
}

impl Frame {
    /// The frame of the page that a request asks for. Whoever's session is over is a visitor.
    pub async fn of(app: &AppState, parts: &Parts) -> Self {
        let member = match session::form_token(&parts.headers) {
            Some(csrf_token) => {
                let caller = session::reader(app, &parts.headers).await.ok().flatten();
                caller.map(|caller| Member { caller, csrf_token })
            }
            None => None,
        };
        let unhandled_notices = match &member {
            // A page about a failure has a frame too, so this must not fail.
            Some(member) => {
                app.service.legal.unhandled_notices(&member.caller.key).await.unwrap_or(0)
            }
            None => 0,
        };
        let (language, reader) =
            (Language::of(&parts.headers), member.as_ref().map(|it| &*it.caller.key));
        let context = Box::pin(Context::load(app, language, parts.uri.path(), reader)).await;
        Self {
            context,
            unhandled_notices,
            format: app.service.format_version().await.unwrap_or(FormatVersion::LATEST),
            language,
            path: parts.uri.path().to_owned(),
            place: parts.uri.path_and_query().map_or("/", |it| it.as_str()).to_owned(),
            member,
            origin: app.service.log().origin().to_owned(),
            url: app.base_url.to_string(),
            operator: app.service.operator(),
            is_https: app.base_url.starts_with("https:"),
            is_packed: packed::is_safe_for_page(&parts.headers),
        }
    }

    /// The format version that an audit pack needs for earlier versions of the work, if the log's own is too low.
    pub(crate) fn fuller_pack_format(&self) -> Option<FormatVersion> {
        self.format.require(Feature::EarlierVersions).err().map(|it| it.feature.since())
    }

    /// The format version that a waiver needs, if the log's own is too low.
    pub(crate) fn waiver_format(&self) -> Option<FormatVersion> {
        self.format.require(Feature::Waiver).err().map(|it| it.feature.since())
    }

    /// Who looks at it, if they are signed in.
    #[must_use]
    pub const fn member(&self) -> Option<&Member> {
        self.member.as_ref()
    }

    /// The warning for an administrator while there are takedown notices that no legal officer can act on.
    pub(crate) fn notice_warning(&self) -> Option<String> {
        let count = self.unhandled_notices;
        (count > 0).then(|| self.with("notices-unhandled", "count", count))
    }

    /// Whether they decide about objections.
    #[must_use]
    pub fn is_officer(&self) -> bool {
        self.is_any_of("legal")
    }

    /// Whether they have one of these roles, given as words with spaces between.
    #[must_use]
    pub fn is_any_of(&self, roles: &str) -> bool {
        let Some(member) = &self.member else { return false };
        let mut roles = roles.split(' ').filter_map(Role::parse);
        roles.any(|role| member.caller.key.roles.contains(role))
    }

    /// Number of the reader's key; empty for visitors.
    #[must_use]
    pub fn reader(&self) -> String {
        let number = |member: &Member| member.caller.key.key.thumbprint().to_string();
        self.member.as_ref().map(number).unwrap_or_default()
    }

    /// The language of the page.
    #[must_use]
    pub const fn language(&self) -> Language {
        self.language
    }

    /// Name of the log.
    #[must_use]
    pub fn origin(&self) -> &str {
        &self.origin
    }

    /// The service's public URL.
    pub(crate) fn url(&self) -> &str {
        &self.url
    }

    /// Whether the reader signed in by single sign-on and has not set up a key yet.
    pub(crate) fn has_placeholder(&self) -> bool {
        let is_placeholder = attestry_service::identity::placeholder::is_placeholder;
        self.member.as_ref().is_some_and(|member| is_placeholder(&member.caller.key))
    }

    /// The reader's program; empty for visitors.
    pub(crate) fn program(&self) -> &str {
        self.member.as_ref().map_or("", |member| &member.caller.key.program)
    }

    /// Path of the page.
    #[must_use]
    pub fn path(&self) -> &str {
        &self.path
    }

    /// Path and query of the page.
    #[must_use]
    pub fn place(&self) -> &str {
        &self.place
    }

    /// What forms of a signed-in reader repeat.
    #[must_use]
    pub fn csrf_token(&self) -> &str {
        self.member.as_ref().map_or("", |member| &member.csrf_token)
    }

    /// Whether the page is this one or below it.
    #[must_use]
    pub fn is_at(&self, place: &str) -> bool {
        self.path.strip_prefix(place).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    }

    /// A message.
    #[must_use]
    pub fn say(&self, id: impl AsRef<str>) -> String {
        self.language.say(self.context.truthful(id.as_ref()))
    }

    /// A message with one blank.
    #[must_use]
    pub fn with(&self, id: &str, name: &str, value: impl Display) -> String {
        self.language.say_with(id, name, value)
    }

    /// What a word of the service is called: the message `group-word`.
    #[must_use]
    pub fn word(&self, group: &str, word: impl Display) -> String {
        self.say(format!("{group}-{word}"))
    }

    /// The title of a clause text; its identifier if only the policy knows it.
    #[must_use]
    pub fn clause_title(&self, set: &str) -> String {
        let title = self.language.find("clauses", set).or_else(|| self.language.find("kind", set));
        title.unwrap_or_else(|| set.to_owned())
    }

    /// The title of a takedown ground, translated if it is one of the default policy.
    #[must_use]
    pub fn ground(&self, title: &str) -> String {
        self.language.ground(title).unwrap_or_else(|| title.to_owned())
    }

    /// The language tag of [`Self::ground`].
    #[must_use]
    pub fn ground_language(&self, title: &str) -> &'static str {
        self.language.ground(title).map_or(Language::English, |_| self.language).code()
    }

    /// The name of a clearance policy; its identifier if only the policy knows it.
    #[must_use]
    pub fn clearance_policy(&self, name: &str) -> Marked {
        self.language.find("clearance", name).map_or_else(|| Marked::new(name), Marked::from)
    }

    /// Why the clearance rule with this ID refuses, if it is one of the default policy.
    #[must_use]
    pub fn uncleared_by(&self, rule: &str) -> Option<String> {
        let missing = match rule {
            "not-withdrawn" => "withdrawn",
            "no-clause-refused" => "refused-clause",
            "declared-risk-within-limit" => "declared-risk",
            "risk-within-limit" => "risk",
            "no-adverse-answer" | "no-duplicate-content" => "flag",
            "reviewed-by-another-person" => "independent-review",
            "review-accepts" => "acceptance",
            "no-hold" => "hold",
            "no-excluded-organization" => "excluded",
            "no-open-case" => "open-case",
            other => other.strip_prefix("needs-")?,
        };
        self.language.find("uncleared", missing)
    }

    /// A value in the summary of a statement.
    #[must_use]
    pub fn stated(&self, label: &str, value: &str) -> Marked {
        Marked::stated(label, value)
    }

    /// The answers that raise a flag.
    #[must_use]
    pub fn flag_details(&self, raised: &Raised) -> Vec<Marked> {
        let answers = raised.answers.iter();
        let details = answers.filter_map(|it| flags::detail(self.language, raised.flag, it));
        details.map(|detail| Marked::new(&detail)).collect()
    }

    /// What a rule says about itself, as a sentence.
    #[must_use]
    pub fn sentence(&self, clause: &str) -> Marked {
        Marked::sentence(clause)
    }

    /// A problem as the reader is told it.
    #[must_use]
    pub fn explain(&self, problem: &Problem) -> Explanation {
        fault::explain(self.language, problem)
    }

    /// The messages that scripts show for problems of the API, as a JSON object by problem type.
    #[must_use]
    pub fn script_problems(&self) -> String {
        let entry = |kind: &&'static str| (*kind, self.word("problem", kind));
        fault::FOR_SCRIPTS.iter().map(entry).collect::<serde_json::Value>().to_string()
    }

    /// A moment, in Unix seconds.
    #[must_use]
    pub fn time(&self, seconds: i64) -> Time {
        self.language.time(seconds)
    }

    pub(crate) fn day(&self, seconds: i64) -> Time {
        self.language.day(seconds)
    }

    /// Where browsers find a file.
    #[must_use]
    pub fn asset(&self, name: &str) -> &'static str {
        asset::path(name)
    }

    /// Languages that are offered.
    #[must_use]
    pub const fn languages(&self) -> [Language; 2] {
        Language::ALL
    }

    /// The page as an answer.
    #[must_use]
    pub fn show(&self, page: &impl Template) -> Response {
        let kept = if self.member.is_some() { Kept::No } else { Kept::ForGoingBack };
        self.show_as(StatusCode::OK, kept, page)
    }

    /// The same for a page that has a script at work beside it.
    #[must_use]
    pub fn show_with_worker(&self, page: &impl Template) -> Response {
        let mut response = self.show(page);
        let policy = HeaderValue::from_static(WORKER_POLICY);
        response.headers_mut().insert(header::CONTENT_SECURITY_POLICY, policy);
        response
    }

    /// The same with another status or kept otherwise.
    #[must_use]
    pub fn show_as(&self, status: StatusCode, kept: Kept, page: &impl Template) -> Response {
        self.respond(status, kept, page.render())
    }

    fn respond(&self, status: StatusCode, kept: Kept, page: askama::Result<String>) -> Response {
        let text = match page {
            Ok(text) => text,
            Err(error) => {
                tracing::error!(%error, "a page cannot be written");
                return StatusCode::INTERNAL_SERVER_ERROR.into_response();
            }
        };
        let mut response = if self.is_packed {
            let coding = [(header::CONTENT_ENCODING, "gzip")];
            (status, coding, packed::gzip(&text, Compression::default())).into_response()
        } else {
            (status, text).into_response()
        };
        self.guard(response.headers_mut(), kept);
        response
    }

    fn guard(&self, headers: &mut HeaderMap, kept: Kept) {
        let cache = match kept {
            Kept::ForGoingBack => "private, no-cache",
            Kept::No => "private, no-store",
        };
        let mut set = |name, value| headers.insert(name, HeaderValue::from_static(value));
        set(header::CONTENT_TYPE, "text/html; charset=utf-8");
        set(header::X_CONTENT_TYPE_OPTIONS, "nosniff");
        set(header::CONTENT_LANGUAGE, self.language.code());
        set(header::CACHE_CONTROL, cache);
        set(header::VARY, "accept-encoding, accept-language, cookie");
        set(header::CONTENT_SECURITY_POLICY, CONTENT_POLICY);
        set(header::REFERRER_POLICY, "no-referrer");
        set(header::HeaderName::from_static("cross-origin-opener-policy"), "same-origin");
        set(header::HeaderName::from_static("cross-origin-resource-policy"), "same-origin");
        set(header::HeaderName::from_static("permissions-policy"), PERMISSIONS);
        if self.is_https {
            set(header::STRICT_TRANSPORT_SECURITY, ONLY_HTTPS);
        }
    }
}
