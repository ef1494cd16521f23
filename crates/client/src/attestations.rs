//! Registering a whole submission.

use attestry_api::registration::statements::Registered;
use attestry_platform::keys::Signer as _;
use attestry_proof::{
    cose::SignedStatement,
    payload::Payload,
    release::{Facts, FactsAttachments, SignedFacts},
};
use reqwest::StatusCode;

use crate::{Client, Failure, json};

impl Client {
    /// Registers the attestations of one submission, each with its payload attached, and returns their receipts in order.
    /// All are logged or none is, and the call can be repeated. A service of an earlier release gets them one by one.
    ///
    /// # Errors
    /// A [`Failure`]; [`Failure::statement`] is the position of the statement at fault.
    pub async fn register_attestations(
        &self,
        statements: &[Vec<u8>],
    ) -> Result<Vec<Registered>, Failure> {
        let request = self.http.post(format!("{}/api/v1/attestations", self.base));
        let request =
            request.header("content-type", "application/cose-seq").body(statements.concat());
        let registered: Vec<Registered> = match self.send(request).await {
            Err(failure)
                if failure.status() == Some(StatusCode::NOT_FOUND)
                    && failure.statement().is_none() =>
            {
                return self.register_one_by_one(statements).await;
            }
            response => json(response?).await?,
        };
        let is_complete = registered.len() == statements.len();
        is_complete
            .then_some(registered)
            .ok_or_else(|| Failure::service("the service returned the wrong number of receipts"))
    }

    /// Replaces this key's joint signature, which earlier services ignore, with one over this statement's facts alone.
    #[doc(hidden)]
    #[must_use]
    pub fn with_separate_facts(&self, bytes: &[u8]) -> Option<Vec<u8>> {
        FactsAttachments::of(bytes).ok()?.joint?;
        let (statement, attachments) = SignedStatement::parse(bytes).ok()?;
        let signer = self.signer().ok().filter(|it| statement.verify(&it.public_key()).is_ok())?;
        let facts = Facts::of(&Payload::parse(&attachments.payload?, true).ok()?)?;
        let by_contractor = Some(signer.sign(&facts.to_be_signed(statement.leaf_hash())).ok()?);
        SignedFacts { facts, by_contractor, by_service: None }.attach_to(bytes).ok()
    }

    async fn register_one_by_one(
        &self,
        statements: &[Vec<u8>],
    ) -> Result<Vec<Registered>, Failure> {
        let mut registered = Vec::with_capacity(statements.len());
        for (position, statement) in statements.iter().enumerate() {
            let statement =
                self.with_separate_facts(statement).unwrap_or_else(|| statement.clone());
            let result = self.register(statement).await;
            registered.push(result.map_err(|failure| failure.with_statement(Some(position)))?);
        }
        Ok(registered)
    }
}

#[cfg(test)]
mod tests {
    use axum::{Json, Router, body::Bytes, routing::post};

    use super::*;

    #[tokio::test]
    async fn an_earlier_service_gets_the_statements_one_by_one() {
        let register = async |body: Bytes| {
            let index = body.first().copied().ok_or(StatusCode::BAD_REQUEST)?.into();
            Ok::<_, StatusCode>(Json(Registered { index, receipt: String::new(), appended: true }))
        };
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let client = Client::new(&format!("http://{}", listener.local_addr().unwrap())).unwrap();
        tokio::spawn(
            axum::serve(listener, Router::new().route("/api/v1/statements", post(register)))
                .into_future(),
        );
        let registered = client.register_attestations(&[vec![5], vec![3]]).await.unwrap();
        assert_eq!(Vec::from_iter(registered.iter().map(|it| it.index)), [5, 3]);
        let failure = client.register_attestations(&[vec![5], vec![]]).await.unwrap_err();
        assert_eq!(failure.statement(), Some(1));
    }
}
