//! The async runtime and the signals of a command.

use std::time::Duration;

use attestry_client::failure::Failure;
use futures_util::future::LocalBoxFuture;

/// Threads for blocking work take turns, so with a longer wait none would end under load. Each holds a heap of its own.
const IDLE_THREAD_MAX: Duration = Duration::from_millis(100);
const FEW_THREADS: usize = 16;

/// Runs a future on a runtime of its own, with a thread for each core.
pub fn block_on<T>(future: impl Future<Output = Result<T, Failure>>) -> Result<T, Failure> {
    run(None, future)
}

/// As [`block_on`], for a command that reads many small files. A limit on concurrent reads does not bound its threads:
/// a new one starts whenever a finished one is not yet idle.
#[doc(hidden)]
pub fn block_on_few_threads<T>(
    future: impl Future<Output = Result<T, Failure>>,
) -> Result<T, Failure> {
    run(Some(FEW_THREADS), future)
}

fn run<T>(
    blocking_threads_max: Option<usize>,
    future: impl Future<Output = Result<T, Failure>>,
) -> Result<T, Failure> {
    let mut output = None;
    run_boxed(
        blocking_threads_max,
        Box::pin(async {
            output = Some(future.await?);
            Ok(())
        }),
    )?;
    output.ok_or_else(|| Failure::service("the command ended without a result"))
}

/// Not generic, so that the runtime's code is compiled once and not for every command.
fn run_boxed(
    blocking_threads_max: Option<usize>,
    future: LocalBoxFuture<'_, Result<(), Failure>>,
) -> Result<(), Failure> {
    let mut builder = tokio::runtime::Builder::new_multi_thread();
    if let Some(threads) = blocking_threads_max {
        builder.max_blocking_threads(threads);
    }
    builder
        .thread_keep_alive(IDLE_THREAD_MAX)
        .enable_all()
        .build()
        .map_err(|error| Failure::service(format!("cannot start the async runtime: {error}")))?
        .block_on(future)
}

/// Resolves on SIGINT or SIGTERM. Handlers are installed by this call, not on the first poll, because a signal may
/// immediately follow the startup message.
#[cfg(unix)]
pub fn stop_signal() -> Result<impl Future<Output = ()> + Send, Failure> {
    use tokio::signal::unix::{SignalKind, signal};
    let catch = |kind| signal(kind).map_err(|error| Failure::service(format!("signals: {error}")));
    let (mut interrupted, mut terminated) =
        (catch(SignalKind::interrupt())?, catch(SignalKind::terminate())?);
    Ok(async move {
        tokio::select! {
            _ = interrupted.recv() => {}
            _ = terminated.recv() => {}
        }
    })
}

/// Ctrl-C.
#[cfg(not(unix))]
pub fn stop_signal() -> Result<impl Future<Output = ()> + Send, Failure> {
    Ok(async {
        let _interrupted = tokio::signal::ctrl_c().await;
    })
}
