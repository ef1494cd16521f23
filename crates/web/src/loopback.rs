//! Cookies for a service on plain-HTTP loopback, such as the demo.
//!
//! Safari drops `Secure` cookies from such an address, where other browsers keep them. So each cookie is
//! also set without that attribute, under a second name that only such a service accepts.

use attestry_http::oidc::fetch::require_confidential;
use axum::http::{HeaderMap, HeaderName, HeaderValue, header};

/// Requires `Secure`.
const HOST: &str = "__Host-";
/// Takes its place in the second name.
const LOOPBACK: &str = "attestry-loopback-";

/// Whether browsers reach the service without TLS, on their own machine.
pub(super) fn is_plain(base_url: &str) -> bool {
    require_confidential(base_url).is_ok_and(|url| url.scheme() == "http")
}

/// Gives a request's cookies their usual names. Copies come last, so a cookie with the usual name takes precedence.
pub(super) fn accept_cookies(headers: &mut HeaderMap) {
    copy(headers, header::COOKIE, |line| {
        let pairs = line.split(';').filter_map(|pair| pair.trim().strip_prefix(LOOPBACK));
        pairs.map(|pair| format!("{HOST}{pair}")).collect()
    });
}

/// Sets each cookie of a response under its second name too.
pub(super) fn set_cookies(headers: &mut HeaderMap) {
    copy(headers, header::SET_COOKIE, |line| {
        let plain = |cookie: &str| format!("{LOOPBACK}{}", cookie.replace("; Secure", ""));
        line.strip_prefix(HOST).map(plain).into_iter().collect()
    });
}

/// Appends the lines that `copies` makes of each line of a header.
fn copy(headers: &mut HeaderMap, name: HeaderName, copies: impl Fn(&str) -> Vec<String>) {
    let lines = headers.get_all(&name).iter().filter_map(|value| value.to_str().ok());
    let lines: Vec<String> = lines.flat_map(copies).collect();
    for value in lines.into_iter().filter_map(|line| HeaderValue::try_from(line).ok()) {
        headers.append(name.clone(), value);
    }
}
