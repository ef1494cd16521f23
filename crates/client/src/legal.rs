//! Requests about cases, legal holds and search.

use attestry_api::{
    legal::{
        cases::{CaseDetails, CaseInfo, CaseOpenedInfo, CaseShown, ListInfo, OpenCaseRequest},
        holds::{HoldInfo, InventoryInfo},
        notices::{NoticeAnswer, NoticeRequest},
        parties::{AnswerRequest, FollowedCaseInfo, OwnCaseInfo},
        recipients::{EscalateRequest, RecipientInfo, RemovalInfo},
        searches::{ContentSearchAnswer, ContentSearchRequest, SearchAnswer, SearchRequest},
    },
    notifications::messages::MessageInfo,
    releases::uses::UseInfo,
};
use attestry_platform::limits::USES_MAX;
use attestry_proof::{hash::Hash, key::Thumbprint};
use reqwest::Method;
use serde::de::DeserializeOwned;
use uuid::Uuid;

use crate::{Client, failure::Failure};

impl Client {
    /// Cases of the caller's program, all of them, newest first.
    ///
    /// # Errors
    /// A [`Failure`] unless the caller is a legal officer.
    pub async fn cases(&self) -> Result<Vec<CaseInfo>, Failure> {
        self.pages("/api/v1/cases", |case: &CaseInfo| case.opened_index).await
    }

    /// Follows a list page by page; `position` says where the next one begins.
    #[doc(hidden)]
    pub async fn pages<T: DeserializeOwned>(
        &self,
        path: &str,
        position: impl Fn(&T) -> u64,
    ) -> Result<Vec<T>, Failure> {
        let mut all: Vec<T> = self.get_signed(path).await?;
        let joint = if path.contains('?') { '&' } else { '?' };
        while let Some(last) = all.last().map(&position) {
            let page: Vec<T> = self.get_signed(&format!("{path}{joint}before={last}")).await?;
            // A service that goes back, or in a circle, is not followed.
            if page.is_empty() || page.iter().any(|it| position(it) >= last) {
                break;
            }
            all.extend(page);
        }
        Ok(all)
    }

    /// One case.
    ///
    /// # Errors
    /// As [`Client::cases`].
    pub async fn case(&self, id: Uuid) -> Result<CaseDetails, Failure> {
        Ok(self.case_shown(id).await?.details)
    }

    /// The same with all that is shown beside it.
    #[doc(hidden)]
    pub async fn case_shown(&self, id: Uuid) -> Result<CaseShown, Failure> {
        let mut shown: CaseShown = self.get_signed(&format!("/api/v1/cases/{id}")).await?;
        let details = &mut shown.details;
        // It has room for the newest ones alone.
        if details.uses.len() == USES_MAX as usize {
            let path = format!("/api/v1/uses?case={id}");
            details.uses = self.pages(&path, |used: &UseInfo| used.index).await?;
        }
        Ok(shown)
    }

    /// Opens a case; answers with its id.
    ///
    /// # Errors
    /// As [`Client::cases`], or if there is no such ground.
    pub async fn open_case(&self, request: &OpenCaseRequest) -> Result<Uuid, Failure> {
        let opened: CaseOpenedInfo = self.send_json(Method::POST, "/api/v1/cases", request).await?;
        Ok(opened.case)
    }

    /// Keeps a list for a step to come: one line for each submission or file.
    ///
    /// # Errors
    /// As [`Client::cases`], or if a line is none.
    pub async fn keep_case_list(&self, id: Uuid, lines: Vec<String>) -> Result<ListInfo, Failure> {
        Ok(self.keep_completed_list(id, lines).await?.list)
    }

    /// The same, with the lines that the service added.
    ///
    /// # Errors
    /// A [`Failure`].
    #[doc(hidden)]
    pub async fn keep_completed_list(
        &self,
        id: Uuid,
        mut lines: Vec<String>,
    ) -> Result<attestry_api::legal::cases::ListKept, Failure> {
        lines.sort_unstable();
        lines.dedup();
        let text: String = lines.iter().map(|line| format!("{line}\n")).collect();
        let path = format!("/api/v1/cases/{id}/list");
        self.send_bytes(Method::PUT, &path, ("text/plain", text.into_bytes())).await
    }

    /// Holds that the caller sees, or with `mine` those that name the caller, all of them, newest first.
    ///
    /// # Errors
    /// A [`Failure`] unless the caller is enrolled.
    pub async fn holds(&self, mine: bool) -> Result<Vec<HoldInfo>, Failure> {
        let path = if mine { "/api/v1/holds?mine=true" } else { "/api/v1/holds" };
        self.pages(path, |hold: &HoldInfo| hold.placed_index).await
    }

    /// One hold.
    ///
    /// # Errors
    /// A [`Failure`] unless the caller is an officer of its program, or named by it.
    pub async fn hold(&self, id: Uuid) -> Result<HoldInfo, Failure> {
        self.get_signed(&format!("/api/v1/holds/{id}")).await
    }

