//! Registers the attestations of one submission atomically.

use attestry_log::{LogError, Logged};
use attestry_policy::clearance::AttestationKind;
use attestry_proof::release::JointVerifier;

use super::{
    RegistrationService,
    judge::{Judged, Received},
};
use crate::{Rejection, ServiceError, boxed, kernel::statements::attestation_kind};

/// Why a submission's attestations were refused.
#[derive(Debug)]
pub struct AttestationsRefused {
    /// The position of the statement at fault, from 0; `None` if the cause applies to all.
    pub position: Option<usize>,
    /// The cause.
    pub error: Rejection,
}

impl AttestationsRefused {
    fn at<E: Into<Rejection>>(position: usize) -> impl Fn(E) -> Self {
        move |error| Self { position: Some(position), error: error.into() }
    }
}

impl From<ServiceError> for AttestationsRefused {
    fn from(error: ServiceError) -> Self {
        Self { position: None, error: error.into() }
    }
}

impl RegistrationService {
    /// Logs all of the statements in one transaction, in order, or none. Those that are already logged keep their positions.
    #[boxed]
    pub async fn register_attestations(
        &self,
        statements: &[&[u8]],
    ) -> Result<Vec<Logged>, AttestationsRefused> {
        let received = parse(statements)?;
        let first = received.first().ok_or_else(|| malformed("there are none"))?;
        let (issuer, mut is_retry) = (first.statement.header().issuer, false);
        loop {
            let (judged, earlier) = self.judge_all(&received).await?;
            if !is_retry && !judged.is_empty() {
                self.count_against_quota(issuer).await?;
            }
            match self.append(judged).await {
                Ok(appended) => {
                    let mut appended = appended.into_iter();
                    return Ok(earlier
                        .into_iter()
                        .filter_map(|it| it.or_else(|| appended.next()))
                        .collect());
                }
                Err(LogError::Stale(changed)) if is_retry => {
                    return Err(self.explain(changed).await?.into());
                }
                Err(LogError::Stale(changed)) => self.reload_after(&changed, issuer).await?,
                Err(error) => return Err(ServiceError::from(error).into()),
            }
            is_retry = true;
        }
    }

    /// The entries to append; and for each statement a receipt, if it would be refused now but is already logged.
    async fn judge_all(
        &self,
        received: &[Received],
    ) -> Result<(Vec<Judged>, Vec<Option<Logged>>), AttestationsRefused> {
        let (mut judged, mut earlier, mut kinds) = (Vec::new(), Vec::new(), Vec::new());
        let mut joint_verifier = JointVerifier::default();
        for (position, one) in received.iter().enumerate() {
            match self.judge_attestation(one, &mut kinds, &mut joint_verifier).await {
                Ok(entry) => {
                    judged.push(entry);
                    earlier.push(None);
                }
                Err(error) => {
                    let logged = self.logged_before(&one.statement).await?;
                    earlier.push(Some(
                        logged.ok_or(error).map_err(AttestationsRefused::at(position))?,
                    ));
                }
            }
        }
        Ok((judged, earlier))
    }

    /// Only attestations can share a transaction: their effects never invalidate each other's preconditions.
    async fn judge_attestation(
        &self,
        received: &Received,
        kinds: &mut Vec<AttestationKind>,
        joint_verifier: &mut JointVerifier,
    ) -> Result<Judged, Rejection> {
        let verified = self.verify(received).await?;
        let name = verified.payload.kind();
        match attestation_kind(&verified.payload) {
            None => {
                Err(malformed(format!("a {name} is not an attestation; register it by itself"))
                    .into())
            }
            Some(kind) if kinds.contains(&kind) => {
                Err(malformed(format!("they contain the same kind of {name} twice")).into())
            }
            Some(kind) => {
                kinds.push(kind);
                self.judge(received, verified, joint_verifier).await
            }
        }
    }
}

fn parse(statements: &[&[u8]]) -> Result<Vec<Received>, AttestationsRefused> {
    let mut all: Vec<Received> = Vec::with_capacity(statements.len());
    let parties = |it: &Received| (it.statement.header().subject, it.statement.header().issuer);
    for (position, bytes) in statements.iter().enumerate() {
        let refused = AttestationsRefused::at(position);
        let one = Received::parse(bytes).map_err(&refused)?;
        if all.first().is_some_and(|first| parties(first) != parties(&one)) {
            return Err(refused(malformed(
                "all must be about one submission and signed by one key",
            )));
        }
        all.push(one);
    }
    Ok(all)
}

fn malformed(reason: impl Into<String>) -> ServiceError {
    ServiceError::Malformed { what: "the attestations", reason: reason.into() }
}
