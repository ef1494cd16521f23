//! Waiting for a condition. No test sleeps in order to synchronize, and none has a deadline of its own.

use std::time::{Duration, Instant};

use tokio::sync::oneshot;

/// The longest wait for anything. Only a failing test takes this long, so it is generous.
pub const TIMEOUT: Duration = Duration::from_secs(180);

/// Pauses that start short and grow, so that a quick condition costs no time and a slow one little CPU.
fn pauses(what: &str) -> impl FnMut() -> Duration {
    let (started, mut pause) = (Instant::now(), Duration::from_millis(10));
    move || {
        assert!(started.elapsed() < TIMEOUT, "timed out waiting for: {what}");
        pause = (pause * 2).min(Duration::from_millis(400));
        pause
    }
}

/// One item per attempt, with a pause between two. It never ends: after [`TIMEOUT`], it fails the test.
pub fn attempts(what: &str) -> impl Iterator<Item = ()> {
    let mut pause = pauses(what);
    std::iter::once(()).chain(std::iter::repeat_with(move || std::thread::sleep(pause())))
}

/// Asks until `found` has a result.
pub fn until<T>(what: &str, mut found: impl FnMut() -> Option<T>) -> T {
    attempts(what).find_map(|()| found()).unwrap()
}

/// As [`until`], in an asynchronous test.
pub async fn eventually<T>(what: &str, mut found: impl AsyncFnMut() -> Option<T>) -> T {
    let mut pause = pauses(what);
    loop {
        if let Some(found) = found().await {
            return found;
        }
        tokio::time::sleep(pause()).await;
    }
}

/// Runs a server on a thread of its own, so that a test may block, until the returned sender is dropped.
pub fn in_background(server: impl Future<Output = ()> + Send + 'static) -> oneshot::Sender<()> {
    let (stop, stopped) = oneshot::channel::<()>();
    std::thread::spawn(move || {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        runtime.spawn(server);
        let _dropped = runtime.block_on(stopped);
    });
    stop
}