    /// What a program contains, or one person's work in it under all of their keys.
    ///
    /// # Errors
    /// A [`Failure`] unless the caller is a legal officer of the program.
    #[doc(hidden)]
    pub async fn inventory(
        &self,
        program: &str,
        part: Option<(&str, &str)>,
    ) -> Result<InventoryInfo, Failure> {
        let query = part.map(|(name, value)| format!("?{name}={value}")).unwrap_or_default();
        self.get_signed(&format!("/api/v1/programs/{program}/inventory{query}")).await
    }

    /// Sends a notice.
    ///
    /// # Errors
    /// A [`Failure`] if the form is not complete, or too many came.
    pub async fn send_notice(&self, notice: &NoticeRequest) -> Result<NoticeAnswer, Failure> {
        self.post_unsigned("/api/v1/notices", notice).await
    }

    /// The case of a link.
    ///
    /// # Errors
    /// A [`Failure`] if no case has it.
    pub async fn follow_notice(&self, secret: &str) -> Result<FollowedCaseInfo, Failure> {
        self.get(&format!("/api/v1/notices/{secret}")).await
    }

    /// Says something by a case link.
    ///
    /// # Errors
    /// A [`Failure`] if no case has it, or it cannot be said now.
    pub async fn answer_notice(
        &self,
        secret: &str,
        answer: &AnswerRequest,
    ) -> Result<FollowedCaseInfo, Failure> {
        self.post_unsigned(&format!("/api/v1/notices/{secret}/answers"), answer).await
    }

    /// Attaches a file by a case link.
    ///
    /// # Errors
    /// A [`Failure`] if no case has it, or the file is too large or one too many.
    pub async fn attach_to_notice(
        &self,
        secret: &str,
        (name, content): (&str, Vec<u8>),
    ) -> Result<FollowedCaseInfo, Failure> {
        // The address is only a place to write the query in.
        let mut query = reqwest::Url::parse(self.base()).map_err(Failure::usage)?;
        query.query_pairs_mut().clear().append_pair("name", name);
        let query = query.query().unwrap_or_default();
        self.post_bytes_unsigned(&format!("/api/v1/notices/{secret}/files?{query}"), content).await
    }

    /// A file that was attached to a case.
    ///
    /// # Errors
    /// As [`Client::cases`], or if there is no such file.
    pub async fn attached_file(&self, case: Uuid, sha256: Hash) -> Result<Vec<u8>, Failure> {
        self.get_signed_bytes(&format!("/api/v1/cases/{case}/files/{sha256}")).await
    }

    /// Messages about a case.
    ///
    /// # Errors
    /// As [`Client::cases`].
    pub async fn case_messages(&self, id: Uuid) -> Result<Vec<MessageInfo>, Failure> {
        self.get_signed(&format!("/api/v1/cases/{id}/messages")).await
    }

    /// Queues a case's failed e-mails again, and returns its messages.
    ///
    /// # Errors
    /// As [`Client::cases`].
    pub async fn resend_case_messages(&self, id: Uuid) -> Result<Vec<MessageInfo>, Failure> {
        let path = format!("/api/v1/cases/{id}/messages/resend");
        crate::json(self.send(self.signed(Method::POST, &path, None)?).await?).await
    }

    /// Takedown cases about a submission of the caller.
    ///
    /// # Errors
    /// A [`Failure`] if it is somebody else's.
    pub async fn cases_about(&self, submission: Uuid) -> Result<Vec<OwnCaseInfo>, Failure> {
        self.get_signed(&format!("/api/v1/submissions/{submission}/cases")).await
    }

    /// What cases ask this key to remove.
    ///
    /// # Errors
    /// A [`Failure`] unless the key is enrolled.
    pub async fn removals(&self) -> Result<Vec<RemovalInfo>, Failure> {
        self.get_signed("/api/v1/removals").await
    }

    #[doc(hidden)]
    pub async fn acknowledge_removal(&self, case: Uuid) -> Result<Vec<RemovalInfo>, Failure> {
        let path = format!("/api/v1/removals/{case}/acknowledgement");
        self.send_json(Method::POST, &path, &serde_json::json!({})).await
    }

    #[doc(hidden)]
    pub async fn escalate(
        &self,
        case: Uuid,
        recipient: Thumbprint,
        reason: &str,
    ) -> Result<Vec<RecipientInfo>, Failure> {
        let path = format!("/api/v1/cases/{case}/recipients/{recipient}/escalation");
        let request = EscalateRequest { reason: reason.to_owned() };
        self.send_json(Method::POST, &path, &request).await
    }

    /// One page of a search.
    ///
    /// # Errors
    /// A [`Failure`] unless the caller is a legal officer.
    #[doc(hidden)]
    pub async fn search(&self, request: &SearchRequest) -> Result<SearchAnswer, Failure> {
        let path = format!("/api/v1/searches{}", self.stated_purpose('?'));
        self.send_json(reqwest::Method::POST, &path, request).await
    }

    /// One page of a search, with snippets.
    ///
    /// # Errors
    /// A [`Failure`] unless the caller is a legal officer.
    pub async fn search_content(
        &self,
        request: &ContentSearchRequest,
    ) -> Result<ContentSearchAnswer, Failure> {
        let path = format!("/api/v1/searches/content{}", self.stated_purpose('?'));
        self.send_json(reqwest::Method::POST, &path, request).await
    }
}
