//! Requests about keys and programs.

use std::collections::HashSet;

use attestry_api::identity::sign_in_rule::{SignInRule, SignInStatus};
use attestry_api::{
    identity::{
        key_changes::ReplaceRequest,
        keys::EnrollAnswer,
        programs::{MemberInfo, OpenRequest, OriginalsSetting, ProgramInfo},
    },
    intake::submissions::SubmissionInfo,
    legal::retention::{RetentionInfo, RetentionRequest, RetentionSet},
};
use attestry_platform::keys::{LocalSigner, Signer as _, possession_message};
use attestry_proof::key::Thumbprint;
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use reqwest::Method;
use uuid::Uuid;

use crate::{Client, failure::Failure};

impl Client {
    /// Starts a browser's session, and returns its cookie as `NAME=VALUE`.
    ///
    /// # Errors
    /// A [`Failure`] if the service refuses the key.
    #[doc(hidden)]
    pub async fn session_cookie(&self) -> Result<String, Failure> {
        let asked = serde_json::json!({ "thumbprint": attestry_platform::keys::Signer::public_key(self.signer()?).thumbprint().to_string() });
        let challenge: serde_json::Value =
            self.send_json(reqwest::Method::POST, "/api/v1/sessions/challenges", &asked).await?;
        let (body, nonce) =
            (attestry_proof::hash::Hash::of(b""), challenge["nonce"].as_str().map(str::to_owned));
        let answer = self
            .send(self.signed_with(reqwest::Method::POST, "/api/v1/sessions", Some(body), nonce)?)
            .await?;
        let cookie =
            answer.headers().get("set-cookie").and_then(|it| it.to_str().ok()?.split(';').next());
        cookie.map(str::to_owned).ok_or_else(|| Failure::service("the service started no session"))
    }

    /// The program of this client's key.
    ///
    /// # Errors
    /// A [`Failure`] without a key, or if the log does not know it.
    #[doc(hidden)]
    pub async fn own_program(&self) -> Result<String, Failure> {
        let key = self.signer()?.public_key().thumbprint();
        Ok(self
            .get_signed::<attestry_api::identity::keys::KeyInfo>(&format!("/api/v1/keys/{key}"))
            .await?
            .program)
    }

    /// Replaces this client's key by another one.
    ///
    /// # Errors
    /// A [`Failure`] if the service refuses.
    pub async fn rotate(&self, new: &LocalSigner, reason: &str) -> Result<EnrollAnswer, Failure> {
        let (from, key) = (self.signer()?.public_key().thumbprint(), new.public_key());
        let message = possession_message(self.origin(), from, key.thumbprint());
        let signature = new.sign(&message).map_err(Failure::usage)?;
        let consent = self.signer()?.sign(&message).map_err(Failure::usage)?;
        let request = attestry_api::identity::approvals::SignedRotateRequest {
            consent: Some(URL_SAFE_NO_PAD.encode(consent)),
            public_key: URL_SAFE_NO_PAD.encode(key.as_bytes()),
            possession: URL_SAFE_NO_PAD.encode(signature),
            reason: reason.to_owned(),
        };
        self.send_json(Method::POST, &format!("/api/v1/keys/{from}/rotation"), &request).await
    }

    /// Lets this client's key take the place of a lost one.
    ///
    /// # Errors
    /// A [`Failure`] unless two officers approved.
    pub async fn replace(&self, lost: Thumbprint) -> Result<EnrollAnswer, Failure> {
        let public_key = URL_SAFE_NO_PAD.encode(self.signer()?.public_key().as_bytes());
        let path = format!("/api/v1/keys/{lost}/replacement");
        self.send_json(Method::POST, &path, &ReplaceRequest { public_key }).await
    }

    /// Opens a program.
    ///
    /// # Errors
    /// A [`Failure`] if this key may not, or the name is taken.
    pub async fn open_program(&self, request: &OpenRequest) -> Result<ProgramInfo, Failure> {
        self.send_json(Method::POST, "/api/v1/programs", request).await
    }

    /// Programs that this key may see.
    ///
    /// # Errors
    /// A [`Failure`].
    pub async fn programs(&self) -> Result<Vec<ProgramInfo>, Failure> {
        self.get_signed("/api/v1/programs").await
    }

    /// Members of a program, from a position of enrolment on.
    ///
    /// # Errors
    /// A [`Failure`] if this key may not.
    pub async fn members(&self, program: &str, from: u64) -> Result<Vec<MemberInfo>, Failure> {
        self.get_signed(&format!("/api/v1/programs/{program}/members?from={from}")).await
    }

    /// Whether a program allows uploading original files.
    ///
    /// # Errors
    /// A [`Failure`] if this key may not view the program.
    pub async fn originals_setting(&self, program: &str) -> Result<OriginalsSetting, Failure> {
        self.get_signed(&format!("/api/v1/programs/{program}/originals")).await
    }

    /// Allows or forbids uploading original files.
    ///
    /// # Errors
    /// A [`Failure`] if this key may not.
    pub async fn set_allows_originals(
        &self,
        program: &str,
        allowed: bool,
    ) -> Result<OriginalsSetting, Failure> {
        let path = format!("/api/v1/programs/{program}/originals");
        self.send_json(Method::PUT, &path, &OriginalsSetting { allowed }).await
    }

    /// A program's requirement of a recent sign-in, after setting it if `new` is given.
    ///
    /// # Errors
    /// The service refuses or cannot be reached.
    #[doc(hidden)]
    pub async fn sign_in_status(
        &self,
        program: &str,
        new: Option<SignInRule>,
    ) -> Result<SignInStatus, Failure> {
        let path = format!("/api/v1/programs/{program}/sign-in");
        match new {
            Some(rule) => self.send_json(Method::PUT, &path, &rule).await,
            None => self.get_signed(&path).await,
        }
    }

    /// Sets for how many days a program keeps content.
    ///
    /// # Errors
    /// A [`Failure`] if this key may not, or the days are none or too many.
    pub async fn set_retention(
        &self,
        program: &str,
        days: Option<u32>,
    ) -> Result<RetentionSet, Failure> {
        let path = format!("/api/v1/programs/{program}/retention");
        self.send_json(Method::PUT, &path, &RetentionRequest { days }).await
    }

    /// What a program need not keep much longer, all of it.
    ///
    /// # Errors
    /// A [`Failure`] if this key may not.
    pub async fn coming_due(&self, program: &str) -> Result<RetentionInfo, Failure> {
        let path = format!("/api/v1/programs/{program}/retention");
        let mut told: RetentionInfo = self.get_signed(&path).await?;
        let mut seen: HashSet<Uuid> = told.due.iter().map(|due| due.submission).collect();
        while let Some(last) = told.due.last().map(|due| due.submission) {
            let next: RetentionInfo = self.get_signed(&format!("{path}?after={last}")).await?;
            // A service that goes in a circle is not followed.
            if next.due.is_empty() || !next.due.iter().all(|due| seen.insert(due.submission)) {
                break;
            }
            told.due.extend(next.due);
        }
        Ok(told)
    }

    /// What a program received.
    ///
    /// # Errors
    /// A [`Failure`] if this key may not.
    pub async fn work_list(
        &self,
        program: &str,
        show: &str,
    ) -> Result<Vec<SubmissionInfo>, Failure> {
        self.get_signed(&format!("/api/v1/programs/{program}/submissions?show={show}")).await
    }
}
