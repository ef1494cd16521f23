//! Faults that a real server does not produce on demand. `tests/cli/remote/` uses real ones.

mod guard;
mod mock;
mod transit;
mod vault;

use std::{error::Error, io};

/// Whether the service would answer this with 503.
fn is_outage(error: &(dyn Error + 'static)) -> bool {
    std::iter::successors(Some(error), |&error| error.source())
        .filter_map(|cause| cause.downcast_ref::<io::Error>())
        .any(|cause| cause.kind() == io::ErrorKind::NotConnected)
}

/// Serves on a free port of loopback until the test ends, and returns the URL.
async fn serve(router: axum::Router) -> String {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    tokio::spawn(async move { axum::serve(listener, router).await });
    url
}
