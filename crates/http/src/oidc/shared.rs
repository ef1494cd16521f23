//! A sign-in that begins on one node may come back to another.

use attestry_proof::hash::Hash;
use attestry_service::{Service, ServiceError};
use openidconnect::{Nonce, PkceCodeVerifier, url::Url};

use super::{Begun, Oidc, Returned, SIGN_IN_SECONDS_MAX, UnderWay, Wish};

impl Oidc {
    /// Moves a sign-in that has just begun to where every node finds it.
    pub(crate) async fn share(&self, service: &Service, begun: &Begun) -> Result<(), ServiceError> {
        let Some(state) = state_of(begun).filter(|_| service.is_node()) else { return Ok(()) };
        let Some(Returned(sign_in)) = self.returned(&state, &begun.browser, service.now()) else {
            return Ok(());
        };
        let UnderWay { nonce, verifier, wish, .. } = sign_in;
        let value =
            serde_json::json!([nonce.secret(), verifier.secret(), wish.program, wish.person])
                .to_string();
        service
            .share_ticket(
                ticket_name(&state, &begun.browser),
                value.as_bytes(),
                SIGN_IN_SECONDS_MAX,
            )
            .await
    }

    /// As [`Oidc::returned`], whichever node began the sign-in.
    pub(crate) async fn returned_to_any_node(
        &self,
        service: &Service,
        state: &str,
        browser: &str,
    ) -> Result<Option<Returned>, ServiceError> {
        if !service.is_node() {
            return Ok(self.returned(state, browser, service.now()));
        }
        let value = service.redeem_ticket(ticket_name(state, browser)).await?.unwrap_or_default();
        Ok(serde_json::from_slice(&value).ok().map(|(nonce, verifier, program, person)| {
            Returned(UnderWay {
                browser: Hash::of(browser.as_bytes()),
                nonce: Nonce::new(nonce),
                verifier: PkceCodeVerifier::new(verifier),
                wish: Wish { program, person },
            })
        }))
    }
}

fn state_of(begun: &Begun) -> Option<String> {
    let url = Url::parse(&begun.url).ok()?;
    url.query_pairs().find(|(name, _)| name == "state").map(|(_, state)| state.into_owned())
}

/// Only the browser that began a sign-in can name it.
fn ticket_name(state: &str, browser: &str) -> Hash {
    let browser = Hash::of(browser.as_bytes());
    Hash::of_parts(&[b"attestry/sign-in/v1", browser.as_bytes(), state.as_bytes()])
}
