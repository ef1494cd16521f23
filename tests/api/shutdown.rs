//! A stopped service releases its directories, whoever uses it last.

use std::{sync::Arc, time::Duration};

use attestry::log::guard::DirectoryLock;

use crate::api::support::{Server, stopped};

#[tokio::test]
async fn a_service_that_outlives_its_server_releases_the_guard() {
    let server = Server::start().await;
    server.contractor().await;
    let (admin, size) = (server.admin.clone(), server.size());
    let (service, data) = (Arc::clone(&server.service), server.directory.path().join("data"));
    // Like a job or a request that is still running when the server closes.
    let last_user = tokio::spawn(async move {
        while DirectoryLock::acquire(&data).is_err() {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
        drop(service);
    });
    let directory = stopped(server).await;
    last_user.await.unwrap();

    assert_eq!(Server::restart(directory, admin).await.size(), size);
}
