//! Work in [sets](attestry_store::sets) that uses several cores.

use std::collections::BTreeMap;

use attestry_store::sets::{SET_SIZE, in_sets};
use futures_util::{FutureExt as _, future::BoxFuture};
use tokio::task::JoinSet;

use super::setback;
use crate::ServiceError;

/// Sets in progress, so that some compute while the others wait for the database or the log.
const TASKS: usize = 4;

/// Like `in_sets`, but each set is a task of its own. Dropping the future cancels them.
///
/// # Errors
/// [`ServiceError::Busy`] if the runtime is stopping.
pub(crate) fn in_parallel_sets<'a, T, F, I>(work: I) -> BoxFuture<'a, Result<Vec<T>, ServiceError>>
where
    T: Send + 'static,
    F: Future<Output = T> + Send + 'static,
    I: IntoIterator<Item = F, IntoIter: Send + 'a>,
{
    run(Box::new(work.into_iter().map(|it| it.boxed()))).boxed()
}

async fn run<T: Send + 'static>(
    mut work: Box<dyn Iterator<Item = BoxFuture<'static, T>> + Send + '_>,
) -> Result<Vec<T>, ServiceError> {
    let (mut tasks, mut results) = (JoinSet::new(), BTreeMap::new());
    loop {
        while tasks.len() < TASKS {
            let set = Vec::from_iter(work.by_ref().take(SET_SIZE));
            if set.is_empty() {
                break;
            }
            let number = tasks.len() + results.len();
            tasks.spawn(setback::during(in_sets(set)).map(move |done| (number, done)));
        }
        match tasks.join_next().await {
            Some(Ok((number, (set, has_failed)))) => {
                if has_failed {
                    setback::fail_run();
                }
                results.insert(number, set);
            }
            Some(Err(error)) if error.is_panic() => std::panic::resume_unwind(error.into_panic()),
            Some(Err(_)) => return Err(ServiceError::Busy),
            None => return Ok(results.into_values().flatten().collect()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn results_keep_their_order_and_a_setback_reaches_the_run() {
        for failing in [700, usize::MAX] {
            let work = |number: usize| async move {
                for _ in 0..(1000 - number) / SET_SIZE {
                    tokio::task::yield_now().await;
                }
                if number == failing {
                    setback::fail_run();
                }
                number
            };
            let (results, has_failed) =
                setback::during(in_parallel_sets((0..1000).map(work))).await;
            assert_eq!((results.unwrap(), has_failed), (Vec::from_iter(0..1000), failing == 700));
        }
    }
}
