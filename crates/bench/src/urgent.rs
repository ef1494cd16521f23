//! Times legal holds and withdrawals while the service is busy with something long.

use std::time::{Duration, Instant};

use attestry_client::{Client, failure::Failure};
use attestry_platform::entropy::{OsEntropy, random_bytes};
use attestry_proof::payload::{
    fields::SubmissionId,
    hold::HoldScope,
    withdrawal::{Scope, WithdrawalReason},
};
use attestry_sdk::{
    signing::{SigningOptions, preview::catalogue},
    statements::draft_withdrawal,
};
use attestry_service::kernel::own_ids::own_id;

use super::{corpus::Corpus, declaration::Declaration, members::sign_and_register};

const PAUSE: Duration = Duration::from_millis(500);

/// Runs `work`. If `is_wanted`, it also returns the seconds of the slowest hold and withdrawal meanwhile.
pub(super) async fn during<T>(
    is_wanted: bool,
    corpus: &Corpus,
    officer: &Client,
    work: impl Future<Output = Result<T, Failure>>,
) -> Result<(T, Option<f64>), Failure> {
    if !is_wanted {
        return Ok((work.await?, None));
    }
    let ((enroller, admin), catalogue) = (corpus.admin().await?, catalogue(officer).await?);
    let (contractor, declaration) =
        (enroller.member(&admin, "contractor", "uma").await?, Declaration::of(&admin).await?);
    let has_ended = std::cell::Cell::new(false);
    let interrupt = async {
        let mut slowest = Duration::ZERO;
        for number in (1 << 30..).take_while(|it| *it == 1 << 30 || !has_ended.get()) {
            let (id, hold) =
                (declaration.submit(&contractor, number).await?, own_id(random_bytes(&OsEntropy)));
            let body = super::statements::hold(
                SubmissionId(hold),
                HoldScope::Submissions(vec![SubmissionId(id)]),
            )?;
            let held = SigningOptions::default().draft(&catalogue, body)?;
            let withdrawn = draft_withdrawal(
                &contractor,
                &catalogue,
                id,
                Scope::Everything,
                (WithdrawalReason::ChangedMind, false),
                None,
            )
            .await?;
            tokio::time::sleep(PAUSE).await;
            let started = Instant::now();
            tokio::try_join!(
                sign_and_register(officer, hold, &held),
                sign_and_register(&contractor, id, &withdrawn)
            )?;
            slowest = slowest.max(started.elapsed());
        }
        Ok(Some(slowest.as_secs_f64()))
    };
    tokio::try_join!(async { work.await.inspect(|_| has_ended.set(true)) }, interrupt)
}
