//! A program written against the library as released at commit 3f05c2b. It must keep compiling and working unchanged.

#![forbid(unsafe_code)]

#[macro_use]
mod names;
mod second;
mod third;

use std::{net::SocketAddr, sync::Arc};

use attestry::{
    app::{self, Application},
    cli::{client::Client, output::Failure},
    config::{Identity, Listen, Storage},
    entropy::OsEntropy,
    http::{EntriesAccess, problem::Problem, routes::keys::KeyInfo},
    keys::{Signer as _, file},
    service::{Service, ServiceError, beforehand::Turn, status::keep_up},
    store::ledger::KeyRecord,
    webhook::Reach,
};

fn identity() -> Identity {
    let origin = Some("log.test/compat".to_owned());
    Identity {
        origin,
        entries: EntriesAccess::Members,
        policies: None,
        scan: false,
        office_program: None,
    }
}

#[tokio::test]
async fn the_service_is_called_directly() {
    let directory = tempfile::tempdir().unwrap();
    let storage = Storage::new(directory.path().join("data"), None);
    let application = Application::open(&storage, identity()).await.unwrap();
    let service: Arc<Service> = Arc::clone(application.service());
    let job = tokio::spawn(keep_up(Arc::downgrade(&service)));

    let key = file::generate(&OsEntropy).unwrap().public_key();
    let unknown: ServiceError = service.key(key.thumbprint()).await.unwrap_err();
    assert!(Problem::from(unknown).is("unknown-key"));
    let invited = service.invite_first_admin().await.unwrap().unwrap();
    let enrolling = tokio::spawn(async move { service.enroll(&invited.code, key).await });
    let (record, _logged): (KeyRecord, _) = enrolling.await.unwrap().unwrap();
    assert_eq!(KeyInfo::from(&record).thumbprint, key.thumbprint().to_string());
    assert!(Turn::of(key.thumbprint()).await.is_ok());

    application.close().await;
    job.await.unwrap();
    Application::open(&storage, identity()).await.unwrap().close().await;
}

#[tokio::test]
async fn the_client_talks_to_the_server() {
    let directory = tempfile::tempdir().unwrap();
    let listen = Listen {
        address: SocketAddr::from(([127, 0, 0, 1], 0)),
        tls: None,
        trusted_proxy: false,
        public_url: None,
        oidc: None,
        mail: None,
        webhooks: Reach::Loopback,
        timestamp: None,
        witnesses: None,
    };
    let storage = Storage::new(directory.path().join("data"), None);
    let listening = app::start(&storage, identity(), &listen).await.unwrap();
    let client = Client::new(listening.base_url()).unwrap();
    let (stop, stopped) = tokio::sync::oneshot::channel::<()>();
    let serving = tokio::spawn(listening.serve(async { drop(stopped.await) }));

    assert_eq!(client.about().await.unwrap().origin, "log.test/compat");
    let keyless: Failure = client.submission(uuid::Uuid::nil()).await.unwrap_err();
    assert_eq!(keyless.code(), attestry::cli::output::USAGE);

    drop((client, stop));
    serving.await.unwrap().unwrap();
}
