//! Requests about dataset releases, agreements and uses.

use attestry_api::releases::{
    ReleaseInfo, ReleaseRequest,
    agreements::{AgreementInfo, AgreementRequest, AgreementSet},
    uses::{
        LineageDetails, LineageInfo, RunQuestion, SignedTotals, TotalsQuestion, UseCheck,
        UseDetails, UseInfo, UseQuestion,
    },
};
use attestry_platform::limits::USES_MAX;
use attestry_proof::{
    key::Thumbprint,
    release::{LINE_BYTES, MemberList},
};
use reqwest::{Method, StatusCode};
use uuid::Uuid;

use crate::{Client, failure::Failure};

impl Client {
    /// What this key, or another `recipient`, accepts in a program.
    ///
    /// # Errors
    /// A [`Failure`] if it is nothing, or this key may not see it.
    pub async fn agreement(
        &self,
        program: &str,
        recipient: Option<Thumbprint>,
    ) -> Result<AgreementInfo, Failure> {
        let whose = recipient.map(|key| format!("?recipient={key}")).unwrap_or_default();
        self.get_signed(&format!("/api/v1/programs/{program}/agreement{whose}")).await
    }

    /// Sets what all consumers accept, or one.
    ///
    /// # Errors
    /// A [`Failure`] if this key may not, or the text cannot be one.
    pub async fn set_agreement(
        &self,
        program: &str,
        recipient: Option<Thumbprint>,
        text: Option<String>,
    ) -> Result<AgreementSet, Failure> {
        let path = format!("/api/v1/programs/{program}/agreement");
        let recipient = recipient.map(|key| key.to_string());
        self.send_json(Method::PUT, &path, &AgreementRequest { text, recipient }).await
    }

    /// Where a submission went, with every run.
    ///
    /// # Errors
    /// A [`Failure`] if there is none, or it is not for this key.
    pub async fn lineage(&self, submission: Uuid) -> Result<LineageInfo, Failure> {
        Ok(self.lineage_details(submission).await?.into())
    }

    /// The same with the rest of each usage record.
    #[doc(hidden)]
    pub async fn lineage_details(&self, submission: Uuid) -> Result<LineageDetails, Failure> {
        let path = format!("/api/v1/submissions/{submission}/lineage");
        let mut found: LineageDetails = self.get_signed(&path).await?;
        let mut last = found.uses.last().map(|used| used.info.index);
        // Most pieces of work have one page of them.
        while let Some(before) = last.filter(|_| found.uses.len() >= USES_MAX as usize) {
            let older: LineageDetails = self.get_signed(&format!("{path}?before={before}")).await?;
            // A service that goes back, or in a circle, is not followed.
            last = older.uses.last().map(|used| used.info.index).filter(|index| *index < before);
            found.uses.extend(older.uses.into_iter().filter(|used| used.info.index < before));
        }
        Ok(found)
    }

    /// Releases what is cleared.
    ///
    /// # Errors
    /// A [`Failure`] if this key may not, or there is nothing.
    pub async fn create_release(
        &self,
        program: &str,
        request: &ReleaseRequest,
    ) -> Result<ReleaseInfo, Failure> {
        let path = format!("/api/v1/programs/{program}/releases");
        self.send_json(Method::POST, &path, request).await
    }

    /// Every release of a program, newest first.
    ///
    /// # Errors
    /// A [`Failure`] if this key may not.
    pub async fn releases(&self, program: &str) -> Result<Vec<ReleaseInfo>, Failure> {
        let mut releases: Vec<ReleaseInfo> = Vec::new();
        loop {
            let before = releases.last().map_or(u64::MAX, |release| release.index);
            let path = format!("/api/v1/programs/{program}/releases?before={before}");
            let page: Vec<ReleaseInfo> = self.get_signed(&path).await?;
            if page.is_empty() {
                return Ok(releases);
            }
            releases.extend(page);
        }
    }

    /// One release.
    ///
    /// # Errors
    /// A [`Failure`] if there is none, or this key may not.
    pub async fn release(&self, program: &str, version: &str) -> Result<ReleaseInfo, Failure> {
        self.get_signed(&path(program, version)).await
    }

    /// The members of a release that must be preserved; none if the service does not know the route or the release.
    ///
    /// # Errors
    /// A [`Failure`] if this key has no access.
    #[doc(hidden)]
    pub async fn suspended_members(
        &self,
        program: &str,
        version: &str,
    ) -> Result<Vec<Uuid>, Failure> {
        self.restricted_members((program, version), false).await
    }

    /// The members of a release that an amendment has replaced. An earlier service lists the suspended ones instead.
    ///
    /// # Errors
    /// A [`Failure`] if this key has no access.
    #[doc(hidden)]
    pub async fn superseded_members(
        &self,
        program: &str,
        version: &str,
    ) -> Result<Vec<Uuid>, Failure> {
        self.restricted_members((program, version), true).await
    }

