//! The async runtime and the signals of a command.

use std::time::Duration;

use attestry_client::failure::Failure;
use futures_util::future::LocalBoxFuture;

/// Threads for blocking work take turns, so with a longer wait none would end under load. Each holds a heap of its own.
const IDLE_THREAD_MAX: Duration = Duration::from_millis(100);

/// Runs a future on a runtime of its own, with a thread for each core.
pub fn block_on<T>(future: impl Future<Output = Result<T, Failure>>) -> Result<T, Failure> {
    let mut output = None;
    run_boxed(Box::pin(async {
        output = Some(future.await?);
        Ok(())
    }))?;
    output.ok_or_else(|| Failure::service("the command ended without a result"))
}

/// Not generic, so that the runtime's code is compiled once and not for every command.
fn run_boxed(future: LocalBoxFuture<'_, Result<(), Failure>>) -> Result<(), Failure> {
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .thread_keep_alive(IDLE_THREAD_MAX)
        .enable_all()
        .build();
    runtime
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