    async fn restricted_members(
        &self,
        (program, version): (&str, &str),
        superseded: bool,
    ) -> Result<Vec<Uuid>, Failure> {
        let mut all: Vec<Uuid> = Vec::new();
        loop {
            let after = all.last().map(|last| format!("&after={last}")).unwrap_or_default();
            let page: Vec<Uuid> = match self
                .get_signed(&format!(
                    "{}/suspended?superseded={superseded}{after}",
                    path(program, version)
                ))
                .await
            {
                Err(failure) if failure.status() == Some(StatusCode::NOT_FOUND) => Vec::new(),
                page => page?,
            };
            if page.last() <= all.last() {
                return Ok(all);
            }
            all.extend(page);
        }
    }

    /// The lines of a release's members, one after the other; they are those that it commits to.
    ///
    /// # Errors
    /// A [`Failure`] if this key may not, the answer breaks off, or `take` fails.
    pub async fn release_members(
        &self,
        release: &ReleaseInfo,
        mut take: impl FnMut(&[u8]) -> Result<(), Failure>,
    ) -> Result<(), Failure> {
        let path = format!("{}/members", path(&release.program, &release.version));
        let mut answer = self.get_signed_answer(&path).await?;
        let (mut list, mut rest) = (MemberList::default(), Vec::new());
        let other = |reason: &dyn std::fmt::Display| {
            Failure::refused(format!("the service returned the wrong members: {reason}"))
        };
        while let Some(piece) = answer.chunk().await.map_err(|error| broke_off(&error))? {
            rest.extend_from_slice(&piece);
            let whole = rest.len() - rest.len() % LINE_BYTES;
            for line in rest[..whole].chunks(LINE_BYTES) {
                list.push_line(line).map_err(|error| other(&error))?;
                take(line)?;
            }
            rest.drain(..whole);
        }
        let commitment = list.commitment().map_err(|error| other(&error))?;
        if !rest.is_empty() || commitment.to_hex() != release.commitment {
            return Err(other(&"they do not match the release's commitment"));
        }
        Ok(())
    }
}

#[doc(hidden)]
pub fn path(program: &str, version: &str) -> String {
    format!("/api/v1/programs/{program}/releases/{version}")
}

#[doc(hidden)]
pub fn broke_off(error: &dyn std::fmt::Display) -> Failure {
    Failure::service(format!(
        "the download was interrupted: {error}; run the same command to resume"
    ))
}

impl Client {
    /// Runs of this name that the caller may see, newest first.
    ///
    /// # Errors
    /// A [`Failure`] if this key sees none at all.
    pub async fn uses(&self, run: &str) -> Result<Vec<UseInfo>, Failure> {
        let mut all: Vec<UseInfo> = Vec::new();
        loop {
            let before = all.last().map(|used| used.index);
            let question = RunQuestion { run: run.to_owned(), before };
            let page: Vec<UseInfo> =
                self.send_json(reqwest::Method::POST, "/api/v1/uses", &question).await?;
            // A service that goes back, or in a circle, is not followed.
            let is_back = |used: &UseInfo| before.is_some_and(|before| used.index >= before);
            if page.is_empty() || page.iter().any(is_back) {
                return Ok(all);
            }
            all.extend(page);
        }
    }

    /// What the signer of a usage record has to know; `None` if the service is too old to tell.
    ///
    /// # Errors
    /// A [`Failure`] if this key may not record the use.
    #[doc(hidden)]
    pub async fn check_use(&self, question: &UseQuestion) -> Result<Option<UseCheck>, Failure> {
        match self.send_json(Method::POST, "/api/v1/use-checks", question).await {
            Err(failure) if failure.status() == Some(StatusCode::NOT_FOUND) => Ok(None),
            check => check.map(Some),
        }
    }

    /// The totals for a training-data summary. Their signature is not verified.
    ///
    /// # Errors
    /// A [`Failure`] if there is no such model or release for this key.
    #[doc(hidden)]
    pub async fn training_totals(
        &self,
        question: &TotalsQuestion,
    ) -> Result<SignedTotals, Failure> {
        self.send_json(Method::POST, "/api/v1/training-totals", question).await
    }

    /// Every run that the caller may see, newest first.
    ///
    /// # Errors
    /// A [`Failure`].
    #[doc(hidden)]
    pub async fn all_uses(&self) -> Result<Vec<UseInfo>, Failure> {
        self.pages("/api/v1/uses", |used: &UseInfo| used.index).await
    }

    /// The same with the rest of each record, or only the runs that may have used the content of a case.
    #[doc(hidden)]
    pub async fn use_details(&self, case: Option<Uuid>) -> Result<Vec<UseDetails>, Failure> {
        let query = case.map(|case| format!("?case={case}")).unwrap_or_default();
        self.pages(&format!("/api/v1/uses{query}"), |used: &UseDetails| used.info.index).await
    }
}
